//! Builds the cluster summary: the most relevant vote, the position in the phase chart, and the
//! status line.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::idle_summary::{idle_summary, with_pending_requests};
use super::input::{ClusterSnapshot, Payload};
use super::node::build_tally;
use super::phases::PhaseChartState;
use super::tally::Tally;
use super::{ClusterSummary, StatusKind, StatusLine};
use crate::inspect::{Inspect, NodeReport, VoteCount};

/// Summarizes what the cluster is doing.
pub fn summarize<P: Inspect>(protocol: &P, cluster: &ClusterSnapshot<'_, P>) -> ClusterSummary {
    if cluster.running_nodes().is_empty() {
        return all_down_summary();
    }
    let info = protocol.info();
    let reports = cluster.running_nodes().iter().map(|node| {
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
        .filter(|(_, report)| info.has_leader && report.color.is_leader_or_coordinator());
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
    let phases = in_flight.filter_map(|envelope| match envelope.payload {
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
        stored: None,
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
        stored: None,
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
        let is_coordinator = report.color.is_leader_or_coordinator();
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
        // Ignore a candidate that cannot win, as long as the other nodes have a leader or could
        // elect one. Also ignore an election for a term that already has a leader.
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

/// Returns the status line for a vote in progress. `connected` is the set of nodes connected to the
/// node that counts the votes.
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
