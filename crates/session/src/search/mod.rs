//! Counterexample search. The model checker runs as a resumable job; this module tracks its progress.
//!
//! A search ends when its run is replaced. It is limited by its *bounds*: a budget for each kind of fault,
//! and limits on states and memory.

pub mod labels;
mod replay;
pub mod state;

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::budget::BudgetKind;
use quorate_run::Run;
use quorate_run::search::{MEGABYTE, SearchJob, Workload};
use quorate_sim::scenario::Scenario;

use crate::jobs::{Job, JobId, JobIds, JobOutput, JobResult};
use crate::{ActiveRun, BrowserEffect, Document, ToastKind};
use state::{SearchState, SearchStatus};

pub use replay::CounterexampleReplay;

/// A command from the user.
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
    /// Starts a *verification*: a search with the default workload and without the dialog, which
    /// replays its first counterexample.
    Verify,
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
}

/// How the starting point of a search differs from what the screen shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchMismatch {
    /// The run on screen does not pass through the state in which the search started.
    OtherRun,
    /// The run on screen passes through the state in which the search started, but the cursor is
    /// elsewhere.
    OtherMoment,
    /// The cursor is where the search started, but the actions scheduled after it have changed.
    OtherPlan,
}

/// A result of the search that affects other features.
pub(crate) enum SearchEvent {
    /// A notification, to be shown as a toast unless the search dialog is open.
    Notice(ToastKind, LocalizedMsg),
    /// A verification has ended with a counterexample, which should now be replayed.
    Refuted,
}

#[derive(Default)]
pub struct SearchController {
    state: Rc<SearchState>,
    /// The job of the search, until it ends.
    job: Option<JobId>,
    /// Whether the search is a verification of the program in the editor.
    is_verification: bool,
}

impl SearchController {
    pub fn state(&self) -> &Rc<SearchState> {
        &self.state
    }

    /// Returns `true` while a verification is in progress.
    pub fn is_verifying(&self) -> bool {
        self.is_verification && self.job.is_some()
    }

    /// Returns `true` if the search is a verification of the run on screen, even if it has ended.
    pub fn is_verification(&self) -> bool {
        self.is_verification
    }

    /// Returns `true` if the current branch of `run` is the one being searched.
    pub fn targets(&self, run: &Run) -> bool {
        let target = self.state.target.as_ref();
        target.is_some_and(|target| target.is_reached_by(&run.scenario()))
    }

