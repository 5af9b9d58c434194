//! The normal case of coordinator voting: proposing, voting, committing and catching up.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Decree, RequestId, Response};

use super::{Message, PrimaryVote, Proposal, Timer, Volatile};
use crate::common::slots::{Entry, KEPT, Snapshot};
use crate::{Note, Slot, Turn};

impl Turn<'_, PrimaryVote> {
    pub(super) fn on_request(&mut self, id: RequestId, command: Command) {
        let store = self.durable.log.store();
        if store.answered(id).is_some() || store.is_past(id) {
            return self.out.answer(id, Response::Done { value: None });
        }
        match self.volatile {
            Volatile::Primary { .. } => {
                // A retry of a pending request is answered when the original is committed.
                let request = Some(id);
                let asked = |(_, entry): (Slot, Entry<u32>)| entry.decree.request == request;
                if !self.durable.log.from(0).any(asked) {
                    self.propose(self.durable.log.end(), Decree { request, command });
                }
            }
            Volatile::Backup {
                primary: Some(primary),
            } => self.out.answer(id, Response::Redirect(*primary)),
            _ => self.out.answer(id, Response::Busy),
        }
    }

    /// Casts the primary's own vote and broadcasts the proposal.
    pub(super) fn propose(&mut self, slot: Slot, decree: Decree) {
        let Volatile::Primary { proposals } = self.volatile else {
            unreachable!("only a primary proposes")
        };
        if !self.durable.log.is_open(slot) {
            return; // the window is full; the client will retry
        }
        let yes = NodeSet::EMPTY.with(self.me);
        proposals.push(Proposal { slot, yes });
        self.vote(slot, decree);
        let term = self.durable.term;
        let ask = Message::Ask { term, slot, decree };
        self.out.broadcast(self.me, self.config.0.nodes, &ask);
        self.out.set_timer(Timer::Votes, self.config.0.after(100));
        self.commit_if_enough(slot, self.config.0.need());
    }

    /// Persists a vote. This must precede any message that reports it.
    fn vote(&mut self, slot: Slot, decree: Decree) {
        let entry = Entry {
            ballot: self.durable.term,
            decree,
            decided: false,
        };
        self.durable.log.put(slot, entry);
        self.out.persist();
        self.out.note(Note::Holds { slot, decree });
    }

    pub(super) fn on_ask(&mut self, from: NodeId, term: u32, slot: Slot, decree: Decree) {
        if !self.follow(from, term) {
            return;
        }
        if self.durable.log.is_open(slot) {
            self.vote(slot, decree);
        } else if !self.durable.log.is_decided(slot) {
            return self.catch_up(from); // the slot is beyond this node's window
        }
        self.out.send(from, Message::Yes { term, slot });
    }

    pub(super) fn on_yes(&mut self, from: NodeId, term: u32, slot: Slot) {
        if term != self.durable.term {
            return;
        }
        if let Volatile::Primary { proposals } = self.volatile
            && let Some(proposal) = proposals.iter_mut().find(|open| open.slot == slot)
        {
            proposal.yes.insert(from);
            self.commit_if_enough(slot, self.config.0.need());
        }
    }

    fn commit_if_enough(&mut self, slot: Slot, need: u8) {
        let Volatile::Primary { proposals } = self.volatile else {
            return;
        };
        let enough = |open: &Proposal| open.slot == slot && open.yes.len() >= need;
        let Some(at) = proposals.iter().position(enough) else {
            return;
        };
        proposals.remove(at);
        if proposals.is_empty() {
            self.out.cancel_timer(Timer::Votes);
        }
        self.decide(slot);
        let term = self.durable.term;
        let commit = Message::Commit { term, slot };
        self.out.broadcast(self.me, self.config.0.nodes, &commit);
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
    }

    /// Applies decided slots in order. Only the primary responds to clients.
    fn apply(&mut self) {
        let answers = matches!(self.volatile, Volatile::Primary { .. });
        let out = &mut *self.out;
        self.durable.log.apply_in_order(KEPT, |decree, _| {
            if let (true, Some(id)) = (answers, decree.request) {
                out.answer(id, Response::Done { value: None });
            }
        });
    }

    /// Resends proposals to the nodes that have not voted.
    pub(super) fn on_votes_late(&mut self) {
        let Volatile::Primary { proposals } = self.volatile else {
            return;
        };
        // Drop proposals for slots that were decided by catching up.
        proposals.retain(|open| self.durable.log.is_open(open.slot));
        if proposals.is_empty() {
            return;
        }
        let (late, term) = (proposals.clone(), self.durable.term);
        for &Proposal { slot, yes } in &late {
            let entry = self.durable.log.get(slot);
            let decree = entry.expect("the primary votes before it proposes").decree;
            let silent = NodeSet::all(self.config.0.nodes).difference(yes);
            for to in silent.iter() {
                self.out.send(to, Message::Ask { term, slot, decree });
            }
        }
        self.out.set_timer(Timer::Votes, self.config.0.after(100));
        for Proposal { slot, yes } in late {
            self.commit_if_enough(slot, self.config.0.need_when_late(yes.len()));
        }
    }

    pub(super) fn on_commit(&mut self, from: NodeId, term: u32, slot: Slot) {
        if self.follow(from, term) {
            self.know_decided(from, slot, slot + 1);
        }
    }

    pub(super) fn on_heartbeat_due(&mut self) {
        let beat = Message::Heartbeat {
            term: self.durable.term,
            applied: self.durable.log.applied(),
        };
        self.out.broadcast(self.me, self.config.0.nodes, &beat);
        self.out
            .set_timer(Timer::Heartbeat, self.config.0.after(60));
    }

    pub(super) fn on_heartbeat(&mut self, from: NodeId, term: u32, applied: Slot) {
        if self.follow(from, term) {
            self.know_decided(from, self.durable.log.applied(), applied);
        }
    }

    /// Handles the primary's announcement that slots `from..to` are decided. A vote cast in the
    /// current term is for the decided value; any other slot has to be fetched.
    fn know_decided(&mut self, primary: NodeId, from: Slot, to: Slot) {
        let mut missing = to > self.durable.log.end();
        for slot in from..to.min(self.durable.log.end()) {
            match self.durable.log.get(slot) {
                _ if self.durable.log.is_decided(slot) => {}
                Some(entry) if entry.ballot == self.durable.term => self.decide(slot),
                _ => missing = true,
            }
        }
        self.apply();
        if missing {
            self.catch_up(primary);
        }
    }

    fn catch_up(&mut self, primary: NodeId) {
        let from = self.durable.log.applied();
        self.out.send(primary, Message::CatchUp { from });
    }

    pub(super) fn on_catch_up(&mut self, from: NodeId, slot: Slot) {
        let log = &self.durable.log;
        let entries = log.from(slot).filter(|(_, entry)| entry.decided);
        let (snapshot, entries) = (log.snapshot_for(slot), entries.collect::<Vec<_>>());
        if snapshot.is_some() || !entries.is_empty() {
            self.out.send(from, Message::Decided { snapshot, entries });
        }
    }

    /// Stores decisions reported by another node. Decisions are valid regardless of the term.
    pub(super) fn learn(&mut self, snapshot: Option<&Snapshot>, entries: &[(Slot, Entry<u32>)]) {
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
