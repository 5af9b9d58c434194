//! [`Session`], which routes intents to features and coordinates them.
//!
//! This file has the state, read access and the per-frame update. Its fields are private to this module
//! tree, so neither features nor the UI can reach into them.

mod course;
mod open;
mod runs;
mod update;

use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::{key, say};
use quorate_course::lecture::Lecture;

use crate::active_run::history::RunHistory;
use crate::active_run::presets::Offers;
use crate::course::lecture_store::Lectures;
use crate::course::lesson::LessonState;
use crate::course::progress::Progress;
use crate::files::Files;
use crate::input::keys;
use crate::intersection::Overlapping;
use crate::playback::narration::Narration;
use crate::playback::presentation::Presentation;
use crate::playback::speed::Pace;
use crate::playback::{self, Playback};
use crate::preferences::Preferences;
use crate::search::Search;
use crate::share::embed::{self, Frame};
use crate::share::links::{self, PageUrls};
use crate::share::url::Address;
use crate::toast::{ToastKind, Toasts};
use crate::{
    ActiveRun, Clock, Effect, Intent, Left, Modal, Panel, RunMode, Storage, Theme, View, intro,
};

/// The state of the application.
pub struct Session {
    stage: ActiveRun,
    history: RunHistory,

    view: View,
    panel: Option<Panel>,
    modal: Modal,
    /// The large space-time diagram is shown.
    diagram: bool,
    /// Whether the user has expanded or collapsed the timeline.
    timeline_expanded: Option<bool>,
    toasts: Toasts,

    playback: Playback,
    presentation: Presentation,
    preferences: Preferences,
    search: Search,
    files: Files,
    urls: PageUrls,
    lectures: Lectures,
    completed_lessons: Progress,
    solved_exercises: Progress,

    offers: Rc<Offers>,
    /// Set if the page is embedded in another.
    embedded: Option<Frame>,
    storage: Rc<dyn Storage>,
    clock: Clock,
    effects: Vec<Effect>,
}

impl Session {
    /// Advances time by one frame. Returns `true` if more than the messages in flight must be redrawn.
    pub fn frame(&mut self, frame_ms: f64) -> bool {
        let mut changed = self.toasts.pass(frame_ms);
        if let Some(overlap) = &mut self.stage.overlap {
            changed |= overlap.tick(frame_ms);
        }
        changed |= self.tick_intro(frame_ms);
        if self.stage.editor.tick(frame_ms) {
            self.run_draft();
            changed = true;
        }
        if self.stage.playing {
            changed |= self.play(frame_ms);
        }
        if !self.stage.playing && self.is_probing() {
            changed |= self.refresh();
        }
        let stage = &mut self.stage;
        if let Some(task) = stage.learning.task() {
            let (revision, now_ms) = (stage.shown.revision, (self.clock)());
            changed |= stage.grader.grade(task, &stage.run, revision, now_ms);
        }
        changed
    }

    /// Returns `true` if another frame is needed even without input.
    pub fn is_busy(&self) -> bool {
        let stage = &self.stage;
        stage.playing
            || self.is_probing()
            || (stage.learning.task().is_some() && stage.grader.is_stale(stage.shown.revision))
            || stage.editor.is_pending()
            || self.toasts.is_passing()
            || stage.overlap.as_ref().is_some_and(Overlapping::is_moving)
    }

    fn is_probing(&self) -> bool {
        let second = self.stage.comparison.second();
        self.stage.is_probing() || second.is_some_and(|second| second.stage.is_probing())
    }

    fn tick_intro(&mut self, frame_ms: f64) -> bool {
        let before = self.intro_prompt();
        let stage = &mut self.stage;
        let RunMode::Intro(intro) = &mut stage.mode else {
            return false;
        };
        let reduced_motion = self.preferences.reduced_motion();
        if let Some(action) =
            intro.tick(frame_ms, &stage.shown.stage, stage.playing, reduced_motion)
        {
            self.act(&[action]);
            self.refresh();
        }
        self.intro_prompt() != before
    }

    fn play(&mut self, frame_ms: f64) -> bool {
        let limits = self.lesson().playback_limits();
        self.playback
            .advance(&mut self.stage, frame_ms, limits, self.clock);
        let paused = self.pause_for_lesson() | playback::pause_at_caption(&mut self.stage);
        self.stage.comparison.sync(&self.stage.run);
        let now_ms = (self.clock)();
        if !self.playback.is_refresh_due(now_ms) {
            return paused;
        }
        if self.refresh() {
            self.playback.record_refresh(now_ms);
            return true;
        }
        self.playback.tick_slow_clock(&mut self.stage, now_ms) || paused
    }

