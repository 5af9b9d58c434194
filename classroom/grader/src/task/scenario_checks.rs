//! The checks that simulate the task's own scenario, or variants of it, instead of trials.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Response;
use quorate_core::{key, msg};
use quorate_protocol_api::{Input, MessageBody, PropertyId, Protocol, ProtocolEvent};
use quorate_python::ast::Symbol;
use quorate_python::protocol::{Message, ScriptedProtocol, Volatile};
use quorate_python::value::Packet;
use quorate_python::vm::{DurableState, RuntimeError};
use quorate_run::properties::violations::describe_invariant_violation;
use quorate_run::{first_new_violation, open};
use quorate_sim::delay::Delay;
use quorate_sim::observer::{Observer, SentMessage};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::Expectations;
use quorate_sim::scenario::validate::CLIENT_TIMEOUT_RANGE;
use quorate_sim::stepper::Stepper;
use quorate_sim::world::World;
use quorate_view::expect::check_expectations;

use super::check::{Property, RandomRuns};
use super::duels::draw_duels;
use super::giving_up::GiveUpDetector;
use super::report::{Bounds, CheckResult, Failure, FailureKind, Replay, with_line};
use super::trial::{
    EVENT_COST, GraderRng, MAX_RUN_WORK_EVENTS, excess_input_cost, last_output_line,
};

/// The message delays of the slow runs. Each run adds a random amount, up to as much again.
const SLOW_DELAYS_MS: [u64; 10] = [50, 100, 200, 400, 800, 1_600, 3_200, 7_000, 15_000, 30_000];
/// The number of slow runs of the task's own scenario.
const SLOW_RUNS: usize = 60;
/// The range of a duel's message delay. Two nodes meet only once, so it exceeds any usual pause.
const DUEL_DELAYS_MS: (u64, u64) = (7_000, 30_000);
/// The requests of a slow run start within this many message delays.
const START_DELAYS: u64 = 3;
/// The same for a duel, so that neither node can finish before the other's calls arrive.
const DUEL_START_DELAYS: u64 = 1;
/// The length of a slow run, in message delays.
const HORIZON_DELAYS: u64 = 1_000;
/// A slow run ends early once every contacted node has made this many rounds of calls. A pause that
/// grows up to a limit has half of them to reach it.
const MAX_ROUNDS: usize = 200;
/// Fewer rounds than this show no pattern.
const MIN_ROUNDS: usize = 16;

/// A scenario in which every message takes equally long.
struct SlowRun {
    nodes: u8,
    delay: Micros,
    scenario: Scenario,
}

#[derive(Default)]
struct Recorder {
    /// For each node that a client has contacted, the times at which it has made new calls since.
    rounds: BTreeMap<NodeId, Vec<Micros>>,
    /// Each node's last call. Sending it again is a retransmission, which needs no backoff.
    last_calls: BTreeMap<NodeId, (Symbol, Packet)>,
    /// The node that has made a new call in the current step.
    caller: Option<NodeId>,
    /// Some node has sent a client a result.
    has_answered: bool,
    give_up_detector: GiveUpDetector,
    /// The first node that has given up on a request, and how.
    gave_up: Option<(NodeId, LocalizedMsg)>,
    work: u64,
}

/// Simulates the scenario once and compares it with the expectations.
pub(super) fn run_example(
    protocol: &ScriptedProtocol,
    scenario: Scenario,
    expect: &Expectations,
) -> CheckResult {
    // A program that never decides would satisfy agreement vacuously.
    let expects_agreement = expect
        .properties
        .contains_key(PropertyId::Agreement.as_str());
    if expects_agreement && !protocol.program.uses_builtin("decide") {
        return CheckResult::rejected(FailureKind::Wrong, msg!("exercise.undecided"));
    }
    let mut run = open(&scenario).expect("the scenario's protocol has been built");
    let failed = |kind, reason, line, at: Micros| {
        let replay = Some(Replay { scenario, at });
        CheckResult::Failed(Failure {
            kind,
            reason,
            line,
            replay,
        })
    };
    if !run.advance_bounded(expect.until) {
        let reason = msg!("exercise.too_many_messages");
        return failed(FailureKind::Wrong, reason, None, run.position().at);
    }
    let unmet = check_expectations(&mut run, expect).into_iter().next();
    if let Some(status) = first_new_violation(&[], &run.properties()) {
        let (world, _) = simulate(protocol, &run.scenario(), expect.until, |_| false);
        let line = status
            .violated_at
            .and_then(|position| run.blame_line(position));
        let at = status
            .violated_at
            .map_or(expect.until, |position| position.at);
        let reason = status.reason.clone();
        return match runtime_error(&world, &run.scenario()) {
            Some(error) => failed(error.kind, reason, line, at),
            None => failed(FailureKind::Wrong, with_line(reason, line), line, at),
        };
    }
    if let Some(reason) = unmet {
        return failed(FailureKind::Wrong, reason, None, expect.until);
    }
    let mut bounds = Bounds::default();
    bounds.add_run(protocol.nodes, run.position().step);
    CheckResult::Passed(bounds)
}

