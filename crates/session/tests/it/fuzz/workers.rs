//! Simulated search workers. They run the real model checker, but only for a few states.

use std::collections::{BTreeMap, VecDeque};

use quorate_run::search::{CounterexampleSearch, StopReason};
use quorate_run::worker_protocol::{FromWorker, ToWorker};
use quorate_session::BrowserEffect;

const STATES_PER_SLICE: u64 = 40;
const MAX_SLICES: u32 = 3;

#[derive(Default)]
pub struct Workers(BTreeMap<usize, Worker>);

#[derive(Default)]
struct Worker {
    search: Option<CounterexampleSearch>,
    /// The number of slices of work done so far.
    slices: u32,
    paused: bool,
    /// Messages that the worker has yet to send.
    outbox: VecDeque<FromWorker>,
}

impl Workers {
    pub fn apply(&mut self, effect: BrowserEffect) {
        match effect {
            BrowserEffect::StartWorker(id) => {
                let mut worker = Worker::default();
                worker.outbox.push_back(FromWorker::Ready);
                self.0.insert(id, worker);
            }
            BrowserEffect::PostToWorker(id, message) => {
                if let Some(worker) = self.0.get_mut(&id) {
                    worker.receive(message);
                }
            }
            BrowserEffect::TerminateWorker(id) => drop(self.0.remove(&id)),
            BrowserEffect::TerminateAllWorkers => self.0.clear(),
            _ => {}
        }
    }

    /// Returns the ids of the workers that have something to send or to do.
    pub fn active(&self) -> Vec<usize> {
        let active = self.0.iter().filter(|(_, worker)| {
            !worker.outbox.is_empty() || (worker.search.is_some() && !worker.paused)
        });
        active.map(|(id, _)| *id).collect()
    }

    /// Returns the next message of an active worker.
    pub fn next_message(&mut self, id: usize) -> FromWorker {
        let worker = self.0.get_mut(&id).expect("the worker is active");
        while worker.outbox.is_empty() {
            worker.run_slice();
        }
        worker.outbox.pop_front().expect("the outbox is not empty")
    }

    /// Runs every worker until it has finished or paused, and discards its messages.
    pub fn run_to_completion(&mut self) {
        while let Some(&id) = self.active().first() {
            self.next_message(id);
        }
    }
}

impl Worker {
    fn receive(&mut self, message: ToWorker) {
        match message {
            ToWorker::StartSearch(job) => match CounterexampleSearch::new(job) {
                Ok(search) => self.search = Some(search),
                Err(error) => self
                    .outbox
                    .push_back(FromWorker::Failed(format!("{error:?}"))),
            },
            ToWorker::Pause => self.paused = true,
            ToWorker::Resume => self.paused = false,
            ToWorker::Stop => self.finish(),
            ToWorker::Sweep(..) => panic!("the session does not start sweeps"),
        }
    }

    fn run_slice(&mut self) {
        let search = self.search.as_mut().expect("the worker is searching");
        let counterexamples = search.run_for(STATES_PER_SLICE);
        self.slices += 1;
        self.paused = !counterexamples.is_empty();
        let progress = search.progress();
        self.outbox
            .extend(progress.map(|progress| FromWorker::Progress(progress, 0)));
        self.outbox
            .extend(counterexamples.into_iter().map(FromWorker::Found));
        if search.is_done() || self.slices >= MAX_SLICES {
            self.finish();
        }
    }

    fn finish(&mut self) {
        if let Some(mut search) = self.search.take() {
            if !search.is_done() {
                search.stop(StopReason::Cancelled);
            }
            self.outbox.push_back(FromWorker::Done(search.coverage()));
        }
    }
}
