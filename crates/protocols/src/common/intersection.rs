//! Two kinds of quorum, any two of which are to share a node: what one has decided, the other then hears of.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::key;

use crate::common::quorum::Quorum;

/// What the quorums of a cluster are to do for each other.
#[derive(Clone, PartialEq, Debug)]
pub struct Overlap {
    /// Key of a kind's name, and which groups are of it.
    pub one: (TextKey, Quorum),
    pub other: (TextKey, Quorum),
    /// Out of the first so many nodes.
    pub nodes: u8,
    /// So many nodes may lie. Two quorums then have to share one more than these.
    pub liars: u8,
}

impl Overlap {
    /// A kind that is to overlap with itself, as where all that counts is decided by votes.
    pub fn of_votes(need: u8, nodes: u8) -> Overlap {
        let votes = Quorum::of_size(need);
        Overlap {
            one: (key!("overlap.votes"), votes.clone()),
            other: (key!("overlap.other_votes"), votes),
            nodes,
            liars: 0,
        }
    }

    /// Whoever leads is voted for, and what it writes is copied.
    pub fn of_leader(votes: u8, copies: u8, nodes: u8) -> Overlap {
        Overlap {
            one: (key!("raft.meeting.elect"), Quorum::of_size(votes)),
            other: (key!("raft.meeting.commit"), Quorum::of_size(copies)),
            nodes,
            liars: 0,
        }
    }

    /// Whether any two share a node that does not lie.
    pub fn is_given(&self) -> bool {
        self.least_shared().len() > self.liars
    }

    /// What the two share that share as little as any two.
    pub fn least_shared(&self) -> NodeSet {
        let (one, other) = self.furthest_apart();
        one.intersection(other)
    }

    /// One of each kind that share as few nodes as any two do.
    pub fn furthest_apart(&self) -> (NodeSet, NodeSet) {
        let firsts = match &self.one.1 {
            // Nodes with one vote are all alike: what matters is whether the heavy one is in it.
            votes @ Quorum::Votes { .. } => {
                let with = votes.fill((0..self.nodes).map(NodeId));
                let without = votes.fill((1..self.nodes).chain(0..1).map(NodeId));
                vec![with, without]
            }
            Quorum::Lines(lines) => lines.clone(),
        };
        let pairs = firsts.into_iter().map(|one| (one, self.away_from(one)));
        let pair = pairs.min_by_key(|(one, other)| one.intersection(*other).len());
        pair.expect("there are quorums in every cluster")
    }

    /// One of the other kind that shares as few nodes with a group as any does.
    pub fn away_from(&self, group: NodeSet) -> NodeSet {
        match &self.other.1 {
            votes @ Quorum::Votes { .. } => {
                let heavy = u8::from(votes.is_weighted());
                let heavy_first = || (0..heavy).chain((heavy..self.nodes).rev()).map(NodeId);
                let outside = heavy_first().filter(|node| !group.contains(*node));
                let inside = heavy_first().filter(|node| group.contains(*node));
                votes.fill(outside.chain(inside))
            }
            Quorum::Lines(lines) => {
                let shared = |line: &&NodeSet| line.intersection(group).len();
                *lines.iter().min_by_key(shared).expect("there is a line")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn groups(nodes: u8) -> Vec<NodeSet> {
        let member = |bits: u32| (0..nodes).filter(move |node| bits >> node & 1 == 1);
        (0..1 << nodes)
            .map(|bits| member(bits).map(NodeId).collect())
            .collect()
    }

    fn overlap(one: Quorum, other: Quorum, nodes: u8) -> Overlap {
        Overlap {
            one: (key!("overlap.votes"), one),
            other: (key!("overlap.other_votes"), other),
            nodes,
            liars: 0,
        }
    }

    /// Counted over all pairs of groups, with every size and with node 1 as heavy as it may be.
    #[test]
    fn no_two_quorums_share_fewer_nodes_than_the_two_that_are_furthest_apart() {
        for nodes in 1..=5u8 {
            let groups = groups(nodes);
            for (weight, other_weight) in [(1, 1), (1, 3), (2, 2), (3, 1), (4, 4)] {
                let votes = |weight| {
                    let need = 1..=nodes - 1 + weight;
                    need.map(move |need| Quorum::Votes { need, weight })
                };
                for one in votes(weight) {
                    for other in votes(other_weight) {
                        let overlap = overlap(one.clone(), other.clone(), nodes);
                        let of = |kind: &Quorum| {
                            let those = groups.iter().filter(|group| kind.is_met(**group));
                            those.copied().collect::<Vec<_>>()
                        };
                        let others = of(&other);
                        let shared = of(&one).into_iter().flat_map(|one| {
                            others.iter().map(move |other| one.intersection(*other))
                        });
                        let least = shared.map(NodeSet::len).min();
                        let (a, b) = overlap.furthest_apart();
                        assert!(one.is_met(a) && other.is_met(b), "{overlap:?} {a:?} {b:?}");
                        assert_eq!(Some(a.intersection(b).len()), least, "{overlap:?}");
                    }
                }
            }
        }
    }

    #[test]
    fn where_one_node_may_lie_one_shared_node_is_too_few() {
        let votes = |need, nodes| Overlap {
            liars: 1,
            ..Overlap::of_votes(need, nodes)
        };
        assert!(votes(3, 4).is_given());
        assert!(!votes(3, 5).is_given());
        assert!(votes(4, 5).is_given());
    }
}
