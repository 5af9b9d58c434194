//! A lock that runs out, and a store that looks at its number (Kleppmann, How to do distributed locking,
//! 2016).
//!
//! A program that wants to write asks the lock service first. The lock comes with a number, one more than the
//! last, and is free again when it is given back or when its time is up. A program that was paused does not
//! notice that, whatever it looks at before: it may be paused again right after. So it is the store that must
//! refuse it: whoever writes shows the number of its lock, and a lower one than was seen before comes too late.
//! Such a number is a fencing token, and none is given twice.
//!
//! The lock service and the store are a node each, the last two, and never fail: each would be a group that
//! agrees by majority.

pub mod inspect;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Decree, Key, RequestId, Response};
use quorate_core::say;

use crate::common::state_machine::Store;
use crate::{Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Lock {
    /// Programs that want to write.
    pub nodes: u8,
    /// The lock is free again after so long.
    pub lease: Micros,
    /// The store does not look at the number.
    pub no_fencing: bool,
}

/// Each node uses its own part.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    /// The lock service: the number of the last lock, and who has it.
    pub number: u32,
    pub holder: Option<NodeId>,
    /// The store: the highest number that it has seen, what it holds, and its last write.
    pub seen: u32,
    pub store: Store,
    pub last: Option<(Slot, Decree)>,
    /// A write that it took though its lock had run out and another had written since.
    pub late: Option<Command>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// The lock service: who wants the lock, in the order they asked.
    pub waiting: Vec<NodeId>,
    /// A program: what it is to write, one thing for each client, in the order they asked.
    pub jobs: Vec<(RequestId, Command)>,
    /// The number of the lock that it has, it thinks, and whether it has everything ready to write.
    pub lock: Option<u32>,
    pub ready: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    Ask,
    Granted(u32),
    Release(u32),
    Write {
        lock: u32,
        id: RequestId,
        command: Command,
    },
    /// The store's answer: it has failed where somebody with a later lock has written since.
    Settled(RequestId, Response),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The time of the lock is up.
    Lease,
    /// The program has prepared what it writes.
    Ready,
    /// Nobody has answered.
    Again,
}

const READY: Wait = Wait::Exactly(Micros::from_millis(300));
const AGAIN: Wait = Wait::Exactly(Micros::from_millis(400));

impl Lock {
    pub fn service(&self) -> NodeId {
        NodeId(self.nodes)
    }

    pub fn store(&self) -> NodeId {
        NodeId(self.nodes + 1)
    }
}

impl Protocol for Lock {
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
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => turn.on_message(from, message),
            Input::Timeout(Timer::Lease) => turn.free(),
            Input::Timeout(Timer::Ready) => {
                turn.volatile.ready = true;
                turn.go_on();
            }
            Input::Timeout(Timer::Again) => turn.go_on(),
            Input::Order(_) => {}
        }
    }

    fn first_contact(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.nodes)
    }

    fn never_fails(&self, node: NodeId) -> bool {
        node >= self.service()
    }

    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        match durable.last {
            Some((last, decree)) if last == slot => Held::Value(decree),
            Some((last, _)) if last > slot => Held::Forgotten,
            _ => Held::Nothing,
        }
    }

    fn stored(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.store.value(key)
    }

    fn is_replica(&self, node: NodeId, _: Key) -> bool {
        node == self.store()
    }

    fn unsound(&self, durable: &Durable) -> Option<Say> {
        let late = durable.late?;
        Some(say!("broken.fenced", what = late))
    }

    /// The store is always there.
    fn could_go_on_without(&self, _: NodeSet) -> Option<NodeSet> {
        None
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        let services = [self.service(), self.store()];
        let there = services.iter().all(|service| group.contains(*service));
        there && group.len() > services.len() as u8
    }
}

