//! A leaderless quorum register in the style of ABD and Dynamo.
//!
//! Each key has N replicas, and any node can coordinate a request. A write completes after W
//! acknowledgments; a read waits for R replies and returns the newest version. With R + W > N,
//! every read quorum intersects every write quorum (Gifford, 1979; Thomas, 1979). In place of R and W,
//! the quorums can be any sets of nodes (`quorums`).
//!
//! Attiya, Bar-Noy and Dolev (ABD, 1990) make a single-writer register *atomic*, that is,
//! linearizable: a read writes its result back to W replicas *before* it returns. In the
//! multi-writer variant (Lynch and Shvartsman, 1997), a write also first queries R replicas and
//! picks a higher version. Dynamo (2007) omits both rules in favor of availability and latency, and
//! adds sloppy quorums with hinted handoff, read repair and anti-entropy. Each of these is an option
//! of [`Register`].
//!
//! - **Versions** are a counter or the coordinator's clock, with the coordinator's id as a
//!   tie-breaker. The higher version wins. Equal timestamps from different coordinators indicate
//!   concurrent writes, which are kept as siblings; reads return the one with the highest id.
//! - **Partial writes** are not rolled back. A write that times out with fewer than W
//!   acknowledgments has an unknown outcome, and may become visible later.
//! - **Chosen replicas.** A client may name the replicas that get its write or are asked by its
//!   read. The query before a write and the write-back after a read still go to any replicas.
//!
//! The keys can be sharded, or replicated in two data centers (`placement`), and a spare node can
//! take over its share of them (`join`). With a service time, queries and stores are work that
//! queues up at the replicas. Coordination and handovers are always free.
//!
//! Nodes may crash but are not Byzantine, and keep their durable state. Compare-and-swap is not
//! supported: two writers could both see the old value and both succeed, and preventing that
//! requires consensus, as in Paxos or Raft.
//!
//! Simplifications: one node can join, and none leaves. There are no deletes or version vectors, so
//! some concurrent writes go undetected.

mod config;
mod coordinator;
mod fields;
mod inspect;
mod join;
mod operation;
mod placement;
mod quorums;
mod replica;
mod replica_selection;
pub mod rules;
mod tally;
pub mod version;
mod writes;

use crate::common::StepContext;
use std::collections::BTreeMap;
use std::ops::Range;

use quorate_core::ids::{ClientId, MAX_CLIENTS, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocol_api::extensions::{Extensions, ReplicaSets, Timing};
use quorate_protocol_api::rules::DecisionPoint;
use quorate_protocol_api::{
    AttemptTiming, Capabilities, Input, Outbox, Property, PropertyId, Protocol, Slot, SlotContent,
    State,
};

pub use config::{DEFINITION, Defects, Register, ReplicaSelection, Versioning};
pub use operation::{OpPhase, Operation};
pub use placement::{Placement, QuorumScope, Ring};
use quorums::ANY_NODE;
pub use quorums::{READ_QUORUMS, WRITE_QUORUMS};
use version::{SiblingSet, Version, VersionedValue};

// The delays of the background tasks, as percentages of the timeout.
const FIRST_HANDOFF_PERCENT: Range<u64> = 100..200;
const HANDOFF_PERCENT: Range<u64> = 200..300;
const FIRST_ANTI_ENTROPY_PERCENT: Range<u64> = 300..600;
const ANTI_ENTROPY_PERCENT: Range<u64> = 400..600;

/// State that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    /// This node's replica of each key.
    pub values: [SiblingSet; Key::COUNT as usize],
    /// Values held for hinted handoff, at most one per intended replica and key.
    pub hints: Vec<Hint>,
    /// The last timestamp that this node issued for each key, so that no version is ever reused.
    last_timestamp: [u64; Key::COUNT as usize],
    /// The number of each client's latest write started here, so that a duplicated request is not
    /// executed twice.
    started_writes: BTreeMap<ClientId, u32>,
    pub ring: Ring,
    /// At the spare, the nodes that have acknowledged its join and so handed over their keys.
    pub join_acks: NodeSet,
}

impl Durable {
    /// Returns the newest value for a key, including hints held for other replicas.
    fn newest(&self, key: Key) -> Option<VersionedValue> {
        let hints = self.hints.iter().filter(|hint| hint.key == key);
        let hinted = hints.map(|hint| hint.versioned).max();
        hinted.max(self.values[key_index(key)].newest())
    }
}

/// A value held on behalf of a replica that did not respond.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Hint {
    pub intended_for: NodeId,
    pub key: Key,
    pub versioned: VersionedValue,
}

