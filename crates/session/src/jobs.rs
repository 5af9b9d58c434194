//! Background jobs: computations that would stall the page, and therefore run in web workers.
//!
//! Most jobs are pure functions from a [`Job`] to a [`JobOutput`]. A *resumable* job instead works in
//! slices: it reports what it has so far, and waits until it is resumed or canceled. The feature that
//! starts a job keeps its [`JobId`], and ignores results that it no longer waits for.

use quorate_core::i18n::{Lang, render};
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::dynamic::running_protocol;
use quorate_run::Deadline;
use quorate_run::search::{
    Counterexample, CounterexampleSearch, Coverage, STATES_PER_BATCH, SearchJob, SearchProgress,
};
use quorate_run::sweep::{EncodedSweep, SweepBatch, SweepSummary};
use serde::{Deserialize, Serialize};

use crate::BrowserEffect;

/// The most jobs that run at once, besides resumable ones. Each needs a worker with its own copy of
/// the app in memory.
pub const MAX_PARALLEL_JOBS: usize = 4;

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Job {
    /// A job of the extension, as bytes that only the extension's own function decodes and runs.
    Extension(Vec<u8>),
    /// Searches for counterexamples. This job is resumable.
    Search(SearchJob),
    /// Runs *sweeps*: simulates each scenario with the given number of seeds. This job is resumable.
    Sweep(Vec<EncodedSweep>, u32),
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum JobOutput {
    Extension(Vec<u8>),
    Search(Box<SearchReport>),
    Sweep(SweepReport),
}

/// The state of a search after a slice.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct SearchReport {
    /// The progress of the model checker's current pass, or `None` between passes.
    pub progress: Option<SearchProgress>,
    /// The counterexamples found in this slice.
    pub counterexamples: Vec<Counterexample>,
    /// All counterexamples that are held back because they cannot be played.
    pub unplayable: Vec<Counterexample>,
    pub coverage: Coverage,
    pub is_done: bool,
}

/// The state of the sweeps after a slice.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct SweepReport {
    pub summaries: Vec<SweepSummary>,
    /// The number of seeds that each sweep has run.
    pub runs: u32,
    pub is_done: bool,
}

impl Job {
    pub fn is_resumable(&self) -> bool {
        matches!(self, Job::Search(_) | Job::Sweep(..))
    }
}

impl JobOutput {
    /// Returns `true` if the job has more to do, and waits to be resumed.
    pub fn is_partial(&self) -> bool {
        match self {
            JobOutput::Search(report) => !report.is_done,
            JobOutput::Sweep(report) => !report.is_done,
            JobOutput::Extension(_) => false,
        }
    }
}

/// Executes the jobs of one worker.
pub struct JobRunner {
    suspended: Option<SuspendedJob>,
    /// Measures the memory use of the worker.
    memory_bytes: fn() -> u64,
    run_extension_job: Option<RunExtensionJob>,
}

/// Computes the contents of a [`JobOutput::Extension`] from those of a [`Job::Extension`].
pub type RunExtensionJob = fn(&[u8]) -> Vec<u8>;

enum SuspendedJob {
    Search(Box<CounterexampleSearch>),
    Sweep(SweepBatch),
}

impl JobRunner {
    pub const fn new(
        memory_bytes: fn() -> u64,
        run_extension_job: Option<RunExtensionJob>,
    ) -> JobRunner {
        JobRunner {
            suspended: None,
            memory_bytes,
            run_extension_job,
        }
    }

    /// Runs a job, which may block for several seconds. A resumable job is only set up.
    pub fn start(&mut self, job: Job) -> JobResult {
        Ok(match job {
            Job::Extension(job) => {
                let run = self.run_extension_job;
                JobOutput::Extension(run.expect("only an extension starts such a job")(&job))
            }
            Job::Search(job) => {
                self.suspend_search(Box::new(CounterexampleSearch::new(job)?), Vec::new())
            }
            Job::Sweep(sweeps, seeds) => {
                let sweeps = sweeps.iter().map(EncodedSweep::decode);
                self.suspend_sweep(SweepBatch::new(sweeps.collect::<Result<_, _>>()?, seeds))
            }
        })
    }

    /// Continues a resumable job until the deadline. A search also stops at a counterexample.
    pub fn resume(&mut self, deadline: Deadline) -> JobResult {
        match self.suspended.take().expect("a job waits to be resumed") {
            SuspendedJob::Search(mut search) => {
                let mut found = Vec::new();
                while found.is_empty() && !search.is_done() && !deadline.has_passed() {
                    found = search.run_for(STATES_PER_BATCH);
                }
                Ok(self.suspend_search(search, found))
            }
            SuspendedJob::Sweep(mut batch) => {
                while !batch.is_done() && !deadline.has_passed() {
                    batch.step()?;
                }
                Ok(self.suspend_sweep(batch))
            }
        }
    }

    fn suspend_search(
        &mut self,
        mut search: Box<CounterexampleSearch>,
        counterexamples: Vec<Counterexample>,
    ) -> JobOutput {
        let memory_bytes = (self.memory_bytes)();
        search.enforce_memory_limit(memory_bytes);
        let report = SearchReport {
            progress: search.progress(),
            counterexamples,
            unplayable: search.unplayable(),
            coverage: search.coverage(),
            is_done: search.is_done(),
        };
        self.suspended = Some(SuspendedJob::Search(search));
        JobOutput::Search(Box::new(report))
    }

    fn suspend_sweep(&mut self, batch: SweepBatch) -> JobOutput {
        let report = SweepReport {
            summaries: batch.summaries(),
            runs: batch.runs(),
            is_done: batch.is_done(),
        };
        self.suspended = Some(SuspendedJob::Sweep(batch));
        JobOutput::Sweep(report)
    }
}

/// The worker crashed or could not be loaded.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct JobError {
    /// The cause, which is not translated.
    pub cause: String,
    /// The name of the protocol from another crate whose code has panicked, if that is the cause.
    pub protocol: Option<LocalizedMsg>,
}

impl JobError {
    pub fn new(cause: impl Into<String>) -> JobError {
        JobError {
            cause: cause.into(),
            protocol: None,
        }
    }

    /// Describes a panic on this thread.
    pub fn of_panic(cause: String) -> JobError {
        JobError {
            cause,
            protocol: running_protocol().map(LocalizedMsg::from),
        }
    }
}

/// Jobs are built from valid input, so an error in one is internal and is not translated.
impl From<LocalizedMsg> for JobError {
    fn from(error: LocalizedMsg) -> JobError {
        JobError::new(render(&error, Lang::En))
    }
}

pub type JobResult = Result<JobOutput, JobError>;

/// Identifies a job until the page is closed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct JobId(u32);

/// The source of [`JobId`]s.
#[derive(Default)]
pub struct JobIds {
    last: JobId,
}

impl JobIds {
    /// Asks the browser to run `job`, after all jobs that were started before it have begun.
    pub fn start(&mut self, job: impl Into<Job>, effects: &mut Vec<BrowserEffect>) -> JobId {
        self.last.0 += 1;
        effects.push(BrowserEffect::StartJob(self.last, Box::new(job.into())));
        self.last
    }
}
