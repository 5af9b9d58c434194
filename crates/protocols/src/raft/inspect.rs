//! Introspection of Raft for the UI.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Order};
use quorate_core::{key, say};

use super::config::{Reads, Timers};
use super::log::Entry;
use super::membership::Members;
use super::{Ballot, Durable, Leader, Message, Raft, Role, Timer, Volatile, Why};
use crate::common::intersection::Overlap;
use crate::common::log::{copied_by, sent};
use crate::common::quorum::majority;
use crate::inspect::{
    AGREEMENT, ANSWERED, COMMITS, CONVERGES, Count, Face, LINEARIZABLE, Label, ONE_LEADER,
    SURVIVAL, ShownLog, Teach, answer_within, number, who,
};
use crate::view_model::{Field, Phase, Spec, Tone};
use crate::{Slot, phase, spec};

const PHASES: [Phase; 4] = [
    phase!(raft, elect),
    Phase::REQUEST,
    phase!(raft, replicate),
    Phase::ANSWER,
];
const ELECT: usize = 0;
const REPLICATE: usize = 2;

/// The subject of a vote: an election or the replication of a slot.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Question {
    Votes { term: u32, trial: bool },
    Copies(Slot),
}

impl Teach for Raft {
    type Question = Question;

    fn spec(&self) -> Spec {
        let config = &self.0;
        let quorum = majority(config.voters);
        let mut promises = vec![ONE_LEADER, AGREEMENT, SURVIVAL];
        // Stale reads and duplicated requests violate linearizability. Identical election timeouts
        // can prevent progress.
        if config.reads != Reads::Stale && config.sessions {
            promises.push(LINEARIZABLE);
        }
        if config.timers != Timers::Aligned {
            promises.extend([CONVERGES, ANSWERED]);
        }
        promises.push(COMMITS);
        Spec {
            simplified: &[
                key!("raft.simplified.snapshot"),
                key!("raft.simplified.batches"),
                key!("raft.simplified.first_members"),
                key!("raft.simplified.removed"),
                key!("raft.simplified.orders"),
                key!("settings.honest"),
            ],
            phases: PHASES.to_vec(),
            promises,
            swaps: true,
            appends: true,
            overlaps: vec![Overlap::of_leader(quorum, quorum, config.voters)],
            answer_within: answer_within(config.patience),
            ..spec!(raft)
        }
    }

    fn node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> Face<Question> {
        let (term, members) = (durable.term, durable.log.members());
        let votes = |ballot: &Ballot, trial| {
            let what = say!("raft.counts.votes", who = me, term = term);
            let question = Question::Votes { term, trial };
            vec![count(
                question,
                what,
                ELECT,
                term,
                (ballot.yes, ballot.no),
                members,
            )]
        };
        let (role, tone, counts) = match &volatile.role {
            Role::Leader(leader) => {
                let copies = copies(me, durable, volatile, leader);
                (
                    say!("raft.role.leads", term = term),
                    Tone::Accent,
                    copies.into_iter().collect(),
                )
            }
            Role::Candidate(ballot) => (say!("role.candidate"), Tone::Wait, votes(ballot, false)),
            Role::Trial(ballot) => (say!("raft.role.trial"), Tone::Wait, votes(ballot, true)),
            Role::Follower if members.votes(me) => {
                (say!("raft.role.follower"), Tone::Plain, Vec::new())
            }
            Role::Follower if members.learners.contains(me) => {
                (say!("raft.role.learner"), Tone::Plain, Vec::new())
            }
            Role::Follower => (say!("raft.role.outside"), Tone::Plain, Vec::new()),
        };
        let caption = match volatile.role {
            Role::Follower | Role::Leader(_) => None,
            _ => Some(say!("caption.candidate", term = term)),
        };
        Face {
            role,
            tone,
            caption,
            counts,
            fields: fields(durable, volatile),
        }
    }

    fn kept_by(&self, leader: &Durable) -> Option<(NodeSet, u8)> {
        let members = leader.log.members();
        let voters = match members.is_joint() {
            true => members.joining,
            false => members.voters,
        };
        Some((voters, majority(voters.len())))
    }

    fn term(&self, durable: &Durable) -> Option<u64> {
        Some(durable.term.into())
    }

    fn log(&self, durable: &Durable, volatile: &Volatile) -> Option<ShownLog> {
        Some(
            durable
                .log
                .shown(volatile.commit, |term| say!("log.term", term = term)),
        )
    }

