//! Quorum intersection. If any two quorums share an honest node, a later quorum always learns what
//! an earlier quorum decided.

use quorate_core::i18n::TextKey;
use quorate_core::ids::NodeSet;
use quorate_core::key;

use crate::quorum::Quorum;

/// The requirement that every quorum of one kind intersects every quorum of another kind.
#[derive(Clone, PartialEq, Debug)]
pub struct QuorumIntersection {
    pub first: NamedQuorum,
    pub second: NamedQuorum,
    /// Quorums are drawn from the nodes `0..nodes`.
    pub nodes: u8,
    /// The number of Byzantine nodes. Two quorums must share more nodes than this.
    pub max_byzantine: u8,
}

/// One kind of quorum, such as a read quorum.
#[derive(Clone, PartialEq, Debug)]
pub struct NamedQuorum {
    pub name: TextKey,
    pub quorum: Quorum,
}

impl NamedQuorum {
    pub fn new(name: TextKey, quorum: Quorum) -> NamedQuorum {
        NamedQuorum { name, quorum }
    }
}

impl QuorumIntersection {
    /// Returns whether both kinds of quorum are just the same number of nodes.
    pub fn has_one_size(&self) -> bool {
        !self.has_sets() && self.first.quorum.size() == self.second.quorum.size()
    }

    /// Requires any two sets of `quorum_size` voters to intersect.
    pub fn for_votes(quorum_size: u8, nodes: u8) -> QuorumIntersection {
        let votes = Quorum::of_size(quorum_size);
        QuorumIntersection {
            first: NamedQuorum::new(key!("intersection.votes"), votes.clone()),
            second: NamedQuorum::new(key!("intersection.other_votes"), votes),
            nodes,
            max_byzantine: 0,
        }
    }

    /// Requires election quorums to intersect replication quorums.
    pub fn for_leader(
        election_quorum: u8,
        replication_quorum: u8,
        nodes: u8,
    ) -> QuorumIntersection {
        QuorumIntersection {
            first: NamedQuorum::new(
                key!("raft.quorum.election"),
                Quorum::of_size(election_quorum),
            ),
            second: NamedQuorum::new(
                key!("raft.quorum.commit"),
                Quorum::of_size(replication_quorum),
            ),
            nodes,
            max_byzantine: 0,
        }
    }

    /// Returns whether it matters which nodes answer, rather than how many votes they have.
    pub fn has_sets(&self) -> bool {
        let mut kinds = [&self.first, &self.second].into_iter();
        kinds.any(|kind| matches!(kind.quorum, Quorum::Sets(_)))
    }

    /// Returns whether any two quorums share an honest node.
    pub fn is_guaranteed(&self) -> bool {
        let (first, second) = (&self.first.quorum, &self.second.quorum);
        match self.max_byzantine {
            // This is linear in the number of minimal quorums, and the general case is quadratic.
            0 => first.disjoint_pair(second, self.nodes).is_none(),
            faulty => self.min_intersection().len() > faulty,
        }
    }

    /// Returns whether two quorums of the same kind, such as two read quorums, share an honest node.
    pub fn holds_within_kinds(&self) -> bool {
        [&self.first, &self.second].into_iter().all(|kind| {
            let (first, second) = (kind.clone(), kind.clone());
            QuorumIntersection {
                first,
                second,
                ..*self
            }
            .is_guaranteed()
        })
    }

    /// Returns the smallest intersection of two quorums.
    pub fn min_intersection(&self) -> NodeSet {
        let (first, second) = self.least_overlapping_pair();
        first.intersection(second)
    }

    /// Returns one quorum of each kind such that their intersection is as small as possible.
    pub fn least_overlapping_pair(&self) -> (NodeSet, NodeSet) {
        let (first, second) = (&self.first.quorum, &self.second.quorum);
        let candidates = first.representatives(second, self.nodes);
        let pairs = candidates
            .into_iter()
            .map(|first| (first, self.least_overlapping_with(first)));
        let pair = pairs.min_by_key(|(first, second)| first.intersection(*second).len());
        pair.expect("every cluster has a quorum")
    }

    /// Returns a quorum of the second kind that shares as few nodes with `group` as possible.
    pub fn least_overlapping_with(&self, group: NodeSet) -> NodeSet {
        self.second.quorum.least_overlapping_with(group, self.nodes)
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::NodeId;

    use super::*;

    fn subsets(nodes: u8) -> Vec<NodeSet> {
        let members = |bits: u32| (0..nodes).filter(move |node| bits >> node & 1 == 1);
        (0..1 << nodes)
            .map(|bits| members(bits).map(NodeId).collect())
            .collect()
    }

    fn overlap(first: Quorum, second: Quorum, nodes: u8) -> QuorumIntersection {
        QuorumIntersection {
            first: NamedQuorum::new(key!("intersection.votes"), first),
            second: NamedQuorum::new(key!("intersection.other_votes"), second),
            nodes,
            max_byzantine: 0,
        }
    }

    /// Compares with brute force over all pairs of node sets, for every threshold and several
    /// weights.
    #[test]
    fn least_overlapping_pair_matches_brute_force() {
        for nodes in 1..=5u8 {
            let groups = subsets(nodes);
            for (weight, second_weight) in [(1, 1), (1, 3), (2, 2), (3, 1), (4, 4)] {
                let votes = |weight| {
                    let quorum_size = 1..=nodes - 1 + weight;
                    quorum_size.map(move |quorum_size| Quorum::Votes {
                        required: quorum_size,
                        weight,
                    })
                };
                for first in votes(weight) {
                    for second in votes(second_weight) {
                        let overlap = overlap(first.clone(), second.clone(), nodes);
                        let quorums_of = |kind: &Quorum| {
                            let quorums = groups.iter().filter(|group| kind.is_met(**group));
                            quorums.copied().collect::<Vec<_>>()
                        };
                        let second_quorums = quorums_of(&second);
                        let shared = quorums_of(&first).into_iter().flat_map(|first| {
                            second_quorums
                                .iter()
                                .map(move |second| first.intersection(*second))
                        });
                        let min_shared = shared.map(NodeSet::len).min();
                        let (a, b) = overlap.least_overlapping_pair();
                        assert!(
                            first.is_met(a) && second.is_met(b),
                            "{overlap:?} {a:?} {b:?}"
                        );
                        assert_eq!(Some(a.intersection(b).len()), min_shared, "{overlap:?}");
                    }
                }
            }
        }
    }

    #[test]
    fn one_byzantine_node_requires_two_shared_nodes() {
        let votes = |quorum_size, nodes| QuorumIntersection {
            max_byzantine: 1,
            ..QuorumIntersection::for_votes(quorum_size, nodes)
        };
        assert!(votes(3, 4).is_guaranteed());
        assert!(!votes(3, 5).is_guaranteed());
        assert!(votes(4, 5).is_guaranteed());
    }
}
