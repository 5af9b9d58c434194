//! Versions, versioned values and the sibling set stored for each key.

use std::cmp::Reverse;

use quorate_core::ids::NodeId;

/// Uniquely identifies a write. Ordered by timestamp, then by coordinator.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Version {
    /// A logical counter, or a clock reading in microseconds.
    pub timestamp: u64,
    /// The coordinator of the write.
    pub node: NodeId,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct VersionedValue {
    pub version: Version,
    pub value: u32,
}

impl VersionedValue {
    /// Returns whether this value is concurrent with `newest` and loses the tie-break.
    fn is_sibling_of(self, newest: VersionedValue) -> bool {
        self.version.timestamp == newest.version.timestamp && self.version < newest.version
    }
}

/// The maximum number of concurrent values kept per key, including the newest.
const MAX_SIBLINGS: usize = 3;

/// A replica's values for one key, in descending version order. All have the same timestamp and
/// different coordinators.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct SiblingSet(Vec<VersionedValue>);

impl SiblingSet {
    /// Returns the value that a read sees.
    pub fn newest(&self) -> Option<VersionedValue> {
        self.0.first().copied()
    }

    pub fn version(&self) -> Option<Version> {
        self.newest().map(|versioned| versioned.version)
    }

    /// Returns the concurrent values: those with the same timestamp as the newest value but a lower
    /// coordinator id.
    pub fn siblings(&self) -> &[VersionedValue] {
        self.0.get(1..).unwrap_or_default()
    }

    /// Returns the newest value, followed by its siblings.
    pub fn values(&self) -> &[VersionedValue] {
        &self.0
    }

    /// Merges a value: ignores an older timestamp, replaces on a newer one, and adds a sibling on a
    /// tie.
    pub(crate) fn merge(&mut self, versioned: VersionedValue) {
        if self.is_older_than(versioned) {
            self.replace_newest(versioned);
        } else {
            self.keep_if_concurrent(versioned);
        }
        debug_assert!(
            self.version() >= Some(versioned.version),
            "the stored version is at least the merged version"
        );
    }

    pub(crate) fn is_older_than(&self, versioned: VersionedValue) -> bool {
        self.version() < Some(versioned.version)
    }

    /// Replaces all stored values without comparing versions.
    pub(crate) fn overwrite(&mut self, versioned: VersionedValue) {
        self.0 = vec![versioned];
    }

    /// Makes `versioned` the value that reads see, even if a newer one is stored. Keeps its siblings.
    pub(crate) fn replace_newest(&mut self, versioned: VersionedValue) {
        self.0.retain(|stored| stored.is_sibling_of(versioned));
        self.0.insert(0, versioned);
        self.0.truncate(MAX_SIBLINGS);
    }

    /// Adds `versioned` if it is a sibling of the newest value, and otherwise ignores it.
    pub(crate) fn keep_if_concurrent(&mut self, versioned: VersionedValue) {
        let is_sibling = self
            .newest()
            .is_some_and(|newest| versioned.is_sibling_of(newest));
        if is_sibling && !self.0.contains(&versioned) {
            self.0.push(versioned);
            self.0.sort_by_key(|stored| Reverse(stored.version));
            self.0.truncate(MAX_SIBLINGS);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn versioned(timestamp: u64, node: u8, value: u32) -> VersionedValue {
        VersionedValue {
            version: Version {
                timestamp,
                node: NodeId(node),
            },
            value,
        }
    }

    /// Merges `(timestamp, node, value)` triples in order and returns the stored values, newest
    /// first.
    fn merged_values(values: &[(u64, u8, u32)]) -> Vec<u32> {
        let mut siblings = SiblingSet::default();
        for &(timestamp, node, value) in values {
            siblings.merge(versioned(timestamp, node, value));
        }
        siblings.0.iter().map(|versioned| versioned.value).collect()
    }

    #[test]
    fn merge_keeps_newest_and_concurrent_siblings() {
        assert_eq!(merged_values(&[(1, 0, 7)]), [7]);
        assert_eq!(merged_values(&[(1, 0, 7), (2, 0, 8)]), [8]);
        assert_eq!(
            merged_values(&[(2, 0, 8), (1, 4, 7)]),
            [8],
            "a late older write is ignored"
        );
        assert_eq!(merged_values(&[(1, 0, 7), (1, 2, 8)]), [8, 7]);
        assert_eq!(
            merged_values(&[(1, 2, 8), (1, 0, 7)]),
            [8, 7],
            "in either order"
        );
        assert_eq!(
            merged_values(&[(1, 0, 7), (1, 0, 7)]),
            [7],
            "duplicates are ignored"
        );
        assert_eq!(merged_values(&[(1, 0, 5), (1, 1, 6), (2, 0, 7)]), [7]);
        assert_eq!(
            merged_values(&[(1, 0, 5), (1, 3, 8), (1, 1, 6), (1, 2, 7)]),
            [8, 7, 6],
            "at most three values are kept"
        );
    }

    #[test]
    fn overwrite_keeps_no_sibling() {
        let mut siblings = SiblingSet::default();
        siblings.merge(versioned(1, 0, 7));
        siblings.overwrite(versioned(1, 2, 8));
        assert_eq!(siblings.0, [versioned(1, 2, 8)]);
    }

    #[test]
    fn replace_newest_ignores_versions() {
        let mut siblings = SiblingSet::default();
        siblings.merge(versioned(2, 0, 8));
        siblings.replace_newest(versioned(1, 0, 7));
        assert_eq!(siblings.newest(), Some(versioned(1, 0, 7)));
    }
}
