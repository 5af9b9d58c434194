//! Where a write can be in the register, and which version each node stores.

use quorate_core::ids::NodeId;
use quorate_core::op::{Command, Key, LogCommand};
use quorate_protocol_api::writes::{LocateWrites, WriteForm, WriteStorage, WriteVersion};

use super::version::VersionedValue;
use super::{Durable, Message, Register, Volatile};

impl From<VersionedValue> for WriteVersion {
    fn from(VersionedValue { version, value }: VersionedValue) -> WriteVersion {
        WriteVersion {
            timestamp: version.timestamp,
            node: version.node,
            value,
        }
    }
}

impl LocateWrites for Register {
    fn write_storage(&self) -> WriteStorage {
        WriteStorage::Versions {
            // Substitutes can make up the rest of a sloppy quorum.
            read_quorum: if self.sloppy {
                1
            } else {
                self.replies_needed()
            },
            write_quorum: self.acks_needed(),
        }
    }

    fn find_in_node(
        &self,
        _: NodeId,
        _: &Durable,
        volatile: &Volatile,
        write: LogCommand,
    ) -> Option<WriteForm> {
        let id = write.request?;
        let op = volatile.operations.get(&id.client)?;
        (op.id == id).then_some(WriteForm::Request)
    }

    /// Repairs and handoffs do not name the request, so the write is recognized by its value.
    fn find_in_message(&self, message: &Message, write: LogCommand) -> Option<WriteForm> {
        let is_write = |key: Key, VersionedValue { value, .. }: VersionedValue| {
            write.command == Command::Write { key, value }
        };
        let is_carried = match message {
            Message::Store { key, versioned, .. } | Message::Handoff { key, versioned } => {
                is_write(*key, *versioned)
            }
            Message::Repair(values) => values
                .iter()
                .any(|&(key, versioned)| is_write(key, versioned)),
            _ => false,
        };
        is_carried.then_some(WriteForm::Entry)
    }

    fn stored_version(&self, durable: &Durable, key: Key) -> Option<WriteVersion> {
        durable.newest(key).map(WriteVersion::from)
    }
}
