//! A platform-independent running hash of a run's events.
//!
//! Derived `Hash` implementations write lengths and enum discriminants at pointer width, so this
//! hasher widens integers to 64 bits to give the same result on wasm32 and native targets.

use std::hash::{Hash, Hasher};
use std::mem::discriminant;

use crate::action::Action;

/// Prefixes that distinguish the kinds of hashed records. Recorded runs depend on these values.
pub(crate) mod tag {
    pub(crate) const STARTED: u8 = 0;
    pub(crate) const ARRIVED: u8 = 1;
    pub(crate) const TIMER_FIRED: u8 = 2;
    pub(crate) const CLIENT_REQUEST: u8 = 3;
    pub(crate) const ACTION: u8 = 4;
    pub(crate) const SENT_PROTOCOL_MESSAGE: u8 = 5;
    pub(crate) const SENT_REQUEST: u8 = 6;
    pub(crate) const SENT_RESPONSE: u8 = 7;
}

/// A 64-bit running hash. Recorded runs depend on its exact output.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Digest(u64);

impl Default for Digest {
    fn default() -> Self {
        Digest(0xcbf2_9ce4_8422_2325) // the FNV offset basis
    }
}

impl Digest {
    pub(crate) fn add(&mut self, value: &impl Hash) {
        value.hash(self);
    }

    /// Adds an action. A request without chosen replicas adds nothing for that field, which recorded
    /// runs do not have.
    pub(crate) fn add_action(&mut self, action: &Action) {
        match action.as_request() {
            Some(request) if action.chosen_replicas().is_none() => {
                self.add(&(discriminant(action), request));
            }
            _ => self.add(action),
        }
    }

    pub(crate) fn value(&self) -> u64 {
        let mut z = self.0;
        z = (z ^ (z >> 32)).wrapping_mul(0xd6e8_feb8_6659_fd93);
        z ^ (z >> 32)
    }

    fn mix_word(&mut self, word: u64) {
        self.0 = (self.0.rotate_left(23) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        self.0 ^= self.0 >> 29;
    }
}

impl Hasher for Digest {
    fn finish(&self) -> u64 {
        self.value()
    }

    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.mix_word(u64::from_le_bytes(word));
        }
        self.mix_word(bytes.len() as u64);
    }

    fn write_u8(&mut self, n: u8) {
        self.mix_word(n.into());
    }

    fn write_u16(&mut self, n: u16) {
        self.mix_word(n.into());
    }

    fn write_u32(&mut self, n: u32) {
        self.mix_word(n.into());
    }

    fn write_u64(&mut self, n: u64) {
        self.mix_word(n);
    }

    fn write_u128(&mut self, n: u128) {
        self.mix_word(n as u64);
        self.mix_word((n >> 64) as u64);
    }

    fn write_usize(&mut self, n: usize) {
        self.mix_word(n as u64);
    }

    fn write_isize(&mut self, n: isize) {
        self.mix_word(n as i64 as u64);
    }

    fn write_i16(&mut self, n: i16) {
        self.mix_word(n as i64 as u64);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digest_matches_golden_value() {
        let mut digest = Digest::default();
        digest.add(&(1u8, Some(2u32), "three", [4u64; 2]));
        assert_eq!(digest.value(), 6_512_423_299_550_858_064);
    }

    #[test]
    fn digest_depends_on_order() {
        let (mut a, mut b) = (Digest::default(), Digest::default());
        a.add(&(1u8, 2u8));
        b.add(&(2u8, 1u8));
        assert_ne!(a.value(), b.value());
    }
}
