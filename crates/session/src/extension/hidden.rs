//! What is hidden, so that the screen does not give away an answer.

use quorate_core::ids::{Micros, NodeId};
use quorate_view::status::{Status, StatusLine};

use crate::ActiveRun;

/// The part of a run that must not be shown.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Hidden {
    #[default]
    Nothing,
    /// Anything that would reveal the answer to a question, including the rest of the run. The payload is the
    /// simulated time at which the question is asked.
    Answer(Micros),
    /// Remarks, advice and warnings that predict the outcome. Used after a question has been
    /// answered, while the run plays on to show the result.
    Outcome,
    /// Everything that the given node does not know.
    UnknownTo(NodeId),
    /// How many failures the cluster tolerates, and which repair would let it go on.
    FaultTolerance,
}

impl Hidden {
    /// Returns `true` if violations and the cluster's availability are hidden.
    pub fn includes_outcome(self) -> bool {
        matches!(
            self,
            Hidden::Answer(_) | Hidden::Outcome | Hidden::UnknownTo(_)
        )
    }

    /// Returns `true` if the status's advice is hidden.
    pub fn includes_advice(self) -> bool {
        self != Hidden::Nothing
    }

    /// Returns a copy of `status` without the parts that `self` hides.
    ///
    /// `now` is the simulated time at the cursor. [`Hidden::Answer`] hides more once its question has been asked.
    pub fn conceal(self, status: &Status, now: Micros) -> Status {
        let mut status = status.clone();
        match self {
            Hidden::Answer(ask_at) => return status.before_answer(now >= ask_at),
            Hidden::UnknownTo(node) => return status.replaced_by(StatusLine::YourMove(node)),
            Hidden::Outcome => (status.remarks, status.advice) = (Vec::new(), None),
            Hidden::FaultTolerance => status.advice = None,
            Hidden::Nothing => {}
        }
        status
    }

    /// Returns the time of an unanswered question. Exports must not show anything after it.
    pub fn question_time(self) -> Option<Micros> {
        match self {
            Hidden::Answer(ask_at) => Some(ask_at),
            _ => None,
        }
    }

    /// Returns `true` if a run with its cursor at `now` waits at a question.
    pub fn is_asking(self, now: Micros) -> bool {
        match self {
            Hidden::Answer(ask_at) => now >= ask_at,
            Hidden::UnknownTo(_) => true,
            _ => false,
        }
    }
}

impl ActiveRun {
    pub fn hidden(&self) -> Hidden {
        self.constraints().hidden
    }

    /// Returns `true` while the run waits at a question.
    pub fn is_asking(&self) -> bool {
        self.hidden().is_asking(self.now())
    }
}
