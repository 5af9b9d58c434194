//! Randomized fault injection.

mod all;
mod paxos;
mod raft;
mod random_config;
mod register;
mod vote;
