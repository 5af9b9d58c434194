//! Handles keys, a clicker (a presenter's remote control) and other commands in "Be a node".

use super::{FeedbackStatus, Phase, Practice, PracticeIntent, Response};
use crate::{Intent, LearnIntent, Tool};

impl Practice {
    /// Maps a lower-case key to an intent: a digit answers, and Enter moves on.
    pub(crate) fn key_binding(&self, key: &str) -> Option<PracticeIntent> {
        match (&self.phase, key) {
            (Phase::Asking(turn), _) => {
                let index = key.parse::<usize>().ok()?.checked_sub(1)?;
                (index < turn.question().choices.len()).then_some(PracticeIntent::Choose(index))
            }
            (Phase::Answered(..), "enter") if self.playing_until().is_some() => {
                Some(PracticeIntent::Skip)
            }
            (Phase::Answered(..), "enter") => Some(PracticeIntent::Next),
            _ => None,
        }
    }

    /// Returns what a clicker's button does. Forward reveals the answer, then plays the consequence
    /// of the harmful choice if there is one, and then moves on. Back returns to the decision.
    pub(crate) fn clicker_binding(&self, intent: LearnIntent) -> Option<PracticeIntent> {
        match intent {
            LearnIntent::Forward => Some(self.forward_intent()),
            LearnIntent::Back | LearnIntent::DiscardChanges => Some(PracticeIntent::DecideAgain),
            _ => None,
        }
    }

    fn forward_intent(&self) -> PracticeIntent {
        match &self.phase {
            Phase::Asking(_) => PracticeIntent::Reveal,
            Phase::Answered(turn, feedback) => match (feedback.response, self.consequence()) {
                (_, Some(_)) if feedback.status == FeedbackStatus::Playing => PracticeIntent::Skip,
                (Response::Revealed | Response::Chose(_), None)
                    if turn.harmful_choice().is_some() && !self.is_at_decision() =>
                {
                    PracticeIntent::Demonstrate
                }
                _ => PracticeIntent::Next,
            },
            Phase::Waiting | Phase::Summary => PracticeIntent::Next,
        }
    }

    /// Returns `true` if `intent` must wait until the question is answered, because it would move
    /// or change the run, or show what the node cannot know.
    pub(crate) fn blocks(&self, intent: &Intent) -> bool {
        self.is_at_decision()
            && matches!(
                intent,
                Intent::Select(_)
                    | Intent::SelectOn(..)
                    | Intent::NextLink { .. }
                    | Intent::NextMessage { .. }
                    | Intent::ApplyAction(_)
                    | Intent::ApplyActions(_)
                    | Intent::ArmTool(_)
                    | Intent::PartitionMode(_)
                    | Intent::PartitionSelection
                    | Intent::Write(_)
                    | Intent::Read(_)
                    | Intent::WriteNextValue
                    | Intent::Undo
                    | Intent::Redo
                    | Intent::TogglePlay
                    | Intent::Play(true)
                    | Intent::StepForward
                    | Intent::StepBack
                    | Intent::GoToStart
                    | Intent::GoToEnd
                    | Intent::GoToTime(_)
                    | Intent::GoToStep(_)
                    | Intent::ShowResponse(..)
                    | Intent::SwitchBranch(_)
                    | Intent::Layout(_)
                    | Intent::Panel(Some(_))
                    | Intent::OpenTool(
                        Tool::Compare | Tool::SpacetimeDiagram | Tool::Branches | Tool::Search
                    )
            )
    }
}
