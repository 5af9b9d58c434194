//! Moves the cursor, at once or by a *replay*, which simulates towards a distant position in time slices.

use quorate_core::ids::Micros;
use quorate_run::{BranchId, Deadline, Replay, ReplayOutcome, Run};

use super::{ActiveRun, sandbox};

/// Where to move the cursor. Unless noted, it stays within what has been simulated.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Seek {
    /// The earliest retained position. If the user's first action turns manual mode on at time
    /// zero, the cursor stops after that action.
    Start,
    End,
    Time(Micros),
    /// The position just after the given number of events.
    Step(u64),
    /// The position after the next event, which is simulated if necessary.
    NextEvent,
    PreviousEvent,
    /// The same time on another branch.
    Branch(BranchId),
    /// Simulates up to this time if necessary. That blocks the page, so the time must be near.
    Simulate(Micros),
    /// Simulates up to the given time if necessary, but stops before the action with the given index.
    BeforeAction(usize, Micros),
    /// Simulates towards this later time, but gives up after a bounded number of events.
    Approach(Micros),
}

impl Seek {
    pub(super) fn apply(self, run: &mut Run) {
        match self {
            Seek::Start => run.seek_to_step(run.earliest_position().step),
            Seek::End => run.seek_to_time(run.end().at),
            Seek::Time(time) => run.seek_to_time(time),
            Seek::Step(step) => run.seek_to_step(step),
            Seek::NextEvent => run.step_forward(),
            Seek::PreviousEvent => run.step_back(),
            Seek::Branch(branch) => run.switch_branch(branch),
            Seek::Simulate(time) => run.seek_or_simulate(time),
            Seek::BeforeAction(index, time) => run.seek_before_action(index, time),
            Seek::Approach(time) => _ = run.advance_bounded(time),
        }
    }
}

impl ActiveRun {
    /// Pauses and moves the cursor.
    pub fn seek(&mut self, seek: Seek) {
        self.play_state.release_hold();
        self.play_state.pause();
        seek.apply(self.simulation.run_mut());
        if seek == Seek::Start {
            self.resume_manual_mode();
        }
        self.simulation.update_inspector_time();
        self.sync_context();
    }

    /// Advances a new sandbox until it is ready for the first write, for example past the first election.
    pub(crate) fn advance_until_ready(&mut self) {
        sandbox::advance_until_ready(self.simulation.run_mut());
    }

    pub fn is_replaying(&self) -> bool {
        self.replay.is_some()
    }

    /// Returns the progress of the replay, if there is one.
    pub fn replay_percent(&self) -> Option<u8> {
        Some((self.replay.as_ref()?.progress(self.run()) * 100.0) as u8)
    }

    pub(crate) fn start_replay(&mut self, replay: Replay) {
        self.replay = Some(replay);
    }

    /// Runs one slice of the replay, if there is one. Returns its outcome if it has ended.
    pub(crate) fn resume_replay(&mut self, deadline: Deadline) -> Option<ReplayOutcome> {
        let outcome = self
            .replay
            .as_mut()?
            .resume(self.simulation.run_mut(), deadline)?;
        self.end_replay();
        self.pause_at_requested_stop();
        Some(outcome)
    }

    /// Drops the replay and shows the position that it has reached.
    pub(crate) fn end_replay(&mut self) {
        self.replay = None;
        self.rebuild_panels();
    }
}
