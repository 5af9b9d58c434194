//! Introspection of coordinator voting for the UI.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::LogCommand;
use quorate_protocol_api::inspect::{
    BACKGROUND, Inspect, LogView, MessageReport, NodeReport, VoteCount,
};
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::view_model::{ProtocolInfo, SemanticColor};
use quorate_protocol_api::{Slot, message_report};

use super::{CoordinatorVote, Durable, Message, Timer, Volatile};
use crate::vote::MAX_ELECTION_PERCENT;
use crate::vote::inspect::{COLLECT, COMMIT, shared_info, vote_count, voter_report};

/// The subject of a vote.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum CoordinatorSubject {
    /// The value proposed for this slot.
    Proposal(Slot),
    /// The node's own election in this term.
    Election(u32),
}

impl Inspect for CoordinatorVote {
    type VoteSubject = CoordinatorSubject;

    fn info(&self) -> ProtocolInfo {
        shared_info(self, &self.0)
    }

    fn describe_node(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
    ) -> NodeReport<CoordinatorSubject> {
        let (term, log) = (durable.current_term, &durable.log);
        let last = log.entries_from(log.first_slot()).last();
        let undecided = last.filter(|(_, entry)| !entry.decided);
        let mut report = voter_report(
            msg!("role.backup"),
            undecided.map(|(_, entry)| entry.log_command),
        );
        match volatile {
            Volatile::Backup { .. } => {}
            Volatile::Coordinator { proposals } => {
                (report.role, report.color) = (msg!("role.coordinator"), SemanticColor::Accent);
                for proposal in proposals {
                    let (slot, yes) = (proposal.slot, proposal.voters);
                    let log_command = log
                        .get(slot)
                        .map_or(LogCommand::NOOP, |entry| entry.log_command);
                    let subject = CoordinatorSubject::Proposal(slot);
                    let voters = (yes, NodeSet::EMPTY);
                    report.counts.push(VoteCount {
                        term: term.into(),
                        ..vote_count(&self.0, subject, log_command, COLLECT, voters)
                    });
                }
            }
            Volatile::Candidate {
                votes_granted,
                rejected_by,
                ..
            } => {
                (report.role, report.color) = (msg!("role.candidate"), SemanticColor::Pending);
                report.caption = Some(msg!("caption.candidate", term = term));
                let subject = CoordinatorSubject::Election(term);
                let voters = (*votes_granted, *rejected_by);
                report.counts.push(VoteCount {
                    title: msg!("raft.counts.votes", node = me, term = term),
                    term: term.into(),
                    quorum_size: majority(self.0.nodes),
                    ..vote_count(&self.0, subject, LogCommand::NOOP, COLLECT, voters)
                });
            }
            Volatile::FindingCoordinator { .. } => {
                (report.role, report.color) = (msg!("role.polling"), SemanticColor::Pending);
            }
        }
        report
    }

    fn log_view(&self, durable: &Durable, _: &Volatile) -> Option<LogView> {
        Some(
            durable
                .log
                .to_view(|term| term, |term| msg!("log.term", term = term)),
        )
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        match message {
            Message::Propose { log_command, .. } => message_report!(
                Accent,
                COLLECT,
                "vote.message.propose",
                command = log_command.command
            ),
            Message::Vote { .. } => message_report!(Success, COLLECT, "vote.message.yes"),
            Message::Reject { .. } => message_report!(Danger, COLLECT, "vote.message.no"),
            Message::Commit { .. } => message_report!(Neutral, COMMIT, "vote.message.commit"),
            Message::Heartbeat { .. } => message_report!(Neutral, BACKGROUND, "message.heartbeat"),
            Message::CatchUp { .. } => message_report!(Neutral, BACKGROUND, "message.catch_up"),
            Message::Decided { .. } => message_report!(Neutral, COMMIT, "message.catch_up_reply"),
            Message::RequestVote { term, .. } => {
                message_report!(Pending, COLLECT, "message.request_vote", term = *term)
            }
            Message::VoteGranted { .. } => {
                message_report!(Success, COLLECT, "vote.message.vote_granted")
            }
            Message::CoordinatorQuery => {
                message_report!(Pending, COLLECT, "vote.message.leader_query")
            }
            Message::CoordinatorClaim { .. } => {
                message_report!(Pending, COLLECT, "vote.message.leader_claim")
            }
        }
    }

    fn vote_in(&self, message: &Message, subject: &CoordinatorSubject) -> Option<bool> {
        let (voted_on, is_yes) = match *message {
            Message::Vote { slot, .. } => (CoordinatorSubject::Proposal(slot), true),
            Message::VoteGranted { term, .. } => (CoordinatorSubject::Election(term), true),
            Message::Reject { term } => (CoordinatorSubject::Election(term), false),
            _ => return None,
        };
        (voted_on == *subject).then_some(is_yes)
    }

    fn timer_label(&self, timer: Timer) -> LocalizedMsg {
        match timer {
            Timer::Election => msg!("timer.election"),
            Timer::Heartbeat => msg!("timer.heartbeat"),
            Timer::Retransmit => msg!("timer.votes"),
            Timer::CoordinatorQuery => msg!("timer.poll"),
        }
    }

    fn max_election_timeout(&self, timer: Timer) -> Option<Micros> {
        (timer == Timer::Election).then(|| self.0.scaled_timeout(MAX_ELECTION_PERCENT))
    }
}
