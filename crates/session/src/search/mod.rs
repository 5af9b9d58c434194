//! Counterexample search. The model checker runs in workers; this module tracks their progress.

pub mod labels;
mod persist;
mod playback;
pub mod state;
mod verify_program;

use std::rc::Rc;

use quorate_check::cluster::budgets::Cost;
use quorate_core::localized::Say;
use quorate_course::exercise::coding::Outcome;
use quorate_run::Run;
use quorate_run::search::{Job, MEGABYTE, Seen};
use quorate_run::worker_protocol::{FromWorker, ToWorker};

use crate::{Effect, Storage, ToastKind};
pub use playback::Watching;
use state::{Desk, Status};
pub use verify_program::Verification;
use verify_program::WorkerResult;

/// A command from the user, or a message from a worker.
#[derive(Clone, PartialEq, Debug)]
pub enum HuntIntent {
    Open,
    Close,
    /// Sets the budget for one kind of fault.
    Allow(Cost, u8),
    Requests(u8),
    Ahead(bool),
    States(u32),
    Megabytes(u32),
    /// Starts searching within the current bounds.
    Begin,
    /// Runs several searches on the user's program and replays the first counterexample.
    Attack,
    Pause,
    GoOn,
    Stop,
    /// Returns to choosing bounds, starting from the current position in the run.
    SetUp,
    /// Repeats the search, optionally with lower limits.
    Again {
        less: bool,
    },
    /// Replays the counterexample with this index as a branch.
    Watch(usize),
    /// Goes to the run that was searched.
    GoThere,
    /// A message from the worker with this number.
    Heard(usize, FromWorker),
}

/// A result of the search that affects other features.
pub(crate) enum SearchEvent {
    /// Should be shown as a toast unless the dialog is open.
    Notice(ToastKind, Say),
    /// Every search of the user's program finished without a counterexample.
    Verified,
    /// The user's program has a counterexample, now first in the list. Carries its symptom if it
    /// can be replayed. The caller replays it and then calls [`Search::finish_verification`].
    Refuted(Option<Seen>),
}

pub struct Search {
    state: Rc<Desk>,
    verification: Verification,
    /// Sent to the worker as soon as it is ready.
    pending: Option<ToWorker>,
    /// Whether results of an earlier visit have been loaded.
    restored: bool,
    max_workers: usize,
}

impl Search {
    pub(crate) fn new(cores: usize) -> Search {
        Search {
            state: Rc::default(),
            verification: Verification::default(),
            pending: None,
            restored: false,
            max_workers: cores.max(1),
        }
    }

    pub fn state(&self) -> &Rc<Desk> {
        &self.state
    }

    pub fn verification(&self) -> &Verification {
        &self.verification
    }

    /// Returns `true` if the current branch of `run` is the one being searched.
    pub fn is_about(&self, run: &Run) -> bool {
        let subject = self.state.subject.as_ref();
        subject.is_some_and(|it| run.scenario().is_same_until(it.job.from, &it.scenario))
    }

    /// Returns `true` if a search of `run` has finished without a counterexample.
    pub fn found_nothing_in(&self, run: &Run) -> bool {
        self.state.status == Status::Done && self.state.findings.is_empty() && self.is_about(run)
    }

    fn state_mut(&mut self) -> &mut Desk {
        Rc::make_mut(&mut self.state)
    }

    /// Prepares the dialog. Results are kept only if they are about `run`.
    pub(crate) fn open(
        &mut self,
        run: &Run,
        storage: &dyn Storage,
        effects: &mut Vec<Effect>,
    ) -> Result<(), Say> {
        if !std::mem::replace(&mut self.restored, true) {
            persist::recall(self.state_mut(), storage);
        }
        match self.state.status {
            Status::SetUp => self.set_up(run, effects),
            Status::Done | Status::Left | Status::Failed(_) if !self.is_about(run) => {
                self.set_up(run, effects)
            }
            _ => Ok(()),
        }
    }

    /// Prepares a search from the current position in `run`.
    pub(crate) fn set_up(&mut self, run: &Run, effects: &mut Vec<Effect>) -> Result<(), Say> {
        self.end_workers(effects);
        let state = self.state_mut();
        state.set_up(run.scenario(), run.moment().at, run.lane())
    }

