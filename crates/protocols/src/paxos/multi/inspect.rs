//! Introspection of Multi-Paxos for the UI.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};

use super::{Durable, Message, MultiPaxos, Timer, Volatile};
use crate::inspect::{
    CONVERGES, Inspect, LogView, MessageReport, NodeReport, node_field, number_field,
};
use crate::paxos::MAX_ELECTION_PERCENT;
use crate::paxos::inspect::{ACCEPT, CHOSEN, ELECT, PaxosVote, accepted_label};
use crate::view_model::{InspectorField, Phase, ProtocolInfo, SemanticColor};
use crate::{Slot, phase};

impl Inspect for MultiPaxos {
    type VoteSubject = PaxosVote;

    fn info(&self) -> ProtocolInfo {
        let common = self.0.info(key!("paxos.description.multi"));
        let mut properties = common.properties;
        properties.extend(self.0.back_off.then_some(CONVERGES));
        ProtocolInfo {
            properties,
            simplifications: &[
                key!("paxos.simplified.roles"),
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
            ..common
        }
    }

    fn describe_node(
        &self,
        _: NodeId,
        durable: &Durable,
        volatile: &Volatile,
    ) -> NodeReport<PaxosVote> {
        let mut fields = vec![InspectorField {
            name: msg!("paxos.field.promised"),
            value: durable.promised.label(),
        }];
        let mut counts = Vec::new();
        let (role, color, ballot) = match volatile {
            Volatile::Follower { leader } => {
                fields.extend(leader.map(|node| node_field(msg!("field.primary"), node)));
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
                (
                    msg!("raft.role.leader"),
                    SemanticColor::Accent,
                    Some(*ballot),
                )
            }
        };
        NodeReport {
            role,
            color,
            caption: ballot.map(|ballot| msg!("paxos.caption.ballot", ballot = ballot.label())),
            counts,
            fields,
        }
    }

    fn log_view(&self, durable: &Durable, _: &Volatile) -> Option<LogView> {
        Some(durable.log.to_view(
            |ballot| ballot.round,
            |round| msg!("log.ballot", round = round),
        ))
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        let slot_field = |slot: &Slot| vec![number_field(msg!("field.slot"), slot + 1)];
        let (text, color, phase, fields) = match message {
            Message::Prepare { ballot, .. } => {
                let text = msg!("paxos.message.prepare", ballot = ballot.label());
                (text, SemanticColor::Pending, Some(ELECT), Vec::new())
            }
            Message::Promise {
                ballot, entries, ..
            } => {
                let text = msg!("paxos.message.promise", ballot = ballot.label());
                let entries = entries.iter().take(3).map(|(slot, entry)| InspectorField {
                    name: msg!("paxos.field.slot", slot = slot + 1),
                    value: accepted_label((entry.ballot, entry.log_command)),
                });
                (text, SemanticColor::Success, Some(ELECT), entries.collect())
            }
            Message::Accept {
                ballot,
                slot,
                log_command,
            } => {
                let label = accepted_label((*ballot, *log_command));
                let text = msg!("paxos.message.accept", value = label);
                (text, SemanticColor::Accent, Some(ACCEPT), slot_field(slot))
            }
            Message::Accepted { ballot, slot } => {
                let text = msg!("paxos.message.accepted", ballot = ballot.label());
                (text, SemanticColor::Success, Some(ACCEPT), slot_field(slot))
            }
            Message::Rejected { promised, .. } => {
                let text = msg!("paxos.message.rejected", promised = promised.label());
                (text, SemanticColor::Danger, Some(ELECT), Vec::new())
            }
            Message::Chosen { slot, .. } => {
                let text = msg!("paxos.message.chosen_slot", slot = slot + 1);
                (text, SemanticColor::Neutral, Some(CHOSEN), Vec::new())
            }
            Message::Heartbeat { .. } => (
                msg!("message.heartbeat"),
                SemanticColor::Neutral,
                None,
                Vec::new(),
            ),
            Message::CatchUp { from_slot } => (
                msg!("message.catch_up"),
                SemanticColor::Neutral,
                None,
                slot_field(from_slot),
            ),
            Message::Decided { .. } => (
                msg!("message.decided"),
                SemanticColor::Neutral,
                Some(CHOSEN),
                Vec::new(),
            ),
        };
        MessageReport {
            text,
            color,
            phase,
            fields,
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
