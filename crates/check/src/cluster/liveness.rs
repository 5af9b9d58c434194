//! Liveness checking by simulating a fair continuation of a state.
//!
//! Every consensus protocol has an asynchronous schedule that never decides (Fischer, Lynch and
//! Paterson, 1985), and exhausting the budgets stops the search even though timers and clients
//! would go on. Liveness is therefore checked on one fault-free, timed execution from the state:
//! every message takes the same short delay, timers fire on time (randomized if the protocol asks
//! for it), and clients retry. A cluster that makes no progress under these conditions is
//! deadlocked or livelocked.

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer};
use quorate_protocols::host::Host;
use quorate_protocols::{Body, Input, Note, Outbox, Protocol, State, Wait};
use quorate_sim::rng::{Draw, For, length_of};

use super::clients::{Answer, Clientele, Said};
use super::local::{Local, NodeLocal};
use super::{Cluster, Envelope};
use crate::model_checker::abstraction;
use crate::model_checker::fingerprint::Fingerprint;
use crate::predicates::divergent_replicas;

/// The simulated duration, which is several times longer than any timeout.
const LENGTH: Micros = Micros::from_millis(60_000);

/// Bounds the work for executions that never become quiescent.
const EVENTS_MAX: u32 = 20_000;

const HOP: Micros = Micros::from_millis(10);

const CLIENT_TIMEOUT: Micros = Micros::from_millis(1_500);

/// Livelock and convergence detection start after this time.
const WATCHED_FROM: Micros = Micros::from_millis(5_000);

/// The number of earlier occurrences of an abstract state that indicates a livelock.
const LAPS: usize = 2;

/// The outcome of a fair execution.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Prospect {
    /// Every request was answered.
    pub answered: bool,
    /// All running replicas store the same values at the end.
    pub converged: bool,
    /// The times at which a leader was elected.
    pub elections: Vec<Micros>,
    /// The period of the livelock, if an abstract state kept recurring (see [`abstraction`]).
    pub lap: Option<Micros>,
}

impl Prospect {
    /// Returns whether leadership was stable: fewer than three elections in the second half.
    pub fn is_steady(&self) -> bool {
        let late = |at: &&Micros| at.0 > LENGTH.0 / 2;
        self.elections.iter().filter(late).count() < 3
    }
}

/// The condition that ends a fair execution early.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Until {
    Answered,
    Elected,
    /// All running replicas agree, and the warm-up period is over.
    Converged,
    End,
}

/// A scheduled event. The `u32` fields are the event's sequence number.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Due<P: Protocol> {
    Arrival(Envelope<P>),
    Timer(NodeId, P::Timer, u32),
    ClientTimeout(ClientId, u32),
}

/// A minimal discrete-event simulation of a fair execution.
struct Future<'a, P: Protocol, C: Clientele> {
    protocol: &'a P,
    clients: &'a C,
    cut: Vec<(NodeId, NodeId)>,
    locals: Vec<Local<P, C>>,
    now: Micros,
    /// Pending events, keyed by time and sequence number.
    due: BTreeMap<(Micros, u32), Due<P>>,
    tickets: u32,
    /// Each node's active timers with their sequence numbers. Other queued timers are stale.
    running: Vec<Vec<(P::Timer, u32)>>,
    /// The sequence number of each client's active timeout; 0 before the first is set.
    timeouts: Vec<u32>,
    /// Each node's clock reading at the start.
    shown: Vec<Micros>,
    draws: u64,
    prospect: Prospect,
}

impl<P: Protocol, C: Clientele> Cluster<P, C> {
    /// Simulates a fair execution from the loaded state.
    pub(super) fn prospect(&self, until: Until) -> Prospect {
        let n = usize::from(self.effects.protocol.size());
        let mut locals: Vec<Local<P, C>> = (0..self.effects.actors())
            .map(|actor| self.local(actor).clone())
            .collect();
        // Progress must not depend on Byzantine nodes, so stop them and discard their messages.
        let mut liars = Vec::new();
        for (node, local) in (0..).map(NodeId).zip(&mut locals) {
            if let Local::Node(local) = local
                && local.personas() > 1
            {
                local.running = None;
                liars.push(Peer::Node(node));
            }
        }
        let mut future = Future {
            protocol: &self.effects.protocol,
            clients: &self.effects.clients,
            cut: self.done.thing(self.here.done).cuts.clone(),
            now: Micros::ZERO,
            due: BTreeMap::new(),
            tickets: 0,
            running: vec![Vec::new(); n],
            timeouts: vec![0; locals.len() - n],
            shown: vec![Micros::ZERO; n],
            draws: 0,
            prospect: Prospect::default(),
            locals,
        };
        for &(number, count) in &self.here.flights {
            let envelope = self.effects.envelopes.thing(number);
            if liars.contains(&envelope.from) {
                continue;
            }
            for _ in 0..count {
                future.send(envelope.clone());
            }
        }
        future.begin(self.effects.unit);
        future.go(until);
        future.prospect.converged = future.holds_the_same();
        future.prospect
    }

