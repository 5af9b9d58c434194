//! Introspection of Raft for the UI.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{AdminCommand, Command};
use quorate_core::{key, msg};

use super::config::{ElectionTimers, ReadMode};
use super::log::Entry;
use super::membership::Membership;
use super::{Durable, Leader, Message, Raft, Role, Timer, Volatile, VoteReason, VoteTally};
use crate::common::intersection::QuorumIntersection;
use crate::common::log::{append_label, replicas_of};
use crate::common::quorum::majority;
use crate::inspect::{
    AGREEMENT, ANSWERED, COMMITS, CONVERGES, Inspect, LINEARIZABLE, LogView, MessageReport,
    NodeReport, ONE_LEADER, SURVIVAL, VoteCount, node_field, number_field, response_deadline,
};
use crate::view_model::{InspectorField, Phase, ProtocolInfo, SemanticColor};
use crate::{Slot, phase, protocol_info};

const PHASES: [Phase; 4] = [
    phase!(raft, elect),
    Phase::REQUEST,
    phase!(raft, replicate),
    Phase::ANSWER,
];
const ELECT: usize = 0;
const REPLICATE: usize = 2;

/// The subject of a vote: an election or the replication of a slot.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum RaftVote {
    Election { term: u32, pre_vote: bool },
    Replication(Slot),
}

impl Inspect for Raft {
    type VoteSubject = RaftVote;

    fn info(&self) -> ProtocolInfo {
        let config = &self.0;
        let quorum = majority(config.voters);
        let mut properties = vec![ONE_LEADER, AGREEMENT, SURVIVAL];
        // Stale reads and duplicated requests violate linearizability. Identical election timeouts
        // can prevent progress.
        if config.read_mode != ReadMode::Stale && config.sessions {
            properties.push(LINEARIZABLE);
        }
        if config.timers != ElectionTimers::Identical {
            properties.extend([CONVERGES, ANSWERED]);
        }
        properties.push(COMMITS);
        ProtocolInfo {
            simplifications: &[
                key!("raft.simplified.snapshot"),
                key!("raft.simplified.batches"),
                key!("raft.simplified.initial_members"),
                key!("raft.simplified.removed"),
                key!("raft.simplified.admin_commands"),
                key!("settings.crash_faults_only"),
            ],
            phases: PHASES.to_vec(),
            properties,
            supports_swap: true,
            supports_append: true,
            intersections: vec![QuorumIntersection::for_leader(
                quorum,
                quorum,
                config.voters,
            )],
            response_deadline: response_deadline(config.timeout),
            ..protocol_info!(raft)
        }
    }

    fn describe_node(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
    ) -> NodeReport<RaftVote> {
        let (term, members) = (durable.current_term, durable.log.members());
        let votes = |tally: &VoteTally, pre_vote| {
            let title = msg!("raft.counts.votes", node = me, term = term);
            let subject = RaftVote::Election { term, pre_vote };
            vec![vote_count(
                subject,
                title,
                ELECT,
                term,
                (tally.granted, tally.rejected),
                members,
            )]
        };
        let (role, color, counts) = match &volatile.role {
            Role::Leader(leader) => {
                let count = replication_count(me, durable, volatile, leader);
                (
                    msg!("raft.role.leader_of_term", term = term),
                    SemanticColor::Accent,
                    count.into_iter().collect(),
                )
            }
            Role::Candidate(tally) => (
                msg!("role.candidate"),
                SemanticColor::Pending,
                votes(tally, false),
            ),
            Role::PreCandidate(tally) => (
                msg!("raft.role.pre_candidate"),
                SemanticColor::Pending,
                votes(tally, true),
            ),
            Role::Follower if members.is_voter(me) => (
                msg!("raft.role.follower"),
                SemanticColor::Neutral,
                Vec::new(),
            ),
            Role::Follower if members.learners.contains(me) => (
                msg!("raft.role.learner"),
                SemanticColor::Neutral,
                Vec::new(),
            ),
            Role::Follower => (
                msg!("raft.role.non_member"),
                SemanticColor::Neutral,
                Vec::new(),
            ),
        };
        let caption = match volatile.role {
            Role::Follower | Role::Leader(_) => None,
            _ => Some(msg!("caption.candidate", term = term)),
        };
        NodeReport {
            role,
            color,
            caption,
            counts,
            fields: node_fields(durable, volatile),
        }
    }

