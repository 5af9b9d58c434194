//! The simple majority vote described in this project's source articles: a value is committed once
//! enough nodes have voted for it.
//!
//! # Modes
//!
//! - **Coordinator** (`coordinator`), from "Quorum机制在集群中的应用" (Quorums in Clusters). A coordinator
//!   orders all requests, collects the votes and announces commits. If it fails, a majority elects
//!   a new coordinator, which first recovers that majority's votes.
//! - **All-to-all** (`leaderless`), from the untitled article on quorums in practice. A proposer
//!   broadcasts its value, every node broadcasts its vote, and each node counts the votes itself.
//! - **Leaderless** (`leaderless`), from the untitled article on leaderless clusters and
//!   "Quorum机制在实际系统中的应用" (Quorums in Real Systems). The node that receives a request coordinates
//!   it. It keeps retrying without a quorum, or gives up like `quorum_vote` in "Quorums in Clusters".
//!
//! # Quorum rule
//!
//! The [`Threshold`] is configurable and defaults to a majority. Safety requires that any two
//! quorums intersect, that a node persists its vote before sending it, and that it votes for at
//! most one value per slot (and term). With a coordinator, a commit quorum need only intersect the
//! majorities that elect one. [`Defects`] breaks individual safety rules.
//!
//! # No votes
//!
//! A node can be told to *refuse* proposals. It then casts no new vote, not even for its own
//! proposals. Its earlier votes stand, and it still proposes, counts, learns decisions, answers
//! queries and takes part in elections.
//!
//! # Assumptions
//!
//! Messages may be lost, delayed, reordered or duplicated. Nodes may crash and restart with their
//! durable state intact, but are not Byzantine.
//!
//! # Simplifications
//!
//! Membership is fixed. All-to-all mode has no reads, like its article.

pub mod coordinator;
mod inspect;
pub mod leaderless;
pub mod rules;

pub use inspect::DEFINITION;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_protocol_api::quorum::Threshold;
use quorate_protocol_api::{Property, PropertyId, TimerDuration};

use crate::common::LogLimits;

/// Determines which nodes propose values and count votes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Mode {
    /// One elected node proposes all values and counts the votes.
    Coordinator,
    /// Any node proposes, and every node counts the votes. Scenario files call this mode `peer`.
    AllToAll,
    /// Any node proposes, and only the proposer counts the votes.
    Leaderless,
}

/// Deliberate bugs, most of which reproduce mistakes in the source articles.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Defects {
    /// After a timeout, a majority of the replies received suffices, as in `majority_response` in
    /// the article on leaderless clusters.
    pub count_replies_only: bool,
    /// A node follows any self-proclaimed coordinator instead of holding an election, as in
    /// `elect_leader` in "Quorums in Clusters".
    pub trust_coordinator_claims: bool,
    /// A node loses its durable state, including its votes, on restart.
    pub forget_on_restart: bool,
}

/// The parameters shared by all modes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Config {
    pub mode: Mode,
    pub nodes: u8,
    pub threshold: Threshold,
    pub defects: Defects,
    pub limits: LogLimits,
    /// The retransmission timeout. Election and anti-entropy timeouts are multiples of it.
    pub timeout: Micros,
    /// How long a proposer tries to reach a quorum before it answers "failed". Must be `None` except
    /// in leaderless mode, because in the other modes another node can still commit the write.
    pub give_up_timeout: Option<Micros>,
}

/// The minimum election timeout. This and the following constants are percentages of the base
/// timeout.
const MIN_ELECTION_PERCENT: u64 = 250;
const MAX_ELECTION_PERCENT: u64 = 800;
const HEARTBEAT_PERCENT: u64 = 60;
const RETRANSMIT_PERCENT: u64 = 100;

impl Config {
    /// Returns the number of votes that commit a value.
    pub(crate) fn quorum_size(&self) -> u8 {
        self.threshold.quorum_size(self.nodes)
    }

    fn has_reads(&self) -> bool {
        self.mode != Mode::AllToAll
    }

    /// Without a coordinator or a deadline, a retried write can be decided in two slots.
    fn is_linearizable(&self) -> bool {
        self.mode == Mode::Coordinator || self.give_up_timeout.is_some()
    }

    /// Returns the number of votes that suffice after a timeout. It differs from
    /// [`Config::quorum_size`] only if `count_replies_only` is set.
    fn quorum_size_after_timeout(&self, replies: u8) -> u8 {
        if self.defects.count_replies_only {
            replies / 2 + 1
        } else {
            self.quorum_size()
        }
    }

    /// Returns a timer duration of `percent` percent of the base timeout.
    fn fixed_timeout(&self, percent: u64) -> TimerDuration {
        TimerDuration::Exactly(self.scaled_timeout(percent))
    }

    /// Returns a random timer duration between two percentages of the base timeout.
    fn random_timeout(&self, min_percent: u64, max_percent: u64) -> TimerDuration {
        TimerDuration::Uniform(
            self.scaled_timeout(min_percent),
            self.scaled_timeout(max_percent),
        )
    }

    fn scaled_timeout(&self, percent: u64) -> Micros {
        Micros((self.timeout.0 * percent / 100).max(1))
    }
}

/// Returns the yes and the no votes with which a node's own proposal starts.
fn own_vote(proposer: NodeId, is_refusing: bool) -> (NodeSet, NodeSet) {
    let own = NodeSet::EMPTY.with(proposer);
    if is_refusing {
        (NodeSet::EMPTY, own)
    } else {
        (own, NodeSet::EMPTY)
    }
}

fn properties(config: &Config) -> Vec<Property> {
    let mut properties = vec![
        PropertyId::Agreement.guaranteed(),
        PropertyId::DecisionDurability.guaranteed(),
        PropertyId::ReplicasConverge.guaranteed(),
        PropertyId::RequestsAnswered.guaranteed(),
        PropertyId::SomeValueCommitted.guaranteed(),
    ];
    if config.has_reads() {
        properties.push(PropertyId::Linearizable.guaranteed_if(config.is_linearizable()));
    }
    properties
}
