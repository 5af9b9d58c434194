//! Captions, and the stops that a clicker moves between.
//!
//! Captions come from the scenario file or the lecture. Without those, they are generated from the run.

use std::cell::Cell;
use std::rc::Rc;

use quorate_core::i18n::{Lang, headline};
use quorate_core::ids::Micros;
use quorate_core::localized::Words;
use quorate_run::view_model::BranchId;
use quorate_run::view_model::blocktree::SETTLES;
use quorate_sim::scenario::file::Caption;

use crate::active_run::presets::Offers;
use crate::course::lesson::LessonState;
use crate::{LearnIntent, View};

/// How long narration continues after the last action.
const TAIL: Micros = Micros::from_millis(2_000);

/// Generated captions, which are expensive because they replay the scenario.
#[derive(Default)]
pub(crate) struct StopCache(Cell<Option<CachedStops>>);

struct CachedStops {
    /// The branch and the length of its plan.
    key: (BranchId, usize),
    captions: Rc<[Caption]>,
}

impl StopCache {
    fn get_or_insert_with(
        &self,
        key: (BranchId, usize),
        generate: impl FnOnce() -> Rc<[Caption]>,
    ) -> Rc<[Caption]> {
        let cached = self.0.take().filter(|cached| cached.key == key);
        let captions = cached.map_or_else(generate, |cached| cached.captions);
        self.0.set(Some(CachedStops {
            key,
            captions: captions.clone(),
        }));
        captions
    }
}

/// Where a clicker press leads within a run.
pub(crate) enum Stop {
    Caption(Micros),
    /// Back to the run from which the detour started.
    LeaveDetour,
    /// There are no more captions.
    End,
    /// No caption applies, so the run moves by one event.
    Event,
}

/// Read-only queries about the captions of a run.
#[derive(Clone, Copy)]
pub struct Narration<'a> {
    lesson: LessonState<'a>,
    offers: &'a Offers,
}

