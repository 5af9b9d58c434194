//! Parameter exercises: the learner picks values such as cluster and quorum sizes, which are then
//! tested by simulation.

use std::rc::Rc;

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedString;
use quorate_protocol_api::params::ParamValue;
use quorate_run::open;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::assertions::Assertions;
use quorate_view::expect::check_assertions;
use serde::{Deserialize, Serialize};

use crate::experiments::formulas::quorums::binomial;

/// The parameters to choose and the trials that the choice must pass.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ParameterExercise {
    /// The instructions shown to the learner.
    pub text: LocalizedString,
    /// The parameters that the learner chooses.
    pub settings: Vec<ParamRange>,
    pub trials: Vec<ParameterTrial>,
    /// The lexicographically smallest values that pass every trial.
    pub best: Vec<u32>,
    /// Why those values work. It is shown once the learner has found them.
    #[serde(default, skip_serializing_if = "LocalizedString::is_empty")]
    pub explanation: LocalizedString,
}

/// A protocol parameter and its inclusive range.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ParamRange {
    /// The id of the parameter.
    pub param: String,
    /// The label shown to the learner.
    pub name: LocalizedString,
    pub min: u32,
    pub max: u32,
}

/// A scenario that must reach its goal with the chosen values.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ParameterTrial {
    /// The requirement, as shown to the learner.
    pub text: LocalizedString,
    #[serde(rename = "run")]
    pub scenario: Scenario,
    /// The time at which the goal is checked.
    pub until: Micros,
    /// The assertions that must hold at `until`.
    pub goal: Assertions,
    /// If set, nodes fail at random, and the goal must hold with the given probability.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub availability: Option<AvailabilityTarget>,
}

/// An availability requirement, in thousandths.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AvailabilityTarget {
    /// The probability that a node is up, independently of the others.
    #[serde(rename = "node")]
    pub node_per_thousand: u32,
    /// The required probability that the goal holds.
    #[serde(rename = "cluster")]
    pub cluster_per_thousand: u32,
}

#[derive(Clone, PartialEq, Debug)]
pub struct ParameterTrialResult {
    pub passed: bool,
    /// A scenario that demonstrates the result.
    pub scenario: Rc<Scenario>,
    /// The cluster's availability, if the trial measures it.
    pub availability: Option<Availability>,
}

/// An exact probability: of `up + down` equally likely cases, the goal holds in `up`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Availability {
    pub up: u128,
    pub down: u128,
}

/// The maximum cluster size. An availability trial simulates one run for each number of failed
/// nodes.
pub(crate) const MAX_TRIAL_NODES: u32 = 9;

impl ParameterExercise {
    /// Runs every trial with `values`, which has one entry per setting.
    pub fn run_trials(&self, values: &[u32]) -> Vec<ParameterTrialResult> {
        let run = |trial: &ParameterTrial| trial.evaluate(self.scenario(trial, values));
        self.trials.iter().map(run).collect()
    }

    /// Returns the scenario of `trial`, in which the first settings have these `values`.
    pub fn scenario(&self, trial: &ParameterTrial, values: &[u32]) -> Scenario {
        let mut scenario = trial.scenario.clone();
        for (setting, value) in self.settings.iter().zip(values) {
            scenario.set_param(&setting.param, ParamValue::Number(*value));
        }
        scenario
    }
}

impl ParameterTrial {
    fn evaluate(&self, scenario: Scenario) -> ParameterTrialResult {
        match self.availability {
            Some(target) => self.evaluate_availability(&scenario, target),
            None => ParameterTrialResult {
                passed: self.reaches_goal(&scenario),
                scenario: Rc::new(scenario),
                availability: None,
            },
        }
    }

    fn reaches_goal(&self, scenario: &Scenario) -> bool {
        let Ok(mut run) = open(scenario) else {
            return false;
        };
        run.advance_bounded(self.until) && check_assertions(&run, &self.goal).is_empty()
    }

    /// Simulates the scenario with 0, 1, 2, ... nodes down and sums the binomial probabilities of
    /// the cases in which the goal holds.
    fn evaluate_availability(
        &self,
        scenario: &Scenario,
        target: AvailabilityTarget,
    ) -> ParameterTrialResult {
        let nodes = match scenario.params.get("nodes") {
            Some(ParamValue::Number(nodes)) => (*nodes).min(MAX_TRIAL_NODES),
            _ => 1,
        };
        let uptime = u128::from(target.node_per_thousand);
        let mut availability = Availability::default();
        let mut first_failing = None;
        for crashed in 0..=nodes {
            let mut scenario = scenario.clone();
            let crashes = (nodes - crashed..nodes).map(|node| TimedAction {
                at: Micros::ZERO,
                action: Action::Kill(NodeId(node as u8)),
            });
            scenario.schedule.splice(0..0, crashes);
            let cases = binomial(nodes, crashed).round() as u128
                * uptime.pow(nodes - crashed)
                * (1_000 - uptime).pow(crashed);
            if self.reaches_goal(&scenario) {
                availability.up += cases;
            } else {
                availability.down += cases;
                first_failing.get_or_insert(scenario);
            }
        }
        let Availability { up, down } = availability;
        ParameterTrialResult {
            passed: 1_000 * up >= u128::from(target.cluster_per_thousand) * (up + down),
            scenario: Rc::new(first_failing.unwrap_or_else(|| scenario.clone())),
            availability: Some(availability),
        }
    }
}
