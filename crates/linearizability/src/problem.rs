//! Preprocessing of one key's operations for the search: classifies them, orders their returns, and
//! indexes the operations that observe or produce each state.

use std::collections::BTreeMap;

use crate::history::{Action, Value, Values};
use crate::kind::{Kind, Op, kind};
use crate::states::{Seen, State, States};
use crate::visited::NONE;

/// A position in the total order of calls and returns. At equal timestamps, calls come first.
pub type Rank = u32;

/// A rank later than every event.
pub const NEVER: Rank = Rank::MAX;

/// An operation whose timestamps have been replaced with ranks.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Span {
    /// The operation's index in the history.
    pub index: usize,
    pub action: Action,
    pub call: Rank,
    /// `None` if the operation is optional, that is, it may be omitted from the linearization.
    pub returned: Option<Rank>,
}

/// A state that the search may start from.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Start {
    pub state: Value,
    /// The optional operations that have already taken effect, by [`Span::index`].
    pub used: Vec<usize>,
}

/// Whether further operations may follow the given ones.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum After {
    /// The history is complete, so all unobserved values are equivalent.
    Nothing,
    /// More operations may follow, so every value and optional operation has to be kept.
    More,
}

/// One level of the search, corresponding to the return of one required operation.
#[derive(Clone, Copy, Debug)]
pub struct Layer {
    /// The operation that returns, as an index into [`Problem::ops`].
    pub target: u32,
    pub rank: Rank,
    /// The range of `Problem::open` that lists the required operations open at this return.
    open: (u32, u32),
    /// The number of optional operations called before this return.
    pub optional: u32,
}

/// The input of a search. Operations are identified by their `u32` index into `ops`.
pub struct Problem {
    /// Sorted by call.
    pub ops: Vec<Op>,
    pub states: States,
    pub layers: Vec<Layer>,
    /// The open required operations of all layers, concatenated.
    open: Vec<u32>,
    /// The optional operations, in call order.
    pub optional: Vec<u32>,
    /// The initial states, each with the optional operations that have already taken effect.
    pub starts: Vec<(State, Vec<u32>)>,
    /// The maximum number of required operations open at once, which is the size of their bit sets.
    pub width: usize,
    /// Whether some response may depend on the state *not* having a given value. If so, even
    /// writing an unobserved value can be useful.
    pub differs: bool,
    /// For each state, the required operations that depend on it, in return order.
    observers: BTreeMap<State, Vec<u32>>,
    /// For each state, the sorted call ranks of the operations that can produce it.
    makers: BTreeMap<State, Vec<Rank>>,
    /// The observers of all states, in return order.
    all_observers: Vec<u32>,
}

/// Limit on the number of open operations, summed over all layers.
const OPEN_MAX: usize = 1 << 25;

impl Problem {
    /// Returns `None` if too many operations are concurrent.
    pub fn new(
        spans: &[Span],
        starts: &[Start],
        values: &Values,
        strings: bool,
        after: After,
    ) -> Option<Problem> {
        let mut spans = spans.to_vec();
        spans.sort_by_key(|span| span.call);
        let seen = seen(&spans, after);
        let mut states = States::new(values, seen, strings);
        let mut ops = Vec::new();
        let differs = spans.iter().any(cares_for_absence);
        for span in &spans {
            let Some(kind) = kind(span, &mut states, values) else {
                continue;
            };
            let idle = |made: State| states.fades(made) <= span.call && !differs;
            let optional = span.returned.is_none();
            if optional && after == After::Nothing && kind.makes().is_some_and(idle) {
                continue; // Its effect could never be observed.
            }
            ops.push(Op {
                index: span.index,
                kind,
                call: span.call,
                returned: span.returned.unwrap_or(NEVER),
                slot: NONE,
            });
        }
        let starts = starts
            .iter()
            .map(|start| {
                let state = states.of(start.state, values);
                let is_used = |op: &u32| start.used.contains(&ops[*op as usize].index);
                let used = (0..ops.len() as u32).filter(is_used).collect();
                (state, used)
            })
            .collect();
        let mut problem = Problem {
            ops,
            states,
            layers: Vec::new(),
            open: Vec::new(),
            optional: Vec::new(),
            starts,
            width: 0,
            differs,
            observers: BTreeMap::new(),
            makers: BTreeMap::new(),
            all_observers: Vec::new(),
        };
        problem.lay_out().then(|| {
            problem.index();
            problem
        })
    }

    /// Returns an upper bound on the number of operations open at once, including optional ones.
    pub fn breadth(&self) -> usize {
        self.width + self.optional.len()
    }

    pub fn op(&self, op: u32) -> &Op {
        &self.ops[op as usize]
    }

