//! Experiments that plot closed-form results against Monte Carlo simulations of the same system.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::key;
use quorate_core::op::{Command, Key};
use quorate_protocols::common::quorum::majority;
use quorate_protocols::params::ParamValue;
use quorate_run::sweep::{Summary, Sweep};
use quorate_sim::action::{Action, Intervention};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::{Scenario, catalog};

use crate::formulas::{chains, quorums};

/// A plot of one quantity, computed both by formulas and by simulation.
///
/// The function pointers take the current slider values, in the order of `knobs`.
pub struct Question {
    pub id: &'static str,
    /// The question that the experiment answers.
    pub asks: TextKey,
    pub across: TextKey,
    pub up: TextKey,
    pub unit: Unit,
    pub knobs: &'static [Knob],
    /// Returns the x values, which must be evenly spaced.
    pub range: fn(&[u32]) -> Vec<u32>,
    /// The formulas to plot. The first must be exact.
    pub curves: &'static [Curve],
    pub runs: Runs,
}

/// The unit and scale of the y axis.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Unit {
    /// A fraction from 0 to 1, shown as a percentage.
    Percent,
    /// A percentage on a logarithmic scale, on which 90 %, 99 % and 99.9 % are evenly spaced.
    Nines,
    Plain,
}

/// An experiment parameter that the user sets with a slider. The bounds are inclusive.
pub struct Knob {
    pub id: &'static str,
    pub name: TextKey,
    pub from: u32,
    pub to: u32,
    pub usual: u32,
}

/// How well a curve describes the simulated system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Worth {
    Exact,
    /// An approximation, or exact for a simpler model.
    Near,
    /// Asserted by one of the source articles, and not necessarily true.
    Claimed,
}

/// A formula to plot.
pub struct Curve {
    pub worth: Worth,
    pub name: TextKey,
    /// Computes y from the slider values and x.
    pub of: fn(&[u32], u32) -> f64,
}

/// The Monte Carlo side of an experiment.
pub struct Runs {
    /// Builds the seed sweep for the slider values and x.
    pub sweep: fn(&[u32], u32) -> Sweep,
    /// Extracts y from the results of the sweep.
    pub measured: fn(&Summary) -> Measured,
}

/// An estimate and its standard error.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Measured {
    pub value: f64,
    pub error: f64,
}

const fn knob(id: &'static str, name: TextKey, range: (u32, u32), usual: u32) -> Knob {
    Knob {
        id,
        name,
        from: range.0,
        to: range.1,
        usual,
    }
}

const NODES: Knob = knob("nodes", key!("numbers.knob.nodes"), (1, 15), 5);

/// The mean one-way message delay in the simulations.
const DELAY: Micros = Micros::from_millis(40);

