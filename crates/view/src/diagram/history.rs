//! Queries on the trace: events, messages, client history and time ranges.
//!
//! The cursor is the position in the run that is currently shown. A step is one simulator event;
//! step numbers count them from the start.

use quorate_core::ids::{Endpoint, Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::ProtocolEvent;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::view_model::{MessageViewModel, SemanticColor};
use quorate_run::record::{MarkerEvent, RecordedMessage, TraceMarker, leader_terms};
use quorate_run::{LeaderTerm, MessageId, Run, describe_action, endpoint_label};
use quorate_sim::action::{Action, MessageKey};
use quorate_sim::observer::SimEvent;

use super::fault_intervals::{FaultInterval, fault_intervals};
use super::timeline::{TimelineMarker, timeline_marker};
use crate::facts::DeliveryStatus;
use crate::facts::messages::{message_kind, recorded_message_view};
use crate::outcome::Milestone;

/// The details of one message, for the inspector.
#[derive(Clone, PartialEq, Debug)]
pub struct MessageDetail {
    pub id: MessageId,
    pub key: MessageKey,
    pub view: MessageViewModel,
    pub sent_at: Micros,
    /// The scheduled arrival time, or `None` while the message waits for the user to deliver it in manual
    /// mode.
    pub due: Option<Micros>,
    pub status: DeliveryStatus,
    /// The event that sent the message.
    pub cause: EventSummary,
}

/// A one-line description of an event.
#[derive(Clone, PartialEq, Debug)]
pub struct EventSummary {
    pub step: u64,
    pub at: Micros,
    pub kind: EventKind,
    pub description: LocalizedMsg,
}

/// The kind of event that an [`EventSummary`] describes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EventKind {
    /// A message reached its recipient.
    Delivery,
    Action(Action),
    Other,
}

/// A message in the space-time diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Arrow {
    pub message: MessageId,
    pub from: Endpoint,
    pub to: Endpoint,
    pub sent_at: Micros,
    /// When the message arrived, was lost, or is due. It is [`NEVER`](quorate_sim::manual::NEVER) while the
    /// message waits for the user in manual mode.
    pub end: Micros,
    /// The fraction of the path covered; less than 1 if the message was lost in transit.
    pub progress: f32,
    pub lost: bool,
    pub color: SemanticColor,
    /// Whether the message is routine traffic, such as a heartbeat.
    pub background: bool,
}

/// The notable events, faults and leaders within a time range.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Timeline {
    /// The events shown as icons on the timeline, such as crashes and elections.
    pub markers: Vec<TimelineMarker>,
    pub faults: Vec<FaultInterval>,
    pub leader_terms: Vec<LeaderTerm>,
}

/// Returns the event with this zero-based step number on the current branch, if the trace has it. A long run
/// discards its oldest events.
pub fn retained_event(run: &Run, step: u64) -> Option<EventSummary> {
    let is_retained = run.trace().event(step).is_some();
    is_retained.then(|| event_summary(run, step))
}

/// Returns the last event before the cursor.
pub fn last_event(run: &Run) -> Option<EventSummary> {
    Some(event_summary(
        run,
        run.cursor().world.steps().checked_sub(1)?,
    ))
}

pub(crate) fn event_summary(run: &Run, step: u64) -> EventSummary {
    let trace = run.trace();
    let Some(event) = trace.event(step) else {
        return EventSummary {
            step,
            at: Micros::ZERO,
            kind: EventKind::Other,
            description: msg!("event.evicted"),
        };
    };
    let is_delivered =
        |message: &RecordedMessage| !matches!(message.status, DeliveryStatus::Lost(..));
    let kind = match event.kind {
        SimEvent::Arrived(id) if trace.message(id).is_some_and(is_delivered) => EventKind::Delivery,
        SimEvent::Action(action) => EventKind::Action(action),
        _ => EventKind::Other,
    };
    let description = match event.kind {
        SimEvent::Started => msg!("event.started"),
        SimEvent::Arrived(id) => match trace.message(id) {
            Some(message) => {
                let (from, to) = (
                    endpoint_label(message.key.from),
                    endpoint_label(message.key.to),
                );
                let description = recorded_message_view(run, message).label;
                if is_delivered(message) {
                    msg!("event.arrived", message = description, from = from, to = to)
                } else {
                    msg!("event.lost", message = description, from = from, to = to)
                }
            }
            None => msg!("event.evicted"),
        },
        SimEvent::TimerFired(node, ref timer) => {
            msg!(
                "event.timer_fired",
                node = node,
                timer = run.protocol().timer_label(timer)
            )
        }
        SimEvent::ClientTimerFired(client) => {
            let first_message = trace.message(event.first_message);
            let has_sent = first_message.is_some_and(|message| message.send_step == step);
            if ends_request(run, step) {
                msg!("event.client_timeout", client = client)
            } else if has_sent {
                msg!("event.request", client = client)
            } else {
                msg!("event.client_timer_fired", client = client)
            }
        }
        SimEvent::Action(Action::FireTimer { node, .. })
            if let Some(timer) = event.timer.as_ref().filter(|_| event.is_manual) =>
        {
            let timer = run.protocol().timer_label(timer);
            msg!("event.timer_fired", node = node, timer = timer)
        }
        SimEvent::Action(action) => describe_action(&action),
    };
    EventSummary {
        step,
        at: event.at,
        kind,
        description,
    }
}

/// Returns whether a client stops waiting for a request in the event at `step`.
fn ends_request(run: &Run, step: u64) -> bool {
    let markers = &run.trace().markers;
    let start = markers.partition_point(|marker| marker.step < step);
    markers
        .range(start..)
        .take_while(|marker| marker.step == step)
        .any(|marker| matches!(marker.event, MarkerEvent::Completed(_)))
}

