//! Evaluates safety, liveness and reachability properties at the cursor and explains the result.

use quorate_check::consistency::Consistency;
use quorate_check::monitor::Break;
use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::Say;
use quorate_core::op::Command;
use quorate_core::say;
use quorate_protocols::inspect::Teach;
use quorate_protocols::view_model::{Condition, Promise};
use quorate_protocols::{PropertyId, Protocol};

use super::{Moment, PromiseState, Standing};
use crate::cursor::Cursor;
use crate::probe::{Expected, Probe};
use crate::tree::Run;

impl Run {
    pub(crate) fn promise(&self, promise: Promise) -> PromiseState {
        let monitor = &self.here.monitor;
        let (standing, why, broken_at) = match promise.id {
            PropertyId::Agreement => always(&monitor.agreement, held(monitor.commits)),
            PropertyId::Survival => always(&monitor.survival, held(monitor.commits)),
            PropertyId::SpentOnce
            | PropertyId::Fenced
            | PropertyId::Once
            | PropertyId::Asserted => always(&monitor.unsound, held(monitor.commits)),
            PropertyId::Final => always(&monitor.taken_back, held(monitor.commits)),
            PropertyId::OneLeader => always(
                &monitor.one_leader,
                say!("promise.held_leaders", count = monitor.led),
            ),
            PropertyId::Linearizable => self.linearizable(),
            PropertyId::Sequential => self.sequential(),
            PropertyId::Converges => self.converges(),
            PropertyId::Commits if monitor.commits > 0 => (
                Standing::Reached,
                say!("promise.commits", count = monitor.commits),
                None,
            ),
            PropertyId::Commits if monitor.writes > 0 => (
                Standing::Reached,
                say!("promise.writes", count = monitor.writes),
                None,
            ),
            PropertyId::Commits => (Standing::Pending, say!("promise.not_yet"), None),
            PropertyId::Answered => self.answered(),
            PropertyId::ValueSeen
            | PropertyId::Steady
            | PropertyId::Undisturbed
            | PropertyId::Consistent
            | PropertyId::AllAbort
            | PropertyId::AllCommit => {
                unreachable!(
                    "no protocol lists {}, which is specific to the model checker",
                    promise.id
                )
            }
        };
        let counts_on_disks = promise.is_invariant();
        let lost = broken_at
            .filter(|_| counts_on_disks)
            .map(|it: Moment| monitor.lost_disks(it.at));
        let why = match lost {
            Some(lost) if !lost.is_empty() => say!("broken.disk", why = why, who = lost),
            _ => why,
        };
        // A property that is not guaranteed is never reported as violated, but the explanation is
        // kept.
        let (standing, why) = match (promise.guaranteed, standing) {
            (false, Standing::Broken) => (Standing::NotMade, why),
            (false, _) => (Standing::NotMade, say!("promise.not_made")),
            _ => (standing, why),
        };
        PromiseState {
            promise,
            standing,
            why,
            broken_at,
        }
    }

    fn linearizable(&self) -> (Standing, Say, Option<Moment>) {
        let Some(judge) = &self.branch().record.judge else {
            return (Standing::Pending, say!("promise.not_yet"), None);
        };
        match judge.broken() {
            Some(broken) if broken.step <= self.here.world.steps() => {
                let moment = Moment {
                    step: broken.step,
                    at: broken.at,
                };
                (Standing::Broken, broken.why.clone(), Some(moment))
            }
            None if judge.verdict() == Consistency::Unknown => {
                (Standing::Pending, say!("promise.too_much"), None)
            }
            _ => (Standing::Holds, self.answers_so_far(), None),
        }
    }

    fn sequential(&self) -> (Standing, Say, Option<Moment>) {
        let Some(judge) = &self.branch().record.judge else {
            return (Standing::Pending, say!("promise.not_yet"), None);
        };
        match judge.sequential() {
            (Consistency::Violated, Some((step, at))) if step <= self.here.world.steps() => {
                let why = say!("promise.not_sequential");
                (Standing::Broken, why, Some(Moment { step, at }))
            }
            (Consistency::Unknown, _) => (Standing::Pending, say!("promise.too_much"), None),
            _ => (Standing::Holds, self.answers_so_far(), None),
        }
    }

    fn answers_so_far(&self) -> Say {
        let record = &self.branch().record;
        if let (true, Some(judge)) = (self.at_the_tip(), &record.judge) {
            return say!("promise.answers_fit", count = judge.answers());
        }
        let steps = self.here.world.steps();
        let operations = record.operations.iter();
        let answered = operations.filter(|operation| operation.answered_by(steps).is_some());
        let count = answered.count() as u32;
        say!("promise.answers_fit", count = count)
    }

