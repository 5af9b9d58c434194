//! Parameters, metadata and view model of Bracha's reliable broadcast.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::Decree;
use quorate_core::{key, say};

use super::{Broadcast, Broken, Durable, Message, Tally, Timer, Word};
use crate::any::AnyProtocol;
use crate::common::intersection::Overlap;
use crate::extensions::DecisionLabels;
use crate::inspect::{AGREEMENT, COMMITS, CONVERGES, Count, Face, Label, SURVIVAL, Teach};
use crate::param_reader::Form;
use crate::params::BadParam;
use crate::view_model::{Phase, Spec, Tone};
use crate::{PropertyId, Protocol, Slot, param, phase, rule, spec};

/// Builds the protocol from a scenario's parameters.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let f = form.nodes(param!(broadcast, f), 1..=3, 1)?;
    let all = &[
        PropertyId::Agreement,
        PropertyId::Survival,
        PropertyId::Converges,
    ];
    let apart = &[PropertyId::Agreement, PropertyId::Converges];
    let broken = Broken {
        too_few: form.broken(rule!(broadcast, too_few), apart, true),
        one_honest: form.broken(rule!(broadcast, one_honest), all, true),
        no_ready: form.broken(rule!(broadcast, no_ready), &[PropertyId::Converges], true),
    };
    let lies = false;
    Ok(Broadcast { f, broken, lies }.into())
}

const PHASES: [Phase; 5] = [
    Phase::REQUEST,
    phase!(broadcast, send),
    phase!(broadcast, echo),
    phase!(broadcast, ready),
    Phase::ANSWER,
];
const SEND: usize = 1;
const ECHO: usize = 2;
const READY: usize = 3;

impl Teach for Broadcast {
    /// The kind, slot and value of the votes being counted. The initial message counts as an echo.
    type Question = (Word, Slot, Decree);

    fn spec(&self) -> Spec {
        Spec {
            simplified: &[
                key!("broadcast.simplified.numbers"),
                key!("broadcast.simplified.order"),
                key!("broadcast.simplified.liars"),
            ],
            phases: PHASES.to_vec(),
            promises: vec![AGREEMENT, SURVIVAL, CONVERGES, COMMITS],
            reads: false,
            led: false,
            overlaps: vec![Overlap {
                liars: self.f,
                ..Overlap::of_votes(self.quorum(), self.size())
            }],
            keeps: self.quorum(),
            ..spec!(broadcast)
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn node(&self, me: NodeId, durable: &Durable, _: &NodeId) -> Face<Self::Question> {
        let open = durable.tallies.iter().rev();
        let open = || open.clone().filter(|(_, tally)| tally.delivered.is_none());
        let (role, tone) = match open().any(|(slot, _)| self.sender(*slot) == me) {
            true => (say!("broadcast.role.sender"), Tone::Accent),
            false => (say!("broadcast.role.node"), Tone::Plain),
        };
        let counts = open().filter_map(|(slot, tally)| self.count(me, *slot, tally));
        Face {
            role,
            tone,
            caption: None,
            counts: counts.collect(),
            fields: Vec::new(),
        }
    }

    fn message(&self, message: &Message) -> Label {
        let (text, tone, phase) = match message {
            Message::Have(_) => (say!("message.catch_up"), Tone::Plain, None),
            Message::Says { word, decree, .. } => {
                let what = decree.command;
                let text = match word {
                    Word::Send => say!("broadcast.message.send", what = what),
                    Word::Echo => say!("broadcast.message.echo", what = what),
                    Word::Ready => say!("broadcast.message.ready", what = what),
                };
                match word {
                    Word::Send => (text, Tone::Accent, Some(SEND)),
                    Word::Echo => (text, Tone::Wait, Some(ECHO)),
                    Word::Ready => (text, Tone::Yes, Some(READY)),
                }
            }
        };
        Label {
            text,
            tone,
            phase,
            fields: Vec::new(),
        }
    }

    fn answer(&self, message: &Message, question: &Self::Question) -> Option<bool> {
        let (asked, of, this) = question;
        match message {
            Message::Says { word, slot, decree } if slot == of => {
                let same = (*word == Word::Ready) == (*asked == Word::Ready);
                same.then_some(decree == this)
            }
            _ => None,
        }
    }

    fn in_vain(&self, _: &Self::Question) -> Option<Say> {
        Some(say!("broadcast.split"))
    }

    fn timer(&self, Timer::Ask: Timer) -> Say {
        say!("timer.fetch")
    }
}

impl DecisionLabels for Broadcast {
    fn slot_label(&self, slot: Slot) -> Say {
        let number = slot / u32::from(self.size()) + 1;
        say!("broadcast.place", who = self.sender(slot), number = number)
    }
}

impl Broadcast {
    /// Counts the votes that match this node's own or, if it has not voted, those of the
    /// lowest-numbered voter.
    fn count(&self, me: NodeId, slot: Slot, tally: &Tally) -> Option<Count<(Word, Slot, Decree)>> {
        let (word, phase, votes) = match tally.ready {
            None => (Word::Echo, ECHO, &tally.echoes),
            Some(_) => (Word::Ready, READY, &tally.readies),
        };
        let decree = *votes.get(&me).or(votes.values().next())?;
        let what = decree.command;
        let who: NodeSet = votes.keys().copied().collect();
        let same = votes.iter().filter(|(_, said)| **said == decree);
        let yes = same.map(|(node, _)| *node).collect();
        Some(Count {
            question: (word, slot, decree),
            what: match tally.ready {
                None => say!("broadcast.counts.echoes", what = what),
                Some(_) => say!("broadcast.counts.readies", what = what),
            },
            phase,
            age: 0,
            request: decree.request,
            yes,
            no: who.difference(yes),
            members: NodeSet::all(self.size()),
            need: self.quorum(),
            heavy: None,
        })
    }
}
