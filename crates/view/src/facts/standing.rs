//! How much a node counts in a quorum, whatever its role and whether or not it is running.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::quorum::Quorum;
use quorate_protocol_api::view_model::{ProtocolInfo, RoleKind};
use quorate_run::Run;

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Standing {
    #[default]
    Ordinary,
    /// The nodes have different numbers of votes. The payload is this node's number.
    Weighted(u8),
    /// The node votes, but stores no data.
    Witness,
    /// The node used to be a member.
    Removed,
    /// The node has not joined the cluster.
    NonMember,
}

impl Standing {
    pub(crate) fn of(run: &Run, info: &ProtocolInfo, node: NodeId) -> Standing {
        let quorum = info.intersections.last().map(|it| &it.second.quorum);
        match quorum {
            Some(quorum @ Quorum::Votes { weight: 2.., .. }) => {
                Standing::Weighted(quorum.weight_of(NodeSet::EMPTY.with(node)))
            }
            _ if info.witnesses.contains(node) => Standing::Witness,
            _ => membership(run, node),
        }
    }

    pub fn is_member(self) -> bool {
        !matches!(self, Standing::Removed | Standing::NonMember)
    }

    pub fn label(self) -> Option<LocalizedMsg> {
        Some(match self {
            Standing::Ordinary => return None,
            Standing::Weighted(count) => msg!("stage.weight", count = count),
            Standing::Witness => msg!("stage.no_data"),
            Standing::Removed => msg!("stage.removed"),
            Standing::NonMember => msg!("role.non_member"),
        })
    }
}

/// Returns whether `node` is a member of the cluster, has been removed, or has not joined.
///
/// A removed node may never learn of its removal, and still report an ordinary role. That report is
/// therefore trusted only if the node's log is long enough to contain the latest committed
/// configuration.
fn membership(run: &Run, node: NodeId) -> Standing {
    let protocol = run.protocol();
    let monitor = &run.cursor().monitor;
    if monitor.voters(protocol).contains(node) {
        return Standing::Ordinary;
    }
    let state = &run.cursor().world.nodes[node.index()];
    let committed = monitor.membership();
    let is_behind = || {
        let log = protocol.log_view(&state.durable, &state.volatile);
        let end = log.map(|log| log.first_slot as usize + log.entries.len());
        end.zip(committed)
            .is_some_and(|(end, committed)| end < committed.below as usize)
    };
    let report = protocol.describe_node(node, &state.durable, &state.volatile);
    match report.kind {
        RoleKind::NonMember if protocol.initial_voters().contains(node) => Standing::Removed,
        RoleKind::NonMember => Standing::NonMember,
        _ if committed.is_some_and(|it| it.learners.contains(node)) => Standing::Ordinary,
        // A node reports the role of candidate even if it knows that it has been removed.
        RoleKind::Candidate if protocol.initial_voters().contains(node) => Standing::Removed,
        _ if is_behind() => Standing::Removed,
        _ => Standing::Ordinary,
    }
}
