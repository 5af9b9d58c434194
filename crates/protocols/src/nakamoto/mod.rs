//! A chain of blocks (Nakamoto, 2008).
//!
//! Nobody votes. Whoever solves a puzzle, which takes luck and work, adds a block to the longest chain
//! that it knows and sends it to all. Two may do so at once; then there are two chains, until one of them
//! is longer, which everybody takes. The blocks of the other one go, with the payments that stand only
//! there. So a payment is never safe for certain: each block on top makes it less likely to go.
//!
//! One setting makes the last node an attacker ([`attack`]); with another, nodes also vote, and what is
//! final stays ([`finality`]). Every block is the same work here, and a chain is sent as a whole.

pub mod attack;
pub mod block;
pub mod finality;
pub mod inspect;

use std::collections::BTreeMap;
use std::rc::Rc;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_core::say;

use crate::{Capabilities, Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use attack::{Attack, Secret};
pub use block::{Block, Payment};
pub use inspect::build;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Chain {
    pub nodes: u8,
    /// Nodes vote, and a payment counts as done when it is final.
    pub finality: bool,
    /// Who does not vote while nothing becomes final loses stake.
    pub leak: bool,
    /// Without that, so many blocks make a payment count as done: the one that it is in, and those on top.
    pub depth: u8,
    /// All nodes together find a block this often, on average.
    pub every: Micros,
    /// What the last node is up to.
    pub attack: Attack,
    /// Its part of all work, in percent. The others have as much as each other.
    pub share: u8,
    /// Nodes put payments into blocks whose coin is spent.
    pub unchecked: bool,
    /// Half of the votes are enough.
    pub half: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The end of the longest chain that it knows; of two as long, the one that came first.
    pub tip: Rc<Block>,
    /// Payments are done up to this height.
    pub done: Slot,
    /// The height of the last checkpoint that it voted for.
    pub voted: Slot,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// Payments that it has heard of, the newest last. They stay when they are in a block, for that
    /// block may go.
    pub heard: Vec<Payment>,
    /// Requests whose clients it will tell.
    pub asked: Vec<RequestId>,
    /// The last checkpoint that each node voted for, as far as it has heard.
    pub votes: BTreeMap<NodeId, Rc<Block>>,
    /// Who was seen to break a rule of voting, and has lost its stake.
    pub guilty: NodeSet,
    /// What an attacker keeps to itself.
    pub secret: Option<Secret>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// Somebody wants this in a block.
    Payment(Payment),
    /// The last block of a chain, and with it all before.
    Chain(Rc<Block>),
    /// A vote for this checkpoint, from the last one that is justified in its chain.
    Vote(Rc<Block>),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// It finds the next block.
    Block,
}

/// So many payments are remembered.
const HEARD_MAX: usize = 64;

impl Chain {
    pub fn attacker(&self) -> Option<NodeId> {
        (self.attack != Attack::None).then(|| NodeId(self.nodes - 1))
    }

    /// A node's part of the work: so many of so many.
    fn work(&self, node: NodeId) -> (u32, u32) {
        let (nodes, share) = (u32::from(self.nodes), u32::from(self.share));
        match self.attacker() {
            None => (1, nodes),
            Some(attacker) if attacker == node => (share, 100),
            Some(_) => (100 - share, 100 * (nodes - 1)),
        }
    }

    /// How long a node looks for a block, on average.
    fn search(&self, node: NodeId) -> Wait {
        let (part, all) = self.work(node);
        Wait::Exponential(Micros(self.every.0 * u64::from(all) / u64::from(part)))
    }
}

impl Protocol for Chain {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.nodes
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            max_byzantine: u8::from(self.finality) * ((self.nodes - 1) / 3),
            // Long enough for the inactivity leak to finish with a single miner left.
            slowest_answer: Micros(self.every.0 * 60 * u64::from(self.nodes)),
            confirmation_depth: (!self.finality).then_some(self.depth),
            ..Capabilities::default()
        }
    }

    fn blank(&self) -> Durable {
        let tip = Block::first();
        let (done, voted) = (0, 0);
        Durable { tip, done, voted }
    }

    fn start(&self, me: NodeId, _: &mut Durable, _: bool, out: &mut Outbox<Self>) -> Volatile {
        out.set_timer(Timer::Block, self.search(me));
        Volatile::default()
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => match message {
                Message::Payment(payment) => turn.on_payment(payment),
                Message::Chain(tip) => turn.on_chain(tip),
                Message::Vote(target) => {
                    turn.volatile.votes.insert(from, target);
                }
            },
            Input::Timeout(Timer::Block) => turn.on_found(),
            Input::Order(_) => {}
        }
    }

    fn first_contact(&self, _: ClientId) -> NodeId {
        NodeId(0)
    }

    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        let block = durable.tip.at(slot + 1);
        block.map_or(Held::Nothing, |block| Held::Value(block.decree()))
    }

    fn stored(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.tip.coin(key).map(|coin| coin.value)
    }

    fn unsound(&self, durable: &Durable) -> Option<Say> {
        let what = durable.tip.spent_twice()?.command();
        Some(say!("broken.spent_once", what = what))
    }

    /// Where nobody votes, or those who do not lose their stake, everybody can go on alone, and decide anew.
    fn could_go_on_without(&self, keepers: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.nodes).difference(keepers);
        (rest.len() >= self.quorum_in_the_end()).then_some(rest)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= self.quorum_in_the_end()
    }
}

