//! Parameters, metadata and view model of PBFT.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::Decree;
use quorate_core::{key, say};

use super::{Broken, Durable, Message, Pbft, Timer, Volatile, who_said};
use crate::any::AnyProtocol;
use crate::common::intersection::Overlap;
use crate::inspect::{
    AGREEMENT, ANSWERED, COMMITS, Count, Face, LINEARIZABLE, Label, SURVIVAL, ShownLog, Teach,
    number,
};
use crate::param_reader::Form;
use crate::params::BadParam;
use crate::view_model::{Phase, Spec, Tone};
use crate::{PropertyId, Protocol, Slot, param, phase, rule, spec};

/// Builds the protocol from a scenario's parameters.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let f = form.nodes(param!(pbft, f), 1..=3, 1)?;
    let kept = form.nodes(param!(pbft, kept), 1..=64, 64)?;
    let broken = Broken {
        too_few: form.broken(
            rule!(pbft, too_few),
            &[PropertyId::Agreement, PropertyId::Linearizable],
            true,
        ),
        skip_commit: form.broken(
            rule!(pbft, skip_commit),
            &[
                PropertyId::Agreement,
                PropertyId::Survival,
                PropertyId::Linearizable,
            ],
            true,
        ),
        no_proof: form.broken(
            rule!(pbft, no_proof),
            &[PropertyId::Agreement, PropertyId::Linearizable],
            true,
        ),
        first_answer: form.broken(rule!(pbft, first_answer), &[PropertyId::Linearizable], true),
    };
    let hasty = false;
    let pbft = Pbft {
        f,
        kept,
        broken,
        hasty,
    };
    Ok(pbft.into())
}

const PHASES: [Phase; 6] = [
    phase!(pbft, view),
    Phase::REQUEST,
    phase!(pbft, propose),
    phase!(pbft, prepare),
    phase!(pbft, commit),
    Phase::ANSWER,
];
const VIEW: usize = 0;
const PROPOSE: usize = 2;
const PREPARE: usize = 3;
const COMMIT: usize = 4;

/// Identifies the votes being counted: prepares or commits for a slot, or view-change messages.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Question {
    phase: usize,
    view: u32,
    /// The slot and value, or `None` for a view change.
    about: Option<(Slot, Decree)>,
}

impl Teach for Pbft {
    type Question = Question;

    fn spec(&self) -> Spec {
        Spec {
            simplified: &[
                key!("pbft.simplified.signatures"),
                key!("pbft.simplified.checkpoints"),
                key!("pbft.simplified.liars"),
            ],
            phases: PHASES.to_vec(),
            promises: vec![AGREEMENT, SURVIVAL, LINEARIZABLE, ANSWERED, COMMITS],
            swaps: true,
            appends: true,
            answer_within: Micros::from_millis(60_000),
            overlaps: vec![Overlap {
                liars: self.f,
                ..Overlap::of_votes(self.quorum(), self.size())
            }],
            keeps: self.quorum(),
            leader: key!("pbft.role.primary"),
            ..spec!(pbft)
        }
    }

    fn node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> Face<Question> {
        let view = durable.view;
        let (role, tone) = match durable.changing {
            true => (say!("pbft.role.changing", view = view), Tone::Wait),
            false if self.primary(view) == me => (say!("pbft.role.primary"), Tone::Accent),
            false => (say!("role.backup"), Tone::Plain),
        };
        Face {
            role,
            tone,
            caption: None,
            counts: self.count(durable, volatile).into_iter().collect(),
            fields: vec![number(say!("pbft.field.view"), view)],
        }
    }

    fn log(&self, durable: &Durable, _: &Volatile) -> Option<ShownLog> {
        let log = &durable.log;
        Some(log.shown(|view| view, |view| say!("log.view", view = view)))
    }

