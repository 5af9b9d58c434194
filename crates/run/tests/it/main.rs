//! Integration tests of `quorate-run`.

mod asymmetric_partitions;
mod availability_status;
mod branches;
mod catalog;
mod claims;
mod fuzz;
mod golden_links;
mod golden_traces;
mod happens_before;
mod manual_actions;
mod model_checker;
mod monitor;
mod parameters;
mod probe_accuracy;
mod replay;
mod rules;
mod run_tree;
mod schema;
mod schema_generation;
mod search;
mod status_line;
mod stepper;
mod tallies;
mod undo_redo;
mod write_status;
