//! The position of a run in its protocol's phase chart: the row of boxes, such as Request,
//! Replicate and Response, that shows which part of the protocol is in progress.

use quorate_core::op::Response;

use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::view_model::{MessageKind, Phase};

use crate::facts::snapshot::{ClusterSnapshot, Payload};

/// The active and completed phases, as bit sets. Several phases can be active at once, for example
/// while a decision is broadcast and the client is answered.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct PhaseChartState {
    /// Bit `i` is set if phase `i` is in progress.
    active: u16,
    /// Bit `i` is set if phase `i` has finished.
    completed: u16,
}

impl PhaseChartState {
    /// No phase is active or completed.
    pub const NONE: PhaseChartState = PhaseChartState {
        active: 0,
        completed: 0,
    };
    /// All phases are completed.
    pub const END: PhaseChartState = PhaseChartState {
        active: 0,
        completed: u16::MAX,
    };

    /// Returns the state in which `phase` is active and all earlier phases are completed.
    pub const fn at(phase: usize) -> PhaseChartState {
        PhaseChartState {
            active: 1 << phase,
            completed: (1 << phase) - 1,
        }
    }

    /// Also marks `phase` as active. Only phases before the first active one stay completed.
    #[must_use]
    pub(crate) const fn with_active(mut self, phase: usize) -> PhaseChartState {
        self.active |= 1 << phase;
        self.completed &= (1 << phase) - 1;
        self
    }

    /// Returns the state in which all of `phases` are active.
    pub(crate) fn from_active(mut phases: impl Iterator<Item = usize>) -> PhaseChartState {
        let first = phases.next().map(PhaseChartState::at);
        first.map_or(PhaseChartState::NONE, |first| {
            phases.fold(first, PhaseChartState::with_active)
        })
    }

    /// Marks all inactive phases as completed. Used when a request is decided but announcements are
    /// still in flight.
    #[must_use]
    pub(crate) const fn complete_inactive(mut self) -> PhaseChartState {
        self.completed = !self.active;
        self
    }

    /// Derives the state from in-flight messages, for use when no node is collecting votes. Late
    /// votes are ignored. If no message has a phase, a pending request activates the request phase.
    pub(crate) fn from_messages<P: Inspect>(
        protocol: &P,
        phases: &[Phase],
        cluster: &ClusterSnapshot<'_, P>,
    ) -> PhaseChartState {
        let in_flight = cluster.in_flight.iter();
        let active = in_flight.filter_map(|payload| match *payload {
            Payload::Protocol(message) => {
                let report = protocol.describe_message(message);
                let is_vote = matches!(report.kind, MessageKind::Ack | MessageKind::Rejection);
                report.phase.filter(|_| !is_vote)
            }
            Payload::Request | Payload::Response(Response::Redirect(_) | Response::Busy) => None,
            Payload::Response(_) => {
                let answer = phases.iter().position(|phase| *phase == Phase::ANSWER);
                answer.or(phases.len().checked_sub(1))
            }
        });
        match PhaseChartState::from_active(active) {
            PhaseChartState::NONE if !cluster.pending_requests.is_empty() => {
                let request = phases.iter().position(|phase| *phase == Phase::REQUEST);
                request.map_or(PhaseChartState::NONE, PhaseChartState::at)
            }
            active => active,
        }
    }

    pub fn is_active(self, phase: usize) -> bool {
        self.active >> phase & 1 == 1
    }

    pub fn is_completed(self, phase: usize) -> bool {
        self.completed >> phase & 1 == 1
    }
}
