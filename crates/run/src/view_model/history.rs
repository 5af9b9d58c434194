//! Queries on the trace: events, messages, client history and time ranges.

use quorate_core::ids::{Micros, NodeId};
use quorate_core::op::RequestId;
use quorate_core::say;
use quorate_protocols::inspect::Teach;
use quorate_protocols::{Body, Note, Protocol};
use quorate_sim::observer::Happening;

use super::{
    Arrow, EventKind, EventLine, Fate, MessageDetail, MessageNo, Seen, Timeline, timeline,
};
use crate::record::{MarkedWhat, Message, Operation};
use crate::tree::Run;

impl Run {
    pub(crate) fn event_line(&self, step: u64) -> EventLine {
        let record = &self.branch().record;
        let Some(event) = record.event(step) else {
            return EventLine {
                step,
                at: Micros::ZERO,
                kind: EventKind::Other,
                what: say!("event.thinned"),
            };
        };
        let is_delivered = |message: &Message| !matches!(message.fate, Fate::Lost(..));
        let kind = match event.what {
            Happening::Arrived(no) if record.message(no).is_some_and(is_delivered) => {
                EventKind::Delivery
            }
            Happening::Acted(action) => EventKind::Intervention(action),
            _ => EventKind::Other,
        };
        let what = match event.what {
            Happening::Started => say!("event.started"),
            Happening::Arrived(no) => match record.message(no) {
                Some(message) => {
                    let (from, to) = (
                        timeline::peer(message.key.from),
                        timeline::peer(message.key.to),
                    );
                    let what = self.face_of(message).label;
                    if is_delivered(message) {
                        say!("event.arrived", what = what, from = from, to = to)
                    } else {
                        say!("event.lost", what = what, from = from, to = to)
                    }
                }
                None => say!("event.thinned"),
            },
            Happening::Rang(node, timer) => {
                say!("event.rang", who = node, what = self.protocol.timer(timer))
            }
            Happening::Asked(client) => say!("event.asked", who = client),
            Happening::Acted(action) => timeline::describe(&action),
        };
        EventLine {
            step,
            at: event.at,
            kind,
            what,
        }
    }

    /// Returns the details of a message as of the cursor, if it is retained.
    pub fn message(&self, no: MessageNo) -> Option<MessageDetail> {
        let message = self.branch().record.message(no.0)?;
        Some(MessageDetail {
            no,
            key: message.key,
            face: self.face_of(message),
            sent: message.sent,
            due: message.due,
            fate: fate_at(message, self.here.at),
            cause: self.event_line(message.sent_by),
        })
    }

    /// Returns the last `at_most` client operations before the cursor, oldest first.
    pub fn history(&self, at_most: usize) -> Vec<Seen> {
        let steps = self.here.world.steps();
        let operations = &self.branch().record.operations;
        let asked = operations.partition_point(|operation| operation.is_asked_by(steps));
        let seen = operations.range(asked.saturating_sub(at_most)..asked);
        let judge = self.branch().record.judge.as_ref();
        let broken = judge.and_then(|judge| judge.broken());
        let broken = broken.filter(|broken| broken.step <= steps);
        let clashes = |id| broken.is_some_and(|broken| broken.between.contains(&id));
        seen.map(|operation| Seen {
            client: operation.id.client,
            number: operation.id.number,
            command: operation.command,
            asked: operation.asked,
            answered: operation.answered_by(steps),
            clashes: clashes(operation.id),
        })
        .collect()
    }

    /// Returns the oldest request that is pending at the cursor.
    pub(crate) fn oldest(&self) -> Option<RequestId> {
        let clients = self.here.world.clients.iter();
        let waiting = clients.filter_map(|slot| slot.client.asking);
        let operations = &self.branch().record.operations;
        let place = |id| operations.iter().rposition(|operation| operation.id == id);
        waiting.map(|asking| asking.id).min_by_key(|id| place(*id))
    }

    /// Returns the operation for a request, if it is retained.
    pub(crate) fn operation(&self, id: RequestId) -> Option<&Operation> {
        let operations = &self.branch().record.operations;
        operations.iter().rev().find(|operation| operation.id == id)
    }

    /// Returns the message that delivered the response to a request, if it arrived before the
    /// cursor.
    pub(crate) fn answer_of(&self, id: RequestId) -> Option<MessageNo> {
        let record = &self.branch().record;
        let operation = self.operation(id)?;
        let (when, _) = operation.answered_by(self.here.world.steps())?;
        let mut messages = record.messages_between(when, when);
        let answer = messages.find(|(_, message)| {
            let brings =
                matches!(message.body, Body::Response { id: answered, .. } if answered == id);
            brings && message.fate == Fate::Delivered(when)
        });
        answer.map(|(no, _)| MessageNo(no))
    }

    /// Returns the protocol events reported before the cursor, oldest first.
    pub fn notes(&self) -> Vec<(NodeId, Note)> {
        let steps = self.here.world.steps();
        let marks = self.branch().record.marks.iter();
        let until_now = marks.take_while(|mark| mark.step < steps);
        let noted = until_now.filter_map(|mark| match mark.what {
            MarkedWhat::Noted(node, note) => Some((node, note)),
            _ => None,
        });
        noted.collect()
    }

    /// Returns the messages in flight at any time in `from..=to`.
    pub fn arrows(&self, from: Micros, to: Micros) -> Vec<Arrow> {
        let messages = self.branch().record.messages_between(from, to);
        messages
            .map(|(no, message)| {
                let (tone, background) = self.tone_of(message);
                let lost = matches!(message.fate, Fate::Lost(..));
                let end = match message.fate {
                    Fate::AtTheDoor => message.door.unwrap_or(message.due),
                    _ => message.end(),
                };
                Arrow {
                    message: MessageNo(no),
                    from: message.key.from,
                    to: message.key.to,
                    sent: message.sent,
                    end,
                    reach: if lost { message.progress(end) } else { 1.0 },
                    lost,
                    tone,
                    background,
                }
            })
            .collect()
    }

    /// Returns the markers, fault intervals and leader terms that overlap `from..=to`.
    pub fn timeline(&self, from: Micros, to: Micros) -> Timeline {
        let branch = self.branch();
        let marks = branch
            .record
            .marks
            .iter()
            .filter(|mark| (from..=to).contains(&mark.at));
        Timeline {
            marks: marks
                .filter_map(|mark| timeline::mark(mark, &self.protocol))
                .collect(),
            bands: timeline::bands(branch.actions(), self.protocol.size(), branch.end.at)
                .into_iter()
                .filter(|band| band.from <= to && band.to.is_none_or(|end| end >= from))
                .collect(),
            reigns: timeline::reigns(branch.record.marks.iter())
                .into_iter()
                .filter(|reign| reign.from <= to && reign.to.is_none_or(|end| end >= from))
                .collect(),
        }
    }
}

/// Returns a message's delivery status as of `at`. A message lost on sending is reported as lost
/// immediately.
fn fate_at(message: &Message, at: Micros) -> Fate {
    match message.fate {
        Fate::Delivered(end) | Fate::Lost(end, _) if end <= at || message.doomed => message.fate,
        _ if message.door.is_some_and(|door| door <= at) => Fate::AtTheDoor,
        _ => Fate::UnderWay,
    }
}
