//! Where a write can be in primary-backup replication, apart from the logs.

use quorate_core::op::LogCommand;
use quorate_protocol_api::writes::{Deduplication, LocateWrites, WriteForm, WriteStorage};

use super::{Message, MessageBody, PrimaryBackup};
use crate::common::log::find_write;

impl LocateWrites for PrimaryBackup {
    fn write_storage(&self) -> WriteStorage {
        WriteStorage::Log
    }

    fn deduplication(&self) -> Deduplication {
        Deduplication::with_sessions(self.sessions)
    }

    fn find_in_message(&self, message: &Message, write: LogCommand) -> Option<WriteForm> {
        match &message.body {
            MessageBody::Entries { entries, .. } => find_write(entries, write),
            MessageBody::FullResync(_, log) => find_write(log.entries_from(0), write),
            _ => None,
        }
    }
}
