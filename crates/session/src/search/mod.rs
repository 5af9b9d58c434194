//! Counterexample search. The model checker runs in workers; this module tracks their progress.
//!
//! A search is limited by its *bounds*: a budget for each kind of fault, and limits on states and memory.
//! A counterexample's *symptom* is the violation that appears when it is replayed.

pub mod labels;
mod replay;
pub mod state;
mod verify_program;

use std::rc::Rc;

use quorate_check::cluster::budgets::BudgetKind;
use quorate_core::localized::LocalizedMsg;
use quorate_run::Run;
use quorate_run::search::{MEGABYTE, SearchJob, Symptom};
use quorate_run::worker_protocol::{FromWorker, ToWorker};

use crate::{BrowserEffect, ToastKind};
pub use replay::CounterexampleReplay;
use state::{SearchState, SearchStatus};
pub use verify_program::Verification;
use verify_program::WorkerResult;

/// The number of the worker that runs a single search. Only program verification uses several.
const SEARCH_WORKER: usize = 0;

/// A command from the user, or a message from a worker.
#[derive(Clone, PartialEq, Debug)]
pub enum SearchIntent {
    Open,
    Close,
    /// Sets the budget for one kind of fault.
    SetBudget(BudgetKind, u8),
    /// Sets the number of client requests that the model checker may add.
    SetRequests(u8),
    CheckLiveness(bool),
    SetMaxStates(u32),
    SetMaxMegabytes(u32),
    /// Starts searching within the current bounds.
    Start,
    /// Runs several searches on the Python protocol in the editor, and replays the first
    /// counterexample.
    VerifyProgram,
    Pause,
    Resume,
    Stop,
    /// Returns to choosing bounds, starting from the current position in the run.
    Configure,
    /// Repeats the search, optionally with lower limits.
    Retry {
        lower_limits: bool,
    },
    /// Replays the counterexample with this index as a branch.
    Replay(usize),
    /// Goes to the run that was searched.
    GoToSearchedRun,
    /// A message from the worker with this number.
    WorkerMessage(usize, FromWorker),
}

/// A result of the search that affects other features.
pub(crate) enum SearchEvent {
    /// A notification, to be shown as a toast unless the search dialog is open.
    Notice(ToastKind, LocalizedMsg),
    /// The Python protocol in the editor has a counterexample, which is now first in the list of
    /// results. Holds its symptom if it can be replayed. The caller replays the counterexample and
    /// then calls [`SearchController::finish_verification`].
    Refuted(Option<Symptom>),
}

pub struct SearchController {
    state: Rc<SearchState>,
    verification: Verification,
    /// The message to send as soon as the worker is ready.
    pending: Option<ToWorker>,
    /// The number of searches that may run in parallel.
    max_workers: usize,
}

impl SearchController {
    pub(crate) fn new(cores: usize) -> SearchController {
        SearchController {
            state: Rc::default(),
            verification: Verification::default(),
            pending: None,
            max_workers: cores.max(1),
        }
    }

    pub fn state(&self) -> &Rc<SearchState> {
        &self.state
    }

    pub fn verification(&self) -> &Verification {
        &self.verification
    }

    /// Returns `true` if the current branch of `run` is the one being searched.
    pub fn targets(&self, run: &Run) -> bool {
        let target = self.state.target.as_ref();
        target.is_some_and(|target| {
            run.scenario()
                .is_same_until(target.job.start_time, &target.scenario)
        })
    }

    /// Returns `true` if a search of `run` has finished without a counterexample.
    pub fn found_nothing_in(&self, run: &Run) -> bool {
        self.state.status == SearchStatus::Finished
            && self.state.counterexamples.is_empty()
            && self.targets(run)
    }

    fn state_mut(&mut self) -> &mut SearchState {
        Rc::make_mut(&mut self.state)
    }

    /// Prepares the search dialog. Earlier results are kept only if they came from a search of
    /// `run`.
    pub(crate) fn open(
        &mut self,
        run: &Run,
        effects: &mut Vec<BrowserEffect>,
    ) -> Result<(), LocalizedMsg> {
        match self.state.status {
            SearchStatus::Configuring => self.configure(run, effects),
            SearchStatus::Finished | SearchStatus::WorkerFailed(_) if !self.targets(run) => {
                self.configure(run, effects)
            }
            _ => Ok(()),
        }
    }

    /// Prepares a search from the current position in `run`.
    pub(crate) fn configure(
        &mut self,
        run: &Run,
        effects: &mut Vec<BrowserEffect>,
    ) -> Result<(), LocalizedMsg> {
        self.end_workers(effects);
        let state = self.state_mut();
        state.configure(run.scenario(), run.position().at, run.current_branch_id())
    }

