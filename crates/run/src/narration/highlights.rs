//! Extracts the notable events of a run and describes each in a sentence.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, RequestId, Response};
use quorate_core::say;
use quorate_protocols::Note;
use quorate_protocols::inspect::Teach;
use quorate_sim::action::Action;

use super::TOGETHER;
use crate::record::{Marked, MarkedWhat, Operation};
use crate::tree::Run;
use crate::view_model::{Standing, timeline};

/// Only this many markers from the start of the trace are examined.
const MARKS_MAX: usize = 1_000;

/// Requests pending for this long are reported as stalled.
const LONG: Micros = Micros::from_millis(500);

pub(super) struct News {
    pub at: Micros,
    pub what: Told,
}

/// A notable event.
#[derive(PartialEq)]
pub(super) enum Told {
    /// The same event affects one or more nodes.
    To(NodeSet, Fate),
    /// A decision, write or read, of which a run may have many.
    Routine(Say),
    BlockMined(NodeId),
    /// A property was violated; holds the key of its name.
    Violation(TextKey),
    /// An intervention that has no sentence of its own.
    Intervention(Say),
    Other(Say),
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Fate {
    Down,
    Back,
    Paused,
    Resumed,
    Lies,
    CutOff,
    /// The node rolls back this command.
    Undoes(Command),
}

impl Run {
    /// Returns the highlights of the current branch in time order, except for setup at time zero.
    pub(super) fn news(&self) -> Vec<News> {
        let mut so_far = SoFar::default();
        let mut news = Vec::new();
        for mark in self.branch().record.marks.iter().take(MARKS_MAX) {
            let told = self.told(mark, &mut so_far);
            if let Some(what) = told.filter(|_| mark.at > Micros::ZERO) {
                news.push(News { at: mark.at, what });
            }
        }
        for state in self.promises() {
            let broken = state
                .broken_at
                .filter(|_| state.standing == Standing::Broken);
            if let Some(moment) = broken {
                let what = Told::Violation(state.promise.name);
                news.push(News {
                    at: moment.at,
                    what,
                });
            }
        }
        news.extend(self.waits());
        news.sort_by_key(|one| one.at);
        news
    }

    /// Reports requests that have been pending for at least `LONG` when the next fault or repair
    /// occurs.
    fn waits(&self) -> Vec<News> {
        let record = &self.branch().record;
        let deeds = record.marks.iter().take(MARKS_MAX);
        let deeds = deeds.filter_map(|mark| match mark.what {
            MarkedWhat::Acted(Action::Request { .. } | Action::Ring { .. }) => None,
            MarkedWhat::Acted(_) => Some(mark.at),
            _ => None,
        });
        let deeds: Vec<Micros> = deeds.collect();
        let news = record.operations.iter().filter_map(|one| {
            let next = deeds.iter().find(|at| **at > one.asked)?;
            let waits = one.answered.is_none_or(|(at, _)| at >= *next);
            let long = next.minus(one.asked) >= LONG;
            let (who, what) = (one.id.client, one.command);
            (waits && long).then(|| News {
                at: next.minus(TOGETHER).minus(TOGETHER),
                what: Told::Other(say!("story.waits", who = who, what = what)),
            })
        });
        news.collect()
    }

