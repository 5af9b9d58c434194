//! Memoizes the transitions of individual actors (nodes and clients), keyed by state id and event
//! id.

mod node;

use quorate_core::ids::{ClientId, Endpoint, EndpointSet, Micros, NodeId};
use quorate_core::op::{AdminCommand, Response};
use quorate_protocol_api::{MessageBody, Protocol};

use super::byzantine::twin_peer_sets;
use super::clients::{ClientModel, ClientOutput, Reply};
use super::history_vars::HistoryEvent;
use super::local::{ActorState, LocalState};
use super::{Envelope, Step, TrackedHistory};
use crate::model_checker::fingerprint::{Fingerprint, Fingerprinter};
use crate::model_checker::interner::{Interner, PairMap};

/// The most nodes and clients in one model.
const MAX_ACTORS: usize = 128;

// Event ids. An id below `KILL` means the delivery of the message with that id. The ids of all
// other events start at `KILL`.
pub(super) const KILL: u32 = 1 << 31;
pub(super) const RESTART: u32 = KILL + 1;
pub(super) const PAUSE: u32 = KILL + 2;
pub(super) const RESUME: u32 = KILL + 3;
pub(super) const INVOKE: u32 = KILL + 4;
pub(super) const RETRY: u32 = KILL + 5;
/// One unit of time passes.
pub(super) const TICK: u32 = KILL + 6;
pub(super) const LOSE_DISK: u32 = KILL + 7;
/// The base id of timer events; see [`timer_event`].
pub(super) const FIRE_TIMER: u32 = KILL + 16;
/// The bit offset of the twin index within a timer event.
const TWIN_SHIFT: u32 = 24;
/// The base id of the events that make a node Byzantine, one for each peer set.
pub(super) const EQUIVOCATE: u32 = KILL + (1 << 29);
/// The base id of admin commands.
pub(super) const ADMIN: u32 = KILL + (1 << 30);

/// The result of applying one event to one actor state.
#[derive(Clone, Copy, Debug)]
pub(super) struct CachedTransition {
    /// The id of the resulting actor state.
    pub next_state: u32,
    /// The start of the range of sent messages in `TransitionCache::sends`.
    sends_start: u32,
    /// The exclusive end of that range.
    sends_end: u32,
    /// The id of the list of history events, if there are any.
    pub events: Option<u32>,
    /// The change to the global fingerprint from the actor's state and the consumed and sent
    /// messages.
    pub fingerprint_delta: Fingerprint,
    /// The event changes nothing and produces no successor.
    pub is_no_op: bool,
}

/// The interned actor states and messages, and the transitions computed so far.
#[derive(Clone, Debug)]
pub(super) struct TransitionCache<P: Protocol, C: ClientModel> {
    pub protocol: P,
    pub clients: C,
    pub fingerprinter: Fingerprinter,
    pub actor_states: Interner<ActorState<P, C>>,
    pub envelopes: Interner<Envelope<P>>,
    /// The receiving actor of each message, by message id.
    pub receivers: Vec<u8>,
    /// Whether each message is a response that carries a value, by message id.
    pub carries_value: Vec<bool>,
    pub timers: Interner<P::Timer>,
    /// The interned lists of history events that transitions produce.
    pub event_lists: Interner<Vec<HistoryEvent>>,
    /// The admin commands that may be issued, with their target nodes.
    pub admin_commands: Vec<(NodeId, AdminCommand)>,
    /// For each node, the peer sets that a twin of it may talk to.
    pub twin_peer_sets: Vec<Vec<EndpointSet>>,
    /// The protocol variant that Byzantine nodes run.
    byzantine_protocol: P,
    /// The duration of a tick, for protocols that rely on clocks.
    pub tick: Option<Micros>,
    /// The reading of each node's clock when the search starts. Without ticks, it never changes.
    pub start_clocks: Vec<Micros>,
    pub tracked: TrackedHistory,
    /// In some cached transition, a reply has left the outcome of a request unknown.
    pub has_unknown_outcome: bool,
    transitions: Vec<CachedTransition>,
    /// The ids of the messages sent by all cached transitions, concatenated.
    sends: Vec<u32>,
    /// Maps a state id and an event id to an index into `transitions`.
    lookup: PairMap,
}

/// The message ids and history events produced by a step.
#[derive(Default)]
struct StepOutput {
    /// The ids of the messages sent.
    sends: Vec<u32>,
    events: Vec<HistoryEvent>,
}

