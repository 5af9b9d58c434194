//! Where a write can be in reliable broadcast, apart from the honest nodes' votes.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::LogCommand;
use quorate_protocol_api::writes::{LocateWrites, WriteForm, WriteStorage};
use quorate_protocol_api::{Protocol, Slot};

use super::{Bracha, Durable, Message, VoteKind};

impl LocateWrites for Bracha {
    fn write_storage(&self) -> WriteStorage {
        WriteStorage::Slots
    }

    /// Finds the broadcasts that `me` has started, which a Byzantine sender does not report.
    fn find_in_node(
        &self,
        me: NodeId,
        durable: &Durable,
        _: &NodeId,
        write: LogCommand,
    ) -> Option<WriteForm> {
        let mut instances = durable.instances.iter();
        let is_sender = instances
            .any(|(slot, instance)| self.sender(*slot) == me && instance.echo == Some(write));
        is_sender.then_some(WriteForm::Entry)
    }

    fn find_in_message(&self, message: &Message, write: LogCommand) -> Option<WriteForm> {
        match message {
            Message::Vote {
                kind: VoteKind::Initial,
                log_command,
                ..
            } if *log_command == write => Some(WriteForm::Entry),
            _ => None,
        }
    }

    /// Nodes repeat their votes, but only the sender's message makes another node echo.
    fn can_recover(&self, slot: Slot, holders: NodeSet) -> bool {
        holders.contains(self.sender(slot)) || self.can_serve(holders)
    }
}
