//! Chooses the hint beside the status sentence, and the button to highlight. The hint is either a suggestion
//! of what to try next or the prompt of an active tool.

use super::Player;
use crate::View;
use crate::suggestion::{FilledButton, Suggestion};

impl Player {
    /// Returns `true` while the user explores the default sandbox, which is the only run with suggestions.
    pub fn offers_suggestions(&self) -> bool {
        self.view == View::Explore && self.waits_for_user() && self.active_run.is_default_sandbox()
    }

    /// Returns what the user could try next.
    pub fn suggestion(&self) -> Option<Suggestion> {
        // The button for the timeout exists only during the hold.
        let is_due =
            |it: &Suggestion| *it != Suggestion::TimeOut || self.active_run.hold().is_some();
        self.upcoming_suggestion().filter(is_due)
    }

    /// Returns the suggestion, unless a tool's prompt or a toast is shown in its place.
    pub fn shown_suggestion(&self) -> Option<Suggestion> {
        let active = &self.active_run;
        let has_prompt = active.is_waiting_for_click() || active.recipient().is_some();
        // An armed tool keeps its pill beside a toast.
        let has_toast = self.toasts().latest().is_some() && active.pointer().armed().is_none();
        self.suggestion().filter(|_| !has_prompt && !has_toast)
    }

    pub fn filled_button(&self) -> FilledButton {
        match self.shown_suggestion() {
            Some(suggestion) => suggestion.button(),
            None if self.active_run.is_waiting_for_click() => FilledButton::InNextStep,
            None => FilledButton::FirstOfEachClient,
        }
    }

    /// Returns the suggestion, even if it cannot be followed yet. There is none while the user has rewound to
    /// before an action or to an earlier request.
    pub(super) fn upcoming_suggestion(&self) -> Option<Suggestion> {
        let active = &self.active_run;
        let is_offered = self.offers_suggestions()
            && !active.run().has_actions_ahead()
            && !active.can_return_to_present();
        is_offered.then(|| Suggestion::new(active.run(), active.panels()))?
    }
}
