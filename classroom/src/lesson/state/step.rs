//! Playback of lesson steps. A step's run plays up to its question, waits for an answer, and then
//! continues until the outcome is visible.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedString;
use quorate_run::{Replay, RunPosition};
use quorate_session::Document;

use super::position::{Answer, CoursePosition};
use crate::activity::{Activity, RunState, Scene};
use crate::extension::Controller;
use crate::lecture::{Slide, SlideContent};
use crate::lesson::LessonStep;
use crate::overlap::state::IntersectionOverlay;

/// A step starts playing this much simulated time before its question.
const LEAD_IN: Micros = Micros::from_millis(350);

impl Controller<'_> {
    /// Opens the run of a lesson step: paused at its first stop, or playing shortly before its question.
    /// Returns `false` at the end of a lesson.
    pub(crate) fn open_step(&mut self, position: &CoursePosition, paused: bool) -> bool {
        let Some(lesson_step) = position.step() else {
            return false;
        };
        let slide = position.lecture_slide();
        let lead_in = if paused { Micros::ZERO } else { LEAD_IN };
        let first_caption = slide.and_then(Slide::lead_in_start);
        let start = RunPosition {
            at: first_caption.unwrap_or(lesson_step.question.ask_at.saturating_sub(lead_in)),
            step: slide
                .and_then(|slide| slide.start_event)
                .unwrap_or(u64::MAX),
        };
        let layout = match slide {
            // A slide defined in a lecture file is not part of any lesson.
            Some(slide) if matches!(slide.content, SlideContent::Custom(_)) => slide.layout,
            _ => slide
                .and_then(|slide| slide.layout)
                .or(position.lesson.layout),
        };
        let mut state = RunState::new(Some(position.clone()), Activity::Sandbox);
        let shows_intersection = slide.is_some_and(|slide| slide.shows_intersection);
        state.intersection = shows_intersection.then(IntersectionOverlay::majority);
        state.is_step_run = true;
        self.load(Document::new(lesson_step.scenario.clone()), state);
        self.player
            .active_run
            .set_layout(layout.unwrap_or_default());
        self.player.active_run.set_playing(!paused);
        self.player.start_replay(Replay::to_position(start));
        self.arrive_at_stop();
        true
    }
}

impl<'a> Scene<'a> {
    /// Returns the step or slide that the run is shown for.
    pub fn step(self) -> Option<&'a LessonStep> {
        self.position?.step()
    }

    pub fn lecture_slide(self) -> Option<&'a Slide> {
        self.position?.lecture_slide()
    }

    /// Returns the user's response to the step's question.
    pub fn answer(self) -> Option<Answer> {
        self.position?.answer
    }

    /// Returns `true` if the run has reached the time at which the step's answer is visible.
    pub fn is_answer_shown(self) -> bool {
        self.position.is_some_and(|position| position.answer_shown)
    }

    /// Returns the position in the lecture or lesson that is being followed, even if its run was changed.
    pub fn followed_position(self) -> Option<&'a CoursePosition> {
        self.position.filter(|_| self.activity.is_lesson())
    }

    /// Returns `true` unless the user has changed or replaced the run of the current step.
    pub fn is_step_unchanged(self) -> bool {
        self.step().is_none() || (self.is_step_run && !self.active.is_modified())
    }

    /// Returns the position in the course if it is on screen, with its run unchanged.
    pub fn shown_position(self) -> Option<&'a CoursePosition> {
        self.followed_position()
            .filter(|_| self.is_step_unchanged())
    }

    pub(crate) fn shown_step(self) -> Option<&'a LessonStep> {
        self.shown_position()?.step()
    }

    /// Returns the step on screen, unless its answer has been shown.
    pub(crate) fn unresolved_step(self) -> Option<&'a LessonStep> {
        self.shown_step().filter(|_| !self.is_answer_shown())
    }

    /// Returns the number of options of the step's unanswered question, or 0 if there is none.
    pub fn option_count(self) -> usize {
        let step = self.shown_step().filter(|_| self.answer().is_none());
        step.map_or(0, |step| step.question.options.len())
    }

    /// Returns the step whose question the audience should see. A slide's captions may come before
    /// the question, or continue the story after its answer.
    pub fn presented_question(self) -> Option<&'a LessonStep> {
        let step = self.shown_step()?;
        let slide = self.lecture_slide();
        let has_captions = slide.is_some_and(|slide| !slide.captions.is_empty());
        let is_due = (step.question.ask_at..=step.question.until).contains(&self.active.now());
        (step.has_question() && (is_due || !has_captions)).then_some(step)
    }

    pub(crate) fn step_title(self) -> Option<&'a LocalizedString> {
        self.shown_step()?;
        let position = self.position?;
        match position.lecture_slide().map(|slide| &slide.content) {
            Some(SlideContent::Custom(step)) => Some(&step.card).filter(|card| !card.is_empty()),
            _ => Some(&position.lesson.title),
        }
    }
}
