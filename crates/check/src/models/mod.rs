//! Small reference models. Their state counts are known from other model checkers, so they validate
//! and benchmark this one. The exception is `broadcast`, an application protocol that is small
//! enough to check exhaustively with a Byzantine node.

pub mod abd;
pub mod broadcast;
pub mod paxos;
pub mod register;
pub mod single_copy;
pub mod two_phase;