    /// Checks that the replicas agree within a deadline after the last response or fault. The
    /// deadline applies only while all nodes and links are healthy and no request is pending.
    fn converges(&self) -> (Standing, Say, Option<Moment>) {
        let Cursor { world, monitor, .. } = &self.here;
        let Some((key, one, other)) = monitor.apart(world) else {
            return (Standing::Holds, say!("promise.same"), None);
        };
        let shown = |node: NodeId| {
            let slot = &world.nodes[node.index()];
            match self.protocol.stored(&slot.durable, &slot.volatile, key) {
                Some(value) => say!("clash.value", what = Command::Write { key, value }),
                None => say!("clash.nothing", key = &*key.letter().to_string()),
            }
        };
        let (this, that) = (shown(one), shown(other));
        let why = say!(
            "promise.differ",
            one = one,
            this = this,
            other = other,
            that = that
        );
        let all_up = world
            .nodes
            .iter()
            .all(|slot| slot.condition == Condition::Up);
        let waits = world
            .clients
            .iter()
            .any(|slot| slot.client.asking.is_some());
        if !all_up || waits || !world.network.is_healthy() {
            return (Standing::Pending, why, None);
        }
        let operations = self.branch().record.operations.iter();
        let answered = operations.filter_map(|operation| Some(operation.answered?.0));
        let quiet = answered.filter(|at| *at <= self.here.at).max();
        let quiet = quiet.max(Some(monitor.calm_since)).unwrap_or_default();
        let at = quiet.plus(self.answer_within());
        match at <= self.here.at {
            true => (Standing::Broken, why, Some(Moment { step: 0, at })),
            false => (Standing::Pending, why, None),
        }
    }

    /// Returns the liveness deadline, measured from the last fault. It grows with the client
    /// timeout and the number of nodes that a client may have to try.
    fn answer_within(&self) -> Micros {
        let asks = 20.max(2 * u64::from(self.protocol.size()));
        let patience = self.scenario.clients.patience;
        let within = self.protocol.spec().answer_within;
        within.max(Micros(patience.0 * asks))
    }

    fn answered(&self) -> (Standing, Say, Option<Moment>) {
        let world = &self.here.world;
        let waiting = world.clients.iter().filter_map(|slot| slot.client.asking);
        let open = waiting.count() as u32;
        if open == 0 {
            return (Standing::Holds, say!("promise.nobody_waits"), None);
        }
        let why = match self.expected() {
            Expected::Answer => None,
            Expected::TooFew => Some(say!("promise.no_group", open = open)),
            Expected::HeldUpBy(node) => Some(say!("promise.one_way", open = open, who = node)),
            Expected::LinksCut => Some(say!("promise.links_cut", open = open)),
        };
        if let Some(why) = why {
            return (Standing::Waits, why, None);
        }
        let within = self.answer_within();
        let operations = self.branch().record.operations.iter();
        let mut unanswered = operations.filter(|operation| {
            operation.asked <= self.here.at
                && operation
                    .answered
                    .is_none_or(|(when, _)| when > self.here.at)
        });
        let calm = self.here.monitor.calm_since;
        // The violation dates from the deadline of the oldest overdue request.
        let due = |asked: Micros| asked.max(calm).plus(within);
        let overdue = unanswered.find(|operation| due(operation.asked) <= self.here.at);
        match overdue {
            Some(operation) => {
                let why = say!("promise.overdue", what = operation.command, within = within);
                let at = due(operation.asked);
                (Standing::Broken, why, Some(Moment { step: 0, at }))
            }
            None => (Standing::Pending, say!("promise.open", open = open), None),
        }
    }
}

impl Run {
    /// Returns the prognosis for the oldest pending request. Cached, because properties are
    /// evaluated after every event.
    fn expected(&self) -> Expected {
        let occasion = self.occasion();
        if let Some((known, expected)) = self.expected.get()
            && known == occasion
        {
            return expected;
        }
        let Cursor { world, monitor, .. } = &self.here;
        let probe = Probe::new(world.clone(), monitor.clone(), occasion.waiting);
        let expected = probe.expected();
        self.expected.set(Some((occasion, expected)));
        expected
    }
}

/// Returns the earliest violation in `now` that is not in `before`.
pub fn first_broken<'a>(
    before: &[PromiseState],
    now: &'a [PromiseState],
) -> Option<&'a PromiseState> {
    let broken = |state: &&PromiseState| state.standing == Standing::Broken;
    let known = |id| before.iter().filter(broken).any(|it| it.promise.id == id);
    let news = now.iter().filter(broken).filter(|it| !known(it.promise.id));
    news.min_by_key(|state| state.broken_at.map(|moment| (moment.at, moment.step)))
}

fn held(commits: u64) -> Say {
    say!("promise.held", count = commits)
}

fn always(broken: &Option<Break>, held: Say) -> (Standing, Say, Option<Moment>) {
    match broken {
        Some(broken) => {
            let moment = Moment {
                step: broken.step,
                at: broken.at,
            };
            (Standing::Broken, broken.why.clone(), Some(moment))
        }
        None => (Standing::Holds, held, None),
    }
}
