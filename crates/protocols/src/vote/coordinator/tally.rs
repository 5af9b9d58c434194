//! The tallies that coordinator voting reports: elections and proposals.

use quorate_core::ids::NodeSet;
use quorate_protocol_api::tally::{Reply, Requirement, Subject, Tally, TallyOutcome, VoteKind};

use super::{CoordinatorVote, Proposal, Volatile};
use crate::common::StepContext;
use crate::vote::inspect::COLLECT;

impl StepContext<'_, CoordinatorVote> {
    /// Reports the votes of a candidate.
    pub(super) fn report_election(&mut self, outcome: TallyOutcome) {
        let Volatile::Candidate {
            votes_granted,
            rejected_by,
            ..
        } = *self.volatile
        else {
            return;
        };
        self.out.report_tally(|| {
            let term = self.durable.current_term;
            let voters = NodeSet::all(self.config.settings.nodes);
            Tally {
                subject: Subject::Election { term },
                request: None,
                collector: self.me,
                phase: COLLECT,
                voters,
                yes: votes_granted,
                no: rejected_by,
                not_asked: NodeSet::EMPTY,
                replies: Vec::new(),
                requirement: Requirement::majority_of(voters),
                outcome,
            }
        });
    }

    /// Reports the votes for the coordinator's proposal, unless its slot is decided.
    pub(super) fn report_proposal(
        &mut self,
        proposal: Proposal,
        quorum_size: u8,
        outcome: TallyOutcome,
    ) {
        self.out.report_tallies(|| {
            let slot = proposal.slot;
            let yes = proposal.voters;
            let no = proposal.refused_by.difference(yes);
            let entry = self.durable.log.get(slot).filter(|entry| !entry.decided)?;
            Some(Tally {
                subject: Subject::Value {
                    kind: VoteKind::Vote,
                    term: self.durable.current_term,
                    slot,
                    command: entry.log_command.command,
                },
                request: entry.log_command.request,
                collector: self.me,
                phase: COLLECT,
                voters: NodeSet::all(self.config.settings.nodes),
                yes,
                no,
                not_asked: NodeSet::EMPTY,
                replies: no.iter().map(|node| (node, Reply::Refusal)).collect(),
                requirement: Requirement::at_least(quorum_size),
                outcome,
            })
        });
    }
}
