//! Reports a request that timed out without being retried, and what became of it afterwards.
//!
//! The client never learns the outcome, but the run shows it: the write is committed later, or
//! every node that stored it discards it. A step is the sequence number of a simulator event.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::view_model::{StatusKind, StatusLine};
use quorate_protocol_api::{MessageBody, Protocol, ProtocolEvent};
use quorate_sim::action::Action;

use crate::record::{MarkerEvent, Operation, TraceMarker};
use crate::tree::Run;

impl Run {
    /// Returns the status line for the most recent request that timed out, or `None` if another
    /// request is pending or has ended since.
    pub(crate) fn timed_out_status(&self) -> Option<StatusLine> {
        let clients = || {
            self.cursor
                .world
                .clients
                .iter()
                .map(|sim_client| &sim_client.client)
        };
        if clients().any(|client| client.pending.is_some()) {
            return None;
        }
        let timed_out = clients().filter_map(|client| self.operation(client.timed_out?));
        let operation = timed_out.max_by_key(|operation| operation.response_step)?;
        let (client, command) = (operation.id.client, operation.command);
        let is_read = matches!(command, Command::Read { .. });

        // The timeout is shown until the next request ends. For a write, it is shown again after
        // the first repair, because the write may then take effect.
        let since_timeout = || self.markers_since(operation.response_step + 1);
        let repair = since_timeout()
            .find(|marker| is_repair(marker))
            .filter(|_| !is_read);
        let shown_since = repair.map_or(operation.response_step, |repair| repair.step);
        let is_superseded = self
            .markers_since(shown_since + 1)
            .any(|marker| matches!(marker.event, MarkerEvent::Completed(_)));
        if is_superseded {
            return None;
        }

        let (kind, headline, body) = if is_read {
            (
                StatusKind::TimedOut,
                msg!("status.timed_out"),
                msg!("status.timed_out.body", client = client),
            )
        } else if self.has_taken_effect(operation) {
            (
                StatusKind::Committed,
                msg!("status.committed"),
                msg!(
                    "status.committed_later.body",
                    client = client,
                    command = command
                ),
            )
        } else if repair.is_some() && self.is_discarded(operation) {
            (
                StatusKind::Idle,
                msg!("status.discarded"),
                msg!("status.discarded.body", client = client, command = command),
            )
        } else {
            (
                StatusKind::TimedOut,
                msg!("status.outcome_unknown"),
                msg!(
                    "status.outcome_unknown.body",
                    client = client,
                    command = command
                ),
            )
        };
        Some(StatusLine {
            kind,
            headline,
            body,
            detail: None,
        })
    }

    /// Returns the trace's notable events (markers) from `first_step` up to the cursor.
    fn markers_since(&self, first_step: u64) -> impl Iterator<Item = &TraceMarker> {
        let markers = &self.branch().trace.markers;
        let start = markers.partition_point(|marker| marker.step < first_step);
        let steps = self.cursor.world.steps();
        markers
            .range(start..)
            .take_while(move |marker| marker.step < steps)
    }

    /// Returns whether a node has committed the write, or anti-entropy has copied it to every node.
    fn has_taken_effect(&self, operation: &Operation) -> bool {
        let is_committed =
            self.markers_since(operation.invoke_step)
                .any(|marker| match marker.event {
                    MarkerEvent::Protocol(_, ProtocolEvent::Decided { log_command, .. }) => {
                        log_command.request == Some(operation.id)
                    }
                    MarkerEvent::Protocol(_, ProtocolEvent::WriteCommitted { command }) => {
                        command == operation.command
                    }
                    _ => false,
                });
        let mut nodes = NodeSet::all(self.protocol.size()).iter();
        is_committed || nodes.all(|node| self.has_written_value(node, operation.command))
    }

    /// Returns whether the network is healed and no copy of the write remains in the cluster.
    fn is_discarded(&self, operation: &Operation) -> bool {
        let world = &self.cursor.world;
        let is_in_flight = world.in_flight().any(
            |message| matches!(message.body, MessageBody::Request { id, .. } if id == operation.id),
        );
        let mut nodes = NodeSet::all(self.protocol.size()).iter();
        self.can_locate_requests()
            && world.network.is_healthy()
            && !is_in_flight
            && !nodes.any(|node| self.holds(node, operation))
    }

    /// Returns whether [`Run::holds`] can inspect every place where a request may be waiting. It
    /// cannot inspect the variables of a user-written Python protocol, a pool of unordered
    /// requests, or the queue of an external service.
    fn can_locate_requests(&self) -> bool {
        let (info, capabilities) = (self.protocol.info(), self.protocol.capabilities());
        let has_request_pool =
            capabilities.confirmation_depth.is_some() || capabilities.max_byzantine > 0;
        let mut nodes = NodeSet::all(self.protocol.size()).iter();
        let has_queue =
            !info.has_leader && nodes.any(|node| self.protocol.is_external_service(node));
        !(info.has_opaque_storage || has_request_pool || has_queue)
    }

    /// Returns whether a node stores the write or is still working on it.
    fn holds(&self, node: NodeId, operation: &Operation) -> bool {
        let sim_node = &self.cursor.world.nodes[node.index()];
        let (durable, volatile) = (&sim_node.durable, &sim_node.volatile);
        let log = self.protocol.log_view(durable, volatile);
        let is_in_log = log.is_some_and(|log| {
            log.entries
                .iter()
                .any(|(_, command)| *command == operation.command)
        });
        let counts = self.tallies_of(node);
        is_in_log
            || self.has_written_value(node, operation.command)
            || counts.iter().any(|view| {
                view.tally.outcome.is_open() && view.tally.request == Some(operation.id)
            })
    }

    fn has_written_value(&self, node: NodeId, command: Command) -> bool {
        matches!(command, Command::Write { key, value } if self.local_value(node, key) == Some(value))
    }
}

fn is_repair(marker: &TraceMarker) -> bool {
    matches!(
        marker.event,
        MarkerEvent::Action(
            Action::HealAll | Action::Heal { .. } | Action::Restart(_) | Action::Resume(_)
        )
    )
}
