//! Reliable broadcast among liars, without signatures (Bracha, 1987): one node has something to say to all.
//!
//! - *Echo*. The sender sends its value to all. Everybody tells everybody the first that it hears from the
//!   sender, and never another.
//! - *Ready*. With n − f equal echoes a node says that it is ready to deliver the value. Two groups of n − f
//!   share an honest node if n > 3f, so no two honest nodes are ready for different values. Who hears it from
//!   f + 1 is ready, too: one of them is honest.
//! - *Deliver*. With n − f who are ready a node delivers. At least f + 1 of them are honest, and what they say
//!   reaches everybody: so all others deliver, too.
//!
//! If the sender is honest, all honest nodes deliver its value. If it lies, they deliver the same or nothing,
//! and nobody takes over.
//!
//! Whoever is asked by a client is the sender. As links lose messages, each node says now and then what it has
//! delivered, to one other after the other, and is told again what it misses.

pub mod inspect;

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

use crate::{Capabilities, Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Broadcast {
    /// So many may lie.
    pub f: u8,
    pub broken: Broken,
    /// This node lies: it repeats the first value that it hears of, from whomever, is ready for it at once,
    /// and leaves its client waiting.
    pub lies: bool,
}

/// Rules that can be switched off.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// There are 3f nodes only, and n − f of them are still enough.
    pub too_few: bool,
    /// f + 1 are enough for everything, since one of them is honest.
    pub one_honest: bool,
    /// A value is delivered after n − f echoes.
    pub no_ready: bool,
}

/// What is said of a value.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Word {
    /// The sender's own: it is its echo as well.
    Send,
    Echo,
    Ready,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    Says {
        word: Word,
        slot: Slot,
        decree: Decree,
    },
    /// These are delivered here: what did you say of others?
    Have(Vec<Slot>),
}

/// The first that each node said.
type Votes = BTreeMap<NodeId, Decree>;

/// One broadcast at one node: what the node itself has said, and what all have until that was enough.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Tally {
    pub echo: Option<Decree>,
    pub ready: Option<Decree>,
    pub delivered: Option<Decree>,
    pub echoes: Votes,
    pub readies: Votes,
}

/// All of it: a node that forgot its echo could echo something else.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    pub tallies: BTreeMap<Slot, Tally>,
    /// Older broadcasts are forgotten.
    base: Slot,
    /// What was delivered for each key in its latest broadcast.
    values: BTreeMap<Key, (Slot, u32)>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// Time to ask the next node for what is missing.
    Ask,
}

const ASK: Wait = Wait::Exactly(Micros::from_millis(400));
/// So many broadcasts are kept.
const KEPT: usize = 64;

impl Broadcast {
    /// As many as one can wait for.
    pub fn quorum(&self) -> u8 {
        match self.broken.one_honest {
            _ if self.lies => 1,
            true => self.f + 1,
            false => self.size() - self.f,
        }
    }

    /// Each node has every n-th slot to itself.
    pub fn sender(&self, slot: Slot) -> NodeId {
        NodeId((slot % u32::from(self.size())) as u8)
    }

    /// How a node first speaks of a value.
    pub fn first_word(&self, me: NodeId, slot: Slot) -> Word {
        match self.sender(slot) == me {
            true => Word::Send,
            false => Word::Echo,
        }
    }

    /// A node's next slot after all that it has heard of.
    fn next_slot(&self, me: NodeId, durable: &Durable) -> Slot {
        let last = durable.tallies.last_key_value();
        let end = last.map_or(0, |(slot, _)| slot + 1);
        let next = (end..).find(|slot| self.sender(*slot) == me);
        next.expect("every n-th slot is its own")
    }
}

impl Protocol for Broadcast {
    type Durable = Durable;
    /// Whom it asked last for what it misses.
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

    /// Another node would say it once more, as its own.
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

/// The value that so many say, if there is one.
fn said_by(enough: u8, votes: &Votes) -> Option<Decree> {
    let count = |value: &Decree| votes.values().filter(|said| *said == value).count();
    let mut values = votes.values();
    values.find(|value| count(value) >= enough.into()).copied()
}

impl Turn<'_, Broadcast> {
    /// A client has a value for all. Its request may come twice, as any message.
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

    /// Of each node only the first echo counts, and the first time that it is ready.
    fn on_word(&mut self, from: NodeId, word: Word, slot: Slot, decree: Decree) {
        if word != Word::Ready && word != self.config.first_word(from, slot) {
            return; // only the sender sends, and that is its echo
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

    /// Tells all, itself included, once it is on disk.
    fn say(&mut self, word: Word, slot: Slot, decree: Decree) {
        self.out.persist();
        if let Held::Value(decree) = self.config.held(self.durable, slot) {
            self.out.note(Note::Holds { slot, decree });
        }
        let message = Message::Says { word, slot, decree };
        self.out.broadcast(self.me, self.config.size(), &message);
        self.on_word(self.me, word, slot, decree);
    }

    /// Enough may have been said to be ready, or to deliver.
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

    /// What is known of a broadcast, unless it is too old. The oldest makes room for a new one.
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

    /// Says again what it said of all that somebody misses.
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
