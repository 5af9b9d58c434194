//! Presenting and editing lectures.

pub mod addition;
mod announcement;
mod capture;
mod clicker;
mod commands;
mod conflict;
mod repair;
mod slide_edit;
mod stops;
pub mod store;

use quorate_session::{Intent, PointerMode};

use super::{Lecture, MAX_SLIDES, Slide};
use crate::activity::Scene;
use crate::extension::ClassroomIntent;
use crate::lesson::state::position::Cover;
pub use announcement::announce_press;
pub use clicker::Press;
pub(crate) use commands::idle_scenario;

/// The query of the speaker window's URL.
pub(crate) const SPEAKER_QUERY: &str = "speaker";

/// A command for presenting slides.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SlideIntent {
    /// Presents the built-in lecture with this id, optionally shortened to this many minutes.
    StartLecture(&'static str, Option<u32>),
    /// Goes to the lecture slide or lesson step with this index.
    GoToSlide(usize),
    /// Opens or closes the list of slides.
    SlideList(bool),
    /// Appends a digit to the slide number being typed.
    Digit(usize),
    OpenSpeakerWindow,
    /// A key that was pressed in the speaker window, and whether Shift was held.
    SpeakerKey(String, bool),
}

/// The state of the presenter's controls. It is reset with each slide.
#[derive(Default)]
pub struct SlideControls {
    /// The slide number typed so far, counted from 1.
    pub typed_slide: Option<usize>,
}

impl SlideControls {
    pub(crate) fn type_digit(&mut self, digit: usize) {
        let number = self.typed_slide.unwrap_or_default() * 10 + digit;
        self.typed_slide = Some(number).filter(|number| (1..=MAX_SLIDES).contains(number));
    }

    /// Discards the slide number being typed, unless `intent` may continue it.
    pub(crate) fn interrupt_typing(&mut self, intent: &Intent) {
        let may_continue = matches!(
            ClassroomIntent::of(intent),
            Some(ClassroomIntent::Slide(
                SlideIntent::Digit(_) | SlideIntent::SpeakerKey(..)
            ))
        );
        if !may_continue && !intent.is_incidental() {
            self.typed_slide = None;
        }
    }

    /// Maps a lower-case key to an intent during a presentation.
    pub(crate) fn key_binding(&self, key: &str, scene: Scene<'_>) -> Option<SlideIntent> {
        Some(match key {
            "n" => SlideIntent::OpenSpeakerWindow,
            _ if !scene.activity.is_lesson() => return None,
            "home" => SlideIntent::GoToSlide(0),
            "g" => SlideIntent::SlideList(true),
            "enter" => SlideIntent::GoToSlide(self.typed_slide?.checked_sub(1)?),
            // A digit selects a node for a tool or for one of two quorums. Otherwise it is part of a slide number.
            _ if scene.active.pointer() != PointerMode::Select || scene.intersection.is_some() => {
                return None;
            }
            _ => SlideIntent::Digit(key.parse().ok()?),
        })
    }
}

impl<'a> Scene<'a> {
    /// Returns the slide on screen if it has only text.
    pub fn text_slide(self) -> Option<&'a Slide> {
        let slide = self.shown_position()?.lecture_slide()?;
        let is_covered = self.cover().is_some() || self.intersection.is_some();
        (slide.content.lines().is_some() && !is_covered).then_some(slide)
    }

    /// Returns the unnumbered slide on screen, if any.
    pub fn cover(self) -> Option<Cover> {
        self.position?.lecture_position.as_ref()?.cover
    }

    /// Returns the lecture whose title slide is shown.
    pub fn opening_lecture(self) -> Option<&'a Lecture> {
        let lecture = self.position?.lecture();
        lecture.filter(|_| self.cover() == Some(Cover::Opening))
    }

    /// Returns the lecture whose closing slide is shown.
    pub fn closing_lecture(self) -> Option<&'a Lecture> {
        let lecture = self.position?.lecture();
        lecture.filter(|_| self.cover() == Some(Cover::Closing))
    }
}
