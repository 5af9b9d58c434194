//! Introspection of coordinator voting for the UI.

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::inspect::{
    BACKGROUND, Inspect, LogTransfer, LogView, MessageReport, NodeReport,
};
use quorate_protocol_api::message_report;
use quorate_protocol_api::tally::Tally;
use quorate_protocol_api::view_model::{ProtocolInfo, RoleKind};

use super::{CoordinatorVote, Durable, Message, Timer, Volatile};
use crate::common::slots::decided_transfer;
use crate::vote::MAX_ELECTION_PERCENT;
use crate::vote::inspect::{COLLECT, COMMIT, shared_info, tally_title, voter_report};

impl Inspect for CoordinatorVote {
    fn info(&self) -> ProtocolInfo {
        shared_info(self, &self.settings)
    }

    fn describe_node(&self, _: NodeId, durable: &Durable, volatile: &Volatile) -> NodeReport {
        let log = &durable.log;
        let last = log.entries_from(log.first_slot()).last();
        let undecided = last.filter(|(_, entry)| !entry.decided);
        let mut report = voter_report(
            msg!("role.backup"),
            undecided.map(|(_, entry)| entry.log_command),
        );
        match volatile {
            Volatile::Backup { .. } => {}
            Volatile::Coordinator { .. } => {
                (report.role, report.kind) = (msg!("role.coordinator"), RoleKind::Leader);
            }
            Volatile::Candidate { .. } => {
                (report.role, report.kind) = (msg!("role.candidate"), RoleKind::Candidate);
            }
            Volatile::FindingCoordinator { .. } => {
                (report.role, report.kind) = (msg!("role.polling"), RoleKind::Candidate);
            }
        }
        report
    }

    fn term(&self, durable: &Durable) -> Option<u64> {
        Some(durable.current_term.into())
    }

    fn voted_for(&self, durable: &Durable) -> Option<NodeId> {
        durable.voted_for
    }

    fn log_view(&self, durable: &Durable, _: &Volatile) -> Option<LogView> {
        Some(
            durable
                .log
                .to_view(|term| term, |term| msg!("log.term", term = term)),
        )
    }

    fn log_transfer(&self, message: &Message) -> Option<LogTransfer> {
        match message {
            Message::Propose {
                slot, log_command, ..
            } => Some(LogTransfer::entry(*slot, log_command.command)),
            Message::Decided { snapshot, entries } => {
                decided_transfer(snapshot.as_deref(), entries)
            }
            _ => None,
        }
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        match message {
            Message::Propose { log_command, .. } => message_report!(
                Proposal,
                COLLECT,
                "vote.message.propose",
                command = log_command.command
            ),
            Message::Vote { term, .. } => {
                message_report!(Ack, COLLECT, "vote.message.yes").in_term(*term)
            }
            Message::Refuse { term, .. } => {
                message_report!(Rejection, COLLECT, "vote.message.refuse").in_term(*term)
            }
            Message::Reject { term } => {
                message_report!(Rejection, COLLECT, "vote.message.no", term = *term)
            }
            Message::Commit { .. } => message_report!(Notice, COMMIT, "vote.message.commit"),
            Message::Heartbeat { .. } => message_report!(Notice, BACKGROUND, "message.heartbeat"),
            Message::CatchUp { .. } => message_report!(Notice, BACKGROUND, "message.catch_up"),
            Message::Decided { .. } => message_report!(Notice, COMMIT, "message.catch_up_reply"),
            Message::RequestVote { term, .. } => {
                message_report!(Poll, COLLECT, "message.request_vote", term = *term)
            }
            Message::VoteGranted { term, .. } => {
                message_report!(Ack, COLLECT, "vote.message.vote_granted").in_term(*term)
            }
            Message::CoordinatorQuery => {
                message_report!(Poll, COLLECT, "vote.message.leader_query")
            }
            Message::CoordinatorClaim { .. } => {
                message_report!(Poll, COLLECT, "vote.message.leader_claim")
            }
        }
    }

    fn command_in(&self, message: &Message) -> Option<Command> {
        match message {
            Message::Propose { log_command, .. } => Some(log_command.command),
            _ => None,
        }
    }

    fn tally_title(&self, tally: &Tally) -> LocalizedMsg {
        tally_title(&self.settings, tally)
    }

    fn timer_label(&self, timer: &Timer) -> LocalizedMsg {
        match *timer {
            Timer::Election => msg!("timer.election"),
            Timer::Heartbeat => msg!("timer.heartbeat"),
            Timer::Retransmit => msg!("timer.votes"),
            Timer::CoordinatorQuery => msg!("timer.poll"),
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
        (*timer == Timer::Election).then(|| self.settings.scaled_timeout(MAX_ELECTION_PERCENT))
    }
}
