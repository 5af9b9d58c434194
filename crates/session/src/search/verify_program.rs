//! Verification of a protocol that the user wrote in Python outside a task. Several searches run in
//! parallel until one finds a counterexample.
//!
//! A counterexample's *symptom* is the violation that appears when it is replayed.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::search::{Counterexample, SearchJob, Symptom};
use quorate_run::worker_protocol::{FromWorker, ToWorker};

use super::labels::format_thousands;
use crate::{ActiveRun, BrowserEffect};

#[derive(Debug, Default)]
pub struct Verification {
    phase: Phase,
    /// One entry per search. A worker's number is its index here.
    searches: Vec<JobProgress>,
    /// The number of searches that have started.
    started_count: usize,
    /// The number of searches that have ended.
    ended_count: usize,
    /// A worker failed or the user stopped the search, so the absence of a counterexample is
    /// inconclusive.
    incomplete: bool,
}

#[derive(Debug)]
struct JobProgress {
    job: SearchJob,
    /// The number of states explored so far.
    states: u64,
}

#[derive(Debug, Default)]
enum Phase {
    #[default]
    Idle,
    Searching,
    /// A counterexample was found. Holds its symptom if it can be replayed.
    Refuted(Option<Symptom>),
    NothingFound,
}

pub(super) enum WorkerResult {
    Ended,
    Found(Box<SearchJob>, Box<Counterexample>),
}

impl Verification {
    fn in_phase(phase: Phase) -> Verification {
        Verification {
            phase,
            ..Verification::default()
        }
    }

    pub(super) fn start(jobs: Vec<SearchJob>) -> Verification {
        let searches = jobs.into_iter().map(|job| JobProgress { job, states: 0 });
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

    pub(super) fn refuted(symptom: Option<Symptom>) -> Verification {
        Verification::in_phase(Phase::Refuted(symptom))
    }

    pub fn is_running(&self) -> bool {
        matches!(self.phase, Phase::Searching)
    }

    /// Starts searches until `max_workers` are running.
    pub(super) fn schedule(&mut self, max_workers: usize, effects: &mut Vec<BrowserEffect>) {
        let total = self.searches.len();
        while self.started_count < total.min(self.ended_count + max_workers) {
            effects.push(BrowserEffect::StartWorker(self.started_count));
            self.started_count += 1;
        }
        if self.ended_count >= total {
            self.phase = Phase::NothingFound;
        }
    }

    pub(super) fn on_message(
        &mut self,
        worker: usize,
        message: FromWorker,
        effects: &mut Vec<BrowserEffect>,
    ) -> Option<WorkerResult> {
        let JobProgress { job, states } = self.searches.get_mut(worker)?;
        match message {
            FromWorker::Ready => {
                effects.push(BrowserEffect::PostToWorker(
                    worker,
                    ToWorker::StartSearch(job.clone()),
                ));
                return None;
            }
            FromWorker::Progress(progress, _) => {
                *states = progress.total_states;
                return None;
            }
            FromWorker::SweepProgress(..) => return None,
            FromWorker::Found(counterexample) => {
                return Some(WorkerResult::Found(
                    job.clone().into(),
                    counterexample.into(),
                ));
            }
            FromWorker::Done(coverage) => *states = coverage.states(),
            FromWorker::Failed(_) => self.incomplete = true,
        }
        self.ended_count += 1;
        effects.push(BrowserEffect::TerminateWorker(worker));
        Some(WorkerResult::Ended)
    }

    /// Returns the counterexample's symptom once playback has reached it.
    fn symptom(&self, now: Micros) -> Option<&Symptom> {
        match &self.phase {
            Phase::Refuted(symptom) => symptom.as_ref().filter(|symptom| symptom.at <= now),
            _ => None,
        }
    }

    /// Returns the program line that caused the failure.
    pub fn faulty_line(&self, active: &ActiveRun) -> Option<u32> {
        self.symptom(active.panels.position.at)?.line
    }

    /// Returns a sentence describing the progress or the result.
    pub fn status(&self, active: &ActiveRun) -> Option<LocalizedMsg> {
        let states = format_thousands(self.searches.iter().map(|search| search.states).sum());
        let states = states.as_str();
        Some(match &self.phase {
            Phase::Idle => return None,
            Phase::Searching => msg!("editor.searching", states = states),
            Phase::Refuted(_) => match self.symptom(active.panels.position.at) {
                Some(symptom) => symptom.reason.clone(),
                None => msg!("editor.found"),
            },
            Phase::NothingFound if self.incomplete => msg!("editor.incomplete", states = states),
            Phase::NothingFound => msg!("editor.not_found", states = states),
        })
    }
}
