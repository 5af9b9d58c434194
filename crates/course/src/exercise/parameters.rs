//! Settings for the learner to choose, tried by runs: how many votes, how many replicas, how many nodes.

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

/// What is to be chosen, and what has to come of it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Choose {
    pub text: Words,
    pub settings: Vec<Setting>,
    pub trials: Vec<Trial>,
    /// The smallest values with which every trial comes out well; the first setting counts most.
    pub best: Vec<u32>,
}

/// A parameter of the runs, and what it may be set to.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Setting {
    pub param: String,
    pub name: Words,
    pub min: u32,
    pub max: u32,
}

/// A run that the values must stand.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Trial {
    /// What must be so.
    pub text: Words,
    pub run: Scenario,
    pub until: Micros,
    pub goal: Facts,
    /// Nodes fail by chance: the goal must hold often enough, whoever is down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub up: Option<Up>,
}

/// Shares of time, in thousandths.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Up {
    /// Each node is up so much of the time, independently of the others.
    pub node: u32,
    /// And the cluster must be.
    pub cluster: u32,
}

/// What came of a trial.
#[derive(Clone, PartialEq, Debug)]
pub struct Tried {
    pub passed: bool,
    /// The run that shows it.
    pub run: Rc<Scenario>,
    /// How much of the time the cluster is up, in hundredths of a percent.
    pub up: Option<u32>,
}

/// Each number of nodes that are down is a run of its own.
pub const NODES_MAX: u32 = 9;

impl Choose {
    /// Tries values, one for each setting.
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

    /// Plays the run with none of the nodes down, with one, and so on, and weighs each by how often so many
    /// are down at a time.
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
