//! The state of a counterexample search as the UI shows it: its bounds, progress and results.

use std::mem::discriminant;
use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_run::search::{Counterexample, Coverage, MEGABYTE, SearchJob, SearchProgress};
use quorate_run::{BranchId, Run, protocol_info};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::tree::{BranchAction, BranchTree};

use super::labels;
use crate::jobs::JobError;
use crate::jobs::SearchReport;
use crate::toast::ToastKind;

/// Retrying with lower limits divides the state and memory limits by this.
const LIMIT_DIVISOR: u32 = 3;
const MIN_STATE_LIMIT: u32 = 1_000;
const MIN_MEMORY_LIMIT: u64 = 32 * MEGABYTE;

#[derive(Clone, PartialEq, Debug, Default)]
pub enum SearchStatus {
    /// The user is choosing the bounds.
    #[default]
    Configuring,
    /// The worker is loading.
    Starting,
    Searching,
    Paused,
    /// The worker found a counterexample and waits to be resumed.
    Found,
    Finished,
    WorkerFailed(WorkerFailure),
}

/// Details of a worker that crashed or failed to load.
#[derive(Clone, PartialEq, Debug)]
pub struct WorkerFailure {
    /// Whether the worker had loaded and begun searching.
    pub had_started: bool,
    pub error: JobError,
}

impl WorkerFailure {
    /// Returns whether lower limits may help.
    pub fn may_be_out_of_memory(&self) -> bool {
        self.had_started && self.error.protocol.is_none()
    }

    /// Returns the likely reason for the failure.
    pub fn reason(&self) -> LocalizedMsg {
        match &self.error.protocol {
            Some(name) => msg!("crash.protocol", protocol = name.clone()),
            None if self.had_started => msg!("search.failed.out_of_memory"),
            None => msg!("search.failed.load"),
        }
    }
}

/// The input of a counterexample search: the run to start from, and the limits on faults, states and memory.
#[derive(Clone, PartialEq)]
pub struct SearchTarget {
    pub job: SearchJob,
    pub scenario: Rc<Scenario>,
    pub protocol: Rc<ProtocolInfo>,
    /// The branch that was current when the search was configured.
    pub branch: BranchId,
    /// The schedule of the scenario, in which the user's actions are marked.
    pub(crate) actions: Vec<BranchAction>,
}

impl SearchTarget {
    /// Creates a target whose scenario has no action of the user.
    fn new(
        job: SearchJob,
        scenario: Scenario,
        branch: BranchId,
    ) -> Result<SearchTarget, LocalizedMsg> {
        let protocol = protocol_info(&scenario).map_err(|error| error.into_message())?;
        let mut tree = BranchTree::from_scenario(scenario.clone());
        Ok(SearchTarget {
            job,
            scenario: Rc::new(scenario),
            protocol: Rc::new(protocol),
            branch,
            actions: tree.branches.remove(0).schedule,
        })
    }

    /// Returns whether the scenario has exactly one client, counting those that its schedule adds.
    pub fn has_one_client(&self) -> bool {
        quorate_run::build_protocol(&self.scenario)
            .is_ok_and(|protocol| self.scenario.final_client_count(protocol.size()) == 1)
    }

    /// Returns a target with the scenario and the start time from which `counterexample` is replayed. They
    /// may differ from this target's, for example if it was found in a built-in scenario.
    pub(crate) fn for_replay(
        &self,
        counterexample: &Counterexample,
    ) -> Result<SearchTarget, LocalizedMsg> {
        let (scenario, start_time) = counterexample.origin(&self.job)?;
        let mut target = SearchTarget::new(self.job.clone(), scenario, self.branch)?;
        target.job.start_time = start_time;
        if counterexample.library_start.is_none() {
            target.actions.clone_from(&self.actions);
        }
        Ok(target)
    }

    /// Returns the number of actions that precede the search. Others may follow at the same instant.
    pub(crate) fn past_action_count(&self) -> usize {
        self.scenario.action_count_until(self.job.start_time)
    }

    /// Returns `true` if a run of `scenario` passes through the state in which the search starts.
    pub(crate) fn is_reached_by(&self, scenario: &Scenario) -> bool {
        scenario.passes_through(&self.scenario, self.job.start_time)
    }

    /// Finds a branch of `run` that passes through the state in which the search starts.
    pub(crate) fn find_branch(&self, run: &Run) -> Option<BranchId> {
        let tree = run.to_tree();
        let preferred = [self.branch.0 as usize, tree.active];
        let mut candidates = preferred.into_iter().chain(0..tree.branches.len());
        let found = candidates.find(|branch| {
            *branch < tree.branches.len() && self.is_reached_by(&tree.scenario(*branch))
        });
        found.map(|branch| BranchId(branch as u32))
    }
}

