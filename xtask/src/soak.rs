//! `cargo xtask soak`: the tests that take too long to run on every change.
//!
//! Tests read two environment variables. `QUORATE_SOAK=1` scales randomized tests up to their full
//! size and enables the exhaustive browser tests. `QUORATE_SEED` is the base seed. Native tests
//! that run only here are marked `#[ignore = "soak"]`.

use std::hash::{BuildHasher as _, RandomState};
use std::process::ExitCode;

use anyhow::Result;
use clap::ValueEnum;
use xshell::{Shell, cmd};

use crate::pipeline::{self, Phase};
use crate::test_counts::libtest;
use crate::{mutants, system, test};

#[derive(clap::Args)]
pub struct Args {
    /// The parts to run [default: all]
    parts: Vec<Part>,
    /// The base seed of the randomized tests [default: random]
    #[arg(long)]
    seed: Option<u64>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Part {
    /// rustdoc, with warnings denied
    Docs,
    /// All native tests, with randomized tests at full size
    Native,
    /// The injected bugs in tests/mutants.txt
    Mutants,
    /// All end-to-end tests, including the exhaustive ones, Firefox and WebKit
    Browser,
}

const RUSTDOC: Phase = Phase {
    name: "rustdoc",
    requirements: &[],
    waits_for: None,
    run: |sh, _| {
        // Including the examples enables the dev-dependencies. Their features then match those in
        // `cargo xtask ci lint`, so that no dependency is checked twice.
        let doc = cmd!(sh, "cargo doc --locked --workspace --no-deps --keep-going");
        let doc = doc.args(["--lib", "--bin=quorate", "--bin=xtask", "--examples"]);
        Ok(doc.env("RUSTDOCFLAGS", "-Dwarnings").run()?)
    },
};

/// Shares all artifacts with a plain `cargo test --workspace`.
const NATIVE: Phase = Phase {
    name: "Native soak tests",
    requirements: &[],
    waits_for: None,
    run: |sh, counts| {
        let test = cmd!(
            sh,
            "cargo test --locked --workspace --tests --no-fail-fast -- --include-ignored"
        );
        counts.run(test, libtest)
    },
};

const MUTANTS: Phase = Phase {
    name: "Mutants",
    requirements: &[],
    waits_for: None,
    run: |sh, counts| mutants::check(sh, "", counts),
};

const BROWSER: Phase = Phase {
    name: "End-to-end soak tests",
    requirements: &[
        system::CHROMIUM,
        system::CHINESE_FONT,
        system::NODE,
        system::FIREFOX,
        system::WEBKIT,
    ],
    ..test::E2E
};

pub fn run(sh: &Shell, args: &Args) -> Result<ExitCode> {
    let seed = args.seed.unwrap_or_else(random_seed);
    sh.set_var("QUORATE_SOAK", "1");
    sh.set_var("QUORATE_SEED", seed.to_string());
    let note = format!(
        "Base seed: {seed}. To reproduce, run `cargo xtask soak --seed {seed}`, or for one test\n\
         QUORATE_SOAK=1 QUORATE_SEED={seed} cargo test --workspace --tests NAME -- --include-ignored"
    );
    println!("{note}");

    let all = [
        (Part::Docs, RUSTDOC),
        (Part::Native, NATIVE),
        (Part::Mutants, MUTANTS),
        (Part::Browser, BROWSER),
    ];
    let phases: Vec<_> = all
        .into_iter()
        .filter(|(part, _)| args.parts.is_empty() || args.parts.contains(part))
        .map(|(_, phase)| phase)
        .collect();
    // A single lane, because these phases keep every core busy.
    pipeline::run(sh, &[phases], Some(&note))
}

/// Returns a 32-bit seed, so that tests can add offsets to it and JavaScript can read it exactly.
fn random_seed() -> u64 {
    RandomState::new().hash_one(()) >> 32
}
