//! Executes the run of one seed, and observes what its bounded trace would forget.

use std::collections::BTreeMap;

use quorate_check::monitor::MonitorEvent;
use quorate_core::ids::{ClientId, Micros};
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::{PropertyId, Protocol as _, ProtocolEvent};
use quorate_sim::action::TimedAction;

use super::elections::FirstElection;
use super::requests::RequestCounter;
use crate::Run;
use crate::record::leader_terms;

/// A run that only advances and is never displayed, so it records as little as possible.
pub(super) struct ObservedRun {
    pub run: Run,
    pub requests: RequestCounter,
    pub election: FirstElection,
    /// The last planned request that each client has been given so far.
    last_planned: BTreeMap<ClientId, PlannedRequest>,
}

struct PlannedRequest {
    /// Its number among the client's requests, which are sent in order and one at a time.
    number: u32,
    planned_at: Micros,
}

impl ObservedRun {
    /// Takes over a run at time zero.
    pub(super) fn new(mut run: Run) -> ObservedRun {
        // The fates of writes matter only if a loss would violate a guarantee.
        let durability = PropertyId::DecisionDurability.guaranteed();
        if !run.protocol.properties().contains(&durability) {
            run.cursor.fates.disable();
        }
        if !run.protocol.info().has_leader {
            run.stop_recording_tallies();
        }
        let mut observed = ObservedRun {
            run,
            requests: RequestCounter::default(),
            election: FirstElection::default(),
            last_planned: BTreeMap::new(),
        };
        observed.observe_tallies();
        for leader in leader_terms(observed.run.trace()) {
            observed.election.on_leader(leader.term);
        }
        observed
    }

    pub(super) fn advance_to(&mut self, at: Micros) {
        while self.run.next_event_at().is_some_and(|next| next <= at) {
            let action_index = self.run.cursor.next_action_index;
            self.run.execute_next();
            if self.run.cursor.next_action_index > action_index {
                self.observe_action(self.run.schedule()[action_index]);
            }
            self.observe_tallies();
            let now = self.run.cursor.world.now();
            for event in &self.run.monitor_events {
                match *event {
                    MonitorEvent::Invoked(id, command) => self.requests.on_invoke(id, command, now),
                    MonitorEvent::Completed(id, response) => {
                        self.requests.on_response(id, response, now);
                    }
                    MonitorEvent::Protocol(_, ProtocolEvent::BecameLeader { term }) => {
                        self.election.on_leader(term);
                    }
                    _ => {}
                }
            }
        }
        self.run.advance_to(at);
    }

    /// Advances until each planned request has been answered or has waited for longer than
    /// `timeout`, or until a message storm ends the run.
    pub(super) fn await_planned_requests(&mut self, timeout: Micros) {
        let mut schedule = self.run.schedule().iter();
        if let Some(last) = schedule.rfind(|entry| entry.action.as_request().is_some()) {
            self.advance_to(last.at);
        }
        while let Some(since) = self.latest_wait_start() {
            let overdue_at = since.saturating_add(timeout).saturating_add(Micros(1));
            if overdue_at <= self.run.position().at || self.run.check_message_storm().is_err() {
                return;
            }
            let next_event_at = self.run.next_event_at().unwrap_or(overdue_at);
            self.advance_to(next_event_at.min(overdue_at));
        }
    }

    /// Returns the latest time at which an unanswered planned request began to wait, or at which the
    /// request was sent behind which one is queued.
    fn latest_wait_start(&self) -> Option<Micros> {
        let starts = self.last_planned.iter().filter_map(|(client, planned)| {
            let pending = self.run.cursor.world.clients[client.index()]
                .client
                .pending?;
            let sent_at = self.requests.invoked_at(pending.id)?;
            (pending.id.number <= planned.number).then_some(sent_at.max(planned.planned_at))
        });
        starts.max()
    }

    /// Records the action that has just been executed, if it has given a client a request.
    fn observe_action(&mut self, TimedAction { at, action }: TimedAction) {
        let clients = &self.run.cursor.world.clients;
        if let Some((id, ..)) = action.as_request()
            && action.has_valid_targets(self.run.protocol.size(), clients.len())
            && let client = &clients[id.index()].client
            && let Some(pending) = client.pending
        {
            let request = PlannedRequest {
                number: pending.id.number + client.queued.len() as u32,
                planned_at: at,
            };
            self.last_planned.insert(id, request);
        }
    }

    /// Passes the tallies of the last event to the election.
    fn observe_tallies(&mut self) {
        if self.election.is_over() {
            return self.run.stop_recording_tallies();
        }
        let trace = self.run.trace();
        for record in trace.tallies.at_step(trace.steps() - 1) {
            self.election.on_tally(&record.tally);
        }
    }
}
