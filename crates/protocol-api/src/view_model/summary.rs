//! Builds the cluster summary: the most relevant vote, the position in the phase chart, and the
//! status line.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::blocktree::{Confirmation, PendingPayment};
use super::idle_summary::{idle_summary, with_pending_requests};
use super::input::{ClusterSnapshot, Payload};
use super::phases::PhaseChartState;
use super::{ClusterSummary, RoleKind, StatusKind, StatusLine, TallyView};
use crate::inspect::Inspect;
use crate::tally::Count;

/// Summarizes what the cluster is doing, given its open tallies and pending payments.
pub fn summarize<P: Inspect>(
    protocol: &P,
    cluster: &ClusterSnapshot<'_, P>,
    tallies: &[&TallyView],
    payments: &[(NodeId, PendingPayment)],
) -> ClusterSummary {
    if cluster.running_nodes().is_empty() {
        return all_down_summary();
    }
    let info = protocol.info();
    let kind = |node: NodeId| {
        let state = &cluster.nodes[node.index()];
        protocol
            .describe_node(node, state.durable, state.volatile)
            .kind
    };
    let running = cluster.running_nodes().iter();
    let drivers: NodeSet = running
        .filter(|node| kind(*node).drives_requests())
        .collect();
    let leaders = drivers
        .iter()
        .filter(|node| kind(*node) == RoleKind::Leader);
    let leaders: NodeSet = leaders.collect();
    let leader = leaders
        .iter()
        .max_by_key(|node| cluster.connected_to(*node).len());
    if let Some((node, payment)) = payments
        .iter()
        .find(|(_, payment)| cluster.is_pending(payment.request))
    {
        let headline = msg!("status.phase", name = info.phases[payment.phase].name);
        return payment_summary(headline, *node, payment);
    }
    let Some(view) = most_relevant_tally(protocol, tallies, drivers, leader, cluster) else {
        let idle = idle_summary(protocol, &info, leader, cluster);
        return with_pending_requests(protocol, &info.phases, idle, cluster);
    };
    let (tally, node) = (&view.tally, view.tally.collector);
    // When every node counts votes, nodes can be in different phases at the same time.
    let in_flight = cluster.in_flight.iter();
    let phases = in_flight.filter_map(|envelope| match envelope.payload {
        Payload::Protocol(message) => {
            let command = protocol.command_in(message)?;
            let phase = protocol.describe_message(message).phase;
            phase.filter(|_| tally.subject.command() == Some(command))
        }
        Payload::Request | Payload::Response(_) => None,
    });
    let phases: Vec<usize> = phases.collect();
    let first_phase = phases.iter().copied().min().unwrap_or(tally.phase);
    let last_phase = phases.into_iter().fold(tally.phase, usize::max);
    let headline = if info.has_leader && !leaders.contains(node) {
        msg!("status.electing")
    } else {
        msg!("status.phase", name = info.phases[last_phase].name)
    };
    let rejection = protocol
        .rejection_reason()
        .filter(|_| !tally.is_quorum(tally.voters.difference(tally.no)));
    // Until the next request, a recent decision takes precedence over a vote that cannot succeed.
    if cluster.is_decision_fresh && !view.is_reachable() {
        let mut decided = idle_summary(protocol, &info, leader, cluster);
        if decided.status.kind == StatusKind::Committed {
            decided.status.detail = Some(tally_label(view));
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
            None => vote_status(headline, view, cluster.connected_to(node)),
        },
        stored: None,
        tally: Some(view.clone()),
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

fn payment_summary(
    headline: LocalizedMsg,
    node: NodeId,
    payment: &PendingPayment,
) -> ClusterSummary {
    let (title, have, need) = match payment.confirmation {
        Confirmation::Blocks { depth, required } => (
            msg!("tally.blocks", command = payment.command),
            depth,
            required,
        ),
        Confirmation::Checkpoint {
            height,
            votes,
            required,
        } => (
            msg!("tally.votes_for_block", height = height),
            votes.into(),
            required,
        ),
    };
    ClusterSummary {
        progress: PhaseChartState::at(payment.phase),
        status: StatusLine {
            kind: StatusKind::Working,
            headline,
            body: msg!("status.tally", title = title, have = have, need = need),
            detail: None,
        },
        stored: None,
        tally: None,
        coordinator: Some(node),
    }
}

/// Selects the tally to describe. In order of priority, it prefers one that can still succeed, has
/// the latest term, belongs to a leader or coordinator (one of `drivers`), and has the most votes.
fn most_relevant_tally<'a, P: Inspect>(
    protocol: &P,
    tallies: &[&'a TallyView],
    drivers: NodeSet,
    leader: Option<NodeId>,
    cluster: &ClusterSnapshot<'_, P>,
) -> Option<&'a TallyView> {
    let decided = cluster
        .last_decision
        .and_then(|decision| decision.log_command.request);
    let leader_term =
        leader.and_then(|leader| protocol.term(cluster.nodes[leader.index()].durable));
    let quorum_connected = cluster.quorum_connected_nodes(|group| protocol.can_serve(group));
    let relevant = tallies.iter().copied().filter(|view| {
        let tally = &view.tally;
        let is_driver = drivers.contains(tally.collector);
        // Ignore a candidate that cannot win, as long as the other nodes have a leader or could
        // elect one. Also ignore an election for a term that already has a leader.
        let is_stale_election = !is_driver
            && tally.subject.is_election()
            && leader_term.is_some_and(|term| u64::from(tally.subject.term()) <= term);
        let affects_cluster = match leader {
            _ if view.is_reachable() && !is_stale_election => true,
            Some(leader) => leader == tally.collector,
            None => tally.request.is_some() || quorum_connected.is_empty(),
        };
        let is_open = |id| cluster.is_pending(id) && (is_driver || decided != Some(id));
        affects_cluster && tally.request.is_none_or(is_open)
    });
    relevant.max_by_key(|view| {
        let tally = &view.tally;
        (
            view.is_reachable(),
            tally.subject.term(),
            drivers.contains(tally.collector),
            tally.yes.len(),
            std::cmp::Reverse(tally.collector),
        )
    })
}

/// Returns the status line for a vote in progress. `connected` is the set of nodes connected to the
/// node that counts the votes.
fn vote_status(headline: LocalizedMsg, view: &TallyView, connected: NodeSet) -> StatusLine {
    let (kind, headline) = if view.is_reachable() {
        (StatusKind::Working, headline)
    } else if view.tally.is_quorum(connected) {
        // A node that rejected this attempt may accept the next one.
        (StatusKind::Working, msg!("status.rejected"))
    } else {
        (StatusKind::Blocked, msg!("status.blocked"))
    };
    StatusLine {
        kind,
        headline,
        body: tally_label(view),
        detail: None,
    }
}

/// Formats a tally, such as "Votes for x = 7: 2 so far, 3 needed."
fn tally_label(view: &TallyView) -> LocalizedMsg {
    let title = view.title.clone();
    match view.tally.counts()[..] {
        [
            Count {
                votes,
                required: Some(required),
                ..
            },
        ] => msg!("status.tally", title = title, have = votes, need = required),
        _ => msg!(
            "status.counts",
            title = title,
            counts = view.tally.count_label()
        ),
    }
}
