//! Quorum systems for Paxos.
//!
//! Safety requires only that every phase 1 quorum (Q1) intersects every phase 2 quorum (Q2). Two
//! quorums of the same phase may be disjoint (Howard, Malkhi and Spiegelman, "Flexible Paxos",
//! 2016).

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::key;

use crate::common::intersection::Overlap;
use crate::common::quorum::{Quorum, majority};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum System {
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
    pub system: System,
    /// Disables the intersection rule by changing the quorums so that Q1 and Q2 can be disjoint.
    pub apart: bool,
}

impl Quorums {
    /// Returns the quorum of promises that a proposer needs before it proposes a value.
    pub fn first(&self) -> Quorum {
        let n = self.nodes;
        let (need, weight) = match self.system {
            System::Majority if self.apart => ((n / 2).max(1), 1),
            System::Majority => (majority(n), 1),
            System::Sizes { q1, .. } if self.apart => (q1.min(n - 1).max(1), 1),
            System::Sizes { q1, .. } => (q1, 1),
            // An incomplete last row does not intersect every column, so it normally does not
            // count.
            System::Grid => return Quorum::Lines(rows(n, self.apart)),
            System::Weighted { weight } => {
                let all = weight + n - 1;
                let half = (all / 2).clamp(1, (n - 1).max(1));
                (if self.apart { half } else { majority(all) }, weight)
            }
        };
        Quorum::Votes { need, weight }
    }

    /// Returns the quorum of acceptances that makes a value chosen.
    pub fn second(&self) -> Quorum {
        let n = self.nodes;
        let need = match self.system {
            // Shrink Q2 just enough to fit outside Q1.
            System::Sizes { q1, q2 } if self.apart => q2.min(n.saturating_sub(q1)).max(1),
            System::Sizes { q2, .. } => q2,
            System::Grid if !self.apart => return Quorum::Lines(columns(n)),
            _ => return self.first(),
        };
        Quorum::Votes { need, weight: 1 }
    }

    /// Returns the intersection requirement between Q1 and Q2.
    pub fn overlap(&self) -> Overlap {
        Overlap {
            one: (key!("paxos.meeting.promise"), self.first()),
            other: (key!("paxos.meeting.accept"), self.second()),
            nodes: self.nodes,
            liars: 0,
        }
    }
}

/// Returns the number of columns in a grid of `n` nodes, ⌈√n⌉.
pub fn width(n: u8) -> u8 {
    (1..=n).find(|c| c * c >= n).unwrap_or(1)
}

/// Returns the rows of the grid. An incomplete last row is included only if `with_short` is set.
fn rows(n: u8, with_short: bool) -> Vec<NodeSet> {
    let width = width(n);
    let starts = (0..n).step_by(width.into());
    let rows = starts.map(|start| (start..n).take(width.into()).map(NodeId).collect());
    rows.filter(|row: &NodeSet| with_short || row.len() == width)
        .collect()
}

fn columns(n: u8) -> Vec<NodeSet> {
    let width = width(n);
    let column = |start| (start..n).step_by(width.into()).map(NodeId).collect();
    (0..width).map(column).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn groups(n: u8) -> Vec<NodeSet> {
        let bits = 0u32..1 << n;
        bits.map(|bits| (0..n).filter(|i| bits >> i & 1 == 1).map(NodeId).collect())
            .collect()
    }

    /// Returns all quorum systems for `n` nodes, with and without the intersection rule.
    fn systems(n: u8) -> Vec<Quorums> {
        let mut systems = vec![System::Majority, System::Grid];
        systems.extend((1..=5).map(|weight| System::Weighted { weight }));
        let sizes = (1..=n).flat_map(|q1| (1..=n).map(move |q2| System::Sizes { q1, q2 }));
        systems.extend(sizes);
        let quorums = |system| {
            [false, true].map(|apart| Quorums {
                nodes: n,
                system,
                apart,
            })
        };
        systems.into_iter().flat_map(quorums).collect()
    }

    #[test]
    fn kinds_meet_exactly_when_no_two_groups_are_apart() {
        for n in 1..=6 {
            let groups = groups(n);
            for quorums in systems(n) {
                let (first, second) = (quorums.first(), quorums.second());
                let mut firsts = groups.iter().filter(|g| first.is_met(**g));
                let apart = firsts.any(|one| {
                    let mut seconds = groups.iter().filter(|g| second.is_met(**g));
                    seconds.any(|other| one.intersection(*other).is_empty())
                });
                assert_eq!(quorums.overlap().is_given(), !apart, "{quorums:?}");
                let sizes = matches!(quorums.system, System::Sizes { .. });
                assert!(quorums.apart || sizes || !apart, "{quorums:?}");
                let can_be_apart = n > 2 || n == 2 && quorums.system != System::Grid;
                assert!(!quorums.apart || apart || !can_be_apart, "{quorums:?}");
            }
        }
    }

    #[test]
    fn the_smallest_quorum_is_the_fewest_nodes_that_are_enough() {
        for n in 1..=6 {
            for quorums in systems(n) {
                for quorum in [quorums.first(), quorums.second()] {
                    let groups = groups(n).into_iter().filter(|group| quorum.is_met(*group));
                    let fewest = groups.map(NodeSet::len).min();
                    assert_eq!(Some(quorum.smallest()), fewest, "{quorums:?} {quorum:?}");
                }
            }
        }
    }

    #[test]
    fn a_grid_of_seven_has_two_whole_rows_and_three_columns() {
        let quorums = Quorums {
            nodes: 7,
            system: System::Grid,
            apart: false,
        };
        let (row, column) = (quorums.first(), quorums.second());
        let nodes = |nodes: &[u8]| nodes.iter().copied().map(NodeId).collect();
        assert!(row.is_met(nodes(&[0, 1, 2])) && row.is_met(nodes(&[3, 4, 5])));
        assert!(!row.is_met(nodes(&[0, 4, 2])) && !row.is_met(nodes(&[6])));
        assert!(column.is_met(nodes(&[0, 3, 6])) && column.is_met(nodes(&[2, 5])));
        assert!(!column.is_met(nodes(&[0, 3])));
        assert_eq!((row.smallest(), column.smallest()), (3, 2));
    }
}
