//! Where a write can be in Multi-Paxos, apart from the logs.

use quorate_core::ids::NodeId;
use quorate_core::op::LogCommand;
use quorate_protocol_api::writes::{Deduplication, LocateWrites, WriteForm, WriteStorage};

use super::{Durable, Message, MultiPaxos, Volatile};
use crate::common::slots::find_write;

impl LocateWrites for MultiPaxos {
    fn write_storage(&self) -> WriteStorage {
        WriteStorage::Slots
    }

    fn deduplication(&self) -> Deduplication {
        Deduplication::Sessions
    }

    fn find_in_node(
        &self,
        _: NodeId,
        _: &Durable,
        volatile: &Volatile,
        write: LogCommand,
    ) -> Option<WriteForm> {
        let Volatile::Candidate {
            highest_accepted, ..
        } = volatile
        else {
            return None;
        };
        let is_reported = highest_accepted.values().any(|(_, value)| *value == write);
        is_reported.then_some(WriteForm::Entry)
    }

    fn find_in_message(&self, message: &Message, write: LogCommand) -> Option<WriteForm> {
        match message {
            Message::Accept { log_command, .. } if *log_command == write => Some(WriteForm::Entry),
            Message::Promise { entries, .. } | Message::Decided { entries, .. } => {
                find_write(entries, write)
            }
            _ => None,
        }
    }
}
