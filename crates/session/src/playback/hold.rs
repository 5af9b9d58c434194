//! Pauses a sandbox while a request is blocked, so that its ending depends on what the user does and
//! not on how long that takes.
//!
//! Playback runs up to the next [`Standstill`] and probes the cluster there, so the advice on screen
//! is about the very state in which it will be followed.

use quorate_core::i18n::TextKey;
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_core::op::AdminCommand;
use quorate_run::Deadline;
use quorate_run::liveness::request_liveness;
use quorate_run::probe::{CombinedRepair, Remedy};
use quorate_run::standstill::{Standstill, StandstillSearch};
use quorate_sim::action::Action;
use quorate_view::status::Advice;

use super::FRAME_BUDGET_MS;
use super::pacing::Pacing;
use crate::{ActiveRun, Clock};

/// A pause that lasts until the user acts or resumes playback.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Hold {
    /// The simulated time until a blocked request times out. `None` if none will, but a repair can
    /// still commit a write.
    pub time_left: Option<Micros>,
}

impl Hold {
    /// Returns the label of the button that ends the hold.
    pub fn resume_label(self) -> TextKey {
        match self.time_left {
            Some(_) => key!("hold.time_out"),
            None => key!("hold.resume"),
        }
    }
}

#[derive(Default)]
pub(crate) enum HoldState {
    /// The user has changed the run or moved its cursor.
    #[default]
    Unplanned,
    Searching(Box<StandstillSearch>),
    Approaching(Standstill),
    Probing(Standstill),
    Holding(Standstill, Hold),
    /// There is no hold until the user acts again.
    Clear,
    /// The run does not wait for its user.
    Disabled,
}

impl ActiveRun {
    pub fn hold(&self) -> Option<Hold> {
        match self.hold_state {
            HoldState::Holding(_, hold) if !self.playing => Some(hold),
            _ => None,
        }
    }

    /// Returns `true` until it is known that playback will not hold before the user's next action.
    pub fn may_hold(&self) -> bool {
        !matches!(self.hold_state, HoldState::Clear | HoldState::Disabled)
    }

    /// Returns `true` if a sandbox plays on with no hold ahead, so that a rescue could expire while
    /// the user reads it.
    pub(crate) fn is_past_last_hold(&self) -> bool {
        self.playing && matches!(self.hold_state, HoldState::Clear)
    }

    /// Forgets the planned hold after the run has changed, and resumes playback if it was held.
    pub(crate) fn reset_hold(&mut self) {
        self.playing |= self.hold().is_some();
        self.hold_state = HoldState::Unplanned;
        self.unfinished_repair = None;
    }

    /// Like [`Self::reset_hold`], but keeps time still between the steps of the advice on screen. An
    /// election or a no vote in between could discard the write that they are meant to rescue.
    pub(crate) fn reset_hold_after(&mut self, actions: &[Action]) {
        let cluster = &self.panels.cluster;
        let is_fragile = cluster.has_leader || cluster.nodes.iter().any(|node| node.is_refusing);
        let unfinished = match (&self.hold_state, actions) {
            (HoldState::Holding(standstill, _), [action]) if is_fragile => {
                let repair = self.unfinished_repair.or_else(|| self.advised_repair());
                let rest = repair.and_then(|repair| remaining_steps(repair, *action));
                rest.map(|rest| (standstill.clone(), rest))
            }
            _ => None,
        };
        self.reset_hold();
        if let Some((standstill, rest)) = unfinished {
            self.hold_state = HoldState::Approaching(standstill);
            self.unfinished_repair = Some(rest);
        }
    }

    fn advised_repair(&self) -> Option<CombinedRepair> {
        match self.panels.status.advice {
            Some(Advice::Rescue {
                remedy: Remedy::Combined(repair),
                ..
            }) => Some(repair),
            _ => None,
        }
    }

