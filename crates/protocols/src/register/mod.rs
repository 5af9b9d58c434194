//! A leaderless quorum register in the style of ABD and Dynamo.
//!
//! Each key has N replicas, and any node can coordinate a request. A write completes after W
//! acknowledgments; a read waits for R replies and returns the newest version. With R + W > N,
//! every read quorum intersects every write quorum (Gifford, 1979; Thomas, 1979).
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
//!
//! Nodes may crash but are not Byzantine, and keep their durable state. Compare-and-swap is not
//! supported: two writers could both see the old value and both succeed, and preventing that
//! requires consensus, as in Paxos or Raft.
//!
//! Simplifications: there are no membership changes, deletes or version vectors, so some concurrent
//! writes go undetected.

mod config;
mod coordinator;
mod fields;
mod inspect;
mod operation;
mod replica;
mod replica_selection;
pub mod rules;
mod tally;
pub mod version;
mod writes;

use std::collections::BTreeMap;
use std::ops::Range;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId};
use quorate_protocol_api::rules::DecisionPoint;
use quorate_protocol_api::{
    Input, Outbox, Property, PropertyId, Protocol, Slot, SlotContent, State,
};

use crate::StepContext;
pub use config::{DEFINITION, Defects, Register, ReplicaSelection, Versioning, build};
pub use operation::{OpPhase, Operation};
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
}

impl Protocol for Register {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.nodes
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
        Volatile {
            proximity_order,
            last_sync_peer: me.0,
            ..Volatile::default()
        }
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext::new(self, me, state, out);
        match input {
            Input::Request { id, command } => cx.on_request(id, command),
            Input::Message { from, message } => cx.on_message(from, message),
            Input::Timeout(Timer::Timeout(client)) => cx.on_timeout(client),
            Input::Timeout(Timer::Speculate(client)) => cx.on_speculate(client),
            Input::Timeout(Timer::Handoff) => cx.send_hints(),
            Input::Timeout(Timer::AntiEntropy) => cx.start_anti_entropy(),
            Input::Admin(_) => {} // Membership is fixed and there is no leader.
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

    fn is_replica(&self, node: NodeId, key: Key) -> bool {
        self.replicas_of(key).contains(node)
    }

    /// Returns whether `group` contains a read quorum and a write quorum for every key.
    fn can_serve(&self, group: NodeSet) -> bool {
        let quorum = self.replies_needed().max(self.acks_needed());
        let available = |key| self.eligible_nodes(key).intersection(group);
        (0..Key::COUNT).all(|key| available(Key(key)).len() >= quorum)
    }
}

impl StepContext<'_, Register> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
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
        }
    }
}

/// Returns a key's index in the per-key arrays.
fn key_index(key: Key) -> usize {
    usize::from(key.0 % Key::COUNT)
}
