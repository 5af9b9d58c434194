//! Byzantine reliable broadcast without signatures (Bracha, "Asynchronous Byzantine Agreement
//! Protocols", 1987).
//!
//! The cluster has n = 3f + 1 nodes, of which at most f are Byzantine. Links are authenticated and
//! there are no timing assumptions. Each broadcast has three steps:
//!
//! - *Echo*. The sender sends its value to every node. Each node echoes the first value that it
//!   receives from the sender, and never a second one.
//! - *Ready*. A node sends Ready after n − f matching echoes. For n > 3f, any two sets of n − f
//!   nodes share an honest node, so honest nodes cannot be ready for different values. A node also
//!   sends Ready after f + 1 matching Ready messages, since at least one of those is from an honest
//!   node.
//! - *Deliver*. A node delivers after n − f matching Ready messages. At least f + 1 of them come
//!   from honest nodes and eventually reach every node, so all honest nodes deliver.
//!
//! If the sender is honest, all honest nodes deliver its value. If it is Byzantine, they all
//! deliver the same value or none does, and no other node takes over. Different broadcasts are not
//! ordered.
//!
//! The node that receives a client request acts as its sender. The paper assumes reliable links,
//! but these can lose messages, so each node periodically reports its delivered slots to one peer
//! in round-robin order, and the peer retransmits what is missing.

pub mod inspect;

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

use crate::{Capabilities, Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

/// The configuration of a reliable broadcast cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Broadcast {
    /// The number of Byzantine nodes tolerated.
    pub f: u8,
    pub broken: Broken,
    /// Selects the Byzantine behavior: echo the first value received from any node, send Ready for
    /// it immediately, and never answer the client.
    pub lies: bool,
}

/// Safety rules that can be disabled to demonstrate why they are needed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// Uses 3f nodes instead of 3f + 1, still with quorums of n − f.
    pub too_few: bool,
    /// Uses quorums of f + 1, which contain an honest node but need not intersect.
    pub one_honest: bool,
    /// Delivers after n − f echoes, skipping the Ready step.
    pub no_ready: bool,
}

/// The step of a broadcast that a message belongs to.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Word {
    /// The sender's initial message, which also counts as its echo.
    Send,
    Echo,
    Ready,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// An initial, Echo or Ready message for a value.
    Says {
        word: Word,
        slot: Slot,
        decree: Decree,
    },
    /// Lists the slots that the sending node has delivered, and requests retransmission of all
    /// others.
    Have(Vec<Slot>),
}

/// The first value received from each node.
type Votes = BTreeMap<NodeId, Decree>;

/// One node's state for a single broadcast.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Tally {
    /// The value that this node echoed.
    pub echo: Option<Decree>,
    /// The value for which this node sent Ready.
    pub ready: Option<Decree>,
    pub delivered: Option<Decree>,
    /// Received echoes. Cleared once they are no longer needed, as are `readies`.
    pub echoes: Votes,
    pub readies: Votes,
}

/// Durable state. Every broadcast is persisted, because a node that forgot its echo could echo a
/// different value.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    pub tallies: BTreeMap<Slot, Tally>,
    /// Broadcasts in lower slots have been discarded.
    base: Slot,
    /// For each key, the highest delivered slot that wrote it and the value written.
    values: BTreeMap<Key, (Slot, u32)>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// Requests missing messages from the next peer.
    Ask,
}

const ASK: Wait = Wait::Exactly(Micros::from_millis(400));
/// The number of broadcasts that a node retains.
const KEPT: usize = 64;

impl Broadcast {
    /// Returns the number of matching messages needed to proceed, normally n − f.
    pub fn quorum(&self) -> u8 {
        match self.broken.one_honest {
            _ if self.lies => 1,
            true => self.f + 1,
            false => self.size() - self.f,
        }
    }

    /// Returns the node that owns a slot. Slots are assigned round-robin.
    pub fn sender(&self, slot: Slot) -> NodeId {
        NodeId((slot % u32::from(self.size())) as u8)
    }

