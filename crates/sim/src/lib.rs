//! The world that protocols run in: time, chance, the network, faults. It knows no protocol: it
//! carries out what a protocol's steps ask for, one event after the other.

pub mod action;
pub mod apply;
pub mod byzantine;
pub mod client;
pub mod delay;
pub mod deliver;
pub mod digest;
pub mod network;
pub mod observer;
pub mod probe_hooks;
pub mod queue;
pub mod rng;
pub mod scenario;
pub mod world;
