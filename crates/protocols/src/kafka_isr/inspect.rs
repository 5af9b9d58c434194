//! Parameters, metadata and view model of Kafka's ISR replication.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};

use super::{DisabledRules, Durable, FollowerState, KafkaIsr, Message, Role, Timer, Volatile};
use crate::any::AnyProtocol;
use crate::common::log::{append_label, replicas_of};
use crate::inspect::{
    AGREEMENT, COMMITS, Inspect, LogView, MessageReport, NodeReport, ONE_LEADER, SURVIVAL,
    VoteCount, number_field,
};
use crate::param_reader::{ParamReader, SESSIONS};
use crate::params::ParamError;
use crate::view_model::{InspectorField, Phase, ProtocolInfo, SemanticColor};
use crate::{PropertyId, Slot, param, phase, protocol_info, rule};

const SAFETY_PROPERTIES: &[PropertyId] = &[PropertyId::Agreement, PropertyId::Survival];

/// Builds the protocol from a scenario's parameters.
pub fn build(reader: &mut ParamReader<'_>) -> Result<AnyProtocol, ParamError> {
    let nodes = reader.node_count(param!(kafka_isr, nodes), 1..=15, 3)?;
    let min_insync_replicas =
        reader.node_count(param!(kafka_isr, min_insync_replicas), 1..=nodes, 1)?;
    let max_lag = reader.duration(param!(kafka_isr, max_lag_ms), 500..=60_000, 2_000)?;
    let sessions = reader.switch(SESSIONS, true)?;
    let disabled = DisabledRules {
        unclean_election: reader
            .rule_disabled(rule!(kafka_isr, unclean_election), SAFETY_PROPERTIES),
        truncate_to_high_watermark: reader.rule_disabled(
            rule!(kafka_isr, truncate_to_high_watermark),
            SAFETY_PROPERTIES,
        ),
        rejoin_at_high_watermark: reader.rule_disabled(
            rule!(kafka_isr, rejoin_at_high_watermark),
            SAFETY_PROPERTIES,
        ),
    };
    let config = KafkaIsr {
        nodes,
        min_insync_replicas,
        max_lag,
        sessions,
        disabled,
    };
    Ok(config.into())
}

const PHASES: [Phase; 4] = [
    phase!(kafka_isr, list),
    Phase::REQUEST,
    phase!(kafka_isr, copy),
    Phase::ANSWER,
];
const ISR_PHASE: usize = 0;
const REPLICATE_PHASE: usize = 2;

impl Inspect for KafkaIsr {
    /// The slot whose replicas are being counted.
    type VoteSubject = Slot;

    fn info(&self) -> ProtocolInfo {
        ProtocolInfo {
            simplifications: &[
                key!("kafka_isr.simplified.controller"),
                key!("kafka_isr.simplified.gone"),
                key!("kafka_isr.simplified.eligible"),
                key!("kafka_isr.simplified.reads"),
                key!("kafka_isr.simplified.disk"),
                key!("settings.crash_faults_only"),
            ],
            phases: PHASES.to_vec(),
            properties: vec![ONE_LEADER, AGREEMENT, SURVIVAL, COMMITS],
            supports_append: true,
            ..protocol_info!(kafka_isr)
        }
    }

    fn describe_node(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
    ) -> NodeReport<Slot> {
        let state = durable.leader_and_isr;
        let mut counts = Vec::new();
        let (role, color) = match &volatile.role {
            Role::Controller { .. } => (msg!("kafka_isr.role.controller"), SemanticColor::Neutral),
            Role::Leader { followers, .. } => {
                counts.extend(replication_count(me, durable, volatile, followers));
                (msg!("raft.role.leader"), SemanticColor::Accent)
            }
            Role::Follower | Role::Restarted if state.isr.contains(me) => {
                (msg!("kafka_isr.role.in_sync"), SemanticColor::Neutral)
            }
            Role::Follower | Role::Restarted => {
                (msg!("kafka_isr.role.out_of_sync"), SemanticColor::Pending)
            }
        };
        // Use bare node numbers, because the caption must fit next to the node.
        let isr: Vec<_> = state
            .isr
            .iter()
            .map(|node| node.label().to_string())
            .collect();
        let caption = match volatile.role {
            Role::Controller { .. } => Some(msg!("kafka_isr.caption.list", list = isr.join(", "))),
            _ => None,
        };
        let fields = vec![
            number_field(msg!("kafka_isr.field.epoch"), state.leader_epoch),
            InspectorField {
                name: msg!("kafka_isr.field.list"),
                value: msg!("plain.nodes", nodes = state.isr),
            },
        ];
        NodeReport {
            role,
            color,
            caption,
            counts,
            fields,
        }
    }

