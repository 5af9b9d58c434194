//! The per-frame update: advances playback and refreshes the panel data.

use super::Player;
use crate::{MenuId, Simulation};

impl Player {
    /// Starts a frame by advancing time. Returns `true` if more than the messages in flight must be
    /// redrawn.
    pub(crate) fn advance(&mut self, frame_ms: f64) -> bool {
        if self.active_run.is_replaying() {
            return self.resume_replay();
        }
        if self.playback.advance_fade(frame_ms) {
            return true;
        }
        self.active_run
            .start_frame(self.waits_for_user(), self.clock);
        self.active_run.is_playing() && !self.is_stage_covered() && self.play_frame(frame_ms)
    }

    /// Advances the run that is playing. Returns `true` if its caption has changed or it has ended.
    fn play_frame(&mut self, frame_ms: f64) -> bool {
        let next_caption = self.active_run.next_caption_at();
        let mut has_changed = false;
        if let Some(tour) = self.tour() {
            has_changed = self.advance_tour(tour, frame_ms);
        } else {
            let stop = self.active_run.next_stop();
            self.playback
                .advance(&mut self.active_run, stop, frame_ms, self.clock);
        }
        let active = &mut self.active_run;
        active.pause_at_requested_stop();
        if let Err(storm) = active.run().check_message_storm() {
            active.pause();
            active.rebuild_panels();
            self.toasts.add_persistent(storm);
            self.toasts.tie_latest_to(active.context_id());
            has_changed = true;
        }
        active.sync_second_time(self.clock);
        has_changed || active.next_caption_at() != next_caption
    }

    /// Ends a frame by updating the panel data, if that is due. Returns `true` if anything changed.
    pub(crate) fn refresh_if_due(&mut self) -> bool {
        if self.active_run.is_replaying() || self.stage_fade().is_some() {
            return false;
        }
        if !self.active_run.is_playing() {
            let has_work = self.is_probing() || self.active_run.is_second_behind();
            return has_work && self.refresh();
        }
        let now_ms = (self.clock)();
        if !self.playback.is_refresh_due(now_ms) {
            return false;
        }
        if self.refresh() {
            self.playback.record_refresh(now_ms);
            return true;
        }
        self.playback
            .tick_inspector_clock(&mut self.active_run, now_ms)
    }

    /// Returns the progress, from 0 to 1, of the fade that follows a partition or a heal.
    /// Returns `None` if there is no fade.
    pub fn stage_fade(&self) -> Option<f64> {
        self.playback.fade
    }

    /// Returns `true` if another frame is needed even without input.
    pub fn is_busy(&self) -> bool {
        let active = &self.active_run;
        self.is_advancing()
            || self.stage_fade().is_some()
            || active.is_replaying()
            || active.is_second_behind()
            || self.is_probing()
            || active.constraints().is_busy
    }

    /// Returns `true` if the run is playing and has something left to play or show. Otherwise time
    /// stands still until the user acts.
    pub fn is_advancing(&self) -> bool {
        let active = &self.active_run;
        active.is_playing()
            && !self.is_stage_covered()
            && (self.tour().is_some() || !self.playback.is_at_rest(active))
    }

    /// Returns `true` while a node's menu is open. Playback waits then, so that the menu hides no event.
    fn is_stage_covered(&self) -> bool {
        self.open_menu == Some(MenuId::Node) && self.active_run.selected_node().is_some()
    }

    /// Returns `true` while a run's availability is being diagnosed by simulating ahead.
    fn is_probing(&self) -> bool {
        self.active_run.simulations().any(Simulation::is_probing)
    }

    /// Updates the panel data and reacts to what is new in it, for example by pausing at a violation.
    /// Returns `true` if anything changed.
    pub(crate) fn refresh(&mut self) -> bool {
        self.active_run
            .set_wants_phases(self.preferences.shows_phases);
        self.toasts
            .dismiss_other_contexts(self.active_run.context_id());
        if self.active_run.is_replaying() {
            return false;
        }
        let has_paused = self.active_run.pause_at_requested_stop();
        let pauses_at_violation = self.active_run.is_playing() && {
            let stop = self.tour_stop().or(self.active_run.next_stop());
            stop.is_none_or(|stop| stop.pauses_at_violation)
        };
        self.sync_comparison();
        let second_changed = self
            .active_run
            .refresh_comparison(pauses_at_violation, self.clock);
        let before = self.active_run.refresh(self.clock);
        let Some(before) = before else {
            return second_changed || has_paused;
        };
        if !self.reduced_motion() {
            self.playback.start_fade(&self.active_run, &before);
        }
        if self.active_run.panels().position.step > before.position.step {
            self.active_run.follow_requests(&before.cluster);
            if pauses_at_violation && self.active_run.pause_at_violation(&before) {
                self.active_run.refresh_comparison(false, self.clock);
            }
        }
        true
    }
}
