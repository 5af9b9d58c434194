//! Turns commands and the current selection into cluster actions.

use quorate_core::ids::{Endpoint, EndpointSet, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::host::NodeStatus;
use quorate_sim::action::{Action, LinkOverride};
use quorate_sim::byzantine::default_twin_peers;
use quorate_view::stage::{ClusterView, NodeDetail};

use crate::{PendingTool, Selection};

/// Returns what a tool does to `target`, if it applies to it.
pub fn tool_action(cluster: &ClusterView, tool: PendingTool, target: Selection) -> Option<Action> {
    match (tool, target) {
        (PendingTool::Kill, Selection::Node(node)) => toggle_crash(cluster, node),
        (PendingTool::VoteNo, Selection::Node(node)) => {
            cluster.nodes.get(node.index()).map(toggle_refusal)
        }
        (PendingTool::Cut, Selection::Link(from, to)) => Some(toggle_link(cluster, from, to)),
        (PendingTool::Equivocate, Selection::Node(node)) => {
            let detail = cluster.nodes.get(node.index())?;
            let to = suggested_twin_peers(cluster, node);
            detail
                .twins
                .is_empty()
                .then_some(Action::Equivocate { node, to })
        }
        _ => None,
    }
}

/// Returns the default recipients for the second twin of a Byzantine node. (The node is simulated
/// as two copies, or *twins*, each of which talks to different endpoints.) A client is always
/// included, so that a client can observe the lie.
pub fn suggested_twin_peers(cluster: &ClusterView, node: NodeId) -> EndpointSet {
    let nodes = cluster.nodes.len() as u8;
    let [only] = &cluster.clients[..] else {
        return default_twin_peers(node, nodes, cluster.clients.len() as u8);
    };
    // The only client talks to the second twin, so only that twin receives requests. It must
    // therefore reach the larger half of the other nodes.
    let others = NodeSet::all(nodes).without(node).iter().step_by(2);
    others.map(Endpoint::Node).chain([only.id.into()]).collect()
}

/// Kills a node, or restarts it if it is down.
fn toggle_crash(cluster: &ClusterView, node: NodeId) -> Option<Action> {
    Some(match cluster.nodes.get(node.index())?.status {
        NodeStatus::Down => Action::Restart(node),
        NodeStatus::Up | NodeStatus::Paused => Action::Kill(node),
    })
}

/// Makes a node vote no, or yes again if it is refusing.
pub fn toggle_refusal(node: &NodeDetail) -> Action {
    if node.is_refusing {
        Action::vote_yes(node.id)
    } else {
        Action::vote_no(node.id)
    }
}

/// Pauses a node, or resumes it if it is paused.
pub(crate) fn toggle_pause(cluster: &ClusterView, node: NodeId) -> Option<Action> {
    Some(match cluster.nodes.get(node.index())?.status {
        NodeStatus::Paused => Action::Resume(node),
        NodeStatus::Up | NodeStatus::Down => Action::Pause(node),
    })
}

/// Cuts a link, or restores it if both directions are cut.
fn toggle_link(cluster: &ClusterView, from: Endpoint, to: Endpoint) -> Action {
    let is_cut = |a, b| {
        let mut faults = cluster.faults.iter();
        faults.any(|fault| fault.from == a && fault.to == b && fault.cut)
    };
    let both = true;
    if is_cut(from, to) && is_cut(to, from) {
        Action::Heal { from, to, both }
    } else {
        Action::Cut { from, to, both }
    }
}

/// Returns the actions that make the selected nodes one side of a partition, even if they are now
/// on different sides. Fails if no node or every node is selected.
pub(crate) fn partition(
    cluster: &ClusterView,
    selection: Selection,
) -> Result<Vec<Action>, LocalizedMsg> {
    let nodes = selection.nodes();
    if nodes.is_empty() || usize::from(nodes.len()) >= cluster.nodes.len() {
        return Err(msg!("toast.choose_some"));
    }
    if cluster
        .components
        .iter()
        .any(|side| nodes.difference(*side).is_empty())
    {
        return Ok(vec![Action::Partition(nodes)]);
    }
    // Restoring each link between the selected nodes could take thousands of actions.
    let others = cluster.components.iter().map(|side| side.difference(nodes));
    let mut actions = vec![Action::HealAll];
    actions.extend(
        others
            .filter(|side| !side.is_empty())
            .map(Action::Partition),
    );
    actions.extend(faults_to_keep(cluster, nodes));
    Ok(actions)
}

/// Returns the actions that reapply link faults after [`Action::HealAll`]. Cuts that are part of
/// the current partition, or of the new partition around `group`, are left out.
fn faults_to_keep(cluster: &ClusterView, group: NodeSet) -> Vec<Action> {
    let side = |node| {
        (
            cluster
                .components
                .iter()
                .position(|side| side.contains(node)),
            group.contains(node),
        )
    };
    let mut actions = Vec::new();
    for fault in &cluster.faults {
        let from = fault.from;
        let to = fault.to;
        let settings = fault.degradation;
        if fault.cut
            && from
                .node()
                .zip(to.node())
                .is_none_or(|(a, b)| side(a) == side(b))
        {
            actions.push(Action::Cut {
                from,
                to,
                both: false,
            });
        }
        if from < to && settings != LinkOverride::default() {
            actions.push(Action::Degrade {
                a: from,
                b: to,
                settings,
            });
        }
    }
    actions
}

/// Returns the actions that bring all nodes and links back up, and make all nodes that vote no vote yes
/// again.
pub fn heal_all(cluster: &ClusterView) -> Vec<Action> {
    let nodes = cluster.nodes.iter().filter_map(|node| match node.status {
        NodeStatus::Up => None,
        NodeStatus::Paused => Some(Action::Resume(node.id)),
        NodeStatus::Down => Some(Action::Restart(node.id)),
    });
    let links = (!cluster.faults.is_empty()).then_some(Action::HealAll);
    let refusing = cluster.nodes.iter().filter(|node| node.is_refusing);
    nodes
        .chain(links)
        .chain(refusing.map(toggle_refusal))
        .collect()
}
