//! What each activity hides, so that the screen does not give away an answer.

use quorate_core::ids::{Micros, NodeId};
use quorate_view::status::{Advice, Status, StatusLine};

use super::Activity;
use crate::ActiveRun;

/// The part of a run that must not be shown.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Hidden {
    Nothing,
    /// Whatever would answer the question that is asked at this time, and the run after that time.
    Answer(Micros),
    /// Predictions of the outcome, while the run plays from an answered question towards it.
    Outcome,
    /// Everything that this node does not know.
    UnknownTo(NodeId),
    /// How many failures the cluster tolerates, which is the solution of many challenges.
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

    /// Returns the part of `status` that may be shown at the time `now`.
    pub fn conceal(self, status: &Status, now: Micros) -> Status {
        let mut status = status.clone();
        match self {
            Hidden::Answer(ask_at) => return status.before_answer(now >= ask_at),
            Hidden::UnknownTo(node) => return status.replaced_by(StatusLine::YourMove(node)),
            Hidden::Outcome => (status.remarks, status.advice) = (Vec::new(), None),
            Hidden::FaultTolerance => {
                status
                    .advice
                    .take_if(|advice| matches!(advice, Advice::Available { .. }));
            }
            Hidden::Nothing => {}
        }
        status
    }

    /// Returns the time of a lesson's unanswered question. Exports must not show anything after it.
    pub fn question_time(self) -> Option<Micros> {
        match self {
            Hidden::Answer(ask_at) => Some(ask_at),
            _ => None,
        }
    }
}

impl ActiveRun {
    /// Returns the status, without what the activity hides.
    pub fn status(&self) -> Status {
        self.hidden().conceal(&self.panels.status, self.now())
    }

    pub fn hidden(&self) -> Hidden {
        match &self.activity {
            Activity::Lesson => match self.unresolved_step().filter(|step| step.has_question()) {
                Some(_) if self.position.answer.is_some() => Hidden::Outcome,
                Some(step) => Hidden::Answer(step.question.ask_at),
                None => Hidden::Nothing,
            },
            Activity::Practice(practice) if practice.is_at_decision() => {
                practice.node().map_or(Hidden::Nothing, Hidden::UnknownTo)
            }
            Activity::Challenge(attempt) if attempt.is_undecided() => Hidden::FaultTolerance,
            _ => Hidden::Nothing,
        }
    }

    /// Returns `true` while the run waits at a question.
    pub fn is_asking(&self) -> bool {
        match self.hidden() {
            Hidden::Answer(ask_at) => self.now() >= ask_at,
            Hidden::UnknownTo(_) => true,
            _ => false,
        }
    }
}
