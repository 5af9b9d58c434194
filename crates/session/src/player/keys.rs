//! The player's key bindings. A key is offered to [`Player::page_binding`] first, then to the
//! extension, and last to [`Player::run_binding`].

use super::Player;
use crate::input::keys;
use crate::{Intent, Panel, View};

impl Player {
    /// Maps a lower-case key to an intent that concerns the whole page.
    pub fn page_binding(&self, key: &str, shift: bool) -> Option<Intent> {
        if key == "escape" && !shift && self.open_menu.is_some() {
            Some(Intent::Menu(None))
        } else if self.view == View::Present
            && let Some(intent) = self.presentation.key_binding(key, shift, &self.active_run)
        {
            Some(intent)
        } else {
            self.preferences.key_binding(key)
        }
    }

    /// Maps a lower-case key to an intent that concerns the run.
    pub fn run_binding(&self, key: &str, shift: bool) -> Option<Intent> {
        // What covers the stage can be shared too.
        if self.active_run.constraints().chrome.covers_stage && key != "q" {
            None
        } else if key == "d" {
            // Outside the Explore view, the key also closes the diagram.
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
