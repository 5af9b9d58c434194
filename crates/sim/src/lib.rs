//! A deterministic discrete-event simulator for quorum protocols.
//!
//! A [`world::World`] holds the nodes, the clients, the network and the event queue. It is generic
//! over the protocol: it feeds inputs to the nodes and carries out their outputs, one event at a
//! time. An [`action::Action`] injects a fault or a request, and an [`observer::Observer`] receives
//! everything that happens.
//!
//! A run is fully determined by its [`scenario::Scenario`], on every platform. [`stepper::simulate`]
//! executes a scenario, and a [`stepper::Stepper`] does so one event at a time. The `scenario`
//! module also defines the JSON file format and the permalink encoding.
//!
//! # Example
//!
//! A three-node Raft cluster elects a leader although one node has crashed:
//!
//! ```
//! use std::rc::Rc;
//!
//! use quorate_core::ids::{Micros, NodeId};
//! use quorate_protocols::raft::{Config, Raft, Role};
//! use quorate_sim::action::Action;
//! use quorate_sim::observer::NoopObserver;
//! use quorate_sim::scenario::catalog;
//! use quorate_sim::world::World;
//!
//! // The scenario provides the seed and the network and client settings.
//! let scenario = catalog::default_for_protocol("raft");
//! let raft = Rc::new(Raft(Config::with_nodes(3)));
//! let mut world = World::new(raft, &scenario, &mut NoopObserver);
//!
//! world.apply_action(Action::Kill(NodeId(0)), &mut NoopObserver).expect("the node is up");
//! world.run_until(Micros::from_millis(5_000), &mut NoopObserver);
//!
//! let survivors = &world.nodes[1..];
//! assert!(survivors.iter().any(|node| matches!(node.volatile.role, Role::Leader(_))));
//! ```

pub mod action;
mod apply;
pub mod byzantine;
pub mod client;
mod client_routing;
pub mod delay;
mod deliver;
mod digest;
pub mod network;
pub mod observer;
mod probe_hooks;
mod queue;
pub mod rng;
pub mod rule_trace;
pub mod scenario;
pub mod stepper;
pub mod world;
