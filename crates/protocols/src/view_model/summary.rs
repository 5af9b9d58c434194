//! Builds the cluster summary: the most relevant vote, the position in the phase chart, and the
//! status line.

use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::input::{ClusterSnapshot, LastDecision, Payload};
use super::node::build_tally;
use super::phases::PhaseChartState;
use super::tally::{Tally, block_seats};
use super::{ClusterSummary, Phase, ProtocolInfo, SemanticColor, StatusKind, StatusLine};
use crate::Slot;
use crate::inspect::{Inspect, NodeReport, VoteCount};

/// Summarizes what the cluster is doing.
pub fn summarize<P: Inspect>(protocol: &P, cluster: &ClusterSnapshot<'_, P>) -> ClusterSummary {
    if cluster.up().is_empty() {
        return all_down_summary();
    }
    let info = protocol.info();
    let reports = cluster.up().iter().map(|node| {
        let state = &cluster.nodes[node.index()];
        (
            node,
            protocol.describe_node(node, state.durable, state.volatile),
        )
    });
    let reports: Vec<(NodeId, NodeReport<P::VoteSubject>)> = reports.collect();
    // In a leaderless protocol, the accent color marks a coordinator rather than a leader.
    let leaders = reports
        .iter()
        .filter(|(_, report)| info.has_leader && report.color == SemanticColor::Accent);
    let leaders: NodeSet = leaders.map(|(node, _)| *node).collect();
    let leader = leaders
        .iter()
        .max_by_key(|node| cluster.connected_to(*node).len());
    let Some((node, count, tally)) = most_relevant_count(protocol, &reports, leader, cluster)
    else {
        let idle = idle_summary(protocol, &info, leader, cluster);
        return with_pending_requests(protocol, &info.phases, idle, cluster);
    };
    // When every node counts votes, nodes can be in different phases at the same time.
    let in_flight = cluster.in_flight.iter();
    let phases = in_flight.filter_map(|flight| match flight.payload {
        Payload::Protocol(message) => {
            protocol.vote_in(message, &count.subject)?;
            protocol.describe_message(message).phase
        }
        Payload::Request | Payload::Response(_) => None,
    });
    let phases: Vec<usize> = phases.collect();
    let first_phase = phases.iter().copied().min().unwrap_or(count.phase);
    let last_phase = phases.into_iter().fold(count.phase, usize::max);
    let headline = if info.has_leader && !leaders.contains(node) {
        msg!("status.electing")
    } else {
        msg!("status.phase", name = info.phases[last_phase].name)
    };
    let best_case = Tally {
        possible: tally.members,
        ..tally.clone()
    };
    let rejection = protocol
        .rejection_reason(&count.subject)
        .filter(|_| !best_case.is_reachable());
    // Until the next request, a recent decision takes precedence over a vote that cannot succeed.
    if cluster.is_decision_fresh && !tally.is_reachable() {
        let mut decided = idle_summary(protocol, &info, leader, cluster);
        if decided.status.kind == StatusKind::Committed {
            decided.status.detail = Some(tally_label(&tally));
            return decided;
        }
    }
    ClusterSummary {
        progress: PhaseChartState::from_active(first_phase..=last_phase),
        status: match rejection {
            Some(reason) => StatusLine {
                kind: StatusKind::Blocked,
                headline: msg!("status.blocked"),
                body: reason,
                detail: None,
            },
            None => vote_status(headline, &tally, cluster.connected_to(node)),
        },
        tally: Some(tally),
        coordinator: Some(node),
    }
}

fn all_down_summary() -> ClusterSummary {
    ClusterSummary {
        progress: PhaseChartState::NONE,
        status: StatusLine {
            kind: StatusKind::Blocked,
            headline: msg!("status.blocked"),
            body: msg!("status.all_down"),
            detail: None,
        },
        tally: None,
        coordinator: None,
    }
}

