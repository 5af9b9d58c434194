//! The *stops* that a clicker moves between: the times at which the caption changes.

use std::fmt;

use quorate_core::ids::Micros;

use super::Narrator;
use super::generated::NARRATION_TAIL;

/// Where a clicker press leads within a run.
pub(crate) enum ClickerStop {
    Caption(Micros),
    /// Back to the presented run from a what-if run.
    LeaveWhatIfRun,
    /// There are no more captions.
    End,
    /// No caption applies, so the run moves by one event.
    Event,
}

/// The audience's position in a presentation, such as step 3 of 7.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StepCounter {
    /// The current step, counted from 1.
    pub current: usize,
    pub total: usize,
}

impl fmt::Display for StepCounter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} / {}", self.current, self.total)
    }
}

impl Narrator<'_> {
    /// Returns which caption the cursor has reached, as in step 3 of 7. The start of the run is step 1.
    pub fn step_counter(self) -> StepCounter {
        let active = self.active;
        // The start of the run is the first step, whether or not it has a caption.
        let captions = self.captions();
        let later_stops = captions.iter().filter(|stop| stop.at > Micros::ZERO);
        let reached = later_stops.clone().filter(|stop| stop.at <= active.now());
        StepCounter {
            current: 1 + reached.count(),
            total: 1 + later_stops.count(),
        }
    }

    /// Returns `true` if a clicker can go forward within the run.
    pub fn can_go_forward(self) -> bool {
        let now = self.active.now();
        self.active.constraints().has_stop_ahead
            || self.captions().last().is_some_and(|last| last.at > now)
    }

    /// Returns `true` if a clicker can go back within the run.
    pub fn can_go_back(self) -> bool {
        let now = self.active.now();
        self.active.constraints().has_stop_behind
            || self.captions().first().is_some_and(|first| first.at < now)
    }

    pub(crate) fn next_stop(self) -> ClickerStop {
        let active = self.active;
        match self.what_if_outcome() {
            Some(at) if at > active.now() => return ClickerStop::Caption(at),
            Some(_) => return ClickerStop::LeaveWhatIfRun,
            None => {}
        }
        let captions = self.captions();
        match captions.iter().find(|caption| caption.at > active.now()) {
            Some(caption) => ClickerStop::Caption(caption.at),
            None if captions.is_empty() => ClickerStop::Event,
            None => ClickerStop::End,
        }
    }

    pub(crate) fn previous_stop(self) -> ClickerStop {
        let active = self.active;
        if active.what_if().is_some() {
            return ClickerStop::LeaveWhatIfRun;
        }
        let captions = self.captions();
        let mut times = captions.iter().map(|caption| caption.at);
        let target = times.rfind(|at| *at < active.now());
        target.map_or(ClickerStop::Event, ClickerStop::Caption)
    }

    /// In a what-if, returns the time by which its consequences have played out.
    fn what_if_outcome(self) -> Option<Micros> {
        self.active.what_if()?;
        if let Some(ending) = self.active.what_if_ending() {
            return Some(ending.at);
        }
        let start = self.active.document().presented.as_ref()?.moment.cursor;
        // A rule may be switched long after the last action.
        let earliest = start.map(|start| start.at.saturating_add(NARRATION_TAIL));
        self.generated().last().map(|end| end.at).max(earliest)
    }
}
