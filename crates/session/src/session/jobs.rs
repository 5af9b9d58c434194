//! Routes the results of background jobs to the features that started them.

use super::Session;
use crate::jobs::{JobId, JobResult};

impl Session {
    pub(super) fn on_job_ended(&mut self, id: JobId, result: JobResult) {
        if self
            .task_check()
            .is_some_and(|check| check.is_waiting_for(id))
        {
            self.on_check_ended(id, result);
        } else if self.search.is_waiting_for(id) {
            self.on_search_slice_ended(result);
        } else if self.grading.is_waiting_for(id) {
            self.on_submission_graded(id, result);
        } else if let Some(job) = self.practice_jobs.finish(id) {
            self.on_practice_job_ended(&job, result);
        }
    }
}
