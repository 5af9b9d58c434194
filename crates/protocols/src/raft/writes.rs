//! Where a write can be in Raft, apart from the logs.

use quorate_core::op::LogCommand;
use quorate_protocol_api::writes::{Deduplication, LocateWrites, WriteForm, WriteStorage};

use super::{Message, Raft};
use crate::common::log::find_write;

impl LocateWrites for Raft {
    fn write_storage(&self) -> WriteStorage {
        WriteStorage::Log
    }

    fn deduplication(&self) -> Deduplication {
        Deduplication::with_sessions(self.settings.sessions)
    }

    fn find_in_message(&self, message: &Message, write: LogCommand) -> Option<WriteForm> {
        match message {
            Message::AppendEntries { entries, .. } => find_write(entries, write),
            Message::InstallSnapshot { snapshot, .. } => snapshot.state_machine.find_write(write),
            _ => None,
        }
    }
}