    /// Returns whether every request is eventually answered. Vacuously true without a connected
    /// quorum.
    pub(super) fn is_answered_in_the_end(&self) -> bool {
        !self.effects.protocol.can_serve(self.in_touch()) || self.prospect(Until::Answered).answered
    }

    /// Returns whether all running replicas eventually agree. Vacuously true without a connected
    /// quorum.
    pub(super) fn converges(&self) -> bool {
        !self.effects.protocol.can_serve(self.in_touch())
            || self.prospect(Until::Converged).converged
    }

    /// Returns the period of the livelock that leaves a request unanswered, or `None` if the
    /// cluster makes progress or is deadlocked.
    pub fn lap(&self) -> Option<Micros> {
        self.prospect(Until::Answered).lap
    }

    /// Returns whether leadership eventually stabilizes. Vacuously true without a connected quorum.
    pub(super) fn is_steady(&self) -> bool {
        !self.effects.protocol.can_serve(self.in_touch()) || self.prospect(Until::End).is_steady()
    }

    /// Returns whether an active leader that is connected to a quorum stays in office.
    pub(super) fn is_undisturbed(&self) -> bool {
        let Some(leader) = self.records.thing(self.here.record).working else {
            return true;
        };
        let group = self.in_touch();
        !group.contains(leader)
            || !self.effects.protocol.can_serve(group)
            || self.prospect(Until::Elected).elections.is_empty()
    }

