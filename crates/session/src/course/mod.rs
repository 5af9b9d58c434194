//! Lessons, lectures and tasks in progress.

pub mod challenge;
pub mod grading;
pub(crate) mod lecture;
mod lecture_conflict;
pub mod lecture_store;
pub mod lesson;
pub mod position;
pub mod progress;
pub mod task;
pub mod task_check;
