//! [`Session`], which routes intents to features and coordinates them.
//!
//! This file has the session's fields, their accessors and the per-frame update. The fields are
//! private to this module and its children, so neither features nor the UI can change them.
//!
//! The *stage* is the drawing of the cluster. The *intro* is the interactive page shown on a first
//! visit.

mod actions;
mod course;
mod download;
mod grading;
mod jobs;
mod navigation;
mod open;
mod practice;
mod program;
mod progress;
mod replay;
mod runs;
mod sandbox;
mod task;
mod update;

use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::{key, msg};
use quorate_course::lecture::Lecture;

use crate::active_run::history::RunHistory;
use crate::active_run::presets::Presets;
use crate::course::grading::ClassGrading;
use crate::course::lecture_store::LectureStore;
use crate::course::lesson::LessonState;
use crate::course::progress::CompletedSet;
use crate::download::ContentDownload;
use crate::files::FileState;
use crate::input::keys;
use crate::intersection::IntersectionOverlay;
use crate::jobs::JobIds;
use crate::navigation::history::History;
use crate::navigation::location::ContentNames;
use crate::playback::narration::Narration;
use crate::playback::presentation::Presentation;
use crate::playback::speed::SpeedControl;
use crate::playback::{self, Playback};
use crate::practice::Practice;
use crate::practice::jobs::RunningJobs;
use crate::preferences::Preferences;
use crate::program::ProgramStore;
use crate::search::SearchController;
use crate::share::embed::{self, EmbedConfig};
use crate::share::links::{self, PageUrls};
use crate::share::url::UrlFragment;
use crate::side_panel::{PanelView, SidePanel};
use crate::toast::{ToastKind, Toasts};
use crate::{
    ActiveRun, BrowserEffect, Clock, DecodeGbk, Intent, Menu, Modal, Panel, RunMode, SavedState,
    Storage, Theme, View, intro,
};

/// The state of the application.
pub struct Session {
    active_run: ActiveRun,
    history: RunHistory,

    view: View,
    side_panel: SidePanel,
    menu: Option<Menu>,
    modal: Modal,
    is_diagram_open: bool,
    timeline_expanded: bool,
    toasts: Toasts,

    playback: Playback,
    presentation: Presentation,
    preferences: Preferences,
    search: SearchController,
    practice_jobs: RunningJobs,
    job_ids: JobIds,
    files: FileState,
    download: ContentDownload,
    urls: PageUrls,
    /// `None` if the page must not change the browser's history.
    browser_history: Option<History>,
    /// The URL that is being opened. The resulting location replaces the current history entry.
    opening_url: Option<String>,
    content_names: ContentNames,
    lectures: LectureStore,
    programs: ProgramStore,
    grading: ClassGrading,
    completed_lessons: CompletedSet,
    solved_tasks: CompletedSet,

    presets: Rc<Presets>,
    /// Set if the page is embedded in another.
    embedded: Option<EmbedConfig>,
    storage: Rc<dyn Storage>,
    decode_gbk: DecodeGbk,
    clock: Clock,
    effects: Vec<BrowserEffect>,
}

impl Session {
    /// Advances time by one frame. Returns `true` if more than the messages in flight must be
    /// redrawn.
    pub fn tick(&mut self, frame_ms: f64) -> bool {
        let mut changed = self.toasts.tick(frame_ms);
        if self.active_run.is_replaying() {
            return self.resume_replay() || changed;
        }
        if let Some(overlay) = &mut self.active_run.intersection {
            changed |= overlay.tick(frame_ms);
        }
        changed |= self.tick_intro(frame_ms);
        if self.active_run.editor.tick(frame_ms) {
            self.run_draft();
            changed = true;
        }
        if self.active_run.playing {
            changed |= self.play(frame_ms);
        }
        let has_work = self.is_probing() || self.active_run.comparison.is_behind();
        if !self.active_run.playing && has_work {
            changed |= self.refresh();
        }
        let active = &mut self.active_run;
        if let Some(challenge) = active.position.challenge() {
            let (revision, now_ms) = (active.panels.revision, (self.clock)());
            changed |= active
                .grader
                .grade(challenge, &active.run, revision, now_ms);
        }
        changed
    }

    /// Returns `true` if another frame is needed even without input.
    pub fn is_busy(&self) -> bool {
        let active = &self.active_run;
        active.playing
            || active.is_replaying()
            || active.comparison.is_behind()
            || self.is_probing()
            || (active.position.challenge().is_some()
                && active.grader.is_stale(active.panels.revision))
            || active.editor.is_pending()
            || self.toasts.has_transient()
            || active
                .intersection
                .as_ref()
                .is_some_and(IntersectionOverlay::is_moving)
    }

