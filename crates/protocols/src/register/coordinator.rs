//! What the node does that a client has asked: collect replies, choose or write, answer.

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, RequestId, Response};

use super::version::{Item, Version};
use super::{Choice, Message, Operation, Register, Stage, Timer, Turn, Versions, place};
use crate::{Note, Wait};

/// After so many time-outs a coordinator gives up.
const TRIES_MAX: u8 = 4;

impl Turn<'_, Register> {
    pub(super) fn on_request(&mut self, id: RequestId, command: Command) {
        let (key, value) = match command {
            Command::Write { key, value } => (key, Some(value)),
            Command::Read { key } => (key, None),
            // Two swaps could both see the old value: it takes agreement to let one of them win.
            Command::Swap { .. } | Command::Append { .. } => {
                return self.out.answer(id, Response::Failed);
            }
            Command::Nothing | Command::Members { .. } => return,
        };
        let known = self.volatile.operations.get(&id.client);
        if known.is_some_and(|op| op.id > id || op.id == id && op.stage != Stage::Answered) {
            return; // delivered late, or twice
        }
        if value.is_some() && !self.begin(id) {
            return;
        }
        // A client that asks for the next thing does not wait for the last one any more.
        self.volatile.operations.remove(&id.client);
        let op = Operation::new(id, key, value);
        match value {
            Some(value) if !self.config.ask_first => self.write(op, value),
            _ => self.ask_all(op),
        }
    }

    /// Writes down that this write is begun; false when it was before.
    fn begin(&mut self, id: RequestId) -> bool {
        if self.durable.begun.get(&id.client) >= Some(&id.number) {
            return false;
        }
        self.durable.begun.insert(id.client, id.number);
        self.out.persist();
        true
    }

    /// Puts the question of a stage to the nodes of choice.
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

    /// Asks one node, or sends it what it is to keep. A node that asks itself needs no message.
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
            Stage::Answered => unreachable!("nobody is asked for what is answered"),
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

    /// Takes the operation up again that a reply is about; `None` if it has gone on since.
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

    /// Goes on when enough replies are in, and otherwise waits.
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

    /// Gives a value its version: beyond what is known, and never the same twice.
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

    /// A read takes the newest of R replies, and may have to see to it that enough nodes have that.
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

    /// From now on confirmations are collected, that some need not give any more.
    fn store(&mut self, mut op: Operation, item: Item, holders: NodeSet) {
        op.stage = Stage::Store(item);
        (op.asked, op.replied) = (holders, holders);
        self.ask_all(op);
    }

    /// The client is answered.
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
            // Whoever was sent it for the write-back needs no repair.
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

    /// Sends the newest to those who are behind.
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

    /// Asks all again who are silent, and others in their place.
    pub(super) fn on_late(&mut self, client: ClientId) {
        let Some(mut op) = self.volatile.operations.remove(&client) else {
            return;
        };
        if op.stage == Stage::Answered {
            return; // whoever is still silent is left to others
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
        // At first as many as are missing. If these are silent, too, all others.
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

    /// Replies are slow: one more node may be quicker.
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

    /// Too few replies, too late. A read can be asked again. A write that was sent to anybody may be on
    /// some disk, and may be read one day: whoever says that it failed says too much.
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
