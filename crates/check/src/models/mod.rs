//! Small reference models. Their state counts are known from other model checkers, so they validate
//! and benchmark this one.

pub mod abd;
pub mod paxos;
pub mod register;
pub mod single_copy;
pub mod two_phase;
