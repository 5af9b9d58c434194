//! Time passes: the run plays on, a lesson stops it at its question, a task is judged.

use quorate_core::{key, say};
use quorate_protocols::view_model::VerdictKind;
use quorate_run::first_broken;
use quorate_run::view_model::{Moment, Outcome};

use super::speed::{Scenery, Speed};
use crate::{Intent, Session, Shown, ToastKind};

/// How often the inspector's count-downs move.
const SLOW_CLOCK_MS: f64 = 150.0;

/// How often all but the messages follows where an event comes every frame, and at the highest
/// speed. An event that comes alone is shown with the next frame.
const CROWDED_MS: f64 = 33.0;
const SPRINT_PANELS_MS: f64 = 100.0;

/// How long the simulation may take of a frame. Where more happens, time passes more slowly instead.
const BUDGET_MS: f64 = 6.0;
/// At the highest speed it may do the step of a frame so many times in that time.
const SPRINT_STEPS: usize = 8;

impl Session {
    /// Lets so many milliseconds pass; true when there is more to draw anew than messages.
    pub fn frame(&mut self, frame_ms: f64) -> bool {
        let mut changed =
            self.toasts.pass(frame_ms) | self.pass_overlap(frame_ms) | self.pass_welcome(frame_ms);
        changed |= self.pass_program(frame_ms);
        if self.stage.playing {
            self.advance(frame_ms);
            changed |= self.follow_lesson() | self.stop_at_caption();
            self.keep_up();
            changed |= self.renew_in_time();
        }
        if !self.stage.playing && self.is_probing() {
            changed |= self.refresh();
        }
        changed | self.judge((self.clock)())
    }

    /// Whether something goes on by itself, so that another frame is needed.
    pub fn is_busy(&self) -> bool {
        self.stage.playing
            || self.is_probing()
            || self.is_to_judge()
            || self.is_program_waiting()
            || self.toasts.is_passing()
            || self.is_overlap_moving()
    }

    /// Whether there is more to find out about what is shown.
    fn is_probing(&self) -> bool {
        let beside = self.stage.beside.as_ref();
        self.stage.is_probing() || beside.is_some_and(|beside| beside.stage.is_probing())
    }

    /// Renews the panels, though not with every frame of a crowded run.
    fn renew_in_time(&mut self) -> bool {
        let now_ms = (self.clock)();
        let pause_ms = match self.pace.speed {
            Speed::Max => SPRINT_PANELS_MS,
            _ => CROWDED_MS,
        };
        if now_ms - self.shown_at_ms <= pause_ms {
            return false;
        }
        if self.refresh() {
            self.shown_at_ms = now_ms;
            return true;
        }
        let now = self.stage.run.moment().at;
        let moves = now > self.stage.slow_now && now_ms - self.shown_at_ms > SLOW_CLOCK_MS;
        if moves {
            self.stage.slow_now = now;
            self.shown_at_ms = now_ms;
        }
        moves
    }

    /// Renews everything the panels show; true when there is something to draw anew.
    pub(crate) fn refresh(&mut self) -> bool {
        let beside = self.follow();
        let Some(before) = self.stage.refresh(self.clock) else {
            return beside;
        };
        self.notice(&before);
        true
    }

    /// Draws attention to what just happened: a decision, or a promise that broke.
    fn notice(&mut self, before: &Shown) {
        let shown = &self.stage.shown;
        let kind = shown.stage.scene.verdict.kind;
        let forward = shown.moment.step > before.moment.step;
        let counts = matches!(
            kind,
            VerdictKind::Committed | VerdictKind::Blocked | VerdictKind::Broken
        );
        let since = before.moment.at;
        let mut gatherings = shown.stage.gatherings.iter();
        let closes = gatherings.any(|it| it.outcome == Outcome::Decided && it.since > since);
        // Where requests come all the time, each decision is one of many.
        let is_busy = self.stage.base.clients.busy_every.is_some();
        let changes = counts && kind != before.stage.scene.verdict.kind;
        if forward && (closes || changes) && !is_busy && self.pace.speed <= Speed::One {
            self.pace.decision();
        }
        let has_parted = shown.lanes.len() > before.lanes.len();
        // A lesson goes on to where its answer can be seen.
        if forward && self.stage.playing && self.stop_at().is_none() {
            self.stop_where_it_broke(before);
        }
        if has_parted {
            let undo = Some((key!("transport.undo"), Intent::Undo));
            self.toasts.add(ToastKind::Info, say!("toast.branch"), undo);
        }
    }

    /// Stops where a promise broke just now: this is what the run was made for.
    fn stop_where_it_broke(&mut self, before: &Shown) {
        // At the highest speed several may have broken since.
        let Some(first) = first_broken(&before.promises, &self.stage.shown.promises) else {
            return;
        };
        let moment = first.broken_at;
        self.stage.playing = false;
        let shown = self.stage.shown.moment;
        let gone_on = |it: &Moment| (it.at, it.step) < (shown.at, shown.step);
        if let Some(moment) = moment.filter(gone_on) {
            self.stage.run.go_to_break(moment);
            self.stage.show_anew(None);
        }
    }

    /// Lets simulated time pass.
    fn advance(&mut self, frame_ms: f64) {
        let leg = self.stage.leg.map(|leg| leg.to);
        let stop = self.stop_at().into_iter().chain(leg).min();
        let hurry = self.hurry(frame_ms);
        let sprints = self.pace.speed == Speed::Max;
        let pace = self.hunt_pace(self.stage.run.moment().at);
        let clock = self.clock;
        let started = clock();
        let spent = || clock() - started > BUDGET_MS;
        let dots = self.stage.dots.iter();
        let flying = dots
            .clone()
            .any(|dot| !dot.background && dot.lost.is_none())
            || self.stage.shown.stage.is_moving();
        let background = dots.len() > 0;
        let run = &mut self.stage.run;
        for _ in 0..SPRINT_STEPS {
            let scenery = Scenery {
                now: run.moment().at,
                // Where nothing happens any more, time still comes to where it is to stop.
                next_event: run.next_event_at().or(stop),
                flying,
                background,
            };
            let target = self.pace.target(frame_ms * pace, scenery);
            let target = target.max(run.moment().at.plus(hurry));
            let target = stop.map_or(target, |stop| target.min(stop));
            // From one event to the next, so that a crowded moment can be left in its midst.
            while let Some(next) = run.next_event_at().filter(|next| *next <= target)
                && !spent()
            {
                run.advance_to(next);
            }
            if spent() {
                break;
            }
            run.advance_to(target);
            if !sprints {
                break;
            }
        }
        self.stage.find_dots();
    }

    /// Whoever goes from caption to caption has time to read each.
    fn stop_at_caption(&mut self) -> bool {
        let now = self.stage.run.moment().at;
        let there = self.stage.leg.is_some_and(|leg| now >= leg.to);
        if there {
            self.stage.leg = None;
            self.stage.playing = false;
        }
        there
    }
}
