//! Runs the passes of a counterexample search in time slices.

use std::collections::VecDeque;

use quorate_check::cluster::scripted_clients::ScriptedClients;
use quorate_check::cluster::{Cluster, scenario};
use quorate_check::model_checker::search::{
    Limits, ModelChecker, PropertyViolation, SearchCoverage,
};
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::inspect::Inspect;
use quorate_sim::action::Action;
use quorate_sim::scenario::{Scenario, permalink};
use serde::{Deserialize, Serialize};

use super::counterexample::{Counterexample, build_counterexample};
use super::coverage::{Coverage, PassReport, StopReason};
use super::job::{SearchJob, actions_after};
use super::passes::{
    Pass, PassStrategy, PropertyGroup, is_falsifiable, passes, unchecked_properties,
};
use super::workload::{Case, cases};
use crate::any::AnyProtocol;
use crate::build_protocol;

/// The progress of a running search.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SearchProgress {
    pub group: PropertyGroup,
    pub strategy: PassStrategy,
    /// The one-based number of the current pass.
    pub pass: u8,
    pub pass_count: u8,
    /// Distinct states visited in this pass.
    pub states: u32,
    pub max_states: u32,
    /// The number of states that have been discovered but not yet expanded.
    pub frontier: u32,
    /// The number of steps from the initial state to the states being expanded.
    pub depth: u32,
}

/// States expanded between checks for violations. Kept small because expansion time varies widely
/// between models.
pub const STATES_PER_BATCH: u64 = 16;

struct ActivePass {
    pass: Pass,
    checker: ModelChecker<Cluster<AnyProtocol, ScriptedClients>>,
    /// The number of the checker's violations already processed.
    reported: usize,
}

/// A counterexample search in progress.
pub struct CounterexampleSearch {
    job: SearchJob,
    /// The scenario of the job.
    scenario: Scenario,
    cases: Vec<Case>,
    /// The total number of passes, excluding skipped ones.
    pass_count: usize,
    pending_passes: VecDeque<Pass>,
    active: Option<ActivePass>,
    /// The coverage of the finished passes.
    coverage: Coverage,
    /// The properties for which a counterexample has been found.
    violated: Vec<PropertyId>,
}

impl CounterexampleSearch {
    /// Prepares a search. Fails if the job's scenario is invalid.
    pub fn new(job: SearchJob) -> Result<CounterexampleSearch, LocalizedMsg> {
        let scenario = job.scenario()?;
        let protocol = build_protocol(&scenario)?;
        let info = protocol.info();
        let cases = cases(&job, &scenario, &protocol);
        let pending = passes(&job, &info, &cases);
        let ignored = actions_after(&scenario, job.start_time).filter(|entry| {
            !matches!(
                entry.action,
                Action::Request { .. } | Action::RequestOnce { .. } | Action::Admin { .. }
            )
        });
        Ok(CounterexampleSearch {
            coverage: Coverage {
                passes: Vec::new(),
                budgets: job.budgets,
                exhausted_budgets: Vec::new(),
                unchecked: unchecked_properties(&info, &pending),
                ignored_actions: ignored.count() as u32,
                decided: None,
            },
            pass_count: pending.len(),
            pending_passes: pending.into(),
            active: None,
            violated: Vec::new(),
            job,
            scenario,
            cases,
        })
    }

    /// Expands about `states` more states, stopping early at a violation. Returns the new
    /// counterexamples.
    pub fn run_for(&mut self, states: u64) -> Vec<Counterexample> {
        let Some(mut active) = self.active.take().or_else(|| self.start_next_pass()) else {
            return Vec::new();
        };
        let mut remaining = states;
        while remaining > 0 && active.checker.violations().len() == active.reported {
            active.checker.run(remaining.min(STATES_PER_BATCH));
            remaining = remaining.saturating_sub(STATES_PER_BATCH);
        }
        let mut counterexamples = Vec::new();
        while let Some(violation) = active.checker.violations().get(active.reported).copied() {
            active.reported += 1;
            let known = self.violated.contains(&violation.property);
            if known || !is_falsifiable(violation.property.kind()) {
                continue;
            }
            self.violated.push(violation.property);
            counterexamples.extend(self.counterexample(&mut active, violation));
        }
        match self.stop_reason(&active) {
            Some(reason) => self.finish_pass(&active, reason),
            None => self.active = Some(active),
        }
        counterexamples
    }

    fn counterexample(
        &self,
        active: &mut ActivePass,
        violation: PropertyViolation,
    ) -> Option<Counterexample> {
        let scenario = &self.cases[active.pass.case].scenario;
        let start_time = self.job.start_time;
        let mut found = build_counterexample(&mut active.checker, violation, scenario, start_time)?;
        let has_other_params = scenario.params != self.scenario.params;
        found.link = has_other_params.then(|| permalink::encode(scenario));
        Some(found)
    }