pub const QUESTIONS: [Question; 7] = [
    Question {
        id: "availability",
        asks: key!("numbers.availability"),
        across: key!("numbers.nodes"),
        up: key!("numbers.availability.up"),
        unit: Unit::Nines,
        knobs: &[knob("up", key!("numbers.knob.up"), (50, 99), 90)],
        range: |_| (1..=11).collect(),
        curves: &[
            Curve {
                worth: Worth::Exact,
                name: key!("numbers.availability.exact"),
                of: |set, nodes| quorums::availability(nodes, nodes / 2 + 1, part(set[0])),
            },
            Curve {
                worth: Worth::Claimed,
                name: key!("numbers.availability.claimed"),
                of: |_, nodes| {
                    let need = nodes / 2 + 1;
                    quorums::choose(nodes, need) / libm::pow(2.0, nodes.into())
                },
            },
        ],
        runs: Runs {
            sweep: |set, nodes| {
                let scenario = register(nodes, &[], Delay::Fixed(DELAY), &[read(100)]);
                Sweep {
                    up_permille: set[0] as u16 * 10,
                    ..Sweep::new(scenario, Micros::from_millis(10_000))
                }
            },
            measured: |all| proportion(all.served, all.runs),
        },
    },
    Question {
        id: "wait",
        asks: key!("numbers.wait"),
        across: key!("numbers.wait.across"),
        up: key!("numbers.wait.up"),
        unit: Unit::Plain,
        knobs: &[NODES],
        range: |set| (1..=set[0]).collect(),
        curves: &[
            Curve {
                worth: Worth::Exact,
                name: key!("numbers.wait.exact"),
                of: |set, need| 2.0 + quorums::wait_for_round_trips(set[0] - 1, need - 1),
            },
            Curve {
                worth: Worth::Near,
                name: key!("numbers.wait.near"),
                of: |set, need| quorums::wait(set[0], need),
            },
            Curve {
                worth: Worth::Claimed,
                name: key!("numbers.wait.claimed"),
                of: |set, _| {
                    let nodes = f64::from(set[0]);
                    let p = 0.5 + 0.5 * 0.1 / (nodes - 1.0).max(1.0);
                    nodes * 0.5 * p * (1.0 - p)
                },
            },
        ],
        runs: Runs {
            sweep: |set, need| {
                let quorums = [("write", need), ("read", 1)];
                let delay = Delay::Exponential {
                    min: Micros::ZERO,
                    mean: DELAY,
                };
                let mut scenario = register(set[0], &quorums, delay, &[write(100)]);
                // Use long timeouts so that neither nodes nor clients retry.
                let patience = ParamValue::Number(10_000);
                scenario.params.insert("patience_ms".to_owned(), patience);
                scenario.clients.patience = Micros::from_millis(60_000);
                Sweep::new(scenario, Micros::from_millis(9_000))
            },
            measured: |all| Measured {
                value: all.mean.0 as f64 / DELAY.0 as f64,
                error: all.deviation.0 as f64
                    / DELAY.0 as f64
                    / libm::sqrt(all.answered.max(1) as f64),
            },
        },
    },
    Question {
        id: "staleness",
        asks: key!("numbers.staleness"),
        across: key!("numbers.staleness.across"),
        up: key!("numbers.staleness.up"),
        unit: Unit::Percent,
        knobs: &[
            knob("nodes", key!("numbers.knob.nodes"), (1, 9), 5),
            knob("write", key!("numbers.knob.write"), (1, 9), 2),
        ],
        range: |set| (1..=set[0]).collect(),
        curves: &[Curve {
            worth: Worth::Exact,
            name: key!("numbers.staleness.exact"),
            of: |set, read| 1.0 - quorums::staleness(set[0], read, set[1].min(set[0]), 1),
        }],
        runs: Runs {
            sweep: |set, asked| {
                let quorums = [("write", set[1].min(set[0])), ("read", asked)];
                let commands = [write(100), read(2_000)];
                let mut scenario = register(set[0], &quorums, Delay::Fixed(DELAY), &commands);
                let by_lot = ParamValue::Word("random".to_owned());
                scenario.params.insert("choice".to_owned(), by_lot);
                Sweep::new(scenario, Micros::from_millis(4_000))
            },
            measured: |all| proportion(all.stale, all.reads),
        },
    },
    Question {
        id: "messages",
        asks: key!("numbers.messages"),
        across: key!("numbers.nodes"),
        up: key!("numbers.messages.up"),
        unit: Unit::Plain,
        knobs: &[],
        range: |_| (1..=15).collect(),
        curves: &[
            Curve {
                worth: Worth::Exact,
                name: key!("numbers.messages.peers"),
                of: |_, nodes| quorums::messages_among_peers(nodes).into(),
            },
            Curve {
                worth: Worth::Near,
                name: key!("numbers.messages.leader"),
                of: |_, nodes| quorums::messages_with_leader(nodes).into(),
            },
            Curve {
                worth: Worth::Claimed,
                name: key!("numbers.messages.claimed"),
                of: |_, _| quorums::messages_among_peers(3).into(),
            },
        ],
        runs: Runs {
            sweep: |_, nodes| {
                let mut scenario = catalog::vote("peer", nodes);
                scenario.plan = vec![request(write(500))];
                scenario.network.delay = Delay::Fixed(DELAY);
                Sweep {
                    from: Micros::from_millis(450),
                    ..Sweep::new(scenario, Micros::from_millis(700))
                }
            },
            measured: |all| Measured {
                value: all.messages,
                error: 0.0,
            },
        },
    },
    Question {
        id: "double-spend",
        asks: key!("numbers.double_spend"),
        across: key!("numbers.double_spend.across"),
        up: key!("numbers.double_spend.up"),
        unit: Unit::Percent,
        knobs: &[knob("share", key!("numbers.knob.share"), (1, 49), 30)],
        range: |_| (1..=10).collect(),
        curves: &[
            Curve {
                worth: Worth::Exact,
                name: key!("numbers.double_spend.exact"),
                of: |set, depth| chains::double_spend(part(set[0]), depth, 0),
            },
            Curve {
                worth: Worth::Near,
                name: key!("numbers.double_spend.near"),
                of: |set, depth| chains::double_spend_by_poisson(part(set[0]), depth),
            },
        ],
        runs: Runs {
            sweep: |set, depth| {
                let every = 1_000;
                let params = [("share", set[0]), ("depth", depth), ("every_ms", every)];
                let mut scenario = Scenario {
                    plan: vec![request(write(100))],
                    ..with("chain", &params)
                };
                let attack = ParamValue::Word("double_spend".to_owned());
                scenario.params.insert("attack".to_owned(), attack);
                scenario.network.delay = Delay::Fixed(Micros::from_millis(1));
                scenario.clients.patience = Micros::from_millis(60_000);
                Sweep::new(scenario, Micros::from_millis(400_000))
            },
            measured: |all| proportion(all.lost, all.runs),
        },
    },
    Question {
        id: "selfish-mining",
        asks: key!("numbers.selfish"),
        across: key!("numbers.selfish.across"),
        up: key!("numbers.selfish.up"),
        unit: Unit::Percent,
        knobs: &[],
        range: |_| (5..=45).step_by(5).collect(),
        curves: &[
            Curve {
                worth: Worth::Exact,
                name: key!("numbers.selfish.exact"),
                of: |_, share| chains::selfish_mining(part(share), 0.0),
            },
            Curve {
                worth: Worth::Near,
                name: key!("numbers.selfish.fair"),
                of: |_, share| part(share),
            },
        ],
        runs: Runs {
            sweep: |_, share| {
                let mut scenario = with("chain", &[("share", share), ("every_ms", 1_000)]);
                let attack = ParamValue::Word("withhold".to_owned());
                scenario.params.insert("attack".to_owned(), attack);
                scenario.network.delay = Delay::Fixed(Micros::from_millis(1));
                scenario.plan.clear();
                Sweep::new(scenario, Micros::from_millis(80_000))
            },
            measured: |all| proportion(all.mined, all.blocks),
        },
    },
    Question {
        id: "split-vote",
        asks: key!("numbers.split_vote"),
        across: key!("numbers.split_vote.across"),
        up: key!("numbers.split_vote.up"),
        unit: Unit::Percent,
        knobs: &[NODES],
        range: |_| (2..=20).collect(),
        curves: &[Curve {
            worth: Worth::Exact,
            name: key!("numbers.split_vote.exact"),
            of: |set, spread| quorums::split_vote(set[0], 0, spread.into()),
        }],
        runs: Runs {
            sweep: |set, spread| {
                let mut scenario = with("raft", &[("nodes", set[0]), ("patience_ms", 250)]);
                scenario.plan.clear();
                // Election timeouts are 4 to 8 times `patience_ms`, so they span 1,000 ms.
                let message = Micros::from_millis(1_000).0 / u64::from(spread);
                scenario.network.delay = Delay::Fixed(Micros(message));
                Sweep::new(scenario, Micros::from_millis(20_000))
            },
            measured: |all| proportion(all.split, all.runs),
        },
    },
];

