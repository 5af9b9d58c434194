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
use crate::{PropertyId, Slot, param, phase, rule, spec};

const SAFETY_PROPERTIES: &[PropertyId] = &[PropertyId::Agreement, PropertyId::Survival];

/// Builds the protocol from a scenario's parameters.
pub fn build(reader: &mut ParamReader<'_>) -> Result<AnyProtocol, ParamError> {
    let nodes = reader.node_count(param!(insync, nodes), 1..=15, 3)?;
    let min_insync_replicas =
        reader.node_count(param!(insync, min_insync_replicas), 1..=nodes, 1)?;
    let max_lag = reader.duration(param!(insync, max_lag_ms), 500..=60_000, 2_000)?;
    let sessions = reader.switch(SESSIONS, true)?;
    let disabled = DisabledRules {
        unclean_election: reader.rule_disabled(
            rule!(insync, unclean_election),
            SAFETY_PROPERTIES,
            true,
        ),
        truncate_to_high_watermark: reader.rule_disabled(
            rule!(insync, truncate_to_high_watermark),
            SAFETY_PROPERTIES,
            true,
        ),
        rejoin_at_high_watermark: reader.rule_disabled(
            rule!(insync, rejoin_at_high_watermark),
            SAFETY_PROPERTIES,
            true,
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
    phase!(insync, list),
    Phase::REQUEST,
    phase!(insync, copy),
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
                key!("insync.simplified.controller"),
                key!("insync.simplified.gone"),
                key!("insync.simplified.eligible"),
                key!("insync.simplified.reads"),
                key!("insync.simplified.disk"),
                key!("settings.crash_faults_only"),
            ],
            phases: PHASES.to_vec(),
            properties: vec![ONE_LEADER, AGREEMENT, SURVIVAL, COMMITS],
            supports_append: true,
            id: "kafka_isr",
            ..spec!(insync)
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
        let (role, tone) = match &volatile.role {
            Role::Controller { .. } => (msg!("insync.role.controller"), SemanticColor::Neutral),
            Role::Leader { followers, .. } => {
                counts.extend(replication_count(me, durable, volatile, followers));
                (msg!("raft.role.leader"), SemanticColor::Accent)
            }
            Role::Follower | Role::Restarted if state.isr.contains(me) => {
                (msg!("insync.role.in_sync"), SemanticColor::Neutral)
            }
            Role::Follower | Role::Restarted => {
                (msg!("insync.role.out_of_sync"), SemanticColor::Wait)
            }
        };
        // Use bare node numbers, because the caption must fit next to the node.
        let isr: Vec<_> = state
            .isr
            .iter()
            .map(|node| node.label().to_string())
            .collect();
        let caption = match volatile.role {
            Role::Controller { .. } => Some(msg!("insync.caption.list", list = isr.join(", "))),
            _ => None,
        };
        let fields = vec![
            number_field(msg!("insync.field.epoch"), state.leader_epoch),
            InspectorField {
                name: msg!("insync.field.list"),
                value: msg!("plain.nodes", nodes = state.isr),
            },
        ];
        NodeReport {
            role,
            tone,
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
        let (text, tone, phase) = match message {
            Message::Fetch { fetch_offset, .. } => (
                msg!("insync.message.fetch", end = *fetch_offset),
                SemanticColor::Yes,
                Some(REPLICATE_PHASE),
            ),
            Message::FetchResponse { entries, .. } => {
                match append_label(entries, |entry| {
                    msg!("plain.command", command = entry.decree.command)
                }) {
                    Some(text) => (text, SemanticColor::Accent, Some(REPLICATE_PHASE)),
                    None => (msg!("insync.message.nothing"), SemanticColor::Neutral, None),
                }
            }
            Message::Diverged { truncate_to, .. } => (
                msg!("insync.message.differs", end = *truncate_to),
                SemanticColor::No,
                Some(REPLICATE_PHASE),
            ),
            Message::InstallSnapshot { snapshot, .. } => {
                let text = msg!("log.message.install", end = snapshot.end);
                (text, SemanticColor::Accent, Some(REPLICATE_PHASE))
            }
            Message::Heartbeat { .. } => {
                (msg!("insync.message.alive"), SemanticColor::Neutral, None)
            }
            Message::AlterIsr { isr, .. } => (
                msg!("insync.message.change", list = *isr),
                SemanticColor::Wait,
                Some(ISR_PHASE),
            ),
            Message::LeaderAndIsr(state) => {
                let text = match state.leader {
                    Some(leader) => msg!("insync.message.follow", node = leader, list = state.isr),
                    None => msg!("insync.message.nobody", list = state.isr),
                };
                (text, SemanticColor::Accent, Some(ISR_PHASE))
            }
        };
        let fields = Vec::new();
        MessageReport {
            text,
            tone,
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
            Timer::Heartbeat => msg!("insync.timer.alive"),
            Timer::Fetch => msg!("insync.timer.fetch"),
            Timer::LongPoll => msg!("insync.timer.poll"),
            Timer::ReplicaLag(node) => msg!("insync.timer.replica_lag", node = node),
            Timer::SessionExpiry(node) => msg!("insync.timer.session_timeout", node = node),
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
    let decree = durable.log.get(slot)?.decree;
    let end_offsets = followers
        .iter()
        .map(|follower| follower.log_end_offset.unwrap_or_default());
    let yes = replicas_of(me, slot, end_offsets);
    let isr = durable.leader_and_isr.isr;
    Some(VoteCount {
        subject: slot,
        title: msg!(
            "log.counts.copies",
            command = decree.command,
            slot = slot + 1
        ),
        phase: REPLICATE_PHASE,
        term: durable.leader_and_isr.leader_epoch.into(),
        request: decree.request,
        yes: yes.intersection(isr),
        no: NodeSet::EMPTY,
        members: isr,
        quorum_size: isr.len(),
        weighted_voter: None,
    })
}
