//! Model checks single-decree Paxos on three nodes, over all message orders.

use quorate_check::cluster::Cluster;
use quorate_check::cluster::budgets::Budgets;
use quorate_check::cluster::scripted_clients::ScriptedClients;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStats, SearchStrategy};
use quorate_core::ids::{Micros, NodeId};
use quorate_core::op::{Command, Key, Response};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocols::common::LogLimits;
use quorate_protocols::paxos::quorums::{QuorumSystem, Quorums};
use quorate_protocols::paxos::single::SinglePaxos;
use quorate_protocols::paxos::{Config, Defects};
use quorate_sim::client::QueuedRequest;
use quorate_test_support::tier;

const X: Key = Key(0);
/// The number of safety properties checked: agreement, and that no decided value is lost.
const SAFETY_PROPERTY_COUNT: usize = 2;

const MAX_STATES: u32 = 2_600_000;

/// Returns the state limit of a search that is expected to find nothing.
fn max_safe_states() -> u32 {
    tier::quick_or_soak(50_000, MAX_STATES)
}

/// Asserts that the search was exhaustive, but only in the long-running soak tests. Ordinary test
/// runs stop at a state limit.
fn assert_exhaustive_in_soak(stats: SearchStats) {
    assert!(stats.complete || !tier::is_soak(), "{stats:?}");
}

/// Returns three nodes with quorums of size `q1` in phase 1 and `q2` in phase 2.
fn config(q1: u8, q2: u8) -> Config {
    Config {
        quorums: Quorums {
            nodes: 3,
            system: QuorumSystem::Sizes { q1, q2 },
            allow_disjoint: false,
        },
        back_off: true,
        limits: LogLimits::default(),
        defects: Defects::default(),
        timeout: Micros::from_millis(250),
    }
}

fn write(value: u32, node: u8) -> QueuedRequest {
    QueuedRequest {
        node: Some(NodeId(node)),
        ..QueuedRequest::new(Command::Write { key: X, value })
    }
}

fn read(node: u8) -> QueuedRequest {
    QueuedRequest {
        node: Some(NodeId(node)),
        ..QueuedRequest::new(Command::Read { key: X })
    }
}

/// Explores until both agreement and durability are violated, or no states are left. Returns the
/// violated properties.
fn explore(
    config: Config,
    scripts: Vec<Vec<QueuedRequest>>,
    budgets: Budgets,
    properties: &[PropertyId],
    max_states: u32,
) -> (SearchStats, Vec<PropertyId>) {
    let clients = ScriptedClients {
        replies_needed: 1,
        rejection_is_final: true,
        timed_out_write: Response::Indeterminate,
        may_duplicate: false,
        nodes: 3,
        default_nodes: vec![NodeId(0); scripts.len()],
        scripts,
        explicit_invocations: properties.contains(&PropertyId::Linearizable),
    };
    let model = Cluster::new(SinglePaxos::new(config), clients, budgets, properties);
    let limits = Limits {
        states: max_states,
        ..Limits::NONE
    };
    let mut checker = ModelChecker::new(model, SearchStrategy::BreadthFirst, limits);
    let mut stats = checker.stats();
    while !stats.done && checker.violations().len() < SAFETY_PROPERTY_COUNT {
        stats = checker.run(1_000);
    }
    let violated = checker
        .violations()
        .iter()
        .map(|violation| violation.property);
    let mut violated: Vec<_> = violated.collect();
    violated.sort_unstable();
    (stats, violated)
}

/// Checks the Flexible Paxos theorem (Howard, Malkhi and Spiegelman) and its converse for all
/// quorum sizes, with two proposers that use one ballot each.
#[test]
fn agreement_holds_iff_quorums_intersect() {
    for q1 in 1..=3 {
        for q2 in 1..=3 {
            let competing_writes = vec![vec![write(1, 0)], vec![write(2, 1)]];
            let properties = [
                PropertyId::Agreement,
                PropertyId::DecisionDurability,
                PropertyId::SomeValueCommitted,
            ];
            let quorums_intersect = q1 + q2 > 3;
            let max_states = if quorums_intersect {
                max_safe_states()
            } else {
                MAX_STATES
            };
            let (stats, violated) = explore(
                config(q1, q2),
                competing_writes,
                Budgets::NONE,
                &properties,
                max_states,
            );
            println!(
                "Q1 {q1}, Q2 {q2}: {} states, violated {violated:?}",
                stats.unique
            );
            let name = format!("Q1 {q1}, Q2 {q2}: {stats:?}");
            if quorums_intersect {
                assert_eq!(violated, [], "{name}");
                assert_exhaustive_in_soak(stats);
            } else {
                assert_eq!(
                    violated,
                    [PropertyId::Agreement, PropertyId::DecisionDurability],
                    "{name}"
                );
            }
        }
    }
}

/// One acceptor may crash and restart. The `known_bugs::paxos` tests in `quorate-run` are faster
/// versions of this test.
#[test]
#[ignore = "soak"]
fn only_disabled_rules_violate_safety() {
    let budgets = Budgets::NONE
        .with(BudgetKind::Kill, 1)
        .with(BudgetKind::Restart, 1);
    let cases = [
        (Defects::default(), vec![]),
        (
            Defects {
                forget_promise: true,
                ..Defects::default()
            },
            vec![PropertyId::Agreement, PropertyId::DecisionDurability],
        ),
        (
            Defects {
                ignore_accepted: true,
                ..Defects::default()
            },
            vec![PropertyId::Agreement, PropertyId::DecisionDurability],
        ),
    ];
    for (defects, expected) in cases {
        let config = Config {
            defects,
            ..config(2, 2)
        };
        let competing_writes = vec![vec![write(1, 0)], vec![write(2, 1)]];
        let properties = [
            PropertyId::Agreement,
            PropertyId::DecisionDurability,
            PropertyId::SomeValueCommitted,
        ];
        let max_states = if expected.is_empty() {
            max_safe_states()
        } else {
            MAX_STATES
        };
        let (stats, violated) = explore(config, competing_writes, budgets, &properties, max_states);
        println!(
            "{defects:?}: {} states, violated {violated:?}",
            stats.unique
        );
        assert_eq!(violated, expected, "{defects:?}: {stats:?}");
        if violated.is_empty() {
            assert_exhaustive_in_soak(stats);
        }
    }
}

#[test]
fn single_decree_reads_are_linearizable() {
    // Each client's requests, and whether the soak tier can explore all states.
    let cases = [
        (vec![vec![write(1, 0), read(1)]], true),
        (vec![vec![write(1, 0)], vec![read(1)]], true),
        // Too large to explore completely.
        (vec![vec![write(1, 0)], vec![read(1), read(2)]], false),
    ];
    for (scripts, is_exhaustible) in cases {
        let name = format!("{scripts:?}");
        let properties = [PropertyId::Linearizable];
        let (stats, violated) = explore(
            config(2, 2),
            scripts,
            Budgets::NONE,
            &properties,
            max_safe_states(),
        );
        println!("{name}: {} states", stats.unique);
        assert_eq!(violated, [], "{name}: {stats:?}");
        if is_exhaustible {
            assert_exhaustive_in_soak(stats);
        }
    }
}
