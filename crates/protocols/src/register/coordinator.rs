//! The coordinator's side of reads and writes: the query and store phases, retries and read repair.

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, RequestId, Response};

use super::version::{Item, Version};
use super::{Choice, Message, Operation, Register, Stage, Timer, Turn, Versions, place};
use crate::{Note, Wait};

/// The coordinator gives up on an operation after this many timeouts.
const TRIES_MAX: u8 = 4;

impl Turn<'_, Register> {
    pub(super) fn on_request(&mut self, id: RequestId, command: Command) {
        let (key, value) = match command {
            Command::Write { key, value } => (key, Some(value)),
            Command::Read { key } => (key, None),
            // Read-modify-write operations need consensus: two of them could both see the old
            // value.
            Command::Swap { .. } | Command::Append { .. } => {
                return self.out.answer(id, Response::Failed);
            }
            Command::Nothing | Command::Members { .. } => return,
        };
        let known = self.volatile.operations.get(&id.client);
        if known.is_some_and(|op| op.id > id || op.id == id && op.stage != Stage::Answered) {
            return; // Stale or duplicate request.
        }
        if value.is_some() && !self.begin(id) {
            return;
        }
        // A new request means that the client has abandoned its previous one.
        self.volatile.operations.remove(&id.client);
        let op = Operation::new(id, key, value);
        match value {
            Some(value) if !self.config.ask_first => self.write(op, value),
            _ => self.ask_all(op),
        }
    }

    /// Durably records that a write has started. Returns `false` if it, or a later one, already
    /// has.
    fn begin(&mut self, id: RequestId) -> bool {
        if self.durable.begun.get(&id.client) >= Some(&id.number) {
            return false;
        }
        self.durable.begun.insert(id.client, id.number);
        self.out.persist();
        true
    }

    /// Sends the current phase's request to the selected replicas and starts the timers.
    fn ask_all(&mut self, mut op: Operation) {
        let client = op.id.client;
        for to in self.first_asked(&op).iter() {
            self.ask(&mut op, to, None);
        }
        let late = Wait::Exactly(self.config.patience);
        self.out.set_timer(Timer::Late(client), late);
        if self.config.speculate && self.config.choice != Choice::All {
            let slow = Wait::Exactly(self.config.part(40));
            self.out.set_timer(Timer::Slow(client), slow);
        }
        self.proceed(op);
    }

    /// Sends the current phase's request to one node. A request to this node itself is handled
    /// directly.
    fn ask(&mut self, op: &mut Operation, to: NodeId, instead_of: Option<NodeId>) {
        let (id, key) = (op.id, op.key);
        op.asked.insert(to);
        match op.stage {
            Stage::Ask if to == self.me => op.hear(to, self.newest(key)),
            Stage::Ask => self.out.send(to, Message::Ask { id, key }),
            Stage::Store(item) if to == self.me => {
                self.keep_for(key, item, instead_of);
                op.replied.insert(to);
            }
            Stage::Store(item) => {
                let store = Message::Store {
                    id,
                    key,
                    item,
                    instead_of,
                };
                self.out.send(to, store);
            }
            Stage::Answered => unreachable!("completed operations send no requests"),
        }
    }

    pub(super) fn on_tell(&mut self, from: NodeId, id: RequestId, item: Option<Item>) {
        let Some(mut op) = self.resume(from, id, |stage| !matches!(stage, Stage::Store(_))) else {
            return;
        };
        let before = op.newest();
        op.hear(from, item);
        if op.stage == Stage::Ask {
            return self.proceed(op);
        }
        match op.newest() > before {
            true => self.repair(&op, op.behind()),
            false => self.repair(&op, op.behind().intersection(NodeSet::EMPTY.with(from))),
        }
        if op.silent().is_empty() {
            self.stop_timers(id.client);
        } else {
            self.volatile.operations.insert(id.client, op);
        }
    }

    pub(super) fn on_stored(&mut self, from: NodeId, id: RequestId, version: Version) {
        let stores = |stage| matches!(stage, Stage::Store(item) if item.version == version);
        if let Some(mut op) = self.resume(from, id, stores) {
            op.replied.insert(from);
            self.proceed(op);
        }
    }

    /// Removes and returns the operation that a reply belongs to, or `None` if the reply is stale.
    /// The first remote reply of a phase also updates the proximity order.
    fn resume(
        &mut self,
        from: NodeId,
        id: RequestId,
        is_at: impl Fn(Stage) -> bool,
    ) -> Option<Operation> {
        let op = self.volatile.operations.get(&id.client)?;
        if op.id != id || !is_at(op.stage) {
            return None;
        }
        if op.replied.without(self.me).is_empty() {
            self.is_near(from);
        }
        self.volatile.operations.remove(&id.client)
    }

    /// Ends the current phase if it has a quorum. Otherwise, stores the operation to await more
    /// replies.
    fn proceed(&mut self, op: Operation) {
        if op.replied.len() < op.need(self.config) {
            self.volatile.operations.insert(op.id.client, op);
            return;
        }
        match (op.stage, op.value) {
            (Stage::Store(item), _) => self.finish(op, Some(item)),
            (_, Some(value)) => self.write(op, value),
            (_, None) => self.choose(op),
        }
    }

    /// Assigns a unique version, higher than any that the coordinator must supersede, and starts
    /// the store phase.
    fn write(&mut self, op: Operation, value: u32) {
        let place = place(op.key);
        let stamp = |item: Option<Item>| item.map_or(0, |item| item.version.stamp);
        let known = match self.config.versions {
            _ if self.config.ask_first => stamp(op.newest()),
            Versions::Counter => {
                let own = stamp(self.durable.copies[place].newest());
                own.max(self.volatile.seen[place])
            }
            Versions::Clock => 0,
        };
        let made = &mut self.durable.made[place];
        let next = known.max(*made) + 1;
        *made = match self.config.versions {
            Versions::Counter => next,
            Versions::Clock => next.max(self.clock.0),
        };
        let version = Version {
            stamp: *made,
            node: self.me,
        };
        self.out.persist();
        self.store(op, Item { version, value }, NodeSet::EMPTY);
    }

    /// Picks the newest of a read's replies, and writes it back first if too few replicas have it.
    fn choose(&mut self, op: Operation) {
        let chosen = match self.config.broken.no_choosing {
            true => op.told.first().and_then(|(_, item)| *item),
            false => op.newest(),
        };
        let Some(item) = chosen else {
            return self.finish(op, None);
        };
        if self.config.read_ahead {
            let seen = &mut self.volatile.seen[place(op.key)];
            *seen = item.version.stamp.max(*seen);
        }
        let holders = op.holders(item);
        if self.config.write_back && holders.len() < self.config.need_to_write() {
            self.store(op, item, holders);
        } else {
            self.finish(op, Some(item));
        }
    }

    /// Starts the store phase. `holders` already have the value and count as acknowledgments.
    fn store(&mut self, mut op: Operation, item: Item, holders: NodeSet) {
        op.stage = Stage::Store(item);
        (op.asked, op.replied) = (holders, holders);
        self.ask_all(op);
    }

    /// Answers the client and, for a read, starts read repair.
    fn finish(&mut self, mut op: Operation, item: Option<Item>) {
        let client = op.id.client;
        self.stop_timers(client);
        if op.value.is_some() {
            let command = op.command();
            self.out.note(Note::Wrote { command });
            return self.out.answer(op.id, Response::Done { value: None });
        }
        let value = item.map(|item| item.value);
        self.out.answer(op.id, Response::Done { value });
        if !self.config.read_repair {
            return;
        }
        if let Stage::Store(_) = op.stage {
            // Replicas that were sent the write-back need no repair.
            return self.repair(&op, op.behind().difference(op.asked));
        }
        self.repair(&op, op.behind());
        if !op.silent().is_empty() {
            op.stage = Stage::Answered;
            let late = Wait::Exactly(self.config.part(200));
            self.out.set_timer(Timer::Late(client), late);
            self.volatile.operations.insert(client, op);
        }
    }

    /// Sends the newest value that the operation has seen to `nodes`.
    fn repair(&mut self, op: &Operation, nodes: NodeSet) {
        let Some(item) = op.newest() else { return };
        for to in nodes.iter() {
            if to == self.me {
                self.keep(op.key, item);
            } else {
                self.out.send(to, Message::Newer(vec![(op.key, item)]));
            }
        }
    }

    fn stop_timers(&mut self, client: ClientId) {
        self.out.cancel_timer(Timer::Late(client));
        self.out.cancel_timer(Timer::Slow(client));
    }

    /// Retries all replicas that have not replied and, with sloppy quorums, contacts substitutes.
    pub(super) fn on_late(&mut self, client: ClientId) {
        let Some(mut op) = self.volatile.operations.remove(&client) else {
            return;
        };
        if op.stage == Stage::Answered {
            return; // Stop waiting for late replies to repair.
        }
        op.tries += 1;
        self.are_far(op.silent());
        if op.tries == TRIES_MAX {
            return self.give_up(&op);
        }
        let config = self.config;
        let silent = config.replicas_of(op.key).difference(op.replied);
        for to in silent.iter() {
            self.ask(&mut op, to, None);
        }
        // The first retry uses one substitute per missing replica. Later retries use all other
        // nodes.
        let count = match op.tries {
            1 => silent.len(),
            _ => config.nodes,
        };
        let absent: Vec<NodeId> = silent.iter().collect();
        let others = config.ring(op.key).skip(config.replicas.into());
        let substitutes = others.take(count.into());
        for (to, absent) in substitutes.zip(absent.into_iter().cycle()) {
            if config.sloppy && !op.replied.contains(to) {
                self.ask(&mut op, to, Some(absent));
            }
        }
        let late = Wait::Exactly(config.patience);
        self.out.set_timer(Timer::Late(client), late);
        self.proceed(op);
    }

    /// Sends a speculative request to the next best replica.
    pub(super) fn on_slow(&mut self, client: ClientId) {
        let Some(mut op) = self.volatile.operations.remove(&client) else {
            return;
        };
        if let Some(to) = self.one_more(&op) {
            self.ask(&mut op, to, None);
            let slow = Wait::Exactly(self.config.part(40));
            self.out.set_timer(Timer::Slow(client), slow);
        }
        self.proceed(op);
    }

    /// Ends an operation that has run out of retries.
    ///
    /// A read can safely be retried. A write in its store phase may have reached some replica and
    /// become visible later, so its outcome is reported as unknown.
    fn give_up(&mut self, op: &Operation) {
        let response = match (op.value, op.stage) {
            (None, _) => Response::Busy,
            (_, Stage::Store(_)) if !self.config.broken.partial_failed => Response::Unsure,
            _ => Response::Failed,
        };
        self.out.answer(op.id, response);
        self.stop_timers(op.id.client);
    }
}
