//! Integration tests of `quorate-check`.

mod consistency_monitor;
mod paxos_exhaustive;
mod register_exhaustive;
