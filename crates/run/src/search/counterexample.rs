//! Turns a model checker trace into a timed plan, and replays it to confirm that the simulator
//! violates the same property.

use quorate_check::cluster::retime::let_travel;
use quorate_check::cluster::schedule::lay_out_so_that;
use quorate_check::cluster::scripted_clients::Planned;
use quorate_check::cluster::{Cluster, Step};
use quorate_check::model_checker::search::{self, Explorer};
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key};
use quorate_core::say;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::{Body, PropertyId, PropertyKind};
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::Scenario;
use serde::{Deserialize, Serialize};

use crate::view_model::Standing;
use crate::{Run, open};

/// A response still missing this long after the last step counts as a liveness violation.
const OVERDUE: Micros = Micros::from_millis(90_000);
/// Interval between checks while waiting for a liveness violation.
const STRIDE: Micros = Micros::from_millis(1_000);

/// A sequence of steps that violates a property.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Finding {
    pub promise: PropertyId,
    /// The violation appears in the fault-free execution after the last step, not at that step.
    pub in_the_end: bool,
    pub steps: Vec<StepNote>,
    /// `None` if the steps cannot be scheduled. The model checker ignores time, so real timers and
    /// clients may rule the trace out.
    pub schedule: Option<Schedule>,
}

/// A timed version of a counterexample, to be played from the search's starting point.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Schedule {
    pub plan: Vec<Intervention>,
    /// The time of each step of the counterexample.
    pub times: Vec<Micros>,
    /// A time by which the property is violated.
    pub until: Micros,
    /// The run's hash at `until`.
    pub hash: u64,
}

/// The violation observed when a counterexample is replayed.
#[derive(Clone, PartialEq, Debug)]
pub struct Seen {
    pub at: Micros,
    pub why: Say,
    /// The responsible source line, if the nodes run a user's program.
    pub line: Option<u32>,
}

impl Finding {
    /// Replays the counterexample with the settings of `scenario`. Returns `None` if it has no
    /// schedule or does not reproduce.
    pub fn played(&self, scenario: Scenario) -> Option<Seen> {
        let schedule = self.schedule.as_ref()?;
        let plan = schedule.plan.clone();
        let mut run = open(&Scenario { plan, ..scenario }).ok()?;
        run.advance_to(schedule.until);
        let mut promises = run.promises().into_iter();
        let broken = promises.find(|state| state.promise.id == self.promise)?;
        let moment = broken.broken_at?;
        Some(Seen {
            at: moment.at,
            why: match on_disks(&run) {
                Some((this, that)) => say!(
                    "broken.on_disks",
                    why = broken.why,
                    this = this,
                    that = that
                ),
                None => broken.why,
            },
            line: run.line_to_mend(moment),
        })
    }
}

/// Describes the two sides of the first key on which the nodes disagree, if they hold exactly two
/// different values.
fn on_disks(run: &Run) -> Option<(Say, Say)> {
    let nodes = NodeSet::all(run.stage().nodes.len() as u8);
    let differing = (0..Key::COUNT).map(Key).find_map(|key| {
        let first = run.stored(NodeId(0), key);
        let alike: NodeSet = nodes
            .iter()
            .filter(|node| run.stored(*node, key) == first)
            .collect();
        let others = nodes.difference(alike);
        let second = run.stored(others.iter().next()?, key);
        Some((key, (alike, first), (others, second)))
    });
    let (key, this, that) = differing?;
    let say = |(who, value): (NodeSet, Option<u32>)| match value {
        Some(value) => say!(
            "broken.has",
            who = who,
            what = Command::Write { key, value }
        ),
        None => say!(
            "broken.has_none",
            who = who,
            key = key.letter().to_string().as_str()
        ),
    };
    let is_pair = that.0.iter().all(|node| run.stored(node, key) == that.1);
    is_pair.then(|| (say(this), say(that)))
}

/// A language-independent description of one counterexample step. Pairs are (sender, receiver).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum StepNote {
    Heard(Peer, Peer),
    Lost(Peer, Peer),
    Doubled(Peer, Peer),
    Rang(NodeId),
    Killed(NodeId),
    Restarted(NodeId),
    LostDisk(NodeId),
    Paused(NodeId),
    Resumed(NodeId),
    Asked(ClientId),
    AskedAgain(ClientId),
    Cut(NodeId, NodeId),
    Ordered(NodeId),
    /// One unit of time passes for all nodes except the given one.
    TimePassed(Option<NodeId>),
    /// A node's timers run slower (positive) or faster (negative), in thousandths. Added during
    /// scheduling, since the model checker has no clocks.
    ClockRuns(NodeId, i16),
    /// A node starts equivocating toward the given nodes.
    Lied(NodeId, NodeSet),
}

