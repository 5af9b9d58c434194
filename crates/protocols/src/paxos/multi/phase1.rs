//! Phase 1 of Multi-Paxos, which also serves as leader election.

use std::collections::BTreeMap;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::LogCommand;
use quorate_protocol_api::tally::TallyOutcome;
use quorate_protocol_api::{ProtocolEvent, Slot, TimerDuration};

use super::{Message, MultiPaxos, StepContext, Timer, Volatile};
use crate::common::slots::{Entry, Snapshot};
use crate::paxos::{Ballot, MAX_ELECTION_PERCENT, MIN_ELECTION_PERCENT, highest_accepted, rules};

impl StepContext<'_, MultiPaxos> {
    pub(super) fn on_election_timeout(&mut self) {
        if !matches!(self.volatile, Volatile::Leader { .. }) {
            self.prepare();
        }
    }

    /// Phase 1a: becomes a candidate with a ballot above all ballots seen so far.
    pub(super) fn prepare(&mut self) {
        let ballot = Ballot {
            round: self.durable.max_round + 1,
            node: self.me,
        };
        assert!(
            ballot > self.durable.promised,
            "a new ballot exceeds every promised ballot"
        );
        self.promise(ballot);
        let from_slot = self.durable.log.applied_end();
        let entries = self.durable.log.entries_from(from_slot);
        let reported = entries.map(|(slot, entry)| (slot, (entry.ballot, entry.log_command)));
        self.out.abandon_tallies();
        *self.volatile = Volatile::Candidate {
            ballot,
            promised_by: NodeSet::EMPTY.with(self.me),
            rejected_by: NodeSet::EMPTY,
            highest_accepted: reported.collect(),
        };
        self.out.cancel_timer(Timer::Heartbeat);
        self.out.cancel_timer(Timer::Retransmit);
        let message = Message::Prepare { ballot, from_slot };
        self.out
            .broadcast(self.me, self.config.settings.nodes(), &message);
        self.reset_election_timer();
        self.maybe_become_leader();
    }

    /// Phase 1b: replies with a promise, unless a higher ballot has been promised.
    pub(super) fn on_prepare(&mut self, from: NodeId, ballot: Ballot, from_slot: Slot) {
        if !rules::may_promise(self.out, ballot, self.durable.promised) {
            return self.reject(from, ballot);
        }
        let is_new_promise = ballot > self.durable.promised;
        // An override can answer a lower ballot. That is safe as long as the higher promise stays.
        self.promise(ballot.max(self.durable.promised));
        let was_proposer = !matches!(self.volatile, Volatile::Follower { .. });
        if is_new_promise {
            // The new promise deposes any leader with another ballot.
            self.become_follower();
        }
        let log = &self.durable.log;
        let message = Message::Promise {
            ballot,
            snapshot: log.snapshot_for(from_slot),
            entries: log.entries_from(from_slot).collect(),
        };
        self.out.send(from, message);
        if is_new_promise && was_proposer && !self.config.settings.back_off {
            self.prepare();
        }
    }

    /// Merges an acceptor's entries, keeping the value with the highest ballot in each slot.
    pub(super) fn on_promise(
        &mut self,
        from: NodeId,
        reply_ballot: Ballot,
        snapshot: Option<&Snapshot>,
        entries: &[(Slot, Entry<Ballot>)],
    ) {
        let Volatile::Candidate {
            ballot,
            promised_by,
            highest_accepted: reported,
            ..
        } = &mut *self.volatile
        else {
            return;
        };
        if !rules::is_promise_current(self.out, reply_ballot, *ballot) || !promised_by.insert(from)
        {
            return;
        }
        for &(slot, entry) in entries {
            let current = reported.get(&slot).copied();
            let value = (entry.ballot, entry.log_command);
            if entry.decided {
                // The decision is learned below. Its slot only marks how far gaps must be filled.
                reported
                    .extend(highest_accepted(current, Some(value)).map(|highest| (slot, highest)));
            } else if rules::replaces_highest(self.out, value, current) {
                reported.insert(slot, value);
            }
        }
        self.learn(from, snapshot, entries);
        self.maybe_become_leader();
    }

    fn maybe_become_leader(&mut self) {
        let Volatile::Candidate {
            ballot,
            promised_by,
            highest_accepted,
            ..
        } = &mut *self.volatile
        else {
            return;
        };
        if !rules::has_promise_quorum(self.out, &self.config.settings, *promised_by) {
            return self.report_promises(TallyOutcome::Open);
        }
        let ballot = *ballot;
        let reported = std::mem::take(highest_accepted);
        self.report_promises(TallyOutcome::Elected);
        let applied = self.durable.log.applied_end();
        *self.volatile = Volatile::Leader {
            ballot,
            next_slot: applied,
            proposals: BTreeMap::new(),
        };
        self.out.cancel_timer(Timer::Election);
        let term = ballot.round;
        self.out.emit(ProtocolEvent::BecameLeader { term });
        self.send_heartbeat();
        if rules::are_slots_free(self.out, &self.config.settings, reported.range(applied..)) {
            return;
        }
        // Propose again every value that may have been chosen, and fill gaps with no-ops.
        let last_reported = reported.range(applied..).next_back();
        for slot in applied..=last_reported.map_or(applied, |(slot, _)| *slot) {
            let log = &self.durable.log;
            assert!(
                log.is_open(slot) || log.is_decided(slot),
                "reported entries lie within the window once their senders' decisions are learned"
            );
            let log_command = reported
                .get(&slot)
                .map_or(LogCommand::NOOP, |&(_, log_command)| log_command);
            self.propose(slot, log_command);
        }
    }

    /// Reports the promises of a candidate.
    fn report_promises(&mut self, outcome: TallyOutcome) {
        if let Volatile::Candidate {
            ballot,
            promised_by,
            rejected_by,
            ..
        } = *self.volatile
        {
            let config = &self.config.settings;
            let votes = (promised_by, rejected_by);
            self.out
                .report_tally(|| config.promise_tally(ballot, None, votes, outcome));
        }
    }

    /// Promises `ballot` durably.
    fn promise(&mut self, ballot: Ballot) {
        debug_assert!(ballot > Ballot::NONE, "ballot rounds start at 1");
        self.durable.max_round = self.durable.max_round.max(ballot.round);
        self.durable.promised = ballot;
    }

    pub(super) fn reject(&mut self, to: NodeId, ballot: Ballot) {
        let promised = self.durable.promised;
        self.out.send(to, Message::Rejected { ballot, promised });
    }

    /// Handles a rejection. A leader abandons its ballot immediately, and a candidate does so once
    /// it can no longer reach a quorum.
    pub(super) fn on_rejected(&mut self, from: NodeId, reply_ballot: Ballot, promised: Ballot) {
        self.durable.max_round = self.durable.max_round.max(promised.round);
        let is_preempted = match &mut *self.volatile {
            Volatile::Candidate {
                ballot,
                rejected_by,
                ..
            } if *ballot == reply_ballot => {
                rejected_by.insert(from);
                let remaining = NodeSet::all(self.config.settings.nodes()).difference(*rejected_by);
                !self.config.settings.is_phase1_quorum(remaining)
            }
            Volatile::Leader { ballot, .. } => *ballot == reply_ballot,
            _ => false,
        };
        self.report_promises(TallyOutcome::Rejected.when(is_preempted));
        if !is_preempted {
            return;
        }
        if self.config.settings.back_off {
            self.become_follower();
        } else {
            self.prepare();
        }
    }

    /// Promises a leader's ballot and becomes its follower.
    pub(super) fn follow(&mut self, leader: NodeId, ballot: Ballot) {
        self.promise(ballot);
        debug_assert_ne!(leader, self.me, "a node does not follow itself");
        let leader = Some(leader);
        if *self.volatile != (Volatile::Follower { leader }) {
            self.become_follower();
            *self.volatile = Volatile::Follower { leader };
        } else {
            self.reset_election_timer();
        }
    }

    fn become_follower(&mut self) {
        self.out.abandon_tallies();
        *self.volatile = Volatile::Follower { leader: None };
        self.out.cancel_timer(Timer::Heartbeat);
        self.out.cancel_timer(Timer::Retransmit);
        self.reset_election_timer();
    }

    /// Restarts the election timer. With backoff, the timeout is randomized to avoid simultaneous
    /// candidates.
    pub(super) fn reset_election_timer(&mut self) {
        let config = &self.config.settings;
        let shortest = config.scaled_timeout(MIN_ELECTION_PERCENT);
        let timeout = if config.back_off {
            TimerDuration::Uniform(shortest, config.scaled_timeout(MAX_ELECTION_PERCENT))
        } else {
            TimerDuration::Exactly(shortest)
        };
        self.out.set_timer(Timer::Election, timeout);
    }
}
