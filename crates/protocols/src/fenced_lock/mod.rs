//! A distributed lock with leases and fencing tokens (Kleppmann, "How to do distributed locking",
//! 2016).
//!
//! A worker acquires the lock from the lock service before it writes to the store. The lock is
//! freed when it is released or its lease expires. A paused worker cannot detect the expiry
//! reliably, because it can be paused again between any check and its write. Safety therefore rests
//! with the store: every grant carries a unique, increasing fencing token, and the store rejects a
//! write whose token is lower than one it has already seen.
//!
//! There are no quorums here. The lock service and the store are the last two nodes and never fail;
//! in a real system each would be a replicated group. Only writes are supported.

pub mod inspect;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Decree, Key, RequestId, Response};
use quorate_core::say;

use crate::common::state_machine::Store;
use crate::{Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

/// The configuration of the workers, the lock service and the store.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Lock {
    /// The number of workers.
    pub nodes: u8,
    /// The time after which a granted lock expires.
    pub lease: Micros,
    /// Disables the store's check of the fencing token.
    pub no_fencing: bool,
}

/// Durable state. The lock service and the store each use only their own fields.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    /// Lock service: the most recently issued fencing token.
    pub number: u32,
    /// Lock service: the current lock holder.
    pub holder: Option<NodeId>,
    /// Store: the highest fencing token seen.
    pub seen: u32,
    /// Store: the data.
    pub store: Store,
    /// Store: the most recent write.
    pub last: Option<(Slot, Decree)>,
    /// Store: a write that was accepted despite a stale token, which violates the fencing
    /// invariant.
    pub late: Option<Command>,
}

/// Volatile state, lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// Lock service: the workers waiting for the lock, in FIFO order.
    pub waiting: Vec<NodeId>,
    /// Worker: pending writes in FIFO order, at most one per client.
    pub jobs: Vec<(RequestId, Command)>,
    /// Worker: the token of the lock that it believes it holds.
    pub lock: Option<u32>,
    /// Worker: whether it has finished preparing the write.
    pub ready: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    Ask,
    /// Grants the lock with a fencing token.
    Granted(u32),
    /// Releases the lock that was granted with this token.
    Release(u32),
    Write {
        lock: u32,
        id: RequestId,
        command: Command,
    },
    /// The store's response to a write. It is `Response::Failed` if the token was stale.
    Settled(RequestId, Response),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The lease expires.
    Lease,
    /// The worker finishes preparing its write.
    Ready,
    /// The worker resends an unanswered message.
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

    /// The store never fails, so its data cannot be lost.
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

    /// Queues a request for the lock.
    ///
    /// A request from the current holder means that it missed the grant or has restarted. It
    /// receives a new token, because a write with the old one may still be in flight.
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

    /// Frees the lock after a release or a lease expiry, and grants it to the next waiter.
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

    /// Requests the lock or, once it is held and the write is prepared, sends the write. Retries
    /// until answered.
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
            // The client has already issued a later request.
            return self.out.send(from, Message::Settled(id, Response::Unsure));
        }
        if let Some(response) = store.answered(id) {
            return self.out.send(from, Message::Settled(id, response));
        }
        if lock < self.durable.seen {
            if !self.config.no_fencing {
                // Record the failure, since the client may have sent the same request to another
                // worker.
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

    /// Relays the store's response to the client and releases the lock so that other workers get a
    /// turn. A stale lock needs no release.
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
