//! The depth-first search for a linearization, one return (layer) at a time. The crate
//! documentation describes the algorithm, and defines *layer*, *target*, *flexible* and *hidden*.

use crate::kind::OpKind;
use crate::lookahead;
use crate::problem::SearchProblem;
use crate::search_state::{OpStatus, SearchState, layer_of};
use crate::states::{StateId, UNOBSERVED};
use crate::visited::{NONE, SearchNodeId, VisitedStates};

/// Expanding a search node costs one extra step for every this many open operations.
const OPEN_OPS_PER_STEP: u64 = 32;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum SearchOutcome {
    /// A linearization was found.
    Found,
    /// The search space is exhausted. With [`SearchGoal::FirstLinearization`], this means that no
    /// linearization exists.
    Exhausted,
    /// The memory limit was exceeded.
    OutOfMemory,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum SearchGoal {
    /// Stop at the first linearization.
    FirstLinearization,
    /// Find every state that a linearization can end in.
    AllFinalStates,
}

/// A resumable search over one [`SearchProblem`].
pub(crate) struct LinearizationSearch {
    pub problem: SearchProblem,
    goal: SearchGoal,
    visited: VisitedStates,
    stack: Vec<SearchNodeId>,
    /// The nodes at which a linearization is complete.
    final_states: Vec<SearchNodeId>,
    max_bytes: usize,
    scratch: Vec<u64>,
}

impl LinearizationSearch {
    pub(crate) fn new(
        problem: SearchProblem,
        goal: SearchGoal,
        max_bytes: usize,
    ) -> LinearizationSearch {
        let width = problem.width;
        let optional = problem.optional_ops.len();
        let mut search = LinearizationSearch {
            visited: VisitedStates::new(SearchState::encoded_len(width, optional)),
            goal,
            stack: Vec::new(),
            final_states: Vec::new(),
            max_bytes,
            scratch: Vec::new(),
            problem,
        };
        for (state, applied) in search.problem.initial_states.clone() {
            let mut current = SearchState::new(state, width, optional);
            for op in applied {
                current.set_status(search.problem.op(op), OpStatus::Linearized);
            }
            search.enter_layer(&mut current);
            search.add(&current, NONE, NONE);
        }
        search
    }

    /// Runs for roughly `steps` steps and subtracts the steps used. Returns `None` if unfinished.
    pub(crate) fn run(&mut self, steps: &mut u64) -> Option<SearchOutcome> {
        loop {
            if self.goal == SearchGoal::FirstLinearization && !self.final_states.is_empty() {
                return Some(SearchOutcome::Found);
            }
            let Some(node) = self.stack.pop() else {
                return Some(SearchOutcome::Exhausted);
            };
            if *steps == 0 {
                self.stack.push(node);
                return None;
            }
            let before = self.visited.count();
            self.expand(node);
            let added = (self.visited.count() - before) as u64;
            // The cost of a node grows with the number of open operations.
            let overhead = self.problem.max_concurrency() as u64 / OPEN_OPS_PER_STEP;
            *steps = steps.saturating_sub((1 + added) * (1 + overhead));
            if self.visited.memory_usage() + self.problem.states.memory_usage() > self.max_bytes {
                return Some(SearchOutcome::OutOfMemory);
            }
        }
    }

    /// Returns the final state of each complete linearization, with the history indices of the
    /// optional operations that took effect.
    pub(crate) fn final_states(&self) -> Vec<(StateId, Vec<usize>)> {
        let decode = |&node: &SearchNodeId| {
            SearchState::decode(self.visited.words(node), self.problem.width)
        };
        let summarize = |search_state: SearchState| {
            let optional = self.problem.optional_ops.iter();
            let ops = optional.map(|&op| self.problem.op(op));
            let applied = ops.filter(|op| search_state.is_linearized(op));
            (search_state.state, applied.map(|op| op.index).collect())
        };
        self.final_states
            .iter()
            .map(decode)
            .map(summarize)
            .collect()
    }

    /// Returns the initial state of the first linearization found, and its explicitly linearized
    /// operations as `(layer, operation)` pairs. `witness` fills in the others.
    pub(crate) fn path(&self) -> (StateId, Vec<(usize, u32)>) {
        let mut path = Vec::new();
        let mut node = *self
            .final_states
            .first()
            .expect("a linearization was found");
        loop {
            let (parent, via_op) = self.visited.predecessor(node);
            if via_op != NONE {
                path.push((layer_of(self.visited.words(node)), via_op));
            }
            if parent == NONE {
                break;
            }
            node = parent;
        }
        path.reverse();
        (
            SearchState::decode(self.visited.words(node), self.problem.width).state,
            path,
        )
    }

    fn add(&mut self, current: &SearchState, parent: SearchNodeId, via_op: u32) {
        let mut words = std::mem::take(&mut self.scratch);
        current.encode(&mut words);
        if let Some(node) = self.visited.insert(&words, parent, via_op) {
            self.stack.push(node);
        }
        self.scratch = words;
    }

    fn expand(&mut self, node: SearchNodeId) {
        let current = SearchState::decode(self.visited.words(node), self.problem.width);
        let Some(&layer) = self.problem.layers.get(current.layer) else {
            self.final_states.push(node);
            return;
        };
        let target = *self.problem.op(layer.target);
        match current.status_of(&target) {
            OpStatus::Linearized => self.advance(node, &current),
            OpStatus::Flexible if !current.force_visible => {
                let produced = target
                    .kind
                    .produced_state()
                    .map(|produced| self.canonical_state(&current, produced));
                // The stack is LIFO, so the branch that hides the target is tried first.
                if produced != Some(UNOBSERVED) || self.problem.has_failable_cas {
                    let mut visible = current.clone();
                    visible.force_visible = true;
                    self.add(&visible, node, NONE);
                }
                if produced == Some(current.state) && matches!(target.kind, OpKind::Set(_)) {
                    // Linearizing this write leaves the state unchanged and lets other operations
                    // be hidden before it, so it is at least as good as hiding it.
                    self.apply(node, &current, layer.target);
                } else {
                    self.advance(node, &current);
                }
            }
            OpStatus::Pending | OpStatus::Flexible => self.branch_on_candidates(node, &current),
        }
    }

    /// Moves past the current layer's return.
    fn advance(&mut self, node: SearchNodeId, current: &SearchState) {
        let layer = self.problem.layers[current.layer];
        let target = *self.problem.op(layer.target);
        let was_flexible = current.status_of(&target) == OpStatus::Flexible;
        assert!(
            !current.force_visible || !was_flexible,
            "a target that must be visible cannot be hidden"
        );
        let mut next = current.clone();
        // Clear its bits for the slot's next operation.
        next.set_status(&target, OpStatus::Pending);
        next.layer += 1;
        (next.force_visible, next.last_unobserved) = (false, false);
        self.enter_layer(&mut next);
        let lost_state = target.kind.produced_state().filter(|_| was_flexible);
        if lost_state.is_none_or(|produced| lookahead::is_feasible(&self.problem, &next, produced))
        {
            self.add(&next, node, NONE);
        }
    }

    /// Updates a search state on entering a new layer. A value that can no longer be observed
    /// becomes `UNOBSERVED`, and newly called operations that are no-ops are resolved.
    fn enter_layer(&mut self, current: &mut SearchState) {
        if current.layer < self.problem.layers.len() {
            current.state = self.canonical_state(current, current.state);
            self.resolve_no_ops(current);
        }
    }

    /// Adds a successor for each operation that is worth linearizing next.
    fn branch_on_candidates(&mut self, node: SearchNodeId, current: &SearchState) {
        let layer = self.problem.layers[current.layer];
        let mut candidates: Vec<(u8, u32)> = Vec::new();
        let optional = &self.problem.optional_ops[..layer.optional_count as usize];
        for &op in self.problem.open(current.layer).iter().chain(optional) {
            if self.is_candidate(current, op) {
                candidates.push((self.priority(layer.target, op), op));
            }
        }
        candidates.sort();
        for (_, op) in candidates {
            self.apply(node, current, op);
        }
    }

    /// Ranks candidates heuristically. Higher values are tried first.
    fn priority(&self, target: u32, op: u32) -> u8 {
        let required = self.problem.op(target).kind.required_state();
        let kind = self.problem.op(op).kind;
        let satisfies_target = required.is_some() && kind.produced_state() == required;
        match (
            op == target || satisfies_target,
            self.problem.op(op).is_optional(),
        ) {
            (true, _) => 2,
            (false, false) => 1,
            (false, true) => 0,
        }
    }

    fn is_candidate(&self, current: &SearchState, op_id: u32) -> bool {
        let op = self.problem.op(op_id);
        if current.is_linearized(op) {
            return false;
        }
        match op.kind {
            OpKind::NoOp | OpKind::Expect(_) | OpKind::ExpectNot(_) => false,
            OpKind::Swap(from, _) | OpKind::TrySwap(from, _) => {
                self.canonical_state(current, from) == current.state
                    && current.state != UNOBSERVED
                    && !self.has_earlier_equivalent(current, op_id)
            }
            OpKind::Append(_) => {
                current.state != UNOBSERVED && !self.has_earlier_equivalent(current, op_id)
            }
            OpKind::Set(produced) => {
                let produced = self.canonical_state(current, produced);
                !current.last_unobserved
                    && (produced != current.state || self.can_hide_others(current, op_id))
                    && (self.problem.layers[current.layer].target == op_id
                        || self.has_consumer(current, op_id, produced))
                    && !self.has_earlier_equivalent(current, op_id)
            }
        }
    }

    /// Returns whether linearizing `writer` would let another pending operation be hidden before
    /// it.
    fn can_hide_others(&self, current: &SearchState, writer: u32) -> bool {
        self.problem.open(current.layer).iter().any(|&other| {
            let op = self.problem.op(other);
            other != writer && op.kind.can_be_hidden() && current.status_of(op) == OpStatus::Pending
        })
    }

    /// Returns whether another open operation can use the state that `writer` produces. If none
    /// can, the write can be deferred until one is called or until the write itself returns.
    fn has_consumer(&self, current: &SearchState, writer: u32, produced: StateId) -> bool {
        let layer = self.problem.layers[current.layer];
        let optional = &self.problem.optional_ops[..layer.optional_count as usize];
        let mut others = self.problem.open(current.layer).iter().chain(optional);
        others.any(|&other| {
            let op = self.problem.op(other);
            other != writer
                && !current.is_linearized(op)
                && match op.kind {
                    OpKind::Expect(required) => required == produced,
                    OpKind::Swap(from, _) | OpKind::TrySwap(from, _) => from == produced,
                    OpKind::Append(_) => produced != UNOBSERVED,
                    OpKind::ExpectNot(excluded) => excluded != produced,
                    OpKind::Set(_) | OpKind::NoOp => false,
                }
        })
    }

    /// Returns whether an equivalent operation that returns earlier is still available. Linearizing
    /// that one first is never worse.
    fn has_earlier_equivalent(&self, current: &SearchState, op_id: u32) -> bool {
        let op = self.problem.op(op_id);
        let layer = self.problem.layers[current.layer];
        let optional = &self.problem.optional_ops[..layer.optional_count as usize];
        let mut others = self.problem.open(current.layer).iter().chain(optional);
        others.any(|&other_id| {
            let other = self.problem.op(other_id);
            let equivalent = match (op.kind, other.kind) {
                (OpKind::Set(left), OpKind::Set(right)) => {
                    self.canonical_state(current, left) == self.canonical_state(current, right)
                }
                (left, right) => left == right,
            };
            equivalent && (other.returned, other_id) < (op.returned, op_id)
                && !current.is_linearized(other)
                // Never prefer a flexible operation to a pending one, except among writes, where
                // linearizing either makes the other flexible.
                && (matches!(op.kind, OpKind::Set(_))
                    || current.status_of(other) == OpStatus::Pending
                    || current.status_of(op) == OpStatus::Flexible)
        })
    }

    /// Linearizes an operation and adds the resulting search state, unless it is pruned.
    fn apply(&mut self, node: SearchNodeId, current: &SearchState, op_id: u32) {
        let op = *self.problem.op(op_id);
        let previous = current.state;
        let produced = match op.kind {
            OpKind::Append(suffix) => self.problem.states.append(previous, suffix),
            kind => kind
                .produced_state()
                .expect("only state-changing operations are applied"),
        };
        let mut next = current.clone();
        next.state = self.canonical_state(current, produced);
        let is_target = self.problem.layers[current.layer].target == op_id;
        let unobserved = next.state == UNOBSERVED && !self.problem.has_failable_cas;
        if matches!(op.kind, OpKind::Append(_)) && unobserved && !is_target {
            return; // The result could never be observed.
        }
        next.set_status(&op, OpStatus::Linearized);
        if is_target {
            next.force_visible = false;
        }
        if matches!(op.kind, OpKind::Set(_)) {
            for &other in self.problem.open(current.layer) {
                let other = self.problem.op(other);
                if other.kind.can_be_hidden() && next.status_of(other) == OpStatus::Pending {
                    next.set_status(other, OpStatus::Flexible);
                }
            }
        }
        let observed = self.resolve_no_ops(&mut next);
        next.last_unobserved = (op.kind.can_be_hidden() || op.is_optional()) && !observed;
        if lookahead::is_feasible(&self.problem, &next, previous) {
            self.add(&next, node, op_id);
        }
    }

    /// Resolves the pending operations that are no-ops in the current state: observers become
    /// linearized, and updates become flexible. Returns whether the state was observed.
    fn resolve_no_ops(&self, current: &mut SearchState) -> bool {
        let mut observed = false;
        for &op in self.problem.open(current.layer) {
            let op = self.problem.op(op);
            if current.status_of(op) != OpStatus::Pending {
                continue;
            }
            match op.kind {
                OpKind::Expect(required) if required == current.state => {
                    current.set_status(op, OpStatus::Linearized);
                    observed = true;
                }
                OpKind::ExpectNot(excluded) if excluded != current.state => {
                    current.set_status(op, OpStatus::Linearized);
                    observed = true;
                }
                OpKind::Set(produced)
                    if self.canonical_state(current, produced) == current.state =>
                {
                    current.set_status(op, OpStatus::Flexible);
                }
                OpKind::TrySwap(from, _) if from != current.state => {
                    current.set_status(op, OpStatus::Flexible);
                }
                OpKind::Append(_) if current.state == UNOBSERVED => {
                    current.set_status(op, OpStatus::Flexible);
                }
                _ => {}
            }
        }
        observed
    }

    /// Returns `state`, or [`UNOBSERVED`] if no operation can observe it from the current layer on.
    fn canonical_state(&self, current: &SearchState, state: StateId) -> StateId {
        let layer = self.problem.layers.get(current.layer);
        layer.map_or(state, |layer| {
            self.problem.states.canonical_at(state, layer.rank)
        })
    }
}
