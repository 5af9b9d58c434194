//! The space-time diagram of a run and Lamport's happened-before relation.
//!
//! Each node or client has a line of events, and messages are edges between events.
//!
//! The cursor is the position in the run that is currently shown. A step is one simulator event;
//! step numbers count them from the start.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Endpoint, Micros, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::Protocol;
use quorate_run::{MessageId, Run};
use quorate_sim::observer::SimEvent;

use crate::cluster::label_index;
use crate::history::{every_nth_arrow, timeline};
use crate::node::service_name;
use crate::{Arrow, Timeline};

/// If a time range has more messages than this, only a sample of them is shown. Drawing all of them
/// would be unreadable and would freeze the page.
pub const MAX_EDGES: usize = 10_000;

/// A message with its send and receive events.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct MessageEdge {
    pub arrow: Arrow,
    /// The key of the message's label, which identifies its type.
    pub kind: TextKey,
    /// Index into the table that [`Run::labels`] returns.
    pub label: u16,
    pub send_step: u64,
    /// The step of the receive event, if that is within the requested range.
    pub receive_step: Option<u64>,
}

/// The kind of a diagram event, which determines its shape.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DiagramEventKind {
    Received(MessageId),
    TimerFired,
    Requested,
    /// A user or scenario action.
    Action,
}

/// An event on the line of a node or client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DiagramEvent {
    pub step: u64,
    pub at: Micros,
    /// The node or client at which the event occurred.
    pub endpoint: Endpoint,
    pub kind: DiagramEventKind,
}

/// The contents of the diagram for a time range.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Spacetime {
    pub edges: Vec<MessageEdge>,
    pub events: Vec<DiagramEvent>,
    pub timeline: Timeline,
    /// The names of the nodes that are external services.
    pub services: Vec<(Endpoint, LocalizedMsg)>,
    /// The range has more than [`MAX_EDGES`] messages, and only some of them are included.
    pub is_sampled: bool,
}

/// The causal relation of an event to a selected event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CausalRelation {
    /// Happened before the selected event, through local order or a chain of messages.
    Before,
    Selected,
    /// The selected event happened before this one.
    After,
    /// Causally unrelated, whichever came first in time.
    Concurrent,
}

/// The causal past and future of an event.
///
/// On each line the past is a prefix and the future a suffix, so two bounds per line describe them
/// completely.
#[derive(Clone, PartialEq, Debug)]
pub struct CausalCone {
    /// The step number of the selected event.
    pub step: u64,
    /// The last step in the causal past, per line.
    before: Vec<(Endpoint, u64)>,
    /// The first step in the causal future, per line.
    after: Vec<(Endpoint, u64)>,
    /// The number of events in the causal past, excluding the event itself.
    pub past_count: usize,
    /// The number of events in the causal future, excluding the event itself.
    pub future_count: usize,
}

impl CausalCone {
    /// Returns the relation of the event at `step` on the line of `endpoint` to the selected event.
    pub fn relation(&self, endpoint: Endpoint, step: u64) -> CausalRelation {
        if step == self.step {
            return CausalRelation::Selected;
        }
        let bound = |bounds: &[(Endpoint, u64)]| {
            let found = bounds.iter().find(|(line, _)| *line == endpoint);
            found.map(|(_, step)| *step)
        };
        if bound(&self.before).is_some_and(|last| step <= last) {
            CausalRelation::Before
        } else if bound(&self.after).is_some_and(|first| step >= first) {
            CausalRelation::After
        } else {
            CausalRelation::Concurrent
        }
    }
}

fn raise_bound(bounds: &mut Vec<(Endpoint, u64)>, endpoint: Endpoint, step: u64) {
    match bounds.iter_mut().find(|(line, _)| *line == endpoint) {
        Some((_, last)) => *last = (*last).max(step),
        None => bounds.push((endpoint, step)),
    }
}

fn is_within_bound(bounds: &[(Endpoint, u64)], endpoint: Endpoint, step: u64) -> bool {
    bounds
        .iter()
        .any(|(line, last)| *line == endpoint && step <= *last)
}

