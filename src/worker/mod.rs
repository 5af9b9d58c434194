//! The web worker that runs counterexample searches, parameter sweeps and the session's background
//! jobs. Searches and sweeps are time-sliced so that pause and stop messages are handled promptly. A
//! job blocks its worker, and is canceled by terminating the worker.

pub(crate) mod handle;
pub(crate) mod pool;

use std::cell::RefCell;
use std::panic;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use js_sys::{Date, Uint8Array};
use quorate_content::bundle;
use quorate_core::i18n::{Lang, render};
use quorate_run::search::{CounterexampleSearch, STATES_PER_BATCH, StopReason};
use quorate_run::sweep::{EncodedSweep, SweepBatch};
use quorate_run::worker_protocol::{FromWorker, ToWorker, from_bytes, to_bytes};
use quorate_session::jobs::{Job, JobOutput};
use serde::{Deserialize, Serialize};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

/// Target duration of one slice of work.
const SLICE_MS: f64 = 40.0;
/// Minimum interval between routine progress reports.
const PROGRESS_INTERVAL_MS: f64 = 250.0;

/// A message from the page to a worker.
#[derive(Serialize, Deserialize)]
enum Request {
    /// Controls a search or a sweep.
    Command(ToWorker),
    /// Provides the course content that the page has downloaded.
    InstallBundle(String),
    RunJob(Box<Job>),
}

/// A message from a worker to the page.
#[derive(Serialize, Deserialize)]
pub enum Reply {
    /// The state of the worker, or of its search or sweep.
    Report(Box<FromWorker>),
    JobDone(Box<JobOutput>),
}

impl From<FromWorker> for Reply {
    fn from(report: FromWorker) -> Reply {
        Reply::Report(Box::new(report))
    }
}

#[derive(Default)]
struct WorkerState {
    search: Option<CounterexampleSearch>,
    sweep_runner: Option<SweepBatch>,
    paused: bool,
    /// The scheduled slice. Dropping it cancels the slice.
    next_slice: Option<Timeout>,
    /// When progress was last reported to the page.
    last_report_ms: f64,
}

thread_local! {
    static STATE: RefCell<WorkerState> = RefCell::default();
}

pub fn is_worker() -> bool {
    scope().is_some()
}

fn scope() -> Option<DedicatedWorkerGlobalScope> {
    js_sys::global().dyn_into().ok()
}

/// Installs the worker's message handler and reports that the worker is ready.
pub fn start() {
    panic::set_hook(Box::new(|info| {
        post_message(FromWorker::Failed(info.to_string()));
    }));
    let Some(scope) = scope() else {
        return;
    };
    let listener = EventListener::new(&scope, "message", |event| {
        let data = event.unchecked_ref::<MessageEvent>().data();
        let bytes = data.dyn_ref::<Uint8Array>().map(Uint8Array::to_vec);
        match bytes.and_then(|bytes| from_bytes(&bytes)) {
            Some(request) => on_request(request),
            None => post_message(FromWorker::Failed("malformed request".to_owned())),
        }
    });
    listener.forget();
    post_message(FromWorker::Ready);
}

fn on_request(request: Request) {
    match request {
        Request::Command(command) => STATE.with_borrow_mut(|state| state.on_message(command)),
        Request::InstallBundle(text) => {
            bundle::install(text).expect("the page has validated the bundle");
        }
        Request::RunJob(job) => post_message(Reply::JobDone(Box::new(job.run()))),
    }
}

fn post_message(reply: impl Into<Reply>) {
    if let Some(scope) = scope() {
        let bytes: JsValue = Uint8Array::from(&*to_bytes(&reply.into())).into();
        scope.post_message(&bytes).unwrap_or_default();
    }
}