/// Returns the details of a message as of the cursor, or `None` if the trace no longer has it.
pub fn message_detail(run: &Run, id: MessageId) -> Option<MessageDetail> {
    let message = run.trace().message(id.0)?;
    Some(MessageDetail {
        id,
        key: message.key,
        view: recorded_message_view(run, message),
        sent_at: message.sent_at,
        due: message.due_after(run.position().step),
        status: status_at(message, run.cursor().at),
        cause: event_summary(run, message.send_step),
    })
}

/// Returns the protocol events reported before the cursor, oldest first.
pub(crate) fn protocol_events(run: &Run) -> Vec<(NodeId, ProtocolEvent)> {
    let steps = run.cursor().world.steps();
    let markers = run.trace().markers.iter();
    let until_now = markers.take_while(|marker| marker.step < steps);
    let events = until_now.filter_map(|marker| match marker.event {
        MarkerEvent::Protocol(node, event) => Some((node, event)),
        _ => None,
    });
    events.collect()
}

/// Returns the messages in flight at any time in `from..=to`.
pub fn arrows(run: &Run, from: Micros, to: Micros) -> Vec<Arrow> {
    every_nth_arrow(run, from, to, 1)
}

/// Like [`arrows`], but only for messages whose number is a multiple of `stride`.
pub(crate) fn every_nth_arrow(run: &Run, from: Micros, to: Micros, stride: u32) -> Vec<Arrow> {
    let messages = run.trace().messages_between(from, to);
    messages
        .filter(|(id, _)| id.is_multiple_of(stride))
        .map(|(id, message)| {
            let (kind, background) = message_kind(run, message);
            let lost = matches!(message.status, DeliveryStatus::Lost(..));
            let end = match message.status {
                DeliveryStatus::Deferred => message.deferred_at.unwrap_or(message.due),
                _ => message.end(),
            };
            Arrow {
                message: MessageId(id),
                from: message.key.from,
                to: message.key.to,
                sent_at: message.sent_at,
                end,
                progress: if lost { message.progress(end) } else { 1.0 },
                lost,
                color: kind.color(),
                background,
            }
        })
        .collect()
}

/// Returns the notable events, fault intervals and leader terms that overlap `from..=to`.
pub fn timeline(run: &Run, from: Micros, to: Micros) -> Timeline {
    filtered_timeline(run, from, to, |_| true)
}

/// Like [`timeline`], but with only the markers that fit on a single line: elections, overridden
/// rules, and the first request and decision in each thousandth of the range.
pub fn condensed_timeline(run: &Run, from: Micros, to: Micros) -> Timeline {
    const INTERVALS: u64 = 1_000;

    let interval_length = to.saturating_sub(from).0 / INTERVALS + 1;
    let mut last_request = None;
    let mut last_decision = None;
    filtered_timeline(run, from, to, |marker| {
        let last_interval = match marker.event {
            MarkerEvent::Invoked(..) => &mut last_request,
            MarkerEvent::Action(Action::OverrideRule { .. }) => return true,
            _ => match Milestone::of(run, marker) {
                Some((_, Milestone::Decided { .. })) => &mut last_decision,
                Some((_, Milestone::Elected { .. })) => return true,
                Some((_, Milestone::Discarded(_))) | None => return false,
            },
        };
        let interval = marker.at.saturating_sub(from).0 / interval_length;
        last_interval.replace(interval) != Some(interval)
    })
}

/// Returns the timeline for `from..=to` with only the markers that `keep` accepts. They are filtered before
/// they are described, because a busy run has tens of thousands.
fn filtered_timeline(
    run: &Run,
    from: Micros,
    to: Micros,
    mut keep: impl FnMut(&TraceMarker) -> bool,
) -> Timeline {
    let markers = run.trace().markers.iter().filter(|marker| {
        (from..=to).contains(&marker.at) && !is_manual_timeout(run, marker) && keep(marker)
    });
    let info = run.protocol().info();
    Timeline {
        markers: markers
            .filter_map(|marker| timeline_marker(run, &info, marker))
            .collect(),
        faults: fault_intervals(run.trace().faults.effects())
            .into_iter()
            .filter(|fault| fault.from <= to && fault.to.is_none_or(|end| end >= from))
            .collect(),
        leader_terms: leader_terms(run.trace())
            .into_iter()
            .filter(|term| term.from <= to && term.to.is_none_or(|end| end >= from))
            .collect(),
    }
}

/// Returns whether `marker` is for a timer that the user fired in manual mode. That is the normal
/// way for timers to fire in that mode, so the timeline does not show it as a fault.
fn is_manual_timeout(run: &Run, marker: &TraceMarker) -> bool {
    let event = || run.trace().event(marker.step);
    matches!(marker.event, MarkerEvent::Action(Action::FireTimer { .. }))
        && event().is_some_and(|event| event.is_manual)
}

/// Returns a message's delivery status as of `at`. A message lost on sending is reported as lost
/// immediately.
fn status_at(message: &RecordedMessage, at: Micros) -> DeliveryStatus {
    match message.status {
        DeliveryStatus::Delivered(end) | DeliveryStatus::Lost(end, _)
            if end <= at || message.lost_on_send =>
        {
            message.status
        }
        _ if message
            .deferred_at
            .is_some_and(|deferred_at| deferred_at <= at) =>
        {
            DeliveryStatus::Deferred
        }
        _ => DeliveryStatus::InFlight,
    }
}
