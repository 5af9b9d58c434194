//! Phase 1 of Multi-Paxos, which also serves as leader election.

use std::collections::BTreeMap;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::Decree;

use super::{Message, MultiPaxos, Timer, Turn, Volatile};
use crate::common::slots::{Entry, Snapshot};
use crate::paxos::{Ballot, SILENCE_MAX, later};
use crate::{Note, Slot, Wait};

impl Turn<'_, MultiPaxos> {
    pub(super) fn on_silence(&mut self) {
        if !matches!(self.volatile, Volatile::Leader { .. }) {
            self.prepare();
        }
    }

    /// Phase 1a: becomes a candidate with a ballot above all ballots seen so far.
    pub(super) fn prepare(&mut self) {
        let ballot = Ballot {
            round: self.durable.round + 1,
            node: self.me,
        };
        let promised = self.promise(ballot);
        assert!(promised, "a new ballot exceeds every promised ballot");
        let from = self.durable.log.applied();
        let known = self.durable.log.from(from);
        let told = known.map(|(slot, entry)| (slot, (entry.ballot, entry.decree)));
        *self.volatile = Volatile::Candidate {
            ballot,
            yes: NodeSet::EMPTY.with(self.me),
            no: NodeSet::EMPTY,
            told: told.collect(),
        };
        self.out.cancel_timer(Timer::Heartbeat);
        self.out.cancel_timer(Timer::Again);
        let message = Message::Prepare { ballot, from };
        self.out.broadcast(self.me, self.config.0.nodes(), &message);
        self.wait_for_leader();
        self.lead_if_promised();
    }

    /// Phase 1b: replies with a promise, unless a higher ballot has been promised.
    pub(super) fn on_prepare(&mut self, from: NodeId, ballot: Ballot, slot: Slot) {
        let known = self.durable.promised;
        if !self.promise(ballot) {
            return self.reject(from, ballot);
        }
        let had_plans = !matches!(self.volatile, Volatile::Follower { .. });
        if ballot > known {
            // The new promise deposes any leader with a lower ballot.
            self.follow_nobody();
        }
        let log = &self.durable.log;
        let message = Message::Promise {
            ballot,
            snapshot: log.snapshot_for(slot),
            entries: log.from(slot).collect(),
        };
        self.out.send(from, message);
        if ballot > known && had_plans && !self.config.0.back_off {
            self.prepare();
        }
    }

    /// Merges an acceptor's entries, keeping the value with the highest ballot in each slot.
    pub(super) fn on_promise(
        &mut self,
        from: NodeId,
        in_ballot: Ballot,
        snapshot: Option<&Snapshot>,
        entries: &[(Slot, Entry<Ballot>)],
    ) {
        let Volatile::Candidate {
            ballot, yes, told, ..
        } = &mut *self.volatile
        else {
            return;
        };
        if *ballot != in_ballot || !yes.insert(from) {
            return;
        }
        for &(slot, entry) in entries {
            let known = told.get(&slot).copied();
            let best = later(known, Some((entry.ballot, entry.decree)));
            told.extend(best.map(|best| (slot, best)));
        }
        self.learn(snapshot, entries);
        self.lead_if_promised();
    }

    fn lead_if_promised(&mut self) {
        let Volatile::Candidate {
            ballot, yes, told, ..
        } = &mut *self.volatile
        else {
            return;
        };
        if !self.config.0.promised(*yes) {
            return;
        }
        let (ballot, mut told) = (*ballot, std::mem::take(told));
        if self.config.0.broken.ignore_learnt {
            told.clear();
        }
        let applied = self.durable.log.applied();
        *self.volatile = Volatile::Leader {
            ballot,
            next: applied,
            proposals: BTreeMap::new(),
        };
        self.out.cancel_timer(Timer::Silence);
        let term = ballot.round;
        self.out.note(Note::Leads { term });
        self.on_heartbeat_due();
        // Propose again every value that may have been chosen, and fill gaps with no-ops.
        let end = told.keys().next_back().map_or(applied, |last| last + 1);
        for slot in applied..end {
            let log = &self.durable.log;
            assert!(
                log.is_open(slot) || log.is_decided(slot),
                "reported entries lie within the window once their senders' decisions are learned"
            );
            let decree = told.get(&slot).map_or(Decree::GAP, |&(_, decree)| decree);
            self.propose(slot, decree);
        }
    }

    /// Promises `ballot` durably. Returns `false` if a higher ballot has been promised.
    pub(super) fn promise(&mut self, ballot: Ballot) -> bool {
        debug_assert!(ballot > Ballot::NONE, "ballot rounds start at 1");
        self.durable.round = self.durable.round.max(ballot.round);
        if ballot < self.durable.promised {
            return false;
        }
        if ballot > self.durable.promised {
            self.durable.promised = ballot;
            self.out.persist();
        }
        debug_assert_eq!(self.durable.promised, ballot);
        true
    }

    pub(super) fn reject(&mut self, to: NodeId, ballot: Ballot) {
        let promised = self.durable.promised;
        debug_assert!(promised > ballot, "a rejection requires a higher promise");
        self.out.send(to, Message::Rejected { ballot, promised });
    }

    /// Handles a rejection. A leader abandons its ballot immediately, and a candidate does so once
    /// it can no longer reach a quorum.
    pub(super) fn on_rejected(&mut self, from: NodeId, in_ballot: Ballot, promised: Ballot) {
        self.durable.round = self.durable.round.max(promised.round);
        let lost = match &mut *self.volatile {
            Volatile::Candidate { ballot, no, .. } if *ballot == in_ballot => {
                no.insert(from);
                let rest = NodeSet::all(self.config.0.nodes()).difference(*no);
                !self.config.0.promised(rest)
            }
            Volatile::Leader { ballot, .. } => *ballot == in_ballot,
            _ => false,
        };
        if !lost {
            return;
        }
        if self.config.0.back_off {
            self.follow_nobody();
        } else {
            self.prepare();
        }
    }

    /// Follows the sender of a leader's message. If a higher ballot has been promised, sends a
    /// rejection instead and returns `false`.
    pub(super) fn follow(&mut self, leader: NodeId, ballot: Ballot) -> bool {
        if !self.promise(ballot) {
            self.reject(leader, ballot);
            return false;
        }
        debug_assert_ne!(leader, self.me, "a node does not follow itself");
        let leader = Some(leader);
        if *self.volatile != (Volatile::Follower { leader }) {
            self.follow_nobody();
            *self.volatile = Volatile::Follower { leader };
        } else {
            self.wait_for_leader();
        }
        true
    }

    fn follow_nobody(&mut self) {
        *self.volatile = Volatile::Follower { leader: None };
        self.out.cancel_timer(Timer::Heartbeat);
        self.out.cancel_timer(Timer::Again);
        self.wait_for_leader();
    }

    /// Restarts the election timer. With backoff, the timeout is randomized to avoid simultaneous
    /// candidates.
    pub(super) fn wait_for_leader(&mut self) {
        let config = &self.config.0;
        let shortest = config.percent(250);
        let wait = if config.back_off {
            Wait::Between(shortest, config.percent(SILENCE_MAX))
        } else {
            Wait::Exactly(shortest)
        };
        self.out.set_timer(Timer::Silence, wait);
    }
}
