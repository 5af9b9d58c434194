//! Verification of the user's program: several searches in parallel, until one finds a counterexample.

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_course::exercise::coding::Outcome;
use quorate_run::search::{Finding, Job, Seen};
use quorate_run::worker_protocol::{FromWorker, ToWorker};

use super::labels::grouped;
use crate::{ActiveRun, Effect};

#[derive(Debug, Default)]
pub struct Verification {
    phase: Phase,
    /// One entry per search. A worker's number is its index here.
    searches: Vec<Progress>,
    started: usize,
    ended: usize,
    /// A worker failed or the user stopped the search, so finding nothing proves nothing.
    incomplete: bool,
}

#[derive(Debug)]
struct Progress {
    job: Job,
    states: u64,
}

#[derive(Debug, Default)]
enum Phase {
    #[default]
    Idle,
    /// The program fails the exercise's own run.
    FailedRun(Outcome),
    Searching,
    /// A counterexample was found. Holds its symptom if it can be replayed.
    Refuted(Option<Seen>),
    NothingFound,
}

pub(super) enum WorkerResult {
    Ended,
    Found(Box<Job>, Box<Finding>),
}

impl Verification {
    fn in_phase(phase: Phase) -> Verification {
        Verification {
            phase,
            ..Verification::default()
        }
    }

    pub(super) fn start(jobs: Vec<Job>) -> Verification {
        let searches = jobs.into_iter().map(|job| Progress { job, states: 0 });
        Verification {
            searches: searches.collect(),
            ..Verification::in_phase(Phase::Searching)
        }
    }

    pub(super) fn stopped() -> Verification {
        Verification {
            incomplete: true,
            ..Verification::in_phase(Phase::NothingFound)
        }
    }

    pub(super) fn failed_run(outcome: Outcome) -> Verification {
        Verification::in_phase(Phase::FailedRun(outcome))
    }

    pub(super) fn refuted(symptom: Option<Seen>) -> Verification {
        Verification::in_phase(Phase::Refuted(symptom))
    }

    pub fn is_running(&self) -> bool {
        matches!(self.phase, Phase::Searching)
    }

    /// Starts searches until `max_workers` are running. Returns `true` if all have run to completion.
    pub(super) fn schedule(&mut self, max_workers: usize, effects: &mut Vec<Effect>) -> bool {
        let total = self.searches.len();
        while self.started < total.min(self.ended + max_workers) {
            effects.push(Effect::StartWorker(self.started));
            self.started += 1;
        }
        if self.ended < total {
            return false;
        }
        self.phase = Phase::NothingFound;
        !self.incomplete
    }

    pub(super) fn on_message(
        &mut self,
        worker: usize,
        message: FromWorker,
        effects: &mut Vec<Effect>,
    ) -> Option<WorkerResult> {
        let Progress { job, states } = self.searches.get_mut(worker)?;
        match message {
            FromWorker::Ready => {
                effects.push(Effect::TellWorker(worker, ToWorker::Begin(job.clone())));
                return None;
            }
            FromWorker::Progress(progress, _) => {
                *states = progress.all_states;
                return None;
            }
            FromWorker::Swept(..) => return None,
            FromWorker::Found(finding) => {
                return Some(WorkerResult::Found(job.clone().into(), finding.into()));
            }
            FromWorker::Done(coverage) => *states = coverage.states(),
            FromWorker::Failed(_) => self.incomplete = true,
        }
        self.ended += 1;
        effects.push(Effect::EndWorker(worker));
        Some(WorkerResult::Ended)
    }

    /// Returns the counterexample's symptom once playback has reached it.
    fn symptom(&self, now: Micros) -> Option<&Seen> {
        match &self.phase {
            Phase::Refuted(symptom) => symptom.as_ref().filter(|symptom| symptom.at <= now),
            _ => None,
        }
    }

    /// Returns the program line that caused the failure.
    pub fn faulty_line(&self, stage: &ActiveRun) -> Option<u32> {
        match &self.phase {
            Phase::FailedRun(outcome) => outcome.line(),
            _ => self.symptom(stage.shown.moment.at)?.line,
        }
    }

    /// Returns a sentence describing the progress or the result.
    pub fn status(&self, stage: &ActiveRun) -> Option<Say> {
        let states = grouped(self.searches.iter().map(|search| search.states).sum());
        let states = states.as_str();
        Some(match &self.phase {
            Phase::Idle => return None,
            Phase::FailedRun(outcome) => outcome.why()?,
            Phase::Searching => say!("own.searching", states = states),
            Phase::Refuted(_) => match self.symptom(stage.shown.moment.at) {
                Some(symptom) => symptom.why.clone(),
                None => say!("own.found"),
            },
            Phase::NothingFound if self.incomplete => say!("own.cut_short", states = states),
            Phase::NothingFound if stage.mode.exercise().is_some() => say!("own.task.solved"),
            Phase::NothingFound => say!("own.nothing", states = states),
        })
    }
}
