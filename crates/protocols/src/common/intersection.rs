//! Quorum intersection. If any two quorums share an honest node, each learns what the other
//! decided.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::key;

use crate::common::quorum::Quorum;

/// The requirement that every quorum of one kind intersects every quorum of another kind.
#[derive(Clone, PartialEq, Debug)]
pub struct Overlap {
    /// The first kind of quorum, with the text key of its name.
    pub one: (TextKey, Quorum),
    /// The second kind of quorum, with the text key of its name.
    pub other: (TextKey, Quorum),
    /// Quorums are drawn from the nodes `0..nodes`.
    pub nodes: u8,
    /// The number of Byzantine nodes. Two quorums must share more nodes than this.
    pub liars: u8,
}

impl Overlap {
    /// Requires any two sets of `need` voters to intersect.
    pub fn of_votes(need: u8, nodes: u8) -> Overlap {
        let votes = Quorum::of_size(need);
        Overlap {
            one: (key!("overlap.votes"), votes.clone()),
            other: (key!("overlap.other_votes"), votes),
            nodes,
            liars: 0,
        }
    }

    /// Requires election quorums to intersect replication quorums.
    pub fn of_leader(votes: u8, copies: u8, nodes: u8) -> Overlap {
        Overlap {
            one: (key!("raft.meeting.elect"), Quorum::of_size(votes)),
            other: (key!("raft.meeting.commit"), Quorum::of_size(copies)),
            nodes,
            liars: 0,
        }
    }

    /// Returns whether any two quorums share an honest node.
    pub fn is_given(&self) -> bool {
        self.least_shared().len() > self.liars
    }

    /// Returns the smallest intersection of two quorums.
    pub fn least_shared(&self) -> NodeSet {
        let (one, other) = self.furthest_apart();
        one.intersection(other)
    }

    /// Returns one quorum of each kind such that their intersection is as small as possible.
    pub fn furthest_apart(&self) -> (NodeSet, NodeSet) {
        let firsts = match &self.one.1 {
            // Nodes with one vote are interchangeable, so there are only two cases: with and
            // without the weighted node.
            votes @ Quorum::Votes { .. } => {
                let with = votes.fill((0..self.nodes).map(NodeId));
                let without = votes.fill((1..self.nodes).chain(0..1).map(NodeId));
                vec![with, without]
            }
            Quorum::Lines(lines) => lines.clone(),
        };
        let pairs = firsts.into_iter().map(|one| (one, self.away_from(one)));
        let pair = pairs.min_by_key(|(one, other)| one.intersection(*other).len());
        pair.expect("every cluster has a quorum")
    }

    /// Returns a quorum of the second kind that shares as few nodes with `group` as possible.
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
                *lines
                    .iter()
                    .min_by_key(shared)
                    .expect("there is at least one quorum")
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

    /// Compares with brute force over all pairs of node sets, for every threshold and several
    /// weights.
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
