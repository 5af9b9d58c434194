//! Which node each client uses, and whether the scenario has a part for it.

use quorate_core::ids::{ClientId, NodeId};
use quorate_protocol_api::Protocol as _;
use quorate_run::Run;
use quorate_sim::action::{Action, TimedAction};

/// Returns the node that a client contacts first in the scenario. User actions are ignored so
/// that the client's position on screen is stable.
pub(crate) fn default_node(run: &Run, id: ClientId) -> NodeId {
    let mut schedule = run.initial_scenario().schedule.iter();
    let requested_node = schedule.find_map(|entry| match entry.action {
        Action::Request { client, node, .. } | Action::RequestOnce { client, node, .. }
            if client == id =>
        {
            Some(node)
        }
        _ => None,
    });
    requested_node
        .flatten()
        // A plan may name a node that a smaller cluster lacks.
        .filter(|node| node.0 < run.protocol().size())
        .unwrap_or_else(|| run.protocol().default_node(id))
}

/// Returns whether no action in a prepared run's schedule involves the client, and the user has not acted
/// either. Always `false` under generated load.
pub(crate) fn is_unused(run: &Run, id: ClientId) -> bool {
    let scenario = run.initial_scenario();
    let is_prepared = !scenario.schedule.is_empty() && scenario.clients.request_interval.is_none();
    let involves_client = |entry: &TimedAction| match entry.action {
        Action::Request { client, .. } | Action::RequestOnce { client, .. } => client == id,
        Action::Cut { from, to, .. } | Action::Degrade { a: from, b: to, .. } => {
            [from, to].contains(&id.into())
        }
        _ => false,
    };
    is_prepared && !run.has_user_actions() && !run.schedule().iter().any(involves_client)
}

/// Returns the node that gets a client's next request, unless there is a leader. `chosen` is the node that the user
/// has chosen for that request.
pub(crate) fn next_contact(run: &Run, id: ClientId, chosen: Option<NodeId>) -> NodeId {
    let world = &run.cursor().world;
    let chosen = chosen.filter(|node| world.nodes_reachable_from(id).contains(*node));
    chosen.unwrap_or_else(|| world.next_contact(id))
}
