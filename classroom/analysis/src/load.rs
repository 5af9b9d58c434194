//! The load of a quorum system, as Naor and Wool define it.
//!
//! A *strategy* gives each quorum a share of the requests. The load of a node is the sum of the
//! shares of its quorums. The load of the system is that of the busiest node, under the strategy that
//! makes it smallest. That is a linear program with one variable per minimal quorum.

use microlp::{ComparisonOp, OptimizationDirection, Problem};
use quorate_core::ids::NodeSet;

/// The error returned when the solver fails for numerical reasons. The program always has a solution.
#[derive(Clone, PartialEq, Debug, thiserror::Error)]
#[error("cannot compute the load: {0}")]
pub struct SolverError(microlp::Error);

pub(crate) fn optimal_load(
    reads: &[NodeSet],
    writes: &[NodeSet],
    nodes: NodeSet,
    read_fraction: f64,
) -> Result<f64, SolverError> {
    const NON_NEGATIVE: (f64, f64) = (0.0, f64::INFINITY);
    let mut problem = Problem::new(OptimizationDirection::Minimize);
    let load = problem.add_var(1.0, NON_NEGATIVE);
    let mut shares = Vec::new();
    for (quorums, fraction) in [(reads, read_fraction), (writes, 1.0 - read_fraction)] {
        let first = shares.len();
        for &quorum in quorums {
            shares.push((quorum, problem.add_var(0.0, NON_NEGATIVE)));
        }
        let total = shares[first..].iter().map(|&(_, share)| (share, 1.0));
        problem.add_constraint(total, ComparisonOp::Eq, fraction);
    }
    for node in nodes.iter() {
        let own = shares.iter().filter(|(quorum, _)| quorum.contains(node));
        let excess = own.map(|&(_, share)| (share, 1.0)).chain([(load, -1.0)]);
        problem.add_constraint(excess, ComparisonOp::Le, 0.0);
    }
    let outcome = problem.solve().map_err(SolverError)?;
    let solution = outcome.solution().expect("there is no time limit");
    Ok(solution.objective())
}
