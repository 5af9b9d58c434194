//! The variables and message fields of the fenced lock.

use quorate_core::ids::NodeId;
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields};

use super::{Durable, FencedLock, Message, Volatile};

impl ListFields for FencedLock {
    fn durable_fields(&self, me: NodeId, durable: &Durable) -> Vec<InspectorField> {
        if me == self.service() {
            fields! {
                "holder": "lock.field.holder" => durable.holder,
                "lastToken": "lock.field.last_token" => durable.last_token,
            }
        } else if me == self.store() {
            fields! {
                "highestToken": "lock.field.highest_token" => durable.highest_token,
                "values": "field.stored_values" => &durable.store,
            }
        } else {
            Vec::new()
        }
    }

    fn volatile_fields(&self, me: NodeId, _: &Durable, volatile: &Volatile) -> Vec<InspectorField> {
        if me == self.service() {
            fields! { "waiting": "lock.field.waiting" => volatile.waiting.clone() }
        } else if me == self.store() {
            Vec::new()
        } else {
            let writes = volatile.pending.iter().map(|(_, command)| *command);
            fields! {
                "token": "lock.field.token" => volatile.token,
                "writes": "lock.field.writes" => writes.collect::<Vec<_>>(),
            }
        }
    }

    fn message_fields(&self, _: NodeId, message: &Message) -> Vec<InspectorField> {
        match *message {
            Message::Acquire | Message::WriteResult(..) | Message::Fenced(_) => Vec::new(),
            Message::Granted(token) | Message::Release(token) => {
                fields! { "token": "lock.field.token" => token }
            }
            Message::Write { token, command, .. } => fields! {
                "command": "field.command" => command,
                "token": "lock.field.token" => token,
            },
        }
    }
}
