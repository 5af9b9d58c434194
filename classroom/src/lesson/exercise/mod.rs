//! Exercises: the interactive parts that end a lesson.

pub mod challenge;
pub mod classify;
pub(crate) mod grader;
pub mod parameters;
