//! The result of a probe.
//!
//! A probe simulates copies of the current state to find out whether requests would be answered,
//! and which repairs or further failures would change that.

use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, RequestId};
use serde::Serialize;

use crate::WriteFate;

/// Whether the cluster is available, which repairs would help, and which failures it tolerates.
#[derive(Clone, PartialEq, Debug, Default, Serialize)]
pub struct Diagnosis {
    /// There is no result: the protocol accepts no writes, the run has ended, or requests go unanswered
    /// without a fault to blame.
    pub not_applicable: bool,
    /// The timeouts are too short for the network. It is then unknown which failures the cluster tolerates,
    /// unless every what-if that fails does so on a fast network too.
    pub slow_network: bool,
    /// The cluster answers no requests, and either owes no progress or needs a repair.
    pub blocked: bool,
    /// The cluster is available, but the oldest request is stuck because its client cannot reach a
    /// node that could answer it.
    pub stranded: bool,
    /// The oldest pending request, or `None` if none was pending and the probe sent its own.
    pub request: Option<Command>,
    /// Repairs that each suffice to get requests answered. They may discard a pending write; see
    /// `probed_requests` for what rescues it.
    pub repairs: Vec<Repair>,
    /// The node that blocks the others, if there is exactly one.
    pub blocker: Option<BlockingNode>,
    /// A combination that helps when no single repair does.
    pub combined_repair: Option<CombinedRepair>,
    /// How many more arbitrary node failures are tolerated.
    pub tolerated_failures: u8,
    /// Every node is running.
    pub all_up: bool,
    /// Any single node can serve on its own.
    pub any_node_suffices: bool,
    /// Nodes whose individual failure makes the cluster unavailable.
    pub critical: NodeSet,
    /// The nodes that can serve despite faulty links. Empty if all running nodes can.
    pub serving: NodeSet,
    /// The nodes in `serving` that accept client requests. Empty if every node that accepts
    /// requests can also serve them.
    pub accepting: NodeSet,
    /// What becomes of the pending requests that the status reports.
    #[serde(skip)]
    pub probed_requests: Vec<ProbedRequest>,
    /// The oldest pending request, if it will be answered although no later one would be.
    #[serde(skip)]
    pub last_answered: Option<RequestId>,
}

/// The simulated future of a pending request, whose client behaves as it does in the run.
#[derive(Clone, PartialEq, Debug)]
pub struct ProbedRequest {
    pub id: RequestId,
    pub command: Command,
    /// Its fate if nothing is repaired. A read counts as committed if it succeeds, and as discarded
    /// if it fails.
    pub unaided: WriteFate,
    /// What gets a write committed, if it needs help and anything helps.
    pub rescue: Option<Remedy>,
    /// There are faults, and the write is discarded even if all of them are repaired now.
    pub is_doomed: bool,
}

/// What the user can do to reach a goal.
#[derive(Clone, PartialEq, Debug)]
pub enum Remedy {
    /// Each of these repairs suffices. Never empty.
    AnyOf(Vec<Repair>),
    Combined(CombinedRepair),
}

/// A single repair that may restore availability.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Repair {
    Restart(NodeId),
    Resume(NodeId),
    /// Heals every link of one endpoint.
    Heal(Endpoint),
    HealAll,
    Kill(NodeId),
    /// Ends the refusal of a node.
    VoteYes(NodeId),
}

/// A leader or candidate that cannot reach a quorum, but whose messages keep other nodes from
/// making progress.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct BlockingNode {
    pub node: NodeId,
    /// The running nodes that receive its messages.
    pub recipients: NodeSet,
    /// It acts as the leader, so its messages are heartbeats.
    #[serde(skip)]
    pub is_leader: bool,
}

impl BlockingNode {
    pub fn describe(self) -> LocalizedMsg {
        let node = self.node;
        let heard_by = self.recipients;
        if self.is_leader {
            msg!("diagnosis.one_way_leader", node = node, heard_by = heard_by)
        } else {
            msg!(
                "diagnosis.one_way_candidate",
                node = node,
                heard_by = heard_by
            )
        }
    }
}

/// Several repairs that restore availability in combination.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct CombinedRepair {
    /// All links must be healed as well.
    pub heal: bool,
    /// These nodes must stop voting no as well, once they are running.
    pub vote_yes: NodeSet,
    /// The number of nodes that must be restarted or resumed. Any members of `candidates` will do.
    pub count: u8,
    /// The crashed or paused nodes to choose from.
    pub candidates: NodeSet,
    /// Some of the candidates are paused rather than down.
    pub paused: bool,
}

impl Diagnosis {
    pub(super) fn not_applicable() -> Diagnosis {
        Diagnosis {
            not_applicable: true,
            ..Diagnosis::default()
        }
    }

    pub fn probed_request(&self, request: RequestId) -> Option<&ProbedRequest> {
        self.probed_requests
            .iter()
            .find(|probed| probed.id == request)
    }

    /// Returns what gets requests answered again, if they are not.
    pub fn remedy(&self) -> Option<Remedy> {
        let single = (!self.repairs.is_empty()).then(|| Remedy::AnyOf(self.repairs.clone()));
        single.or(self.combined_repair.map(Remedy::Combined))
    }
}
