//! The interface between a protocol and the code that simulates, checks and displays it.
//!
//! A [`Protocol`] maps a node's state and one [`Input`] (a message, client request, timeout or
//! admin command) to a new state and a list of [`Output`]s. It never sends, sleeps, samples random
//! numbers or writes to disk itself. A [`host::Host`] performs the outputs, so the simulator, the
//! model checker and the tests all run the same protocol code.
//!
//! - `quorum` and `intersection` have the quorum arithmetic.
//! - `params` and `param_reader` construct a protocol from the `params` of a scenario, and
//!   `initial_state` has what its nodes may start with.
//! - `definition` has what the registry lists about a protocol, such as its search terms.
//! - `dynamic` erases the type of a protocol that is added to the registry at run time.
//! - `rules` names the conditions that handlers check, so that a run can show and override them.
//! - `tally` has the votes that handlers count, so that a run can record them.
//! - `fact` has what the checkers need in order to apply a paper's definition of a property.
//! - `doubt` finds the writes whose outcome only an absent proposer knows.
//! - `placement` says which nodes store a key, if not all do.
//! - `replica_choice` checks the replicas that a client has chosen for a request.
//! - `writes` tells a run where a client's write is.
//! - `inspect`, `fields` and `view_model` describe protocol state for the UI.
//!
//! # Terms
//!
//! - A *step* is the handling of one input by one node.
//! - A *slot* is a zero-based position in the sequence of decisions, such as a log index.
//! - *Durable* state survives a restart, and *volatile* state does not.

pub mod budget;
mod capabilities;
pub mod definition;
pub mod doubt;
pub mod dynamic;
pub mod extensions;
pub mod fact;
pub mod fields;
pub mod host;
pub mod initial_state;
pub mod inspect;
pub mod intersection;
pub mod param_reader;
pub mod params;
pub mod placement;
mod property;
pub mod quorum;
pub mod replica_choice;
pub mod rules;
pub mod tally;
pub mod view_model;
pub mod writes;

use std::fmt::Debug;
use std::hash::Hash;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{AdminCommand, Command, Key, LogCommand, RequestId, Response};

pub use capabilities::Capabilities;
use doubt::KeyReport;
use fact::Fact;
pub use property::{InvariantViolation, Property, PropertyId, PropertyKind, UnknownPropertyError};
use replica_choice::ReplicaChoice;
use rules::{DecisionPoint, RuleRecorder};
use tally::TallyReport;
use writes::WriteVersion;

