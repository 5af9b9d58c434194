//! The state of a counterexample search as the UI shows it: its bounds, progress and results.

use std::rc::Rc;

use quorate_check::cluster::budgets::BudgetKind;
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_run::search::{Counterexample, Coverage, MEGABYTE, SearchJob, SearchProgress};
use quorate_run::view_model::BranchId;
use quorate_run::worker_protocol::{FromWorker, ToWorker};
use quorate_run::{Run, protocol_info};
use quorate_sim::scenario::Scenario;

use super::labels;
use crate::toast::ToastKind;

/// Retrying with lower limits divides the state and memory limits by this.
const LIMIT_DIVISOR: u32 = 3;
const MIN_STATE_LIMIT: u32 = 1_000;
const MIN_MEMORY_LIMIT: u64 = 32 * MEGABYTE;

/// The weight of the latest sample in the moving average of the search speed.
const SAMPLE_WEIGHT: f64 = 0.4;

#[derive(Clone, PartialEq, Debug)]
pub enum SearchStatus {
    /// The user is choosing the bounds.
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
    /// The worker had loaded and begun searching.
    pub had_started: bool,
    pub message: String,
}

/// The run and bounds that a search applies to.
#[derive(Clone, PartialEq)]
pub struct SearchTarget {
    pub job: SearchJob,
    pub scenario: Rc<Scenario>,
    pub protocol: Rc<ProtocolInfo>,
    /// The branch that was current when the search was configured.
    pub branch: BranchId,
}

impl SearchTarget {
    /// Finds a branch of `run` that matches the searched scenario up to the start of the search.
    pub(crate) fn find_branch(&self, run: &Run) -> Option<BranchId> {
        let tree = run.to_tree();
        let preferred = [self.branch.0 as usize, tree.active];
        let mut candidates = preferred.into_iter().chain(0..tree.branches.len());
        let found = candidates.find(|branch| {
            *branch < tree.branches.len()
                && tree
                    .scenario(*branch)
                    .is_same_until(self.job.start_time, &self.scenario)
        });
        found.map(|branch| BranchId(branch as u32))
    }
}

/// The state of the current search, updated from worker messages.
#[derive(Clone, PartialEq)]
pub struct SearchState {
    pub status: SearchStatus,
    pub target: Option<SearchTarget>,
    pub progress: Option<SearchProgress>,
    /// The worker's memory use in bytes.
    pub memory_bytes: u64,
    /// A moving average of the states explored per second.
    pub states_per_second: Option<u32>,
    /// The time in milliseconds and the state count of the last progress report.
    last_sample: Option<(f64, u64)>,
    pub counterexamples: Rc<Vec<Counterexample>>,
    pub coverage: Option<Coverage>,
    /// The user has edited the bounds, so they carry over to the next search.
    has_custom_bounds: bool,
}

impl Default for SearchState {
    fn default() -> SearchState {
        SearchState {
            status: SearchStatus::Configuring,
            target: None,
            progress: None,
            memory_bytes: 0,
            states_per_second: None,
            last_sample: None,
            counterexamples: Rc::default(),
            coverage: None,
            has_custom_bounds: false,
        }
    }
}

impl SearchState {
    /// Prepares a search that starts at time `from`. Bounds that the user edited are kept if the
    /// protocol is the same.
    pub(crate) fn configure(
        &mut self,
        scenario: Scenario,
        from: Micros,
        branch: BranchId,
    ) -> Result<(), LocalizedMsg> {
        let protocol = protocol_info(&scenario).map_err(|error| error.into_message())?;
        let mut job = SearchJob::for_scenario(&scenario, from)?;
        let previous = self.target.take().filter(|_| self.has_custom_bounds);
        if let Some(previous) = previous.filter(|previous| previous.protocol.id == protocol.id) {
            job = SearchJob {
                link: job.link,
                start_time: from,
                ..previous.job
            };
        }
        *self = SearchState {
            target: Some(SearchTarget {
                job,
                scenario: Rc::new(scenario),
                protocol: Rc::new(protocol),
                branch,
            }),
            has_custom_bounds: self.has_custom_bounds,
            ..SearchState::default()
        };
        Ok(())
    }

