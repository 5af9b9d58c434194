//! Where a run stops for whoever goes through it with a clicker, and what is said there: what its author or a
//! lecturer wrote, or else what is found in the run. And detours: somebody asks "What if node 3 fails, too?"

use std::cell::RefCell;
use std::rc::Rc;

use quorate_core::i18n::{Lang, headline};
use quorate_core::ids::Micros;
use quorate_core::localized::Words;
use quorate_run::view_model::BranchId;
use quorate_run::view_model::blocktree::SETTLES;
use quorate_sim::action::Action;
use quorate_sim::scenario::file::Caption;

use crate::active_run::Detour;
use crate::{OnStage, Selection, Session, View};

/// What is added to a run by hand is watched for so long.
const THEN: Micros = Micros::from_millis(2_000);

/// What was found of a run, until something else is done in it.
#[derive(Default)]
pub struct Found(RefCell<Option<Known>>);

type Known = ((BranchId, usize), Rc<[Caption]>);

impl Session {
    /// What is said about the run on the stage, each from a time on.
    pub fn captions(&self) -> Rc<[Caption]> {
        let file = self.opened_file().filter(|_| !self.stage.is_touched());
        if let Some(last) = file.and_then(|file| file.captions.last()) {
            // The run goes on after the last thing that its author says.
            let end = self.found().last().map(|end| end.at);
            let end = end.filter(|end| *end > last.at);
            let end = end.map(|at| Caption { at, ..last.clone() });
            let written = file.into_iter().flat_map(|file| &file.captions);
            return written.cloned().chain(end).collect();
        }
        if self.is_own_run() || !self.is_on_lesson() {
            return self.found();
        }
        let moment = self.stage.learning.of_lecture();
        moment.map_or([].into(), |moment| moment.captions.clone().into())
    }

    /// Where a film of it stops, and what it says there. A lesson has no such words, so they are found; but
    /// nothing is said while its question is open.
    pub fn film_captions(&self) -> Rc<[Caption]> {
        let captions = self.captions();
        if !captions.is_empty() {
            return captions;
        }
        let found = self.found();
        match self.asks_at() {
            None => found,
            Some(_) => {
                let stops = found.iter().map(|stop| stop.at);
                stops.map(silent).collect()
            }
        }
    }

    /// What is said now. Found words are for the wall: elsewhere the run speaks for itself.
    pub fn caption(&self) -> Option<Caption> {
        let written = self
            .opened_file()
            .is_some_and(|file| !file.captions.is_empty());
        // Nothing answers a question before people have.
        if !written && self.is_secret() && self.stage.learning.answer.is_none() {
            return None;
        }
        if !written && self.view != View::Present {
            return None;
        }
        let mut now = self.stage.run.moment().at;
        if !written {
            // What is found stands a little after what has happened, so that all is in its place.
            now = now.plus(SETTLES);
        }
        let captions = self.captions();
        captions
            .iter()
            .rev()
            .find(|caption| caption.at <= now)
            .cloned()
    }

    fn found(&self) -> Rc<[Caption]> {
        let stage = &self.stage;
        let run = &stage.run;
        let key = (run.lane(), run.plan().len());
        if let Some((known, captions)) = &*stage.found.0.borrow()
            && *known == key
        {
            return captions.clone();
        }
        let scenario = run.scenario();
        let offer = self.offers.of(&stage.base);
        let written = stage
            .opened
            .as_ref()
            .and_then(|opened| opened.file.expect.as_ref());
        let until = written.map(|expect| expect.until).or_else(|| offer?.until);
        let last_deed = scenario
            .plan
            .last()
            .map_or(Micros::ZERO, |planned| planned.at);
        let until = match stage.is_touched() {
            true => until.unwrap_or_default().max(last_deed.plus(THEN)),
            false => until.unwrap_or(last_deed.plus(THEN)),
        };
        // Whoever tries something out wants to see what comes of it.
        let stops = quorate_run::story(&scenario, until, stage.is_touched());
        let mut captions: Vec<Caption> = stops.iter().map(caption).collect();
        if let (Some(end), Some(point)) = (captions.last_mut(), self.point()) {
            (end.en, end.zh) = (point.en.clone(), point.zh.clone());
        }
        let captions: Rc<[Caption]> = captions.into();
        *stage.found.0.borrow_mut() = Some((key, captions.clone()));
        captions
    }

    /// What a story is about, which is its end unless something else was done in it.
    fn point(&self) -> Option<&Words> {
        let about = match &self.stage.opened {
            Some(opened) => opened.file.about.as_ref(),
            None => {
                let offer = self.offers.of(&self.stage.base);
                Some(&offer.filter(|offer| offer.until.is_some())?.about)
            }
        };
        about.filter(|about| !self.stage.is_touched() && !about.en.is_empty())
    }

    /// Something is tried out in front of people: in a copy of the run, so that one press leads back.
    pub(crate) fn begin_detour(&mut self, actions: &[Action]) {
        let Some(first) = actions.first().filter(|_| self.stage.detour.is_none()) else {
            return;
        };
        // What is known of a node would cover the wall.
        self.stage.selection = Selection::Nothing;
        let old = &self.stage;
        let (scenario, moment) = {
            let run = &old.run;
            (run.scenario(), run.moment())
        };
        let Ok(mut run) = quorate_run::open(&scenario) else {
            return;
        };
        run.reach(moment);
        let mut next = OnStage::new(old.base.clone(), run, old.learning.clone());
        next.layout = old.layout;
        next.opened = old.opened.clone();
        next.system = old.system;
        next.detour = Some(Detour {
            what: quorate_run::deed(first),
            from: moment.at,
        });
        self.put_on(next);
    }
}

/// A stop without a word.
fn silent(at: Micros) -> Caption {
    Caption {
        at,
        en: String::new(),
        zh: String::new(),
    }
}

fn caption(stop: &quorate_run::Stop) -> Caption {
    let words = |lang: Lang, space: &str| {
        let sentences: Vec<String> = stop.what.iter().map(|say| headline(say, lang)).collect();
        sentences.join(space)
    };
    Caption {
        at: stop.at,
        en: words(Lang::En, " "),
        zh: words(Lang::Zh, ""),
    }
}
