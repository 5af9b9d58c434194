//! The message and timer handlers of peer and leaderless voting.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Decree, RequestId, Response};

use super::ledger::{Entry, Known};
use super::{BallotlessVote, Heard, Message, Proposal, Timer};
use crate::{Note, Slot, Turn};

/// The number of retransmissions after which a proposal with opposing votes moves to a later slot.
const TRIES_CONTESTED: u8 = 3;

/// The maximum number of times that the retransmission timeout doubles.
const DOUBLINGS_MAX: u8 = 3;

impl Proposal {
    /// Returns whether the proposal has opposing votes and has waited long enough for the rest.
    fn is_contested(&self) -> bool {
        self.tries >= TRIES_CONTESTED && !self.no.is_empty()
    }
}

impl Turn<'_, BallotlessVote> {
    pub(super) fn on_request(&mut self, id: RequestId, command: Command) {
        if self.durable.has_served(id) {
            return self.out.answer(id, Response::Done { value: None });
        }
        let request = Some(id);
        if self
            .volatile
            .proposals
            .iter()
            .any(|mine| mine.decree.request == request)
        {
            return; // a retry of a pending request
        }
        self.propose(Decree { request, command });
    }

    /// Votes for `decree` in the next free slot and broadcasts the proposal.
    fn propose(&mut self, decree: Decree) {
        let slot = self.durable.end();
        if !self.durable.is_open(slot) {
            return;
        }
        self.vote(slot, decree);
        self.volatile.proposals.push(Proposal {
            slot,
            decree,
            yes: NodeSet::EMPTY.with(self.me),
            no: NodeSet::EMPTY,
            tries: 0,
        });
        let propose = Message::Propose { slot, decree };
        self.out.broadcast(self.me, self.config.0.nodes, &propose);
        self.out.set_timer(Timer::Votes, self.config.0.after(100));
        self.count(self.me, slot, decree);
        self.decide_mine(slot, self.config.0.need());
    }

    /// Persists a vote. This must precede any message that reports it.
    fn vote(&mut self, slot: Slot, decree: Decree) {
        debug_assert!(
            self.durable.get(slot).is_none(),
            "a node votes at most once per slot"
        );
        self.write(slot, decree);
    }

    fn write(&mut self, slot: Slot, decree: Decree) {
        self.durable.put(slot, decree);
        self.out.persist();
        self.out.note(Note::Holds { slot, decree });
    }

    pub(super) fn on_propose(&mut self, from: NodeId, slot: Slot, decree: Decree) {
        if slot < self.durable.base() {
            return self.out.send(from, Message::Closed { slot });
        }
        if let Some(&Entry { decree, .. }) = self.durable.get(slot) {
            // Votes never change. Repeating this one covers a lost confirmation.
            return self.out.send(from, Message::Confirm { slot, decree });
        }
        if !self.durable.is_open(slot) {
            return self.compare_with(from); // the slot is beyond this node's window
        }
        self.vote(slot, decree);
        let confirm = Message::Confirm { slot, decree };
        if self.config.among_peers() {
            self.out.broadcast(self.me, self.config.0.nodes, &confirm);
            self.count(from, slot, decree);
            self.count(self.me, slot, decree);
        } else {
            self.out.send(from, confirm);
        }
    }

    pub(super) fn on_confirm(&mut self, from: NodeId, slot: Slot, decree: Decree) {
        match self
            .volatile
            .proposals
            .iter_mut()
            .find(|mine| mine.slot == slot)
        {
            Some(mine) if mine.decree == decree => {
                mine.yes.insert(from);
            }
            Some(_) => self.against(from, slot),
            None => {}
        }
        self.count(from, slot, decree);
        self.decide_mine(slot, self.config.0.need());
    }

    /// In peer mode, counts a vote and decides the slot once the value has a quorum.
    fn count(&mut self, by: NodeId, slot: Slot, decree: Decree) {
        if !self.config.among_peers() || !self.durable.is_open(slot) {
            return;
        }
        let tallies = &mut self.volatile.heard;
        let known = |heard: &Heard| (heard.slot, heard.decree) == (slot, decree);
        let at = tallies.iter().position(known).unwrap_or_else(|| {
            tallies.push(Heard {
                slot,
                decree,
                by: NodeSet::EMPTY,
            });
            tallies.len() - 1
        });
        tallies[at].by.insert(by);
        if tallies[at].by.len() >= self.config.0.need() {
            self.execute(slot, decree);
        }
    }

    /// Decides this node's proposal for `slot` if it has at least `need` votes.
    fn decide_mine(&mut self, slot: Slot, need: u8) {
        let mut proposals = self.volatile.proposals.iter();
        let enough = |mine: &&Proposal| mine.slot == slot && mine.yes.len() >= need;
        let Some(&Proposal { decree, .. }) = proposals.find(enough) else {
            return;
        };
        self.execute(slot, decree);
        if !self.config.among_peers() {
            let decided = Message::Decided { slot, decree };
            self.out.broadcast(self.me, self.config.0.nodes, &decided);
        }
    }

    /// Records and applies a decision.
    pub(super) fn execute(&mut self, slot: Slot, decree: Decree) {
        if self.durable.is_decided(slot) {
            return;
        }
        let voted = self.durable.get(slot);
        if voted.is_none_or(|entry| entry.decree != decree) {
            self.write(slot, decree);
        }
        self.durable.decide(slot);
        self.out.persist();
        self.out.note(Note::Decided { slot, decree });
        let base = self.durable.base();
        self.volatile
            .heard
            .retain(|heard| heard.slot != slot && heard.slot >= base);
        self.settle_mine(slot, decree);
        self.compare_later();
    }

    /// Resolves this node's proposal for a decided slot: responds to the client if it won, and
    /// otherwise schedules a new attempt.
    fn settle_mine(&mut self, slot: Slot, decree: Decree) {
        let Some(at) = self
            .volatile
            .proposals
            .iter()
            .position(|mine| mine.slot == slot)
        else {
            return;
        };
        if self.volatile.proposals[at].decree != decree {
            return self.give_up(slot);
        }
        self.volatile.proposals.remove(at);
        if let Some(id) = decree.request {
            self.out.answer(id, Response::Done { value: None });
        }
        self.rest_if_done();
    }

    fn rest_if_done(&mut self) {
        if self.volatile.proposals.is_empty() {
            self.out.cancel_timer(Timer::Votes);
        }
    }

    /// Counts a vote against this node's proposal, and abandons the slot when a quorum first
    /// becomes impossible.
    fn against(&mut self, from: NodeId, slot: Slot) {
        let (n, need) = (self.config.0.nodes, self.config.0.need());
        let mine = self
            .volatile
            .proposals
            .iter_mut()
            .find(|mine| mine.slot == slot);
        if mine.is_some_and(|mine| mine.no.insert(from) && n - mine.no.len() + 1 == need) {
            self.give_up(slot);
        }
    }

    /// Abandons a slot and schedules a new attempt after a random delay.
    fn give_up(&mut self, slot: Slot) {
        self.out.note(Note::GaveUp { slot });
        self.propose_again_soon();
    }

    fn propose_again_soon(&mut self) {
        let wait = self.config.0.between(10, 100);
        self.out.set_timer(Timer::Again, wait);
    }

    /// Proposes in new slots the values that lost their slot or were contested for too long.
    pub(super) fn on_again(&mut self) {
        let (n, need) = (self.config.0.nodes, self.config.0.need());
        let lost = |mine: &Proposal| {
            let held = self.durable.get(mine.slot);
            let other = held.is_none_or(|entry| entry.decree != mine.decree);
            n - mine.no.len() < need
                || self.durable.is_decided(mine.slot) && other
                || mine.is_contested()
        };
        let proposals = std::mem::take(&mut self.volatile.proposals);
        let (gone, kept) = proposals.into_iter().partition::<Vec<_>, _>(lost);
        self.volatile.proposals = kept;
        for proposal in gone {
            match proposal.decree.request {
                Some(id) if self.durable.has_served(id) => {
                    self.out.answer(id, Response::Done { value: None });
                }
                _ => self.propose(proposal.decree),
            }
        }
        self.rest_if_done();
    }

    /// Resends proposals to the nodes that have not voted, with exponential backoff.
    pub(super) fn on_votes_late(&mut self) {
        let all = NodeSet::all(self.config.0.nodes);
        for mine in &mut self.volatile.proposals {
            mine.tries = mine.tries.saturating_add(1);
            let (slot, decree) = (mine.slot, mine.decree);
            for to in all.difference(mine.yes).difference(mine.no).iter() {
                self.out.send(to, Message::Propose { slot, decree });
            }
        }
        let late = self.volatile.proposals.clone();
        for mine in &late {
            let replies = mine.yes.union(mine.no).len();
            self.decide_mine(mine.slot, self.config.0.need_when_late(replies));
        }
        if late.iter().any(Proposal::is_contested) {
            self.propose_again_soon();
        }
        if let Some(tries) = self.volatile.proposals.iter().map(|mine| mine.tries).min() {
            let wait = self.config.0.after(100 << tries.min(DOUBLINGS_MAX));
            self.out.set_timer(Timer::Votes, wait);
        }
    }

    /// Handles a reply that the slot is compacted. It counts as an opposing vote, and shows that
    /// this node is lagging.
    pub(super) fn on_closed(&mut self, from: NodeId, slot: Slot) {
        self.against(from, slot);
        self.compare_with(from);
    }

    /// Schedules anti-entropy after this node learns something new. Each node keeps its successor
    /// up to date, so decisions travel around the ring despite crashes, partitions and lost
    /// messages.
    pub(super) fn compare_later(&mut self) {
        if self.volatile.same_as_next && self.config.0.nodes > 1 {
            self.volatile.same_as_next = false;
            self.volatile.compared_with = self.me;
            self.wait_to_compare();
        }
    }

    fn wait_to_compare(&mut self) {
        let wait = self.config.0.between(300, 400);
        self.out.set_timer(Timer::Compare, wait);
    }

    fn compare_with(&mut self, other: NodeId) {
        let known = Box::new(self.durable.known());
        self.out.send(other, Message::Compare(known));
    }

    /// Synchronizes with the successor. Until that succeeds, each attempt also contacts one other
    /// node in rotation.
    pub(super) fn on_compare_due(&mut self) {
        let next = self.after(self.me);
        self.compare_with(next);
        let last = self.volatile.compared_with;
        let mut other = self.after(last);
        if other == self.me {
            other = next;
        } else if other != next {
            self.compare_with(other);
        }
        self.volatile.compared_with = other;
        self.wait_to_compare();
    }

    fn after(&self, node: NodeId) -> NodeId {
        NodeId((node.0 + 1) % self.config.0.nodes)
    }

    pub(super) fn on_compare(&mut self, from: NodeId, known: &Known) {
        self.learn(known);
        let known = Box::new(self.durable.known());
        self.out.send(from, Message::Known(known));
    }

    pub(super) fn on_known(&mut self, from: NodeId, known: &Known) {
        self.learn(known);
        if from == self.after(self.me) && *known == self.durable.known() {
            self.volatile.same_as_next = true;
            self.out.cancel_timer(Timer::Compare);
        }
    }

    fn learn(&mut self, known: &Known) {
        if self.durable.adopt(known) {
            let below = self.durable.base();
            self.out.persist();
            self.out.note(Note::Settled { below });
            self.volatile.heard.retain(|heard| heard.slot >= below);
            if self.volatile.proposals.iter().any(|mine| mine.slot < below) {
                self.propose_again_soon();
            }
            self.compare_later();
        }
        for &(slot, decree) in &known.decided {
            self.execute(slot, decree);
        }
    }
}
