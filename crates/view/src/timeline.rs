//! Builds the contents of the timeline: markers for notable events.

use quorate_core::ids::{Endpoint, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::ProtocolEvent;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::inspect::Inspect;
use quorate_run::RunPosition;
use quorate_run::describe_action;
use quorate_run::record::{MarkerEvent, TraceMarker};
use quorate_sim::action::Action;

use crate::{MarkerKind, TimelineMarker};

/// Describes an election in the protocol's own terms, such as "primary of view 2".
fn describe_election(protocol: &DynProtocol, node: NodeId, term: u32) -> LocalizedMsg {
    let info = protocol.info();
    msg!(
        "marker.elected",
        node = node,
        role = info.leader_name(),
        term_name = info.term_name,
        term = term
    )
}

/// Converts a trace marker for display, or returns `None` if the timeline does not show it.
pub(crate) fn timeline_marker(
    marker: &TraceMarker,
    protocol: &DynProtocol,
) -> Option<TimelineMarker> {
    let position = RunPosition {
        step: marker.step + 1,
        at: marker.at,
    };
    let at_node = |node: NodeId| Some(Endpoint::Node(node));
    let (endpoint, kind, description) = match marker.event {
        MarkerEvent::Action(action) => {
            let (endpoint, kind) = match action {
                Action::Kill(node) | Action::LoseDisk(node) => (at_node(node), MarkerKind::Killed),
                Action::Restart(node) => (at_node(node), MarkerKind::Restarted),
                Action::Pause(node) => (at_node(node), MarkerKind::Paused),
                Action::Resume(node) => (at_node(node), MarkerKind::Resumed),
                Action::Skew { node, .. }
                | Action::Isolate(node)
                | Action::Equivocate { node, .. } => (at_node(node), MarkerKind::Fault),
                Action::Heal { .. } | Action::HealAll => (None, MarkerKind::Healed),
                // The client's invocation has its own marker.
                Action::Request { .. } | Action::RequestOnce { .. } => return None,
                // Placing a client is part of a partition, which has its own marker.
                Action::PlaceClient { .. } => return None,
                // The arrow of the message, or the client's retry or result, shows these.
                Action::Deliver(_) | Action::TimeOut(_) => return None,
                Action::Manual(_) => (None, MarkerKind::AdminCommand),
                Action::FireTimer { node, .. } => (at_node(node), MarkerKind::Fault),
                Action::Admin { node, .. } => (at_node(node), MarkerKind::AdminCommand),
                Action::OverrideRule { message, .. } => {
                    (Some(message.to), MarkerKind::RuleOverridden)
                }
                _ => (None, MarkerKind::Fault),
            };
            (endpoint, kind, describe_action(&action))
        }
        MarkerEvent::Protocol(node, ProtocolEvent::Decided { slot, log_command }) => {
            let description = msg!(
                "marker.decided",
                node = node,
                value = protocol.labels().decision_label(log_command),
                position = protocol.labels().slot_label(slot)
            );
            (at_node(node), MarkerKind::Decided, description)
        }
        MarkerEvent::Protocol(node, ProtocolEvent::WriteCommitted { command }) => (
            at_node(node),
            MarkerKind::Decided,
            msg!("marker.wrote", node = node, command = command),
        ),
        MarkerEvent::Protocol(node, ProtocolEvent::BecameLeader { term }) => (
            at_node(node),
            MarkerKind::Elected,
            describe_election(protocol, node, term),
        ),
        MarkerEvent::Protocol(
            node,
            ProtocolEvent::Reverted {
                slot,
                log_command,
                lost,
            },
        ) if lost => (
            at_node(node),
            MarkerKind::GaveUp,
            msg!(
                "marker.rolled_back",
                node = node,
                command = log_command.command,
                position = protocol.labels().slot_label(slot)
            ),
        ),
        MarkerEvent::Protocol(node, ProtocolEvent::Discarded { log_command }) => (
            at_node(node),
            MarkerKind::GaveUp,
            msg!(
                "marker.discarded",
                node = node,
                command = log_command.command
            ),
        ),
        MarkerEvent::Protocol(node, ProtocolEvent::GaveUp { log_command }) => (
            at_node(node),
            MarkerKind::GaveUp,
            msg!(
                "marker.gave_up_write",
                node = node,
                command = log_command.command
            ),
        ),
        MarkerEvent::Protocol(node, ProtocolEvent::Abandoned { slot, .. }) => (
            at_node(node),
            MarkerKind::GaveUp,
            msg!(
                "marker.gave_up",
                node = node,
                position = protocol.labels().slot_label(slot)
            ),
        ),
        MarkerEvent::Protocol(
            _,
            ProtocolEvent::Stored { .. }
            | ProtocolEvent::Compacted { .. }
            | ProtocolEvent::SnapshotInstalled { .. }
            | ProtocolEvent::VersionAssigned { .. }
            | ProtocolEvent::VersionStored { .. }
            | ProtocolEvent::Truncated { .. }
            | ProtocolEvent::Reverted { .. }
            | ProtocolEvent::VotersCommitted { .. }
            | ProtocolEvent::InvariantViolated
            | ProtocolEvent::Fact(_),
        ) => return None,
        MarkerEvent::Invoked(id, command) => (
            Some(Endpoint::Client(id.client)),
            MarkerKind::Requested,
            msg!("marker.request", client = id.client, command = command),
        ),
        MarkerEvent::Completed(id) => (
            Some(Endpoint::Client(id.client)),
            MarkerKind::Answered,
            msg!("marker.response", client = id.client),
        ),
    };
    Some(TimelineMarker {
        position,
        endpoint,
        kind,
        description,
    })
}