    fn commit_quorum(&self, leader: &Durable) -> Option<(NodeSet, u8)> {
        let isr = leader.leader_and_isr.isr;
        Some((isr, isr.len()))
    }

    fn log_view(&self, durable: &Durable, volatile: &Volatile) -> Option<LogView> {
        (!matches!(volatile.role, Role::Controller { .. })).then(|| {
            durable.log.to_view(volatile.high_watermark, |epoch| {
                msg!("log.epoch", epoch = epoch)
            })
        })
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        let (text, color, phase) = match message {
            Message::Fetch { fetch_offset, .. } => (
                msg!("kafka_isr.message.fetch", end = *fetch_offset),
                SemanticColor::Success,
                Some(REPLICATE_PHASE),
            ),
            Message::FetchResponse { entries, .. } => {
                match append_label(entries, |entry| {
                    msg!("plain.command", command = entry.log_command.command)
                }) {
                    Some(text) => (text, SemanticColor::Accent, Some(REPLICATE_PHASE)),
                    None => (
                        msg!("kafka_isr.message.nothing"),
                        SemanticColor::Neutral,
                        None,
                    ),
                }
            }
            Message::Diverged { truncate_to, .. } => (
                msg!("kafka_isr.message.differs", end = *truncate_to),
                SemanticColor::Danger,
                Some(REPLICATE_PHASE),
            ),
            Message::InstallSnapshot { snapshot, .. } => {
                let text = msg!("log.message.install", end = snapshot.end);
                (text, SemanticColor::Accent, Some(REPLICATE_PHASE))
            }
            Message::Heartbeat { .. } => (
                msg!("kafka_isr.message.alive"),
                SemanticColor::Neutral,
                None,
            ),
            Message::AlterIsr { isr, .. } => (
                msg!("kafka_isr.message.change", list = *isr),
                SemanticColor::Pending,
                Some(ISR_PHASE),
            ),
            Message::LeaderAndIsr(state) => {
                let text = match state.leader {
                    Some(leader) => {
                        msg!("kafka_isr.message.follow", node = leader, list = state.isr)
                    }
                    None => msg!("kafka_isr.message.nobody", list = state.isr),
                };
                (text, SemanticColor::Accent, Some(ISR_PHASE))
            }
        };
        let fields = Vec::new();
        MessageReport {
            text,
            color,
            phase,
            fields,
        }
    }

    fn vote_in(&self, message: &Message, slot: &Slot) -> Option<bool> {
        matches!(message, Message::Fetch { fetch_offset, .. } if fetch_offset > slot)
            .then_some(true)
    }

    fn timer_label(&self, timer: Timer) -> LocalizedMsg {
        match timer {
            Timer::Heartbeat => msg!("kafka_isr.timer.alive"),
            Timer::Fetch => msg!("kafka_isr.timer.fetch"),
            Timer::LongPoll => msg!("kafka_isr.timer.poll"),
            Timer::ReplicaLag(node) => msg!("kafka_isr.timer.replica_lag", node = node),
            Timer::SessionExpiry(node) => msg!("kafka_isr.timer.session_timeout", node = node),
        }
    }
}

/// Counts the ISR members that have the first uncommitted record.
fn replication_count(
    me: NodeId,
    durable: &Durable,
    volatile: &Volatile,
    followers: &[FollowerState],
) -> Option<VoteCount<Slot>> {
    let slot = volatile.high_watermark;
    let log_command = durable.log.get(slot)?.log_command;
    let end_offsets = followers
        .iter()
        .map(|follower| follower.log_end_offset.unwrap_or_default());
    let yes = replicas_of(me, slot, end_offsets);
    let isr = durable.leader_and_isr.isr;
    Some(VoteCount {
        subject: slot,
        title: msg!(
            "log.counts.copies",
            command = log_command.command,
            slot = slot + 1
        ),
        phase: REPLICATE_PHASE,
        term: durable.leader_and_isr.leader_epoch.into(),
        request: log_command.request,
        yes: yes.intersection(isr),
        no: NodeSet::EMPTY,
        members: isr,
        quorum_size: isr.len(),
        weighted_voter: None,
    })
}
