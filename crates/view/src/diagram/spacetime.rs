//! The space-time diagram of a run.
//!
//! Each node or client has a line of events, and messages are edges between events.

use quorate_core::ids::{Endpoint, Micros, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::Protocol;
use quorate_run::Run;
use quorate_sim::manual::NEVER;
use quorate_sim::observer::SimEvent;

use crate::diagram::history::{every_nth_arrow, timeline};
use crate::diagram::{Arrow, Timeline};
use crate::facts::messages::label_index;
use crate::facts::node::service_name;

/// If a time range has more messages than this, only a sample of them is shown. Drawing all of them
/// would be unreadable and would freeze the page.
pub const MAX_EDGES: usize = 10_000;

/// A message with its label.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct MessageEdge {
    pub arrow: Arrow,
    /// Index into the table that [`Run::labels`] returns.
    pub label: u16,
}

/// An event on the line of a node or client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DiagramEvent {
    pub at: Micros,
    /// The node or client at which the event occurred.
    pub endpoint: Endpoint,
    /// Whether a timer fired, as opposed to a message, a request or an action arriving.
    pub is_timer: bool,
}

/// The contents of the diagram for a time range.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Spacetime {
    pub edges: Vec<MessageEdge>,
    pub events: Vec<DiagramEvent>,
    pub timeline: Timeline,
    /// The names of the nodes that are external services.
    pub services: Vec<(Endpoint, LocalizedMsg)>,
    /// Whether the range has more than [`MAX_EDGES`] messages, so that only some of them are included.
    pub is_sampled: bool,
}

/// Returns the contents of the diagram for `from..=to`.
pub fn spacetime(run: &Run, from: Micros, to: Micros) -> Spacetime {
    let trace = run.trace();
    let message_count = trace.messages_between(from, to).count();
    // Round the stride up to a power of two, so that the sample rarely changes as the range
    // moves.
    let stride = message_count.div_ceil(MAX_EDGES).next_power_of_two() as u32;
    let events = trace.events_between(from, to).filter_map(|(_, event)| {
        if matches!(event.kind, SimEvent::Arrived(number) if !number.is_multiple_of(stride)) {
            return None;
        }
        Some(DiagramEvent {
            at: event.at,
            endpoint: event.endpoint(trace)?,
            is_timer: matches!(event.kind, SimEvent::TimerFired(..))
                || event.is_manual && event.timer.is_some(),
        })
    });
    let edges = every_nth_arrow(run, from, to, stride).into_iter();
    // A message that still waits in manual mode has no path yet.
    let edges = edges
        .filter(|arrow| arrow.end != NEVER)
        .filter_map(|arrow| {
            let label = label_index(run, trace.message(arrow.message.0)?);
            Some(MessageEdge { arrow, label })
        });
    let nodes = NodeSet::all(run.protocol().size()).iter();
    let services = nodes.filter_map(|node| Some((node.into(), service_name(run, node)?)));
    Spacetime {
        services: services.collect(),
        edges: edges.collect(),
        events: events.collect(),
        timeline: timeline(run, from, to),
        is_sampled: stride > 1,
    }
}
