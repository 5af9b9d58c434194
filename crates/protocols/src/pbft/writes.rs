//! Where a write can be in PBFT, apart from the logs.

use quorate_core::ids::NodeId;
use quorate_core::op::LogCommand;
use quorate_protocol_api::Slot;
use quorate_protocol_api::writes::{Deduplication, LocateWrites, WriteForm, WriteStorage};

use super::{Certificate, Durable, Message, Pbft, Volatile};

impl LocateWrites for Pbft {
    fn write_storage(&self) -> WriteStorage {
        WriteStorage::Slots
    }

    fn deduplication(&self) -> Deduplication {
        Deduplication::Sessions
    }

    fn find_in_node(
        &self,
        _: NodeId,
        durable: &Durable,
        volatile: &Volatile,
        write: LogCommand,
    ) -> Option<WriteForm> {
        let id = write.request?;
        if volatile.pending.get(&id.client) == Some(&(id.number, write.command)) {
            return Some(WriteForm::Request);
        }
        let votes = durable.slot_votes.values();
        let mut certificates = votes.filter_map(|votes| votes.certificate);
        let is_certified = certificates.any(|certificate| certificate.log_command == write);
        is_certified.then_some(WriteForm::Entry)
    }

    fn find_in_message(&self, message: &Message, write: LogCommand) -> Option<WriteForm> {
        let certifies = |certificates: &[(Slot, Certificate)]| {
            let mut certificates = certificates.iter();
            certificates.any(|(_, certificate)| certificate.log_command == write)
        };
        let is_carried = match message {
            Message::Request { id, .. } => {
                return (write.request == Some(*id)).then_some(WriteForm::Request);
            }
            Message::PrePrepare { log_command, .. } => *log_command == write,
            Message::ViewChange(view_change) => certifies(&view_change.certificates),
            Message::NewView {
                view_change_quorum, ..
            } => view_change_quorum
                .iter()
                .any(|(_, view_change)| certifies(&view_change.certificates)),
            Message::StateTransfer { certificates, .. } => certifies(certificates),
            _ => false,
        };
        is_carried.then_some(WriteForm::Entry)
    }
}
