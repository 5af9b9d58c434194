//! Recorded, seekable and branching executions of a simulated cluster.
//!
//! A [`Run`] wraps the deterministic simulator. It records every event, monitors the protocol's
//! properties, and seeks to an earlier position by replaying from a snapshot. An action taken in
//! the past forks a new branch, so the original continuation is preserved; undo and redo use the
//! same mechanism. Create a run from a scenario with [`open()`].
//!
//! The other modules build on runs:
//!
//! - [`view_model`] derives display data from the recorded trace.
//! - [`probe`] diagnoses availability by simulating what-if continuations.
//! - [`search`] drives the model checker to find replayable counterexamples.
//! - [`sweep`] runs a scenario with many seeds and aggregates the results.
//! - [`narration`] picks the points at which a presentation should pause.
//! - [`expect`] checks a run against the assertions in its scenario file.

pub mod api;
pub mod branch;
pub mod cursor;
pub mod expect;
pub mod lint_no_ops;
pub mod narration;
pub mod open;
pub mod probe;
pub mod record;
pub mod search;
pub mod sweep;
pub mod tree;
pub mod view_model;
pub mod worker_protocol;

pub use branch::serialize::{EVENTS_AT_ONCE, Grown, open_tree, parting};
pub use cursor::Cursor;
pub use lint_no_ops::{after_the_end, idle};
pub use narration::{Stop, story};
pub use open::{open, protocol_of, spec_of};
pub use quorate_protocols::registry::PROTOCOLS;
pub use tree::Run;
pub use view_model::property_status::first_broken;
pub use view_model::timeline::describe;
