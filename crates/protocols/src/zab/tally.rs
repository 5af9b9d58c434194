//! The tallies that Zab reports: one for each phase of a leader's activation, then one per proposal.

use quorate_core::ids::NodeSet;
use quorate_core::op::Command;
use quorate_protocol_api::Slot;
use quorate_protocol_api::tally::{Requirement, Subject, Tally, TallyOutcome};

use super::inspect::{BROADCAST, DISCOVER, ELECT, SYNC};
use super::{Role, StepContext, Zab};
use crate::common::replication::Replication;

impl StepContext<'_, Zab> {
    /// Reports the servers that support this one, in an election or for its new epoch.
    pub(super) fn report_support(&mut self, outcome: TallyOutcome) {
        let epoch = self.durable.accepted_epoch;
        let (subject, phase, yes) = match self.volatile.role {
            Role::Looking { joined, .. } => (Subject::Election { term: epoch + 1 }, ELECT, joined),
            Role::Prospective { accepted } => (Subject::Epoch { epoch }, DISCOVER, accepted),
            Role::Leader { .. } | Role::Follower(_) => return,
        };
        self.out.report_tally(|| Tally {
            subject,
            request: None,
            collector: self.me,
            phase,
            voters: self.config.voters(),
            yes,
            no: NodeSet::EMPTY,
            not_asked: NodeSet::EMPTY,
            replies: Vec::new(),
            requirement: Requirement::majority_of(self.config.voters()),
            outcome,
        });
    }

    /// Reports the acknowledgments of a leader's uncommitted proposals, before it commits those
    /// below `new_commit_index`.
    pub(super) fn report_acks(&mut self, new_commit_index: Slot) {
        let Role::Leader { acks, .. } = &self.volatile.role else {
            return;
        };
        let log = &self.durable.log;
        let commit_index = self.volatile.commit_index;
        let epoch = self.durable.accepted_epoch;
        self.out.report_tallies(|| {
            let replication = Replication {
                leader: self.me,
                term: epoch,
                phase: BROADCAST,
                voters: self.config.voters(),
                requirement: Requirement::majority_of(self.config.voters()),
                match_indices: acks.clone(),
            };
            let tallies = replication.tallies(
                log.entries_from(commit_index),
                commit_index,
                new_commit_index,
            );
            tallies
                .zip(log.entries_from(commit_index))
                .filter_map(move |(tally, entry)| {
                    if entry.log_command.command != Command::Noop {
                        return Some(tally);
                    }
                    // The epoch's no-op ends the leader's history, so its copies are those of the history.
                    (entry.term == epoch).then(|| Tally {
                        subject: Subject::History { epoch },
                        phase: SYNC,
                        outcome: TallyOutcome::Reached.when(tally.outcome.is_success()),
                        ..tally
                    })
                })
        });
    }
}
