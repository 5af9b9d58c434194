//! Property checking for quorum protocols, both at run time and by model checking.
//!
//! `monitor` checks safety invariants such as agreement while a simulation runs, and
//! `consistency` checks the clients' history for linearizability. Both observe a single
//! execution.
//!
//! `model_checker` is an explicit-state model checker that searches all executions within given
//! bounds for a counterexample. `cluster` turns any protocol into a model for it, and `models`
//! contains reference models that validate it. The monitor and the model checker share the
//! definitions in `predicates`.

pub mod bounded_map;
pub mod cluster;
pub mod consistency;
pub mod model_checker;
pub mod models;
pub mod monitor;
pub mod predicates;
