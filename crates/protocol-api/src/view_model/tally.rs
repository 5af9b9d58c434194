//! The display data of a vote in progress: who has voted, who still can, and how many votes are
//! needed.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;

/// Progress toward one quorum, drawn as arcs around the node that collects the votes.
#[derive(Clone, PartialEq, Debug)]
pub struct Tally {
    pub title: LocalizedMsg,
    /// The nodes that are eligible to vote.
    pub members: NodeSet,
    /// The nodes that have voted yes.
    pub yes: NodeSet,
    pub no: NodeSet,
    /// The nodes that have not voted yet but still can.
    pub possible: NodeSet,
    /// The number of yes votes that form a quorum.
    pub quorum_size: u8,
    /// The node that has more than one vote, if any, and its number of votes.
    pub weighted_voter: Option<(NodeId, u8)>,
    /// Whether the sets in this tally stand for the blocks that confirm a payment instead of nodes.
    /// If so, `members` grows as blocks are mined.
    pub counts_blocks: bool,
}

/// The maximum number of confirming blocks that are drawn.
const MAX_SHOWN_CONFIRMATIONS: u8 = 30;

/// Converts a number of confirming blocks to the `yes` and `members` sets of a [`Tally`], with one
/// element per block. `members` has room for at least one block that has not been mined yet.
pub fn confirmation_sets(confirmations: u32, required: u8) -> (NodeSet, NodeSet) {
    let confirmations = confirmations.min(MAX_SHOWN_CONFIRMATIONS.into()) as u8;
    (
        NodeSet::all(confirmations),
        NodeSet::all(confirmations.max(required) + 1),
    )
}

impl Tally {
    /// Returns the total weight of the members among `nodes`.
    pub fn weight_of(&self, nodes: NodeSet) -> u8 {
        let nodes = nodes.intersection(self.members);
        let extra = match self.weighted_voter {
            Some((node, weight)) if nodes.contains(node) => weight.saturating_sub(1),
            _ => 0,
        };
        nodes.len().saturating_add(extra)
    }

    /// Returns the total weight of the yes votes.
    pub fn yes_weight(&self) -> u8 {
        self.weight_of(self.yes)
    }

    /// Returns whether the quorum has been reached.
    pub fn is_reached(&self) -> bool {
        self.yes_weight() >= self.quorum_size
    }

    /// Returns whether the quorum has been or can still be reached.
    pub fn is_reachable(&self) -> bool {
        let potential = self.possible.difference(self.no).union(self.yes);
        self.is_reached() || self.weight_of(potential) >= self.quorum_size
    }
}
