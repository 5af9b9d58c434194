//! The per-frame update: advances playback and refreshes the panel data.

use quorate_core::{key, msg};

use super::Session;
use crate::intersection::IntersectionOverlay;
use crate::playback;
use crate::practice::Practice;
use crate::{Intent, RunMode, ToastKind};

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
    pub(super) fn refresh(&mut self) -> bool {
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
}
