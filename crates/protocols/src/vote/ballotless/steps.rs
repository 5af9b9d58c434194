//! The message and timer handlers of all-to-all and leaderless voting.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, LogCommand, RequestId, Response};
use quorate_protocol_api::tally::Outcome;
use quorate_protocol_api::{ProtocolEvent, Slot};

use super::{BallotlessVote, Message, Proposal, SlotTally, Timer};
use crate::StepContext;
use crate::vote::{RETRANSMIT_PERCENT, rules};

/// The number of retransmissions after which a proposal with opposing votes moves to a later slot.
const MAX_CONTESTED_RETRIES: u8 = 3;

/// The maximum number of times that the retransmission timeout doubles.
const MAX_BACKOFF_EXPONENT: u8 = 3;

// The bounds of the random delay before a new attempt, as percentages of the base timeout.
const MIN_REPROPOSE_PERCENT: u64 = 10;
const MAX_REPROPOSE_PERCENT: u64 = 100;

impl Proposal {
    /// Returns whether some nodes voted for another value, and the proposal has been retransmitted
    /// often enough to stop waiting for the remaining votes.
    fn is_contested(&self) -> bool {
        self.retries >= MAX_CONTESTED_RETRIES && !self.votes_against.is_empty()
    }
}

impl StepContext<'_, BallotlessVote> {
    pub(super) fn on_request(&mut self, id: RequestId, command: Command) {
        if self.refuse_if_given_up(id) {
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
        self.propose(LogCommand { request, command });
    }

    fn acknowledge(&mut self, id: RequestId) {
        self.cancel_give_up_timer(id);
        self.out.respond(id, Response::Done { value: None });
    }

    /// Votes for `log_command` in the next free slot and broadcasts the proposal.
    fn propose(&mut self, log_command: LogCommand) {
        let slot = self.durable.end();
        if !self.durable.is_open(slot) {
            return;
        }
        self.store(slot, log_command);
        self.volatile.proposals.push(Proposal {
            slot,
            log_command,
            votes_for: NodeSet::EMPTY.with(self.me),
            votes_against: NodeSet::EMPTY,
            retries: 0,
        });
        let propose = Message::Propose { slot, log_command };
        self.out.broadcast(self.me, self.config.0.nodes, &propose);
        self.out.set_timer(
            Timer::Retransmit,
            self.config.0.fixed_timeout(RETRANSMIT_PERCENT),
        );
        self.maybe_decide(self.me, slot, log_command);
    }

    /// Persists a vote or a decided value. This must precede any message that reports it.
    fn store(&mut self, slot: Slot, log_command: LogCommand) {
        self.durable.insert(slot, log_command);
        self.out.persist();
        self.out.emit(ProtocolEvent::Stored { slot, log_command });
    }

    pub(super) fn on_propose(&mut self, from: NodeId, slot: Slot, log_command: LogCommand) {
        if slot < self.durable.first_slot() {
            return self.out.send(from, Message::SlotCompacted { slot });
        }
        let own_vote = self.durable.get(slot).map(|entry| entry.log_command);
        let is_open = self.durable.is_open(slot);
        let is_new_proposal = is_open && own_vote != Some(log_command);
        if !is_new_proposal || !rules::is_slot_unused(self.out, slot, own_vote, log_command) {
            if let Some(own_vote) = own_vote {
                self.repeat_vote(from, slot, own_vote, log_command);
            } else if !is_open {
                self.sync_with(from); // the slot is beyond this node's window
            }
            return;
        }
        self.store(slot, log_command);
        let vote = Message::Vote { slot, log_command };
        if self.config.broadcasts_votes() {
            self.out.broadcast(self.me, self.config.0.nodes, &vote);
            self.count_broadcast_vote(from, slot, log_command);
            self.count_broadcast_vote(self.me, slot, log_command);
        } else {
            self.out.send(from, vote);
        }
    }

    /// Answers a proposal for a slot in which this node has voted. Votes never change, and repeating
    /// one covers a lost message.
    fn repeat_vote(
        &mut self,
        to: NodeId,
        slot: Slot,
        log_command: LogCommand,
        proposed: LogCommand,
    ) {
        let vote = if log_command == proposed || self.config.broadcasts_votes() {
            Message::Vote { slot, log_command }
        } else {
            Message::VotedOtherwise { slot, log_command }
        };
        self.out.send(to, vote);
    }

    pub(super) fn on_vote(&mut self, from: NodeId, slot: Slot, log_command: LogCommand) {
        match self
            .volatile
            .proposals
            .iter_mut()
            .find(|proposal| proposal.slot == slot)
        {
            Some(proposal) if proposal.log_command == log_command => {
                proposal.votes_for.insert(from);
            }
            Some(_) => self.count_opposing_vote(from, slot),
            None => {}
        }
        self.maybe_decide(from, slot, log_command);
    }

    /// Decides a slot if this vote completes a quorum.
    fn maybe_decide(&mut self, voter: NodeId, slot: Slot, log_command: LogCommand) {
        if self.config.broadcasts_votes() {
            self.count_broadcast_vote(voter, slot, log_command);
        } else {
            self.maybe_decide_own(slot, self.config.0.quorum_size());
        }
    }

    /// In all-to-all mode, counts a vote and decides the slot once the value has a quorum.
    fn count_broadcast_vote(&mut self, voter: NodeId, slot: Slot, log_command: LogCommand) {
        if !self.durable.is_open(slot) {
            return;
        }
        let tallies = &mut self.volatile.tallies;
        let is_match = |tally: &SlotTally| (tally.slot, tally.log_command) == (slot, log_command);
        let index = tallies.iter().position(is_match).unwrap_or_else(|| {
            tallies.push(SlotTally {
                slot,
                log_command,
                voters: NodeSet::EMPTY,
            });
            tallies.len() - 1
        });
        tallies[index].voters.insert(voter);
        let (config, votes) = (&self.config.0, tallies[index].voters);
        let quorum_size = config.quorum_size();
        let has_quorum = rules::has_commit_quorum(self.out, config, votes, quorum_size);
        self.report_votes(
            slot,
            log_command,
            quorum_size,
            Outcome::Committed.when(has_quorum),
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
        // must not be announced if it can still fail.
        if self.config.gives_up() && self.durable.is_decided(slot) {
            return;
        }
        let has_quorum = rules::has_commit_quorum(self.out, &self.config.0, votes_for, quorum_size);
        self.report_votes(
            slot,
            log_command,
            quorum_size,
            Outcome::Committed.when(has_quorum),
        );
        if !has_quorum {
            return;
        }
        self.decide(slot, log_command);
        if !self.config.broadcasts_votes() {
            let decided = Message::Decided { slot, log_command };
            self.out.broadcast(self.me, self.config.0.nodes, &decided);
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
        self.out.persist();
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
        }
    }

    /// Counts a vote against this node's proposal, and abandons the slot when a quorum first
    /// becomes impossible.
    fn count_opposing_vote(&mut self, from: NodeId, slot: Slot) {
        let (nodes, quorum_size) = (self.config.0.nodes, self.config.0.quorum_size());
        let mut proposals = self.volatile.proposals.iter_mut();
        let Some(proposal) = proposals.find(|proposal| proposal.slot == slot) else {
            return;
        };
        let has_just_lost = proposal.votes_against.insert(from)
            && nodes - proposal.votes_against.len() + 1 == quorum_size;
        let log_command = proposal.log_command;
        self.report_votes(slot, log_command, quorum_size, Outcome::Open);
        if has_just_lost {
            self.abandon_slot(slot, log_command);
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
            .0
            .random_timeout(MIN_REPROPOSE_PERCENT, MAX_REPROPOSE_PERCENT);
        self.out.set_timer(Timer::Repropose, delay);
    }

    /// Proposes in new slots the values that lost their slot or were contested for too long.
    pub(super) fn on_repropose_timeout(&mut self) {
        let (nodes, quorum_size) = (self.config.0.nodes, self.config.0.quorum_size());
        let has_lost = |proposal: &Proposal| {
            let entry = self.durable.get(proposal.slot);
            let has_other_value =
                entry.is_none_or(|entry| entry.log_command != proposal.log_command);
            nodes - proposal.votes_against.len() < quorum_size
                || self.durable.is_decided(proposal.slot) && has_other_value
                || proposal.is_contested()
        };
        let proposals = self.volatile.proposals.iter().cloned();
        let (losing, kept) = proposals.partition::<Vec<_>, _>(has_lost);
        for proposal in &losing {
            self.report_votes(
                proposal.slot,
                proposal.log_command,
                quorum_size,
                Outcome::Abandoned,
            );
        }
        self.volatile.proposals = kept;
        for proposal in losing {
            match proposal.log_command.request {
                Some(id) if self.durable.has_served(id) => self.acknowledge(id),
                _ => self.propose(proposal.log_command),
            }
        }
        self.cancel_retransmit_if_idle();
    }

    /// Resends proposals to the nodes that have not voted, with exponential backoff.
    pub(super) fn on_retransmit_timeout(&mut self) {
        let nodes = NodeSet::all(self.config.0.nodes);
        for proposal in &mut self.volatile.proposals {
            proposal.retries = proposal.retries.saturating_add(1);
            let (slot, log_command) = (proposal.slot, proposal.log_command);
            for to in nodes
                .difference(proposal.votes_for)
                .difference(proposal.votes_against)
                .iter()
            {
                self.out.send(to, Message::Propose { slot, log_command });
            }
        }
        let pending = self.volatile.proposals.clone();
        for proposal in &pending {
            let replies = proposal.votes_for.union(proposal.votes_against).len();
            self.maybe_decide_own(
                proposal.slot,
                self.config.0.quorum_size_after_timeout(replies),
            );
        }
        if pending.iter().any(Proposal::is_contested) {
            self.schedule_repropose();
        }
        if let Some(retries) = self
            .volatile
            .proposals
            .iter()
            .map(|proposal| proposal.retries)
            .min()
        {
            let delay = self
                .config
                .0
                .fixed_timeout(RETRANSMIT_PERCENT << retries.min(MAX_BACKOFF_EXPONENT));
            self.out.set_timer(Timer::Retransmit, delay);
        }
    }

    /// Handles a reply that the slot is compacted. It counts as an opposing vote, and shows that
    /// this node is lagging.
    pub(super) fn on_slot_compacted(&mut self, from: NodeId, slot: Slot) {
        self.count_opposing_vote(from, slot);
        self.sync_with(from);
    }
}