/// Rejects a program whose competing requests retry in lockstep forever.
///
/// Nodes that pause equally long before each retry get out of each other's way only if messages are
/// faster than the pause. This check repeats the scenario on ever slower networks, and then lets other
/// pairs of nodes compete. It looks only at when messages are sent, so it does not matter how the
/// program waits.
///
/// Giving up would be a way out of the lockstep, so it fails if one of the task's `checks` forbids it.
pub(super) fn run_slow_network(
    protocol: &ScriptedProtocol,
    scenario: &Scenario,
    checks: &[&RandomRuns],
    mut rng: GraderRng,
) -> CheckResult {
    let may_give_up = !checks.iter().any(|check| check.has(Property::NeverGivesUp));
    let has_given_up = |recorder: &Recorder| !may_give_up && recorder.gave_up.is_some();
    let mut bounds = Bounds::default();
    for SlowRun {
        nodes,
        delay,
        scenario,
    } in draw_slow_runs(protocol, scenario, checks, &mut rng)
    {
        let protocol = &ScriptedProtocol {
            nodes,
            ..protocol.clone()
        };
        let until = Micros(delay.0 * HORIZON_DELAYS);
        let is_done = |recorder: &Recorder| recorder.is_conclusive() || has_given_up(recorder);
        let (world, recorder) = simulate(protocol, &scenario, until, is_done);
        // Only this check forces so many retries that `0.5 * 2 ** attempt` overflows. Python's
        // integers would not, so the rounds up to then are judged instead.
        let has_overflowed =
            first_error(&world).is_some_and(|error| error.message.key == key!("python.overflow"));
        if !has_overflowed && let Some(failure) = runtime_error(&world, &scenario) {
            return CheckResult::Failed(failure);
        }
        bounds.add_run(nodes, world.steps());
        let (reason, line) = match &recorder.gave_up {
            Some((node, reason)) if !may_give_up => {
                (reason.clone(), last_output_line(&world, *node))
            }
            _ if !recorder.has_answered && recorder.is_in_lockstep(delay) => {
                (msg!("grader.constant_backoff", delay = delay), None)
            }
            _ => continue,
        };
        let at = world.now();
        return CheckResult::Failed(Failure {
            kind: FailureKind::Wrong,
            reason: with_line(reason, line),
            line,
            replay: Some(Replay { scenario, at }),
        });
    }
    CheckResult::Passed(bounds)
}

fn draw_slow_runs(
    protocol: &ScriptedProtocol,
    scenario: &Scenario,
    checks: &[&RandomRuns],
    rng: &mut GraderRng,
) -> Vec<SlowRun> {
    let mut runs = Vec::new();
    for delay_ms in SLOW_DELAYS_MS.into_iter().cycle().take(SLOW_RUNS) {
        let delay = rng.duration(delay_ms, 2 * delay_ms);
        runs.push(SlowRun {
            nodes: protocol.nodes,
            delay,
            scenario: slow_variant(scenario.clone(), delay, START_DELAYS, rng),
        });
    }
    for duel in draw_duels(protocol, scenario, checks, rng) {
        let delay = rng.duration(DUEL_DELAYS_MS.0, DUEL_DELAYS_MS.1);
        runs.push(SlowRun {
            nodes: duel.nodes,
            delay,
            scenario: slow_variant(duel.scenario, delay, DUEL_START_DELAYS, rng),
        });
    }
    runs
}

/// Returns the scenario with this delay for every message, and with each request postponed by a
/// random time of up to `start_delays` such delays.
fn slow_variant(
    mut scenario: Scenario,
    delay: Micros,
    start_delays: u64,
    rng: &mut GraderRng,
) -> Scenario {
    scenario.seed = rng.seed();
    scenario.network.delay = Delay::Fixed(delay);
    scenario.clients.timeout = CLIENT_TIMEOUT_RANGE.1;
    for entry in &mut scenario.schedule {
        if entry.action.as_request().is_some() {
            let wait = rng.duration(0, start_delays * delay.0 / 1_000);
            entry.at = entry.at.saturating_add(wait);
        }
    }
    scenario.schedule.sort_by_key(|entry| entry.at);
    scenario
}

