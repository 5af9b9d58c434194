//! Routes the results of background jobs to the features that started them.

use super::Session;
use crate::jobs::{JobId, JobResult};

impl Session {
    pub(super) fn on_job_ended(&mut self, _id: JobId, _result: JobResult) {}
}
