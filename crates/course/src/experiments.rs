//! Experiments that plot closed-form results against Monte Carlo simulations of the same system.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::key;
use quorate_core::op::{Command, Key};
use quorate_protocols::common::quorum::majority;
use quorate_protocols::params::ParamValue;
use quorate_run::sweep::{Sweep, SweepSummary};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::{Scenario, catalog};

use crate::formulas::{chains, quorums};

/// A plot of one quantity, computed both by formulas and by simulation.
///
/// The function pointers take the current slider values, in the order of `sliders`.
pub struct Experiment {
    pub id: &'static str,
    /// The question that the experiment answers.
    pub question: TextKey,
    pub x_label: TextKey,
    pub y_label: TextKey,
    pub unit: AxisUnit,
    pub sliders: &'static [Slider],
    /// Returns the x values, which must be evenly spaced.
    pub x_values: fn(&[u32]) -> Vec<u32>,
    /// The formulas to plot. The first must be exact.
    pub curves: &'static [Curve],
    pub simulation: MonteCarlo,
}

/// The unit and scale of the y axis.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AxisUnit {
    /// A fraction from 0 to 1, shown as a percentage.
    Percent,
    /// A percentage on a logarithmic scale, on which 90 %, 99 % and 99.9 % are evenly spaced.
    Nines,
    Plain,
}

/// An experiment parameter that the user sets with a slider. The bounds are inclusive.
pub struct Slider {
    pub id: &'static str,
    pub name: TextKey,
    pub min: u32,
    pub max: u32,
    pub default: u32,
}

/// How well a curve describes the simulated system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Accuracy {
    Exact,
    /// An approximation, or exact for a simpler model.
    Approximate,
    /// Asserted by one of the source articles, and not necessarily true.
    Claimed,
}

/// A formula to plot.
pub struct Curve {
    pub accuracy: Accuracy,
    pub name: TextKey,
    /// Computes y from the slider values and x.
    pub evaluate: fn(&[u32], u32) -> f64,
}

/// The Monte Carlo side of an experiment.
pub struct MonteCarlo {
    /// Builds the seed sweep for the slider values and x.
    pub sweep: fn(&[u32], u32) -> Sweep,
    /// Extracts y from the results of the sweep.
    pub estimate: fn(&SweepSummary) -> Estimate,
}

/// An estimate and its standard error.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Estimate {
    pub value: f64,
    pub standard_error: f64,
}

const fn slider(id: &'static str, name: TextKey, range: (u32, u32), default: u32) -> Slider {
    Slider {
        id,
        name,
        min: range.0,
        max: range.1,
        default,
    }
}

const NODES: Slider = slider("nodes", key!("experiment.slider.nodes"), (1, 15), 5);

/// The mean one-way message delay in the simulations.
const MEAN_DELAY: Micros = Micros::from_millis(40);

