//! The view change of coordinator voting: electing a coordinator and recovering undecided slots.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::LogCommand;
use quorate_protocol_api::tally::TallyOutcome;
use quorate_protocol_api::{ProtocolEvent, Slot};

use super::{CoordinatorVote, Message, Timer, Volatile};
use crate::common::StepContext;
use crate::common::slots::{Entry, Snapshot};
use crate::vote::{MAX_ELECTION_PERCENT, MIN_ELECTION_PERCENT, RETRANSMIT_PERCENT, rules};

impl StepContext<'_, CoordinatorVote> {
    /// Becomes a backup of the coordinator of `term`.
    pub(super) fn follow(&mut self, coordinator: NodeId, term: u32) {
        if term > self.durable.current_term {
            self.advance_term(term);
        }
        let coordinator = Some(coordinator);
        if *self.volatile == (Volatile::Backup { coordinator }) {
            self.reset_election_timer();
        } else {
            self.become_backup(coordinator);
        }
    }

    pub(super) fn reject(&mut self, to: NodeId) {
        let term = self.durable.current_term;
        self.out.send(to, Message::Reject { term });
    }

    fn reset_election_timer(&mut self) {
        let timeout = self
            .config
            .settings
            .random_timeout(MIN_ELECTION_PERCENT, MAX_ELECTION_PERCENT);
        self.out.set_timer(Timer::Election, timeout);
    }

    fn become_backup(&mut self, coordinator: Option<NodeId>) {
        self.out.abandon_tallies();
        *self.volatile = Volatile::Backup { coordinator };
        for timer in [Timer::Heartbeat, Timer::Retransmit, Timer::CoordinatorQuery] {
            self.out.cancel_timer(timer);
        }
        self.reset_election_timer();
    }

    /// Moves to a later term as a backup that has voted for no candidate.
    fn advance_term(&mut self, term: u32) {
        debug_assert!(term > self.durable.current_term, "the term must increase");
        self.durable.current_term = term;
        self.durable.voted_for = None;
        self.become_backup(None);
    }

    /// Starts the next term with this node voting for itself.
    fn begin_term(&mut self) {
        self.out.abandon_tallies();
        self.durable.current_term += 1;
        self.durable.voted_for = Some(self.me);
    }

    pub(super) fn on_election_timeout(&mut self) {
        if self.config.settings.defects.trust_coordinator_claims {
            return self.query_for_coordinator();
        }
        self.begin_term();
        let term = self.durable.current_term;
        let from_slot = self.durable.log.applied_end();
        *self.volatile = Volatile::Candidate {
            votes_granted: NodeSet::EMPTY.with(self.me),
            rejected_by: NodeSet::EMPTY,
            reported: self.durable.log.entries_from(from_slot).collect(),
        };
        let request = Message::RequestVote { term, from_slot };
        self.out
            .broadcast(self.me, self.config.settings.nodes, &request);
        self.reset_election_timer();
        self.maybe_become_coordinator();
    }

    pub(super) fn on_request_vote(&mut self, from: NodeId, term: u32, from_slot: Slot) {
        let grants_vote =
            rules::is_candidate_term_current(self.out, term, self.durable.current_term)
                & rules::has_not_voted_for_another(self.out, self.durable, from, term);
        if term > self.durable.current_term {
            self.advance_term(term);
        }
        if !grants_vote {
            return self.reject(from);
        }
        // An override can grant a vote in an earlier term, or make a coordinator grant one.
        if term == self.durable.current_term {
            self.durable.voted_for = Some(from);
        }
        if !matches!(self.volatile, Volatile::Coordinator { .. }) {
            self.reset_election_timer();
        }
        let log = &self.durable.log;
        let vote_granted = Message::VoteGranted {
            term,
            snapshot: log.snapshot_for(from_slot),
            entries: log.entries_from(from_slot).collect(),
        };
        self.out.send(from, vote_granted);
    }

    pub(super) fn on_vote_granted(
        &mut self,
        from: NodeId,
        term: u32,
        snapshot: Option<&Snapshot>,
        entries: &[(Slot, Entry<u32>)],
    ) {
        let Volatile::Candidate {
            votes_granted,
            reported,
            ..
        } = self.volatile
        else {
            return;
        };
        if !rules::is_support_term_current(self.out, term, self.durable.current_term)
            || !votes_granted.insert(from)
        {
            return;
        }
        reported.extend(entries.iter().filter(|(_, entry)| !entry.decided));
        self.learn(from, snapshot, entries);
        self.maybe_become_coordinator();
    }

    /// Handles a rejection, which carries the sender's term.
    pub(super) fn on_reject(&mut self, from: NodeId, term: u32) {
        if term > self.durable.current_term {
            self.advance_term(term);
        } else if term == self.durable.current_term
            && let Volatile::Candidate { rejected_by, .. } = self.volatile
        {
            rejected_by.insert(from);
            self.report_election(TallyOutcome::Open);
        }
    }

    fn maybe_become_coordinator(&mut self) {
        let Volatile::Candidate {
            votes_granted,
            reported,
            ..
        } = self.volatile
        else {
            return;
        };
        if !rules::has_election_quorum(self.out, &self.config.settings, *votes_granted) {
            return self.report_election(TallyOutcome::Open);
        }
        let mut reported = std::mem::take(reported);
        self.report_election(TallyOutcome::Elected);
        reported.retain(|(slot, _)| !self.durable.log.is_decided(*slot));
        if rules::are_slots_free(self.out, &reported) {
            return self.become_coordinator(&[]);
        }
        self.become_coordinator(&reported);
        if reported.is_empty() {
            // After an override, the node recovers a slot in which nothing was reported.
            self.propose(self.durable.log.end(), LogCommand::NOOP);
        }
    }

    /// Becomes coordinator and proposes again every value that may have been committed.
    fn become_coordinator(&mut self, reported: &[(Slot, Entry<u32>)]) {
        let proposals = Vec::new();
        *self.volatile = Volatile::Coordinator { proposals };
        self.out.cancel_timer(Timer::Election);
        let term = self.durable.current_term;
        self.out.emit(ProtocolEvent::BecameLeader { term });
        self.send_heartbeat();
        let ends = reported.iter().map(|(slot, _)| slot + 1);
        let end = ends.max().unwrap_or(0).max(self.durable.log.end());
        for slot in self.durable.log.applied_end()..end {
            if self.durable.log.is_decided(slot) {
                continue;
            }
            let votes = reported
                .iter()
                .filter(|(entry_slot, _)| *entry_slot == slot);
            let latest = votes.max_by_key(|(_, entry)| entry.ballot);
            self.propose(
                slot,
                latest.map_or(LogCommand::NOOP, |(_, entry)| entry.log_command),
            );
        }
    }

    /// Asks which nodes claim to be coordinator. This is the unsafe replacement for an election.
    fn query_for_coordinator(&mut self) {
        let claims = NodeSet::EMPTY;
        *self.volatile = Volatile::FindingCoordinator { claims };
        let query = Message::CoordinatorQuery;
        self.out
            .broadcast(self.me, self.config.settings.nodes, &query);
        self.out.set_timer(
            Timer::CoordinatorQuery,
            self.config.settings.fixed_timeout(RETRANSMIT_PERCENT),
        );
    }

    pub(super) fn on_coordinator_query(&mut self, from: NodeId) {
        if let Volatile::Coordinator { .. } = self.volatile {
            let term = self.durable.current_term;
            self.out.send(from, Message::CoordinatorClaim { term });
        }
    }

    pub(super) fn on_coordinator_claim(&mut self, from: NodeId, term: u32) {
        self.durable.current_term = self.durable.current_term.max(term);
        if let Volatile::FindingCoordinator { claims } = self.volatile {
            claims.insert(from);
        }
    }

    /// Follows a node that claimed to be coordinator, or else takes over without a vote.
    pub(super) fn on_coordinator_query_timeout(&mut self) {
        let Volatile::FindingCoordinator { claims } = *self.volatile else {
            return;
        };
        // Like `max` in the source article's code, break the tie in favor of the first node.
        if let Some(first) = claims.iter().next() {
            return self.become_backup(Some(first));
        }
        self.begin_term();
        self.become_coordinator(&[]);
    }
}
