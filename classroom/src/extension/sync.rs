//! Follows the player: its runs, its view and the passing of time.

use std::mem;

use quorate_run::Run;
use quorate_session::extension::Event;
use quorate_session::{ActiveRun, BrowserEffect, View};
use quorate_sim::scenario::Scenario;

use super::{Controller, dialogs};
use crate::activity::{Activity, NewRun, RunState};
use crate::homework::state::task::TaskAttempt;
use crate::lecture::state::SlideControls;

impl Controller<'_> {
    /// Reacts to an event, and updates the constraints. Returns `true` if anything visible has changed.
    pub(super) fn sync(&mut self, event: Event<'_>) -> bool {
        let mut has_changed = false;
        match event {
            Event::Updated => {}
            Event::Frame(frame_ms) => has_changed = self.tick(frame_ms),
            Event::Acted => self.resume_playing_node(),
            Event::UrlOpened(url) => {
                let classroom = &mut *self.classroom;
                classroom.content_names.record_url(url, &classroom.run);
            }
            Event::OverlayDismissed => self.dismiss_overlay(),
            Event::VisitLeft => {
                self.classroom.page = None;
                self.dismiss_overlay();
            }
            Event::StorageChanged => self.on_storage_change(),
        }
        if self.player.view() != View::Present {
            self.classroom.slides = SlideControls::default();
        }
        // First settle which activity is on screen, then let it react to the cursor.
        self.follow_view();
        self.leave_practice_for_lesson();
        self.leave_figure_for_run();
        self.follow_rewind();
        has_changed |= self.arrive_at_stop();
        if let Event::Updated = event {
            let (classroom, player) = (&mut *self.classroom, &mut *self.player);
            let practice = classroom.run.activity.practice();
            classroom
                .practice_jobs
                .sync(practice, &mut player.job_ids, &mut player.effects);
        }
        self.classroom
            .run
            .editor
            .follow_run(&self.player.active_run);
        let mut constraints = self.scene().constraints(self.player);
        let chrome = &mut constraints.chrome;
        chrome.section = Some(self.classroom.section(self.player).id());
        chrome.replaces_run = self.classroom.page.is_some();
        chrome.covers_stage |= chrome.replaces_run;
        self.player.active_run.constraints = constraints;
        has_changed
    }

    fn dismiss_overlay(&mut self) {
        if self.scene().has_intersection_dialog() {
            self.classroom.run.intersection = None;
        }
    }

    /// Advances the overlay's animation and the editor's timer, and grades a challenge.
    fn tick(&mut self, frame_ms: f64) -> bool {
        let (active, state) = (&self.player.active_run, &mut self.classroom.run);
        if active.is_replaying() {
            return false;
        }
        let overlay = state.intersection.as_mut();
        let mut has_changed = overlay.is_some_and(|overlay| overlay.tick(frame_ms));
        if let Activity::Challenge(attempt) = &mut state.activity {
            has_changed |= attempt.grade(active.run(), (self.player.clock)());
        }
        if state.editor.tick(frame_ms) {
            self.run_pending_draft();
            has_changed = true;
        }
        has_changed
    }

    /// Replaces the run and its state. Undo returns to the old ones.
    pub(crate) fn load(&mut self, (active, state): NewRun) {
        self.follow_run();
        self.player.load(active);
        self.switch_state(state);
    }

    /// Replaces the run that the page started with. It leaves nothing to return to.
    pub(super) fn start_with(&mut self, (active, state): NewRun) {
        self.player.active_run = active;
        self.player.resume_replay();
        self.switch_state(state);
    }

    /// Replaces the run with another one of the same activity. For undo and the browser's history,
    /// it remains the same run. Returns the old run.
    pub(crate) fn continue_with(&mut self, scenario: Scenario, run: Run) -> ActiveRun {
        let state = &mut self.classroom.run;
        *state = RunState {
            is_own_program: state.is_own_program,
            opened_from: state.opened_from,
            ..RunState::new(state.position.clone(), mem::take(&mut state.activity))
        };
        self.player.effects.push(BrowserEffect::RunReplaced);
        self.player.active_run.continue_with(scenario, run)
    }

    /// Switches to the state of the player's active run, if the player has replaced the run.
    pub(crate) fn follow_run(&mut self) {
        let active = &self.player.active_run;
        if self.classroom.run_id == Some(active.id) {
            return;
        }
        let parked = &mut self.classroom.parked;
        if let Some(index) = parked.iter().position(|(id, _)| *id == active.id) {
            let (_, state) = parked.remove(index);
            return self.switch_state(state);
        }
        self.switch_state(self.state_for_new_run());
        self.recognize_figure(None);
    }

    /// Returns the state of a run that the player has opened. Work on a program continues as long
    /// as that program runs, such as in a cluster of another size.
    fn state_for_new_run(&self) -> RunState {
        let (active, old) = (&self.player.active_run, &self.classroom.run);
        let is_what_if = active.what_if().is_some();
        let is_same_program = old.editor.continues_in(active);
        let mut state = self.new_state(match &old.activity {
            Activity::Challenge(attempt) if is_what_if => Activity::Challenge(attempt.ungraded()),
            Activity::Task(attempt) if is_same_program => Activity::Task(TaskAttempt {
                has_user_setup: attempt.has_user_setup || !is_what_if,
                check: None,
                ..attempt.clone()
            }),
            _ => Activity::Sandbox,
        });
        // Opening an example again restores its text.
        let example = self
            .player
            .presets()
            .find_by_scenario(&active.initial_scenario);
        let keeps_draft = old.editor.draft().is_some() && example.is_none();
        if is_same_program && (old.is_own_program || old.activity.task().is_some() || keeps_draft) {
            (state.editor, state.is_own_program) = (old.editor.clone(), old.is_own_program);
        }
        state
    }

    fn switch_state(&mut self, state: RunState) {
        let (classroom, player) = (&mut *self.classroom, &mut *self.player);
        let mut old = mem::replace(&mut classroom.run, state);
        if let Some(attempt) = old.activity.task_mut() {
            attempt.cancel_check(&mut player.effects);
        }
        let old_id = classroom.run_id.replace(player.active_run.id);
        classroom.parked.extend(old_id.map(|id| (id, old)));
        classroom.parked.retain(|(id, _)| player.is_parked(*id));
        // Undo can bring back an activity that has no place beside a lesson's card.
        if let (Activity::Practice(_) | Activity::Figure(_), View::Guided) =
            (&classroom.run.activity, player.view())
        {
            player.enter_view(View::Explore);
        }
        self.close_navigation();
        self.player.modal.close(dialogs::PROGRESS);
        self.follow_view();
        self.select_program_version();
        self.arrive_at_stop();
    }

    /// Changes the view without requesting full screen.
    pub(crate) fn enter_view(&mut self, view: View) {
        self.player.enter_view(view);
        self.follow_view();
    }
}