    /// Returns how the search differs from one that would start at the cursor of `run`, if it does.
    pub fn mismatch(&self, run: &Run) -> Option<SearchMismatch> {
        let target = self.state.target.as_ref()?;
        if !self.targets(run) {
            Some(SearchMismatch::OtherRun)
        } else if run.position().at != target.job.start_time
            || run.cursor().next_action_index > target.past_action_count()
        {
            Some(SearchMismatch::OtherMoment)
        } else {
            (run.schedule() != target.scenario.schedule).then_some(SearchMismatch::OtherPlan)
        }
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
    /// the focused branch.
    pub(crate) fn open(
        &mut self,
        active: &ActiveRun,
        effects: &mut Vec<BrowserEffect>,
    ) -> Result<(), LocalizedMsg> {
        let run = active.focused().run();
        match self.state.status {
            SearchStatus::Configuring => self.configure(active, effects),
            SearchStatus::Finished | SearchStatus::WorkerFailed(_) if !self.targets(run) => {
                self.configure(active, effects)
            }
            _ => Ok(()),
        }
    }

    /// Prepares a search from the current position in the focused run.
    pub(crate) fn configure(
        &mut self,
        active: &ActiveRun,
        effects: &mut Vec<BrowserEffect>,
    ) -> Result<(), LocalizedMsg> {
        self.cancel_job(effects);
        self.is_verification = false;
        let run = active.focused().run();
        let state = self.state_mut();
        state.configure(run.scenario(), run.position().at, run.current_branch_id())?;
        if let Some(target) = &mut state.target {
            // Only the first run of a comparison knows which actions are the user's.
            let protocol = &active.initial_scenario().protocol;
            let searched = Document::new(target.scenario.clone());
            let searched = searched.with_actions(active.actions(), protocol);
            target.actions = searched.branches[0].schedule.clone();
        }
        Ok(())
    }

    /// Ends the search, and forgets its bounds and results.
    pub(crate) fn end(&mut self, effects: &mut Vec<BrowserEffect>) {
        self.cancel_job(effects);
        *self = SearchController::default();
    }

    /// Handles the intents that only change the bounds or control the job.
    pub(crate) fn control(
        &mut self,
        intent: SearchIntent,
        job_ids: &mut JobIds,
        effects: &mut Vec<BrowserEffect>,
    ) {
        let state = Rc::make_mut(&mut self.state);
        match (intent, self.job) {
            (SearchIntent::SetBudget(kind, max), _) => {
                state.edit_bounds(|job| job.budgets = job.budgets.with(kind, max));
            }
            (SearchIntent::SetRequests(extra_requests), _) => {
                state.edit_bounds(|job| job.workload = Workload::Planned { extra_requests });
            }
            (SearchIntent::CheckLiveness(check_liveness), _) => {
                state.edit_bounds(|job| job.check_liveness = check_liveness);
            }
            (SearchIntent::SetMaxStates(states), _) => {
                state.edit_bounds(|job| job.max_states = states);
            }
            (SearchIntent::SetMaxMegabytes(max), _) => {
                state.edit_bounds(|job| job.max_bytes = u64::from(max) * MEGABYTE);
            }
            (SearchIntent::Start, _) => self.start(false, job_ids, effects),
            (SearchIntent::Retry { lower_limits }, _) => self.start(lower_limits, job_ids, effects),
            (SearchIntent::Pause, Some(_)) => state.status = SearchStatus::Paused,
            (SearchIntent::Resume, Some(id)) => {
                state.status = SearchStatus::Searching;
                effects.push(BrowserEffect::ResumeJob(id));
            }
            (SearchIntent::Stop, Some(_)) => self.stop(effects),
            _ => {}
        }
    }

    /// Starts a verification of `scenario`, discarding any other search.
    pub(crate) fn verify(
        &mut self,
        scenario: &Scenario,
        job_ids: &mut JobIds,
        effects: &mut Vec<BrowserEffect>,
    ) -> Result<(), LocalizedMsg> {
        let job = SearchJob::with_default_workload(scenario)?;
        self.state = Rc::new(SearchState::for_job(job)?);
        self.is_verification = true;
        self.start(false, job_ids, effects);
        Ok(())
    }

    /// Ends a verification, because its program has been edited or is no longer on screen.
    pub fn end_verification(&mut self, effects: &mut Vec<BrowserEffect>) {
        if self.is_verification {
            self.end(effects);
        }
    }

    fn start(
        &mut self,
        lower_limits: bool,
        job_ids: &mut JobIds,
        effects: &mut Vec<BrowserEffect>,
    ) {
        self.cancel_job(effects);
        let job = self.state_mut().start(lower_limits);
        self.job = job.map(|job| job_ids.start(Job::Search(job), effects));
    }

    fn stop(&mut self, effects: &mut Vec<BrowserEffect>) {
        self.cancel_job(effects);
        self.state_mut().stop();
    }

    fn cancel_job(&mut self, effects: &mut Vec<BrowserEffect>) {
        effects.extend(self.job.take().map(BrowserEffect::CancelJob));
    }

    pub(crate) fn is_waiting_for(&self, id: JobId) -> bool {
        self.job == Some(id)
    }

    /// Handles the result of a slice, and starts the next one unless the search pauses or ends.
    pub(crate) fn on_slice_ended(
        &mut self,
        result: JobResult,
        effects: &mut Vec<BrowserEffect>,
    ) -> Option<SearchEvent> {
        let state = Rc::make_mut(&mut self.state);
        let notice = match result {
            Ok(JobOutput::Search(report)) => state.on_report(*report),
            Ok(_) => return None,
            Err(error) => Some(state.fail(error)),
        };
        let is_refuted = self.is_verification && !state.counterexamples.is_empty();
        match state.status {
            SearchStatus::Finished | SearchStatus::WorkerFailed(_) => self.job = None,
            _ if is_refuted => self.stop(effects),
            SearchStatus::Searching => effects.extend(self.job.map(BrowserEffect::ResumeJob)),
            _ => {}
        }
        if self.is_verification {
            // The feature that started the verification displays every other outcome itself, so
            // there is no toast.
            return is_refuted.then_some(SearchEvent::Refuted);
        }
        notice.map(|(kind, text)| SearchEvent::Notice(kind, text))
    }
}
