//! Introspection of single-decree Paxos for the UI.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Key;
use quorate_core::{key, msg};
use quorate_protocol_api::extensions::DecisionLabels;
use quorate_protocol_api::inspect::{Inspect, MessageReport, NodeReport};
use quorate_protocol_api::view_model::{Phase, ProtocolInfo, SemanticColor};
use quorate_protocol_api::{PropertyId, Slot, message_report, phase};

use super::{Durable, Message, ProposerPhase, SinglePaxos, Timer, Volatile};
use crate::paxos::Ballot;
use crate::paxos::inspect::{ACCEPT, CHOSEN, PREPARE, PaxosVote, accepted_label, property_text};

impl Inspect for SinglePaxos {
    type VoteSubject = PaxosVote;

    fn info(&self) -> ProtocolInfo {
        ProtocolInfo {
            simplifications: &[
                key!("paxos.simplified.roles"),
                key!("paxos.simplified.single_decree"),
                key!("paxos.simplified.learners"),
                key!("paxos.simplified.members"),
                key!("settings.crash_faults_only"),
            ],
            phases: vec![
                Phase::REQUEST,
                phase!(paxos, prepare),
                phase!(paxos, accept),
                phase!(paxos, chosen),
                Phase::ANSWER,
            ],
            has_leader: false,
            ..self.0.info(self, key!("paxos.description.single"))
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn property_text(&self, id: PropertyId) -> Option<(TextKey, TextKey)> {
        property_text(id)
    }

    fn describe_node(
        &self,
        _: NodeId,
        durable: &Durable,
        volatile: &Volatile,
    ) -> NodeReport<PaxosVote> {
        let counts = volatile.proposals.iter().filter_map(|(key, proposal)| {
            let (phase, log_command) = match proposal.phase {
                ProposerPhase::Prepare { .. } => (PREPARE, None),
                ProposerPhase::Accept { log_command } => (ACCEPT, Some(log_command)),
                ProposerPhase::BackOff => return None,
            };
            let subject = PaxosVote::new(phase, proposal.ballot, key.0.into());
            let request = proposal.pending.first().map(|pending| pending.id);
            let votes = (proposal.acks, proposal.rejections);
            Some(self.0.vote_count(subject, log_command, request, votes))
        });
        let counts: Vec<_> = counts.collect();
        // Decided keys need no caption, because the default caption shows the stored value.
        let undecided = durable
            .instances
            .iter()
            .filter(|instance| instance.chosen.is_none());
        let latest = undecided
            .max_by_key(|instance| instance.promised)
            .filter(|instance| instance.promised > Ballot::NONE);
        let accepted = latest.and_then(|instance| instance.accepted);
        let caption = latest.map(|instance| match accepted {
            Some(accepted) => accepted_label(accepted),
            None => msg!("paxos.caption.promised", ballot = instance.promised.label()),
        });
        let (role, color) = match accepted {
            _ if !counts.is_empty() => (msg!("role.proposer"), SemanticColor::Accent),
            _ if !volatile.proposals.is_empty() => {
                (msg!("paxos.role.backing_off"), SemanticColor::Pending)
            }
            Some(_) => (msg!("paxos.role.acceptor"), SemanticColor::Success),
            None => (msg!("paxos.role.acceptor"), SemanticColor::Neutral),
        };
        NodeReport {
            role,
            color,
            caption,
            counts,
        }
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        match *message {
            Message::Prepare { ballot, .. } => message_report!(
                Pending,
                PREPARE,
                "paxos.message.prepare",
                ballot = ballot.label()
            ),
            Message::Promise {
                ballot, accepted, ..
            } => match accepted {
                None => message_report!(
                    Success,
                    PREPARE,
                    "paxos.message.promise",
                    ballot = ballot.label()
                ),
                Some(accepted) => message_report!(
                    Success,
                    PREPARE,
                    "paxos.message.promise_with_value",
                    ballot = ballot.label(),
                    accepted = accepted_label(accepted)
                ),
            },
            Message::Accept {
                ballot,
                log_command,
                ..
            } => {
                let proposal = accepted_label((ballot, log_command));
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
                PREPARE,
                "paxos.message.rejected",
                promised = promised.label()
            ),
            Message::Chosen { log_command, .. } => message_report!(
                Neutral,
                CHOSEN,
                "paxos.message.chosen",
                command = log_command.command
            ),
        }
    }

    fn vote_in(&self, message: &Message, subject: &PaxosVote) -> Option<bool> {
        let is_subject =
            |phase, key: Key, ballot| *subject == PaxosVote::new(phase, ballot, key.0.into());
        match *message {
            Message::Promise { key, ballot, .. } => {
                is_subject(PREPARE, key, ballot).then_some(true)
            }
            Message::Accepted { key, ballot } => is_subject(ACCEPT, key, ballot).then_some(true),
            Message::Rejected { key, ballot, .. } => {
                is_subject(subject.phase, key, ballot).then_some(false)
            }
            _ => None,
        }
    }

    fn explicit_quorums(&self, subject: &PaxosVote) -> Vec<NodeSet> {
        self.0.explicit_quorums(subject)
    }

    fn timer_label(&self, _: Timer) -> LocalizedMsg {
        msg!("paxos.timer.retry")
    }
}

impl DecisionLabels for SinglePaxos {
    fn decision_headline(&self) -> LocalizedMsg {
        msg!("paxos.status.chosen")
    }

    fn slot_label(&self, slot: Slot) -> LocalizedMsg {
        let key = Key(u8::try_from(slot).unwrap_or(u8::MAX) % Key::COUNT);
        msg!(
            "paxos.position.key",
            key = key.letter().to_string().as_str()
        )
    }
}
