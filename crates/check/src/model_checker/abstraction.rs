//! State abstraction for livelock detection.
//!
//! Ballots and terms keep growing during a livelock, so no concrete state repeats. All such
//! counters are `u32`, and the abstraction ignores every `u32` while preserving node ids, enum
//! variants, lengths and flags. A recurring abstract state is evidence of a livelock, not a proof.

use std::hash::{Hash, Hasher};

use super::fingerprint::{Fingerprint, Fingerprinter};

/// Returns the fingerprint of a value with all `u32` fields ignored.
pub(crate) fn fingerprint(value: &impl Hash) -> Fingerprint {
    let mut hasher = CounterErasingHasher(Vec::new());
    value.hash(&mut hasher);
    Fingerprinter::new(0).fingerprint(&hasher.0)
}

/// A hasher that records its input, replacing each `u32` by a constant.
struct CounterErasingHasher(Vec<u8>);

impl Hasher for CounterErasingHasher {
    fn finish(&self) -> u64 {
        unreachable!("only the recorded bytes are used")
    }

    fn write(&mut self, bytes: &[u8]) {
        self.0.extend_from_slice(bytes);
    }

    fn write_u32(&mut self, _: u32) {
        self.0.push(0);
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::NodeId;

    use super::*;

    #[test]
    fn only_u32_values_are_ignored() {
        assert_eq!(
            fingerprint(&(NodeId(1), 7u32)),
            fingerprint(&(NodeId(1), 8u32))
        );
        assert_ne!(
            fingerprint(&(NodeId(1), 7u32)),
            fingerprint(&(NodeId(2), 7u32))
        );
        assert_ne!(fingerprint(&vec![7u32]), fingerprint(&vec![7u32, 7]));
        assert_ne!(fingerprint(&Some(7u32)), fingerprint(&None::<u32>));
    }
}
