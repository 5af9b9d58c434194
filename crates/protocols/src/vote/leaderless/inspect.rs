//! Introspection of all-to-all and leaderless voting for the UI.

use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, LogCommand};
use quorate_protocol_api::inspect::{BACKGROUND, Inspect, MessageReport, NodeReport};
use quorate_protocol_api::tally::Tally;
use quorate_protocol_api::view_model::{ProtocolInfo, RoleKind};
use quorate_protocol_api::{SlotContent, message_report};

use super::{Durable, LeaderlessVote, Message, Timer, Volatile};
use crate::vote::inspect::{
    COLLECT, COMMIT, CONFIRM, EXECUTE, JOIN, SEND, shared_info, tally_title, voter_report,
};

impl Inspect for LeaderlessVote {
    fn info(&self) -> ProtocolInfo {
        shared_info(self, &self.settings)
    }

    fn undecided_vote(&self, vote_log: &Durable) -> Option<(LogCommand, LocalizedMsg)> {
        let entry = undecided_entry(vote_log)?;
        Some((entry, msg!("value.command", command = entry.command)))
    }

    fn describe_node(&self, _: NodeId, vote_log: &Durable, volatile: &Volatile) -> NodeReport {
        let mut report = voter_report(msg!("role.peer"), undecided_entry(vote_log));
        if let Some(proposal) = volatile.proposals.last() {
            report.kind = RoleKind::Coordinator;
            report.role = if self.broadcasts_votes() {
                msg!("role.proposer")
            } else {
                msg!(
                    "role.coordinator_for",
                    command = proposal.log_command.command
                )
            };
        } else if !volatile.reads.is_empty() {
            (report.kind, report.role) = (RoleKind::Coordinator, msg!("role.coordinator"));
        }
        report
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        let [propose_phase, vote_phase, decide_phase] = if self.broadcasts_votes() {
            [SEND, CONFIRM, EXECUTE]
        } else {
            [COLLECT, COLLECT, COMMIT]
        };
        match message {
            Message::Join => message_report!(Notice, JOIN, "vote.message.join"),
            Message::Propose { log_command, .. } => message_report!(
                Proposal,
                propose_phase,
                "vote.message.propose",
                command = log_command.command
            ),
            Message::Vote { .. } if !self.broadcasts_votes() => {
                message_report!(Ack, vote_phase, "vote.message.yes")
            }
            Message::Vote { log_command, .. } => message_report!(
                Ack,
                vote_phase,
                "vote.message.vote",
                command = log_command.command
            ),
            Message::Reject { .. } => {
                message_report!(Rejection, vote_phase, "vote.message.slot_closed")
            }
            Message::Decided { log_command, .. } => message_report!(
                Notice,
                decide_phase,
                "vote.message.commit_value",
                command = log_command.command
            ),
            Message::Refuse { .. } => message_report!(Rejection, vote_phase, "vote.message.refuse"),
            Message::Abort { command, .. } => message_report!(
                Notice,
                decide_phase,
                "vote.message.abort",
                command = *command
            ),
            Message::Query { key, .. } => message_report!(
                Poll,
                COLLECT,
                "vote.message.query",
                key = key.letter().to_string()
            ),
            Message::QueryReply { report, .. } => match report.newest {
                Some(newest) => message_report!(
                    Ack,
                    COLLECT,
                    "vote.message.value",
                    value = newest.value,
                    slot = newest.slot + 1
                ),
                None => message_report!(Ack, COLLECT, "vote.message.no_value"),
            },
            Message::SyncRequest(_) => message_report!(Notice, BACKGROUND, "vote.message.sync"),
            Message::SyncResponse(_) => {
                message_report!(Notice, BACKGROUND, "vote.message.sync_reply")
            }
        }
    }

    fn command_in(&self, message: &Message) -> Option<Command> {
        match message {
            Message::Propose { log_command, .. }
            | Message::Vote { log_command, .. }
            | Message::Reject {
                content: SlotContent::Value(log_command),
                ..
            } => Some(log_command.command),
            _ => None,
        }
    }

    fn tally_title(&self, tally: &Tally) -> LocalizedMsg {
        tally_title(&self.settings, tally)
    }

    fn timer_label(&self, timer: &Timer) -> LocalizedMsg {
        match *timer {
            Timer::Retransmit | Timer::Query(_) => msg!("timer.votes"),
            Timer::Repropose => msg!("timer.retry"),
            Timer::Sync => msg!("timer.anti_entropy"),
            Timer::GiveUp(_) => msg!("timer.give_up"),
        }
    }
}

/// Returns the node's last vote of which it does not know the result.
fn undecided_entry(vote_log: &Durable) -> Option<LogCommand> {
    let is_undecided = |slot| vote_log.get(slot).is_none_or(|entry| !entry.decided);
    let last = vote_log
        .open_votes()
        .filter(|vote| is_undecided(vote.slot))
        .max()?;
    Some(last.log_command)
}
