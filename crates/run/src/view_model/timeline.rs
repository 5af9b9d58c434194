//! Builds the contents of the timeline: markers for notable events, and each leader's term of
//! office. Also describes actions in words.

use quorate_core::ids::{Endpoint, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::AdminCommand;
use quorate_core::{key, msg};
use quorate_protocol_api::ProtocolEvent;
use quorate_protocol_api::inspect::Inspect;
use quorate_sim::action::Action;

use super::{LeaderTerm, MarkerKind, RunPosition, TimelineMarker};
use crate::any::AnyProtocol;
use crate::record::{MarkerEvent, TraceMarker};
use crate::registry;

/// Returns the display name of an endpoint.
pub(crate) fn endpoint_label(endpoint: Endpoint) -> LocalizedMsg {
    match endpoint {
        Endpoint::Node(node) => msg!("endpoint.node", node = node),
        Endpoint::Client(client) => msg!("endpoint.client", client = client),
    }
}

/// Describes an admin command.
pub(crate) fn describe_command(command: AdminCommand) -> LocalizedMsg {
    match command {
        AdminCommand::TransferLeadership(to) => msg!("admin.transfer_leadership", node = to),
        AdminCommand::AddLearner(node) => msg!("admin.add_learner", node = node),
        AdminCommand::AddVoter(node) => msg!("admin.add_voter", node = node),
        AdminCommand::Remove(node) => msg!("admin.remove", node = node),
        AdminCommand::SetVoters(nodes) => msg!("admin.voters", nodes = nodes),
    }
}

/// Describes an action that has been performed.
pub fn describe_action(action: &Action) -> LocalizedMsg {
    match *action {
        Action::Kill(node) => msg!("action.kill", node = node),
        Action::Restart(node) => msg!("action.restart", node = node),
        Action::Pause(node) => msg!("action.pause", node = node),
        Action::Resume(node) => msg!("action.resume", node = node),
        Action::Skew { node, .. } => msg!("action.skew", node = node),
        Action::Cut {
            from,
            to,
            both: true,
        } => msg!(
            "action.cut",
            from = endpoint_label(from),
            to = endpoint_label(to)
        ),
        Action::Cut {
            from,
            to,
            both: false,
        } => {
            msg!(
                "action.cut_one_way",
                from = endpoint_label(from),
                to = endpoint_label(to)
            )
        }
        Action::Heal { from, to, .. } => msg!(
            "action.heal",
            from = endpoint_label(from),
            to = endpoint_label(to)
        ),
        Action::Partition(group) => msg!("action.partition", group = group),
        Action::Isolate(node) => msg!("action.isolate", node = node),
        Action::HealAll => msg!("action.heal_all"),
        Action::Degrade { a, b, .. } => msg!(
            "action.degrade_link",
            from = endpoint_label(a),
            to = endpoint_label(b)
        ),
        Action::Drop(key) => msg!(
            "action.drop",
            from = endpoint_label(key.from),
            to = endpoint_label(key.to)
        ),
        Action::Duplicate(key) => {
            msg!(
                "action.duplicate",
                from = endpoint_label(key.from),
                to = endpoint_label(key.to)
            )
        }
        Action::Delay { message, .. } => {
            msg!(
                "action.delay",
                from = endpoint_label(message.from),
                to = endpoint_label(message.to)
            )
        }
        Action::DeliverNow(key) => msg!(
            "action.deliver",
            from = endpoint_label(key.from),
            to = endpoint_label(key.to)
        ),
        Action::PlaceClient { client, node } => {
            msg!("action.place_client", client = client, node = node)
        }
        Action::Request {
            client, command, ..
        }
        | Action::RequestOnce {
            client, command, ..
        } => {
            msg!("action.request", client = client, command = command)
        }
        Action::FireTimer { node, .. } => msg!("action.fire_timer", node = node),
        Action::Equivocate { node, .. } => msg!("action.equivocate", node = node),
        Action::Admin { node, command } => msg!(
            "action.admin_command",
            node = node,
            command = self::describe_command(command)
        ),
        Action::LoseDisk(node) => msg!("action.lose_disk", node = node),
        Action::OverrideRule {
            message,
            rule,
            holds,
        } => {
            let point = registry::decision_point_of(rule.as_str());
            let node = endpoint_label(message.to);
            let question = point.map_or(key!("common.none"), |point| point.title);
            if holds {
                msg!("action.override_rule.yes", node = node, question = question)
            } else {
                msg!("action.override_rule.no", node = node, question = question)
            }
        }
    }
}

/// Describes an election in the protocol's own terms, such as "primary of view 2".
fn describe_election(protocol: &AnyProtocol, node: NodeId, term: u32) -> LocalizedMsg {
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
    protocol: &AnyProtocol,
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
        MarkerEvent::Protocol(node, ProtocolEvent::Abandoned { slot }) => (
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
            | ProtocolEvent::VotersCommitted { .. },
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

/// Returns the intervals of leadership. If several nodes claim to lead, the latest claim counts.
pub(crate) fn leader_terms<'a>(markers: impl Iterator<Item = &'a TraceMarker>) -> Vec<LeaderTerm> {
    let mut terms: Vec<LeaderTerm> = Vec::new();
    for marker in markers {
        let next = match marker.event {
            MarkerEvent::Protocol(leader, ProtocolEvent::BecameLeader { term }) => {
                Some((leader, term))
            }
            MarkerEvent::Action(Action::Kill(node) | Action::LoseDisk(node))
                if terms.last().is_some_and(|last| last.leader == node) =>
            {
                None
            }
            _ => continue,
        };
        if let Some(last) = terms.last_mut() {
            last.to.get_or_insert(marker.at);
        }
        terms.extend(next.map(|(leader, term)| LeaderTerm {
            leader,
            term,
            from: marker.at,
            to: None,
        }));
    }
    terms
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::Micros;

    use super::*;

    #[test]
    fn crash_or_disk_loss_ends_leader_term() {
        let node = NodeId(1);
        let marker = |at, event| TraceMarker {
            step: at,
            at: Micros(at),
            event,
        };
        for end in [Action::Kill(node), Action::LoseDisk(node)] {
            let elected = MarkerEvent::Protocol(node, ProtocolEvent::BecameLeader { term: 1 });
            let markers = [marker(1, elected), marker(2, MarkerEvent::Action(end))];
            let terms = leader_terms(markers.iter());
            assert_eq!(terms.len(), 1);
            assert_eq!((terms[0].from, terms[0].to), (Micros(1), Some(Micros(2))));
        }
    }
}