/// State that is lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// The operations that this node coordinates, at most one per client.
    pub operations: BTreeMap<ClientId, Operation>,
    /// The highest timestamp that this node has read for each key. Maintained only with
    /// `read_ahead`.
    highest_read: [u64; Key::COUNT as usize],
    /// The other nodes, nearest first. A node moves to the front when it is the first to reply.
    /// Maintained only for `ReplicaSelection::Nearest`.
    proximity_order: Vec<NodeId>,
    /// The peer of the last anti-entropy exchange.
    last_sync_peer: u8,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// Requests the recipient's newest version of a key.
    Query {
        id: RequestId,
        key: Key,
    },
    QueryReply {
        id: RequestId,
        versioned: Option<VersionedValue>,
    },
    /// Stores a value on the recipient or, if `intended_for` is set, as a hint for that replica.
    Store {
        id: RequestId,
        key: Key,
        versioned: VersionedValue,
        intended_for: Option<NodeId>,
    },
    /// Acknowledges that the sender has persisted this version or a newer one.
    StoreAck {
        id: RequestId,
        version: Version,
    },
    /// Newer values for a stale replica, from read repair or anti-entropy. Not acknowledged.
    Repair(Vec<(Key, VersionedValue)>),
    /// Delivers a hinted value to its intended replica.
    Handoff {
        key: Key,
        versioned: VersionedValue,
    },
    HandoffAck {
        key: Key,
        version: Version,
    },
    /// The sender's version of every key. The recipient replies with any newer values.
    AntiEntropy {
        versions: Box<[Option<Version>; Key::COUNT as usize]>,
        /// Set on the reply to an exchange, which must not trigger another one.
        is_reply: bool,
    },
    /// Announces that the spare, which sends it, is now a member of the ring.
    Join,
    /// The sender has adopted the new ring. Carries the values of the keys that it has lost.
    JoinAck(Vec<(Key, SiblingSet)>),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The current phase of this client's operation has timed out.
    Timeout(ClientId),
    /// Sends a speculative request to one more replica.
    Speculate(ClientId),
    /// Retries hinted handoff.
    Handoff,
    /// Starts an anti-entropy exchange.
    AntiEntropy,
    /// Repeats the announcement of a join.
    Join,
}

