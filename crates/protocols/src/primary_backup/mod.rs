//! Primary-backup replication, configurable to resemble Redis, MySQL or MongoDB.
//!
//! Nodes may crash and lose their disks, but are not Byzantine.
//!
//! - *Commit rule*. A write is acknowledged once the primary and `required_acks` replicas have it.
//!   In semi-synchronous mode, the primary stops waiting after a timeout and continues alone. It
//!   rejects writes while fewer than `min_replicas` replicas are reachable.
//! - *Replication*. Replicas fetch from the primary, and each fetch acknowledges the replica's log.
//!   A replica whose log has diverged replaces it with the primary's, losing any entries that only
//!   it had.
//! - *Failover*. When a majority of the voters has lost contact with the primary, a replica is
//!   elected for a new term, in which each voter has one vote. The voters are either the data
//!   nodes, which vote only for a log at least as up to date as their own (MongoDB), or sentinels
//!   that store no data (Redis Sentinel, or the other masters of a Redis Cluster). Optionally, a
//!   primary steps down when it cannot reach a majority of the voters.
//! - *Disk loss*. A node that restarts with an empty disk must catch up before it votes or leads
//!   again. Without persistence (Redis), a restarted primary keeps its role with an empty log, and
//!   its replicas then erase their data too.
//!
//! Elections guarantee only that there is one primary per term. Whether the new primary has every
//! acknowledged write depends on `required_acks`; see `preserves_acknowledged_writes`.

mod failover;
mod fields;
mod handlers;
mod inspect;
mod replication;
mod tally;
mod writes;

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::Key;
use quorate_protocol_api::extensions::{Extensions, Leadership};
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::{
    AttemptTiming, Capabilities, Input, Outbox, Property, PropertyId, Protocol, Slot, SlotContent,
    State, TimerDuration,
};

use crate::common::state_machine::KvStateMachine;
use crate::common::{StepContext, log};
pub use inspect::DEFINITION;

/// The configuration of a primary-backup cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PrimaryBackup {
    /// The number of data nodes, including the primary.
    pub nodes: u8,
    pub voters: Electorate,
    /// The number of replicas, besides the primary, that must store a write before it is
    /// acknowledged.
    pub required_acks: u8,
    /// If set, the primary stops waiting for replicas after this long (semi-synchronous
    /// replication).
    pub ack_timeout: Option<Micros>,
    /// Writes are rejected while fewer replicas than this are reachable.
    pub min_replicas: u8,
    /// The primary steps down if it cannot reach a majority of the voters.
    pub check_quorum: bool,
    pub reads: ReadConcern,
    /// Whether data survives a restart. The term and the primary's identity always do.
    pub persistence: bool,
    /// Deduplicates retried requests, like MongoDB's retryable writes.
    pub sessions: bool,
    pub defects: Defects,
}

/// The writes that are visible to a read on the primary.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ReadConcern {
    /// Only committed writes.
    Committed,
    /// Every write in the primary's log (MongoDB's read concern "local").
    Local,
}

/// The nodes that elect a new primary.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Electorate {
    /// The data nodes themselves.
    DataNodes,
    /// Separate sentinel nodes.
    Sentinels,
    /// There is no automatic failover.
    NoFailover,
}

/// Deliberate bugs. Each one breaks a safety rule to demonstrate why the rule is needed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Defects {
    /// A voter may vote for several candidates in one term.
    pub vote_twice: bool,
    /// Voters do not check that the candidate's log is up to date.
    pub skip_log_check: bool,
}

/// State that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The highest term seen. Each term has at most one primary.
    pub term: u32,
    pub voted_for: Option<NodeId>,
    pub primary: Option<NodeId>,
    pub log: Log,
    /// The disk was lost, and the node has not caught up with a primary since.
    pub disk_lost: bool,
}

/// State that is lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Volatile {
    pub role: Role,
    /// The primary has been silent for longer than the election timeout.
    pub primary_suspected: bool,
    /// All slots below this one are committed.
    pub commit_index: Slot,
    /// The state machine, with all committed entries applied.
    pub state_machine: KvStateMachine,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Role {
    /// Votes in elections but stores no data.
    Sentinel,
    Replica,
    /// Collecting votes, or pre-votes if `pre_vote` is set.
    Candidate {
        pre_vote: bool,
        votes: NodeSet,
    },
    Primary {
        /// Indexed by data node. The primary's own entry is unused.
        replicas: Vec<ReplicaProgress>,
        /// The nodes heard from recently, including the primary itself.
        reachable: NodeSet,
        /// The semi-synchronous wait timed out. Writes commit without acknowledgments until the
        /// replicas catch up.
        degraded: bool,
        /// The end of the log when the node took this role. Any earlier entry may be committed.
        inherited_end: Slot,
    },
}

