//! Parameters, metadata and view model of Zab.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key};
use quorate_core::{key, say};

use super::{Broken, Durable, Message, Reads, Role, Timer, Volatile, What, Zab, Zxid};
use crate::any::AnyProtocol;
use crate::common::intersection::Overlap;
use crate::common::log::copied_by;
use crate::common::quorum::majority;
use crate::inspect::{
    AGREEMENT, ANSWERED, COMMITS, CONVERGES, Count, Face, LINEARIZABLE, Label, ONE_LEADER,
    SURVIVAL, ShownLog, Teach, number, who,
};
use crate::param_reader::{Form, SESSIONS};
use crate::params::BadParam;
use crate::view_model::{Phase, Spec, Tone};
use crate::{PropertyId, Slot, param, phase, rule, spec, words};

/// Builds the protocol from a scenario's parameters.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let nodes = form.nodes(param!(zab, nodes), 2..=15, 3)?;
    let observers = form.nodes(param!(zab, observers), 0..=nodes - 2, 0)?;
    let words = words!(zab, reads: local = Reads::Local, sync = Reads::Sync, log = Reads::Log);
    let reads = form.choice(param!(zab, reads), words)?;
    let sessions = form.switch(SESSIONS, true)?;
    let breaks: &[PropertyId] = match reads {
        Reads::Log if sessions => &[
            PropertyId::Agreement,
            PropertyId::Survival,
            PropertyId::Linearizable,
        ],
        _ => &[PropertyId::Agreement, PropertyId::Survival],
    };
    let broken = Broken {
        skip_sync: form.broken(rule!(zab, skip_sync), breaks, true),
        ignore_zxid: form.broken(rule!(zab, ignore_zxid), breaks, true),
    };
    let config = Zab {
        nodes,
        observers,
        reads,
        sessions,
        broken,
    };
    Ok(config.into())
}

const PHASES: [Phase; 6] = [
    phase!(zab, elect),
    phase!(zab, discover),
    phase!(zab, sync),
    Phase::REQUEST,
    phase!(zab, broadcast),
    Phase::ANSWER,
];
const ELECT: usize = 0;
const DISCOVER: usize = 1;
const SYNC: usize = 2;
const REQUEST: usize = 3;
const BROADCAST: usize = 4;

/// The replies being counted.
#[derive(Clone, Copy, Debug)]
pub enum Question {
    /// Offers to follow this server.
    Followers,
    /// Acknowledgments of this server's new epoch.
    Epoch,
    /// Acknowledgments of this slot.
    Copies(Slot),
}

impl Teach for Zab {
    type Question = Question;

    fn spec(&self) -> Spec {
        let voters = self.voters().len();
        let quorum = majority(voters);
        Spec {
            simplified: &[
                key!("zab.simplified.election"),
                key!("zab.simplified.counter"),
                key!("zab.simplified.history"),
                key!("zab.simplified.sessions"),
                key!("zab.simplified.observers"),
                key!("settings.honest"),
            ],
            phases: PHASES.to_vec(),
            promises: vec![
                ONE_LEADER,
                AGREEMENT,
                SURVIVAL,
                LINEARIZABLE.made(self.reads == Reads::Log && self.sessions),
                CONVERGES,
                ANSWERED,
                COMMITS,
            ],
            swaps: true,
            appends: true,
            overlaps: vec![Overlap::of_leader(quorum, quorum, voters)],
            ..spec!(zab)
        }
    }

