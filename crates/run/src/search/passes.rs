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

/// With several cases, the passes run in rounds that divide the state limit by these numbers. A bug
/// that is easy to find in the last case then does not wait for the others to reach the full limit.
const ROUND_DIVISORS: [u32; 3] = [25, 5, 1];

/// The state limit of the passes that start in a library scenario. They run once, after the first
/// round. The job's limit depends on the size of its own cluster, so it does not apply.
const LIBRARY_MAX_STATES: u32 = 100_000;

impl PropertyGroup {
    /// Returns the group of a property, or `None` if a search does not check it.
    pub(super) fn of(property: PropertyId) -> Option<PropertyGroup> {
        match property {
            PropertyId::Agreement
            | PropertyId::DecisionDurability
            | PropertyId::ElectionSafety
            | PropertyId::NoDoubleSpend
            | PropertyId::NoStaleTokenWrite
            | PropertyId::AtMostOnceEffect
            | PropertyId::NoProgramFailure
            | PropertyId::Own(_)
            // If no value can be committed, the others hold trivially.
            | PropertyId::SomeValueCommitted => Some(PropertyGroup::Safety),
            PropertyId::Linearizable => Some(PropertyGroup::Linearizability),
            PropertyId::RequestsAnswered | PropertyId::ReplicasConverge => {
                Some(PropertyGroup::Liveness)
            }
            _ => None,
        }
    }

    /// Returns the properties of this group that the protocol guarantees.
    fn properties(self, info: &ProtocolInfo) -> Vec<PropertyId> {
        let guaranteed = info
            .properties
            .iter()
            .filter(|property| property.guaranteed);
        guaranteed
            .map(|property| property.id)
            .filter(|id| PropertyGroup::of(*id) == Some(self))
            .collect()
    }
}

/// One run of the model checker.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Pass {
    /// The index of the workload's case.
    pub case: usize,
    /// The case starts in a library scenario instead of the job's.
    pub is_in_library: bool,
    /// The links that are cut at the start do not heal. Such a pass gets deeper, but does not cover
    /// its case.
    pub keeps_cuts: bool,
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
    let (library, own): (Vec<_>, Vec<_>) =
        (0..cases.len()).partition(|&index| matches!(cases[index].goal, Goal::Library(_)));
    let (handovers, own): (Vec<_>, Vec<_>) = own
        .into_iter()
        .partition(|&index| cases[index].goal == Goal::Handover);
    let mut rounds = match own.len() {
        1 if library.is_empty() => vec![(&own, job.max_states)],
        _ => ROUND_DIVISORS
            .map(|divisor| (&own, job.max_states / divisor))
            .to_vec(),
    };
    rounds.insert(1, (&library, LIBRARY_MAX_STATES));
    rounds.insert(0, (&handovers, job.max_states));
    let mut passes = Vec::new();
    for (indices, max_states) in rounds {
        for &index in indices {
            passes.extend(case_passes(job, info, index, cases[index].goal, max_states));
        }
    }
    passes.retain(|pass| job.check_liveness || pass.group != PropertyGroup::Liveness);
    passes
}

/// Returns the passes of one case, with the beam passes last.
fn case_passes(
    job: &SearchJob,
    info: &ProtocolInfo,
    case: usize,
    goal: Goal,
    max_states: u32,
) -> Vec<Pass> {
    use PassStrategy::{Beam, BreadthFirst};
    use PropertyGroup::{Linearizability, Liveness, Safety};

    let is_in_library = matches!(goal, Goal::Library(_));
    let pass = |group: PropertyGroup, strategy| {
        let cost = if group == Liveness {
            LIVENESS_COST_FACTOR
        } else {
            1
        };
        Pass {
            case,
            is_in_library,
            // A library scenario reaches its violation without another repair.
            keeps_cuts: is_in_library,
            group,
            strategy,
            properties: group.properties(info),
            max_states: (max_states / cost).max(1),
        }
    };
    let mut passes = match goal {
        Goal::Any | Goal::Safety | Goal::Handover => {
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
        Goal::Library(index) => {
            let property = job.library_starts[index].property;
            let passes = PropertyGroup::of(property).into_iter().flat_map(|group| {
                [BreadthFirst, Beam].map(|strategy| Pass {
                    properties: vec![property],
                    ..pass(group, strategy)
                })
            });
            passes.collect()
        }
    };
    passes.retain(|pass| pass.properties.iter().any(|id| is_falsifiable(id.kind())));
    passes
}

/// Returns the safety and liveness properties that no pass checks, whether or not they are guaranteed.
pub(super) fn unchecked_properties(info: &ProtocolInfo, passes: &[Pass]) -> Vec<PropertyId> {
    let properties = info.properties.iter();
    let unchecked = properties.filter(|property| {
        is_falsifiable(property.id.kind())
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
