//! An interactive tutorial on quorum intersection, shown as an overlay.
//!
//! The user picks two quorums and sees which nodes they share: first any three of five nodes, then
//! any two, then in a system of their own design, or in that of the active run.

mod commands;
mod custom_rule;
pub mod example_run;
mod labels;
mod picker;
mod picture;

use std::rc::Rc;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_sim::scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::design::{Design, Field, Preset};
pub use labels::CardText;
pub use picker::{QuorumPicker, TutorialStep};

/// The number of choices that can be undone.
const MAX_HISTORY: usize = 100;

/// A user command for the overlay.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum IntersectionIntent {
    /// Opens the tutorial at its first step: any three of five nodes.
    OpenTutorial,
    /// Opens the overlay with the active run's quorum rule of this index.
    OpenForRun(usize),
    /// Opens the overlay with the quorum system that the user designed last.
    OpenDesign,
    Close,
    /// Makes the next choice on the user's behalf.
    Forward,
    /// Undoes the last change.
    Back,
    GoTo(TutorialStep),
    /// Adds a node to the quorum being picked, or removes it.
    ToggleNode(NodeId),
    /// Uses this set as the second quorum.
    TrySecond(NodeSet),
    /// Opens the run that demonstrates the outcome.
    OpenRun,
    /// Opens the textbook register with the quorums of the design.
    RunDesign,
    /// Animates through all second quorums not tried yet.
    TryRemaining,
    /// Clears both quorums.
    Reset,
    /// Pulls the two quorums apart on screen (`true`), or puts them back.
    Separate(bool),
    SetNodeCount(u8),
    SetFirstSize(u8),
    SetSecondSize(u8),
    SetPreset(Preset),
    /// Replaces the text in a field of the design.
    Edit(Field, String),
}

impl IntersectionIntent {
    fn edits_rule(&self) -> bool {
        matches!(
            self,
            IntersectionIntent::SetNodeCount(_)
                | IntersectionIntent::SetFirstSize(_)
                | IntersectionIntent::SetSecondSize(_)
                | IntersectionIntent::SetPreset(_)
                | IntersectionIntent::Edit(..)
        )
    }
}

/// What another window needs to draw a picture of the tutorial.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Picks {
    /// The index of the tutorial's step.
    step: u8,
    quorums: [NodeSet; 2],
    is_revealed: bool,
}

impl Picks {
    /// Returns a picker with the same picture, or `None` if the rule is the user's own.
    pub(crate) fn restore(self) -> Option<QuorumPicker> {
        let step = *TutorialStep::ALL.get(usize::from(self.step))?;
        let mut picker = (step != TutorialStep::CustomRule).then(|| QuorumPicker::new(step))?;
        let [first, second] = self.quorums;
        picker.first = first;
        for node in second.iter() {
            picker.toggle_node(node);
        }
        if self.is_revealed {
            picker.settle();
        }
        Some(picker)
    }
}

/// The quorum intersection overlay, with its undo history.
#[derive(Clone, PartialEq, Debug)]
pub struct IntersectionOverlay {
    picker: QuorumPicker,
    /// Earlier states, for undo.
    history: Vec<QuorumPicker>,
}

impl IntersectionOverlay {
    fn new(picker: QuorumPicker) -> IntersectionOverlay {
        let history = Vec::new();
        IntersectionOverlay { picker, history }
    }

    /// Starts with any three of five nodes.
    pub(crate) fn majority() -> IntersectionOverlay {
        IntersectionOverlay::new(QuorumPicker::new(TutorialStep::ThreeOfFive))
    }

    pub(crate) fn for_design(design: Design) -> IntersectionOverlay {
        IntersectionOverlay::new(QuorumPicker::with_design(design))
    }

    /// Starts with the protocol's quorum rule of this index.
    pub(crate) fn for_run(
        protocol: &ProtocolInfo,
        rule: usize,
    ) -> Result<IntersectionOverlay, LocalizedMsg> {
        let picker = QuorumPicker::from_protocol(protocol, rule)
            .ok_or_else(|| msg!("intersection.no_quorums"))?;
        Ok(IntersectionOverlay::new(picker))
    }

    pub fn picker(&self) -> &QuorumPicker {
        &self.picker
    }

    /// Returns the scenario in which only the chosen nodes are reachable.
    pub(crate) fn example_scenario(&self) -> Option<Rc<Scenario>> {
        Some(self.picker.example_run.as_ref()?.scenario.clone())
    }

    /// Handles the intents that affect only the overlay.
    pub(crate) fn update(&mut self, intent: IntersectionIntent) {
        match intent {
            IntersectionIntent::Forward => {
                self.record(QuorumPicker::forward);
            }
            IntersectionIntent::Back => {
                self.undo();
            }
            _ => self.record(|picker| picker.apply(intent)),
        }
    }

    pub(crate) fn show_design(&mut self, design: Design) {
        self.record(|picker| *picker = QuorumPicker::with_design(design));
    }

    /// Handles the forward button of a presenter's remote control, which picks a whole quorum at once.
    /// Returns `false` at the end of the tutorial.
    pub(crate) fn click_forward(&mut self) -> bool {
        self.picker.settle();
        self.record(QuorumPicker::click_forward)
    }

    /// Returns the picker as it will be when its animation has ended.
    pub(crate) fn settled(&self) -> QuorumPicker {
        let mut picker = self.picker.clone();
        picker.settle();
        picker
    }

    pub(crate) fn picks(&self) -> Picks {
        Picks {
            step: self.picker.step as u8,
            quorums: [self.picker.first, self.picker.second],
            is_revealed: self.picker.is_revealed(),
        }
    }

    /// Returns `true` while an animation has yet to show its result.
    pub(crate) fn is_playing(&self) -> bool {
        self.picker.is_auto_trying() || self.picker.is_complete() && !self.picker.is_revealed()
    }

    /// Applies a change so that it can be undone.
    fn record<T>(&mut self, change: impl FnOnce(&mut QuorumPicker) -> T) -> T {
        let before = self.picker.clone();
        let result = change(&mut self.picker);
        if before != self.picker {
            self.history.push(before);
        }
        if self.history.len() > MAX_HISTORY {
            self.history.remove(0);
        }
        result
    }

    /// Undoes the last change. Returns `false` if there is none.
    pub(crate) fn undo(&mut self) -> bool {
        let Some(before) = self.history.pop() else {
            return false;
        };
        self.picker = before;
        true
    }

    /// Advances the animation. Returns `true` if the text changes.
    pub(crate) fn tick(&mut self, frame_ms: f64) -> bool {
        self.picker.tick(frame_ms)
    }

    pub fn is_moving(&self) -> bool {
        self.picker.is_moving()
    }

    /// Maps a lower-case key to an intent.
    pub(crate) fn key_binding(&self, key: &str) -> Option<IntersectionIntent> {
        let picker = &self.picker;
        let node = match key {
            "escape" => return Some(IntersectionIntent::Close),
            " " if picker.is_complete() => {
                return Some(IntersectionIntent::Separate(!picker.is_separated()));
            }
            "arrowright" | "pagedown" => return Some(IntersectionIntent::Forward),
            "arrowleft" | "pageup" => return Some(IntersectionIntent::Back),
            _ => key.parse::<u8>().ok()?.checked_sub(1)?,
        };
        (node < picker.rule.nodes).then_some(IntersectionIntent::ToggleNode(NodeId(node)))
    }
}
