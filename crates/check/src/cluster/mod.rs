//! A model-checking model of a cluster that runs any protocol.
//!
//! A state consists of the local state of every actor (node or client), the multiset of in-flight
//! messages, the history variables that properties need (`history_vars`), and the faults injected
//! so far (`budgets`). Message deliveries are unlimited; faults and timeouts draw on a budget.
//!
//! **Memoization.** A transition depends only on one actor's state and one input, and the same
//! pairs recur constantly. Both are interned (`model_checker::interner`) and the result is
//! cached (`transition_cache`), so protocol code runs once per pair. A global state is a short
//! list of ids, and computing a successor takes only lookups and fingerprint arithmetic.
//!
//! **No stuttering steps.** A message that would neither change its receiver nor produce output
//! stays in flight, because it may have an effect later. The same applies to messages for a crashed
//! node. Executions that never deliver such a message cover its loss.
//!
//! **Healing.** If the initial state has cut links, the first step may heal them all. For safety,
//! that covers every later or partial heal, since a healed link need not deliver anything.

pub mod budgets;
pub mod by_hand;
mod byzantine;
pub mod clients;
mod expand;
mod fair_run;
mod global_state;
pub mod history_vars;
mod initial_state;
mod liveness;
mod local;
mod properties;
pub mod retime;
pub mod scenario;
pub mod schedule;
pub mod scripted_clients;
mod transition_cache;

use std::cell::RefCell;
use std::collections::BTreeSet;

use quorate_core::ids::{ClientId, Endpoint, EndpointSet, NodeId};
use quorate_core::op::AdminCommand;
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::{MessageBody, PropertyId, Protocol};

use crate::model_checker::fingerprint::{Fingerprint, Fingerprinter};
use crate::model_checker::interner::{Interner, PairMap};
use crate::model_checker::{Model, PropertyBits, SuccessorSink};
use budgets::{Budgets, FaultState};
use clients::ClientModel;
use global_state::{GlobalState, insert_message};
use history_vars::HistoryVars;
pub use liveness::LivenessGap;
use local::LocalState;
use properties::{HistoryResults, TrackedHistory, is_supported};
use transition_cache::TransitionCache;

/// The most admin commands that a model can issue: one per bit of `FaultState::issued_commands`.
const MAX_ADMIN_COMMANDS: usize = 32;

/// One step of a trace, in a form that is independent of the model's interned ids.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Step<P: Protocol> {
    Deliver(Envelope<P>),
    Drop(Envelope<P>),
    Duplicate(Envelope<P>),
    /// A timer fires. The last field is the twin index, which is 0 for an honest node.
    FireTimer(NodeId, P::Timer, u8),
    Kill(NodeId),
    Restart(NodeId),
    /// The node crashes and loses its durable state.
    LoseDisk(NodeId),
    Pause(NodeId),
    Resume(NodeId),
    /// The client issues its next request.
    Invoke(ClientId),
    /// The client times out and retries at another node.
    Retry(ClientId),
    /// The link from the first node to the second fails permanently.
    Cut(NodeId, NodeId),
    /// The links that are cut in the initial state are restored. This can only be the first step.
    Heal,
    /// The node receives an admin command.
    Admin(NodeId, AdminCommand),
    /// One unit of time passes on every clock except that of the given node.
    Tick(Option<NodeId>),
    /// The node becomes Byzantine: the given peers now talk to a twin (an honest copy) of it.
    Equivocate(NodeId, EndpointSet),
}

/// A message with its sender and recipient.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Envelope<P: Protocol> {
    pub from: Endpoint,
    pub to: Endpoint,
    pub body: MessageBody<P>,
}

/// The compact form of a [`Step`], which refers to messages and events by id.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Transition {
    Deliver(u32),
    Drop(u32),
    Duplicate(u32),
    /// A local event: the actor index and the event id.
    Event(u8, u32),
    /// The indices of the link's sender and recipient.
    Cut(u8, u8),
    Heal,
    /// The index of the node whose clock stalls, if any.
    Tick(Option<u8>),
}