    fn message(&self, message: &Message) -> Label {
        let label = |text, tone, phase, fields| Label {
            text,
            tone,
            phase,
            fields,
        };
        let term = |value: u32| number(say!("field.term"), value);
        let ends = |end: Slot| number(say!("raft.field.end"), end);
        match message {
            Message::AskVote {
                term: t,
                end,
                last_term,
                why,
            } => {
                let (text, phase) = match why {
                    Why::Trial => (say!("raft.message.would_you", term = *t), None),
                    Why::Silence => (say!("message.elect", term = *t), Some(ELECT)),
                    Why::HandedOver => (say!("raft.message.handed_over", term = *t), Some(ELECT)),
                };
                let last = number(say!("raft.field.last_term"), *last_term);
                label(text, Tone::Wait, phase, vec![term(*t), ends(*end), last])
            }
            Message::Vote {
                term: t,
                trial,
                granted,
                ..
            } => {
                let (text, tone) = match (granted, trial) {
                    (true, false) => (say!("message.support"), Tone::Yes),
                    (true, true) => (say!("raft.message.i_would"), Tone::Yes),
                    (false, _) => (say!("message.refuse"), Tone::No),
                };
                label(text, tone, Some(ELECT), vec![term(*t)])
            }
            Message::Append {
                term: t,
                prev,
                prev_term,
                entries,
                commit,
                ..
            } => {
                let (text, tone, phase) = match sent(entries, entry) {
                    Some(text) => (text, Tone::Accent, Some(REPLICATE)),
                    None => (say!("message.i_lead", term = *t), Tone::Plain, None),
                };
                let mut fields = vec![
                    term(*t),
                    number(say!("raft.field.prev"), *prev),
                    number(say!("raft.field.prev_term"), *prev_term),
                    number(say!("raft.field.commit"), *commit),
                ];
                fields.extend((*prev..).zip(entries).take(4).map(entry_field));
                label(text, tone, phase, fields)
            }
            Message::Appended {
                term: t, matched, ..
            } => {
                let text = say!("raft.message.appended", end = *matched);
                label(
                    text,
                    Tone::Yes,
                    Some(REPLICATE),
                    vec![term(*t), ends(*matched)],
                )
            }
            Message::Rejected {
                term: t,
                prev,
                hint,
                ..
            } => {
                let text = match hint < prev {
                    true => say!("raft.message.differ", slot = *prev),
                    false => say!("message.outdated", term = *t),
                };
                label(text, Tone::No, Some(REPLICATE), vec![term(*t), ends(*hint)])
            }
            Message::Install {
                term: t, snapshot, ..
            } => {
                let text = say!("log.message.install", end = snapshot.end);
                label(
                    text,
                    Tone::Accent,
                    Some(REPLICATE),
                    vec![term(*t), ends(snapshot.end)],
                )
            }
            Message::TimeoutNow { term: t } => label(
                say!("raft.message.take_over"),
                Tone::Wait,
                Some(ELECT),
                vec![term(*t)],
            ),
        }
    }

    fn answer(&self, message: &Message, question: &Question) -> Option<bool> {
        match (message, *question) {
            (
                Message::Vote {
                    of, trial, granted, ..
                },
                Question::Votes { term, trial: asked },
            ) => (*of == term && *trial == asked).then_some(*granted),
            (Message::Appended { matched, .. }, Question::Copies(slot)) => {
                (*matched > slot).then_some(true)
            }
            _ => None,
        }
    }

    fn timer(&self, timer: Timer) -> Say {
        match timer {
            Timer::Election => say!("raft.timer.election"),
            Timer::Heartbeat => say!("timer.heartbeat"),
            Timer::Quorum => say!("raft.timer.quorum"),
            Timer::Loyalty => say!("raft.timer.loyalty"),
            Timer::HandOver => say!("raft.timer.hand_over"),
        }
    }

    fn election(&self, timer: Timer) -> Option<Micros> {
        (timer == Timer::Election).then(|| self.0.longest_election())
    }

