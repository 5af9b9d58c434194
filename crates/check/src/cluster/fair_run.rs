//! A minimal discrete-event simulation of a fair, fault-free execution, on which `liveness`
//! evaluates its properties.
//!
//! An execution is *fair* if every message is delivered promptly and every timer fires on time.
//! Nothing is repaired: crashed and paused nodes take no steps, and cut links stay cut. A *livelock*
//! is detected when the same state keeps recurring, apart from counters such as terms.

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId, NodeSet};
use quorate_protocol_api::host::Host;
use quorate_protocol_api::{
    Input, MessageBody, Outbox, Protocol, ProtocolEvent, State, TimerDuration,
};
use quorate_sim::rng::{KeyedRng, RngPurpose, sample_duration};

use super::clients::{ClientModel, ClientOutput, Reply};
use super::history_vars::HistoryEvent;
use super::liveness::conditions_of;
use super::local::{LocalState, NodeLocalState};
use super::{Cluster, Envelope};
use crate::model_checker::abstraction;
use crate::model_checker::fingerprint::Fingerprint;
use crate::predicates::{Membership, divergent_replicas};
use crate::progress::{Conditions, Demand, Exemption};
use crate::totality::partial_deliveries;

/// The shortest simulated duration.
const MIN_HORIZON: Micros = Micros::from_millis(60_000);

/// An execution lasts long enough for a client to try every node this many times.
const CLIENT_ROUNDS: u64 = 2;

/// An execution lasts at least this many times as long as its longest timer.
const HORIZON_FACTOR: u64 = 20;

/// Bounds the work for executions that never become quiescent.
const MAX_EVENTS: u32 = 20_000;

const MESSAGE_DELAY: Micros = Micros::from_millis(10);

const CLIENT_TIMEOUT: Micros = Micros::from_millis(1_500);

/// Livelock and convergence detection start after this time.
const WARM_UP: Micros = Micros::from_millis(5_000);

/// The number of earlier occurrences of an abstract state that indicates a livelock.
const LIVELOCK_REPEATS: usize = 2;

/// Leadership counts as stable if the second half of the execution has at most this many elections.
const MAX_LATE_ELECTIONS: usize = 2;

/// The outcome of a fair execution.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct FairOutcome {
    /// For each request that is outstanding at the end, why it is owed no response, if it is not.
    pub unanswered: Vec<Option<Exemption>>,
    /// A client gave up on a request that it may not retry.
    pub has_unretried_request: bool,
    /// A reply left the outcome of a request unknown.
    pub has_unknown_outcome: bool,
    /// Why no nodes have a quorum at the end, which a membership change can cause.
    pub quorum_exemption: Option<Exemption>,
    /// All running members store the same values at the end, or have delivered the
    /// same broadcasts.
    pub converged: bool,
    /// The execution has reached its limit of events, and so shows nothing.
    pub is_unfinished: bool,
    /// The time at which the execution is given up. It grows with the timers that nodes set, and with
    /// each new request.
    horizon: Micros,
    /// The times at which a leader was elected.
    pub elections: Vec<Micros>,
    /// The nodes that have a quorum need a leader at the end, but hear from none.
    lacks_leader: bool,
    /// The period of the livelock, if an abstract state kept recurring (see `abstraction`).
    pub livelock_period: Option<Micros>,
}

impl FairOutcome {
    /// Returns whether leadership was stable, meaning that the second half of the execution had a leader
    /// and few or no elections.
    pub(crate) fn has_stable_leader(&self) -> bool {
        let is_in_second_half = |time: &&Micros| time.0 > self.horizon.0 / 2;
        match self.elections.iter().filter(is_in_second_half).count() {
            0 => !self.lacks_leader,
            late_elections => late_elections <= MAX_LATE_ELECTIONS,
        }
    }
}

/// The condition that ends a fair execution early.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum StopCondition {
    /// No request that has a quorum is outstanding.
    Answered,
    /// A leader has been elected.
    Elected,
    /// All running replicas agree, and the warm-up period is over.
    Converged,
    /// The execution continues until its horizon.
    Never,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum FairEvent<P: Protocol> {
    Arrival(Envelope<P>),
    Timer(NodeId, P::Timer),
    ClientTimeout(ClientId),
}