/// Decodes a timer event into its timer id and twin index.
fn decode_timer_event(event: u32) -> (u32, u8) {
    let timer = event - FIRE_TIMER;
    (timer & ((1 << TWIN_SHIFT) - 1), (timer >> TWIN_SHIFT) as u8)
}

/// Encodes a timer id and twin index as an event id.
pub(super) fn timer_event(timer: u32, twin_index: usize) -> u32 {
    FIRE_TIMER + timer + ((twin_index as u32) << TWIN_SHIFT)
}

impl<P: Protocol, C: ClientModel> TransitionCache<P, C> {
    pub(crate) fn new(
        protocol: P,
        clients: C,
        tracked: TrackedHistory,
        fingerprinter: Fingerprinter,
    ) -> TransitionCache<P, C> {
        assert!(
            usize::from(protocol.size()) + usize::from(clients.count()) <= MAX_ACTORS,
            "at most {MAX_ACTORS} actors are supported"
        );
        TransitionCache {
            admin_commands: Vec::new(),
            tick: protocol.capabilities().time_unit,
            start_clocks: vec![Micros::ZERO; protocol.size().into()],
            twin_peer_sets: (0..protocol.size())
                .map(|node| twin_peer_sets(NodeId(node), protocol.size(), clients.count()))
                .collect(),
            byzantine_protocol: protocol.byzantine_variant(),
            protocol,
            clients,
            fingerprinter,
            actor_states: Interner::default(),
            envelopes: Interner::default(),
            receivers: Vec::new(),
            carries_value: Vec::new(),
            timers: Interner::default(),
            event_lists: Interner::default(),
            tracked,
            has_unknown_outcome: false,
            transitions: Vec::new(),
            sends: Vec::new(),
            lookup: PairMap::default(),
        }
    }

    /// Returns the number of nodes plus clients.
    pub(crate) fn actor_count(&self) -> u8 {
        self.protocol.size() + self.clients.count()
    }

    /// Starts all actors. Returns their state ids, the ids of the messages sent, and the history
    /// events.
    pub(crate) fn start(&mut self) -> (Vec<u32>, Vec<u32>, Vec<HistoryEvent>) {
        let mut actor_states = Vec::new();
        let mut step_output = StepOutput::default();
        for node in (0..self.protocol.size()).map(NodeId) {
            let durable = self.protocol.initial_durable();
            let local = self.start_node(node, durable, None, &mut step_output);
            actor_states.push(self.intern_actor(node.0, LocalState::Node(local)));
        }
        for client in (0..self.clients.count()).map(ClientId) {
            let mut output = ClientOutput::default();
            let local = self.clients.start(client, &mut output);
            self.apply_client_output(client, output, &mut step_output);
            let actor = self.protocol.size() + client.0;
            actor_states.push(self.intern_actor(actor, LocalState::Client(local)));
        }
        let tracked = self.tracked;
        step_output
            .events
            .retain(|history_event| history_event.is_tracked(tracked));
        (actor_states, step_output.sends, step_output.events)
    }

    /// Returns the transition for an actor state and an event, computing it on first use.
    pub(crate) fn get(&mut self, state_id: u32, event: u32) -> CachedTransition {
        if let Some(id) = self.lookup.get(state_id, event) {
            return self.transitions[id as usize];
        }
        let transition = self.compute(state_id, event);
        let id = self.transitions.len() as u32;
        self.transitions.push(transition);
        self.lookup.insert(state_id, event, id);
        transition
    }

    pub(crate) fn sends(&self, transition: &CachedTransition) -> &[u32] {
        &self.sends[transition.sends_start as usize..transition.sends_end as usize]
    }

    /// Decodes an event id.
    pub(crate) fn step(&self, actor: u8, event: u32) -> Step<P> {
        let node = NodeId(actor);
        let client = || ClientId(actor - self.protocol.size());
        match event {
            KILL => Step::Kill(node),
            RESTART => Step::Restart(node),
            LOSE_DISK => Step::LoseDisk(node),
            PAUSE => Step::Pause(node),
            RESUME => Step::Resume(node),
            INVOKE => Step::Invoke(client()),
            RETRY => Step::Retry(client()),
            admin_event if admin_event >= ADMIN => {
                Step::Admin(node, self.admin_commands[(admin_event - ADMIN) as usize].1)
            }
            twin_event if twin_event >= EQUIVOCATE => Step::Equivocate(
                node,
                self.twin_peer_sets[node.index()][(twin_event - EQUIVOCATE) as usize],
            ),
            timer if timer >= FIRE_TIMER => {
                let (timer, twin_index) = decode_timer_event(timer);
                Step::FireTimer(node, self.timers.resolve(timer).clone(), twin_index)
            }
            message => Step::Deliver(self.envelopes.resolve(message).clone()),
        }
    }