    /// Returns the kind of a node's first message for a slot: the initial message for its sender,
    /// otherwise Echo.
    pub fn first_word(&self, me: NodeId, slot: Slot) -> Word {
        match self.sender(slot) == me {
            true => Word::Send,
            false => Word::Echo,
        }
    }

    /// Returns the first slot owned by `me` above all slots that it has seen.
    fn next_slot(&self, me: NodeId, durable: &Durable) -> Slot {
        let last = durable.tallies.last_key_value();
        let end = last.map_or(0, |(slot, _)| slot + 1);
        let next = (end..).find(|slot| self.sender(*slot) == me);
        next.expect("each node owns every n-th slot")
    }
}

impl Protocol for Broadcast {
    type Durable = Durable;
    /// The peer most recently asked for missing messages.
    type Volatile = NodeId;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        3 * self.f + u8::from(!self.broken.too_few)
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            max_byzantine: self.f,
            ..Capabilities::default()
        }
    }

    fn blank(&self) -> Durable {
        Durable::default()
    }

    fn start(&self, me: NodeId, _: &mut Durable, _: bool, out: &mut Outbox<Self>) -> NodeId {
        out.set_timer(Timer::Ask, ASK);
        me
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => match message {
                Message::Says { word, slot, decree } => turn.on_word(from, word, slot, decree),
                Message::Have(delivered) => turn.on_have(from, &delivered),
            },
            Input::Timeout(Timer::Ask) => turn.ask_next(),
            Input::Order(_) => {}
        }
    }

    fn first_contact(&self, _: ClientId) -> NodeId {
        NodeId(0)
    }

    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        if slot < durable.base {
            return Held::Forgotten;
        }
        let tally = durable.tallies.get(&slot);
        let last_word = tally.and_then(|tally| tally.delivered.or(tally.ready).or(tally.echo));
        last_word.map_or(Held::Nothing, Held::Value)
    }

    fn stored(&self, durable: &Durable, _: &NodeId, key: Key) -> Option<u32> {
        durable.values.get(&key).map(|(_, value)| *value)
    }

    fn lying(&self) -> Self {
        Broadcast {
            lies: true,
            ..*self
        }
    }

    /// A retry at another node would be broadcast again in that node's own slot.
    fn may_repeat(&self, _: Command) -> bool {
        false
    }

    fn could_go_on_without(&self, keepers: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.size()).difference(keepers);
        self.can_serve(rest).then_some(rest)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= self.quorum()
    }
}

/// Returns a value that has at least `enough` votes, if any.
fn said_by(enough: u8, votes: &Votes) -> Option<Decree> {
    let count = |value: &Decree| votes.values().filter(|said| *said == value).count();
    let mut values = votes.values();
    values.find(|value| count(value) >= enough.into()).copied()
}