    /// Offers leadership transfers and membership changes on the leader.
    fn orders(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
        up: NodeSet,
    ) -> Vec<Order> {
        /// The maximum number of commands of each kind to offer.
        const ORDERS_MAX: usize = 8;
        if !matches!(volatile.role, Role::Leader(_)) {
            return Vec::new();
        }
        let members = durable.log.members();
        let voters = members.all_voters();
        let outside = NodeSet::all(self.0.nodes).difference(members.everyone());
        let mut orders = Vec::new();
        let mut offer = |nodes: NodeSet, order: fn(NodeId) -> Order| {
            orders.extend(nodes.iter().take(ORDERS_MAX).map(order));
        };
        offer(voters.without(me), Order::HandOver);
        offer(outside.union(members.learners), Order::AddVoter);
        offer(outside, Order::AddLearner);
        if voters.len() > 1 {
            offer(voters, Order::Remove);
        }
        offer(members.learners, Order::Remove);
        if !up.is_empty() && up != voters {
            orders.push(Order::Voters(up));
        }
        orders
    }
}

/// Counts the replicas of the leader's first uncommitted entry of its own term, if there is one.
fn copies(
    me: NodeId,
    durable: &Durable,
    volatile: &Volatile,
    leader: &Leader,
) -> Option<Count<Question>> {
    let slot = volatile.commit.max(leader.begins);
    let held = durable.log.get(slot)?;
    let yes = copied_by(me, slot, leader.peers.iter().map(|peer| peer.matched));
    let what = say!("log.counts.copies", what = entry(held), slot = slot + 1);
    let question = Question::Copies(slot);
    let answers = (yes, NodeSet::EMPTY);
    let mut count = count(
        question,
        what,
        REPLICATE,
        durable.term,
        answers,
        durable.log.members(),
    );
    count.request = held.decree.request;
    Some(count)
}

/// Builds a vote count. In a joint configuration, it shows the voter set that lacks more votes.
fn count(
    question: Question,
    what: Say,
    phase: usize,
    term: u32,
    (yes, no): (NodeSet, NodeSet),
    members: &Members,
) -> Count<Question> {
    let missing = |set: NodeSet| majority(set.len()).saturating_sub(yes.intersection(set).len());
    let joint = members.is_joint() && missing(members.joining) > missing(members.voters);
    let voters = if joint {
        members.joining
    } else {
        members.voters
    };
    Count {
        question,
        what,
        phase,
        age: term.into(),
        request: None,
        yes: yes.intersection(voters),
        no: no.intersection(voters),
        members: voters,
        need: majority(voters.len()),
        heavy: None,
    }
}

/// Returns the display text of an entry.
fn entry(entry: &Entry) -> Say {
    match (&entry.extra, entry.decree.command) {
        (Some(members), _) => set_of(members),
        (None, Command::Nothing) => say!("raft.entry.blank", term = entry.term),
        (None, command) => say!("plain.command", what = command),
    }
}

fn in_term(term: u32) -> Say {
    say!("log.term", term = term)
}

fn entry_field((slot, held): (Slot, &Entry)) -> Field {
    Field {
        name: say!(
            "field.log.entry",
            slot = slot + 1,
            attempt = in_term(held.term)
        ),
        value: entry(held),
    }
}

/// Returns the display text of a configuration.
fn set_of(members: &Members) -> Say {
    let (voters, learners) = (members.voters, members.learners);
    if members.is_joint() {
        say!("raft.members.joint", old = voters, new = members.joining)
    } else if learners.is_empty() {
        say!("raft.members.voters", voters = voters)
    } else {
        say!(
            "raft.members.learners",
            voters = voters,
            learners = learners
        )
    }
}

/// Returns the inspector rows of a node.
fn fields(durable: &Durable, volatile: &Volatile) -> Vec<Field> {
    let log = &durable.log;
    let mut fields = vec![number(say!("field.term"), durable.term)];
    fields.extend(
        durable
            .voted_for
            .map(|node| who(say!("raft.field.voted_for"), node)),
    );
    if let Role::Leader(leader) = &volatile.role {
        fields.extend(
            leader
                .hands_to
                .map(|node| who(say!("raft.field.hands_to"), node)),
        );
        fields.extend(leader.goal.as_deref().map(|goal| Field {
            name: say!("raft.field.goal"),
            value: set_of(goal),
        }));
        if !leader.reads.is_empty() {
            fields.push(number(say!("raft.field.reads"), leader.reads.len() as u32));
        }
    } else {
        fields.extend(volatile.leader.map(|node| who(say!("field.primary"), node)));
    }
    if volatile.loyal {
        fields.push(Field {
            name: say!("raft.field.loyal"),
            value: say!("raft.yes"),
        });
    }
    fields.push(Field {
        name: say!("raft.field.members"),
        value: set_of(log.members()),
    });
    fields
}
