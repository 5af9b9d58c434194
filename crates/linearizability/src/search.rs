//! The depth-first search for a linearization, one return (layer) at a time. The crate
//! documentation describes the algorithm and its reductions.

use crate::kind::Kind;
use crate::lookahead;
use crate::problem::Problem;
use crate::search_state::{OpState, Place, layer_of};
use crate::states::{State, UNSEEN};
use crate::visited::{NONE, NodeId, Nodes};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum End {
    /// A linearization was found.
    Found,
    /// The search space is exhausted. With [`Goal::First`], this means that no linearization
    /// exists.
    Exhausted,
    /// The memory limit was exceeded.
    Full,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Goal {
    /// Stop at the first linearization.
    First,
    /// Find every state that a linearization can end in.
    All,
}

/// A resumable search over one [`Problem`].
pub struct Search {
    pub problem: Problem,
    goal: Goal,
    nodes: Nodes,
    stack: Vec<NodeId>,
    /// The nodes at which a linearization is complete.
    ends: Vec<NodeId>,
    bytes_max: usize,
    scratch: Vec<u64>,
}

impl Search {
    pub fn new(problem: Problem, goal: Goal, bytes_max: usize) -> Search {
        let (width, optional) = (problem.width, problem.optional.len());
        let mut search = Search {
            nodes: Nodes::new(Place::stride(width, optional)),
            goal,
            stack: Vec::new(),
            ends: Vec::new(),
            bytes_max,
            scratch: Vec::new(),
            problem,
        };
        for (state, used) in search.problem.starts.clone() {
            let mut place = Place::new(state, width, optional);
            for op in used {
                place.set(search.problem.op(op), OpState::Done);
            }
            search.arrive(&mut place);
            search.add(&place, NONE, NONE);
        }
        search
    }

    /// Runs for roughly `steps` steps and subtracts the steps used. Returns `None` if unfinished.
    pub fn run(&mut self, steps: &mut u64) -> Option<End> {
        loop {
            if self.goal == Goal::First && !self.ends.is_empty() {
                return Some(End::Found);
            }
            let Some(node) = self.stack.pop() else {
                return Some(End::Exhausted);
            };
            if *steps == 0 {
                self.stack.push(node);
                return None;
            }
            let before = self.nodes.count();
            self.expand(node);
            let added = (self.nodes.count() - before) as u64;
            // The cost of a node grows with the number of open operations.
            let breadth = self.problem.breadth() as u64 / 32;
            *steps = steps.saturating_sub((1 + added) * (1 + breadth));
            if self.nodes.bytes() + self.problem.states.bytes() > self.bytes_max {
                return Some(End::Full);
            }
        }
    }

    /// Returns the number of search states visited so far.
    pub fn places(&self) -> usize {
        self.nodes.count()
    }

    /// Returns the final state of each complete linearization, with the history indices of the
    /// optional operations that took effect.
    pub fn ends(&self) -> Vec<(State, Vec<usize>)> {
        let place = |&node: &NodeId| Place::read(self.nodes.words(node), self.problem.width);
        let end = |place: Place| {
            let optional = self.problem.optional.iter();
            let ops = optional.map(|&op| self.problem.op(op));
            let used = ops.filter(|op| place.is_done(op));
            (place.state, used.map(|op| op.index).collect())
        };
        self.ends.iter().map(place).map(end).collect()
    }

    /// Returns the initial state of the first linearization found, and its explicitly linearized
    /// operations as `(layer, operation)` pairs. [`crate::witness`] fills in the others.
    pub fn chain(&self) -> (State, Vec<(usize, u32)>) {
        let mut chain = Vec::new();
        let mut node = *self.ends.first().expect("a linearization was found");
        loop {
            let (from, by) = self.nodes.came(node);
            if by != NONE {
                chain.push((layer_of(self.nodes.words(node)), by));
            }
            if from == NONE {
                break;
            }
            node = from;
        }
        chain.reverse();
        (
            Place::read(self.nodes.words(node), self.problem.width).state,
            chain,
        )
    }

    fn add(&mut self, place: &Place, from: NodeId, by: u32) {
        let mut words = std::mem::take(&mut self.scratch);
        place.write(&mut words);
        if let Some(node) = self.nodes.add(&words, from, by) {
            self.stack.push(node);
        }
        self.scratch = words;
    }

    fn expand(&mut self, node: NodeId) {
        let place = Place::read(self.nodes.words(node), self.problem.width);
        let Some(&layer) = self.problem.layers.get(place.layer) else {
            self.ends.push(node);
            return;
        };
        let target = *self.problem.op(layer.target);
        match place.state_of(&target) {
            OpState::Done => self.advance(node, &place),
            OpState::Free if !place.show => {
                let made = target.kind.makes().map(|made| self.now(&place, made));
                // The stack is LIFO, so the branch that hides the target is tried first.
                if made != Some(UNSEEN) || self.problem.differs {
                    let mut shown = place.clone();
                    shown.show = true;
                    self.add(&shown, node, NONE);
                }
                if made == Some(place.state) && matches!(target.kind, Kind::Set(_)) {
                    // Linearizing this write leaves the state unchanged and lets other operations
                    // be hidden before it, so it is at least as good as hiding it.
                    self.apply(node, &place, layer.target);
                } else {
                    self.advance(node, &place);
                }
            }
            OpState::Owing | OpState::Free => self.act(node, &place),
        }
    }

    /// Moves past the current layer's return.
    fn advance(&mut self, node: NodeId, place: &Place) {
        let layer = self.problem.layers[place.layer];
        let target = *self.problem.op(layer.target);
        let was_free = place.state_of(&target) == OpState::Free;
        assert!(
            !place.show || !was_free,
            "a target that must be visible cannot be hidden"
        );
        let mut next = place.clone();
        next.set(&target, OpState::Owing); // Clear its bits for the slot's next operation.
        next.layer += 1;
        (next.show, next.idle) = (false, false);
        self.arrive(&mut next);
        let closed = target.kind.makes().filter(|_| was_free);
        if closed.is_none_or(|made| lookahead::has_future(&self.problem, &next, made)) {
            self.add(&next, node, NONE);
        }
    }

    /// Accounts for the states that have expired and the operations that have been called by the
    /// current layer.
    fn arrive(&mut self, place: &mut Place) {
        if place.layer < self.problem.layers.len() {
            place.state = self.now(place, place.state);
            self.settle(place);
        }
    }

    /// Adds a successor for each operation that is worth linearizing next.
    fn act(&mut self, node: NodeId, place: &Place) {
        let layer = self.problem.layers[place.layer];
        let mut candidates: Vec<(u8, u32)> = Vec::new();
        let optional = &self.problem.optional[..layer.optional as usize];
        for &op in self.problem.open(place.layer).iter().chain(optional) {
            if self.worth_it(place, op) {
                candidates.push((self.promise(layer.target, op), op));
            }
        }
        candidates.sort();
        for (_, op) in candidates {
            self.apply(node, place, op);
        }
    }

    /// Ranks candidates heuristically. Higher values are tried first.
    fn promise(&self, target: u32, op: u32) -> u8 {
        let (wanted, kind) = (
            self.problem.op(target).kind.wants(),
            self.problem.op(op).kind,
        );
        let fits = wanted.is_some() && kind.makes() == wanted;
        match (op == target || fits, self.problem.op(op).optional()) {
            (true, _) => 2,
            (false, false) => 1,
            (false, true) => 0,
        }
    }

    fn worth_it(&self, place: &Place, number: u32) -> bool {
        let op = self.problem.op(number);
        if place.is_done(op) {
            return false;
        }
        match op.kind {
            Kind::Nothing | Kind::Observe(_) | Kind::Differ(_) => false,
            Kind::Swap(from, _) | Kind::Try(from, _) => {
                self.now(place, from) == place.state
                    && place.state != UNSEEN
                    && !self.has_earlier_twin(place, number)
            }
            Kind::Append(_) => place.state != UNSEEN && !self.has_earlier_twin(place, number),
            Kind::Set(made) => {
                let made = self.now(place, made);
                !place.idle
                    && (made != place.state || self.frees_others(place, number))
                    && (self.problem.layers[place.layer].target == number
                        || self.is_waited_for(place, number, made))
                    && !self.has_earlier_twin(place, number)
            }
        }
    }

    /// Returns whether linearizing `setter` would let another pending operation be hidden before
    /// it.
    fn frees_others(&self, place: &Place, setter: u32) -> bool {
        self.problem.open(place.layer).iter().any(|&other| {
            let op = self.problem.op(other);
            other != setter && op.kind.hides() && place.state_of(op) == OpState::Owing
        })
    }

    /// Returns whether another open operation can use the state that `setter` produces. If none
    /// can, the write can be deferred until one is called or until the write itself returns.
    fn is_waited_for(&self, place: &Place, setter: u32, made: State) -> bool {
        let layer = self.problem.layers[place.layer];
        let optional = &self.problem.optional[..layer.optional as usize];
        let mut others = self.problem.open(place.layer).iter().chain(optional);
        others.any(|&other| {
            let op = self.problem.op(other);
            other != setter
                && !place.is_done(op)
                && match op.kind {
                    Kind::Observe(wanted) => wanted == made,
                    Kind::Swap(from, _) | Kind::Try(from, _) => from == made,
                    Kind::Append(_) => made != UNSEEN,
                    Kind::Differ(not) => not != made,
                    Kind::Set(_) | Kind::Nothing => false,
                }
        })
    }

    /// Returns whether an equivalent operation that returns earlier is still available. Linearizing
    /// that one first is never worse.
    fn has_earlier_twin(&self, place: &Place, number: u32) -> bool {
        let op = self.problem.op(number);
        let layer = self.problem.layers[place.layer];
        let optional = &self.problem.optional[..layer.optional as usize];
        let mut others = self.problem.open(place.layer).iter().chain(optional);
        others.any(|&other_number| {
            let other = self.problem.op(other_number);
            let same = match (op.kind, other.kind) {
                (Kind::Set(one), Kind::Set(two)) => self.now(place, one) == self.now(place, two),
                (one, two) => one == two,
            };
            same && (other.returned, other_number) < (op.returned, number)
                && !place.is_done(other)
                // Never prefer a flexible operation to a pending one, except among writes, where
                // linearizing either makes the other flexible.
                && (matches!(op.kind, Kind::Set(_))
                    || place.state_of(other) == OpState::Owing
                    || place.state_of(op) == OpState::Free)
        })
    }

    /// Linearizes an operation and adds the resulting search state, unless it is pruned.
    fn apply(&mut self, node: NodeId, place: &Place, number: u32) {
        let op = *self.problem.op(number);
        let left = place.state;
        let made = match op.kind {
            Kind::Append(tail) => self.problem.states.join(left, tail),
            kind => kind
                .makes()
                .expect("only state-changing operations are applied"),
        };
        let mut next = place.clone();
        next.state = self.now(place, made);
        let is_target = self.problem.layers[place.layer].target == number;
        let unseen = next.state == UNSEEN && !self.problem.differs;
        if matches!(op.kind, Kind::Append(_)) && unseen && !is_target {
            return; // The result could never be observed.
        }
        next.set(&op, OpState::Done);
        if is_target {
            next.show = false;
        }
        if matches!(op.kind, Kind::Set(_)) {
            for &other in self.problem.open(place.layer) {
                let other = self.problem.op(other);
                if other.kind.hides() && next.state_of(other) == OpState::Owing {
                    next.set(other, OpState::Free);
                }
            }
        }
        let looked_at = self.settle(&mut next);
        next.idle = (op.kind.hides() || op.optional()) && !looked_at;
        if lookahead::has_future(&self.problem, &next, left) {
            self.add(&next, node, number);
        }
    }

    /// Resolves the pending operations that are no-ops in the current state: observers become
    /// linearized, and updates become flexible. Returns whether the state was observed.
    fn settle(&self, place: &mut Place) -> bool {
        let mut looked_at = false;
        for &op in self.problem.open(place.layer) {
            let op = self.problem.op(op);
            if place.state_of(op) != OpState::Owing {
                continue;
            }
            match op.kind {
                Kind::Observe(wanted) if wanted == place.state => {
                    place.set(op, OpState::Done);
                    looked_at = true;
                }
                Kind::Differ(not) if not != place.state => {
                    place.set(op, OpState::Done);
                    looked_at = true;
                }
                Kind::Set(made) if self.now(place, made) == place.state => {
                    place.set(op, OpState::Free);
                }
                Kind::Try(from, _) if from != place.state => place.set(op, OpState::Free),
                Kind::Append(_) if place.state == UNSEEN => place.set(op, OpState::Free),
                _ => {}
            }
        }
        looked_at
    }

    /// Returns `state`, or [`UNSEEN`] if it has expired by the current layer.
    fn now(&self, place: &Place, state: State) -> State {
        let layer = self.problem.layers.get(place.layer);
        layer.map_or(state, |layer| self.problem.states.at(state, layer.rank))
    }
}
