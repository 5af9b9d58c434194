//! Probes the moment shown, a little with every frame, whenever there is something new to find out.

use std::rc::Rc;

use quorate_run::Run;
use quorate_run::probe::{Advice, Occasion, Probe};

use crate::Clock;

/// So long may it take of a frame, looking at the clock after so many events.
const BUDGET_MS: f64 = 3.0;
const EVENTS: u64 = 3_000;

#[derive(Default)]
pub struct Adviser {
    occasion: Option<Occasion>,
    probe: Option<Probe>,
    /// What was found out last. Nothing after something was done to the cluster.
    advice: Option<Rc<Advice>>,
}

impl Adviser {
    /// Whether there is more to find out.
    pub fn is_busy(&self, run: &Run) -> bool {
        self.probe.is_some() || self.occasion != Some(run.occasion())
    }

    /// Goes on for a while, and tells what is known.
    pub fn advise(&mut self, run: &Run, clock: Clock) -> Option<Rc<Advice>> {
        let now = run.occasion();
        if self.occasion.is_none_or(|known| !known.is_as_calm_as(now)) {
            self.probe = None;
            self.advice = None;
        }
        // New requests may come faster than a probe is done: it is finished first.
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