    /// Returns the highlight for a marker, if any. Every node reports each decision, so repeats are
    /// suppressed.
    fn told(&self, mark: &Marked, so_far: &mut SoFar) -> Option<Told> {
        let mut first = |what: Say| {
            let is_new = !so_far.decided.contains(&what);
            so_far.decided.push(what.clone());
            is_new.then_some(Told::Routine(what))
        };
        match mark.what {
            MarkedWhat::Acted(Action::Ring { node, .. })
                if !self.branch().record.work.found.is_empty() =>
            {
                Some(Told::BlockMined(node))
            }
            MarkedWhat::Acted(action) => {
                so_far.leader = None;
                acted(&action)
            }
            MarkedWhat::Noted(who, Note::Leads { term }) => {
                // A returning node may still claim leadership of an old term.
                let is_newest = so_far.term.is_none_or(|newest| term > newest);
                so_far.term = so_far.term.max(Some(term));
                let is_news = is_newest && so_far.leader != Some(who);
                so_far.leader = Some(who);
                is_news.then(|| {
                    let role = self.protocol.spec().leader();
                    Told::Other(say!("story.leads", who = who, role = role))
                })
            }
            // A new leader's no-op only commits earlier entries, and reads are reported when
            // answered.
            MarkedWhat::Noted(_, Note::Decided { decree, .. }) => match decree.command {
                Command::Nothing | Command::Read { .. } => None,
                _ => first(say!(
                    "story.decided",
                    what = self.protocol.labels().decision_label(decree)
                )),
            },
            MarkedWhat::Noted(_, Note::Wrote { command }) => {
                first(say!("story.wrote", what = command))
            }
            MarkedWhat::Noted(who, Note::TakenBack { decree, lost, .. }) if lost => {
                let undoes = Fate::Undoes(decree.command);
                Some(Told::To(NodeSet::EMPTY.with(who), undoes))
            }
            MarkedWhat::Noted(_, Note::Dropped { decree })
                if matches!(decree.command, Command::Read { .. }) =>
            {
                None
            }
            MarkedWhat::Noted(who, Note::Dropped { decree }) => {
                let command = decree.command;
                Some(match self.told_by(who, decree.request?) {
                    Some(client) => Told::Other(say!(
                        "story.lost",
                        who = who,
                        what = command,
                        client = client
                    )),
                    None => Told::To(NodeSet::EMPTY.with(who), Fate::Undoes(command)),
                })
            }
            MarkedWhat::Settled(id) => {
                let operation = self.operation(id)?;
                let (_, response) = operation.answered?;
                let (who, what) = (id.client, operation.command);
                match response {
                    Response::Done { value } if matches!(what, Command::Read { .. }) => {
                        Some(Told::Routine(match value {
                            Some(value) => {
                                let found = stored(what, value);
                                match self.newer(operation, value) {
                                    Some(newer) => {
                                        say!(
                                            "story.reads_old",
                                            who = who,
                                            what = found,
                                            newer = newer
                                        )
                                    }
                                    None => say!("story.reads", who = who, what = found),
                                }
                            }
                            None => say!("story.reads_nothing", who = who),
                        }))
                    }
                    Response::Failed => {
                        Some(Told::Other(say!("story.failed", who = who, what = what)))
                    }
                    Response::Unsure => {
                        Some(Told::Other(say!("story.unsure", who = who, what = what)))
                    }
                    _ => None,
                }
            }
            MarkedWhat::Noted(..) | MarkedWhat::Asked(..) => None,
        }
    }

    /// Returns the write that a stale read missed: one acknowledged before the read began, and
    /// issued after the write of `found` was acknowledged.
    fn newer(&self, read: &Operation, found: u32) -> Option<Command> {
        let found = stored(read.command, found);
        let operations = self.branch().record.operations.iter();
        let changes = operations.filter(|one| {
            one.command.key() == read.command.key() && !matches!(one.command, Command::Read { .. })
        });
        let confirmed = |one: &Operation, before: Micros| {
            let answer = one.answered.filter(|(at, _)| *at <= before);
            matches!(answer, Some((_, Response::Done { .. })))
        };
        let newest = changes.clone().rfind(|one| confirmed(one, read.asked))?;
        let mut before = changes.clone();
        let was_there = before.any(|one| one.command == found && confirmed(one, newest.asked));
        let mut since = changes;
        let is_last = since.all(|one| one.asked <= newest.asked);
        (was_there && is_last && newest.command != found).then_some(newest.command)
    }