/// A [`Model`] of the nodes of one protocol and their clients.
#[derive(Clone, Debug)]
pub struct Cluster<P: Protocol, C: ClientModel> {
    cache: TransitionCache<P, C>,
    budgets: Budgets,
    properties: Vec<PropertyId>,
    histories: Interner<HistoryVars>,
    /// Cached property results, indexed by the id of the history variables.
    history_results: Vec<Option<HistoryResults>>,
    /// Maps the ids of history variables and of an event list to the id of the updated variables.
    history_updates: PairMap,
    fault_states: Interner<FaultState>,
    /// The state that was last passed to `Model::load`, referred to as the loaded state.
    current: GlobalState,
    /// A bit for each budget that has suppressed a transition.
    exhausted_budgets: u32,
    liveness_gaps: RefCell<BTreeSet<LivenessGap>>,
    /// A custom initial state. By default, all actors have just started.
    initial_state: Option<GlobalState>,
    /// Nothing but a fault or a timeout can happen in the state that was expanded last. Unlike the
    /// absence of successors, this does not depend on the budgets.
    is_quiescent: bool,
    /// A Byzantine node whose messages in flight are only those that it may choose to send.
    withholding_node: Option<NodeId>,
    /// Check liveness in every state, not only in quiescent ones.
    liveness_in_all_states: bool,
    /// The links that are cut in the initial state may heal.
    may_heal: bool,
}

impl<P: Protocol, C: ClientModel> Cluster<P, C> {
    /// Creates a model that checks the given properties. Unsupported ones are ignored.
    pub fn new(
        protocol: P,
        clients: C,
        budgets: Budgets,
        properties: &[PropertyId],
    ) -> Cluster<P, C> {
        let properties: Vec<_> = properties
            .iter()
            .copied()
            .filter(|id| is_supported(*id))
            .collect();
        let tracked = TrackedHistory::needed_by(&properties);
        Cluster {
            cache: TransitionCache::new(protocol, clients, tracked, Fingerprinter::new(0)),
            budgets,
            properties,
            histories: Interner::default(),
            history_results: Vec::new(),
            history_updates: PairMap::default(),
            fault_states: Interner::default(),
            current: GlobalState::default(),
            exhausted_budgets: 0,
            liveness_gaps: RefCell::default(),
            initial_state: None,
            is_quiescent: false,
            withholding_node: None,
            liveness_in_all_states: false,
            may_heal: true,
        }
    }

    /// Sets the admin commands that the model may issue, each at most once.
    pub(crate) fn with_admin_commands(
        mut self,
        commands: Vec<(NodeId, AdminCommand)>,
    ) -> Cluster<P, C> {
        assert!(
            commands.len() <= MAX_ADMIN_COMMANDS,
            "admin commands are tracked in a 32-bit mask"
        );
        self.cache.admin_commands = commands;
        self
    }

    /// Checks liveness in every state, not only in quiescent ones. This is slower, but finds
    /// livelocks.
    pub fn with_liveness_in_all_states(mut self) -> Cluster<P, C> {
        self.liveness_in_all_states = true;
        self
    }

    /// Keeps the links that are cut in the initial state from healing, which leaves fewer states.
    pub fn without_healing(mut self) -> Cluster<P, C> {
        self.may_heal = false;
        self
    }

    /// Returns whether the initial state has cut links that may heal.
    pub fn can_heal(&self) -> bool {
        let has_cuts =
            |state: &GlobalState| !self.fault_states.resolve(state.faults).cuts.is_empty();
        self.may_heal && self.initial_state.as_ref().is_some_and(has_cuts)
    }

    pub fn protocol(&self) -> &P {
        &self.cache.protocol
    }

    pub fn clients(&self) -> &C {
        &self.cache.clients
    }

    pub fn budgets(&self) -> Budgets {
        self.budgets
    }

    /// Returns the budgets that have suppressed at least one transition.
    pub fn exhausted_budgets(&self) -> impl Iterator<Item = BudgetKind> {
        let bits = self.exhausted_budgets;
        let kinds = BudgetKind::ALL.into_iter();
        kinds.filter(move |kind| bits >> *kind as u32 & 1 == 1)
    }

