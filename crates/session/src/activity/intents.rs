//! Which intents apply in each activity.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::Activity;
use crate::{ActiveRun, Intent, ToastKind, Tool};

/// What an intent means in the current activity.
pub(crate) enum Interpretation {
    /// Apply this intent, which may differ from the user's.
    Apply(Intent),
    /// Do nothing, and explain why in a toast.
    Refuse(ToastKind, LocalizedMsg),
    Ignore,
}

impl ActiveRun {
    pub(crate) fn interpret(&mut self, intent: Intent) -> Interpretation {
        let is_asking = self.is_asking();
        match &mut self.activity {
            Activity::Intro(intro) if self.intersection.is_none() => {
                intro.interpret(intent, &self.panels.cluster, &mut self.playing)
            }
            Activity::Lesson if is_asking && advances_run(&intent) => {
                Interpretation::Refuse(ToastKind::Error, msg!("learn.guess_first"))
            }
            Activity::Practice(_) if is_asking && leaves_decision(&intent) => {
                Interpretation::Refuse(ToastKind::Info, msg!("play.decide_first"))
            }
            Activity::Practice(practice) => {
                let click = practice.clicker_binding(&intent);
                Interpretation::Apply(click.map_or(intent, Intent::Practice))
            }
            Activity::Figure(figure) => {
                match (figure.clicker_binding(&intent), figure.obstacle()) {
                    (Some(click), _) => Interpretation::Apply(Intent::Figure(click)),
                    (None, Some(reason)) if starts_figure(&intent) => {
                        Interpretation::Refuse(ToastKind::Info, reason)
                    }
                    (None, _) => Interpretation::Apply(intent),
                }
            }
            _ => Interpretation::Apply(intent),
        }
    }
}

fn advances_run(intent: &Intent) -> bool {
    matches!(
        intent,
        Intent::TogglePlay | Intent::Play(true) | Intent::StepForward | Intent::GoToEnd
    )
}

/// Returns `true` if `intent` would use a figure's run.
fn starts_figure(intent: &Intent) -> bool {
    leaves_decision(intent) && !matches!(intent, Intent::Undo | Intent::Redo | Intent::Panel(_))
}

/// Returns `true` if `intent` would move or change the run, or show what the deciding node cannot
/// know.
fn leaves_decision(intent: &Intent) -> bool {
    advances_run(intent)
        || matches!(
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
                | Intent::StepBack
                | Intent::GoToStart
                | Intent::GoToTime(_)
                | Intent::GoToStep(_)
                | Intent::ShowResponse(..)
                | Intent::SwitchBranch(_)
                | Intent::Layout(_)
                | Intent::Panel(Some(_))
                | Intent::OpenTool(Tool::Compare | Tool::Branches | Tool::Search)
        )
}
