//! The variables and message fields of Bracha's reliable broadcast.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::LogCommand;
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields, stored_values};

use super::{Bracha, Durable, Instance, Message, Votes};

impl ListFields for Bracha {
    /// Lists the state of the latest broadcast, and the values delivered by all of them.
    fn durable_fields(&self, _: NodeId, durable: &Durable) -> Vec<InspectorField> {
        let latest = durable.instances.last_key_value();
        let unused = Instance::default();
        let instance = latest.map_or(&unused, |(_, instance)| instance);
        let command = |value: Option<LogCommand>| value.map(|value| value.command);
        let senders = |votes: &Votes| votes.keys().copied().collect::<NodeSet>();
        let values = stored_values(|key| durable.values.get(&key).map(|(_, value)| *value));
        fields! {
            "sender": "broadcast.field.latest_sender" => latest.map(|(slot, _)| self.sender(*slot)),
            "echo": "broadcast.field.echo" => command(instance.echo),
            "ready": "broadcast.field.ready" => command(instance.ready),
            "delivered": "broadcast.field.delivered" => command(instance.delivered),
            "echoes": "broadcast.field.echoes" => senders(&instance.echoes),
            "readies": "broadcast.field.readies" => senders(&instance.readies),
            "values": "broadcast.field.values" => values,
        }
    }

    fn volatile_fields(&self, me: NodeId, _: &Durable, last_peer: &NodeId) -> Vec<InspectorField> {
        let last_peer = (*last_peer != me).then_some(*last_peer);
        fields! { "lastPeer": "broadcast.field.last_peer" => last_peer }
    }

    fn message_fields(&self, _: NodeId, message: &Message) -> Vec<InspectorField> {
        match message {
            Message::Vote {
                slot, log_command, ..
            } => fields! {
                "v": "broadcast.field.value" => log_command.command,
                "sender": "broadcast.field.sender" => self.sender(*slot),
            },
            Message::CatchUp(delivered) => fields! {
                "delivered": "broadcast.field.delivered_count" => delivered.len(),
            },
        }
    }
}
