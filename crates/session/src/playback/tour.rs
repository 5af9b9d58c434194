//! Plays a prepared run for someone who watches it alone.
//!
//! A *tour* waits at each caption long enough for it to be read, does not pause at violations, and
//! stops at the run's *conclusion*, the end time that its author has set. It applies only in the
//! Explore view, and only until the user changes the run.

use quorate_core::i18n::with_fallback;
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_run::{BranchId, Deadline};
use quorate_sim::scenario::file::Caption;
use quorate_view::playback::pace::reading_ms;
use serde::{Deserialize, Serialize};

use super::speed::Speed;
use super::{FRAME_BUDGET_MS, Stop};
use crate::{ActiveRun, Edit, Player, Seek, View};

#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct Tour {
    /// The time of the conclusion.
    pub end: Micros,
    /// Whether the user has chosen to continue without the tour and its captions.
    pub(crate) is_left: bool,
    /// Real time for which playback has waited at the cursor, scaled by the speed.
    #[serde(skip)]
    waited_ms: f64,
}

impl Tour {
    pub(crate) fn new(end: Micros) -> Tour {
        Tour {
            end,
            is_left: false,
            waited_ms: 0.0,
        }
    }
}

impl ActiveRun {
    /// Returns `true` if the run has a tour, and the user has taken over from it.
    pub fn has_left_tour(&self) -> bool {
        self.tour()
            .is_some_and(|tour| tour.is_left || self.is_modified())
    }
}

impl Player {
    /// Starts a tour of the run that was just loaded.
    pub fn start_tour(&mut self, end: Micros) {
        self.active_run.set_tour(Some(Tour::new(end)));
        self.active_run.clear_selection();
        self.side_panel.reset();
    }

    /// Returns whether the user is in control of the run, and not watching a lesson, a slide or a tour.
    pub fn is_user_in_control(&self) -> bool {
        self.view == View::Explore && self.tour().is_none()
    }

    /// Returns the run's tour while it controls playback. That requires the Explore view, and a run that the
    /// user has neither changed nor taken over.
    pub fn tour(&self) -> Option<Tour> {
        let active = &self.active_run;
        active.tour().filter(|tour| {
            !tour.is_left
                && self.view == View::Explore
                && active.constraints().captions.is_none()
                && active.counterexample().is_none()
                && !active.is_modified()
        })
    }

    pub fn is_at_conclusion(&self) -> bool {
        self.tour()
            .is_some_and(|tour| self.active_run.now() >= tour.end)
    }

    /// Plays the tour from its start. If the user has added actions to the first branch, the run is
    /// restarted without any of their actions or branches. Otherwise their branches are kept.
    pub(crate) fn replay_tour(&mut self) -> Result<(), LocalizedMsg> {
        let Some(tour) = self.active_run.tour() else {
            return Ok(());
        };
        let first = &self.active_run.document().branches[0];
        if first.schedule.iter().any(|entry| entry.manual) {
            let document = self.active_run.document().restarted();
            self.start_over(Edit::Open(Box::new(document)), false)?;
        } else {
            self.active_run.seek(Seek::Branch(BranchId(0)));
        }
        self.active_run.seek(Seek::Time(Micros::ZERO));
        self.start_tour(tour.end);
        self.active_run.play();
        Ok(())
    }

    /// Ends the tour and continues playing under the user's control. If the scenario has actions
    /// left, the run continues on a new branch without them.
    pub(crate) fn leave_tour(&mut self) {
        let Some(mut tour) = self.tour() else {
            return;
        };
        if !self.active_run.run().has_remaining_actions() {
            tour.is_left = true;
            self.active_run.set_tour(Some(tour));
        } else if let Err(error) = self.edit(Edit::OmitRemainingActions) {
            return self.toasts.error(error);
        }
        self.active_run.play();
    }

    /// Returns a stop at the tour's end time, while a tour controls playback.
    pub(crate) fn tour_stop(&self) -> Option<Stop> {
        Some(Stop::at(self.tour()?.end))
    }

    /// Plays one frame of a tour. Returns `true` if the user has left it, or the run has just left its start.
    pub(crate) fn advance_tour(&mut self, mut tour: Tour, frame_ms: f64) -> bool {
        // The user has pressed Play at the conclusion.
        if self.is_at_conclusion() {
            self.leave_tour();
            return true;
        }
        let before = self.active_run.now();
        let speed = self.speed_control().speed;
        let is_reading = speed != Speed::Max && tour.waited_ms < self.reading_ms();
        if is_reading {
            tour.waited_ms += frame_ms * speed.factor();
            // The first caption may describe actions at time zero, which opening the run has not performed.
            let active = &mut self.active_run;
            active.advance_until(before, Deadline::after(FRAME_BUDGET_MS, self.clock));
            active.update_in_flight();
        } else {
            let stop = self.tour_stop();
            let active = &mut self.active_run;
            self.playback.advance(active, stop, frame_ms, self.clock);
            if active.now() >= tour.end {
                active.pause();
            }
            if active.now() > before {
                tour.waited_ms = 0.0;
            }
        }
        self.active_run.set_tour(Some(tour));
        before == Micros::ZERO && self.active_run.now() > before
    }

    /// Returns the time needed to read the text that appears exactly at the cursor.
    fn reading_ms(&self) -> f64 {
        let now = self.active_run.now();
        match self.caption().filter(|caption| caption.at == now) {
            Some(Caption { en, zh, .. }) => reading_ms(with_fallback(self.lang(), &en, &zh).0),
            None if now == Micros::ZERO => reading_ms(""),
            None => 0.0,
        }
    }
}
