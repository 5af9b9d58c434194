//! The message and timer handlers of all-to-all and leaderless voting.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, LogCommand, RequestId, Response};
use quorate_protocol_api::doubt::OpenVote;
use quorate_protocol_api::tally::TallyOutcome;
use quorate_protocol_api::{ProtocolEvent, Slot, SlotContent};

use super::{LeaderlessVote, Message, Proposal, Timer};
use crate::common::StepContext;
use crate::vote::{own_vote, rules};

// The bounds of the random delay before a new attempt, as percentages of the base timeout.
const MIN_REPROPOSE_PERCENT: u64 = 10;
const MAX_REPROPOSE_PERCENT: u64 = 100;

impl Proposal {
    /// Returns whether some nodes have rejected the slot, and the others have had a timeout in which
    /// to vote.
    fn is_contested(&self) -> bool {
        self.retries > 0 && !self.rejected_by.is_empty()
    }
}

impl StepContext<'_, LeaderlessVote> {
    pub(super) fn on_write(&mut self, id: RequestId, command: Command) {
        if self.fail_if_given_up(id) {
            return;
        }
        if self.durable.has_served(id) {
            return self.out.respond(id, Response::Done { value: None });
        }
        let request = Some(id);
        if self
            .volatile
            .proposals
            .iter()
            .any(|proposal| proposal.log_command.request == request)
        {
            return; // a retry of a pending request
        }
        self.start_give_up_timer(id);
        self.propose(LogCommand { request, command }, 0);
    }

    fn acknowledge(&mut self, id: RequestId) {
        self.cancel_give_up_timer(id);
        self.out.respond(id, Response::Done { value: None });
    }

    /// Proposes `log_command` in the next free slot that is at least `min_slot`.
    fn propose(&mut self, log_command: LogCommand, min_slot: Slot) {
        let slot = self.durable.next_proposal_slot().max(min_slot);
        self.durable.record_proposal(slot, log_command.command);
        let has_voted = !self.durable.is_refusing;
        if has_voted {
            self.store_vote(self.me, slot, log_command);
        }
        let (votes_for, refused_by) = own_vote(self.me, self.durable.is_refusing);
        self.volatile.proposals.push(Proposal {
            slot,
            log_command,
            votes_for,
            refused_by,
            rejected_by: NodeSet::EMPTY,
            retry_slot: 0,
            retries: 0,
        });
        let propose = Message::Propose {
            slot,
            log_command,
            has_voted,
        };
        self.out
            .broadcast(self.me, self.config.settings.nodes, &propose);
        // A stream of requests must not keep postponing the retransmission of an earlier one.
        if self.volatile.proposals.len() == 1 || self.volatile.is_backing_off {
            self.set_retransmit_timer(0);
        }
        self.count_proposer(self.me, slot, log_command, has_voted);
    }

    /// Counts the yes or no that a proposal implies for its proposer.
    pub(super) fn count_proposer(
        &mut self,
        proposer: NodeId,
        slot: Slot,
        log_command: LogCommand,
        has_voted: bool,
    ) {
        if has_voted {
            self.maybe_decide(proposer, slot, log_command);
        } else {
            self.count_refusal(proposer, slot, log_command);
        }
    }

    pub(super) fn store_vote(&mut self, proposer: NodeId, slot: Slot, log_command: LogCommand) {
        self.durable.record_vote(OpenVote {
            slot,
            proposer,
            log_command,
        });
        self.store(slot, log_command);
    }

    /// Stores a vote or a decided value.
    fn store(&mut self, slot: Slot, log_command: LogCommand) {
        self.durable.insert(slot, log_command);
        self.out.emit(ProtocolEvent::Stored { slot, log_command });
    }

    pub(super) fn on_propose(
        &mut self,
        from: NodeId,
        slot: Slot,
        log_command: LogCommand,
        has_voted: bool,
    ) {
        let own_vote = match self.durable.slot_content(slot) {
            SlotContent::Value(own_vote) if own_vote == log_command => {
                // Repeating the vote covers a lost message.
                return self.out.send(from, Message::Vote { slot, log_command });
            }
            _ if self.durable.is_decided(slot) => return self.reject(from, slot),
            _ if self.durable.is_refusing => {
                return self.refuse(from, slot, log_command, has_voted);
            }
            SlotContent::Value(own_vote) => Some(own_vote),
            SlotContent::Empty | SlotContent::Compacted => None,
        };
        let may_vote = rules::is_slot_unused(self.out, slot, own_vote, log_command)
            & rules::is_slot_not_skipped(self.out, slot, own_vote, self.durable.end());
        if !may_vote {
            return self.reject(from, slot);
        }
        self.store_vote(from, slot, log_command);
        let vote = Message::Vote { slot, log_command };
        if self.config.broadcasts_votes() {
            self.out
                .broadcast(self.me, self.config.settings.nodes, &vote);
            self.count_proposer(from, slot, log_command, has_voted);
            self.count_broadcast_vote(self.me, slot, log_command);
        } else {
            self.out.send(from, vote);
        }
    }

    fn reject(&mut self, proposer: NodeId, slot: Slot) {
        let free_slot = self.durable.end();
        let content = self.durable.slot_content(slot);
        // After an override, the slot can be free. The proposer then asks again.
        if slot < free_slot {
            self.out.send(
                proposer,
                Message::Reject {
                    slot,
                    free_slot,
                    content,
                },
            );
        }
    }

    pub(super) fn on_reject(
        &mut self,
        from: NodeId,
        slot: Slot,
        free_slot: Slot,
        content: SlotContent,
    ) {
        if let Some(proposal) = self.volatile.proposal_mut(slot) {
            proposal.retry_slot = proposal.retry_slot.max(free_slot);
        }
        match content {
            SlotContent::Value(other) => self.on_vote(from, slot, other),
            SlotContent::Empty => self.count_rejection(from, slot),
            SlotContent::Compacted => {
                self.count_rejection(from, slot);
                self.sync_with(from); // this node is lagging
            }
        }
    }

    pub(super) fn on_vote(&mut self, from: NodeId, slot: Slot, log_command: LogCommand) {
        match self.volatile.proposal_mut(slot) {
            Some(proposal) if proposal.log_command == log_command => {
                proposal.votes_for.insert(from);
            }
            Some(_) => self.count_rejection(from, slot),
            None => {}
        }
        self.maybe_decide(from, slot, log_command);
    }

    /// Decides a slot if this vote completes a quorum.
    fn maybe_decide(&mut self, voter: NodeId, slot: Slot, log_command: LogCommand) {
        if self.config.broadcasts_votes() {
            self.count_broadcast_vote(voter, slot, log_command);
        } else {
            self.maybe_decide_own(slot, self.config.settings.quorum_size());
        }
    }

    /// In all-to-all mode, counts a vote and decides the slot once the value has a quorum.
    fn count_broadcast_vote(&mut self, voter: NodeId, slot: Slot, log_command: LogCommand) {
        if self.durable.is_decided(slot) {
            return;
        }
        let tally = self
            .volatile
            .tally_mut(slot, log_command, self.durable.max_slots());
        tally.voters.insert(voter);
        let config = &self.config.settings;
        let votes = tally.voters;
        let quorum_size = config.quorum_size();
        let has_quorum = rules::has_commit_quorum(self.out, config, votes, quorum_size);
        self.report_votes(
            slot,
            log_command,
            quorum_size,
            TallyOutcome::Committed.when(has_quorum),
        );
        if has_quorum {
            self.decide(slot, log_command);
        }
    }

    /// Decides this node's proposal for `slot` if it has at least `quorum_size` votes.
    fn maybe_decide_own(&mut self, slot: Slot, quorum_size: u8) {
        let mut proposals = self.volatile.proposals.iter();
        let Some(&Proposal {
            log_command,
            votes_for,
            ..
        }) = proposals.find(|proposal| proposal.slot == slot)
        else {
            return;
        };
        // If the slot was compacted or decided meanwhile, `decide` leaves the proposal pending. It
        // must not be announced if it can still fail. A compacted one would also be announced anew for
        // each vote from the backlog of a paused node.
        let is_compacted = slot < self.durable.first_slot();
        if is_compacted || self.config.gives_up() && self.durable.is_decided(slot) {
            return;
        }
        let has_quorum =
            rules::has_commit_quorum(self.out, &self.config.settings, votes_for, quorum_size);
        self.report_votes(
            slot,
            log_command,
            quorum_size,
            TallyOutcome::Committed.when(has_quorum),
        );
        if !has_quorum {
            return;
        }
        self.decide(slot, log_command);
        if !self.config.broadcasts_votes() {
            let decided = Message::Decided { slot, log_command };
            self.out
                .broadcast(self.me, self.config.settings.nodes, &decided);
        }
    }

    /// Records and applies a decision.
    pub(super) fn decide(&mut self, slot: Slot, log_command: LogCommand) {
        if self.durable.is_decided(slot) {
            return;
        }
        let voted = self.durable.get(slot);
        if voted.is_none_or(|entry| entry.log_command != log_command) {
            self.store(slot, log_command);
        }
        self.durable.decide(slot);
        self.out.emit(ProtocolEvent::Decided { slot, log_command });
        let first_slot = self.durable.first_slot();
        self.volatile
            .tallies
            .retain(|tally| tally.slot != slot && tally.slot >= first_slot);
        self.resolve_own_proposal(slot, log_command);
        self.schedule_sync();
    }

    /// Resolves this node's proposal for a decided slot: responds to the client if it won, and
    /// otherwise schedules a new attempt.
    fn resolve_own_proposal(&mut self, slot: Slot, log_command: LogCommand) {
        let Some(index) = self
            .volatile
            .proposals
            .iter()
            .position(|proposal| proposal.slot == slot)
        else {
            return;
        };
        let own = self.volatile.proposals[index].log_command;
        if own != log_command {
            return self.abandon_slot(slot, own);
        }
        self.volatile.proposals.remove(index);
        if let Some(id) = log_command.request {
            self.acknowledge(id);
        }
        self.cancel_retransmit_if_idle();
    }

    pub(super) fn cancel_retransmit_if_idle(&mut self) {
        if self.volatile.proposals.is_empty() {
            self.out.cancel_timer(Timer::Retransmit);
            self.volatile.is_backing_off = false;
        }
    }

    /// Counts a node that cannot vote for this node's proposal. Schedules a new attempt when a quorum
    /// first becomes impossible, or the proposal contested.
    pub(super) fn count_rejection(&mut self, from: NodeId, slot: Slot) {
        let nodes = self.config.settings.nodes;
        let quorum_size = self.config.settings.quorum_size();
        let Some(proposal) = self.volatile.proposal_mut(slot) else {
            return;
        };
        proposal.refused_by.remove(from);
        let was_contested = proposal.is_contested();
        let has_just_lost = proposal.rejected_by.insert(from)
            && nodes - proposal.rejected_by.len() + 1 == quorum_size;
        let log_command = proposal.log_command;
        let is_contested = proposal.is_contested();
        self.report_votes(slot, log_command, quorum_size, TallyOutcome::Open);
        if has_just_lost {
            self.abandon_slot(slot, log_command);
        } else if is_contested && !was_contested {
            self.schedule_repropose();
        }
    }

    /// Abandons a slot and schedules a new attempt after a random delay.
    fn abandon_slot(&mut self, slot: Slot, log_command: LogCommand) {
        self.out
            .emit(ProtocolEvent::Abandoned { slot, log_command });
        self.schedule_repropose();
    }

    pub(super) fn schedule_repropose(&mut self) {
        let delay = self
            .config
            .settings
            .random_timeout(MIN_REPROPOSE_PERCENT, MAX_REPROPOSE_PERCENT);
        self.out.set_timer(Timer::Repropose, delay);
    }

    fn has_lost_slot(&self, proposal: &Proposal) -> bool {
        let config = &self.config.settings;
        config.nodes - proposal.rejected_by.len() < config.quorum_size()
            || self.durable.is_decided(proposal.slot)
    }

    fn needs_new_slot(&self, proposal: &Proposal) -> bool {
        self.has_lost_slot(proposal) || proposal.is_contested()
    }

    /// Returns whether a proposal's slot is compacted and its client has sent a later request.
    /// Dropping such proposals bounds their number during a long outage.
    fn is_obsolete(&self, proposal: &Proposal) -> bool {
        let mut pending = self
            .volatile
            .proposals
            .iter()
            .filter_map(|other| other.log_command.request);
        proposal.slot < self.durable.first_slot()
            && proposal.log_command.request.is_some_and(|id| {
                pending.any(|other| other.client == id.client && other.number > id.number)
            })
    }

    /// Proposes again the values that need a new slot.
    pub(super) fn on_repropose_timeout(&mut self) {
        let quorum_size = self.config.settings.quorum_size();
        let proposals = self.volatile.proposals.iter();
        let (losing, kept): (Vec<_>, Vec<_>) = proposals
            .filter(|proposal| !self.is_obsolete(proposal))
            .cloned()
            .partition(|proposal| self.needs_new_slot(proposal));
        for proposal in &losing {
            let slot = proposal.slot;
            let log_command = proposal.log_command;
            self.report_votes(slot, log_command, quorum_size, TallyOutcome::Abandoned);
            // A lost slot has been abandoned already.
            if !self.has_lost_slot(proposal) {
                self.out
                    .emit(ProtocolEvent::Abandoned { slot, log_command });
            }
        }
        self.volatile.proposals = kept;
        for proposal in losing {
            match proposal.log_command.request {
                Some(id) if self.durable.has_served(id) => self.acknowledge(id),
                _ => self.propose(proposal.log_command, proposal.retry_slot),
            }
        }
        self.cancel_retransmit_if_idle();
    }

    /// Resends proposals to the nodes that have not voted, with exponential backoff.
    pub(super) fn on_retransmit_timeout(&mut self) {
        let others = NodeSet::all(self.config.settings.nodes).without(self.me);
        for proposal in &mut self.volatile.proposals {
            proposal.retries = proposal.retries.saturating_add(1);
            let slot = proposal.slot;
            let log_command = proposal.log_command;
            let has_voted = proposal.votes_for.contains(self.me);
            for to in others
                .difference(proposal.votes_for)
                .difference(proposal.rejected_by)
                .iter()
            {
                self.out.send(
                    to,
                    Message::Propose {
                        slot,
                        log_command,
                        has_voted,
                    },
                );
            }
        }
        let pending = self.volatile.proposals.clone();
        for proposal in &pending {
            let replies = proposal
                .votes_for
                .union(proposal.rejected_by)
                .union(proposal.refused_by)
                .len();
            self.maybe_decide_own(
                proposal.slot,
                self.config.settings.quorum_size_after_timeout(replies),
            );
        }
        let mut proposals = self.volatile.proposals.iter();
        if proposals.any(|proposal| self.needs_new_slot(proposal)) {
            self.schedule_repropose();
        }
        let proposals = self.volatile.proposals.iter();
        if let Some(retries) = proposals.map(|proposal| proposal.retries).min() {
            self.set_retransmit_timer(retries);
        }
    }

    fn set_retransmit_timer(&mut self, retries: u8) {
        self.out
            .set_timer(Timer::Retransmit, self.config.retransmit_delay(retries));
        self.volatile.is_backing_off = retries > 0;
    }
}
