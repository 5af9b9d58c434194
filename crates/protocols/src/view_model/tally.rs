//! The display data of a vote, shown as a quorum gauge with one seat per vote.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::Say;

/// Progress toward one quorum, drawn as the quorum gauge and as arcs around the coordinator.
#[derive(Clone, PartialEq, Debug)]
pub struct Tally {
    pub title: Say,
    /// The nodes that are eligible to vote.
    pub members: NodeSet,
    pub yes: NodeSet,
    pub no: NodeSet,
    /// The nodes that have not voted yet but still can.
    pub possible: NodeSet,
    /// The number of yes votes that form a quorum.
    pub need: u8,
    /// A node with several votes, and its weight.
    pub heavy: Option<(NodeId, u8)>,
    /// The seats represent confirming blocks instead of nodes, so their number can grow.
    pub blocks: bool,
}

/// The maximum number of confirming blocks that are drawn.
const BLOCKS_MAX: u8 = 30;

/// Returns the filled seats and all seats for `have` confirmations, including a free seat for the
/// next block.
pub fn blocks(have: u32, need: u8) -> (NodeSet, NodeSet) {
    let have = have.min(BLOCKS_MAX.into()) as u8;
    (NodeSet::all(have), NodeSet::all(have.max(need) + 1))
}

impl Tally {
    /// Returns the total weight of the members among `nodes`.
    pub fn seats_of(&self, nodes: NodeSet) -> u8 {
        let nodes = nodes.intersection(self.members);
        let more = match self.heavy {
            Some((node, seats)) if nodes.contains(node) => seats.saturating_sub(1),
            _ => 0,
        };
        nodes.len().saturating_add(more)
    }

    /// Returns the total weight of the yes votes.
    pub fn have(&self) -> u8 {
        self.seats_of(self.yes)
    }

    /// Returns whether the quorum has been reached.
    pub fn met(&self) -> bool {
        self.have() >= self.need
    }

    /// Returns whether the quorum has been or can still be reached.
    pub fn can(&self) -> bool {
        let open = self.possible.difference(self.no).union(self.yes);
        self.met() || self.seats_of(open) >= self.need
    }
}