impl Protocol for Register {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.nodes
    }

    fn capabilities(&self) -> Capabilities {
        // An attempt can time out, and queue behind every client at the slowest replica. The second
        // phase restarts the timer, which adds up to one more.
        let queueing = self.service_time.0 * u64::from(self.slow_factor) * u64::from(MAX_CLIENTS);
        let attempts = u64::from(self.max_attempts()) + 1;
        Capabilities {
            max_response_time: Micros(attempts * (self.timeout.0 + queueing)),
            // A coordinator gives up on a read after its last timeout, and the client starts again.
            attempt: Some(AttemptTiming::one_round_trip(Micros(
                u64::from(self.max_attempts()) * self.timeout.0,
            ))),
            // The client may time out before the coordinator. With W = 1, no write is partial.
            timed_out_write: if self.defects.report_partial_as_failed
                && self.write_quorum != ANY_NODE
            {
                Response::Failed
            } else {
                Response::Indeterminate
            },
            reads_clocks: self.versioning == Versioning::Clock,
            has_seeded_choices: self.selection != ReplicaSelection::All,
            has_service_times: self.service_time > Micros::ZERO,
            is_sharded: self.is_sharded(),
            tolerates_partial_partitions: true,
            ..Capabilities::default()
        }
    }

    fn properties(&self) -> Vec<Property> {
        vec![
            PropertyId::Linearizable.guaranteed(),
            PropertyId::SequentiallyConsistent.guaranteed(),
            PropertyId::RequestsAnswered.guaranteed(),
            PropertyId::ReplicasConverge.guaranteed_if(self.anti_entropy),
            PropertyId::SomeValueCommitted.guaranteed(),
        ]
    }

    fn extensions(&self) -> Extensions<'_, Self> {
        Extensions {
            replica_sets: Some(self),
            timing: Some(self),
            versions: Some(self),
            ..Extensions::NONE
        }
    }

    fn decision_points(&self) -> &'static [DecisionPoint] {
        rules::DECISION_POINTS
    }

    fn initial_durable(&self) -> Durable {
        Durable::default()
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        _is_restart: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        if !durable.hints.is_empty() {
            let delay = self.random_delay(FIRST_HANDOFF_PERCENT);
            out.set_timer(Timer::Handoff, delay);
        }
        if self.anti_entropy && self.nodes > 1 {
            let delay = self.random_delay(FIRST_ANTI_ENTROPY_PERCENT);
            out.set_timer(Timer::AntiEntropy, delay);
        }
        let others = (1..self.nodes).map(|i| NodeId((me.0 + i) % self.nodes));
        let proximity_order = others
            .filter(|_| self.selection == ReplicaSelection::Nearest)
            .collect();
        let mut volatile = Volatile {
            proximity_order,
            last_sync_peer: me.0,
            ..Volatile::default()
        };
        if self.spare() == Some(me) && durable.ring == Ring::Joined {
            let state = State {
                durable,
                volatile: &mut volatile,
                clock: Micros::ZERO,
            };
            StepContext::new(self, me, state, out).announce_join();
        }
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext::new(self, me, state, out);
        match input {
            Input::Request {
                id,
                command,
                replicas,
            } => cx.on_request(id, command, replicas),
            Input::Message { from, message } => cx.on_message(from, message),
            Input::Timeout(Timer::Timeout(client)) => cx.on_timeout(client),
            Input::Timeout(Timer::Speculate(client)) => cx.on_speculate(client),
            Input::Timeout(Timer::Handoff) => cx.send_hints(),
            Input::Timeout(Timer::AntiEntropy) => cx.start_anti_entropy(),
            Input::Timeout(Timer::Join) => cx.announce_join(),
            Input::Admin(command) => cx.on_admin(command),
        }
    }

    fn default_node(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.nodes)
    }

    /// A register has no log slots.
    fn slot_content(&self, _: &Durable, _: Slot) -> SlotContent {
        SlotContent::Empty
    }

    /// A write retried at another coordinator would get a second version, and could resurrect a
    /// value that was overwritten in between.
    fn is_retryable(&self, command: Command) -> bool {
        matches!(command, Command::Read { .. })
    }

    fn local_value(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.values[key_index(key)]
            .newest()
            .map(|versioned| versioned.value)
    }

    fn is_replica(&self, node: NodeId, durable: &Durable, key: Key) -> bool {
        self.serves(node, durable, key)
    }

    fn is_quorum_at(&self, _: NodeId, _: &Durable, group: NodeSet, command: Command) -> bool {
        match command.key().and_then(|key| self.key_access(group, key)) {
            Some(access) => access.allows(command),
            None => self.can_serve(group),
        }
    }

    /// Returns whether `group` contains a read quorum and a write quorum for every key, both before
    /// and after a join.
    fn can_serve(&self, group: NodeSet) -> bool {
        let quorums = [self.replies_needed(), self.acks_needed()];
        let has_quorum = |nodes: NodeSet| {
            quorums
                .iter()
                .all(|quorum| quorum.is_met(nodes.intersection(group)))
        };
        let serves_ring = |ring| {
            let mut keys = (0..Key::COUNT).map(Key);
            keys.all(|key| has_quorum(self.eligible_nodes(ring, key)))
        };
        match self.scope {
            QuorumScope::Global => serves_ring(Ring::Initial) && serves_ring(Ring::Joined),
            QuorumScope::Local => self.halves().into_iter().any(has_quorum),
            QuorumScope::Each => self.halves().into_iter().all(has_quorum),
        }
    }
}

impl Timing for Register {
    fn service_time(&self, node: NodeId, message: &Message) -> Micros {
        let is_slow = node.0 == self.nodes - 1;
        match message {
            Message::Query { .. } | Message::Store { .. } if is_slow => {
                Micros(self.service_time.0 * u64::from(self.slow_factor))
            }
            Message::Query { .. } | Message::Store { .. } => self.service_time,
            _ => Micros::ZERO,
        }
    }

    fn extra_delay(&self, from: NodeId, to: NodeId) -> Micros {
        match self.wan_delay {
            Some(delay) if !self.datacenter_of(from).contains(to) => delay,
            _ => Micros::ZERO,
        }
    }
}

impl StepContext<'_, Register> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Query { key, .. } | Message::Store { key, .. } if self.ignores(key) => {}
            Message::Query { id, key } => self.on_query(from, id, key),
            Message::QueryReply { id, versioned } => self.on_query_reply(from, id, versioned),
            Message::Store {
                id,
                key,
                versioned,
                intended_for,
            } => self.on_store(from, id, key, versioned, intended_for),
            Message::StoreAck { id, version } => self.on_store_ack(from, id, version),
            Message::Repair(values) => self.on_repair(&values),
            Message::Handoff { key, versioned } => self.on_handoff(from, key, versioned),
            Message::HandoffAck { key, version } => self.on_handoff_ack(from, key, version),
            Message::AntiEntropy { versions, is_reply } => {
                self.on_anti_entropy(from, &versions[..], is_reply);
            }
            Message::Join => self.on_join(from),
            Message::JoinAck(values) => self.on_join_ack(from, &values),
        }
    }
}

/// Returns a key's index in the per-key arrays.
fn key_index(key: Key) -> usize {
    usize::from(key.0 % Key::COUNT)
}
