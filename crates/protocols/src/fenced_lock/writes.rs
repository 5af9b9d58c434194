//! Where a write can be before it reaches the store.

use quorate_core::ids::NodeId;
use quorate_core::op::LogCommand;
use quorate_protocol_api::writes::{LocateWrites, WriteForm, WriteStorage};

use super::{Durable, FencedLock, Message, Volatile};

impl LocateWrites for FencedLock {
    fn write_storage(&self) -> WriteStorage {
        WriteStorage::Slots
    }

    fn find_in_node(
        &self,
        _: NodeId,
        _: &Durable,
        volatile: &Volatile,
        write: LogCommand,
    ) -> Option<WriteForm> {
        let mut pending = volatile.pending.iter();
        let is_pending = pending.any(|(id, _)| write.request == Some(*id));
        is_pending.then_some(WriteForm::Request)
    }

    fn find_in_message(&self, message: &Message, write: LogCommand) -> Option<WriteForm> {
        match message {
            Message::Write { id, .. } if write.request == Some(*id) => Some(WriteForm::Request),
            _ => None,
        }
    }
}
