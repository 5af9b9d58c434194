//! Advances the run in real time.

pub mod presentation;
pub mod probe_driver;
pub mod speed;
pub mod tick;
