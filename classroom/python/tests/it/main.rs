//! Integration tests of the Python interpreter.

mod cluster;
mod cpython;
mod docs;
mod errors;
mod fuzz;
mod introspect;
mod language;
mod limits;
mod unsupported;

use cluster::Cluster;
