//! The position of a run in its protocol's phase chart.

use quorate_core::op::Response;

use super::input::{Carried, Cluster};
use super::{Phase, Tone};
use crate::inspect::Teach;

/// The active and completed phases, as bit sets. Several phases can be active at once, for example
/// while a decision is broadcast and the client is answered.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Progress {
    lit: u16,
    behind: u16,
}

impl Progress {
    /// No phase is active or completed.
    pub const NONE: Progress = Progress { lit: 0, behind: 0 };
    /// All phases are completed.
    pub const END: Progress = Progress {
        lit: 0,
        behind: u16::MAX,
    };

    /// Returns the state in which `phase` is active and all earlier phases are completed.
    pub const fn at(phase: usize) -> Progress {
        Progress {
            lit: 1 << phase,
            behind: (1 << phase) - 1,
        }
    }

    /// Also marks `phase` as active. Only phases before the first active one stay completed.
    #[must_use]
    pub const fn and(mut self, phase: usize) -> Progress {
        self.lit |= 1 << phase;
        self.behind &= (1 << phase) - 1;
        self
    }

    /// Returns the state in which all of `phases` are active.
    pub fn among(mut phases: impl Iterator<Item = usize>) -> Progress {
        let first = phases.next().map(Progress::at);
        first.map_or(Progress::NONE, |first| phases.fold(first, Progress::and))
    }

    /// Marks all inactive phases as completed. Used when a request is decided but announcements are
    /// still in flight.
    #[must_use]
    pub const fn done(mut self) -> Progress {
        self.behind = !self.lit;
        self
    }

    /// Derives the state from in-flight messages, for use when no node is collecting votes. Late
    /// votes are ignored. If no message has a phase, a pending request activates the request phase.
    pub fn told<P: Teach>(protocol: &P, phases: &[Phase], cluster: &Cluster<'_, P>) -> Progress {
        let flights = cluster.flights.iter();
        let told = flights.filter_map(|flight| match flight.carries {
            Carried::Between(message) => {
                let label = protocol.message(message);
                let vote = matches!(label.tone, Tone::Yes | Tone::No);
                label.phase.filter(|_| !vote)
            }
            Carried::Request | Carried::Response(Response::Redirect(_) | Response::Busy) => None,
            Carried::Response(_) => {
                let answer = phases.iter().position(|phase| *phase == Phase::ANSWER);
                answer.or(phases.len().checked_sub(1))
            }
        });
        match Progress::among(told) {
            Progress::NONE if !cluster.waiting.is_empty() => {
                let request = phases.iter().position(|phase| *phase == Phase::REQUEST);
                request.map_or(Progress::NONE, Progress::at)
            }
            told => told,
        }
    }

    pub fn is_lit(self, phase: usize) -> bool {
        self.lit >> phase & 1 == 1
    }

    pub fn is_behind(self, phase: usize) -> bool {
        self.behind >> phase & 1 == 1
    }
}
