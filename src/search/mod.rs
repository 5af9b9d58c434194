//! The user interface of the counterexample search, which runs the model checker in a web worker.
//!
//! `worker_handle` is the page's end of the connection, and [`crate::worker`] is the worker's end.

mod bounds;
mod cards;
pub(crate) mod dialog;
pub(crate) mod worker_handle;
