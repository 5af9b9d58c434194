//! A right that expires.

use quorate_core::ids::{Micros, NodeId};

/// A lease, as the node that keeps its time sees it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Lease {
    pub holder: NodeId,
    /// The length of a whole lease.
    pub duration: Micros,
    pub end: LeaseEnd,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LeaseEnd {
    /// The lease ends when the node's own clock shows this time.
    AtClock(Micros),
    /// It ends when the node's next timer fires.
    AtTimeout,
}
