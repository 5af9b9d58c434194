//! Background jobs: computations that would stall the page, and therefore run in web workers.
//!
//! A job is a pure function from a [`Job`] to a [`JobOutput`]. It reports no progress, so long work is
//! split into several jobs. The feature that starts a job keeps its [`JobId`], and ignores results
//! that it no longer waits for.

use quorate_content::Content;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_homework::task::{self, CheckResult, Report, Task};
use serde::{Deserialize, Serialize};

use crate::BrowserEffect;
use crate::practice::jobs::{PracticeJob, PracticeOutput};

/// The most jobs that run at once. Each needs a worker with its own copy of the app in memory.
pub const MAX_PARALLEL_JOBS: usize = 4;

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Job {
    /// Runs the task's check with this index.
    Check(TaskProgram, usize),
    /// Runs all of the task's checks.
    Grade(TaskProgram),
    Practice(PracticeJob),
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum JobOutput {
    Check(Box<CheckResult>),
    Grade(Report),
    /// `None` if the job found nothing.
    Practice(Option<PracticeOutput>),
}

impl Job {
    /// Computes the job's output. This may block for several seconds.
    pub fn run(self) -> JobOutput {
        match self {
            Job::Check(program, index) => {
                let result = program
                    .task()
                    .run_check(index, &program.source, program.seed);
                JobOutput::Check(Box::new(result))
            }
            Job::Grade(program) => {
                JobOutput::Grade(program.task().grade(&program.source, program.seed))
            }
            Job::Practice(job) => JobOutput::Practice(job.run()),
        }
    }
}

/// A program, and the task and seed to grade it with.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct TaskProgram {
    /// The task, encoded as in a link.
    pub task: String,
    source: String,
    seed: u64,
}

impl TaskProgram {
    pub(crate) fn new(
        task: &Content<Task>,
        source: &str,
        seed: u64,
    ) -> Result<TaskProgram, LocalizedMsg> {
        Ok(TaskProgram {
            task: task::to_link(task).ok_or_else(|| msg!("task_check.task_too_large"))?,
            source: source.to_owned(),
            seed,
        })
    }

    fn task(&self) -> Content<Task> {
        task::from_link(&self.task).expect("the task was validated when it was opened")
    }
}

/// The worker crashed or could not be loaded. Holds the untranslated cause.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JobError(pub String);

pub type JobResult = Result<JobOutput, JobError>;

/// Identifies a job until the page is closed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct JobId(u32);

/// The source of [`JobId`]s.
#[derive(Default)]
pub(crate) struct JobIds {
    last: JobId,
}

impl JobIds {
    /// Asks the browser to run `job`, after all jobs that were started before it have begun.
    pub(crate) fn start(&mut self, job: Job, effects: &mut Vec<BrowserEffect>) -> JobId {
        self.last.0 += 1;
        effects.push(BrowserEffect::StartJob(self.last, Box::new(job)));
        self.last
    }
}
