//! Builds the view models of nodes and messages from a protocol's [`Inspect`] reports.

use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{AdminCommand, Command, Key};
use quorate_run::{Run, describe_body};

use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::inspect::{Inspect, LogView, MessageReport};
use quorate_protocol_api::view_model::{
    LogEntryView, LogViewModel, MessageViewModel, NodeViewModel, RoleKind,
};
use quorate_protocol_api::{MessageBody, Protocol as _, Slot};

use crate::facts::snapshot::ClusterSnapshot;

/// The number of log slots that fit in the widest layout.
const MAX_VISIBLE_SLOTS: usize = 32;

/// Builds the view model of a node.
pub(crate) fn node_view<P: Inspect>(
    protocol: &P,
    node: NodeId,
    cluster: &ClusterSnapshot<'_, P>,
) -> NodeViewModel {
    let state = &cluster.nodes[node.index()];
    let stored_values = || {
        let keys = (0..Key::COUNT).map(Key);
        let served = keys.filter(move |key| shows_key(protocol, node, state.durable, *key));
        served.filter_map(|key| {
            let value = protocol.local_value(state.durable, state.volatile, key)?;
            Some(msg!(
                "value.command",
                command = Command::Write { key, value }
            ))
        })
    };
    if state.status == NodeStatus::Down {
        return NodeViewModel {
            role: msg!("role.down"),
            kind: RoleKind::Down,
            caption: stored_values().next(),
            log: protocol
                .log_view(state.durable, state.volatile)
                .as_ref()
                .map(log_view_model),
        };
    }
    let report = protocol.describe_node(node, state.durable, state.volatile);
    let log = protocol.log_view(state.durable, state.volatile);
    let uncommitted = log
        .as_ref()
        .and_then(uncommitted_command)
        .map(|command| protocol.labels().uncommitted_caption(command));
    NodeViewModel {
        role: report.role,
        kind: match report.kind {
            RoleKind::Follower if uncommitted.is_some() => RoleKind::Voted,
            kind => kind,
        },
        caption: report
            .caption
            .or(uncommitted)
            .or_else(|| stored_values().next()),
        log: log.as_ref().map(log_view_model),
    }
}

/// Returns whether a node's value of `key` is shown. A node of a sharded cluster keeps its copy of a
/// key that it has handed over, but no read returns it.
pub(crate) fn shows_key<P: Inspect>(
    protocol: &P,
    node: NodeId,
    durable: &P::Durable,
    key: Key,
) -> bool {
    !protocol.capabilities().is_sharded || protocol.is_replica(node, durable, key)
}

/// Returns the admin commands to offer for a node.
pub(crate) fn admin_commands<P: Inspect>(
    protocol: &P,
    node: NodeId,
    cluster: &ClusterSnapshot<'_, P>,
) -> Vec<AdminCommand> {
    let state = &cluster.nodes[node.index()];
    match state.status {
        NodeStatus::Up => {
            protocol.admin_commands(node, state.durable, state.volatile, cluster.running_nodes())
        }
        NodeStatus::Paused | NodeStatus::Down => Vec::new(),
    }
}

/// Builds the view model of a message. For a response, `request_command` is the original command,
/// if known.
pub(crate) fn message_view<P: Inspect>(
    protocol: &P,
    body: &MessageBody<P>,
    request_command: Option<Command>,
) -> MessageViewModel {
    let MessageReport {
        label, kind, phase, ..
    } = describe_body(protocol, body, request_command);
    let (label, is_background) = match body {
        MessageBody::Protocol(_) => (label, phase.is_none()),
        MessageBody::Request { .. } => (protocol.labels().request_label(label), false),
        MessageBody::Response { .. } => (protocol.labels().response_label(label), false),
    };
    MessageViewModel {
        label,
        kind,
        is_background,
    }
}

fn log_view_model(log: &LogView) -> LogViewModel {
    let skip = log.entries.len().saturating_sub(MAX_VISIBLE_SLOTS);
    let entry = |(slot, (term, command)): (Slot, &(u32, Command))| {
        let change = log.changes.iter().find(|(changed, _)| *changed == slot);
        LogEntryView {
            term: *term,
            term_label: (log.term_label)(*term),
            command: *command,
            change: change.map_or_default(|(_, wordings)| wordings.clone()),
        }
    };
    let entries = (log.first_slot..).zip(&log.entries).skip(skip);
    LogViewModel {
        snapshot_end: log.first_slot,
        first_slot: log.first_slot + skip as Slot,
        entries: entries.map(entry).collect(),
        commit_index: log.commit_index,
        committed_after_gap: log.committed_after_gap.clone(),
        joint_entry: log.joint_entry,
    }
}

/// Returns the command of the last log entry, unless it is committed or a no-op.
fn uncommitted_command(log: &LogView) -> Option<Command> {
    let end = log.first_slot + log.entries.len() as Slot;
    let is_open = end > log.commit_index && !log.committed_after_gap.contains(&(end - 1));
    let (_, command) = log.entries.last().filter(|_| is_open)?;
    (*command != Command::Noop).then_some(*command)
}

/// Returns the name of an external service, such as "controller". Returns `None` for other nodes.
pub(crate) fn service_name(run: &Run, node: NodeId) -> Option<LocalizedMsg> {
    let protocol = run.protocol();
    let state = &run.cursor().world.nodes[node.index()];
    let role = || {
        protocol
            .describe_node(node, &state.durable, &state.volatile)
            .role
    };
    protocol.is_external_service(node).then(role)
}
