//! Runs the availability probe (a what-if simulation from the cursor) in time slices, one per
//! frame, and restarts it when the cluster's state changes.

use std::rc::Rc;

use quorate_run::Run;
use quorate_run::probe::{Advice, Occasion, Probe};

use crate::Clock;

/// Time the probe may take per frame.
const BUDGET_MS: f64 = 3.0;
/// Number of events simulated between checks of the clock.
const EVENTS: u64 = 3_000;

#[derive(Default)]
pub struct Adviser {
    /// Identifies the state that the current or last probe started from.
    occasion: Option<Occasion>,
    probe: Option<Probe>,
    /// The latest result. Cleared when an action changes the cluster.
    advice: Option<Rc<Advice>>,
}

impl Adviser {
    /// Returns `true` if a probe is in progress or the result is out of date.
    pub fn is_busy(&self, run: &Run) -> bool {
        self.probe.is_some() || self.occasion != Some(run.occasion())
    }

    /// Runs the probe for one time slice and returns the latest result.
    pub fn advise(&mut self, run: &Run, clock: Clock) -> Option<Rc<Advice>> {
        let now = run.occasion();
        if self.occasion.is_none_or(|known| !known.is_as_calm_as(now)) {
            self.probe = None;
            self.advice = None;
        }
        // Requests can arrive faster than probes complete, so finish the current probe first.
        if self.probe.is_none() && self.occasion != Some(now) {
            self.occasion = Some(now);
            self.probe = Some(run.probe());
        }
        let started = clock();
        while let Some(probe) = &mut self.probe {
            if let Some(advice) = probe.work(EVENTS) {
                self.advice = Some(Rc::new(advice));
                self.probe = None;
            } else if clock() - started > BUDGET_MS {
                break;
            }
        }
        self.advice.clone()
    }
}
