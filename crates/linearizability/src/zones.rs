//! The O(n log n) check for registers in which every write has a distinct value (Gibbons and
//! Korach, "Testing Shared Memories", 1997).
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

use crate::kind::Kind;
use crate::problem::{NEVER, Problem};
use crate::states::{State, UNSEEN};

/// A write and the reads that observed it. Ranks are widened to `i64` so that they can be added.
struct Cluster {
    /// `None` for the initial value.
    write: Option<u32>,
    reads: Vec<u32>,
    first: i64,
    last: i64,
}

/// Returns a linearization, `Err` if there is none, or `None` if this algorithm does not apply.
pub fn check(problem: &Problem) -> Option<Result<Vec<usize>, ()>> {
    let [(start, used)] = problem.starts.as_slice() else {
        return None;
    };
    if !used.is_empty() || problem.states.strings() {
        return None;
    }
    match clusters(problem, *start)? {
        Some(mut clusters) => Some(in_order(problem, &mut clusters)),
        None => Some(Err(())),
    }
}

/// Groups the operations into clusters.
///
/// Returns `None` if an observed value has two sources, or if an operation is not a plain read or
/// write. Returns `Some(None)` if a read observed a value that cannot have been written yet.
fn clusters(problem: &Problem, start: State) -> Option<Option<Vec<Cluster>>> {
    let before_all = Cluster {
        write: None,
        reads: Vec::new(),
        first: -1,
        last: -1,
    };
    let mut clusters = vec![before_all];
    let mut of: BTreeMap<State, usize> = BTreeMap::from([(start, 0)]);
    for (number, op) in problem.ops.iter().enumerate() {
        let Kind::Set(made) = op.kind else {
            continue;
        };
        // Unobserved values need not be distinct.
        let known = of.insert(made, clusters.len());
        if known.is_some() && made != UNSEEN {
            return None;
        }
        clusters.push(Cluster {
            write: Some(number as u32),
            reads: Vec::new(),
            first: op.returned.into(),
            last: op.call.into(),
        });
    }
    let mut all_seen = true;
    for (number, op) in problem.ops.iter().enumerate() {
        match op.kind {
            Kind::Observe(wanted) => match of.get(&wanted) {
                Some(&at) => {
                    let cluster = &mut clusters[at];
                    let write = cluster.write.map(|write| problem.op(write));
                    all_seen &= write.is_none_or(|write| write.call < op.returned);
                    cluster.reads.push(number as u32);
                    cluster.first = cluster.first.min(op.returned.into());
                    cluster.last = cluster.last.max(op.call.into());
                }
                None => all_seen = false,
            },
            Kind::Set(_) | Kind::Nothing => {}
            Kind::Differ(_) | Kind::Swap(..) | Kind::Try(..) | Kind::Append(_) => return None,
        }
    }
    // Drop the optional writes that no read observed.
    let seen = |cluster: &Cluster| {
        let optional = cluster
            .write
            .is_some_and(|write| problem.op(write).optional());
        !(optional && cluster.reads.is_empty())
    };
    clusters.retain(seen);
    Some(all_seen.then_some(clusters))
}

fn in_order(problem: &Problem, clusters: &mut [Cluster]) -> Result<Vec<usize>, ()> {
    clusters.sort_by_key(|cluster| cluster.first + cluster.last);
    let mut latest = i64::MIN;
    for cluster in clusters.iter() {
        if cluster.first < latest {
            return Err(());
        }
        latest = latest.max(cluster.last);
    }
    let mut order: Vec<u32> = Vec::new();
    for cluster in clusters {
        // The reads are in call order, like `problem.ops`.
        order.extend(cluster.write.iter().chain(&cluster.reads));
    }
    let idle = problem
        .ops
        .iter()
        .filter(|op| op.kind == Kind::Nothing && op.returned != NEVER);
    let seen = order.into_iter().map(|op| problem.op(op).index).collect();
    Ok(weave(problem, seen, idle.map(|op| op.index).collect()))
}

/// Merges no-ops, given in call order, into `order` at positions that respect real-time order.
fn weave(problem: &Problem, order: Vec<usize>, idle: Vec<usize>) -> Vec<usize> {
    if idle.is_empty() {
        return order;
    }
    let calls: BTreeMap<usize, u32> = problem.ops.iter().map(|op| (op.index, op.call)).collect();
    let mut woven = Vec::with_capacity(order.len() + idle.len());
    let mut idle = idle.into_iter().peekable();
    let mut latest = 0;
    for index in order {
        latest = latest.max(calls[&index]);
        while let Some(index) = idle.next_if(|index| calls[index] < latest) {
            woven.push(index);
        }
        woven.push(index);
    }
    woven.extend(idle);
    woven
}
