//! Splits a search into passes.
//!
//! A pass is one run of the model checker. Each property needs some history to be tracked in every
//! state, such as past decisions, and more history means more states. A pass therefore checks only
//! properties that need the same history.

use quorate_check::model_checker::search::SearchStrategy;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_protocol_api::{PropertyId, PropertyKind};
use serde::{Deserialize, Serialize};

use super::job::SinglePass;

/// Properties that are checked in the same pass.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum PropertyGroup {
    /// Invariants on node state, such as agreement and leader uniqueness.
    Safety,
    /// Consistency of the client history.
    Linearizability,
    /// Once faults stop, every request is answered and the replicas converge.
    Liveness,
}

/// The order in which a pass explores states.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum PassStrategy {
    /// Breadth-first search, which finds the shortest counterexamples.
    #[default]
    BreadthFirst,
    /// Beam search over randomly sampled states, which reaches greater depths.
    Beam,
}

/// The beam width is chosen so that the state limit lasts for this many levels.
const BEAM_DEPTH: u32 = 200;

/// One fair execution for a liveness check costs about as much as expanding this many states.
const LIVENESS_COST_FACTOR: u32 = 60;

/// One run of the model checker.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Pass {
    pub group: PropertyGroup,
    pub strategy: PassStrategy,
    pub properties: Vec<PropertyId>,
    pub order: SearchStrategy,
    pub max_states: u32,
}

impl Pass {
    fn new(
        group: PropertyGroup,
        strategy: PassStrategy,
        properties: Vec<PropertyId>,
        max_states: u32,
    ) -> Pass {
        Pass {
            group,
            strategy,
            properties,
            order: match strategy {
                PassStrategy::BreadthFirst => SearchStrategy::BreadthFirst,
                PassStrategy::Beam => SearchStrategy::Beam {
                    seed: 1,
                    width: max_states / BEAM_DEPTH,
                },
            },
            max_states: match group {
                PropertyGroup::Liveness => (max_states / LIVENESS_COST_FACTOR).max(1),
                PropertyGroup::Safety | PropertyGroup::Linearizability => max_states,
            },
        }
    }
}

/// Returns the default passes for the properties that a protocol guarantees. Beam passes come last
/// and are skipped if a breadth-first pass is conclusive.
pub(super) fn passes(info: &ProtocolInfo, check_liveness: bool, max_states: u32) -> Vec<Pass> {
    let mut passes = Vec::new();
    let groups = [
        (
            PropertyGroup::Safety,
            &[
                PropertyId::Agreement,
                PropertyId::DecisionDurability,
                PropertyId::ElectionSafety,
                PropertyId::NoDoubleSpend,
                PropertyId::NoStaleTokenWrite,
                PropertyId::AtMostOnceEffect,
                PropertyId::NoProgramFailure,
            ][..],
        ),
        (
            PropertyGroup::Linearizability,
            &[PropertyId::Linearizable][..],
        ),
        (
            PropertyGroup::Liveness,
            &[PropertyId::RequestsAnswered, PropertyId::ReplicasConverge][..],
        ),
    ];
    let guaranteed = |ids: &[PropertyId]| -> Vec<PropertyId> {
        let declared = info
            .properties
            .iter()
            .filter(|property| property.guaranteed);
        declared
            .map(|property| property.id)
            .filter(|id| ids.contains(id))
            .collect()
    };
    for strategy in [PassStrategy::BreadthFirst, PassStrategy::Beam] {
        for (group, ids) in groups {
            let mut properties = guaranteed(ids);
            let is_liveness = group == PropertyGroup::Liveness;
            if properties.is_empty()
                || is_liveness && (!check_liveness || strategy == PassStrategy::Beam)
            {
                continue;
            }
            if group == PropertyGroup::Safety {
                // Also check that some value can be committed. If none can, the safety properties
                // hold trivially.
                properties.extend(guaranteed(&[PropertyId::SomeValueCommitted]));
            }
            passes.push(Pass::new(group, strategy, properties, max_states));
        }
    }
    passes
}

/// Builds the requested pass, restricted to the properties that the protocol has.
pub(super) fn single_pass(info: &ProtocolInfo, requested: &SinglePass, max_states: u32) -> Pass {
    let declared = info.properties.iter().map(|property| property.id);
    let properties: Vec<_> = declared
        .filter(|id| requested.properties.contains(id))
        .collect();
    let group = if properties.contains(&PropertyId::RequestsAnswered) {
        PropertyGroup::Liveness
    } else if properties.contains(&PropertyId::Linearizable) {
        PropertyGroup::Linearizability
    } else {
        PropertyGroup::Safety
    };
    Pass::new(group, requested.strategy, properties, max_states)
}

/// Returns the guaranteed safety and liveness properties that no pass checks.
pub(super) fn unchecked_properties(info: &ProtocolInfo, passes: &[Pass]) -> Vec<PropertyId> {
    let properties = info.properties.iter();
    let unchecked = properties.filter(|property| {
        property.guaranteed
            && is_falsifiable(property.id.kind())
            && passes
                .iter()
                .all(|pass| !pass.properties.contains(&property.id))
    });
    unchecked.map(|property| property.id).collect()
}

/// Returns `true` for safety and liveness properties. Reachability properties have no
/// counterexamples.
pub(super) fn is_falsifiable(kind: PropertyKind) -> bool {
    kind != PropertyKind::Sometimes
}
