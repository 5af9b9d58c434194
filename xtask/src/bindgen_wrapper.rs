//! Makes the output of wasm-bindgen acceptable to Trunk's JavaScript minifier.
//!
//! The minifier cannot parse `export { name as default }`, and Trunk has no hook between the two
//! steps. A release build therefore puts a copy of xtask on the `PATH` as `wasm-bindgen`. The copy
//! runs the real command and then rewrites that export.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use xshell::{Shell, cmd};

use crate::paths;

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
    let args: Vec<String> = env::args().skip(1).collect();
    cmd!(sh, "{program}").args(&args).quiet().run()?;

    let option = |name| args.iter().find_map(|arg| arg.strip_prefix(name));
    let (Some(dir), Some(name)) = (option("--out-dir="), option("--out-name=")) else {
        return Ok(());
    };
    let path = Path::new(dir).join(format!("{name}.js"));
    let script = sh.read_file(&path)?;
    ensure!(script.contains(EXPORTS), "{name}.js lacks `{EXPORTS}`");
    Ok(sh.write_file(path, script.replace(EXPORTS, PARSABLE_EXPORTS))?)
}
