//! Where a write can be in single-decree Paxos, apart from the accepted values.

use quorate_core::ids::NodeId;
use quorate_core::op::LogCommand;
use quorate_protocol_api::writes::{LocateWrites, WriteForm, WriteStorage};

use super::{Durable, Message, ProposerPhase, SinglePaxos, Volatile};

impl LocateWrites for SinglePaxos {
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
        let proposal = volatile.proposals.get(&write.command.key()?)?;
        let is_adopted = match proposal.phase {
            ProposerPhase::Prepare { highest_accepted } => {
                highest_accepted.is_some_and(|(_, value)| value == write)
            }
            ProposerPhase::Accept { log_command } => log_command == write,
            ProposerPhase::BackOff => false,
        };
        let mut pending = proposal.pending.iter();
        let is_pending = pending.any(|request| write.request == Some(request.id));
        // The key is the slot, so a request cannot move to another one.
        (is_adopted || is_pending).then_some(WriteForm::Entry)
    }

    fn find_in_message(&self, message: &Message, write: LogCommand) -> Option<WriteForm> {
        match message {
            Message::Promise {
                accepted: Some((_, log_command)),
                ..
            }
            | Message::Accept { log_command, .. }
            | Message::Chosen { log_command, .. } => {
                (*log_command == write).then_some(WriteForm::Entry)
            }
            _ => None,
        }
    }
}
