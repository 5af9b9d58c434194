//! Runs the passes of a counterexample search in time slices.

use std::collections::VecDeque;

use quorate_check::cluster::budgets::Cost;
use quorate_check::cluster::scripted_clients::Planned;
use quorate_check::cluster::{Cluster, scenario};
use quorate_check::model_checker::search::{Covered, Explorer, Limits};
use quorate_core::localized::Say;
use quorate_protocols::PropertyId;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::inspect::Teach;
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::counterexample::{Finding, finding};
use super::coverage::{Coverage, Ended, PassReport};
use super::job::{Job, later};
use super::passes::{Pass, Topic, Way, can_break, one_pass, passes, unjudged};

/// The progress of a running search.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Progress {
    pub topic: Topic,
    pub way: Way,
    /// The one-based number of the current pass.
    pub pass: u8,
    pub passes: u8,
    /// Distinct states visited in this pass.
    pub states: u32,
    pub most: u32,
    /// The size of the frontier.
    pub waiting: u32,
    /// The number of steps from the initial state to the states being expanded.
    pub depth: u32,
    /// The sum of distinct states over all passes so far.
    pub all_states: u64,
    /// Memory used by this pass.
    pub bytes: u64,
}

/// States expanded between checks for violations. Kept small because expansion time varies widely
/// between models.
pub const FEW: u64 = 16;

struct Running {
    pass: Pass,
    explorer: Explorer<Cluster<AnyProtocol, Planned>>,
    /// The number of the checker's violations already processed.
    reported: usize,
}

/// A counterexample search in progress.
pub struct Hunt {
    job: Job,
    scenario: Scenario,
    protocol: AnyProtocol,
    /// The total number of passes, excluding skipped ones.
    planned: usize,
    left: VecDeque<Pass>,
    running: Option<Running>,
    reports: Vec<PassReport>,
    ran_out: Vec<Cost>,
    found: Vec<PropertyId>,
    decided: Option<bool>,
    unjudged: Vec<PropertyId>,
}

impl Hunt {
    /// Prepares a search. Fails if the job's scenario is invalid.
    pub fn new(job: Job) -> Result<Hunt, Say> {
        let (scenario, protocol) = job.opened()?;
        let spec = protocol.spec();
        let left = match &job.only {
            Some(only) => vec![one_pass(&spec, only, job.states)],
            None => passes(&spec, job.ahead, job.states),
        };
        Ok(Hunt {
            unjudged: unjudged(&spec, &left),
            planned: left.len(),
            left: left.into(),
            running: None,
            reports: Vec::new(),
            ran_out: Vec::new(),
            found: Vec::new(),
            decided: None,
            job,
            scenario,
            protocol,
        })
    }

    /// Expands about `states` more states, stopping early at a violation. Returns the new
    /// counterexamples.
    pub fn run_for(&mut self, states: u64) -> Vec<Finding> {
        let Some(mut running) = self.running.take().or_else(|| self.next()) else {
            return Vec::new();
        };
        let mut left = states;
        while left > 0 && running.explorer.findings().len() == running.reported {
            running.explorer.run(left.min(FEW));
            left = left.saturating_sub(FEW);
        }
        let mut findings = Vec::new();
        while let Some(found) = running.explorer.findings().get(running.reported).copied() {
            running.reported += 1;
            let known = self.found.contains(&found.promise);
            if known || !can_break(found.promise.kind()) {
                continue;
            }
            self.found.push(found.promise);
            let (scenario, from) = (&self.scenario, self.job.from);
            findings.extend(finding(&mut running.explorer, found, scenario, from));
        }
        match self.ended(&running) {
            Some(ended) => self.close(&running, ended),
            None => self.running = Some(running),
        }
        findings
    }

