//! The built-in experiments. In each closure, `sliders[i]` is the value of the experiment's `i`-th
//! slider, and the second argument is the value on the x axis.

use std::ops::RangeInclusive;

use quorate_core::i18n::TextKey;
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_protocol_api::params::ParamValue;
use quorate_run::catalog;
use quorate_run::sweep::Sweep;
use quorate_run::sweep::experiment::{
    Accuracy, AxisUnit, Curve, Estimate, Experiment, MonteCarlo, Slider,
};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::Scenario;

use super::scenarios::{
    SERVICE_MS, random_reads, read_at_ms, register_scenario, scenario_with_params, write_at_ms,
};
use crate::experiments::formulas::{chains, quorums};

/// Defines a slider with its range and initial value.
const fn slider(
    id: &'static str,
    name: TextKey,
    range: RangeInclusive<u32>,
    default: u32,
) -> Slider {
    Slider {
        id,
        name,
        min: *range.start(),
        max: *range.end(),
        default,
        limited_by: None,
    }
}

const NODES: Slider = slider("nodes", key!("experiment.slider.nodes"), 1..=15, 5);

/// The mean one-way message delay in the simulations.
const MEAN_DELAY: Micros = Micros::from_millis(40);

/// The experiments, in the order in which the app lists them.
pub const EXPERIMENTS: [Experiment; 8] = [
    Experiment {
        id: "availability",
        question: key!("experiment.availability"),
        x_label: key!("experiment.nodes"),
        is_x_cluster_size: true,
        y_label: key!("experiment.availability.y_axis"),
        unit: AxisUnit::Nines,
        sliders: &[slider("up", key!("experiment.slider.uptime"), 50..=99, 90)],
        x_values: |_| (1..=11).collect(),
        initial_x: NODES.default,
        curves: &[
            Curve {
                accuracy: Accuracy::Exact,
                name: key!("experiment.availability.exact"),
                evaluate: |sliders, nodes| {
                    quorums::availability(nodes, nodes / 2 + 1, fraction(sliders[0])).value()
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
            sweep: |sliders, nodes| {
                let scenario =
                    register_scenario(nodes, &[], Delay::Fixed(MEAN_DELAY), &[read_at_ms(100)]);
                Sweep {
                    up_permille: sliders[0] as u16 * 10,
                    ..Sweep::new(scenario, Micros::from_millis(10_000))
                }
            },
            estimate: Some(|summary| proportion(summary.fully_served_runs, summary.runs)),
        },
    },
    Experiment {
        id: "wait",
        question: key!("experiment.wait"),
        x_label: key!("experiment.wait.x_axis"),
        is_x_cluster_size: false,
        y_label: key!("experiment.wait.y_axis"),
        unit: AxisUnit::Plain,
        sliders: &[NODES],
        x_values: |sliders| (1..=sliders[0]).collect(),
        initial_x: 3,
        curves: &[
            Curve {
                accuracy: Accuracy::Exact,
                name: key!("experiment.wait.exact"),
                evaluate: |sliders, quorum| {
                    // The client's request and its response take one mean delay each.
                    2.0 + quorums::expected_round_trip_wait(sliders[0] - 1, quorum - 1)
                },
            },
            Curve {
                accuracy: Accuracy::Approximate,
                name: key!("experiment.wait.approximate"),
                evaluate: |sliders, quorum| quorums::expected_wait(sliders[0], quorum),
            },
            Curve {
                accuracy: Accuracy::Claimed,
                name: key!("experiment.wait.claimed"),
                evaluate: |sliders, _| {
                    // The formula and the example constants from the published article that this
                    // curve examines.
                    let nodes = f64::from(sliders[0]);
                    let p = 0.5 + 0.5 * 0.1 / (nodes - 1.0).max(1.0);
                    nodes * 0.5 * p * (1.0 - p)
                },
            },
        ],
        simulation: MonteCarlo {
            sweep: |sliders, quorum| {
                let quorums = [("write", quorum), ("read", 1)];
                let delay = Delay::Exponential {
                    min: Micros::ZERO,
                    mean: MEAN_DELAY,
                };
                let mut scenario =
                    register_scenario(sliders[0], &quorums, delay, &[write_at_ms(100)]);
                // Use long timeouts so that neither nodes nor clients retry.
                let timeout = ParamValue::Number(10_000);
                scenario.params.insert("timeout_ms".to_owned(), timeout);
                scenario.clients.timeout = Micros::from_millis(60_000);
                Sweep::new(scenario, Micros::from_millis(9_000))
            },
            estimate: Some(|summary| Estimate {
                value: summary.mean.0 as f64 / MEAN_DELAY.0 as f64,
                standard_error: summary.std_dev.0 as f64
                    / MEAN_DELAY.0 as f64
                    / libm::sqrt(summary.answered.max(1) as f64),
            }),
        },
    },
    Experiment {
        id: "staleness",
        question: key!("experiment.staleness"),
        x_label: key!("experiment.staleness.x_axis"),
        is_x_cluster_size: false,
        y_label: key!("experiment.staleness.y_axis"),
        unit: AxisUnit::Percent,
        sliders: &[
            slider("nodes", key!("experiment.slider.nodes"), 1..=9, 5),
            Slider {
                limited_by: Some(0),
                ..slider("write", key!("experiment.slider.write"), 1..=9, 2)
            },
        ],
        x_values: |sliders| (1..=sliders[0]).collect(),
        initial_x: 3,
        curves: &[Curve {
            accuracy: Accuracy::Exact,
            name: key!("experiment.staleness.exact"),
            evaluate: |sliders, read| {
                let is_fresh =
                    quorums::probability_within_versions(sliders[0], read, sliders[1], 1);
                is_fresh.complement().value()
            },
        }],
        simulation: MonteCarlo {
            sweep: |sliders, read_quorum| {
                let quorums = [("write", sliders[1]), ("read", read_quorum)];
                let requests = [write_at_ms(100), read_at_ms(2_000)];
                let mut scenario =
                    register_scenario(sliders[0], &quorums, Delay::Fixed(MEAN_DELAY), &requests);
                let random = ParamValue::Text("random".to_owned());
                scenario
                    .params
                    .insert("replica_selection".to_owned(), random);
                Sweep::new(scenario, Micros::from_millis(4_000))
            },
            estimate: Some(|summary| proportion(summary.stale_reads, summary.reads)),
        },
    },
    Experiment {
        id: "messages",
        question: key!("experiment.messages"),
        x_label: key!("experiment.nodes"),
        is_x_cluster_size: true,
        y_label: key!("experiment.messages.y_axis"),
        unit: AxisUnit::Plain,
        sliders: &[],
        x_values: |_| (1..=15).collect(),
        initial_x: NODES.default,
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
                scenario.schedule = vec![write_at_ms(500)];
                scenario.network.delay = Delay::Fixed(MEAN_DELAY);
                Sweep {
                    from: Micros::from_millis(450),
                    ..Sweep::new(scenario, Micros::from_millis(700))
                }
            },
            estimate: Some(|summary| Estimate {
                value: summary.messages,
                standard_error: 0.0,
            }),
        },
    },
    Experiment {
        id: "capacity",
        question: key!("experiment.capacity"),
        x_label: key!("experiment.nodes"),
        is_x_cluster_size: true,
        y_label: key!("experiment.capacity.y_axis"),
        unit: AxisUnit::Plain,
        sliders: &[slider(
            "replicas",
            key!("experiment.slider.replicas"),
            3..=12,
            3,
        )],
        x_values: |_| (3..=12).collect(),
        initial_x: NODES.default,
        curves: &[
            Curve {
                accuracy: Accuracy::Exact,
                name: key!("experiment.capacity.sharded"),
                evaluate: |sliders, nodes| {
                    quorums::capacity(nodes, sliders[0].min(nodes), SERVICE_MS)
                },
            },
            Curve {
                accuracy: Accuracy::Approximate,
                name: key!("experiment.capacity.replicated"),
                evaluate: |_, nodes| quorums::capacity(nodes, nodes, SERVICE_MS),
            },
        ],
        simulation: MonteCarlo {
            sweep: |sliders, nodes| random_reads(nodes, sliders[0].min(nodes)),
            estimate: Some(|summary| {
                // The capacity is inversely proportional to the busiest node's share of the reads,
                // so both have the same relative error.
                let capacity = summary.capacity.unwrap_or_default();
                let load = 1_000.0 / f64::from(SERVICE_MS) / capacity;
                let variance = (1.0 - load).max(0.0) / (load * summary.answered.max(1) as f64);
                Estimate {
                    value: capacity,
                    standard_error: capacity * libm::sqrt(variance),
                }
            }),
        },
    },
    Experiment {
        id: "double-spend",
        question: key!("experiment.double_spend"),
        x_label: key!("experiment.double_spend.x_axis"),
        is_x_cluster_size: false,
        y_label: key!("experiment.double_spend.y_axis"),
        unit: AxisUnit::Percent,
        sliders: &[slider(
            "attacker_share",
            key!("experiment.slider.share"),
            1..=49,
            30,
        )],
        x_values: |_| (1..=10).collect(),
        initial_x: 3,
        curves: &[
            Curve {
                accuracy: Accuracy::Exact,
                name: key!("experiment.double_spend.exact"),
                evaluate: |sliders, depth| {
                    chains::double_spend(fraction(sliders[0]), depth, 0).value()
                },
            },
            Curve {
                accuracy: Accuracy::Approximate,
                name: key!("experiment.double_spend.approximate"),
                evaluate: |sliders, depth| {
                    chains::double_spend_poisson(fraction(sliders[0]), depth).value()
                },
            },
        ],
        simulation: MonteCarlo {
            sweep: |sliders, depth| {
                let block_interval_ms = 1_000;
                let params = [
                    ("attacker_share", sliders[0]),
                    ("confirmations", depth),
                    ("block_interval_ms", block_interval_ms),
                ];
                let mut scenario = Scenario {
                    schedule: vec![write_at_ms(100)],
                    ..scenario_with_params("blockchain", &params)
                };
                let attack = ParamValue::Text("double_spend".to_owned());
                scenario.params.insert("attack".to_owned(), attack);
                scenario.network.delay = Delay::Fixed(Micros::from_millis(1));
                scenario.clients.timeout = Micros::from_millis(60_000);
                Sweep::new(scenario, Micros::from_millis(400_000))
            },
            // The simulated attacker gives up when it is far behind.
            estimate: None,
        },
    },
    Experiment {
        id: "selfish-mining",
        question: key!("experiment.selfish"),
        x_label: key!("experiment.selfish.x_axis"),
        is_x_cluster_size: false,
        y_label: key!("experiment.selfish.y_axis"),
        unit: AxisUnit::Percent,
        sliders: &[],
        x_values: |_| (5..=45).step_by(5).collect(),
        initial_x: 15,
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
            // A run ends in the middle of a race, and the long races are those that the attacker wins.
            estimate: None,
        },
    },
    Experiment {
        id: "split-vote",
        question: key!("experiment.split_vote"),
        x_label: key!("experiment.split_vote.x_axis"),
        is_x_cluster_size: false,
        y_label: key!("experiment.split_vote.y_axis"),
        unit: AxisUnit::Percent,
        sliders: &[NODES],
        x_values: |_| (2..=20).collect(),
        initial_x: 4,
        curves: &[Curve {
            accuracy: Accuracy::Exact,
            name: key!("experiment.split_vote.exact"),
            evaluate: |sliders, spread| quorums::split_vote(sliders[0], 0, spread.into()).value(),
        }],
        simulation: MonteCarlo {
            sweep: |sliders, spread| {
                let mut scenario =
                    scenario_with_params("raft", &[("nodes", sliders[0]), ("timeout_ms", 250)]);
                scenario.schedule.clear();
                // Election timeouts are 4 to 8 times `timeout_ms`, so they span 1,000 ms.
                let delay_micros = Micros::from_millis(1_000).0 / u64::from(spread);
                scenario.network.delay = Delay::Fixed(Micros(delay_micros));
                // By then, the first election has a winner or the second has begun.
                Sweep::new(scenario, Micros::from_millis(5_000))
            },
            estimate: Some(|summary| proportion(summary.split_vote_runs, summary.runs)),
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
        // An outcome that never occurred can have a probability of up to 3 / trials, with 95%
        // confidence. Two standard errors must cover that.
        standard_error: libm::sqrt(value * (1.0 - value) / trials).max(1.5 / trials),
    }
}
