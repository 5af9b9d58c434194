//! The small Python in which students write protocols.

mod cluster;
mod cpython;
mod docs;
mod faults;
mod fuzz;
mod introspect;
mod language;

use cluster::Cluster;
