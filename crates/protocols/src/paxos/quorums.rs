//! Quorum systems for Paxos.
//!
//! Safety requires only that every phase 1 quorum (Q1) intersects every phase 2 quorum (Q2). Two
//! quorums of the same phase may be disjoint (Howard, Malkhi and Spiegelman, "Flexible Paxos",
//! 2016).

use quorate_core::key;
use quorate_protocol_api::intersection::{NamedQuorum, QuorumIntersection};
use quorate_protocol_api::quorum::{Orientation, Quorum, QuorumSets, majority};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum QuorumSystem {
    /// A majority in both phases.
    Majority,
    /// Any `q1` nodes in phase 1 and any `q2` nodes in phase 2.
    Sizes { q1: u8, q2: u8 },
    /// Nodes form a grid. Q1 is a full row and Q2 is a column.
    Grid,
    /// A majority of votes in both phases. `NodeId(0)` has `weight` votes; other nodes have one.
    Weighted { weight: u8 },
}

/// The phase 1 and phase 2 quorums of a cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Quorums {
    pub nodes: u8,
    pub system: QuorumSystem,
    /// Disables the intersection rule by changing the quorums so that Q1 and Q2 can be disjoint.
    pub allow_disjoint: bool,
}

impl Quorums {
    /// Returns the quorum of promises that a proposer needs before it proposes a value.
    pub fn phase1(&self) -> Quorum {
        let n = self.nodes;
        let (required, weight) = match self.system {
            QuorumSystem::Majority if self.allow_disjoint => ((n / 2).max(1), 1),
            QuorumSystem::Majority => (majority(n), 1),
            QuorumSystem::Sizes { q1, .. } if self.allow_disjoint => (q1.min(n - 1).max(1), 1),
            QuorumSystem::Sizes { q1, .. } => (q1, 1),
            // An incomplete last row does not intersect every column, so it normally does not
            // count.
            QuorumSystem::Grid => return self.grid(Orientation::Rows),
            QuorumSystem::Weighted { weight } => {
                let total_votes = weight + n - 1;
                let half = (total_votes / 2).clamp(1, (n - 1).max(1));
                (
                    if self.allow_disjoint {
                        half
                    } else {
                        majority(total_votes)
                    },
                    weight,
                )
            }
        };
        Quorum::Votes { required, weight }
    }

    /// Returns the quorum of acceptances that makes a value chosen.
    pub fn phase2(&self) -> Quorum {
        let n = self.nodes;
        let required = match self.system {
            // Shrink Q2 just enough to fit outside Q1.
            QuorumSystem::Sizes { q1, q2 } if self.allow_disjoint => {
                q2.min(n.saturating_sub(q1)).max(1)
            }
            QuorumSystem::Sizes { q2, .. } => q2,
            QuorumSystem::Grid if !self.allow_disjoint => return self.grid(Orientation::Columns),
            _ => return self.phase1(),
        };
        Quorum::Votes {
            required,
            weight: 1,
        }
    }

    fn grid(&self, orientation: Orientation) -> Quorum {
        let width = grid_width(self.nodes);
        let nodes = match orientation {
            Orientation::Rows if !self.allow_disjoint => self.nodes - self.nodes % width,
            Orientation::Rows | Orientation::Columns => self.nodes,
        };
        QuorumSets::grid(nodes, width, orientation).into()
    }

    /// Returns the intersection requirement between Q1 and Q2.
    pub(crate) fn intersection(&self) -> QuorumIntersection {
        QuorumIntersection {
            first: NamedQuorum::new(key!("paxos.quorum.phase1"), self.phase1()),
            second: NamedQuorum::new(key!("paxos.quorum.phase2"), self.phase2()),
            nodes: self.nodes,
            max_byzantine: 0,
        }
    }
}