/// Selects the vote count to display. In order of priority, it prefers a count that can still
/// succeed, has the latest term, belongs to a leader or coordinator, and has the most votes.
fn most_relevant_count<'a, P: Inspect>(
    protocol: &P,
    reports: &'a [(NodeId, NodeReport<P::VoteSubject>)],
    leader: Option<NodeId>,
    cluster: &ClusterSnapshot<'_, P>,
) -> Option<(NodeId, &'a VoteCount<P::VoteSubject>, Tally)> {
    let decided = cluster
        .last_decision
        .and_then(|decision| decision.log_command.request);
    let counts = reports.iter().flat_map(|(node, report)| {
        let is_coordinator = report.color == SemanticColor::Accent;
        let counts = report.counts.iter();
        counts.map(move |count| {
            (
                is_coordinator,
                *node,
                count,
                build_tally(protocol, *node, count, cluster),
            )
        })
    });
    let leader_term =
        leader.and_then(|leader| protocol.term(cluster.nodes[leader.index()].durable));
    let quorum_connected = cluster.quorum_connected_nodes(|group| protocol.can_serve(group));
    let relevant = counts.filter(|(is_coordinator, node, count, tally)| {
        // Ignore a hopeless candidate while the other nodes have a leader or could elect one, and
        // ignore elections for a term that already has a leader.
        let is_stale_election = !is_coordinator
            && count.request.is_none()
            && leader_term.is_some_and(|term| count.term <= term);
        let affects_cluster = match leader {
            Some(leader) if is_stale_election => leader == *node,
            _ if tally.is_reachable() => true,
            Some(leader) => leader == *node,
            None => count.request.is_some() || quorum_connected.is_empty(),
        };
        let is_open = |id| cluster.is_pending(id) && (*is_coordinator || decided != Some(id));
        affects_cluster && count.request.is_none_or(is_open)
    });
    let best = relevant.max_by_key(|(is_coordinator, node, count, tally)| {
        let lowest_id = std::cmp::Reverse(*node);
        (
            tally.is_reachable(),
            count.term,
            *is_coordinator,
            tally.yes_weight(),
            lowest_id,
        )
    });
    best.map(|(_, node, count, tally)| (node, count, tally))
}

/// Returns the status of a vote in progress, whose collector is connected to `connected`.
fn vote_status(headline: LocalizedMsg, tally: &Tally, connected: NodeSet) -> StatusLine {
    // A node that rejected this attempt may accept the next one.
    let next_attempt = Tally {
        yes: NodeSet::EMPTY,
        no: NodeSet::EMPTY,
        possible: connected.intersection(tally.members),
        ..tally.clone()
    };
    let (kind, headline) = if tally.is_reachable() {
        (StatusKind::Working, headline)
    } else if next_attempt.is_reachable() {
        (StatusKind::Working, msg!("status.rejected"))
    } else {
        (StatusKind::Blocked, msg!("status.blocked"))
    };
    StatusLine {
        kind,
        headline,
        body: tally_label(tally),
        detail: None,
    }
}

/// Formats a tally, such as "Votes for x = 7: 2 of the 3 needed."
fn tally_label(tally: &Tally) -> LocalizedMsg {
    let (title, count) = (tally.title.clone(), tally.yes_weight());
    msg!(
        "status.tally",
        title = title,
        have = count,
        need = tally.quorum_size
    )
}

/// Summarizes a cluster in which no relevant vote is in progress: it lacks a leader, shows its last
/// decision, or is waiting for its first request.
fn idle_summary<P: Inspect>(
    protocol: &P,
    info: &ProtocolInfo,
    leader: Option<NodeId>,
    cluster: &ClusterSnapshot<'_, P>,
) -> ClusterSummary {
    let verdict = |kind, headline, body| StatusLine {
        kind,
        headline,
        body,
        detail: None,
    };
    let message_progress = PhaseChartState::from_messages(protocol, &info.phases, cluster);
    let (progress, verdict, tally) = match &cluster.last_decision {
        _ if info.has_leader && leader.is_none() => {
            let (headline, body) = (msg!("status.no_leader"), msg!("status.no_leader.body"));
            let verdict = verdict(StatusKind::Working, headline, body);
            (PhaseChartState::NONE, verdict, None)
        }
        Some(decision) => {
            let command = decision.log_command.command;
            let leader_state = leader.map(|leader| cluster.nodes[leader.index()].durable);
            let (members, required) = leader_state
                .and_then(|durable| protocol.commit_quorum(durable))
                .unwrap_or_else(|| {
                    let is_replica = |node: &NodeId| {
                        command
                            .key()
                            .is_none_or(|key| protocol.is_replica(*node, key))
                    };
                    let nodes = NodeSet::all(protocol.size());
                    (
                        nodes.iter().filter(is_replica).collect(),
                        info.commit_quorum_size,
                    )
                });
            let late = late_voters(protocol, decision, required, cluster);
            let may_lose_commits = info.may_lose_commits();
            let tally = Tally {
                title: msg!("tally.durable_copies", command = command),
                members,
                yes: decision.holders.difference(late).intersection(members),
                no: NodeSet::EMPTY,
                possible: late.intersection(members),
                quorum_size: required,
                weighted_voter: None,
                counts_blocks: false,
            };
            let body = match decision.holders {
                NodeSet::EMPTY if info.has_opaque_storage => {
                    msg!("status.acknowledged", command = command)
                }
                NodeSet::EMPTY => msg!("status.lost.body", command = command),
                // The configuration allows committed values to be lost, so warn while this one is
                // at risk.
                holders if may_lose_commits && protocol.quorum_disjoint_from(holders).is_some() => {
                    msg!("status.at_risk", command = command, holders = holders)
                }
                holders => {
                    let holders = holders.difference(late);
                    msg!(
                        "status.committed.body",
                        command = command,
                        holders = holders
                    )
                }
            };
            // In a leader-based protocol, a decision that no node stores is lost.
            let is_lost = info.has_leader && decision.holders.is_empty();
            let verdict = if is_lost {
                verdict(StatusKind::Blocked, msg!("status.lost"), body)
            } else {
                verdict(StatusKind::Committed, msg!("status.committed"), body)
            };
            let progress = if cluster.pending_requests.is_empty() {
                message_progress.complete_inactive()
            } else {
                message_progress
            };
            (progress, verdict, Some(tally))
        }
        None => {
            let body = match leader {
                Some(leader) => msg!("status.idle.with_leader", node = leader),
                None => msg!("status.idle.body"),
            };
            let verdict = verdict(StatusKind::Idle, msg!("status.idle"), body);
            (message_progress, verdict, None)
        }
    };
    let (status, tally) = match (
        protocol.capabilities().confirmation_depth,
        &cluster.last_decision,
    ) {
        (Some(required), Some(decision)) => {
            match chain_status(protocol, decision, required, cluster) {
                Some((verdict, tally)) => (verdict, Some(tally)),
                None => (verdict, None),
            }
        }
        _ => (verdict, tally),
    };
    ClusterSummary {
        progress,
        status,
        tally,
        coordinator: leader,
    }
}

