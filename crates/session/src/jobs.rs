//! Background jobs: computations that would stall the page, and therefore run in web workers.
//!
//! A job is a pure function from a [`Job`] to a [`JobOutput`]. It reports no progress, so long work is
//! split into several jobs. The feature that starts a job keeps its [`JobId`], and ignores results
//! that it no longer waits for.

use serde::{Deserialize, Serialize};

use crate::BrowserEffect;
use crate::practice::jobs::{PracticeJob, PracticeOutput};

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Job {
    Practice(PracticeJob),
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum JobOutput {
    /// `None` if the job found nothing.
    Practice(Option<PracticeOutput>),
}

impl Job {
    /// Computes the job's output. This may block for several seconds.
    pub fn run(self) -> JobOutput {
        match self {
            Job::Practice(job) => JobOutput::Practice(job.run()),
        }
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