    /// Returns `true` while a run's availability is being diagnosed by simulating ahead.
    fn is_probing(&self) -> bool {
        let second = self.active_run.comparison.second();
        self.active_run.is_probing() || second.is_some_and(|second| second.active_run.is_probing())
    }

    /// Advances the intro's demonstration. Returns `true` if its prompt changes.
    fn tick_intro(&mut self, frame_ms: f64) -> bool {
        let before = self.intro_prompt();
        let active = &mut self.active_run;
        let RunMode::Intro(intro) = &mut active.mode else {
            return false;
        };
        let reduced_motion = self.preferences.reduced_motion();
        if let Some(action) = intro.tick(
            frame_ms,
            &active.panels.cluster,
            active.playing,
            reduced_motion,
        ) {
            self.apply_actions(&[action]);
            self.refresh();
        }
        self.intro_prompt() != before
    }

    /// Plays one frame. Returns `true` if more than the messages in flight must be redrawn.
    fn play(&mut self, frame_ms: f64) -> bool {
        let limits = match self.practice() {
            Some(practice) => practice.playback_limits(),
            None => self.lesson().playback_limits(),
        };
        self.playback
            .advance(&mut self.active_run, frame_ms, limits, self.clock);
        let paused = self.pause_for_lesson()
            | self.pause_for_practice()
            | playback::pause_at_caption(&mut self.active_run);
        self.active_run
            .comparison
            .sync(&self.active_run.run, self.clock);
        let now_ms = (self.clock)();
        if !self.playback.is_refresh_due(now_ms) {
            return paused;
        }
        if self.refresh() {
            self.playback.record_refresh(now_ms);
            return true;
        }
        self.playback
            .tick_inspector_clock(&mut self.active_run, now_ms)
            || paused
    }

    /// Updates the panel data and reacts to what is new in it. Returns `true` if anything changed.
    fn refresh(&mut self) -> bool {
        self.leave_practice_for_lesson();
        if self.active_run.is_replaying() {
            return false;
        }
        let has_paused = self.pause_for_practice();
        let second_changed = self
            .active_run
            .comparison
            .refresh(&self.active_run.run, self.clock);
        let Some(before) = self.active_run.refresh(self.clock) else {
            return second_changed || has_paused;
        };
        let has_branched = self.active_run.panels.branches.len() > before.branches.len();
        if self.active_run.panels.position.step > before.position.step {
            self.playback.highlight_decision(&self.active_run, &before);
            // Do not pause at a violation while playing towards a lesson's answer, a
            // presentation's next caption or the end of a wrong decision's consequence.
            let has_stop = self.lesson().stop_at().is_some()
                || self.active_run.segment.is_some()
                || self.practice().and_then(Practice::playing_until).is_some();
            if self.active_run.playing && !has_stop {
                playback::pause_at_violation(&mut self.active_run, &before);
            }
        }
        if has_branched {
            let undo = Some((key!("playback.undo"), Intent::Undo));
            self.toasts.add(ToastKind::Info, msg!("toast.branch"), undo);
        }
        true
    }

    /// Returns the intent that a key press stands for in the current state.
    pub fn intent_for_key(&self, key: &str, shift: bool) -> Option<Intent> {
        if key == "Escape" && self.active_run.is_replaying() {
            return Some(Intent::CancelReplay);
        }
        let intent = self.key_binding(&key.to_ascii_lowercase(), shift);
        match self.embedded {
            Some(config) => embed::filter_key(config, key, intent, self.narration()),
            None => intent,
        }
    }

    fn key_binding(&self, key: &str, shift: bool) -> Option<Intent> {
        if self.view == View::Present
            && let Some(intent) = self.presentation.key_binding(key, shift, self.lesson())
        {
            return Some(intent);
        }
        if key == "escape" && self.menu.is_some() {
            Some(Intent::Menu(None))
        } else if let Some(intent) = self.preferences.key_binding(key) {
            Some(intent)
        } else if let Some(overlay) = &self.active_run.intersection {
            overlay.key_binding(key).map(Intent::Intersection)
        } else if self.active_run.mode.intro().is_some() {
            intro::key_binding(key, self.panel().is_some())
        } else if let Some(intent) = self
            .practice()
            .and_then(|practice| practice.key_binding(key))
        {
            Some(Intent::Practice(intent))
        } else if key == "u" {
            let is_open = self.panel() == Some(Panel::Rules);
            Some(Intent::Panel((!is_open).then_some(Panel::Rules)))
        } else if key == "escape" {
            keys::escape_binding(
                &self.active_run,
                self.is_diagram_open,
                self.panel().is_some(),
            )
        } else {
            keys::default_binding(key, shift, self.lesson(), self.speed_control())
        }
    }

