//! Liveness checking by simulating a fair continuation of a state.
//!
//! Every consensus protocol has an asynchronous schedule that never decides (Fischer, Lynch and
//! Paterson, 1985), and exhausting the budgets stops the search even though timers and clients
//! would go on. Liveness is therefore checked on one fault-free, timed execution from the state:
//! every message takes the same short delay, timers fire on time (randomized if the protocol asks
//! for it), and clients retry. A cluster that makes no progress under these conditions is
//! deadlocked or livelocked.

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId, NodeSet};
use quorate_protocols::host::Host;
use quorate_protocols::{
    Input, MessageBody, Outbox, Protocol, ProtocolEvent, State, TimerDuration,
};
use quorate_sim::rng::{KeyedRng, RngPurpose, sample_duration};

use super::clients::{ClientModel, ClientOutput, Reply};
use super::local::{LocalState, NodeLocalState};
use super::{Cluster, Envelope};
use crate::model_checker::abstraction;
use crate::model_checker::fingerprint::Fingerprint;
use crate::predicates::divergent_replicas;

/// The simulated duration, which is several times longer than any timeout.
const HORIZON: Micros = Micros::from_millis(60_000);

/// Bounds the work for executions that never become quiescent.
const MAX_EVENTS: u32 = 20_000;

const MESSAGE_DELAY: Micros = Micros::from_millis(10);

const CLIENT_TIMEOUT: Micros = Micros::from_millis(1_500);

/// Livelock and convergence detection start after this time.
const WARM_UP: Micros = Micros::from_millis(5_000);

/// The number of earlier occurrences of an abstract state that indicates a livelock.
const LIVELOCK_REPEATS: usize = 2;

/// The outcome of a fair execution.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct FairOutcome {
    /// Every request was answered.
    pub answered: bool,
    /// All running replicas store the same values at the end.
    pub converged: bool,
    /// The times at which a leader was elected.
    pub elections: Vec<Micros>,
    /// The period of the livelock, if an abstract state kept recurring (see `abstraction`).
    pub livelock_period: Option<Micros>,
}

impl FairOutcome {
    /// Returns whether leadership was stable: fewer than three elections in the second half.
    pub(crate) fn has_stable_leader(&self) -> bool {
        let late = |at: &&Micros| at.0 > HORIZON.0 / 2;
        self.elections.iter().filter(late).count() < 3
    }
}

/// The condition that ends a fair execution early.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum StopCondition {
    Answered,
    Elected,
    /// All running replicas agree, and the warm-up period is over.
    Converged,
    End,
}

/// A scheduled event. The `u32` fields are the event's sequence number.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum FairEvent<P: Protocol> {
    Arrival(Envelope<P>),
    Timer(NodeId, P::Timer, u32),
    ClientTimeout(ClientId, u32),
}

/// A minimal discrete-event simulation of a fair execution.
struct FairRun<'a, P: Protocol, C: ClientModel> {
    protocol: &'a P,
    clients: &'a C,
    cut: Vec<(NodeId, NodeId)>,
    locals: Vec<LocalState<P, C>>,
    now: Micros,
    /// Pending events, keyed by time and sequence number.
    queue: BTreeMap<(Micros, u32), FairEvent<P>>,
    last_seq: u32,
    /// Each node's active timers with their sequence numbers. Other queued timers are stale.
    active_timers: Vec<Vec<(P::Timer, u32)>>,
    /// The sequence number of each client's active timeout; 0 before the first is set.
    timeouts: Vec<u32>,
    /// Each node's clock reading at the start.
    initial_clock: Vec<Micros>,
    rng_counter: u64,
    outcome: FairOutcome,
}

