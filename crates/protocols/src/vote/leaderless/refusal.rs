//! No votes in all-to-all and leaderless voting.
//!
//! A proposer with a deadline fails a write as soon as refusals rule out a quorum. Any other
//! proposer keeps asking.

use crate::common::StepContext;
use quorate_core::ids::NodeId;
use quorate_core::op::LogCommand;
use quorate_protocol_api::Slot;
use quorate_protocol_api::tally::TallyOutcome;

use super::{LeaderlessVote, Message};

impl StepContext<'_, LeaderlessVote> {
    pub(super) fn start_refusing(&mut self) {
        self.durable.is_refusing = true;
    }

    /// Ends the refusal, and votes for this node's own proposals. Other proposers ask again.
    pub(super) fn stop_refusing(&mut self) {
        self.durable.is_refusing = false;
        for proposal in self.volatile.proposals.clone() {
            if !proposal.votes_for.contains(self.me) {
                self.vote_for_own(proposal.slot, proposal.log_command);
            }
        }
    }

    fn vote_for_own(&mut self, slot: Slot, log_command: LogCommand) {
        if slot < self.durable.end() {
            return self.count_rejection(self.me, slot);
        }
        self.store_vote(self.me, slot, log_command);
        if self.config.broadcasts_votes() {
            let vote = Message::Vote { slot, log_command };
            self.out
                .broadcast(self.me, self.config.settings.nodes, &vote);
        }
        self.on_vote(self.me, slot, log_command);
    }

    /// Votes no to another node's proposal. `has_voted` is that node's own vote.
    pub(super) fn refuse(
        &mut self,
        proposer: NodeId,
        slot: Slot,
        log_command: LogCommand,
        has_voted: bool,
    ) {
        let refusal = Message::Refuse { slot, log_command };
        if self.config.broadcasts_votes() {
            self.out
                .broadcast(self.me, self.config.settings.nodes, &refusal);
            self.count_refusal(self.me, slot, log_command);
            self.count_proposer(proposer, slot, log_command, has_voted);
        } else {
            self.out.send(proposer, refusal);
        }
    }

    pub(super) fn count_refusal(&mut self, from: NodeId, slot: Slot, log_command: LogCommand) {
        let nodes = self.config.settings.nodes;
        let quorum_size = self.config.settings.quorum_size();
        if let Some(proposal) = self.volatile.proposal_mut(slot)
            && proposal.log_command == log_command
        {
            proposal.refused_by.insert(from);
            let refusals = proposal.refused_by.difference(proposal.votes_for).len();
            self.report_votes(slot, log_command, quorum_size, TallyOutcome::Open);
            if let Some(id) = log_command.request
                && self.config.gives_up()
                && nodes - refusals < quorum_size
            {
                self.cancel_give_up_timer(id);
                self.fail_write(id, TallyOutcome::Rejected);
            }
        } else if self.config.broadcasts_votes() && !self.durable.is_decided(slot) {
            self.volatile
                .tally_mut(slot, log_command, self.durable.max_slots())
                .refused_by
                .insert(from);
            self.report_votes(slot, log_command, quorum_size, TallyOutcome::Open);
        }
    }
}