/// The state of the current search, updated from the reports of its job.
#[derive(Clone, PartialEq, Default)]
pub struct SearchState {
    pub status: SearchStatus,
    pub target: Option<SearchTarget>,
    pub progress: Option<SearchProgress>,
    pub counterexamples: Rc<Vec<Counterexample>>,
    /// The counterexamples that are shown only if the search ends without better ones.
    unplayable: Vec<Counterexample>,
    /// What the search has covered so far.
    pub coverage: Option<Coverage>,
    /// Whether the user has edited the bounds, which then carry over to the next search.
    has_custom_bounds: bool,
}

impl SearchState {
    /// Prepares a search that starts at time `from`. Bounds that the user edited are kept if the
    /// setup and the kind of workload are the same.
    pub(crate) fn configure(
        &mut self,
        scenario: Scenario,
        from: Micros,
        branch: BranchId,
    ) -> Result<(), LocalizedMsg> {
        let mut job = SearchJob::automatic(&scenario, from)?;
        let previous = self.target.take().filter(|_| self.has_custom_bounds);
        let is_similar = |previous: &SearchTarget| {
            (&previous.scenario.protocol, &previous.scenario.params)
                == (&scenario.protocol, &scenario.params)
                && discriminant(&previous.job.workload) == discriminant(&job.workload)
        };
        if let Some(previous) = previous.filter(is_similar) {
            job = SearchJob {
                link: job.link,
                library_starts: job.library_starts,
                start_time: from,
                ..previous.job
            };
        }
        *self = SearchState {
            target: Some(SearchTarget::new(job, scenario, branch)?),
            has_custom_bounds: self.has_custom_bounds,
            ..SearchState::default()
        };
        Ok(())
    }

    /// Prepares the search that `job` describes.
    pub(crate) fn for_job(job: SearchJob) -> Result<SearchState, LocalizedMsg> {
        let scenario = job.scenario()?;
        Ok(SearchState {
            target: Some(SearchTarget::new(job, scenario, BranchId::default())?),
            ..SearchState::default()
        })
    }

    /// Edits the bounds. Has no effect once the search has started.
    pub(crate) fn edit_bounds(&mut self, change: impl FnOnce(&mut SearchJob)) {
        if let Some(target) = self
            .target
            .as_mut()
            .filter(|_| self.status == SearchStatus::Configuring)
        {
            change(&mut target.job);
            self.has_custom_bounds = true;
        }
    }

    /// Starts the search. Returns the job to run.
    pub(crate) fn start(&mut self, lower_limits: bool) -> Option<SearchJob> {
        let job = &mut self.target.as_mut()?.job;
        if lower_limits {
            job.max_states = (job.max_states / LIMIT_DIVISOR).max(MIN_STATE_LIMIT);
            job.max_bytes = (job.max_bytes / u64::from(LIMIT_DIVISOR)).max(MIN_MEMORY_LIMIT);
        }
        let job = job.clone();
        self.status = SearchStatus::Starting;
        self.progress = None;
        self.counterexamples = Rc::default();
        self.unplayable.clear();
        self.coverage = None;
        Some(job)
    }

    /// Ends the search early. Before the first report, there is no coverage to show.
    pub(crate) fn stop(&mut self) {
        Rc::make_mut(&mut self.counterexamples).append(&mut self.unplayable);
        self.status = match self.coverage {
            Some(_) => SearchStatus::Finished,
            None => SearchStatus::Configuring,
        };
    }

    /// Applies the report of a slice. Returns the toast to show while the dialog is closed, if any.
    pub(crate) fn on_report(&mut self, report: SearchReport) -> Option<(ToastKind, LocalizedMsg)> {
        self.progress = report.progress.or(self.progress);
        self.coverage = Some(report.coverage);
        self.unplayable = report.unplayable;
        let mut found = report.counterexamples;
        if report.is_done {
            found.append(&mut self.unplayable);
        }
        let violated = found.last().cloned();
        if report.is_done {
            self.status = SearchStatus::Finished;
        } else if violated.is_some() {
            self.status = SearchStatus::Found;
        } else if self.status == SearchStatus::Starting {
            self.status = SearchStatus::Searching;
        }
        let Some(violated) = violated else {
            return report
                .is_done
                .then(|| (ToastKind::Info, msg!("search.done.announce")));
        };
        Rc::make_mut(&mut self.counterexamples).extend(found);
        let property = labels::violation_name(&self.target.as_ref()?.protocol, &violated);
        Some((
            ToastKind::Violation,
            msg!("search.found.announce", property = property),
        ))
    }

    /// Records that the worker has failed. Returns the toast to show while the dialog is closed.
    pub(crate) fn fail(&mut self, error: JobError) -> (ToastKind, LocalizedMsg) {
        self.status = SearchStatus::WorkerFailed(WorkerFailure {
            had_started: self.coverage.is_some(),
            error,
        });
        (ToastKind::Error, msg!("search.failed"))
    }

    /// Says how far the search has got, while it is running or paused.
    pub fn progress_text(&self) -> Option<LocalizedMsg> {
        let states = labels::format_thousands(self.coverage.as_ref().map_or(0, Coverage::states));
        match self.status {
            SearchStatus::Starting | SearchStatus::Searching => {
                Some(msg!("search.running", states = &*states))
            }
            SearchStatus::Paused => Some(msg!("search.running.paused", states = &*states)),
            _ => None,
        }
    }