impl<P: Protocol, C: ClientModel> Cluster<P, C> {
    /// Simulates a fair execution from the loaded state.
    pub(super) fn simulate_fair_run(&self, until: StopCondition) -> FairOutcome {
        let n = usize::from(self.cache.protocol.size());
        let mut locals: Vec<LocalState<P, C>> = (0..self.cache.actor_count())
            .map(|actor| self.local(actor).clone())
            .collect();
        // Progress must not depend on Byzantine nodes, so stop them and discard their messages.
        let mut byzantine_nodes = Vec::new();
        for (node, local) in (0..).map(NodeId).zip(&mut locals) {
            if let LocalState::Node(local) = local
                && local.twin_count() > 1
            {
                local.running = None;
                byzantine_nodes.push(Endpoint::Node(node));
            }
        }
        let mut fair_run = FairRun {
            protocol: &self.cache.protocol,
            clients: &self.cache.clients,
            cut: self.fault_states.resolve(self.current.faults).cuts.clone(),
            now: Micros::ZERO,
            queue: BTreeMap::new(),
            last_seq: 0,
            active_timers: vec![Vec::new(); n],
            timeouts: vec![0; locals.len() - n],
            initial_clock: vec![Micros::ZERO; n],
            rng_counter: 0,
            outcome: FairOutcome::default(),
            locals,
        };
        for &(id, count) in &self.current.in_flight {
            let envelope = self.cache.envelopes.resolve(id);
            if byzantine_nodes.contains(&envelope.from) {
                continue;
            }
            for _ in 0..count {
                fair_run.send(envelope.clone());
            }
        }
        fair_run.start(self.cache.tick);
        fair_run.run(until);
        fair_run.outcome.converged = fair_run.replicas_agree();
        fair_run.outcome
    }

    /// Returns whether every request is eventually answered. Vacuously true without a connected
    /// quorum.
    pub(super) fn is_eventually_answered(&self) -> bool {
        !self.cache.protocol.can_serve(self.connected_nodes())
            || self.simulate_fair_run(StopCondition::Answered).answered
    }

    /// Returns whether all running replicas eventually agree. Vacuously true without a connected
    /// quorum.
    pub(super) fn converges(&self) -> bool {
        !self.cache.protocol.can_serve(self.connected_nodes())
            || self.simulate_fair_run(StopCondition::Converged).converged
    }

    /// Returns the period of the livelock that leaves a request unanswered, or `None` if the
    /// cluster makes progress or is deadlocked.
    pub fn livelock_period(&self) -> Option<Micros> {
        self.simulate_fair_run(StopCondition::Answered)
            .livelock_period
    }

    /// Returns whether leadership eventually stabilizes. Vacuously true without a connected quorum.
    pub(super) fn has_stable_leader(&self) -> bool {
        !self.cache.protocol.can_serve(self.connected_nodes())
            || self
                .simulate_fair_run(StopCondition::End)
                .has_stable_leader()
    }

    /// Returns whether an active leader that is connected to a quorum stays in office.
    pub(super) fn leader_stays_in_office(&self) -> bool {
        let Some(leader) = self.histories.resolve(self.current.history).active_leader else {
            return true;
        };
        let group = self.connected_nodes();
        !group.contains(leader)
            || !self.cache.protocol.can_serve(group)
            || self
                .simulate_fair_run(StopCondition::Elected)
                .elections
                .is_empty()
    }

    /// Returns a fully connected set of running, honest nodes, found by greedily removing the node
    /// with the most cut links.
    fn connected_nodes(&self) -> NodeSet {
        let nodes = (0..self.cache.protocol.size()).map(NodeId);
        let up = |node: &NodeId| matches!(self.local(node.0), LocalState::Node(n) if n.running.is_some() && n.twin_count() == 1);
        let mut group: NodeSet = nodes.filter(up).collect();
        let cuts = &self.fault_states.resolve(self.current.faults).cuts;
        loop {
            let cuts_of = |node: &NodeId| {
                let inside = |(a, b): &&(NodeId, NodeId)| {
                    group.contains(*a) && group.contains(*b) && (a == node || b == node)
                };
                cuts.iter().filter(inside).count()
            };
            match group.iter().max_by_key(cuts_of) {
                Some(worst) if cuts_of(&worst) > 0 => group = group.without(worst),
                _ => return group,
            }
        }
    }
}

