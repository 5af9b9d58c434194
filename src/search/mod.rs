//! The user interface of the counterexample search ("Can this break?"), which runs the model
//! checker in a web worker.
//!
//! `worker_handle` is the page's end of the connection, and `worker` the worker's.

pub mod bounds;
pub mod cards;
pub mod dialog;
pub mod worker_handle;