    /// Returns the time in the run at which the search starts.
    pub fn start_time(&self) -> Micros {
        let target = self.target.as_ref();
        target.map_or(Micros::ZERO, |target| target.job.start_time)
    }

    /// Returns the fault budgets that apply to the scenario.
    pub fn applicable_budgets(&self) -> Vec<BudgetKind> {
        let Some(target) = &self.target else {
            return Vec::new();
        };
        let Ok(protocol) = quorate_run::build_protocol(&target.scenario) else {
            return Vec::new();
        };
        let is_applicable =
            |kind: &BudgetKind| target.job.is_applicable(*kind, &target.scenario, &protocol);
        BudgetKind::ALL.into_iter().filter(is_applicable).collect()
    }
}

#[cfg(test)]
mod tests {
    use quorate_check::cluster::budgets::Budgets;
    use quorate_core::key;
    use quorate_run::catalog;
    use quorate_run::search::{PassReport, PassStrategy, PropertyGroup, StopReason, Workload};

    use super::*;

    fn configured_search() -> SearchState {
        let mut state = SearchState::default();
        let scenario = catalog::default_scenario();
        state
            .configure(scenario, Micros(400_000), BranchId(0))
            .expect("the default scenario is valid");
        state
    }

    fn report(states: u32) -> SearchReport {
        let pass = PassReport {
            case: Some(0),
            group: PropertyGroup::Safety,
            strategy: PassStrategy::BreadthFirst,
            states,
            generated: states.into(),
            depth: 3,
            stop_reason: StopReason::Cancelled,
        };
        SearchReport {
            progress: None,
            counterexamples: Vec::new(),
            unplayable: Vec::new(),
            coverage: Coverage {
                passes: vec![pass],
                cases: Vec::new(),
                budgets: Budgets::NONE,
                exhausted_budgets: Vec::new(),
                unchecked: Vec::new(),
                unexercised: Vec::new(),
                omissions: Vec::new(),
                ignored_actions: 0,
                missed: Vec::new(),
            },
            is_done: false,
        }
    }

    #[test]
    fn custom_bounds_carry_over_only_for_same_protocol() {
        let mut state = configured_search();
        state.edit_bounds(|job| job.budgets = job.budgets.with(BudgetKind::Kill, 3));
        let mut reconfigure = |scenario| {
            state
                .configure(scenario, Micros(500_000), BranchId(0))
                .expect("the scenario is valid");
            let job = &state.target.as_ref().expect("the search is configured").job;
            (job.start_time, job.budgets.get(BudgetKind::Kill))
        };
        assert_eq!(
            reconfigure(catalog::default_scenario()),
            (Micros(500_000), 3)
        );
        assert_eq!(
            reconfigure(catalog::default_for_protocol("raft")),
            (Micros(500_000), 1)
        );
    }

    #[test]
    fn inapplicable_budgets_are_not_offered() {
        let state = configured_search();
        let budgets = state.applicable_budgets();
        assert!(budgets.contains(&BudgetKind::Kill));
        assert!(!budgets.contains(&BudgetKind::Admin) && !budgets.contains(&BudgetKind::Tick));
    }

    #[test]
    fn running_search_locks_bounds() {
        let mut state = configured_search();
        assert!(state.start(false).is_some());
        assert_eq!(state.status, SearchStatus::Starting);
        state.on_report(report(50_000));
        assert_eq!(state.status, SearchStatus::Searching);
        // The bounds cannot change during a search.
        let before = state
            .target
            .as_ref()
            .expect("the search is configured")
            .job
            .clone();
        state.edit_bounds(|job| job.workload = Workload::Planned { extra_requests: 1 });
        assert_eq!(
            state.target.as_ref().expect("the search is configured").job,
            before
        );
    }

    #[test]
    fn worker_crash_is_distinguished_from_load_failure() {
        let mut state = configured_search();
        state.start(false);
        state.fail(JobError::new("404"));
        let load_failure = WorkerFailure {
            had_started: false,
            error: JobError::new("404"),
        };
        assert_eq!(state.status, SearchStatus::WorkerFailed(load_failure));
        let original_limit = state
            .target
            .as_ref()
            .expect("the search is configured")
            .job
            .max_states;
        state.start(true);
        assert_eq!(state.on_report(report(0)), None);
        let (kind, text) = state.fail(JobError::new("no memory"));
        let crash = WorkerFailure {
            had_started: true,
            error: JobError::new("no memory"),
        };
        assert_eq!(state.status, SearchStatus::WorkerFailed(crash));
        assert_eq!((kind, text.key), (ToastKind::Error, key!("search.failed")));
        let lowered_limit = state
            .target
            .as_ref()
            .expect("the search is configured")
            .job
            .max_states;
        assert_eq!(lowered_limit, original_limit / 3);
    }
}
