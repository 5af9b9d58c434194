//! Advances the run in real time.

pub mod mode;
pub mod narration;
pub mod presentation;
pub(crate) mod probe_driver;
pub mod speed;
mod stop;
pub mod tour;

use quorate_core::ids::Micros;
use quorate_run::Deadline;
use quorate_view::playback::pace::Frame;

use crate::{ActiveRun, Clock, PanelData, Simulation};
use speed::{Speed, SpeedControl};
pub use stop::Stop;

/// Interval between updates of the inspector's countdowns.
const INSPECTOR_INTERVAL_MS: f64 = 150.0;
/// Minimum interval between panel updates.
const PANEL_INTERVAL_MS: f64 = 33.0;
/// The same at maximum speed, where each picture may differ from the last. More than six in a second could
/// flash more often than WCAG 2.3.1 allows.
const MAX_SPEED_PANEL_INTERVAL_MS: f64 = 200.0;
/// Time the simulation may take per frame. If it needs more, playback slows down so that the frame
/// rate does not.
pub(crate) const FRAME_BUDGET_MS: f64 = 6.0;
/// The simulated time that one frame covers at maximum speed, if its budget allows.
const MAX_SPEED_STEP: Micros = Micros::from_millis(480);
/// Longer frames are clamped, so that a tab returning from the background does not jump ahead.
const MAX_FRAME_MS: f64 = 100.0;
/// Real time in which the old picture fades out and the new one fades in, after a partition or a heal.
const FADE_MS: f64 = 550.0;

#[derive(Default)]
pub(crate) struct Playback {
    pub speed_control: SpeedControl,
    /// When the panels were last updated.
    refreshed_at_ms: f64,
    /// The progress of the fade from 0 to 1, while there is one.
    pub fade: Option<f64>,
}

impl Playback {
    /// Starts a fade if the sides of a partition have changed since `before`. There is none when
    /// rewinding, at maximum speed or in a block tree, which has its own transitions.
    pub(crate) fn start_fade(&mut self, active: &ActiveRun, before: &PanelData) {
        let PanelData {
            cluster, position, ..
        } = active.panels();
        if cluster.sides != before.cluster.sides {
            let fades = position.step > before.position.step
                && cluster.blocktree.is_none()
                && self.speed_control.speed != Speed::Max;
            self.fade = fades.then_some(0.0);
        }
    }

    /// Advances the fade. Returns `true` if one was in progress, in which case simulated time
    /// must not advance in this frame.
    pub(crate) fn advance_fade(&mut self, frame_ms: f64) -> bool {
        let Some(progress) = self.fade else {
            return false;
        };
        self.fade = Some(progress + frame_ms / FADE_MS).filter(|progress| *progress < 1.0);
        true
    }

    /// Advances simulated time by one frame of `frame_ms` real milliseconds, but not past `stop`.
    pub(crate) fn advance(
        &mut self,
        active: &mut ActiveRun,
        stop: Option<Stop>,
        frame_ms: f64,
        clock: Clock,
    ) {
        let limits = [
            stop.map(|stop| stop.at),
            active.hold_limit(),
            active.next_caption_at(),
        ];
        let limit = limits.into_iter().flatten().min();
        let deadline = Deadline::after(FRAME_BUDGET_MS, clock);
        let SpeedControl { speed, automatic } = self.speed_control;
        if speed != Speed::Max {
            let replay = active.counterexample();
            active.play_frame(Frame {
                duration_ms: frame_ms.clamp(0.0, MAX_FRAME_MS),
                speed: speed.factor(),
                is_automatic: automatic,
                limit,
                scripted_step: replay.and_then(|replay| replay.step_duration(active.now())),
                deadline,
            });
        } else if !is_manual(active) || has_more_to_play(active) {
            let until = active.now().saturating_add(MAX_SPEED_STEP);
            active.advance_until(limit.map_or(until, |limit| until.min(limit)), deadline);
        }
        active.update_in_flight();
    }

    /// Returns `true` if [`Self::advance`] would move time.
    pub(crate) fn can_move(&self, active: &ActiveRun) -> bool {
        let SpeedControl { speed, automatic } = self.speed_control;
        let skips_idle_time = is_manual(active) || automatic && speed != Speed::Max;
        !skips_idle_time || has_more_to_play(active)
    }

    /// Returns `true` if playback has nothing left to do: time cannot move, the panels are up to date, and no
    /// hold can follow.
    pub(crate) fn is_at_rest(&self, active: &ActiveRun) -> bool {
        let is_shown = active.panels().revision == active.run().revision()
            && active.inspector_time() == active.now();
        is_shown && !self.can_move(active) && !active.may_hold()
    }

    /// Returns `true` if the panels may be updated again.
    pub(crate) fn is_refresh_due(&self, now_ms: f64) -> bool {
        let interval_ms = match self.speed_control.speed {
            Speed::Max => MAX_SPEED_PANEL_INTERVAL_MS,
            _ => PANEL_INTERVAL_MS,
        };
        now_ms - self.refreshed_at_ms > interval_ms
    }

    pub(crate) fn record_refresh(&mut self, now_ms: f64) {
        self.refreshed_at_ms = now_ms;
    }

    /// Updates the time that the inspector shows, if an update is due. Returns `true` if it has changed.
    pub(crate) fn tick_inspector_clock(&mut self, active: &mut ActiveRun, now_ms: f64) -> bool {
        let is_due = active.now() > active.inspector_time()
            && now_ms - self.refreshed_at_ms > INSPECTOR_INTERVAL_MS;
        if is_due {
            active.update_inspector_time();
            self.refreshed_at_ms = now_ms;
        }
        is_due
    }
}

fn has_more_to_play(active: &ActiveRun) -> bool {
    let has_event = |shown: &Simulation| shown.run().next_event_at().is_some();
    active.simulations().any(has_event)
        || active.next_stop().is_some()
        || active.next_caption_at().is_some()
        || active.is_dwelling()
        || active.is_worth_watching()
}

fn is_manual(active: &ActiveRun) -> bool {
    active.simulations().all(|shown| shown.run().is_manual())
}