impl Turn<'_, Lock> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Ask => self.on_ask(from),
            Message::Release(number) if number == self.durable.number => self.free(),
            Message::Release(_) => {}
            Message::Granted(number) => self.on_granted(number),
            Message::Write { lock, id, command } => self.on_write(from, lock, id, command),
            Message::Settled(id, response) => self.on_settled(id, response),
        }
    }

    /// Whoever has the lock and asks for it does not know of it: it has not heard of it yet, or has started
    /// again since. It gets a new number, as something may still be on its way under the old one.
    fn on_ask(&mut self, from: NodeId) {
        let waiting = &mut self.volatile.waiting;
        if self.durable.holder == Some(from) {
            self.durable.holder = None;
            waiting.insert(0, from);
        } else if !waiting.contains(&from) {
            waiting.push(from);
        }
        self.grant();
    }

    /// The lock is given back, or its time is up.
    fn free(&mut self) {
        self.durable.holder = None;
        self.out.persist();
        self.out.cancel_timer(Timer::Lease);
        self.grant();
    }

    fn grant(&mut self) {
        if self.durable.holder.is_none() && !self.volatile.waiting.is_empty() {
            let next = self.volatile.waiting.remove(0);
            self.durable.number += 1;
            self.durable.holder = Some(next);
            self.out.persist();
            self.out.send(next, Message::Granted(self.durable.number));
            let lease = Wait::Exactly(self.config.lease);
            self.out.set_timer(Timer::Lease, lease);
        }
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        if !matches!(command, Command::Write { .. }) {
            return self.out.answer(id, Response::Failed);
        }
        if self.config.never_fails(self.me) {
            let program = self.config.first_contact(id.client);
            return self.out.answer(id, Response::Redirect(program));
        }
        let jobs = &mut self.volatile.jobs;
        match jobs.iter_mut().find(|(job, _)| job.client == id.client) {
            Some(job) => *job = (id, command),
            None => jobs.push((id, command)),
        }
        if jobs.len() == 1 {
            self.go_on();
        }
    }

    /// Asks for the lock, or writes under it. Whatever gets no answer is said again.
    fn go_on(&mut self) {
        let Some(&(id, command)) = self.volatile.jobs.first() else {
            return;
        };
        let (to, message) = match self.volatile.lock {
            None => (self.config.service(), Message::Ask),
            Some(_) if !self.volatile.ready => return,
            Some(lock) => (self.config.store(), Message::Write { lock, id, command }),
        };
        self.out.send(to, message);
        self.out.set_timer(Timer::Again, AGAIN);
    }

    fn on_granted(&mut self, number: u32) {
        if self.volatile.jobs.is_empty() {
            let release = Message::Release(number);
            return self.out.send(self.config.service(), release);
        }
        if self.volatile.lock < Some(number) {
            self.volatile.lock = Some(number);
            self.volatile.ready = false;
            self.out.cancel_timer(Timer::Again);
            self.out.set_timer(Timer::Ready, READY);
        }
    }

    fn on_write(&mut self, from: NodeId, lock: u32, id: RequestId, command: Command) {
        let store = &mut self.durable.store;
        if store.is_past(id) {
            // Its client has gone on.
            return self.out.send(from, Message::Settled(id, Response::Unsure));
        }
        if let Some(response) = store.answered(id) {
            return self.out.send(from, Message::Settled(id, response));
        }
        if lock < self.durable.seen {
            if !self.config.no_fencing {
                // For good: another program may have been asked for the same.
                store.settle(id, Response::Failed);
                self.out.persist();
                return self.out.send(from, Message::Settled(id, Response::Failed));
            }
            self.durable.late = Some(command);
        }
        self.durable.seen = self.durable.seen.max(lock);
        let request = Some(id);
        let decree = Decree { request, command };
        let slot = self.durable.last.map_or(0, |(last, _)| last + 1);
        self.durable.last = Some((slot, decree));
        let response = self.durable.store.apply(decree);
        self.out.persist();
        self.out.note(Note::Holds { slot, decree });
        self.out.note(Note::Decided { slot, decree });
        if let Some(response) = response {
            self.out.send(from, Message::Settled(id, response));
        }
    }

    /// The store has answered. The lock is given back each time, so that others get their turn; an old one is
    /// worth nothing.
    fn on_settled(&mut self, id: RequestId, response: Response) {
        let jobs = &mut self.volatile.jobs;
        let Some(at) = jobs.iter().position(|(job, _)| *job == id) else {
            return;
        };
        jobs.remove(at);
        self.out.answer(id, response);
        self.out.cancel_timer(Timer::Again);
        let lock = self.volatile.lock.take();
        if let Some(lock) = lock.filter(|_| response != Response::Failed) {
            let release = Message::Release(lock);
            self.out.send(self.config.service(), release);
        }
        self.go_on();
    }
}
