//! State and key bindings of the projector view.

use crate::{ActiveRun, Intent, LearnIntent, PointerMode, View};

/// Slide numbers have at most two digits. A third digit clears the number.
const MAX_TYPED_SLIDE: usize = 99;

/// State of the projector view that does not belong to the run.
#[derive(Default)]
pub struct Presentation {
    pub blacked_out: bool,
    /// The lecture is over, and its summary is shown.
    pub shows_closing_slide: bool,
    /// The slide number typed so far, counted from 1.
    pub typed_slide: Option<usize>,
}

impl Presentation {
    pub(crate) fn type_digit(&mut self, digit: usize) {
        let number = self.typed_slide.unwrap_or_default() * 10 + digit;
        self.typed_slide = Some(number).filter(|number| (1..=MAX_TYPED_SLIDE).contains(number));
    }

    pub(crate) fn start_slide(&mut self) {
        self.typed_slide = None;
        self.shows_closing_slide = false;
    }

    /// Maps a lower-case key to an intent. Presenters' remote controls also send Escape and F5, so
    /// neither ends the presentation.
    pub(crate) fn key_binding(&self, key: &str, shift: bool, active: &ActiveRun) -> Option<Intent> {
        let has_slides = active.activity.is_lesson();
        let has_tool = active.pointer != PointerMode::Select;
        Some(match key {
            "pagedown" | "arrowright" | "pageup" | "arrowleft" if self.blacked_out => {
                Intent::Blackout(false)
            }
            "pagedown" | "arrowright" => Intent::Learn(LearnIntent::Forward),
            "pageup" | "arrowleft" => Intent::Learn(LearnIntent::Back),
            "home" if !has_slides => Intent::GoToStart,
            "home" => Intent::Learn(LearnIntent::GoToSlide(0)),
            "backspace" => Intent::Learn(LearnIntent::DiscardChanges),
            "g" if !has_slides => return None,
            "g" => Intent::Learn(LearnIntent::SlideList(true)),
            "n" => Intent::Learn(LearnIntent::OpenSpeakerWindow),
            "enter" => Intent::Learn(LearnIntent::GoToSlide(self.typed_slide?.checked_sub(1)?)),
            "b" | "." => Intent::Blackout(!self.blacked_out),
            "escape" if shift => Intent::View(View::Learn),
            "escape" if has_tool => return None,
            "escape" if active.what_if.is_some() => Intent::Learn(LearnIntent::DiscardChanges),
            "escape" => Intent::Learn(LearnIntent::ShowExitHint),
            "f5" => Intent::Blackout(false),
            // A digit selects a node while a tool is active or there are no slides. Otherwise it is
            // part of a slide number.
            _ if has_tool || !has_slides => return None,
            _ => Intent::Learn(LearnIntent::Digit(key.parse().ok()?)),
        })
    }
}
