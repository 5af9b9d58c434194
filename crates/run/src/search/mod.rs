//! "Can this break?": a search that begins at a moment of a run, for people.
//!
//! A [`Job`] says from where, with which budgets and how far. A [`Hunt`] does it in slices,
//! as several searches one after the other ([`passes`]): level by level first, so that what is found
//! is short, then at random, and at last into calm futures. Every [`Finding`] is shortened, given times
//! and played before it is reported. What was covered and what was not is reported as [`Coverage`],
//! whatever was found.
//!
//! The page's worker drives it and speaks with the page in [`message`]s.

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
