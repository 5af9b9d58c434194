//! Parameters, metadata and view model of primary-backup replication.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::{key, say};

use super::{Broken, Durable, Entry, Message, Primary, Reads, Role, Timer, Volatile, Voters, What};
use crate::any::AnyProtocol;
use crate::common::intersection::Overlap;
use crate::common::log::{copied_by, sent};
use crate::common::quorum::majority;
use crate::inspect::{
    AGREEMENT, COMMITS, Count, Face, Label, ONE_LEADER, SURVIVAL, ShownLog, Teach, number, who,
};
use crate::param_reader::{Form, SESSIONS};
use crate::params::BadParam;
use crate::view_model::{Phase, Spec, Tone};
use crate::{PropertyId, Slot, param, phase, rule, spec, words};

/// Builds the protocol from a scenario's parameters.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let nodes = form.nodes(param!(primary, nodes), 2..=15, 3)?;
    let words = words!(primary, voters: nodes = Voters::Nodes, watchers = Voters::Watchers, nobody = Voters::Nobody);
    let voters = form.choice(param!(primary, voters), words)?;
    let waits_for = form.nodes(param!(primary, waits_for), 0..=nodes - 1, 0)?;
    let gives_up = form.millis(param!(primary, gives_up_ms), 0..=60_000, 0)?;
    if waits_for == 0 {
        form.hide_last();
    }
    let min = form.nodes(param!(primary, min), 0..=nodes - 1, 0)?;
    let check_quorum = form.switch(param!(primary, check_quorum), false)?;
    if voters == Voters::Nobody {
        form.hide_last();
    }
    let words = words!(primary, reads: done = Reads::Done, local = Reads::Local);
    let reads = form.choice(param!(primary, reads), words)?;
    if waits_for == 0 {
        form.hide_last();
    }
    let persistence = form.switch(param!(primary, persistence), true)?;
    let sessions = form.switch(SESSIONS, true)?;
    let mut config = Primary {
        nodes,
        voters,
        waits_for,
        gives_up: (waits_for > 0 && gives_up.0 > 0).then_some(gives_up),
        min,
        check_quorum: check_quorum && voters != Voters::Nobody,
        reads,
        persistence,
        sessions,
        broken: Broken::default(),
    };
    let (votes, keeps) = (voters != Voters::Nobody, config.keeps_all());
    let breaks: &[PropertyId] = match keeps {
        true => &[
            PropertyId::OneLeader,
            PropertyId::Agreement,
            PropertyId::Survival,
        ],
        false => &[PropertyId::OneLeader],
    };
    config.broken = Broken {
        vote_twice: form.broken(rule!(primary, vote_twice), breaks, votes),
        vote_for_anyone: form.broken(
            rule!(primary, vote_for_anyone),
            &[PropertyId::Agreement, PropertyId::Survival],
            voters == Voters::Nodes && keeps,
        ),
    };
    Ok(config.into())
}

const ELECT: usize = 0;

impl Primary {
    /// Returns the position of replication in the phase chart: before the response if it is
    /// synchronous, otherwise after it.
    fn copy(&self) -> usize {
        if self.waits_for > 0 { 2 } else { 3 }
    }
}

/// The replies being counted.
#[derive(Clone, Copy, Debug)]
pub enum Question {
    Votes {
        trial: bool,
    },
    /// Acknowledgments of this slot.
    Copies(Slot),
}

impl Teach for Primary {
    type Question = Question;

    fn spec(&self) -> Spec {
        let mut phases = vec![phase!(primary, elect), Phase::REQUEST, Phase::ANSWER];
        phases.insert(self.copy(), phase!(primary, copy));
        let (keeps, copies) = (self.keeps_all(), self.waits_for + 1);
        Spec {
            simplified: &[
                key!("primary.simplified.times"),
                key!("primary.simplified.candidate"),
                key!("primary.simplified.reads"),
                key!("primary.simplified.disk"),
                key!("settings.honest"),
            ],
            phases,
            promises: vec![
                ONE_LEADER,
                AGREEMENT.made(keeps),
                SURVIVAL.made(keeps),
                COMMITS,
            ],
            appends: true,
            overlaps: match self.voters {
                Voters::Nodes => vec![Overlap::of_leader(majority(self.nodes), copies, self.nodes)],
                // Sentinels store no data, so election and write quorums never intersect.
                Voters::Watchers | Voters::Nobody => Vec::new(),
            },
            keeps: copies,
            leader: key!("primary.role.primary"),
            ..spec!(primary)
        }
    }

