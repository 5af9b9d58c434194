//! The contents of the selected node or message, which the inspector lists.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Endpoint, NodeId};
use quorate_core::op::Command;

use crate::facts::snapshot::NodeSnapshot;
use quorate_protocol_api::MessageBody;
use quorate_protocol_api::fields::{InspectorField, ListFields};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::inspect::Inspect;
use quorate_run::describe_body;

/// The variables of a node.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeState {
    pub durable: Vec<InspectorField>,
    /// The volatile variables, or `None` if the node has crashed and lost them.
    pub volatile: Option<Vec<InspectorField>>,
}

impl NodeState {
    pub(crate) fn new<P: ListFields>(
        protocol: &P,
        me: NodeId,
        node: &NodeSnapshot<'_, P>,
    ) -> NodeState {
        let has_crashed = node.status == NodeStatus::Down;
        NodeState {
            durable: protocol.durable_fields(me, node.durable),
            volatile: (!has_crashed)
                .then(|| protocol.volatile_fields(me, node.durable, node.volatile)),
        }
    }
}

/// The purpose and the fields of a message.
#[derive(Clone, PartialEq, Debug)]
pub struct MessageContents {
    /// Text key of a plain-language explanation.
    pub explanation: TextKey,
    pub fields: Vec<InspectorField>,
}

impl MessageContents {
    /// Describes a message. For a response, `request_command` is the original command, if known.
    pub(crate) fn new<P: Inspect + ListFields>(
        protocol: &P,
        from: Endpoint,
        body: &MessageBody<P>,
        request_command: Option<Command>,
    ) -> MessageContents {
        let report = describe_body(protocol, body, request_command);
        let sender = || from.node().expect("clients send only requests");
        let fields = match body {
            MessageBody::Protocol(message) => protocol.message_fields(sender(), message),
            MessageBody::Request { id, command, .. } => protocol.request_fields(*id, *command),
            MessageBody::Response { id, .. } => {
                protocol.response_fields(sender(), *id, report.label)
            }
        };
        MessageContents {
            explanation: report.explanation,
            fields,
        }
    }
}
