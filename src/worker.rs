//! The web worker that runs counterexample searches and parameter sweeps. Work is time-sliced so
//! that pause and stop messages are handled promptly.

use std::cell::RefCell;
use std::panic;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use js_sys::{Date, Uint8Array};
use quorate_core::i18n::{Lang, render};
use quorate_run::search::{Ended, FEW, Hunt};
use quorate_run::sweep::{Sent, Sweeping};
use quorate_run::worker_protocol::{FromWorker, ToWorker, from_bytes, to_bytes};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

/// Target duration of one slice of work.
const SLICE_MS: f64 = 40.0;
/// Minimum interval between routine progress reports.
const TELL_MS: f64 = 250.0;

#[derive(Default)]
struct AtWork {
    hunt: Option<Hunt>,
    sweeping: Option<Sweeping>,
    paused: bool,
    /// The scheduled slice. Dropping it cancels the slice.
    next: Option<Timeout>,
    told_ms: f64,
}

thread_local! {
    static AT_WORK: RefCell<AtWork> = RefCell::default();
}

pub fn is_worker() -> bool {
    scope().is_some()
}

fn scope() -> Option<DedicatedWorkerGlobalScope> {
    js_sys::global().dyn_into().ok()
}

/// Installs the worker's message handler and reports that the worker is ready.
pub fn work() {
    panic::set_hook(Box::new(|info| tell(&FromWorker::Failed(info.to_string()))));
    let Some(scope) = scope() else {
        return;
    };
    let listener = EventListener::new(&scope, "message", |event| {
        let data = event.unchecked_ref::<MessageEvent>().data();
        let bytes = data.dyn_ref::<Uint8Array>().map(Uint8Array::to_vec);
        if let Some(message) = bytes.and_then(|bytes| from_bytes(&bytes)) {
            AT_WORK.with_borrow_mut(|at_work| at_work.hear(message));
        }
    });
    listener.forget();
    tell(&FromWorker::Ready);
}

fn tell(message: &FromWorker) {
    if let Some(scope) = scope() {
        let bytes: JsValue = Uint8Array::from(&*to_bytes(message)).into();
        scope.post_message(&bytes).unwrap_or_default();
    }
}

impl AtWork {
    fn hear(&mut self, message: ToWorker) {
        match message {
            ToWorker::Begin(job) => match Hunt::new(job) {
                Ok(hunt) => {
                    self.hunt = Some(hunt);
                    self.paused = false;
                    self.soon();
                }
                // The job was built from a valid run, so this is an internal error and is not
                // translated.
                Err(why) => tell(&FromWorker::Failed(render(&why, Lang::En))),
            },
            ToWorker::Sweep(sweeps, seeds) => {
                let sweeps = sweeps.iter().map(Sent::received).collect();
                match sweeps {
                    Ok(sweeps) => {
                        self.sweeping = Some(Sweeping::new(sweeps, seeds));
                        self.paused = false;
                        self.soon();
                    }
                    Err(why) => tell(&FromWorker::Failed(render(&why, Lang::En))),
                }
            }
            ToWorker::Pause => {
                self.paused = true;
                self.next = None;
                self.tell_progress();
            }
            ToWorker::GoOn => {
                self.paused = false;
                self.soon();
            }
            ToWorker::Stop => {
                self.sweeping = None;
                if let Some(hunt) = &mut self.hunt {
                    hunt.stop(Ended::Stopped);
                }
                self.finish();
            }
        }
    }

    /// Schedules the next slice, yielding first so that pending messages are handled.
    fn soon(&mut self) {
        self.next = Some(Timeout::new(0, || {
            AT_WORK.with_borrow_mut(AtWork::slice);
        }));
    }

    fn slice(&mut self) {
        self.next = None;
        if self.sweeping.is_some() {
            return self.sweep();
        }
        let (Some(hunt), false) = (&mut self.hunt, self.paused) else {
            return;
        };
        let began_ms = Date::now();
        let mut states = FEW;
        let mut found = Vec::new();
        while Date::now() - began_ms < SLICE_MS && found.is_empty() && !hunt.is_done() {
            let search = hunt.progress().map(|progress| progress.pass);
            found = hunt.run_for(states);
            // Double the batch early in the slice. Reset it for a new pass, whose cost per state is
            // unknown.
            states = match hunt.progress().map(|progress| progress.pass) == search {
                true if Date::now() - began_ms < SLICE_MS / 4.0 => states * 2,
                true => states,
                false => FEW,
            };
        }
        if memory() > hunt.most_bytes() {
            hunt.stop(Ended::Memory);
        }
        let done = hunt.is_done();
        let anything = !found.is_empty();
        if anything || done || Date::now() - self.told_ms > TELL_MS {
            self.tell_progress();
        }
        for finding in found {
            tell(&FromWorker::Found(finding));
        }
        if done {
            self.finish();
        } else if anything {
            self.paused = true;
        } else {
            self.soon();
        }
    }

    /// Runs one slice of the sweep.
    fn sweep(&mut self) {
        let (Some(sweeping), false) = (&mut self.sweeping, self.paused) else {
            return;
        };
        let began_ms = Date::now();
        while Date::now() - began_ms < SLICE_MS && !sweeping.is_done() {
            if let Err(why) = sweeping.step() {
                self.sweeping = None;
                return tell(&FromWorker::Failed(render(&why, Lang::En)));
            }
        }
        let done = sweeping.is_done();
        if done || Date::now() - self.told_ms > TELL_MS {
            self.told_ms = Date::now();
            tell(&FromWorker::Swept(sweeping.summaries(), sweeping.runs()));
        }
        match done {
            true => self.sweeping = None,
            false => self.soon(),
        }
    }

    fn tell_progress(&mut self) {
        self.told_ms = Date::now();
        if let Some(progress) = self.hunt.as_ref().and_then(Hunt::progress) {
            tell(&FromWorker::Progress(progress, memory()));
        }
    }

    fn finish(&mut self) {
        self.next = None;
        if let Some(hunt) = self.hunt.take() {
            tell(&FromWorker::Done(hunt.coverage()));
        }
    }
}

/// Returns the size of the WebAssembly memory in bytes.
fn memory() -> u64 {
    let memory: js_sys::WebAssembly::Memory = wasm_bindgen::memory().unchecked_into();
    let buffer: js_sys::ArrayBuffer = memory.buffer().unchecked_into();
    u64::from(buffer.byte_length())
}