/// A protocol together with its configuration. All nodes of a cluster run the same value.
pub trait Protocol: Clone + Eq + Hash + Debug + 'static {
    /// Per-node state that survives a restart.
    type Durable: Clone + Eq + Hash + Debug;
    /// Per-node state that is lost on a restart.
    type Volatile: Clone + Eq + Hash + Debug;
    type Message: Clone + Eq + Hash + Debug;
    /// Identifies a timer. A node has at most one running timer per value.
    type Timer: Copy + Eq + Ord + Hash + Debug;

    /// Returns the number of nodes in the cluster.
    fn size(&self) -> u8;

    /// Returns the constant characteristics of this configuration.
    fn capabilities(&self) -> Capabilities {
        Capabilities::default()
    }

    /// Returns the properties to check, in the order in which the UI lists them. By default, they
    /// are those of a consensus protocol.
    fn properties(&self) -> Vec<Property> {
        vec![
            PropertyId::Agreement.guaranteed(),
            PropertyId::DecisionDurability.guaranteed(),
            PropertyId::SomeValueCommitted.guaranteed(),
        ]
    }

    /// Returns the decision points in this protocol's handlers.
    fn decision_points(&self) -> &'static [DecisionPoint] {
        &[]
    }

    /// Returns a node's durable state before its first start.
    fn initial_durable(&self) -> Self::Durable;

    /// Starts or restarts a node from its durable state and returns its initial volatile state.
    fn start(
        &self,
        me: NodeId,
        durable: &mut Self::Durable,
        is_restart: bool,
        out: &mut Outbox<Self>,
    ) -> Self::Volatile;

    /// Handles one input on node `me`.
    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>);

    /// Returns the node that a client contacts until it learns of a better one.
    fn default_node(&self, client: ClientId) -> NodeId;

    /// Returns the vote or decision that `durable` stores for `slot`.
    fn slot_content(&self, durable: &Self::Durable, slot: Slot) -> SlotContent;

    /// Returns whether `node` models a service outside the cluster, which is assumed never to fail.
    fn is_external_service(&self, _node: NodeId) -> bool {
        false
    }

    /// Returns whether clients may send requests to `node`.
    fn accepts_requests(&self, node: NodeId) -> bool {
        !self.is_external_service(node)
    }

    /// Returns the configuration that a Byzantine node runs.
    ///
    /// By default, a Byzantine node only equivocates, by running honest twins that talk to
    /// different peers. Override this to send messages that no honest node would send.
    fn byzantine_variant(&self) -> Self {
        self.clone()
    }

    /// Returns whether a client resends an unanswered request, to the same or another node. Unless
    /// nodes deduplicate requests, a retried request may take effect twice.
    fn is_retryable(&self, _command: Command) -> bool {
        true
    }

    /// Returns whether `timer` can expire now. It cannot if the node has another timer that must expire
    /// first, because they share one clock.
    fn can_expire(&self, _volatile: &Self::Volatile, _timer: Self::Timer) -> bool {
        true
    }

    /// Returns how long `node` works on `message` before it handles it. Messages that take time wait
    /// in a bounded queue and are served one by one. The model checker ignores this.
    fn service_time(&self, _node: NodeId, _message: &Self::Message) -> Micros {
        Micros::ZERO
    }

    /// Returns the delay that distance adds to every message from one node to another. The model
    /// checker ignores this.
    fn extra_delay(&self, _from: NodeId, _to: NodeId) -> Micros {
        Micros::ZERO
    }

    /// Returns the value of `key` in this node's local state. The convergence check compares these
    /// values across replicas.
    fn local_value(
        &self,
        _durable: &Self::Durable,
        _volatile: &Self::Volatile,
        _key: Key,
    ) -> Option<u32> {
        None
    }

    /// If a node applies the slots in order, returns how many its [values](Protocol::local_value)
    /// result from.
    fn applied_slots(&self, _durable: &Self::Durable, _volatile: &Self::Volatile) -> Option<Slot> {
        None
    }

    /// With [`Capabilities::has_totality`], returns the broadcasts that the node has delivered and not
    /// yet discarded.
    fn deliveries(&self, _durable: &Self::Durable) -> Vec<(Slot, Command)> {
        Vec::new()
    }

    /// Returns whether `node` serves `key`. Only replicas of a key are compared for convergence.
    fn is_replica(&self, _node: NodeId, _durable: &Self::Durable, _key: Key) -> bool {
        true
    }

    /// Returns the replicas that a client may choose for `command`, or why it may not choose.
    fn replica_choice(&self, _command: Command) -> Result<ReplicaChoice, LocalizedMsg> {
        Err(msg!("replicas.unsupported"))
    }

    /// Returns whether the node has been told to vote no. See [`Capabilities::can_vote_no`].
    fn is_refusing(&self, _durable: &Self::Durable) -> bool {
        false
    }

    /// Returns what the node would tell a reader of `key`, if a write can be [in doubt](doubt).
    fn key_report(&self, _durable: &Self::Durable, _key: Key) -> Option<KeyReport> {
        None
    }

    /// Returns how `durable` violates an invariant of this protocol, if it does.
    fn invariant_violation(&self, _durable: &Self::Durable) -> Option<InvariantViolation> {
        None
    }

    /// Returns a set of nodes, disjoint from `holders`, that could make new decisions on its own
    /// and so lose a value stored only on `holders`. Returns `None` if every quorum intersects
    /// `holders`.
    fn quorum_disjoint_from(&self, holders: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.size()).difference(holders);
        (rest.len() >= quorum::majority(self.size())).then_some(rest)
    }

    /// Returns whether a node must first catch up with the others before it can vote or lead, and so
    /// is of no use to a quorum that lacks a value.
    fn is_recovering(&self, _durable: &Self::Durable) -> bool {
        false
    }

    /// Returns whether a value is chosen once `acceptors` have [accepted](Fact::Accepted) the same
    /// proposal.
    fn is_chosen_by(&self, _acceptors: NodeSet) -> bool {
        false
    }

    /// Returns the nodes that count toward a quorum until the membership changes.
    fn initial_voters(&self) -> NodeSet {
        NodeSet::all(self.size())
    }

    /// Returns whether `group` can serve every request if its nodes are up and mutually connected.
    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= quorum::majority(self.size())
    }

    /// Like [`Protocol::can_serve`], but for one command, and in the configuration that `node` uses now,
    /// even if that is not committed. The protocol owes progress only if all nodes of a group agree.
    fn is_quorum_at(
        &self,
        _node: NodeId,
        _durable: &Self::Durable,
        group: NodeSet,
        _command: Command,
    ) -> bool {
        self.can_serve(group)
    }
}

