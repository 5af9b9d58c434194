//! A deterministic discrete-event simulator for quorum protocols.
//!
//! A [`world::World`] holds the nodes, the clients, the network and the event queue. It is generic
//! over the protocol: it feeds inputs to the nodes and carries out their outputs, one event at a
//! time. An [`action::Action`] injects a fault or a request, and an [`observer::Observer`] receives
//! everything that happens.
//!
//! A run is fully determined by its [`scenario::Scenario`], on every platform. The `scenario`
//! module also defines the JSON file format and the permalink encoding.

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
