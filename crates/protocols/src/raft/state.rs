//! The persistent and volatile state of a Raft node (Figure 2).

use std::collections::VecDeque;

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{Key, RequestId};
use quorate_protocol_api::Slot;

use super::log::Log;
use super::membership::Membership;
use crate::common::state_machine::KvStateMachine;

/// The state that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The latest term that this node has seen. It never decreases.
    pub current_term: u32,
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
    pub commit_index: Slot,
    pub state_machine: KvStateMachine,
    /// The node heard from a leader within the minimum election timeout.
    pub has_recent_leader: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Role {
    /// Learners and non-members also have this role. Only the cluster configuration distinguishes
    /// them from voting followers.
    Follower,
    /// Collecting PreVotes, without having started a new term.
    PreCandidate(VoteTally),
    Candidate(VoteTally),
    Leader(Box<Leader>),
}

/// The votes that a candidate has received.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct VoteTally {
    pub granted: NodeSet,
    /// The nodes that refused their vote. Used only to show why an election is failing.
    pub rejected: NodeSet,
}

/// The volatile state of a leader.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Leader {
    /// Indexed by node id. The leader's own element is unused.
    pub progress: Vec<FollowerProgress>,
    /// The first slot of this leader's term.
    pub term_start: Slot,
    /// The current heartbeat round, used to confirm leadership for reads.
    pub round: u32,
    /// Recent rounds and their send times on the leader's clock, starting with the latest confirmed
    /// round.
    pub round_times: VecDeque<(u32, Micros)>,
    /// Reads that are waiting for their round to be confirmed.
    pub pending_reads: Vec<PendingRead>,
    /// The target of the leadership transfer in progress.
    pub transferee: Option<NodeId>,
    /// `TimeoutNow` was sent in this term. Its recipient may take over at any time, so leases are
    /// no longer safe.
    pub lease_revoked: bool,
    /// The configuration that an ongoing membership change is heading for.
    pub target_members: Option<Box<Membership>>,
}

/// The leader's replication state for one follower.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct FollowerProgress {
    /// The follower's log is known to match the leader's in all slots below this one.
    pub match_index: Slot,
    /// The next slot to send.
    pub next_index: Slot,
    /// The follower has accepted an append, so entries are pipelined. Until then, the leader probes
    /// for the end of the common prefix.
    pub is_replicating: bool,
    /// Entries sent before the last heartbeat are still unacknowledged.
    pub ack_overdue: bool,
    /// The latest heartbeat round that the follower has acknowledged.
    pub acked_round: u32,
    /// The follower has responded since the last CheckQuorum timeout.
    pub recently_active: bool,
    /// How often in a row the follower has rejected entries that directly follow `match_index`.
    pub rejections_at_match: u8,
}

/// A ReadIndex read, which is answered once a quorum acknowledges `round`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PendingRead {
    pub id: RequestId,
    pub key: Key,
    pub round: u32,
}
