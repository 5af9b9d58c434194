//! Constant characteristics of a configured protocol.

use quorate_core::ids::Micros;
use quorate_core::op::Response;

/// The assumptions that the simulator, the checkers and clients may make about a protocol. The
/// values depend only on the protocol's parameters. The default describes a protocol that
/// tolerates no Byzantine node and uses no clock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Capabilities {
    /// The number of Byzantine nodes that the protocol tolerates.
    pub max_byzantine: u8,
    /// Whether a connected quorum makes progress even if other nodes can send to it, without being fully
    /// connected to it. In many protocols, such a node can prevent or keep repeating an election.
    pub tolerates_partial_partitions: bool,
    /// The number of matching replies that a client needs before it accepts a response.
    pub replies_needed: u8,
    /// Whether a rejected request is certain never to take effect, even if the client sent it
    /// earlier to the same or another node.
    pub rejection_is_final: bool,
    /// What a client concludes when it gives up on a write. Only an unknown outcome is safe.
    pub timed_out_write: Response,
    /// Whether clients can write. False for a user-written program that has no `write` method.
    pub accepts_writes: bool,
    /// Whether equal commands are one value even if different requests have submitted them.
    pub compares_only_commands: bool,
    /// The duration of one clock tick in the model checker, or `None` if safety does not depend on
    /// clocks.
    pub time_unit: Option<Micros>,
    /// Whether nodes use the readings of their clocks, although they have no `time_unit`.
    pub reads_clocks: bool,
    /// Whether nodes make pseudo-random choices, which follow from the run's seed.
    pub has_seeded_choices: bool,
    /// A generous bound on response time if progress is probabilistic, backs off, or can wait for
    /// queues and timers that an idle cluster does not have. Otherwise zero.
    pub max_response_time: Micros,
    /// The attempt that a timeout can restart before its messages arrive, if there is one. Without it,
    /// the protocol owes progress however slow the network is.
    pub attempt: Option<AttemptTiming>,
    /// Whether some messages have a [service time](crate::extensions::Timing::service_time).
    pub has_service_times: bool,
    /// Whether the keys are spread over the cluster, so that each has a quorum of its own.
    pub is_sharded: bool,
}

/// The timing of an *attempt*: an exchange of messages, such as an election, that must end before a timeout starts
/// it again.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AttemptTiming {
    /// The number of consecutive round trips.
    pub round_trips: u8,
    pub timeout: AttemptTimeout,
}

/// The timeout that restarts an [attempt](AttemptTiming).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AttemptTimeout {
    /// A node's timer, with its shortest duration once it has stopped backing off.
    Node(Micros),
    /// The client's timeout, after which a retry at another node competes with the attempt.
    Client,
}

impl AttemptTiming {
    /// Returns an attempt in which a node asks the others, and must have their replies within `timeout`.
    pub const fn one_round_trip(timeout: Micros) -> AttemptTiming {
        AttemptTiming {
            round_trips: 1,
            timeout: AttemptTimeout::Node(timeout),
        }
    }
}

impl Default for Capabilities {
    fn default() -> Self {
        Capabilities {
            max_byzantine: 0,
            tolerates_partial_partitions: false,
            replies_needed: 1,
            rejection_is_final: true,
            timed_out_write: Response::Indeterminate,
            accepts_writes: true,
            compares_only_commands: false,
            time_unit: None,
            reads_clocks: false,
            has_seeded_choices: false,
            max_response_time: Micros::ZERO,
            attempt: None,
            has_service_times: false,
            is_sharded: false,
        }
    }
}