    fn commit_quorum(&self, leader: &Durable) -> Option<(NodeSet, u8)> {
        let members = leader.log.members();
        let voters = if members.is_joint() {
            members.new_voters
        } else {
            members.voters
        };
        Some((voters, majority(voters.len())))
    }

    fn term(&self, durable: &Durable) -> Option<u64> {
        Some(durable.current_term.into())
    }

    fn log_view(&self, durable: &Durable, volatile: &Volatile) -> Option<LogView> {
        Some(
            durable
                .log
                .to_view(volatile.commit_index, |term| msg!("log.term", term = term)),
        )
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        let label = |text, color, phase, fields| MessageReport {
            text,
            color,
            phase,
            fields,
        };
        let term_field = |value: u32| number_field(msg!("field.term"), value);
        let index_field = |end: Slot| number_field(msg!("raft.field.last_index"), end);
        match message {
            Message::RequestVote {
                term,
                last_log_index,
                last_log_term,
                reason,
            } => {
                let (text, phase) = match reason {
                    VoteReason::PreVote => (msg!("raft.message.pre_vote", term = *term), None),
                    VoteReason::ElectionTimeout => {
                        (msg!("message.elect", term = *term), Some(ELECT))
                    }
                    VoteReason::LeadershipTransfer => (
                        msg!("raft.message.transfer_vote", term = *term),
                        Some(ELECT),
                    ),
                };
                let last_term_field = number_field(msg!("raft.field.last_term"), *last_log_term);
                label(
                    text,
                    SemanticColor::Pending,
                    phase,
                    vec![
                        term_field(*term),
                        index_field(*last_log_index),
                        last_term_field,
                    ],
                )
            }
            Message::RequestVoteResponse {
                term,
                pre_vote,
                vote_granted,
                ..
            } => {
                let (text, color) = match (vote_granted, pre_vote) {
                    (true, false) => (msg!("message.vote_granted"), SemanticColor::Success),
                    (true, true) => (
                        msg!("raft.message.pre_vote_granted"),
                        SemanticColor::Success,
                    ),
                    (false, _) => (msg!("message.vote_denied"), SemanticColor::Danger),
                };
                label(text, color, Some(ELECT), vec![term_field(*term)])
            }
            Message::AppendEntries {
                term,
                prev_log_index,
                prev_log_term,
                entries,
                leader_commit,
                ..
            } => {
                let (text, color, phase) = match append_label(entries, entry_label) {
                    Some(text) => (text, SemanticColor::Accent, Some(REPLICATE)),
                    None => (
                        msg!("message.leader_announcement", term = *term),
                        SemanticColor::Neutral,
                        None,
                    ),
                };
                let mut fields = vec![
                    term_field(*term),
                    number_field(msg!("raft.field.prev"), *prev_log_index),
                    number_field(msg!("raft.field.prev_term"), *prev_log_term),
                    number_field(msg!("raft.field.commit"), *leader_commit),
                ];
                fields.extend((*prev_log_index..).zip(entries).take(4).map(entry_field));
                label(text, color, phase, fields)
            }
            Message::AppendAccepted {
                term, match_index, ..
            } => {
                let text = msg!("raft.message.appended", end = *match_index);
                label(
                    text,
                    SemanticColor::Success,
                    Some(REPLICATE),
                    vec![term_field(*term), index_field(*match_index)],
                )
            }
            Message::AppendRejected {
                term,
                prev_log_index,
                conflict_index,
                ..
            } => {
                let text = if conflict_index < prev_log_index {
                    msg!("raft.message.mismatch", slot = *prev_log_index)
                } else {
                    msg!("message.outdated", term = *term)
                };
                label(
                    text,
                    SemanticColor::Danger,
                    Some(REPLICATE),
                    vec![term_field(*term), index_field(*conflict_index)],
                )
            }
            Message::InstallSnapshot { term, snapshot, .. } => {
                let text = msg!("log.message.install", end = snapshot.end);
                label(
                    text,
                    SemanticColor::Accent,
                    Some(REPLICATE),
                    vec![term_field(*term), index_field(snapshot.end)],
                )
            }
            Message::TimeoutNow { term } => label(
                msg!("raft.message.timeout_now"),
                SemanticColor::Pending,
                Some(ELECT),
                vec![term_field(*term)],
            ),
        }
    }

