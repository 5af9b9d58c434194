//! The variables and message fields of Kafka's replication. As in Kafka, offsets start at 0.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields, PerNode, epoch_label};

use super::{Durable, KafkaIsr, LeaderAndIsr, Message, Role, Volatile};
use crate::common::log::entry_items;

impl ListFields for KafkaIsr {
    fn durable_fields(&self, me: NodeId, durable: &Durable) -> Vec<InspectorField> {
        let mut fields = leader_and_isr_fields(durable.leader_and_isr);
        if me != self.controller() {
            let log = &durable.log;
            let start_offset = durable.log.snapshot().end;
            let records = entry_items(start_offset, log.entries_from(start_offset), epoch_label);
            fields.extend(fields! {
                "log": "kafka_isr.field.log" => records,
                "logEndOffset": "kafka_isr.field.log_end_offset" => log.end(),
            });
        }
        fields
    }

    fn volatile_fields(&self, me: NodeId, _: &Durable, volatile: &Volatile) -> Vec<InspectorField> {
        if let Role::Controller { alive } = volatile.role {
            return fields! { "liveBrokers": "kafka_isr.field.live_brokers" => alive };
        }
        let mut fields = fields! {
            "highWatermark": "kafka_isr.field.high_watermark" => volatile.high_watermark,
            "values": "field.state_machine" => &volatile.state_machine,
        };
        if let Role::Leader { followers, .. } = &volatile.role {
            let offsets = followers
                .iter()
                .map(|follower| follower.log_end_offset.unwrap_or(0));
            let offsets = PerNode::new(NodeSet::all(self.nodes).without(me), offsets);
            fields.extend(
                fields! { "logEndOffset[]": "kafka_isr.field.follower_offsets" => offsets },
            );
        }
        fields
    }

    fn message_fields(&self, _: NodeId, message: &Message) -> Vec<InspectorField> {
        match message {
            Message::Fetch {
                leader_epoch,
                fetch_offset,
                last_fetched_epoch,
            } => fields! {
                "fetchOffset": "kafka_isr.field.fetch_offset" => *fetch_offset,
                "lastFetchedEpoch": "kafka_isr.field.last_fetched_epoch" => *last_fetched_epoch,
                "leaderEpoch": "kafka_isr.field.leader_epoch" => *leader_epoch,
            },
            Message::FetchResponse {
                base_offset,
                entries,
                high_watermark,
                ..
            } => fields! {
                "records": "field.entries" => entry_items(*base_offset, entries, epoch_label),
                "highWatermark": "kafka_isr.field.high_watermark" => *high_watermark,
            },
            Message::Diverged { truncate_to, .. } => fields! {
                "endOffset": "kafka_isr.field.end_offset" => *truncate_to,
            },
            Message::InstallSnapshot { snapshot, .. } => fields! {
                "endOffset": "kafka_isr.field.snapshot_end" => snapshot.end,
                "data": "field.snapshot_data" => &snapshot.state_machine,
            },
            Message::Heartbeat { version, .. } => fields! {
                "partitionEpoch": "kafka_isr.field.partition_epoch" => *version,
            },
            Message::AlterIsr { version, isr } => fields! {
                "newIsr": "kafka_isr.field.isr" => *isr,
                "partitionEpoch": "kafka_isr.field.partition_epoch" => *version,
            },
            Message::LeaderAndIsr(state) => leader_and_isr_fields(*state),
        }
    }
}

fn leader_and_isr_fields(state: LeaderAndIsr) -> Vec<InspectorField> {
    fields! {
        "leader": "field.leader" => state.leader,
        "leaderEpoch": "kafka_isr.field.leader_epoch" => state.leader_epoch,
        "isr": "kafka_isr.field.isr" => state.isr,
    }
}
