//! The simple majority vote described in this project's source articles: a value is committed once
//! enough nodes have voted for it.
//!
//! # Modes
//!
//! - **Coordinator** ([`coordinator`]), from "Quorum机制在集群中的应用" (Quorums in Clusters). A primary
//!   orders all requests, collects the votes and announces commits. If it fails, a majority elects
//!   a new primary, which first recovers that majority's votes.
//! - **Peer** ([`ballotless`]), from the untitled article on quorums in practice. A proposer
//!   broadcasts its value, every node broadcasts its vote, and each node counts the votes itself.
//! - **Leaderless** ([`ballotless`]), from the untitled article on leaderless clusters and
//!   "Quorum机制在实际系统中的应用" (Quorums in Real Systems). The node that receives a request coordinates
//!   it.
//!
//! # Quorum rule
//!
//! The [`Threshold`] is configurable and defaults to a majority. Safety requires that any two
//! quorums intersect, that a node persists its vote before sending it, and that it votes for at
//! most one value per slot (and term). [`Broken`] disables individual safety rules.
//!
//! # Assumptions
//!
//! Messages may be lost, delayed, reordered or duplicated. Nodes may crash and restart with their
//! durable state intact, but are not Byzantine.
//!
//! # Simplifications
//!
//! Membership is fixed, and clients can only write.

pub mod ballotless;
pub mod coordinator;
pub mod inspect;

use quorate_core::ids::Micros;

use crate::Wait;
use crate::common::quorum::Threshold;
pub use inspect::build;

/// Determines which nodes propose values and count votes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Mode {
    Coordinator,
    Peer,
    Leaderless,
}

/// Safety rules that are disabled to reproduce mistakes, mostly from the source articles.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// After a timeout, a majority of the replies received suffices, as in `majority_response` in
    /// the article on leaderless clusters.
    pub count_replies_only: bool,
    /// A node follows any self-proclaimed primary instead of holding an election, as in
    /// `elect_leader` in "Quorums in Clusters".
    pub believe_leaders: bool,
    /// A node loses its durable state, including its votes, on restart.
    pub forget_on_restart: bool,
}

/// The parameters shared by all modes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Config {
    pub mode: Mode,
    pub nodes: u8,
    pub threshold: Threshold,
    pub broken: Broken,
    /// The retransmission timeout. All other timeouts are multiples of it.
    pub patience: Micros,
}

/// The maximum election timeout, as a percentage of the base timeout.
const SILENCE_MAX: u64 = 800;

impl Config {
    /// Returns the number of votes that commit a value.
    pub fn need(&self) -> u8 {
        self.threshold.need(self.nodes)
    }

    /// Returns the number of votes that suffice after a timeout. It differs from [`Config::need`]
    /// only if `count_replies_only` is set.
    fn need_when_late(&self, replies: u8) -> u8 {
        if self.broken.count_replies_only {
            replies / 2 + 1
        } else {
            self.need()
        }
    }

    /// Returns a timer duration of `percent` percent of the base timeout.
    fn after(&self, percent: u64) -> Wait {
        Wait::Exactly(self.part(percent))
    }

    /// Returns a random timer duration between two percentages of the base timeout.
    fn between(&self, from: u64, to: u64) -> Wait {
        Wait::Between(self.part(from), self.part(to))
    }

    fn part(&self, percent: u64) -> Micros {
        Micros((self.patience.0 * percent / 100).max(1))
    }
}
