//! Names the two attempts of a pair, and their conflict.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::tally::{Subject, VoteKind};

use super::Wordings;
use crate::outcome::Attempt;
use crate::spotlight::{QuorumPair, Relation};

impl QuorumPair {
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

    fn name(&self, shown: &Attempt) -> LocalizedMsg {
        let tally = &shown.tally;
        let node = tally.collector;
        let is_contest = self.is_contest();
        match (tally.subject, shown.is_won()) {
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