/// A zero-based position in the sequence of decisions, such as a log index.
pub type Slot = u32;

/// The content of one slot in a node's durable state.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum SlotContent {
    Empty,
    Value(LogCommand),
    /// The slot was decided and compacted; only its effect on the state machine remains.
    Compacted,
}

/// Mutable access to a node's state during a step.
pub struct State<'a, P: Protocol> {
    pub durable: &'a mut P::Durable,
    pub volatile: &'a mut P::Volatile,
    /// The node's local clock. Clocks are not synchronized and may drift.
    pub clock: Micros,
}

/// An event that a node handles in one step.
#[derive(Clone, PartialEq, Debug)]
pub enum Input<P: Protocol> {
    Message {
        from: NodeId,
        message: P::Message,
    },
    Request {
        id: RequestId,
        command: Command,
        /// The replicas that the client has chosen, if [`Protocol::replica_choice`] lets it.
        replicas: Option<NodeSet>,
    },
    Timeout(P::Timer),
    Admin(AdminCommand),
}

/// The content of a network message, between two nodes or between a node and a client.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum MessageBody<P: Protocol> {
    Protocol(P::Message),
    Request {
        id: RequestId,
        command: Command,
        replicas: Option<NodeSet>,
    },
    Response {
        id: RequestId,
        response: Response,
    },
}

/// The duration of a timer. The host samples random durations, which keeps protocols deterministic.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum TimerDuration {
    Exactly(Micros),
    /// Uniformly distributed between the two bounds.
    Uniform(Micros, Micros),
    /// Exponentially distributed with this mean, for memoryless processes such as mining.
    Exponential(Micros),
}

/// An effect that a node requests from its host.
#[derive(Clone, PartialEq, Debug)]
pub enum Output<P: Protocol> {
    Send {
        to: NodeId,
        message: P::Message,
    },
    SetTimer {
        timer: P::Timer,
        duration: TimerDuration,
    },
    CancelTimer(P::Timer),
    /// Durable state was modified. The write completes before any message of this step is sent.
    Persisted,
    Respond {
        id: RequestId,
        response: Response,
    },
    Event(ProtocolEvent),
}

/// An event that a node reports to the property monitor and the timeline.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProtocolEvent {
    /// The node's durable state now stores this vote for the slot.
    Stored { slot: Slot, log_command: LogCommand },
    /// The node has compacted all slots below `below`, which are decided.
    Compacted { below: Slot },
    /// The node has adopted another node's snapshot of all slots below `below`.
    SnapshotInstalled { from: NodeId, below: Slot },
    /// The node's durable state no longer stores any slot at or after `from`.
    Truncated { from: Slot },
    /// The node discarded a client's entry because the current leader does not have it.
    Discarded { log_command: LogCommand },
    /// The members according to the decided slots below `below`. In a joint configuration, a decision
    /// needs a majority of both sets of voters; otherwise `new_voters` is empty.
    VotersCommitted {
        below: Slot,
        voters: NodeSet,
        new_voters: NodeSet,
        learners: NodeSet,
    },
    /// The node considers the slot decided.
    Decided { slot: Slot, log_command: LogCommand },
    /// The node became the leader of a term.
    BecameLeader { term: u32 },
    /// The node, as coordinator, gave a write its version.
    VersionAssigned {
        request: RequestId,
        version: WriteVersion,
    },
    /// The version of `key` that the node stores may have changed.
    VersionStored { key: Key },
    /// Enough nodes store this write for its coordinator to acknowledge it. Used by protocols whose
    /// writes have no slot.
    WriteCommitted { command: Command },
    /// The node no longer considers the slot decided. `lost` is set unless the node still has the
    /// command in another slot.
    Reverted {
        slot: Slot,
        log_command: LogCommand,
        lost: bool,
    },
    /// The node abandoned a proposal because it cannot reach a quorum, or not in time.
    Abandoned { slot: Slot, log_command: LogCommand },
    /// The node stopped waiting for a quorum and failed the request, which can no longer take effect.
    GaveUp { log_command: LogCommand },
    /// Input for the checkers alone. It does not appear on the timeline.
    Fact(Fact),
}

