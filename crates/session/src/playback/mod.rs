//! Advances the run in real time.

pub mod mode;
pub mod narration;
pub(crate) mod pacing;
pub mod presentation;
pub(crate) mod probe_driver;
pub mod speed;
mod stop;
pub mod tour;

use quorate_core::ids::Micros;
use quorate_run::Deadline;
use quorate_view::spotlight::Severity;

use crate::{ActiveRun, Clock, PanelData, Simulation};
use speed::{NetworkActivity, Speed, SpeedControl};
pub use stop::Stop;

/// Interval between updates of the inspector's countdowns.
const INSPECTOR_INTERVAL_MS: f64 = 150.0;
/// Minimum interval between panel updates, normally and at maximum speed.
const PANEL_INTERVAL_MS: f64 = 33.0;
const MAX_SPEED_PANEL_INTERVAL_MS: f64 = 100.0;
/// Time the simulation may take per frame. If it needs more, playback slows down so that the frame
/// rate does not.
pub(crate) const FRAME_BUDGET_MS: f64 = 6.0;
/// Number of steps per frame at maximum speed.
const MAX_SPEED_STEPS: usize = 8;
/// Real time within which playback reaches the next caption or the answer to a question.
const MAX_WAIT_MS: f64 = 7_000.0;
/// When playback speeds up to reach a caption or an answer, longer frames count as this long.
const SLOW_FRAME_MS: f64 = 50.0;
/// Real time in which the nodes slide to their places after a partition or a heal.
const SLIDE_MS: f64 = 550.0;

#[derive(Default)]
pub(crate) struct Playback {
    pub speed_control: SpeedControl,
    /// When the panels were last updated.
    refreshed_at_ms: f64,
    /// The progress of the slide from 0 to 1, while there is one.
    pub slide: Option<f64>,
}

impl Playback {
    /// Starts a slide if the sides of a partition have changed since `before`. There is none when
    /// rewinding, at maximum speed or in a block tree, which has its own transitions.
    pub(crate) fn start_slide(&mut self, active: &ActiveRun, before: &PanelData) {
        let PanelData {
            cluster, position, ..
        } = active.panels();
        if cluster.sides != before.cluster.sides {
            let slides = position.step > before.position.step
                && cluster.blocktree.is_none()
                && self.speed_control.speed != Speed::Max;
            self.slide = slides.then_some(0.0);
        }
    }

    /// Advances the slide. Returns `true` if there was one, during which time must stand still.
    pub(crate) fn advance_slide(&mut self, frame_ms: f64) -> bool {
        let Some(progress) = self.slide else {
            return false;
        };
        self.slide = Some(progress + frame_ms / SLIDE_MS).filter(|progress| *progress < 1.0);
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
        let wait_duration = stop.map_or(Micros::ZERO, |stop| stop.wait);
        let stop = stop.map(|stop| stop.at);
        let stop = stop.into_iter().chain(active.hold_limit()).min();
        let min_step =
            Micros((wait_duration.0 as f64 * frame_ms.min(SLOW_FRAME_MS) / MAX_WAIT_MS) as u64);
        let factor = active
            .counterexample()
            .map_or(1.0, |replay| replay.speed_factor(active.now()));
        let deadline = Deadline::after(FRAME_BUDGET_MS, clock);
        let has_foreground_traffic = active.has_foreground_traffic();
        let has_traffic = active.simulations().any(|run| !run.in_flight().is_empty());
        let second = active.second();
        let second_event = second.and_then(|second| second.run().next_event_at());
        let paced_ms = self.speed_control.paced_frame_ms(frame_ms);
        let paced_time = active.pacing().min_time(active.now(), paced_ms);
        let next_caption = active.next_caption_at();
        let is_manual = is_manual(active);

        for _ in 0..MAX_SPEED_STEPS {
            let now = active.now();
            let events = [
                active.run().next_event_at(),
                second_event.filter(|at| *at > now),
            ];
            let next_event = events.into_iter().flatten().min();
            let activity = NetworkActivity {
                now,
                // Time must reach the stop and the captions even if no events are left.
                next_event: next_event.or(stop).or(next_caption),
                has_foreground_traffic,
                has_traffic,
                is_manual,
            };
            let target = self.speed_control.next_time(frame_ms * factor, activity);
            let target = target.max(now.saturating_add(min_step));
            let target = target.max(paced_time);
            let target = stop.map_or(target, |stop| target.min(stop));
            let is_reached = active.advance_until(target, deadline);
            if !is_reached || self.speed_control.speed != Speed::Max || deadline.has_passed() {
                break;
            }
        }
        active.update_in_flight();
    }

    /// Returns `true` if [`Self::advance`] would not move time, and the panels have caught up.
    pub(crate) fn is_at_rest(&self, active: &ActiveRun) -> bool {
        let has_event = |shown: &Simulation| shown.run().next_event_at().is_some();
        let has_more_to_play = active.simulations().any(has_event)
            || active.next_stop().is_some()
            || active.next_caption_at().is_some()
            || active.pacing().covers(active.now())
            || active.may_hold()
            || active.has_foreground_traffic();
        let is_shown = active.panels().revision == active.run().revision()
            && active.inspector_time() == active.now();
        !has_more_to_play && is_shown && self.speed_control.rests_without_events(is_manual(active))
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

    /// Advances the inspector's clock if that is due. Returns `true` if it moved.
    pub(crate) fn tick_inspector_clock(&mut self, active: &mut ActiveRun, now_ms: f64) -> bool {
        let is_due = active.now() > active.inspector_time()
            && now_ms - self.refreshed_at_ms > INSPECTOR_INTERVAL_MS;
        if is_due {
            active.update_inspector_time();
            self.refreshed_at_ms = now_ms;
        }
        is_due
    }

    /// Starts a short period of slow motion if something was decided since `before`.
    pub(crate) fn highlight_decision(&mut self, active: &ActiveRun, before: &PanelData) {
        let panels = active.panels();
        let status_changed = panels.status.lines.iter().any(|line| {
            let severity = line.severity();
            !matches!(severity, Severity::Neutral | Severity::Pending)
                && before
                    .status
                    .lines
                    .iter()
                    .all(|line| line.severity() != severity)
        });
        let mut quorums = panels.cluster.spotlight.tallies.iter();
        let decided =
            quorums.any(|quorum| quorum.tally.is_decision() && quorum.since > before.position.at);
        if (decided || status_changed)
            && !active.is_under_load()
            && self.speed_control.speed <= Speed::One
        {
            self.speed_control.start_slow_motion();
        }
    }
}

fn is_manual(active: &ActiveRun) -> bool {
    active.simulations().all(|shown| shown.run().is_manual())
}
