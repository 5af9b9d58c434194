//! Validates actions and applies them to the world. A rejected action changes nothing.

use quorate_core::ids::{Micros, NodeId, NodeSet, Peer};
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_protocols::view_model::Condition;
use quorate_protocols::{Input, Outbox, Protocol};

use crate::action::{Action, LinkTrouble, MessageKey};
use crate::byzantine::PERSONAS_MAX;
use crate::observer::{Fate, Happening, Loss, Sink};
use crate::queue::Due;
use crate::world::World;

/// The largest clock skew in permille, which doubles timer durations.
pub const SKEW_MAX: i16 = 1_000;
/// The smallest clock skew in permille, which halves timer durations.
pub const SKEW_MIN: i16 = -500;

impl<P: Protocol> World<P> {
    /// Checks that the action is applicable in the current state.
    pub fn may(&self, action: &Action) -> Result<(), Say> {
        let condition = |node: NodeId| self.nodes[node.index()].condition;
        self.exists(action)?;
        match *action {
            Action::Kill(node)
            | Action::Pause(node)
            | Action::LoseDisk(node)
            | Action::Lie { node, .. }
                if self.protocol.never_fails(node) =>
            {
                Err(say!("refused.service", who = node))
            }
            Action::LoseDisk(node) if self.nodes[node.index()].disk_lost => {
                Err(say!("refused.disk_lost", who = node))
            }
            Action::Kill(node) if condition(node) == Condition::Down => {
                Err(say!("refused.down", who = node))
            }
            Action::Restart(node) if condition(node) != Condition::Down => {
                Err(say!("refused.not_down", who = node))
            }
            Action::Pause(node)
            | Action::Skew { node, .. }
            | Action::Ring { node, .. }
            | Action::Order { node, .. }
            | Action::Lie { node, .. }
                if condition(node) == Condition::Down =>
            {
                Err(say!("refused.down", who = node))
            }
            Action::Pause(node) | Action::Ring { node, .. } | Action::Order { node, .. }
                if condition(node) == Condition::Paused =>
            {
                Err(say!("refused.paused", who = node))
            }
            Action::Resume(node) if condition(node) != Condition::Paused => {
                Err(say!("refused.not_paused", who = node))
            }
            Action::Skew { permille, .. } if !(SKEW_MIN..=SKEW_MAX).contains(&permille) => {
                Err(say!("refused.skew"))
            }
            Action::Ring { node, timer } if self.persona_of_timer(node, timer).is_none() => {
                Err(say!("refused.no_timer"))
            }
            Action::Lie { node, to }
                if to.is_empty() || self.nodes[node.index()].personas() >= PERSONAS_MAX =>
            {
                Err(say!("refused.lie", most = PERSONAS_MAX as u32))
            }
            Action::Split(group) if group.is_empty() || group.len() == self.protocol.size() => {
                Err(say!("refused.split"))
            }
            Action::Drop(key)
            | Action::Duplicate(key)
            | Action::DeliverNow(key)
            | Action::Delay { message: key, .. }
                if self.place_of(key).is_none() =>
            {
                Err(say!("refused.message_gone"))
            }
            _ => Ok(()),
        }
    }

    /// Returns an error if a partition, isolation or heal-all action would change no link. Such an
    /// action is still valid in a scenario.
    pub fn finds_links(&self, action: &Action) -> Result<(), Say> {
        let group = match *action {
            Action::HealAll if self.network.is_healthy() => return Err(say!("refused.healthy")),
            Action::Isolate(node) => NodeSet::EMPTY.with(node),
            Action::Split(group) => group,
            _ => return Ok(()),
        };
        let rest = NodeSet::all(self.protocol.size()).difference(group);
        let cut = |a: NodeId, b: NodeId| self.network.is_cut(a.into(), b.into());
        let apart = |a: NodeId| rest.iter().all(|b| cut(a, b) && cut(b, a));
        if group.iter().all(apart) {
            return Err(say!("refused.apart"));
        }
        Ok(())
    }

    fn exists(&self, action: &Action) -> Result<(), Say> {
        match action.is_among(self.protocol.size(), self.clients.len()) {
            true => Ok(()),
            false => Err(say!("refused.nobody")),
        }
    }

    /// Advances the clock to `at`. No event may be due before that time.
    pub fn wait_until(&mut self, at: Micros) {
        debug_assert!(
            self.next_at().is_none_or(|next| next >= at),
            "advancing the clock must not skip an event"
        );
        self.now = self.now.max(at);
    }