    /// Returns a link to the current position in the run.
    pub fn link(&self) -> String {
        links::current_fragment(self.lesson()).link(&self.page_for_links())
    }

    /// Returns the state to restore after a reload, or `None` during the intro, which starts over.
    pub fn save_state(&self, presentation_start_ms: f64) -> Option<SavedState> {
        if self.active_run.mode.intro().is_some() {
            return None;
        }
        let fragment = UrlFragment {
            lang: self.preferences.lang_override(),
            play: self.active_run.playing,
            ..links::current_fragment(self.lesson())
        };
        let link = fragment.link(&self.urls.with_query(&self.location().query()));
        Some(SavedState::capture(
            link,
            self.lesson(),
            self.speed_control(),
            presentation_start_ms,
            self.history_to_save(),
        ))
    }

    pub fn set_reduced_motion(&mut self, reduced: bool) {
        self.preferences.set_reduced_motion(reduced);
    }

    pub fn active_run(&self) -> &ActiveRun {
        &self.active_run
    }

    pub fn lesson(&self) -> LessonState<'_> {
        LessonState::new(&self.active_run, self.view)
    }

    pub fn narration(&self) -> Narration<'_> {
        Narration::new(self.lesson(), &self.presets)
    }

    pub fn run_name(&self) -> String {
        self.lesson().run_name(&self.presets, self.lang())
    }

    /// Returns the intro's current prompt, or `None` outside the intro.
    pub fn intro_prompt(&self) -> Option<intro::IntroPrompt> {
        let active = &self.active_run;
        Some(
            active
                .mode
                .intro()?
                .prompt(&active.panels.cluster, active.playing),
        )
    }

    /// Returns the lecture whose closing slide is shown.
    pub fn closing_lecture(&self) -> Option<&Lecture> {
        let lecture = self.active_run.position.lecture();
        lecture.filter(|_| self.presentation.is_closing())
    }

    /// Returns the URL at which other devices can reach the page.
    pub fn public_page(&self) -> &str {
        self.urls.public().unwrap_or(self.urls.own())
    }

    pub fn embedded(&self) -> Option<EmbedConfig> {
        self.embedded
    }

    pub fn view(&self) -> View {
        self.view
    }

    /// Returns the side panel's tab if it was opened explicitly.
    pub fn panel(&self) -> Option<Panel> {
        self.side_panel.chosen_tab(self.active_run.selection)
    }

    /// Returns the tab and placement of the side panel, or `None` if it is closed. On a wide screen
    /// the panel is open by default in the Explore view, unless an editor, a second stage, the
    /// space-time diagram or the card of "Be a node" needs the room.
    pub fn panel_view(&self, is_wide_screen: bool) -> Option<PanelView> {
        let active = &self.active_run;
        let has_room = is_wide_screen
            && active.program().is_none()
            && self.practice().is_none()
            && active.comparison.second().is_none()
            && !self.is_diagram_open;
        let is_open_by_default = self.view == View::Explore && has_room;
        let panel = self.side_panel.view(active.selection, is_open_by_default);
        // Hide the sequence diagram while the space-time diagram is open, which shows the same
        // messages and needs the width.
        panel.filter(|panel| !(self.is_diagram_open && panel.tab == Panel::Sequence))
    }

    pub fn menu(&self) -> Option<Menu> {
        self.menu
    }

    pub fn modal(&self) -> &Modal {
        &self.modal
    }

    pub fn has_diagram(&self) -> bool {
        self.is_diagram_open
    }

    pub fn timeline_expanded(&self) -> bool {
        self.timeline_expanded
    }

    pub fn toasts(&self) -> &Toasts {
        &self.toasts
    }

    pub fn speed_control(&self) -> SpeedControl {
        self.playback.speed_control()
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

    pub fn search(&self) -> &SearchController {
        &self.search
    }

    pub fn files(&self) -> &FileState {
        &self.files
    }

    pub fn lectures(&self) -> &LectureStore {
        &self.lectures
    }

    pub fn grading(&self) -> &ClassGrading {
        &self.grading
    }

    pub fn programs(&self) -> &ProgramStore {
        &self.programs
    }

    pub fn completed_lessons(&self) -> &CompletedSet {
        &self.completed_lessons
    }

    pub fn solved_tasks(&self) -> &CompletedSet {
        &self.solved_tasks
    }

    pub fn presets(&self) -> &Rc<Presets> {
        &self.presets
    }
}
