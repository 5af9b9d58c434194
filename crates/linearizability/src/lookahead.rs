//! Lookahead pruning. A branch in which no remaining write can produce the value of a future read
//! is abandoned immediately, instead of when that read returns.

use crate::problem::{Problem, Rank};
use crate::search_state::Place;
use crate::states::State;

/// Returns `false` if the next operation that requires state `gone` can no longer be satisfied.
/// Call it after that state has been overwritten, or after an operation that could have produced it
/// has returned.
///
/// The test is conservative: it may accept a dead end, but never rejects a feasible branch.
pub fn has_future(problem: &Problem, place: &Place, gone: State) -> bool {
    let Some(layer) = problem.layers.get(place.layer) else {
        return true;
    };
    let still = |ops: &[u32]| -> Option<u32> {
        let mut waiting = ops.iter().copied();
        waiting.find(|&op| {
            let op = problem.op(op);
            op.call > layer.rank || !place.is_done(op)
        })
    };
    let next_of_state = still(problem.observers(gone, layer.rank));
    let next = match problem.states.strings() {
        true => still(problem.all_observers(layer.rank)),
        false => None,
    };
    let mut waiting = next_of_state.into_iter().chain(next);
    waiting.all(|op| can_be_seen(problem, place, op, layer.rank))
}

/// Returns whether the state required by operation `waiting` is current or can still be produced
/// before that operation returns.
fn can_be_seen(problem: &Problem, place: &Place, waiting: u32, now: Rank) -> bool {
    let op = problem.op(waiting);
    let wanted = op.kind.wants().expect("an observer requires a state");
    let strings = problem.states.strings();
    let leads =
        |state: State| state == wanted || strings && problem.states.starts_with(wanted, state);
    let layer = problem.layers[place.layer];
    let optional = &problem.optional[..layer.optional as usize];
    let mut open = problem.open(place.layer).iter().chain(optional);
    leads(place.state)
        || open.any(|&maker| {
            let maker = problem.op(maker);
            !place.is_done(maker) && maker.kind.makes().is_some_and(leads)
        })
        || problem.made_between(wanted, now, op.returned)
}