impl<P: Protocol, C: ClientModel> FairRun<'_, P, C> {
    /// Resumes paused nodes, restarts all timers and starts the clients. Crashed nodes stay down.
    fn start(&mut self, unit: Option<Micros>) {
        for node in (0..self.protocol.size()).map(NodeId) {
            let LocalState::Node(local) = &mut self.locals[node.index()] else {
                unreachable!("nodes come first")
            };
            let Some(running) = &mut local.running else {
                continue;
            };
            running.paused = false;
            let initial_clock = u64::from(running.clock) * unit.map_or(0, |unit| unit.0);
            self.initial_clock[node.index()] = Micros(initial_clock);
            for armed in running.timers.clone() {
                self.set_timer(node, armed.timer, armed.wait);
            }
        }
        for client in (0..self.clients.count()).map(ClientId) {
            self.step_client(client, None);
        }
    }

    fn run(&mut self, until: StopCondition) {
        let mut abstract_states: Vec<(Fingerprint, Micros)> = Vec::new();
        for _ in 0..MAX_EVENTS {
            self.outcome.answered = !self.has_pending_requests();
            let should_stop = match until {
                StopCondition::Answered => self.outcome.answered,
                StopCondition::Elected => !self.outcome.elections.is_empty(),
                StopCondition::Converged => self.now > WARM_UP && self.replicas_agree(),
                StopCondition::End => false,
            };
            let Some(((at, seq), due)) = self.queue.pop_first() else {
                return;
            };
            if should_stop || at > HORIZON {
                return;
            }
            self.now = at;
            let processed = self.process(due, seq);
            if processed && until == StopCondition::Answered && at > WARM_UP {
                let shape = self.abstract_state();
                let occurrences = abstract_states.iter().filter(|(seen, _)| *seen == shape);
                let occurrences: Vec<Micros> = occurrences.map(|(_, at)| *at).collect();
                if occurrences.len() >= LIVELOCK_REPEATS {
                    let last = occurrences.last().copied().unwrap_or_default();
                    self.outcome.livelock_period = Some(at.saturating_sub(last));
                    return;
                }
                abstract_states.push((shape, at));
            }
        }
    }

    fn replicas_agree(&self) -> bool {
        let locals = (0u8..).map(NodeId).zip(&self.locals);
        let running = locals.filter_map(|(id, local)| match local {
            LocalState::Node(node) => Some((id, &node.durable, &node.running.as_ref()?.volatile)),
            LocalState::Client(_) => None,
        });
        divergent_replicas(self.protocol, running).is_none()
    }

    /// Returns the fingerprint of the abstract state, which ignores counters and absolute time.
    fn abstract_state(&self) -> Fingerprint {
        let due = self
            .queue
            .iter()
            .filter(|(key, due)| self.is_live(due, key.1));
        let due = due.map(|((at, _), due)| {
            let fingerprint = match due {
                FairEvent::Arrival(envelope) => abstraction::fingerprint(envelope),
                FairEvent::Timer(node, timer, _) => abstraction::fingerprint(&(node, timer)),
                FairEvent::ClientTimeout(client, _) => abstraction::fingerprint(client),
            };
            (at.saturating_sub(self.now).0, fingerprint.0)
        });
        abstraction::fingerprint(&(&self.locals, due.collect::<Vec<_>>()))
    }

    fn has_pending_requests(&self) -> bool {
        self.locals.iter().any(|local| match local {
            LocalState::Client(client) => {
                self.clients.is_waiting(client) || self.clients.can_invoke(client)
            }
            LocalState::Node(_) => false,
        })
    }

    /// Returns whether the event has not been cancelled or superseded.
    fn is_live(&self, due: &FairEvent<P>, seq: u32) -> bool {
        match due {
            FairEvent::Arrival(_) => true,
            FairEvent::Timer(node, timer, _) => {
                self.active_timers[node.index()].contains(&(*timer, seq))
            }
            FairEvent::ClientTimeout(client, _) => self.timeouts[client.index()] == seq,
        }
    }

    /// Processes an event. Returns `false` if it was stale.
    fn process(&mut self, due: FairEvent<P>, seq: u32) -> bool {
        if !self.is_live(&due, seq) {
            return false;
        }
        match due {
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
            FairEvent::Timer(node, timer, _) => {
                self.active_timers[node.index()].retain(|entry| entry.0 != timer);
                self.step_node(node, Input::Timeout(timer));
            }
            FairEvent::ClientTimeout(client, _) => self.step_client(client, None),
        }
        true
    }

    fn schedule(&mut self, at: Micros, due: impl FnOnce(u32) -> FairEvent<P>) -> u32 {
        self.last_seq += 1;
        self.queue.insert((at, self.last_seq), due(self.last_seq));
        self.last_seq
    }

    fn send(&mut self, envelope: Envelope<P>) {
        if let (Endpoint::Node(from), Endpoint::Node(to)) = (envelope.from, envelope.to)
            && self.cut.contains(&(from, to))
        {
            return;
        }
        let at = self.now.saturating_add(MESSAGE_DELAY);
        self.schedule(at, |_| FairEvent::Arrival(envelope));
    }

    fn set_timer(&mut self, node: NodeId, timer: P::Timer, wait: TimerDuration) {
        self.cancel(node, timer);
        self.rng_counter += 1;
        let rng = || KeyedRng::new(0, RngPurpose::Timer, node.0.into(), self.rng_counter);
        let at = self.now.saturating_add(sample_duration(wait, rng));
        let seq = self.schedule(at, |seq| FairEvent::Timer(node, timer, seq));
        self.active_timers[node.index()].push((timer, seq));
    }

    fn cancel(&mut self, node: NodeId, timer: P::Timer) {
        self.active_timers[node.index()].retain(|entry| entry.0 != timer);
    }

    fn step_node(&mut self, me: NodeId, input: Input<P>) {
        let LocalState::Node(NodeLocalState {
            durable,
            running: Some(running),
            ..
        }) = &mut self.locals[me.index()]
        else {
            return; // the node is down
        };
        let mut out = Outbox::default();
        let state = State {
            durable,
            volatile: &mut running.volatile,
            clock: self.initial_clock[me.index()].saturating_add(self.now),
        };
        self.protocol.step(me, state, input, &mut out);
        out.apply(&mut FairRunHost { fair_run: self, me });
    }

    /// Delivers a response to a client, or a timeout if there is none. An idle client then issues
    /// its next request.
    fn step_client(&mut self, me: ClientId, reply: Option<(NodeId, Reply)>) {
        let index = usize::from(self.protocol.size()) + me.index();
        let LocalState::Client(client) = &mut self.locals[index] else {
            unreachable!("clients come after nodes")
        };
        let mut output = ClientOutput::default();
        let is_first_step = self.timeouts[me.index()] == 0;
        match reply {
            Some((from, answer)) => self.clients.on_response(client, from, answer, &mut output),
            None if self.clients.is_waiting(client) && !is_first_step => {
                let is_retryable = |command| self.protocol.is_retryable(command);
                self.clients.retry(client, is_retryable, &mut output);
            }
            None => {}
        }
        if self.clients.can_invoke(client) {
            self.clients.invoke(client, &mut output);
        }
        if reply.is_none() || !output.requests.is_empty() {
            let at = self.now.saturating_add(CLIENT_TIMEOUT);
            self.timeouts[me.index()] = self.schedule(at, |seq| FairEvent::ClientTimeout(me, seq));
        }
        for (node, id, command) in output.requests {
            self.send(Envelope {
                from: me.into(),
                to: node.into(),
                body: MessageBody::Request { id, command },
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
        self.fair_run.cancel(self.me, timer);
    }

    fn on_event(&mut self, note: ProtocolEvent) {
        if let ProtocolEvent::BecameLeader { .. } = note {
            self.fair_run.outcome.elections.push(self.fair_run.now);
        }
    }
}
