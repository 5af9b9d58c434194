//! Finds the current collector or leader, and the protocol phases that are in progress at the cursor.

use crate::facts::snapshot::{ClusterSnapshot, Payload};
use crate::stage::phases::PhaseChartState;
use quorate_core::ids::NodeId;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::inspect::Inspect;
use quorate_run::Run;

use crate::outcome::{Attempt, RequestSummary};

/// Returns the collector of the vote in progress, or else the leader, and the state of the
/// phase chart.
pub(crate) fn focus(
    run: &Run,
    cluster: &ClusterSnapshot<'_, DynProtocol>,
    tallies: &[Attempt],
) -> (Option<NodeId>, PhaseChartState) {
    let mut payments = run.pending_payments().into_iter();
    if let Some((node, payment)) = payments.find(|(_, payment)| cluster.is_pending(payment.request))
    {
        return (Some(node), PhaseChartState::at(payment.phase));
    }
    let leader = run.newest_leader();
    let in_progress = tallies.iter().filter(|view| {
        let tally = &view.tally;
        let is_awaited = tally.request.map(|id| cluster.is_pending(id));
        // A vote that cannot succeed matters only if no other node leads.
        let matters = view.can_succeed()
            || leader.map_or(is_awaited.is_some(), |leader| leader == tally.collector);
        view.is_open() && is_awaited != Some(false) && matters
    });
    match in_progress.max_by_key(|view| view.can_succeed()) {
        Some(view) => (
            Some(view.tally.collector),
            voting_phases(run, cluster, view),
        ),
        None => (leader, phases_between_votes(run, cluster)),
    }
}

/// Returns the state of the phase chart during the attempt `view`. When every node counts votes, nodes can be
/// in different phases at the same time.
fn voting_phases(
    run: &Run,
    cluster: &ClusterSnapshot<'_, DynProtocol>,
    view: &Attempt,
) -> PhaseChartState {
    let tally = &view.tally;
    let in_flight = cluster.in_flight.iter();
    let phases = in_flight.filter_map(|payload| match *payload {
        Payload::Protocol(message) => {
            let command = run.protocol().command_in(message)?;
            let phase = run.protocol().describe_message(message).phase;
            phase.filter(|_| tally.subject.command() == Some(command))
        }
        Payload::Request | Payload::Response(_) => None,
    });
    let first = phases.clone().min().unwrap_or(tally.phase);
    let peers = view.peers.iter().map(|peer| peer.tally.phase);
    let last = phases.chain(peers).fold(tally.phase, usize::max);
    PhaseChartState::from_active(first..=last)
}

/// Returns the state of the phase chart while no node collects votes. The phases of the messages in flight
/// are active. If the last request has succeeded and none is pending, all other phases are completed.
fn phases_between_votes(run: &Run, cluster: &ClusterSnapshot<'_, DynProtocol>) -> PhaseChartState {
    let phases = run.protocol().info().phases;
    let active = PhaseChartState::from_messages(run.protocol(), &phases, cluster);
    let last = run.requests().next_back();
    let has_succeeded = last.is_some_and(|it| RequestSummary::new(run, &it).has_succeeded());
    if has_succeeded && cluster.pending_requests.is_empty() {
        active.complete_inactive()
    } else {
        active
    }
}
