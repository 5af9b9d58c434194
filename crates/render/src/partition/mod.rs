//! Geometry of network partitions.

pub(crate) mod hull;
pub(crate) mod label;
pub(crate) mod line;
