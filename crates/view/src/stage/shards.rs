//! What a sharded cluster shows: the keys of each node, and which keys still have a quorum.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::Key;
use quorate_protocol_api::placement::keys_label;
use quorate_protocol_api::{MessageBody, Protocol as _};
pub use quorate_run::outlook::KeyReach;
use quorate_run::{MessageId, Run};

use crate::facts::Side;

#[derive(Clone, PartialEq, Debug)]
pub struct ShardView {
    /// The keys of each node.
    pub nodes: Vec<Vec<HeldKey>>,
    /// For each side of a partition and each key, which replicas the side can reach.
    pub sides: Vec<Vec<KeyReach>>,
}

/// A key on one of its replicas.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct HeldKey {
    pub key: Key,
    /// Whether the node has joined, and is waiting for the key's handover.
    pub is_awaited: bool,
    /// Whether the key can be read and written on the node's side.
    pub is_available: bool,
}

impl ShardView {
    /// Returns the shards at the cursor, if the keys are sharded.
    pub(crate) fn new(run: &Run, sides: &[Side]) -> Option<ShardView> {
        let cursor = run.cursor();
        let protocol = run.protocol();
        let keys = || (0..Key::COUNT).map(Key);
        let reach_of = |side: &Side| {
            keys()
                .map(|key| cursor.key_reach(key, side.nodes))
                .collect()
        };
        let reaches: Vec<Vec<KeyReach>> = sides.iter().map(reach_of).collect::<Option<_>>()?;
        let held_keys = |node: NodeId| {
            let durable = &cursor.world.nodes[node.index()].durable;
            let side = sides.iter().position(|side| side.nodes.contains(node));
            let held = reaches[side.unwrap_or_default()]
                .iter()
                .filter_map(|reach| {
                    let is_served = protocol.is_replica(node, durable, reach.key);
                    let replica_sets = protocol.extensions().replica_sets?;
                    let placement = replica_sets.key_placement(durable, reach.key);
                    (is_served || placement.replicas.contains(node)).then_some(HeldKey {
                        key: reach.key,
                        is_awaited: !is_served,
                        is_available: reach.is_available(),
                    })
                });
            held.collect()
        };
        Some(ShardView {
            nodes: NodeSet::all(protocol.size())
                .iter()
                .map(held_keys)
                .collect(),
            sides: reaches,
        })
    }

    /// Returns the nodes that serve `key` or are waiting for it.
    pub fn replicas_of(&self, key: Key) -> NodeSet {
        let nodes = (0..).map(NodeId).zip(&self.nodes);
        let replicas = nodes.filter(|(_, keys)| keys.iter().any(|held| held.key == key));
        replicas.map(|(node, _)| node).collect()
    }

    /// Returns, for each key, the `KeyReach` of the side that reaches the most of its replicas.
    pub fn best_reaches(&self) -> impl Iterator<Item = KeyReach> {
        (0..usize::from(Key::COUNT)).filter_map(|index| {
            let reaches = self.sides.iter().map(|side| side[index]);
            reaches.max_by_key(|reach| reach.reachable.len())
        })
    }
}

/// Names the keys that lack a quorum, as in "no quorum for y, z". `None` if all have one.
pub fn describe_lost_keys(reaches: &[KeyReach]) -> Option<LocalizedMsg> {
    let lost = || reaches.iter().filter(|reach| !reach.is_available());
    lost().next()?;
    let keys = if lost().count() == usize::from(Key::COUNT) {
        msg!("keys.all")
    } else {
        keys_label(lost().map(|reach| reach.key))
    };
    Some(if lost().any(KeyReach::can_read) {
        msg!("keys.lost_writes", keys = keys)
    } else if lost().any(KeyReach::can_write) {
        msg!("keys.lost_reads", keys = keys)
    } else {
        msg!("keys.lost", keys = keys)
    })
}

/// Returns the keys that a message hands over to their new owner.
pub fn keys_in_transit(run: &Run, id: MessageId) -> Vec<Key> {
    let body = run.trace().message(id.0).map(|message| &message.body);
    match (run.protocol().extensions().replica_sets, body) {
        (Some(sets), Some(MessageBody::Protocol(message))) => sets.handed_over_keys(message),
        _ => Vec::new(),
    }
}
