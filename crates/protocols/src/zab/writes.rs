//! Where a write can be in Zab, apart from the histories.

use quorate_core::op::LogCommand;
use quorate_protocol_api::writes::{Deduplication, LocateWrites, WriteForm, WriteStorage};

use super::{Message, MessageBody, Zab};
use crate::common::log::find_write;

impl LocateWrites for Zab {
    fn write_storage(&self) -> WriteStorage {
        WriteStorage::Log
    }

    fn deduplication(&self) -> Deduplication {
        Deduplication::with_sessions(self.sessions)
    }

    fn find_in_message(&self, message: &Message, write: LogCommand) -> Option<WriteForm> {
        match &message.body {
            MessageBody::Forward(id, _) if write.request == Some(*id) => Some(WriteForm::Request),
            MessageBody::Propose(_, entry) => find_write([entry], write),
            MessageBody::NewLeader(history) => find_write(history.entries_from(0), write),
            _ => None,
        }
    }
}
