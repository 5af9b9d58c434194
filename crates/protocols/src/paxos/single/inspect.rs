//! Introspection of single-decree Paxos for the UI.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::Key;
use quorate_core::{key, say};

use super::{Durable, Message, SinglePaxos, Stage, Timer, Volatile};
use crate::extensions::DecisionLabels;
use crate::inspect::{Face, Label, Teach};
use crate::paxos::Ballot;
use crate::paxos::inspect::{ACCEPT, CHOSEN, PREPARE, Question, in_ballot};
use crate::view_model::{Field, Phase, Spec, Tone};
use crate::{Slot, phase};

impl Teach for SinglePaxos {
    type Question = Question;

    fn spec(&self) -> Spec {
        Spec {
            simplified: &[
                key!("paxos.simplified.roles"),
                key!("paxos.simplified.once"),
                key!("paxos.simplified.told"),
                key!("paxos.simplified.members"),
                key!("settings.honest"),
            ],
            phases: vec![
                Phase::REQUEST,
                phase!(paxos, prepare),
                phase!(paxos, accept),
                phase!(paxos, chosen),
                Phase::ANSWER,
            ],
            led: false,
            ..self.0.spec(key!("paxos.essay.single"))
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn node(&self, _: NodeId, durable: &Durable, volatile: &Volatile) -> Face<Question> {
        let counts = volatile.proposals.iter().filter_map(|(key, proposal)| {
            let (phase, decree) = match proposal.stage {
                Stage::Prepare { .. } => (PREPARE, None),
                Stage::Accept { decree } => (ACCEPT, Some(decree)),
                Stage::BackOff => return None,
            };
            let question = Question(phase, proposal.ballot, key.0.into());
            let request = proposal.waiting.first().map(|waiting| waiting.id);
            let answers = (proposal.yes, proposal.no);
            Some(self.0.count(question, decree, request, answers))
        });
        let counts: Vec<_> = counts.collect();
        // Decided keys need no caption, because the default caption shows the stored value.
        let open = durable.instances.iter().filter(|one| one.chosen.is_none());
        let latest = open
            .max_by_key(|one| one.promised)
            .filter(|one| one.promised > Ballot::NONE);
        let accepted = latest.and_then(|one| one.accepted);
        let caption = latest.map(|one| match accepted {
            Some(accepted) => in_ballot(accepted),
            None => say!("paxos.caption.promised", ballot = one.promised.say()),
        });
        let (role, tone) = match accepted {
            _ if !counts.is_empty() => (say!("role.proposer"), Tone::Accent),
            _ if !volatile.proposals.is_empty() => (say!("paxos.role.backs_off"), Tone::Wait),
            Some(_) => (say!("paxos.role.acceptor"), Tone::Yes),
            None => (say!("paxos.role.acceptor"), Tone::Plain),
        };
        let mut fields = Vec::new();
        for (key, one) in (0..).map(Key).zip(&durable.instances) {
            if one.promised > Ballot::NONE {
                let name = say!("paxos.field.promised_for", key = letter(key).as_str());
                let value = one.promised.say();
                fields.push(Field { name, value });
            }
            fields.extend(one.accepted.map(|accepted| Field {
                name: say!("paxos.field.accepted"),
                value: in_ballot(accepted),
            }));
        }
        Face {
            role,
            tone,
            caption,
            counts,
            fields,
        }
    }

    fn message(&self, message: &Message) -> Label {
        let (text, tone, phase, key) = match *message {
            Message::Prepare { key, ballot } => {
                let text = say!("paxos.message.prepare", ballot = ballot.say());
                (text, Tone::Wait, PREPARE, key)
            }
            Message::Promise {
                key,
                ballot,
                accepted,
            } => {
                let text = match accepted {
                    None => say!("paxos.message.promise", ballot = ballot.say()),
                    Some(accepted) => say!(
                        "paxos.message.promise_but",
                        ballot = ballot.say(),
                        accepted = in_ballot(accepted)
                    ),
                };
                (text, Tone::Yes, PREPARE, key)
            }
            Message::Accept {
                key,
                ballot,
                decree,
            } => {
                let what = in_ballot((ballot, decree));
                let text = say!("paxos.message.accept", what = what);
                (text, Tone::Accent, ACCEPT, key)
            }
            Message::Accepted { key, ballot } => {
                let text = say!("paxos.message.accepted", ballot = ballot.say());
                (text, Tone::Yes, ACCEPT, key)
            }
            Message::Rejected { key, promised, .. } => {
                let text = say!("paxos.message.rejected", promised = promised.say());
                (text, Tone::No, PREPARE, key)
            }
            Message::Chosen { key, decree } => {
                let text = say!("paxos.message.chosen", what = decree.command);
                (text, Tone::Plain, CHOSEN, key)
            }
        };
        let name = say!("paxos.field.key");
        let value = say!("paxos.field.key.value", key = letter(key).as_str());
        Label {
            text,
            tone,
            phase: Some(phase),
            fields: vec![Field { name, value }],
        }
    }

    fn answer(&self, message: &Message, question: &Question) -> Option<bool> {
        let is = |phase, key: Key, ballot| *question == Question(phase, ballot, key.0.into());
        match *message {
            Message::Promise { key, ballot, .. } => is(PREPARE, key, ballot).then_some(true),
            Message::Accepted { key, ballot } => is(ACCEPT, key, ballot).then_some(true),
            Message::Rejected { key, ballot, .. } => is(question.0, key, ballot).then_some(false),
            _ => None,
        }
    }

    fn groups(&self, question: &Question) -> Vec<NodeSet> {
        self.0.groups(question)
    }

    fn timer(&self, _: Timer) -> Say {
        say!("paxos.timer.again")
    }
}

impl DecisionLabels for SinglePaxos {
    fn slot_label(&self, slot: Slot) -> Say {
        let key = Key(u8::try_from(slot).unwrap_or(u8::MAX) % Key::COUNT);
        say!("paxos.place.key", key = key.letter().to_string().as_str())
    }
}

fn letter(key: Key) -> String {
    key.letter().to_string()
}
