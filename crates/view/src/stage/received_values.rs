//! The matrix of values that each node received from each other node, which exposes Byzantine
//! equivocation.

use std::collections::BTreeMap;

use quorate_core::ids::{Endpoint, NodeId};
use quorate_core::op::Command;
use quorate_protocol_api::MessageBody;
use quorate_protocol_api::inspect::Inspect;
use quorate_run::Run;
use quorate_sim::observer::DeliveryStatus;

use crate::stage::NodeDetail;

/// The values that one node has received from the other nodes. The UI shows it as one row of a
/// matrix, which reveals a Byzantine node that tells other nodes different things.
#[derive(Clone, PartialEq, Debug)]
pub struct ReceivedValues {
    pub node: NodeId,
    /// The last value received from each node.
    pub values: Vec<Option<u32>>,
    /// The size of the largest group of equal values.
    pub max_matching: u8,
    /// Whether the largest group of equal values is a quorum.
    pub is_quorum: bool,
}

/// The number of recent messages to examine. It exceeds the number of messages in one round of any
/// protocol.
const MAX_MESSAGES_SEARCHED: usize = 400;

/// Returns, for each honest node, the last value received from every node. Empty if no node is
/// Byzantine or no message carries a value.
pub(crate) fn received_values(run: &Run, nodes: &[NodeDetail]) -> Vec<ReceivedValues> {
    let is_honest = |node: &&NodeDetail| !node.is_byzantine();
    let honest: Vec<NodeId> = nodes.iter().filter(is_honest).map(|node| node.id).collect();
    if honest.len() == nodes.len() {
        return Vec::new();
    }
    let now = run.cursor().at;
    let mut received: BTreeMap<(NodeId, NodeId), u32> = BTreeMap::new();
    for message in run.trace().latest_messages(now, MAX_MESSAGES_SEARCHED) {
        let (Endpoint::Node(from), Endpoint::Node(to)) = (message.key.from, message.key.to) else {
            continue;
        };
        let MessageBody::Protocol(body) = &message.body else {
            continue;
        };
        let Some(Command::Write { value, .. }) = run.protocol().command_in(body) else {
            continue;
        };
        // A node knows its own value without sending it to itself.
        received.entry((from, from)).or_insert(value);
        if matches!(message.status, DeliveryStatus::Delivered(at) if at <= now) {
            received.entry((to, from)).or_insert(value);
        }
    }
    if received.is_empty() {
        return Vec::new();
    }
    let row = |node: NodeId| {
        let values = nodes
            .iter()
            .map(|from| received.get(&(node, from.id)).copied());
        let values: Vec<Option<u32>> = values.collect();
        let matching = values.iter().flatten().map(|value| {
            let matching = values.iter().flatten().filter(|other| *other == value);
            matching.count() as u8
        });
        let max_matching = matching.max().unwrap_or_default();
        let tallies = &run.trace().tallies;
        let latest = tallies
            .of_collector(node, run.cursor().world.steps())
            .next();
        let quorum_size = latest.and_then(|record| record.tally.count().required);
        let is_quorum = quorum_size.is_some_and(|quorum_size| max_matching >= quorum_size);
        ReceivedValues {
            node,
            values,
            max_matching,
            is_quorum,
        }
    };
    honest.into_iter().map(row).collect()
}