    fn vote_in(&self, message: &Message, subject: &RaftVote) -> Option<bool> {
        match (message, *subject) {
            (
                Message::RequestVoteResponse {
                    request_term,
                    pre_vote,
                    vote_granted,
                    ..
                },
                RaftVote::Election {
                    term,
                    pre_vote: is_pre_vote,
                },
            ) => (*request_term == term && *pre_vote == is_pre_vote).then_some(*vote_granted),
            (Message::AppendAccepted { match_index, .. }, RaftVote::Replication(slot)) => {
                (*match_index > slot).then_some(true)
            }
            _ => None,
        }
    }

    fn timer_label(&self, timer: Timer) -> LocalizedMsg {
        match timer {
            Timer::Election => msg!("raft.timer.election"),
            Timer::Heartbeat => msg!("timer.heartbeat"),
            Timer::CheckQuorum => msg!("raft.timer.quorum"),
            Timer::LeaderContact => msg!("raft.timer.leader_timeout"),
            Timer::LeadershipTransfer => msg!("raft.timer.transfer"),
        }
    }

    fn max_election_timeout(&self, timer: Timer) -> Option<Micros> {
        (timer == Timer::Election).then(|| self.0.max_election_timeout())
    }

    /// Offers leadership transfers and membership changes on the leader.
    fn admin_commands(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
        running_nodes: NodeSet,
    ) -> Vec<AdminCommand> {
        /// The maximum number of commands of each kind to offer.
        const MAX_COMMANDS: usize = 8;
        if !matches!(volatile.role, Role::Leader(_)) {
            return Vec::new();
        }
        let members = durable.log.members();
        let voters = members.all_voters();
        let non_members = NodeSet::all(self.0.nodes).difference(members.all_members());
        let mut commands = Vec::new();
        let mut offer = |nodes: NodeSet, command: fn(NodeId) -> AdminCommand| {
            commands.extend(nodes.iter().take(MAX_COMMANDS).map(command));
        };
        offer(voters.without(me), AdminCommand::TransferLeadership);
        offer(non_members.union(members.learners), AdminCommand::AddVoter);
        offer(non_members, AdminCommand::AddLearner);
        if voters.len() > 1 {
            offer(voters, AdminCommand::Remove);
        }
        offer(members.learners, AdminCommand::Remove);
        if !running_nodes.is_empty() && running_nodes != voters {
            commands.push(AdminCommand::SetVoters(running_nodes));
        }
        commands
    }
}

/// Counts the replicas of the leader's first uncommitted entry of its own term, if there is one.
fn replication_count(
    me: NodeId,
    durable: &Durable,
    volatile: &Volatile,
    leader: &Leader,
) -> Option<VoteCount<RaftVote>> {
    let slot = volatile.commit_index.max(leader.term_start);
    let log_entry = durable.log.get(slot)?;
    let yes = replicas_of(
        me,
        slot,
        leader.progress.iter().map(|progress| progress.match_index),
    );
    let title = msg!(
        "log.counts.copies",
        command = entry_label(log_entry),
        slot = slot + 1
    );
    let subject = RaftVote::Replication(slot);
    let votes = (yes, NodeSet::EMPTY);
    let mut count = vote_count(
        subject,
        title,
        REPLICATE,
        durable.current_term,
        votes,
        durable.log.members(),
    );
    count.request = log_entry.log_command.request;
    Some(count)
}

