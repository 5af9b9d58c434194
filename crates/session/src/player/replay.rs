//! Simulates the active run towards a distant position (a *replay*), one time slice per frame, and
//! tells the user if the replay stops early.

use quorate_core::ids::Micros;
use quorate_core::msg;
use quorate_run::{Replay, ReplayOutcome};

use super::Player;
use crate::ToastKind;

impl Player {
    /// Moves the cursor to a time that may not have been simulated yet. If that takes longer than
    /// one time slice, the simulation continues in later frames.
    pub fn replay_to(&mut self, time: Micros) {
        self.active_run.start_replay(Replay::to_time(time));
        self.resume_replay();
    }

    /// Runs one slice of the replay, if there is one. Returns `true` if its progress has changed.
    pub fn resume_replay(&mut self) -> bool {
        let percent_before = self.active_run.replay_percent();
        if self.active_run.resume_replay(self.clock) == Some(ReplayOutcome::NotReached) {
            self.active_run.playing = false;
            let time = self.active_run.now();
            let storm = self.active_run.run.check_message_storm().err();
            self.toasts
                .add_persistent(storm.unwrap_or_else(|| msg!("replay.not_reached", time = time)));
        }
        if !self.active_run.is_replaying() {
            self.active_run.pause_at_requested_stop();
        }
        self.active_run.replay_percent() != percent_before
    }

    /// Stops the replay where it is, if there is one.
    pub fn cancel_replay(&mut self) {
        if self.active_run.is_replaying() {
            self.active_run.end_replay();
            self.active_run.playing = false;
            let text = msg!("replay.canceled", time = self.active_run.now());
            self.toasts.add(ToastKind::Info, text, None);
        }
    }
}
