//! Grades a program against a programming task: compiles it, simulates it, then model checks it.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocols::PropertyId;
use quorate_protocols::params::ParamValue;
use quorate_python::bytecode::line_column;
use quorate_python::compiler::compile;
use quorate_run::expect::check_expectations;
use quorate_run::search::{Counterexample, CounterexampleSearch, MEGABYTE, SearchJob, SinglePass};
use quorate_run::{first_new_violation, open};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::validate::CLIENT_TIMEOUT_RANGE;
use quorate_sim::scenario::{Scenario, permalink};

use super::{FailingProgram, Task, TaskSearch};

/// The state limit per search, which takes a few seconds to reach.
const MAX_STATES: u32 = 300_000;
/// The memory limit per search.
const MAX_BYTES: u64 = 300 * MEGABYTE;

/// The amount of search work done between checks for a counterexample.
const WORK_PER_SLICE: u64 = 1_000;

/// The interval at which pending timers are sampled.
const SAMPLE_INTERVAL: Micros = Micros::from_millis(50);

/// The scenario parameter that makes clients retry.
const RETRY_PARAM: &str = "retry_writes";

/// The result of grading a program.
#[derive(Clone, PartialEq, Debug)]
pub enum Grade {
    /// The scenario met its expectations and no search found a counterexample.
    Solved,
    /// The program cannot be compiled or started.
    Invalid { line: u32, reason: LocalizedMsg },
    /// The scenario violated a property or, if `property` is `None`, missed the task's expectations.
    ScenarioFailed {
        property: Option<PropertyId>,
        reason: LocalizedMsg,
        /// The source line responsible for the failure.
        line: Option<u32>,
        /// The message delay, if the failure appears only on a slower network than the task's.
        delay: Option<Micros>,
    },
    /// The search with this zero-based index found a counterexample.
    CounterexampleFound {
        search: usize,
        counterexample: Counterexample,
        reason: LocalizedMsg,
    },
}

impl Task {
    /// Grades a program, which takes a few seconds. Callers that cannot block should call
    /// `grade_scenario` and, if that passes, run the `search_jobs` incrementally.
    pub fn grade(&self, program: &str) -> Grade {
        if let Some(failure) = self.grade_scenario(program) {
            return failure;
        }
        for (search, job) in self.search_jobs(program).into_iter().enumerate() {
            match find_counterexample(job) {
                Ok(None) => {}
                Ok(Some((counterexample, reason))) => {
                    return Grade::CounterexampleFound {
                        search,
                        counterexample,
                        reason,
                    };
                }
                Err(reason) => return Grade::Invalid { line: 1, reason },
            }
        }
        Grade::Solved
    }

    /// Compiles and simulates a program without model checking it. Returns `None` if it passes.
    pub fn grade_scenario(&self, program: &str) -> Option<Grade> {
        let compiled = match compile(program) {
            Ok(compiled) => compiled,
            Err(error) => {
                let (line, _) = line_column(program, error.offset.0);
                let (line, reason) = (line as u32, error.message);
                return Some(Grade::Invalid { line, reason });
            }
        };
        let scenario_failed = |reason| Grade::ScenarioFailed {
            property: None,
            reason,
            line: None,
            delay: None,
        };
        // A program that never decides would satisfy agreement vacuously.
        if self
            .expect
            .properties
            .contains_key(PropertyId::Agreement.as_str())
            && !compiled.uses_builtin("decide")
        {
            return Some(scenario_failed(msg!("exercise.undecided")));
        }
        let mut run = match open(&self.scenario(program)) {
            Ok(run) => run,
            Err(reason) => return Some(Grade::Invalid { line: 1, reason }),
        };
        if !run.advance_bounded(self.expect.until) {
            return Some(scenario_failed(msg!("exercise.too_many_messages")));
        }
        let unmet_expectation = check_expectations(&mut run, &self.expect)
            .into_iter()
            .next();
        let properties = run.properties();
        if let Some(status) = first_new_violation(&[], &properties) {
            return Some(Grade::ScenarioFailed {
                property: Some(status.property.id),
                reason: status.reason.clone(),
                line: status
                    .violated_at
                    .and_then(|position| run.blame_line(position)),
                delay: None,
            });
        }
        // Randomized protocols are exempt from the slow network check, because they may need many
        // rounds.
        if unmet_expectation.is_some() || !self.tolerates_slow_network || compiled.uses_randomness()
        {
            return unmet_expectation.map(scenario_failed);
        }
        self.grade_slow_network(program)
    }

