//! Raft's variables and message fields, named as in Figure 2 of the paper.
//!
//! Log indices are shown as in the paper, starting at 1.

use quorate_core::ids::NodeId;
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields, PerNode, term_label};

use super::inspect::membership_label;
use super::{Durable, Leader, Message, Raft, Role, Volatile};
use crate::common::log::entry_items;

impl ListFields for Raft {
    fn durable_fields(&self, _: NodeId, durable: &Durable) -> Vec<InspectorField> {
        let log = &durable.log;
        fields! {
            "currentTerm": "field.current_term" => durable.current_term,
            "votedFor": "field.voted_for" => durable.voted_for,
            "log[]": "raft.field.log" => log.to_view(log.snapshot().end, term_label),
            "configuration": "raft.field.configuration" => membership_label(log.members()),
        }
    }

    fn volatile_fields(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
    ) -> Vec<InspectorField> {
        // An entry is applied in the step that commits it, so one index serves as both.
        let mut fields = fields! {
            "commitIndex": "field.commit_index" => volatile.commit_index,
            "lastApplied": "raft.field.last_applied" => volatile.commit_index,
        };
        fields.extend(match &volatile.role {
            Role::Leader(leader) => leader_fields(me, durable, leader),
            Role::Candidate(tally) | Role::PreCandidate(tally) => fields! {
                "votesGranted": "field.votes_granted" => tally.granted,
            },
            Role::Follower => fields! { "leaderId": "field.leader" => volatile.leader },
        });
        fields.extend(fields! { "stateMachine": "field.state_machine" => &volatile.state_machine });
        fields
    }

    fn message_fields(&self, from: NodeId, message: &Message) -> Vec<InspectorField> {
        match message {
            Message::RequestVote {
                term,
                last_log_index,
                last_log_term,
                ..
            } => fields! {
                "term": "field.sender_term" => *term,
                "candidateId": "raft.field.candidate_id" => from,
                "lastLogIndex": "field.last_log_index" => *last_log_index,
                "lastLogTerm": "field.last_log_term" => *last_log_term,
            },
            Message::RequestVoteResponse {
                term, vote_granted, ..
            } => fields! {
                "term": "field.sender_term" => *term,
                "voteGranted": "field.vote_granted" => *vote_granted,
            },
            Message::AppendEntries {
                term,
                prev_log_index,
                prev_log_term,
                entries,
                leader_commit,
                ..
            } => fields! {
                "term": "field.sender_term" => *term,
                "leaderId": "raft.field.leader_id" => from,
                "prevLogIndex": "raft.field.prev_log_index" => *prev_log_index,
                "prevLogTerm": "raft.field.prev_log_term" => *prev_log_term,
                "entries[]": "field.entries" => entry_items(prev_log_index + 1, entries, term_label),
                "leaderCommit": "field.sender_commit_index" => *leader_commit,
            },
            Message::AppendAccepted {
                term, match_index, ..
            } => fields! {
                "term": "field.sender_term" => *term,
                "success": "raft.field.success" => true,
                "matchIndex": "raft.field.reply_match_index" => *match_index,
            },
            Message::AppendRejected {
                term,
                conflict_index,
                ..
            } => fields! {
                "term": "field.sender_term" => *term,
                "success": "raft.field.success" => false,
                "conflictIndex": "raft.field.conflict_index" => conflict_index + 1,
            },
            Message::InstallSnapshot { term, snapshot, .. } => fields! {
                "term": "field.sender_term" => *term,
                "leaderId": "raft.field.leader_id" => from,
                "lastIncludedIndex": "field.last_included_index" => snapshot.end,
                "lastIncludedTerm": "raft.field.last_included_term" => snapshot.last_term,
                "data[]": "field.snapshot_data" => &snapshot.state_machine,
            },
            Message::TimeoutNow { term } => fields! { "term": "field.sender_term" => *term },
        }
    }
}

fn leader_fields(me: NodeId, durable: &Durable, leader: &Leader) -> Vec<InspectorField> {
    let followers = durable.log.members().all_members().without(me);
    // `next_index` is a zero-based slot, whereas `match_index` is already the paper's value.
    let next_indices = leader
        .progress
        .iter()
        .map(|progress| progress.next_index + 1);
    let match_indices = leader.progress.iter().map(|progress| progress.match_index);
    let mut fields = fields! {
        "nextIndex[]": "raft.field.next_index" => PerNode::new(followers, next_indices),
        "matchIndex[]": "field.match_index" => PerNode::new(followers, match_indices),
    };
    if let Some(node) = leader.transferee {
        fields.extend(fields! { "transferee": "raft.field.transferee" => node });
    }
    if let Some(target) = &leader.target_members {
        let target = membership_label(target);
        fields.extend(fields! { "targetConfiguration": "raft.field.target_members" => target });
    }
    if !leader.pending_reads.is_empty() {
        let count = leader.pending_reads.len();
        fields.extend(fields! { "pendingReads": "raft.field.reads" => count });
    }
    fields
}