    /// Returns the client if `node` acknowledged its request as successful.
    fn told_by(&self, node: NodeId, id: RequestId) -> Option<ClientId> {
        let (_, response) = self.operation(id)?.answered?;
        let answer = self.message(self.answer_to(id.client, id.number)?)?;
        let done = matches!(response, Response::Done { .. });
        (done && answer.key.from.node() == Some(node)).then_some(id.client)
    }
}

/// Returns the write that would produce a read's result, for display.
fn stored(read: Command, value: u32) -> Command {
    let key = read.key().expect("a read has a key");
    Command::Write { key, value }
}

fn acted(action: &Action) -> Option<Told> {
    let to = |node: NodeId, fate| Told::To(NodeSet::EMPTY.with(node), fate);
    Some(match *action {
        Action::Kill(node) => to(node, Fate::Down),
        Action::Restart(node) => to(node, Fate::Back),
        Action::Pause(node) => to(node, Fate::Paused),
        Action::Resume(node) => to(node, Fate::Resumed),
        Action::Lie { node, .. } => to(node, Fate::Lies),
        Action::Isolate(node) => to(node, Fate::CutOff),
        Action::Split(group) => Told::To(group, Fate::CutOff),
        Action::HealAll => Told::Other(say!("story.healed")),
        Action::Trouble { a, b, trouble }
            if trouble.slow_percent.is_some_and(|slow| slow > 100) =>
        {
            let (from, to) = (timeline::peer(a), timeline::peer(b));
            Told::Other(say!("story.slow", from = from, to = to))
        }
        // Only the consequences of these actions are narrated.
        Action::Request { .. } | Action::Ring { .. } => return None,
        _ => Told::Intervention(timeline::describe(action)),
    })
}

/// Earlier highlights, used to suppress repeats.
#[derive(Default)]
struct SoFar {
    decided: Vec<Say>,
    /// The last leader seen; reset by any action.
    leader: Option<NodeId>,
    term: Option<u32>,
}

impl News {
    /// Returns `true` if `next` belongs in the same sentence. Successive isolations are not merged,
    /// because each creates a separate component.
    pub(super) fn takes(&self, next: &News) -> bool {
        let same = match (&self.what, &next.what) {
            (Told::To(_, one), Told::To(_, other)) => one == other && *one != Fate::CutOff,
            _ => false,
        };
        same && next.at.minus(self.at) <= TOGETHER
    }

    pub(super) fn join(&mut self, next: &News) {
        self.at = next.at;
        if let (Told::To(all, _), Told::To(more, _)) = (&mut self.what, &next.what) {
            *all = all.union(*more);
        }
    }
}

impl Told {
    pub(super) fn is_routine(&self) -> bool {
        matches!(self, Told::Routine(_) | Told::BlockMined(_))
    }

    /// Returns how many highlights of this kind one stop may show.
    pub(super) fn max_per_stop(&self) -> usize {
        match self {
            Told::Violation(_) => 1,
            Told::Intervention(_) => 2,
            Told::To(..) | Told::Routine(_) | Told::BlockMined(_) | Told::Other(_) => usize::MAX,
        }
    }

    pub(super) fn say(self) -> Say {
        match self {
            Told::To(nodes, Fate::Down) => say!("story.down", nodes = nodes),
            Told::To(nodes, Fate::Back) => say!("story.back", nodes = nodes),
            Told::To(nodes, Fate::Paused) => say!("story.paused", nodes = nodes),
            Told::To(nodes, Fate::Resumed) => say!("story.resumed", nodes = nodes),
            Told::To(nodes, Fate::Lies) => say!("story.lies", nodes = nodes),
            Told::To(nodes, Fate::CutOff) => say!("story.split", nodes = nodes),
            Told::To(nodes, Fate::Undoes(what)) => say!("story.undone", nodes = nodes, what = what),
            Told::BlockMined(node) => say!("story.block", who = node),
            Told::Violation(name) => say!("story.broken", promise = name),
            Told::Intervention(what) => say!("story.did", what = what),
            Told::Routine(say) | Told::Other(say) => say,
        }
    }
}
