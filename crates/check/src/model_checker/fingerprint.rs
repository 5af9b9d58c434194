//! 128-bit state fingerprints. With a billion states, the probability of any collision is below
//! 10⁻²⁰.
//!
//! A state's fingerprint is the wrapping sum of the fingerprints of its parts. A successor's
//! fingerprint can thus be computed incrementally from its parent's, and an already visited
//! successor never has to be encoded.

use std::hash::{BuildHasher, Hash};

use foldhash::quality::FixedState;

/// The fingerprint of a state or of one of its parts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Fingerprint(pub u128);

impl Fingerprint {
    pub(crate) fn wrapping_add(self, other: Fingerprint) -> Fingerprint {
        Fingerprint(self.0.wrapping_add(other.0))
    }

    pub(crate) fn wrapping_sub(self, other: Fingerprint) -> Fingerprint {
        Fingerprint(self.0.wrapping_sub(other.0))
    }

    /// Returns the sum of `count` copies of this fingerprint.
    pub(crate) fn wrapping_mul(self, count: u32) -> Fingerprint {
        Fingerprint(self.0.wrapping_mul(count.into()))
    }
}

/// A seeded, deterministic 128-bit hash function.
#[derive(Clone, Debug)]
pub(crate) struct Fingerprinter {
    /// The hasher for the low 64 bits.
    low: FixedState,
    /// The hasher for the high 64 bits.
    high: FixedState,
}

impl Fingerprinter {
    pub(crate) fn new(seed: u64) -> Fingerprinter {
        Fingerprinter {
            low: FixedState::with_seed(seed),
            high: FixedState::with_seed(avalanche(seed ^ 0x6a09_e667_f3bc_c908)),
        }
    }

    pub(crate) fn fingerprint(&self, part: &impl Hash) -> Fingerprint {
        let low = avalanche(self.low.hash_one(part));
        // Mix the low half into the high half so that neither depends on a single weak hash.
        let high = avalanche(self.high.hash_one(part) ^ low.rotate_left(29));
        Fingerprint(u128::from(high) << 64 | u128::from(low))
    }
}

/// A 64-bit avalanche function: every output bit depends on every input bit.
fn avalanche(word: u64) -> u64 {
    let z = (word ^ (word >> 32)).wrapping_mul(0xd6e8_feb8_6659_fd93);
    let z = (z ^ (z >> 32)).wrapping_mul(0xd6e8_feb8_6659_fd93);
    z ^ (z >> 32)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addition_is_commutative_and_invertible() {
        let fingerprinter = Fingerprinter::new(7);
        let (a, b) = (
            fingerprinter.fingerprint(&1u8),
            fingerprinter.fingerprint(&"two"),
        );
        assert_eq!(a.wrapping_add(b), b.wrapping_add(a));
        assert_eq!(a.wrapping_add(b).wrapping_sub(a), b);
        assert_eq!(a.wrapping_add(a).wrapping_add(a), a.wrapping_mul(3));
        assert_ne!(
            a,
            Fingerprinter::new(8).fingerprint(&1u8),
            "fingerprints depend on the seed"
        );
    }

    #[test]
    fn small_integers_do_not_collide_in_either_half() {
        let fingerprinter = Fingerprinter::new(0);
        let mut lows: Vec<u64> = (0..100_000u32)
            .map(|n| fingerprinter.fingerprint(&n).0 as u64)
            .collect();
        let mut highs: Vec<u64> = (0..100_000u32)
            .map(|n| (fingerprinter.fingerprint(&n).0 >> 64) as u64)
            .collect();
        for half in [&mut lows, &mut highs] {
            half.sort_unstable();
            half.dedup();
            assert_eq!(half.len(), 100_000);
        }
    }
}
