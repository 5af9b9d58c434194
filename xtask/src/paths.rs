//! Locations in the workspace and in the user's home directory.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::{env, fs};

use anyhow::{Context as _, Result};

/// The workspace root, regardless of the working directory.
pub fn root() -> PathBuf {
    // Checkouts can share a target directory, so prefer the value that `cargo run` sets.
    let xtask = from_env("CARGO_MANIFEST_DIR").unwrap_or_else(|| env!("CARGO_MANIFEST_DIR").into());
    xtask
        .parent()
        .expect("xtask is inside the workspace")
        .to_owned()
}

/// Cargo's target directory.
pub fn target() -> PathBuf {
    root().join(from_env("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

/// The directory for files that xtask generates.
pub fn scratch() -> PathBuf {
    root().join("target/xtask")
}

/// The release build of the app.
pub fn dist() -> PathBuf {
    root().join("dist")
}

/// The directory of installed tools, shared by all checkouts.
pub fn tool_cache() -> Result<PathBuf> {
    Ok(from_env_or_home("XDG_CACHE_HOME", ".cache")?.join("quorate/tools"))
}

/// The installation directory of one version of a tool.
pub fn tool(name: &str, version: &str) -> Result<PathBuf> {
    Ok(tool_cache()?.join(format!("{name}-{version}")))
}

pub fn cargo_home() -> Result<PathBuf> {
    from_env_or_home("CARGO_HOME", ".cargo")
}

/// Returns the path in an environment variable, unless it is unset or empty.
pub fn from_env(variable: &str) -> Option<PathBuf> {
    env::var_os(variable)
        .filter(|value| !value.is_empty())
        .map(PathBuf::from)
}

fn from_env_or_home(variable: &str, default: &str) -> Result<PathBuf> {
    from_env(variable)
        .or_else(|| Some(env::home_dir()?.join(default)))
        .with_context(|| format!("neither {variable} nor HOME is set"))
}

/// Returns `PATH` with `dirs` prepended.
pub fn search_path_with(dirs: &[PathBuf]) -> Result<OsString> {
    let current = env::var_os("PATH").unwrap_or_default();
    let all = dirs.iter().cloned().chain(env::split_paths(&current));
    Ok(env::join_paths(all)?)
}

/// Lists the files at or below `path` in sorted order, skipping directories named in `excluded`.
pub fn files_below(path: &Path, excluded: &[&str]) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    if path.is_file() {
        files.push(path.to_owned());
    } else if path.is_dir() && !excluded.iter().any(|name| path.ends_with(name)) {
        let entries =
            fs::read_dir(path).with_context(|| format!("failed to list {}", path.display()))?;
        for entry in entries {
            files.extend(files_below(&entry?.path(), excluded)?);
        }
        files.sort();
    }
    Ok(files)
}

/// Returns the last component of `path` as text.
pub fn file_name(path: &Path) -> String {
    let name = path.file_name().unwrap_or_default();
    name.to_string_lossy().into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn root_contains_the_lock_file() {
        assert!(root().join("Cargo.lock").is_file());
    }

    #[test]
    fn files_below_is_recursive_and_skips_excluded_directories() {
        let dir = tempfile::tempdir().unwrap();
        let sh = xshell::Shell::new().unwrap();
        for name in ["b", "a/x", "a/target/y"] {
            sh.write_file(dir.path().join(name), "").unwrap();
        }
        assert_eq!(
            files_below(dir.path(), &["target"]).unwrap(),
            [dir.path().join("a/x"), dir.path().join("b")]
        );
    }
}
