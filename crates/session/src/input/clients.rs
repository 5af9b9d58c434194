//! Chooses the client and the node for a request, and gives each side of a partition a client.

use quorate_core::ids::{ClientId, MAX_CLIENTS, NodeId, NodeSet};
use quorate_protocol_api::view_model::RoleKind;
use quorate_sim::action::Action;
use quorate_view::stage::{ClientDetail, ClusterView};

use crate::Selection;

/// Returns the selected client. If a node is selected instead, returns a client that can reach that
/// node, preferring an idle client.
pub(crate) fn client_for(cluster: &ClusterView, selection: Selection) -> ClientId {
    let reaches_selection = |client: &ClientDetail| match selection {
        Selection::Client(id) => client.id == id,
        Selection::Node(node) => client.reachable.contains(node),
        _ => true,
    };
    let clients = cluster.clients.iter();
    let best = clients.min_by_key(|client| (!reaches_selection(client), client.pending.is_some()));
    best.map_or(ClientId(0), |client| client.id)
}

/// Returns the node to which a client sends its request: the `preferred` node if the client can reach
/// it, or else a reachable leader. If neither exists, the client picks the node.
pub(crate) fn recipient(
    cluster: &ClusterView,
    preferred: Option<NodeId>,
    client: ClientId,
) -> Option<NodeId> {
    let detail = cluster.clients.get(client.index());
    let reachable = detail.map_or(NodeSet::EMPTY, |detail| detail.reachable);
    let is_leader = |node: &NodeId| cluster.nodes[node.index()].view.kind == RoleKind::Leader;
    // A deposed leader may still believe that it leads, so prefer the leader that the status line
    // reports.
    let leaders = cluster.coordinator.into_iter().chain(reachable.iter());
    let mut candidates = preferred.into_iter().chain(leaders.filter(is_leader));
    candidates.find(|node| reachable.contains(*node))
}

/// Returns a substitute for `client` if it is still waiting for a response, so that a new request
/// can be sent to `node` at once.
///
/// The substitute is an idle client that can reach the node, or else a new client, together with
/// the action that adds it. Returns `None` if `client` is idle or no client can be added.
pub(crate) fn stand_in(
    cluster: &ClusterView,
    client: ClientId,
    node: Option<NodeId>,
) -> Option<(ClientId, Option<Action>)> {
    let (_, contacted, _) = cluster.clients.get(client.index())?.pending?;
    let node = node.unwrap_or(contacted);
    let mut clients = cluster.clients.iter();
    if let Some(idle) = clients.find(|it| it.pending.is_none() && it.reachable.contains(node)) {
        return Some((idle.id, None));
    }
    let client = ClientId(cluster.clients.len() as u8);
    (client.0 < MAX_CLIENTS).then_some((client, Some(Action::PlaceClient { client, node })))
}

/// Returns the actions that give each side a client if `actions` partition the network.
///
/// A client stays on the side of the node that it contacts first. A side without a client takes
/// an idle client from a side that has several, or else gets a new client.
pub(crate) fn place_clients(cluster: &ClusterView, actions: &[Action]) -> Vec<Action> {
    let is_member = |node: &NodeId| !cluster.nodes[node.index()].is_service;
    let Some(sides) = sides_after(cluster, actions) else {
        return Vec::new();
    };
    let sides: Vec<NodeSet> = sides
        .into_iter()
        .filter(|side| side.iter().any(|node| is_member(&node)))
        .collect();
    let mut positions = cluster.default_nodes();
    for side in &sides {
        if positions.iter().any(|node| side.contains(*node)) {
            continue;
        }
        let shares_side = |node: NodeId| {
            let mut side = sides.iter().filter(|side| side.contains(node));
            side.any(|side| {
                positions
                    .iter()
                    .filter(|other| side.contains(**other))
                    .count()
                    > 1
            })
        };
        let mut clients = cluster.clients.iter().zip(&positions);
        let spare =
            clients.rposition(|(client, node)| client.pending.is_none() && shares_side(*node));
        match spare {
            Some(index) => positions[index] = middle_node(*side),
            None if positions.len() < MAX_CLIENTS.into() => positions.push(middle_node(*side)),
            None => {}
        }
    }
    let placements = (0..)
        .map(ClientId)
        .zip(positions)
        .filter_map(|(client, node)| {
            let node = middle_node(*sides.iter().find(|side| side.contains(node))?);
            let current = cluster
                .clients
                .get(client.index())
                .and_then(|detail| detail.position);
            (current != Some(node)).then_some(Action::PlaceClient { client, node })
        });
    placements.collect()
}

/// Returns the sides of the network after `actions`, or `None` if no action partitions it or isolates a node.
fn sides_after(cluster: &ClusterView, actions: &[Action]) -> Option<Vec<NodeSet>> {
    let mut sides = cluster.components.clone();
    let mut has_partition = false;
    for action in actions {
        let group = match *action {
            Action::Partition(group) => group,
            Action::Isolate(node) => NodeSet::EMPTY.with(node),
            Action::HealAll => {
                sides = vec![NodeSet::all(cluster.nodes.len() as u8)];
                continue;
            }
            _ => continue,
        };
        let parts = sides
            .iter()
            .flat_map(|side| [side.intersection(group), side.difference(group)]);
        sides = parts.filter(|side| !side.is_empty()).collect();
        has_partition = true;
    }
    has_partition.then_some(sides)
}

/// Returns the middle node of `side`. The side may wrap around from the last
/// node to the first.
fn middle_node(side: NodeSet) -> NodeId {
    let mut nodes: Vec<NodeId> = side.iter().collect();
    if side.contains(NodeId(0)) {
        let gap = nodes.windows(2).position(|pair| pair[1].0 > pair[0].0 + 1);
        nodes.rotate_left(gap.map_or(0, |index| index + 1));
    }
    nodes[nodes.len() / 2]
}
