//! Where a write can be in coordinator voting, apart from the logs.

use quorate_core::ids::NodeId;
use quorate_core::op::LogCommand;
use quorate_protocol_api::writes::{Deduplication, LocateWrites, WriteForm, WriteStorage};

use super::{CoordinatorVote, Durable, Message, Volatile};
use crate::common::slots::find_write;

impl LocateWrites for CoordinatorVote {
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
        match volatile {
            Volatile::Candidate { reported, .. } => find_write(reported, write),
            _ => None,
        }
    }

    fn find_in_message(&self, message: &Message, write: LogCommand) -> Option<WriteForm> {
        match message {
            Message::Propose { log_command, .. } if *log_command == write => Some(WriteForm::Entry),
            Message::Decided { entries, .. } | Message::VoteGranted { entries, .. } => {
                find_write(entries, write)
            }
            _ => None,
        }
    }
}
