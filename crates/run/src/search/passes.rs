//! The searches that a hunt is made of. What is remembered for one promise makes for more states
//! in a search for another, so those that need the same are searched for together.

use quorate_check::model_checker::search::Order;
use quorate_protocols::view_model::Spec;
use quorate_protocols::{PropertyId, PropertyKind};
use serde::{Deserialize, Serialize};

use super::job::Only;

/// What a search is about.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Topic {
    /// What is decided, and who leads.
    Values,
    /// What the clients see.
    History,
    /// Whether everybody is answered in a calm future, and all come to hold the same.
    Answers,
}

/// How a search goes.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Way {
    /// Level by level.
    #[default]
    Near,
    /// Deep, from states drawn by chance.
    Far,
}

/// A search that is to go deep keeps just enough states of each level to get through this
/// many levels.
const LEVELS: u32 = 200;

/// Playing out the future of one state takes as long as expanding this many.
const FUTURE_COSTS: u32 = 60;

/// One search.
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

/// The searches for a protocol with these promises; of those that go far only what the near ones
/// leave is needed.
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
                // It tells whether the search gets anywhere at all.
                about.extend(promised(&[PropertyId::Commits]));
            }
            passes.push(Pass::new(topic, way, about, states));
        }
    }
    passes
}

/// The one search that somebody wants, for what the protocol promises of it.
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

/// The promises that no search is about, by their names: nobody knows how to judge them here.
pub(super) fn unjudged(spec: &Spec, passes: &[Pass]) -> Vec<PropertyId> {
    let promises = spec.promises.iter();
    let unjudged = promises.filter(|promise| {
        promise.guaranteed
            && can_break(promise.id.kind())
            && passes.iter().all(|pass| !pass.about.contains(&promise.id))
    });
    unjudged.map(|promise| promise.id).collect()
}

/// Whether a promise of the model is one that can be found broken.
pub(super) fn can_break(kind: PropertyKind) -> bool {
    kind != PropertyKind::Sometimes
}
