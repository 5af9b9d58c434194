//! Requests that time out although the cluster could have answered them.
//!
//! A client that does not retry gives up after one attempt. That does not violate liveness, which
//! assumes retries, but the run then no longer shows that every request gets a reply.

use quorate_check::monitor::MonitorEvent;
use quorate_core::op::{Command, Response};

use crate::record::{Operation, RecordedEvent, Trace};
use crate::{Cursor, RunPosition};

/// A request that timed out although its client could reach a quorum.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimeoutWithQuorum {
    pub command: Command,
    pub position: RunPosition,
}

impl Cursor {
    /// Returns such a timeout, if it is among the events of the last step. In manual mode, a timeout
    /// is the user's choice and says nothing about the cluster.
    pub(crate) fn find_timeout_with_quorum(
        &self,
        trace: &Trace,
        events: &[MonitorEvent],
    ) -> Option<TimeoutWithQuorum> {
        if self.world.is_manual() {
            return None;
        }
        // With a rule broken, a client that gives up concludes that its write has failed.
        let has_given_up = || {
            let event = trace.event(self.world.steps() - 1);
            event.is_some_and(RecordedEvent::is_client_timer)
        };
        let id = events.iter().find_map(|event| match *event {
            MonitorEvent::Completed(id, Response::Indeterminate) => Some(id),
            MonitorEvent::Completed(id, Response::Failed) if has_given_up() => Some(id),
            _ => None,
        })?;
        let Operation {
            command, replicas, ..
        } = *trace.operations.iter().rfind(|it| it.id == id)?;
        let position = RunPosition {
            step: self.world.steps(),
            at: self.world.now(),
        };
        self.conditions()
            .has_quorum_for(self.demand(id.client, command, replicas))
            .then_some(TimeoutWithQuorum { command, position })
    }
}
