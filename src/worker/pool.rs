//! Runs the session's background jobs in a pool of web workers, in the order in which they were started.

use std::collections::{BTreeMap, VecDeque};

use gloo::timers::callback::Timeout;
use gloo::utils::window;
use quorate_content::bundle;
use quorate_run::worker_protocol::FromWorker;
use quorate_session::jobs::{Job, JobError, JobId, JobResult, MAX_PARALLEL_JOBS};
use yew::Callback;

use super::handle::WorkerHandle;
use super::{Reply, Request};

/// How long idle workers wait for more jobs. WebAssembly memory is freed only by terminating them.
const IDLE_TIMEOUT_MS: u32 = 60_000;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct WorkerId(u32);

/// An event that the pool's owner must pass to `JobPool::on_event`.
pub enum PoolEvent {
    Reply(WorkerId, Reply),
    IdleTimeout,
}

pub(crate) struct JobPool {
    workers: BTreeMap<WorkerId, PoolWorker>,
    last_worker_id: WorkerId,
    max_workers: usize,
    queue: VecDeque<(JobId, Box<Job>)>,
    idle_timer: Option<Timeout>,
    on_event: Callback<PoolEvent>,
    on_job_ended: Callback<(JobId, JobResult)>,
}

struct PoolWorker {
    handle: WorkerHandle,
    /// The job that the worker is running, or will run once it has loaded. `None` while it is idle.
    job_id: Option<JobId>,
    /// The job to send once the worker has loaded.
    first_job: Option<Box<Job>>,
    has_bundle: bool,
}

impl JobPool {
    pub(crate) fn new(
        on_event: Callback<PoolEvent>,
        on_job_ended: Callback<(JobId, JobResult)>,
    ) -> JobPool {
        let cores = window().navigator().hardware_concurrency() as usize;
        JobPool {
            workers: BTreeMap::new(),
            last_worker_id: WorkerId::default(),
            max_workers: cores.clamp(1, MAX_PARALLEL_JOBS),
            queue: VecDeque::new(),
            idle_timer: None,
            on_event,
            on_job_ended,
        }
    }

    /// Queues a job. It starts with the next call of `schedule`.
    pub(crate) fn enqueue(&mut self, id: JobId, job: Box<Job>) {
        self.queue.push_back((id, job));
    }

    pub(crate) fn cancel(&mut self, id: JobId) {
        self.queue.retain(|(queued, _)| *queued != id);
        self.workers.retain(|_, worker| worker.job_id != Some(id));
    }

    /// Assigns queued jobs to idle workers, and starts more workers up to the limit.
    pub(crate) fn schedule(&mut self) {
        while let Some((id, job)) = self.queue.pop_front() {
            // Workers load one at a time, so that all but the first find the module in the cache.
            let mut workers = self.workers.values();
            let is_loading = workers.any(|worker| worker.first_job.is_some());
            let mut workers = self.workers.values_mut();
            if let Some(idle) = workers.find(|worker| worker.job_id.is_none()) {
                idle.job_id = Some(id);
                idle.send(job);
            } else if !is_loading && self.workers.len() < self.max_workers {
                self.spawn(id, job);
            } else {
                return self.queue.push_front((id, job));
            }
        }
    }

    pub(crate) fn on_event(&mut self, event: PoolEvent) {
        match event {
            PoolEvent::Reply(worker_id, reply) => self.on_reply(worker_id, reply),
            PoolEvent::IdleTimeout => self.workers.retain(|_, worker| worker.job_id.is_some()),
        }
        self.schedule();
    }

    fn on_reply(&mut self, worker_id: WorkerId, reply: Reply) {
        // The reply may have been queued when its worker was terminated.
        let Some(worker) = self.workers.get_mut(&worker_id) else {
            return;
        };
        let (job_id, result) = match reply {
            Reply::JobDone(output) => (worker.job_id.take(), Ok(*output)),
            Reply::Report(report) => match *report {
                FromWorker::Failed(cause) => {
                    web_sys::console::error_1(&cause.as_str().into());
                    let job_id = worker.job_id;
                    self.workers.remove(&worker_id);
                    (job_id, Err(JobError(cause)))
                }
                // A worker that runs no search or sweep reports only that it is ready.
                _ => {
                    if let Some(job) = worker.first_job.take() {
                        worker.send(job);
                    }
                    return;
                }
            },
        };
        let on_event = self.on_event.clone();
        let on_timeout = move || on_event.emit(PoolEvent::IdleTimeout);
        self.idle_timer = Some(Timeout::new(IDLE_TIMEOUT_MS, on_timeout));
        if let Some(job_id) = job_id {
            self.on_job_ended.emit((job_id, result));
        }
    }

    fn spawn(&mut self, job_id: JobId, job: Box<Job>) {
        self.last_worker_id.0 += 1;
        let worker_id = self.last_worker_id;
        let on_reply = move |reply| PoolEvent::Reply(worker_id, reply);
        match WorkerHandle::connect(self.on_event.reform(on_reply)) {
            Ok(handle) => {
                let worker = PoolWorker {
                    handle,
                    job_id: Some(job_id),
                    first_job: Some(job),
                    has_bundle: false,
                };
                self.workers.insert(worker_id, worker);
            }
            Err(error) => {
                let error = JobError(format!("{error:?}"));
                self.on_job_ended.emit((job_id, Err(error)));
            }
        }
    }
}

impl PoolWorker {
    fn send(&mut self, job: Box<Job>) {
        if let Some(bundle) = bundle::downloaded().filter(|_| !self.has_bundle) {
            self.has_bundle = true;
            self.handle
                .request(&Request::InstallBundle(bundle.to_owned()));
        }
        self.handle.request(&Request::RunJob(job));
    }
}
