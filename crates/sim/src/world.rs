//! The world: nodes with their disks, clients, the network, and what is due. It moves on by one
//! event at a time and is a plain value: a clone of it is a snapshot.

use std::rc::Rc;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_protocols::view_model::Condition;
use quorate_protocols::{Body, Input, Outbox, Protocol};
use smallvec::SmallVec;

use crate::action::MessageKey;
use crate::byzantine::Twin;
use crate::client::Client;
use crate::digest::Digest;
use crate::network::Network;
use crate::observer::{Happening, Sink};
use crate::queue::{Due, Entry, Queue};
use crate::rng::{Draw, For};
use crate::scenario::{Clients, Scenario};

/// A node with everything around it.
#[derive(Clone, Debug)]
pub struct NodeSlot<P: Protocol> {
    pub condition: Condition,
    pub durable: P::Durable,
    /// It was lost and is blank, until the node restarts with a new one.
    pub disk_lost: bool,
    pub volatile: P::Volatile,
    pub skew_permille: i16,
    /// What its clock showed when its skew was last set, and when that was.
    clock_set: (Micros, Micros),
    /// Timers that run: name, when due, the ticket of the queue's entry, the event that set it.
    pub timers: SmallVec<[Running<P::Timer>; 4]>,
    /// What came while the node was paused, in order.
    pub(crate) door: Vec<Entry>,
    /// Durations drawn so far.
    pub(crate) draws: u32,
    /// More copies of it under the same name, if it lies.
    pub twins: Vec<Twin<P>>,
}

impl<P: Protocol> NodeSlot<P> {
    /// What the node's own clock shows: a slow clock shows less than has passed.
    pub fn clock(&self, now: Micros) -> Micros {
        let (shown, since) = self.clock_set;
        let passed = u128::from(now.minus(since).0);
        let rate = u128::from((1_000 + i32::from(self.skew_permille)).unsigned_abs());
        shown.plus(Micros((passed * 1_000 / rate) as u64))
    }

    /// From now on timers and clock run at another speed.
    pub(crate) fn skew(&mut self, permille: i16, now: Micros) {
        self.clock_set = (self.clock(now), now);
        self.skew_permille = permille;
    }
}

/// A timer that runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Running<T> {
    pub timer: T,
    pub due: Micros,
    /// When its entry in the queue comes up: not later than `due`.
    pub(crate) queued: Micros,
    pub(crate) ticket: u64,
    pub(crate) set_by: u64,
}

/// A message under way.
#[derive(Clone, Debug)]
pub struct InFlight<P: Protocol> {
    pub no: u32,
    pub key: MessageKey,
    pub body: Body<P>,
    pub due: Micros,
    pub at_the_door: bool,
    pub(crate) sent_by: u64,
}

/// A client and its timers.
#[derive(Clone, Debug)]
pub struct ClientSlot {
    pub client: Client,
    /// Whom it turns to by itself.
    pub(crate) asks: NodeSet,
    pub(crate) timeout: u64,
    pub(crate) draws: u32,
    pub(crate) requests: u32,
}

/// All there is.
#[derive(Clone, Debug)]
pub struct World<P: Protocol> {
    pub protocol: Rc<P>,
    /// What liars run.
    pub(crate) lying: Rc<P>,
    pub network: Network,
    pub nodes: Vec<NodeSlot<P>>,
    pub clients: Vec<ClientSlot>,
    pub(crate) flights: Vec<Option<InFlight<P>>>,
    pub(crate) free: Vec<u32>,
    pub(crate) queue: Queue,
    pub(crate) now: Micros,
    /// Events so far.
    pub(crate) steps: u64,
    pub(crate) messages: u32,
    pub(crate) digest: Digest,
    pub(crate) seed: u64,
    pub(crate) habits: Clients,
    /// The scenario's version: clients of older ones retry in a simpler way.
    pub(crate) version: u16,
    /// Reused by every step, so that none allocates.
    pub(crate) outbox: Outbox<P>,
}

