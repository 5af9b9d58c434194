//! Parameters, metadata and view model of Bracha's reliable broadcast.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::LogCommand;
use quorate_core::{key, msg};
use quorate_protocol_api::definition::ProtocolDefinition;
use quorate_protocol_api::extensions::DecisionLabels;
use quorate_protocol_api::inspect::{BACKGROUND, Inspect, MessageReport, NodeReport, VoteCount};
use quorate_protocol_api::intersection::QuorumIntersection;
use quorate_protocol_api::param_reader::ParamReader;
use quorate_protocol_api::params::ParamError;
use quorate_protocol_api::view_model::{Phase, ProtocolInfo, SemanticColor};
use quorate_protocol_api::{
    PropertyId, Protocol, Slot, message_report, param, phase, protocol_info, rule,
};

use super::{Bracha, Defects, Durable, Instance, Message, Timer, VoteKind};

pub const DEFINITION: ProtocolDefinition = ProtocolDefinition {
    keywords: "Bracha, Echo, Ready, Byzantine 拜占庭",
    ..ProtocolDefinition::new("broadcast", key!("broadcast.name"))
};

/// Builds the protocol from a scenario's parameters.
pub fn build(reader: &mut ParamReader<'_>) -> Result<Bracha, ParamError> {
    let f = reader.node_count(param!(broadcast, f), 1..=3, 1)?;
    let all_properties = &[
        PropertyId::Agreement,
        PropertyId::DecisionDurability,
        PropertyId::ReplicasConverge,
    ];
    let agreement_and_convergence = &[PropertyId::Agreement, PropertyId::ReplicasConverge];
    let defects = Defects {
        too_few_nodes: reader
            .rule_disabled(rule!(broadcast, too_few_nodes), agreement_and_convergence),
        small_quorum: reader.rule_disabled(rule!(broadcast, small_quorum), all_properties),
        skip_ready: reader.rule_disabled(
            rule!(broadcast, skip_ready),
            &[PropertyId::ReplicasConverge],
        ),
    };
    let byzantine = false;
    Ok(Bracha {
        f,
        defects,
        byzantine,
    })
}

const PHASES: [Phase; 5] = [
    Phase::REQUEST,
    phase!(broadcast, send),
    phase!(broadcast, echo),
    phase!(broadcast, ready),
    Phase::ANSWER,
];
const SEND: usize = 1;
const ECHO: usize = 2;
const READY: usize = 3;

impl Inspect for Bracha {
    /// The kind, slot and value of the votes being counted. The initial message counts as an echo.
    type VoteSubject = (VoteKind, Slot, LogCommand);

    fn info(&self) -> ProtocolInfo {
        ProtocolInfo {
            simplifications: &[
                key!("broadcast.simplified.numbers"),
                key!("broadcast.simplified.order"),
                key!("broadcast.simplified.byzantine"),
            ],
            phases: PHASES.to_vec(),
            supports_read: false,
            has_leader: false,
            intersections: vec![QuorumIntersection {
                max_byzantine: self.f,
                ..QuorumIntersection::for_votes(self.quorum(), self.size())
            }],
            commit_quorum_size: self.quorum(),
            ..protocol_info!(self, broadcast)
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn property_text(&self, id: PropertyId) -> Option<(TextKey, TextKey)> {
        match id {
            PropertyId::Agreement => Some((
                key!("broadcast.property.consistency"),
                key!("broadcast.property.consistency.hint"),
            )),
            PropertyId::ReplicasConverge => Some((
                key!("broadcast.property.totality"),
                key!("broadcast.property.totality.hint"),
            )),
            _ => None,
        }
    }

    fn describe_node(
        &self,
        me: NodeId,
        durable: &Durable,
        _: &NodeId,
    ) -> NodeReport<Self::VoteSubject> {
        let undelivered = durable.instances.iter().rev();
        let undelivered = || {
            undelivered
                .clone()
                .filter(|(_, instance)| instance.delivered.is_none())
        };
        let (role, color) = if undelivered().any(|(slot, _)| self.sender(*slot) == me) {
            (msg!("broadcast.role.sender"), SemanticColor::Accent)
        } else {
            (msg!("broadcast.role.node"), SemanticColor::Neutral)
        };
        let counts =
            undelivered().filter_map(|(slot, instance)| self.vote_count(me, *slot, instance));
        NodeReport {
            role,
            color,
            caption: None,
            counts: counts.collect(),
        }
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        let Message::Vote {
            kind, log_command, ..
        } = message
        else {
            return message_report!(Neutral, BACKGROUND, "message.catch_up");
        };
        let command = log_command.command;
        match kind {
            VoteKind::Initial => {
                message_report!(Accent, SEND, "broadcast.message.initial", command = command)
            }
            VoteKind::Echo => {
                message_report!(Pending, ECHO, "broadcast.message.echo", command = command)
            }
            VoteKind::Ready => {
                message_report!(Success, READY, "broadcast.message.ready", command = command)
            }
        }
    }

    fn vote_in(&self, message: &Message, subject: &Self::VoteSubject) -> Option<bool> {
        let (counted_kind, counted_slot, counted_value) = subject;
        match message {
            Message::Vote {
                kind,
                slot,
                log_command,
            } if slot == counted_slot => {
                let same_step = (*kind == VoteKind::Ready) == (*counted_kind == VoteKind::Ready);
                same_step.then_some(log_command == counted_value)
            }
            _ => None,
        }
    }

    fn rejection_reason(&self, _: &Self::VoteSubject) -> Option<LocalizedMsg> {
        Some(msg!("broadcast.sender_equivocated"))
    }

    fn timer_label(&self, Timer::CatchUp: Timer) -> LocalizedMsg {
        msg!("timer.fetch")
    }
}

impl DecisionLabels for Bracha {
    fn slot_label(&self, slot: Slot) -> LocalizedMsg {
        let number = slot / u32::from(self.size()) + 1;
        msg!(
            "broadcast.position",
            node = self.sender(slot),
            number = number
        )
    }
}

impl Bracha {
    /// Counts the votes for the value that this node voted for. If this node has not voted, counts
    /// the votes for the value of the lowest-numbered voter.
    fn vote_count(
        &self,
        me: NodeId,
        slot: Slot,
        instance: &Instance,
    ) -> Option<VoteCount<(VoteKind, Slot, LogCommand)>> {
        let (kind, phase, votes) = match instance.ready {
            None => (VoteKind::Echo, ECHO, &instance.echoes),
            Some(_) => (VoteKind::Ready, READY, &instance.readies),
        };
        let log_command = *votes.get(&me).or(votes.values().next())?;
        let command = log_command.command;
        let voters: NodeSet = votes.keys().copied().collect();
        let matching = votes.iter().filter(|(_, vote)| **vote == log_command);
        let yes = matching.map(|(node, _)| *node).collect();
        Some(VoteCount {
            subject: (kind, slot, log_command),
            title: match instance.ready {
                None => msg!("broadcast.counts.echoes", command = command),
                Some(_) => msg!("broadcast.counts.readies", command = command),
            },
            phase,
            term: 0,
            request: log_command.request,
            yes,
            no: voters.difference(yes),
            members: NodeSet::all(self.size()),
            quorum_size: self.quorum(),
            weighted_voter: None,
        })
    }
}
