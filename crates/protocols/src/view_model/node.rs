//! Builds the view models of nodes and messages from a protocol's [`Teach`] reports. See
//! [`super::summary`] for the cluster as a whole.

use quorate_core::ids::{NodeId, Peer};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key, Order, Response};
use quorate_core::say;

use super::input::{Carried, Cluster};
use super::tally::Tally;
use super::{Condition, Field, LogEntry, LogFace, MessageFace, NodeFace, Tone};
use crate::inspect::{Count, ShownLog, Teach, number};
use crate::{Body, Slot};

/// The maximum number of vote counts that the inspector lists per node.
const COUNTS_MAX: usize = 3;
/// The maximum number of log entries that the inspector lists.
const ENTRIES_MAX: usize = 4;
/// The number of log slots that fit in the widest layout.
const SLOTS_MAX: usize = 32;

/// Builds the view model of a node.
pub fn node<P: Teach>(protocol: &P, node: NodeId, cluster: &Cluster<'_, P>) -> NodeFace {
    let view = &cluster.nodes[node.index()];
    let stored = || {
        let keys = (0..Key::COUNT).map(Key);
        keys.filter_map(|key| {
            let value = protocol.stored(view.durable, view.volatile, key)?;
            Some(say!("plain.command", what = Command::Write { key, value }))
        })
    };
    if view.condition == Condition::Down {
        return NodeFace {
            role: say!("role.down"),
            tone: Tone::Dead,
            caption: stored().next(),
            tally: None,
            fields: Vec::new(),
            log: protocol
                .log(view.durable, view.volatile)
                .as_ref()
                .map(log_face),
        };
    }
    let face = protocol.node(node, view.durable, view.volatile);
    let log = protocol.log(view.durable, view.volatile);
    let open = log.as_ref().and_then(open_entry);
    let mut fields = face.fields;
    fields.extend(log.iter().flat_map(log_fields));
    let counts = face.counts.iter().take(COUNTS_MAX);
    let tallies: Vec<Tally> = counts
        .map(|count| tally(protocol, node, count, cluster))
        .collect();
    for tally in &tallies {
        let value = say!(
            "field.collecting.value",
            yes = tally.yes,
            have = tally.have(),
            need = tally.need
        );
        fields.push(Field {
            name: say!("field.counts", what = tally.title.clone()),
            value,
        });
    }
    fields.extend(stored().map(|value| Field {
        name: say!("field.stored"),
        value,
    }));
    NodeFace {
        role: face.role,
        tone: match face.tone {
            Tone::Plain if open.is_some() => Tone::Yes,
            tone => tone,
        },
        caption: face.caption.or(open).or_else(|| stored().next()),
        tally: tallies.into_iter().next(),
        fields,
        log: log.as_ref().map(log_face),
    }
}

/// Returns the admin commands to offer for a node.
pub fn orders<P: Teach>(protocol: &P, node: NodeId, cluster: &Cluster<'_, P>) -> Vec<Order> {
    let view = &cluster.nodes[node.index()];
    match view.condition {
        Condition::Up => protocol.orders(node, view.durable, view.volatile, cluster.up()),
        Condition::Paused | Condition::Down => Vec::new(),
    }
}

/// Builds the view model of a message. For a response, `asked` is the original command, if known.
pub fn message<P: Teach>(protocol: &P, body: &Body<P>, asked: Option<Command>) -> MessageFace {
    let (label, tone, background, fields) = match body {
        Body::Between(message) => {
            let label = protocol.message(message);
            (label.text, label.tone, label.phase.is_none(), label.fields)
        }
        Body::Request { id, command } => {
            let label = say!("message.request", what = *command);
            let number = number(say!("field.request"), id.number);
            (label, Tone::Client, false, vec![number])
        }
        Body::Response { id, response } => {
            let (label, tone) = told(*response, asked);
            let number = number(say!("field.request"), id.number);
            (label, tone, false, vec![number])
        }
    };
    MessageFace {
        label,
        tone,
        fields,
        background,
    }
}