impl Turn<'_, Chain> {
    fn on_request(&mut self, id: RequestId, command: Command) {
        let tip = &self.durable.tip;
        let (key, value) = match command {
            Command::Write { key, value } => (key, value),
            Command::Read { key } => {
                let coin = tip.at(self.durable.done).and_then(|block| block.coin(key));
                let value = coin.map(|coin| coin.value);
                return self.out.answer(id, Response::Done { value });
            }
            _ => return self.out.answer(id, Response::Failed),
        };
        let height = tip.place_of(id);
        if height.is_some_and(|height| height <= self.durable.done) {
            return self.out.answer(id, Response::Done { value: None });
        }
        if !self.volatile.asked.contains(&id) {
            self.volatile.asked.push(id);
        }
        let mut heard = self.volatile.heard.iter();
        if height.is_none() && !heard.any(|payment| payment.id == id && tip.takes(payment)) {
            let payment = Payment {
                id,
                key,
                value,
                over: tip.coin(key).map(|coin| coin.id),
            };
            let message = Message::Payment(payment);
            self.out.broadcast(self.me, self.config.nodes, &message);
            self.on_payment(payment);
        }
    }

    fn on_payment(&mut self, payment: Payment) {
        let heard = &mut self.volatile.heard;
        heard.retain(|known| known.id != payment.id);
        if heard.len() == HEARD_MAX {
            heard.remove(0);
        }
        heard.push(payment);
        self.begin_to_steal(payment);
    }

    /// The puzzle is solved.
    fn on_found(&mut self) {
        self.out
            .set_timer(Timer::Block, self.config.search(self.me));
        if !self.found_in_secret() {
            let tip = self.next_block(&self.durable.tip, self.next_payment());
            self.publish(tip);
        }
    }

    /// The oldest payment whose coin is still there.
    fn next_payment(&self) -> Option<Payment> {
        let mut heard = self.volatile.heard.iter();
        match self.config.unchecked {
            true => heard.last().copied(),
            false => heard.find(|it| self.durable.tip.takes(it)).copied(),
        }
    }

    fn publish(&mut self, tip: Rc<Block>) {
        self.take(tip.clone());
        let message = Message::Chain(tip);
        self.out.broadcast(self.me, self.config.nodes, &message);
    }

    fn on_chain(&mut self, tip: Rc<Block>) {
        let caught = self.durable.tip.caught_with(&tip);
        self.volatile.guilty = self.volatile.guilty.union(caught);
        if self.take(tip) {
            self.others_found();
        }
    }

    /// Of two chains that with the later justified checkpoint counts, and of two alike the longer.
    fn take(&mut self, tip: Rc<Block>) -> bool {
        let weight = |tip: &Block| (tip.finality.justified, tip.height);
        if weight(&tip) <= weight(&self.durable.tip) {
            return false;
        }
        let old = std::mem::replace(&mut self.durable.tip, tip.clone());
        self.out.persist();
        let (shared, done) = (old.shared_with(&tip), self.durable.done);
        if shared < old.height {
            self.out.note(Note::Cleared { from: shared });
        }
        let gone = old.back_to(shared).filter(|block| block.height <= done);
        for (block, payment) in gone.filter_map(|block| Some((block, block.payment?))) {
            let (slot, decree) = (block.height - 1, block.decree());
            let lost = tip.place_of(payment.id).is_none();
            self.out.note(Note::TakenBack { slot, decree, lost });
        }
        let done = done.min(shared);
        let new: Vec<&Block> = tip.back_to(done).collect();
        for block in new.iter().rev().filter(|block| block.height > shared) {
            let (slot, decree) = (block.height - 1, block.decree());
            self.out.note(Note::Holds { slot, decree });
        }
        // What has enough blocks on top by now is done, for the time being; what is final, for good.
        let done = done.max(tip.finality.done);
        self.durable.done = done;
        let paid = new.iter().rev().filter(|block| block.height <= done);
        for (block, payment) in paid.filter_map(|block| Some((block, block.payment?))) {
            let (slot, decree) = (block.height - 1, block.decree());
            self.out.note(Note::Decided { slot, decree });
            if self.volatile.asked.contains(&payment.id) {
                self.volatile.asked.retain(|id| *id != payment.id);
                self.out.answer(payment.id, Response::Done { value: None });
            }
        }
        self.vote();
        true
    }
}
