//! Model checks single-decree Paxos on three nodes, over all message orders.

use quorate_check::cluster::Cluster;
use quorate_check::cluster::budgets::{Budgets, Cost};
use quorate_check::cluster::scripted_clients::Planned;
use quorate_check::model_checker::search::{Explorer, Limits, Order, Stats};
use quorate_core::ids::{Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocols::PropertyId;
use quorate_protocols::paxos::quorums::{Quorums, System};
use quorate_protocols::paxos::single::SinglePaxos;
use quorate_protocols::paxos::{Broken, Config};
use quorate_test_support::tier;

const X: Key = Key(0);

const MAX_STATES: u32 = 2_600_000;

/// Returns the state limit of a search that is expected to find nothing.
fn max_safe_states() -> u32 {
    tier::scaled(50_000, MAX_STATES)
}

/// Only the soak tier explores safe configurations to the end.
fn assert_exhaustive_in_soak(stats: Stats) {
    assert!(stats.complete || !tier::is_soak(), "{stats:?}");
}

fn config(q1: u8, q2: u8) -> Config {
    Config {
        quorums: Quorums {
            nodes: 3,
            system: System::Sizes { q1, q2 },
            apart: false,
        },
        back_off: true,
        broken: Broken::default(),
        patience: Micros::from_millis(250),
    }
}

fn write(value: u32, node: u8) -> (Command, Option<NodeId>) {
    (Command::Write { key: X, value }, Some(NodeId(node)))
}

fn read(node: u8) -> (Command, Option<NodeId>) {
    (Command::Read { key: X }, Some(NodeId(node)))
}

/// Explores until both agreement and survival are violated, or no states are left. Returns the
/// violated properties.
fn explore(
    config: Config,
    scripts: Vec<Vec<(Command, Option<NodeId>)>>,
    budgets: Budgets,
    promises: &[PropertyId],
    max_states: u32,
) -> (Stats, Vec<PropertyId>) {
    let clients = Planned {
        answers_needed: 1,
        refuses_for_all: true,
        may_double: false,
        nodes: 3,
        contacts: vec![NodeId(0); scripts.len()],
        scripts,
        choose_when: promises.contains(&PropertyId::Linearizable),
    };
    let model = Cluster::new(SinglePaxos(config), clients, budgets, promises);
    let limits = Limits {
        states: max_states,
        ..Limits::NONE
    };
    let mut explorer = Explorer::new(model, Order::Breadth, limits);
    let mut progress = explorer.stats();
    while !progress.done && explorer.findings().len() < 2 {
        progress = explorer.run(1_000);
    }
    let broken = explorer.findings().iter().map(|found| found.promise);
    let mut broken: Vec<_> = broken.collect();
    broken.sort_unstable();
    (progress, broken)
}

/// Checks the Flexible Paxos theorem (Howard, Malkhi and Spiegelman) and its converse for all
/// quorum sizes, with two proposers that use one ballot each.
#[test]
fn one_value_is_chosen_exactly_when_the_quorums_meet() {
    for q1 in 1..=3 {
        for q2 in 1..=3 {
            let rivals = vec![vec![write(1, 0)], vec![write(2, 1)]];
            let promises = [
                PropertyId::Agreement,
                PropertyId::Survival,
                PropertyId::Commits,
            ];
            let quorums_intersect = q1 + q2 > 3;
            let max_states = if quorums_intersect {
                max_safe_states()
            } else {
                MAX_STATES
            };
            let (progress, broken) =
                explore(config(q1, q2), rivals, Budgets::NONE, &promises, max_states);
            println!(
                "Q1 {q1}, Q2 {q2}: {} states, violated {broken:?}",
                progress.unique
            );
            let name = format!("Q1 {q1}, Q2 {q2}: {progress:?}");
            if quorums_intersect {
                assert_eq!(broken, [], "{name}");
                assert_exhaustive_in_soak(progress);
            } else {
                assert_eq!(
                    broken,
                    [PropertyId::Agreement, PropertyId::Survival],
                    "{name}"
                );
            }
        }
    }
}

/// One acceptor may crash and restart. `known_bugs::paxos` in `quorate-run` has quick versions.
#[test]
#[ignore = "soak"]
fn only_disabled_rules_violate_safety() {
    let budgets = Budgets::NONE.with(Cost::Kill, 1).with(Cost::Restart, 1);
    let table = [
        (Broken::default(), vec![]),
        (
            Broken {
                forget_promise: true,
                ..Broken::default()
            },
            vec![PropertyId::Agreement, PropertyId::Survival],
        ),
        (
            Broken {
                ignore_learnt: true,
                ..Broken::default()
            },
            vec![PropertyId::Agreement, PropertyId::Survival],
        ),
    ];
    for (broken_rules, expected) in table {
        let config = Config {
            broken: broken_rules,
            ..config(2, 2)
        };
        let rivals = vec![vec![write(1, 0)], vec![write(2, 1)]];
        let promises = [
            PropertyId::Agreement,
            PropertyId::Survival,
            PropertyId::Commits,
        ];
        let max_states = if expected.is_empty() {
            max_safe_states()
        } else {
            MAX_STATES
        };
        let (progress, broken) = explore(config, rivals, budgets, &promises, max_states);
        println!(
            "{broken_rules:?}: {} states, violated {broken:?}",
            progress.unique
        );
        assert_eq!(broken, expected, "{broken_rules:?}: {progress:?}");
        if broken.is_empty() {
            assert_exhaustive_in_soak(progress);
        }
    }
}

#[test]
fn reads_of_a_single_decree_are_linearizable() {
    let table = [
        (vec![vec![write(1, 0), read(1)]], true),
        (vec![vec![write(1, 0)], vec![read(1)]], true),
        // Too large to explore completely.
        (vec![vec![write(1, 0)], vec![read(1), read(2)]], false),
    ];
    for (scripts, complete) in table {
        let name = format!("{scripts:?}");
        let promises = [PropertyId::Linearizable];
        let (progress, broken) = explore(
            config(2, 2),
            scripts,
            Budgets::NONE,
            &promises,
            max_safe_states(),
        );
        println!("{name}: {} states", progress.unique);
        assert_eq!(broken, [], "{name}: {progress:?}");
        if complete {
            assert_exhaustive_in_soak(progress);
        }
    }
}
