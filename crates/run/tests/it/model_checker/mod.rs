//! Tests that the model checker visits exactly the reachable states and finds valid
//! counterexamples.

mod counts;
mod differential;
mod disabled_rules;
mod replay;
mod stateright_adapter;
mod strategies;
mod symmetry;
mod verdicts;
