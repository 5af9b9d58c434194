//! Parameters, metadata and view model of Kafka's ISR replication.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::{key, say};

use super::{Broken, Durable, InSync, Message, Peer, Role, Timer, Volatile};
use crate::any::AnyProtocol;
use crate::common::log::{copied_by, sent};
use crate::inspect::{
    AGREEMENT, COMMITS, Count, Face, Label, ONE_LEADER, SURVIVAL, ShownLog, Teach, number,
};
use crate::param_reader::{Form, SESSIONS};
use crate::params::BadParam;
use crate::view_model::{Field, Phase, Spec, Tone};
use crate::{PropertyId, Slot, param, phase, rule, spec};

const ALL: &[PropertyId] = &[PropertyId::Agreement, PropertyId::Survival];

/// Builds the protocol from a scenario's parameters.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let nodes = form.nodes(param!(insync, nodes), 1..=15, 3)?;
    let min = form.nodes(param!(insync, min), 1..=nodes, 1)?;
    let lag = form.millis(param!(insync, lag_ms), 500..=60_000, 2_000)?;
    let sessions = form.switch(SESSIONS, true)?;
    let broken = Broken {
        unclean: form.broken(rule!(insync, unclean), ALL, true),
        cut_at_commit: form.broken(rule!(insync, cut_at_commit), ALL, true),
        rejoin_at_commit: form.broken(rule!(insync, rejoin_at_commit), ALL, true),
    };
    let config = InSync {
        nodes,
        min,
        lag,
        sessions,
        broken,
    };
    Ok(config.into())
}

const PHASES: [Phase; 4] = [
    phase!(insync, list),
    Phase::REQUEST,
    phase!(insync, copy),
    Phase::ANSWER,
];
const LIST: usize = 0;
const COPY: usize = 2;

impl Teach for InSync {
    /// The slot whose replicas are being counted.
    type Question = Slot;

    fn spec(&self) -> Spec {
        Spec {
            simplified: &[
                key!("insync.simplified.controller"),
                key!("insync.simplified.gone"),
                key!("insync.simplified.eligible"),
                key!("insync.simplified.reads"),
                key!("insync.simplified.disk"),
                key!("settings.honest"),
            ],
            phases: PHASES.to_vec(),
            promises: vec![ONE_LEADER, AGREEMENT, SURVIVAL, COMMITS],
            appends: true,
            ..spec!(insync)
        }
    }

    fn node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> Face<Slot> {
        let plan = durable.plan;
        let mut counts = Vec::new();
        let (role, tone) = match &volatile.role {
            Role::Controller { .. } => (say!("insync.role.controller"), Tone::Plain),
            Role::Leader { peers, .. } => {
                counts.extend(copies(me, durable, volatile, peers));
                (say!("raft.role.leader"), Tone::Accent)
            }
            Role::Follower | Role::Back if plan.list.contains(me) => {
                (say!("insync.role.listed"), Tone::Plain)
            }
            Role::Follower | Role::Back => (say!("insync.role.behind"), Tone::Wait),
        };
        // Use bare node numbers, because the caption must fit next to the node.
        let list: Vec<_> = plan
            .list
            .iter()
            .map(|node| node.label().to_string())
            .collect();
        let caption = match volatile.role {
            Role::Controller { .. } => Some(say!("insync.caption.list", list = list.join(", "))),
            _ => None,
        };
        let fields = vec![
            number(say!("insync.field.epoch"), plan.epoch),
            Field {
                name: say!("insync.field.list"),
                value: say!("plain.nodes", nodes = plan.list),
            },
        ];
        Face {
            role,
            tone,
            caption,
            counts,
            fields,
        }
    }

    fn kept_by(&self, leader: &Durable) -> Option<(NodeSet, u8)> {
        let list = leader.plan.list;
        Some((list, list.len()))
    }

    fn log(&self, durable: &Durable, volatile: &Volatile) -> Option<ShownLog> {
        (!matches!(volatile.role, Role::Controller { .. })).then(|| {
            durable
                .log
                .shown(volatile.commit, |epoch| say!("log.epoch", epoch = epoch))
        })
    }

    fn message(&self, message: &Message) -> Label {
        let (text, tone, phase) = match message {
            Message::Fetch { from, .. } => (
                say!("insync.message.fetch", end = *from),
                Tone::Yes,
                Some(COPY),
            ),
            Message::Records { entries, .. } => {
                match sent(entries, |one| {
                    say!("plain.command", what = one.decree.command)
                }) {
                    Some(text) => (text, Tone::Accent, Some(COPY)),
                    None => (say!("insync.message.nothing"), Tone::Plain, None),
                }
            }
            Message::Differs { at, .. } => (
                say!("insync.message.differs", end = *at),
                Tone::No,
                Some(COPY),
            ),
            Message::Install { snapshot, .. } => {
                let text = say!("log.message.install", end = snapshot.end);
                (text, Tone::Accent, Some(COPY))
            }
            Message::Alive { .. } => (say!("insync.message.alive"), Tone::Plain, None),
            Message::Change { list, .. } => (
                say!("insync.message.change", list = *list),
                Tone::Wait,
                Some(LIST),
            ),
            Message::Follow(plan) => {
                let text = match plan.leader {
                    Some(who) => say!("insync.message.follow", who = who, list = plan.list),
                    None => say!("insync.message.nobody", list = plan.list),
                };
                (text, Tone::Accent, Some(LIST))
            }
        };
        let fields = Vec::new();
        Label {
            text,
            tone,
            phase,
            fields,
        }
    }

    fn answer(&self, message: &Message, slot: &Slot) -> Option<bool> {
        matches!(message, Message::Fetch { from, .. } if from > slot).then_some(true)
    }

    fn timer(&self, timer: Timer) -> Say {
        match timer {
            Timer::Alive => say!("insync.timer.alive"),
            Timer::Fetch => say!("insync.timer.fetch"),
            Timer::Poll => say!("insync.timer.poll"),
            Timer::Late(node) => say!("insync.timer.late", who = node),
            Timer::Gone(node) => say!("insync.timer.gone", who = node),
        }
    }
}

/// Counts the ISR members that have the first uncommitted record.
fn copies(
    me: NodeId,
    durable: &Durable,
    volatile: &Volatile,
    peers: &[Peer],
) -> Option<Count<Slot>> {
    let slot = volatile.commit;
    let decree = durable.log.get(slot)?.decree;
    let ends = peers.iter().map(|peer| peer.end.unwrap_or_default());
    let yes = copied_by(me, slot, ends);
    let list = durable.plan.list;
    Some(Count {
        question: slot,
        what: say!("log.counts.copies", what = decree.command, slot = slot + 1),
        phase: COPY,
        age: durable.plan.epoch.into(),
        request: decree.request,
        yes: yes.intersection(list),
        no: NodeSet::EMPTY,
        members: list,
        need: list.len(),
        heavy: None,
    })
}
