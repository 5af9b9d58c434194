//! Splits a search into passes.
//!
//! A pass is one run of the model checker. Each property needs some history to be tracked in every
//! state, such as past decisions, and more history means more states. A pass therefore checks only
//! properties that need the same history.

use quorate_check::model_checker::search::SearchStrategy;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_protocol_api::{PropertyId, PropertyKind};
use serde::{Deserialize, Serialize};

use super::job::SearchJob;
use super::workload::{Case, Goal};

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

/// With several cases, a first round of passes divides the state limit by this. A bug that is easy
/// to find in the last case then does not wait for the others to reach the full limit.
const FIRST_ROUND_DIVISOR: u32 = 5;

impl PropertyGroup {
    /// Returns the properties of this group that the protocol guarantees.
    fn properties(self, info: &ProtocolInfo) -> Vec<PropertyId> {
        let members: &[PropertyId] = match self {
            PropertyGroup::Safety => &[
                PropertyId::Agreement,
                PropertyId::DecisionDurability,
                PropertyId::ElectionSafety,
                PropertyId::NoDoubleSpend,
                PropertyId::NoStaleTokenWrite,
                PropertyId::AtMostOnceEffect,
                PropertyId::NoProgramFailure,
                // If no value can be committed, the others hold trivially.
                PropertyId::SomeValueCommitted,
            ],
            PropertyGroup::Linearizability => &[PropertyId::Linearizable],
            PropertyGroup::Liveness => {
                &[PropertyId::RequestsAnswered, PropertyId::ReplicasConverge]
            }
        };
        let guaranteed = info
            .properties
            .iter()
            .filter(|property| property.guaranteed);
        guaranteed
            .map(|property| property.id)
            .filter(|id| members.contains(id))
            .collect()
    }
}

/// One run of the model checker.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Pass {
    /// The index of the workload's case.
    pub case: usize,
    pub group: PropertyGroup,
    pub strategy: PassStrategy,
    pub properties: Vec<PropertyId>,
    pub max_states: u32,
}

impl Pass {
    pub(super) fn order(&self) -> SearchStrategy {
        match self.strategy {
            PassStrategy::BreadthFirst => SearchStrategy::BreadthFirst,
            PassStrategy::Beam => SearchStrategy::Beam {
                seed: 1,
                width: self.max_states / BEAM_DEPTH,
            },
        }
    }
}

/// Returns the passes of a job in order. A pass is skipped if an earlier one for the same case and
/// group is conclusive.
pub(super) fn passes(job: &SearchJob, info: &ProtocolInfo, cases: &[Case]) -> Vec<Pass> {
    let first_round = (cases.len() > 1).then_some(job.max_states / FIRST_ROUND_DIVISOR);
    let mut passes = Vec::new();
    for max_states in first_round.into_iter().chain([job.max_states]) {
        for (index, case) in cases.iter().enumerate() {
            passes.extend(case_passes(info, index, case.goal, max_states));
        }
    }
    passes.retain(|pass| job.check_liveness || pass.group != PropertyGroup::Liveness);
    passes
}

/// Returns the passes of one case, with the beam passes last.
fn case_passes(info: &ProtocolInfo, case: usize, goal: Goal, max_states: u32) -> Vec<Pass> {
    use PassStrategy::{Beam, BreadthFirst};
    use PropertyGroup::{Linearizability, Liveness, Safety};

    let pass = |group: PropertyGroup, strategy| {
        let cost = if group == Liveness {
            LIVENESS_COST_FACTOR
        } else {
            1
        };
        Pass {
            case,
            group,
            strategy,
            properties: group.properties(info),
            max_states: (max_states / cost).max(1),
        }
    };
    let mut passes = match goal {
        Goal::Any | Goal::Safety => {
            let mut passes = vec![
                pass(Safety, BreadthFirst),
                pass(Linearizability, BreadthFirst),
            ];
            passes.extend((goal == Goal::Any).then(|| pass(Liveness, BreadthFirst)));
            passes.extend([pass(Safety, Beam), pass(Linearizability, Beam)]);
            passes
        }
        // A beam has the same size whatever history it tracks, so one pass checks both groups.
        Goal::DeepSafety if !Linearizability.properties(info).is_empty() => {
            let mut both = pass(Linearizability, Beam);
            both.properties.extend(Safety.properties(info));
            vec![both]
        }
        Goal::DeepSafety => vec![pass(Safety, Beam)],
        Goal::Liveness => vec![pass(Liveness, BreadthFirst)],
    };
    passes.retain(|pass| pass.properties.iter().any(|id| is_falsifiable(id.kind())));
    passes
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
