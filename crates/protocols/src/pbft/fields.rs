//! PBFT's variables and message fields, named as in section 4 of the paper. A sequence number `n`
//! is a slot plus one.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, RequestId};
use quorate_protocol_api::Slot;
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{FieldValue, InspectorField, ListFields, entry_item};

use super::inspect::view_label;
use super::view_change::compute_reproposals;
use super::{Certificate, Durable, Message, Pbft, View, Volatile, WATERMARK_WINDOW};

impl ListFields for Pbft {
    fn durable_fields(&self, _: NodeId, durable: &Durable) -> Vec<InspectorField> {
        let log = &durable.log;
        let certified = durable
            .slot_votes
            .iter()
            .filter(|(_, votes)| votes.certificate.is_some());
        let prepared: Vec<Slot> = certified.map(|(slot, _)| *slot).collect();
        let committed = prepared.iter().filter(|slot| log.is_decided(**slot));
        fields! {
            "v": "pbft.field.view" => durable.view,
            "p": "pbft.field.primary" => self.primary(durable.view),
            "message log": "pbft.field.log" => log.to_view(|view| view.0, view_label),
            "prepared": "pbft.field.prepared" => sequence_numbers(prepared.iter()),
            "committed-local": "pbft.field.committed_local" => sequence_numbers(committed),
            "h": "pbft.field.low_water_mark" => log.applied_end(),
            "H": "pbft.field.high_water_mark" => log.applied_end() + WATERMARK_WINDOW,
            "service state": "field.state_machine" => log.state_machine(),
        }
    }

    fn volatile_fields(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> Vec<InspectorField> {
        let pending = volatile.pending.values().map(|(_, command)| *command);
        let senders: NodeSet = volatile.view_changes.keys().copied().collect();
        fields! {
            "requests": "pbft.field.requests" => pending.collect::<Vec<_>>(),
            "V": "pbft.field.view_changes" => senders,
        }
    }

    fn message_fields(&self, from: NodeId, message: &Message) -> Vec<InspectorField> {
        match message {
            Message::Request { id, command } => self.request_fields(*id, *command),
            Message::PrePrepare {
                view,
                slot,
                log_command,
            } => fields! {
                "v": "pbft.field.view" => *view,
                "n": "pbft.field.sequence_number" => slot + 1,
                "m": "pbft.field.request" => log_command.command,
            },
            Message::Prepare {
                view,
                slot,
                log_command,
            }
            | Message::Commit {
                view,
                slot,
                log_command,
            } => fields! {
                "v": "pbft.field.view" => *view,
                "n": "pbft.field.sequence_number" => slot + 1,
                "m": "pbft.field.request" => log_command.command,
                "i": "pbft.field.replica" => from,
            },
            Message::ViewChange(view_change) => fields! {
                "v + 1": "pbft.field.new_view" => view_change.view,
                "n": "pbft.field.checkpoint" => view_change.checkpoint,
                "P": "pbft.field.certificates" => certificate_items(&view_change.certificates),
                "i": "pbft.field.replica" => from,
            },
            Message::NewView {
                view,
                view_change_quorum,
            } => {
                let senders: NodeSet = view_change_quorum.iter().map(|(node, _)| *node).collect();
                let reproposals = compute_reproposals(view_change_quorum).into_iter();
                let reproposals = reproposals.map(|(slot, log_command)| {
                    entry_item(slot + 1, log_command.command, view_label(view.0))
                });
                fields! {
                    "v + 1": "pbft.field.new_view" => *view,
                    "V": "pbft.field.view_changes" => senders,
                    "O": "pbft.field.reproposals" => reproposals.collect::<Vec<_>>(),
                }
            }
            Message::Status { view, applied, .. } => fields! {
                "v": "pbft.field.view" => *view,
                "h": "pbft.field.low_water_mark" => *applied,
            },
            Message::StateTransfer { certificates, .. } => fields! {
                "entries[]": "field.missed_entries" => certificate_items(certificates),
            },
        }
    }

    fn request_fields(&self, id: RequestId, command: Command) -> Vec<InspectorField> {
        fields! {
            "o": "field.command" => command,
            "t": "pbft.field.timestamp" => id.number,
            "c": "pbft.field.client" => id.client,
        }
    }

    fn response_fields(
        &self,
        from: NodeId,
        id: RequestId,
        result: LocalizedMsg,
    ) -> Vec<InspectorField> {
        fields! {
            "t": "pbft.field.timestamp" => id.number,
            "c": "pbft.field.client" => id.client,
            "i": "pbft.field.replica" => from,
            "r": "field.result" => result,
        }
    }
}

impl FieldValue for View {
    fn into_items(self) -> Vec<LocalizedMsg> {
        self.0.into_items()
    }
}

fn sequence_numbers<'a>(slots: impl Iterator<Item = &'a Slot>) -> Vec<LocalizedMsg> {
    slots
        .map(|slot| msg!("pbft.sequence_number", n = slot + 1))
        .collect()
}

fn certificate_items(certificates: &[(Slot, Certificate)]) -> Vec<LocalizedMsg> {
    let items = certificates.iter().map(|(slot, certificate)| {
        entry_item(
            slot + 1,
            certificate.log_command.command,
            view_label(certificate.view.0),
        )
    });
    items.collect()
}
