//! The variables and message fields of coordinator voting. Slots are shown starting at 1.

use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::Slot;
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields, entry_item, term_label};

use super::{CoordinatorVote, Durable, Message, Volatile};
use crate::common::slots::Entry;

impl ListFields for CoordinatorVote {
    fn durable_fields(&self, _: NodeId, durable: &Durable) -> Vec<InspectorField> {
        let log = &durable.log;
        fields! {
            "values": "vote.field.values" => log.state_machine(),
            "votes[]": "vote.field.votes" => log.to_view(|term| term, term_label),
            "committed": "vote.field.committed" => log.applied_end(),
            "currentTerm": "field.current_term" => durable.current_term,
            "votedFor": "field.voted_for" => durable.voted_for,
        }
    }

    fn volatile_fields(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> Vec<InspectorField> {
        match volatile {
            Volatile::Backup { coordinator } => {
                fields! { "coordinator": "vote.field.coordinator" => *coordinator }
            }
            Volatile::Candidate { votes_granted, .. } => fields! {
                "votesGranted": "field.votes_granted" => *votes_granted,
            },
            Volatile::FindingCoordinator { claims } => {
                fields! { "claims": "vote.field.claims" => *claims }
            }
            Volatile::Coordinator { proposals } => fields! {
                "yesVotes": "vote.field.yes_votes" => proposals.first().map(|oldest| oldest.voters),
            },
        }
    }

    fn message_fields(&self, _: NodeId, message: &Message) -> Vec<InspectorField> {
        match message {
            Message::Propose {
                term,
                slot,
                log_command,
            } => fields! {
                "value": "field.proposed_value" => log_command.command,
                "slot": "field.slot" => slot + 1,
                "term": "field.sender_term" => *term,
            },
            Message::Vote { term, slot }
            | Message::Refuse { term, slot }
            | Message::Commit { term, slot } => fields! {
                "slot": "field.slot" => slot + 1,
                "term": "field.sender_term" => *term,
            },
            Message::Reject { term } | Message::CoordinatorClaim { term } => fields! {
                "term": "field.sender_term" => *term,
            },
            Message::Heartbeat { term, applied_end } => fields! {
                "term": "field.sender_term" => *term,
                "committed": "vote.field.committed" => *applied_end,
            },
            Message::CatchUp { from_slot } => {
                fields! { "fromSlot": "field.from_slot" => from_slot + 1 }
            }
            Message::Decided { entries, .. } => fields! {
                "entries[]": "field.missed_entries" => vote_items(entries),
            },
            Message::RequestVote { term, from_slot } => fields! {
                "term": "field.sender_term" => *term,
                "fromSlot": "field.from_slot" => from_slot + 1,
            },
            Message::VoteGranted { term, entries, .. } => fields! {
                "term": "field.sender_term" => *term,
                "votes[]": "vote.field.votes" => vote_items(entries),
            },
            Message::CoordinatorQuery => Vec::new(),
        }
    }
}

pub(crate) fn vote_items(entries: &[(Slot, Entry<u32>)]) -> Vec<LocalizedMsg> {
    let items = entries.iter().map(|(slot, entry)| {
        entry_item(
            slot + 1,
            entry.log_command.command,
            term_label(entry.ballot),
        )
    });
    items.collect()
}
