//! A model-checking model of a cluster that runs any protocol.
//!
//! A state consists of the local state of every actor (node or client), the multiset of in-flight
//! messages, the history variables that properties need ([`history_vars`]), and the faults injected
//! so far ([`budgets`]). Message deliveries are unlimited; faults and timeouts draw on a budget.
//!
//! **Memoization.** A transition depends only on one actor's state and one input, and the same
//! pairs recur constantly. Both are interned ([`crate::model_checker::interner`]) and the result is
//! cached ([`transition_cache`]), so protocol code runs once per pair. A global state is a short
//! list of ids, and computing a successor takes only lookups and fingerprint arithmetic.
//!
//! **No stuttering steps.** A message that would neither change its receiver nor produce output
//! stays in flight, because it may have an effect later. The same applies to messages for a crashed
//! node. Executions that never deliver such a message cover its loss.

pub mod budgets;
pub mod byzantine;
pub mod clients;
pub mod expand;
pub mod history_vars;
pub mod initial_state;
pub mod liveness;
pub mod local;
pub mod retime;
pub mod scenario;
pub mod schedule;
pub mod scripted_clients;
pub mod transition_cache;

use quorate_core::ids::{ClientId, NodeId, NodeSet, Peer, Peers};
use quorate_core::op::Order;
use quorate_protocols::{Body, PropertyId, Protocol};

use crate::model_checker::fingerprint::{Fingerprint, Fingerprinter};
use crate::model_checker::frontier::read_number;
use crate::model_checker::interner::{Interner, Memo};
use crate::model_checker::{Holding, Model, Take};
use crate::predicates::{preserves, survival_violation};
use budgets::{Budgets, Cost, Done};
use clients::Clientele;
use history_vars::Record;
use local::Local;
use transition_cache::Effects;

/// Returns whether a cluster model can evaluate the property.
fn is_supported(property: PropertyId) -> bool {
    match property {
        PropertyId::Agreement
        | PropertyId::Survival
        | PropertyId::Answered
        | PropertyId::Commits
        | PropertyId::OneLeader
        | PropertyId::SpentOnce
        | PropertyId::Fenced
        | PropertyId::Once
        | PropertyId::Asserted
        | PropertyId::Linearizable
        | PropertyId::Converges
        | PropertyId::ValueSeen
        | PropertyId::Steady
        | PropertyId::Undisturbed => true,
        PropertyId::Final
        | PropertyId::Sequential
        | PropertyId::Consistent
        | PropertyId::AllAbort
        | PropertyId::AllCommit => false,
    }
}

/// The history variables that the checked properties need. Tracking fewer shrinks the state space.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Tracked {
    decisions: bool,
    /// The leader of each term.
    leaders: bool,
    /// The clients' invocations and responses.
    history: bool,
    /// The leader at the time of the last decision.
    work: bool,
}

/// One step of a trace, in a form that is independent of the model's interned ids.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Step<P: Protocol> {
    Deliver(Envelope<P>),
    Drop(Envelope<P>),
    Duplicate(Envelope<P>),
    /// A timer fires. The last field is the twin index, which is 0 for an honest node.
    Ring(NodeId, P::Timer, u8),
    Kill(NodeId),
    Restart(NodeId),
    /// The node crashes and loses its durable state.
    LoseDisk(NodeId),
    Pause(NodeId),
    Resume(NodeId),
    /// The client issues its next request.
    Begin(ClientId),
    /// The client times out and retries at another node.
    Retry(ClientId),
    /// The link from the first node to the second fails permanently.
    Cut(NodeId, NodeId),
    /// The node receives an admin command.
    Order(NodeId, Order),
    /// One unit of time passes on every clock except that of the given node.
    Tick(Option<NodeId>),
    /// The node becomes Byzantine: the given peers now talk to a twin of it.
    Lie(NodeId, Peers),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Envelope<P: Protocol> {
    pub from: Peer,
    pub to: Peer,
    pub body: Body<P>,
}