impl WorkerState {
    fn on_message(&mut self, message: ToWorker) {
        match message {
            ToWorker::StartSearch(job) => match CounterexampleSearch::new(job) {
                Ok(search) => {
                    self.search = Some(search);
                    self.paused = false;
                    self.schedule_slice();
                }
                // The job was built from a valid run, so this is an internal error and is not
                // translated.
                Err(error) => post_message(FromWorker::Failed(render(&error, Lang::En))),
            },
            ToWorker::Sweep(sweeps, seeds) => {
                let sweeps = sweeps.iter().map(EncodedSweep::decode).collect();
                match sweeps {
                    Ok(sweeps) => {
                        self.sweep_runner = Some(SweepBatch::new(sweeps, seeds));
                        self.paused = false;
                        self.schedule_slice();
                    }
                    Err(error) => post_message(FromWorker::Failed(render(&error, Lang::En))),
                }
            }
            ToWorker::Pause => {
                self.paused = true;
                self.next_slice = None;
                self.report_progress();
            }
            ToWorker::Resume => {
                self.paused = false;
                self.schedule_slice();
            }
            ToWorker::Stop => {
                self.sweep_runner = None;
                if let Some(search) = &mut self.search {
                    search.stop(StopReason::Cancelled);
                }
                self.finish();
            }
        }
    }

    /// Schedules the next slice, yielding first so that pending messages are handled.
    fn schedule_slice(&mut self) {
        self.next_slice = Some(Timeout::new(0, || {
            STATE.with_borrow_mut(WorkerState::run_slice);
        }));
    }

    fn run_slice(&mut self) {
        self.next_slice = None;
        if self.sweep_runner.is_some() {
            return self.run_sweep_slice();
        }
        let (Some(search), false) = (&mut self.search, self.paused) else {
            return;
        };
        let start_ms = Date::now();
        let mut batch_size = STATES_PER_BATCH;
        let mut counterexamples = Vec::new();
        while Date::now() - start_ms < SLICE_MS && counterexamples.is_empty() && !search.is_done() {
            let pass = search.progress().map(|progress| progress.pass);
            counterexamples = search.run_for(batch_size);
            // Double the batch early in the slice. Reset it for a new pass, whose cost per state is
            // unknown.
            batch_size = match search.progress().map(|progress| progress.pass) == pass {
                true if Date::now() - start_ms < SLICE_MS / 4.0 => batch_size * 2,
                true => batch_size,
                false => STATES_PER_BATCH,
            };
        }
        if memory() > search.max_bytes() {
            search.stop(StopReason::MemoryLimit);
        }
        let done = search.is_done();
        let found_any = !counterexamples.is_empty();
        if found_any || done || Date::now() - self.last_report_ms > PROGRESS_INTERVAL_MS {
            self.report_progress();
        }
        for counterexample in counterexamples {
            post_message(FromWorker::Found(counterexample));
        }
        if done {
            self.finish();
        } else if found_any {
            self.paused = true;
        } else {
            self.schedule_slice();
        }
    }

    /// Runs one slice of the sweep.
    fn run_sweep_slice(&mut self) {
        let (Some(sweep_runner), false) = (&mut self.sweep_runner, self.paused) else {
            return;
        };
        let start_ms = Date::now();
        while Date::now() - start_ms < SLICE_MS && !sweep_runner.is_done() {
            if let Err(error) = sweep_runner.step() {
                self.sweep_runner = None;
                return post_message(FromWorker::Failed(render(&error, Lang::En)));
            }
        }
        let done = sweep_runner.is_done();
        if done || Date::now() - self.last_report_ms > PROGRESS_INTERVAL_MS {
            self.last_report_ms = Date::now();
            post_message(FromWorker::SweepProgress(
                sweep_runner.summaries(),
                sweep_runner.runs(),
            ));
        }
        if done {
            self.sweep_runner = None;
        } else {
            self.schedule_slice();
        }
    }

    fn report_progress(&mut self) {
        self.last_report_ms = Date::now();
        if let Some(progress) = self
            .search
            .as_ref()
            .and_then(CounterexampleSearch::progress)
        {
            post_message(FromWorker::Progress(progress, memory()));
        }
    }

    fn finish(&mut self) {
        self.next_slice = None;
        if let Some(search) = self.search.take() {
            post_message(FromWorker::Done(search.coverage()));
        }
    }
}

/// Returns the size of the WebAssembly memory in bytes.
fn memory() -> u64 {
    let memory: js_sys::WebAssembly::Memory = wasm_bindgen::memory().unchecked_into();
    let buffer: js_sys::ArrayBuffer = memory.buffer().unchecked_into();
    u64::from(buffer.byte_length())
}
