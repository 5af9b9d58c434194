//! Introspection of single-decree Paxos for the UI.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{Key, LogCommand};
use quorate_core::{key, msg};
use quorate_protocol_api::extensions::{AcceptorState, Acceptors};
use quorate_protocol_api::inspect::{Inspect, MessageReport, NodeReport};
use quorate_protocol_api::labels::DecisionLabels;
use quorate_protocol_api::view_model::{Phase, ProtocolInfo, RoleKind};
use quorate_protocol_api::{PropertyId, Slot, message_report, phase};

use super::{Durable, Instance, Message, ProposerPhase, SinglePaxos, Timer, Volatile};
use crate::paxos::Ballot;
use crate::paxos::inspect::{
    ACCEPT, CHOSEN, PREPARE, accepted_label, promised_number, property_text,
};

impl Inspect for SinglePaxos {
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
            name: key!("paxos.mode.single"),
            has_leader: false,
            leader_name: key!("role.proposer"),
            refusal_reason: Some(key!("status.refusal.already_chosen")),
            has_write_once_keys: true,
            ..self.settings.info(self, key!("paxos.description.single"))
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn property_text(&self, id: PropertyId) -> Option<(TextKey, TextKey)> {
        property_text(id)
    }

    fn undecided_vote(&self, durable: &Durable) -> Option<(LogCommand, LocalizedMsg)> {
        let (_, value) = open_instance(durable)?.accepted?;
        Some((value, value.command.into()))
    }

    fn describe_node(&self, _: NodeId, durable: &Durable, volatile: &Volatile) -> NodeReport {
        let mut proposals = volatile.proposals.values();
        let is_proposing = proposals.any(|proposal| proposal.phase != ProposerPhase::BackOff);
        // Decided keys need no caption, because the default caption shows the stored value.
        let accepted = open_instance(durable).and_then(|instance| instance.accepted);
        let caption = accepted.map(accepted_label).or_else(|| {
            let ballot = promised_number(open_instance(durable)?.promised)?;
            Some(msg!("paxos.caption.promised", ballot = ballot))
        });
        let (role, kind) = match accepted {
            _ if is_proposing => (msg!("role.proposer"), RoleKind::Coordinator),
            _ if !volatile.proposals.is_empty() => {
                (msg!("paxos.role.backing_off"), RoleKind::Waiting)
            }
            Some(_) => (msg!("paxos.role.acceptor"), RoleKind::Voted),
            None => (msg!("paxos.role.acceptor"), RoleKind::Follower),
        };
        NodeReport {
            role,
            kind,
            caption,
        }
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        match *message {
            Message::Prepare { ballot, .. } => message_report!(
                Poll,
                PREPARE,
                "paxos.message.prepare",
                ballot = ballot.label()
            ),
            Message::Promise {
                ballot, accepted, ..
            } => match accepted {
                None => message_report!(
                    Ack,
                    PREPARE,
                    "paxos.message.promise",
                    ballot = ballot.label()
                ),
                Some(accepted) => message_report!(
                    Ack,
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
                message_report!(
                    Proposal,
                    ACCEPT,
                    "paxos.message.accept",
                    proposal = proposal
                )
            }
            Message::Accepted { ballot, .. } => message_report!(
                Ack,
                ACCEPT,
                "paxos.message.accepted",
                ballot = ballot.label()
            ),
            Message::Rejected {
                ballot, promised, ..
            } => message_report!(
                Rejection,
                PREPARE,
                "paxos.message.rejected",
                ballot = ballot.label(),
                promised = promised.label()
            ),
            Message::Chosen { log_command, .. } => message_report!(
                Notice,
                CHOSEN,
                "paxos.message.chosen",
                command = log_command.command
            ),
        }
    }

    fn timer_label(&self, _: &Timer) -> LocalizedMsg {
        msg!("paxos.timer.retry")
    }

    fn timer_effect(&self, volatile: &Volatile, &Timer(key): &Timer) -> Option<LocalizedMsg> {
        let proposal = volatile.proposals.get(&key)?;
        Some(match proposal.phase {
            ProposerPhase::BackOff => msg!("paxos.timer.prepare_again"),
            _ if !proposal.rejections.is_empty() => msg!("paxos.timer.back_off"),
            ProposerPhase::Prepare { .. } => msg!("paxos.timer.resend_prepare"),
            ProposerPhase::Accept { .. } => msg!("paxos.timer.resend_accept"),
        })
    }
}

impl Acceptors for SinglePaxos {
    fn is_chosen_by(&self, acceptors: NodeSet) -> bool {
        self.settings.is_phase2_quorum(acceptors)
    }

    fn acceptor_state(&self, durable: &Durable) -> AcceptorState {
        match open_instance(durable) {
            Some(instance) => AcceptorState {
                promised: promised_number(instance.promised),
                accepted: instance.accepted.map(|(ballot, _)| ballot.label()),
                has_learned: false,
            },
            None => AcceptorState {
                has_learned: durable.instances.iter().any(|it| it.chosen.is_some()),
                ..AcceptorState::default()
            },
        }
    }
}

/// Returns an instance in which the node has taken part without learning the outcome. It prefers one with an
/// accepted value, and then the highest promise.
fn open_instance(durable: &Durable) -> Option<&Instance> {
    let has_taken_part = |it: &&Instance| it.accepted.is_some() || it.promised > Ballot::NONE;
    let instances = durable.instances.iter().filter(has_taken_part);
    let open = instances.filter(|instance| instance.chosen.is_none());
    open.max_by_key(|instance| (instance.accepted.is_some(), instance.promised))
}

impl DecisionLabels for SinglePaxos {
    fn slot_label(&self, slot: Slot) -> LocalizedMsg {
        let key = Key(u8::try_from(slot).unwrap_or(u8::MAX) % Key::COUNT);
        msg!(
            "paxos.position.key",
            key = key.letter().to_string().as_str()
        )
    }
}
