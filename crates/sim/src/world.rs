//! The complete state of a simulation and its event loop. Cloning a [`World`] takes a snapshot.
//!
//! A twin is one of the copies that make up a Byzantine node (see the `byzantine` module). An
//! honest node has only twin 0, the node itself.

use std::rc::Rc;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::rules::RuleOverride;
use quorate_protocol_api::{Input, MessageBody, Outbox, Protocol};
use smallvec::SmallVec;

use crate::action::MessageKey;
use crate::byzantine::Twin;
use crate::client::{Client, QueuedRequest};
use crate::digest::{Digest, tag};
use crate::load::DoneRequests;
use crate::network::Network;
use crate::observer::{Observer, SimEvent};
use crate::queue::{EventQueue, PendingEvent, QueuedEvent};
use crate::rng::{KeyedRng, RngPurpose};
use crate::scenario::{ClientSettings, Scenario};
use crate::service::ServiceQueue;

/// A run ends when more messages than this are in flight, plus an allowance for each pair of nodes.
const MAX_IN_FLIGHT: usize = 50_000;
/// Leaves room for every client's request to make all nodes write to each other several times.
const MAX_IN_FLIGHT_PER_LINK: usize = 64;

/// A node's protocol state together with its status, clock and timers.
#[derive(Clone, Debug)]
pub struct SimNode<P: Protocol> {
    pub status: NodeStatus,
    pub durable: P::Durable,
    /// The disk was erased and the node has not restarted since.
    pub disk_lost: bool,
    pub volatile: P::Volatile,
    /// How much slower (positive) or faster (negative) the node's clock runs, in thousandths.
    pub skew_permille: i16,
    /// The node's clock reading and the simulation time when the skew last changed.
    clock_base: (Micros, Micros),
    pub timers: SmallVec<ActiveTimer<P::Timer>, 4>,
    /// The events that came due while the node was paused, in order.
    pub(crate) deferred: Vec<QueuedEvent>,
    pub(crate) service: ServiceQueue,
    /// The number of random timer durations sampled so far. The count seeds the next duration.
    pub(crate) rng_counter: u32,
    /// The additional copies of a Byzantine node.
    pub twins: Vec<Twin<P>>,
}

impl<P: Protocol> SimNode<P> {
    /// Returns the node's local clock reading at simulation time `now`.
    pub fn clock(&self, now: Micros) -> Micros {
        let (base, since) = self.clock_base;
        let elapsed = u128::from(now.saturating_sub(since).0);
        let rate = u128::from((1_000 + i32::from(self.skew_permille)).unsigned_abs());
        base.saturating_add(Micros((elapsed * 1_000 / rate) as u64))
    }

    /// Changes the rate of the clock and of timers set from now on. The clock does not jump.
    pub(crate) fn set_skew(&mut self, permille: i16, now: Micros) {
        self.clock_base = (self.clock(now), now);
        self.skew_permille = permille;
    }
}

/// A timer that a node has set and that has not fired yet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ActiveTimer<T> {
    pub timer: T,
    /// The time at which the timer fires, on the [timer clock](World::timer_clock).
    pub due: Micros,
    /// The due time of the timer's queue entry, which is never later than `due`.
    pub(crate) queue_entry_due: Micros,
    /// The sequence number of the timer's queue entry.
    pub(crate) seq: u64,
}

/// A message in flight.
#[derive(Clone, Debug)]
pub struct InFlight<P: Protocol> {
    /// The message's sequence number within the run.
    pub id: u32,
    pub key: MessageKey,
    pub body: MessageBody<P>,
    pub sent_at: Micros,
    /// The time at which the message arrives, or [`NEVER`](crate::manual::NEVER) while it waits in
    /// manual mode.
    pub due: Micros,
    /// The message has arrived, and waits for a node that is paused or busy.
    pub deferred: bool,
    /// An action delivers the message, so it takes no service time.
    pub(crate) bypasses_queue: bool,
    /// The rules to force in the step that handles the message.
    pub overrides: Vec<RuleOverride>,
}

