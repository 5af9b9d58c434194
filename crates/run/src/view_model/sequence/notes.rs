//! Adds the notes of a sequence diagram: faults, timeouts, elections, quorums and decisions.
//!
//! Notes are derived from the trace's *markers*, its index of notable events.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::tally::{Outcome, Requirement};
use quorate_protocol_api::view_model::MessageKind;
use quorate_protocol_api::{Protocol, ProtocolEvent};
use quorate_sim::action::Action;
use quorate_sim::observer::SimEvent;

use super::builder::{EventContext, RowBuilder};
use super::{MessageGroup, Note, NoteAnchor, NoteKind, RowContent};
use crate::record::{MarkerEvent, TraceMarker};
use crate::view_model::{MarkerKind, timeline};

/// The number of earlier markers to search when checking whether a decision has already been
/// noted.
const MAX_ENTRIES_SEARCHED: usize = 256;

impl RowBuilder {
    /// Adds the notes for the actions, protocol events and completed quorum of this event.
    pub(super) fn add_notes(&mut self, context: EventContext<'_>) {
        let quorum = context.vote.map(|record| &record.tally).filter(|tally| {
            tally.outcome.is_success() && tally.requirement != Requirement::Unknown
        });
        let mut is_quorum_noted = false;
        for (index, marker) in markers_of(context) {
            let decided_value = match marker.event {
                MarkerEvent::Protocol(node, event) => {
                    decided_value(context, event).map(|value| (node, value))
                }
                _ => None,
            };
            if let Some((node, value)) = decided_value {
                let verb = context.run.protocol.info().decision_verb;
                let text = match quorum {
                    Some(_) => msg!("sequence.quorum_decided", value = value, decided = verb),
                    // Other nodes learn of the decision through messages that the diagram shows.
                    None if was_decided_before(context, index) => continue,
                    None => msg!("sequence.decided", value = value, decided = verb),
                };
                self.add_note(context, NoteKind::Decision, over_node(node), text);
                is_quorum_noted = true;
            } else if let Some(note) = marker_note(context, marker) {
                is_quorum_noted |= note.kind == NoteKind::Election;
                self.add_note(context, note.kind, note.anchor, note.text);
            }
        }
        if let Some(tally) = quorum.filter(|_| !is_quorum_noted) {
            let text = msg!("sequence.quorum", count = tally.count_label());
            self.add_note(context, NoteKind::Quorum, over_node(tally.collector), text);
        }
    }

    /// Adds a note for a timeout that caused messages to be sent: a client's retry or the start of
    /// an election. Without the note, the messages would appear to have no cause. `sent` lists the
    /// messages sent in this event.
    pub(super) fn add_timeout_note(&mut self, context: EventContext<'_>, sent: &[MessageGroup]) {
        if sent.is_empty() {
            return;
        }
        let (anchor, text) = match context.event.kind {
            // A client event without a marker is a retry. Starting a request or giving up on one
            // would have left a marker.
            SimEvent::ClientTimerFired(client) if markers_of(context).next().is_none() => {
                (NoteAnchor::Client(client), msg!("sequence.client_retry"))
            }
            SimEvent::TimerFired(node, timer) => {
                let is_election = context.run.protocol.max_election_timeout(timer).is_some();
                if is_election {
                    (over_node(node), msg!("sequence.election_timeout"))
                } else if sent.iter().any(|group| group.kind == MessageKind::Poll) {
                    (over_node(node), timeout_text(context))
                } else {
                    return;
                }
            }
            _ => return,
        };
        self.add_note(context, NoteKind::Timeout, anchor, text);
    }

    /// Adds a note, or extends the previous one if it says the same about other nodes.
    pub(super) fn add_note(
        &mut self,
        context: EventContext<'_>,
        kind: NoteKind,
        anchor: NoteAnchor,
        text: LocalizedMsg,
    ) {
        let note = Note { kind, anchor, text };
        let merged = match self.last_content() {
            Some(RowContent::Note(last)) => merge_notes(last, &note),
            _ => None,
        };
        match merged {
            Some(merged) => self.replace_last(context, RowContent::Note(merged)),
            None => self.push(context, RowContent::Note(note)),
        }
    }
}

/// Describes a node's timeout. If the node drops a tally that had votes from others and starts
/// another, the text says so, because the count on the stage then falls below the last one shown
/// in the diagram.
fn timeout_text(context: EventContext<'_>) -> LocalizedMsg {
    let history = &context.run.branch().trace.tallies;
    let tallies = || history.at_step(context.step).map(|record| &record.tally);
    let has_dropped_votes =
        tallies().any(|tally| tally.outcome == Outcome::Abandoned && tally.yes.len() > 1);
    match tallies().find(|tally| tally.outcome.is_open()) {
        Some(tally) if has_dropped_votes => msg!("sequence.new_count", count = tally.count_label()),
        _ => msg!("sequence.timeout"),
    }
}