    /// Returns a fully connected set of running, honest nodes, found by greedily removing the node
    /// with the most cut links.
    fn in_touch(&self) -> NodeSet {
        let nodes = (0..self.effects.protocol.size()).map(NodeId);
        let up = |node: &NodeId| matches!(self.local(node.0), Local::Node(n) if n.running.is_some() && n.personas() == 1);
        let mut group: NodeSet = nodes.filter(up).collect();
        let cuts = &self.done.thing(self.here.done).cuts;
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

impl<P: Protocol, C: Clientele> Future<'_, P, C> {
    /// Resumes paused nodes, restarts all timers and starts the clients. Crashed nodes stay down.
    fn begin(&mut self, unit: Option<Micros>) {
        for node in (0..self.protocol.size()).map(NodeId) {
            let Local::Node(local) = &mut self.locals[node.index()] else {
                unreachable!("nodes come first")
            };
            let Some(running) = &mut local.running else {
                continue;
            };
            running.paused = false;
            let shown = u64::from(running.clock) * unit.map_or(0, |unit| unit.0);
            self.shown[node.index()] = Micros(shown);
            for armed in running.timers.clone() {
                self.set_timer(node, armed.timer, armed.wait);
            }
        }
        for client in (0..self.clients.count()).map(ClientId) {
            self.step_client(client, None);
        }
    }

    fn go(&mut self, until: Until) {
        let mut shapes: Vec<(Fingerprint, Micros)> = Vec::new();
        for _ in 0..EVENTS_MAX {
            self.prospect.answered = !self.anybody_waits();
            let enough = match until {
                Until::Answered => self.prospect.answered,
                Until::Elected => !self.prospect.elections.is_empty(),
                Until::Converged => self.now > WATCHED_FROM && self.holds_the_same(),
                Until::End => false,
            };
            let Some(((at, ticket), due)) = self.due.pop_first() else {
                return;
            };
            if enough || at > LENGTH {
                return;
            }
            self.now = at;
            let happened = self.happen(due, ticket);
            if happened && until == Until::Answered && at > WATCHED_FROM {
                let shape = self.shape();
                let before = shapes.iter().filter(|(known, _)| *known == shape);
                let before: Vec<Micros> = before.map(|(_, at)| *at).collect();
                if before.len() >= LAPS {
                    let last = before.last().copied().unwrap_or_default();
                    self.prospect.lap = Some(at.minus(last));
                    return;
                }
                shapes.push((shape, at));
            }
        }
    }

    fn holds_the_same(&self) -> bool {
        let locals = (0u8..).map(NodeId).zip(&self.locals);
        let running = locals.filter_map(|(id, local)| match local {
            Local::Node(node) => Some((id, &node.durable, &node.running.as_ref()?.volatile)),
            Local::Client(_) => None,
        });
        divergent_replicas(self.protocol, running).is_none()
    }

    /// Returns the fingerprint of the abstract state, which ignores counters and absolute time.
    fn shape(&self) -> Fingerprint {
        let due = self.due.iter().filter(|(key, due)| self.counts(due, key.1));
        let due = due.map(|((at, _), due)| {
            let print = match due {
                Due::Arrival(envelope) => abstraction::of(envelope),
                Due::Timer(node, timer, _) => abstraction::of(&(node, timer)),
                Due::ClientTimeout(client, _) => abstraction::of(client),
            };
            (at.minus(self.now).0, print.0)
        });
        abstraction::of(&(&self.locals, due.collect::<Vec<_>>()))
    }

    fn anybody_waits(&self) -> bool {
        self.locals.iter().any(|local| match local {
            Local::Client(client) => self.clients.waits(client) || self.clients.may_begin(client),
            Local::Node(_) => false,
        })
    }

    /// Returns whether the event has not been cancelled or superseded.
    fn counts(&self, due: &Due<P>, ticket: u32) -> bool {
        match due {
            Due::Arrival(_) => true,
            Due::Timer(node, timer, _) => self.running[node.index()].contains(&(*timer, ticket)),
            Due::ClientTimeout(client, _) => self.timeouts[client.index()] == ticket,
        }
    }

    /// Processes an event. Returns `false` if it was stale.
    fn happen(&mut self, due: Due<P>, ticket: u32) -> bool {
        if !self.counts(&due, ticket) {
            return false;
        }
        match due {
            Due::Arrival(envelope) => match (envelope.from, envelope.to) {
                (Peer::Node(from), Peer::Client(to)) => {
                    let Body::Response { id, response } = envelope.body else {
                        unreachable!("nodes only send responses to clients")
                    };
                    self.step_client(to, Some((from, Answer { id, response })));
                }
                (from, Peer::Node(to)) => {
                    self.step_node(to, Input::heard(from, envelope.body));
                }
                (Peer::Client(_), Peer::Client(_)) => {
                    unreachable!("clients do not message each other")
                }
            },
            Due::Timer(node, timer, _) => {
                self.running[node.index()].retain(|one| one.0 != timer);
                self.step_node(node, Input::Timeout(timer));
            }
            Due::ClientTimeout(client, _) => self.step_client(client, None),
        }
        true
    }

    fn put(&mut self, at: Micros, due: impl FnOnce(u32) -> Due<P>) -> u32 {
        self.tickets += 1;
        self.due.insert((at, self.tickets), due(self.tickets));
        self.tickets
    }

    fn send(&mut self, envelope: Envelope<P>) {
        if let (Peer::Node(from), Peer::Node(to)) = (envelope.from, envelope.to)
            && self.cut.contains(&(from, to))
        {
            return;
        }
        let at = self.now.plus(HOP);
        self.put(at, |_| Due::Arrival(envelope));
    }

    fn set_timer(&mut self, node: NodeId, timer: P::Timer, wait: Wait) {
        self.cancel(node, timer);
        self.draws += 1;
        let draw = || Draw::new(0, For::Timer, node.0.into(), self.draws);
        let at = self.now.plus(length_of(wait, draw));
        let ticket = self.put(at, |ticket| Due::Timer(node, timer, ticket));
        self.running[node.index()].push((timer, ticket));
    }

    fn cancel(&mut self, node: NodeId, timer: P::Timer) {
        self.running[node.index()].retain(|one| one.0 != timer);
    }

    fn step_node(&mut self, me: NodeId, input: Input<P>) {
        let Local::Node(NodeLocal {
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
            clock: self.shown[me.index()].plus(self.now),
        };
        self.protocol.step(me, state, input, &mut out);
        out.apply(&mut Stepped { future: self, me });
    }

    /// Delivers a response to a client, or a timeout if there is none. An idle client then issues
    /// its next request.
    fn step_client(&mut self, me: ClientId, heard: Option<(NodeId, Answer)>) {
        let place = usize::from(self.protocol.size()) + me.index();
        let Local::Client(client) = &mut self.locals[place] else {
            unreachable!("clients come after nodes")
        };
        let mut said = Said::default();
        let beginning = self.timeouts[me.index()] == 0;
        match heard {
            Some((from, answer)) => self.clients.hear(client, from, answer, &mut said),
            None if self.clients.waits(client) && !beginning => {
                let may_repeat = |command| self.protocol.may_repeat(command);
                self.clients.retry(client, may_repeat, &mut said);
            }
            None => {}
        }
        if self.clients.may_begin(client) {
            self.clients.begin(client, &mut said);
        }
        if heard.is_none() || !said.asks.is_empty() {
            let at = self.now.plus(CLIENT_TIMEOUT);
            self.timeouts[me.index()] = self.put(at, |ticket| Due::ClientTimeout(me, ticket));
        }
        for (node, id, command) in said.asks {
            self.send(Envelope {
                from: me.into(),
                to: node.into(),
                body: Body::Request { id, command },
            });
        }
    }
}

/// Applies a node's outputs to the fair execution.
struct Stepped<'a, 'b, P: Protocol, C: Clientele> {
    future: &'a mut Future<'b, P, C>,
    me: NodeId,
}

impl<P: Protocol, C: Clientele> Host<P> for Stepped<'_, '_, P, C> {
    fn send(&mut self, to: Peer, body: Body<P>) {
        let from = self.me.into();
        self.future.send(Envelope { from, to, body });
    }

    fn set_timer(&mut self, timer: P::Timer, wait: Wait) {
        self.future.set_timer(self.me, timer, wait);
    }

    fn cancel_timer(&mut self, timer: P::Timer) {
        self.future.cancel(self.me, timer);
    }

    fn note(&mut self, note: Note) {
        if let Note::Leads { .. } = note {
            self.future.prospect.elections.push(self.future.now);
        }
    }
}