    /// Applies an action at the current time, as one event.
    pub fn act(&mut self, action: Action, sink: &mut impl Sink<P>) -> Result<(), Say> {
        self.may(&action)?;
        self.begin_event(Happening::Acted(action), self.steps, sink);
        match action {
            Action::Kill(node) => self.kill(node, sink),
            Action::Restart(node) => self.restart(node, sink),
            Action::Pause(node) => self.nodes[node.index()].condition = Condition::Paused,
            Action::Resume(node) => self.resume(node),
            Action::Skew { node, permille } => {
                let now = self.now;
                self.nodes[node.index()].skew(permille, now);
            }
            Action::Lie { node, to } => self.lie(node, to),
            Action::Cut { from, to, both } => {
                self.cut(from, to, sink);
                if both {
                    self.cut(to, from, sink);
                }
            }
            Action::Mend { from, to, both } => {
                self.network.set_cut(from, to, false);
                if both {
                    self.network.set_cut(to, from, false);
                }
            }
            Action::Split(group) => self.split(group, sink),
            Action::Isolate(node) => self.split(NodeSet::EMPTY.with(node), sink),
            Action::HealAll => self.network.heal(),
            Action::Trouble { a, b, trouble } => self.trouble(a, b, trouble),
            Action::Drop(key) => {
                let place = self.place_of(key).expect("the action was validated");
                self.lose(place, Loss::Dropped, sink);
            }
            Action::Duplicate(key) => self.duplicate(key, sink),
            Action::Delay { message, by } => self.move_due(message, by, sink),
            Action::DeliverNow(key) => self.hasten(key, sink),
            Action::Request {
                client,
                node,
                command,
            } => {
                self.clients[client.index()].client.want(command, node);
                self.ask_next(client, sink);
            }
            Action::Ring { node, timer } => self.ring(node, timer, sink),
            Action::Order { node, order } => {
                self.step_all_personas(node, &Input::Order(order), sink);
            }
            Action::LoseDisk(node) => self.lose_disk(node, sink),
        }
        self.drop_stale();
        Ok(())
    }

    fn kill(&mut self, node: NodeId, sink: &mut impl Sink<P>) {
        let slot = &mut self.nodes[node.index()];
        slot.condition = Condition::Down;
        for persona in 0..slot.personas() {
            slot.persona_mut(persona).timers.clear();
        }
        for entry in std::mem::take(&mut slot.door) {
            if let Due::Arrival { place } = entry.due {
                self.lose(place, Loss::ReceiverDown, sink);
            }
        }
    }

    fn lose_disk(&mut self, node: NodeId, sink: &mut impl Sink<P>) {
        if self.nodes[node.index()].condition != Condition::Down {
            self.kill(node, sink);
        }
        let slot = &mut self.nodes[node.index()];
        for persona in 0..slot.personas() {
            slot.persona_mut(persona).durable = self.protocol.blank();
        }
        slot.disk_lost = true;
        sink.disk_lost(node);
    }

    fn restart(&mut self, node: NodeId, sink: &mut impl Sink<P>) {
        let slot = &mut self.nodes[node.index()];
        slot.condition = Condition::Up;
        slot.disk_lost = false; // it restarts with an empty disk
        for persona in 0..slot.personas() {
            let slot = self.nodes[node.index()].persona_mut(persona);
            let mut out = Outbox::default();
            slot.volatile = self.protocol.start(node, &mut slot.durable, true, &mut out);
            sink.started(node);
            self.outbox = out;
            self.apply_outputs(node, persona, sink);
        }
    }

    /// Maps an index into the timers of all of a node's twins to a twin index and an index within
    /// that twin.
    fn persona_of_timer(&self, node: NodeId, timer: u8) -> Option<(usize, usize)> {
        let slot = &self.nodes[node.index()];
        let mut place = usize::from(timer);
        for persona in 0..slot.personas() {
            let timers = slot.persona(persona).timers.len();
            if place < timers {
                return Some((persona, place));
            }
            place -= timers;
        }
        None
    }

    fn ring(&mut self, node: NodeId, timer: u8, sink: &mut impl Sink<P>) {
        let (persona, place) = self
            .persona_of_timer(node, timer)
            .expect("the action was validated");
        let timers = &mut self.nodes[node.index()].persona_mut(persona).timers;
        timers.sort_by_key(|running| running.timer);
        let running = timers.remove(place);
        self.step_node(node, persona, Input::Timeout(running.timer), sink);
    }

