//! Queries on the trace: events, messages, client history and time ranges.
//!
//! The cursor is the position in the run that is currently shown. A step is one simulator event;
//! step numbers count them from the start.

use quorate_check::history::ClientOperation;
use quorate_core::ids::{Micros, NodeId};
use quorate_core::msg;
use quorate_core::op::RequestId;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::{MessageBody, Protocol, ProtocolEvent};
use quorate_sim::observer::SimEvent;

use super::fault_intervals::fault_intervals;
use super::{
    Arrow, ClientOp, DeliveryStatus, EventKind, EventSummary, MessageDetail, MessageId, Timeline,
    timeline,
};
use crate::record::{MarkerEvent, Operation, RecordedMessage};
use crate::tree::Run;

impl Run {
    pub(crate) fn event_summary(&self, step: u64) -> EventSummary {
        let trace = &self.branch().trace;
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
            SimEvent::Arrived(id) if trace.message(id).is_some_and(is_delivered) => {
                EventKind::Delivery
            }
            SimEvent::Action(action) => EventKind::Action(action),
            _ => EventKind::Other,
        };
        let description = match event.kind {
            SimEvent::Started => msg!("event.started"),
            SimEvent::Arrived(id) => match trace.message(id) {
                Some(message) => {
                    let (from, to) = (
                        timeline::endpoint_label(message.key.from),
                        timeline::endpoint_label(message.key.to),
                    );
                    let description = self.message_view(message).label;
                    if is_delivered(message) {
                        msg!("event.arrived", message = description, from = from, to = to)
                    } else {
                        msg!("event.lost", message = description, from = from, to = to)
                    }
                }
                None => msg!("event.evicted"),
            },
            SimEvent::TimerFired(node, timer) => {
                msg!(
                    "event.timer_fired",
                    node = node,
                    timer = self.protocol.timer_label(timer)
                )
            }
            SimEvent::ClientTimerFired(client) => msg!("event.request", client = client),
            SimEvent::Action(action) => timeline::describe_action(&action),
        };
        EventSummary {
            step,
            at: event.at,
            kind,
            description,
        }
    }

    /// Returns the details of a message as of the cursor, if it is retained.
    pub fn message(&self, id: MessageId) -> Option<MessageDetail> {
        let message = self.branch().trace.message(id.0)?;
        Some(MessageDetail {
            id,
            key: message.key,
            view: self.message_view(message),
            sent_at: message.sent_at,
            due: message.due,
            status: status_at(message, self.cursor.at),
            cause: self.event_summary(message.send_step),
        })
    }

    /// Returns the last `limit` client operations before the cursor, oldest first.
    pub fn history(&self, limit: usize) -> Vec<ClientOp> {
        let steps = self.cursor.world.steps();
        let operations = &self.branch().trace.operations;
        let invoked = operations.partition_point(|operation| operation.is_invoked_by(steps));
        let recent = operations.range(invoked.saturating_sub(limit)..invoked);
        let monitor = self.branch().trace.consistency.as_ref();
        let violation = monitor.and_then(|monitor| monitor.violation());
        let violation = violation.filter(|violation| violation.step <= steps);
        let in_conflict = |id| violation.is_some_and(|violation| violation.involves(id));
        recent
            .map(|operation| ClientOp {
                client: operation.id.client,
                number: operation.id.number,
                command: operation.command,
                invoked_at: operation.invoked_at,
                answered: operation.answered_by(steps),
                in_conflict: in_conflict(operation.id),
            })
            .collect()
    }

    /// Returns the retained client operations of the whole branch, oldest first.
    pub(crate) fn client_operations(&self) -> Vec<ClientOperation> {
        let operations = self.branch().trace.operations.iter();
        operations.map(ClientOperation::from).collect()
    }

    /// Returns the oldest request that is pending at the cursor.
    pub(crate) fn oldest_pending_request(&self) -> Option<RequestId> {
        let clients = self.cursor.world.clients.iter();
        let waiting = clients.filter_map(|sim_client| sim_client.client.pending);
        let operations = &self.branch().trace.operations;
        let index_of = |id| operations.iter().rposition(|operation| operation.id == id);
        waiting
            .map(|pending| pending.id)
            .min_by_key(|id| index_of(*id))
    }

    /// Returns the operation for a request, if it is retained.
    pub(crate) fn operation(&self, id: RequestId) -> Option<&Operation> {
        let operations = &self.branch().trace.operations;
        operations.iter().rev().find(|operation| operation.id == id)
    }

    /// Returns the message that delivered the response to a request, if it arrived before the
    /// cursor.
    pub(crate) fn response_message_for(&self, id: RequestId) -> Option<MessageId> {
        let trace = &self.branch().trace;
        let operation = self.operation(id)?;
        let (answered_at, _) = operation.answered_by(self.cursor.world.steps())?;
        let mut messages = trace.messages_between(answered_at, answered_at);
        let answer = messages.find(|(_, message)| {
            let is_response =
                matches!(message.body, MessageBody::Response { id: answered, .. } if answered == id);
            is_response && message.status == DeliveryStatus::Delivered(answered_at)
        });
        answer.map(|(id, _)| MessageId(id))
    }

    /// Returns the protocol events reported before the cursor, oldest first.
    pub(crate) fn protocol_events(&self) -> Vec<(NodeId, ProtocolEvent)> {
        let steps = self.cursor.world.steps();
        let markers = self.branch().trace.markers.iter();
        let until_now = markers.take_while(|marker| marker.step < steps);
        let events = until_now.filter_map(|marker| match marker.event {
            MarkerEvent::Protocol(node, event) => Some((node, event)),
            _ => None,
        });
        events.collect()
    }

    /// Returns the messages in flight at any time in `from..=to`.
    pub fn arrows(&self, from: Micros, to: Micros) -> Vec<Arrow> {
        self.every_nth_arrow(from, to, 1)
    }

    /// Like [`Run::arrows`], but only for messages whose number is a multiple of `stride`.
    pub(crate) fn every_nth_arrow(&self, from: Micros, to: Micros, stride: u32) -> Vec<Arrow> {
        let messages = self.branch().trace.messages_between(from, to);
        messages
            .filter(|(id, _)| id.is_multiple_of(stride))
            .map(|(id, message)| {
                let (kind, background) = self.message_kind(message);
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

    /// Returns the median network delay of the messages sent shortly before the cursor, if any.
    pub fn typical_message_delay(&self) -> Option<Micros> {
        const SAMPLE_SIZE: usize = 64;
        let recent = self
            .branch()
            .trace
            .latest_messages(self.cursor.at, SAMPLE_SIZE);
        let mut delays: Vec<Micros> = recent
            .map(|message| message.due.saturating_sub(message.sent_at))
            .collect();
        delays.sort();
        delays.get(delays.len() / 2).copied()
    }

    /// Returns the notable events, fault intervals and leader terms that overlap `from..=to`.
    pub fn timeline(&self, from: Micros, to: Micros) -> Timeline {
        let branch = self.branch();
        let markers = branch
            .trace
            .markers
            .iter()
            .filter(|marker| (from..=to).contains(&marker.at));
        Timeline {
            markers: markers
                .filter_map(|marker| timeline::timeline_marker(marker, &self.protocol))
                .collect(),
            faults: fault_intervals(branch.actions(), self.protocol.size(), branch.end.at)
                .into_iter()
                .filter(|fault| fault.from <= to && fault.to.is_none_or(|end| end >= from))
                .collect(),
            leader_terms: timeline::leader_terms(branch.trace.markers.iter())
                .into_iter()
                .filter(|term| term.from <= to && term.to.is_none_or(|end| end >= from))
                .collect(),
        }
    }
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
