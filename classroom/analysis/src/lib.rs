//! The exact analysis of a small quorum system: overlap, fault tolerance, availability and load.
//!
//! The visualizer needs only overlap and tolerance, which [`Quorum`] has. This crate adds the rest,
//! and so keeps its solver for linear programs out of the first download.

mod load;
mod probability;

use quorate_core::ids::NodeSet;
use quorate_protocol_api::quorum::Quorum;
use quorate_protocol_api::quorum::expression::MAX_EXPRESSION_NODES;

pub use load::SolverError;
pub use probability::{ParseProbabilityError, Probability};

/// The conditions under which a system is used.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Workload {
    /// The probability that a node is up, independently of the others.
    pub uptime: Probability,
    /// The share of the requests that are reads.
    pub read_fraction: Probability,
}

/// The properties of a system of read quorums and write quorums.
#[derive(Clone, PartialEq, Debug)]
pub struct Analysis {
    pub nodes: u8,
    pub read: QuorumFacts,
    pub write: QuorumFacts,
    /// A read quorum and a write quorum that have no node in common.
    pub disjoint_read_and_write: Option<(NodeSet, NodeSet)>,
    /// Two write quorums that have no node in common.
    pub disjoint_writes: Option<(NodeSet, NodeSet)>,
    /// The share of the requests in which the busiest node takes part, under the best strategy for
    /// choosing quorums.
    pub load: f64,
}

/// The properties of one kind of quorum.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct QuorumFacts {
    /// The size of the smallest quorum.
    pub smallest: u8,
    /// The number of quorums that contain no other.
    pub minimal_quorums: usize,
    /// As few nodes as possible whose failure leaves no quorum.
    pub blocking_set: NodeSet,
    /// The probability that the nodes that are up contain no quorum.
    pub unavailability: f64,
}

impl Analysis {
    /// Analyzes quorums among the nodes `0..nodes`, by enumerating their subsets.
    ///
    /// # Panics
    ///
    /// Panics if there are more nodes than an expression can name.
    pub fn new(
        read: &Quorum,
        write: &Quorum,
        nodes: u8,
        workload: Workload,
    ) -> Result<Analysis, SolverError> {
        assert!(nodes <= MAX_EXPRESSION_NODES, "too many nodes to enumerate");
        let all = NodeSet::all(nodes);
        let [reads, writes] = [read, write].map(|quorum| quorum.minimal_quorums(all));
        let facts = |quorum: &Quorum, minimal: &[NodeSet]| QuorumFacts {
            smallest: quorum.min_size(),
            minimal_quorums: minimal.len(),
            blocking_set: quorum.smallest_blocking_set(all),
            unavailability: unavailability(quorum, all, workload.uptime),
        };
        Ok(Analysis {
            nodes,
            read: facts(read, &reads),
            write: facts(write, &writes),
            disjoint_read_and_write: read.disjoint_pair(write, nodes),
            disjoint_writes: write.disjoint_pair(write, nodes),
            load: load::optimal_load(&reads, &writes, all, workload.read_fraction)?,
        })
    }
}

impl QuorumFacts {
    /// Returns the largest f such that any f failures leave a quorum.
    pub fn tolerated_failures(&self) -> u8 {
        self.blocking_set.len().saturating_sub(1)
    }
}

/// Sums the cases without a quorum. Subtracting the others from 1 would lose a small result.
fn unavailability(quorum: &Quorum, nodes: NodeSet, uptime: Probability) -> f64 {
    let (up, down) = (uptime.value(), uptime.complement().value());
    let probability = |running: NodeSet| -> f64 {
        let factor = |node| if running.contains(node) { up } else { down };
        nodes.iter().map(factor).product()
    };
    let failing = nodes.subsets().filter(|running| !quorum.is_met(*running));
    // Rounding errors can add up to slightly more than certainty.
    failing.map(probability).sum::<f64>().min(1.0)
}
