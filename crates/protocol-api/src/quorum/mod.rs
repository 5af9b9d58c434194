//! Quorum systems: vote thresholds, weighted votes and explicit node sets.

use quorate_core::ids::{NodeId, NodeSet};

/// Returns the smallest number greater than `n / 2`.
pub const fn majority(n: u8) -> u8 {
    n / 2 + 1
}

/// A rule for the number of votes that a decision requires.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Threshold {
    /// More than half: ⌊n/2⌋+1.
    Majority,
    /// ⌈n/2+1⌉, the formula in the article "Quorum机制在实际系统中的应用" (Quorums in Real Systems). It is one
    /// more than a majority when n is odd.
    CeilHalfPlusOne,
    All,
    One,
    /// t+1, which includes at least one correct node if t nodes are faulty.
    TPlusOne(u8),
    /// 2t+1, of which a majority is correct if t nodes are faulty.
    TwoTPlusOne(u8),
    Exactly(u8),
}

impl Threshold {
    /// Returns the required number of votes among `n` nodes, clamped to `1..=n`.
    pub fn quorum_size(self, n: u8) -> u8 {
        let required = match self {
            Threshold::Majority => majority(n),
            Threshold::CeilHalfPlusOne => n.div_ceil(2) + 1,
            Threshold::All => n,
            Threshold::One => 1,
            Threshold::TPlusOne(t) => t.saturating_add(1),
            Threshold::TwoTPlusOne(t) => t.saturating_mul(2).saturating_add(1),
            Threshold::Exactly(k) => k,
        };
        required.clamp(1, n)
    }
}

/// Defines which sets of nodes are quorums.
#[derive(Clone, PartialEq, Debug)]
pub enum Quorum {
    /// Any set with at least `required` votes. `NodeId(0)` has `weight` votes; other nodes have
    /// one.
    Votes { required: u8, weight: u8 },
    /// Any superset of a row, or of a column.
    Grid(Grid),
}

/// The rows or the columns of a grid that the nodes fill row by row.
#[derive(Clone, PartialEq, Debug)]
pub struct Grid {
    pub lines: Vec<NodeSet>,
    pub orientation: Orientation,
    /// The number of columns.
    pub width: u8,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Orientation {
    Rows,
    Columns,
}

impl Quorum {
    /// Returns the system in which any `required` nodes form a quorum.
    pub fn of_size(required: u8) -> Quorum {
        Quorum::Votes {
            required,
            weight: 1,
        }
    }

    /// Returns whether `group` contains a quorum.
    pub fn is_met(&self, group: NodeSet) -> bool {
        match self {
            Quorum::Votes { required, .. } => self.weight_of(group) >= *required,
            Quorum::Grid(grid) => grid
                .lines
                .iter()
                .any(|set| set.difference(group).is_empty()),
        }
    }

    /// Returns the number of votes that `group` has.
    pub fn weight_of(&self, group: NodeSet) -> u8 {
        match self {
            Quorum::Votes { weight, .. } if group.contains(NodeId(0)) => group.len() + (weight - 1),
            _ => group.len(),
        }
    }

    /// Returns whether `NodeId(0)` has more than one vote.
    pub(crate) fn is_weighted(&self) -> bool {
        matches!(self, Quorum::Votes { weight: 2.., .. })
    }

    /// Returns the size of the smallest quorum.
    pub fn min_size(&self) -> u8 {
        match self {
            Quorum::Votes { required, weight } => 1 + required.saturating_sub(*weight),
            Quorum::Grid(grid) => {
                let sizes = grid.lines.iter().map(|set| set.len());
                sizes.min().expect("there is at least one quorum")
            }
        }
    }

    /// Builds a minimal quorum by adding nodes in the given order, then removing redundant ones.
    pub(crate) fn minimal_from(&self, order: impl Iterator<Item = NodeId>) -> NodeSet {
        let (mut group, mut added) = (NodeSet::EMPTY, Vec::new());
        for node in order {
            if self.is_met(group) {
                break;
            }
            group.insert(node);
            added.push(node);
        }
        for node in added.into_iter().rev() {
            if self.is_met(group.without(node)) {
                group.remove(node);
            }
        }
        group
    }
}

/// Returns whether any two subsets of `n` nodes with sizes `a` and `b` must intersect.
pub const fn must_intersect(n: u8, a: u8, b: u8) -> bool {
    a as u16 + b as u16 > n as u16
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::MAX_NODES;

    use super::*;

    #[test]
    fn thresholds_for_small_clusters() {
        // n, majority, ⌈n/2+1⌉
        let table = [
            (1, 1, 1),
            (2, 2, 2),
            (3, 2, 3),
            (4, 3, 3),
            (5, 3, 4),
            (6, 4, 4),
            (7, 4, 5),
        ];
        for (n, expected_majority, ceil) in table {
            assert_eq!(
                Threshold::Majority.quorum_size(n),
                expected_majority,
                "majority of {n}"
            );
            assert_eq!(
                Threshold::CeilHalfPlusOne.quorum_size(n),
                ceil.min(n),
                "⌈n/2+1⌉ of {n}"
            );
            assert_eq!(Threshold::All.quorum_size(n), n);
            assert_eq!(Threshold::One.quorum_size(n), 1);
        }
        assert_eq!(Threshold::TPlusOne(1).quorum_size(4), 2);
        assert_eq!(Threshold::TwoTPlusOne(1).quorum_size(4), 3);
        assert_eq!(
            Threshold::Exactly(9).quorum_size(5),
            5,
            "clamped to the cluster size"
        );
    }

    /// Compares with brute force over all pairs of subsets.
    #[test]
    fn sets_must_intersect_iff_sizes_exceed_n() {
        for n in 1..=6u8 {
            let groups: Vec<NodeSet> = (0u32..1 << n)
                .map(|bits| (0..n).filter(|i| bits >> i & 1 == 1).map(NodeId).collect())
                .collect();
            for a in 1..=n {
                for b in 1..=n {
                    let has_disjoint_pair =
                        groups.iter().filter(|first| first.len() == a).any(|first| {
                            groups.iter().any(|second| {
                                second.len() == b && first.intersection(*second).is_empty()
                            })
                        });
                    assert_eq!(
                        must_intersect(n, a, b),
                        !has_disjoint_pair,
                        "n={n} a={a} b={b}"
                    );
                }
            }
        }
    }

    #[test]
    fn majorities_always_intersect() {
        for n in 1..=MAX_NODES {
            assert!(must_intersect(n, majority(n), majority(n)));
            assert!(!must_intersect(n, majority(n) - 1, majority(n)) || n % 2 == 0);
        }
    }
}
