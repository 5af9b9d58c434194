//! Expands the path found by a search into a complete linearization, by inserting the operations
//! that the search handled implicitly.
//!
//! The crate documentation defines the terms used here, such as *rank*, *layer* and *optional*.

use crate::kind::{OpKind, SearchOp};
use crate::problem::{Rank, SearchProblem};
use crate::states::{StateId, StateInterner, UNOBSERVED};

/// Returns the full linearization for a search path, as history indices.
///
/// Each required operation that is not on the path is inserted at the first position where it has
/// no visible effect: in a state that it leaves unchanged, or directly before a write.
pub(crate) fn order(
    problem: &mut SearchProblem,
    path: &[(usize, u32)],
    start: StateId,
) -> Vec<usize> {
    let mut on_path = vec![false; problem.ops.len()];
    for &(_, op) in path {
        on_path[op as usize] = true;
    }
    let mut builder = OrderBuilder {
        state: start,
        waiting: Vec::new(),
        order: Vec::new(),
    };
    let is_implicit = |op: &u32| !on_path[*op as usize] && !problem.op(*op).is_optional();
    let calls: Vec<u32> = (0..problem.ops.len() as u32).filter(is_implicit).collect();
    let mut calls = calls.into_iter().peekable();
    let mut path = path.iter().peekable();
    for layer in 0..problem.layers.len() {
        let rank = problem.layers[layer].rank;
        // As in the search, a state that can no longer be observed becomes `UNOBSERVED` at the
        // start of a layer, before that layer's calls are considered.
        builder.state = problem.states.canonical_at(builder.state, rank);
        builder.emit_no_ops(problem, rank);
        while let Some(&op) = calls
            .peek()
            .filter(|&&op| problem.ops[op as usize].call < rank)
        {
            calls.next();
            builder.waiting.push(op);
            builder.emit_no_ops(problem, rank);
        }
        while let Some(&(_, op)) = path.next_if(|(op_layer, _)| *op_layer == layer) {
            builder.emit(problem, op, rank);
        }
        let is_overdue = |op: &u32| problem.ops[*op as usize].returned <= rank;
        assert!(
            !builder.waiting.iter().any(is_overdue),
            "an operation returned without being linearized"
        );
    }
    // Only no-ops remain, and they are valid at any position.
    builder.waiting.extend(calls);
    let rest = builder
        .waiting
        .iter()
        .map(|&op| problem.ops[op as usize].index);
    builder.order.extend(rest);
    builder.order
}

struct OrderBuilder {
    state: StateId,
    /// Operations that have been called but are not in the order yet, in call order.
    waiting: Vec<u32>,
    order: Vec<usize>,
}

impl OrderBuilder {
    /// Emits the waiting operations that are no-ops in the current state.
    fn emit_no_ops(&mut self, problem: &SearchProblem, rank: Rank) {
        let state = self.state;
        let is_no_op_now = |op: u32| is_no_op(&problem.states, problem.op(op).kind, state, rank);
        self.emit_matching(problem, is_no_op_now);
    }

    /// Emits an operation of the search path, preceded by the operations that it hides.
    fn emit(&mut self, problem: &mut SearchProblem, op: u32, rank: Rank) {
        let SearchOp { kind, index, .. } = *problem.op(op);
        if matches!(kind, OpKind::Set(_)) {
            self.emit_matching(problem, |op| problem.op(op).kind.can_be_hidden());
        }
        self.order.push(index);
        let produced = match kind {
            OpKind::Append(suffix) => problem.states.append(self.state, suffix),
            kind => kind
                .produced_state()
                .expect("operations on the path change the state"),
        };
        self.state = problem.states.canonical_at(produced, rank);
        self.emit_no_ops(problem, rank);
    }

    /// Moves the waiting operations that satisfy `predicate` to the order.
    fn emit_matching(&mut self, problem: &SearchProblem, predicate: impl Fn(u32) -> bool) {
        let order = &mut self.order;
        self.waiting.retain(|&op| {
            let emitted = predicate(op);
            if emitted {
                order.push(problem.op(op).index);
            }
            !emitted
        });
    }
}

/// Returns whether an operation of this kind is valid in `state` and leaves it unchanged.
fn is_no_op(states: &StateInterner, kind: OpKind, state: StateId, rank: Rank) -> bool {
    match kind {
        OpKind::NoOp => true,
        OpKind::Expect(required) => required == state,
        OpKind::ExpectNot(excluded) => excluded != state,
        OpKind::Set(produced) => states.canonical_at(produced, rank) == state,
        OpKind::TrySwap(from, _) => from != state,
        OpKind::Append(_) => state == UNOBSERVED,
        OpKind::Swap(..) => false,
    }
}
