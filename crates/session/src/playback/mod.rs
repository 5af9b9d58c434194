//! Advances the run in real time.

pub mod narration;
pub mod presentation;
pub(crate) mod probe_driver;
pub mod speed;

use quorate_core::ids::Micros;
use quorate_protocols::view_model::VerdictKind;
use quorate_run::first_broken;
use quorate_run::view_model::{Moment, Outcome};

use crate::{ActiveRun, Clock, Shown};
use speed::{Pace, Scenery, Speed};

/// Interval between updates of the inspector's countdowns.
const SLOW_CLOCK_MS: f64 = 150.0;
/// Minimum interval between panel updates, normally and at maximum speed.
const PANEL_INTERVAL_MS: f64 = 33.0;
const MAX_SPEED_PANEL_INTERVAL_MS: f64 = 100.0;
/// Time the simulation may take per frame. Beyond it, simulated time slows down instead.
const FRAME_BUDGET_MS: f64 = 6.0;
/// Number of steps per frame at maximum speed.
const MAX_SPEED_STEPS: usize = 8;
/// Real time within which playback reaches the next caption or the answer to a question.
const MAX_WAIT_MS: f64 = 7_000.0;

/// The part of a run between two captions.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Leg {
    pub from: Micros,
    pub to: Micros,
}

/// What a lesson requires of playback.
#[derive(Clone, Copy)]
pub(crate) struct Limits {
    /// Playback must not pass this time.
    pub stop_at: Option<Micros>,
    /// Simulated time from the question to its answer, while the user waits for it.
    pub time_to_answer: Option<Micros>,
}

#[derive(Default)]
pub(crate) struct Playback {
    pace: Pace,
    /// When the panels were last updated.
    refreshed_at_ms: f64,
}

impl Playback {
    pub fn pace(&self) -> Pace {
        self.pace
    }

    pub fn set_speed(&mut self, speed: Speed) {
        self.pace.speed = speed;
    }

    pub fn set_automatic(&mut self, automatic: bool) {
        self.pace.automatic = automatic;
    }

    /// Advances simulated time by one frame of `frame_ms` real milliseconds.
    pub fn advance(&mut self, stage: &mut ActiveRun, frame_ms: f64, limits: Limits, clock: Clock) {
        let leg_end = stage.leg.map(|leg| leg.to);
        let stop = limits.stop_at.into_iter().chain(leg_end).min();
        let leg_length = stage.leg.map(|leg| leg.to.minus(leg.from));
        let awaited = leg_length.or(limits.time_to_answer).unwrap_or_default();
        let min_step = Micros((awaited.0 as f64 * frame_ms.min(50.0) / MAX_WAIT_MS) as u64);
        let factor = stage
            .counterexample()
            .map_or(1.0, |it| it.pace(stage.now()));
        let started = clock();
        let is_over_budget = || clock() - started > FRAME_BUDGET_MS;
        let mut dots = stage.dots.iter();
        let flying =
            dots.any(|dot| !dot.background && dot.lost.is_none()) || stage.shown.stage.is_moving();
        let background = !stage.dots.is_empty();
        let run = &mut stage.run;
        for _ in 0..MAX_SPEED_STEPS {
            let scenery = Scenery {
                now: run.moment().at,
                // Time must reach the stop even if no events are left.
                next_event: run.next_event_at().or(stop),
                flying,
                background,
            };
            let target = self.pace.target(frame_ms * factor, scenery);
            let target = target.max(run.moment().at.plus(min_step));
            let target = stop.map_or(target, |stop| target.min(stop));
            // Go event by event, so that the budget can interrupt a burst.
            while let Some(next) = run.next_event_at().filter(|next| *next <= target)
                && !is_over_budget()
            {
                run.advance_to(next);
            }
            if is_over_budget() {
                break;
            }
            run.advance_to(target);
            if self.pace.speed != Speed::Max {
                break;
            }
        }
        run.dots(&mut stage.dots);
    }

    /// Returns `true` if the panels may be updated again.
    pub fn is_refresh_due(&self, now_ms: f64) -> bool {
        let interval_ms = match self.pace.speed {
            Speed::Max => MAX_SPEED_PANEL_INTERVAL_MS,
            _ => PANEL_INTERVAL_MS,
        };
        now_ms - self.refreshed_at_ms > interval_ms
    }

    pub fn record_refresh(&mut self, now_ms: f64) {
        self.refreshed_at_ms = now_ms;
    }

    /// Advances the inspector's clock if that is due. Returns `true` if it moved.
    pub fn tick_slow_clock(&mut self, stage: &mut ActiveRun, now_ms: f64) -> bool {
        let is_due = stage.now() > stage.slow_now && now_ms - self.refreshed_at_ms > SLOW_CLOCK_MS;
        if is_due {
            stage.slow_now = stage.now();
            self.refreshed_at_ms = now_ms;
        }
        is_due
    }

    /// Starts a moment of slow motion if something was decided since `before`.
    pub fn highlight_decision(&mut self, stage: &ActiveRun, before: &Shown) {
        let shown = &stage.shown;
        let kind = shown.stage.scene.verdict.kind;
        let is_notable = matches!(
            kind,
            VerdictKind::Committed | VerdictKind::Blocked | VerdictKind::Broken
        );
        let status_changed = is_notable && kind != before.stage.scene.verdict.kind;
        let mut quorums = shown.stage.gatherings.iter();
        let decided =
            quorums.any(|it| it.outcome == Outcome::Decided && it.since > before.moment.at);
        // Under continuous load a single decision is not worth a closer look.
        let is_under_load = stage.base.clients.busy_every.is_some();
        if (decided || status_changed) && !is_under_load && self.pace.speed <= Speed::One {
            self.pace.decision();
        }
    }
}

/// Pauses at the end of the current segment. Returns `true` if it was reached.
pub(crate) fn pause_at_caption(stage: &mut ActiveRun) -> bool {
    let has_arrived = stage.leg.is_some_and(|leg| stage.now() >= leg.to);
    if has_arrived {
        stage.leg = None;
        stage.playing = false;
    }
    has_arrived
}

/// Pauses at the first property violation since `before`, rewinding if playback has passed it.
pub(crate) fn pause_at_violation(stage: &mut ActiveRun, before: &Shown) {
    let Some(first) = first_broken(&before.promises, &stage.shown.promises) else {
        return;
    };
    let (violated_at, now) = (first.broken_at, stage.shown.moment);
    stage.playing = false;
    let is_past = |it: &Moment| (it.at, it.step) < (now.at, now.step);
    if let Some(moment) = violated_at.filter(is_past) {
        stage.run.go_to_break(moment);
        stage.rebuild_shown(None);
    }
}
