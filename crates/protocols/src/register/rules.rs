//! The conditions that the register's handlers check, one method per [`Rule`](quorate_protocol_api::rules::Rule).

use quorate_core::ids::NodeSet;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Key, RequestId};
use quorate_protocol_api::check;
use quorate_protocol_api::rules::{DecisionPoint, nodes_label};

use super::version::{Version, VersionedValue};
use super::{Operation, Register, StepContext, key_index};

/// The questions that the register's handlers answer.
pub(super) const DECISION_POINTS: &[DecisionPoint] = &[
    DecisionPoint::RegisterStoreValue,
    DecisionPoint::RegisterCountReply,
    DecisionPoint::RegisterEndQuery,
    DecisionPoint::RegisterUseOwnValue,
    DecisionPoint::RegisterSkipWriteBack,
    DecisionPoint::RegisterEndStore,
];

impl StepContext<'_, Register> {
    pub(super) fn is_version_newer(&mut self, key: Key, incoming: VersionedValue) -> bool {
        let (config, stored) = (self.config, &self.durable.values[key_index(key)]);
        check!(self.out, RegisterVersionNewer, stored.is_older_than(incoming),
            disabled: config.defects.skip_version_check,
            state { "value" => stored.newest().map(|stored| config.value_label(key, stored)) },
            message { "value" => config.value_label(key, incoming) },
        )
    }

    pub(super) fn is_reply_current(&mut self, reply_id: RequestId, own_id: RequestId) -> bool {
        check!(self.out, RegisterReplyForRequest, reply_id == own_id,
            state { "requestId" => own_id.number },
            message { "requestId" => reply_id.number },
        )
    }

    /// Checks an acknowledgment against the request and version that the coordinator is storing.
    pub(super) fn is_ack_current(&mut self, ack: StoreId, own: StoreId) -> bool {
        let config = self.config;
        check!(self.out, RegisterReplyForRequest, ack == own,
            state { "requestId" => own.request.number, "version" => config.version_label(own.version) },
            message { "requestId" => ack.request.number, "version" => config.version_label(ack.version) },
        )
    }

    pub(super) fn has_read_quorum(&mut self, op: &Operation) -> bool {
        let quorum = op.quorum(self.config);
        check!(self.out, RegisterReadQuorum, op.replied.len() >= quorum,
            state { "request" => op.command(), "replies" => nodes_label(op.replied), "R" => u32::from(quorum) },
        )
    }

    pub(super) fn has_write_quorum(&mut self, op: &Operation) -> bool {
        let quorum = op.quorum(self.config);
        check!(self.out, RegisterWriteQuorum, op.replied.len() >= quorum,
            state { "request" => op.command(), "acks" => nodes_label(op.replied), "W" => u32::from(quorum) },
        )
    }

    /// `others` is the newest value that the other replicas reported.
    pub(super) fn is_own_value_newest(
        &mut self,
        op: &Operation,
        own: Option<VersionedValue>,
        others: Option<VersionedValue>,
    ) -> bool {
        let config = self.config;
        check!(self.out, RegisterOwnValueNewest, own > others,
            state { "coordinator" => self.me, "replies" => reply_items(config, op) },
        )
    }

    /// `holders` are the replicas that reported `result`.
    pub(super) fn is_on_write_quorum(
        &mut self,
        op: &Operation,
        result: VersionedValue,
        holders: NodeSet,
    ) -> bool {
        let (config, quorum) = (self.config, self.config.acks_needed());
        check!(self.out, RegisterValueOnWriteQuorum, holders.len() >= quorum,
            state {
                "result" => config.value_label(op.key, result),
                "replies" => reply_items(config, op),
                "W" => u32::from(quorum),
            },
        )
    }
}

/// Identifies the store phase that an acknowledgment belongs to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct StoreId {
    pub request: RequestId,
    pub version: Version,
}

/// Formats each reply of the query phase, such as "node 2: x = 7 (v2.1)".
fn reply_items(config: &Register, op: &Operation) -> Vec<LocalizedMsg> {
    let items = op.replies.iter().map(|&(node, reply)| {
        let value = reply.map_or(msg!("common.none"), |reply| {
            config.value_label(op.key, reply)
        });
        msg!("operand.reply", node = node, value = value)
    });
    items.collect()
}
