//! Grades a program against a coding task: compiles it, simulates it, then model checks it.

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_protocols::PropertyId;
use quorate_protocols::params::ParamValue;
use quorate_python::bytecode::place;
use quorate_python::compiler::compile;
use quorate_run::expect::unmet;
use quorate_run::search::{Finding, Hunt, Job, MEGABYTE, Only};
use quorate_run::{first_broken, open};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::validate::PATIENCE;
use quorate_sim::scenario::{Scenario, permalink};

use super::{Attempt, ProgramTask, Search};

/// The state limit per search, which takes a few seconds to reach.
const STATES: u32 = 300_000;
const BYTES: u64 = 300 * MEGABYTE;

/// The amount of search work done between checks for a counterexample.
const SLICE: u64 = 1_000;

/// The interval at which pending timers are sampled.
const STRIDE: Micros = Micros::from_millis(50);

/// The scenario parameter that makes clients retry.
const REPEAT: &str = "repeat";

/// The result of grading a program.
#[derive(Clone, PartialEq, Debug)]
pub enum Outcome {
    /// The scenario met its expectations and no search found a counterexample.
    Solved,
    /// The program cannot be compiled or started.
    Mistake { line: u32, why: Say },
    /// The scenario violated a property or, if `promise` is `None`, missed the task's expectations.
    Fails {
        promise: Option<PropertyId>,
        why: Say,
        /// The source line responsible for the failure.
        line: Option<u32>,
        /// The message delay, if the failure appears only on a slower network than the task's.
        delay: Option<Micros>,
    },
    /// The search with this zero-based index found a counterexample.
    Breaks {
        search: usize,
        finding: Finding,
        why: Say,
    },
}

impl ProgramTask {
    /// Grades a program, which takes a few seconds. Callers that cannot block should call
    /// `judge_run` and, if that passes, run the `jobs` incrementally.
    pub fn judge(&self, program: &str) -> Outcome {
        if let Some(wrong) = self.judge_run(program) {
            return wrong;
        }
        for (search, job) in self.jobs(program).into_iter().enumerate() {
            match found(job) {
                Ok(None) => {}
                Ok(Some((finding, why))) => {
                    return Outcome::Breaks {
                        search,
                        finding,
                        why,
                    };
                }
                Err(why) => return Outcome::Mistake { line: 1, why },
            }
        }
        Outcome::Solved
    }

    /// Compiles and simulates a program without model checking it. Returns `None` if it passes.
    pub fn judge_run(&self, program: &str) -> Option<Outcome> {
        let compiled = match compile(program) {
            Ok(compiled) => compiled,
            Err(wrong) => {
                let (line, _) = place(program, wrong.at.0);
                let (line, why) = (line as u32, wrong.why);
                return Some(Outcome::Mistake { line, why });
            }
        };
        let fails = |why| Outcome::Fails {
            promise: None,
            why,
            line: None,
            delay: None,
        };
        // A program that never decides would satisfy agreement vacuously.
        if self
            .expect
            .promises
            .contains_key(PropertyId::Agreement.as_str())
            && !compiled.uses("decide")
        {
            return Some(fails(say!("task.undecided")));
        }
        let mut run = match open(&self.scenario(program)) {
            Ok(run) => run,
            Err(why) => return Some(Outcome::Mistake { line: 1, why }),
        };
        if !run.run_on(self.expect.until) {
            return Some(fails(say!("task.too_much")));
        }
        let unmet = unmet(&mut run, &self.expect).into_iter().next();
        let promises = run.promises();
        if let Some(state) = first_broken(&[], &promises) {
            return Some(Outcome::Fails {
                promise: Some(state.promise.id),
                why: state.why.clone(),
                line: state.broken_at.and_then(|at| run.line_to_mend(at)),
                delay: None,
            });
        }
        // Randomized protocols are exempt from the slow network check, because they may need many
        // rounds.
        if unmet.is_some() || !self.slower || compiled.uses("random") {
            return unmet.map(fails);
        }
        self.judge_slower(program)
    }

    /// Reruns the scenario with a message delay longer than any of the program's timeouts. A
    /// program that relies on timing for liveness then answers no request.
    fn judge_slower(&self, program: &str) -> Option<Outcome> {
        let pause = longest_pause(&self.scenario(program), self.expect.until)?;
        let delay = pause.plus(STRIDE);
        let mut run = open(&self.slowed(program, delay)).ok()?;
        run.run_on(PATIENCE.1);
        let is_answered = run
            .history(usize::MAX)
            .iter()
            .any(|seen| seen.answered.is_some());
        (!is_answered).then(|| Outcome::Fails {
            promise: None,
            why: say!("task.slower", delay = delay),
            line: None,
            delay: Some(delay),
        })
    }

    /// Returns the task's scenario with a fixed message delay and the maximum client timeout.
    pub fn slowed(&self, program: &str, delay: Micros) -> Scenario {
        let mut scenario = self.scenario(program);
        scenario.network.delay = Delay::Fixed(delay);
        scenario.clients.patience = PATIENCE.1;
        scenario
    }

    /// Returns the counterexample searches for a program.
    pub fn jobs(&self, program: &str) -> Vec<Job> {
        let searches = self.searches.iter();
        searches
            .map(|search| search.job(self.scenario(program)))
            .collect()
    }