    /// Resolves the ids in a transition.
    pub fn step(&self, transition: Transition) -> Step<P> {
        let envelope = |id| self.cache.envelopes.resolve(id).clone();
        match transition {
            Transition::Deliver(id) => Step::Deliver(envelope(id)),
            Transition::Drop(id) => Step::Drop(envelope(id)),
            Transition::Duplicate(id) => Step::Duplicate(envelope(id)),
            Transition::Event(actor, event) => self.cache.step(actor, event),
            Transition::Cut(from, to) => Step::Cut(NodeId(from), NodeId(to)),
            Transition::Heal => Step::Heal,
            Transition::Tick(lagging) => Step::Tick(lagging.map(NodeId)),
        }
    }

    /// Returns an actor's local state in the loaded state.
    fn local(&self, actor: u8) -> &LocalState<P, C> {
        let state_id = self.current.actors[usize::from(actor)];
        &self.cache.actor_states.resolve(state_id).local
    }
}

impl<P: Protocol, C: ClientModel> Model for Cluster<P, C> {
    type Transition = Transition;

    fn properties(&self) -> Vec<PropertyId> {
        self.properties.clone()
    }

    fn initial_states(&mut self) -> Vec<(Fingerprint, Vec<u8>)> {
        let custom = self.initial_state.clone();
        let start = custom.unwrap_or_else(|| self.default_initial_state());
        let mut bytes = Vec::new();
        start.write(&mut bytes);
        vec![(start.fingerprint, bytes)]
    }

    fn load(&mut self, state: &[u8]) {
        let mut current = std::mem::take(&mut self.current);
        current.read(state, self.cache.actor_count());
        current.fingerprint = self.fingerprint_of(&current);
        self.current = current;
    }

    fn evaluate(&mut self) -> PropertyBits {
        self.evaluate_safety()
    }

    fn evaluate_liveness(&mut self) -> PropertyBits {
        self.evaluate_fair_runs()
    }

    fn expand(&mut self, sink: &mut impl SuccessorSink<Transition>) {
        self.emit_successors(sink);
    }

    fn needs_liveness_check(&self) -> bool {
        self.liveness_in_all_states || self.is_quiescent
    }

    /// Groups states by their history variables, because states with the same history have made the
    /// same progress.
    fn stratum(&self, state: &[u8]) -> u32 {
        GlobalState::read_history_id(state, self.cache.actor_count())
    }
}

impl<P: Protocol, C: ClientModel> Cluster<P, C> {
    /// Returns the state in which all actors have just started.
    fn default_initial_state(&mut self) -> GlobalState {
        let (actors, sends, events) = self.cache.start();
        let mut history =
            HistoryVars::new(self.cache.clients.count(), self.cache.tracked.active_leader);
        for event in events {
            history.apply(&self.cache.protocol, event);
        }
        let fingerprinter = &self.cache.fingerprinter;
        let mut start = GlobalState {
            actors,
            history: self.histories.intern(history, fingerprinter),
            faults: self
                .fault_states
                .intern(FaultState::default(), fingerprinter),
            ..GlobalState::default()
        };
        for id in sends {
            insert_message(&mut start.in_flight, id);
        }
        start.fingerprint = self.fingerprint_of(&start);
        start
    }

    fn fingerprint_of(&self, current: &GlobalState) -> Fingerprint {
        let actors = current
            .actors
            .iter()
            .map(|&state_id| self.cache.actor_states.fingerprint(state_id));
        let in_flight = current.in_flight.iter();
        let in_flight =
            in_flight.map(|&(id, count)| self.cache.envelopes.fingerprint(id).wrapping_mul(count));
        let history = self.histories.fingerprint(current.history);
        let rest = history.wrapping_add(self.fault_states.fingerprint(current.faults));
        actors
            .chain(in_flight)
            .fold(rest, Fingerprint::wrapping_add)
    }
}
