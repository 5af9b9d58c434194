//! No votes in coordinator voting. They apply to every log entry, and never fail a request, since a
//! later coordinator could still commit it.

use crate::common::StepContext;
use quorate_core::ids::NodeId;
use quorate_protocol_api::Slot;
use quorate_protocol_api::tally::TallyOutcome;

use super::{CoordinatorVote, Volatile};

impl StepContext<'_, CoordinatorVote> {
    pub(super) fn start_refusing(&mut self) {
        self.durable.is_refusing = true;
    }

    /// Ends the refusal, and votes for this node's own proposals.
    pub(super) fn stop_refusing(&mut self) {
        self.durable.is_refusing = false;
        if let Volatile::Coordinator { proposals } = self.volatile {
            for proposal in proposals.clone() {
                self.on_vote(self.me, self.durable.current_term, proposal.slot);
            }
        }
    }

    /// Returns whether this node votes no to a proposal. A vote that it has already cast stands.
    pub(super) fn refuses(&self, term: u32, slot: Slot) -> bool {
        let entry = self.durable.log.get(slot);
        self.durable.is_refusing && entry.is_none_or(|entry| entry.ballot != term)
    }

    pub(super) fn on_refuse(&mut self, from: NodeId, term: u32, slot: Slot) {
        if let Volatile::Coordinator { proposals } = self.volatile
            && let Some(proposal) = proposals.iter_mut().find(|proposal| proposal.slot == slot)
            && term == self.durable.current_term
        {
            proposal.refused_by.insert(from);
            let proposal = *proposal;
            self.report_proposal(
                proposal,
                self.config.settings.quorum_size(),
                TallyOutcome::Open,
            );
        }
    }
}
