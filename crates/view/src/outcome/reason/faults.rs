//! Reasons that involve a crash, a pause or a cut link.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{LogCommand, Response};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::view_model::TallyView;
use quorate_protocol_api::writes::{LocateWrites as _, WriteForm};
use quorate_protocol_api::{MessageBody, Protocol as _};
use quorate_run::outlook::Obstacle;
use quorate_run::{RequestState, Run};

use super::Reason;
use crate::facts::messages::{message_kind, messages_since};
use crate::facts::{DeliveryStatus, LossReason};
use crate::outcome::Missing;
use crate::outcome::attempt_judge::has_collector_crashed;

/// Explains too few votes, or the lack of a leader, by a crash or pause of the node that was counting.
pub(super) fn interrupted_count(
    run: &Run,
    request: &RequestState,
    obstacle: Option<&Obstacle>,
) -> Option<Reason> {
    match obstacle? {
        Obstacle::TooFewVotes(attempt) => stopped_collector(run, attempt),
        // The request has reached a leader if one has counted for it.
        Obstacle::NoLeader => stopped_collector(run, &run.tally_for(request.id)?),
        _ => None,
    }
}

pub(super) fn stopped_collector(run: &Run, attempt: &TallyView) -> Option<Reason> {
    let node = attempt.tally.collector;
    let is_paused = run.cursor().world.nodes[node.index()].status == NodeStatus::Paused;
    if has_collector_crashed(run, attempt) {
        Some(Reason::CollectorCrashed(node))
    } else {
        (is_paused && attempt.tally.outcome.is_open()).then_some(Reason::CollectorPaused(node))
    }
}

/// Returns the node from which the client of `request` expects the answer.
fn awaited_node(run: &Run, request: &RequestState) -> Option<NodeId> {
    let client = &run.cursor().world.clients[request.id.client.index()].client;
    Some(client.pending.filter(|it| it.id == request.id)?.node)
}

/// Finds a cut link between the client of `request` and the node that it needs. Returns `None` during a
/// partition, which needs no such explanation.
pub(super) fn cut_client_link(run: &Run, request: &RequestState) -> Option<Reason> {
    let client = request.id.client;
    let awaited = awaited_node(run, request).filter(|_| run.components().len() == 1)?;
    // A client that collects several replies depends on no one node.
    if run.protocol().capabilities().replies_needed > 1 || is_answer_on_its_way(run, request) {
        return None;
    }
    let network = &run.cursor().world.network;
    let delivered = || {
        messages_since(run, request.invoke_step).filter(|message| {
            matches!(message.status, DeliveryStatus::Delivered(_))
                && message.status_step < run.position().step
        })
    };
    let has_arrived = delivered().any(|message| {
        message.key.to == awaited.into()
            && matches!(message.body, MessageBody::Request { id, .. } if id == request.id)
    });
    let is_cut_off = !network.can_deliver(awaited.into(), client.into())
        || !has_arrived && !network.can_deliver(client.into(), awaited.into());
    let is_redirected_to = |node: NodeId| {
        delivered().any(|message| {
            matches!(message.body, MessageBody::Response { id, response }
                if id == request.id && response == Response::Redirect(node))
        })
    };
    let leader = run.newest_leader().filter(|leader| {
        !network.is_connected(client.into(), (*leader).into())
            && run.tally_for(request.id).is_none()
            && is_redirected_to(*leader)
    });
    let node = is_cut_off.then_some(awaited).or(leader)?;
    Some(Reason::ClientCutOff { client, node })
}

fn is_answer_on_its_way(run: &Run, request: &RequestState) -> bool {
    let world = &run.cursor().world;
    world.in_flight().any(|message| {
        matches!(message.body, MessageBody::Response { id, response }
            if id == request.id && !matches!(response, Response::Redirect(_) | Response::Busy))
            && world.network.can_deliver(message.key.from, message.key.to)
    })
}

pub(super) fn paused_recipient(run: &Run, request: &RequestState) -> Option<Reason> {
    let client = request.id.client;
    let node = awaited_node(run, request)?;
    let is_paused = run.cursor().world.nodes[node.index()].status == NodeStatus::Paused;
    is_paused.then_some(Reason::RecipientPaused { client, node })
}

/// Names the members of a quorum that had crashed before it was complete, or have crashed since.
pub(super) fn voters_down(run: &Run, attempt: &TallyView) -> Option<Reason> {
    let crashed = run.cursor().world.fault_state().crashed;
    let nodes = attempt.tally.counted_voters().intersection(crashed);
    let earlier = run.trace().faults.during(0..attempt.step).last()?;
    let nodes = nodes.union(
        attempt
            .tally
            .counted_voters()
            .intersection(earlier.after.crashed),
    );
    (!nodes.is_empty()).then_some(Reason::VotersDown(nodes))
}

