//! Quorum systems: which sets of nodes are quorums, and which failures leave none.
//!
//! A system is a tree of thresholds. A single threshold is counted, and has closed forms for a
//! cluster of any size. Any other tree is reduced to its minimal quorums: an [expression] by
//! enumeration, and a grid by construction.

pub mod expression;
mod sets;

use std::sync::Arc;

use quorate_core::ids::{NodeId, NodeSet};

pub use sets::{Orientation, QuorumSets};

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
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Quorum {
    /// Any set with at least `required` votes. `NodeId(0)` has `weight` votes; other nodes have
    /// one.
    Votes { required: u8, weight: u8 },
    /// Any superset of one of these sets. It matters which nodes answer, not how many.
    Sets(Arc<QuorumSets>),
}

impl From<QuorumSets> for Quorum {
    fn from(sets: QuorumSets) -> Quorum {
        Quorum::Sets(Arc::new(sets))
    }
}

impl Quorum {
    /// Returns the system in which any `required` nodes form a quorum.
    pub const fn of_size(required: u8) -> Quorum {
        Quorum::Votes {
            required,
            weight: 1,
        }
    }

    /// Returns whether `group` contains a quorum.
    pub fn is_met(&self, group: NodeSet) -> bool {
        match self {
            Quorum::Votes { required, .. } => self.weight_of(group) >= *required,
            Quorum::Sets(sets) => sets.is_met(group),
        }
    }

    /// Returns the number of nodes that form a quorum, if any nodes will do.
    pub fn size(&self) -> Option<u8> {
        match *self {
            Quorum::Votes {
                required,
                weight: 1,
            } => Some(required),
            Quorum::Votes { .. } | Quorum::Sets(_) => None,
        }
    }

    /// Returns the number of columns, if the nodes are best drawn as a grid.
    pub fn grid_width(&self) -> Option<u8> {
        match self {
            Quorum::Votes { .. } => None,
            Quorum::Sets(sets) => sets.grid_width(),
        }
    }

    /// Returns the number of votes that `group` has.
    pub fn weight_of(&self, group: NodeSet) -> u8 {
        match self {
            Quorum::Votes { weight, .. } if group.contains(NodeId(0)) => group.len() + (weight - 1),
            _ => group.len(),
        }
    }

    /// Returns the size of the smallest quorum.
    pub fn min_size(&self) -> u8 {
        match self {
            Quorum::Votes { required, weight } => 1 + required.saturating_sub(*weight),
            Quorum::Sets(sets) => sets.best_by(NodeSet::len).len(),
        }
    }

    /// Returns the quorums among `nodes` that contain no other, by enumerating its subsets.
    pub fn minimal_quorums(&self, nodes: NodeSet) -> Vec<NodeSet> {
        sets::minimal_sets(nodes, |group| self.is_met(group))
    }

    /// Returns as few of the `running` nodes as possible whose failure leaves no quorum.
    pub fn smallest_blocking_set(&self, running: NodeSet) -> NodeSet {
        match self {
            // No node has more votes than the first.
            Quorum::Votes { .. } => running.iter().fold(NodeSet::EMPTY, |failed, node| {
                if self.is_met(running.difference(failed)) {
                    failed.with(node)
                } else {
                    failed
                }
            }),
            Quorum::Sets(sets) => sets.smallest_blocking_set(running),
        }
    }

    /// Returns the largest f such that any f failures among the nodes `0..nodes` leave a quorum.
    pub fn tolerated_failures(&self, nodes: u8) -> u8 {
        let blocking = self.smallest_blocking_set(NodeSet::all(nodes));
        blocking.len().saturating_sub(1)
    }

    /// Returns a quorum of this system and one of `other`, among the nodes `0..nodes`, that have no
    /// node in common.
    pub fn disjoint_pair(&self, other: &Quorum, nodes: u8) -> Option<(NodeSet, NodeSet)> {
        let rest = |group: NodeSet| NodeSet::all(nodes).difference(group);
        let mut candidates = self.representatives(other, nodes).into_iter();
        let first = candidates.find(|first| other.is_met(rest(*first)))?;
        Some((first, other.minimal_from(rest(first).iter())))
    }

    /// Returns some minimal quorums among the nodes `0..nodes`, one of which overlaps with a quorum of
    /// `other` as little as any can.
    pub(crate) fn representatives(&self, other: &Quorum, nodes: u8) -> Vec<NodeSet> {
        match (self, other) {
            (Quorum::Sets(sets), _) => sets.minimal().to_vec(),
            // Nodes with one vote are interchangeable, so there are only two cases: with and
            // without the weighted node.
            (Quorum::Votes { .. }, Quorum::Votes { .. }) => vec![
                self.minimal_from((0..nodes).map(NodeId)),
                self.minimal_from((1..nodes).chain(0..1).map(NodeId)),
            ],
            (Quorum::Votes { .. }, Quorum::Sets(sets)) => {
                let avoiding = |set: &NodeSet| self.least_overlapping_with(*set, nodes);
                sets.minimal().iter().map(avoiding).collect()
            }
        }
    }

    /// Returns a minimal quorum among the nodes `0..nodes` that shares as few nodes with `group` as
    /// possible.
    pub(crate) fn least_overlapping_with(&self, group: NodeSet, nodes: u8) -> NodeSet {
        match self {
            Quorum::Votes { weight, .. } => {
                let weighted_count = u8::from(*weight > 1);
                let weighted_first = || {
                    (0..weighted_count)
                        .chain((weighted_count..nodes).rev())
                        .map(NodeId)
                };
                let outside = weighted_first().filter(|node| !group.contains(*node));
                let inside = weighted_first().filter(|node| group.contains(*node));
                self.minimal_from(outside.chain(inside))
            }
            Quorum::Sets(sets) => sets.best_by(|set| set.intersection(group).len()),
        }
    }

    /// Builds a minimal quorum by adding nodes in the given order, then removing redundant ones.
    fn minimal_from(&self, order: impl Iterator<Item = NodeId>) -> NodeSet {
        let mut group = NodeSet::EMPTY;
        let mut added = Vec::new();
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

#[cfg(test)]
mod tests {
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
}
