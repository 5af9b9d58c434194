//! Whether a run is playing, and what will pause it.
//!
//! A [`PlayState`] only records whether time should move. Its fields are private, so playback
//! starts and stops only through its methods. [`playback`](crate::playback) does the moving.

mod hold;

use quorate_core::ids::Micros;
use quorate_view::playback::pace::Pace;
use serde::{Deserialize, Serialize};

use crate::playback::Stop;
use crate::playback::tour::Tour;
pub use hold::Hold;
use hold::HoldPlan;

#[derive(Default)]
pub(super) struct PlayState {
    motion: Motion,
    pace: Pace,
    hold_plan: HoldPlan,
    /// The state of the run's *tour*, which plays it caption by caption up to the end time that its author
    /// has set. `None` if the run has no tour.
    tour: Option<Tour>,
}

/// Whether playback is running, and until when. The requested stop is stored in a variant, so
/// pausing always discards it.
#[derive(Clone, Copy, Default)]
enum Motion {
    #[default]
    Paused,
    Playing,
    /// Plays up to the *requested stop*, the time at which the user has asked to pause, such as the next
    /// caption.
    PlayingTo(Stop),
    /// Plays until nothing on the stage moves. Used after an action in manual mode, so that
    /// playback does not go on to perform the scenario's later actions.
    PlayingToRest,
}

/// What a [`RestorePoint`](crate::document::RestorePoint) keeps of a play state.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct SavedPlayState {
    pub is_playing: bool,
    pub tour: Option<Tour>,
}

/// The state of playback before the user rewound to an earlier request. See [`PlayState::suspend`].
pub(super) struct SuspendedPlayback {
    motion: Motion,
    hold_plan: HoldPlan,
}

impl PlayState {
    pub(super) fn is_playing(&self) -> bool {
        !matches!(self.motion, Motion::Paused)
    }

    /// Starts playback. If it is already running, any requested stop is kept.
    pub(super) fn play(&mut self) {
        if !self.is_playing() {
            self.motion = Motion::Playing;
        }
    }

    pub(super) fn play_to(&mut self, stop: Stop) {
        self.motion = Motion::PlayingTo(stop);
    }

    pub(super) fn play_to_rest(&mut self) {
        self.motion = Motion::PlayingToRest;
    }

    pub(super) fn pause(&mut self) {
        self.motion = Motion::Paused;
        self.pace.rest();
    }

    pub(super) fn requested_stop(&self) -> Option<Stop> {
        match self.motion {
            Motion::PlayingTo(stop) => Some(stop),
            Motion::Paused | Motion::Playing | Motion::PlayingToRest => None,
        }
    }

    /// Lets playback continue past the requested stop.
    pub(super) fn release_stop(&mut self) {
        if let Motion::PlayingTo(_) = self.motion {
            self.motion = Motion::Playing;
        }
    }

    /// Pauses if `now` is at or past the requested stop. Returns `true` if it is.
    pub(super) fn pause_at_stop(&mut self, now: Micros) -> bool {
        let has_arrived = self.requested_stop().is_some_and(|stop| now >= stop.at);
        if has_arrived {
            self.pause();
        }
        has_arrived
    }

    pub(super) fn pauses_at_rest(&self) -> bool {
        matches!(self.motion, Motion::PlayingToRest)
    }

    /// Cancels [`PlayState::play_to_rest`], so that playback continues even when nothing moves.
    pub(super) fn release_rest(&mut self) {
        if self.pauses_at_rest() {
            self.motion = Motion::Playing;
        }
    }

    pub(super) fn is_dwelling(&self) -> bool {
        self.pace.is_dwelling()
    }

    pub(super) fn pace_mut(&mut self) -> &mut Pace {
        &mut self.pace
    }

    pub(super) fn tour(&self) -> Option<Tour> {
        self.tour
    }

    pub(super) fn set_tour(&mut self, tour: Option<Tour>) {
        self.tour = tour;
    }

    /// Discards the requested stop, the state of automatic speed changes (`Pace`) and the planned hold,
    /// without pausing. They are valid only for the branch and position at which they were computed.
    pub(super) fn forget_plans(&mut self) {
        self.release_stop();
        self.release_rest();
        self.pace = Pace::default();
        self.hold_plan = HoldPlan::default();
    }

    /// Pauses, and returns what [`PlayState::resume`] needs to continue as before.
    pub(super) fn suspend(&mut self) -> SuspendedPlayback {
        SuspendedPlayback {
            motion: std::mem::take(&mut self.motion),
            hold_plan: std::mem::take(&mut self.hold_plan),
        }
    }

    pub(super) fn resume(&mut self, suspended: SuspendedPlayback) {
        self.motion = suspended.motion;
        self.hold_plan = suspended.hold_plan;
    }

    pub(super) fn save(&self) -> SavedPlayState {
        SavedPlayState {
            // The requested stop is not saved. Playback towards a stop is therefore saved as
            // paused, or it would run past the stop when restored.
            is_playing: matches!(self.motion, Motion::Playing),
            tour: self.tour,
        }
    }

    pub(super) fn restore(saved: SavedPlayState) -> PlayState {
        let mut play_state = PlayState {
            tour: saved.tour,
            ..PlayState::default()
        };
        if saved.is_playing {
            play_state.play();
        }
        play_state
    }
}
