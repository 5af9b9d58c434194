//! Integration tests of `quorate-run`.

mod asymmetric_partitions;
mod availability_status;
mod branches;
mod byzantine;
mod catalog;
mod fault_injection;
mod fuzz;
mod golden_links;
mod golden_traces;
mod happens_before;
mod known_bugs;
mod manual_actions;
mod model_checker;
mod paper_names;
mod parameters;
mod probe_accuracy;
mod register_options;
mod replay;
mod rules;
mod run_tree;
mod schema;
mod schema_generation;
mod search;
mod status_line;
mod undo_redo;
mod vote_sizes;
