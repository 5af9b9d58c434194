//! Where a run is in the phase chart of its protocol.

use quorate_core::op::Response;

use super::input::{Carried, Cluster};
use super::{Phase, Tone};
use crate::inspect::Teach;

/// Which boxes of a phase chart are lit and which lie behind. A decision is told and its request
/// answered at the same time, so more than one can be lit.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Progress {
    lit: u16,
    behind: u16,
}

impl Progress {
    /// Nothing is under way.
    pub const NONE: Progress = Progress { lit: 0, behind: 0 };
    /// All is behind.
    pub const END: Progress = Progress {
        lit: 0,
        behind: u16::MAX,
    };

    /// In one box, with all before it behind.
    pub const fn at(phase: usize) -> Progress {
        Progress {
            lit: 1 << phase,
            behind: (1 << phase) - 1,
        }
    }

    /// In one more box at the same time. What lies behind ends before the first.
    #[must_use]
    pub const fn and(mut self, phase: usize) -> Progress {
        self.lit |= 1 << phase;
        self.behind &= (1 << phase) - 1;
        self
    }

    /// In all of these at the same time.
    pub fn among(mut phases: impl Iterator<Item = usize>) -> Progress {
        let first = phases.next().map(Progress::at);
        first.map_or(Progress::NONE, |first| phases.fold(first, Progress::and))
    }

    /// What was asked for is done, though some of it is still being told.
    #[must_use]
    pub const fn done(mut self) -> Progress {
        self.behind = !self.lit;
        self
    }

    /// When nothing is counted: what is being told, or else what is being asked for. Votes that still
    /// come are none of it.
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