/// The compact form of a [`Step`], which refers to messages and events by id.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Choice {
    Deliver(u32),
    Drop(u32),
    Duplicate(u32),
    /// A local event: the actor index and the event id.
    Event(u8, u32),
    Cut(u8, u8),
    Tick(Option<u8>),
}

/// A [`Model`] of the nodes of one protocol and their clients.
#[derive(Clone, Debug)]
pub struct Cluster<P: Protocol, C: Clientele> {
    effects: Effects<P, C>,
    budgets: Budgets,
    promises: Vec<PropertyId>,
    records: Interner<Record>,
    /// Cached property results, indexed by the id of the history variables.
    judged: Vec<Option<Judged>>,
    /// Maps the ids of history variables and of an event list to the id of the updated variables.
    record_after: Memo,
    done: Interner<Done>,
    /// The loaded state.
    here: Here,
    /// A bit for each budget that has suppressed a transition.
    ran_out: u32,
    /// A custom initial state. By default, all actors have just started.
    beginning: Option<Here>,
    /// Check liveness in every state, not only in terminal ones.
    looks_ahead: bool,
}

/// Results of the properties that depend only on the history variables.
#[derive(Clone, Copy, Debug)]
struct Judged {
    agreement: bool,
    one_leader: bool,
    linearizable: bool,
    commits: bool,
}

/// A decoded global state. All components are interned ids.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
struct Here {
    print: Fingerprint,
    /// The state of each actor: nodes first, then clients.
    seats: Vec<u32>,
    record: u32,
    done: u32,
    /// In-flight messages as `(message id, count)`, sorted by id.
    flights: Vec<(u32, u32)>,
}

impl<P: Protocol, C: Clientele> Cluster<P, C> {
    /// Creates a model that checks the given properties. Unsupported ones are ignored.
    pub fn new(
        protocol: P,
        clients: C,
        budgets: Budgets,
        promises: &[PropertyId],
    ) -> Cluster<P, C> {
        let promises: Vec<_> = promises
            .iter()
            .copied()
            .filter(|id| is_supported(*id))
            .collect();
        let any = |ids: &[PropertyId]| promises.iter().any(|id| ids.contains(id));
        let tracked = Tracked {
            decisions: any(&[
                PropertyId::Agreement,
                PropertyId::Survival,
                PropertyId::Commits,
                PropertyId::Undisturbed,
            ]),
            leaders: any(&[PropertyId::OneLeader, PropertyId::Undisturbed]),
            history: any(&[PropertyId::Linearizable]),
            work: any(&[PropertyId::Undisturbed]),
        };
        Cluster {
            effects: Effects::new(protocol, clients, tracked, Fingerprinter::new(0)),
            budgets,
            promises,
            records: Interner::default(),
            judged: Vec::new(),
            record_after: Memo::default(),
            done: Interner::default(),
            here: Here::default(),
            ran_out: 0,
            beginning: None,
            looks_ahead: false,
        }
    }

    /// Sets the admin commands that the model may issue, each at most once. At most 32 are allowed.
    pub fn with_orders(mut self, orders: Vec<(NodeId, Order)>) -> Cluster<P, C> {
        assert!(
            orders.len() <= 32,
            "admin commands are tracked in a 32-bit mask"
        );
        self.effects.orders = orders;
        self
    }

    /// Checks liveness in every state, not only in terminal ones. This is slower, but finds
    /// livelocks.
    pub fn looking_ahead(mut self) -> Cluster<P, C> {
        self.looks_ahead = true;
        self
    }

    pub fn protocol(&self) -> &P {
        &self.effects.protocol
    }

    pub fn clients(&self) -> &C {
        &self.effects.clients
    }

    pub fn budgets(&self) -> Budgets {
        self.budgets
    }

    /// Returns the budgets that have suppressed at least one transition.
    pub fn ran_out(&self) -> impl Iterator<Item = Cost> {
        let bits = self.ran_out;
        let costs = Cost::ALL.into_iter();
        costs.filter(move |cost| bits >> *cost as u32 & 1 == 1)
    }

