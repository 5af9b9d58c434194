//! Builds the contents of the timeline: markers for notable events.

use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::ProtocolEvent;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_run::record::{MarkerEvent, TraceMarker};
use quorate_run::{Run, RunPosition, describe_action};
use quorate_sim::action::Action;

use crate::outcome::Milestone;
use crate::wording::milestone::{describe_decision, describe_discarded_copies, describe_leader};

/// A notable event, such as a crash or an election, shown as a point on the timeline.
#[derive(Clone, PartialEq, Debug)]
pub struct TimelineMarker {
    pub position: RunPosition,
    /// The affected endpoint, or `None` for the whole cluster.
    pub endpoint: Option<Endpoint>,
    pub kind: MarkerKind,
    pub description: LocalizedMsg,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum MarkerKind {
    Killed,
    Restarted,
    Paused,
    Resumed,
    /// Any other injected fault, such as a cut link or clock skew.
    Fault,
    Healed,
    Requested,
    Decided,
    Answered,
    Elected,
    /// A node abandoned or rolled back an entry.
    GaveUp,
    /// A node received an admin command, or manual mode was turned on or off.
    AdminCommand,
    /// The user made a node's decision for it.
    RuleOverridden,
}

/// Converts a trace marker for display, or returns `None` if the timeline does not show it.
pub(crate) fn timeline_marker(
    run: &Run,
    info: &ProtocolInfo,
    marker: &TraceMarker,
) -> Option<TimelineMarker> {
    let protocol = run.protocol();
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
        MarkerEvent::Protocol(..) => {
            let (node, milestone) = Milestone::of(run, marker)?;
            let (kind, description) = milestone_marker(protocol, info, node, milestone);
            (at_node(node), kind, description)
        }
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

fn milestone_marker(
    protocol: &DynProtocol,
    info: &ProtocolInfo,
    node: NodeId,
    milestone: Milestone,
) -> (MarkerKind, LocalizedMsg) {
    match milestone {
        Milestone::Elected { term } => {
            let text = describe_leader(node, info.term_name, term);
            (MarkerKind::Elected, text)
        }
        Milestone::Decided { entry, slot } => {
            let labels = protocol.labels();
            let value = labels.decision_label(entry);
            let decision = describe_decision(value, info.decision_verb);
            let text = match slot.map(|slot| labels.slot_label(slot)) {
                Some(position) => msg!(
                    "marker.decided",
                    node = node,
                    decision = decision,
                    position = position
                ),
                None => msg!("marker.wrote", node = node, decision = decision),
            };
            (MarkerKind::Decided, text)
        }
        Milestone::Discarded(entry) => {
            let text = describe_discarded_copies(NodeSet::EMPTY.with(node), entry.command);
            (MarkerKind::GaveUp, text)
        }
    }
}