    /// Shows a counterexample that the verification of a program found.
    pub(crate) fn restore(&mut self, job: SearchJob, counterexample: Counterexample) {
        let Ok(scenario) = job.scenario() else {
            return;
        };
        let Ok(protocol) = protocol_info(&scenario) else {
            return;
        };
        self.status = SearchStatus::Finished;
        self.target = Some(SearchTarget {
            job,
            scenario: Rc::new(scenario),
            protocol: Rc::new(protocol),
            branch: BranchId::default(),
        });
        self.counterexamples = Rc::new(vec![counterexample]);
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

    /// Starts the search. Returns the message to send once the worker is ready.
    pub(crate) fn start(&mut self, lower_limits: bool) -> Option<ToWorker> {
        let job = &mut self.target.as_mut()?.job;
        if lower_limits {
            job.max_states = (job.max_states / LIMIT_DIVISOR).max(MIN_STATE_LIMIT);
            job.max_bytes = (job.max_bytes / u64::from(LIMIT_DIVISOR)).max(MIN_MEMORY_LIMIT);
        }
        let job = job.clone();
        self.status = SearchStatus::Starting;
        (self.progress, self.states_per_second, self.last_sample) = (None, None, None);
        self.counterexamples = Rc::default();
        self.coverage = None;
        Some(ToWorker::StartSearch(job))
    }

    /// Handles a message from the worker. Returns `true` if the worker has finished or failed.
    pub(crate) fn on_worker_message(&mut self, message: FromWorker, now_ms: f64) -> bool {
        match message {
            FromWorker::Ready => self.status = SearchStatus::Searching,
            // Only the experiments panel requests seed sweeps, so a search never receives this
            // message.
            FromWorker::SweepProgress(..) => {}
            FromWorker::Progress(progress, memory_bytes) => {
                self.update_speed(progress.total_states, now_ms);
                self.progress = Some(progress);
                self.memory_bytes = memory_bytes;
            }
            FromWorker::Found(counterexample) => {
                Rc::make_mut(&mut self.counterexamples).push(counterexample);
                self.status = SearchStatus::Found;
            }
            FromWorker::Done(coverage) => {
                self.coverage = Some(coverage);
                self.status = SearchStatus::Finished;
                return true;
            }
            FromWorker::Failed(message) => {
                self.fail(message);
                return true;
            }
        }
        false
    }

    /// Returns the toast to show for `message` while the dialog is closed, if any.
    pub(crate) fn toast_for(&self, message: &FromWorker) -> Option<(ToastKind, LocalizedMsg)> {
        match message {
            FromWorker::Found(counterexample) => {
                let property =
                    labels::property_name(&self.target.as_ref()?.protocol, counterexample.property);
                Some((
                    ToastKind::Violation,
                    msg!("search.found.announce", property = property),
                ))
            }
            FromWorker::Done(_) => Some((ToastKind::Info, msg!("search.done.announce"))),
            FromWorker::Failed(_) => Some((ToastKind::Error, msg!("search.failed"))),
            FromWorker::Ready | FromWorker::Progress(..) | FromWorker::SweepProgress(..) => None,
        }
    }

    pub(crate) fn fail(&mut self, message: String) {
        let had_started = self.status != SearchStatus::Starting;
        self.status = SearchStatus::WorkerFailed(WorkerFailure {
            had_started,
            message,
        });
    }

    fn update_speed(&mut self, states: u64, now_ms: f64) {
        if let Some((previous_ms, previous_states)) = self.last_sample
            && now_ms > previous_ms
        {
            let current_rate =
                states.saturating_sub(previous_states) as f64 * 1_000.0 / (now_ms - previous_ms);
            let average = self.states_per_second.map_or(current_rate, f64::from);
            self.states_per_second =
                Some((average + SAMPLE_WEIGHT * (current_rate - average)) as u32);
        }
        self.last_sample = Some((now_ms, states));
    }

    /// Resumes after a pause, which is excluded from the speed measurement.
    pub(crate) fn resume(&mut self) {
        self.last_sample = None;
        self.status = SearchStatus::Searching;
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
    use quorate_core::key;
    use quorate_run::search::{PassStrategy, PropertyGroup};
    use quorate_sim::scenario::catalog;

    use super::*;

    fn configured_search() -> SearchState {
        let mut state = SearchState::default();
        let scenario = catalog::default_scenario();
        state
            .configure(scenario, Micros(400_000), BranchId(0))
            .expect("the default scenario is valid");
        state
    }

    fn progress(total_states: u64) -> FromWorker {
        let progress = SearchProgress {
            group: PropertyGroup::Safety,
            strategy: PassStrategy::BreadthFirst,
            pass: 1,
            pass_count: 3,
            states: total_states as u32,
            max_states: 1_000_000,
            frontier: 5,
            depth: 3,
            total_states,
            bytes: 0,
        };
        FromWorker::Progress(progress, 64 * MEGABYTE)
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
    fn running_search_measures_speed_and_locks_bounds() {
        let mut state = configured_search();
        assert!(matches!(state.start(false), Some(ToWorker::StartSearch(_))));
        assert_eq!(state.status, SearchStatus::Starting);
        assert!(!state.on_worker_message(FromWorker::Ready, 0.0));
        state.on_worker_message(progress(0), 100.0);
        state.on_worker_message(progress(50_000), 350.0);
        assert_eq!(state.states_per_second, Some(200_000));
        // Time spent paused does not lower the measured speed.
        state.resume();
        state.on_worker_message(progress(50_010), 60_000.0);
        assert_eq!(state.states_per_second, Some(200_000));
        assert_eq!(state.status, SearchStatus::Searching);
        // The bounds cannot change during a search.
        let before = state
            .target
            .as_ref()
            .expect("the search is configured")
            .job
            .clone();
        state.edit_bounds(|job| job.extra_requests = 4);
        assert_eq!(
            state.target.as_ref().expect("the search is configured").job,
            before
        );
    }

    #[test]
    fn worker_crash_is_distinguished_from_load_failure() {
        let mut state = configured_search();
        state.start(false);
        state.fail("404".to_owned());
        let load_failure = WorkerFailure {
            had_started: false,
            message: "404".to_owned(),
        };
        assert_eq!(state.status, SearchStatus::WorkerFailed(load_failure));
        let original_limit = state
            .target
            .as_ref()
            .expect("the search is configured")
            .job
            .max_states;
        state.start(true);
        state.on_worker_message(FromWorker::Ready, 0.0);
        assert!(state.on_worker_message(FromWorker::Failed("no memory".to_owned()), 1.0));
        let crash = WorkerFailure {
            had_started: true,
            message: "no memory".to_owned(),
        };
        assert_eq!(state.status, SearchStatus::WorkerFailed(crash));
        let failed = FromWorker::Failed("no memory".to_owned());
        let (kind, text) = state
            .toast_for(&failed)
            .expect("a worker failure produces a toast");
        assert_eq!((kind, text.key), (ToastKind::Error, key!("search.failed")));
        assert_eq!(state.toast_for(&progress(5)), None);
        let lowered_limit = state
            .target
            .as_ref()
            .expect("the search is configured")
            .job
            .max_states;
        assert_eq!(lowered_limit, original_limit / 3);
    }
}
