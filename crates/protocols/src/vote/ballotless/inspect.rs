//! Introspection of all-to-all and leaderless voting for the UI.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::LogCommand;
use quorate_protocol_api::inspect::{BACKGROUND, Inspect, MessageReport, NodeReport};
use quorate_protocol_api::view_model::{ProtocolInfo, SemanticColor};
use quorate_protocol_api::{Slot, message_report};

use super::{BallotlessVote, Durable, Message, Timer, Volatile};
use crate::vote::inspect::{
    BUILD_QUORUM, COLLECT, COMMIT, CONFIRM, EXECUTE, JOIN, SEND, shared_info, vote_count,
    voter_report,
};

impl Inspect for BallotlessVote {
    /// A slot and the value proposed for it.
    type VoteSubject = (Slot, LogCommand);

    fn info(&self) -> ProtocolInfo {
        shared_info(self, &self.0)
    }

    fn describe_node(
        &self,
        me: NodeId,
        vote_log: &Durable,
        volatile: &Volatile,
    ) -> NodeReport<(Slot, LogCommand)> {
        let last = vote_log.entries_from(vote_log.first_slot()).last();
        let undecided = last.filter(|(_, entry)| !entry.decided);
        let mut report = voter_report(
            msg!("role.peer"),
            undecided.map(|(_, entry)| entry.log_command),
        );
        if !volatile.proposals.is_empty() {
            report.color = SemanticColor::Accent;
            report.role = if self.broadcasts_votes() {
                msg!("role.proposer")
            } else {
                msg!("role.coordinator")
            };
        }
        let mut add_count = |slot, log_command, voters: (NodeSet, NodeSet)| {
            let phase = match self.broadcasts_votes() {
                true if voters.0 == NodeSet::EMPTY.with(me) => SEND,
                true => BUILD_QUORUM,
                false => COLLECT,
            };
            report.counts.push(vote_count(
                &self.0,
                (slot, log_command),
                log_command,
                phase,
                voters,
            ));
        };
        for proposal in &volatile.proposals {
            add_count(
                proposal.slot,
                proposal.log_command,
                (proposal.votes_for, proposal.votes_against),
            );
        }
        // In all-to-all mode, a node also counts votes for other nodes' proposals.
        let is_own = |log_command| {
            volatile
                .proposals
                .iter()
                .any(|proposal| proposal.log_command == log_command)
        };
        for tally in volatile.tallies.iter().rev() {
            if !is_own(tally.log_command) {
                add_count(
                    tally.slot,
                    tally.log_command,
                    (tally.voters, NodeSet::EMPTY),
                );
            }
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
            Message::Join => message_report!(Neutral, JOIN, "vote.message.join"),
            Message::Propose { log_command, .. } => message_report!(
                Accent,
                propose_phase,
                "vote.message.propose",
                command = log_command.command
            ),
            Message::Vote { .. } if !self.broadcasts_votes() => {
                message_report!(Success, vote_phase, "vote.message.yes")
            }
            Message::VotedOtherwise { .. } => {
                message_report!(Danger, vote_phase, "vote.message.voted_otherwise")
            }
            Message::Vote { log_command, .. } => message_report!(
                Success,
                vote_phase,
                "vote.message.vote",
                command = log_command.command
            ),
            Message::SlotCompacted { .. } => {
                message_report!(Danger, vote_phase, "vote.message.slot_compacted")
            }
            Message::Decided { log_command, .. } => message_report!(
                Neutral,
                decide_phase,
                "vote.message.commit_value",
                command = log_command.command
            ),
            Message::SyncRequest(_) => message_report!(Neutral, BACKGROUND, "vote.message.sync"),
            Message::SyncResponse(_) => {
                message_report!(Neutral, BACKGROUND, "vote.message.sync_reply")
            }
        }
    }

    fn vote_in(&self, message: &Message, subject: &(Slot, LogCommand)) -> Option<bool> {
        match message {
            // A proposal implies the proposer's own vote.
            Message::Propose { slot, log_command }
            | Message::Vote { slot, log_command }
            | Message::VotedOtherwise { slot, log_command } => {
                (*slot == subject.0).then_some(*log_command == subject.1)
            }
            _ => None,
        }
    }

    fn timer_label(&self, timer: Timer) -> LocalizedMsg {
        match timer {
            Timer::Retransmit => msg!("timer.votes"),
            Timer::Repropose => msg!("timer.retry"),
            Timer::Sync => msg!("timer.anti_entropy"),
            Timer::GiveUp(_) => msg!("timer.give_up"),
        }
    }
}