/// A client together with its simulator state.
#[derive(Clone, Debug)]
pub struct SimClient {
    pub client: Client,
    /// The nodes at which the client retries.
    pub(crate) retry_nodes: NodeSet,
    /// The sequence number of the active timeout's queue entry, or 0 if there is none.
    pub(crate) timeout_seq: u64,
    /// The number of random timeouts sampled so far. The count seeds the next timeout.
    pub(crate) rng_counter: u32,
    /// The number of workload requests generated.
    pub(crate) requests: u32,
    /// When the latest request was first sent.
    pub(crate) invoked_at: Micros,
}

impl SimClient {
    pub(crate) fn new(protocol: &impl Protocol, id: ClientId) -> SimClient {
        SimClient {
            client: Client::new(id, protocol.default_node(id))
                .with_replies_needed(protocol.capabilities().replies_needed),
            retry_nodes: NodeSet::all(protocol.size()),
            timeout_seq: 0,
            rng_counter: 0,
            requests: 0,
            invoked_at: Micros::ZERO,
        }
    }
}

/// The state of a simulation: nodes, clients, network and pending events.
#[derive(Clone, Debug)]
pub struct World<P: Protocol> {
    pub protocol: Rc<P>,
    /// The protocol variant that Byzantine nodes run.
    pub(crate) byzantine_protocol: Rc<P>,
    pub network: Network,
    pub nodes: Vec<SimNode<P>>,
    pub clients: Vec<SimClient>,
    /// A slab of in-flight messages.
    pub(crate) in_flight: Vec<Option<InFlight<P>>>,
    /// The indices of the vacant elements of `in_flight`.
    pub(crate) free_indices: Vec<u32>,
    pub(crate) queue: EventQueue,
    pub(crate) now: Micros,
    /// The number of events processed.
    pub(crate) steps: u64,
    /// The number of messages sent so far.
    pub(crate) message_count: u32,
    pub(crate) done: DoneRequests,
    pub(crate) digest: Digest,
    pub(crate) seed: u64,
    pub(crate) client_settings: ClientSettings,
    /// Reused across steps to avoid allocation.
    pub(crate) outbox: Outbox<P>,
}

