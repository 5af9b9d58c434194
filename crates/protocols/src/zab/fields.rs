//! Zab's variables and message fields, named as in ZooKeeper.

use quorate_core::ids::NodeId;
use quorate_protocol_api::fields;
use quorate_protocol_api::fields::{InspectorField, ListFields, PerNode, epoch_label};

use super::inspect::zxid_label;
use super::{Durable, Log, Message, MessageBody, Role, Volatile, Zab, epoch_start};

impl ListFields for Zab {
    fn durable_fields(&self, _: NodeId, durable: &Durable) -> Vec<InspectorField> {
        let mut fields = fields! {
            "acceptedEpoch": "zab.field.accepted_epoch" => durable.accepted_epoch,
            "currentEpoch": "zab.field.current_epoch" => durable.log.last_term(),
        };
        fields.extend(history_fields(&durable.log));
        fields
    }

    fn volatile_fields(&self, me: NodeId, _: &Durable, volatile: &Volatile) -> Vec<InspectorField> {
        let mut fields = match &volatile.role {
            Role::Looking {
                best: (_, candidate),
                ..
            } => fields! { "vote": "zab.field.vote" => *candidate },
            Role::Prospective { accepted } => {
                fields! { "epochAcks": "zab.field.epoch_acks" => *accepted }
            }
            Role::Leader { acks, .. } => fields! {
                "acks[]": "zab.field.acks" => PerNode::new(self.voters().without(me), acks.iter().copied()),
            },
            Role::Follower(leader) => fields! { "leader": "field.leader" => *leader },
        };
        fields.extend(fields! {
            "lastCommitted": "zab.field.last_committed" => volatile.commit_index,
            "values": "field.state_machine" => &volatile.state_machine,
        });
        fields
    }

    fn message_fields(&self, _: NodeId, message: &Message) -> Vec<InspectorField> {
        let mut fields = fields! { "epoch": "zab.field.epoch" => message.epoch };
        fields.extend(match &message.body {
            MessageBody::CurrentEpoch | MessageBody::NewEpoch | MessageBody::Sync(..) => Vec::new(),
            MessageBody::Notification(zxid) | MessageBody::AckEpoch(zxid) => fields! {
                "lastZxid": "zab.field.last_zxid" => zxid_label(*zxid, message.epoch_start),
            },
            MessageBody::NewLeader(history) => history_fields(history),
            MessageBody::Propose(slot, entry) => fields! {
                "zxid": "zab.field.zxid" => zxid_label((entry.term, slot + 1), entry.extra),
                "value": "field.proposed_value" => entry.log_command.command,
            },
            MessageBody::AckLeader(end)
            | MessageBody::Ack(end)
            | MessageBody::Commit(end)
            | MessageBody::SyncReply(.., end) => fields! {
                "zxid": "zab.field.zxid" => zxid_label((message.epoch, *end), message.epoch_start),
            },
            MessageBody::Ping { commit_index, .. } => fields! {
                "lastCommitted": "zab.field.last_committed" => *commit_index,
            },
            MessageBody::Forward(id, command) => self.request_fields(*id, *command),
        });
        fields
    }
}

fn history_fields(history: &Log) -> Vec<InspectorField> {
    fields! {
        "history": "zab.field.history" => history.to_view(history.snapshot().end, epoch_label),
        "lastZxid": "zab.field.last_zxid" => zxid_label((history.last_term(), history.end()), epoch_start(history)),
    }
}