impl<'a> Narration<'a> {
    pub(crate) fn new(lesson: LessonState<'a>, offers: &'a Offers) -> Narration<'a> {
        Narration { lesson, offers }
    }

    /// Returns all captions in order. Each applies from its time until the next.
    pub fn captions(self) -> Rc<[Caption]> {
        let stage = self.lesson.stage();
        if let Some(file) = stage.file().filter(|_| !stage.is_touched())
            && let Some(last) = file.captions.last()
        {
            // Repeat the last caption at the end of the run, so that a clicker can get there.
            let end = self.generated().last().map(|end| end.at);
            let end = end.filter(|end| *end > last.at);
            let end = end.map(|at| Caption { at, ..last.clone() });
            return file.captions.iter().cloned().chain(end).collect();
        }
        if self.lesson.is_own_run() || !self.lesson.is_on_lesson() {
            return self.generated();
        }
        let slide = stage.learning.of_lecture();
        slide.map_or([].into(), |slide| slide.captions.clone().into())
    }

    /// Returns the captions for an exported animation. They are blank while a question is unanswered.
    pub fn film_captions(self) -> Rc<[Caption]> {
        let captions = self.captions();
        if !captions.is_empty() {
            return captions;
        }
        let generated = self.generated();
        if self.lesson.asks_at().is_none() {
            return generated;
        }
        let blank = |stop: &Caption| Caption {
            at: stop.at,
            en: String::new(),
            zh: String::new(),
        };
        generated.iter().map(blank).collect()
    }

    /// Returns the current caption. Generated captions appear only in the projector view, and never
    /// before a question has been answered.
    pub fn caption(self) -> Option<Caption> {
        let stage = self.lesson.stage();
        let mut now = stage.now();
        if stage.file().is_none_or(|file| file.captions.is_empty()) {
            let would_spoil = self.lesson.is_secret() && stage.learning.answer.is_none();
            if would_spoil || self.lesson.view() != View::Present {
                return None;
            }
            // Generated stops lie slightly after their event, when animations have settled.
            now = now.plus(SETTLES);
        }
        let captions = self.captions();
        captions.iter().rfind(|caption| caption.at <= now).cloned()
    }

    /// Returns `true` if a caption or a question lies ahead.
    pub fn has_more(self) -> bool {
        let now = self.lesson.stage().now();
        self.lesson.has_question_ahead() || self.captions().last().is_some_and(|last| last.at > now)
    }

    /// Returns `true` if a clicker can go back within the run.
    pub fn has_less(self) -> bool {
        let now = self.lesson.stage().now();
        let has_progressed = !self.lesson.is_own_run() && !self.lesson.is_at_start();
        has_progressed || self.captions().first().is_some_and(|first| first.at < now)
    }

    pub(crate) fn has_captions_left(self) -> bool {
        let now = self.lesson.stage().now();
        self.captions().iter().any(|caption| caption.at > now)
    }

    /// Returns what the clicker's forward button does in a lesson step.
    pub(crate) fn forward_intent(self) -> LearnIntent {
        let (lesson, stage) = (self.lesson, self.lesson.stage());
        let Some(beat) = stage.learning.beat().filter(|_| lesson.is_on_lesson()) else {
            return LearnIntent::Next;
        };
        let is_unanswered = stage.learning.answer.is_none();
        if !(beat.asks() && is_unanswered) && self.has_captions_left() {
            LearnIntent::Caption
        } else if stage.learning.seen || (!beat.asks() && stage.now() >= beat.until) {
            LearnIntent::Next
        } else if is_unanswered && (lesson.is_asking() || !beat.asks()) {
            LearnIntent::Tell
        } else {
            LearnIntent::Skip
        }
    }

    pub(crate) fn next_stop(self) -> Stop {
        let stage = self.lesson.stage();
        // The action that started a detour needs no stop of its own.
        let after = match stage.mode.detour() {
            Some(_) => stage.now().plus(SETTLES),
            None => stage.now(),
        };
        let captions = self.captions();
        match captions.iter().find(|caption| caption.at > after) {
            Some(caption) => Stop::Caption(caption.at),
            None if captions.is_empty() => Stop::Event,
            None => Stop::End,
        }
    }

    pub(crate) fn previous_stop(self) -> Stop {
        let stage = self.lesson.stage();
        let captions = self.captions();
        let mut times = captions.iter().map(|caption| caption.at);
        let target = times.rfind(|at| *at < stage.now());
        if let Some(detour) = stage.mode.detour()
            && target.is_none_or(|at| at <= detour.from.plus(SETTLES))
        {
            return Stop::LeaveDetour;
        }
        target.map_or(Stop::Event, Stop::Caption)
    }

    fn generated(self) -> Rc<[Caption]> {
        let stage = self.lesson.stage();
        let key = (stage.run().lane(), stage.run().plan().len());
        stage.stops.get_or_insert_with(key, || self.generate())
    }

    fn generate(self) -> Rc<[Caption]> {
        let stage = self.lesson.stage();
        let scenario = stage.run().scenario();
        let expect = stage.file().and_then(|file| file.expect.as_ref());
        let until = expect.map(|expect| expect.until);
        let until = until.or_else(|| self.offers.of(&stage.base)?.until);
        let last_action = scenario.plan.last().map_or(Micros::ZERO, |last| last.at);
        let until = if stage.is_touched() {
            until.unwrap_or_default().max(last_action.plus(TAIL))
        } else {
            until.unwrap_or(last_action.plus(TAIL))
        };
        let stops = quorate_run::story(&scenario, until, stage.is_touched());
        let mut captions: Vec<Caption> = stops.iter().map(caption_for).collect();
        if let (Some(last), Some(summary)) = (captions.last_mut(), self.summary()) {
            (last.en, last.zh) = (summary.en.clone(), summary.zh.clone());
        }
        captions.into()
    }

    /// The scenario's description, which serves as the last caption unless the user changed the run.
    fn summary(self) -> Option<&'a Words> {
        let stage = self.lesson.stage();
        let about = match stage.file() {
            Some(file) => file.about.as_ref(),
            None => {
                let offer = self.offers.of(&stage.base);
                Some(&offer.filter(|offer| offer.until.is_some())?.about)
            }
        };
        about.filter(|about| !stage.is_touched() && !about.en.is_empty())
    }
}

fn caption_for(stop: &quorate_run::Stop) -> Caption {
    let text = |lang: Lang, separator: &str| {
        let sentences: Vec<String> = stop.what.iter().map(|say| headline(say, lang)).collect();
        sentences.join(separator)
    };
    Caption {
        at: stop.at,
        en: text(Lang::En, " "),
        zh: text(Lang::Zh, ""),
    }
}