/// A minimal discrete-event simulation of a fair execution.
struct FairRun<'a, P: Protocol, C: ClientModel> {
    protocol: &'a P,
    clients: &'a C,
    cut_links: Vec<(NodeId, NodeId)>,
    /// The running Byzantine nodes, which take no steps here.
    silenced: NodeSet,
    /// The latest committed configuration.
    membership: Option<Membership>,
    /// The winner of the latest election.
    last_elected: Option<NodeId>,
    /// Whether a request that has a quorum was outstanding after the last step of a client.
    awaits_response: bool,
    /// The state of each node, followed by the state of each client.
    actor_states: Vec<LocalState<P, C>>,
    now: Micros,
    /// Pending events, keyed by time and sequence number.
    queue: BTreeMap<(Micros, u32), FairEvent<P>>,
    /// The sequence number of the most recently scheduled event.
    last_seq: u32,
    /// Each node's active timers with their sequence numbers. Other queued timers are stale.
    active_timers: Vec<Vec<(P::Timer, u32)>>,
    /// The sequence number of each client's active timeout; 0 before the first is set.
    client_timeout_seqs: Vec<u32>,
    /// Each node's clock reading at the start.
    initial_clocks: Vec<Micros>,
    /// Counts the random durations sampled, and seeds the next one.
    rng_counter: u64,
    outcome: FairOutcome,
}

impl<P: Protocol, C: ClientModel> Cluster<P, C> {
    /// Simulates a fair execution from the state that was last passed to `Model::load`.
    pub(super) fn simulate_fair_run(&self, stop_condition: StopCondition) -> FairOutcome {
        let node_count = usize::from(self.cache.protocol.size());
        let mut actor_states: Vec<LocalState<P, C>> = (0..self.cache.actor_count())
            .map(|actor| self.local(actor).clone())
            .collect();
        let Conditions {
            running,
            paused,
            byzantine,
            ..
        } = self.conditions();
        // Progress must not depend on Byzantine nodes, so stop them and discard their messages.
        for node in paused.union(byzantine).iter() {
            if let LocalState::Node(local) = &mut actor_states[node.index()] {
                local.running = None;
            }
        }
        let history = self.histories.resolve(self.current.history);
        let mut fair_run = FairRun {
            protocol: &self.cache.protocol,
            clients: &self.cache.clients,
            cut_links: self.fault_states.resolve(self.current.faults).cuts.clone(),
            membership: history.membership,
            last_elected: history.leaders.last().map(|(_, node)| *node),
            silenced: byzantine.intersection(running),
            awaits_response: false,
            now: Micros::ZERO,
            queue: BTreeMap::new(),
            last_seq: 0,
            active_timers: vec![Vec::new(); node_count],
            client_timeout_seqs: vec![0; actor_states.len() - node_count],
            initial_clocks: self.cache.start_clocks.clone(),
            rng_counter: 0,
            outcome: FairOutcome::default(),
            actor_states,
        };
        for &(id, count) in &self.current.in_flight {
            let envelope = self.cache.envelopes.resolve(id);
            if matches!(envelope.from, Endpoint::Node(from) if byzantine.contains(from)) {
                continue;
            }
            for _ in 0..count {
                fair_run.send(envelope.clone());
            }
        }
        fair_run.start(self.cache.tick);
        fair_run.run(stop_condition);
        fair_run.finish()
    }
}

