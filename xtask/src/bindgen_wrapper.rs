//! Adds steps before and after wasm-bindgen, where Trunk has no hooks.
//!
//! A release build puts a copy of xtask on the `PATH` as `wasm-bindgen`. The copy [splits](split)
//! the module, runs the real command, and then rewrites `export { name as default }`, which Trunk's
//! JavaScript minifier cannot parse.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use xshell::{Shell, cmd};

use crate::{paths, split};

const PROGRAM: &str = "wasm-bindgen";

/// The environment variable that tells the wrapper the directory of the real command.
pub const REAL_DIR_VARIABLE: &str = "QUORATE_WASM_BINDGEN_DIR";

const EXPORTS: &str = "export { initSync, __wbg_init as default };";
const PARSABLE_EXPORTS: &str = "export { initSync }; export default __wbg_init;";

/// Creates the wrapper and returns its directory.
pub fn install(sh: &Shell) -> Result<PathBuf> {
    let dir = sh.create_dir(paths::scratch().join("bin"))?;
    let wrapper = dir.join(PROGRAM).with_extension(env::consts::EXE_EXTENSION);
    sh.copy_file(env::current_exe()?, wrapper)?;
    Ok(dir)
}

/// Returns `true` if this process is the wrapper.
pub fn is_running() -> bool {
    env::current_exe().is_ok_and(|path| path.file_stem().is_some_and(|name| name == PROGRAM))
}

pub fn run() -> Result<()> {
    let sh = Shell::new()?;
    let real_dir = paths::from_env(REAL_DIR_VARIABLE).context("the wrapper is only for Trunk")?;
    let program = real_dir.join(PROGRAM);
    let mut args: Vec<String> = env::args().skip(1).collect();
    let split_tool_dir = paths::from_env(split::TOOL_DIR_VARIABLE);
    let module = args.iter_mut().find(|arg| arg.ends_with(".wasm"));
    if let (Some(tool_dir), Some(module)) = (&split_tool_dir, module) {
        *module = split::run(&sh, tool_dir, module)?.display().to_string();
        // The second module imports the function table.
        args.push("--keep-lld-exports".to_owned());
    }
    cmd!(sh, "{program}").args(&args).quiet().run()?;

    let option = |name| args.iter().find_map(|arg| arg.strip_prefix(name));
    let (Some(dir), Some(name)) = (option("--out-dir="), option("--out-name=")) else {
        return Ok(());
    };
    let path = Path::new(dir).join(format!("{name}.js"));
    let mut script = sh.read_file(&path)?;
    if split_tool_dir.is_some() {
        script = split::add_loader(&sh, &script)?;
    }
    ensure!(script.contains(EXPORTS), "{name}.js lacks `{EXPORTS}`");
    Ok(sh.write_file(path, script.replace(EXPORTS, PARSABLE_EXPORTS))?)
}
