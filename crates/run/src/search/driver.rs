//! Runs the passes of a counterexample search in time slices.

use std::collections::{BTreeMap, VecDeque};

use quorate_check::cluster::scripted_clients::ScriptedClients;
use quorate_check::cluster::{Cluster, Step, scenario};
use quorate_check::model_checker::search::{
    Limits, ModelChecker, PropertyViolation, SearchCoverage,
};
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::inspect::Inspect;
use quorate_sim::action::Action;
use quorate_sim::scenario::{Scenario, permalink};
use serde::{Deserialize, Serialize};

use super::Omission;
use super::counterexample::{Counterexample, build_counterexample};
use super::coverage::{CaseReport, Coverage, PassReport, StopReason};
use super::job::{SearchJob, actions_after, is_workload};
use super::missed::SearchOutcome;
use super::passes::{
    Pass, PassStrategy, PropertyGroup, is_falsifiable, passes, unchecked_properties,
};
use super::workload::{Case, Goal, cases, library_cases};
use crate::build_protocol;

/// The progress of a running search.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SearchProgress {
    pub group: PropertyGroup,
    pub strategy: PassStrategy,
    /// The one-based number of the current pass.
    pub pass: u32,
    pub pass_count: u32,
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
    checker: ModelChecker<Cluster<DynProtocol, ScriptedClients>>,
    /// The number of the checker's violations already processed.
    reported: usize,
}

/// A counterexample search in progress.
pub struct CounterexampleSearch {
    job: SearchJob,
    /// The scenario of the job.
    scenario: Scenario,
    cases: Vec<Case>,
    pending_passes: VecDeque<Pass>,
    active: Option<ActivePass>,
    /// The coverage of the finished passes.
    coverage: Coverage,
    /// The steps of each counterexample in the job's scenario, by property.
    traces: BTreeMap<PropertyId, Vec<Step<DynProtocol>>>,
    /// The properties that some pass has checked in states in which they could have failed.
    exercised: Vec<PropertyId>,
    /// The counterexamples that are held back while the search looks for ones that can be played.
    unplayable: BTreeMap<PropertyId, Counterexample>,
}

impl CounterexampleSearch {
    /// Prepares a search. Fails if the job's scenario is invalid.
    pub fn new(job: SearchJob) -> Result<CounterexampleSearch, LocalizedMsg> {
        let scenario = job.scenario()?;
        let protocol = build_protocol(&scenario)?;
        let info = protocol.info();
        let mut cases = cases(&job, &scenario, &protocol);
        let case_reports = cases.iter().map(case_report).collect();
        cases.extend(library_cases(&job)?);
        let pending = passes(&job, &info, &cases);
        let checked: Vec<PropertyId> = pending
            .iter()
            .flat_map(|pass| pass.properties.clone())
            .collect();
        let ignored = actions_after(&scenario, job.start_time).filter(|entry| {
            !is_workload(entry) && !matches!(entry.action, Action::PlaceClient { .. })
        });
        Ok(CounterexampleSearch {
            coverage: Coverage {
                passes: Vec::new(),
                cases: case_reports,
                budgets: job.budgets,
                exhausted_budgets: Vec::new(),
                unchecked: unchecked_properties(&info, &pending),
                unexercised: Vec::new(),
                omissions: Omission::of(&scenario, &protocol, job.budgets, &checked),
                ignored_actions: ignored.count() as u32,
                missed: Vec::new(),
            },
            pending_passes: pending.into(),
            active: None,
            traces: BTreeMap::new(),
            exercised: Vec::new(),
            unplayable: BTreeMap::new(),
            job,
            scenario,
            cases,
        })
    }

