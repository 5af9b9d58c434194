//! The persistent and volatile state of a Raft node (Figure 2).

use std::collections::VecDeque;

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{Key, RequestId};

use super::log::Log;
use super::membership::Members;
use crate::Slot;
use crate::common::state_machine::Store;

/// The state that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The latest term that this node has seen. It never decreases.
    pub term: u32,
    /// The candidate that received this node's vote in the current term.
    pub voted_for: Option<NodeId>,
    pub log: Log,
}

/// The state that is lost on a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Volatile {
    pub role: Role,
    /// The leader of the current term, if known.
    pub leader: Option<NodeId>,
    /// All slots below this one are committed and applied. It never exceeds the end of the log.
    pub commit: Slot,
    pub latest: Store,
    /// The node heard from a leader within the minimum election timeout.
    pub loyal: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Role {
    /// Also covers learners and non-members, which differ only in the configuration.
    Follower,
    /// Collecting PreVotes, without having started a new term.
    Trial(Ballot),
    Candidate(Ballot),
    Leader(Box<Leader>),
}

/// The votes that a candidate has received.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Ballot {
    pub yes: NodeSet,
    /// For display only: it shows why an election is failing.
    pub no: NodeSet,
}

/// The volatile state of a leader.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Leader {
    /// Indexed by node id. The leader's own element is unused.
    pub peers: Vec<Peer>,
    /// The first slot of this leader's term.
    pub begins: Slot,
    /// The current heartbeat round, used to confirm leadership for reads.
    pub round: u32,
    /// Recent rounds and their send times on the leader's clock, starting with the latest confirmed
    /// round.
    pub rounds: VecDeque<(u32, Micros)>,
    /// Reads that are waiting for their round to be confirmed.
    pub reads: Vec<WaitingRead>,
    /// The target of the leadership transfer in progress.
    pub hands_to: Option<NodeId>,
    /// `TimeoutNow` was sent in this term. Its recipient may take over at any time, so leases are
    /// no longer safe.
    pub lease_void: bool,
    /// The configuration that an ongoing membership change is heading for.
    pub goal: Option<Box<Members>>,
}

/// The leader's replication state for one follower.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Peer {
    /// The follower's log is known to match the leader's in all slots below this one.
    pub matched: Slot,
    /// The next slot to send.
    pub next: Slot,
    /// The follower has accepted an append, so entries are pipelined. Until then, the leader probes
    /// for the end of the common prefix.
    pub sure: bool,
    /// Entries sent before the last heartbeat are still unacknowledged.
    pub late: bool,
    /// The latest heartbeat round that the follower has acknowledged.
    pub round: u32,
    /// The follower has responded since the last CheckQuorum timeout.
    pub heard: bool,
}

/// A ReadIndex read, which is answered once a quorum acknowledges `round`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct WaitingRead {
    pub id: RequestId,
    pub key: Key,
    pub round: u32,
}
