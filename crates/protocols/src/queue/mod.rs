//! A work queue with at-least-once delivery, modeled on RabbitMQ's consumer acknowledgments.
//!
//! A client's request is acknowledged as soon as the broker has enqueued it. A consumer receives
//! the first job, applies its effect to the store and then acknowledges it. Without an
//! acknowledgment the broker cannot know whether the job ran, so after a timeout it redelivers the
//! job to the next consumer. A job may therefore run twice. The store makes this harmless by
//! deduplicating on the job's sequence number, so each effect is applied exactly once.
//!
//! There are no quorums here. The broker and the store are the last two nodes and never fail; in a
//! real system each would be a replicated group. Only one job is outstanding at a time, which
//! preserves their order.

pub mod inspect;

use std::collections::{BTreeMap, VecDeque};

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Decree, Key, RequestId, Response};
use quorate_core::say;

use crate::common::state_machine::Store;
use crate::{Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

/// The configuration of the consumers, the broker and the store.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Queue {
    /// The number of consumers.
    pub nodes: u8,
    /// A job that is not acknowledged within this time is redelivered to the next consumer.
    pub wait: Micros,
    /// The broker deduplicates retried requests instead of enqueuing them again.
    pub sessions: bool,
    /// Disables the store's deduplication of jobs.
    pub forgetful: bool,
}

/// Durable state. The broker and the store each use only their own fields.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    /// Broker: the jobs that have not been acknowledged.
    pub open: VecDeque<Decree>,
    /// Broker: the sequence number of the first pending job.
    pub first: Slot,
    /// Broker: the number of each client's last enqueued request.
    pub taken: BTreeMap<ClientId, u32>,
    /// Broker: the consumer that receives the next delivery, in round-robin order.
    pub next: u8,
    /// Store: the data.
    pub store: Store,
    /// Store: the sequence number of the next job to apply.
    pub expected: Slot,
    /// Store: a command that was applied twice, which violates the exactly-once invariant.
    pub twice: Option<Command>,
}

/// Volatile state, lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// Consumer: the job in progress.
    pub work: Option<(Slot, Command)>,
    /// Consumer: the job has been processed and its effect can be sent to the store.
    pub ready: bool,
    /// Broker: the consumer to which the first job was delivered.
    pub with: Option<NodeId>,
}

/// A message about the job with the given sequence number.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// Broker to consumer: process this job.
    Work(Slot, Command),
    /// Consumer to store: apply this job's effect.
    Effect(Slot, Command),
    /// Store to consumer: the effect has been applied.
    Stored(Slot),
    /// Consumer to broker: the job is complete.
    Confirm(Slot),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The broker redelivers an unacknowledged job.
    Late,
    /// The consumer finishes processing its job.
    Ready,
    /// The consumer resends an effect that the store has not confirmed.
    Again,
}

const READY: Wait = Wait::Exactly(Micros::from_millis(300));
const AGAIN: Wait = Wait::Exactly(Micros::from_millis(400));
/// The broker rejects requests while this many jobs are pending.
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
        // The store has applied every job below `expected`. The broker holds the unacknowledged
        // ones.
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

    /// The broker never fails, so an enqueued job cannot be lost.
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
    /// Enqueues a job and answers the client without waiting for the job to run.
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

    /// Delivers the first job to the next consumer.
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
