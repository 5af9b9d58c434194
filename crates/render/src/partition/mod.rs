//! Geometry of network partitions.

pub mod hull;
pub mod label;
pub mod line;
