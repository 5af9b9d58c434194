//! Runs the passes of a counterexample search in time slices.

use std::collections::VecDeque;

use quorate_check::cluster::budgets::BudgetKind;
use quorate_check::cluster::scripted_clients::ScriptedClients;
use quorate_check::cluster::{Cluster, scenario};
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchCoverage};
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::inspect::Inspect;
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::counterexample::{Counterexample, build_counterexample};
use super::coverage::{Coverage, PassReport, StopReason};
use super::job::{SearchJob, actions_after};
use super::passes::{
    Pass, PassStrategy, PropertyGroup, is_falsifiable, passes, single_pass, unchecked_properties,
};
use crate::any::AnyProtocol;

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
    /// The sum of distinct states over all passes so far.
    pub total_states: u64,
    /// Memory used by this pass.
    pub bytes: u64,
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
    scenario: Scenario,
    protocol: AnyProtocol,
    /// The total number of passes, excluding skipped ones.
    pass_count: usize,
    pending_passes: VecDeque<Pass>,
    active: Option<ActivePass>,
    reports: Vec<PassReport>,
    exhausted_budgets: Vec<BudgetKind>,
    /// The properties for which a counterexample has been found.
    violated: Vec<PropertyId>,
    /// Whether a value was decided in any visited state, or `None` if no pass has checked that.
    decided: Option<bool>,
    /// The properties that the protocol claims to satisfy but that no pass checks.
    unchecked: Vec<PropertyId>,
}

impl CounterexampleSearch {
    /// Prepares a search. Fails if the job's scenario is invalid.
    pub fn new(job: SearchJob) -> Result<CounterexampleSearch, LocalizedMsg> {
        let (scenario, protocol) = job.prepare()?;
        let info = protocol.info();
        let pending = match &job.single_pass {
            Some(only) => vec![single_pass(&info, only, job.max_states)],
            None => passes(&info, job.check_liveness, job.max_states),
        };
        Ok(CounterexampleSearch {
            unchecked: unchecked_properties(&info, &pending),
            pass_count: pending.len(),
            pending_passes: pending.into(),
            active: None,
            reports: Vec::new(),
            exhausted_budgets: Vec::new(),
            violated: Vec::new(),
            decided: None,
            job,
            scenario,
            protocol,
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
            let (scenario, start_time) = (&self.scenario, self.job.start_time);
            counterexamples.extend(build_counterexample(
                &mut active.checker,
                violation,
                scenario,
                start_time,
            ));
        }
        match self.stop_reason(&active) {
            Some(reason) => self.finish_pass(&active, reason),
            None => self.active = Some(active),
        }
        counterexamples
    }

    /// Returns the progress of the current pass, or `None` if no pass is active.
    pub fn progress(&self) -> Option<SearchProgress> {
        let active = self.active.as_ref()?;
        let stats = active.checker.stats();
        let before = self.reports.iter().map(|report| u64::from(report.states));
        Some(SearchProgress {
            group: active.pass.group,
            strategy: active.pass.strategy,
            pass: self.reports.len() as u8 + 1,
            pass_count: self.pass_count as u8,
            states: stats.unique,
            max_states: active.pass.max_states,
            frontier: active.checker.frontier_len() as u32,
            depth: stats.depth,
            total_states: before.sum::<u64>() + u64::from(stats.unique),
            bytes: active.checker.peak_bytes() as u64,
        })
    }

    /// Returns the job's memory limit in bytes.
    pub fn max_bytes(&self) -> u64 {
        self.job.max_bytes
    }

    pub fn is_done(&self) -> bool {
        self.active.is_none() && self.pending_passes.is_empty()
    }

    /// Ends the current and all remaining passes with the given reason.
    pub fn stop(&mut self, reason: StopReason) {
        if let Some(active) = self.active.take() {
            self.finish_pass(&active, reason);
        }
        for pass in std::mem::take(&mut self.pending_passes) {
            self.reports.push(PassReport {
                group: pass.group,
                strategy: pass.strategy,
                states: 0,
                depth: 0,
                stop_reason: reason,
            });
        }
    }

    pub fn coverage(&self) -> Coverage {
        let ignored = actions_after(&self.scenario, self.job.start_time).filter(|entry| {
            !matches!(
                entry.action,
                Action::Request { .. } | Action::RequestOnce { .. } | Action::Admin { .. }
            )
        });
        Coverage {
            passes: self.reports.clone(),
            budgets: self.job.budgets,
            exhausted_budgets: self.exhausted_budgets.clone(),
            unchecked: self.unchecked.clone(),
            ignored_actions: ignored.count() as u32,
            decided: self.decided,
        }
    }

    /// Starts the next pass, if any.
    fn start_next_pass(&mut self) -> Option<ActivePass> {
        let pass = self.pending_passes.pop_front()?;
        let model = scenario::model_from(
            self.protocol.clone(),
            &self.scenario,
            self.job.start_time,
            self.job.budgets,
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
            checker: ModelChecker::new(model, pass.order, limits),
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
        let stats = active.checker.stats();
        self.reports.push(PassReport {
            group: active.pass.group,
            strategy: active.pass.strategy,
            states: stats.unique,
            depth: stats.depth,
            stop_reason: reason,
        });
        for budget in active.checker.model().exhausted_budgets() {
            if !self.exhausted_budgets.contains(&budget) {
                self.exhausted_budgets.push(budget);
            }
        }
        if active
            .pass
            .properties
            .contains(&PropertyId::SomeValueCommitted)
        {
            let unreached = active.checker.unreached_properties();
            let decided = !unreached.contains(&PropertyId::SomeValueCommitted);
            self.decided = Some(decided || self.decided == Some(true));
        }
        // If this pass visited every state or found every counterexample, the remaining passes for
        // the same properties are redundant.
        if matches!(
            reason,
            StopReason::AllStatesVisited | StopReason::AllPropertiesViolated
        ) {
            let before = self.pending_passes.len();
            self.pending_passes
                .retain(|pass| pass.group != active.pass.group);
            self.pass_count -= before - self.pending_passes.len();
        }
    }
}