fn told(response: Response, asked: Option<Command>) -> (Say, Tone) {
    match response {
        Response::Done { value: None } if matches!(asked, Some(Command::Read { .. })) => {
            (say!("history.nothing_there"), Tone::Yes)
        }
        Response::Done { value: None } => (say!("message.done"), Tone::Yes),
        Response::Done { value: Some(value) } => (say!("message.value", value = value), Tone::Yes),
        Response::Redirect(node) => (say!("message.redirect", who = node), Tone::Wait),
        Response::Busy => (say!("message.busy"), Tone::Wait),
        Response::Swapped { worked: true } => (say!("message.swapped"), Tone::Yes),
        Response::Swapped { worked: false } => (say!("message.not_swapped"), Tone::No),
        Response::Failed => (say!("message.failed"), Tone::No),
        Response::Unsure => (say!("message.unsure"), Tone::No),
    }
}

fn log_face(log: &ShownLog) -> LogFace {
    let skip = log.entries.len().saturating_sub(SLOTS_MAX);
    let entry = |(attempt, command): &(u32, Command)| LogEntry {
        attempt: *attempt,
        name: (log.attempt)(*attempt),
        command: *command,
    };
    LogFace {
        first: log.first + skip as Slot,
        entries: log.entries.iter().skip(skip).map(entry).collect(),
        commit: log.commit,
    }
}

/// Returns a caption for the last log entry, unless it is committed or a no-op.
fn open_entry(log: &ShownLog) -> Option<Say> {
    let end = log.first + log.entries.len() as Slot;
    let (_, command) = log.entries.last().filter(|_| end > log.commit)?;
    (*command != Command::Nothing).then(|| say!("caption.open", what = *command))
}

/// Returns the inspector rows for the log's length and its last entries.
fn log_fields(log: &ShownLog) -> Vec<Field> {
    let entries = (log.first..).zip(&log.entries);
    let end = log.first + log.entries.len() as Slot;
    let value = say!("field.log.value", end = end, commit = log.commit);
    let mut fields = vec![Field {
        name: say!("field.log"),
        value,
    }];
    let last = entries.skip(log.entries.len().saturating_sub(ENTRIES_MAX));
    let last = last.filter(|(_, (number, _))| *number > 0);
    fields.extend(last.map(|(slot, (number, command))| Field {
        name: say!(
            "field.log.entry",
            slot = slot + 1,
            attempt = (log.attempt)(*number)
        ),
        value: say!("plain.command", what = *command),
    }));
    fields
}

/// Extends a vote count with the nodes that can still vote yes: those that are connected to `node`,
/// and those whose vote is already in flight.
pub(crate) fn tally<P: Teach>(
    protocol: &P,
    node: NodeId,
    count: &Count<P::Question>,
    cluster: &Cluster<'_, P>,
) -> Tally {
    let coming = cluster.flights_to(Peer::Node(node)).iter();
    let coming = coming.filter_map(|flight| match flight.carries {
        Carried::Between(message) => {
            let yes = protocol.answer(message, &count.question) == Some(true);
            flight.from.node().filter(|_| yes)
        }
        _ => None,
    });
    let possible = cluster.in_touch_with(node).union(coming.collect());
    let possible = match protocol.capabilities().confirmation_depth {
        Some(_) => count.members,
        None => possible,
    };
    let possible = possible.difference(count.yes.union(count.no));
    // With explicit quorums, show the reachable one that lacks the fewest votes.
    let nearest = protocol
        .groups(&count.question)
        .into_iter()
        .min_by_key(|group| {
            let missing = group.difference(count.yes);
            let cannot = !missing.difference(possible).is_empty();
            (cannot, missing.len())
        });
    let (members, need) = match nearest {
        Some(group) => (group, group.len()),
        None => (count.members, count.need),
    };
    Tally {
        title: count.what.clone(),
        members,
        yes: count.yes.intersection(members),
        no: count.no.intersection(members),
        possible: possible.intersection(members),
        need,
        heavy: count.heavy,
        blocks: protocol.capabilities().confirmation_depth.is_some(),
    }
}
