//! "Can this break?": the sheet that asks for a search and tells what came of it.
//!
//! [`line`] is the wire to the worker, [`at_work`] the other end of that wire: the same program, started
//! in a worker.

pub mod bounds;
pub mod cards;
pub mod dialog;
pub mod worker_handle;