/// The primary's view of one replica.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct ReplicaProgress {
    /// The replica has all slots below this one. Zero until it has fetched in this term.
    pub end: Slot,
    /// The replica has a fetch that has not been answered yet.
    pub fetch_pending: bool,
}

/// Selects the pending fetches that the primary answers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FetchReplies {
    All,
    WithNewEntries,
}

/// The end of a log as `(last term, length)`. A greater value is more up to date.
type LogPosition = (u32, Slot);
/// A log whose snapshot carries a generation number, incremented whenever a restart loses the data.
///
/// Logs of different generations are unrelated even if their terms match. Redis calls this the
/// replication ID.
type Log = log::Log<u32>;
type Entry = log::Entry<u32>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Message {
    /// The sender's term.
    pub term: u32,
    pub body: MessageBody,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum MessageBody {
    /// Sent by the primary to assert its leadership.
    Heartbeat,
    /// A sentinel's reply to a heartbeat.
    HeartbeatAck,
    /// Requests the entries after the end of the replica's log.
    Fetch {
        last_position: LogPosition,
        /// `None` asks for the entire log.
        generation: Option<u32>,
    },
    /// The reply to a fetch.
    Entries {
        generation: u32,
        first_slot: Slot,
        entries: Vec<Entry>,
        commit_index: Slot,
    },
    /// The primary's entire log, sent to a replica whose log has diverged. The position is the end
    /// of the replica's log, as reported in its fetch.
    FullResync(LogPosition, Box<Log>),
    /// Requests a vote, or a pre-vote if `pre_vote` is set, for a candidate whose log ends at
    /// `last_position`.
    RequestVote {
        last_position: LogPosition,
        pre_vote: bool,
    },
    Vote {
        granted: bool,
        pre_vote: bool,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The primary has been silent for too long.
    Election,
    /// The primary sends its next heartbeat.
    Heartbeat,
    /// The primary stops waiting for acknowledgments.
    AckTimeout,
    /// The primary has not heard from the given node for too long.
    PeerTimeout(NodeId),
}

const HEARTBEAT_INTERVAL: TimerDuration = TimerDuration::Exactly(Micros::from_millis(150));
const PEER_TIMEOUT: TimerDuration = TimerDuration::Exactly(Micros::from_millis(800));
/// The range of the randomized election timeout. Sentinels use the minimum, so that they suspect
/// the primary before a replica asks for their votes.
const ELECTION_TIMEOUT: (Micros, Micros) = (Micros::from_millis(800), Micros::from_millis(1_600));

/// The number of sentinels. Three is the smallest number that still has a majority after one
/// failure.
const SENTINEL_COUNT: u8 = 3;
/// The primary rejects writes while this many entries are uncommitted.
const MAX_UNCOMMITTED: Slot = 192;

impl PrimaryBackup {
    /// Returns whether a node stores data, as opposed to being a sentinel.
    pub(crate) fn is_data_node(&self, node: NodeId) -> bool {
        node.0 < self.nodes
    }

    pub(crate) fn voters(&self) -> NodeSet {
        let data_nodes = NodeSet::all(self.nodes);
        match self.voters {
            Electorate::DataNodes => data_nodes,
            Electorate::Sentinels => NodeSet::all(self.size()).difference(data_nodes),
            Electorate::NoFailover => NodeSet::EMPTY,
        }
    }

    /// Returns whether `node` asks for votes when it has not heard from the primary.
    fn may_campaign(&self, node: NodeId, durable: &Durable) -> bool {
        self.is_data_node(node) && !durable.disk_lost && !self.voters().is_empty()
    }

    /// Returns the nodes whose reachability the primary must track.
    fn monitored_nodes(&self) -> NodeSet {
        match self.min_replicas {
            _ if self.check_quorum => NodeSet::all(self.size()),
            0 => NodeSet::EMPTY,
            _ => NodeSet::all(self.nodes),
        }
    }

    /// Returns whether `votes` includes a majority of the voters.
    fn is_election_quorum(&self, votes: NodeSet) -> bool {
        let voters = self.voters();
        votes.intersection(voters).len() >= majority(voters.len())
    }

    /// Returns whether every node that can be elected has all acknowledged writes.
    pub(crate) fn preserves_acknowledged_writes(&self) -> bool {
        let copies = self.required_acks + 1;
        let quorums_intersect = match self.voters {
            Electorate::DataNodes => self.ack_timeout.is_none() && copies >= majority(self.nodes),
            Electorate::Sentinels => self.ack_timeout.is_none() && copies == self.nodes,
            Electorate::NoFailover => true,
        };
        quorums_intersect && self.persistence
    }
}

impl Protocol for PrimaryBackup {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        match self.voters {
            Electorate::Sentinels => self.nodes + SENTINEL_COUNT,
            Electorate::DataNodes | Electorate::NoFailover => self.nodes,
        }
    }

    fn properties(&self) -> Vec<Property> {
        let preserves_writes = self.preserves_acknowledged_writes();
        vec![
            PropertyId::ElectionSafety.guaranteed(),
            PropertyId::Agreement.guaranteed_if(preserves_writes),
            PropertyId::DecisionDurability.guaranteed_if(preserves_writes),
            PropertyId::SomeValueCommitted.guaranteed(),
        ]
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            rejection_is_final: false,
            // A write may wait for the acknowledgments of one primary, and then of its successor.
            max_response_time: Micros(2 * self.ack_timeout.unwrap_or_default().0),
            attempt: Some(AttemptTiming::one_round_trip(ELECTION_TIMEOUT.0)),
            ..Capabilities::default()
        }
    }

    fn extensions(&self) -> Extensions<'_, Self> {
        Extensions {
            leadership: Some(self),
            ..Extensions::NONE
        }
    }

    fn initial_durable(&self) -> Durable {
        Durable {
            term: 0,
            voted_for: None,
            primary: None,
            log: Log::new(self.sessions, 0),
            disk_lost: true,
        }
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        restarted: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        if !restarted {
            // On first boot, every node knows the initial primary.
            (durable.term, durable.primary, durable.disk_lost) = (1, Some(NodeId(0)), false);
        } else if !self.persistence {
            durable.log = Log::new(self.sessions, durable.log.snapshot().extra + 1);
        }
        durable.disk_lost &= self.is_data_node(me);
        let mut volatile = Volatile {
            role: if self.is_data_node(me) {
                Role::Replica
            } else {
                Role::Sentinel
            },
            primary_suspected: false,
            commit_index: durable.log.snapshot().end,
            state_machine: durable.log.snapshot().state_machine.clone(),
        };
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        let mut cx = StepContext::new(self, me, state, out);
        if cx.durable.primary == Some(me) {
            if restarted {
                cx.resume_as_primary();
            } else {
                cx.become_primary(self.monitored_nodes());
            }
        } else {
            cx.reset_election_timer();
        }
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext::new(self, me, state, out);
        match input {
            Input::Request { id, command, .. } => cx.on_request(id, command),
            Input::Message { from, message } => cx.on_message(from, message),
            Input::Timeout(Timer::Election) => cx.on_election_timeout(),
            Input::Timeout(Timer::Heartbeat) => cx.send_heartbeats(),
            Input::Timeout(Timer::AckTimeout) => cx.on_ack_timeout(),
            Input::Timeout(Timer::PeerTimeout(node)) => cx.on_peer_timeout(node),
            Input::Admin(_) => {}
        }
    }

    fn accepts_requests(&self, node: NodeId) -> bool {
        self.is_data_node(node)
    }

    fn slot_content(&self, durable: &Durable, slot: Slot) -> SlotContent {
        durable.log.slot_content(slot)
    }

    fn local_value(&self, _: &Durable, volatile: &Volatile, key: Key) -> Option<u32> {
        volatile.state_machine.value(key)
    }

    fn applied_slots(&self, _: &Durable, volatile: &Volatile) -> Option<Slot> {
        Some(volatile.commit_index)
    }

    fn is_replica(&self, node: NodeId, _: &Durable, _: Key) -> bool {
        self.is_data_node(node)
    }

    fn quorum_disjoint_from(&self, holders: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.nodes).difference(holders);
        let can_continue = match self.voters {
            Electorate::DataNodes => rest.len() >= majority(self.nodes),
            Electorate::Sentinels => !rest.is_empty(),
            Electorate::NoFailover => rest.contains(NodeId(0)),
        };
        can_continue.then_some(rest)
    }

    fn is_recovering(&self, durable: &Durable) -> bool {
        durable.disk_lost
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        let data_nodes = group.intersection(NodeSet::all(self.nodes));
        let required_acks = self.ack_timeout.map_or(self.required_acks, |_| 0);
        let can_elect = match self.voters {
            Electorate::NoFailover => data_nodes.contains(NodeId(0)),
            Electorate::DataNodes | Electorate::Sentinels => self.is_election_quorum(group),
        };
        can_elect && data_nodes.len() > required_acks.max(self.min_replicas)
    }
}

impl Leadership for PrimaryBackup {
    fn is_leader(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> bool {
        matches!(volatile.role, Role::Primary { .. })
    }
}