impl StepNote {
    fn of(step: &Step<AnyProtocol>) -> StepNote {
        match step {
            Step::Deliver(envelope) => StepNote::Heard(envelope.from, envelope.to),
            Step::Drop(envelope) => StepNote::Lost(envelope.from, envelope.to),
            Step::Duplicate(envelope) => StepNote::Doubled(envelope.from, envelope.to),
            Step::Ring(node, ..) => StepNote::Rang(*node),
            Step::Kill(node) => StepNote::Killed(*node),
            Step::Restart(node) => StepNote::Restarted(*node),
            Step::LoseDisk(node) => StepNote::LostDisk(*node),
            Step::Pause(node) => StepNote::Paused(*node),
            Step::Resume(node) => StepNote::Resumed(*node),
            Step::Begin(client) => StepNote::Asked(*client),
            Step::Retry(client) => StepNote::AskedAgain(*client),
            Step::Cut(from, to) => StepNote::Cut(*from, *to),
            Step::Order(node, _) => StepNote::Ordered(*node),
            Step::Tick(late) => StepNote::TimePassed(*late),
            Step::Lie(node, to) => StepNote::Lied(*node, to.nodes),
        }
    }

    pub fn say(self) -> Say {
        let peer = |peer: Peer| match peer {
            Peer::Node(node) => say!("peer.node", who = node),
            Peer::Client(client) => say!("peer.client", who = client),
        };
        match self {
            StepNote::Heard(from, to) => {
                say!("hunt.step.heard", from = peer(from), to = peer(to))
            }
            StepNote::Lost(from, to) => say!("hunt.step.lost", from = peer(from), to = peer(to)),
            StepNote::Doubled(from, to) => {
                say!("hunt.step.doubled", from = peer(from), to = peer(to))
            }
            StepNote::Rang(node) => say!("hunt.step.rang", who = node),
            StepNote::Killed(node) => say!("hunt.step.killed", who = node),
            StepNote::Restarted(node) => say!("hunt.step.restarted", who = node),
            StepNote::LostDisk(node) => say!("did.lose_disk", who = node),
            StepNote::Paused(node) => say!("hunt.step.paused", who = node),
            StepNote::Resumed(node) => say!("hunt.step.resumed", who = node),
            StepNote::Asked(client) => say!("hunt.step.asked", who = client),
            StepNote::AskedAgain(client) => say!("hunt.step.asked_again", who = client),
            StepNote::Cut(from, to) => say!("hunt.step.cut", from = from, to = to),
            StepNote::Ordered(node) => say!("hunt.step.ordered", who = node),
            StepNote::Lied(node, to) => say!("hunt.step.lied", who = node, to = to),
            StepNote::TimePassed(None) => say!("hunt.step.time"),
            StepNote::TimePassed(Some(node)) => say!("hunt.step.time_late", who = node),
            StepNote::ClockRuns(node, permille) => {
                let percent = u32::from(permille.unsigned_abs()) / 10;
                if permille > 0 {
                    say!("hunt.step.clock_slow", who = node, percent = percent)
                } else {
                    say!("hunt.step.clock_fast", who = node, percent = percent)
                }
            }
        }
    }
}

/// Minimizes and schedules a violation found by the model checker.
pub(super) fn finding(
    explorer: &mut Explorer<Cluster<AnyProtocol, Planned>>,
    found: search::Finding,
    scenario: &Scenario,
    from: Micros,
) -> Option<Finding> {
    let way = explorer.way_of(found)?;
    let model = explorer.model();
    let steps: Vec<_> = way.into_iter().map(|choice| model.step(choice)).collect();
    let stage = Stage {
        protocol: model.protocol(),
        clients: model.clients(),
        scenario,
        from,
        promise: found.promise,
        in_the_end: found.promise.kind() == PropertyKind::Eventually,
    };
    let (begun, schedule) = stage.schedule(&steps).unzip();
    let begun = begun.unwrap_or_default().into_iter();
    Some(Finding {
        promise: found.promise,
        in_the_end: stage.in_the_end,
        steps: begun.chain(steps.iter().map(StepNote::of)).collect(),
        schedule,
    })
}

/// The inputs needed to schedule and replay a trace.
struct Stage<'a> {
    protocol: &'a AnyProtocol,
    clients: &'a Planned,
    scenario: &'a Scenario,
    from: Micros,
    promise: PropertyId,
    in_the_end: bool,
}