/// Returns the contents of the diagram for `from..=to`.
pub fn spacetime(run: &Run, from: Micros, to: Micros) -> Spacetime {
    let trace = run.trace();
    let message_count = trace.messages_between(from, to).count();
    // Round the stride up to a power of two, so that the sample rarely changes as the range
    // moves.
    let stride = message_count.div_ceil(MAX_EDGES).next_power_of_two() as u32;
    let mut events = Vec::new();
    let mut received: Vec<(u32, u64)> = Vec::new();
    // A message received after `to` has an edge but no receive event.
    for (step, event) in trace.events_between(from, to) {
        let Some(endpoint) = event.endpoint(trace) else {
            continue;
        };
        let kind = match event.kind {
            SimEvent::Arrived(number) if !number.is_multiple_of(stride) => continue,
            SimEvent::Arrived(number) => {
                received.push((number, step));
                DiagramEventKind::Received(MessageId(number))
            }
            SimEvent::TimerFired(..) => DiagramEventKind::TimerFired,
            SimEvent::ClientTimerFired(_) => DiagramEventKind::Requested,
            _ => DiagramEventKind::Action,
        };
        let at = event.at;
        events.push(DiagramEvent {
            step,
            at,
            endpoint,
            kind,
        });
    }
    received.sort();
    let edges = every_nth_arrow(run, from, to, stride).into_iter();
    let edges = edges.filter_map(|arrow| {
        let message = trace.message(arrow.message.0)?;
        let label = label_index(run, message);
        let found = received.binary_search_by_key(&arrow.message.0, |(number, _)| *number);
        Some(MessageEdge {
            arrow,
            kind: run.labels()[usize::from(label)].key,
            label,
            send_step: message.send_step,
            receive_step: found.ok().map(|index| received[index].1),
        })
    });
    let nodes = NodeSet::all(run.protocol().size()).iter();
    let services = nodes.filter_map(|node| Some((node.into(), service_name(run, node)?)));
    Spacetime {
        services: services.collect(),
        edges: edges.collect(),
        events,
        timeline: timeline(run, from, to),
        is_sampled: stride > 1,
    }
}

/// Returns the causal past and future of an event, or `None` if the event was discarded or does
/// not belong to one node or client.
pub fn causal_cone(run: &Run, step: u64) -> Option<CausalCone> {
    let trace = run.trace();
    let endpoint = trace.event(step)?.endpoint(trace)?;
    let mut before = vec![(endpoint, step)];
    let mut past_count = 0;
    for earlier in (trace.first_step()..=step).rev() {
        let Some(event) = trace.event(earlier) else {
            break;
        };
        let Some(line) = event.endpoint(trace) else {
            continue;
        };
        if !is_within_bound(&before, line, earlier) {
            continue;
        }
        past_count += usize::from(earlier != step);
        if let SimEvent::Arrived(number) = event.kind
            && let Some(message) = trace.message(number)
        {
            raise_bound(&mut before, message.key.from, message.send_step);
        }
    }
    let mut after = vec![(endpoint, step)];
    let mut future_count = 0;
    for later in step + 1..trace.steps() {
        let Some(event) = trace.event(later) else {
            break;
        };
        let Some(line) = event.endpoint(trace) else {
            continue;
        };
        let is_from_future = match event.kind {
            SimEvent::Arrived(number) => trace.message(number).is_some_and(|message| {
                let from = after
                    .iter()
                    .find(|(endpoint, _)| *endpoint == message.key.from);
                from.is_some_and(|(_, first)| message.send_step >= *first)
            }),
            _ => false,
        };
        let line_in_future = after.iter().any(|(endpoint, _)| *endpoint == line);
        if is_from_future && !line_in_future {
            after.push((line, later));
        }
        future_count += usize::from(is_from_future || line_in_future);
    }
    Some(CausalCone {
        step,
        before,
        after,
        past_count,
        future_count,
    })
}