    fn node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> Face<Question> {
        let (role, tone, caption, count) = match &volatile.role {
            Role::Primary {
                alone, replicas, ..
            } => {
                let ends = replicas.iter().map(|replica| replica.end);
                let caption = alone.then(|| say!("primary.caption.alone"));
                let count = self.copies(me, durable, volatile, ends);
                (say!("primary.role.primary"), Tone::Accent, caption, count)
            }
            Role::Candidate { trial, yes } => {
                let role = match trial {
                    true => say!("raft.role.trial"),
                    false => say!("role.candidate"),
                };
                let count = self.votes(me, durable.term, *trial, *yes);
                (role, Tone::Wait, None, Some(count))
            }
            Role::Replica => {
                let caption = durable.blank.then(|| say!("primary.caption.blank"));
                (say!("primary.role.replica"), Tone::Plain, caption, None)
            }
            Role::Watcher => {
                let caption = match (volatile.silent, durable.primary) {
                    (false, Some(primary)) => say!("primary.caption.hears", who = primary),
                    _ => say!("primary.caption.silent"),
                };
                (
                    say!("primary.role.watcher"),
                    Tone::Plain,
                    Some(caption),
                    None,
                )
            }
        };
        let mut fields = vec![number(say!("field.term"), durable.term)];
        fields.extend(durable.primary.map(|node| who(say!("field.primary"), node)));
        let counts = count.into_iter().collect();
        Face {
            role,
            tone,
            caption,
            counts,
            fields,
        }
    }

    fn term(&self, durable: &Durable) -> Option<u64> {
        Some(durable.term.into())
    }

    fn log(&self, durable: &Durable, volatile: &Volatile) -> Option<ShownLog> {
        (volatile.role != Role::Watcher).then(|| {
            durable
                .log
                .shown(volatile.commit, |term| say!("log.term", term = term))
        })
    }

    fn message(&self, Message { term, what }: &Message) -> Label {
        let copy = Some(self.copy());
        let (text, tone, phase) = match what {
            What::Lead => (say!("message.i_lead", term = *term), Tone::Plain, None),
            What::Here => (say!("message.heartbeat"), Tone::Plain, None),
            What::Fetch((_, end), _) => (say!("primary.message.have", end = *end), Tone::Yes, copy),
            What::Entries(_, entries, _) => match sent(entries, entry) {
                Some(text) => (text, Tone::Accent, copy),
                None => (say!("insync.message.nothing"), Tone::Plain, None),
            },
            What::Instead(..) => (say!("primary.message.instead"), Tone::No, copy),
            What::AskVote { trial, .. } => {
                let (text, phase) = match trial {
                    true => (say!("raft.message.would_you", term = *term + 1), None),
                    false => (say!("message.elect", term = *term), Some(ELECT)),
                };
                (text, Tone::Wait, phase)
            }
            What::Vote { yes: false, .. } => (say!("message.refuse"), Tone::No, Some(ELECT)),
            What::Vote { trial, .. } => {
                let text = match trial {
                    true => say!("raft.message.i_would"),
                    false => say!("message.support"),
                };
                (text, Tone::Yes, Some(ELECT))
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

    fn answer(&self, message: &Message, question: &Question) -> Option<bool> {
        match (&message.what, *question) {
            (What::Vote { yes, trial }, Question::Votes { trial: asked }) => {
                (*trial == asked).then_some(*yes)
            }
            (What::Fetch((_, end), _), Question::Copies(slot)) => (*end > slot).then_some(true),
            _ => None,
        }
    }

    fn timer(&self, timer: Timer) -> Say {
        match timer {
            Timer::Silence => say!("primary.timer.silence"),
            Timer::Heartbeat => say!("timer.heartbeat"),
            Timer::GiveUp => say!("primary.timer.give_up"),
            Timer::Lost(node) => say!("primary.timer.lost", who = node),
        }
    }
}

impl Primary {
    /// Counts the nodes that have the first uncommitted entry.
    fn copies(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
        ends: impl Iterator<Item = Slot>,
    ) -> Option<Count<Question>> {
        let slot = volatile.commit;
        let decree = durable.log.get(slot)?.decree;
        Some(Count {
            question: Question::Copies(slot),
            what: say!("log.counts.copies", what = decree.command, slot = slot + 1),
            phase: self.copy(),
            age: durable.term.into(),
            request: decree.request,
            yes: copied_by(me, slot, ends),
            no: NodeSet::EMPTY,
            members: NodeSet::all(self.nodes),
            need: self.waits_for + 1,
            heavy: None,
        })
    }

    fn votes(&self, me: NodeId, term: u32, trial: bool, yes: NodeSet) -> Count<Question> {
        let members = self.voters();
        Count {
            question: Question::Votes { trial },
            what: say!("raft.counts.votes", who = me, term = term),
            phase: ELECT,
            age: term.into(),
            request: None,
            yes: yes.intersection(members),
            no: NodeSet::EMPTY,
            members,
            need: majority(members.len()),
            heavy: None,
        }
    }
}

fn entry(entry: &Entry) -> Say {
    say!("plain.command", what = entry.decree.command)
}
