//! Introspection of Raft for the UI.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{AdminCommand, Command};
use quorate_core::{key, msg};
use quorate_protocol_api::extensions::Leases;
use quorate_protocol_api::inspect::{
    BACKGROUND, Inspect, JointEntry, LogTransfer, LogView, MessageReport, NodeReport,
    response_deadline,
};
use quorate_protocol_api::intersection::QuorumIntersection;
use quorate_protocol_api::labels::{DecisionLabels, LogIndexLabels};
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::tally::{Subject, Tally};
use quorate_protocol_api::view_model::{
    Counting, FeaturedTool, Lease, LeaseEnd, Phase, ProtocolInfo, RoleKind,
};
use quorate_protocol_api::{PropertyId, Slot, message_report, phase};

use super::log::{Entry, Log};
use super::membership::Membership;
use super::{DEFINITION, Durable, Message, Raft, ReadMode, Role, Timer, Volatile, VoteReason};
use crate::common::log::{command_label, transfer_of};

const PHASES: [Phase; 4] = [
    phase!(raft, elect),
    Phase::REQUEST,
    phase!(raft, replicate),
    Phase::ANSWER,
];
pub(super) const ELECT: usize = 0;
pub(super) const REPLICATE: usize = 2;

impl Inspect for Raft {
    fn info(&self) -> ProtocolInfo {
        let config = &self.settings;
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
            // Without sessions, only a retry can violate it.
            best_effort_property: (config.read_mode != ReadMode::Stale && !config.sessions)
                .then_some(PropertyId::Linearizable),
            response_deadline: response_deadline(config.timeout),
            shows_election_timers: true,
            featured_tool: Some(FeaturedTool::Members),
            has_leader: true,
            shows_recovery: true,
            counting: Some(Counting::Collector),
            leader_name: key!("raft.role.leader"),
            ..ProtocolInfo::new(self, &DEFINITION, key!("raft.description"))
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

    fn describe_node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> NodeReport {
        let members = durable.log.members();
        let (role, kind) = match &volatile.role {
            Role::Leader(_) => (msg!("raft.role.leader"), RoleKind::Leader),
            Role::Candidate(_) => (msg!("role.candidate"), RoleKind::Candidate),
            Role::PreCandidate(_) => (msg!("raft.role.pre_candidate"), RoleKind::Candidate),
            Role::Follower if members.is_voter(me) => {
                (msg!("raft.role.follower"), RoleKind::Follower)
            }
            Role::Follower if members.learners.contains(me) => {
                (msg!("raft.role.learner"), RoleKind::NonVoter)
            }
            Role::Follower => (msg!("role.non_member"), RoleKind::NonMember),
        };
        NodeReport {
            role,
            kind,
            caption: None,
        }
    }

    fn term(&self, durable: &Durable) -> Option<u64> {
        Some(durable.current_term.into())
    }

    fn voted_for(&self, durable: &Durable) -> Option<NodeId> {
        durable.voted_for
    }

    fn log_view(&self, durable: &Durable, volatile: &Volatile) -> Option<LogView> {
        let term_label = |term| msg!("log.term", term = term);
        Some(LogView {
            changes: membership_changes(&durable.log),
            joint_entry: last_joint_entry(&durable.log),
            ..durable.log.to_view(volatile.commit_index, term_label)
        })
    }

    fn log_transfer(&self, message: &Message) -> Option<LogTransfer> {
        match message {
            Message::AppendEntries {
                prev_log_index,
                entries,
                leader_commit: end,
                ..
            } => transfer_of(*prev_log_index, entries)
                .or(Some(LogTransfer::CommitIndex { end: *end })),
            Message::InstallSnapshot { snapshot, .. } => {
                Some(LogTransfer::Snapshot { end: snapshot.end })
            }
            _ => None,
        }
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        match message {
            Message::RequestVote {
                term,
                reason: VoteReason::PreVote,
                ..
            } => message_report!(Poll, BACKGROUND, "raft.message.pre_vote", term = *term),
            Message::RequestVote {
                term,
                last_log_index,
                last_log_term,
                ..
            } => {
                let mut report =
                    message_report!(Poll, ELECT, "raft.message.request_vote", term = *term);
                if *last_log_index > 0 {
                    report.label = msg!(
                        "raft.message.last_entry",
                        message = report.label,
                        index = *last_log_index,
                        term = *last_log_term
                    );
                }
                report
            }
            Message::RequestVoteResponse {
                vote_granted: false,
                term,
                ..
            } => message_report!(Rejection, ELECT, "raft.message.vote_denied").in_term(*term),
            Message::RequestVoteResponse { pre_vote: true, .. } => {
                message_report!(Ack, ELECT, "raft.message.pre_vote_granted")
            }
            Message::RequestVoteResponse { term, .. } => {
                message_report!(Ack, ELECT, "raft.message.vote_granted").in_term(*term)
            }
            Message::AppendEntries {
                entries,
                prev_log_index,
                prev_log_term,
                ..
            } => match entries.as_slice() {
                [] => message_report!(Notice, BACKGROUND, "raft.message.heartbeat"),
                [entry] => {
                    let mut report = message_report!(
                        Proposal,
                        REPLICATE,
                        "raft.message.append",
                        entry = entry_label(entry)
                    );
                    if *prev_log_index > 0 {
                        report.label = msg!(
                            "raft.message.after_entry",
                            message = report.label,
                            index = *prev_log_index,
                            term = *prev_log_term
                        );
                    }
                    report
                }
                many => message_report!(
                    Proposal,
                    REPLICATE,
                    "raft.message.append_many",
                    count = many.len() as u32
                ),
            },
            Message::AppendAccepted { term, .. } => {
                message_report!(Ack, REPLICATE, "raft.message.append_accepted").in_term(*term)
            }
            Message::AppendRejected {
                prev_log_index,
                conflict_index,
                term,
                ..
            } if conflict_index < prev_log_index => {
                message_report!(Rejection, REPLICATE, "raft.message.log_mismatch").in_term(*term)
            }
            Message::AppendRejected { term, .. } => {
                message_report!(Rejection, REPLICATE, "raft.message.stale_term").in_term(*term)
            }
            Message::InstallSnapshot { .. } => {
                message_report!(Proposal, REPLICATE, "raft.message.install_snapshot")
            }
            Message::TimeoutNow { .. } => {
                message_report!(Poll, ELECT, "raft.message.timeout_now")
            }
        }
    }

    fn tally_title(&self, tally: &Tally) -> LocalizedMsg {
        if let Subject::Query { command } = tally.subject {
            return msg!("raft.counts.read_index", command = command);
        }
        match tally.subject.command() {
            // The command only identifies the configuration, and cannot describe a joint one.
            Some(Command::Reconfigure { .. }) => msg!("raft.counts.configuration"),
            _ => tally.title(),
        }
    }

    fn timer_label(&self, timer: &Timer) -> LocalizedMsg {
        match *timer {
            Timer::Election => msg!("raft.timer.election"),
            Timer::Heartbeat => msg!("timer.heartbeat"),
            Timer::CheckQuorum => msg!("raft.timer.quorum"),
            Timer::LeaderContact => msg!("raft.timer.leader_timeout"),
            Timer::LeadershipTransfer => msg!("raft.timer.transfer"),
        }
    }

    fn is_election_timer(&self, timer: &Timer) -> bool {
        *timer == Timer::Election
    }

    fn max_election_timeout(
        &self,
        _me: NodeId,
        _durable: &Durable,
        _volatile: &Volatile,
        timer: &Timer,
    ) -> Option<Micros> {
        (*timer == Timer::Election).then(|| self.settings.max_election_timeout())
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
        let non_members = NodeSet::all(self.settings.nodes).difference(members.all_members());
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

impl Leases for Raft {
    fn lease(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> Option<Lease> {
        Some(Lease {
            holder: me,
            end: LeaseEnd::AtClock(self.lease_end(me, durable, volatile)?),
            duration: self.settings.lease_duration(),
        })
    }
}

fn entry_label(entry: &Entry) -> LocalizedMsg {
    match &entry.extra {
        Some(members) => membership_label(members),
        None => command_label(entry),
    }
}

/// Describes each configuration entry by how it differs from the one before.
fn membership_changes(log: &Log) -> Vec<(Slot, Vec<LocalizedMsg>)> {
    let snapshot = log.snapshot();
    let mut previous = snapshot.extra.as_deref();
    let entries = (snapshot.end..).zip(log.entries_from(0));
    let changes = entries.filter_map(|(slot, entry)| {
        let members = entry.extra.as_deref()?;
        Some((slot, describe_change(previous.replace(members)?, members)))
    });
    changes.collect()
}

fn last_joint_entry(log: &Log) -> Option<JointEntry> {
    let entries = (log.snapshot().end..).zip(log.entries_from(0));
    let joint = entries.filter_map(|(slot, entry)| {
        let members = entry.extra.as_deref().filter(|it| it.is_joint())?;
        Some(JointEntry {
            slot,
            old_voters: members.voters,
            new_voters: members.new_voters,
        })
    });
    joint.last()
}

/// Returns wordings such as "old + new" or "+4".
fn describe_change(old: &Membership, new: &Membership) -> Vec<LocalizedMsg> {
    if old.is_joint() {
        return vec![msg!("raft.change.end_joint")];
    }
    if new.is_joint() {
        return vec![msg!("raft.change.joint"), msg!("raft.change.joint.short")];
    }
    let is_about_learners = new.voters == old.voters;
    let (before, after) = if is_about_learners {
        (old.learners, new.learners)
    } else {
        (old.voters, new.voters)
    };
    let signed = |sign: char, nodes: NodeSet| {
        let numbers = nodes.iter().map(|node| node.display_number().to_string());
        (!nodes.is_empty()).then(|| format!("{sign}{}", numbers.collect::<Vec<_>>().join(",")))
    };
    let parts = [
        signed('+', after.difference(before)),
        signed('−', before.difference(after)),
    ];
    let change = parts.into_iter().flatten().collect::<Vec<_>>().join(" ");
    let change = change.as_str();
    if is_about_learners {
        // A bare number would be taken for a voter.
        vec![msg!("raft.change.learners", change = change)]
    } else {
        vec![msg!("value.text", text = change)]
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
