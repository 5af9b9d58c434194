//! Turns commands and the current selection into cluster actions.

use quorate_core::ids::{ClientId, NodeId, Peer};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key};
use quorate_core::say;
use quorate_protocols::view_model::Condition;
use quorate_run::view_model::Stage;
use quorate_sim::action::Action;

use crate::{Arm, Selection};

/// Returns the action of `tool` on `selection`, or `None` if the tool does not apply to it.
pub(crate) fn apply_tool(stage: &Stage, tool: Arm, selection: Selection) -> Option<Action> {
    match (tool, selection) {
        (Arm::Kill, Selection::Node(node)) => kill(stage, node),
        (Arm::Cut, Selection::Link(from, to)) => Some(cut(stage, from, to)),
        _ => None,
    }
}

/// Kills a node, or restarts it if it is down.
pub(crate) fn kill(stage: &Stage, node: NodeId) -> Option<Action> {
    Some(match stage.nodes.get(node.index())?.condition {
        Condition::Down => Action::Restart(node),
        Condition::Up | Condition::Paused => Action::Kill(node),
    })
}

/// Pauses a node, or resumes it if it is paused.
pub(crate) fn pause(stage: &Stage, node: NodeId) -> Option<Action> {
    Some(match stage.nodes.get(node.index())?.condition {
        Condition::Paused => Action::Resume(node),
        Condition::Up | Condition::Down => Action::Pause(node),
    })
}

/// Cuts a link, or restores it if both directions are cut.
fn cut(stage: &Stage, from: Peer, to: Peer) -> Action {
    let is_cut = |a, b| {
        let mut faults = stage.faults.iter();
        faults.any(|fault| fault.from == a && fault.to == b && fault.cut)
    };
    let both = true;
    if is_cut(from, to) && is_cut(to, from) {
        Action::Mend { from, to, both }
    } else {
        Action::Cut { from, to, both }
    }
}

/// Partitions the selected nodes from the rest. Both sides must be non-empty.
pub(crate) fn partition(stage: &Stage, selection: Selection) -> Result<Action, Say> {
    let nodes = selection.nodes();
    if nodes.is_empty() || usize::from(nodes.len()) >= stage.nodes.len() {
        return Err(say!("toast.choose_some"));
    }
    Ok(Action::Split(nodes))
}

/// Writes `value` from the selected or first idle client, to the selected node if that is up.
pub(crate) fn write(stage: &Stage, selection: Selection, value: u32) -> Action {
    let idle = stage.clients.iter().find(|client| client.waiting.is_none());
    let idle = idle.map_or(ClientId(0), |client| client.id);
    let (client, node) = match selection {
        Selection::Client(client) => (client, None),
        Selection::Node(node) if stage.up().contains(node) => (idle, Some(node)),
        _ => (idle, None),
    };
    Action::Request {
        client,
        node,
        command: Command::Write { key: Key(0), value },
    }
}

/// Returns the actions that bring all nodes and links back up.
pub fn heal_all(stage: &Stage) -> Vec<Action> {
    let nodes = stage.nodes.iter().filter_map(|node| match node.condition {
        Condition::Up => None,
        Condition::Paused => Some(Action::Resume(node.id)),
        Condition::Down => Some(Action::Restart(node.id)),
    });
    let links = (!stage.faults.is_empty()).then_some(Action::HealAll);
    nodes.chain(links).collect()
}
