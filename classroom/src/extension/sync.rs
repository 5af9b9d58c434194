//! Reacts to the player: its view, the user's actions and the passing of time.

use quorate_session::View;
use quorate_session::extension::Event;

use super::Controller;
use crate::activity::Scene;
use crate::lecture::state::SlideControls;

impl Controller<'_> {
    /// Reacts to an event, and updates the constraints. Returns `true` if anything visible has changed.
    pub(super) fn sync(&mut self, event: Event<'_>) -> bool {
        let mut has_changed = false;
        match event {
            Event::Updated => {}
            Event::Frame(frame_ms) => has_changed = self.tick(frame_ms),
            Event::Acted => {
                self.resume_playing_node();
                self.start_waiting_challenge();
            }
            Event::UrlOpened(url) => {
                self.state_mut().record_url(url);
                self.record_place_url();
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
        // A draft may replace a lesson's run, and a later frame could not change the address.
        if matches!(event, Event::Updated)
            && self.player.view() == View::Guided
            && self.state().editor.is_pending()
        {
            self.run_pending_draft();
        }
        // First settle which activity is on screen, then let it react to the cursor.
        self.follow_view();
        // The Learn view has nothing to show beside a run without a lesson. Undo may bring back such
        // a run, or a slide whose lecture has ended above.
        if matches!(event, Event::Updated) && self.position().is_none() {
            self.player.leave_guided_view();
        }
        self.leave_practice_for_lesson();
        self.leave_figure_for_run();
        self.follow_rewind();
        self.stay_within_challenge();
        has_changed |= self.arrive_at_stop();
        has_changed |= self.grade_challenge();
        self.record_solved_exercise();
        // A page only ever covers a paused run.
        if self.player.active_run.is_playing() {
            self.classroom.page = None;
        }
        if let Event::Updated = event {
            self.sync_check_jobs();
            let classroom = &mut *self.classroom;
            let player = &mut *self.player;
            let practice = Scene::of(&player.active_run).practice();
            // The result of such a job may start playback.
            let practice = practice.filter(|_| classroom.page.is_none());
            classroom
                .practice_jobs
                .sync(practice, &mut player.job_ids, &mut player.effects);
        }
        let mut constraints = self.scene().constraints(self.player);
        // A page pauses the sandbox, which is not how the user has left it.
        constraints.is_borrowed |= self.classroom.page.is_some();
        let chrome = &mut constraints.chrome;
        chrome.section = Some(self.classroom.section(self.player).id());
        chrome.replaces_run = self.classroom.page.is_some();
        chrome.covers_stage |= chrome.replaces_run;
        self.player.active_run.set_constraints(constraints);
        has_changed
    }

    pub(super) fn dismiss_overlay(&mut self) {
        if self.scene().has_intersection_dialog() {
            self.state_mut().intersection = None;
        }
    }

    /// Advances the overlay's animation and the editor's timer.
    fn tick(&mut self, frame_ms: f64) -> bool {
        if self.player.active_run.is_replaying() {
            return false;
        }
        let state = self.state_mut();
        let overlay = state.intersection.as_mut();
        let mut has_changed = overlay.is_some_and(|overlay| overlay.tick(frame_ms));
        if state.editor.tick(frame_ms) {
            self.run_pending_draft();
            has_changed = true;
        }
        has_changed
    }
}
