//! Parameters, metadata and view model of Kafka's ISR replication.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::definition::{Family, MenuPlace, ProtocolDefinition, ProtocolPreset};
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::inspect::{
    BACKGROUND, Inspect, LogTransfer, LogView, MessageReport, NodeReport,
};
use quorate_protocol_api::labels::{DecisionLabels, LogIndexLabels};
use quorate_protocol_api::param_reader::{ParamReader, SESSIONS};
use quorate_protocol_api::params::ParamError;
use quorate_protocol_api::tally::Tally;
use quorate_protocol_api::view_model::{Counting, Phase, ProtocolInfo, RoleKind};
use quorate_protocol_api::{PropertyId, Slot, message_report, param, phase, rule};

use super::{Defects, Durable, KafkaIsr, Message, Role, SESSION_TIMEOUT, Timer, Volatile};
use crate::common::log::{command_label, transfer_of};

const SAFETY_PROPERTIES: &[PropertyId] = &[PropertyId::Agreement, PropertyId::DecisionDurability];

pub const DEFINITION: ProtocolDefinition = ProtocolDefinition {
    family: Family::Practice,
    menu_place: MenuPlace::More(key!("menu.kafka_isr")),
    keywords: "Kafka, ISR, high watermark, min.insync.replicas, acks, unclean leader election \
        高水位",
    presets: &[ProtocolPreset::with_defaults(
        "kafka_isr",
        key!("kafka_isr.preset.default"),
    )],
    ..ProtocolDefinition::new("kafka_isr", key!("kafka_isr.name"), build)
};

/// Builds the protocol from a scenario's parameters.
fn build(reader: &mut ParamReader<'_>) -> Result<DynProtocol, ParamError> {
    let nodes = reader.node_count(param!(kafka_isr, nodes), 1..=15, 3)?;
    let min_insync_replicas =
        reader.node_count(param!(kafka_isr, min_insync_replicas), 1..=nodes, 1)?;
    let max_lag = reader.duration(param!(kafka_isr, max_lag_ms), 500..=60_000, 2_000)?;
    let sessions = reader.switch(SESSIONS, true)?;
    let defects = Defects {
        // A follower must be removed from the ISR, and then its leader must time out.
        unclean_election: reader.rule_disabled(
            rule!(kafka_isr, unclean_election, Timeout = 4),
            SAFETY_PROPERTIES,
        ),
        // Takes two leader changes: the third leader loses the first one's writes.
        truncate_to_high_watermark: reader.rule_disabled(
            rule!(kafka_isr, truncate_to_high_watermark, Timeout = 2),
            SAFETY_PROPERTIES,
        ),
        rejoin_at_high_watermark: reader.rule_disabled(
            rule!(kafka_isr, rejoin_at_high_watermark),
            SAFETY_PROPERTIES,
        ),
    };
    Ok(DynProtocol::new(KafkaIsr {
        nodes,
        min_insync_replicas,
        max_lag,
        sessions,
        defects,
    }))
}

const PHASES: [Phase; 4] = [
    phase!(kafka_isr, list),
    Phase::REQUEST,
    phase!(kafka_isr, copy),
    Phase::ANSWER,
];
const ISR_PHASE: usize = 0;
pub(super) const REPLICATE_PHASE: usize = 2;

