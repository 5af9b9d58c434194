//! Splits a search into passes.
//!
//! History variables tracked for one property enlarge the state space for all others, so each pass
//! checks only properties that need the same ones.

use quorate_check::model_checker::search::Order;
use quorate_protocols::view_model::Spec;
use quorate_protocols::{PropertyId, PropertyKind};
use serde::{Deserialize, Serialize};

use super::job::Only;

/// Properties that are checked in the same pass.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Topic {
    /// Invariants on node state, such as agreement and leader uniqueness.
    Values,
    /// Consistency of the client history.
    History,
    /// Once faults stop, every request is answered and the replicas converge.
    Answers,
}

/// The order in which a pass explores states.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Way {
    /// Breadth-first search, which finds the shortest counterexamples.
    #[default]
    Near,
    /// Beam search over randomly sampled states, which reaches greater depths.
    Far,
}

/// The beam width is chosen so that the state limit lasts for this many levels.
const LEVELS: u32 = 200;

/// One fair execution for a liveness check costs about as much as expanding this many states.
const FUTURE_COSTS: u32 = 60;

/// One run of the model checker.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Pass {
    pub topic: Topic,
    pub way: Way,
    pub about: Vec<PropertyId>,
    pub order: Order,
    pub states: u32,
}

impl Pass {
    fn new(topic: Topic, way: Way, about: Vec<PropertyId>, states: u32) -> Pass {
        Pass {
            topic,
            way,
            about,
            order: match way {
                Way::Near => Order::Breadth,
                Way::Far => Order::Beam {
                    seed: 1,
                    width: states / LEVELS,
                },
            },
            states: match topic {
                Topic::Answers => (states / FUTURE_COSTS).max(1),
                Topic::Values | Topic::History => states,
            },
        }
    }
}

/// Returns the default passes for the properties that a protocol guarantees. Beam passes come last
/// and are skipped if a breadth-first pass is conclusive.
pub(super) fn passes(spec: &Spec, ahead: bool, states: u32) -> Vec<Pass> {
    let mut passes = Vec::new();
    let topics = [
        (
            Topic::Values,
            &[
                PropertyId::Agreement,
                PropertyId::Survival,
                PropertyId::OneLeader,
                PropertyId::SpentOnce,
                PropertyId::Fenced,
                PropertyId::Once,
                PropertyId::Asserted,
            ][..],
        ),
        (Topic::History, &[PropertyId::Linearizable][..]),
        (
            Topic::Answers,
            &[PropertyId::Answered, PropertyId::Converges][..],
        ),
    ];
    let promised = |ids: &[PropertyId]| -> Vec<PropertyId> {
        let made = spec.promises.iter().filter(|promise| promise.guaranteed);
        made.map(|promise| promise.id)
            .filter(|id| ids.contains(id))
            .collect()
    };
    for way in [Way::Near, Way::Far] {
        for (topic, ids) in topics {
            let mut about = promised(ids);
            let in_the_end = topic == Topic::Answers;
            if about.is_empty() || in_the_end && (!ahead || way == Way::Far) {
                continue;
            }
            if topic == Topic::Values {
                // A reachability check that reveals a vacuous search, in which nothing is ever
                // decided.
                about.extend(promised(&[PropertyId::Commits]));
            }
            passes.push(Pass::new(topic, way, about, states));
        }
    }
    passes
}

/// Builds the requested pass, restricted to the properties that the protocol has.
pub(super) fn one_pass(spec: &Spec, only: &Only, states: u32) -> Pass {
    let made = spec.promises.iter().map(|promise| promise.id);
    let about: Vec<_> = made.filter(|id| only.about.contains(id)).collect();
    let topic = if about.contains(&PropertyId::Answered) {
        Topic::Answers
    } else if about.contains(&PropertyId::Linearizable) {
        Topic::History
    } else {
        Topic::Values
    };
    Pass::new(topic, only.way, about, states)
}

/// Returns the guaranteed, falsifiable properties that no pass checks.
pub(super) fn unjudged(spec: &Spec, passes: &[Pass]) -> Vec<PropertyId> {
    let promises = spec.promises.iter();
    let unjudged = promises.filter(|promise| {
        promise.guaranteed
            && can_break(promise.id.kind())
            && passes.iter().all(|pass| !pass.about.contains(&promise.id))
    });
    unjudged.map(|promise| promise.id).collect()
}

/// Returns `true` for safety and liveness properties. Reachability properties have no
/// counterexamples.
pub(super) fn can_break(kind: PropertyKind) -> bool {
    kind != PropertyKind::Sometimes
}
