//! The Node.js project in `tests/e2e`, which drives the release build in a browser.

use std::path::PathBuf;

use anyhow::Result;
use xshell::{Cmd, Shell, cmd};

use crate::step::step;
use crate::system::{self, Requirement};
use crate::test_counts::{self, TestCounts};
use crate::{browsers, build, one_file, paths, programs, protocol_crate, tools};

pub const REQUIREMENTS: &[Requirement] = &[system::CHROMIUM, system::CHINESE_FONT, system::NODE];

fn dir() -> PathBuf {
    paths::root().join("tests/e2e")
}

/// Installs the packages in the lock file, unless they are installed already.
pub fn install_packages(sh: &Shell) -> Result<()> {
    let _dir = sh.push_dir(dir());
    let lock = sh.read_file("package-lock.json")?;
    // A copy of the lock file, written last, marks a complete installation.
    let marker = "node_modules/.installed-lock.json";
    if sh.read_file(marker).is_ok_and(|copy| copy == lock) {
        return Ok(());
    }
    step("Install npm packages", || {
        tools::npm_ci(sh, &dir())?;
        Ok(sh.write_file(marker, lock)?)
    })
}

/// Installs the browser and the npm packages, and brings `dist/` up to date.
pub fn prepare(sh: &Shell) -> Result<()> {
    system::install(sh, REQUIREMENTS)?;
    install_packages(sh)?;
    build::release(sh, &build::Args::default())
}

/// Returns a command that runs one of the project's scripts. Call [`prepare`] first.
pub fn script<'a>(sh: &'a Shell, name: &str) -> Result<Cmd<'a>> {
    let script = dir().join(name);
    Ok(cmd!(sh, "node {script}").env("CHROMIUM", browsers::chromium(sh)?))
}

/// Runs the Playwright tests. Call [`prepare`] first.
pub fn test(sh: &Shell, counts: &mut TestCounts) -> Result<()> {
    let one_file = paths::scratch().join(one_file::NAME);
    sh.write_file(&one_file, one_file::bundle(sh, &paths::dist())?)?;
    // Some tests compare the page with the command line. The native tests build the same binary, so this
    // normally compiles nothing.
    cmd!(sh, "cargo test --locked --workspace --no-run --quiet").run()?;
    let cli = programs::find(paths::target().join("debug/quorate"))?;
    let example = build_example(sh)?;
    let _dir = sh.push_dir(dir());
    let npx = programs::find("npx")?;
    let playwright = cmd!(sh, "{npx} playwright test")
        .env("CHROMIUM", browsers::chromium(sh)?)
        .envs(browsers::firefox(sh).ok().map(|path| ("FIREFOX", path)))
        .env("ONE_FILE", one_file)
        .env("EXAMPLE_DIST", example)
        .env("QUORATE_CLI", cli)
        // Color codes would hide the summary from the parser.
        .env_remove("FORCE_COLOR");
    counts.run(playwright, test_counts::playwright)
}

/// Builds the site that `cargo xtask serve --crate` serves for the example, and returns its directory.
fn build_example(sh: &Shell) -> Result<PathBuf> {
    let site = paths::scratch().join("example");
    let trunk = protocol_crate::trunk(sh, "build", &paths::root().join("examples/majority-vote"))?;
    trunk.arg("--dist").arg(&site).run()?;
    Ok(site)
}
