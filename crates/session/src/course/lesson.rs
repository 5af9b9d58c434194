//! Playback of lesson steps. A step's run plays up to its question, waits for an answer, and then
//! continues until the outcome is visible.
//!
//! A *preset* is a built-in scenario from the library.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render, t, with_fallback};
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedString;
use quorate_core::msg;
use quorate_course::lecture::SlideContent;
use quorate_course::lesson::LessonStep;
use quorate_run::Replay;
use quorate_run::view_model::RunPosition;
use quorate_sim::scenario::Scenario;

use super::position::CoursePosition;
use crate::active_run::presets::Presets;
use crate::intersection::IntersectionOverlay;
use crate::playback::PlaybackLimits;
use crate::practice::Practice;
use crate::{ActiveRun, View};

/// A step starts playing this much simulated time before its question.
const LEAD_IN: Micros = Micros::from_millis(350);

/// Opens the run of the current lesson step: paused at its question, or playing shortly before it.
/// Returns `None` at the end of a lesson.
pub(crate) fn open_step(position: &CoursePosition, paused: bool) -> Option<ActiveRun> {
    let lesson_step = position.step()?;
    let run = quorate_run::open(&lesson_step.scenario).expect("lessons are validated when loaded");
    let slide = position.lecture_slide();
    let lead_in = if paused { Micros::ZERO } else { LEAD_IN };
    let start = RunPosition {
        at: lesson_step.ask_at.saturating_sub(lead_in),
        step: slide
            .and_then(|slide| slide.start_event)
            .unwrap_or(u64::MAX),
    };
    let mut active = ActiveRun::new(Rc::new(lesson_step.scenario.clone()), run, position.clone());
    active.start_replay(Replay::to_position(start), None);
    active.playing = !paused;
    let layout = match slide {
        // A slide defined in a lecture file is not part of any lesson.
        Some(slide) if matches!(slide.content, SlideContent::Custom(_)) => slide.layout,
        _ => slide
            .and_then(|slide| slide.layout)
            .or(position.lesson.layout),
    };
    active.layout = layout.unwrap_or_default();
    if let Some(slide) = slide {
        active.intersection = slide.shows_intersection.then(IntersectionOverlay::majority);
    }
    Some(active)
}

/// Read-only queries about the lesson step that a run belongs to. Lessons are inactive in the Explore view.
#[derive(Clone, Copy)]
pub struct LessonState<'a> {
    active: &'a ActiveRun,
    view: View,
}

impl<'a> LessonState<'a> {
    pub(crate) fn new(active: &'a ActiveRun, view: View) -> LessonState<'a> {
        LessonState { active, view }
    }

    pub(crate) fn active(self) -> &'a ActiveRun {
        self.active
    }

    pub(crate) fn view(self) -> View {
        self.view
    }