    /// Returns the time that playback must not pass on account of a hold.
    pub(super) fn hold_limit(&self) -> Option<Micros> {
        match &self.hold_state {
            HoldState::Unplanned | HoldState::Clear | HoldState::Disabled => None,
            HoldState::Approaching(standstill) => Some(standstill.at),
            HoldState::Searching(_) | HoldState::Probing(_) | HoldState::Holding(..) => {
                Some(self.now())
            }
        }
    }

    /// Moves towards the next hold, or away from the current one. Called in each frame of playback.
    pub(crate) fn update_hold(&mut self, clock: Clock) {
        self.hold_state = match std::mem::take(&mut self.hold_state) {
            HoldState::Clear => HoldState::Clear,
            // A clicker has stops of its own.
            _ if self.requested_stop.is_some() => HoldState::Unplanned,
            HoldState::Unplanned | HoldState::Disabled if !self.has_actions_ahead() => {
                self.start_search(self.now(), clock)
            }
            HoldState::Searching(search) => continue_search(search, clock),
            HoldState::Approaching(standstill) if self.now() >= standstill.at => {
                self.probe_driver.restart(&self.run);
                HoldState::Probing(standstill)
            }
            HoldState::Probing(standstill) if !self.is_probing() => match self.hold_at(&standstill)
            {
                Some(hold) => {
                    self.playing = false;
                    HoldState::Holding(standstill, hold)
                }
                None => self.pass_timeouts(&standstill, clock),
            },
            HoldState::Holding(standstill, _) => self.pass_timeouts(&standstill, clock),
            state => state,
        };
    }

    fn start_search(&self, not_before: Micros, clock: Clock) -> HoldState {
        continue_search(
            Box::new(StandstillSearch::new(&self.run, not_before)),
            clock,
        )
    }

    fn pass_timeouts(&mut self, standstill: &Standstill, clock: Clock) -> HoldState {
        self.unfinished_repair = None;
        match standstill.timeouts.last() {
            Some(&(_, last)) if last > self.now() => {
                self.pacing = Pacing::waiting(self.now(), last);
                self.start_search(last, clock)
            }
            _ => HoldState::Clear,
        }
    }

    fn hold_at(&self, standstill: &Standstill) -> Option<Hold> {
        let (run, diagnosis) = (&self.run, self.panels.diagnosis.as_deref()?);
        let is_blocked = |id| {
            let waiting = run.request(id).filter(|request| request.answered.is_none());
            waiting
                .is_some_and(|request| request_liveness(run, &request, Some(diagnosis)).is_stuck())
        };
        let mut timeouts = standstill.timeouts.iter();
        let timeout = timeouts.find(|(id, at)| *at > self.now() && is_blocked(*id));
        let time_left = timeout.map(|(_, at)| at.saturating_sub(self.now()));
        let has_rescue = diagnosis
            .probed_requests
            .iter()
            .any(|probed| probed.rescue.is_some());
        (time_left.is_some() || has_rescue).then_some(Hold { time_left })
    }
}

fn continue_search(mut search: Box<StandstillSearch>, clock: Clock) -> HoldState {
    if search.run_until(Deadline::after(FRAME_BUDGET_MS, clock)) {
        search
            .standstill()
            .map_or(HoldState::Clear, HoldState::Approaching)
    } else {
        HoldState::Searching(search)
    }
}

/// Returns what is left of `repair` if `action` is one of its steps, but not the last.
fn remaining_steps(mut repair: CombinedRepair, action: Action) -> Option<CombinedRepair> {
    match action {
        Action::Restart(node) | Action::Resume(node) if repair.candidates.contains(node) => {
            repair.count = repair.count.saturating_sub(1);
        }
        Action::HealAll if repair.heal => repair.heal = false,
        Action::Admin {
            node,
            command: AdminCommand::VoteYes,
        } if repair.vote_yes.contains(node) => {
            repair.vote_yes.remove(node);
        }
        _ => return None,
    }
    (repair.heal || repair.count > 0 || !repair.vote_yes.is_empty()).then_some(repair)
}
