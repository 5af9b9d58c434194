//! Predicts when the consequences of an action will become visible, by simulating a copy of the
//! world.

use quorate_core::ids::{Micros, NodeId};
use quorate_core::op::{RequestId, Response};
use quorate_protocol_api::ProtocolEvent;
use quorate_sim::observer::Observer;

use crate::Deadline;
use crate::any::AnyProtocol;
use crate::tree::Run;

/// How far a forecast looks ahead.
pub(crate) const HORIZON: Micros = Micros::from_millis(20_000);
/// Limit on the events simulated.
pub(crate) const MAX_EVENTS: u32 = 20_000;

/// The next results that a run will produce if no further action is applied.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Forecast {
    /// The times of the upcoming results, in ascending order. A result is the response to a pending
    /// request. If no request is pending, it is the election of a leader or the convergence of the
    /// replicas.
    pub results: Vec<Micros>,
    /// The time of the last result or client timeout, if there is any.
    pub end: Option<Micros>,
}

/// Collects what happened during one event.
#[derive(Default)]
struct ResultObserver {
    response: Option<Response>,
    has_new_leader: bool,
}

impl Observer<AnyProtocol> for ResultObserver {
    fn on_response(&mut self, _: RequestId, response: Response) {
        self.response = Some(response);
    }

    fn on_protocol_event(&mut self, _: NodeId, event: ProtocolEvent) {
        self.has_new_leader |= matches!(event, ProtocolEvent::BecameLeader { .. });
    }
}

impl Run {
    /// Simulates a copy of the current state until all pending requests have ended. If no request
    /// is pending, simulates until diverged replicas converge, or else until the next election. The
    /// forecast is incomplete if `deadline` passes first.
    pub fn forecast(&self, deadline: Deadline) -> Forecast {
        let mut world = self.cursor.world.clone();
        let monitor = &self.cursor.monitor;
        let horizon = self.cursor.at.saturating_add(HORIZON);
        let awaits_responses = self.oldest_pending_request().is_some();
        let awaits_convergence =
            world.network.is_healthy() && monitor.find_divergence(&world).is_some();
        let mut forecast = Forecast::default();
        for _ in 0..MAX_EVENTS {
            if world.next_event_time().is_none_or(|next| next > horizon) || deadline.has_passed() {
                break;
            }
            let mut observer = ResultObserver::default();
            world.step(&mut observer);
            let now = world.now();
            if awaits_responses {
                let Some(response) = observer.response else {
                    continue;
                };
                forecast
                    .results
                    .extend((response != Response::Indeterminate).then_some(now));
                forecast.end = Some(now);
                if world
                    .clients
                    .iter()
                    .all(|sim_client| sim_client.client.pending.is_none())
                {
                    break;
                }
                continue;
            }
            let has_result = if awaits_convergence {
                monitor.find_divergence(&world).is_none()
            } else {
                observer.has_new_leader
            };
            if has_result {
                return Forecast {
                    results: vec![now],
                    end: Some(now),
                };
            }
        }
        forecast
    }
}
