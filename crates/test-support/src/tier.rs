//! Selects the size and the seeds of randomized tests. There are two *tiers*: the quick tier for
//! ordinary test runs, and the much longer soak tier.
//!
//! By default, randomized tests run a small number of cases from a fixed seed. Two environment
//! variables change that:
//!
//! - `QUORATE_SOAK=1` selects the soak tier, in which they run at full size.
//! - `QUORATE_SEED=<u64>` sets the base seed. `cargo xtask soak` picks a fresh one for each run.
//!
//! Tests that are too slow for the quick tier at any size are marked `#[ignore = "soak"]`.
//!
//! A test that takes its seeds from this module must pass for every base seed. An assertion such
//! as "some seed triggers this bug" needs pinned seeds instead.

use std::env;
use std::ops::Range;

/// Returns `true` in the soak tier.
pub fn is_soak() -> bool {
    env::var_os("QUORATE_SOAK").is_some_and(|value| value == "1")
}

/// Returns the value for the current tier.
pub fn quick_or_soak<T>(quick: T, soak: T) -> T {
    if is_soak() { soak } else { quick }
}

/// Returns the base seed, and prints how to reproduce the run.
///
/// The test harness shows that output only if the test fails. The seed is truncated to 32 bits so
/// that tests can add to it without overflow.
pub fn base_seed() -> u64 {
    let seed: u64 = match env::var("QUORATE_SEED") {
        Ok(value) => value.parse().expect("QUORATE_SEED must be a u64"),
        Err(_) => 0,
    };
    let thread = std::thread::current();
    let test = thread.name().filter(|name| *name != "main").unwrap_or("");
    println!(
        "to reproduce: QUORATE_SOAK={} QUORATE_SEED={seed} \
         cargo test --workspace --tests -- --include-ignored {test}",
        u8::from(is_soak())
    );
    seed & u64::from(u32::MAX)
}

/// Returns `quick` or `soak` consecutive seeds, starting at the base seed.
pub fn seed_range(quick: u64, soak: u64) -> Range<u64> {
    let first = base_seed();
    first..first + quick_or_soak(quick, soak)
}

/// Like [`seed_range`], but prints the current seed if the loop over it panics.
pub fn seeds(quick: u64, soak: u64) -> Seeds {
    seed_range(quick, soak).into()
}

/// A range of seeds that prints the current one if the loop over it panics.
#[derive(Debug)]
pub struct Seeds {
    remaining: Range<u64>,
    current: Option<u64>,
}

impl From<Range<u64>> for Seeds {
    fn from(remaining: Range<u64>) -> Self {
        Seeds {
            remaining,
            current: None,
        }
    }
}

impl Iterator for Seeds {
    type Item = u64;

    fn next(&mut self) -> Option<u64> {
        self.current = self.remaining.next();
        self.current
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.remaining.size_hint()
    }
}

impl ExactSizeIterator for Seeds {}

impl Drop for Seeds {
    fn drop(&mut self) {
        if let Some(seed) = self.current
            && std::thread::panicking()
        {
            println!("failed at seed {seed}");
        }
    }
}

/// Returns a proptest configuration that runs `quick` or `soak` cases from the base seed.
#[cfg(not(target_arch = "wasm32"))]
pub fn proptest_config(quick: u32, soak: u32) -> proptest::test_runner::Config {
    use proptest::test_runner::{Config, RngSeed};

    Config {
        cases: quick_or_soak(quick, soak),
        rng_seed: RngSeed::Fixed(base_seed()),
        failure_persistence: None,
        ..Config::default()
    }
}