impl<P: Protocol> World<P> {
    /// A world at time 0 in which every node has just started.
    pub fn new(protocol: Rc<P>, scenario: &Scenario, sink: &mut impl Sink<P>) -> World<P> {
        let (n, seed, habits) = (protocol.size(), scenario.seed, scenario.clients);
        let mut world = World {
            network: Network::new(scenario.network, seed, n, habits.count),
            nodes: Vec::with_capacity(n.into()),
            clients: (0..habits.count)
                .map(|c| ClientSlot {
                    client: Client::new(ClientId(c), protocol.first_contact(ClientId(c)))
                        .needing(protocol.capabilities().replies_needed),
                    asks: NodeSet::all(n),
                    timeout: 0,
                    draws: 0,
                    requests: 0,
                })
                .collect(),
            flights: Vec::new(),
            free: Vec::new(),
            queue: Queue::default(),
            now: Micros::ZERO,
            steps: 0,
            messages: 0,
            digest: Digest::default(),
            seed,
            habits,
            version: scenario.version,
            outbox: Outbox::default(),
            lying: Rc::new(protocol.lying()),
            protocol,
        };
        world.begin_event(Happening::Started, 0, sink);
        for node in (0..n).map(NodeId) {
            let mut durable = world.protocol.blank();
            let mut out = Outbox::default();
            let volatile = world.protocol.start(node, &mut durable, false, &mut out);
            world.nodes.push(NodeSlot {
                condition: Condition::Up,
                durable,
                disk_lost: false,
                volatile,
                skew_permille: 0,
                clock_set: (Micros::ZERO, Micros::ZERO),
                timers: SmallVec::new(),
                door: Vec::new(),
                draws: 0,
                twins: Vec::new(),
            });
            world.outbox = out;
            world.apply_outputs(node, 0, sink);
        }
        if let Some(every) = habits.busy_every {
            for client in (0..habits.count).map(ClientId) {
                let wait = Micros(every.0 / u64::from(habits.count) * u64::from(client.0));
                world
                    .queue
                    .put(wait.plus(Micros(1)), Due::NextRequest { client });
            }
        }
        world
    }

    pub fn now(&self) -> Micros {
        self.now
    }

    pub fn steps(&self) -> u64 {
        self.steps
    }

    /// The same for equal histories on any machine: who sent when to whom, whose timers rang, what
    /// clients asked and were answered. What nodes tell each other is left out, so that a protocol can
    /// be written anew without changing the hash of any run.
    pub fn hash(&self) -> u64 {
        self.digest.value()
    }

    /// Messages sent so far.
    pub fn messages_sent(&self) -> u32 {
        self.messages
    }

    /// When the next event is due; an action may come before it.
    pub fn next_at(&self) -> Option<Micros> {
        self.queue.peek().map(|entry| entry.at)
    }

    /// The messages under way that nothing is known to stop.
    pub fn in_flight(&self) -> impl Iterator<Item = &InFlight<P>> {
        self.flights.iter().flatten()
    }