pub const EXPERIMENTS: [Experiment; 7] = [
    Experiment {
        id: "availability",
        question: key!("experiment.availability"),
        x_label: key!("experiment.nodes"),
        y_label: key!("experiment.availability.y_axis"),
        unit: AxisUnit::Nines,
        sliders: &[slider("up", key!("experiment.slider.uptime"), (50, 99), 90)],
        x_values: |_| (1..=11).collect(),
        curves: &[
            Curve {
                accuracy: Accuracy::Exact,
                name: key!("experiment.availability.exact"),
                evaluate: |params, nodes| {
                    quorums::availability(nodes, nodes / 2 + 1, fraction(params[0]))
                },
            },
            Curve {
                accuracy: Accuracy::Claimed,
                name: key!("experiment.availability.claimed"),
                evaluate: |_, nodes| {
                    let quorum = nodes / 2 + 1;
                    quorums::binomial(nodes, quorum) / libm::pow(2.0, nodes.into())
                },
            },
        ],
        simulation: MonteCarlo {
            sweep: |params, nodes| {
                let scenario =
                    register_scenario(nodes, &[], Delay::Fixed(MEAN_DELAY), &[read(100)]);
                Sweep {
                    up_permille: params[0] as u16 * 10,
                    ..Sweep::new(scenario, Micros::from_millis(10_000))
                }
            },
            estimate: |summary| proportion(summary.fully_served_runs, summary.runs),
        },
    },
    Experiment {
        id: "wait",
        question: key!("experiment.wait"),
        x_label: key!("experiment.wait.x_axis"),
        y_label: key!("experiment.wait.y_axis"),
        unit: AxisUnit::Plain,
        sliders: &[NODES],
        x_values: |params| (1..=params[0]).collect(),
        curves: &[
            Curve {
                accuracy: Accuracy::Exact,
                name: key!("experiment.wait.exact"),
                evaluate: |params, quorum| {
                    2.0 + quorums::expected_round_trip_wait(params[0] - 1, quorum - 1)
                },
            },
            Curve {
                accuracy: Accuracy::Approximate,
                name: key!("experiment.wait.approximate"),
                evaluate: |params, quorum| quorums::expected_wait(params[0], quorum),
            },
            Curve {
                accuracy: Accuracy::Claimed,
                name: key!("experiment.wait.claimed"),
                evaluate: |params, _| {
                    let nodes = f64::from(params[0]);
                    let p = 0.5 + 0.5 * 0.1 / (nodes - 1.0).max(1.0);
                    nodes * 0.5 * p * (1.0 - p)
                },
            },
        ],
        simulation: MonteCarlo {
            sweep: |params, quorum| {
                let quorums = [("write", quorum), ("read", 1)];
                let delay = Delay::Exponential {
                    min: Micros::ZERO,
                    mean: MEAN_DELAY,
                };
                let mut scenario = register_scenario(params[0], &quorums, delay, &[write(100)]);
                // Use long timeouts so that neither nodes nor clients retry.
                let timeout = ParamValue::Number(10_000);
                scenario.params.insert("timeout_ms".to_owned(), timeout);
                scenario.clients.timeout = Micros::from_millis(60_000);
                Sweep::new(scenario, Micros::from_millis(9_000))
            },
            estimate: |summary| Estimate {
                value: summary.mean.0 as f64 / MEAN_DELAY.0 as f64,
                standard_error: summary.std_dev.0 as f64
                    / MEAN_DELAY.0 as f64
                    / libm::sqrt(summary.answered.max(1) as f64),
            },
        },
    },
    Experiment {
        id: "staleness",
        question: key!("experiment.staleness"),
        x_label: key!("experiment.staleness.x_axis"),
        y_label: key!("experiment.staleness.y_axis"),
        unit: AxisUnit::Percent,
        sliders: &[
            slider("nodes", key!("experiment.slider.nodes"), (1, 9), 5),
            slider("write", key!("experiment.slider.write"), (1, 9), 2),
        ],
        x_values: |params| (1..=params[0]).collect(),
        curves: &[Curve {
            accuracy: Accuracy::Exact,
            name: key!("experiment.staleness.exact"),
            evaluate: |params, read| {
                1.0 - quorums::probability_within_versions(
                    params[0],
                    read,
                    params[1].min(params[0]),
                    1,
                )
            },
        }],
        simulation: MonteCarlo {
            sweep: |params, read_quorum| {
                let quorums = [("write", params[1].min(params[0])), ("read", read_quorum)];
                let commands = [write(100), read(2_000)];
                let mut scenario =
                    register_scenario(params[0], &quorums, Delay::Fixed(MEAN_DELAY), &commands);
                let random = ParamValue::Text("random".to_owned());
                scenario
                    .params
                    .insert("replica_selection".to_owned(), random);
                Sweep::new(scenario, Micros::from_millis(4_000))
            },
            estimate: |summary| proportion(summary.stale_reads, summary.reads),
        },
    },
    Experiment {
        id: "messages",
        question: key!("experiment.messages"),
        x_label: key!("experiment.nodes"),
        y_label: key!("experiment.messages.y_axis"),
        unit: AxisUnit::Plain,
        sliders: &[],
        x_values: |_| (1..=15).collect(),
        curves: &[
            Curve {
                accuracy: Accuracy::Exact,
                name: key!("experiment.messages.peers"),
                evaluate: |_, nodes| quorums::messages_among_peers(nodes).into(),
            },
            Curve {
                accuracy: Accuracy::Approximate,
                name: key!("experiment.messages.leader"),
                evaluate: |_, nodes| quorums::messages_with_leader(nodes).into(),
            },
            Curve {
                accuracy: Accuracy::Claimed,
                name: key!("experiment.messages.claimed"),
                evaluate: |_, _| quorums::messages_among_peers(3).into(),
            },
        ],
        simulation: MonteCarlo {
            sweep: |_, nodes| {
                let mut scenario = catalog::vote("peer", nodes);
                scenario.schedule = vec![request(write(500))];
                scenario.network.delay = Delay::Fixed(MEAN_DELAY);
                Sweep {
                    from: Micros::from_millis(450),
                    ..Sweep::new(scenario, Micros::from_millis(700))
                }
            },
            estimate: |summary| Estimate {
                value: summary.messages,
                standard_error: 0.0,
            },
        },
    },
    Experiment {
        id: "double-spend",
        question: key!("experiment.double_spend"),
        x_label: key!("experiment.double_spend.x_axis"),
        y_label: key!("experiment.double_spend.y_axis"),
        unit: AxisUnit::Percent,
        sliders: &[slider(
            "attacker_share",
            key!("experiment.slider.share"),
            (1, 49),
            30,
        )],
        x_values: |_| (1..=10).collect(),
        curves: &[
            Curve {
                accuracy: Accuracy::Exact,
                name: key!("experiment.double_spend.exact"),
                evaluate: |params, depth| chains::double_spend(fraction(params[0]), depth, 0),
            },
            Curve {
                accuracy: Accuracy::Approximate,
                name: key!("experiment.double_spend.approximate"),
                evaluate: |params, depth| chains::double_spend_poisson(fraction(params[0]), depth),
            },
        ],
        simulation: MonteCarlo {
            sweep: |params, depth| {
                let block_interval_ms = 1_000;
                let params = [
                    ("attacker_share", params[0]),
                    ("confirmations", depth),
                    ("block_interval_ms", block_interval_ms),
                ];
                let mut scenario = Scenario {
                    schedule: vec![request(write(100))],
                    ..scenario_with_params("blockchain", &params)
                };
                let attack = ParamValue::Text("double_spend".to_owned());
                scenario.params.insert("attack".to_owned(), attack);
                scenario.network.delay = Delay::Fixed(Micros::from_millis(1));
                scenario.clients.timeout = Micros::from_millis(60_000);
                Sweep::new(scenario, Micros::from_millis(400_000))
            },
            estimate: |summary| proportion(summary.reverting_runs, summary.runs),
        },
    },
    Experiment {
        id: "selfish-mining",
        question: key!("experiment.selfish"),
        x_label: key!("experiment.selfish.x_axis"),
        y_label: key!("experiment.selfish.y_axis"),
        unit: AxisUnit::Percent,
        sliders: &[],
        x_values: |_| (5..=45).step_by(5).collect(),
        curves: &[
            Curve {
                accuracy: Accuracy::Exact,
                name: key!("experiment.selfish.exact"),
                evaluate: |_, share| chains::selfish_mining(fraction(share), 0.0),
            },
            Curve {
                accuracy: Accuracy::Approximate,
                name: key!("experiment.selfish.fair"),
                evaluate: |_, share| fraction(share),
            },
        ],
        simulation: MonteCarlo {
            sweep: |_, share| {
                let mut scenario = scenario_with_params(
                    "blockchain",
                    &[("attacker_share", share), ("block_interval_ms", 1_000)],
                );
                let attack = ParamValue::Text("selfish_mining".to_owned());
                scenario.params.insert("attack".to_owned(), attack);
                scenario.network.delay = Delay::Fixed(Micros::from_millis(1));
                scenario.schedule.clear();
                Sweep::new(scenario, Micros::from_millis(80_000))
            },
            estimate: |summary| proportion(summary.attacker_blocks, summary.blocks),
        },
    },
    Experiment {
        id: "split-vote",
        question: key!("experiment.split_vote"),
        x_label: key!("experiment.split_vote.x_axis"),
        y_label: key!("experiment.split_vote.y_axis"),
        unit: AxisUnit::Percent,
        sliders: &[NODES],
        x_values: |_| (2..=20).collect(),
        curves: &[Curve {
            accuracy: Accuracy::Exact,
            name: key!("experiment.split_vote.exact"),
            evaluate: |params, spread| quorums::split_vote(params[0], 0, spread.into()),
        }],
        simulation: MonteCarlo {
            sweep: |params, spread| {
                let mut scenario =
                    scenario_with_params("raft", &[("nodes", params[0]), ("timeout_ms", 250)]);
                scenario.schedule.clear();
                // Election timeouts are 4 to 8 times `timeout_ms`, so they span 1,000 ms.
                let delay_micros = Micros::from_millis(1_000).0 / u64::from(spread);
                scenario.network.delay = Delay::Fixed(Micros(delay_micros));
                Sweep::new(scenario, Micros::from_millis(20_000))
            },
            estimate: |summary| proportion(summary.split_vote_runs, summary.runs),
        },
    },
];

