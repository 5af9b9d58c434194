//! Introspection of peer and leaderless voting for the UI.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::LogCommand;

use super::{BallotlessVote, Durable, Message, Timer, Volatile};
use crate::Slot;
use crate::inspect::{Inspect, MessageReport, NodeReport, number_field};
use crate::view_model::input::LastDecision;
use crate::view_model::{ProtocolInfo, SemanticColor};
use crate::vote::inspect::{
    BUILD_QUORUM, COLLECT, COMMIT, CONFIRM, EXECUTE, JOIN, SEND, shared_info, vote_count,
    voter_report,
};

impl Inspect for BallotlessVote {
    /// A slot and the value proposed for it.
    type VoteSubject = (Slot, LogCommand);

    fn info(&self) -> ProtocolInfo {
        shared_info(&self.0)
    }

    fn describe_node(
        &self,
        me: NodeId,
        ledger: &Durable,
        volatile: &Volatile,
    ) -> NodeReport<(Slot, LogCommand)> {
        let last = ledger.entries_from(ledger.first_slot()).last();
        let undecided = last.filter(|(_, entry)| !entry.decided);
        let mut report = voter_report(
            msg!("role.peer"),
            undecided.map(|(_, entry)| entry.log_command),
        );
        if !volatile.proposals.is_empty() {
            report.color = SemanticColor::Accent;
            report.role = if self.is_peer_mode() {
                msg!("role.proposer")
            } else {
                msg!("role.coordinator")
            };
        }
        let mut add_count = |slot, log_command, voters: (NodeSet, NodeSet)| {
            let phase = match self.is_peer_mode() {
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
        // In peer mode, a node also counts votes for other nodes' proposals.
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
        let entries = ledger.entries_from(ledger.first_slot());
        let decided = entries.filter(|(_, entry)| entry.decided).count() as u32;
        report.fields.push(number_field(
            msg!("field.decided"),
            ledger.first_slot() + decided,
        ));
        report
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        let [propose_phase, vote_phase, decide_phase] = if self.is_peer_mode() {
            [SEND, CONFIRM, EXECUTE]
        } else {
            [COLLECT, COLLECT, COMMIT]
        };
        let (text, color, phase, slot) = match message {
            Message::Join => (
                msg!("message.join"),
                SemanticColor::Neutral,
                Some(JOIN),
                None,
            ),
            Message::Propose { slot, log_command } => {
                let text = msg!("message.propose", command = log_command.command);
                (text, SemanticColor::Accent, Some(propose_phase), Some(slot))
            }
            Message::Confirm { slot, log_command } => {
                let text = msg!("message.confirm", command = log_command.command);
                (text, SemanticColor::Success, Some(vote_phase), Some(slot))
            }
            Message::Closed { slot } => (
                msg!("message.closed"),
                SemanticColor::Danger,
                Some(vote_phase),
                Some(slot),
            ),
            Message::Decided { slot, log_command } => {
                let text = msg!("message.is_decided", command = log_command.command);
                (text, SemanticColor::Neutral, Some(decide_phase), Some(slot))
            }
            Message::SyncRequest(_) => (
                msg!("vote.message.compare"),
                SemanticColor::Neutral,
                None,
                None,
            ),
            Message::SyncResponse(_) => (
                msg!("vote.message.known"),
                SemanticColor::Neutral,
                None,
                None,
            ),
        };
        let slot = slot.map(|slot| number_field(msg!("field.slot"), slot + 1));
        MessageReport {
            text,
            color,
            phase,
            fields: slot.into_iter().collect(),
        }
    }

    fn vote_in(&self, message: &Message, subject: &(Slot, LogCommand)) -> Option<bool> {
        match message {
            // A proposal implies the proposer's own vote.
            Message::Propose { slot, log_command } | Message::Confirm { slot, log_command } => {
                (*slot == subject.0).then_some(*log_command == subject.1)
            }
            _ => None,
        }
    }

    fn decision_subject(&self, decision: &LastDecision) -> Option<(Slot, LogCommand)> {
        Some((decision.slot?, decision.log_command))
    }

    fn timer_label(&self, timer: Timer) -> LocalizedMsg {
        match timer {
            Timer::Retransmit => msg!("timer.votes"),
            Timer::Repropose => msg!("timer.retry"),
            Timer::Sync => msg!("timer.anti_entropy"),
        }
    }
}