    fn message(&self, message: &Message) -> Label {
        let (text, tone, phase) = match message {
            Message::Request { command, .. } => (
                say!("message.request", what = *command),
                Tone::Client,
                Some(1),
            ),
            Message::PrePrepare { decree, .. } => {
                let text = say!("pbft.message.propose", what = decree.command);
                (text, Tone::Accent, Some(PROPOSE))
            }
            Message::Prepare { decree, .. } => {
                let text = say!("pbft.message.prepare", what = decree.command);
                (text, Tone::Wait, Some(PREPARE))
            }
            Message::Commit { decree, .. } => {
                let text = say!("pbft.message.commit", what = decree.command);
                (text, Tone::Yes, Some(COMMIT))
            }
            Message::ViewChange(change) => {
                let text = say!("pbft.message.change", view = change.view);
                (text, Tone::Wait, Some(VIEW))
            }
            Message::NewView { view, .. } => {
                let text = say!("pbft.message.begin", view = *view);
                (text, Tone::Accent, Some(VIEW))
            }
            Message::Status { .. } => (say!("pbft.message.status"), Tone::Plain, None),
            Message::Learn { .. } => (say!("message.decided"), Tone::Plain, None),
        };
        let fields = match message {
            Message::PrePrepare { view, slot, .. }
            | Message::Prepare { view, slot, .. }
            | Message::Commit { view, slot, .. } => vec![
                number(say!("pbft.field.view"), *view),
                number(say!("field.slot"), slot + 1),
            ],
            _ => Vec::new(),
        };
        Label {
            text,
            tone,
            phase,
            fields,
        }
    }

    fn answer(&self, message: &Message, question: &Question) -> Option<bool> {
        let (phase, view, slot, decree) = match *message {
            Message::ViewChange(ref change) => {
                let same = question.phase == VIEW && question.view == change.view;
                return same.then_some(true);
            }
            Message::PrePrepare { view, slot, decree }
            | Message::Prepare { view, slot, decree } => (PREPARE, view, slot, decree),
            Message::Commit { view, slot, decree } => (COMMIT, view, slot, decree),
            _ => return None,
        };
        let (of, this) = question.about?;
        let same = (question.phase, question.view, of) == (phase, view, slot);
        same.then_some(this == decree)
    }

    fn timer(&self, timer: Timer) -> Say {
        match timer {
            Timer::Request => say!("pbft.timer.patience"),
            Timer::Status => say!("pbft.timer.status"),
        }
    }
}

impl Pbft {
    /// Counts the view-change messages during a view change, and otherwise the votes for the first
    /// undecided slot.
    fn count(&self, durable: &Durable, volatile: &Volatile) -> Option<Count<Question>> {
        let view = durable.view;
        let (phase, about, what, yes, no) = if durable.changing {
            let wanted = volatile.changes.iter().filter(|(_, one)| one.view == view);
            let yes = wanted.map(|(node, _)| *node).collect();
            (
                VIEW,
                None,
                say!("pbft.counts.view", view = view),
                yes,
                NodeSet::EMPTY,
            )
        } else {
            let mut open = durable.log.from(durable.log.applied());
            let (slot, entry) = open.find(|(_, entry)| entry.ballot == view && !entry.decided)?;
            let tally = durable.tallies.get(&slot)?;
            let (decree, command) = (entry.decree, entry.decree.command);
            let prepared = tally.proof.is_some_and(|proof| proof.view == view);
            let (phase, votes, what) = match prepared {
                true => (
                    COMMIT,
                    &tally.commits,
                    say!("pbft.counts.commits", what = command),
                ),
                false => (
                    PREPARE,
                    &tally.prepares,
                    say!("pbft.counts.prepares", what = command),
                ),
            };
            let others = votes
                .iter()
                .filter(|(_, said)| said.0 == view && said.1 != decree);
            let no = others.map(|(node, _)| *node).collect();
            (
                phase,
                Some((slot, decree)),
                what,
                who_said(votes, (view, decree)),
                no,
            )
        };
        Some(Count {
            question: Question { phase, view, about },
            what,
            phase,
            age: view.into(),
            request: about.and_then(|(_, decree)| decree.request),
            yes,
            no,
            members: NodeSet::all(self.size()),
            need: self.quorum(),
            heavy: None,
        })
    }
}
