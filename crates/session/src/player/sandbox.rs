//! Opens sandboxes: idle clusters that are ready for the user's first write.

use std::rc::Rc;

use quorate_core::ids::{ClientId, Micros};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::catalog;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::playback::pace::reading_ms;

use super::Player;
use crate::active_run::presets::Presets;
use crate::active_run::sandbox;
use crate::document::undo::Bookmark;
use crate::extension::ScenarioKind;
use crate::playback::mode::PlaybackMode;
use crate::{ActiveRun, Document, RequestKind, Seek, StartupParams, View};

/// The time in which a write reaches every node of the default sandbox.
const FIRST_WRITE_DURATION: Micros = Micros::from_millis(320);

/// Returns the run that a page shows unless its URL asks for another.
pub(super) fn first_run(params: &StartupParams, presets: &Presets) -> ActiveRun {
    let (document, layout) = match params.embedded {
        // An embedded page has no controls for sending a request.
        Some(_) => (
            Document::new(catalog::default_scenario()),
            LayoutName::default(),
        ),
        None => (
            sandbox::document(sandbox::DEFAULT_PROTOCOL, None),
            sandbox::remembered_layout(&*params.storage),
        ),
    };
    let run = quorate_run::open(&document.scenario).expect("the default scenarios are valid");
    let mut active = ActiveRun::new(document, run, presets);
    active.set_layout(layout);
    active
}

impl Player {
    /// Returns `true` if the run started as an idle cluster, without prepared actions or captions.
    pub fn is_idle_sandbox(&self) -> bool {
        let active = &self.active_run;
        active.mode() == PlaybackMode::Sandbox
            && active.constraints().scenario == ScenarioKind::Free
    }

    /// Returns `true` if playback should [hold](crate::Hold) before a blocked request times out.
    ///
    /// There are no holds in the guided view or an embedded page, which have no toolbar for
    /// repairs. There are none in a comparison, where the other run may not be blocked, or in
    /// manual mode, where nothing times out by itself.
    pub(super) fn waits_for_user(&self) -> bool {
        let active = &self.active_run;
        let may_hold = match active.mode() {
            PlaybackMode::Sandbox => active.constraints().leaves_user_free(),
            PlaybackMode::WhatIf => !active.run().is_under_load(),
            PlaybackMode::Counterexample | PlaybackMode::Prepared => false,
        };
        may_hold
            && !active.run().is_manual()
            && self.view != View::Guided
            && self.embedded().is_none()
            && active.second().is_none()
    }

    pub(super) fn is_untouched_sandbox(&self) -> bool {
        self.is_idle_sandbox() && !self.active_run.is_modified()
    }

    /// Makes a new run ready for the first write, if it is a sandbox.
    pub(super) fn skip_first_election(&mut self) {
        if self.is_idle_sandbox() && !sandbox::is_given_state(self.active_run.initial_scenario()) {
            self.active_run.advance_until_ready();
        }
    }

    /// Opens the sandbox that the Explore view starts with.
    fn open_default_sandbox(&mut self) {
        self.load(sandbox::document(sandbox::DEFAULT_PROTOCOL, None));
        self.active_run
            .set_layout(sandbox::remembered_layout(&*self.storage));
        self.switch_view(View::Explore);
        self.active_run.set_playing(!self.reduced_motion());
    }

    /// Returns `true` if the run on screen counts as the user's own sandbox. It does unless it belongs to the
    /// extension or is an example that the user only watches.
    pub(crate) fn shows_own_sandbox(&self) -> bool {
        !self.active_run.constraints().is_borrowed && !self.is_watching_example()
    }

    /// Returns the bookmark of the run that the user last explored freely, unless that run is on screen.
    pub(crate) fn own_sandbox_elsewhere(&self) -> Option<Rc<Bookmark>> {
        self.own_sandbox
            .clone()
            .filter(|_| !self.shows_own_sandbox())
    }

    /// Shows a toast if the last edit has made the run on screen the user's own sandbox, and so
    /// discarded `replaced`, an off-screen sandbox that contains their actions. For example, this
    /// happens when they act on an example that they were only watching.
    pub(crate) fn report_replaced_sandbox(&mut self, replaced: &Bookmark) {
        let last_step = self.undo_stack.last();
        let restored = last_step.and_then(|step| step.own_sandbox.as_deref());
        let mut branches = replaced.point.document.branches.iter();
        if self.shows_own_sandbox()
            && self.active_run.id() != replaced.run()
            && restored.map(Bookmark::run) == Some(replaced.run())
            && branches.any(|branch| branch.schedule.iter().any(|entry| entry.manual))
        {
            self.toasts
                .add_to_undo_offer(msg!("toast.sandbox_replaced"));
        }
    }

    /// Returns `true` if the run on screen is an example that the user has neither changed nor taken over.
    pub fn is_watching_example(&self) -> bool {
        let active = &self.active_run;
        active.tour().is_some_and(|tour| !tour.is_left) && !active.is_modified()
    }

    /// Shows the run that was last the user's own, with its undo steps, or else the default sandbox.
    pub fn return_to_own_sandbox(&mut self) -> Result<(), LocalizedMsg> {
        match self.own_sandbox.clone() {
            Some(bookmark) => self.return_to(&bookmark)?,
            None => self.open_default_sandbox(),
        }
        Ok(())
    }

    pub(crate) fn go_home(&mut self) {
        let had_actions = self.active_run.is_modified();
        self.open_default_sandbox();
        self.start_home_screen();
        // One undo takes back both the new sandbox and its write.
        self.undo_stack.forget_edits_of(self.active_run.id());
        if had_actions {
            self.toasts
                .offer_previous_run(msg!("toast.previous_run_kept"));
        }
    }

    /// Sends the introductory write in a new default sandbox. Playback first waits long enough for
    /// the introduction to be read. With reduced motion, the cursor jumps to the result instead.
    pub(crate) fn start_home_screen(&mut self) {
        self.view = View::Explore;
        self.request(ClientId(0), RequestKind::Write)
            .expect("no recipient has been chosen in a new sandbox");
        if self.reduced_motion() {
            self.active_run.seek(Seek::Simulate(FIRST_WRITE_DURATION));
        } else {
            self.active_run.dwell(reading_ms(&self.introduction()));
        }
    }

    /// Leaves a prepared run for the sandbox of a protocol, with the same number of nodes if possible.
    pub fn open_sandbox(&mut self, protocol: &str) {
        let current = &self.active_run.panels().protocol;
        let scenario = sandbox::with_nodes_of(sandbox::scenario(protocol), current);
        self.open_scenario(Rc::new(scenario));
    }

    pub fn choose_layout(&mut self, layout: LayoutName) {
        self.active_run.set_layout(layout);
        sandbox::remember_layout(layout, &*self.storage);
    }
}
