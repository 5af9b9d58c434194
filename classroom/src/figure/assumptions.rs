//! What the answers about a figure assume about its cluster.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::quorum::majority;
use quorate_run::build_protocol;
use quorate_sim::scenario::Scenario;

use super::grid::NODES;

/// Returns whether the scenario keeps all safety rules, and its quorums are exactly the majorities
/// of all nodes, both for electing and for committing.
pub(super) fn hold_for(scenario: &Scenario) -> bool {
    let Ok(protocol) = build_protocol(scenario) else {
        return false;
    };
    let size = protocol.size();
    let all = NodeSet::all(size);
    let is_judged_by_size = |mask: u32| {
        let is_member = |node: &NodeId| mask >> node.0 & 1 == 1;
        let group: NodeSet = all.iter().filter(is_member).collect();
        let is_majority = group.len() >= majority(size);
        let can_take_over = protocol.quorum_disjoint_from(all.difference(group));
        protocol.can_serve(group) == is_majority && can_take_over.is_some() == is_majority
    };
    scenario.disabled_rules.is_empty()
        && NODES.contains(&size.into())
        && (0..1 << size).all(is_judged_by_size)
}
