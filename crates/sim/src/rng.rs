//! Keyed, deterministic random number generation.
//!
//! There is no shared stream: each random decision seeds its own generator from the run's seed, a
//! purpose, a subject and a counter. Crashing one node therefore changes no unrelated delay, and
//! branches of a run stay comparable.

use quorate_core::ids::Micros;
use quorate_protocol_api::TimerDuration;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

/// The purpose of a random number. Recorded runs depend on the discriminants, so never change
/// them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(u64)]
pub enum RngPurpose {
    Delay = 1,
    Loss = 2,
    Duplicate = 3,
    Timer = 4,
    ClientTimeout = 5,
    Command = 6,
    /// Whether a node is up, in statistics over many seeds that crash nodes at random.
    NodeAvailability = 7,
    /// The requests and faults of a run that grades a program.
    Grading = 8,
    /// The generation of practice questions and their consequences.
    Practice = 9,
}

/// A generator for one random decision.
pub struct KeyedRng(Xoshiro256PlusPlus);

impl KeyedRng {
    /// Creates the generator for one decision. `subject` identifies the link, node or client, and
    /// `counter` counts its decisions.
    pub fn new(seed: u64, purpose: RngPurpose, subject: u64, counter: u64) -> KeyedRng {
        let mut key = mix(seed ^ 0x51ab_3c55_9e37_79b9);
        key = mix(key ^ purpose as u64);
        key = mix(key ^ subject);
        key = mix(key ^ counter);
        KeyedRng(Xoshiro256PlusPlus::seed_from_u64(key))
    }

    /// Samples an integer uniformly from `min..=max`.
    pub fn between(&mut self, min: u64, max: u64) -> u64 {
        debug_assert!(min <= max, "the range must not be empty");
        self.0.random_range(min..=max)
    }

    /// Returns `true` with probability `permille / 1000`.
    pub fn bernoulli_permille(&mut self, permille: u16) -> bool {
        permille > 0 && self.between(0, 999) < u64::from(permille)
    }

    /// Samples uniformly from (0, 1]. The value is derived from an integer, so it is the same on
    /// all platforms.
    pub(crate) fn unit_interval(&mut self) -> f64 {
        (self.between(1, 1 << 53)) as f64 / (1u64 << 53) as f64
    }

    /// Samples an exponential distribution.
    pub(crate) fn exponential(&mut self, mean: u64) -> u64 {
        (-libm::log(self.unit_interval()) * mean as f64) as u64
    }

    /// Samples the standard normal distribution with the Box-Muller transform, using `libm` for
    /// portability.
    pub(crate) fn normal(&mut self) -> f64 {
        let radius = libm::sqrt(-2.0 * libm::log(self.unit_interval()));
        radius * libm::cos(std::f64::consts::TAU * self.unit_interval())
    }
}

/// Returns the duration of a timer. The generator is only created if the duration is random.
pub fn sample_duration(wait: TimerDuration, rng: impl FnOnce() -> KeyedRng) -> Micros {
    match wait {
        TimerDuration::Exactly(wait) => wait,
        TimerDuration::Uniform(min, max) => Micros(rng().between(min.0, max.0)),
        TimerDuration::Exponential(mean) => Micros(rng().exponential(mean.0)),
    }
}

/// The SplitMix64 output function.
fn mix(mut z: u64) -> u64 {
    z = z.wrapping_add(0x9e37_79b9_7f4a_7c15);
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Existing permalinks only replay correctly while these values stay the same.
    #[test]
    fn samples_match_golden_values() {
        let mut rng = KeyedRng::new(7, RngPurpose::Delay, 3, 11);
        let samples: Vec<u64> = (0..4).map(|_| rng.between(0, 1_000_000)).collect();
        assert_eq!(samples, GOLDEN);
    }

    const GOLDEN: [u64; 4] = [177_116, 803_673, 102_446, 25_523];

    #[test]
    fn keys_are_independent() {
        let sample = |subject, counter| {
            KeyedRng::new(1, RngPurpose::Timer, subject, counter).between(0, u64::MAX - 1)
        };
        assert_ne!(sample(1, 2), sample(2, 1));
        assert_eq!(sample(5, 5), sample(5, 5));
    }

    #[test]
    fn bernoulli_frequency_matches_probability() {
        let hits = (0..100_000)
            .filter(|&i| KeyedRng::new(9, RngPurpose::Loss, 0, i).bernoulli_permille(250))
            .count();
        assert!(
            (24_000..26_000).contains(&hits),
            "{hits} hits in 100,000 trials with probability 0.25"
        );
    }

    #[test]
    fn normal_samples_have_mean_0_and_deviation_1() {
        let n = 50_000;
        let samples: Vec<f64> = (0..n)
            .map(|i| KeyedRng::new(9, RngPurpose::Delay, 0, i).normal())
            .collect();
        let mean = samples.iter().sum::<f64>() / n as f64;
        let deviation =
            (samples.iter().map(|x| (x - mean) * (x - mean)).sum::<f64>() / n as f64).sqrt();
        assert!(
            mean.abs() < 0.02 && (deviation - 1.0).abs() < 0.02,
            "{mean} {deviation}"
        );
    }
}
