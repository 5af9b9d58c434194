//! `cargo xtask test`, which runs the Rust tests, and `cargo xtask ci`, which adds the other checks
//! that every change must pass.

use std::path::Path;
use std::process::ExitCode;

use anyhow::Result;
use clap::ValueEnum;
use xshell::{Cmd, Shell, cmd};

use crate::pipeline::{self, Artifact, Phase};
use crate::system::{self, Requirement};
use crate::test_counts::libtest;
use crate::tools::{self, WASM_TARGET};
use crate::{browsers, e2e, paths, programs};

#[derive(clap::Args)]
pub struct TestArgs {
    /// The parts to run
    #[arg(default_values = ["native", "browser"])]
    pub parts: Vec<Part>,
}

#[derive(clap::Args)]
pub struct CiArgs {
    /// The parts to run
    #[arg(value_enum, default_values_t = Part::value_variants().to_vec())]
    pub parts: Vec<Part>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Part {
    /// rustfmt, Biome and clippy, with warnings denied
    Lint,
    /// Unit, integration and documentation tests
    Native,
    /// wasm-bindgen-test in headless Chromium
    Browser,
    /// Playwright tests of the release build
    E2e,
}

pub const WASM_TEST_REQUIREMENTS: &[Requirement] = &[system::CHROME_PAIR];

const RUSTFMT: Phase = Phase {
    name: "rustfmt",
    requirements: &[],
    waits_for: None,
    run: |sh, _| Ok(cmd!(sh, "cargo fmt --all --check").run()?),
};

/// Checks the format of the CSS and JavaScript, and lints them.
const BIOME: Phase = Phase {
    name: "Biome",
    requirements: &[],
    waits_for: None,
    run: |sh, _| {
        let biome = programs::find(tools::npm_tools(sh)?.join("biome"))?;
        Ok(cmd!(sh, "{biome} ci --error-on-warnings").run()?)
    },
};

/// The app compiles natively too, so this covers all but the few `cfg(target_arch = "wasm32")`
/// items. The nightly workflow lints those.
const CLIPPY: Phase = Phase {
    name: "clippy",
    requirements: &[],
    waits_for: None,
    run: |sh, _| {
        let clippy = cmd!(sh, "cargo clippy --locked --workspace --all-targets");
        Ok(clippy.args(["--keep-going", "--", "-Dwarnings"]).run()?)
    },
};

/// Shares all artifacts with a plain `cargo test --workspace`.
const NATIVE: Phase = Phase {
    name: "Native tests",
    requirements: &[],
    waits_for: None,
    run: |sh, counts| {
        let test = cmd!(sh, "cargo test --locked --workspace --no-fail-fast");
        counts.run(test, libtest)
    },
};

const BROWSER: Phase = Phase {
    name: "Browser tests",
    requirements: WASM_TEST_REQUIREMENTS,
    waits_for: Some(Artifact::BrowserTests),
    run: |sh, counts| counts.run(browser_tests(sh)?, libtest),
};

pub const E2E: Phase = Phase {
    name: "End-to-end tests",
    requirements: e2e::REQUIREMENTS,
    waits_for: Some(Artifact::ReleaseBuild),
    run: e2e::test,
};

/// Returns the command that builds and runs the browser tests. It uses the dev profile: these tests
/// compute little, so optimizing would only add build time.
pub fn browser_tests(sh: &Shell) -> Result<Cmd<'_>> {
    let runner = tools::wasm_bindgen(sh)?;
    Ok(wasm_cargo(sh, "test", &runner)?
        .arg("--profile=dev")
        .args(["--package=quorate-app", "--test=browser"])
        .args(["--package=quorate-grader", "--test=determinism"]))
}

pub fn run(sh: &Shell, parts: &[Part]) -> Result<ExitCode> {
    let is_selected = |part| parts.contains(&part);
    if is_selected(Part::Lint) {
        tools::lint_components(sh)?;
        // This may offer to install Node.js, which must not overlap the pipeline's own installations.
        tools::npm_tools(sh)?;
    }
    let lane = |phases: &[(Part, Phase)]| {
        let selected = phases.iter().filter(|(part, _)| is_selected(*part));
        selected.map(|(_, phase)| *phase).collect()
    };
    // A browser often waits, and so does a test binary for its slowest test. Each lane uses the time
    // that the other leaves.
    let lanes = [
        lane(&[
            (Part::Lint, RUSTFMT),
            (Part::Lint, BIOME),
            (Part::Lint, CLIPPY),
            (Part::Native, NATIVE),
        ]),
        lane(&[(Part::Browser, BROWSER), (Part::E2e, E2E)]),
    ];
    pipeline::run(sh, &lanes, None)
}

/// Returns a cargo command that builds for wasm and runs the result in Chromium.
pub fn wasm_cargo<'a>(sh: &'a Shell, subcommand: &str, runner_dir: &Path) -> Result<Cmd<'a>> {
    let chrome = browsers::chrome_pair(sh)?;
    let cargo = cmd!(sh, "cargo {subcommand} --locked --target {WASM_TARGET}");
    Ok(cargo
        .env("PATH", paths::search_path_with(&[runner_dir.to_owned()])?)
        .env("CHROMEDRIVER", &chrome.driver)
        .env(
            "WASM_BINDGEN_TEST_WEBDRIVER_JSON",
            browsers::write_webdriver_config(sh, &chrome.browser)?,
        ))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    /// Cargo would skip such tests without a warning.
    #[test]
    fn crates_that_disable_unit_tests_have_none() {
        let contains = |path: &Path, text: &str| fs::read_to_string(path).unwrap().contains(text);
        let files = ["classroom", "crates"]
            .into_iter()
            .flat_map(|dir| paths::files_below(&paths::root().join(dir), &[]).unwrap());
        let manifests: Vec<_> = files
            .filter(|file| file.ends_with("Cargo.toml") && contains(file, "\ntest = false"))
            .collect();
        assert!(!manifests.is_empty());
        for manifest in manifests {
            for source in paths::files_below(&manifest.with_file_name("src"), &[]).unwrap() {
                assert!(!contains(&source, "#[test]"), "{}", source.display());
            }
        }
    }
}