    /// Handles the intents that only change the bounds or control the worker.
    pub(crate) fn control(&mut self, intent: HuntIntent, effects: &mut Vec<Effect>) {
        let is_verifying = self.verification.is_running();
        let state = self.state_mut();
        match intent {
            HuntIntent::Allow(cost, max) => {
                state.choose(|job| job.budgets = job.budgets.with(cost, max));
            }
            HuntIntent::Requests(requests) => state.choose(|job| job.requests = requests),
            HuntIntent::Ahead(ahead) => state.choose(|job| job.ahead = ahead),
            HuntIntent::States(states) => state.choose(|job| job.states = states),
            HuntIntent::Megabytes(max) => state.choose(|job| job.bytes = u64::from(max) * MEGABYTE),
            HuntIntent::Begin => self.start(false, effects),
            HuntIntent::Again { less } => self.start(less, effects),
            HuntIntent::Pause => {
                state.status = Status::Paused;
                effects.push(Effect::TellWorker(0, ToWorker::Pause));
            }
            HuntIntent::GoOn => {
                state.go_on();
                effects.push(Effect::TellWorker(0, ToWorker::GoOn));
            }
            HuntIntent::Stop if is_verifying => {
                self.end_workers(effects);
                self.verification = Verification::stopped();
            }
            // The worker has not started, so there is no coverage to report.
            HuntIntent::Stop if state.status == Status::Starting => {
                state.status = Status::SetUp;
                self.end_workers(effects);
            }
            HuntIntent::Stop => effects.push(Effect::TellWorker(0, ToWorker::Stop)),
            HuntIntent::Open
            | HuntIntent::Close
            | HuntIntent::Attack
            | HuntIntent::SetUp
            | HuntIntent::Watch(_)
            | HuntIntent::GoThere
            | HuntIntent::Heard(..) => {}
        }
    }

    fn start(&mut self, lower_limits: bool, effects: &mut Vec<Effect>) {
        self.end_workers(effects);
        self.pending = self.state_mut().begin(lower_limits);
        effects.push(Effect::StartWorker(0));
    }

    /// Terminates all workers, which frees their memory.
    fn end_workers(&mut self, effects: &mut Vec<Effect>) {
        self.pending = None;
        if self.verification.is_running() {
            self.verification = Verification::default();
        }
        effects.push(Effect::EndWorkers);
    }

    pub(crate) fn on_worker_message(
        &mut self,
        worker: usize,
        message: FromWorker,
        now_ms: f64,
        storage: &dyn Storage,
        effects: &mut Vec<Effect>,
    ) -> Option<SearchEvent> {
        if self.verification.is_running() {
            return self.on_verification_message(worker, message, effects);
        }
        if message == FromWorker::Ready
            && let Some(pending) = self.pending.take()
        {
            effects.push(Effect::TellWorker(0, pending));
        }
        let is_progress = matches!(message, FromWorker::Progress(..));
        let notice = self.state.news(&message);
        if self.state_mut().hear(message, now_ms) {
            self.end_workers(effects);
        }
        if !is_progress {
            persist::store(&self.state, storage);
        }
        notice.map(|(kind, text)| SearchEvent::Notice(kind, text))
    }

    fn on_verification_message(
        &mut self,
        worker: usize,
        message: FromWorker,
        effects: &mut Vec<Effect>,
    ) -> Option<SearchEvent> {
        match self.verification.on_message(worker, message, effects)? {
            WorkerResult::Ended => self.schedule_workers(effects),
            WorkerResult::Found(job, finding) => {
                let scenario = job.scenario().ok();
                let symptom = scenario.and_then(|scenario| finding.played(scenario));
                let state = self.state_mut();
                state.recall(*job, vec![*finding], None);
                state.status = Status::Done;
                Some(SearchEvent::Refuted(symptom))
            }
        }
    }

    /// Starts checking the user's program with `jobs`, discarding any other search.
    pub(crate) fn verify(
        &mut self,
        jobs: Vec<Job>,
        effects: &mut Vec<Effect>,
    ) -> Option<SearchEvent> {
        self.end_workers(effects);
        self.state = Rc::default();
        self.restored = true;
        self.verification = Verification::start(jobs);
        self.schedule_workers(effects)
    }

    fn schedule_workers(&mut self, effects: &mut Vec<Effect>) -> Option<SearchEvent> {
        let passed = self.verification.schedule(self.max_workers, effects);
        passed.then_some(SearchEvent::Verified)
    }

    /// Ends verification after its first counterexample.
    pub(crate) fn finish_verification(&mut self, symptom: Option<Seen>, effects: &mut Vec<Effect>) {
        self.end_workers(effects);
        self.verification = Verification::refuted(symptom);
    }

    /// Records that the program fails the exercise's own run, so that no search is needed.
    pub(crate) fn fail_verification(&mut self, outcome: Outcome) {
        self.verification = Verification::failed_run(outcome);
    }

    /// Discards verification results, because the program or the run has changed.
    pub(crate) fn reset_verification(&mut self, effects: &mut Vec<Effect>) {
        if self.verification.is_running() {
            self.end_workers(effects);
        }
        self.verification = Verification::default();
    }
}
