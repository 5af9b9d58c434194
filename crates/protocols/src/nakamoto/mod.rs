//! Nakamoto consensus: a proof-of-work blockchain (Nakamoto, "Bitcoin: A Peer-to-Peer Electronic
//! Cash System", 2008).
//!
//! There are no votes and no quorums. Each miner finds blocks at random, at a rate proportional to
//! its hash power, appends them to the longest chain it knows and broadcasts the result. Concurrent
//! blocks cause a fork, which ends when one branch becomes longer and all nodes switch to it.
//! Payments that appear only in the abandoned branch are reverted. Finality is therefore
//! probabilistic: each confirmation makes a reversal less likely, assuming that honest miners have
//! most of the hash power.
//!
//! Optionally, the last node mounts an [`attack`], or nodes also vote on checkpoints to provide
//! [`finality`].
//!
//! Simplifications: mining is an exponential timer, the difficulty is constant, a block holds at
//! most one payment, and a message carries a whole chain.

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

/// The configuration of a proof-of-work network.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Chain {
    pub nodes: u8,
    /// Enables Casper FFG. A payment is then confirmed when its block is finalized.
    pub finality: bool,
    /// Enables the inactivity leak: validators that do not vote lose stake while finality is
    /// stalled.
    pub leak: bool,
    /// Without finality, the number of confirmations that a payment needs, counting its own block.
    pub depth: u8,
    /// The mean time between blocks, over the whole network.
    pub every: Micros,
    /// The strategy of the last node.
    pub attack: Attack,
    /// The attacker's share of the hash power, in percent. Honest miners split the rest equally.
    pub share: u8,
    /// Disabled rule: miners include payments without checking that the coin is unspent.
    pub unchecked: bool,
    /// Disabled rule: half of the stake justifies a checkpoint, instead of two thirds.
    pub half: bool,
}

/// State that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The tip of the best known chain. Ties go to the chain received first.
    pub tip: Rc<Block>,
    /// Payments up to this height are confirmed.
    pub done: Slot,
    /// The height of the last checkpoint that this node voted for.
    pub voted: Slot,
}

/// State that is lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// Known payments, oldest first. They remain here after being mined, because their block may be
    /// orphaned.
    pub heard: Vec<Payment>,
    /// Client requests that this node must answer once they are confirmed.
    pub asked: Vec<RequestId>,
    /// The most recently received checkpoint vote of each validator.
    pub votes: BTreeMap<NodeId, Rc<Block>>,
    /// Validators seen to violate a slashing condition. Their votes no longer count.
    pub guilty: NodeSet,
    /// The attacker's private fork.
    pub secret: Option<Secret>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// A payment to include in a block.
    Payment(Payment),
    /// The tip of a chain, which links to all its ancestors.
    Chain(Rc<Block>),
    /// A vote for a target checkpoint. The source is the last justified checkpoint of the target's
    /// chain.
    Vote(Rc<Block>),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// This node finds a block.
    Block,
}

/// The mempool's capacity.
const HEARD_MAX: usize = 64;

impl Chain {
    pub fn attacker(&self) -> Option<NodeId> {
        (self.attack != Attack::None).then(|| NodeId(self.nodes - 1))
    }

    /// Returns a node's share of the hash power as `(numerator, denominator)`.
    fn work(&self, node: NodeId) -> (u32, u32) {
        let (nodes, share) = (u32::from(self.nodes), u32::from(self.share));
        match self.attacker() {
            None => (1, nodes),
            Some(attacker) if attacker == node => (share, 100),
            Some(_) => (100 - share, 100 * (nodes - 1)),
        }
    }

    /// Returns the distribution of the time that a node needs to find a block.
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

    /// Without finality, or with the inactivity leak, any single node can continue alone and build
    /// a conflicting history.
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

    fn on_found(&mut self) {
        self.out
            .set_timer(Timer::Block, self.config.search(self.me));
        if !self.found_in_secret() {
            let tip = self.next_block(&self.durable.tip, self.next_payment());
            self.publish(tip);
        }
    }

    /// Returns the oldest payment that is valid on the current chain, or the newest payment if
    /// validation is disabled.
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

    /// Applies the fork choice rule and returns whether `tip` became the new best chain.
    ///
    /// The chain with the later justified checkpoint wins, and among equals the longer one.
    /// Switching branches reverts the payments of the abandoned blocks.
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
        // Confirm the blocks that are now deep enough (revocably) or finalized (permanently).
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
