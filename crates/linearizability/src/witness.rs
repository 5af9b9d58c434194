//! Expands the path found by a search into a complete linearization, by inserting the operations
//! that the search handled implicitly.

use crate::kind::{Kind, Op};
use crate::problem::{Problem, Rank};
use crate::states::{State, States, UNSEEN};

/// Returns the full linearization for a search path, as history indices.
///
/// Each required operation that is not on the path is inserted at the first position where it has
/// no visible effect: in a state that it leaves unchanged, or directly before a write.
pub fn order(problem: &mut Problem, chain: &[(usize, u32)], start: State) -> Vec<usize> {
    let mut in_chain = vec![false; problem.ops.len()];
    for &(_, op) in chain {
        in_chain[op as usize] = true;
    }
    let mut sim = Placing {
        state: start,
        waiting: Vec::new(),
        order: Vec::new(),
    };
    let hidden = |op: &u32| !in_chain[*op as usize] && !problem.op(*op).optional();
    let calls: Vec<u32> = (0..problem.ops.len() as u32).filter(hidden).collect();
    let mut calls = calls.into_iter().peekable();
    let mut chain = chain.iter().peekable();
    for layer in 0..problem.layers.len() {
        let rank = problem.layers[layer].rank;
        // As in the search, states expire at the start of a layer, before its calls are considered.
        sim.state = problem.states.at(sim.state, rank);
        sim.pass(problem, rank);
        while let Some(&op) = calls
            .peek()
            .filter(|&&op| problem.ops[op as usize].call < rank)
        {
            calls.next();
            sim.waiting.push(op);
            sim.pass(problem, rank);
        }
        while let Some(&(_, op)) = chain.next_if(|(at, _)| *at == layer) {
            sim.place(problem, op, rank);
        }
        let late = |op: &u32| problem.ops[*op as usize].returned <= rank;
        assert!(
            !sim.waiting.iter().any(late),
            "an operation returned without being linearized"
        );
    }
    // Only no-ops remain, and they are valid at any position.
    sim.waiting.extend(calls);
    let rest = sim.waiting.iter().map(|&op| problem.ops[op as usize].index);
    sim.order.extend(rest);
    sim.order
}

struct Placing {
    state: State,
    /// Operations that have been called but are not in the order yet, in call order.
    waiting: Vec<u32>,
    order: Vec<usize>,
}

impl Placing {
    /// Emits the waiting operations that are no-ops in the current state.
    fn pass(&mut self, problem: &Problem, rank: Rank) {
        let state = self.state;
        let unseen = |op: u32| leaves(&problem.states, problem.op(op).kind, state, rank);
        self.take(problem, unseen);
    }

    /// Emits an operation of the search path, preceded by the operations that it hides.
    fn place(&mut self, problem: &mut Problem, op: u32, rank: Rank) {
        let Op { kind, index, .. } = *problem.op(op);
        if matches!(kind, Kind::Set(_)) {
            self.take(problem, |op| problem.op(op).kind.hides());
        }
        self.order.push(index);
        let made = match kind {
            Kind::Append(tail) => problem.states.join(self.state, tail),
            kind => kind
                .makes()
                .expect("operations on the path change the state"),
        };
        self.state = problem.states.at(made, rank);
        self.pass(problem, rank);
    }

    /// Moves the waiting operations that satisfy `fits` to the order.
    fn take(&mut self, problem: &Problem, fits: impl Fn(u32) -> bool) {
        let order = &mut self.order;
        self.waiting.retain(|&op| {
            let placed = fits(op);
            if placed {
                order.push(problem.op(op).index);
            }
            !placed
        });
    }
}

/// Returns whether an operation of this kind is valid in `state` and leaves it unchanged.
fn leaves(states: &States, kind: Kind, state: State, rank: Rank) -> bool {
    match kind {
        Kind::Nothing => true,
        Kind::Observe(wanted) => wanted == state,
        Kind::Differ(not) => not != state,
        Kind::Set(made) => states.at(made, rank) == state,
        Kind::Try(from, _) => from != state,
        Kind::Append(_) => state == UNSEEN,
        Kind::Swap(..) => false,
    }
}
