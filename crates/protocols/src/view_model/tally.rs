//! Votes as they are counted: who has a seat, who has said what, and who still can.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::Say;

/// Progress towards one quorum: drawn as the hemicycle and as arcs around the coordinator.
#[derive(Clone, PartialEq, Debug)]
pub struct Tally {
    pub title: Say,
    /// All who have a seat.
    pub members: NodeSet,
    /// Have said yes.
    pub yes: NodeSet,
    /// Have said no.
    pub no: NodeSet,
    /// Have not answered and still can.
    pub possible: NodeSet,
    /// So many seats must say yes.
    pub need: u8,
    /// A node with more than one seat, and how many.
    pub heavy: Option<(NodeId, u8)>,
    /// A seat is a block on a chain and no node, and there can always be one more.
    pub blocks: bool,
}

/// As many seats are drawn at most.
const BLOCKS_MAX: u8 = 30;

/// The seats of blocks: those that are there, and all with the next one.
pub fn blocks(have: u32, need: u8) -> (NodeSet, NodeSet) {
    let have = have.min(BLOCKS_MAX.into()) as u8;
    (NodeSet::all(have), NodeSet::all(have.max(need) + 1))
}

impl Tally {
    /// How many seats these nodes have.
    pub fn seats_of(&self, nodes: NodeSet) -> u8 {
        let nodes = nodes.intersection(self.members);
        let more = match self.heavy {
            Some((node, seats)) if nodes.contains(node) => seats.saturating_sub(1),
            _ => 0,
        };
        nodes.len().saturating_add(more)
    }

    /// How many seats have said yes.
    pub fn have(&self) -> u8 {
        self.seats_of(self.yes)
    }

    /// Whether the quorum is there.
    pub fn met(&self) -> bool {
        self.have() >= self.need
    }

    /// Whether the quorum is there or can still come about.
    pub fn can(&self) -> bool {
        let open = self.possible.difference(self.no).union(self.yes);
        self.met() || self.seats_of(open) >= self.need
    }
}
