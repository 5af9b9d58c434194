//! Introspection of Raft for the UI.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::AdminCommand;
use quorate_core::{key, msg};
use quorate_protocol_api::extensions::{DecisionLabels, LogIndexLabels};
use quorate_protocol_api::inspect::{
    BACKGROUND, Inspect, LogView, MessageReport, NodeReport, VoteCount, response_deadline,
};
use quorate_protocol_api::intersection::QuorumIntersection;
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::view_model::{Phase, ProtocolInfo, SemanticColor};
use quorate_protocol_api::{PropertyId, Slot, message_report, phase, protocol_info};

use super::log::Entry;
use super::membership::Membership;
use super::{Durable, Leader, Message, Raft, Role, Timer, Volatile, VoteReason, VoteTally};
use crate::common::log::{command_label, replicas_of};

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
        ProtocolInfo {
            simplifications: &[
                key!("raft.simplified.last_applied"),
                key!("raft.simplified.replies"),
                key!("raft.simplified.properties"),
                key!("raft.simplified.snapshot"),
                key!("raft.simplified.batches"),
                key!("raft.simplified.initial_members"),
                key!("raft.simplified.removed"),
                key!("raft.simplified.admin_commands"),
                key!("settings.crash_faults_only"),
            ],
            phases: PHASES.to_vec(),
            supports_swap: true,
            supports_append: true,
            intersections: vec![QuorumIntersection::for_leader(
                quorum,
                quorum,
                config.voters,
            )],
            response_deadline: response_deadline(config.timeout),
            ..protocol_info!(self, raft)
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        &LogIndexLabels
    }

    fn property_text(&self, id: PropertyId) -> Option<(TextKey, TextKey)> {
        match id {
            PropertyId::ElectionSafety => Some((
                key!("raft.property.election_safety"),
                key!("raft.property.election_safety.hint"),
            )),
            PropertyId::Agreement => Some((
                key!("raft.property.state_machine_safety"),
                key!("raft.property.state_machine_safety.hint"),
            )),
            PropertyId::DecisionDurability => Some((
                key!("raft.property.leader_completeness"),
                key!("raft.property.leader_completeness.hint"),
            )),
            _ => None,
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
        }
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
        match message {
            Message::RequestVote {
                term,
                reason: VoteReason::PreVote,
                ..
            } => message_report!(Pending, BACKGROUND, "message.pre_vote", term = *term),
            Message::RequestVote { term, .. } => {
                message_report!(Pending, ELECT, "message.request_vote", term = *term)
            }
            Message::RequestVoteResponse {
                vote_granted: false,
                ..
            } => message_report!(Danger, ELECT, "message.vote_denied"),
            Message::RequestVoteResponse { pre_vote: true, .. } => {
                message_report!(Success, ELECT, "message.pre_vote_granted")
            }
            Message::RequestVoteResponse { .. } => {
                message_report!(Success, ELECT, "message.vote_granted")
            }
            Message::AppendEntries { entries, .. } => match entries.as_slice() {
                [] => message_report!(Neutral, BACKGROUND, "raft.message.heartbeat"),
                [entry] => message_report!(
                    Accent,
                    REPLICATE,
                    "raft.message.append",
                    entry = entry_label(entry)
                ),
                many => message_report!(
                    Accent,
                    REPLICATE,
                    "raft.message.append_many",
                    count = many.len() as u32
                ),
            },
            Message::AppendAccepted { .. } => {
                message_report!(Success, REPLICATE, "raft.message.append_accepted")
            }
            Message::AppendRejected {
                prev_log_index,
                conflict_index,
                ..
            } if conflict_index < prev_log_index => {
                message_report!(Danger, REPLICATE, "raft.message.log_mismatch")
            }
            Message::AppendRejected { .. } => {
                message_report!(Danger, REPLICATE, "raft.message.stale_term")
            }
            Message::InstallSnapshot { .. } => {
                message_report!(Accent, REPLICATE, "message.install_snapshot")
            }
            Message::TimeoutNow { .. } => {
                message_report!(Pending, ELECT, "raft.message.timeout_now")
            }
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

/// Builds a vote count. In a joint configuration, the count is for whichever of the two voter sets
/// is further from its majority.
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

fn entry_label(entry: &Entry) -> LocalizedMsg {
    match &entry.extra {
        Some(members) => membership_label(members),
        None => command_label(entry),
    }
}

/// Returns the display text of a configuration.
pub(super) fn membership_label(members: &Membership) -> LocalizedMsg {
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
