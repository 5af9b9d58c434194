//! The variables and message fields of Multi-Paxos. As in "Paxos Made Simple", `n` is a proposal
//! number and `v` is a value. Slots are shown starting at 1.

use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::Slot;
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields, entry_item};

use super::{Durable, Message, MultiPaxos, Volatile};
use crate::common::slots::Entry;
use crate::paxos::Ballot;

impl ListFields for MultiPaxos {
    fn durable_fields(&self, _: NodeId, durable: &Durable) -> Vec<InspectorField> {
        let log = &durable.log;
        fields! {
            "promised": "paxos.field.promised" => durable.promised,
            "accepted[]": "paxos.field.accepted_slots" => proposals(log.entries_from(0)),
            "lastChosen": "paxos.field.last_chosen" => log.applied_end(),
            "maxRound": "paxos.field.max_round" => durable.max_round,
            "stateMachine": "field.state_machine" => log.state_machine(),
        }
    }

    fn volatile_fields(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> Vec<InspectorField> {
        match volatile {
            Volatile::Follower { leader } => fields! { "leader": "field.leader" => *leader },
            Volatile::Candidate {
                ballot,
                promised_by,
                ..
            } => fields! {
                "n": "paxos.field.own_proposal" => *ballot,
                "promises": "paxos.field.promises" => *promised_by,
            },
            Volatile::Leader {
                ballot,
                next_slot,
                proposals,
            } => {
                let oldest = proposals.values().next();
                fields! {
                    "n": "paxos.field.own_proposal" => *ballot,
                    "nextSlot": "paxos.field.next_slot" => next_slot + 1,
                    "acceptedBy": "paxos.field.accepted_by" => oldest.map(|oldest| oldest.accepted_by),
                }
            }
        }
    }

    fn message_fields(&self, _: NodeId, message: &Message) -> Vec<InspectorField> {
        match message {
            Message::Prepare { ballot, from_slot } => fields! {
                "n": "paxos.field.number" => *ballot,
                "fromSlot": "field.from_slot" => from_slot + 1,
            },
            Message::Promise {
                ballot, entries, ..
            } => fields! {
                "n": "paxos.field.number" => *ballot,
                "accepted[]": "paxos.field.accepted_slots" => proposals(entries.iter().copied()),
            },
            Message::Accept {
                ballot,
                slot,
                log_command,
            } => fields! {
                "n": "paxos.field.number" => *ballot,
                "v": "paxos.field.value" => log_command.command,
                "slot": "paxos.field.slot" => slot + 1,
            },
            Message::Accepted { ballot, slot } | Message::Chosen { ballot, slot } => fields! {
                "n": "paxos.field.number" => *ballot,
                "slot": "paxos.field.slot" => slot + 1,
            },
            Message::Rejected { ballot, promised } => fields! {
                "n": "paxos.field.number" => *ballot,
                "promised": "paxos.field.promised" => *promised,
            },
            Message::Heartbeat {
                ballot,
                applied_end,
            } => fields! {
                "n": "paxos.field.number" => *ballot,
                "lastChosen": "paxos.field.last_chosen" => *applied_end,
            },
            Message::CatchUp { from_slot } => {
                fields! { "fromSlot": "field.from_slot" => from_slot + 1 }
            }
            Message::Decided { entries, .. } => fields! {
                "entries[]": "field.missed_entries" => proposals(entries.iter().copied()),
            },
        }
    }
}

/// Formats the accepted proposal of each slot.
fn proposals(entries: impl Iterator<Item = (Slot, Entry<Ballot>)>) -> Vec<LocalizedMsg> {
    let items = entries.map(|(slot, entry)| {
        let number = msg!("paxos.caption.ballot", ballot = entry.ballot.label());
        entry_item(slot + 1, entry.log_command.command, number)
    });
    items.collect()
}
