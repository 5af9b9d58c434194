//! The kinds of exercise that a learner can be set.

pub mod challenge;
pub mod classify;
pub mod coding;
pub mod parameters;
