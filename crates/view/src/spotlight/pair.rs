//! Two attempts that explain each other, and the nodes that they share.

use quorate_core::ids::NodeSet;
use quorate_core::op::Command;

use crate::outcome::Attempt;

/// Two attempts that the stage shows together, to make visible whether their quorums overlap. For example,
/// nodes 1 and 2 have stored a write, nodes 2 and 3 answer a read, and node 2 is in both.
#[derive(Clone, PartialEq, Debug)]
pub struct QuorumPair {
    /// The two attempts, the earlier one first. Of two committed values, that is the one that was committed first.
    pub counts: [Attempt; 2],
    pub relation: Relation,
    /// The nodes that have voted in both competing attempts, although they may vote in only one.
    pub double_voters: NodeSet,
    /// The later of two different writes that have raced for one slot, or that conflict.
    pub rival_write: Option<Command>,
}

/// How the two attempts of a pair are related.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Relation {
    /// A write, and a read that must find it.
    Read,
    /// A commit, and an election or promises that must not lose it.
    Succession,
    /// Two attempts that compete for one slot or term.
    Rivals,
    /// Two rivals in an election whose votes are so divided that no candidate can win.
    SplitVote,
    /// Two rivals that have both won.
    Conflict,
}

impl QuorumPair {
    /// The index of the earlier attempt in [`QuorumPair::counts`].
    pub const EARLIER: usize = 0;
    /// The index of the later attempt in [`QuorumPair::counts`].
    pub const LATER: usize = 1;

    /// Returns the nodes whose votes each attempt has counted, whatever has become of them since.
    pub fn members(&self) -> [NodeSet; 2] {
        let tallies = self.counts.each_ref();
        tallies.map(|shown| shown.tally.counted_voters())
    }

    pub fn shared(&self) -> NodeSet {
        let [earlier, later] = self.members();
        earlier.intersection(later)
    }

    /// Returns whether both attempts have complete quorums that should share a node, but do not.
    pub fn lacks_overlap(&self) -> bool {
        let [earlier, later] = self.counts.each_ref().map(|shown| &shown.tally);
        let is_relied_on = match self.relation {
            // A change of membership hands the values over in another way.
            Relation::Read | Relation::Succession => earlier.voters == later.voters,
            Relation::Rivals | Relation::SplitVote => false,
            Relation::Conflict => true,
        };
        is_relied_on && later.outcome.is_success() && earlier.yes.intersection(later.yes).is_empty()
    }

    /// Returns whether the attempts compete, rather than follow each other.
    pub fn is_contest(&self) -> bool {
        !matches!(self.relation, Relation::Read | Relation::Succession)
    }
}
