//! Moves the code that the first screen does not need into a second wasm module. The split point is
//! in `src/app/deferred.rs`.
//!
//! The module must be split after it is linked and before wasm-bindgen runs, so the
//! [wrapper](crate::bindgen_wrapper) does it.

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

use crate::paths;
use crate::service_worker::hashed_name;

/// The environment variable that tells the wrapper to split, with the command in this directory.
pub const TOOL_DIR_VARIABLE: &str = "QUORATE_WASM_SPLIT_DIR";

const LOADER: &str = include_str!("split.js");
const GENERATED_LOADER_IMPORT: &str = r#"import * as import1 from "./__wasm_split.js""#;
const FILE_NAME: &str = "deferred.wasm";

/// The options that index.html gives Trunk for the main module.
const WASM_OPT_OPTIONS: [&str; 3] = ["-O1", "--low-memory-unused", "--reorder-functions-by-name"];

fn dir() -> PathBuf {
    paths::scratch().join("split")
}

/// Splits `module`, and returns the path of the main module.
pub fn run(sh: &Shell, tool_dir: &Path, module: &str) -> Result<PathBuf> {
    let _dir = sh.push_dir(sh.create_dir(dir())?);
    let program = tool_dir.join("wasm-split");
    cmd!(sh, "{program} {module} .").quiet().run()?;
    cmd!(
        sh,
        "wasm-opt {WASM_OPT_OPTIONS...} split_deferred.wasm --output {FILE_NAME}"
    )
    .quiet()
    .run()?;
    Ok(dir().join("main.wasm"))
}

/// Returns wasm-bindgen's script with the code that loads the second module.
pub fn add_loader(sh: &Shell, script: &str) -> Result<String> {
    ensure!(
        script.contains(GENERATED_LOADER_IMPORT),
        "the script lacks `{GENERATED_LOADER_IMPORT}`"
    );
    let loader = LOADER.replace(FILE_NAME, &published_name(sh)?);
    Ok(script.replace(GENERATED_LOADER_IMPORT, &loader))
}

/// Copies the second module into `dist`.
pub fn publish(sh: &Shell, dist: &Path) -> Result<()> {
    Ok(sh.copy_file(dir().join(FILE_NAME), dist.join(published_name(sh)?))?)
}

fn published_name(sh: &Shell) -> Result<String> {
    let module = sh.read_binary_file(dir().join(FILE_NAME))?;
    Ok(hashed_name(FILE_NAME, &module))
}
