//! Introspection of Multi-Paxos for the UI.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Command;
use quorate_core::{key, msg};
use quorate_protocol_api::extensions::DecisionLabels;
use quorate_protocol_api::inspect::{BACKGROUND, Inspect, LogView, MessageReport, NodeReport};
use quorate_protocol_api::view_model::{Phase, ProtocolInfo, SemanticColor};
use quorate_protocol_api::{PropertyId, message_report, phase};

use super::{Durable, Message, MultiPaxos, Timer, Volatile};
use crate::paxos::MAX_ELECTION_PERCENT;
use crate::paxos::inspect::{ACCEPT, CHOSEN, ELECT, PaxosVote, accepted_label, property_text};

impl Inspect for MultiPaxos {
    type VoteSubject = PaxosVote;

    fn info(&self) -> ProtocolInfo {
        ProtocolInfo {
            simplifications: &[
                key!("paxos.simplified.roles"),
                key!("paxos.simplified.learners"),
                key!("paxos.simplified.window"),
                key!("paxos.simplified.reads"),
                key!("paxos.simplified.compaction"),
                key!("paxos.simplified.members"),
                key!("settings.crash_faults_only"),
            ],
            phases: vec![
                phase!(paxos, lead),
                Phase::REQUEST,
                phase!(paxos, accept),
                phase!(paxos, chosen),
                Phase::ANSWER,
            ],
            supports_swap: true,
            supports_append: true,
            ..self.0.info(self, key!("paxos.description.multi"))
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn property_text(&self, id: PropertyId) -> Option<(TextKey, TextKey)> {
        property_text(id)
    }

    fn describe_node(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> NodeReport<PaxosVote> {
        let mut counts = Vec::new();
        // Only a candidate shows its ballot. The other nodes show their value in that place.
        let (role, color, ballot) = match volatile {
            Volatile::Follower { .. } => {
                (msg!("paxos.role.acceptor"), SemanticColor::Neutral, None)
            }
            Volatile::Candidate {
                ballot,
                promised_by,
                rejected_by,
                ..
            } => {
                let subject = PaxosVote::new(ELECT, *ballot, 0);
                counts.push(
                    self.0
                        .vote_count(subject, None, None, (*promised_by, *rejected_by)),
                );
                (
                    msg!("role.candidate"),
                    SemanticColor::Pending,
                    Some(*ballot),
                )
            }
            Volatile::Leader {
                ballot, proposals, ..
            } => {
                // Show only the oldest proposal, since later slots cannot be applied before it.
                counts.extend(proposals.first_key_value().map(|(&slot, proposal)| {
                    let subject = PaxosVote::new(ACCEPT, *ballot, slot);
                    let votes = (proposal.accepted_by, NodeSet::EMPTY);
                    let log_command = proposal.log_command;
                    self.0
                        .vote_count(subject, Some(log_command), log_command.request, votes)
                }));
                (msg!("raft.role.leader"), SemanticColor::Accent, None)
            }
        };
        NodeReport {
            role,
            color,
            caption: ballot.map(|ballot| msg!("paxos.caption.ballot", ballot = ballot.label())),
            counts,
        }
    }

    fn log_view(&self, durable: &Durable, _: &Volatile) -> Option<LogView> {
        Some(durable.log.to_view(
            |ballot| ballot.round,
            |round| msg!("log.ballot", round = round),
        ))
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        match message {
            Message::Prepare { ballot, .. } => message_report!(
                Pending,
                ELECT,
                "paxos.message.prepare",
                ballot = ballot.label()
            ),
            Message::Promise { ballot, .. } => message_report!(
                Success,
                ELECT,
                "paxos.message.promise",
                ballot = ballot.label()
            ),
            Message::Accept {
                ballot,
                log_command,
                ..
            } => {
                let proposal = accepted_label((*ballot, *log_command));
                message_report!(Accent, ACCEPT, "paxos.message.accept", proposal = proposal)
            }
            Message::Accepted { ballot, .. } => message_report!(
                Success,
                ACCEPT,
                "paxos.message.accepted",
                ballot = ballot.label()
            ),
            Message::Rejected { promised, .. } => message_report!(
                Danger,
                ELECT,
                "paxos.message.rejected",
                promised = promised.label()
            ),
            Message::Chosen { slot, .. } => message_report!(
                Neutral,
                CHOSEN,
                "paxos.message.chosen_slot",
                slot = slot + 1
            ),
            Message::Heartbeat { .. } => message_report!(Neutral, BACKGROUND, "message.heartbeat"),
            Message::CatchUp { .. } => message_report!(Neutral, BACKGROUND, "message.catch_up"),
            Message::Decided { .. } => message_report!(Neutral, CHOSEN, "message.catch_up_reply"),
        }
    }

    fn vote_in(&self, message: &Message, subject: &PaxosVote) -> Option<bool> {
        let is_subject = |phase, ballot, slot| *subject == PaxosVote::new(phase, ballot, slot);
        match *message {
            Message::Promise { ballot, .. } => is_subject(ELECT, ballot, 0).then_some(true),
            Message::Accepted { ballot, slot } => is_subject(ACCEPT, ballot, slot).then_some(true),
            Message::Rejected { ballot, .. } => (subject.ballot == ballot).then_some(false),
            _ => None,
        }
    }

    fn explicit_quorums(&self, subject: &PaxosVote) -> Vec<NodeSet> {
        self.0.explicit_quorums(subject)
    }

    fn timer_label(&self, timer: Timer) -> LocalizedMsg {
        match timer {
            Timer::Election => msg!("paxos.timer.election"),
            Timer::Heartbeat => msg!("timer.heartbeat"),
            Timer::Retransmit => msg!("paxos.timer.retry"),
        }
    }

    fn max_election_timeout(&self, timer: Timer) -> Option<Micros> {
        (timer == Timer::Election).then(|| self.0.scaled_timeout(MAX_ELECTION_PERCENT))
    }
}

impl DecisionLabels for MultiPaxos {
    fn decision_headline(&self) -> LocalizedMsg {
        msg!("paxos.status.chosen")
    }

    fn uncommitted_caption(&self, command: Command) -> LocalizedMsg {
        msg!("paxos.caption.accepted", command = command)
    }
}
