//! The tallies that all-to-all and leaderless voting report: one per slot and value, and one per read.

use quorate_core::ids::NodeSet;
use quorate_core::op::{Command, LogCommand};
use quorate_protocol_api::Slot;
use quorate_protocol_api::tally::{Reply, Requirement, Subject, Tally, TallyOutcome, VoteKind};

use super::{LeaderlessVote, Volatile};
use crate::common::StepContext;
use crate::vote::inspect::{BUILD_QUORUM, COLLECT, SEND};

impl StepContext<'_, LeaderlessVote> {
    /// Reports the votes for a value in an undecided slot. An open tally is reported as rejected
    /// once too many nodes have rejected the slot.
    pub(super) fn report_votes(
        &mut self,
        slot: Slot,
        log_command: LogCommand,
        quorum_size: u8,
        outcome: TallyOutcome,
    ) {
        self.out.report_tallies(|| {
            let Votes {
                yes,
                rejected,
                refused,
            } = votes_on(self.volatile, slot, log_command);
            let no = rejected.union(refused).difference(yes);
            let reply = |node| {
                if refused.contains(node) {
                    Reply::Refusal
                } else {
                    Reply::SlotClosed
                }
            };
            let voters = NodeSet::all(self.config.settings.nodes);
            let is_lost = voters.difference(rejected).union(yes).len() < quorum_size;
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
                not_asked: NodeSet::EMPTY,
                replies: no.iter().map(|node| (node, reply(node))).collect(),
                requirement: Requirement::at_least(quorum_size),
                outcome: match outcome {
                    TallyOutcome::Open => TallyOutcome::Rejected.when(is_lost),
                    outcome => outcome,
                },
            })
        });
    }

    /// Reports the replies to the pending read at `index`.
    pub(super) fn report_replies(&mut self, index: usize, outcome: TallyOutcome) {
        self.out.report_tally(|| {
            let read = &self.volatile.reads[index];
            let newest = read.replies.newest().map(|newest| newest.value);
            let replies = read.replies.0.iter().map(|(&node, report)| {
                let value = report.newest.map(|own| own.value);
                let is_stale = value != newest;
                (node, Reply::Value { value, is_stale })
            });
            Tally {
                subject: Subject::Query {
                    command: Command::Read { key: read.key },
                },
                request: Some(read.id),
                collector: self.me,
                phase: COLLECT,
                voters: NodeSet::all(self.config.settings.nodes),
                yes: read.replies.nodes(),
                no: NodeSet::EMPTY,
                not_asked: NodeSet::EMPTY,
                replies: replies.collect(),
                requirement: Requirement::at_least(self.config.settings.quorum_size()),
                outcome,
            }
        });
    }
}

/// What a node has heard about one value in one slot.
#[derive(Default)]
struct Votes {
    yes: NodeSet,
    rejected: NodeSet,
    refused: NodeSet,
}

fn votes_on(volatile: &Volatile, slot: Slot, log_command: LogCommand) -> Votes {
    let mut proposals = volatile.proposals.iter();
    let own =
        proposals.find(|proposal| (proposal.slot, proposal.log_command) == (slot, log_command));
    let mut votes = own.map_or_else(Votes::default, |proposal| Votes {
        yes: proposal.votes_for,
        rejected: proposal.rejected_by,
        refused: proposal.refused_by,
    });
    for tally in volatile.tallies.iter().filter(|tally| tally.slot == slot) {
        if tally.log_command == log_command {
            votes.yes = votes.yes.union(tally.voters);
            votes.refused = votes.refused.union(tally.refused_by);
        } else {
            votes.rejected = votes.rejected.union(tally.voters);
        }
    }
    votes
}
