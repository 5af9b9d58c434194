//! Integration tests of `quorate-protocols`.

#![cfg(not(target_arch = "wasm32"))]

mod blockchain;
mod byzantine;
mod fault_injection;
mod known_bugs;
mod paper_names;
mod paxos;
mod paxos_exhaustive;
mod pbft;
mod raft;
mod register_exhaustive;
mod register_options;
mod single_node;
mod vote_coordinator;
mod vote_demos;
mod vote_give_up;
mod vote_recovery;
mod vote_refusals;
mod vote_sizes;
mod zab;
