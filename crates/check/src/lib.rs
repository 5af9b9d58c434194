//! What must hold: promises watched while a run goes on, and whether what clients saw has an order.

pub mod bounded_map;
pub mod cluster;
pub mod consistency;
pub mod model_checker;
pub mod models;
pub mod monitor;
pub mod predicates;
