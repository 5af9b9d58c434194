//! Locates the replicas of a write in protocols that have no log slots.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Key, LogCommand};
use quorate_protocol_api::{LastDecision, Protocol};
use quorate_sim::world::{SimNode, World};

/// Returns the nodes that store a write. If a concurrent write has overwritten it everywhere,
/// reports the most widely stored value instead.
pub(super) fn locate_write<P: Protocol>(world: &World<P>, key: Key, value: u32) -> LastDecision {
    let stored = |node: &SimNode<P>| {
        world
            .protocol
            .local_value(&node.durable, &node.volatile, key)
    };
    let stored: Vec<Option<u32>> = world.nodes.iter().map(stored).collect();
    let holders = |value: u32| -> NodeSet {
        let nodes = (0u8..).map(NodeId).zip(&stored);
        let matching = nodes.filter(|(_, stored_value)| **stored_value == Some(value));
        matching.map(|(node, _)| node).collect()
    };
    let surviving = stored.iter().flatten().copied();
    let surviving =
        surviving.max_by_key(|stored_value| (*stored_value == value, holders(*stored_value).len()));
    let value = surviving.unwrap_or(value);
    let command = Command::Write { key, value };
    LastDecision {
        slot: None,
        log_command: LogCommand {
            request: None,
            command,
        },
        holders: holders(value),
    }
}
