//! Decides which feature's binding applies to a key press.

use super::Session;
use crate::input::keys;
use crate::share::embed;
use crate::{BrowserEffect, Intent, LearnIntent, Panel, View, intro};

impl Session {
    /// Handles a key press.
    pub fn on_key(&mut self, key: &str, shift: bool) -> Vec<BrowserEffect> {
        let intent = self.intent_for_key(key, shift);
        // During a presentation, re-enter full screen on a key press, because browsers allow that
        // only after user input. Skip Escape, which always leaves full screen, and the key that
        // opens the speaker window, because browsers permit only one such request per press.
        let opens_window = intent == Some(Intent::Learn(LearnIntent::OpenSpeakerWindow));
        let may_fill_screen = self.view == View::Present && !opens_window && key != "Escape";
        let mut effects = match intent {
            Some(intent) => self.update(intent),
            None => vec![BrowserEffect::ForwardKey(key.to_owned())],
        };
        if may_fill_screen && self.view == View::Present {
            effects.push(BrowserEffect::FullScreen(true));
        }
        effects
    }

    /// Returns the intent that a key press stands for in the current state.
    pub fn intent_for_key(&self, key: &str, shift: bool) -> Option<Intent> {
        if key == "Escape" && self.active_run.is_replaying() {
            return Some(Intent::CancelReplay);
        }
        let intent = self.key_binding(&key.to_ascii_lowercase(), shift);
        match self.embedded {
            Some(config) => embed::filter_key(config, key, intent, self.narration()),
            None => intent,
        }
    }

    fn key_binding(&self, key: &str, shift: bool) -> Option<Intent> {
        if self.view == View::Present
            && let Some(intent) = self.presentation.key_binding(key, shift, &self.active_run)
        {
            return Some(intent);
        }
        if key == "escape" && self.is_menu_open {
            Some(Intent::Menu(false))
        } else if let Some(intent) = self.preferences.key_binding(key) {
            Some(intent)
        } else if let Some(overlay) = &self.active_run.intersection {
            overlay.key_binding(key).map(Intent::Intersection)
        } else if self.active_run.activity.is_intro() {
            intro::key_binding(key)
        } else if let Some(intent) = self
            .practice()
            .and_then(|practice| practice.key_binding(key))
        {
            Some(Intent::Practice(intent))
        } else if key == "d" {
            // Only the Explore view has tabs. Elsewhere, the key also closes the diagram.
            let closes = self.view != View::Explore && self.panel() == Some(Panel::Sequence);
            Some(Intent::Panel((!closes).then_some(Panel::Sequence)))
        } else if key == "u" {
            Some(Intent::Panel(match self.panel() {
                Some(Panel::Inspect) => (self.view == View::Explore).then_some(Panel::Sequence),
                _ => Some(Panel::Inspect),
            }))
        } else if key == "escape" {
            keys::escape_binding(&self.active_run)
        } else {
            keys::default_binding(
                key,
                shift,
                &self.active_run,
                self.view,
                self.speed_control(),
            )
        }
    }
}
