//! The reference workload for model checkers: Paxos with three servers and three clients.

#[path = "../../tests/it/model_checker/stateright_adapter.rs"]
mod stateright_adapter;

use quorate_check::cluster::budgets::Budgets;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStrategy};
use quorate_check::models::paxos::Paxos;
use quorate_check::models::register;

const PAXOS: Paxos = Paxos { servers: 3 };
const CLIENTS: u8 = 3;
pub const STATES: u32 = 1_194_428;

/// Explores the whole state space on one thread.
pub fn explore_with_quorate() {
    let model = register::model(PAXOS, CLIENTS, Budgets::NONE);
    let mut checker = ModelChecker::new(model, SearchStrategy::BreadthFirst, Limits::NONE);
    assert_eq!(checker.run(u64::MAX).unique, STATES);
}

/// Explores the whole state space on two threads.
pub fn explore_with_stateright() {
    assert_eq!(stateright_adapter::counts(PAXOS, CLIENTS, 2).0, STATES);
}
