//! Edits the custom quorum rule of the intersection tutorial: its node count, quorum sizes and quorum
//! system.

use quorate_protocol_api::quorum::{Quorum, majority};
use quorate_protocols::paxos::quorums::{QuorumSystem, Quorums};

use super::{QuorumPicker, QuorumSystemKind};

impl QuorumPicker {
    fn set_quorums(&mut self, nodes: u8, first: Quorum, second: Quorum) {
        let mut rule = self.rule.clone();
        (rule.nodes, rule.first.quorum, rule.second.quorum) = (nodes, first, second);
        // Keep `run_rule`, so that the user can return to the active run's rule.
        *self = QuorumPicker {
            run_rule: self.run_rule,
            separation_ms: self.separation_ms.or(Some(0.0)),
            ..QuorumPicker::with_rule(rule)
        };
    }

    pub fn kind(&self) -> QuorumSystemKind {
        match (&self.rule.first.quorum, &self.rule.second.quorum) {
            (Quorum::Votes { weight: 1, .. }, Quorum::Votes { weight: 1, .. }) => {
                QuorumSystemKind::Sizes
            }
            (Quorum::Votes { .. }, Quorum::Votes { .. }) => QuorumSystemKind::Weights,
            _ => QuorumSystemKind::Grid,
        }
    }

    /// Returns the number of votes that each quorum needs.
    pub fn quorum_sizes(&self) -> [u8; 2] {
        [&self.rule.first.quorum, &self.rule.second.quorum].map(|quorum| match quorum {
            Quorum::Votes { required: size, .. } => *size,
            Quorum::Sets(_) => quorum.min_size(),
        })
    }

    /// Returns the number of votes of the first node.
    pub fn weight(&self) -> u8 {
        match self.rule.first.quorum {
            Quorum::Votes { weight, .. } => weight,
            Quorum::Sets(_) => 1,
        }
    }

    pub(super) fn set_sizes(&mut self, nodes: u8, first: u8, second: u8) {
        let [first, second] = [first, second].map(|size| Quorum::of_size(size.clamp(1, nodes)));
        self.set_quorums(nodes, first, second);
    }

    pub(super) fn set_system(&mut self, nodes: u8, system: QuorumSystem) {
        let quorums = Quorums {
            nodes,
            system,
            allow_disjoint: false,
        };
        self.set_quorums(nodes, quorums.phase1(), quorums.phase2());
    }

    pub(super) fn set_nodes(&mut self, nodes: u8) {
        let [first, second] = self.quorum_sizes();
        match self.kind() {
            QuorumSystemKind::Sizes => {
                // If the quorums intersect in exactly one node, preserve that property when the
                // cluster is resized.
                let intersects_minimally = first + second == self.rule.nodes + 1;
                if intersects_minimally || first.max(second) > nodes {
                    self.set_sizes(nodes, majority(nodes), nodes + 1 - majority(nodes));
                } else {
                    self.set_sizes(nodes, first, second);
                }
            }
            QuorumSystemKind::Weights => self.set_system(
                nodes,
                QuorumSystem::Weighted {
                    weight: self.weight(),
                },
            ),
            QuorumSystemKind::Grid => self.set_system(nodes, QuorumSystem::Grid),
        }
    }

    pub(super) fn set_kind(&mut self, kind: QuorumSystemKind) {
        let nodes = self.rule.nodes;
        match kind {
            QuorumSystemKind::Sizes => self.set_sizes(nodes, majority(nodes), majority(nodes)),
            QuorumSystemKind::Weights => {
                self.set_system(nodes, QuorumSystem::Weighted { weight: 3 });
            }
            // A grid needs at least 2×2 nodes.
            QuorumSystemKind::Grid => self.set_system(nodes.max(4), QuorumSystem::Grid),
        }
    }
}
