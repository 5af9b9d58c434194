//! Collects the facts at the cursor that the status is derived from.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::view_model::blocktree::Confirmation;
use quorate_protocol_api::view_model::{ProtocolInfo, RoleKind, TallyView};
use quorate_protocol_api::writes::{LocateWrites, WriteStorage};
use quorate_protocol_api::{MessageBody, Protocol};
use quorate_run::{QuorumShortage, RequestState, Run};

use super::Vocabulary;
use crate::ClusterView;
use crate::focus::newest_leader;

pub(super) struct StatusFacts {
    pub vocabulary: Vocabulary,
    pub running: NodeSet,
    pub has_leader: bool,
    /// The most recently elected of the running nodes that believe that they lead.
    pub leader: Option<NodeId>,
    /// A vote that belongs to no request and can still succeed, such as an election.
    pub internal_vote: Option<TallyView>,
    /// The latest request first.
    pub requests: Vec<RequestFacts>,
    /// A write that has been lost since the latest request was made.
    pub lost: Option<RequestState>,
    /// The protocol's explanation for a vote that opposing votes have made impossible.
    pub rejection_reason: Option<LocalizedMsg>,
    /// The protocol's explanation for a write that it has refused.
    pub refusal_reason: Option<TextKey>,
}

pub(super) struct RequestFacts {
    pub state: RequestState,
    /// The index of the network component in which the request is or was handled.
    pub side: usize,
    /// Present if that side, or every side that the client reaches, has no quorum at the cursor.
    pub shortage: Option<QuorumShortage>,
    /// The protocol needs a leader, and none is running on that side.
    pub lacks_leader: bool,
    /// The node that counts its votes and the newest leader, if both believe that they lead.
    pub deposed: Option<(NodeId, NodeId)>,
    pub tally: Option<TallyView>,
    /// The same vote as the stage shows it, which may be an earlier attempt while a retry collects.
    pub shown_tally: Option<TallyView>,
    pub confirmation: Option<Confirmation>,
    pub is_in_flight: bool,
    /// A node that is working on the request without counting votes.
    pub processing_node: Option<NodeId>,
    /// The nodes that store the write durably.
    pub holders: NodeSet,
    pub risk: Option<Risk>,
}

/// How a write could be lost although it is committed.
#[derive(Clone, Copy)]
pub(super) enum Risk {
    /// It is in a block that has this many confirmations.
    Reorganization(Option<u32>),
    /// Some quorum has no copy of it.
    Failover,
    MissingFromLeader(NodeId),
}

pub(super) fn status_facts(run: &Run, cluster: &ClusterView) -> StatusFacts {
    let info = run.protocol().info();
    let running = cluster.running_nodes();
    let leader = newest_leader(run, &cluster.nodes);
    let internal_vote = cluster.tallies.iter().find(|view| {
        view.tally.request.is_none() && view.tally.outcome.is_open() && view.is_reachable()
    });
    let requests = run.reported_requests().into_iter();
    let requests = requests.map(|state| request_facts(run, state, cluster, &info, leader));
    StatusFacts {
        vocabulary: Vocabulary {
            leader: info.leader_name,
            decided: run.protocol().labels().decision_headline(),
            phases: info.phases.iter().map(|phase| phase.name).collect(),
        },
        running,
        has_leader: info.has_leader,
        leader,
        internal_vote: internal_vote.map(|shown| shown.view.clone()),
        requests: requests.collect(),
        lost: run.newly_lost_write(),
        rejection_reason: run.protocol().rejection_reason(),
        refusal_reason: info.refusal_reason,
    }
}

fn request_facts(
    run: &Run,
    state: RequestState,
    cluster: &ClusterView,
    info: &ProtocolInfo,
    leader: Option<NodeId>,
) -> RequestFacts {
    let world = &run.cursor().world;
    let running = cluster.running_nodes();
    let side = run.side_of(&state, &cluster.components);
    let is_processing = |node: &NodeId| {
        let volatile = &world.nodes[node.index()].volatile;
        run.protocol().is_processing(volatile, state.id)
    };
    let mut payments = run.pending_payments().into_iter();
    let payment = payments.find(|(node, payment)| {
        payment.request == state.id && cluster.components[side].contains(*node)
    });
    let tally = run.tally_for(state.id);
    let holders = state.fate.map_or(NodeSet::EMPTY, |write| write.holders);
    let shortage = run.cursor().shortage_in(cluster.components[side]);
    let mut peers = cluster.components[side].intersection(running).iter();
    let leads = |node: NodeId| cluster.nodes[node.index()].view.kind == RoleKind::Leader;
    let collector = tally.as_ref().map(|view| view.tally.collector);
    let elected_last = leader.filter(|node| Some(*node) == run.cursor().monitor.last_leader());
    RequestFacts {
        state,
        side,
        shortage: shortage.or_else(|| run.cursor().shortage_for(state.id.client)),
        lacks_leader: info.has_leader && !peers.any(leads),
        deposed: collector
            .filter(|node| running.contains(*node) && leads(*node))
            .zip(elected_last)
            .filter(|(node, successor)| node != successor),
        shown_tally: tally.as_ref().and_then(|view| as_shown(view, cluster)),
        tally,
        confirmation: payment.map(|(_, payment)| payment.confirmation),
        is_in_flight: world.in_flight().any(
            |message| matches!(message.body, MessageBody::Request { id, .. } if id == state.id),
        ),
        processing_node: running.iter().find(is_processing),
        holders,
        risk: risk_of_loss(run, &state, holders, info, leader),
    }
}

fn risk_of_loss(
    run: &Run,
    state: &RequestState,
    holders: NodeSet,
    info: &ProtocolInfo,
    leader: Option<NodeId>,
) -> Option<Risk> {
    if run.protocol().capabilities().confirmation_depth.is_some() {
        return Some(Risk::Reorganization(confirmations(run, state)));
    }
    if holders.is_empty() {
        return None;
    }
    let recovers_writes = run.protocol().write_storage() != WriteStorage::Log;
    match leader.filter(|leader| Some(*leader) == run.cursor().monitor.last_leader()) {
        Some(leader) if !recovers_writes && !holders.contains(leader) => {
            Some(Risk::MissingFromLeader(leader))
        }
        _ if info.may_lose_commits() => {
            let quorum = run.protocol().quorum_disjoint_from(holders);
            quorum.map(|_| Risk::Failover)
        }
        _ => None,
    }
}

/// Returns the greatest depth of a payment's block in the chain of any node that has it.
fn confirmations(run: &Run, payment: &RequestState) -> Option<u32> {
    let depths = payment.fate?.holders.iter().filter_map(|node| {
        let sim_node = &run.cursor().world.nodes[node.index()];
        let log = run
            .protocol()
            .log_view(&sim_node.durable, &sim_node.volatile)?;
        let mut newest_first = log.entries.iter().rev();
        let above = newest_first.position(|(_, command)| *command == payment.command)?;
        Some(above as u32 + 1)
    });
    depths.max()
}

/// Returns the tally that the stage shows for the same request and phase, on the same side.
fn as_shown(view: &TallyView, cluster: &ClusterView) -> Option<TallyView> {
    let tally = &view.tally;
    let mut sides = cluster.components.iter();
    let side = sides.find(|side| side.contains(tally.collector))?;
    let shown = cluster.tallies.iter().find(|shown| {
        (shown.tally.request, shown.tally.phase) == (tally.request, tally.phase)
            && side.contains(shown.tally.collector)
    });
    shown.map(|shown| shown.view.clone())
}
