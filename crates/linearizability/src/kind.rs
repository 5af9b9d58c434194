//! Operations in the form that the search uses: a precondition on the state and an effect on it.
//!
//! The crate documentation defines the terms used here, such as *rank*, *layer* and *optional*.

use crate::history::{Action, ValueInterner};
use crate::problem::{NEVER, OpSpan, Rank};
use crate::states::{StateId, StateInterner, SuffixId};

/// An operation's precondition and effect.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum OpKind {
    /// No precondition and no effect.
    NoOp,
    /// Requires this state.
    Expect(StateId),
    /// Requires any other state (a failed compare-and-set).
    ExpectNot(StateId),
    /// Overwrites the state unconditionally.
    Set(StateId),
    /// Requires the first state and replaces it with the second.
    Swap(StateId, StateId),
    /// Replaces the first state with the second, and has no effect in any other state.
    TrySwap(StateId, StateId),
    Append(SuffixId),
}

impl OpKind {
    /// Returns whether the operation can be *hidden*: linearized directly before a write, which
    /// overwrites its effect before anything observes it. That requires an operation with an effect
    /// but no precondition.
    pub(crate) fn can_be_hidden(self) -> bool {
        matches!(
            self,
            OpKind::Set(_) | OpKind::TrySwap(..) | OpKind::Append(_)
        )
    }

    /// Returns the single state that the operation requires, if there is one.
    pub(crate) fn required_state(self) -> Option<StateId> {
        match self {
            OpKind::Expect(state) | OpKind::Swap(state, _) => Some(state),
            _ => None,
        }
    }

    /// Returns the state that the operation can produce. `None` for appends, whose result varies.
    pub(crate) fn produced_state(self) -> Option<StateId> {
        match self {
            OpKind::Set(state) | OpKind::Swap(_, state) | OpKind::TrySwap(_, state) => Some(state),
            _ => None,
        }
    }
}

/// An operation prepared for the search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct SearchOp {
    /// The operation's index in the history.
    pub index: usize,
    pub kind: OpKind,
    pub call: Rank,
    /// [`NEVER`] if the operation is optional.
    pub returned: Rank,
    /// The operation's bit position in a search state. Required operations reuse the positions of
    /// those that have returned; optional ones are numbered separately, in call order.
    pub slot: u32,
}

impl SearchOp {
    /// Returns whether the operation may be omitted from the linearization.
    pub(crate) fn is_optional(&self) -> bool {
        self.returned == NEVER
    }
}

/// Classifies an operation. Returns `None` for an optional no-op, which can be dropped.
pub(crate) fn classify(
    span: &OpSpan,
    states: &mut StateInterner,
    values: &ValueInterner,
) -> Option<OpKind> {
    let required = span.returned.is_some();
    let mut state_of = |value| states.intern_value(value, values);
    let kind = match span.action {
        Action::Read(Some(observed)) if required => OpKind::Expect(state_of(observed)),
        Action::Read(_) => OpKind::NoOp,
        Action::Write(value) => OpKind::Set(state_of(value)),
        Action::Append(suffix) if values.text(suffix).is_empty() => OpKind::NoOp,
        Action::Append(suffix) => OpKind::Append(states.intern_suffix(suffix, values)),
        Action::Cas {
            from,
            to,
            succeeded,
        } => match succeeded {
            Some(false) if required => OpKind::ExpectNot(state_of(from)),
            Some(true) if required && from == to => OpKind::Expect(state_of(from)),
            Some(false) => OpKind::NoOp,
            _ if from == to => OpKind::NoOp,
            None if required => OpKind::TrySwap(state_of(from), state_of(to)),
            Some(true) | None => OpKind::Swap(state_of(from), state_of(to)),
        },
    };
    (required || kind != OpKind::NoOp).then_some(kind)
}
