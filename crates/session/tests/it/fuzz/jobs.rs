//! Simulated background jobs. They end in any order, and may fail or end after being canceled.

use quorate_session::jobs::{JobError, JobId, JobResult};

use super::generator::Generator;
use crate::flows::user::run_job;

/// Jobs are slow, so only one in this many is run. The others fail.
const JOBS_PER_SUCCESS: usize = 2;

impl Generator<'_> {
    /// Ends one of the pending jobs, or an unknown job if there is none.
    pub fn job_result(&mut self) -> (JobId, Box<JobResult>) {
        let failure = Box::new(Err(JobError("out of memory".to_owned())));
        if self.pending_jobs.is_empty() {
            return (JobId::default(), failure);
        }
        let index = self.below(self.pending_jobs.len());
        let (id, job) = self.pending_jobs.remove(index);
        if self.one_in(JOBS_PER_SUCCESS) {
            (id, Box::new(Ok(run_job(&job))))
        } else {
            (id, failure)
        }
    }
}
