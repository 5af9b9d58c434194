//! Parameter exercises: the learner picks values such as cluster and quorum sizes, which are then
//! tested by simulation.

use std::rc::Rc;

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::Words;
use quorate_protocols::params::ParamValue;
use quorate_run::expect::untrue_now;
use quorate_run::open;
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::assertions::Facts;
use serde::{Deserialize, Serialize};

use crate::formulas::quorums::exactly;

/// The parameters to choose and the trials that the choice must pass.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Choose {
    pub text: Words,
    pub settings: Vec<Setting>,
    pub trials: Vec<Trial>,
    /// The lexicographically smallest values that pass every trial.
    pub best: Vec<u32>,
}

/// A protocol parameter and its inclusive range.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Setting {
    pub param: String,
    pub name: Words,
    pub min: u32,
    pub max: u32,
}

/// A scenario that must reach its goal with the chosen values.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Trial {
    /// The requirement, as shown to the learner.
    pub text: Words,
    pub run: Scenario,
    pub until: Micros,
    pub goal: Facts,
    /// If set, nodes fail at random, and the goal must hold with the given probability.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub up: Option<Up>,
}

/// An availability requirement, in thousandths.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Up {
    /// The probability that a node is up, independently of the others.
    pub node: u32,
    /// The required probability that the goal holds.
    pub cluster: u32,
}

#[derive(Clone, PartialEq, Debug)]
pub struct Tried {
    /// A scenario that demonstrates the result.
    pub passed: bool,
    pub run: Rc<Scenario>,
    /// The cluster's availability in hundredths of a percent, if the trial measures it.
    pub up: Option<u32>,
}

/// The maximum cluster size. An availability trial simulates one run for each number of failed
/// nodes.
pub const NODES_MAX: u32 = 9;

impl Choose {
    /// Runs every trial with `values`, which has one entry per setting.
    pub fn tried(&self, values: &[u32]) -> Vec<Tried> {
        let trial = |trial: &Trial| {
            let mut run = trial.run.clone();
            for (setting, value) in self.settings.iter().zip(values) {
                let value = ParamValue::Number(*value);
                run.params.insert(setting.param.clone(), value);
            }
            trial.tried(run)
        };
        self.trials.iter().map(trial).collect()
    }
}

impl Trial {
    fn tried(&self, run: Scenario) -> Tried {
        match self.up {
            Some(up) => self.weighed(&run, up),
            None => Tried {
                passed: self.holds(&run),
                run: Rc::new(run),
                up: None,
            },
        }
    }

    fn holds(&self, run: &Scenario) -> bool {
        let Ok(mut player) = open(run) else {
            return false;
        };
        player.run_on(self.until) && untrue_now(&player, &self.goal).is_empty()
    }

    /// Simulates the scenario with 0, 1, 2, ... nodes down and sums the binomial probabilities of
    /// the cases in which the goal holds.
    fn weighed(&self, run: &Scenario, up: Up) -> Tried {
        let nodes = match run.params.get("nodes") {
            Some(ParamValue::Number(nodes)) => (*nodes).min(NODES_MAX),
            _ => 1,
        };
        let share = |permille: u32| f64::from(permille) / 1_000.0;
        let mut works = 0.0;
        let mut stops = None;
        for down in 0..=nodes {
            let mut run = run.clone();
            let kills = (nodes - down..nodes).map(|last| Intervention {
                at: Micros::ZERO,
                action: Action::Kill(NodeId(last as u8)),
            });
            run.plan.splice(0..0, kills);
            if self.holds(&run) {
                works += exactly(nodes, nodes - down, share(up.node));
            } else {
                stops.get_or_insert(run);
            }
        }
        Tried {
            passed: works >= share(up.cluster),
            run: Rc::new(stops.unwrap_or_else(|| run.clone())),
            up: Some((works * 10_000.0) as u32),
        }
    }
}