impl Inspect for KafkaIsr {
    fn info(&self) -> ProtocolInfo {
        ProtocolInfo {
            simplifications: &[
                key!("kafka_isr.simplified.controller"),
                key!("kafka_isr.simplified.gone"),
                key!("kafka_isr.simplified.truncation"),
                key!("kafka_isr.simplified.eligible"),
                key!("kafka_isr.simplified.reads"),
                key!("kafka_isr.simplified.disk"),
                key!("settings.crash_faults_only"),
            ],
            phases: PHASES.to_vec(),
            supports_append: true,
            term_name: key!("term_name.epoch"),
            commit_mark: Some(key!("kafka_isr.high_watermark")),
            shrinking_voters_name: Some(key!("kafka_isr.the_isr")),
            refusal_reason: Some(key!("status.refusal.small_isr")),
            has_leader: true,
            shows_recovery: true,
            counting: Some(Counting::Collector),
            leader_name: key!("raft.role.leader"),
            ..ProtocolInfo::new(self, &DEFINITION, key!("kafka_isr.description"))
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn describe_node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> NodeReport {
        let state = durable.leader_and_isr;
        let (role, kind) = match &volatile.role {
            Role::Controller { .. } => (msg!("kafka_isr.role.controller"), RoleKind::Follower),
            Role::Leader { .. } => (msg!("raft.role.leader"), RoleKind::Leader),
            Role::Follower | Role::AwaitingNewEpoch if state.isr.contains(me) => {
                // It may have been removed from the ISR without knowing.
                (msg!("raft.role.follower"), RoleKind::Follower)
            }
            Role::Follower | Role::AwaitingNewEpoch => {
                (msg!("kafka_isr.role.out_of_sync"), RoleKind::Waiting)
            }
        };
        // Use bare node numbers, because the caption must fit next to the node.
        let isr: Vec<_> = state
            .isr
            .iter()
            .map(|node| node.display_number().to_string())
            .collect();
        let caption = match volatile.role {
            Role::Controller { .. } => Some(msg!("kafka_isr.caption.list", list = isr.join(", "))),
            _ => None,
        };
        NodeReport {
            role,
            kind,
            caption,
        }
    }

    fn term(&self, durable: &Durable) -> Option<u64> {
        Some(durable.leader_and_isr.leader_epoch.into())
    }

    fn log_view(&self, durable: &Durable, volatile: &Volatile) -> Option<LogView> {
        (!matches!(volatile.role, Role::Controller { .. })).then(|| {
            durable.log.to_view(volatile.high_watermark, |epoch| {
                msg!("log.epoch", epoch = epoch)
            })
        })
    }

    fn log_transfer(&self, message: &Message) -> Option<LogTransfer> {
        match message {
            Message::FetchResponse {
                base_offset,
                entries,
                ..
            } => transfer_of(*base_offset, entries),
            Message::InstallSnapshot { snapshot, .. } => {
                Some(LogTransfer::Snapshot { end: snapshot.end })
            }
            _ => None,
        }
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        match message {
            Message::Fetch { fetch_offset, .. } => message_report!(
                Ack,
                REPLICATE_PHASE,
                "kafka_isr.message.fetch",
                offset = *fetch_offset
            ),
            Message::FetchResponse { entries, .. } => match entries.as_slice() {
                [] => message_report!(Notice, BACKGROUND, "kafka_isr.message.no_records"),
                [entry] => message_report!(
                    Proposal,
                    REPLICATE_PHASE,
                    "kafka_isr.message.record",
                    entry = command_label(entry)
                ),
                many => message_report!(
                    Proposal,
                    REPLICATE_PHASE,
                    "kafka_isr.message.records",
                    count = many.len() as u32
                ),
            },
            Message::Diverged { truncate_to, .. } => message_report!(
                Rejection,
                REPLICATE_PHASE,
                "kafka_isr.message.diverged",
                offset = *truncate_to
            ),
            Message::InstallSnapshot { .. } => {
                message_report!(Proposal, REPLICATE_PHASE, "message.install_snapshot")
            }
            Message::Heartbeat { .. } => {
                message_report!(Notice, BACKGROUND, "kafka_isr.message.heartbeat")
            }
            Message::AlterIsr { isr, .. } => {
                message_report!(Poll, ISR_PHASE, "kafka_isr.message.alter_isr", isr = *isr)
            }
            Message::LeaderAndIsr(state) => match state.leader {
                Some(leader) => message_report!(
                    Proposal,
                    ISR_PHASE,
                    "kafka_isr.message.leader_and_isr",
                    node = leader
                ),
                None => message_report!(Proposal, ISR_PHASE, "kafka_isr.message.no_leader"),
            },
        }
    }

    fn timer_label(&self, timer: &Timer) -> LocalizedMsg {
        match *timer {
            Timer::Heartbeat => msg!("kafka_isr.timer.alive"),
            Timer::Fetch => msg!("kafka_isr.timer.fetch"),
            Timer::LongPoll => msg!("kafka_isr.timer.poll"),
            Timer::ReplicaLag(node) => msg!("kafka_isr.timer.replica_lag", node = node),
            Timer::SessionExpiry(node) => msg!("kafka_isr.timer.session_timeout", node = node),
        }
    }

    fn max_election_timeout(
        &self,
        _me: NodeId,
        durable: &Durable,
        _volatile: &Volatile,
        timer: &Timer,
    ) -> Option<Micros> {
        // The controller holds an election when the leader's session expires.
        let leader = durable.leader_and_isr.leader?;
        (*timer == Timer::SessionExpiry(leader)).then_some(SESSION_TIMEOUT)
    }
}

impl DecisionLabels for KafkaIsr {
    fn slot_label(&self, slot: Slot) -> LocalizedMsg {
        LogIndexLabels.slot_label(slot)
    }

    fn shortfall_name(&self, _: &Tally) -> TextKey {
        key!("kafka_isr.missing_acks")
    }
}