fn fraction(percent: u32) -> f64 {
    f64::from(percent) / 100.0
}

/// Estimates a probability from the number of successful trials.
fn proportion(successes: u64, trials: u64) -> Estimate {
    let trials = trials.max(1) as f64;
    let value = successes as f64 / trials;
    Estimate {
        value,
        // Bound the variance from below, so that estimates of 0 and 1 have a nonzero error.
        standard_error: libm::sqrt((value * (1.0 - value)).max(1.0 / (4.0 * trials)) / trials),
    }
}

const fn write(at_ms: u64) -> (u64, Command) {
    let key = Key(0);
    (at_ms, Command::Write { key, value: 4 })
}

const fn read(at_ms: u64) -> (u64, Command) {
    (at_ms, Command::Read { key: Key(0) })
}

/// Schedules a request from the first client to the first node.
fn request((at_ms, command): (u64, Command)) -> TimedAction {
    TimedAction {
        at: Micros::from_millis(at_ms),
        action: Action::Request {
            client: ClientId(0),
            node: Some(NodeId(0)),
            command,
        },
    }
}

fn scenario_with_params(protocol: &str, params: &[(&str, u32)]) -> Scenario {
    let params = params.iter();
    let params = params.map(|(id, value)| ((*id).to_owned(), ParamValue::Number(*value)));
    Scenario {
        params: params.into_iter().collect(),
        ..catalog::default_for_protocol(protocol)
    }
}