    /// Updates the panel data and reacts to what is new in it. Returns `true` if anything changed.
    fn refresh(&mut self) -> bool {
        let second_changed = self.stage.comparison.refresh(&self.stage.run, self.clock);
        let Some(before) = self.stage.refresh(self.clock) else {
            return second_changed;
        };
        let has_branched = self.stage.shown.lanes.len() > before.lanes.len();
        if self.stage.shown.moment.step > before.moment.step {
            self.playback.highlight_decision(&self.stage, &before);
            // A lesson plays on to its answer regardless.
            if self.stage.playing && self.lesson().stop_at().is_none() {
                playback::pause_at_violation(&mut self.stage, &before);
            }
        }
        if has_branched {
            let undo = Some((key!("transport.undo"), Intent::Undo));
            self.toasts.add(ToastKind::Info, say!("toast.branch"), undo);
        }
        true
    }

    /// Returns the intent that a key press stands for in the current state.
    pub fn meaning(&self, key: &str, shift: bool) -> Option<Intent> {
        let intent = self.key_binding(&key.to_ascii_lowercase(), shift);
        match self.embedded {
            Some(frame) => embed::filter_key(frame, key, intent, self.narration()),
            None => intent,
        }
    }

    fn key_binding(&self, key: &str, shift: bool) -> Option<Intent> {
        if self.view == View::Present
            && let Some(intent) = self.presentation.key_binding(key, shift, self.lesson())
        {
            return Some(intent);
        }
        if let Some(intent) = self.preferences.key_binding(key) {
            Some(intent)
        } else if let Some(overlap) = &self.stage.overlap {
            overlap.key_binding(key).map(Intent::Overlap)
        } else if self.stage.mode.intro().is_some() {
            intro::key_binding(key, self.panel.is_some())
        } else if key == "escape" {
            keys::escape_binding(&self.stage, self.diagram, self.panel.is_some())
        } else {
            keys::default_binding(key, shift, self.lesson(), self.pace())
        }
    }

    /// Returns a link to the current position in the run.
    pub fn link(&self) -> String {
        let page = links::with_current_query(self.urls.own(), self.lesson());
        links::current_address(self.lesson()).link(&page)
    }

    /// Returns the state to restore after a reload, or `None` during the intro, which starts over.
    pub fn leave(&self, began_ms: f64) -> Option<Left> {
        if self.stage.mode.intro().is_some() {
            return None;
        }
        let address = Address {
            lang: self.preferences.lang_override(),
            play: self.stage.playing,
            ..links::current_address(self.lesson())
        };
        let link = address.link(self.urls.own());
        Some(Left::capture(link, self.lesson(), self.pace(), began_ms))
    }

    pub fn set_reduced_motion(&mut self, reduced: bool) {
        self.preferences.set_reduced_motion(reduced);
    }

    pub fn stage(&self) -> &ActiveRun {
        &self.stage
    }

    pub fn lesson(&self) -> LessonState<'_> {
        LessonState::new(&self.stage, self.view)
    }

    pub fn narration(&self) -> Narration<'_> {
        Narration::new(self.lesson(), &self.offers)
    }

    pub fn run_name(&self) -> String {
        self.lesson().run_name(&self.offers, self.lang())
    }

    /// Returns the intro's current prompt, or `None` outside the intro.
    pub fn intro_prompt(&self) -> Option<intro::Told> {
        let stage = &self.stage;
        Some(
            stage
                .mode
                .intro()?
                .prompt(&stage.shown.stage, stage.playing),
        )
    }

    /// Returns the lecture whose closing slide is shown.
    pub fn closing_lecture(&self) -> Option<&Lecture> {
        let lecture = self.stage.learning.lecture();
        lecture.filter(|_| self.presentation.is_closing())
    }

    /// Returns the URL at which other devices can reach the page.
    pub fn public_page(&self) -> &str {
        self.urls.public()
    }

    pub fn embedded(&self) -> Option<Frame> {
        self.embedded
    }

    pub fn view(&self) -> View {
        self.view
    }

    pub fn panel(&self) -> Option<Panel> {
        self.panel
    }

    pub fn modal(&self) -> &Modal {
        &self.modal
    }

    pub fn has_diagram(&self) -> bool {
        self.diagram
    }

    pub fn timeline_expanded(&self) -> Option<bool> {
        self.timeline_expanded
    }

    pub fn toasts(&self) -> &Toasts {
        &self.toasts
    }

    pub fn pace(&self) -> Pace {
        self.playback.pace()
    }

    pub fn presentation(&self) -> &Presentation {
        &self.presentation
    }

    pub fn lang(&self) -> Lang {
        self.preferences.lang()
    }

    pub fn theme(&self) -> Theme {
        self.preferences.theme()
    }

    pub fn reduced_motion(&self) -> bool {
        self.preferences.reduced_motion()
    }

    pub fn search(&self) -> &Search {
        &self.search
    }

    pub fn files(&self) -> &Files {
        &self.files
    }

    pub fn lectures(&self) -> &Lectures {
        &self.lectures
    }

    pub fn completed_lessons(&self) -> &Progress {
        &self.completed_lessons
    }

    pub fn solved_exercises(&self) -> &Progress {
        &self.solved_exercises
    }

    pub fn offers(&self) -> &Rc<Offers> {
        &self.offers
    }
}