impl<P: Protocol, C: ClientModel> FairRun<'_, P, C> {
    /// Restarts all timers and starts the clients.
    fn start(&mut self, tick: Option<Micros>) {
        self.allow_time_for_request();
        for node in (0..self.protocol.size()).map(NodeId) {
            let LocalState::Node(local) = &self.actor_states[node.index()] else {
                unreachable!("nodes come first")
            };
            let Some(running) = &local.running else {
                continue;
            };
            if let Some(tick) = tick {
                self.initial_clocks[node.index()] = Micros(tick.0 * u64::from(running.clock));
            }
            for armed in running.timers.clone() {
                self.set_timer(node, armed.timer.clone(), armed.wait);
            }
        }
        for client in (0..self.clients.count()).map(ClientId) {
            self.step_client(client, None);
        }
    }

    fn run(&mut self, stop_condition: StopCondition) {
        let mut abstract_states: Vec<(Fingerprint, Micros)> = Vec::new();
        for _ in 0..MAX_EVENTS {
            let should_stop = match stop_condition {
                StopCondition::Answered => !self.awaits_response,
                StopCondition::Elected => !self.outcome.elections.is_empty(),
                StopCondition::Converged => self.now > WARM_UP && self.replicas_agree(),
                StopCondition::Never => false,
            };
            let Some(((time, seq), event)) = self.queue.pop_first() else {
                return;
            };
            if should_stop || time > self.outcome.horizon {
                return;
            }
            self.now = time;
            let processed = self.process(event, seq);
            if processed && stop_condition == StopCondition::Answered && time > WARM_UP {
                let abstract_state = self.abstract_state();
                let occurrences = abstract_states
                    .iter()
                    .filter(|(seen, _)| *seen == abstract_state);
                let occurrences: Vec<Micros> = occurrences.map(|(_, time)| *time).collect();
                if occurrences.len() >= LIVELOCK_REPEATS {
                    let last = occurrences.last().copied().unwrap_or_default();
                    self.outcome.livelock_period = Some(time.saturating_sub(last));
                    return;
                }
                abstract_states.push((abstract_state, time));
            }
        }
        self.outcome.is_unfinished = true;
    }

    fn finish(self) -> FairOutcome {
        let conditions = self.conditions();
        let exemptions = self.demands().map(|demand| conditions.exemption(demand));
        FairOutcome {
            unanswered: exemptions.collect(),
            quorum_exemption: conditions.quorum_exemption(),
            converged: self.replicas_agree(),
            lacks_leader: self.lacks_leader(&conditions),
            ..self.outcome
        }
    }

    fn lacks_leader(&self, conditions: &Conditions<'_, P>) -> bool {
        let leadership = self.protocol.extensions().leadership;
        if leadership.is_some_and(|it| it.elects_on_demand()) && self.demands().next().is_none() {
            return false;
        }
        let is_leader = |id: NodeId| {
            let LocalState::Node(NodeLocalState {
                durable,
                running: Some(running),
                ..
            }) = &self.actor_states[id.index()]
            else {
                return false;
            };
            match leadership {
                Some(leadership) => leadership.is_leader(id, durable, &running.volatile),
                // A program reports its elections, but not that a leader has stepped down.
                None => self.last_elected == Some(id),
            }
        };
        let with_quorum = conditions.nodes_with_quorum();
        let mut heard = conditions.heard_by(with_quorum).iter();
        !heard.any(is_leader)
    }

    /// Moves the horizon far enough for a request that is issued now.
    fn allow_time_for_request(&mut self) {
        let attempts = CLIENT_ROUNDS * u64::from(self.protocol.size());
        let wait = MIN_HORIZON
            .max(Micros(CLIENT_TIMEOUT.0 * attempts))
            .max(self.protocol.capabilities().max_response_time);
        self.outcome.horizon = self.outcome.horizon.max(self.now.saturating_add(wait));
    }

    fn replicas_agree(&self) -> bool {
        let membership = self.membership;
        let actor_states = (0u8..).map(NodeId).zip(&self.actor_states);
        let members =
            actor_states.filter(|(id, _)| membership.is_none_or(|known| known.is_member(*id)));
        let running = members.filter_map(|(id, local)| match local {
            LocalState::Node(node) => Some((id, &node.durable, &node.running.as_ref()?.volatile)),
            LocalState::Client(_) => None,
        });
        if self.protocol.extensions().broadcasts.is_some() {
            let correct = running.map(|(id, durable, _)| (id, durable));
            return partial_deliveries(self.protocol, correct).is_empty();
        }
        divergent_replicas(self.protocol, running).is_none()
    }

    /// Returns the fingerprint of the abstract state, which ignores counters and absolute time.
    fn abstract_state(&self) -> Fingerprint {
        let live_events = self
            .queue
            .iter()
            .filter(|((_, seq), event)| self.is_live(event, *seq));
        let pending = live_events.map(|((time, _), event)| {
            let fingerprint = match event {
                FairEvent::Arrival(envelope) => abstraction::fingerprint(envelope),
                FairEvent::Timer(node, timer) => abstraction::fingerprint(&(node, timer)),
                FairEvent::ClientTimeout(client) => abstraction::fingerprint(client),
            };
            (time.saturating_sub(self.now).0, fingerprint.0)
        });
        abstraction::fingerprint(&(&self.actor_states, pending.collect::<Vec<_>>()))
    }

    fn conditions(&self) -> Conditions<'_, P> {
        let mut conditions =
            conditions_of(self.protocol, self.actor_states.iter(), &self.cut_links);
        conditions.running = conditions.running.union(self.silenced);
        conditions
    }

    /// Returns what the outstanding requests ask for.
    fn demands(&self) -> impl Iterator<Item = Demand> {
        self.actor_states.iter().filter_map(|local| match local {
            LocalState::Client(client) => self.clients.demand(client),
            LocalState::Node(_) => None,
        })
    }

    /// Returns whether the event has not been cancelled or superseded.
    fn is_live(&self, event: &FairEvent<P>, seq: u32) -> bool {
        match event {
            FairEvent::Arrival(_) => true,
            FairEvent::Timer(node, timer) => {
                let mut active = self.active_timers[node.index()].iter();
                active.any(|active| active.1 == seq && active.0 == *timer)
            }
            FairEvent::ClientTimeout(client) => self.client_timeout_seqs[client.index()] == seq,
        }
    }

    /// Processes an event. Returns `false` if it was stale.
    fn process(&mut self, event: FairEvent<P>, seq: u32) -> bool {
        if !self.is_live(&event, seq) {
            return false;
        }
        match event {
            FairEvent::Arrival(envelope) => match (envelope.from, envelope.to) {
                (Endpoint::Node(from), Endpoint::Client(to)) => {
                    let MessageBody::Response { id, response } = envelope.body else {
                        unreachable!("nodes only send responses to clients")
                    };
                    self.step_client(to, Some((from, Reply { id, response })));
                }
                (from, Endpoint::Node(to)) => {
                    self.step_node(to, Input::from_delivery(from, envelope.body));
                }
                (Endpoint::Client(_), Endpoint::Client(_)) => {
                    unreachable!("clients do not message each other")
                }
            },
            FairEvent::Timer(node, timer) => {
                self.cancel(node, &timer);
                self.step_node(node, Input::Timeout(timer));
            }
            FairEvent::ClientTimeout(client) => self.step_client(client, None),
        }
        true
    }

    fn schedule(&mut self, time: Micros, event: FairEvent<P>) -> u32 {
        self.last_seq += 1;
        self.queue.insert((time, self.last_seq), event);
        self.last_seq
    }

    fn send(&mut self, envelope: Envelope<P>) {
        if let (Endpoint::Node(from), Endpoint::Node(to)) = (envelope.from, envelope.to)
            && self.cut_links.contains(&(from, to))
        {
            return;
        }
        let time = self.now.saturating_add(MESSAGE_DELAY);
        self.schedule(time, FairEvent::Arrival(envelope));
    }

    fn set_timer(&mut self, node: NodeId, timer: P::Timer, wait: TimerDuration) {
        self.cancel(node, &timer);
        self.rng_counter += 1;
        let rng = || KeyedRng::new(0, RngPurpose::Timer, node.0.into(), self.rng_counter);
        let duration = sample_duration(wait, rng);
        let horizon = Micros(duration.0.saturating_mul(HORIZON_FACTOR));
        self.outcome.horizon = self.outcome.horizon.max(horizon);
        let time = self.now.saturating_add(duration);
        let seq = self.schedule(time, FairEvent::Timer(node, timer.clone()));
        self.active_timers[node.index()].push((timer, seq));
    }

    fn cancel(&mut self, node: NodeId, timer: &P::Timer) {
        self.active_timers[node.index()].retain(|(active, _)| active != timer);
    }

    fn step_node(&mut self, me: NodeId, input: Input<P>) {
        let LocalState::Node(NodeLocalState {
            durable,
            running: Some(running),
            ..
        }) = &mut self.actor_states[me.index()]
        else {
            return; // the node is down
        };
        let mut out = Outbox::default();
        let state = State {
            durable,
            volatile: &mut running.volatile,
            clock: self.initial_clocks[me.index()].saturating_add(self.now),
        };
        self.protocol.step(me, state, input, &mut out);
        out.apply(&mut FairRunHost { fair_run: self, me });
    }

    /// Delivers a response to a client, or a timeout if there is none. An idle client then issues
    /// its next request.
    fn step_client(&mut self, me: ClientId, reply: Option<(NodeId, Reply)>) {
        let index = usize::from(self.protocol.size()) + me.index();
        let LocalState::Client(client) = &mut self.actor_states[index] else {
            unreachable!("clients come after nodes")
        };
        let mut output = ClientOutput::default();
        let is_first_step = self.client_timeout_seqs[me.index()] == 0;
        match reply {
            Some((from, reply)) => {
                self.clients.on_response(client, from, reply, &mut output);
                self.outcome.has_unknown_outcome |= output.has_unknown_outcome();
            }
            None if self.clients.is_waiting(client) && !is_first_step => {
                let is_retryable = |command| self.protocol.is_retryable(command);
                let demand = self.clients.demand(client);
                self.outcome.has_unretried_request |=
                    demand.is_some_and(|demand| !is_retryable(demand.command));
                self.clients.retry(client, is_retryable, &mut output);
            }
            None => {}
        }
        if self.clients.can_invoke(client) {
            self.clients.invoke(client, &mut output);
        }
        if !output.events.is_empty() {
            self.allow_time_for_request();
        }
        let conditions = self.conditions();
        let awaits_response = self.demands().any(|it| conditions.has_quorum_for(it));
        self.awaits_response = awaits_response;
        if reply.is_none() || !output.requests.is_empty() {
            let time = self.now.saturating_add(CLIENT_TIMEOUT);
            self.client_timeout_seqs[me.index()] =
                self.schedule(time, FairEvent::ClientTimeout(me));
        }
        for request in output.requests {
            self.send(Envelope {
                from: me.into(),
                to: request.node.into(),
                body: request.body(),
            });
        }
    }
}

