//! Totality of reliable broadcast, as the runtime check and the model checker evaluate it.
//!
//! For each broadcast, either every correct node eventually delivers a value, or none does (Cachin,
//! Guerraoui and Rodrigues, 2011, property BRB5). That the values are equal is a separate property,
//! `agreement`. A node is *correct* if it is neither crashed nor Byzantine.

use std::collections::BTreeMap;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::Command;
use quorate_protocol_api::{Protocol, Slot, SlotContent};

/// A broadcast that only some of the correct nodes have delivered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PartialDelivery {
    pub slot: Slot,
    pub command: Command,
    /// The nodes that have delivered `command`.
    pub delivered_by: NodeSet,
    /// The nodes that have delivered nothing in this broadcast.
    pub missing_from: NodeSet,
}

/// Returns the broadcasts that only some of the `correct` nodes have delivered, in slot order. A node
/// that has discarded a broadcast counts for neither side.
pub fn partial_deliveries<'a, P: Protocol>(
    protocol: &P,
    correct: impl Iterator<Item = (NodeId, &'a P::Durable)> + Clone,
) -> Vec<PartialDelivery> {
    let mut broadcasts: BTreeMap<Slot, BTreeMap<NodeId, Command>> = BTreeMap::new();
    for (node, durable) in correct.clone() {
        let extension = protocol.extensions().broadcasts;
        for (slot, command) in extension.map_or_default(|it| it.deliveries(durable)) {
            broadcasts.entry(slot).or_default().insert(node, command);
        }
    }
    let partial = broadcasts.into_iter().filter_map(|(slot, deliveries)| {
        let missing = correct.clone().filter(|(node, durable)| {
            !deliveries.contains_key(node)
                && protocol.slot_content(durable, slot) != SlotContent::Compacted
        });
        let missing_from: NodeSet = missing.map(|(node, _)| node).collect();
        let command = *deliveries.values().next()?;
        let matching = deliveries.iter().filter(|(_, other)| **other == command);
        (!missing_from.is_empty()).then(|| PartialDelivery {
            slot,
            command,
            delivered_by: matching.map(|(node, _)| *node).collect(),
            missing_from,
        })
    });
    partial.collect()
}

/// Returns whether the protocol tolerates the failure of all nodes outside `correct`.
pub fn has_enough_correct_nodes(protocol: &impl Protocol, correct: NodeSet) -> bool {
    protocol.size() - correct.len() <= protocol.capabilities().max_byzantine
}
