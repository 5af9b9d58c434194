//! Parameters, metadata and view model of the work queue.

use quorate_core::ids::NodeId;
use quorate_core::localized::Say;
use quorate_core::{key, say};

use super::{Durable, Message, Queue, Timer, Volatile};
use crate::any::AnyProtocol;
use crate::inspect::{COMMITS, Face, Label, ONCE, Teach, number};
use crate::param_reader::{Form, SESSIONS};
use crate::params::BadParam;
use crate::view_model::{Phase, Spec, Tone};
use crate::{PropertyId, param, phase, rule, spec};

/// Builds the protocol from a scenario's parameters.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let nodes = form.nodes(param!(queue, nodes), 1..=9, 3)?;
    let wait = form.millis(param!(queue, wait_ms), 500..=60_000, 1_500)?;
    let sessions = form.switch(SESSIONS, true)?;
    let forgetful = form.broken(rule!(queue, forgetful), &[PropertyId::Once], true);
    let config = Queue {
        nodes,
        wait,
        sessions,
        forgetful,
    };
    Ok(config.into())
}

const PHASES: [Phase; 4] = [
    Phase::REQUEST,
    Phase::ANSWER,
    phase!(queue, work),
    phase!(queue, confirm),
];
const WORK: usize = 2;
const CONFIRM: usize = 3;

impl Teach for Queue {
    /// This protocol has no votes to count.
    type Question = ();

    fn spec(&self) -> Spec {
        Spec {
            simplified: &[
                key!("queue.simplified.services"),
                key!("queue.simplified.one"),
            ],
            phases: PHASES.to_vec(),
            promises: vec![ONCE, COMMITS],
            reads: false,
            led: false,
            ..spec!(queue)
        }
    }

    fn node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> Face<()> {
        let (role, tone, caption, fields) = if me == self.queue() {
            let count = durable.open.len() as u32;
            let caption = match volatile.with {
                Some(who) if count > 0 => say!("queue.caption.with", count = count, who = who),
                _ => say!("queue.caption.empty"),
            };
            let fields = vec![number(say!("queue.field.done"), durable.first)];
            (say!("queue.role.queue"), Tone::Plain, Some(caption), fields)
        } else if me == self.store() {
            let fields = vec![number(say!("queue.field.stored"), durable.expected)];
            (say!("queue.role.store"), Tone::Plain, None, fields)
        } else {
            let caption = volatile
                .work
                .map(|(_, what)| say!("queue.caption.at", what = what));
            let tone = match caption {
                Some(_) => Tone::Accent,
                None => Tone::Plain,
            };
            (say!("queue.role.consumer"), tone, caption, Vec::new())
        };
        Face {
            role,
            tone,
            caption,
            counts: Vec::new(),
            fields,
        }
    }

    fn message(&self, message: &Message) -> Label {
        let (text, tone, phase) = match message {
            Message::Work(_, what) => {
                (say!("queue.message.work", what = *what), Tone::Accent, WORK)
            }
            Message::Effect(_, what) => (
                say!("queue.message.effect", what = *what),
                Tone::Plain,
                WORK,
            ),
            Message::Stored(_) => (say!("queue.message.stored"), Tone::Yes, CONFIRM),
            Message::Confirm(_) => (say!("queue.message.confirm"), Tone::Yes, CONFIRM),
        };
        Label {
            text,
            tone,
            phase: Some(phase),
            fields: Vec::new(),
        }
    }

    fn answer(&self, _: &Message, (): &()) -> Option<bool> {
        None
    }

    fn timer(&self, timer: Timer) -> Say {
        match timer {
            Timer::Late => say!("queue.timer.late"),
            Timer::Ready => say!("queue.timer.ready"),
            Timer::Again => say!("queue.timer.again"),
        }
    }
}
