//! Operations in the form that the search uses: a precondition on the state and an effect on it.

use crate::history::{Action, Values};
use crate::problem::{NEVER, Rank, Span};
use crate::states::{State, States, Tail};

/// An operation's precondition and effect.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
    /// No precondition and no effect.
    Nothing,
    /// Requires this state.
    Observe(State),
    /// Requires any other state (a failed compare-and-set).
    Differ(State),
    /// Overwrites the state unconditionally.
    Set(State),
    /// Requires the first state and replaces it with the second.
    Swap(State, State),
    /// Replaces the first state with the second, and has no effect in any other state.
    Try(State, State),
    Append(Tail),
}

impl Kind {
    /// Returns whether the operation has no precondition but may have an effect, so that it can be
    /// linearized unobserved directly before any write.
    pub fn hides(self) -> bool {
        matches!(self, Kind::Set(_) | Kind::Try(..) | Kind::Append(_))
    }

    /// Returns the single state that the operation requires, if there is one.
    pub fn wants(self) -> Option<State> {
        match self {
            Kind::Observe(state) | Kind::Swap(state, _) => Some(state),
            _ => None,
        }
    }

    /// Returns the state that the operation can produce. `None` for appends, whose result varies.
    pub fn makes(self) -> Option<State> {
        match self {
            Kind::Set(state) | Kind::Swap(_, state) | Kind::Try(_, state) => Some(state),
            _ => None,
        }
    }
}

/// An operation prepared for the search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Op {
    /// The operation's index in the history.
    pub index: usize,
    pub kind: Kind,
    pub call: Rank,
    /// [`NEVER`] if the operation is optional.
    pub returned: Rank,
    /// The operation's bit position in a search state. Required operations reuse the positions of
    /// those that have returned; optional ones are numbered separately, in call order.
    pub slot: u32,
}

impl Op {
    /// Returns whether the operation may be omitted from the linearization.
    pub fn optional(&self) -> bool {
        self.returned == NEVER
    }
}

/// Classifies an operation. Returns `None` for an optional no-op, which can be dropped.
pub fn kind(span: &Span, states: &mut States, values: &Values) -> Option<Kind> {
    let must = span.returned.is_some();
    let mut of = |value| states.of(value, values);
    let kind = match span.action {
        Action::Read(Some(saw)) if must => Kind::Observe(of(saw)),
        Action::Read(_) => Kind::Nothing,
        Action::Write(value) => Kind::Set(of(value)),
        Action::Append(tail) if values.spelling(tail).is_empty() => Kind::Nothing,
        Action::Append(tail) => Kind::Append(states.tail(tail, values)),
        Action::Cas { from, to, worked } => match worked {
            Some(false) if must => Kind::Differ(of(from)),
            Some(true) if must && from == to => Kind::Observe(of(from)),
            Some(false) => Kind::Nothing,
            _ if from == to => Kind::Nothing,
            None if must => Kind::Try(of(from), of(to)),
            Some(true) | None => Kind::Swap(of(from), of(to)),
        },
    };
    (must || kind != Kind::Nothing).then_some(kind)
}