    /// Returns the progress of the current pass, or `None` if no pass is active.
    pub fn progress(&self) -> Option<SearchProgress> {
        let active = self.active.as_ref()?;
        let stats = active.checker.stats();
        Some(SearchProgress {
            group: active.pass.group,
            strategy: active.pass.strategy,
            pass: self.coverage.passes.len() as u8 + 1,
            pass_count: self.pass_count as u8,
            states: stats.unique,
            max_states: active.pass.max_states,
            frontier: active.checker.frontier_len() as u32,
            depth: stats.depth,
        })
    }

    pub fn is_done(&self) -> bool {
        self.active.is_none() && self.pending_passes.is_empty()
    }

    /// Ends the search if `bytes`, the memory use of the whole process, exceeds the job's limit.
    pub fn enforce_memory_limit(&mut self, bytes: u64) {
        if bytes > self.job.max_bytes {
            self.coverage = self.coverage_if_stopped(StopReason::MemoryLimit);
            self.active = None;
            self.pending_passes.clear();
        }
    }

    /// Returns the coverage so far, in which the unfinished passes count as cancelled.
    pub fn coverage(&self) -> Coverage {
        self.coverage_if_stopped(StopReason::Cancelled)
    }

    fn coverage_if_stopped(&self, stop_reason: StopReason) -> Coverage {
        let mut coverage = self.coverage.clone();
        if let Some(active) = &self.active {
            active.add_to(&mut coverage, stop_reason);
        }
        let unstarted = self.pending_passes.iter().map(|pass| PassReport {
            group: pass.group,
            strategy: pass.strategy,
            states: 0,
            depth: 0,
            stop_reason,
        });
        coverage.passes.extend(unstarted);
        coverage
    }

    /// Starts the next pass, if any.
    fn start_next_pass(&mut self) -> Option<ActivePass> {
        let pass = self.pending_passes.pop_front()?;
        let case = &self.cases[pass.case];
        let model = scenario::model_from(
            build_protocol(&case.scenario).expect("the cases of a valid scenario are valid"),
            &case.scenario,
            self.job.start_time,
            case.budgets,
            Some(&pass.properties),
        );
        let model = match pass.group {
            PropertyGroup::Liveness => model.with_liveness_in_all_states(),
            PropertyGroup::Safety | PropertyGroup::Linearizability => model,
        };
        let limits = Limits {
            states: pass.max_states,
            ..Limits::NONE
        };
        Some(ActivePass {
            checker: ModelChecker::new(model, pass.order(), limits),
            pass,
            reported: 0,
        })
    }

    /// Returns why the pass has ended, or `None` if it should continue.
    fn stop_reason(&self, active: &ActivePass) -> Option<StopReason> {
        let stats = active.checker.stats();
        let mut falsifiable = active
            .pass
            .properties
            .iter()
            .filter(|id| is_falsifiable(id.kind()));
        if falsifiable.all(|id| self.violated.contains(id)) {
            return Some(StopReason::AllPropertiesViolated);
        }
        if !stats.done {
            let over_limit = active.checker.peak_bytes() as u64 > self.job.max_bytes;
            return over_limit.then_some(StopReason::MemoryLimit);
        }
        Some(match active.checker.coverage() {
            Some(SearchCoverage::Exhaustive) => StopReason::AllStatesVisited,
            Some(SearchCoverage::Sampled) => StopReason::SamplingFinished,
            _ => StopReason::StateLimit,
        })
    }

    fn finish_pass(&mut self, active: &ActivePass, reason: StopReason) {
        active.add_to(&mut self.coverage, reason);
        // If this pass visited every state or found every counterexample, the remaining passes for
        // the same case and properties are redundant.
        if matches!(
            reason,
            StopReason::AllStatesVisited | StopReason::AllPropertiesViolated
        ) {
            let before = self.pending_passes.len();
            self.pending_passes
                .retain(|pass| (pass.case, pass.group) != (active.pass.case, active.pass.group));
            self.pass_count -= before - self.pending_passes.len();
        }
    }
}

impl ActivePass {
    /// Adds what this pass has explored to `coverage`.
    fn add_to(&self, coverage: &mut Coverage, stop_reason: StopReason) {
        let stats = self.checker.stats();
        coverage.passes.push(PassReport {
            group: self.pass.group,
            strategy: self.pass.strategy,
            states: stats.unique,
            depth: stats.depth,
            stop_reason,
        });
        for budget in self.checker.model().exhausted_budgets() {
            if !coverage.exhausted_budgets.contains(&budget) {
                coverage.exhausted_budgets.push(budget);
            }
        }
        if self
            .pass
            .properties
            .contains(&PropertyId::SomeValueCommitted)
        {
            let unreached = self.checker.unreached_properties();
            let decided = !unreached.contains(&PropertyId::SomeValueCommitted);
            coverage.decided = Some(decided || coverage.decided == Some(true));
        }
    }
}