    fn node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> Face<Question> {
        let voters = self.voters();
        let count = |question, what, phase, yes: NodeSet| Count {
            question,
            what,
            phase,
            age: durable.epoch.into(),
            request: None,
            yes: yes.intersection(voters),
            no: NodeSet::EMPTY,
            members: voters,
            need: majority(voters.len()),
            heavy: None,
        };
        let (role, tone, counts) = match &volatile.role {
            Role::Looking { best, joined, .. } => {
                let what = say!("zab.counts.followers", who = me);
                let hopes = voters.contains(me) && best.1 == me;
                let counts = hopes.then(|| count(Question::Followers, what, ELECT, *joined));
                (say!("zab.role.looking"), Tone::Wait, counts)
            }
            Role::Chosen { accepted } => {
                let what = say!("zab.counts.epoch", epoch = durable.epoch);
                let counts = count(Question::Epoch, what, DISCOVER, *accepted);
                (say!("zab.role.chosen"), Tone::Wait, Some(counts))
            }
            Role::Leader { acks, .. } => {
                let slot = volatile.commit;
                let counts = durable.log.get(slot).map(|entry| {
                    let yes = copied_by(me, slot, acks.iter().copied());
                    let command = entry.decree.command;
                    if entry.term < durable.epoch || command == Command::Nothing {
                        let what = say!("zab.counts.history", who = me);
                        return count(Question::Copies(slot), what, SYNC, yes);
                    }
                    let what = say!("log.counts.copies", what = command, slot = slot + 1);
                    let copies = count(Question::Copies(slot), what, BROADCAST, yes);
                    Count {
                        request: entry.decree.request,
                        ..copies
                    }
                });
                (say!("raft.role.leader"), Tone::Accent, counts)
            }
            Role::Follower(_) if voters.contains(me) => {
                (say!("raft.role.follower"), Tone::Plain, None)
            }
            Role::Follower(_) => (say!("zab.role.observer"), Tone::Plain, None),
        };
        let store = &volatile.store;
        let stored = (0..Key::COUNT).map(Key).find_map(|key| {
            let value = store.value(key)?;
            Some(Command::Write { key, value })
        });
        let caption = match stored {
            _ if voters.contains(me) => None,
            Some(command) => Some(say!("zab.caption.observer", what = command)),
            None => Some(say!("zab.role.observer")),
        };
        let mut fields = vec![number(say!("zab.field.epoch"), durable.epoch)];
        if let Role::Follower(leader) = volatile.role {
            fields.push(who(say!("field.primary"), leader));
        }
        Face {
            role,
            tone,
            caption,
            counts: counts.into_iter().collect(),
            fields,
        }
    }

    fn kept_by(&self, _: &Durable) -> Option<(NodeSet, u8)> {
        let voters = self.voters();
        Some((voters, majority(voters.len())))
    }

    fn term(&self, durable: &Durable) -> Option<u64> {
        Some(durable.epoch.into())
    }

    fn log(&self, durable: &Durable, volatile: &Volatile) -> Option<ShownLog> {
        let epoch = |epoch| say!("log.epoch", epoch = epoch);
        Some(durable.log.shown(volatile.commit, epoch))
    }

    fn message(&self, Message { epoch, what }: &Message) -> Label {
        let text = match what {
            What::Looking(has) => say!("zab.message.looking", zxid = zxid(*has)),
            What::Join => say!("zab.message.join", epoch = *epoch),
            What::NewEpoch => say!("zab.message.new_epoch", epoch = *epoch),
            What::Accepted(has) => say!("zab.message.accepted", zxid = zxid(*has)),
            What::NewLeader(log) => say!("zab.message.history", end = log.end()),
            What::Propose(_, entry) => say!("message.propose", what = entry.decree.command),
            What::AckLeader(end) | What::Ack(end) => say!("zab.message.ack", end = *end),
            What::Commit(to) => say!("zab.message.commit", end = *to),
            What::Ping(..) => say!("zab.message.ping", epoch = *epoch),
            What::Forward(_, command) => say!("message.request", what = *command),
            What::Sync(..) => say!("zab.message.sync"),
            What::Synced(.., to) => say!("zab.message.synced", end = *to),
        };
        let (tone, phase) = match what {
            What::Looking(_) => (Tone::Wait, Some(ELECT)),
            What::Join => (Tone::Yes, Some(ELECT)),
            What::NewEpoch => (Tone::Wait, Some(DISCOVER)),
            What::Accepted(_) => (Tone::Yes, Some(DISCOVER)),
            What::NewLeader(_) => (Tone::Accent, Some(SYNC)),
            What::AckLeader(_) => (Tone::Yes, Some(SYNC)),
            What::Propose(..) | What::Commit(_) => (Tone::Accent, Some(BROADCAST)),
            What::Ack(_) => (Tone::Yes, Some(BROADCAST)),
            What::Ping(..) => (Tone::Plain, None),
            What::Forward(..) | What::Sync(..) | What::Synced(..) => (Tone::Client, Some(REQUEST)),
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
        let yes = match (&message.what, question) {
            (What::Join, Question::Followers) | (What::Accepted(_), Question::Epoch) => true,
            (What::AckLeader(end) | What::Ack(end), Question::Copies(slot)) => end > slot,
            _ => false,
        };
        yes.then_some(true)
    }

    fn timer(&self, timer: Timer) -> Say {
        match timer {
            Timer::Silence => say!("zab.timer.silence"),
            Timer::Ping => say!("timer.heartbeat"),
        }
    }
}

fn zxid((epoch, end): Zxid) -> Say {
    say!("zab.zxid", epoch = epoch, end = end)
}
