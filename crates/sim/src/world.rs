//! The complete state of a simulation and its event loop. Cloning a [`World`] takes a snapshot.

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

/// A node's protocol state together with its status, clock and timers.
#[derive(Clone, Debug)]
pub struct NodeSlot<P: Protocol> {
    pub condition: Condition,
    pub durable: P::Durable,
    /// The disk was erased and the node has not restarted since.
    pub disk_lost: bool,
    pub volatile: P::Volatile,
    pub skew_permille: i16,
    /// The node's clock reading and the simulation time when the skew last changed.
    clock_set: (Micros, Micros),
    pub timers: SmallVec<[Running<P::Timer>; 4]>,
    /// The events that came due while the node was paused, in order.
    pub(crate) door: Vec<Entry>,
    /// The number of random timer durations sampled, which keys the next one.
    pub(crate) draws: u32,
    /// The additional copies of a Byzantine node.
    pub twins: Vec<Twin<P>>,
}

impl<P: Protocol> NodeSlot<P> {
    /// Returns the node's local clock reading at simulation time `now`.
    pub fn clock(&self, now: Micros) -> Micros {
        let (shown, since) = self.clock_set;
        let passed = u128::from(now.minus(since).0);
        let rate = u128::from((1_000 + i32::from(self.skew_permille)).unsigned_abs());
        shown.plus(Micros((passed * 1_000 / rate) as u64))
    }

    /// Changes the rate of the clock and of timers set from now on. The clock does not jump.
    pub(crate) fn skew(&mut self, permille: i16, now: Micros) {
        self.clock_set = (self.clock(now), now);
        self.skew_permille = permille;
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Running<T> {
    pub timer: T,
    pub due: Micros,
    /// The time of the timer's queue entry, which is never later than `due`.
    pub(crate) queued: Micros,
    /// The sequence number of that entry.
    pub(crate) ticket: u64,
    /// The step that last set the timer.
    pub(crate) set_by: u64,
}

/// A message in flight.
#[derive(Clone, Debug)]
pub struct InFlight<P: Protocol> {
    /// The message's sequence number within the run.
    pub no: u32,
    pub key: MessageKey,
    pub body: Body<P>,
    pub due: Micros,
    /// The message has reached a paused node and waits for it to resume.
    pub at_the_door: bool,
    /// The step that sent the message.
    pub(crate) sent_by: u64,
}

/// A client together with its simulator state.
#[derive(Clone, Debug)]
pub struct ClientSlot {
    pub client: Client,
    /// The nodes at which the client retries.
    pub(crate) asks: NodeSet,
    /// The sequence number of the active timeout's queue entry, or 0 if there is none.
    pub(crate) timeout: u64,
    /// The number of timeouts sampled, which keys the next one.
    pub(crate) draws: u32,
    /// The number of workload requests generated.
    pub(crate) requests: u32,
}

/// The state of a simulation: nodes, clients, network and pending events.
#[derive(Clone, Debug)]
pub struct World<P: Protocol> {
    pub protocol: Rc<P>,
    /// The protocol variant that Byzantine nodes run.
    pub(crate) lying: Rc<P>,
    pub network: Network,
    pub nodes: Vec<NodeSlot<P>>,
    pub clients: Vec<ClientSlot>,
    /// A slab of in-flight messages.
    pub(crate) flights: Vec<Option<InFlight<P>>>,
    /// The vacant indices of that slab.
    pub(crate) free: Vec<u32>,
    pub(crate) queue: Queue,
    pub(crate) now: Micros,
    /// The number of events processed.
    pub(crate) steps: u64,
    pub(crate) messages: u32,
    pub(crate) digest: Digest,
    pub(crate) seed: u64,
    pub(crate) habits: Clients,
    /// The scenario's format version, which selects the clients' backoff rule.
    pub(crate) version: u16,
    /// Reused across steps to avoid allocation.
    pub(crate) outbox: Outbox<P>,
}

impl<P: Protocol> World<P> {
    /// Creates a world at time 0 and starts all nodes.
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

    /// Returns a platform-independent hash of the run so far.
    ///
    /// It covers event times, message endpoints, actions, and client requests and responses. The
    /// contents of messages between nodes are excluded, so that refactoring a protocol does not
    /// change it.
    pub fn hash(&self) -> u64 {
        self.digest.value()
    }

    pub fn messages_sent(&self) -> u32 {
        self.messages
    }

    /// Returns the time of the next pending event.
    pub fn next_at(&self) -> Option<Micros> {
        self.queue.peek().map(|entry| entry.at)
    }

    /// Returns the messages in flight, except those that were lost when sent.
    pub fn in_flight(&self) -> impl Iterator<Item = &InFlight<P>> {
        self.flights.iter().flatten()
    }

    /// Processes the next event. Returns `false` if there is none.
    pub fn step(&mut self, sink: &mut impl Sink<P>) -> bool {
        let Some(entry) = self.queue.pop() else {
            return false;
        };
        debug_assert!(entry.at >= self.now, "events are processed in time order");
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
                let running = *running.expect("stale queue entries were discarded");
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

    /// Generates a client's next command according to the workload mix.
    fn next_command(&mut self, client: ClientId) -> Command {
        let habits = self.habits;
        let slot = &mut self.clients[client.index()];
        slot.requests += 1;
        // Written values are unique within a run, so a read identifies the write it observed.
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

    /// Discards cancelled entries from the head of the queue, so that the head is always a real
    /// event.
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
                            // The timer was postponed after this entry was queued.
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

    /// Hashes an event, reports it to the observer and counts it as a step.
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