    pub(crate) fn intern_actor(&mut self, actor: u8, local: LocalState<P, C>) -> u32 {
        self.actor_states
            .intern(ActorState { actor, local }, &self.fingerprinter)
    }

    pub(crate) fn intern_message(
        &mut self,
        from: Endpoint,
        to: Endpoint,
        body: MessageBody<P>,
    ) -> u32 {
        let receiver = match to {
            Endpoint::Node(node) => node.0,
            Endpoint::Client(client) => self.protocol.size() + client.0,
        };
        let carries_value = matches!(
            body,
            MessageBody::Response {
                response: Response::Done { value: Some(_) },
                ..
            }
        );
        let id = self
            .envelopes
            .intern(Envelope { from, to, body }, &self.fingerprinter);
        if id as usize == self.receivers.len() {
            self.receivers.push(receiver);
            self.carries_value.push(carries_value);
        }
        id
    }

    fn compute(&mut self, state_id: u32, event: u32) -> CachedTransition {
        let ActorState { actor, mut local } = self.actor_states.resolve(state_id).clone();
        let mut step_output = StepOutput::default();
        match &mut local {
            LocalState::Node(node) => self.step_node(NodeId(actor), node, event, &mut step_output),
            LocalState::Client(client) => {
                let me = ClientId(actor - self.protocol.size());
                self.step_client(me, client, event, &mut step_output);
            }
        }
        let tracked = self.tracked;
        step_output
            .events
            .retain(|history_event| history_event.is_tracked(tracked));
        let next_state = self.intern_actor(actor, local);
        let is_no_op =
            next_state == state_id && step_output.sends.is_empty() && step_output.events.is_empty();
        let mut fingerprint_delta = self
            .actor_states
            .fingerprint(next_state)
            .wrapping_sub(self.actor_states.fingerprint(state_id));
        if event < KILL {
            fingerprint_delta = fingerprint_delta.wrapping_sub(self.envelopes.fingerprint(event));
        }
        for &sent in &step_output.sends {
            fingerprint_delta = fingerprint_delta.wrapping_add(self.envelopes.fingerprint(sent));
        }
        let events = if step_output.events.is_empty() {
            None
        } else {
            Some(
                self.event_lists
                    .intern(step_output.events, &self.fingerprinter),
            )
        };
        let sends_start = self.sends.len() as u32;
        self.sends.extend(step_output.sends);
        CachedTransition {
            next_state,
            sends_start,
            sends_end: self.sends.len() as u32,
            events,
            fingerprint_delta,
            is_no_op,
        }
    }

    fn step_client(
        &mut self,
        me: ClientId,
        client: &mut C::Client,
        event: u32,
        step_output: &mut StepOutput,
    ) {
        let mut output = ClientOutput::default();
        match event {
            INVOKE => self.clients.invoke(client, &mut output),
            RETRY => {
                let is_retryable = |command| self.protocol.is_retryable(command);
                self.clients.retry(client, is_retryable, &mut output);
            }
            message => {
                let envelope = self.envelopes.resolve(message);
                let (Endpoint::Node(from), MessageBody::Response { id, response }) =
                    (envelope.from, &envelope.body)
                else {
                    unreachable!("nodes only send responses to clients")
                };
                let id = *id;
                let response = *response;
                self.clients
                    .on_response(client, from, Reply { id, response }, &mut output);
                self.has_unknown_outcome |= output.has_unknown_outcome();
            }
        }
        self.apply_client_output(me, output, step_output);
    }

    fn apply_client_output(
        &mut self,
        me: ClientId,
        output: ClientOutput,
        step_output: &mut StepOutput,
    ) {
        for request in output.requests {
            let id = self.intern_message(me.into(), request.node.into(), request.body());
            step_output.sends.push(id);
        }
        step_output.events.extend(output.events);
    }
}
