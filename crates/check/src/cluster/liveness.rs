//! What becomes of a state when nobody disturbs it any more.
//!
//! Where the budgets are spent the explorer has nothing left to do, but the cluster has: timers go
//! on and clients ask again. And a search that only ever looks at what *can* happen finds for every
//! consensus a schedule on which nothing is decided, since there always is one (Fischer, Lynch and
//! Paterson, 1985). So what is promised eventually is held against a calm and fair future, in
//! which time is back: every message arrives after one and the same short delay, every timer rings
//! when its time has come, drawn by chance where the protocol asks for chance, and clients ask
//! again. A cluster that gets nowhere then gets nowhere by itself, though everything that could
//! happen happens: it is stuck, or it goes round in a loop.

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

/// How far it looks ahead: several times as long as any timeout.
const LENGTH: Micros = Micros::from_millis(60_000);

/// The most events, since some futures never end.
const EVENTS_MAX: u32 = 20_000;

/// How long each message takes.
const HOP: Micros = Micros::from_millis(10);

/// How long a client waits before it asks again.
const CLIENT_TIMEOUT: Micros = Micros::from_millis(1_500);

/// From here on it looks for a loop.
const WATCHED_FROM: Micros = Micros::from_millis(5_000);

/// How often the same state must have been there before, to call it a loop.
const LAPS: usize = 2;

/// What was seen in a calm future.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Prospect {
    /// Every request was answered.
    pub answered: bool,
    /// All who run hold the same in the end.
    pub converged: bool,
    /// When somebody was elected.
    pub elections: Vec<Micros>,
    /// The length of the loop, if there is one: from some moment on the same state came back again
    /// and again, but for numbers that grow.
    pub lap: Option<Micros>,
}

impl Prospect {
    /// Whether it had come to rest by half-time: leaders stayed.
    pub fn is_steady(&self) -> bool {
        let late = |at: &&Micros| at.0 > LENGTH.0 / 2;
        self.elections.iter().filter(late).count() < 3
    }
}

/// What is waited for: a future is looked at for no longer than that.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Until {
    Answered,
    Elected,
    /// It has been calm for a while, and all hold the same.
    Converged,
    End,
}

/// Something that is due.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Due<P: Protocol> {
    Arrival(Envelope<P>),
    Timer(NodeId, P::Timer, u32),
    ClientTimeout(ClientId, u32),
}

/// A future under way.
struct Future<'a, P: Protocol, C: Clientele> {
    protocol: &'a P,
    clients: &'a C,
    cut: Vec<(NodeId, NodeId)>,
    locals: Vec<Local<P, C>>,
    now: Micros,
    due: BTreeMap<(Micros, u32), Due<P>>,
    tickets: u32,
    /// The ticket of the timer that counts, for each node and each client.
    running: Vec<Vec<(P::Timer, u32)>>,
    timeouts: Vec<u32>,
    /// What a clock showed when the future began.
    shown: Vec<Micros>,
    draws: u64,
    prospect: Prospect,
}

impl<P: Protocol, C: Clientele> Cluster<P, C> {
    /// The calm future of the state that is looked at.
    pub(super) fn prospect(&self, until: Until) -> Prospect {
        let n = usize::from(self.effects.protocol.size());
        let mut locals: Vec<Local<P, C>> = (0..self.effects.actors())
            .map(|actor| self.local(actor).clone())
            .collect();
        // Liars fall silent: nobody can be expected to wait for them, or for what they said last.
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

    /// Whether every request will be answered, or could not be expected to be.
    pub(super) fn is_answered_in_the_end(&self) -> bool {
        !self.effects.protocol.can_serve(self.in_touch()) || self.prospect(Until::Answered).answered
    }

    /// Whether all who run will hold the same, or could not be expected to.
    pub(super) fn converges(&self) -> bool {
        !self.effects.protocol.can_serve(self.in_touch())
            || self.prospect(Until::Converged).converged
    }

    /// Whether somebody waits for ever for an answer here, and everything comes back to the same
    /// each time after so long: a loop, and not only a cluster that is stuck.
    pub fn lap(&self) -> Option<Micros> {
        self.prospect(Until::Answered).lap
    }

    /// Whether leaders stay, once nobody disturbs them.
    pub(super) fn is_steady(&self) -> bool {
        !self.effects.protocol.can_serve(self.in_touch()) || self.prospect(Until::End).is_steady()
    }

    /// Whether a leader that does its work, with enough others in touch, is left to do it.
    pub(super) fn is_undisturbed(&self) -> bool {
        let Some(leader) = self.records.thing(self.here.record).working else {
            return true;
        };
        let group = self.in_touch();
        !group.contains(leader)
            || !self.effects.protocol.can_serve(group)
            || self.prospect(Until::Elected).elections.is_empty()
    }

    /// Who is up, without those who cannot hear or be heard by others of them.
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
    /// Whoever was paused goes on, and timers start anew. The dead stay dead.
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

    /// Everything there is, but for numbers that grow and for when it is.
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

    /// Whether it was not called off.
    fn counts(&self, due: &Due<P>, ticket: u32) -> bool {
        match due {
            Due::Arrival(_) => true,
            Due::Timer(node, timer, _) => self.running[node.index()].contains(&(*timer, ticket)),
            Due::ClientTimeout(client, _) => self.timeouts[client.index()] == ticket,
        }
    }

    fn happen(&mut self, due: Due<P>, ticket: u32) -> bool {
        if !self.counts(&due, ticket) {
            return false;
        }
        match due {
            Due::Arrival(envelope) => match (envelope.from, envelope.to) {
                (Peer::Node(from), Peer::Client(to)) => {
                    let Body::Response { id, response } = envelope.body else {
                        unreachable!("nodes send clients nothing but responses")
                    };
                    self.step_client(to, Some((from, Answer { id, response })));
                }
                (from, Peer::Node(to)) => {
                    self.step_node(to, Input::heard(from, envelope.body));
                }
                (Peer::Client(_), Peer::Client(_)) => unreachable!("clients do not talk"),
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
            return; // nobody is there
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

    /// A client hears an answer, or has waited long enough; and if it is free, it asks the next thing.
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

/// A node after a step.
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