fn over_node(node: NodeId) -> NoteAnchor {
    NoteAnchor::Nodes(NodeSet::EMPTY.with(node))
}

fn crash_note(nodes: NodeSet) -> Note {
    Note {
        kind: NoteKind::Crash,
        anchor: NoteAnchor::Nodes(nodes),
        text: msg!("sequence.crash", nodes = nodes),
    }
}

fn restart_note(nodes: NodeSet) -> Note {
    Note {
        kind: NoteKind::Restart,
        anchor: NoteAnchor::Nodes(nodes),
        text: msg!("sequence.restart", nodes = nodes),
    }
}

/// Combines two consecutive notes into one, or returns `None` if they cannot be combined.
fn merge_notes(first: &Note, second: &Note) -> Option<Note> {
    let (NoteAnchor::Nodes(first_nodes), NoteAnchor::Nodes(second_nodes)) =
        (first.anchor, second.anchor)
    else {
        return None;
    };
    let nodes = first_nodes.union(second_nodes);
    match (first.kind, second.kind) {
        (NoteKind::Crash, NoteKind::Crash) => Some(crash_note(nodes)),
        (NoteKind::Restart, NoteKind::Restart) => Some(restart_note(nodes)),
        _ => (first.text == second.text).then(|| Note {
            anchor: NoteAnchor::Nodes(nodes),
            ..second.clone()
        }),
    }
}

/// Returns the trace markers of the event, with their indices.
fn markers_of(context: EventContext<'_>) -> impl Iterator<Item = (usize, &TraceMarker)> {
    let markers = &context.run.branch().trace.markers;
    let start = markers.partition_point(|marker| marker.step < context.step);
    let numbered = (start..).zip(markers.range(start..));
    numbered.take_while(move |(_, marker)| marker.step == context.step)
}

/// Returns the note for a marker other than a decision, or `None` if arrows already show it.
fn marker_note(context: EventContext<'_>, marker: &TraceMarker) -> Option<Note> {
    match (marker.event, context.event.kind) {
        (MarkerEvent::Action(Action::Kill(node)), _) => {
            return Some(crash_note(NodeSet::EMPTY.with(node)));
        }
        (MarkerEvent::Action(Action::Restart(node)), _) => {
            return Some(restart_note(NodeSet::EMPTY.with(node)));
        }
        // The request ended without a response arriving.
        (MarkerEvent::Completed(request), SimEvent::ClientTimerFired(_)) => {
            return Some(Note {
                kind: NoteKind::Timeout,
                anchor: NoteAnchor::Client(request.client),
                text: msg!("sequence.client_timeout"),
            });
        }
        _ => {}
    }
    let protocol = &context.run.protocol;
    let marker = timeline::timeline_marker(marker, protocol)?;
    let kind = match marker.kind {
        MarkerKind::Requested | MarkerKind::Answered | MarkerKind::Decided => return None,
        MarkerKind::Killed
        | MarkerKind::Fault
        | MarkerKind::RuleOverridden
        | MarkerKind::GaveUp
        | MarkerKind::Violation => NoteKind::Fault,
        MarkerKind::Healed => NoteKind::Heal,
        MarkerKind::Elected => NoteKind::Election,
        MarkerKind::Restarted
        | MarkerKind::Paused
        | MarkerKind::Resumed
        | MarkerKind::AdminCommand => NoteKind::Other,
    };
    let all_nodes = NoteAnchor::Nodes(NodeSet::all(protocol.size()));
    Some(Note {
        kind,
        anchor: marker.endpoint.map_or(all_nodes, NoteAnchor::from),
        text: marker.description,
    })
}

/// Returns the label of the value that `event` decides. A new leader's no-op is not a value.
fn decided_value(context: EventContext<'_>, event: ProtocolEvent) -> Option<LocalizedMsg> {
    match event {
        ProtocolEvent::Decided { log_command, .. } if log_command.command != Command::Noop => {
            Some(context.run.protocol.labels().decision_label(log_command))
        }
        ProtocolEvent::WriteCommitted { command } => Some(msg!("value.command", command = command)),
        _ => None,
    }
}

/// Returns whether a recent marker has the same decision as the marker at `index`.
fn was_decided_before(context: EventContext<'_>, index: usize) -> bool {
    let markers = &context.run.branch().trace.markers;
    let decision = |marker: &TraceMarker| match marker.event {
        MarkerEvent::Protocol(_, ProtocolEvent::Decided { slot, log_command }) => {
            Some((slot, log_command))
        }
        _ => None,
    };
    let Some(current) = decision(&markers[index]) else {
        return false;
    };
    let mut earlier = markers.range(..index).rev().take(MAX_ENTRIES_SEARCHED);
    earlier.any(|marker| decision(marker) == Some(current))
}
