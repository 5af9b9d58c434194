//! Recorded, seekable and branching executions of a simulated cluster.
//!
//! A [`Run`] wraps the deterministic simulator. It records every event, monitors the protocol's
//! properties, and seeks to an earlier position by replaying from a snapshot. An action taken in
//! the past forks a new branch, so the original continuation is preserved; undo and redo use the
//! same mechanism. Create a run from a scenario with [`open()`].
//!
//! `registry` lists the protocols that a scenario can name, and `catalog` has the built-in
//! scenarios. The other modules build on runs:
//!
//! - `view_model` derives display data from the recorded trace.
//! - `status` says what became of the latest requests.
//! - `probe` diagnoses availability by simulating what-if continuations.
//! - `search` drives the model checker to find replayable counterexamples.
//! - `sweep` runs a scenario with many seeds and aggregates the results.
//! - `narration` picks the points at which a presentation should pause.
//! - `expect` checks a run against the assertions in its scenario file.

pub mod any;
mod api;
mod branch;
pub mod catalog;
mod cursor;
mod deadline;
pub mod expect;
mod forecast;
mod lint_no_ops;
mod lookahead;
mod narration;
pub mod open;
pub mod probe;
pub mod record;
pub mod registry;
mod replay;
pub mod search;
mod shortage;
pub mod status;
pub mod sweep;
mod tree;
pub mod view_model;
pub mod worker_protocol;

pub use branch::serialize::{RestoredRun, last_common_position, restore_run, start_restore};
pub use cursor::Cursor;
pub use deadline::Deadline;
pub use forecast::Forecast;
pub use lint_no_ops::find_no_ops;
pub use narration::{NarrationStop, narrate};
pub use open::{build_protocol, open, protocol_info};
pub use registry::PROTOCOLS;
pub use replay::{MAX_BLOCKING_EVENTS, Replay, ReplayOutcome};
pub use tree::Run;
pub use view_model::property_status::first_new_violation;
pub use view_model::timeline::describe_action;