/// A schedule that has been confirmed by replay.
struct Played {
    /// Setup actions that precede the first step.
    begun: Vec<Intervention>,
    times: Vec<Micros>,
    plan: Vec<Intervention>,
    until: Micros,
    hash: u64,
}

impl Stage<'_> {
    /// Schedules the steps. Also returns the setup steps that precede them.
    fn schedule(&self, steps: &[Step<AnyProtocol>]) -> Option<(Vec<StepNote>, Schedule)> {
        let fewer = (!self.clients.choose_when).then(|| self.heard(steps));
        let fewer = fewer.and_then(|fewer| self.played(&fewer, steps));
        let best = fewer.or_else(|| self.played(self.clients, steps))?;
        let begun = best.begun.iter().filter_map(|begun| {
            let note = match begun.action {
                Action::Request { client, .. } => StepNote::Asked(client),
                Action::Skew { node, permille } => StepNote::ClockRuns(node, permille),
                _ => return None,
            };
            Some((note, begun.at))
        });
        let (notes, mut times): (Vec<StepNote>, Vec<Micros>) = begun.unzip();
        times.extend(best.times);
        let schedule = Schedule {
            times,
            plan: best.plan,
            until: best.until,
            hash: best.hash,
        };
        (!schedule.plan.is_empty()).then_some((notes, schedule))
    }

    /// Truncates each client's script after its last delivered request. The model may issue all
    /// requests up front, and undelivered ones are irrelevant.
    fn heard(&self, steps: &[Step<AnyProtocol>]) -> Planned {
        let mut clients = self.clients.clone();
        let Ok(mut player) = open(self.scenario) else {
            return clients;
        };
        player.advance_to(self.from);
        let (asked, stage) = (player.history(usize::MAX), player.stage());
        for (detail, script) in stage.clients.iter().zip(&mut clients.scripts) {
            let of_it = asked.iter().filter(|seen| seen.client == detail.id);
            let last = of_it.map(|seen| seen.number).max().unwrap_or(0);
            let before = last as usize + detail.queued;
            let heard = steps.iter().filter_map(|step| match step {
                Step::Deliver(envelope) => match envelope.body {
                    Body::Request { id, .. } if id.client == detail.id => Some(id.number),
                    _ => None,
                },
                _ => None,
            });
            let until = heard.max().unwrap_or(0) as usize;
            script.truncate(until.saturating_sub(before));
        }
        clients
    }

    /// Schedules the steps for these clients, preferring natural message delays to forced
    /// deliveries.
    fn played(&self, clients: &Planned, steps: &[Step<AnyProtocol>]) -> Option<Played> {
        let done = self.scenario.plan.iter().filter(|p| p.at <= self.from);
        let begun = done.count();
        let last = |laid_out: &Scenario| laid_out.plan.last().map_or(self.from, |last| last.at);
        // Forced delivery freezes the network, so missing responses would not show a liveness
        // violation.
        let good_for = |laid_out: &Scenario| {
            if self.in_the_end {
                return Some(None);
            }
            self.broken_in(laid_out, last(laid_out)).map(Some)
        };
        let from = Some(self.from);
        let (laid_out, standing) =
            lay_out_so_that(self.protocol, clients, self.scenario, from, steps, good_for)?;
        let last = last(&laid_out.scenario);
        let flowing = let_travel(self.protocol, &laid_out.scenario, self.from, begun);
        let flowing = flowing.and_then(|flowing| Some((self.broken_in(&flowing, last)?, flowing)));
        let ((until, hash), best) = match flowing {
            Some(flowing) => flowing,
            // Forced deliveries are harder to follow but give the same outcome.
            None => (standing?, laid_out.scenario),
        };
        Some(Played {
            begun: laid_out.begun,
            times: laid_out.times,
            plan: best.plan[begun..].to_vec(),
            until,
            hash,
        })
    }

    /// Replays a scenario whose last step is at `last`. Returns a time by which the property is
    /// violated and the run's hash at that time.
    fn broken_in(&self, scenario: &Scenario, last: Micros) -> Option<(Micros, u64)> {
        let mut player = open(scenario).ok()?;
        let mut until = last.plus(Micros(1));
        let patience = if self.in_the_end {
            OVERDUE
        } else {
            Micros::ZERO
        };
        loop {
            player.advance_to(until);
            let states = player.promises();
            let mut broken = states
                .iter()
                .filter(|state| state.standing == Standing::Broken);
            if broken.any(|state| state.promise.id == self.promise) {
                return Some((until, player.hash()));
            }
            if until >= last.plus(patience) {
                return None;
            }
            until = until.plus(STRIDE);
        }
    }
}