impl<P: Protocol> World<P> {
    /// Creates a world at time 0 and starts all nodes.
    pub fn new(protocol: Rc<P>, scenario: &Scenario, observer: &mut impl Observer<P>) -> World<P> {
        let node_count = protocol.size();
        let seed = scenario.seed;
        let client_settings = scenario.clients;
        let mut world = World {
            network: Network::new(scenario.network, seed, node_count, client_settings.count),
            nodes: Vec::with_capacity(node_count.into()),
            clients: (0..client_settings.count)
                .map(|index| SimClient::new(&*protocol, ClientId(index)))
                .collect(),
            in_flight: Vec::new(),
            free_indices: Vec::new(),
            queue: EventQueue::default(),
            now: Micros::ZERO,
            steps: 0,
            message_count: 0,
            done: DoneRequests::default(),
            digest: Digest::default(),
            seed,
            client_settings,
            outbox: Outbox::default(),
            byzantine_protocol: Rc::new(protocol.byzantine_variant()),
            protocol,
        };
        world.begin_event(SimEvent::Started, observer);
        for node in (0..node_count).map(NodeId) {
            let mut durable = world.protocol.initial_durable();
            let mut outbox = Outbox {
                tallies: observer.wants_tallies().then(Vec::new),
                ..Outbox::default()
            };
            let is_restart = false;
            let volatile = world
                .protocol
                .start(node, &mut durable, is_restart, &mut outbox);
            world.nodes.push(SimNode {
                status: NodeStatus::Up,
                durable,
                disk_lost: false,
                volatile,
                skew_permille: 0,
                clock_base: (Micros::ZERO, Micros::ZERO),
                timers: SmallVec::new(),
                deferred: Vec::new(),
                service: ServiceQueue::default(),
                rng_counter: 0,
                twins: Vec::new(),
            });
            world.outbox = outbox;
            world.apply_outputs(node, 0, observer);
        }
        if let Some(interval) = client_settings.request_interval {
            for client in (0..client_settings.count).map(ClientId) {
                let duration =
                    Micros(interval.0 / u64::from(client_settings.count) * u64::from(client.0));
                world.queue.push(
                    duration.saturating_add(Micros(1)),
                    PendingEvent::NextRequest { client },
                );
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
        self.message_count
    }

    pub fn in_flight_count(&self) -> usize {
        self.in_flight.len() - self.free_indices.len()
    }

    /// Returns whether so many messages are in flight that the run has ended, before it could
    /// exhaust the memory. No event or action follows.
    pub fn has_message_storm(&self) -> bool {
        self.in_flight_count() > MAX_IN_FLIGHT + MAX_IN_FLIGHT_PER_LINK * self.nodes.len().pow(2)
    }

    /// Returns an error if a message storm has ended the run.
    pub fn check_message_storm(&self) -> Result<(), LocalizedMsg> {
        if self.has_message_storm() {
            let count = self.in_flight_count() as u32;
            return Err(msg!("error.message_storm", time = self.now, count = count));
        }
        Ok(())
    }

    /// Returns the time of the next pending event.
    pub fn next_event_time(&self) -> Option<Micros> {
        let next = self.queue.peek().filter(|_| !self.has_message_storm());
        next.map(|entry| entry.at)
    }

    /// Returns the messages in flight, except those that were lost when sent.
    pub fn in_flight(&self) -> impl Iterator<Item = &InFlight<P>> {
        self.in_flight.iter().flatten()
    }

    /// Returns the nodes that serve `key`, whether or not they are running.
    pub fn replicas_of(&self, key: Key) -> NodeSet {
        let is_replica = |node: &NodeId| {
            let durable = &self.nodes[node.index()].durable;
            self.protocol.is_replica(*node, durable, key)
        };
        let nodes = NodeSet::all(self.protocol.size()).iter();
        nodes.filter(is_replica).collect()
    }

    /// Returns the nodes that have been told to vote no, whether or not they are running.
    pub fn refusing_nodes(&self) -> NodeSet {
        let Some(refusals) = self.protocol.extensions().refusals else {
            return NodeSet::EMPTY;
        };
        let is_refusing = |node: &NodeId| refusals.is_refusing(&self.nodes[node.index()].durable);
        NodeSet::all(self.protocol.size())
            .iter()
            .filter(is_refusing)
            .collect()
    }

    /// Processes the next event. Returns `false` if there is none.
    pub fn step(&mut self, observer: &mut impl Observer<P>) -> bool {
        if self.has_message_storm() {
            return false;
        }
        let Some(entry) = self.queue.pop() else {
            return false;
        };
        debug_assert!(entry.at >= self.now, "events are processed in time order");
        self.now = entry.at;
        match entry.event {
            PendingEvent::Arrival { index } => self.on_arrival(entry, index, observer),
            PendingEvent::Timer { node, twin_index } => {
                let sim_node = &self.nodes[node.index()];
                let active_timer = sim_node
                    .twin(twin_index.into())
                    .timers
                    .iter()
                    .find(|active_timer| active_timer.seq == entry.seq);
                let active_timer = active_timer.expect("stale queue entries were discarded");
                let timer = active_timer.timer.clone();
                if sim_node.status == NodeStatus::Paused {
                    self.nodes[node.index()].deferred.push(entry);
                } else {
                    self.nodes[node.index()]
                        .twin_mut(twin_index.into())
                        .timers
                        .retain(|active_timer| active_timer.seq != entry.seq);
                    self.begin_event(SimEvent::TimerFired(node, timer.clone()), observer);
                    self.step_node(node, twin_index.into(), Input::Timeout(timer), observer);
                }
            }
            PendingEvent::ServiceEnd { node } => self.on_service_end(node, observer),
            PendingEvent::ClientTimeout { client } => {
                let client_action = self.on_client_timeout(client);
                self.begin_event(SimEvent::ClientTimerFired(client), observer);
                self.apply_client_action(client, client_action, observer);
            }
            PendingEvent::NextRequest { client } => {
                let command = self.next_command(client);
                self.clients[client.index()]
                    .client
                    .enqueue(QueuedRequest::new(command));
                self.begin_event(SimEvent::ClientTimerFired(client), observer);
                self.start_next_request(client, observer);
            }
        }
        self.discard_or_requeue_stale_events();
        true
    }

    /// Processes all events due at or before `until`, and advances the clock to that time.
    pub fn run_until(&mut self, until: Micros, observer: &mut impl Observer<P>) {
        while self.next_event_time().is_some_and(|next| next <= until) {
            self.step(observer);
        }
        self.advance_to(until);
    }

    /// Generates a client's next command according to the workload mix.
    fn next_command(&mut self, client: ClientId) -> Command {
        let client_settings = self.client_settings;
        let sim_client = &mut self.clients[client.index()];
        sim_client.requests += 1;
        // Written values are unique within a run, so a read identifies the write it observed.
        let client_count = u32::from(client_settings.count);
        let value = (sim_client.requests - 1).wrapping_mul(client_count) + u32::from(client.0) + 1;
        let mut rng = KeyedRng::new(
            self.seed,
            RngPurpose::Command,
            client.0.into(),
            sim_client.requests.into(),
        );
        let key = Key((rng.between(1, client_settings.keys.max(1).into()) - 1) as u8);
        let roll = rng.between(1, 100) as u8;
        if roll <= client_settings.read_percent {
            Command::Read { key }
        } else if roll
            <= client_settings
                .read_percent
                .saturating_add(client_settings.append_percent)
        {
            let digit = value % 9 + 1;
            Command::Append { key, digit }
        } else if roll
            <= client_settings
                .read_percent
                .saturating_add(client_settings.append_percent)
                .saturating_add(client_settings.swap_percent)
        {
            let from = sim_client.client.last_seen(key);
            Command::CompareAndSwap {
                key,
                from,
                to: value,
            }
        } else {
            Command::Write { key, value }
        }
    }

    /// Discards cancelled entries and requeues postponed timers until the head of the queue is an
    /// event that will really happen at its due time.
    pub(crate) fn discard_or_requeue_stale_events(&mut self) {
        while let Some(&entry) = self.queue.peek() {
            let is_live = match entry.event {
                PendingEvent::Arrival { index } => self.in_flight[index as usize]
                    .as_ref()
                    .is_some_and(|message| message.due == entry.at && !message.deferred),
                PendingEvent::Timer { node, twin_index } => {
                    let timers = &mut self.nodes[node.index()].twin_mut(twin_index.into()).timers;
                    match timers
                        .iter_mut()
                        .find(|active_timer| active_timer.seq == entry.seq)
                    {
                        Some(active_timer) if active_timer.due > entry.at => {
                            // The timer was postponed after this entry was queued.
                            active_timer.queue_entry_due = active_timer.due;
                            active_timer.seq = self.queue.push(active_timer.due, entry.event);
                            false
                        }
                        active_timer => active_timer.is_some(),
                    }
                }
                PendingEvent::ClientTimeout { client } => {
                    self.clients[client.index()].timeout_seq == entry.seq
                }
                PendingEvent::ServiceEnd { node } => {
                    self.nodes[node.index()].service.is_ended_by(entry.seq)
                }
                PendingEvent::NextRequest { .. } => self.client_settings.request_interval.is_some(),
            };
            if is_live {
                return;
            }
            self.queue.pop();
        }
    }

    /// Hashes an event, reports it to the observer and counts it as a step.
    pub(crate) fn begin_event(&mut self, event: SimEvent<P>, observer: &mut impl Observer<P>) {
        match &event {
            SimEvent::Started => self.digest.add(&tag::STARTED),
            SimEvent::Arrived(id) => self.digest.add(&(tag::ARRIVED, self.now, id)),
            SimEvent::TimerFired(node, _) => self.digest.add(&(tag::TIMER_FIRED, self.now, node)),
            SimEvent::ClientTimerFired(client) => {
                self.digest.add(&(tag::CLIENT_REQUEST, self.now, client));
            }
            SimEvent::Action(action) => {
                self.digest.add(&(tag::ACTION, self.now));
                self.digest.add_action(action);
            }
        }
        observer.on_event(self.now, event);
        self.steps += 1;
    }
}