    /// Resolves the ids in a transition.
    pub fn step(&self, choice: Choice) -> Step<P> {
        let envelope = |number| self.effects.envelopes.thing(number).clone();
        match choice {
            Choice::Deliver(number) => Step::Deliver(envelope(number)),
            Choice::Drop(number) => Step::Drop(envelope(number)),
            Choice::Duplicate(number) => Step::Duplicate(envelope(number)),
            Choice::Event(actor, event) => self.effects.step(actor, event),
            Choice::Cut(from, to) => Step::Cut(NodeId(from), NodeId(to)),
            Choice::Tick(late) => Step::Tick(late.map(NodeId)),
        }
    }

    /// Evaluates the properties of the given history variables, with caching.
    fn judged(&mut self, record: u32) -> Judged {
        let at = record as usize;
        if let Some(Some(judged)) = self.judged.get(at) {
            return *judged;
        }
        let past = self.records.thing(record);
        let judged = Judged {
            agreement: !past.disagreed,
            one_leader: !past.two_led,
            linearizable: past.is_linearizable(),
            commits: past.wrote || !past.decided.is_empty(),
        };
        self.judged.resize(self.judged.len().max(at + 1), None);
        self.judged[at] = Some(judged);
        judged
    }

    /// Returns whether every quorum contains a copy of every decided value.
    fn survives(&self) -> bool {
        let protocol = &self.effects.protocol;
        let record = self.records.thing(self.here.record);
        record.decided.iter().all(|&(slot, decree)| {
            let (mut holders, mut byzantine) = (NodeSet::EMPTY, NodeSet::EMPTY);
            for id in (0..protocol.size()).map(NodeId) {
                let Local::Node(node) = self.local(id.0) else {
                    continue;
                };
                if node.personas() > 1 {
                    byzantine.insert(id);
                } else if preserves(protocol.held(&node.durable, slot), decree) {
                    holders.insert(id);
                }
            }
            survival_violation(protocol, record.membership, holders, byzantine).is_none()
        })
    }

    fn disks_are_sound(&self) -> bool {
        let protocol = &self.effects.protocol;
        (0..protocol.size()).all(|node| match self.local(node) {
            Local::Client(_) => true,
            Local::Node(node) => protocol.unsound(&node.durable).is_none(),
        })
    }

    /// Returns an actor's local state in the loaded state.
    fn local(&self, actor: u8) -> &Local<P, C> {
        let seat = self.here.seats[usize::from(actor)];
        &self.effects.seats.thing(seat).local
    }

    /// Returns whether a response that carries a value is in flight.
    fn is_seen(&self) -> bool {
        let mut flights = self.here.flights.iter();
        flights.any(|&(number, _)| self.effects.tells_value[number as usize])
    }
}

impl<P: Protocol, C: Clientele> Model for Cluster<P, C> {
    type Choice = Choice;

    fn promises(&self) -> Vec<PropertyId> {
        self.promises.clone()
    }

    fn start(&mut self) -> Vec<(Fingerprint, Vec<u8>)> {
        if let Some(start) = &self.beginning {
            let mut bytes = Vec::new();
            start.write(&mut bytes);
            return vec![(start.print, bytes)];
        }
        let start = self.first();
        let mut bytes = Vec::new();
        start.write(&mut bytes);
        vec![(start.print, bytes)]
    }

    fn look(&mut self, state: &[u8]) {
        let mut rest = state;
        let mut here = std::mem::take(&mut self.here);
        here.seats.clear();
        here.flights.clear();
        for _ in 0..self.effects.actors() {
            here.seats.push(read_number(&mut rest));
        }
        here.record = read_number(&mut rest);
        here.done = read_number(&mut rest);
        let mut number = 0;
        while !rest.is_empty() {
            let word = read_number(&mut rest);
            number += word >> 1;
            let count = if word & 1 == 1 {
                read_number(&mut rest)
            } else {
                1
            };
            here.flights.push((number, count));
        }
        here.print = self.print_of(&here);
        self.here = here;
    }