    /// Returns the progress of the current pass, or `None` if no pass is active.
    pub fn progress(&self) -> Option<Progress> {
        let running = self.running.as_ref()?;
        let stats = running.explorer.stats();
        let before = self.reports.iter().map(|report| u64::from(report.states));
        Some(Progress {
            topic: running.pass.topic,
            way: running.pass.way,
            pass: self.reports.len() as u8 + 1,
            passes: self.planned as u8,
            states: stats.unique,
            most: running.pass.states,
            waiting: running.explorer.waiting() as u32,
            depth: stats.depth,
            all_states: before.sum::<u64>() + u64::from(stats.unique),
            bytes: running.explorer.bytes() as u64,
        })
    }

    /// Returns the job's memory limit in bytes.
    pub fn most_bytes(&self) -> u64 {
        self.job.bytes
    }

    pub fn is_done(&self) -> bool {
        self.running.is_none() && self.left.is_empty()
    }

    /// Ends the current and all remaining passes with the given reason.
    pub fn stop(&mut self, why: Ended) {
        if let Some(running) = self.running.take() {
            self.close(&running, why);
        }
        for pass in std::mem::take(&mut self.left) {
            self.reports.push(PassReport {
                topic: pass.topic,
                way: pass.way,
                states: 0,
                depth: 0,
                ended: why,
            });
        }
    }

    pub fn coverage(&self) -> Coverage {
        let left_out = later(&self.scenario, self.job.from).filter(|planned| {
            !matches!(
                planned.action,
                Action::Request { .. } | Action::Order { .. }
            )
        });
        Coverage {
            passes: self.reports.clone(),
            budgets: self.job.budgets,
            ran_out: self.ran_out.clone(),
            unjudged: self.unjudged.clone(),
            left_out: left_out.count() as u32,
            decided: self.decided,
        }
    }

    /// Starts the next pass, if any.
    fn next(&mut self) -> Option<Running> {
        let pass = self.left.pop_front()?;
        let model = scenario::model_from(
            self.protocol.clone(),
            &self.scenario,
            self.job.from,
            self.job.budgets,
            Some(&pass.about),
        );
        let model = match pass.topic {
            Topic::Answers => model.looking_ahead(),
            Topic::Values | Topic::History => model,
        };
        let limits = Limits {
            states: pass.states,
            ..Limits::NONE
        };
        Some(Running {
            explorer: Explorer::new(model, pass.order, limits),
            pass,
            reported: 0,
        })
    }

    /// Returns why the pass has ended, or `None` if it should continue.
    fn ended(&self, running: &Running) -> Option<Ended> {
        let stats = running.explorer.stats();
        let mut sought = running.pass.about.iter().filter(|id| can_break(id.kind()));
        if sought.all(|id| self.found.contains(id)) {
            return Some(Ended::Found);
        }
        if !stats.done {
            let too_much = running.explorer.bytes() as u64 > self.job.bytes;
            return too_much.then_some(Ended::Memory);
        }
        Some(match running.explorer.covered() {
            Some(Covered::All) => Ended::Everything,
            Some(Covered::Chance) => Ended::Chance,
            _ => Ended::States,
        })
    }

    fn close(&mut self, running: &Running, ended: Ended) {
        let stats = running.explorer.stats();
        self.reports.push(PassReport {
            topic: running.pass.topic,
            way: running.pass.way,
            states: stats.unique,
            depth: stats.depth,
            ended,
        });
        for cost in running.explorer.model().ran_out() {
            if !self.ran_out.contains(&cost) {
                self.ran_out.push(cost);
            }
        }
        if running.pass.about.contains(&PropertyId::Commits) {
            let unreached = running.explorer.unreached();
            let decided = !unreached.contains(&PropertyId::Commits);
            self.decided = Some(decided || self.decided == Some(true));
        }
        // A conclusive pass makes the remaining passes for the same properties redundant.
        if matches!(ended, Ended::Everything | Ended::Found) {
            let before = self.left.len();
            self.left.retain(|pass| pass.topic != running.pass.topic);
            self.planned -= before - self.left.len();
        }
    }
}