impl Turn<'_, Broadcast> {
    /// Starts a broadcast for a client request, unless the request is a duplicate.
    fn on_request(&mut self, id: RequestId, command: Command) {
        let request = Some(id);
        let decree = Decree { request, command };
        let mut tallies = self.durable.tallies.values();
        let known = tallies.find(|tally| tally.echo == Some(decree));
        match known.map(|tally| tally.delivered) {
            None => {
                let slot = self.config.next_slot(self.me, self.durable);
                self.on_word(self.me, Word::Send, slot, decree);
            }
            Some(None) => {}
            Some(Some(_)) => self.out.answer(id, Response::Done { value: None }),
        }
    }

    /// Records a vote. Only the first Echo and the first Ready from each node count.
    fn on_word(&mut self, from: NodeId, word: Word, slot: Slot, decree: Decree) {
        if word != Word::Ready && word != self.config.first_word(from, slot) {
            // The initial message must come from the slot's sender, and echoes from other nodes.
            return;
        }
        let (me, lies) = (self.me, self.config.lies);
        let Some(tally) = self.tally(slot) else {
            return;
        };
        let (votes, enough) = match word {
            Word::Send | Word::Echo => (&mut tally.echoes, tally.ready.or(tally.delivered)),
            Word::Ready => (&mut tally.readies, tally.delivered),
        };
        if enough.is_none() {
            votes.entry(from).or_insert(decree);
        }
        if tally.echo.is_none() && (word == Word::Send || lies) {
            tally.echo = Some(decree);
            self.say(self.config.first_word(me, slot), slot, decree);
        }
        self.check(slot);
    }

    /// Persists the state, then sends a vote to all nodes, including this one.
    fn say(&mut self, word: Word, slot: Slot, decree: Decree) {
        self.out.persist();
        if let Held::Value(decree) = self.config.held(self.durable, slot) {
            self.out.note(Note::Holds { slot, decree });
        }
        let message = Message::Says { word, slot, decree };
        self.out.broadcast(self.me, self.config.size(), &message);
        self.on_word(self.me, word, slot, decree);
    }

    /// Sends Ready or delivers, if the threshold for either has been reached.
    fn check(&mut self, slot: Slot) {
        let (quorum, f) = (self.config.quorum(), self.config.f);
        let no_ready = self.config.broken.no_ready;
        let Some(tally) = self.tally(slot).filter(|tally| tally.delivered.is_none()) else {
            return;
        };
        let ready = said_by(quorum, &tally.echoes).or(said_by(f + 1, &tally.readies));
        if let (Some(decree), None, false) = (ready, tally.ready, no_ready) {
            tally.ready = ready;
            tally.echoes.clear();
            return self.say(Word::Ready, slot, decree);
        }
        let votes = match no_ready {
            true => &tally.echoes,
            false => &tally.readies,
        };
        if let Some(decree) = said_by(quorum, votes) {
            tally.delivered = Some(decree);
            tally.echoes.clear();
            tally.readies.clear();
            self.deliver(slot, decree);
        }
    }

    fn deliver(&mut self, slot: Slot, decree: Decree) {
        if let Command::Write { key, value } = decree.command {
            let latest = self.durable.values.entry(key).or_default();
            *latest = (*latest).max((slot, value));
        }
        self.out.persist();
        self.out.note(Note::Holds { slot, decree });
        self.out.note(Note::Decided { slot, decree });
        let mine = self.config.sender(slot) == self.me && !self.config.lies;
        if let Some(id) = decree.request.filter(|_| mine) {
            self.out.answer(id, Response::Done { value: None });
        }
    }

    /// Returns the state of a broadcast, or `None` if it was discarded. Creating a new one may
    /// evict the oldest.
    fn tally(&mut self, slot: Slot) -> Option<&mut Tally> {
        let Durable { tallies, base, .. } = &mut *self.durable;
        if slot < *base {
            return None;
        }
        tallies.entry(slot).or_default();
        if tallies.len() > KEPT {
            *base = tallies.pop_first()?.0 + 1;
            self.out.note(Note::Settled { below: *base });
        }
        tallies.get_mut(&slot)
    }

    fn ask_next(&mut self) {
        let after = |node: NodeId| NodeId((node.0 + 1) % self.config.size());
        let next = after(*self.volatile);
        *self.volatile = if next == self.me { after(next) } else { next };
        let tallies = self.durable.tallies.iter();
        let delivered = tallies.filter(|(_, tally)| tally.delivered.is_some());
        let delivered = delivered.map(|(slot, _)| *slot).collect();
        self.out.send(*self.volatile, Message::Have(delivered));
        self.out.set_timer(Timer::Ask, ASK);
    }

    /// Retransmits this node's votes for every slot that `from` has not delivered.
    fn on_have(&mut self, from: NodeId, delivered: &[Slot]) {
        let tallies = self.durable.tallies.iter();
        for (&slot, tally) in tallies.filter(|(slot, _)| !delivered.contains(slot)) {
            let first = self.config.first_word(self.me, slot);
            for (word, said) in [(first, tally.echo), (Word::Ready, tally.ready)] {
                if let Some(decree) = said {
                    self.out.send(from, Message::Says { word, slot, decree });
                }
            }
        }
    }
}
