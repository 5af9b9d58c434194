//! Introspection of coordinator voting for the UI.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::LogCommand;

use super::{CoordinatorVote, Durable, Message, Timer, Volatile};
use crate::Slot;
use crate::common::quorum::majority;
use crate::inspect::{
    Inspect, LogView, MessageReport, NodeReport, VoteCount, node_field, number_field,
};
use crate::view_model::input::LastDecision;
use crate::view_model::{InspectorField, ProtocolInfo, SemanticColor};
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
        shared_info(&self.0)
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
        report.fields.push(number_field(msg!("field.term"), term));
        match volatile {
            Volatile::Backup { primary } => {
                let primary = primary.map(|node| node_field(msg!("field.primary"), node));
                report.fields.extend(primary);
            }
            Volatile::Primary { proposals } => {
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
                supporters,
                rejected_by,
                ..
            } => {
                (report.role, report.color) = (msg!("role.candidate"), SemanticColor::Pending);
                report.caption = Some(msg!("caption.candidate", term = term));
                let subject = CoordinatorSubject::Election(term);
                let voters = (*supporters, *rejected_by);
                report.counts.push(VoteCount {
                    title: msg!("raft.counts.votes", node = me, term = term),
                    term: term.into(),
                    quorum_size: majority(self.0.nodes),
                    ..vote_count(&self.0, subject, LogCommand::NOOP, COLLECT, voters)
                });
            }
            Volatile::Polling { claims } => {
                (report.role, report.color) = (msg!("role.polling"), SemanticColor::Pending);
                report.fields.push(InspectorField {
                    name: msg!("field.claims"),
                    value: msg!("plain.nodes", nodes = *claims),
                });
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
        let (text, color, phase) = match message {
            Message::Propose { log_command, .. } => {
                let text = msg!("message.vote_request", command = log_command.command);
                (text, SemanticColor::Accent, Some(COLLECT))
            }
            Message::Vote { .. } => (msg!("message.yes"), SemanticColor::Success, Some(COLLECT)),
            Message::Reject { .. } => (
                msg!("message.vote_denied"),
                SemanticColor::Danger,
                Some(COLLECT),
            ),
            Message::Commit { .. } => {
                (msg!("message.commit"), SemanticColor::Neutral, Some(COMMIT))
            }
            Message::Heartbeat { .. } => (msg!("message.heartbeat"), SemanticColor::Neutral, None),
            Message::CatchUp { .. } => (msg!("message.catch_up"), SemanticColor::Neutral, None),
            Message::Decided { .. } => (
                msg!("message.decided"),
                SemanticColor::Neutral,
                Some(COMMIT),
            ),
            Message::RequestSupport { term, .. } => {
                let text = msg!("message.elect", term = *term);
                (text, SemanticColor::Pending, Some(COLLECT))
            }
            Message::Support { .. } => (
                msg!("message.vote_granted"),
                SemanticColor::Success,
                Some(COLLECT),
            ),
            Message::LeaderQuery => (
                msg!("message.leader_query"),
                SemanticColor::Pending,
                Some(COLLECT),
            ),
            Message::LeaderClaim { term } => {
                let text = msg!("message.leader_announcement", term = *term);
                (text, SemanticColor::Pending, Some(COLLECT))
            }
        };
        let (term, slot) = match *message {
            Message::Propose { term, slot, .. }
            | Message::Vote { term, slot }
            | Message::Commit { term, slot } => (Some(term), Some(slot)),
            Message::Reject { term }
            | Message::Heartbeat { term, .. }
            | Message::RequestSupport { term, .. }
            | Message::Support { term, .. }
            | Message::LeaderClaim { term } => (Some(term), None),
            Message::CatchUp { from_slot } => (None, Some(from_slot)),
            Message::Decided { .. } | Message::LeaderQuery => (None, None),
        };
        let term = term.map(|term| number_field(msg!("field.term"), term));
        let slot = slot.map(|slot| number_field(msg!("field.slot"), slot + 1));
        MessageReport {
            text,
            color,
            phase,
            fields: term.into_iter().chain(slot).collect(),
        }
    }

    fn vote_in(&self, message: &Message, subject: &CoordinatorSubject) -> Option<bool> {
        let (voted_on, is_yes) = match *message {
            Message::Vote { slot, .. } => (CoordinatorSubject::Proposal(slot), true),
            Message::Support { term, .. } => (CoordinatorSubject::Election(term), true),
            Message::Reject { term } => (CoordinatorSubject::Election(term), false),
            _ => return None,
        };
        (voted_on == *subject).then_some(is_yes)
    }

    fn decision_subject(&self, decision: &LastDecision) -> Option<CoordinatorSubject> {
        Some(CoordinatorSubject::Proposal(decision.slot?))
    }

    fn timer_label(&self, timer: Timer) -> LocalizedMsg {
        match timer {
            Timer::Election => msg!("timer.election"),
            Timer::Heartbeat => msg!("timer.heartbeat"),
            Timer::Retransmit => msg!("timer.votes"),
            Timer::Poll => msg!("timer.poll"),
        }
    }

    fn max_election_timeout(&self, timer: Timer) -> Option<Micros> {
        (timer == Timer::Election).then(|| self.0.scaled_timeout(MAX_ELECTION_PERCENT))
    }
}
