//! Lesson steps. A step's run plays up to its question, waits for an answer, and then plays on to where
//! the answer is visible.

use std::rc::Rc;

use quorate_core::i18n::{Lang, either, render, t};
use quorate_core::ids::Micros;
use quorate_core::localized::Words;
use quorate_core::say;
use quorate_course::lecture::Shows;
use quorate_course::lesson::Beat;
use quorate_sim::scenario::Scenario;

use super::position::Learning;
use crate::active_run::presets::Offers;
use crate::intersection::Overlapping;
use crate::playback::Limits;
use crate::{ActiveRun, View};

/// How long before its question a step starts playing.
const LEAD_IN: Micros = Micros(350_000);

/// Opens the run of the current lesson step: paused at its question, or playing shortly before it.
/// Returns `None` at the end of a lesson.
pub(crate) fn open_step(learning: &Learning, paused: bool) -> Option<ActiveRun> {
    let beat = learning.beat()?;
    let mut run = quorate_run::open(&beat.run).expect("lessons are validated when loaded");
    // `run_on` is bounded, which matters for lessons from untrusted files.
    run.run_on(if paused {
        beat.ask_at
    } else {
        beat.ask_at.minus(LEAD_IN)
    });
    let slide = learning.of_lecture();
    let step = slide.and_then(|slide| slide.step);
    if let Some(step) = step.filter(|step| run.moment().step > *step) {
        run.go_to_step(step);
    }
    let mut stage = ActiveRun::new(Rc::new(beat.run.clone()), run, learning.clone());
    stage.playing = !paused;
    if let Some(slide) = slide {
        stage.layout = slide.layout.unwrap_or_default();
        stage.overlap = slide.overlap.then(Overlapping::majority);
    }
    Some(stage)
}

/// Read-only queries about the lesson step that a run belongs to. Lessons are inactive in the Explore view.
#[derive(Clone, Copy)]
pub struct LessonState<'a> {
    stage: &'a ActiveRun,
    view: View,
}

impl<'a> LessonState<'a> {
    pub(crate) fn new(stage: &'a ActiveRun, view: View) -> LessonState<'a> {
        LessonState { stage, view }
    }

    pub(crate) fn stage(self) -> &'a ActiveRun {
        self.stage
    }

    pub(crate) fn view(self) -> View {
        self.view
    }

    fn beat(self) -> Option<&'a Beat> {
        self.stage.learning.beat()
    }

    fn is_answered(self) -> bool {
        self.stage.learning.answer.is_some()
    }

    /// Returns `true` unless the user has changed or replaced the step's run.
    pub fn is_on_lesson(self) -> bool {
        self.beat()
            .is_none_or(|beat| !self.stage.is_touched() && *self.stage.base == beat.run)
    }

    /// Returns the current step if it is on screen with its run unchanged.
    pub(crate) fn active_beat(self) -> Option<&'a Beat> {
        self.beat()
            .filter(|_| self.view != View::Explore && self.is_on_lesson())
    }

    /// Returns `true` if no lesson or lecture is in control of the run.
    pub fn is_own_run(self) -> bool {
        let is_replaced = self.beat().is_some_and(|beat| *self.stage.base != beat.run);
        self.view == View::Explore || (is_replaced && self.stage.learning.lecturing.is_none())
    }

    /// Returns where playback must stop: at the question, and after that where the answer is visible.
    pub(crate) fn stop_at(self) -> Option<Micros> {
        let beat = self.active_beat().filter(|_| !self.stage.learning.seen)?;
        if self.is_answered() {
            Some(beat.until)
        } else {
            beat.asks().then_some(beat.ask_at)
        }
    }

    pub(crate) fn playback_limits(self) -> Limits {
        let stop_at = self.stop_at();
        let awaited = self
            .beat()
            .filter(|_| self.is_answered() && stop_at.is_some());
        Limits {
            stop_at,
            time_to_answer: awaited.map(|beat| beat.until.minus(beat.ask_at)),
        }
    }

    /// Returns the time of the unanswered question. Exports must not show anything after it.
    pub fn asks_at(self) -> Option<Micros> {
        self.stop_at().filter(|_| !self.is_answered())
    }

    /// Returns `true` while the UI must not give away the answer.
    pub fn is_secret(self) -> bool {
        self.stop_at().is_some() && self.beat().is_some_and(Beat::asks)
    }

    /// Returns `true` if the run has reached the question and waits for an answer.
    pub fn is_asking(self) -> bool {
        self.asks_at().is_some_and(|at| self.stage.now() >= at)
    }

    /// Returns the number of options of the unanswered question, or 0 if there is none.
    pub fn option_count(self) -> usize {
        let beat = self.active_beat().filter(|_| !self.is_answered());
        beat.map_or(0, |beat| beat.options.len())
    }

    pub(crate) fn has_question_ahead(self) -> bool {
        let is_pending = self.beat().is_some_and(Beat::asks) && !self.stage.learning.seen;
        is_pending && !self.is_own_run() && self.is_on_lesson()
    }

    /// Returns `true` if nothing has happened in this step yet.
    pub(crate) fn is_at_start(self) -> bool {
        let is_early = self.beat().is_none_or(|it| self.stage.now() <= it.ask_at);
        is_early && !self.is_answered() && self.is_on_lesson()
    }

    /// Returns `true` on the last slide of a presentation, which never runs on into another lesson.
    pub(crate) fn is_last_slide(self) -> bool {
        let learning = &self.stage.learning;
        self.view == View::Present && learning.moment() + 1 >= learning.moments().len()
    }

    /// Returns the step's scenario if `scenario` differs from it only in its actions, else `scenario`.
    pub(crate) fn base_of(self, scenario: &Scenario) -> Rc<Scenario> {
        let original = self.beat().map(|beat| &beat.run).filter(|original| {
            let plan = original.plan.clone();
            **original
                == Scenario {
                    plan,
                    ..scenario.clone()
                }
        });
        Rc::new(original.unwrap_or(scenario).clone())
    }

    fn title(self) -> Option<&'a Words> {
        self.active_beat()?;
        let learning = &self.stage.learning;
        match learning.of_lecture().map(|slide| &slide.beat) {
            Some(Shows::Own(beat)) => Some(&beat.card).filter(|card| !card.is_empty()),
            _ => Some(&learning.lesson.title),
        }
    }

    /// Returns the run's name, taken from its file, lesson, preset or protocol, in that order.
    pub(crate) fn run_name(self, offers: &Offers, lang: Lang) -> String {
        let stage = self.stage;
        let title = stage.file().and_then(|file| file.title.as_ref());
        let title = title.or_else(|| self.title());
        let title = match title.or_else(|| Some(&offers.of(&stage.base)?.name)) {
            Some(title) => either(lang, &title.en, &title.zh).0,
            None => t(lang, stage.shown.spec.name),
        };
        let system = stage.system.map(|name| name.in_lang(lang));
        match system.filter(|name| !title.contains(name)) {
            Some(name) => render(&say!("run.of", system = name, title = title), lang),
            None => title.to_owned(),
        }
    }
}
