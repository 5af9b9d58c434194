//! The linearizability checker against others: stateright's tester, todc-utils' checker, and the
//! plainest one there is, which tries everything.

mod brute_force;
mod differential;
mod examples;
mod fuzz;
mod incremental;
mod random;