/// Builds a register scenario that matches the formulas' model: single-phase writes and no read
/// repair. Quorums default to a majority.
fn register_scenario(
    nodes: u32,
    params: &[(&str, u32)],
    delay: Delay,
    commands: &[(u64, Command)],
) -> Scenario {
    let quorum = majority(nodes as u8).into();
    let defaults = [("nodes", nodes), ("read", quorum), ("write", quorum)];
    let all_params: Vec<(&str, u32)> = defaults.iter().chain(params).copied().collect();
    let mut scenario = scenario_with_params("register", &all_params);
    for name in ["read_before_write", "write_back"] {
        let disabled = (name.to_owned(), ParamValue::switch(false));
        scenario.params.extend([disabled]);
    }
    scenario.network.delay = delay;
    scenario.clients.timeout = Micros::from_millis(500);
    scenario.schedule = commands.iter().copied().map(request).collect();
    scenario
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each simulated estimate must be within 4.5 standard errors of the exact curve.
    #[test]
    fn simulations_match_exact_formulas() {
        let mut mismatches = Vec::new();
        for experiment in &EXPERIMENTS {
            let params: Vec<u32> = experiment.sliders.iter().map(|knob| knob.default).collect();
            let exact = &experiment.curves[0];
            assert_eq!(exact.accuracy, Accuracy::Exact);
            for x in (experiment.x_values)(&params).into_iter().step_by(3) {
                let sweep = (experiment.simulation.sweep)(&params, x);
                let run = |seed| sweep.run(seed).expect("the scenario is valid");
                let outcomes: Vec<_> = (1..=500).map(run).collect();
                let Estimate {
                    value,
                    standard_error,
                } = (experiment.simulation.estimate)(&SweepSummary::of(&outcomes));
                let expected = (exact.evaluate)(&params, x);
                let deviation = (value - expected).abs();
                let name = experiment.id;
                println!("{name} {x}: {value:.4} ± {standard_error:.4}, {expected:.4}");
                if deviation > 4.5 * standard_error + 1e-9 {
                    mismatches.push(format!(
                        "{name} {x}: {value:.4} ± {standard_error:.4}, not {expected:.4}"
                    ));
                }
            }
        }
        assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
    }
}
