//! The user interface of the counterexample search, which runs the model checker in a web worker.

mod bounds;
mod cards;
pub(crate) mod dialog;