/// Applies a node's outputs to the fair execution.
struct FairRunHost<'a, 'b, P: Protocol, C: ClientModel> {
    fair_run: &'a mut FairRun<'b, P, C>,
    me: NodeId,
}

impl<P: Protocol, C: ClientModel> Host<P> for FairRunHost<'_, '_, P, C> {
    fn send(&mut self, to: Endpoint, body: MessageBody<P>) {
        let from = self.me.into();
        self.fair_run.send(Envelope { from, to, body });
    }

    fn set_timer(&mut self, timer: P::Timer, wait: TimerDuration) {
        self.fair_run.set_timer(self.me, timer, wait);
    }

    fn cancel_timer(&mut self, timer: P::Timer) {
        self.fair_run.cancel(self.me, &timer);
    }

    fn on_event(&mut self, event: ProtocolEvent) {
        let fair_run = &mut *self.fair_run;
        match HistoryEvent::from_protocol_event(self.me, event) {
            Some(HistoryEvent::LeaderElected { .. }) => {
                fair_run.outcome.elections.push(fair_run.now);
                fair_run.last_elected = Some(self.me);
            }
            Some(HistoryEvent::Reconfigured(new)) if new.supersedes(fair_run.membership) => {
                fair_run.membership = Some(new);
            }
            _ => {}
        }
    }
}
