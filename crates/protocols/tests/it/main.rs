//! Integration tests of `quorate-protocols`.

mod paxos;
mod raft;
mod single_node;
mod vote_coordinator;
