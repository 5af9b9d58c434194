//! Introspection of Multi-Paxos for the UI.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Command;
use quorate_core::{key, msg};
use quorate_protocol_api::extensions::{AcceptorState, Acceptors};
use quorate_protocol_api::inspect::{
    BACKGROUND, Inspect, LogTransfer, LogView, MessageReport, NodeReport,
};
use quorate_protocol_api::labels::DecisionLabels;
use quorate_protocol_api::view_model::{Phase, ProtocolInfo, RoleKind};
use quorate_protocol_api::{PropertyId, message_report, phase};

use super::{Durable, Message, MultiPaxos, Timer, Volatile};
use crate::common::slots::decided_transfer;
use crate::paxos::MAX_ELECTION_PERCENT;
use crate::paxos::inspect::{
    ACCEPT, CHOSEN, ELECT, accepted_label, promised_number, property_text,
};

impl Inspect for MultiPaxos {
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
            name: key!("paxos.mode.multi"),
            supports_swap: true,
            supports_append: true,
            commit_mark: Some(key!("paxos.chosen_up_to")),
            ..self.settings.info(self, key!("paxos.description.multi"))
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn property_text(&self, id: PropertyId) -> Option<(TextKey, TextKey)> {
        property_text(id)
    }

    fn describe_node(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> NodeReport {
        // Only a proposer in phase 1 shows its ballot. The other nodes show their value in that place.
        let (role, kind, ballot) = match volatile {
            Volatile::Follower { .. } => (msg!("paxos.role.acceptor"), RoleKind::Follower, None),
            Volatile::Candidate { ballot, .. } => {
                (msg!("role.proposer"), RoleKind::Candidate, Some(*ballot))
            }
            Volatile::Leader { .. } => (msg!("raft.role.leader"), RoleKind::Leader, None),
        };
        NodeReport {
            role,
            kind,
            caption: ballot.map(|ballot| msg!("paxos.caption.ballot", ballot = ballot.label())),
        }
    }

    fn log_view(&self, durable: &Durable, _: &Volatile) -> Option<LogView> {
        Some(durable.log.to_view(
            |ballot| ballot.round,
            |round| msg!("log.ballot", round = round),
        ))
    }

    fn log_transfer(&self, message: &Message) -> Option<LogTransfer> {
        match message {
            Message::Accept {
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
            Message::Prepare { ballot, .. } => message_report!(
                Poll,
                ELECT,
                "paxos.message.prepare",
                ballot = ballot.label()
            ),
            Message::Promise {
                ballot, entries, ..
            } => match entries[..] {
                [] => message_report!(Ack, ELECT, "paxos.message.promise", ballot = ballot.label()),
                [(_, entry)] => message_report!(
                    Ack,
                    ELECT,
                    "paxos.message.promise_with_value",
                    ballot = ballot.label(),
                    accepted = accepted_label((entry.ballot, entry.log_command))
                ),
                _ => message_report!(
                    Ack,
                    ELECT,
                    "paxos.message.promise_with_values",
                    ballot = ballot.label(),
                    count = entries.len() as u64
                ),
            },
            Message::Accept {
                ballot,
                log_command,
                ..
            } => {
                let proposal = accepted_label((*ballot, *log_command));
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
            Message::Rejected { ballot, promised } => message_report!(
                Rejection,
                ELECT,
                "paxos.message.rejected",
                ballot = ballot.label(),
                promised = promised.label()
            ),
            Message::Chosen { slot, .. } => {
                message_report!(Notice, CHOSEN, "paxos.message.chosen_slot", slot = slot + 1)
            }
            Message::Heartbeat { .. } => message_report!(Notice, BACKGROUND, "message.heartbeat"),
            Message::CatchUp { .. } => message_report!(Notice, BACKGROUND, "message.catch_up"),
            Message::Decided { .. } => message_report!(Notice, CHOSEN, "message.catch_up_reply"),
        }
    }

    fn timer_label(&self, timer: &Timer) -> LocalizedMsg {
        match *timer {
            Timer::Election => msg!("paxos.timer.election"),
            Timer::Heartbeat => msg!("timer.heartbeat"),
            Timer::Retransmit => msg!("paxos.timer.retry"),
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

impl Acceptors for MultiPaxos {
    fn is_chosen_by(&self, acceptors: NodeSet) -> bool {
        self.settings.is_phase2_quorum(acceptors)
    }

    fn acceptor_state(&self, durable: &Durable) -> AcceptorState {
        let open_writes = durable
            .log
            .entries_from(durable.log.applied_end())
            .filter(|(_, entry)| !entry.decided && entry.log_command.command.is_write());
        AcceptorState {
            promised: promised_number(durable.promised),
            accepted: open_writes.last().map(|(_, entry)| entry.ballot.label()),
            // A later slot can replace any value.
            has_learned: false,
        }
    }
}

impl DecisionLabels for MultiPaxos {
    fn uncommitted_caption(&self, command: Command) -> LocalizedMsg {
        msg!("paxos.caption.accepted", command = command)
    }
}