    /// Expands about `states` more states, stopping early at a violation. Returns the new
    /// counterexamples, except for the [`unplayable`](Self::unplayable) ones.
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
            let known = self.traces.contains_key(&violation.property);
            if known || !is_falsifiable(violation.property.kind()) {
                continue;
            }
            counterexamples.extend(self.counterexample(&mut active, violation));
        }
        match self.stop_reason(&active) {
            Some(reason) => self.finish_pass(&active, reason),
            None => self.active = Some(active),
        }
        counterexamples
    }

    /// Returns the counterexamples that cannot be played and have no replacement yet. Only a job with
    /// library starts holds them back. They are among the results wherever the search ends.
    pub fn unplayable(&self) -> Vec<Counterexample> {
        self.unplayable.values().cloned().collect()
    }

    /// Minimizes and schedules a violation.
    fn counterexample(
        &mut self,
        active: &mut ActivePass,
        violation: PropertyViolation,
    ) -> Option<Counterexample> {
        let path = active.checker.counterexample(violation)?;
        let model = active.checker.model();
        let steps: Vec<_> = path.into_iter().map(|step| model.step(step)).collect();
        let case = &self.cases[active.pass.case];
        let mut found = build_counterexample(model, case, violation.property, &steps);
        let is_in_library = active.pass.is_in_library;
        if let Goal::Library(index) = case.goal {
            found.library_start = Some(self.job.library_starts[index].clone());
        } else if case.scenario.params != self.scenario.params {
            found.link = Some(permalink::encode(&Scenario {
                params: case.scenario.params.clone(),
                ..self.scenario.clone()
            }));
        }
        // Without steps, the run has violated the property already.
        if found.schedule.is_none() && !steps.is_empty() && !self.job.library_starts.is_empty() {
            self.unplayable.entry(violation.property).or_insert(found);
            return None;
        }
        // The library is only a fallback, so one counterexample makes it unnecessary.
        self.pending_passes.retain(|pass| !pass.is_in_library);
        if is_in_library {
            // The job's own scenario may still have a counterexample to the same property.
            return Some(found);
        }
        self.unplayable.remove(&violation.property);
        self.traces.insert(violation.property, steps);
        let is_open = |id: &PropertyId| is_falsifiable(id.kind()) && !self.traces.contains_key(id);
        self.pending_passes
            .retain(|pass| pass.properties.iter().any(is_open));
        Some(found)
    }

    /// Returns the steps of the counterexample to a property, with their messages and timers.
    pub fn trace(&self, property: PropertyId) -> Option<&[Step<DynProtocol>]> {
        self.traces.get(&property).map(Vec::as_slice)
    }

    /// Returns the progress of the current pass, or `None` if no pass is active.
    pub fn progress(&self) -> Option<SearchProgress> {
        let active = self.active.as_ref()?;
        let stats = active.checker.stats();
        Some(SearchProgress {
            group: active.pass.group,
            strategy: active.pass.strategy,
            pass: self.coverage.passes.len() as u32 + 1,
            pass_count: (self.coverage.passes.len() + 1 + self.pending_passes.len()) as u32,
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

    /// Returns the coverage so far, in which the unfinished passes count as cancelled. Once the
    /// search is done, this also simulates the rest of the run.
    pub fn coverage(&self) -> Coverage {
        let mut coverage = self.coverage_if_stopped(StopReason::Cancelled);
        if self.is_done() {
            let refuted: Vec<PropertyId> = self.traces.keys().copied().collect();
            let outcome = SearchOutcome {
                from: Some(self.job.start_time),
                budgets: self.job.budgets,
                unchecked: &coverage.unchecked,
                refuted: &refuted,
            };
            coverage.missed = outcome.missed_violations(&self.scenario);
        }
        coverage
    }

    fn coverage_if_stopped(&self, stop_reason: StopReason) -> Coverage {
        let mut coverage = self.coverage.clone();
        if let Some(active) = &self.active {
            active.add_to(&mut coverage, stop_reason);
        }
        let unstarted = self.pending_passes.iter();
        coverage
            .passes
            .extend(unstarted.map(|pass| unstarted_report(pass, stop_reason)));
        let active = self.active.as_ref();
        let exercised_now = active.map_or_default(ActivePass::exercised_properties);
        coverage.unexercised.retain(|id| {
            !self.exercised.contains(id)
                && !exercised_now.contains(id)
                && !self.traces.contains_key(id)
        });
        coverage
    }

    /// Starts the next pass, if any.
    fn start_next_pass(&mut self) -> Option<ActivePass> {
        let pass = self.pending_passes.pop_front()?;
        let case = &self.cases[pass.case];
        let protocol =
            build_protocol(&case.scenario).expect("the cases of a valid scenario are valid");
        let workload = scenario::without_missing_targets(&case.scenario, protocol.size());
        let model = scenario::build_model(
            protocol,
            &workload,
            case.budgets,
            &pass.properties,
            Some(case.start_time),
        )
        .expect("a pass checks properties that its case guarantees");
        let model = match pass.group {
            PropertyGroup::Liveness => model.with_liveness_in_all_states(),
            PropertyGroup::Safety | PropertyGroup::Linearizability => model,
        };
        let model = if pass.keeps_cuts {
            model.without_healing()
        } else {
            model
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
        let is_violated = |id: &PropertyId| {
            let mut violations = active.checker.violations().iter();
            self.traces.contains_key(id) || violations.any(|found| found.property == *id)
        };
        if falsifiable.all(is_violated) {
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
        self.exercised.extend(active.exercised_properties());
        let finished = &active.pass;
        if reason.is_conclusive() {
            // The remaining passes for the same case and properties are then redundant.
            self.pending_passes.retain(|pass| {
                (pass.case, pass.group) != (finished.case, finished.group)
                    || finished.keeps_cuts && !pass.keeps_cuts
            });
        } else if active.checker.model().can_heal() {
            // The healed cluster has far more states, which can crowd out a bug of the cut one.
            self.pending_passes.push_front(Pass {
                keeps_cuts: true,
                ..finished.clone()
            });
        }
    }
}

fn case_report(case: &Case) -> CaseReport {
    let later = actions_after(&case.scenario, case.start_time);
    CaseReport {
        requests: later
            .filter_map(|entry| entry.action.as_request())
            .collect(),
        budgets: case.budgets,
    }
}

fn unstarted_report(pass: &Pass, stop_reason: StopReason) -> PassReport {
    PassReport {
        case: (!pass.keeps_cuts).then_some(pass.case),
        group: pass.group,
        strategy: pass.strategy,
        states: 0,
        generated: 0,
        depth: 0,
        stop_reason,
    }
}

impl ActivePass {
    /// Adds what this pass has explored to `coverage`.
    fn add_to(&self, coverage: &mut Coverage, stop_reason: StopReason) {
        let stats = self.checker.stats();
        let model = self.checker.model();
        coverage.passes.push(PassReport {
            states: stats.unique,
            generated: stats.generated,
            depth: stats.depth,
            ..unstarted_report(&self.pass, stop_reason)
        });
        if self.pass.is_in_library {
            return;
        }
        // A case with fewer faults than the job allows says nothing about the job's budgets.
        for kind in model.exhausted_budgets() {
            let is_job_limit = model.budgets().get(kind) == coverage.budgets.get(kind);
            if is_job_limit && !coverage.exhausted_budgets.contains(&kind) {
                coverage.exhausted_budgets.push(kind);
            }
        }
        for omission in model.liveness_gaps().into_iter().map(Omission::from) {
            if !coverage.omissions.contains(&omission) {
                coverage.omissions.push(omission);
            }
        }
        for id in model.unexercised_properties() {
            if !coverage.unexercised.contains(&id) {
                coverage.unexercised.push(id);
            }
        }
    }

    fn exercised_properties(&self) -> Vec<PropertyId> {
        let unexercised = self.checker.model().unexercised_properties();
        let mut properties = self.pass.properties.clone();
        properties.retain(|id| !self.pass.is_in_library && !unexercised.contains(id));
        properties
    }
}