    fn holding(&mut self) -> Holding {
        let judged = self.judged(self.here.record);
        let mut holding = Holding::default();
        for place in 0..self.promises.len() {
            let holds = match self.promises[place] {
                PropertyId::Agreement => judged.agreement,
                PropertyId::Survival => self.survives(),
                PropertyId::OneLeader => judged.one_leader,
                PropertyId::SpentOnce
                | PropertyId::Fenced
                | PropertyId::Once
                | PropertyId::Asserted => self.disks_are_sound(),
                PropertyId::Commits => judged.commits,
                PropertyId::Linearizable => judged.linearizable,
                PropertyId::ValueSeen => self.is_seen(),
                // Evaluated by `holding_in_the_end`.
                PropertyId::Answered
                | PropertyId::Converges
                | PropertyId::Steady
                | PropertyId::Undisturbed => false,
                PropertyId::Final
                | PropertyId::Sequential
                | PropertyId::Consistent
                | PropertyId::AllAbort
                | PropertyId::AllCommit => unreachable!("unsupported properties are filtered out"),
            };
            holding = holding.and(place, holds);
        }
        holding
    }

    fn expand(&mut self, take: &mut impl Take<Choice>) {
        self.offer_all(take);
    }

    fn holding_in_the_end(&mut self) -> Holding {
        let mut holding = Holding::default();
        for (place, promise) in self.promises.iter().enumerate() {
            let holds = match promise {
                PropertyId::Answered => self.is_answered_in_the_end(),
                PropertyId::Converges => self.converges(),
                PropertyId::Steady => self.is_steady(),
                PropertyId::Undisturbed => self.is_undisturbed(),
                // Not liveness properties.
                PropertyId::Agreement
                | PropertyId::Survival
                | PropertyId::Commits
                | PropertyId::OneLeader
                | PropertyId::SpentOnce
                | PropertyId::Fenced
                | PropertyId::Once
                | PropertyId::Asserted
                | PropertyId::Final
                | PropertyId::Linearizable
                | PropertyId::Sequential
                | PropertyId::ValueSeen
                | PropertyId::Consistent
                | PropertyId::AllAbort
                | PropertyId::AllCommit => true,
            };
            holding = holding.and(place, holds);
        }
        holding
    }

    fn looks_ahead(&self) -> bool {
        self.looks_ahead
    }

    fn stratum(&self, state: &[u8]) -> u32 {
        let mut rest = state;
        for _ in 0..self.effects.actors() {
            read_number(&mut rest);
        }
        read_number(&mut rest)
    }
}

impl<P: Protocol, C: Clientele> Cluster<P, C> {
    /// Returns the state in which all actors have just started.
    fn first(&mut self) -> Here {
        let (seats, sends, facts) = self.effects.start();
        let mut record = Record::new(self.effects.clients.count(), self.effects.tracked.work);
        facts.into_iter().for_each(|fact| record.take_in(fact));
        let printer = &self.effects.printer;
        let mut start = Here {
            seats,
            record: self.records.number(record, printer),
            done: self.done.number(Done::default(), printer),
            ..Here::default()
        };
        for number in sends {
            add(&mut start.flights, number);
        }
        start.print = self.print_of(&start);
        start
    }

    fn print_of(&self, here: &Here) -> Fingerprint {
        let seats = here
            .seats
            .iter()
            .map(|&seat| self.effects.seats.print(seat));
        let flights = here.flights.iter();
        let flights = flights.map(|&(e, count)| self.effects.envelopes.print(e).times(count));
        let record = self.records.print(here.record);
        let rest = record.plus(self.done.print(here.done));
        seats.chain(flights).fold(rest, Fingerprint::plus)
    }
}

/// Adds one copy of a message to a sorted multiset.
fn add(flights: &mut Vec<(u32, u32)>, number: u32) {
    match flights.binary_search_by_key(&number, |flight| flight.0) {
        Ok(at) => flights[at].1 += 1,
        Err(at) => flights.insert(at, (number, 1)),
    }
}