/// Explains too few votes, if faults keep away every other voter.
pub(super) fn missing_voters(run: &Run, attempt: &TallyView) -> Option<Reason> {
    let tally = &attempt.tally;
    let missing = tally.voters.difference(tally.yes);
    let faults = run.cursor().world.fault_state();
    Some(Reason::OthersAbsent {
        missing: Missing::new(run, &faults, missing, tally)?,
        crashed_voters: tally.yes.intersection(faults.crashed),
    })
}

/// Explains a request that lacks the answers of its chosen replicas, although others might be able to give them.
pub(super) fn absent_replicas(
    run: &Run,
    request: &RequestState,
    attempt: &TallyView,
) -> Option<Reason> {
    let tally = &attempt.tally;
    let chosen = request.replicas.filter(|chosen| *chosen != tally.voters)?;
    let network = &run.cursor().world.network;
    let is_absent = |node: &NodeId| {
        !run.running_nodes().contains(*node)
            || !network.is_connected(tally.collector.into(), (*node).into())
    };
    let absent: NodeSet = chosen
        .difference(tally.yes)
        .iter()
        .filter(is_absent)
        .collect();
    (!absent.is_empty()).then_some(Reason::ChosenAbsent { chosen, absent })
}

/// Finds a node to which the client of `request` has been redirected, although it has no link to it.
pub(super) fn unusable_redirect(run: &Run, request: &RequestState) -> Option<Reason> {
    let (client, network) = (request.id.client, &run.cursor().world.network);
    messages_since(run, request.invoke_step).find_map(|message| match message.body {
        MessageBody::Response {
            id,
            response: Response::Redirect(node),
        } if id == request.id && !network.is_connected(client.into(), node.into()) => {
            Some(Reason::RedirectedPastCut { client, node })
        }
        _ => None,
    })
}

/// Names the nodes whose messages are lost on cut links, on the side of a request that no count explains.
pub(super) fn lost_messages(run: &Run, request: &RequestState) -> Option<Reason> {
    let (components, network) = (run.components(), &run.cursor().world.network);
    let side = components[run.side_of(request, &components)];
    let lost = messages_since(run, request.invoke_step).filter(|message| {
        matches!(message.status, DeliveryStatus::Lost(_, LossReason::Cut))
            && !network.can_deliver(message.key.from, message.key.to)
            && !message_kind(run, message).1
    });
    let links = lost.filter_map(|it| Some([it.key.from.node()?, it.key.to.node()?]));
    let nodes: NodeSet = links
        .filter(|[from, _]| side.contains(*from))
        .flatten()
        .collect();
    (!nodes.is_empty()).then_some(Reason::MessagesLost(nodes))
}

/// Explains a discarded write that is about to be in doubt. Its proposer has crashed without a quorum, and the
/// nodes at which its proposals have yet to arrive will not be able to tell.
pub(super) fn unnoticed_crash(
    run: &Run,
    request: &RequestState,
    attempt: &TallyView,
) -> Option<Reason> {
    run.protocol().extensions().open_votes?;
    let proposer = attempt.tally.collector;
    let (world, running) = (&run.cursor().world, run.running_nodes());
    let mut proposals = world.in_flight().filter(|message| {
        message.key.from == proposer.into()
            && matches!(&message.body, MessageBody::Protocol(body)
                if run.protocol().command_in(body) == Some(request.command))
    });
    let is_spreading = has_collector_crashed(run, attempt)
        && !running.contains(proposer)
        && proposals.any(|it| it.key.to.node().is_some_and(|node| running.contains(node)));
    is_spreading.then_some(Reason::CrashUnnoticed(proposer))
}

/// Explains a write that no node has stored, because a follower passed it on to a leader that never got it.
pub(super) fn lost_forward(run: &Run, request: &RequestState) -> Option<Reason> {
    let write = LogCommand {
        request: Some(request.id),
        command: request.command,
    };
    let forwards = messages_since(run, request.invoke_step).filter(|message| {
        matches!(&message.body, MessageBody::Protocol(body)
            if run.protocol().find_in_message(body, write) == Some(WriteForm::Request))
    });
    let last = forwards
        .last()
        .filter(|_| run.protocol().info().has_leader)?;
    let is_lost =
        matches!(last.status, DeliveryStatus::Lost(..)) && last.status_step < run.position().step;
    is_lost.then_some(Reason::ForwardLost {
        follower: last.key.from.node()?,
        leader: last.key.to.node()?,
    })
}
