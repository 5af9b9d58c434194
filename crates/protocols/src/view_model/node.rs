//! Builds the view models of nodes and messages from a protocol's [`Inspect`] reports. See
//! `summary` for the cluster as a whole.

use quorate_core::ids::{Endpoint, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{AdminCommand, Command, Key, Response};

use super::input::{ClusterSnapshot, Payload};
use super::tally::Tally;
use super::{
    InspectorField, LogEntryView, LogViewModel, MessageViewModel, NodeStatus, NodeViewModel,
    SemanticColor,
};
use crate::inspect::{Inspect, LogView, VoteCount, number_field};
use crate::{MessageBody, Slot};

/// The maximum number of vote counts that the inspector lists per node.
const MAX_LISTED_COUNTS: usize = 3;
/// The maximum number of log entries that the inspector lists.
const MAX_LISTED_ENTRIES: usize = 4;
/// The number of log slots that fit in the widest layout.
const MAX_VISIBLE_SLOTS: usize = 32;

/// Builds the view model of a node.
pub fn node_view<P: Inspect>(
    protocol: &P,
    node: NodeId,
    cluster: &ClusterSnapshot<'_, P>,
) -> NodeViewModel {
    let state = &cluster.nodes[node.index()];
    let stored_values = || {
        let keys = (0..Key::COUNT).map(Key);
        keys.filter_map(|key| {
            let value = protocol.local_value(state.durable, state.volatile, key)?;
            Some(msg!(
                "plain.command",
                command = Command::Write { key, value }
            ))
        })
    };
    if state.status == NodeStatus::Down {
        return NodeViewModel {
            role: msg!("role.down"),
            color: SemanticColor::Inactive,
            caption: stored_values().next(),
            tally: None,
            fields: Vec::new(),
            log: protocol
                .log_view(state.durable, state.volatile)
                .as_ref()
                .map(log_view_model),
        };
    }
    let report = protocol.describe_node(node, state.durable, state.volatile);
    let log = protocol.log_view(state.durable, state.volatile);
    let uncommitted = log.as_ref().and_then(uncommitted_caption);
    let mut fields = report.fields;
    fields.extend(log.iter().flat_map(log_fields));
    let counts = report.counts.iter().take(MAX_LISTED_COUNTS);
    let tallies: Vec<Tally> = counts
        .map(|count| build_tally(protocol, node, count, cluster))
        .collect();
    for tally in &tallies {
        let value = msg!(
            "field.collecting.value",
            yes = tally.yes,
            have = tally.yes_weight(),
            need = tally.quorum_size
        );
        fields.push(InspectorField {
            name: msg!("field.counts", title = tally.title.clone()),
            value,
        });
    }
    fields.extend(stored_values().map(|value| InspectorField {
        name: msg!("field.stored"),
        value,
    }));
    NodeViewModel {
        role: report.role,
        color: match report.color {
            SemanticColor::Neutral if uncommitted.is_some() => SemanticColor::Success,
            color => color,
        },
        caption: report
            .caption
            .or(uncommitted)
            .or_else(|| stored_values().next()),
        tally: tallies.into_iter().next(),
        fields,
        log: log.as_ref().map(log_view_model),
    }
}

/// Returns the admin commands to offer for a node.
pub fn admin_commands<P: Inspect>(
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

/// Builds the view model of a message. For a response, `request_command` is the original command, if known.
pub fn message_view<P: Inspect>(
    protocol: &P,
    body: &MessageBody<P>,
    request_command: Option<Command>,
) -> MessageViewModel {
    let (label, color, is_background, fields) = match body {
        MessageBody::Protocol(message) => {
            let report = protocol.describe_message(message);
            (
                report.text,
                report.color,
                report.phase.is_none(),
                report.fields,
            )
        }
        MessageBody::Request { id, command } => {
            let label = msg!("message.request", command = *command);
            let request_field = number_field(msg!("field.request"), id.number);
            (label, SemanticColor::Client, false, vec![request_field])
        }
        MessageBody::Response { id, response } => {
            let (label, color) = response_label(*response, request_command);
            let request_field = number_field(msg!("field.request"), id.number);
            (label, color, false, vec![request_field])
        }
    };
    MessageViewModel {
        label,
        color,
        fields,
        is_background,
    }
}

fn response_label(
    response: Response,
    request_command: Option<Command>,
) -> (LocalizedMsg, SemanticColor) {
    match response {
        Response::Done { value: None } if matches!(request_command, Some(Command::Read { .. })) => {
            (msg!("history.no_value"), SemanticColor::Success)
        }
        Response::Done { value: None } => (msg!("message.done"), SemanticColor::Success),
        Response::Done { value: Some(value) } => {
            (msg!("message.value", value = value), SemanticColor::Success)
        }
        Response::Redirect(node) => (
            msg!("message.redirect", node = node),
            SemanticColor::Pending,
        ),
        Response::Busy => (msg!("message.busy"), SemanticColor::Pending),
        Response::Swapped { succeeded: true } => (msg!("message.swapped"), SemanticColor::Success),
        Response::Swapped { succeeded: false } => {
            (msg!("message.not_swapped"), SemanticColor::Danger)
        }
        Response::Failed => (msg!("message.failed"), SemanticColor::Danger),
        Response::Indeterminate => (msg!("message.outcome_unknown"), SemanticColor::Danger),
    }
}

fn log_view_model(log: &LogView) -> LogViewModel {
    let skip = log.entries.len().saturating_sub(MAX_VISIBLE_SLOTS);
    let entry = |(term, command): &(u32, Command)| LogEntryView {
        term: *term,
        term_label: (log.term_label)(*term),
        command: *command,
    };
    LogViewModel {
        first_slot: log.first_slot + skip as Slot,
        entries: log.entries.iter().skip(skip).map(entry).collect(),
        commit_index: log.commit_index,
    }
}

/// Returns a caption for the last log entry, unless it is committed or a no-op.
fn uncommitted_caption(log: &LogView) -> Option<LocalizedMsg> {
    let end = log.first_slot + log.entries.len() as Slot;
    let (_, command) = log.entries.last().filter(|_| end > log.commit_index)?;
    (*command != Command::Noop).then(|| msg!("caption.uncommitted", command = *command))
}

/// Returns the inspector rows for the log's length and its last entries.
fn log_fields(log: &LogView) -> Vec<InspectorField> {
    let entries = (log.first_slot..).zip(&log.entries);
    let end = log.first_slot + log.entries.len() as Slot;
    let value = msg!("field.log.value", end = end, commit = log.commit_index);
    let mut fields = vec![InspectorField {
        name: msg!("field.log"),
        value,
    }];
    let tail = entries.skip(log.entries.len().saturating_sub(MAX_LISTED_ENTRIES));
    let tail = tail.filter(|(_, (term, _))| *term > 0);
    fields.extend(tail.map(|(slot, (term, command))| InspectorField {
        name: msg!(
            "field.log.entry",
            slot = slot + 1,
            attempt = (log.term_label)(*term)
        ),
        value: msg!("plain.command", command = *command),
    }));
    fields
}

/// Extends a vote count with the nodes that can still vote yes: those that are connected to `node`,
/// and those whose vote is already in flight.
pub(crate) fn build_tally<P: Inspect>(
    protocol: &P,
    node: NodeId,
    count: &VoteCount<P::VoteSubject>,
    cluster: &ClusterSnapshot<'_, P>,
) -> Tally {
    let incoming = cluster.in_flight_to(Endpoint::Node(node)).iter();
    let incoming = incoming.filter_map(|envelope| match envelope.payload {
        Payload::Protocol(message) => {
            let is_yes = protocol.vote_in(message, &count.subject) == Some(true);
            envelope.from.node().filter(|_| is_yes)
        }
        _ => None,
    });
    let possible = cluster.connected_to(node).union(incoming.collect());
    let possible = match protocol.capabilities().confirmation_depth {
        Some(_) => count.members,
        None => possible,
    };
    let possible = possible.difference(count.yes.union(count.no));
    // With explicit quorums, show the reachable one that lacks the fewest votes.
    let closest_quorum = protocol
        .explicit_quorums(&count.subject)
        .into_iter()
        .min_by_key(|group| {
            let missing = group.difference(count.yes);
            let is_unreachable = !missing.difference(possible).is_empty();
            (is_unreachable, missing.len())
        });
    let (members, quorum_size) = match closest_quorum {
        Some(group) => (group, group.len()),
        None => (count.members, count.quorum_size),
    };
    Tally {
        title: count.title.clone(),
        members,
        yes: count.yes.intersection(members),
        no: count.no.intersection(members),
        possible: possible.intersection(members),
        quorum_size,
        weighted_voter: count.weighted_voter,
        counts_blocks: protocol.capabilities().confirmation_depth.is_some(),
    }
}
