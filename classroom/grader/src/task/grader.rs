//! Runs a task's checks on a program.

use std::num::NonZeroU8;

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::params::ParamValue;
use quorate_python::protocol::ScriptedProtocol;
use quorate_run::build_protocol;
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;

use super::Task;
use super::check::{Check, Method, RandomRuns};
use super::report::{Bounds, CheckResult, Failure, FailureKind, Replay, Report};
use super::scenario_checks::{run_example, run_slow_network};
use super::syntax::{check_syntax, list_other_features};
use super::trial::{self, EVENT_COST, GraderRng, Omissions, Trial, Violation};

/// The seed of a student's checks in the app, and the first seed of a class unless another is given.
pub const DEFAULT_SEED: u64 = 1;

/// The consecutive seeds with which a program is graded. It must pass with each of them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Seeds {
    pub first: u64,
    pub count: NonZeroU8,
}

impl Seeds {
    /// A bug that one seed misses in 5% of the cases then slips through once in 8,000.
    pub const DEFAULT_COUNT: NonZeroU8 = NonZeroU8::new(3).expect("it is not zero");

    /// Returns the seeds with which a class is graded by default.
    pub fn starting_at(first: u64) -> Seeds {
        Seeds {
            first,
            count: Seeds::DEFAULT_COUNT,
        }
    }

    pub fn only(first: u64) -> Seeds {
        Seeds {
            first,
            count: NonZeroU8::MIN,
        }
    }

    pub fn iter(self) -> impl Iterator<Item = u64> {
        (0..self.count.get()).map(move |offset| self.first.wrapping_add(offset.into()))
    }
}

/// The work spent on simplifying a counterexample, in events.
const MAX_SHRINK_EVENTS: u64 = 20_000;

/// A program fails if its computation reduces both the runs and the events of a check by more than
/// this factor. Otherwise it could hide a bug by using up the work limit.
const MAX_COVERAGE_REDUCTION: u32 = 4;

/// A run that is cut off may have shown nothing, since a program can spend it on idle timers. A check
/// therefore goes on with extended runs until one in this many of its planned runs has ended or has
/// been extended.
const RUNS_PER_FULL_RUN: u32 = 50;
const MAX_EXTENDED_RUNS: u32 = 30;

impl Task {
    /// Runs every check with every seed.
    pub fn grade(&self, program: &str, seeds: Seeds) -> Report {
        let results = (0..self.checks.len()).map(|index| self.grade_check(index, program, seeds));
        Report {
            results: results.collect(),
        }
    }

    /// Returns the first failure of a check with any of the seeds, or else the bounds of all runs.
    pub fn grade_check(&self, index: usize, program: &str, seeds: Seeds) -> CheckResult {
        let mut total = Bounds::default();
        for seed in seeds.iter() {
            match self.run_check(index, program, seed) {
                CheckResult::Passed(bounds) => total.add(bounds),
                failed => return failed,
            }
        }
        CheckResult::Passed(total)
    }

    /// Runs the checks in order until one fails.
    pub fn grade_until_failure(&self, program: &str, seed: u64) -> Report {
        let mut results: Vec<CheckResult> = Vec::new();
        while results.len() < self.checks.len() && results.last().is_none_or(CheckResult::is_passed)
        {
            results.push(self.run_check(results.len(), program, seed));
        }
        Report { results }
    }

    /// Runs one check. The result depends only on the arguments, on every platform.
    ///
    /// # Panics
    ///
    /// Panics if the task has no check with this index.
    pub fn run_check(&self, index: usize, program: &str, seed: u64) -> CheckResult {
        if let Err(failure) = check_syntax(program) {
            return CheckResult::Failed(failure);
        }
        // A parameter without a line break would be validated as a name instead of a program.
        let line_break = if program.contains('\n') { "" } else { "\n" };
        let scenario = self.scenario(&format!("{program}{line_break}"));
        let protocol = match build_protocol(&scenario) {
            Ok(protocol) => as_python(&protocol)
                .expect("a valid task uses Python")
                .clone(),
            Err(reason) => return CheckResult::rejected(FailureKind::DoesNotCompile, reason),
        };
        let seeds = GraderRng::new(seed, index as u64, 0);
        let mut result = match &self.checks[index].method {
            Method::Example(expect) => run_example(&protocol, scenario, expect),
            Method::Random(check) => run_random(&protocol, &scenario, check, seeds),
            Method::SlowNetwork => {
                let checks: Vec<_> = self.checks.iter().filter_map(Check::random_runs).collect();
                run_slow_network(&protocol, &scenario, &checks, seeds)
            }
        };
        match &mut result {
            CheckResult::Passed(_) => {}
            CheckResult::Failed(failure) if failure.kind == FailureKind::Unsupported => {
                list_other_features(failure, program);
            }
            CheckResult::Failed(failure) => name_cluster_size(failure, protocol.nodes),
        }
        result
    }

    /// Grades the task's own programs, and returns a message for each whose result differs from
    /// what the file declares.
    pub fn verify(&self) -> Vec<LocalizedMsg> {
        let error = |path: &str, reason| msg!("error.param", field = path, reason = reason);
        let mut errors = Vec::new();
        // A published task has no solution.
        if !self.solution.is_empty() {
            let report = self.grade_until_failure(&self.solution, DEFAULT_SEED);
            if let Some((_, failure)) = report.first_failure() {
                errors.push(error("/solution", failure.reason.clone()));
            }
        }
        for (path, failing) in self.failing_programs() {
            let is_named = |id: &String| failing.check.as_ref().is_none_or(|named| named == id);
            let mut results = (0..self.checks.len())
                .filter(|index| is_named(&self.checks[*index].id))
                .map(|index| self.run_check(index, &failing.program, DEFAULT_SEED));
            match (results.find(|result| !result.is_passed()), &failing.check) {
                (Some(CheckResult::Failed(failure)), _) if failure.kind != FailureKind::Wrong => {
                    errors.push(error(&path, failure.reason));
                }
                (Some(_), _) => {}
                (None, Some(check)) => {
                    errors.push(error(
                        &path,
                        msg!("grader.passes_check", check = check.as_str()),
                    ));
                }
                (None, None) => errors.push(error(&path, msg!("exercise.already_solved"))),
            }
        }
        errors
    }
}

