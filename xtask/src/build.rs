//! `cargo xtask build`: the release build of the app, in `dist/`.
//!
//! It runs Trunk with the `page` profile and the feature `external-content`, splits Cargo's wasm module in
//! two, which replace Trunk's, and orders their functions for compression. It also merges the style sheets,
//! adds content hashes to the copied files, generates the classroom's plain pages, lists the app's files in
//! the service worker and precompresses everything.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::PathBuf;

use anyhow::{Result, ensure};
use xshell::{Cmd, Shell, cmd};

use crate::step::step;
use crate::{
    external_content, one_file, paths, plain_pages, programs, service_worker, split, stylesheets,
    tools,
};

/// Everything that can affect the contents of `dist/`.
const INPUTS: [&str; 12] = [
    ".cargo",
    "Cargo.lock",
    "Cargo.toml",
    "Trunk.toml",
    "classroom",
    "crates",
    "index.html",
    "rust-toolchain.toml",
    "src",
    "static",
    "xtask/npm/package-lock.json",
    "xtask/src",
];

/// The Cargo profile of the hosted app.
pub const PROFILE: &str = "page";

/// Protects the page on a host that sends no headers. `Trunk.toml` has the same policy for development.
pub const POLICY_TAG: &str = "<meta http-equiv=Content-Security-Policy content=\"default-src 'self'; \
    script-src 'self' 'wasm-unsafe-eval'; worker-src 'self'; object-src 'none'; base-uri 'self'\">";

/// Separates the flags in `CARGO_ENCODED_RUSTFLAGS`.
const RUSTFLAGS_SEPARATOR: &str = "\x1f";

#[derive(Default, Hash, clap::Args)]
pub struct Args {
    /// The path that the app is served from [default: relative URLs, which work under any path]
    #[arg(long, value_name = "PATH")]
    public_url: Option<String>,
    /// Also write dist/quorate.html, which works without a server, and offer it for download
    #[arg(long)]
    one_file: bool,
}

impl Args {
    pub fn with_one_file() -> Args {
        Args {
            one_file: true,
            ..Args::default()
        }
    }
}

pub fn run(sh: &Shell, args: &Args) -> Result<()> {
    release(sh, args)?;
    println!("dist/ is ready for any static host");
    Ok(())
}

/// Builds `dist/`, unless it is up to date.
pub fn release(sh: &Shell, args: &Args) -> Result<()> {
    let dist = paths::dist();
    let inputs = hash_inputs(sh, args)?;
    // The stamp covers the output too, because a plain `trunk serve` overwrites `dist/`.
    let stamp = || anyhow::Ok(format!("{inputs:x} {:x}", hash_files(sh, &["dist"])?));
    let stamp_file = paths::scratch().join("dist.stamp");
    if sh.read_file(&stamp_file).ok() == Some(stamp()?) {
        eprintln!("\n==> dist/ is up to date");
        return Ok(());
    }

    let public_url = args.public_url.as_deref().unwrap_or(".");
    // `--release` would also run wasm-opt, on a module that is then replaced.
    let trunk = trunk(sh, "build", None)?
        .args(["--minify=true", "--cargo-profile", PROFILE])
        .args(["--features", external_content::FEATURE])
        .arg(format!(
            "--public-url={}/",
            public_url.trim_end_matches('/')
        ))
        .env("CARGO_ENCODED_RUSTFLAGS", rustflags()?)
        .arg("--dist")
        .arg(&dist);
    step("Release build", || {
        trunk.run()?;
        // Some hosts hide such a file, and the service worker could then cache nothing.
        sh.remove_path(dist.join(".trunk-lock"))?;
        split::run(sh, &dist)?;
        service_worker::add_content_hashes(sh, &dist)?;
        add_security_policy(sh)?;
        stylesheets::merge(sh, &dist)?;
        external_content::write(sh, &dist)?;
        plain_pages::write(sh, &dist)?;
        if args.one_file {
            one_file::write(sh, &dist)?;
        }
        service_worker::write_file_list(sh, &dist)?;
        // Last, because the service worker must not cache the copies.
        Ok(cmd!(sh, "node xtask/src/precompress.mjs {dist}").run()?)
    })?;
    Ok(sh.write_file(stamp_file, stamp()?)?)
}

/// Installs Trunk and wasm-bindgen, and returns a Trunk command that downloads nothing. With
/// `--release`, it needs the directory of wasm-opt.
pub fn trunk<'a>(sh: &'a Shell, subcommand: &str, wasm_opt: Option<PathBuf>) -> Result<Cmd<'a>> {
    tools::wasm_target(sh)?;
    let trunk = programs::find(tools::trunk(sh)?.join("trunk"))?;
    let mut tool_dirs = vec![tools::wasm_bindgen(sh)?];
    tool_dirs.extend(wasm_opt);
    tools::fetch_crates(sh)?;

    // Trunk rejects NO_COLOR=1 as an invalid boolean.
    let no_color = sh.var_os("NO_COLOR").map(|_| "--color=never");
    Ok(cmd!(sh, "{trunk} {subcommand} {no_color...}")
        .env_remove("NO_COLOR")
        .env("PATH", paths::search_path_with(&tool_dirs)?)
        .env("TRUNK_OFFLINE", "true")
        .env("TRUNK_SKIP_VERSION_CHECK", "true"))
}

/// Returns rustc flags that keep the relocations, which splitting the module needs, and remove the
/// build machine's directories from panic locations.
///
/// Workspace sources have relative paths already. Leaving the workspace root out of the flags lets
/// checkouts that share a target directory reuse each other's compiled dependencies.
fn rustflags() -> Result<String> {
    let mappings = [
        (paths::cargo_home()?.join("registry").join("src"), "crates"),
        (paths::target(), "target"),
    ];
    let remappings =
        mappings.map(|(from, to)| format!("--remap-path-prefix={}={to}", from.display()));
    let mut flags = Vec::from(remappings);
    flags.push("-Clink-arg=--emit-relocs".to_owned());
    Ok(flags.join(RUSTFLAGS_SEPARATOR))
}

/// Adds the content security policy to the page, and removes the nonce placeholders, which only
/// Trunk's development server fills in.
fn add_security_policy(sh: &Shell) -> Result<()> {
    let index = paths::dist().join("index.html");
    let html = sh.read_file(&index)?;
    ensure!(html.contains("<title>"), "index.html has no <title> tag");
    // A policy covers only what follows it, and the title precedes all resources.
    let html = html.replacen("<title>", &format!("{POLICY_TAG}<title>"), 1);
    Ok(sh.write_file(index, html.replace(r#" nonce="{{__TRUNK NONCE__}}""#, ""))?)
}

fn hash_inputs(sh: &Shell, args: &Args) -> Result<u64> {
    let mut hasher = DefaultHasher::new();
    (args, hash_files(sh, &INPUTS)?).hash(&mut hasher);
    Ok(hasher.finish())
}

/// Hashes the names and contents of the files below `roots`, except for tests and benchmarks.
fn hash_files(sh: &Shell, roots: &[&str]) -> Result<u64> {
    let mut hasher = DefaultHasher::new();
    for root in roots {
        for file in paths::files_below(&paths::root().join(root), &["tests", "benches"])? {
            (&file, sh.read_binary_file(&file)?).hash(&mut hasher);
        }
    }
    Ok(hasher.finish())
}