fn first_error(world: &World<ScriptedProtocol>) -> Option<&RuntimeError> {
    let mut nodes = world.nodes.iter();
    nodes.find_map(|node| node.durable.error.as_ref())
}

/// Returns the failure for a node's runtime error or failed assertion, if there is one.
fn runtime_error(world: &World<ScriptedProtocol>, scenario: &Scenario) -> Option<Failure> {
    let durable = &world
        .nodes
        .iter()
        .find(|node| node.durable.error.is_some())?
        .durable;
    let error = durable.error.as_ref()?;
    Some(Failure {
        kind: FailureKind::of_runtime_error(error.category),
        reason: describe_invariant_violation(&world.protocol.invariant_violation(durable)?),
        line: Some(world.protocol.program.line_column(error.offset.0).0 as u32),
        replay: Some(Replay {
            scenario: scenario.clone(),
            at: world.now(),
        }),
    })
}

/// Simulates until the given time or condition, the work limit or the program's first error.
fn simulate(
    protocol: &ScriptedProtocol,
    scenario: &Scenario,
    until: Micros,
    is_done: impl Fn(&Recorder) -> bool,
) -> (World<ScriptedProtocol>, Recorder) {
    let mut recorder = Recorder::default();
    let mut world = World::new(Rc::new(protocol.clone()), scenario, &mut recorder);
    let mut stepper = Stepper::new(&scenario.schedule);
    while recorder.work < MAX_RUN_WORK_EVENTS * EVENT_COST
        && !is_done(&recorder)
        && first_error(&world).is_none()
    {
        let is_event = stepper.next_action(&world).is_none();
        if !stepper.step_if_due(&mut world, until, &mut recorder) {
            break;
        }
        if is_event {
            recorder.work += EVENT_COST;
        }
        let caller = recorder.caller.take();
        if let Some(rounds) = caller.and_then(|node| recorder.rounds.get_mut(&node)) {
            rounds.push(world.now());
        }
    }
    (world, recorder)
}

impl Recorder {
    fn is_conclusive(&self) -> bool {
        let mut rounds = self.rounds.values();
        self.has_answered || (rounds.len() > 1 && rounds.all(|times| times.len() >= MAX_ROUNDS))
    }

    /// Returns whether all contacted nodes have settled on the same pauses: each makes the same ones
    /// in the third and in the last quarter of its rounds. How they began does not matter.
    fn is_in_lockstep(&self, delay: Micros) -> bool {
        // The time between two rounds is a pause plus some number of message delays.
        let pauses = |times: &[Micros]| -> BTreeSet<u64> {
            let gaps = times.windows(2).map(|pair| pair[1].0 - pair[0].0);
            let pauses = gaps.map(|gap| gap % delay.0);
            pauses.filter(|pause| *pause > 0).collect()
        };
        let late_pauses = self.rounds.values().flat_map(|times| {
            let late = &times[times.len() / 2..];
            let (third_quarter, last_quarter) = late.split_at(late.len() / 2);
            [pauses(third_quarter), pauses(last_quarter)]
        });
        self.rounds.len() > 1
            && self.rounds.values().all(|times| times.len() >= MIN_ROUNDS)
            && late_pauses.collect::<BTreeSet<_>>().len() == 1
    }
}

impl Observer<ScriptedProtocol> for Recorder {
    fn on_send(&mut self, message: SentMessage<'_, ScriptedProtocol>) {
        match message.body {
            MessageBody::Protocol(Message::Call {
                method, payload, ..
            }) => {
                let call = (*method, payload.clone());
                let is_new =
                    |node: &NodeId| self.last_calls.insert(*node, call.clone()) != Some(call);
                self.caller = message.key.from.node().filter(is_new).or(self.caller);
            }
            MessageBody::Response { id, response } => {
                self.has_answered |= matches!(
                    response,
                    Response::Done { .. } | Response::Swapped { .. } | Response::Failed
                );
                if let Some(node) = message.key.from.node()
                    && let Err(reason) = self
                        .give_up_detector
                        .check_answer(node, id.client, *response)
                {
                    self.gave_up.get_or_insert((node, reason));
                }
            }
            _ => {}
        }
    }

    fn on_protocol_event(&mut self, _node: NodeId, event: ProtocolEvent) {
        self.give_up_detector.on_event(event);
    }

    fn on_input(
        &mut self,
        _protocol: &ScriptedProtocol,
        node: NodeId,
        (_, volatile): (&DurableState, &Volatile),
        input: &Input<ScriptedProtocol>,
    ) {
        self.work += excess_input_cost(volatile);
        if let Input::Request { .. } = input {
            self.rounds.entry(node).or_default();
        }
    }
}
