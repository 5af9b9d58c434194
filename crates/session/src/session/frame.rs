//! The per-frame update: advances playback and refreshes the panel data.

use quorate_core::{key, msg};

use super::Session;
use crate::intersection::IntersectionOverlay;
use crate::playback;
use crate::{Activity, Intent, ToastKind};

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
        if self.active_run.editor.tick(frame_ms) {
            self.run_draft();
            changed = true;
        }
        if self.playback.advance_slide(frame_ms) {
            return true;
        }
        if self.active_run.playing {
            changed |= self.play(frame_ms);
        }
        let has_work = self.is_probing() || self.active_run.comparison.is_behind();
        if !self.active_run.playing && has_work {
            changed |= self.refresh();
        }
        changed | self.tick_activity(frame_ms)
    }

    /// Returns the progress from 0 to 1 while the nodes slide apart or together.
    pub fn slide(&self) -> Option<f64> {
        self.playback.slide
    }

    /// Returns `true` if another frame is needed even without input.
    pub fn is_busy(&self) -> bool {
        let active = &self.active_run;
        active.playing
            || self.slide().is_some()
            || active.is_replaying()
            || active.comparison.is_behind()
            || self.is_probing()
            || active
                .activity
                .challenge()
                .is_some_and(|attempt| attempt.is_stale(active.panels.revision))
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

    /// Advances the intro's demonstration, or grades a challenge. Returns `true` if the intro's
    /// prompt or the challenge's status changes.
    fn tick_activity(&mut self, frame_ms: f64) -> bool {
        let active = &mut self.active_run;
        match &mut active.activity {
            Activity::Intro(intro) => {
                let (cluster, reduced_motion) =
                    (&active.panels.cluster, self.preferences.reduced_motion);
                let before = intro.prompt(cluster, active.playing);
                if let Some(action) = intro.tick(frame_ms, cluster, active.playing, reduced_motion)
                {
                    self.apply_actions(&[action]);
                    self.refresh();
                }
                self.intro_prompt() != Some(before)
            }
            Activity::Challenge(attempt) => {
                attempt.grade(&active.run, active.panels.revision, (self.clock)())
            }
            _ => false,
        }
    }

    /// Pauses if the cursor has reached a stop. Returns `true` if anything has changed.
    pub(super) fn pause_at_stop(&mut self) -> bool {
        let has_changed = self.active_run.arrive_at_stop();
        if has_changed
            && self.active_run.is_asking()
            && let Err(error) = self.show_decision()
        {
            self.toasts.error(error);
        }
        has_changed
    }

    /// Plays one frame. Returns `true` if more than the messages in flight must be redrawn.
    fn play(&mut self, frame_ms: f64) -> bool {
        self.playback
            .advance(&mut self.active_run, frame_ms, self.clock);
        let paused = self.pause_at_stop();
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
    pub(super) fn refresh(&mut self) -> bool {
        self.leave_practice_for_lesson();
        self.leave_figure_for_run();
        if self.active_run.is_replaying() {
            return false;
        }
        let has_paused = self.pause_at_stop();
        let second_changed = self
            .active_run
            .comparison
            .refresh(&self.active_run.run, self.clock);
        let Some(before) = self.active_run.refresh(self.clock) else {
            return second_changed || has_paused;
        };
        if !self.reduced_motion() {
            self.playback.start_slide(&self.active_run, &before);
        }
        let has_branched = self.active_run.panels.branches.len() > before.branches.len();
        if self.active_run.panels.position.step > before.position.step {
            self.playback.highlight_decision(&self.active_run, &before);
            let stop = self.active_run.next_stop();
            if self.active_run.playing && stop.is_none_or(|stop| stop.pauses_at_violation) {
                playback::pause_at_violation(&mut self.active_run, &before);
            }
        }
        if has_branched {
            let undo = Some((key!("playback.undo"), Intent::Undo));
            self.toasts.add(ToastKind::Info, msg!("toast.branch"), undo);
        }
        true
    }
}
