//! Builds the cluster summary while no node is collecting votes.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::msg;

use super::input::{ClusterSnapshot, Payload};
use super::phases::PhaseChartState;

use super::{ClusterSummary, Phase, ProtocolInfo, StatusKind, StatusLine};
use crate::inspect::Inspect;
use crate::{LastDecision, Slot};

/// Summarizes a cluster in which no relevant vote is in progress. The summary reports a missing
/// leader, the last decision, or that the cluster is waiting for its first request.
pub(super) fn idle_summary<P: Inspect>(
    protocol: &P,
    info: &ProtocolInfo,
    leader: Option<NodeId>,
    cluster: &ClusterSnapshot<'_, P>,
) -> ClusterSummary {
    let status_line = |kind, headline, body| StatusLine {
        kind,
        headline,
        body,
        detail: None,
    };
    let message_progress = PhaseChartState::from_messages(protocol, &info.phases, cluster);
    let mut stored = None;
    let (progress, status) = match &cluster.last_decision {
        _ if info.has_leader && leader.is_none() => {
            let (headline, body) = (msg!("status.no_leader"), msg!("status.no_leader.body"));
            let status = status_line(StatusKind::Working, headline, body);
            (PhaseChartState::NONE, status)
        }
        Some(decision) => {
            let command = decision.log_command.command;
            let may_lose_commits = info.may_lose_commits();
            let body = match decision.holders {
                NodeSet::EMPTY if info.has_opaque_storage => {
                    msg!("status.acknowledged", command = command)
                }
                NodeSet::EMPTY => msg!("status.lost.body", command = command),
                // With this configuration a committed value can be lost. Warn while there is a
                // quorum in which no node stores the value.
                holders if may_lose_commits && protocol.quorum_disjoint_from(holders).is_some() => {
                    msg!("status.at_risk", command = command, holders = holders)
                }
                holders => {
                    stored = Some((command, holders));
                    msg!(
                        "status.committed.body",
                        command = command,
                        holders = holders
                    )
                }
            };
            // In a leader-based protocol, a decision that no node stores is lost.
            let is_lost = info.has_leader && decision.holders.is_empty();
            // A new leader recovers a write that it lacks only if it has to read from a quorum.
            let recovers_writes = !may_lose_commits && !info.intersections.is_empty();
            let leader_without_write =
                leader.filter(|leader| !recovers_writes && !decision.holders.contains(*leader));
            let status = if is_lost {
                status_line(StatusKind::Blocked, msg!("status.lost"), body)
            } else if let Some(leader) = leader_without_write {
                let body = msg!(
                    "status.leader_lacks_write",
                    leader = leader,
                    command = command
                );
                status_line(StatusKind::Idle, msg!("status.about_to_be_lost"), body)
            } else {
                status_line(
                    StatusKind::Committed,
                    protocol.labels().decision_headline(),
                    body,
                )
            };
            let progress = if cluster.pending_requests.is_empty() {
                message_progress.complete_inactive()
            } else {
                message_progress
            };
            (progress, status)
        }
        None => {
            let body = match leader {
                Some(leader) => msg!("status.idle.with_leader", node = leader),
                None => msg!("status.idle.body"),
            };
            let status = status_line(StatusKind::Idle, msg!("status.idle"), body);
            (message_progress, status)
        }
    };
    let is_blockchain = protocol.capabilities().confirmation_depth.is_some();
    let decision = cluster.last_decision.filter(|_| is_blockchain);
    let provisional =
        decision.and_then(|decision| provisional_status(protocol, &decision, cluster));
    ClusterSummary {
        progress,
        stored: stored.filter(|_| status.kind == StatusKind::Committed && provisional.is_none()),
        status: provisional.unwrap_or(status),
        tally: None,
        coordinator: leader,
    }
}

/// Returns the status of a blockchain decision. The decision is never final,
/// but becomes less likely to be reverted with each block.
fn provisional_status<P: Inspect>(
    protocol: &P,
    decision: &LastDecision,
    cluster: &ClusterSnapshot<'_, P>,
) -> Option<StatusLine> {
    let command = decision.log_command.command;
    let state = &cluster.nodes[decision.holders.iter().next()?.index()];
    let log = protocol.log_view(state.durable, state.volatile)?;
    let end = log.first_slot + log.entries.len() as Slot;
    let count = end.saturating_sub(decision.slot?);
    Some(StatusLine {
        kind: StatusKind::Committed,
        headline: msg!("status.provisional"),
        body: msg!("status.provisional.body", command = command, have = count),
        detail: None,
    })
}

/// Adjusts an idle summary to show pending requests for which no vote has started. If there are
/// none, marks the phase chart as completed after a commit.
pub(super) fn with_pending_requests<P: Inspect>(
    protocol: &P,
    phases: &[Phase],
    mut summary: ClusterSummary,
    cluster: &ClusterSnapshot<'_, P>,
) -> ClusterSummary {
    let is_idle = matches!(
        summary.status.kind,
        StatusKind::Committed | StatusKind::Idle
    );
    // A decided request is pending only until the node that received it learns the decision.
    let decided = cluster
        .last_decision
        .and_then(|decision| decision.log_command.request);
    let pending = cluster.pending_requests.iter();
    let mut pending = pending.filter(|(id, _)| Some(*id) != decided);
    // A request may be in flight between nodes, because they can forward it.
    let is_forwarded = cluster
        .in_flight
        .iter()
        .any(|envelope| match envelope.payload {
            Payload::Protocol(message) => {
                let phase = protocol.describe_message(message).phase;
                phase.is_some_and(|phase| phases[phase] == Phase::REQUEST)
            }
            Payload::Request | Payload::Response(_) => false,
        });
    match pending.clone().next() {
        Some((id, oldest))
            if is_idle && !cluster.has_response_in_flight() && !cluster.is_decision_fresh =>
        {
            let in_transit =
                pending.find(|(id, _)| is_forwarded || cluster.has_request_in_flight(id.client));
            let command = in_transit.map_or(oldest, |(_, command)| command);
            let (headline, body) = match in_transit {
                Some(_) => (
                    msg!("status.request_sent"),
                    msg!(
                        "status.request_sent.body",
                        command = command.to_spelled_out_arg()
                    ),
                ),
                None => {
                    let is_processing = |node: &NodeId| {
                        protocol.is_processing(cluster.nodes[node.index()].volatile, *id)
                    };
                    let body = match cluster.running_nodes().iter().find(is_processing) {
                        Some(node) => {
                            msg!(
                                "status.waiting.on_node",
                                node = node,
                                command = command.to_spelled_out_arg()
                            )
                        }
                        None => msg!(
                            "status.waiting.body",
                            command = command.to_spelled_out_arg()
                        ),
                    };
                    (msg!("status.waiting"), body)
                }
            };
            summary.stored = None;
            summary.status = StatusLine {
                kind: StatusKind::Working,
                headline,
                body,
                detail: summary.status.detail.take(),
            };
        }
        None if summary.status.kind == StatusKind::Committed
            && summary.progress == PhaseChartState::NONE =>
        {
            summary.progress = PhaseChartState::END;
        }
        _ => {}
    }
    summary
}