/// The outputs of one step, in the order in which the node produced them.
#[derive(Clone, Debug)]
pub struct Outbox<P: Protocol> {
    pub outputs: Vec<Output<P>>,
    /// Present only in a step whose rules are recorded or overridden.
    pub recorder: Option<Box<RuleRecorder>>,
    /// Present only in a step whose tallies are recorded.
    pub tallies: Option<Vec<TallyReport>>,
}

impl<P: Protocol> Default for Outbox<P> {
    fn default() -> Self {
        Outbox {
            outputs: Vec::new(),
            recorder: None,
            tallies: None,
        }
    }
}

impl<P: Protocol> Outbox<P> {
    pub fn send(&mut self, to: NodeId, message: P::Message) {
        self.outputs.push(Output::Send { to, message });
    }

    /// Sends `message` to all nodes except `me`.
    pub fn broadcast(&mut self, me: NodeId, cluster_size: u8, message: &P::Message) {
        for to in (0..cluster_size).map(NodeId).filter(|&to| to != me) {
            self.send(to, message.clone());
        }
    }

    pub fn set_timer(&mut self, timer: P::Timer, duration: TimerDuration) {
        self.outputs.push(Output::SetTimer { timer, duration });
    }

    pub fn cancel_timer(&mut self, timer: P::Timer) {
        self.outputs.push(Output::CancelTimer(timer));
    }

    pub fn persist(&mut self) {
        self.outputs.push(Output::Persisted);
    }

    pub fn respond(&mut self, id: RequestId, response: Response) {
        self.outputs.push(Output::Respond { id, response });
    }

    pub fn emit(&mut self, event: ProtocolEvent) {
        self.outputs.push(Output::Event(event));
    }

    pub fn report_fact(&mut self, fact: Fact) {
        self.emit(ProtocolEvent::Fact(fact));
    }

    /// Returns an outbox for a protocol that `P` wraps, which takes over whatever this one records.
    /// Pass it to [`Outbox::absorb`] after the step.
    pub fn lend_recorders<Q: Protocol>(&mut self) -> Outbox<Q> {
        Outbox {
            outputs: Vec::new(),
            recorder: self.recorder.take(),
            tallies: self.tallies.take(),
        }
    }

    /// Takes over the records and outputs of a wrapped protocol, wrapping its messages and timers.
    pub fn absorb<Q: Protocol>(
        &mut self,
        inner: Outbox<Q>,
        wrap_message: fn(Q::Message) -> P::Message,
        wrap_timer: fn(Q::Timer) -> P::Timer,
    ) {
        (self.recorder, self.tallies) = (inner.recorder, inner.tallies);
        let outputs = inner.outputs.into_iter().map(|output| match output {
            Output::Send { to, message } => Output::Send {
                to,
                message: wrap_message(message),
            },
            Output::SetTimer { timer, duration } => Output::SetTimer {
                timer: wrap_timer(timer),
                duration,
            },
            Output::CancelTimer(timer) => Output::CancelTimer(wrap_timer(timer)),
            Output::Persisted => Output::Persisted,
            Output::Respond { id, response } => Output::Respond { id, response },
            Output::Event(event) => Output::Event(event),
        });
        self.outputs.extend(outputs);
    }
}