/// Returns the status and confirmation count of a blockchain decision. The decision is never final,
/// but becomes less likely to be reverted with each block.
fn chain_status<P: Inspect>(
    protocol: &P,
    decision: &LastDecision,
    required: u8,
    cluster: &ClusterSnapshot<'_, P>,
) -> Option<(StatusLine, Tally)> {
    let command = decision.log_command.command;
    let state = &cluster.nodes[decision.holders.iter().next()?.index()];
    let log = protocol.log_view(state.durable, state.volatile)?;
    let end = log.first_slot + log.entries.len() as Slot;
    let count = end.saturating_sub(decision.slot?);
    let (yes, members) = block_seats(count, required);
    let tally = Tally {
        title: msg!("tally.blocks", command = command),
        members,
        yes,
        no: NodeSet::EMPTY,
        possible: members.difference(yes),
        quorum_size: required,
        weighted_voter: None,
        counts_blocks: true,
    };
    let verdict = StatusLine {
        kind: StatusKind::Committed,
        headline: msg!("status.provisional"),
        body: msg!("status.provisional.body", command = command, have = count),
        detail: None,
    };
    Some((verdict, tally))
}

/// Returns the nodes whose vote for the last decision is still in flight to the node that responded
/// to the client. This lets the gauge show votes as they arrive, even if all are already durable.
fn late_voters<P: Inspect>(
    protocol: &P,
    decision: &LastDecision,
    quorum_size: u8,
    cluster: &ClusterSnapshot<'_, P>,
) -> NodeSet {
    let Some(subject) = protocol.decision_subject(decision) else {
        return NodeSet::EMPTY;
    };
    let in_flight = || cluster.in_flight.iter();
    let responses = in_flight().filter(|flight| matches!(flight.payload, Payload::Response(_)));
    let responders: Vec<Endpoint> = responses.map(|flight| flight.from).collect();
    let late = in_flight().filter(|flight| match flight.payload {
        Payload::Protocol(message) if responders.contains(&flight.to) => {
            protocol.vote_in(message, &subject) == Some(true)
        }
        _ => false,
    });
    let late: NodeSet = late.filter_map(|flight| flight.from.node()).collect();
    // Retransmission duplicates votes. If too few would remain, some of these must have been
    // counted already, so treat none as late.
    if decision.holders.difference(late).len() >= quorum_size {
        late.intersection(decision.holders)
    } else {
        NodeSet::EMPTY
    }
}

/// Adjusts an idle summary to show pending requests for which no vote has started. If there are
/// none, marks the phase chart as completed after a commit.
fn with_pending_requests<P: Inspect>(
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
    let is_forwarded = cluster.in_flight.iter().any(|flight| match flight.payload {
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
                    msg!("status.request_sent.body", command = *command),
                ),
                None => {
                    let is_processing = |node: &NodeId| {
                        protocol.is_processing(cluster.nodes[node.index()].volatile, *id)
                    };
                    let body = match cluster.up().iter().find(is_processing) {
                        Some(node) => {
                            msg!("status.waiting.on_node", node = node, command = *command)
                        }
                        None => msg!("status.waiting.body", command = *command),
                    };
                    (msg!("status.waiting"), body)
                }
            };
            // No node stores the new value yet, so show the previous gauge with empty seats.
            summary.tally = summary.tally.map(|previous| Tally {
                title: msg!("tally.durable_copies", command = *command),
                yes: NodeSet::EMPTY,
                possible: if previous.counts_blocks {
                    previous.members
                } else {
                    cluster.up().intersection(previous.members)
                },
                ..previous
            });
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
