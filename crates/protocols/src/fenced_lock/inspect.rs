//! Parameters, metadata and view model of the fenced lock.

use quorate_core::ids::NodeId;
use quorate_core::localized::Say;
use quorate_core::op::{RequestId, Response};
use quorate_core::{key, say};

use super::{Durable, Lock, Message, Timer, Volatile};
use crate::any::AnyProtocol;
use crate::inspect::{COMMITS, FENCED, Face, Label, Teach, number};
use crate::param_reader::Form;
use crate::params::BadParam;
use crate::view_model::{Phase, Spec, Tone};
use crate::{PropertyId, param, phase, rule, spec};

/// Builds the protocol from a scenario's parameters.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let nodes = form.nodes(param!(lock, nodes), 1..=9, 3)?;
    let lease = form.millis(param!(lock, lease_ms), 500..=60_000, 2_000)?;
    let no_fencing = form.broken(rule!(lock, no_fencing), &[PropertyId::Fenced], true);
    let config = Lock {
        nodes,
        lease,
        no_fencing,
    };
    Ok(config.into())
}

const PHASES: [Phase; 4] = [
    Phase::REQUEST,
    phase!(lock, lock),
    phase!(lock, write),
    Phase::ANSWER,
];
const LOCK: usize = 1;
const WRITE: usize = 2;

impl Teach for Lock {
    /// This protocol has no votes to count.
    type Question = ();

    fn spec(&self) -> Spec {
        Spec {
            simplified: &[
                key!("lock.simplified.services"),
                key!("lock.simplified.reads"),
            ],
            phases: PHASES.to_vec(),
            promises: vec![FENCED, COMMITS],
            reads: false,
            led: false,
            ..spec!(lock)
        }
    }

    fn node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> Face<()> {
        let (role, tone, caption, fields) = if me == self.service() {
            let caption = match durable.holder {
                Some(who) => say!("lock.caption.held", who = who, number = durable.number),
                None => say!("lock.caption.free"),
            };
            let fields = vec![number(say!("lock.field.number"), durable.number)];
            (
                say!("lock.role.service"),
                Tone::Plain,
                Some(caption),
                fields,
            )
        } else if me == self.store() {
            let fields = vec![number(say!("lock.field.seen"), durable.seen)];
            (say!("lock.role.store"), Tone::Plain, None, fields)
        } else {
            match volatile.lock {
                Some(lock) => {
                    let role = say!("lock.role.holds", number = lock);
                    (role, Tone::Accent, None, Vec::new())
                }
                None => (say!("lock.role.program"), Tone::Plain, None, Vec::new()),
            }
        };
        Face {
            role,
            tone,
            caption,
            counts: Vec::new(),
            fields,
        }
    }

    fn works_on(&self, volatile: &Volatile, request: RequestId) -> bool {
        volatile.jobs.iter().any(|(job, _)| *job == request)
    }

    fn message(&self, message: &Message) -> Label {
        let (text, tone, phase) = match message {
            Message::Ask => (say!("lock.message.ask"), Tone::Wait, LOCK),
            Message::Granted(number) => {
                let text = say!("lock.message.granted", number = *number);
                (text, Tone::Accent, LOCK)
            }
            Message::Release(number) => {
                let text = say!("lock.message.release", number = *number);
                (text, Tone::Plain, LOCK)
            }
            Message::Write { lock, command, .. } => {
                let text = say!("lock.message.write", what = *command, number = *lock);
                (text, Tone::Accent, WRITE)
            }
            Message::Settled(_, Response::Failed) => (say!("lock.message.late"), Tone::No, WRITE),
            Message::Settled(..) => (say!("lock.message.written"), Tone::Yes, WRITE),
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
            Timer::Lease => say!("lock.timer.lease"),
            Timer::Ready => say!("lock.timer.ready"),
            Timer::Again => say!("lock.timer.again"),
        }
    }
}