    fn step(self) -> Option<&'a LessonStep> {
        self.active.position.step()
    }

    fn is_answered(self) -> bool {
        self.active.position.answer.is_some()
    }

    /// Returns `true` unless the user has changed or replaced the step's run.
    pub fn is_run_unchanged(self) -> bool {
        self.step().is_none_or(|step| {
            !self.active.is_modified() && *self.active.initial_scenario == step.scenario
        })
    }

    /// Returns the current step if it is on screen with its run unchanged.
    pub(crate) fn active_step(self) -> Option<&'a LessonStep> {
        let is_shown = self.view != View::Explore && self.active.mode.practice().is_none();
        self.step().filter(|_| is_shown && self.is_run_unchanged())
    }

    /// Returns `true` if the run does not belong to a lesson step or a lecture slide.
    pub fn is_free_run(self) -> bool {
        let is_replaced = self
            .step()
            .is_some_and(|step| *self.active.initial_scenario != step.scenario);
        self.view == View::Explore
            || self.active.mode.practice().is_some()
            || (is_replaced && self.active.position.lecture_position.is_none())
    }

    /// Returns the time at which playback must pause: the time of the question or, once that is
    /// answered, the time at which the outcome is visible.
    pub(crate) fn stop_at(self) -> Option<Micros> {
        let step = self
            .active_step()
            .filter(|_| !self.active.position.answer_shown)?;
        if self.is_answered() {
            Some(step.until)
        } else {
            step.has_question().then_some(step.ask_at)
        }
    }

    pub(crate) fn playback_limits(self) -> PlaybackLimits {
        let stop_at = self.stop_at();
        let awaited_step = self
            .step()
            .filter(|_| self.is_answered() && stop_at.is_some());
        PlaybackLimits {
            stop_at,
            time_to_answer: awaited_step.map(|step| step.until.saturating_sub(step.ask_at)),
        }
    }

    /// Returns the time of the unanswered question. Exports must not show anything after it.
    pub fn question_time(self) -> Option<Micros> {
        self.stop_at().filter(|_| !self.is_answered())
    }

    /// Returns `true` while the UI must not give away the answer.
    pub fn is_answer_hidden(self) -> bool {
        self.stop_at().is_some() && self.step().is_some_and(LessonStep::has_question)
    }

    /// Returns `true` if the run has reached the question and waits for an answer.
    pub fn is_asking(self) -> bool {
        self.question_time()
            .is_some_and(|at| self.active.now() >= at)
    }

    /// Returns the number of options of the unanswered question, or 0 if there is none.
    pub fn option_count(self) -> usize {
        let step = self.active_step().filter(|_| !self.is_answered());
        step.map_or(0, |step| step.options.len())
    }

    pub(crate) fn has_question_ahead(self) -> bool {
        let is_pending =
            self.step().is_some_and(LessonStep::has_question) && !self.active.position.answer_shown;
        is_pending && !self.is_free_run() && self.is_run_unchanged()
    }

    /// Returns `true` if nothing has happened in this step yet.
    pub(crate) fn is_at_start(self) -> bool {
        let is_early = self
            .step()
            .is_none_or(|step| self.active.now() <= step.ask_at);
        is_early && !self.is_answered() && self.is_run_unchanged()
    }

    /// Returns `true` on the last slide of a presentation. A presentation does not continue into
    /// the next lesson.
    pub(crate) fn is_last_slide(self) -> bool {
        let position = &self.active.position;
        self.view == View::Present && position.slide_index() + 1 >= position.slides().len()
    }

    /// Returns the scenario that a reset should restore. This is the current step's scenario if
    /// `scenario` differs from it only in its schedule, and otherwise `scenario` itself.
    pub(crate) fn base_of(self, scenario: &Scenario) -> Rc<Scenario> {
        let original = self.step().map(|step| &step.scenario).filter(|original| {
            let schedule = original.schedule.clone();
            **original
                == Scenario {
                    schedule,
                    ..scenario.clone()
                }
        });
        Rc::new(original.unwrap_or(scenario).clone())
    }

    fn title(self) -> Option<&'a LocalizedString> {
        self.active_step()?;
        let position = &self.active.position;
        match position.lecture_slide().map(|slide| &slide.content) {
            Some(SlideContent::Custom(step)) => Some(&step.card).filter(|card| !card.is_empty()),
            _ => Some(&position.lesson.title),
        }
    }

    /// Returns the run's name, taken from its round, file, lesson, preset or protocol, in that order.
    pub(crate) fn run_name(self, presets: &Presets, lang: Lang) -> String {
        let active = self.active;
        if let Some(round) = active.mode.practice().and_then(Practice::round) {
            return render(&msg!("play.round_title", topic = round.topic.name()), lang);
        }
        let title = active.file().and_then(|file| file.title.as_ref());
        let title = title.or_else(|| self.title());
        match title.or_else(|| Some(&presets.find_by_scenario(&active.initial_scenario)?.name)) {
            Some(title) => with_fallback(lang, &title.en, &title.zh).0.to_owned(),
            None => t(lang, active.panels.protocol.name).to_owned(),
        }
    }
}
