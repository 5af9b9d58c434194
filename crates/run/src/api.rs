//! Read-only queries on a run, and seeking within the current branch.
//!
//! The cursor is the position in the run that is currently shown. A step is one simulator event;
//! step numbers count them from the start.

use std::rc::Rc;

use quorate_core::ids::{ClientId, Micros};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::RequestId;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_sim::action::TimedAction;
use quorate_sim::scenario::Scenario;

use crate::branch::retention::MAX_TOTAL_EVENTS;
use crate::open::protocol_info;
use crate::probe::{Probe, ProbeCacheKey};
use crate::record::Trace;
use crate::tree::Run;
use crate::{Cursor, MessageId, Retention, RunPosition};

impl Run {
    /// Returns the scenario that reproduces the current branch, including the user's actions.
    pub fn scenario(&self) -> Scenario {
        Scenario {
            schedule: self.branch().schedule.clone(),
            ..self.scenario.clone()
        }
    }

    /// Returns the scenario that the run was opened with, without the user's actions.
    pub fn initial_scenario(&self) -> &Scenario {
        &self.scenario
    }

    pub fn protocol(&self) -> &DynProtocol {
        &self.protocol
    }

    /// Returns the trace of the current branch, which may extend beyond the cursor.
    pub fn trace(&self) -> &Trace {
        &self.branch().trace
    }

    /// Returns an allocation that lets a cache recognize the current branch by pointer equality.
    pub fn branch_identity(&self) -> &Rc<()> {
        &self.branch().identity
    }

    /// Returns the latest saved state from which the event `step` can be replayed.
    pub fn snapshot_before(&self, step: u64) -> Option<&Cursor> {
        let mut snapshots = self.branch().snapshots.iter();
        snapshots.rfind(|snapshot| snapshot.world.steps() <= step)
    }

    /// Returns the scheduled and user actions of the current branch, in time order.
    pub fn schedule(&self) -> &[TimedAction] {
        &self.branch().schedule
    }

    /// Returns the metadata of the protocol, including its parameters and rules.
    pub fn protocol_info(&self) -> ProtocolInfo {
        let build = || {
            protocol_info(&self.scenario)
                .expect("the scenario was validated when the run was opened")
        };
        self.info.get_or_init(build).clone()
    }

    /// Returns a counter that increases whenever the visible state changes, except when only the
    /// clock advances.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Returns the position of the cursor.
    pub fn position(&self) -> RunPosition {
        self.cursor.position()
    }

    /// Returns the step number of the last event before the cursor.
    pub fn last_step(&self) -> Option<u64> {
        self.position().step.checked_sub(1)
    }

    /// Returns `true` if the schedule has actions after the cursor.
    pub fn has_actions_ahead(&self) -> bool {
        self.cursor.next_action_index < self.schedule().len()
    }

    /// Moves the cursor to `at`, simulating further if the branch has not reached that time.
    pub fn seek_or_simulate(&mut self, at: Micros) {
        if at < self.end().at {
            self.seek_to_time(at);
        } else {
            self.advance_to(at);
        }
    }

    /// Seeks to a property violation. If `position.step` is 0, only the time of the violation is
    /// known, and the cursor moves to that time.
    pub fn seek_to_violation(&mut self, position: RunPosition) {
        match position.step {
            0 => self.seek_to_time(position.at),
            step => self.seek_to_step(step),
        }
    }

    /// Returns the furthest position simulated on the current branch.
    pub fn end(&self) -> RunPosition {
        self.branch().end.position()
    }

    /// Returns the earliest position that can still be reached. Older history has been discarded.
    pub fn earliest_position(&self) -> RunPosition {
        self.branch().earliest_position()
    }

    /// Returns the time of the next event or scheduled action, if any.
    pub fn next_event_at(&self) -> Option<Micros> {
        self.cursor.next_at(&self.branch().schedule)
    }

    /// Returns an error if a message storm has ended the run at the cursor.
    pub fn check_message_storm(&self) -> Result<(), LocalizedMsg> {
        self.cursor.world.check_message_storm()
    }

    /// Returns the step number of the oldest retained event.
    pub fn first_step(&self) -> u64 {
        self.branch().trace.first_step()
    }

    pub fn step_back(&mut self) {
        // If the cursor lies between two events, move it back to the time of the earlier event,
        // which stays executed.
        let between_events = self.cursor.at > self.cursor.world.now();
        let steps = self.cursor.world.steps();
        self.seek_to_step(if between_events {
            steps
        } else {
            steps.saturating_sub(1)
        });
    }

    /// Returns the message that carried the response to a client's request, if it has arrived by
    /// the cursor.
    pub fn response_message(&self, client: ClientId, number: u32) -> Option<MessageId> {
        self.response_message_for(RequestId { client, number })
    }

    /// Starts a probe, which diagnoses the cluster's availability by simulating copies of the state
    /// at the cursor.
    pub fn probe(&self) -> Probe {
        Probe::new(self, self.probe_cache_key())
    }

    /// Returns a key that changes whenever a new probe could give a different result.
    pub fn probe_cache_key(&self) -> ProbeCacheKey {
        // The requests of a load test change with every frame, and its status reports none of them.
        if self.is_load_test() {
            return self.probe_key_for(None);
        }
        ProbeCacheKey {
            pending_outcomes: self.pending_outcomes(),
            ..self.probe_key_for(self.pending_requests().first().copied())
        }
    }

    /// Returns the key of a probe that follows `request`, and simulates no fates.
    pub(crate) fn probe_key_for(&self, request: Option<RequestId>) -> ProbeCacheKey {
        let stable_since = self.cursor.monitor.last_action_applied_at;
        ProbeCacheKey {
            branch: self.current_branch_id(),
            renumberings: self.renumberings,
            next_action_index: self.cursor.next_action_index,
            stable_since,
            request,
            pending_outcomes: Default::default(),
            voters: self.cursor.monitor.voters(&*self.protocol),
            leader_count: self.cursor.monitor.terms_with_leader,
            refreshes_due: ProbeCacheKey::refreshes_due(
                self.cursor.at.saturating_sub(stable_since),
            ),
        }
    }

    pub fn messages_sent(&self) -> u32 {
        self.cursor.world.messages_sent()
    }

    /// Returns a platform-independent hash of the execution up to the cursor.
    pub fn hash(&self) -> u64 {
        self.cursor.world.hash()
    }

    /// Returns the amount of history retained.
    pub fn retention(&self) -> Retention {
        Retention {
            events: self.retained_events(),
            max_events: MAX_TOTAL_EVENTS,
            discarded: self.branch().trace.first_step(),
        }
    }
}
