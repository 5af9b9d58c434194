//! Phase 2 of Multi-Paxos: proposing and accepting values, learning decisions and catching up.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Decree, RequestId, Response};

use super::{Message, MultiPaxos, Proposal, Timer, Turn, Volatile};
use crate::common::slots::{Entry, KEPT, Snapshot};
use crate::paxos::Ballot;
use crate::{Note, Slot, Wait};

impl Turn<'_, MultiPaxos> {
    pub(super) fn on_request(&mut self, id: RequestId, command: Command) {
        let store = self.durable.log.store();
        if let Some(response) = store.answered(id) {
            return self.out.answer(id, response);
        }
        if store.is_past(id) {
            return; // the client has moved on to a later request
        }
        match self.volatile {
            Volatile::Leader {
                next, proposals, ..
            } => {
                let request = Some(id);
                // A retry of a pending request is answered when the original is applied.
                if proposals
                    .values()
                    .all(|open| open.decree.request != request)
                {
                    let slot = *next;
                    self.propose(slot, Decree { request, command });
                }
            }
            Volatile::Follower {
                leader: Some(leader),
            } => self.out.answer(id, Response::Redirect(*leader)),
            _ => self.out.answer(id, Response::Busy),
        }
    }

    /// Phase 2a. The caller must ensure that phase 1 permits `decree` in this slot.
    pub(super) fn propose(&mut self, slot: Slot, decree: Decree) {
        let Volatile::Leader {
            ballot,
            next,
            proposals,
        } = &mut *self.volatile
        else {
            unreachable!("only a leader proposes")
        };
        let (ballot, log) = (*ballot, &self.durable.log);
        if log.is_decided(slot) {
            *next = (*next).max(slot + 1);
            return;
        }
        if !log.is_open(slot) {
            return; // the window is full; the client will retry
        }
        let yes = NodeSet::EMPTY;
        let before = proposals.insert(slot, Proposal { decree, yes });
        debug_assert_eq!(before, None, "at most one proposal per slot and ballot");
        *next = slot + 1;
        while log.is_decided(*next) {
            *next += 1;
        }
        self.accept(ballot, slot, decree);
        let message = Message::Accept {
            ballot,
            slot,
            decree,
        };
        self.out.broadcast(self.me, self.config.0.nodes(), &message);
        let patience = Wait::Exactly(self.config.0.patience);
        self.out.set_timer(Timer::Again, patience);
        self.on_accepted(self.me, ballot, slot);
    }

    /// Persists an accepted value. This must precede any message that reports it.
    fn accept(&mut self, ballot: Ballot, slot: Slot, decree: Decree) {
        assert_eq!(
            ballot, self.durable.promised,
            "the accepted ballot must be promised first"
        );
        let entry = Entry {
            ballot,
            decree,
            decided: false,
        };
        self.durable.log.put(slot, entry);
        self.out.persist();
        self.out.note(Note::Holds { slot, decree });
    }

    /// Phase 2b: accepts the value, unless a higher ballot has been promised.
    pub(super) fn on_accept(&mut self, from: NodeId, ballot: Ballot, slot: Slot, decree: Decree) {
        if !self.follow(from, ballot) {
            return;
        }
        let log = &self.durable.log;
        if log.is_open(slot) {
            self.accept(ballot, slot, decree);
        } else if !log.is_decided(slot) {
            // The slot is beyond this node's window, so it must catch up first.
            let from_slot = log.applied();
            return self.out.send(from, Message::CatchUp { from: from_slot });
        }
        self.out.send(from, Message::Accepted { ballot, slot });
    }

    /// Counts an acceptance, and announces the value as chosen once there is a quorum.
    pub(super) fn on_accepted(&mut self, from: NodeId, in_ballot: Ballot, slot: Slot) {
        let Volatile::Leader {
            ballot, proposals, ..
        } = &mut *self.volatile
        else {
            return;
        };
        let ballot = *ballot;
        let Some(open) = proposals.get_mut(&slot).filter(|_| ballot == in_ballot) else {
            return;
        };
        open.yes.insert(from);
        if !self.config.0.accepted(open.yes) {
            return;
        }
        proposals.remove(&slot);
        if proposals.is_empty() {
            self.out.cancel_timer(Timer::Again);
        }
        self.decide(slot);
        let message = Message::Chosen { ballot, slot };
        self.out.broadcast(self.me, self.config.0.nodes(), &message);
        self.apply();
    }

    fn decide(&mut self, slot: Slot) {
        if self.durable.log.is_decided(slot) {
            return;
        }
        self.durable.log.decide(slot);
        self.out.persist();
        let entry = self.durable.log.get(slot);
        let decree = entry.expect("a decided slot has an entry").decree;
        self.out.note(Note::Decided { slot, decree });
        debug_assert!(self.durable.log.is_decided(slot));
    }

    /// Applies decided slots in order. Only the leader responds to clients.
    fn apply(&mut self) {
        let answers = matches!(self.volatile, Volatile::Leader { .. });
        let out = &mut *self.out;
        self.durable.log.apply_in_order(KEPT, |decree, response| {
            if let (true, Some(id), Some(response)) = (answers, decree.request, response) {
                out.answer(id, response);
            }
        });
    }

    pub(super) fn on_acceptances_late(&mut self) {
        let Volatile::Leader {
            ballot, proposals, ..
        } = &mut *self.volatile
        else {
            return;
        };
        // Drop proposals for slots that were decided by catching up.
        proposals.retain(|slot, _| !self.durable.log.is_decided(*slot));
        if proposals.is_empty() {
            return;
        }
        for (&slot, open) in proposals.iter() {
            let message = Message::Accept {
                ballot: *ballot,
                slot,
                decree: open.decree,
            };
            let silent = NodeSet::all(self.config.0.nodes()).difference(open.yes);
            for to in silent.without(self.me).iter() {
                self.out.send(to, message.clone());
            }
        }
        let patience = Wait::Exactly(self.config.0.patience);
        self.out.set_timer(Timer::Again, patience);
    }

    pub(super) fn on_chosen(&mut self, from: NodeId, ballot: Ballot, slot: Slot) {
        if self.follow(from, ballot) {
            self.know_decided(from, ballot, slot, slot + 1);
        }
    }

    pub(super) fn on_heartbeat(&mut self, from: NodeId, ballot: Ballot, applied: Slot) {
        if self.follow(from, ballot) {
            self.know_decided(from, ballot, self.durable.log.applied(), applied);
        }
    }

    /// Handles the leader's announcement that slots `from..to` are decided. An entry accepted in
    /// the leader's ballot is the chosen value; any other slot has to be fetched.
    fn know_decided(&mut self, leader: NodeId, ballot: Ballot, from: Slot, to: Slot) {
        let mut missing = to > self.durable.log.end();
        for slot in from..to.min(self.durable.log.end()) {
            match self.durable.log.get(slot) {
                _ if self.durable.log.is_decided(slot) => {}
                Some(entry) if entry.ballot == ballot => self.decide(slot),
                _ => missing = true,
            }
        }
        self.apply();
        if missing {
            let from = self.durable.log.applied();
            self.out.send(leader, Message::CatchUp { from });
        }
    }

    pub(super) fn on_heartbeat_due(&mut self) {
        if let Volatile::Leader { ballot, .. } = *self.volatile {
            let applied = self.durable.log.applied();
            let beat = Message::Heartbeat { ballot, applied };
            self.out.broadcast(self.me, self.config.0.nodes(), &beat);
            let wait = Wait::Exactly(self.config.0.percent(60));
            self.out.set_timer(Timer::Heartbeat, wait);
        }
    }

    pub(super) fn on_catch_up(&mut self, from: NodeId, slot: Slot) {
        let log = &self.durable.log;
        let decided = log.from(slot).filter(|(_, entry)| entry.decided);
        let entries: Vec<_> = decided.collect();
        let snapshot = log.snapshot_for(slot);
        if snapshot.is_some() || !entries.is_empty() {
            self.out.send(from, Message::Decided { snapshot, entries });
        }
    }

    /// Stores decisions reported by another node. Decisions are valid regardless of the ballot.
    pub(super) fn learn(&mut self, snapshot: Option<&Snapshot>, entries: &[(Slot, Entry<Ballot>)]) {
        if snapshot.is_some_and(|snapshot| self.durable.log.adopt(snapshot)) {
            self.out.persist();
            let below = self.durable.log.base();
            self.out.note(Note::Settled { below });
        }
        for &(slot, entry) in entries.iter().filter(|(_, entry)| entry.decided) {
            if self.durable.log.is_open(slot) {
                let decree = entry.decree;
                self.durable.log.put(slot, entry);
                self.out.persist();
                self.out.note(Note::Holds { slot, decree });
                self.out.note(Note::Decided { slot, decree });
            }
        }
        self.apply();
    }
}