/// Builds a vote count. In a joint configuration, it shows the voter set that lacks more votes.
fn vote_count(
    subject: RaftVote,
    title: LocalizedMsg,
    phase: usize,
    term: u32,
    (yes, no): (NodeSet, NodeSet),
    members: &Membership,
) -> VoteCount<RaftVote> {
    let missing = |set: NodeSet| majority(set.len()).saturating_sub(yes.intersection(set).len());
    let use_new_voters =
        members.is_joint() && missing(members.new_voters) > missing(members.voters);
    let voters = if use_new_voters {
        members.new_voters
    } else {
        members.voters
    };
    VoteCount {
        subject,
        title,
        phase,
        term: term.into(),
        request: None,
        yes: yes.intersection(voters),
        no: no.intersection(voters),
        members: voters,
        quorum_size: majority(voters.len()),
        weighted_voter: None,
    }
}

/// Returns the display text of an entry.
fn entry_label(entry: &Entry) -> LocalizedMsg {
    match (&entry.extra, entry.log_command.command) {
        (Some(members), _) => membership_label(members),
        (None, Command::Noop) => msg!("raft.entry.noop", term = entry.term),
        (None, command) => msg!("plain.command", command = command),
    }
}

fn term_label(term: u32) -> LocalizedMsg {
    msg!("log.term", term = term)
}

fn entry_field((slot, log_entry): (Slot, &Entry)) -> InspectorField {
    InspectorField {
        name: msg!(
            "field.log.entry",
            slot = slot + 1,
            attempt = term_label(log_entry.term)
        ),
        value: entry_label(log_entry),
    }
}

/// Returns the display text of a configuration.
fn membership_label(members: &Membership) -> LocalizedMsg {
    let (voters, learners) = (members.voters, members.learners);
    if members.is_joint() {
        msg!("raft.members.joint", old = voters, new = members.new_voters)
    } else if learners.is_empty() {
        msg!("raft.members.voters", voters = voters)
    } else {
        msg!(
            "raft.members.learners",
            voters = voters,
            learners = learners
        )
    }
}

/// Returns the inspector rows of a node.
fn node_fields(durable: &Durable, volatile: &Volatile) -> Vec<InspectorField> {
    let log = &durable.log;
    let mut fields = vec![number_field(msg!("field.term"), durable.current_term)];
    fields.extend(
        durable
            .voted_for
            .map(|node| node_field(msg!("raft.field.voted_for"), node)),
    );
    if let Role::Leader(leader) = &volatile.role {
        fields.extend(
            leader
                .transferee
                .map(|node| node_field(msg!("raft.field.transferee"), node)),
        );
        fields.extend(
            leader
                .target_members
                .as_deref()
                .map(|target| InspectorField {
                    name: msg!("raft.field.target_members"),
                    value: membership_label(target),
                }),
        );
        if !leader.pending_reads.is_empty() {
            fields.push(number_field(
                msg!("raft.field.reads"),
                leader.pending_reads.len() as u32,
            ));
        }
    } else {
        fields.extend(
            volatile
                .leader
                .map(|node| node_field(msg!("field.primary"), node)),
        );
    }
    if volatile.has_recent_leader {
        fields.push(InspectorField {
            name: msg!("raft.field.leader_active"),
            value: msg!("raft.yes"),
        });
    }
    fields.push(InspectorField {
        name: msg!("raft.field.members"),
        value: membership_label(log.members()),
    });
    fields
}
