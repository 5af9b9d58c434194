//! The tallies that all-to-all and leaderless voting report: one per slot and value.

use quorate_core::ids::NodeSet;
use quorate_core::op::LogCommand;
use quorate_protocol_api::Slot;
use quorate_protocol_api::tally::{Outcome, Requirement, Subject, Tally, VoteKind};

use super::{BallotlessVote, Volatile};
use crate::StepContext;
use crate::vote::inspect::{BUILD_QUORUM, COLLECT, SEND};

impl StepContext<'_, BallotlessVote> {
    /// Reports the votes for a value in an undecided slot. An open tally is reported as rejected
    /// once too many nodes have rejected the slot.
    pub(super) fn report_votes(
        &mut self,
        slot: Slot,
        log_command: LogCommand,
        quorum_size: u8,
        outcome: Outcome,
    ) {
        self.out.report_tallies(|| {
            let (yes, no) = votes_on(self.volatile, slot, log_command);
            let voters = NodeSet::all(self.config.0.nodes);
            let is_lost = voters.difference(no).union(yes).len() < quorum_size;
            (!self.durable.is_decided(slot)).then(|| Tally {
                subject: Subject::Value {
                    kind: VoteKind::Vote,
                    term: 0,
                    slot,
                    command: log_command.command,
                },
                request: log_command.request,
                collector: self.me,
                phase: match self.config.broadcasts_votes() {
                    true if yes == NodeSet::EMPTY.with(self.me) => SEND,
                    true => BUILD_QUORUM,
                    false => COLLECT,
                },
                voters,
                yes,
                no,
                requirement: Requirement::at_least(quorum_size),
                outcome: match outcome {
                    Outcome::Open => Outcome::Rejected.when(is_lost),
                    outcome => outcome,
                },
            })
        });
    }
}

/// Returns the nodes known to have voted for `log_command` in `slot`, and for any other value.
fn votes_on(volatile: &Volatile, slot: Slot, log_command: LogCommand) -> (NodeSet, NodeSet) {
    let mut proposals = volatile.proposals.iter();
    let own =
        proposals.find(|proposal| (proposal.slot, proposal.log_command) == (slot, log_command));
    let (mut yes, mut no) = own.map_or((NodeSet::EMPTY, NodeSet::EMPTY), |proposal| {
        (proposal.votes_for, proposal.rejected_by)
    });
    for tally in volatile.tallies.iter().filter(|tally| tally.slot == slot) {
        if tally.log_command == log_command {
            yes = yes.union(tally.voters);
        } else {
            no = no.union(tally.voters);
        }
    }
    (yes, no)
}
