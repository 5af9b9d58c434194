//! What the stage and the inspector show of each node.

use quorate_core::ids::{Endpoint, EndpointSet, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{AdminCommand, Key};
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::view_model::{NodeViewModel, TallyView};
use quorate_run::tallies::Tallies;
use quorate_run::{Run, describe_command};

use crate::facts::snapshot::{ClusterSnapshot, cluster_snapshot};
use crate::facts::{Standing, node};
use crate::outcome::StaleLeader;
use crate::stage::node_labels::{NodeLabeler, NodeLabels};

/// The display state of a node.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeDetail {
    pub id: NodeId,
    pub status: NodeStatus,
    /// Whether the node is down and will restart with empty storage.
    pub disk_lost: bool,
    /// Whether the node models an external service that never fails.
    pub is_service: bool,
    /// Whether the node keeps data, unlike a controller or a sentinel.
    pub stores_data: bool,
    pub standing: Standing,
    pub view: NodeViewModel,
    pub labels: NodeLabels,
    /// The most promising of the node's open tallies.
    pub tally: Option<TallyView>,
    /// The name and due time of each pending timer. In manual mode, the time that is left is measured from
    /// [`ClusterView::manual_since`].
    pub timers: Vec<(LocalizedMsg, Micros)>,
    /// How much slower (positive) or faster (negative) the node's clock runs, in thousandths.
    pub skew_permille: i16,
    /// Whether the node acts as the leader, although another has taken over in a later term.
    pub is_stale_leader: bool,
    /// Whether the node has been told to vote no.
    pub is_refusing: bool,
    /// The admin commands that currently apply, with their labels.
    pub admin_commands: Vec<(LocalizedMsg, AdminCommand)>,
    /// For a user-written Python protocol: the source line of each running coroutine, and whether
    /// the coroutine is waiting there.
    pub source_lines: Vec<(u32, bool)>,
    /// For a Byzantine node: the endpoints and state of each twin (a copy of the node that talks
    /// only to those endpoints).
    pub twins: Vec<(EndpointSet, NodeViewModel)>,
}

impl NodeDetail {
    /// Returns `true` if the node has been made Byzantine, even if it is down.
    pub fn is_byzantine(&self) -> bool {
        !self.twins.is_empty()
    }
}

pub(super) fn node_detail(
    run: &Run,
    id: NodeId,
    cluster: &ClusterSnapshot<'_, DynProtocol>,
    tallies: &Tallies,
    labeler: &NodeLabeler,
) -> NodeDetail {
    let view = node::node_view(run.protocol(), id, cluster);
    let sim_node = &run.cursor().world.nodes[id.index()];
    NodeDetail {
        id,
        status: sim_node.status,
        disk_lost: sim_node.disk_lost,
        is_service: run.protocol().is_external_service(id),
        stores_data: run.protocol().capabilities().is_sharded
            || run.protocol().is_replica(id, &sim_node.durable, Key(0)),
        standing: Standing::of(run, labeler.info, id),
        labels: labeler.labels(id, &view),
        view,
        tally: tallies.open_at(id),
        timers: {
            let mut timers: Vec<_> = sim_node
                .timers
                .iter()
                .map(|pending| (&pending.timer, pending.due))
                .collect();
            timers.sort();
            let named = timers.into_iter();
            named
                .map(|(timer, due)| (run.protocol().timer_label(timer), due))
                .collect()
        },
        skew_permille: sim_node.skew_permille,
        is_stale_leader: StaleLeader::find(run, id).is_some(),
        is_refusing: run
            .protocol()
            .extensions()
            .refusals
            .is_some_and(|refusals| refusals.is_refusing(&sim_node.durable)),
        admin_commands: node::admin_commands(run.protocol(), id, cluster)
            .into_iter()
            .map(|command| (describe_command(command), command))
            .collect(),
        source_lines: run
            .protocol()
            .extensions()
            .program
            .map(|program| program.source_view(&sim_node.durable, &sim_node.volatile))
            .map_or_default(|source| source.current_lines),
        twins: twins(run, id),
    }
}

/// For a Byzantine node, returns the view of each of its copies (twins) and the endpoints that
/// talk to that copy.
fn twins(run: &Run, id: NodeId) -> Vec<(EndpointSet, NodeViewModel)> {
    let world = &run.cursor().world;
    let sim_node = &world.nodes[id.index()];
    if !sim_node.is_byzantine() {
        return Vec::new();
    }
    let others = NodeSet::all(run.protocol().size()).without(id).iter();
    let clients = world
        .clients
        .iter()
        .map(|sim_client| Endpoint::Client(sim_client.client.id));
    let endpoints: Vec<Endpoint> = others.map(Endpoint::Node).chain(clients).collect();
    let twin_view = |twin: usize| {
        let mut snapshot = cluster_snapshot(world);
        let view = &mut snapshot.nodes[id.index()];
        (view.durable, view.volatile) =
            (&sim_node.twin(twin).durable, &sim_node.twin(twin).volatile);
        let to = endpoints
            .iter()
            .copied()
            .filter(|to| sim_node.twin_for(*to) == twin);
        (to.collect(), node::node_view(run.protocol(), id, &snapshot))
    };
    let twins = (0..sim_node.twin_count()).map(twin_view);
    twins
        .filter(|(to, _): &(EndpointSet, _)| !to.is_empty())
        .collect()
}
