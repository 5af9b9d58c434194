//! Property checking for quorum protocols, both at run time and by model checking.
//!
//! `monitor` checks safety invariants such as agreement while a simulation runs, and
//! `consistency` checks the clients' history for linearizability. Both observe a single
//! execution. `fate` tracks what became of each write, and `history` defines stale reads.
//!
//! `model_checker` is an explicit-state model checker that searches all executions within given
//! bounds for a counterexample. `cluster` turns any protocol into a model for it, and `models`
//! contains reference models that validate it. The monitor and the model checker share the
//! definitions in `predicates`, `acceptances`, `leader_logs` and `totality`. `progress` defines when a
//! protocol owes progress, and so when it can violate liveness.
//!
//! # Example
//!
//! Two-phase commit with three resource managers is safe in all of its 288 states:
//!
//! ```
//! use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStrategy};
//! use quorate_check::models::two_phase::TwoPhase;
//!
//! let model = TwoPhase::new(3);
//! let mut checker = ModelChecker::new(model, SearchStrategy::BreadthFirst, Limits::NONE);
//! let stats = checker.run(u64::MAX);
//!
//! assert!(stats.complete);
//! assert_eq!(stats.unique, 288);
//! assert!(checker.violations().is_empty());
//! ```

mod acceptances;
mod bounded_map;
pub mod cluster;
pub mod consistency;
pub mod fate;
pub mod history;
mod leader_logs;
pub mod model_checker;
pub mod models;
pub mod monitor;
pub mod predicates;
pub mod progress;
pub mod totality;