    /// Grades the task's own programs and returns a message for each whose grade differs from what
    /// the file declares.
    pub fn unproven(&self) -> Vec<Say> {
        let mut programs = vec![
            ("/solution".to_owned(), &self.solution, "solved".to_owned()),
            ("/begin".to_owned(), &self.begin.program, self.begin.shown()),
        ];
        for (at, wrong) in self.wrong.iter().enumerate() {
            programs.push((format!("/wrong/{at}"), &wrong.program, wrong.shown()));
        }
        let mut unproven = Vec::new();
        for (what, program, expected) in programs {
            let outcome = self.judge(program);
            let found = outcome.shown();
            if found == expected {
                continue;
            }
            let is_good = expected == "solved";
            unproven.push(match outcome.why() {
                None => say!("error.param", field = what, why = say!("task.already")),
                Some(why) if is_good || matches!(outcome, Outcome::Mistake { .. }) => {
                    say!("error.param", field = what, why = why)
                }
                Some(_) => say!(
                    "file.unmet.other",
                    what = what,
                    expected = expected,
                    found = found
                ),
            });
        }
        unproven
    }
}

/// Returns the longest remaining time of any node's timer, or `None` if no timer is ever pending.
/// Timers longer than the whole run are ignored.
fn longest_pause(scenario: &Scenario, until: Micros) -> Option<Micros> {
    let mut run = open(scenario).ok()?;
    let mut longest = None;
    let mut now = Micros::ZERO;
    while now < until {
        now = now.plus(STRIDE);
        run.advance_to(now);
        let nodes = run.stage().nodes;
        let due = nodes
            .iter()
            .flat_map(|node| &node.timers)
            .map(|timer| timer.1.minus(now))
            .filter(|wait| *wait < until);
        longest = longest.max(due.max());
    }
    longest
}

impl Attempt {
    fn shown(&self) -> String {
        shown(self.search, self.promise.as_deref())
    }
}

impl Outcome {
    /// Returns the source line responsible for the failure, if known.
    pub fn line(&self) -> Option<u32> {
        match self {
            Outcome::Mistake { line, .. } => Some(*line),
            Outcome::Fails { line, .. } => *line,
            Outcome::Solved | Outcome::Breaks { .. } => None,
        }
    }

    /// Returns the message delay needed to reproduce the failure, if it differs from the task's.
    pub fn delay(&self) -> Option<Micros> {
        match self {
            Outcome::Fails { delay, .. } => *delay,
            _ => None,
        }
    }

    /// Returns a description of the failure, or `None` if the task is solved.
    pub fn why(&self) -> Option<Say> {
        match self {
            Outcome::Solved => None,
            Outcome::Mistake { line, why } => {
                Some(say!("own.fault", line = *line, why = why.clone()))
            }
            Outcome::Fails { why, .. } | Outcome::Breaks { why, .. } => Some(why.clone()),
        }
    }

    fn shown(&self) -> String {
        match self {
            Outcome::Solved => "solved".to_owned(),
            Outcome::Mistake { line, .. } => format!("line {line}"),
            Outcome::Fails { promise, .. } => shown(None, promise.map(PropertyId::as_str)),
            Outcome::Breaks {
                search, finding, ..
            } => shown(Some(search + 1), Some(finding.promise.as_str())),
        }
    }
}

/// Describes how a program fails in the terms of the task file, so that expected and actual
/// failures can be compared.
fn shown(search: Option<usize>, promise: Option<&str>) -> String {
    let promise = promise.unwrap_or("expect");
    match search {
        Some(search) => format!("search {search}, {promise}"),
        None => promise.to_owned(),
    }
}

/// Runs a search until its first counterexample, and returns that with a description of the
/// violation.
fn found(job: Job) -> Result<Option<(Finding, Say)>, Say> {
    let scenario = job.scenario()?;
    let mut hunt = Hunt::new(job)?;
    while !hunt.is_done() {
        if let Some(finding) = hunt.run_for(SLICE).into_iter().next() {
            let broken = finding.played(scenario);
            let why = broken.map_or_else(
                || say!("hunt.found.said", promise = finding.promise.as_str()),
                |broken| broken.why,
            );
            return Ok(Some((finding, why)));
        }
    }
    Ok(None)
}

impl Search {
    fn job(&self, mut scenario: Scenario) -> Job {
        if let Some(plan) = &self.plan {
            scenario.plan.clone_from(plan);
        }
        // Unknown names are reported when the task is validated.
        let about: Vec<PropertyId> = self
            .about
            .iter()
            .filter_map(|name| name.parse().ok())
            .collect();
        // Liveness violations are visible only to clients that retry.
        let ahead = about.contains(&PropertyId::Answered);
        if ahead {
            let again = ParamValue::switch(true);
            scenario.params.insert(REPEAT.to_owned(), again);
        }
        Job {
            link: permalink::encode(&scenario),
            from: Micros::ZERO,
            budgets: self.budgets(),
            requests: 0,
            ahead,
            states: STATES,
            bytes: BYTES,
            only: Some(Only {
                about,
                way: self.way,
            }),
        }
    }
}
