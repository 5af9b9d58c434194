//! The variables and message fields of the quorum register.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::msg;
use quorate_core::op::Key;
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields};

use super::{Durable, Message, OpPhase, Register, Ring, Volatile};

impl ListFields for Register {
    fn durable_fields(&self, _: NodeId, durable: &Durable) -> Vec<InspectorField> {
        let mut values = Vec::new();
        for (key, stored) in (0..Key::COUNT).map(Key).zip(&durable.values) {
            for versioned in stored.newest().iter().chain(stored.siblings()) {
                values.push(self.value_label(key, *versioned));
            }
        }
        let mut fields = fields! { "values": "register.field.values" => values };
        if self.sloppy {
            let hints = durable.hints.iter().map(|hint| {
                let value = self.value_label(hint.key, hint.versioned);
                msg!(
                    "register.hinted_value",
                    value = value,
                    node = hint.intended_for
                )
            });
            fields.extend(fields! { "hints": "register.field.hints" => hints.collect::<Vec<_>>() });
        }
        if self.has_spare {
            let members = match (durable.ring, self.spare()) {
                (Ring::Initial, Some(spare)) => NodeSet::all(self.nodes).without(spare),
                _ => NodeSet::all(self.nodes),
            };
            fields.extend(fields! { "ring": "register.field.ring" => members });
        }
        fields
    }

    fn volatile_fields(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> Vec<InspectorField> {
        let mut operations = volatile.operations.values();
        let operation = operations.find(|op| op.phase != OpPhase::Answered);
        fields! {
            "request": "register.field.request" => operation.map(|op| op.command()),
            "replies": "register.field.replies" => operation.map(|op| op.replied),
        }
    }

    fn message_fields(&self, _: NodeId, message: &Message) -> Vec<InspectorField> {
        let version_label = |version| self.version_label(version);
        match message {
            Message::Query { key, .. } => fields! { "key": "register.field.key" => *key },
            Message::QueryReply { versioned, .. } => fields! {
                "value": "register.field.value" => versioned.map(|stored| stored.value),
                "version": "register.field.version" => versioned.map(|stored| version_label(stored.version)),
            },
            Message::Store { key, versioned, .. } | Message::Handoff { key, versioned } => {
                fields! {
                    "key": "register.field.key" => *key,
                    "value": "register.field.value" => versioned.value,
                    "version": "register.field.version" => version_label(versioned.version),
                }
            }
            Message::StoreAck { version, .. } | Message::HandoffAck { version, .. } => fields! {
                "version": "register.field.version" => version_label(*version),
            },
            Message::Repair(values) => {
                let values = values
                    .iter()
                    .map(|(key, versioned)| self.value_label(*key, *versioned));
                fields! { "values": "register.field.values" => values.collect::<Vec<_>>() }
            }
            Message::Join => Vec::new(),
            Message::JoinAck(values) => {
                let values = values
                    .iter()
                    .filter_map(|(key, siblings)| Some(self.value_label(*key, siblings.newest()?)));
                fields! { "values": "register.field.values" => values.collect::<Vec<_>>() }
            }
            Message::AntiEntropy { versions, .. } => {
                let versions = versions.iter().flatten().copied().map(version_label);
                fields! { "versions": "register.field.versions" => versions.collect::<Vec<_>>() }
            }
        }
    }
}