/// Adds the size of the cluster to a failure that has a run, since a bug may need a particular size.
/// `default_size` applies if the run's scenario does not set one.
fn name_cluster_size(failure: &mut Failure, default_size: u8) {
    let Some(replay) = &failure.replay else {
        return;
    };
    let count = match replay.scenario.params.get("nodes") {
        Some(ParamValue::Number(count)) => *count,
        _ => default_size.into(),
    };
    failure.reason = msg!(
        "grader.cluster_size",
        reason = failure.reason.clone(),
        count = count
    );
}

fn run_random(
    protocol: &ScriptedProtocol,
    scenario: &Scenario,
    check: &RandomRuns,
    mut seeds: GraderRng,
) -> CheckResult {
    let pass_percent = check.progress.map_or(100, |progress| progress.pass_percent);
    let allowed_stalls = |runs: u32| runs * u32::from(100 - pass_percent) / 100;
    let mut bounds = Bounds::default();
    let mut work = 0;
    let mut stalls = 0;
    let mut first_stall = None;
    let mut missing_full_runs = (check.runs / RUNS_PER_FULL_RUN).min(MAX_EXTENDED_RUNS);
    while stalls <= allowed_stalls(check.runs) {
        let is_planned = bounds.runs < check.runs;
        bounds.hit_work_limit |= is_planned && work >= u64::from(check.max_events) * EVENT_COST;
        let is_extended = !is_planned || bounds.hit_work_limit;
        if is_extended && missing_full_runs == 0 {
            break;
        }
        let sizes = check.sizes(&protocol.nodes);
        let nodes = sizes[bounds.runs as usize % sizes.len()];
        let trial = Trial {
            protocol,
            scenario,
            check,
            nodes,
            seed: seeds.seed(),
            is_extended,
        };
        let outcome = trial.run(&Omissions::default());
        bounds.add_run(nodes, outcome.events);
        if is_extended || outcome.is_full {
            missing_full_runs = missing_full_runs.saturating_sub(1);
        }
        match &outcome.violation {
            None => work += outcome.work,
            // A stalled run is not charged, so that the work limit cannot distort the pass rate.
            // The number of such runs is limited instead.
            Some(violation) if violation.is_stall && pass_percent < 100 => {
                stalls += 1;
                first_stall.get_or_insert((trial, outcome));
            }
            Some(_) => return CheckResult::Failed(shrink(&trial, outcome)),
        }
    }
    let has_few_runs = bounds.runs < check.runs / MAX_COVERAGE_REDUCTION;
    let has_few_events = bounds.events < u64::from(check.max_events / MAX_COVERAGE_REDUCTION);
    if bounds.hit_work_limit && has_few_runs && has_few_events {
        let reason = msg!(
            "grader.too_much_work",
            runs = bounds.runs,
            planned = check.runs
        );
        return CheckResult::rejected(FailureKind::Wrong, reason);
    }
    let allowed = allowed_stalls(if bounds.hit_work_limit {
        bounds.runs
    } else {
        check.runs
    });
    match first_stall {
        Some((trial, outcome)) if stalls > allowed => {
            let mut failure = shrink(&trial, outcome);
            failure.reason = msg!(
                "grader.pass_rate",
                reason = failure.reason,
                failures = stalls,
                runs = bounds.runs,
                allowed = allowed
            );
            CheckResult::Failed(failure)
        }
        _ => CheckResult::Passed(bounds),
    }
}

/// Simplifies a failed run by leaving out the faults and delays that the failure does not need.
fn shrink(trial: &Trial<'_>, mut failed: trial::TrialOutcome) -> Failure {
    let symptom = |outcome: &trial::TrialOutcome| {
        let violation: &Violation = outcome.violation.as_ref()?;
        Some((violation.kind, violation.reason.key))
    };
    let mut omissions = Omissions::default();
    let mut candidate = Omissions {
        faults: true,
        ..Omissions::default()
    };
    let mut tried = Vec::new();
    let mut work = 0;
    while work < MAX_SHRINK_EVENTS * EVENT_COST {
        let outcome = trial.run(&candidate);
        work += outcome.work;
        if symptom(&outcome) == symptom(&failed) && outcome.schedule.len() < failed.schedule.len() {
            (omissions, failed) = (candidate, outcome);
        }
        let untried_delay = failed
            .schedule
            .iter()
            .rev()
            .find_map(|entry| match entry.action {
                Action::Delay { message, .. } if !tried.contains(&message) => Some(message),
                _ => None,
            });
        let Some(message) = untried_delay else { break };
        tried.push(message);
        candidate = omissions.clone();
        candidate.delays.push(message);
    }
    let violation = failed.violation.expect("only a failed run is shrunk");
    let scenario = trial.replay_scenario(failed.schedule);
    violation.into_failure(Replay {
        scenario,
        at: failed.ended_at,
    })
}

/// Returns the concrete protocol, whose VM state the checks read.
fn as_python(protocol: &DynProtocol) -> Option<&ScriptedProtocol> {
    protocol.downcast_ref()
}
