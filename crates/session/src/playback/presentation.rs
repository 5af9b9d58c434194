//! State and key bindings of the projector view.

use crate::{ActiveRun, Intent, PointerMode, PresentIntent, Selection, View};

/// State of the projector view that does not belong to the run.
#[derive(Default)]
pub struct Presentation {
    pub blacked_out: bool,
}

impl Presentation {
    /// Maps a lower-case key to an intent. Presenters' remote controls also send Escape and F5, so
    /// neither ends the presentation.
    pub(crate) fn key_binding(&self, key: &str, shift: bool, active: &ActiveRun) -> Option<Intent> {
        Some(match key {
            "pagedown" | "arrowright" | "pageup" | "arrowleft" if self.blacked_out => {
                Intent::Blackout(false)
            }
            "pagedown" | "arrowright" => Intent::Present(PresentIntent::Forward),
            "pageup" | "arrowleft" => Intent::Present(PresentIntent::Back),
            "backspace" => Intent::Present(PresentIntent::DiscardChanges),
            "b" | "." => Intent::Blackout(!self.blacked_out),
            "escape" if shift => Intent::View(View::Guided),
            "escape" if active.pointer() != PointerMode::Select => return None,
            "escape" if active.selection() != Selection::Nothing && !self.blacked_out => {
                return None;
            }
            "escape" if active.what_if().is_some() => {
                Intent::Present(PresentIntent::DiscardChanges)
            }
            "escape" => Intent::Present(PresentIntent::ShowExitHint),
            "f5" => Intent::Blackout(false),
            _ => return None,
        })
    }
}
