//! Simulates the active run towards a distant position (a *replay*), one time slice per frame, and
//! tells the user if the replay stops early.

use quorate_core::ids::Micros;
use quorate_core::msg;
use quorate_run::{Deadline, Replay, ReplayOutcome};

use super::Player;
use crate::ToastKind;

/// How long a replay may block the page at a time.
const SLICE_MS: f64 = 40.0;

impl Player {
    /// Moves the cursor to a time that may not have been simulated yet. If that takes longer than
    /// one time slice, the simulation continues in later frames.
    pub fn replay_to(&mut self, time: Micros) {
        self.start_replay(Replay::to_time(time));
    }

    pub fn start_replay(&mut self, replay: Replay) {
        self.active_run.start_replay(replay);
        self.resume_replay();
    }

    /// Runs one slice of the replay, if there is one. Returns `true` if its progress has changed.
    pub(super) fn resume_replay(&mut self) -> bool {
        let active = &mut self.active_run;
        let percent_before = active.replay_percent();
        let deadline = Deadline::after(SLICE_MS, self.clock);
        if active.resume_replay(deadline) == Some(ReplayOutcome::NotReached) {
            active.pause();
            let not_reached = msg!("replay.not_reached", time = active.now());
            let storm = active.run().check_message_storm().err();
            self.toasts.add_persistent(storm.unwrap_or(not_reached));
            self.toasts.tie_latest_to(active.subject_id());
        }
        active.replay_percent() != percent_before
    }

    /// Stops the replay where it is, if there is one.
    pub fn cancel_replay(&mut self) {
        if self.active_run.is_replaying() {
            self.active_run.end_replay();
            self.active_run.pause();
            let text = msg!("replay.canceled", time = self.active_run.now());
            self.toasts.add(ToastKind::Info, text, None);
            self.toasts.tie_latest_to(self.active_run.subject_id());
        }
    }
}
