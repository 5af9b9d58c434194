//! Two attempts that explain each other, and the nodes that they share.

use quorate_core::ids::NodeSet;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::tally::{Subject, VoteKind};

use crate::outcome::Attempt;
use crate::wording::Wordings;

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

    /// Returns the heading of one of the two counts, such as "1st: Write quorum". Only the nodes of a complete
    /// count are called a quorum. Rivals are not numbered, since that would seem to rank them.
    pub fn heading(&self, index: usize) -> Wordings {
        let attempt = &self.counts[index];
        let name = self.name(attempt);
        match index {
            _ if self.is_contest() => vec![name, attempt.heading()],
            0 => vec![msg!("pair.first", name = name), msg!("pair.first.short")],
            _ => vec![msg!("pair.second", name = name), msg!("pair.second.short")],
        }
    }

    /// Returns whether the attempts compete, rather than follow each other.
    pub fn is_contest(&self) -> bool {
        !matches!(self.relation, Relation::Read | Relation::Succession)
    }

    fn name(&self, shown: &Attempt) -> LocalizedMsg {
        let tally = &shown.tally;
        let node = tally.collector;
        let is_contest = self.is_contest();
        match (tally.subject, tally.outcome.is_success()) {
            (Subject::Query { .. }, true) => msg!("pair.read_quorum"),
            (Subject::Query { .. }, false) => msg!("tally.call"),
            (Subject::Store { .. }, _) => msg!("pair.write_quorum"),
            (Subject::Value { command, .. }, true) if is_contest => {
                msg!("pair.quorum_for", command = command)
            }
            (Subject::Value { kind, command, .. }, is_won) => match (kind, is_won) {
                (VoteKind::Accept, true) => msg!("pair.accept_quorum"),
                (VoteKind::Accept, false) => msg!("pair.acceptances", command = command),
                (_, true) => msg!("pair.write_quorum"),
                (_, false) => msg!("tally.votes", command = command),
            },
            (Subject::Promises { .. } | Subject::LeaderPromises { .. }, true) if !is_contest => {
                msg!("pair.promise_quorum")
            }
            (Subject::Promises { .. } | Subject::LeaderPromises { .. }, _) => {
                msg!("pair.promises_to", node = node)
            }
            (Subject::Election { .. } | Subject::Epoch { .. }, true) if !is_contest => {
                msg!("pair.election_quorum")
            }
            (Subject::Election { .. } | Subject::Epoch { .. }, _) => {
                msg!("pair.votes_for_node", node = node)
            }
            _ => shown.title.clone(),
        }
    }

    /// Returns a label for the conflict, or `None` unless both competing attempts have won.
    pub fn conflict(&self) -> Option<LocalizedMsg> {
        let later = &self.counts[1];
        (self.relation == Relation::Conflict).then(|| match later.tally.subject {
            Subject::Election { .. } => msg!("pair.conflict.elections"),
            _ => msg!("pair.conflict.values", decided = later.decision_verb),
        })
    }
}
