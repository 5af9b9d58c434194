//! Introspection of coordinator voting for the UI.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::Decree;
use quorate_core::say;

use super::{Durable, Message, PrimaryVote, Timer, Volatile};
use crate::Slot;
use crate::common::quorum::majority;
use crate::inspect::{Count, Face, Label, ShownLog, Teach, number, who};
use crate::view_model::input::Last;
use crate::view_model::{Field, Spec, Tone};
use crate::vote::SILENCE_MAX;
use crate::vote::inspect::{COLLECT, COMMIT, spec, voter, votes};

/// The subject of a vote.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Question {
    /// The value proposed for this slot.
    Votes(Slot),
    /// The node's own election in this term.
    Support(u32),
}

impl Teach for PrimaryVote {
    type Question = Question;

    fn spec(&self) -> Spec {
        spec(&self.0)
    }

    fn node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> Face<Question> {
        let (term, log) = (durable.term, &durable.log);
        let last = log.from(log.base()).last();
        let open = last.filter(|(_, entry)| !entry.decided);
        let mut face = voter(say!("role.backup"), open.map(|(_, entry)| entry.decree));
        face.fields.push(number(say!("field.term"), term));
        match volatile {
            Volatile::Backup { primary } => {
                let primary = primary.map(|node| who(say!("field.primary"), node));
                face.fields.extend(primary);
            }
            Volatile::Primary { proposals } => {
                (face.role, face.tone) = (say!("role.coordinator"), Tone::Accent);
                for proposal in proposals {
                    let (slot, yes) = (proposal.slot, proposal.yes);
                    let decree = log.get(slot).map_or(Decree::GAP, |entry| entry.decree);
                    let question = Question::Votes(slot);
                    let answers = (yes, NodeSet::EMPTY);
                    face.counts.push(Count {
                        age: term.into(),
                        ..votes(&self.0, question, decree, COLLECT, answers)
                    });
                }
            }
            Volatile::Candidate {
                supporters,
                refused,
                ..
            } => {
                (face.role, face.tone) = (say!("role.candidate"), Tone::Wait);
                face.caption = Some(say!("caption.candidate", term = term));
                let question = Question::Support(term);
                let answers = (*supporters, *refused);
                face.counts.push(Count {
                    what: say!("raft.counts.votes", who = me, term = term),
                    age: term.into(),
                    need: majority(self.0.nodes),
                    ..votes(&self.0, question, Decree::GAP, COLLECT, answers)
                });
            }
            Volatile::Polling { claims } => {
                (face.role, face.tone) = (say!("role.polling"), Tone::Wait);
                face.fields.push(Field {
                    name: say!("field.claims"),
                    value: say!("plain.nodes", nodes = *claims),
                });
            }
        }
        face
    }

    fn log(&self, durable: &Durable, _: &Volatile) -> Option<ShownLog> {
        Some(
            durable
                .log
                .shown(|term| term, |term| say!("log.term", term = term)),
        )
    }

    fn message(&self, message: &Message) -> Label {
        let (text, tone, phase) = match message {
            Message::Ask { decree, .. } => {
                let text = say!("message.ask", what = decree.command);
                (text, Tone::Accent, Some(COLLECT))
            }
            Message::Yes { .. } => (say!("message.yes"), Tone::Yes, Some(COLLECT)),
            Message::Refuse { .. } => (say!("message.refuse"), Tone::No, Some(COLLECT)),
            Message::Commit { .. } => (say!("message.commit"), Tone::Plain, Some(COMMIT)),
            Message::Heartbeat { .. } => (say!("message.heartbeat"), Tone::Plain, None),
            Message::CatchUp { .. } => (say!("message.catch_up"), Tone::Plain, None),
            Message::Decided { .. } => (say!("message.decided"), Tone::Plain, Some(COMMIT)),
            Message::Elect { term, .. } => {
                let text = say!("message.elect", term = *term);
                (text, Tone::Wait, Some(COLLECT))
            }
            Message::Support { .. } => (say!("message.support"), Tone::Yes, Some(COLLECT)),
            Message::WhoLeads => (say!("message.who_leads"), Tone::Wait, Some(COLLECT)),
            Message::ILead { term } => {
                let text = say!("message.i_lead", term = *term);
                (text, Tone::Wait, Some(COLLECT))
            }
        };
        let (term, slot) = match *message {
            Message::Ask { term, slot, .. }
            | Message::Yes { term, slot }
            | Message::Commit { term, slot } => (Some(term), Some(slot)),
            Message::Refuse { term }
            | Message::Heartbeat { term, .. }
            | Message::Elect { term, .. }
            | Message::Support { term, .. }
            | Message::ILead { term } => (Some(term), None),
            Message::CatchUp { from } => (None, Some(from)),
            Message::Decided { .. } | Message::WhoLeads => (None, None),
        };
        let term = term.map(|term| number(say!("field.term"), term));
        let slot = slot.map(|slot| number(say!("field.slot"), slot + 1));
        Label {
            text,
            tone,
            phase,
            fields: term.into_iter().chain(slot).collect(),
        }
    }

    fn answer(&self, message: &Message, question: &Question) -> Option<bool> {
        let (about, yes) = match *message {
            Message::Yes { slot, .. } => (Question::Votes(slot), true),
            Message::Support { term, .. } => (Question::Support(term), true),
            Message::Refuse { term } => (Question::Support(term), false),
            _ => return None,
        };
        (about == *question).then_some(yes)
    }

    fn question_of(&self, last: &Last) -> Option<Question> {
        Some(Question::Votes(last.slot?))
    }

    fn timer(&self, timer: Timer) -> Say {
        match timer {
            Timer::Election => say!("timer.election"),
            Timer::Heartbeat => say!("timer.heartbeat"),
            Timer::Votes => say!("timer.votes"),
            Timer::Poll => say!("timer.poll"),
        }
    }

    fn election(&self, timer: Timer) -> Option<Micros> {
        (timer == Timer::Election).then(|| self.0.part(SILENCE_MAX))
    }
}
