//! Opens sandboxes: idle clusters that are ready for the user's first write.

use std::rc::Rc;

use quorate_core::ids::{ClientId, Micros};
use quorate_core::msg;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::LayoutName;

use super::Player;
use crate::active_run::sandbox;
use crate::extension::ScenarioKind;
use crate::hints::Hint;
use crate::playback::mode::PlaybackMode;
use crate::{BrowserEffect, View, storage};

/// The time in which a write reaches every node of the default sandbox.
const FIRST_WRITE_DURATION: Micros = Micros::from_millis(320);

impl Player {
    /// Returns `true` if the run started as an idle cluster, without prepared actions or captions.
    pub fn is_idle_sandbox(&self) -> bool {
        let active = &self.active_run;
        active.mode == PlaybackMode::Sandbox && active.constraints.scenario == ScenarioKind::Free
    }

    /// Returns `true` if playback holds at a blocked request. An embedded page has no tools for a
    /// repair, and the second run of a comparison may not be blocked.
    pub(super) fn waits_for_user(&self) -> bool {
        let active = &self.active_run;
        let may_hold = match active.mode {
            PlaybackMode::Sandbox => active.constraints.leaves_user_free(),
            PlaybackMode::WhatIf => !active.is_under_load(),
            PlaybackMode::Counterexample | PlaybackMode::Prepared => false,
        };
        may_hold
            && self.view != View::Guided
            && self.embedded().is_none()
            && active.comparison.second().is_none()
    }

    pub(super) fn is_untouched_sandbox(&self) -> bool {
        self.is_idle_sandbox() && !self.active_run.is_modified()
    }

    /// Starts over with another scenario.
    pub fn open_scenario(&mut self, scenario: Rc<Scenario>) {
        let (was_untouched, old_id) = (self.is_untouched_sandbox(), self.active_run.id);
        self.reopen(scenario);
        if self.view == View::Present {
            // A focused list would take the clicker's keys.
            self.effects.push(BrowserEffect::BlurButton);
        }
        // There is no need to offer a way back from one empty sandbox to another.
        if self.active_run.id != old_id && self.skip_first_election() && was_untouched {
            self.toasts.clear();
        }
    }

    /// Makes a new run ready for the first write, if it is a sandbox. Returns `true` if it is.
    pub(super) fn skip_first_election(&mut self) -> bool {
        let is_sandbox =
            self.is_idle_sandbox() && !sandbox::is_snapshot(&self.active_run.initial_scenario);
        if is_sandbox {
            sandbox::advance_until_ready(&mut self.active_run.run);
        }
        is_sandbox
    }

    /// Opens the sandbox that the Explore view starts with.
    pub fn open_default_sandbox(&mut self) {
        self.load(sandbox::open_default(&*self.storage));
        self.switch_view(View::Explore);
        self.active_run.playing = !self.reduced_motion();
    }

    pub(crate) fn go_home(&mut self) {
        let had_actions = self.active_run.run.has_action_to_undo();
        self.open_default_sandbox();
        self.start_home_screen();
        if had_actions {
            self.toasts
                .offer_previous_run(msg!("toast.previous_run_kept"));
        }
        self.hint = Some(Hint::Write);
    }

    /// Plays a write in a new default sandbox. With reduced motion, only its result is shown.
    pub(crate) fn start_home_screen(&mut self) {
        self.view = View::Explore;
        self.write(ClientId(0));
        if self.reduced_motion() {
            self.seek(|run| run.advance_to(FIRST_WRITE_DURATION));
        }
        let is_dismissed = self.storage.get(storage::HINTS_DISMISSED_KEY).is_some();
        self.hint = (!is_dismissed).then_some(Hint::Write);
    }

    pub(crate) fn dismiss_hints(&mut self) {
        self.hint = None;
        self.storage.set(storage::HINTS_DISMISSED_KEY, "true");
    }

    /// Leaves a prepared run for the sandbox of a protocol, with the same number of nodes if possible.
    pub fn open_sandbox(&mut self, protocol: &str) {
        let current = &self.active_run.panels.protocol;
        let scenario = sandbox::with_nodes_of(sandbox::scenario(protocol), current);
        self.open_scenario(Rc::new(scenario));
    }

    pub fn choose_layout(&mut self, layout: LayoutName) {
        self.active_run.layout = layout;
        sandbox::remember_layout(layout, &*self.storage);
    }
}
