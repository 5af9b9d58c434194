//! Who counts votes in a protocol.

/// The nodes that report a [`Tally`](crate::tally::Tally) for a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Counting {
    /// The node that drives the request asks the others, and counts their votes.
    Collector,
    /// Votes go to all nodes, and each keeps its own count.
    EveryNode,
    /// A user-written program counts replies, without saying what they amount to.
    Replies,
}
