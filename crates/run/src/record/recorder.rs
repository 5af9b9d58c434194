//! The simulator observer that writes the trace.

use std::cell::Cell;

use quorate_check::monitor::Fact;
use quorate_core::ids::{Micros, NodeId};
use quorate_core::op::{Command, RequestId, Response};
use quorate_protocols::Protocol;
use quorate_protocols::any::{AnyDurable, AnyProtocol, AnyVolatile};
use quorate_protocols::inspect::Teach;
use quorate_protocols::{Input, Note};
use quorate_sim::action::Action;
use quorate_sim::observer::{Fate, Happening, Sent, Sink};

use super::{EVENTS_MAX, Event, MarkedWhat, Message, Operation, Record, SIDE_MAX};

/// Appends new events to the trace and collects input for the property monitor.
pub struct Tap<'a> {
    /// `None` while replaying events that are already recorded.
    pub record: Option<&'a mut Record>,
    pub facts: &'a mut Vec<Fact>,
}

impl Sink<AnyProtocol> for Tap<'_> {
    fn event(&mut self, at: Micros, what: Happening<AnyProtocol>, cause: u64) {
        if let Happening::Acted(action) = what
            && !matches!(action, Action::Request { .. })
        {
            self.facts.push(Fact::Disturbed);
        }
        let Some(record) = &mut self.record else {
            return;
        };
        if record.events.len() >= EVENTS_MAX {
            record.let_go(EVENTS_MAX / 10);
        }
        let messages_from = record.first_message + record.messages.len() as u32;
        record.now = at;
        record.events.push_back(Event {
            at,
            what,
            cause,
            messages_from,
        });
        if let Happening::Acted(action) = what {
            record.mark(MarkedWhat::Acted(action));
        }
    }

    fn sent(&mut self, message: Sent<'_, AnyProtocol>) {
        let Some(record) = &mut self.record else {
            return;
        };
        let fate = message
            .lost
            .map_or(Fate::UnderWay, |(at, why)| Fate::Lost(at, why));
        // A duplicate has the same causal past as the original message.
        let original = match record.events.back().map(|event| &event.what) {
            Some(Happening::Acted(Action::Duplicate(key))) => {
                record.messages.iter().rfind(|sent| sent.key == *key)
            }
            _ => None,
        };
        let sent_by = original.map_or(record.steps() - 1, |original| original.sent_by);
        record.messages.push_back(Message {
            key: message.key,
            body: message.body.clone(),
            sent: message.at,
            due: message.due,
            moved: Vec::new(),
            fate,
            doomed: message.lost.is_some(),
            door: None,
            sent_by,
            label: Cell::new((0, 0)),
            tone: Cell::new(None),
        });
        record.note_end(message.no, message.due);
    }

    fn fate(&mut self, no: u32, fate: Fate) {
        let Some(record) = &mut self.record else {
            return;
        };
        let now = record.now;
        let Some(message) = record.message_mut(no) else {
            return;
        };
        message.fate = fate;
        if fate == Fate::AtTheDoor {
            message.door = Some(message.due.max(now));
        }
        let end = message.end();
        record.note_end(no, end);
    }

    fn moved(&mut self, no: u32, now: Micros, due: Micros) {
        let Some(record) = &mut self.record else {
            return;
        };
        let Some(message) = record.message_mut(no) else {
            return;
        };
        message.moved.push((now, message.due));
        message.due = due;
        record.note_end(no, due);
    }

    fn hears(
        &mut self,
        protocol: &AnyProtocol,
        node: NodeId,
        (durable, volatile): (&AnyDurable, &AnyVolatile),
        input: &Input<AnyProtocol>,
    ) {
        let Some(record) = &mut self.record else {
            return;
        };
        let Input::Message { from, message } = input else {
            return;
        };
        // Block confirmations are not votes.
        if protocol.capabilities().confirmation_depth.is_some() {
            return;
        }
        let counts = protocol.node(node, durable, volatile).counts;
        let mut counts = counts.into_iter();
        let answered = counts.find(|count| {
            let is_new = !count.yes.contains(*from) && count.members.contains(*from);
            is_new && protocol.answer(message, &count.question) == Some(true)
        });
        if let Some(count) = answered {
            let groups = protocol.groups(&count.question);
            record.vote(node, *from, &count, &groups);
        }
    }

    fn note(&mut self, node: NodeId, note: Note) {
        self.facts.push(Fact::Noted(node, note));
        if let (Some(record), false) = (&mut self.record, matches!(note, Note::Holds { .. })) {
            record.mark(MarkedWhat::Noted(node, note));
        }
    }

    fn started(&mut self, node: NodeId) {
        self.facts.push(Fact::Started(node));
    }

    fn disk_lost(&mut self, node: NodeId) {
        self.facts.push(Fact::DiskLost(node));
    }

    fn asked(&mut self, id: RequestId, command: Command) {
        let Some(record) = &mut self.record else {
            return;
        };
        if record.operations.len() >= SIDE_MAX {
            record.operations.pop_front();
            record.operations_gone = true;
        }
        let asked = record.now;
        let asked_in = record.steps() - 1;
        record.operations.push_back(Operation {
            id,
            command,
            asked,
            answered: None,
            asked_in,
            answered_in: asked_in,
        });
        if let Some(judge) = &mut record.judge {
            judge.asked(id, command);
        }
        record.mark(MarkedWhat::Asked(id, command));
    }

    fn settled(&mut self, id: RequestId, response: Response) {
        let Some(record) = &mut self.record else {
            return;
        };
        let (now, step) = (record.now, record.steps() - 1);
        let mut newest_first = record.operations.iter_mut().rev();
        if let Some(operation) = newest_first.find(|operation| operation.id == id) {
            operation.answered = Some((now, response));
            operation.answered_in = step;
        }
        if let Some(judge) = &mut record.judge {
            judge.settled(id, response, step + 1, now);
        }
        record.mark(MarkedWhat::Settled(id));
    }
}