    /// Reruns the scenario with a message delay longer than any of the program's timeouts. A
    /// program that relies on timing for liveness then answers no request.
    fn grade_slow_network(&self, program: &str) -> Option<Grade> {
        let timeout = longest_timeout(&self.scenario(program), self.expect.until)?;
        let delay = timeout.saturating_add(SAMPLE_INTERVAL);
        let mut run = open(&self.scenario_with_delay(program, delay)).ok()?;
        run.advance_bounded(CLIENT_TIMEOUT_RANGE.1);
        let is_answered = run
            .history(usize::MAX)
            .iter()
            .any(|op| op.answered.is_some());
        (!is_answered).then(|| Grade::ScenarioFailed {
            property: None,
            reason: msg!("exercise.slow_network", delay = delay),
            line: None,
            delay: Some(delay),
        })
    }

    /// Returns the task's scenario with a fixed message delay and the maximum client timeout.
    pub fn scenario_with_delay(&self, program: &str, delay: Micros) -> Scenario {
        let mut scenario = self.scenario(program);
        scenario.network.delay = Delay::Fixed(delay);
        scenario.clients.timeout = CLIENT_TIMEOUT_RANGE.1;
        scenario
    }

    /// Returns the counterexample searches for a program.
    pub fn search_jobs(&self, program: &str) -> Vec<SearchJob> {
        let searches = self.searches.iter();
        searches
            .map(|search| search.job(self.scenario(program)))
            .collect()
    }

    /// Grades the task's own programs and returns a message for each whose grade differs from what
    /// the file declares.
    pub fn verify(&self) -> Vec<LocalizedMsg> {
        let mut programs = vec![
            ("/solution".to_owned(), &self.solution, "solved".to_owned()),
            (
                "/starter".to_owned(),
                &self.starter.program,
                self.starter.summary(),
            ),
        ];
        for (index, wrong) in self.wrong.iter().enumerate() {
            programs.push((format!("/wrong/{index}"), &wrong.program, wrong.summary()));
        }
        let mut errors = Vec::new();
        for (path, program, expected) in programs {
            let grade = self.grade(program);
            let actual = grade.summary();
            if actual == expected {
                continue;
            }
            let is_solution = expected == "solved";
            errors.push(match grade.reason() {
                None => msg!(
                    "error.param",
                    field = path,
                    reason = msg!("exercise.already_solved")
                ),
                Some(reason) if is_solution || matches!(grade, Grade::Invalid { .. }) => {
                    msg!("error.param", field = path, reason = reason)
                }
                Some(_) => msg!(
                    "file.unmet.mismatch",
                    field = path,
                    expected = expected,
                    found = actual
                ),
            });
        }
        errors
    }
}

/// Returns the longest remaining time of any node's timer, or `None` if no timer is ever pending.
/// Timers longer than the whole run are ignored.
fn longest_timeout(scenario: &Scenario, until: Micros) -> Option<Micros> {
    let mut run = open(scenario).ok()?;
    let mut longest = None;
    let mut now = Micros::ZERO;
    while now < until {
        now = now.saturating_add(SAMPLE_INTERVAL);
        run.advance_to(now);
        let nodes = run.cluster_view().nodes;
        let remaining = nodes
            .iter()
            .flat_map(|node| &node.timers)
            .map(|(_, deadline)| deadline.saturating_sub(now))
            .filter(|remaining| *remaining < until);
        longest = longest.max(remaining.max());
    }
    longest
}