/// Returns the number of columns in a grid of `n` nodes, ⌈√n⌉.
pub fn grid_width(n: u8) -> u8 {
    (1..=n).find(|columns| columns * columns >= n).unwrap_or(1)
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{NodeId, NodeSet};

    use super::*;

    fn subsets(n: u8) -> Vec<NodeSet> {
        let bits = 0u32..1 << n;
        bits.map(|bits| (0..n).filter(|i| bits >> i & 1 == 1).map(NodeId).collect())
            .collect()
    }

    /// Returns all quorum systems for `n` nodes, with and without the intersection rule.
    fn systems(n: u8) -> Vec<Quorums> {
        let mut systems = vec![QuorumSystem::Majority, QuorumSystem::Grid];
        systems.extend((1..=5).map(|weight| QuorumSystem::Weighted { weight }));
        let sizes = (1..=n).flat_map(|q1| (1..=n).map(move |q2| QuorumSystem::Sizes { q1, q2 }));
        systems.extend(sizes);
        let quorums = |system| {
            [false, true].map(|allow_disjoint| Quorums {
                nodes: n,
                system,
                allow_disjoint,
            })
        };
        systems.into_iter().flat_map(quorums).collect()
    }

    #[test]
    fn intersection_check_matches_brute_force() {
        for n in 1..=6 {
            let groups = subsets(n);
            for quorums in systems(n) {
                let (first, second) = (quorums.phase1(), quorums.phase2());
                let mut phase1_quorums = groups.iter().filter(|group| first.is_met(**group));
                let has_disjoint_pair = phase1_quorums.any(|q1| {
                    let mut phase2_quorums = groups.iter().filter(|group| second.is_met(**group));
                    phase2_quorums.any(|q2| q1.intersection(*q2).is_empty())
                });
                assert_eq!(
                    quorums.intersection().is_guaranteed(),
                    !has_disjoint_pair,
                    "{quorums:?}"
                );
                let sizes = matches!(quorums.system, QuorumSystem::Sizes { .. });
                assert!(
                    quorums.allow_disjoint || sizes || !has_disjoint_pair,
                    "{quorums:?}"
                );
                let can_be_disjoint = n > 2 || n == 2 && quorums.system != QuorumSystem::Grid;
                assert!(
                    !quorums.allow_disjoint || has_disjoint_pair || !can_be_disjoint,
                    "{quorums:?}"
                );
            }
        }
    }

    #[test]
    fn min_size_matches_brute_force() {
        for n in 1..=6 {
            for quorums in systems(n) {
                for quorum in [quorums.phase1(), quorums.phase2()] {
                    let groups = subsets(n).into_iter().filter(|group| quorum.is_met(*group));
                    let min_size = groups.map(NodeSet::len).min();
                    assert_eq!(Some(quorum.min_size()), min_size, "{quorums:?} {quorum:?}");
                }
            }
        }
    }

    #[test]
    fn smallest_blocking_set_matches_brute_force() {
        for n in 1..=6 {
            for quorums in systems(n) {
                for quorum in [quorums.phase1(), quorums.phase2()] {
                    for running in [NodeSet::all(n), NodeSet::all(n).without(NodeId(n / 2))] {
                        let blocks = |failed: &NodeSet| !quorum.is_met(running.difference(*failed));
                        let blocking = subsets(n).into_iter().filter(blocks);
                        let found = quorum.smallest_blocking_set(running);
                        assert!(blocks(&found), "{quorums:?}");
                        let fewest = blocking.map(NodeSet::len).min();
                        assert_eq!(Some(found.len()), fewest, "{quorums:?}");
                    }
                }
            }
        }
    }

    #[test]
    fn tolerance_and_overlap_are_known_for_clusters_of_any_size() {
        for (nodes, system, tolerated) in [
            (9, QuorumSystem::Grid, [2, 2]),
            (5, QuorumSystem::Weighted { weight: 7 }, [0, 0]),
            (101, QuorumSystem::Majority, [50, 50]),
            // There are nine full rows and eleven columns.
            (101, QuorumSystem::Grid, [8, 10]),
            // Without node 1, a quorum takes 55 of the other 100.
            (101, QuorumSystem::Weighted { weight: 9 }, [46, 46]),
        ] {
            let quorums = Quorums {
                nodes,
                system,
                allow_disjoint: false,
            };
            let phases = [quorums.phase1(), quorums.phase2()];
            let found = phases.map(|quorum| quorum.tolerated_failures(nodes));
            assert_eq!(found, tolerated, "{quorums:?}");
            assert!(quorums.intersection().is_guaranteed(), "{quorums:?}");
        }
    }

    #[test]
    fn grid_of_seven_has_two_full_rows_and_three_columns() {
        let quorums = Quorums {
            nodes: 7,
            system: QuorumSystem::Grid,
            allow_disjoint: false,
        };
        let (row, column) = (quorums.phase1(), quorums.phase2());
        let nodes = |nodes: &[u8]| nodes.iter().copied().map(NodeId).collect();
        assert!(row.is_met(nodes(&[0, 1, 2])) && row.is_met(nodes(&[3, 4, 5])));
        assert!(!row.is_met(nodes(&[0, 4, 2])) && !row.is_met(nodes(&[6])));
        assert!(column.is_met(nodes(&[0, 3, 6])) && column.is_met(nodes(&[2, 5])));
        assert!(!column.is_met(nodes(&[0, 3])));
        assert_eq!((row.min_size(), column.min_size()), (3, 2));
    }
}
