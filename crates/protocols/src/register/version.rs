//! Versions, versioned values and the sibling set stored for each key.

use std::cmp::{Ordering, Reverse};

use quorate_core::ids::NodeId;

/// Uniquely identifies a write. Ordered by timestamp, then by coordinator.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Version {
    /// A logical counter, or a clock reading in microseconds.
    pub stamp: u64,
    /// The coordinator of the write.
    pub node: NodeId,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Item {
    pub version: Version,
    pub value: u32,
}

/// The maximum number of concurrent values kept per key, including the newest.
const SIBLINGS_MAX: usize = 3;

/// A replica's values for one key, in descending version order. All have the same timestamp and
/// different coordinators.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Copies(Vec<Item>);

impl Copies {
    /// Returns the value that a read sees.
    pub fn newest(&self) -> Option<Item> {
        self.0.first().copied()
    }

    pub fn version(&self) -> Option<Version> {
        self.newest().map(|item| item.version)
    }

    /// Returns the concurrent values that lost to the newest only by coordinator id.
    pub fn siblings(&self) -> &[Item] {
        self.0.get(1..).unwrap_or_default()
    }

    /// Merges a value: ignores an older timestamp, replaces on a newer one, and adds a sibling on a
    /// tie.
    pub fn take(&mut self, item: Item) {
        let held = self.version().map(|version| version.stamp);
        match held.cmp(&Some(item.version.stamp)) {
            Ordering::Greater => {}
            Ordering::Less => self.overwrite(item),
            Ordering::Equal if self.0.contains(&item) => {}
            Ordering::Equal => {
                self.0.push(item);
                self.0.sort_by_key(|held| Reverse(held.version));
                self.0.truncate(SIBLINGS_MAX);
            }
        }
        debug_assert!(
            self.version() >= Some(item.version),
            "the stored version is at least the merged version"
        );
    }

    /// Replaces all stored values without comparing versions.
    pub fn overwrite(&mut self, item: Item) {
        self.0 = vec![item];
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn item(stamp: u64, node: u8, value: u32) -> Item {
        Item {
            version: Version {
                stamp,
                node: NodeId(node),
            },
            value,
        }
    }

    /// Merges `(timestamp, node, value)` triples in order and returns the stored values, newest
    /// first.
    fn after(items: &[(u64, u8, u32)]) -> Vec<u32> {
        let mut copies = Copies::default();
        for &(stamp, node, value) in items {
            copies.take(item(stamp, node, value));
        }
        copies.0.iter().map(|item| item.value).collect()
    }

    #[test]
    fn the_newer_version_stays_and_equal_counts_stand_side_by_side() {
        assert_eq!(after(&[(1, 0, 7)]), [7]);
        assert_eq!(after(&[(1, 0, 7), (2, 0, 8)]), [8]);
        assert_eq!(
            after(&[(2, 0, 8), (1, 4, 7)]),
            [8],
            "a late older write is ignored"
        );
        assert_eq!(after(&[(1, 0, 7), (1, 2, 8)]), [8, 7]);
        assert_eq!(after(&[(1, 2, 8), (1, 0, 7)]), [8, 7], "in either order");
        assert_eq!(
            after(&[(1, 0, 7), (1, 0, 7)]),
            [7],
            "duplicates are ignored"
        );
        assert_eq!(after(&[(1, 0, 5), (1, 1, 6), (2, 0, 7)]), [7]);
        assert_eq!(
            after(&[(1, 0, 5), (1, 3, 8), (1, 1, 6), (1, 2, 7)]),
            [8, 7, 6],
            "at most three values are kept"
        );
    }

    #[test]
    fn without_the_check_the_last_comer_wins() {
        let mut copies = Copies::default();
        copies.take(item(2, 0, 8));
        copies.overwrite(item(1, 0, 7));
        assert_eq!(copies.newest(), Some(item(1, 0, 7)));
    }
}
