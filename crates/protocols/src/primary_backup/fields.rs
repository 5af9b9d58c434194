//! The variables and message fields of primary-backup replication. Its elections resemble Raft's,
//! so it uses Raft's names where they apply.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields, PerNode, term_label};

use super::{Durable, Log, Message, MessageBody, PrimaryBackup, Role, Volatile};
use crate::common::log::entry_items;

impl ListFields for PrimaryBackup {
    fn durable_fields(&self, me: NodeId, durable: &Durable) -> Vec<InspectorField> {
        let mut fields = fields! {
            "currentTerm": "field.current_term" => durable.term,
            "votedFor": "field.voted_for" => durable.voted_for,
            "primary": "primary_backup.field.primary" => durable.primary,
        };
        if self.persistence && self.is_data_node(me) {
            fields.extend(log_field(&durable.log));
        }
        fields
    }

    fn volatile_fields(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
    ) -> Vec<InspectorField> {
        let suspicion = fields! { "primaryDown": "primary_backup.field.primary_down" => volatile.primary_suspected };
        let mut fields = match &volatile.role {
            Role::Sentinel => return suspicion,
            Role::Replica => suspicion,
            Role::Candidate { votes, .. } => {
                fields! { "votesGranted": "field.votes_granted" => *votes }
            }
            Role::Primary { replicas, .. } => {
                let others = NodeSet::all(self.nodes).without(me);
                let log_ends = PerNode::new(others, replicas.iter().map(|replica| replica.end));
                fields! { "matchIndex[]": "field.match_index" => log_ends }
            }
        };
        // Without persistence, a restart erases the log.
        if !self.persistence {
            fields.extend(log_field(&durable.log));
        }
        fields.extend(fields! {
            "commitIndex": "field.commit_index" => volatile.commit_index,
            "values": "field.state_machine" => &volatile.state_machine,
        });
        fields
    }

    fn message_fields(&self, _: NodeId, message: &Message) -> Vec<InspectorField> {
        let mut fields = fields! { "term": "field.sender_term" => message.term };
        fields.extend(match &message.body {
            MessageBody::Heartbeat | MessageBody::HeartbeatAck => Vec::new(),
            MessageBody::Fetch {
                last_position: (term, index),
                ..
            }
            | MessageBody::RequestVote {
                last_position: (term, index),
                ..
            } => fields! {
                "lastLogIndex": "field.last_log_index" => *index,
                "lastLogTerm": "field.last_log_term" => *term,
            },
            MessageBody::Entries {
                first_slot,
                entries,
                commit_index,
                ..
            } => fields! {
                "entries[]": "field.entries" => entry_items(first_slot + 1, entries, term_label),
                "commitIndex": "field.sender_commit_index" => *commit_index,
            },
            MessageBody::FullResync(_, log) => log_field(log),
            MessageBody::Vote { granted, .. } => {
                fields! { "voteGranted": "field.vote_granted" => *granted }
            }
        });
        fields
    }
}

fn log_field(log: &Log) -> Vec<InspectorField> {
    fields! { "log[]": "primary_backup.field.log" => log.to_view(log.snapshot().end, term_label) }
}
