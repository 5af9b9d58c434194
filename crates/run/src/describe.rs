//! Names actions, endpoints and messages in words.

use quorate_core::ids::Endpoint;
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{AdminCommand, Command, Response};
use quorate_core::{key, msg};
use quorate_protocol_api::inspect::{Inspect, MessageReport};
use quorate_protocol_api::{MessageBody, message_report};
use quorate_sim::action::Action;

use crate::registry;

/// Returns the display name of an endpoint.
pub fn endpoint_label(endpoint: Endpoint) -> LocalizedMsg {
    match endpoint {
        Endpoint::Node(node) => msg!("endpoint.node", node = node),
        Endpoint::Client(client) => msg!("endpoint.client", client = client),
    }
}

/// Describes a message. Messages to and from clients have no phase, and the same labels in all
/// protocols.
pub fn describe_body<P: Inspect>(
    protocol: &P,
    body: &MessageBody<P>,
    request_command: Option<Command>,
) -> MessageReport {
    match body {
        MessageBody::Protocol(message) => protocol.describe_message(message),
        MessageBody::Request { command, .. } => message_report!(
            Request,
            None,
            "message.request",
            operation = command.to_spelled_out_arg()
        ),
        MessageBody::Response { response, .. } => describe_response(*response, request_command),
    }
}

pub fn describe_response(response: Response, request_command: Option<Command>) -> MessageReport {
    let is_read = matches!(request_command, Some(Command::Read { .. }));
    match response {
        Response::Done { value: None } if is_read => {
            message_report!(Ack, None, "message.no_value")
        }
        Response::Done { value: None } => message_report!(Ack, None, "message.ok"),
        Response::Done { value: Some(value) } => {
            message_report!(Ack, None, "message.value", value = value)
        }
        Response::Redirect(node) => {
            message_report!(Deferral, None, "message.redirect", node = node)
        }
        Response::Busy => message_report!(Deferral, None, "message.busy"),
        Response::Swapped { succeeded: true } => message_report!(Ack, None, "message.swapped"),
        Response::Swapped { succeeded: false } => {
            message_report!(Rejection, None, "message.not_swapped")
        }
        Response::Failed => message_report!(Rejection, None, "message.failed"),
        Response::Indeterminate => message_report!(Deferral, None, "message.outcome_unknown"),
    }
}

/// Describes an admin command.
pub fn describe_command(command: AdminCommand) -> LocalizedMsg {
    match command {
        AdminCommand::TransferLeadership(to) => msg!("admin.transfer_leadership", node = to),
        AdminCommand::AddLearner(node) => msg!("admin.add_learner", node = node),
        AdminCommand::AddVoter(node) => msg!("admin.add_voter", node = node),
        AdminCommand::Remove(node) => msg!("admin.remove", node = node),
        AdminCommand::SetVoters(nodes) => msg!("admin.voters", nodes = nodes),
        AdminCommand::VoteNo => msg!("admin.vote_no"),
        AdminCommand::VoteYes => msg!("admin.vote_yes"),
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
        Action::Manual(true) => msg!("action.manual_on"),
        Action::Manual(false) => msg!("action.manual_off"),
        Action::Deliver(key) => msg!(
            "action.deliver_waiting",
            from = endpoint_label(key.from),
            to = endpoint_label(key.to)
        ),
        Action::TimeOut(client) => msg!("action.time_out", client = client),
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
        } => match action.chosen_replicas() {
            Some(nodes) => msg!(
                "action.request.chosen",
                client = client,
                command = command,
                nodes = nodes
            ),
            None => msg!("action.request", client = client, command = command),
        },
        Action::FireTimer { node, .. } => msg!("action.fire_timer", node = node),
        Action::Equivocate { node, .. } => msg!("action.equivocate", node = node),
        Action::Admin {
            node,
            command: AdminCommand::VoteNo,
        } => msg!("action.vote_no", node = node),
        Action::Admin {
            node,
            command: AdminCommand::VoteYes,
        } => msg!("action.vote_yes", node = node),
        Action::Admin { node, command } => msg!(
            "action.admin_command",
            node = node,
            command = describe_command(command)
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
