//! The O(n log n) check for registers in which every write has a distinct value (Gibbons and
//! Korach, "Testing Shared Memories", 1997). They call the interval between `ret` and `call`, which
//! are defined below, a *zone*.
//!
//! With distinct values, each read identifies the write that it observed. A write and its reads
//! form a *cluster*, which must be contiguous in any linearization. Let `ret(A)` be the earliest
//! return in cluster A, and `call(A)` its latest call. If `ret(A) < call(B)`, then A must precede
//! B. A linearization exists if and only if no two clusters must each precede the other.
//!
//! Sorting by `ret + call` finds it: if A must precede B but not the reverse, then `ret(A) <
//! call(B)` and `call(A) <= ret(B)`, so A has the smaller sum. A single pass over the sorted
//! clusters verifies the order.

use std::collections::BTreeMap;

use crate::kind::OpKind;
use crate::problem::{NEVER, SearchProblem};
use crate::states::{StateId, UNOBSERVED};

/// A write and the reads that observed it. Ranks are widened to `i64` so that they can be added.
struct Cluster {
    /// `None` for the initial value.
    write: Option<u32>,
    reads: Vec<u32>,
    earliest_return: i64,
    latest_call: i64,
}

/// Returns a linearization, `Err` if there is none, or `None` if this algorithm does not apply.
pub(crate) fn check(problem: &SearchProblem) -> Option<Result<Vec<usize>, ()>> {
    let [(start, applied)] = problem.initial_states.as_slice() else {
        return None;
    };
    if !applied.is_empty() || problem.states.string_valued() {
        return None;
    }
    match clusters(problem, *start)? {
        Some(mut clusters) => Some(linearize_clusters(problem, &mut clusters)),
        None => Some(Err(())),
    }
}

/// Groups the operations into clusters.
///
/// Returns `None` if an observed value has two sources, or if an operation is not a plain read or
/// write. Returns `Some(None)` if a read observed a value that cannot have been written yet.
fn clusters(problem: &SearchProblem, start: StateId) -> Option<Option<Vec<Cluster>>> {
    let initial = Cluster {
        write: None,
        reads: Vec::new(),
        // The initial value precedes every rank.
        earliest_return: -1,
        latest_call: -1,
    };
    let mut clusters = vec![initial];
    let mut cluster_of: BTreeMap<StateId, usize> = BTreeMap::from([(start, 0)]);
    for (op_id, op) in problem.ops.iter().enumerate() {
        let OpKind::Set(produced) = op.kind else {
            continue;
        };
        // Unobserved values need not be distinct.
        let previous = cluster_of.insert(produced, clusters.len());
        if previous.is_some() && produced != UNOBSERVED {
            return None;
        }
        clusters.push(Cluster {
            write: Some(op_id as u32),
            reads: Vec::new(),
            earliest_return: op.returned.into(),
            latest_call: op.call.into(),
        });
    }
    let mut all_reads_valid = true;
    for (op_id, op) in problem.ops.iter().enumerate() {
        match op.kind {
            OpKind::Expect(required) => match cluster_of.get(&required) {
                Some(&index) => {
                    let cluster = &mut clusters[index];
                    let write = cluster.write.map(|write| problem.op(write));
                    all_reads_valid &= write.is_none_or(|write| write.call < op.returned);
                    cluster.reads.push(op_id as u32);
                    cluster.earliest_return = cluster.earliest_return.min(op.returned.into());
                    cluster.latest_call = cluster.latest_call.max(op.call.into());
                }
                None => all_reads_valid = false,
            },
            OpKind::Set(_) | OpKind::NoOp => {}
            OpKind::ExpectNot(_) | OpKind::Swap(..) | OpKind::TrySwap(..) | OpKind::Append(_) => {
                return None;
            }
        }
    }
    // Drop the optional writes that no read observed.
    let is_needed = |cluster: &Cluster| {
        let optional = cluster
            .write
            .is_some_and(|write| problem.op(write).is_optional());
        !(optional && cluster.reads.is_empty())
    };
    clusters.retain(is_needed);
    Some(all_reads_valid.then_some(clusters))
}

fn linearize_clusters(problem: &SearchProblem, clusters: &mut [Cluster]) -> Result<Vec<usize>, ()> {
    clusters.sort_by_key(|cluster| cluster.earliest_return + cluster.latest_call);
    let mut latest = i64::MIN;
    for cluster in clusters.iter() {
        if cluster.earliest_return < latest {
            return Err(());
        }
        latest = latest.max(cluster.latest_call);
    }
    let mut order: Vec<u32> = Vec::new();
    for cluster in clusters {
        // The reads are in call order, like `problem.ops`.
        order.extend(cluster.write.iter().chain(&cluster.reads));
    }
    let no_ops = problem
        .ops
        .iter()
        .filter(|op| op.kind == OpKind::NoOp && op.returned != NEVER);
    let indices = order.into_iter().map(|op| problem.op(op).index).collect();
    Ok(merge_no_ops(
        problem,
        indices,
        no_ops.map(|op| op.index).collect(),
    ))
}

/// Merges no-ops, given in call order, into `order` at positions that respect real-time order.
fn merge_no_ops(problem: &SearchProblem, order: Vec<usize>, no_ops: Vec<usize>) -> Vec<usize> {
    if no_ops.is_empty() {
        return order;
    }
    let calls: BTreeMap<usize, u32> = problem.ops.iter().map(|op| (op.index, op.call)).collect();
    let mut merged = Vec::with_capacity(order.len() + no_ops.len());
    let mut no_ops = no_ops.into_iter().peekable();
    let mut latest = 0;
    for index in order {
        latest = latest.max(calls[&index]);
        while let Some(index) = no_ops.next_if(|index| calls[index] < latest) {
            merged.push(index);
        }
        merged.push(index);
    }
    merged.extend(no_ops);
    merged
}
