//! The variables and message fields of single-decree Paxos. As in "Paxos Made Simple", `n` is a
//! proposal number and `v` is a value.

use quorate_core::ids::NodeId;
use quorate_core::op::Key;
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields};

use super::{Durable, Message, ProposerPhase, SinglePaxos, Volatile};
use crate::paxos::Ballot;
use crate::paxos::inspect::accepted_label;

impl ListFields for SinglePaxos {
    /// Lists the acceptor state of the first key, and of every other key that is in use.
    fn durable_fields(&self, _: NodeId, durable: &Durable) -> Vec<InspectorField> {
        let mut fields = Vec::new();
        for (key, instance) in (0..Key::COUNT).map(Key).zip(&durable.instances) {
            if key == Key(0) || instance.max_round > 0 || instance.chosen.is_some() {
                fields.extend(fields! {
                    "key": "paxos.field.key" => key,
                    "promised": "paxos.field.promised" => instance.promised,
                    "accepted": "paxos.field.accepted" => instance.accepted.map(accepted_label),
                    "chosen": "paxos.field.chosen" => instance.chosen.map(|chosen| chosen.command),
                    "maxRound": "paxos.field.max_round" => instance.max_round,
                });
            }
        }
        fields
    }

    fn volatile_fields(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> Vec<InspectorField> {
        if volatile.proposals.is_empty() {
            return fields! { "n": "paxos.field.own_proposal" => Ballot::NONE };
        }
        let mut fields = Vec::new();
        for (&key, proposal) in &volatile.proposals {
            fields.extend(fields! {
                "key": "paxos.field.key" => key,
                "n": "paxos.field.own_proposal" => proposal.ballot,
            });
            fields.extend(match proposal.phase {
                ProposerPhase::Prepare { highest_accepted } => fields! {
                    "promises": "paxos.field.promises" => proposal.acks,
                    "highestAccepted": "paxos.field.highest_accepted" => highest_accepted.map(accepted_label),
                },
                ProposerPhase::Accept { log_command } => fields! {
                    "v": "paxos.field.value" => log_command.command,
                    "acceptedBy": "paxos.field.accepted_by" => proposal.acks,
                },
                ProposerPhase::BackOff => Vec::new(),
            });
        }
        fields
    }

    fn message_fields(&self, _: NodeId, message: &Message) -> Vec<InspectorField> {
        match *message {
            Message::Prepare { key, ballot } | Message::Accepted { key, ballot } => fields! {
                "n": "paxos.field.number" => ballot,
                "key": "paxos.field.key" => key,
            },
            Message::Promise {
                key,
                ballot,
                accepted,
            } => fields! {
                "n": "paxos.field.number" => ballot,
                "accepted": "paxos.field.accepted" => accepted.map(accepted_label),
                "key": "paxos.field.key" => key,
            },
            Message::Accept {
                key,
                ballot,
                log_command,
            } => fields! {
                "n": "paxos.field.number" => ballot,
                "v": "paxos.field.value" => log_command.command,
                "key": "paxos.field.key" => key,
            },
            Message::Rejected {
                key,
                ballot,
                promised,
            } => fields! {
                "n": "paxos.field.number" => ballot,
                "promised": "paxos.field.promised" => promised,
                "key": "paxos.field.key" => key,
            },
            Message::Chosen { key, log_command } => fields! {
                "v": "paxos.field.value" => log_command.command,
                "key": "paxos.field.key" => key,
            },
        }
    }
}
