//! The checks that simulate the task's own scenario instead of generated runs.

use std::collections::BTreeMap;
use std::rc::Rc;

use quorate_core::ids::{Micros, NodeId};
use quorate_core::msg;
use quorate_core::op::Response;
use quorate_protocol_api::{Input, MessageBody, PropertyId, Protocol};
use quorate_python::protocol::{ScriptedProtocol, Volatile};
use quorate_python::vm::{DurableState, Timer};
use quorate_run::expect::check_expectations;
use quorate_run::view_model::violations::describe_invariant_violation;
use quorate_run::{first_new_violation, open};
use quorate_sim::delay::{Delay, MAX_DELAY};
use quorate_sim::observer::{Observer, SentMessage};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::Expectations;
use quorate_sim::scenario::validate::CLIENT_TIMEOUT_RANGE;
use quorate_sim::stepper::Stepper;
use quorate_sim::world::World;

use super::report::{Bounds, CheckResult, Failure, FailureKind, Replay};
use super::trial::{EVENT_COST, GraderRng, excess_input_cost};

const SEEDS: u32 = 5;
/// How much longer than the program's longest pause a message takes.
const EXTRA_DELAY: Micros = Micros::from_millis(50);
/// The length of a slow run, in message delays.
const HORIZON_DELAYS: u64 = 60;
/// The work limit of one run, in events.
const MAX_EVENTS: u64 = 5_000;
/// How many of a node's latest pauses must be equal for its backoff to count as constant. Earlier
/// ones are ignored, because a random pause before the first attempt breaks only the first tie.
const COMPARED_PAUSES: usize = 2;

/// The duration of a `sleep`, or `None` if it is random.
type Pause = Option<Micros>;

#[derive(Default)]
struct Recorder {
    /// The pauses that have ended at each node, in order.
    pauses: BTreeMap<NodeId, Vec<Pause>>,
    /// Some node has sent a client a result.
    has_answered: bool,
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
        let (world, _) = simulate(protocol, &run.scenario(), expect.until);
        let kind =
            runtime_error(&world, &run.scenario()).map_or(FailureKind::Wrong, |error| error.kind);
        let line = status
            .violated_at
            .and_then(|position| run.blame_line(position));
        let at = status
            .violated_at
            .map_or(expect.until, |position| position.at);
        return failed(kind, status.reason.clone(), line, at);
    }
    if let Some(reason) = unmet {
        return failed(FailureKind::Wrong, reason, None, expect.until);
    }
    let mut bounds = Bounds::default();
    bounds.add_run(protocol.nodes, run.position().step);
    CheckResult::Passed(bounds)
}

/// Rejects a constant backoff, however long it is.
///
/// Competing nodes that all pause equally long before a retry get out of each other's way only if
/// messages are faster than the pause. This check first measures the program's pauses, and then
/// repeats the scenario with messages that take longer.
pub(super) fn run_slow_network(
    protocol: &ScriptedProtocol,
    scenario: &Scenario,
    mut seeds: GraderRng,
) -> CheckResult {
    let mut bounds = Bounds::default();
    let mut scenario = scenario.clone();
    scenario.clients.timeout = CLIENT_TIMEOUT_RANGE.1;
    let usual_delay = scenario.network.delay;
    for _ in 0..SEEDS {
        scenario.seed = seeds.seed();
        scenario.network.delay = usual_delay;
        let (world, usual) = simulate(protocol, &scenario, CLIENT_TIMEOUT_RANGE.1);
        if let Some(failure) = runtime_error(&world, &scenario) {
            return CheckResult::Failed(failure);
        }
        bounds.add_run(protocol.nodes, world.steps());
        let Some(longest) = usual.pauses.values().flatten().flatten().max() else {
            continue;
        };
        let delay = longest.saturating_add(EXTRA_DELAY).min(MAX_DELAY);
        scenario.network.delay = Delay::Fixed(delay);
        let (world, slow) = simulate(protocol, &scenario, Micros(delay.0 * HORIZON_DELAYS));
        if let Some(failure) = runtime_error(&world, &scenario) {
            return CheckResult::Failed(failure);
        }
        bounds.add_run(protocol.nodes, world.steps());
        if let Some(pause) = slow.constant_pause().filter(|_| !slow.has_answered) {
            return CheckResult::Failed(Failure {
                kind: FailureKind::Wrong,
                reason: msg!("grader.constant_backoff", pause = pause, delay = delay),
                line: None,
                replay: Some(Replay {
                    scenario,
                    at: world.now(),
                }),
            });
        }
    }
    CheckResult::Passed(bounds)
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

fn simulate(
    protocol: &ScriptedProtocol,
    scenario: &Scenario,
    until: Micros,
) -> (World<ScriptedProtocol>, Recorder) {
    let mut recorder = Recorder::default();
    let mut world = World::new(Rc::new(protocol.clone()), scenario, &mut recorder);
    let mut stepper = Stepper::new(&scenario.schedule);
    while recorder.work < MAX_EVENTS * EVENT_COST {
        let is_event = stepper.next_action(&world).is_none();
        if !stepper.step_if_due(&mut world, until, &mut recorder) {
            break;
        }
        if is_event {
            recorder.work += EVENT_COST;
        }
    }
    (world, recorder)
}

impl Recorder {
    /// Returns the pause that all nodes have settled on, if there is one.
    fn constant_pause(&self) -> Pause {
        let pauses = self.pauses.values();
        let mut latest = pauses.flat_map(|pauses| pauses.iter().rev().take(COMPARED_PAUSES));
        let first = *latest.next()?;
        first.filter(|_| latest.all(|pause| *pause == first))
    }
}

impl Observer<ScriptedProtocol> for Recorder {
    fn on_send(&mut self, message: SentMessage<'_, ScriptedProtocol>) {
        self.has_answered |= matches!(
            message.body,
            MessageBody::Response {
                response: Response::Done { .. } | Response::Swapped { .. } | Response::Failed,
                ..
            }
        );
    }

    fn on_input(
        &mut self,
        _protocol: &ScriptedProtocol,
        node: NodeId,
        (_, volatile): (&DurableState, &Volatile),
        input: &Input<ScriptedProtocol>,
    ) {
        self.work += excess_input_cost(volatile);
        let Input::Timeout(timer) = input else { return };
        let mut timers = volatile.memory.timers.iter();
        let Some(fired) = timers.find(|pending| pending.timer == *timer) else {
            return;
        };
        let is_random = fired.min_ms != fired.max_ms;
        // A timeout counts only if it is random, because it then breaks ties like a random pause.
        if is_random || matches!(timer, Timer::Sleep(_)) {
            let pause = (!is_random).then(|| Micros::from_millis(fired.max_ms as u64));
            self.pauses.entry(node).or_default().push(pause);
        }
    }
}
