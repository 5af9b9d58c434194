//! Resumable counterexample search, built on the model checker.
//!
//! A [`Job`] specifies the starting point in a run, the fault budgets and the resource limits. A
//! [`Hunt`] executes it in time slices as a sequence of [`passes`]: breadth-first for short traces,
//! then randomized, and finally fair executions for liveness. Each [`Finding`] is minimized,
//! scheduled and replayed before it is reported. [`Coverage`] describes what was and was not
//! explored, whatever the outcome.
//!
//! In the browser the search runs in a web worker; see [`crate::worker_protocol`].

pub mod counterexample;
pub mod coverage;
pub mod driver;
pub mod job;
pub mod passes;
pub mod workloads;

pub use counterexample::{Finding, Schedule, Seen, StepNote};
pub use coverage::{Coverage, Ended, PassReport};
pub use driver::{FEW, Hunt, Progress};
pub use job::{Job, MEGABYTE, Only};
pub use passes::{Topic, Way};
pub use workloads::attacks;
