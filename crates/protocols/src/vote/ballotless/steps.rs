//! The handlers of peer and leaderless mode.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Decree, RequestId, Response};

use super::ledger::{Entry, Known};
use super::{BallotlessVote, Heard, Message, Proposal, Timer};
use crate::{Note, Slot, Turn};

/// After so many tries a contested proposal is made again in a later slot as well.
const TRIES_CONTESTED: u8 = 3;

/// Waits double with each try, up to this many times.
const DOUBLINGS_MAX: u8 = 3;

impl Proposal {
    /// Others have voted for something else, and the rest have had time.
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
        let mut mine = self.volatile.proposals.iter();
        if mine.any(|mine| mine.decree.request == request) {
            return; // under way; it will be answered when it is decided
        }
        self.propose(Decree { request, command });
    }

    /// Takes the next free slot, votes for itself and asks the others.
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

    /// Writes a vote to disk. Nothing is said of it before.
    fn vote(&mut self, slot: Slot, decree: Decree) {
        debug_assert!(
            self.durable.get(slot).is_none(),
            "one vote a slot, for good"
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
            // Whatever was voted for stays; saying it again covers a lost confirmation.
            return self.out.send(from, Message::Confirm { slot, decree });
        }
        if !self.durable.is_open(slot) {
            return self.compare_with(from); // too far behind to vote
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
        let mut mine = self.volatile.proposals.iter_mut();
        match mine.find(|mine| mine.slot == slot) {
            Some(mine) if mine.decree == decree => {
                mine.yes.insert(from);
            }
            Some(_) => self.against(from, slot),
            None => {}
        }
        self.count(from, slot, decree);
        self.decide_mine(slot, self.config.0.need());
    }

    /// Peer mode: every node keeps count of every slot, and executes what has a quorum.
    fn count(&mut self, by: NodeId, slot: Slot, decree: Decree) {
        if !self.config.among_peers() || !self.durable.is_open(slot) {
            return;
        }
        let heard = &mut self.volatile.heard;
        let known = |heard: &Heard| (heard.slot, heard.decree) == (slot, decree);
        let at = heard.iter().position(known).unwrap_or_else(|| {
            let by = NodeSet::EMPTY;
            heard.push(Heard { slot, decree, by });
            heard.len() - 1
        });
        heard[at].by.insert(by);
        if heard[at].by.len() >= self.config.0.need() {
            self.execute(slot, decree);
        }
    }

    /// The proposer's own count: enough, and the slot is decided.
    fn decide_mine(&mut self, slot: Slot, need: u8) {
        let mut mine = self.volatile.proposals.iter();
        let enough = |mine: &&Proposal| mine.slot == slot && mine.yes.len() >= need;
        let Some(&Proposal { decree, .. }) = mine.find(enough) else {
            return;
        };
        self.execute(slot, decree);
        if !self.config.among_peers() {
            let decided = Message::Decided { slot, decree };
            self.out.broadcast(self.me, self.config.0.nodes, &decided);
        }
    }

    /// A quorum stands behind this value: it takes effect here.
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
        let heard = &mut self.volatile.heard;
        heard.retain(|heard| heard.slot != slot && heard.slot >= base);
        self.settle_mine(slot, decree);
        self.compare_later();
    }

    /// A slot was decided that this node proposed something for: its client is answered, or the
    /// proposal has to be made again.
    fn settle_mine(&mut self, slot: Slot, decree: Decree) {
        let mut mine = self.volatile.proposals.iter();
        let Some(at) = mine.position(|mine| mine.slot == slot) else {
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

    /// A node stands against this node's proposal. When a quorum has just gone out of reach, the
    /// slot is left.
    fn against(&mut self, from: NodeId, slot: Slot) {
        let (n, need) = (self.config.0.nodes, self.config.0.need());
        let mut mine = self.volatile.proposals.iter_mut();
        let mine = mine.find(|mine| mine.slot == slot);
        if mine.is_some_and(|mine| mine.no.insert(from) && n - mine.no.len() + 1 == need) {
            self.give_up(slot);
        }
    }

    /// Leaves a slot; a little later, by chance, the request is proposed again.
    fn give_up(&mut self, slot: Slot) {
        self.out.note(Note::GaveUp { slot });
        self.propose_again_soon();
    }

    fn propose_again_soon(&mut self) {
        let wait = self.config.0.between(10, 100);
        self.out.set_timer(Timer::Again, wait);
    }

    /// Proposes again, in new slots, what lost its slot or has been contested for too long.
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

    /// Asks again whoever has said nothing yet.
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

    /// Somebody has settled this slot long ago: it is as if that node had voted for something
    /// else, and this node has missed something.
    pub(super) fn on_closed(&mut self, from: NodeId, slot: Slot) {
        self.against(from, slot);
        self.compare_with(from);
    }

    /// This node knows something new. Each node sees to it that the next one knows it, too: so what one
    /// knows goes round, whoever was down, cut off or missed a message.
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

    /// While the next node does not answer, the others are told in turn.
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
            let mut mine = self.volatile.proposals.iter();
            if mine.any(|mine| mine.slot < below) {
                self.propose_again_soon();
            }
            self.compare_later();
        }
        for &(slot, decree) in &known.decided {
            self.execute(slot, decree);
        }
    }
}
