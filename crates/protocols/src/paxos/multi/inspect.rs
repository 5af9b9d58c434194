//! Introspection of Multi-Paxos for the UI.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::{key, say};

use super::{Durable, Message, MultiPaxos, Timer, Volatile};
use crate::inspect::{CONVERGES, Face, Label, ShownLog, Teach, number, who};
use crate::paxos::SILENCE_MAX;
use crate::paxos::inspect::{ACCEPT, CHOSEN, LEAD, Question, in_ballot};
use crate::view_model::{Field, Phase, Spec, Tone};
use crate::{Slot, phase};

impl Teach for MultiPaxos {
    type Question = Question;

    fn spec(&self) -> Spec {
        let common = self.0.spec(key!("paxos.essay.multi"));
        let mut promises = common.promises;
        promises.extend(self.0.back_off.then_some(CONVERGES));
        Spec {
            promises,
            simplified: &[
                key!("paxos.simplified.roles"),
                key!("paxos.simplified.reads"),
                key!("paxos.simplified.folding"),
                key!("paxos.simplified.members"),
                key!("settings.honest"),
            ],
            phases: vec![
                phase!(paxos, lead),
                Phase::REQUEST,
                phase!(paxos, accept),
                phase!(paxos, chosen),
                Phase::ANSWER,
            ],
            swaps: true,
            appends: true,
            ..common
        }
    }

    fn node(&self, _: NodeId, durable: &Durable, volatile: &Volatile) -> Face<Question> {
        let mut fields = vec![Field {
            name: say!("paxos.field.promised"),
            value: durable.promised.say(),
        }];
        let mut counts = Vec::new();
        let (role, tone, ballot) = match volatile {
            Volatile::Follower { leader } => {
                fields.extend(leader.map(|node| who(say!("field.primary"), node)));
                (say!("paxos.role.acceptor"), Tone::Plain, None)
            }
            Volatile::Candidate {
                ballot, yes, no, ..
            } => {
                let question = Question(LEAD, *ballot, 0);
                counts.push(self.0.count(question, None, None, (*yes, *no)));
                (say!("role.candidate"), Tone::Wait, Some(*ballot))
            }
            Volatile::Leader {
                ballot, proposals, ..
            } => {
                // Show only the oldest proposal, since later slots cannot be applied before it.
                counts.extend(proposals.first_key_value().map(|(&slot, proposal)| {
                    let question = Question(ACCEPT, *ballot, slot);
                    let answers = (proposal.yes, NodeSet::EMPTY);
                    let decree = proposal.decree;
                    self.0
                        .count(question, Some(decree), decree.request, answers)
                }));
                (say!("raft.role.leader"), Tone::Accent, Some(*ballot))
            }
        };
        Face {
            role,
            tone,
            caption: ballot.map(|ballot| say!("paxos.caption.ballot", ballot = ballot.say())),
            counts,
            fields,
        }
    }

    fn log(&self, durable: &Durable, _: &Volatile) -> Option<ShownLog> {
        Some(durable.log.shown(
            |ballot| ballot.round,
            |round| say!("log.ballot", round = round),
        ))
    }

    fn message(&self, message: &Message) -> Label {
        let place = |slot: &Slot| vec![number(say!("field.slot"), slot + 1)];
        let (text, tone, phase, fields) = match message {
            Message::Prepare { ballot, .. } => {
                let text = say!("paxos.message.prepare", ballot = ballot.say());
                (text, Tone::Wait, Some(LEAD), Vec::new())
            }
            Message::Promise {
                ballot, entries, ..
            } => {
                let text = say!("paxos.message.promise", ballot = ballot.say());
                let entries = entries.iter().take(3).map(|(slot, entry)| Field {
                    name: say!("paxos.field.slot", slot = slot + 1),
                    value: in_ballot((entry.ballot, entry.decree)),
                });
                (text, Tone::Yes, Some(LEAD), entries.collect())
            }
            Message::Accept {
                ballot,
                slot,
                decree,
            } => {
                let what = in_ballot((*ballot, *decree));
                let text = say!("paxos.message.accept", what = what);
                (text, Tone::Accent, Some(ACCEPT), place(slot))
            }
            Message::Accepted { ballot, slot } => {
                let text = say!("paxos.message.accepted", ballot = ballot.say());
                (text, Tone::Yes, Some(ACCEPT), place(slot))
            }
            Message::Rejected { promised, .. } => {
                let text = say!("paxos.message.rejected", promised = promised.say());
                (text, Tone::No, Some(LEAD), Vec::new())
            }
            Message::Chosen { slot, .. } => {
                let text = say!("paxos.message.chosen_slot", slot = slot + 1);
                (text, Tone::Plain, Some(CHOSEN), Vec::new())
            }
            Message::Heartbeat { .. } => (say!("message.heartbeat"), Tone::Plain, None, Vec::new()),
            Message::CatchUp { from } => (say!("message.catch_up"), Tone::Plain, None, place(from)),
            Message::Decided { .. } => (
                say!("message.decided"),
                Tone::Plain,
                Some(CHOSEN),
                Vec::new(),
            ),
        };
        Label {
            text,
            tone,
            phase,
            fields,
        }
    }

    fn answer(&self, message: &Message, question: &Question) -> Option<bool> {
        let is = |phase, ballot, slot| *question == Question(phase, ballot, slot);
        match *message {
            Message::Promise { ballot, .. } => is(LEAD, ballot, 0).then_some(true),
            Message::Accepted { ballot, slot } => is(ACCEPT, ballot, slot).then_some(true),
            Message::Rejected { ballot, .. } => (question.1 == ballot).then_some(false),
            _ => None,
        }
    }

    fn groups(&self, question: &Question) -> Vec<NodeSet> {
        self.0.groups(question)
    }

    fn timer(&self, timer: Timer) -> Say {
        match timer {
            Timer::Silence => say!("paxos.timer.silence"),
            Timer::Heartbeat => say!("timer.heartbeat"),
            Timer::Again => say!("paxos.timer.again"),
        }
    }

    fn election(&self, timer: Timer) -> Option<Micros> {
        (timer == Timer::Silence).then(|| self.0.percent(SILENCE_MAX))
    }
}