fn part(percent: u32) -> f64 {
    f64::from(percent) / 100.0
}

/// Estimates a probability from the number of successful trials.
fn proportion(successes: u64, trials: u64) -> Measured {
    let trials = trials.max(1) as f64;
    let value = successes as f64 / trials;
    Measured {
        value,
        // Bound the variance from below, so that estimates of 0 and 1 have a nonzero error.
        error: libm::sqrt((value * (1.0 - value)).max(1.0 / (4.0 * trials)) / trials),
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
fn request((at_ms, command): (u64, Command)) -> Intervention {
    Intervention {
        at: Micros::from_millis(at_ms),
        action: Action::Request {
            client: ClientId(0),
            node: Some(NodeId(0)),
            command,
        },
    }
}

fn with(protocol: &str, params: &[(&str, u32)]) -> Scenario {
    let params = params.iter();
    let params = params.map(|(id, value)| ((*id).to_owned(), ParamValue::Number(*value)));
    Scenario {
        params: params.into_iter().collect(),
        ..catalog::plain(protocol)
    }
}

/// Builds a register scenario that matches the formulas' model: single-phase writes and no read
/// repair. Quorums default to a majority.
fn register(nodes: u32, params: &[(&str, u32)], delay: Delay, all: &[(u64, Command)]) -> Scenario {
    let need = majority(nodes as u8).into();
    let usual = [("nodes", nodes), ("read", need), ("write", need)];
    let all_params: Vec<(&str, u32)> = usual.iter().chain(params).copied().collect();
    let mut scenario = with("register", &all_params);
    for name in ["ask_first", "write_back"] {
        let disabled = (name.to_owned(), ParamValue::switch(false));
        scenario.params.extend([disabled]);
    }
    scenario.network.delay = delay;
    scenario.clients.patience = Micros::from_millis(500);
    scenario.plan = all.iter().copied().map(request).collect();
    scenario
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each simulated estimate must be within 4.5 standard errors of the exact curve.
    #[test]
    fn each_formula_is_met_by_runs_of_its_own_model() {
        let mut wrong = Vec::new();
        for question in &QUESTIONS {
            let set: Vec<u32> = question.knobs.iter().map(|knob| knob.usual).collect();
            let exact = &question.curves[0];
            assert_eq!(exact.worth, Worth::Exact);
            for at in (question.range)(&set).into_iter().step_by(3) {
                let sweep = (question.runs.sweep)(&set, at);
                let run = |seed| sweep.run(seed).expect("the scenario is valid");
                let outcomes: Vec<_> = (1..=500).map(run).collect();
                let Measured { value, error } = (question.runs.measured)(&Summary::of(&outcomes));
                let wanted = (exact.of)(&set, at);
                let far = (value - wanted).abs();
                let name = question.id;
                println!("{name} {at}: {value:.4} ± {error:.4}, {wanted:.4}");
                if far > 4.5 * error + 1e-9 {
                    wrong.push(format!(
                        "{name} {at}: {value:.4} ± {error:.4}, not {wanted:.4}"
                    ));
                }
            }
        }
        assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    }
}