    /// Resumes a node and requeues its deferred events for the current time, in order.
    fn resume(&mut self, node: NodeId) {
        let slot = &mut self.nodes[node.index()];
        slot.condition = Condition::Up;
        for entry in std::mem::take(&mut slot.door) {
            let ticket = self.queue.put(self.now, entry.due);
            match entry.due {
                Due::Arrival { place } => {
                    let flight = self.flights[place as usize].as_mut();
                    let flight = flight.expect("a deferred message is still in flight");
                    flight.at_the_door = false;
                    flight.due = self.now;
                }
                Due::Timer { persona, .. } => {
                    let timers = &mut self.nodes[node.index()].persona_mut(persona.into()).timers;
                    if let Some(running) = timers.iter_mut().find(|r| r.ticket == entry.ticket) {
                        running.ticket = ticket;
                        running.queued = self.now;
                        running.due = self.now;
                    }
                }
                Due::ClientTimeout { .. } | Due::NextRequest { .. } => {
                    unreachable!("client events are never deferred")
                }
            }
        }
    }

    fn cut(&mut self, from: Peer, to: Peer, sink: &mut impl Sink<P>) {
        self.network.set_cut(from, to, true);
        for place in 0..self.flights.len() as u32 {
            let flight = self.flights[place as usize].as_ref();
            if flight.is_some_and(|f| f.key.from == from && f.key.to == to && !f.at_the_door) {
                self.lose(place, Loss::Cut, sink);
            }
        }
    }

    fn split(&mut self, group: NodeSet, sink: &mut impl Sink<P>) {
        let rest = NodeSet::all(self.protocol.size()).difference(group);
        for a in group.iter() {
            for b in rest.iter() {
                self.cut(a.into(), b.into(), sink);
                self.cut(b.into(), a.into(), sink);
            }
        }
    }

    fn trouble(&mut self, a: Peer, b: Peer, trouble: LinkTrouble) {
        self.network.set_trouble(a, b, trouble);
        self.network.set_trouble(b, a, trouble);
    }

    /// Returns the index of a message in the in-flight table.
    fn place_of(&self, key: MessageKey) -> Option<u32> {
        let found = self
            .flights
            .iter()
            .position(|f| f.as_ref().is_some_and(|f| f.key == key));
        found.map(|place| place as u32)
    }

    fn lose(&mut self, place: u32, why: Loss, sink: &mut impl Sink<P>) {
        let flight = self.flights[place as usize]
            .take()
            .expect("the message is in flight");
        self.free.push(place);
        if let Peer::Node(node) = flight.key.to {
            self.nodes[node.index()]
                .door
                .retain(|entry| entry.due != Due::Arrival { place });
        }
        sink.fate(flight.no, Fate::Lost(self.now, why));
    }

    fn duplicate(&mut self, key: MessageKey, sink: &mut impl Sink<P>) {
        let place = self.place_of(key).expect("the action was validated");
        let flight = self.flights[place as usize]
            .as_ref()
            .expect("the message is in flight");
        let body = flight.body.clone();
        // The duplicate arrives shortly after the original.
        let rest = flight.due.minus(self.now);
        let due = flight.due.max(self.now).plus(Micros(rest.0 / 4 + 1));
        let same = |f: &&crate::world::InFlight<P>| {
            MessageKey { copy: 0, ..f.key } == MessageKey { copy: 0, ..key }
        };
        let copies = self
            .in_flight()
            .filter(same)
            .map(|f| f.key.copy)
            .max()
            .unwrap_or(0);
        self.launch(
            MessageKey {
                copy: copies.saturating_add(1),
                ..key
            },
            body,
            due,
            None,
            sink,
        );
    }

    fn move_due(&mut self, key: MessageKey, by: Micros, sink: &mut impl Sink<P>) {
        let place = self.place_of(key).expect("the action was validated");
        let flight = self.flights[place as usize]
            .as_mut()
            .expect("the message is in flight");
        if flight.at_the_door {
            return; // already arrived at a paused node
        }
        flight.due = flight.due.plus(Micros(by.0.max(1)));
        let (no, due) = (flight.no, flight.due);
        self.queue.put(due, Due::Arrival { place });
        sink.moved(no, self.now, due);
    }

    fn hasten(&mut self, key: MessageKey, sink: &mut impl Sink<P>) {
        let place = self.place_of(key).expect("the action was validated");
        let flight = self.flights[place as usize]
            .as_mut()
            .expect("the message is in flight");
        if flight.at_the_door {
            return;
        }
        flight.due = self.now;
        let no = flight.no;
        self.queue.put(self.now, Due::Arrival { place });
        sink.moved(no, self.now, self.now);
    }
}