    /// Returns the required operations that are open at `layer`, in call order.
    pub fn open(&self, layer: usize) -> &[u32] {
        let (from, to) = self.layers[layer].open;
        &self.open[from as usize..to as usize]
    }

    /// Builds the layers and assigns each operation its bit. Returns `false` if [`OPEN_MAX`] is
    /// exceeded.
    fn lay_out(&mut self) -> bool {
        let mut returns: Vec<u32> = Vec::new();
        for (number, op) in self.ops.iter_mut().enumerate() {
            let number = number as u32;
            if op.optional() {
                op.slot = self.optional.len() as u32;
                self.optional.push(number);
            } else if op.kind != Kind::Nothing {
                returns.push(number);
            }
        }
        returns.sort_by_key(|&op| self.op(op).returned);
        let mut calls = returns.clone();
        calls.sort_by_key(|&op| self.op(op).call);
        let mut calls = calls.into_iter().peekable();
        let mut optional = 0u32;
        let mut open: Vec<u32> = Vec::new();
        let mut free_slots: Vec<u32> = Vec::new();
        for target in returns {
            let rank = self.op(target).returned;
            while let Some(op) = calls.next_if(|&op| self.op(op).call < rank) {
                let slot = free_slots.pop().unwrap_or(self.width as u32);
                self.width = self.width.max(slot as usize + 1);
                self.ops[op as usize].slot = slot;
                open.push(op);
            }
            let called = |op: &u32| self.op(*op).call < rank;
            let more = self.optional[optional as usize..].iter();
            optional += more.take_while(|op| called(op)).count() as u32;
            let from = self.open.len();
            self.open.extend(&open);
            if self.open.len() > OPEN_MAX {
                return false;
            }
            self.layers.push(Layer {
                target,
                rank,
                open: (from as u32, self.open.len() as u32),
                optional,
            });
            open.retain(|&op| op != target);
            free_slots.push(self.op(target).slot);
        }
        assert!(open.is_empty(), "every required operation has returned");
        true
    }

    fn index(&mut self) {
        for (number, op) in self.ops.iter().enumerate() {
            if let Some(made) = op.kind.makes() {
                self.makers.entry(made).or_default().push(op.call);
            }
            if let Some(wanted) = op.kind.wants().filter(|_| !op.optional()) {
                let observers = self.observers.entry(wanted).or_default();
                observers.push(number as u32);
                self.all_observers.push(number as u32);
            }
        }
        let ops = &self.ops;
        for observers in self.observers.values_mut().chain([&mut self.all_observers]) {
            observers.sort_by_key(|&op| ops[op as usize].returned);
        }
    }

    /// Returns the operations that require `state` and return at or after `from`, in return order.
    pub fn observers(&self, state: State, from: Rank) -> &[u32] {
        let all = self.observers.get(&state).map_or(&[][..], Vec::as_slice);
        self.returning(all, from)
    }

    /// Like [`Self::observers`], for all states.
    pub fn all_observers(&self, from: Rank) -> &[u32] {
        self.returning(&self.all_observers, from)
    }

    fn returning<'a>(&self, ops: &'a [u32], from: Rank) -> &'a [u32] {
        let first = ops.partition_point(|&op| self.op(op).returned < from);
        &ops[first..]
    }

    /// Returns whether an operation called in `from..to` can produce `state`.
    pub fn made_between(&self, state: State, from: Rank, to: Rank) -> bool {
        let between = |calls: &Vec<Rank>| {
            let first = calls.partition_point(|&call| call < from);
            calls.get(first).is_some_and(|&call| call < to)
        };
        if !self.states.strings() {
            return self.makers.get(&state).is_some_and(between);
        }
        // A string can also be reached by appending to any of its prefixes.
        let leads = |made: State| self.states.starts_with(state, made);
        let mut makers = self.makers.iter();
        makers.any(|(&made, calls)| leads(made) && between(calls))
    }
}

/// Returns whether the operation is a completed compare-and-set that failed or may have failed.
fn cares_for_absence(span: &Span) -> bool {
    match span.action {
        Action::Cas { worked, .. } => worked != Some(true) && span.returned.is_some(),
        _ => false,
    }
}

/// Collects the observed values, each with the rank of the last return that observes it.
fn seen(spans: &[Span], after: After) -> Seen {
    if after == After::More {
        return Seen::All;
    }
    let mut until: BTreeMap<Value, Rank> = BTreeMap::new();
    for span in spans {
        let looked_at = match span.action {
            Action::Read(saw) => saw.filter(|_| span.returned.is_some()),
            Action::Cas { from, .. } => Some(from),
            Action::Write(_) | Action::Append(_) => None,
        };
        if let Some(value) = looked_at {
            let last = until.entry(value).or_default();
            *last = (*last).max(span.returned.unwrap_or(NEVER));
        }
    }
    Seen::Until(until)
}
