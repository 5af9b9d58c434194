//! Lookahead pruning. A branch in which no remaining write can produce the value of a future read
//! is abandoned immediately, instead of when that read returns.
//!
//! The crate documentation defines the terms used here, such as *rank*, *layer* and *optional*.

use crate::problem::{Rank, SearchProblem};
use crate::search_state::SearchState;
use crate::states::StateId;

/// Returns `false` if the next operation that requires state `lost_state` can no longer be
/// satisfied. Call it after that state has been overwritten, or after an operation that could have
/// produced it has returned.
///
/// The test is conservative: it may accept a dead end, but never rejects a feasible branch.
pub(crate) fn is_feasible(
    problem: &SearchProblem,
    search_state: &SearchState,
    lost_state: StateId,
) -> bool {
    let Some(layer) = problem.layers.get(search_state.layer) else {
        return true;
    };
    let first_unsatisfied = |ops: &[u32]| -> Option<u32> {
        let mut observers = ops.iter().copied();
        observers.find(|&op| {
            let op = problem.op(op);
            op.call > layer.rank || !search_state.is_linearized(op)
        })
    };
    let next_of_state = first_unsatisfied(problem.observers(lost_state, layer.rank));
    let next_overall = if problem.states.string_valued() {
        first_unsatisfied(problem.all_observers(layer.rank))
    } else {
        None
    };
    let mut observers = next_of_state.into_iter().chain(next_overall);
    observers.all(|op| is_satisfiable(problem, search_state, op, layer.rank))
}

/// Returns whether the state required by operation `observer` is current or can still be produced
/// before that operation returns.
fn is_satisfiable(
    problem: &SearchProblem,
    search_state: &SearchState,
    observer: u32,
    now: Rank,
) -> bool {
    let op = problem.op(observer);
    let required = op
        .kind
        .required_state()
        .expect("an observer requires a state");
    let string_valued = problem.states.string_valued();
    let can_lead_to_required = |state: StateId| {
        state == required || string_valued && problem.states.starts_with(required, state)
    };
    let layer = problem.layers[search_state.layer];
    let optional = &problem.optional_ops[..layer.optional_count as usize];
    let mut open = problem.open(search_state.layer).iter().chain(optional);
    can_lead_to_required(search_state.state)
        || open.any(|&producer| {
            let producer = problem.op(producer);
            !search_state.is_linearized(producer)
                && producer
                    .kind
                    .produced_state()
                    .is_some_and(can_lead_to_required)
        })
        || problem.can_produce_between(required, now, op.returned)
}
