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
    pub fn need(self, n: u8) -> u8 {
        let need = match self {
            Threshold::Majority => majority(n),
            Threshold::CeilHalfPlusOne => n.div_ceil(2) + 1,
            Threshold::All => n,
            Threshold::One => 1,
            Threshold::TPlusOne(t) => t.saturating_add(1),
            Threshold::TwoTPlusOne(t) => t.saturating_mul(2).saturating_add(1),
            Threshold::Exactly(k) => k,
        };
        need.clamp(1, n)
    }
}

/// Defines which sets of nodes are quorums.
#[derive(Clone, PartialEq, Debug)]
pub enum Quorum {
    /// Any set with at least `need` votes. `NodeId(0)` has `weight` votes; other nodes have one.
    Votes { need: u8, weight: u8 },
    /// Any superset of one of these sets, such as the rows of a grid.
    Lines(Vec<NodeSet>),
}

impl Quorum {
    /// Returns the system in which any `need` nodes form a quorum.
    pub fn of_size(need: u8) -> Quorum {
        Quorum::Votes { need, weight: 1 }
    }

    /// Returns whether `group` contains a quorum.
    pub fn is_met(&self, group: NodeSet) -> bool {
        match self {
            Quorum::Votes { need, weight } => {
                let more = if group.contains(NodeId(0)) {
                    weight - 1
                } else {
                    0
                };
                group.len() + more >= *need
            }
            Quorum::Lines(lines) => lines.iter().any(|line| line.difference(group).is_empty()),
        }
    }

    /// Returns whether `NodeId(0)` has more than one vote.
    pub fn is_weighted(&self) -> bool {
        matches!(self, Quorum::Votes { weight: 2.., .. })
    }

    /// Returns the size of the smallest quorum.
    pub fn smallest(&self) -> u8 {
        match self {
            Quorum::Votes { need, weight } => 1 + need.saturating_sub(*weight),
            Quorum::Lines(lines) => {
                let sizes = lines.iter().map(|line| line.len());
                sizes.min().expect("there is at least one quorum")
            }
        }
    }

    /// Builds a minimal quorum by adding nodes in the given order, then removing redundant ones.
    pub fn fill(&self, order: impl Iterator<Item = NodeId>) -> NodeSet {
        let (mut group, mut taken) = (NodeSet::EMPTY, Vec::new());
        for node in order {
            if self.is_met(group) {
                break;
            }
            group.insert(node);
            taken.push(node);
        }
        for node in taken.into_iter().rev() {
            if self.is_met(group.without(node)) {
                group.remove(node);
            }
        }
        group
    }
}

/// Returns whether any two subsets of `n` nodes with sizes `a` and `b` must intersect.
pub const fn must_meet(n: u8, a: u8, b: u8) -> bool {
    a as u16 + b as u16 > n as u16
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::NODES_MAX;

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
        for (n, half, ceil) in table {
            assert_eq!(Threshold::Majority.need(n), half, "majority of {n}");
            assert_eq!(
                Threshold::CeilHalfPlusOne.need(n),
                ceil.min(n),
                "⌈n/2+1⌉ of {n}"
            );
            assert_eq!(Threshold::All.need(n), n);
            assert_eq!(Threshold::One.need(n), 1);
        }
        assert_eq!(Threshold::TPlusOne(1).need(4), 2);
        assert_eq!(Threshold::TwoTPlusOne(1).need(4), 3);
        assert_eq!(
            Threshold::Exactly(9).need(5),
            5,
            "clamped to the cluster size"
        );
    }

    /// Compares with brute force over all pairs of subsets.
    #[test]
    fn groups_meet_exactly_when_their_sizes_exceed_n() {
        for n in 1..=6u8 {
            let groups: Vec<NodeSet> = (0u32..1 << n)
                .map(|bits| (0..n).filter(|i| bits >> i & 1 == 1).map(NodeId).collect())
                .collect();
            for a in 1..=n {
                for b in 1..=n {
                    let apart = groups.iter().filter(|g| g.len() == a).any(|g| {
                        groups
                            .iter()
                            .any(|h| h.len() == b && g.intersection(*h).is_empty())
                    });
                    assert_eq!(must_meet(n, a, b), !apart, "n={n} a={a} b={b}");
                }
            }
        }
    }

    #[test]
    fn two_majorities_always_meet_and_two_halves_need_not() {
        for n in 1..=NODES_MAX {
            assert!(must_meet(n, majority(n), majority(n)));
            assert!(!must_meet(n, majority(n) - 1, majority(n)) || n % 2 == 0);
        }
    }
}