    /// Handles the intents that only change the bounds or control the worker.
    pub(crate) fn control(&mut self, intent: SearchIntent, effects: &mut Vec<BrowserEffect>) {
        let is_verifying = self.verification.is_running();
        let state = self.state_mut();
        match intent {
            SearchIntent::SetBudget(kind, max) => {
                state.edit_bounds(|job| job.budgets = job.budgets.with(kind, max));
            }
            SearchIntent::SetRequests(requests) => {
                state.edit_bounds(|job| job.extra_requests = requests);
            }
            SearchIntent::CheckLiveness(check_liveness) => {
                state.edit_bounds(|job| job.check_liveness = check_liveness);
            }
            SearchIntent::SetMaxStates(states) => state.edit_bounds(|job| job.max_states = states),
            SearchIntent::SetMaxMegabytes(max) => {
                state.edit_bounds(|job| job.max_bytes = u64::from(max) * MEGABYTE);
            }
            SearchIntent::Start => self.start(false, effects),
            SearchIntent::Retry { lower_limits } => self.start(lower_limits, effects),
            SearchIntent::Pause => {
                state.status = SearchStatus::Paused;
                effects.push(BrowserEffect::PostToWorker(SEARCH_WORKER, ToWorker::Pause));
            }
            SearchIntent::Resume => {
                state.resume();
                effects.push(BrowserEffect::PostToWorker(SEARCH_WORKER, ToWorker::Resume));
            }
            SearchIntent::Stop if is_verifying => {
                self.end_workers(effects);
                self.verification = Verification::stopped();
            }
            // The worker has not started, so there is no coverage to report.
            SearchIntent::Stop if state.status == SearchStatus::Starting => {
                state.status = SearchStatus::Configuring;
                self.end_workers(effects);
            }
            SearchIntent::Stop => {
                effects.push(BrowserEffect::PostToWorker(SEARCH_WORKER, ToWorker::Stop));
            }
            SearchIntent::Open
            | SearchIntent::Close
            | SearchIntent::VerifyProgram
            | SearchIntent::Configure
            | SearchIntent::Replay(_)
            | SearchIntent::GoToSearchedRun
            | SearchIntent::WorkerMessage(..) => {}
        }
    }

    fn start(&mut self, lower_limits: bool, effects: &mut Vec<BrowserEffect>) {
        self.end_workers(effects);
        self.pending = self.state_mut().start(lower_limits);
        effects.push(BrowserEffect::StartWorker(SEARCH_WORKER));
    }

    /// Terminates all workers, which frees their memory.
    fn end_workers(&mut self, effects: &mut Vec<BrowserEffect>) {
        self.pending = None;
        if self.verification.is_running() {
            self.verification = Verification::default();
        }
        effects.push(BrowserEffect::TerminateAllWorkers);
    }

    pub(crate) fn on_worker_message(
        &mut self,
        worker: usize,
        message: FromWorker,
        now_ms: f64,
        effects: &mut Vec<BrowserEffect>,
    ) -> Option<SearchEvent> {
        if self.verification.is_running() {
            return self.on_verification_message(worker, message, effects);
        }
        if message == FromWorker::Ready
            && let Some(pending) = self.pending.take()
        {
            effects.push(BrowserEffect::PostToWorker(SEARCH_WORKER, pending));
        }
        let notice = self.state.toast_for(&message);
        if self.state_mut().on_worker_message(message, now_ms) {
            self.end_workers(effects);
        }
        notice.map(|(kind, text)| SearchEvent::Notice(kind, text))
    }

    fn on_verification_message(
        &mut self,
        worker: usize,
        message: FromWorker,
        effects: &mut Vec<BrowserEffect>,
    ) -> Option<SearchEvent> {
        match self.verification.on_message(worker, message, effects)? {
            WorkerResult::Ended => {
                self.verification.schedule(self.max_workers, effects);
                None
            }
            WorkerResult::Found(job, counterexample) => {
                let scenario = job.scenario().ok();
                let symptom = scenario.and_then(|scenario| counterexample.replay(scenario));
                let state = self.state_mut();
                state.restore(*job, *counterexample);
                Some(SearchEvent::Refuted(symptom))
            }
        }
    }

    /// Starts checking the Python protocol in the editor with `jobs`, discarding any other search.
    pub(crate) fn verify(&mut self, jobs: Vec<SearchJob>, effects: &mut Vec<BrowserEffect>) {
        self.end_workers(effects);
        self.state = Rc::default();
        self.verification = Verification::start(jobs);
        self.verification.schedule(self.max_workers, effects);
    }

    /// Ends verification after its first counterexample.
    pub(crate) fn finish_verification(
        &mut self,
        symptom: Option<Symptom>,
        effects: &mut Vec<BrowserEffect>,
    ) {
        self.end_workers(effects);
        self.verification = Verification::refuted(symptom);
    }

    /// Discards verification results, because the program or the run has changed.
    pub(crate) fn reset_verification(&mut self, effects: &mut Vec<BrowserEffect>) {
        if self.verification.is_running() {
            self.end_workers(effects);
        }
        self.verification = Verification::default();
    }
}
