//! A queue that hands out work (as RabbitMQ does).
//!
//! Whoever has work for others puts it into the queue, and need not wait for it to be done. A consumer takes the
//! first piece, does it, and then confirms it. If it goes down before that, nobody knows whether the work was
//! done, so the queue gives it to another: it is done at least once, and maybe twice. That does no harm where
//! whoever feels the effect remembers what was done already: here the store, by the number of each piece.
//!
//! The queue and the store are a node each, the last two, and never fail: each would be a group that agrees by
//! majority. One piece is out at a time, so that all are done in order.

pub mod inspect;

use std::collections::{BTreeMap, VecDeque};

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Decree, Key, RequestId, Response};
use quorate_core::say;

use crate::common::state_machine::Store;
use crate::{Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Queue {
    /// Consumers.
    pub nodes: u8,
    /// What is not confirmed after so long is given to the next.
    pub wait: Micros,
    /// The queue knows what a client asks for again. Without that it takes it for new work.
    pub sessions: bool,
    /// The store does everything that it is told.
    pub forgetful: bool,
}

/// Each node uses its own part.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    /// The queue: what is still to be done, the number of its first piece, and the last request of each client.
    pub open: VecDeque<Decree>,
    pub first: Slot,
    pub taken: BTreeMap<ClientId, u32>,
    /// Whose turn it is.
    pub next: u8,
    /// The store: what it holds, and the number of the piece that it expects.
    pub store: Store,
    pub expected: Slot,
    /// What was done twice.
    pub twice: Option<Command>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// A consumer: what it is at, and whether it has come to the effect.
    pub work: Option<(Slot, Command)>,
    pub ready: bool,
    /// The queue: who has its first piece.
    pub with: Option<NodeId>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// To a consumer: do this.
    Work(Slot, Command),
    /// To the store: this is its effect.
    Effect(Slot, Command),
    Stored(Slot),
    /// To the queue: it is done.
    Confirm(Slot),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// A consumer has not confirmed in time.
    Late,
    /// A consumer has come to the effect of its work.
    Ready,
    /// The store has not answered.
    Again,
}

const READY: Wait = Wait::Exactly(Micros::from_millis(300));
const AGAIN: Wait = Wait::Exactly(Micros::from_millis(400));
/// The queue takes no more when so much waits.
const OPEN_MAX: usize = 64;

impl Queue {
    pub fn queue(&self) -> NodeId {
        NodeId(self.nodes)
    }

    pub fn store(&self) -> NodeId {
        NodeId(self.nodes + 1)
    }
}

impl Protocol for Queue {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.nodes + 2
    }

    fn blank(&self) -> Durable {
        Durable::default()
    }

    fn start(&self, _: NodeId, _: &mut Durable, _: bool, _: &mut Outbox<Self>) -> Volatile {
        Volatile::default()
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, .. } if me != self.queue() => {
                turn.out.answer(id, Response::Redirect(self.queue()));
            }
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => turn.on_message(from, message),
            Input::Timeout(Timer::Late) => turn.hand_out(),
            Input::Timeout(Timer::Ready) => {
                turn.volatile.ready = true;
                turn.have_effect();
            }
            Input::Timeout(Timer::Again) => turn.have_effect(),
            Input::Order(_) => {}
        }
    }

    fn first_contact(&self, _: ClientId) -> NodeId {
        self.queue()
    }

    fn never_fails(&self, node: NodeId) -> bool {
        node >= self.queue()
    }

    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        // The store has felt the effect of all below what it expects. The queue has what is not confirmed.
        if slot < durable.expected {
            return Held::Forgotten;
        }
        let place = slot.checked_sub(durable.first);
        let decree = place.and_then(|place| durable.open.get(place as usize));
        decree.map_or(Held::Nothing, |decree| Held::Value(*decree))
    }

    fn stored(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.store.value(key)
    }

    fn is_replica(&self, node: NodeId, _: Key) -> bool {
        self.never_fails(node)
    }

    fn unsound(&self, durable: &Durable) -> Option<Say> {
        let twice = durable.twice?;
        Some(say!("broken.once", what = twice))
    }

    /// The queue is always there.
    fn could_go_on_without(&self, _: NodeSet) -> Option<NodeSet> {
        None
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        let services = [self.queue(), self.store()];
        let there = services.iter().all(|service| group.contains(*service));
        there && group.len() > services.len() as u8
    }
}

impl Turn<'_, Queue> {
    /// Whoever asks is told as soon as the queue has it.
    fn on_request(&mut self, id: RequestId, command: Command) {
        if matches!(command, Command::Read { .. }) {
            return self.out.answer(id, Response::Failed);
        }
        let durable = &mut *self.durable;
        let known = durable.taken.get(&id.client);
        if !self.config.sessions || known.is_none_or(|known| *known < id.number) {
            if durable.open.len() == OPEN_MAX {
                return self.out.answer(id, Response::Busy);
            }
            let request = Some(id);
            let decree = Decree { request, command };
            let slot = durable.first + durable.open.len() as Slot;
            durable.taken.insert(id.client, id.number);
            durable.open.push_back(decree);
            self.out.persist();
            self.out.note(Note::Holds { slot, decree });
            self.out.note(Note::Decided { slot, decree });
            if self.volatile.with.is_none() {
                self.hand_out();
            }
        }
        self.out.answer(id, Response::Done { value: None });
    }

    /// Gives the first piece to the next consumer.
    fn hand_out(&mut self) {
        let Some(decree) = self.durable.open.front() else {
            return;
        };
        let to = NodeId(self.durable.next);
        let work = Message::Work(self.durable.first, decree.command);
        self.durable.next = (self.durable.next + 1) % self.config.nodes;
        self.volatile.with = Some(to);
        self.out.persist();
        self.out.send(to, work);
        let wait = Wait::Exactly(self.config.wait);
        self.out.set_timer(Timer::Late, wait);
    }

    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Work(number, command) => {
                self.volatile.work = Some((number, command));
                self.volatile.ready = false;
                self.out.cancel_timer(Timer::Again);
                self.out.set_timer(Timer::Ready, READY);
            }
            Message::Effect(number, command) => {
                self.on_effect(number, command);
                self.out.send(from, Message::Stored(number));
            }
            Message::Stored(number) => {
                if self.volatile.work.is_some_and(|(work, _)| work == number) {
                    self.volatile.work = None;
                    self.out.cancel_timer(Timer::Again);
                    self.out.send(self.config.queue(), Message::Confirm(number));
                }
            }
            Message::Confirm(number) if number == self.durable.first => {
                self.durable.open.pop_front();
                self.durable.first += 1;
                self.volatile.with = None;
                self.out.persist();
                self.out.note(Note::Settled {
                    below: self.durable.first,
                });
                self.out.cancel_timer(Timer::Late);
                self.hand_out();
            }
            Message::Confirm(_) => {}
        }
    }

    fn have_effect(&mut self) {
        if let Some((number, command)) = self.volatile.work.filter(|_| self.volatile.ready) {
            let effect = Message::Effect(number, command);
            self.out.send(self.config.store(), effect);
            self.out.set_timer(Timer::Again, AGAIN);
        }
    }

    fn on_effect(&mut self, number: Slot, command: Command) {
        let durable = &mut *self.durable;
        let again = number < durable.expected;
        if again && !self.config.forgetful {
            return;
        }
        if again {
            durable.twice = Some(command);
        }
        durable.expected = durable.expected.max(number + 1);
        durable.store.execute(command);
        let below = durable.expected;
        self.out.persist();
        self.out.note(Note::Settled { below });
    }
}