    /// Moves on by one event; false when nothing is due.
    pub fn step(&mut self, sink: &mut impl Sink<P>) -> bool {
        let Some(entry) = self.queue.pop() else {
            return false;
        };
        debug_assert!(entry.at >= self.now, "time runs forward");
        self.now = entry.at;
        match entry.due {
            Due::Arrival { place } => self.arrive(entry, place, sink),
            Due::Timer { node, persona } => {
                let slot = &self.nodes[node.index()];
                let running = slot
                    .persona(persona.into())
                    .timers
                    .iter()
                    .find(|running| running.ticket == entry.ticket);
                let running = *running.expect("an entry called off is dropped when it comes up");
                if slot.condition == Condition::Paused {
                    self.nodes[node.index()].door.push(entry);
                } else {
                    self.nodes[node.index()]
                        .persona_mut(persona.into())
                        .timers
                        .retain(|running| running.ticket != entry.ticket);
                    self.begin_event(Happening::Rang(node, running.timer), running.set_by, sink);
                    self.step_node(node, persona.into(), Input::Timeout(running.timer), sink);
                }
            }
            Due::ClientTimeout { client } => {
                let slot = &mut self.clients[client.index()];
                let client_state = &mut slot.client;
                let repeats = client_state
                    .asking
                    .is_some_and(|asking| self.protocol.may_repeat(asking.command));
                let wish = if repeats {
                    client_state.retry(slot.asks)
                } else {
                    client_state.give_up(self.protocol.size())
                };
                self.begin_event(Happening::Asked(client), self.steps, sink);
                self.grant(client, wish, sink);
            }
            Due::NextRequest { client } => {
                let command = self.next_command(client);
                self.clients[client.index()].client.want(command, None);
                self.begin_event(Happening::Asked(client), self.steps, sink);
                self.ask_next(client, sink);
            }
        }
        self.drop_stale();
        true
    }

    /// What a busy client asks for next, by the scenario's mix.
    fn next_command(&mut self, client: ClientId) -> Command {
        let habits = self.habits;
        let slot = &mut self.clients[client.index()];
        slot.requests += 1;
        // Every value is written once in a run, so that a read tells which write it saw.
        let each = u32::from(habits.count);
        let value = (slot.requests - 1).wrapping_mul(each) + u32::from(client.0) + 1;
        let mut draw = Draw::new(
            self.seed,
            For::Command,
            client.0.into(),
            slot.requests.into(),
        );
        let key = Key((draw.between(1, habits.keys.max(1).into()) - 1) as u8);
        let kind = draw.between(1, 100) as u8;
        if kind <= habits.read_percent {
            Command::Read { key }
        } else if kind <= habits.read_percent.saturating_add(habits.append_percent) {
            let digit = value % 9 + 1;
            Command::Append { key, digit }
        } else if kind
            <= habits
                .read_percent
                .saturating_add(habits.append_percent)
                .saturating_add(habits.swap_percent)
        {
            let from = slot.client.last_seen(key);
            Command::Swap {
                key,
                from,
                to: value,
            }
        } else {
            Command::Write { key, value }
        }
    }

    /// Takes entries that were called off from the head of the queue, so that its head is true.
    pub(crate) fn drop_stale(&mut self) {
        while let Some(&entry) = self.queue.peek() {
            let live = match entry.due {
                Due::Arrival { place } => self.flights[place as usize]
                    .as_ref()
                    .is_some_and(|f| f.due == entry.at && !f.at_the_door),
                Due::Timer { node, persona } => {
                    let timers = &mut self.nodes[node.index()].persona_mut(persona.into()).timers;
                    match timers
                        .iter_mut()
                        .find(|running| running.ticket == entry.ticket)
                    {
                        Some(running) if running.due > entry.at => {
                            // It was put off in the meantime.
                            running.queued = running.due;
                            running.ticket = self.queue.put(running.due, entry.due);
                            false
                        }
                        running => running.is_some(),
                    }
                }
                Due::ClientTimeout { client } => {
                    self.clients[client.index()].timeout == entry.ticket
                }
                Due::NextRequest { .. } => self.habits.busy_every.is_some(),
            };
            if live {
                return;
            }
            self.queue.pop();
        }
    }

    /// Opens the record of an event and counts it.
    pub(crate) fn begin_event(&mut self, what: Happening<P>, cause: u64, sink: &mut impl Sink<P>) {
        match &what {
            Happening::Started => self.digest.add(&0u8),
            Happening::Arrived(no) => self.digest.add(&(1u8, self.now, no)),
            Happening::Rang(node, _) => self.digest.add(&(2u8, self.now, node)),
            Happening::Asked(client) => self.digest.add(&(3u8, self.now, client)),
            Happening::Acted(action) => self.digest.add(&(4u8, self.now, action)),
        }
        sink.event(self.now, what, cause);
        self.steps += 1;
    }
}