impl FailingProgram {
    fn summary(&self) -> String {
        describe_failure(self.search, self.property.as_deref())
    }
}

impl Grade {
    /// Returns the source line responsible for the failure, if known.
    pub fn line(&self) -> Option<u32> {
        match self {
            Grade::Invalid { line, .. } => Some(*line),
            Grade::ScenarioFailed { line, .. } => *line,
            Grade::Solved | Grade::CounterexampleFound { .. } => None,
        }
    }

    /// Returns the message delay needed to reproduce the failure, if it differs from the task's.
    pub fn delay(&self) -> Option<Micros> {
        match self {
            Grade::ScenarioFailed { delay, .. } => *delay,
            _ => None,
        }
    }

    /// Returns a description of the failure, or `None` if the task is solved.
    pub fn reason(&self) -> Option<LocalizedMsg> {
        match self {
            Grade::Solved => None,
            Grade::Invalid { line, reason } => Some(msg!(
                "editor.runtime_error",
                line = *line,
                reason = reason.clone()
            )),
            Grade::ScenarioFailed { reason, .. } | Grade::CounterexampleFound { reason, .. } => {
                Some(reason.clone())
            }
        }
    }

    fn summary(&self) -> String {
        match self {
            Grade::Solved => "solved".to_owned(),
            Grade::Invalid { line, .. } => format!("line {line}"),
            Grade::ScenarioFailed { property, .. } => {
                describe_failure(None, property.map(PropertyId::as_str))
            }
            Grade::CounterexampleFound {
                search,
                counterexample,
                ..
            } => describe_failure(Some(search + 1), Some(counterexample.property.as_str())),
        }
    }
}

/// Describes how a program fails in the terms of the task file, so that expected and actual
/// failures can be compared.
fn describe_failure(search: Option<usize>, property: Option<&str>) -> String {
    let property = property.unwrap_or("expect");
    match search {
        Some(search) => format!("search {search}, {property}"),
        None => property.to_owned(),
    }
}

/// Runs a search until its first counterexample, and returns that with a description of the
/// violation.
fn find_counterexample(
    job: SearchJob,
) -> Result<Option<(Counterexample, LocalizedMsg)>, LocalizedMsg> {
    let scenario = job.scenario()?;
    let mut search = CounterexampleSearch::new(job)?;
    while !search.is_done() {
        if let Some(counterexample) = search.run_for(WORK_PER_SLICE).into_iter().next() {
            let violation = counterexample.replay(scenario);
            let reason = violation.map_or_else(
                || {
                    msg!(
                        "search.found.announce",
                        property = counterexample.property.as_str()
                    )
                },
                |violation| violation.reason,
            );
            return Ok(Some((counterexample, reason)));
        }
    }
    Ok(None)
}

impl TaskSearch {
    fn job(&self, mut scenario: Scenario) -> SearchJob {
        if let Some(schedule) = &self.schedule {
            scenario.schedule.clone_from(schedule);
        }
        // Unknown names are reported when the task is validated.
        let properties: Vec<PropertyId> = self
            .properties
            .iter()
            .filter_map(|name| name.parse().ok())
            .collect();
        // Liveness violations are visible only to clients that retry.
        let check_liveness = properties.contains(&PropertyId::RequestsAnswered);
        if check_liveness {
            let enabled = ParamValue::switch(true);
            scenario.params.insert(RETRY_PARAM.to_owned(), enabled);
        }
        SearchJob {
            link: permalink::encode(&scenario),
            start_time: Micros::ZERO,
            budgets: self.budgets(),
            extra_requests: 0,
            check_liveness,
            max_states: MAX_STATES,
            max_bytes: MAX_BYTES,
            single_pass: Some(SinglePass {
                properties,
                strategy: self.strategy,
            }),
        }
    }
}
