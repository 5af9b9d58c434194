//! Trace hashes of every protocol and most of its options under faults. A refactoring must not
//! change them. To accept an intended change, run this test with `INSTA_UPDATE=always` and give the
//! reason in the commit message.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_protocols::params::{ParamKind, ParamValue};
use quorate_run::{PROTOCOLS, open, spec_of};
use quorate_sim::action::{Action, Intervention};
use quorate_sim::rng::{Draw, For};
use quorate_sim::scenario::{Scenario, catalog};
use quorate_test_support::{par_map, repo_path};

/// Generates a few random faults and repairs per second, for the first five seconds.
fn faults(seed: u64, nodes: u8) -> Vec<Intervention> {
    let mut draw = Draw::new(seed, For::Command, 12, 0);
    let mut at = 300;
    let mut plan = Vec::new();
    while at < 5_000 {
        let node = NodeId(draw.between(0, u64::from(nodes) - 1) as u8);
        let other = NodeId((node.0 + 1) % nodes);
        let action = match draw.between(0, 9) {
            0 | 1 => Action::Kill(node),
            2..=4 => Action::Restart(node),
            5 => Action::Pause(node),
            6 => Action::Resume(node),
            7 if nodes > 2 => Action::Split(NodeSet::EMPTY.with(node).with(other)),
            8 => Action::Skew {
                node,
                permille: 300,
            },
            _ => Action::HealAll,
        };
        plan.push(Intervention {
            at: Micros::from_millis(at),
            action,
        });
        at += draw.between(50, 500);
    }
    plan
}

/// Returns each protocol's default scenario, and variants that change one choice or switch or
/// disable one rule.
fn variants() -> Vec<(String, Scenario)> {
    let mut all = Vec::new();
    for (protocol, ..) in PROTOCOLS {
        let mut plain = catalog::plain(protocol);
        // The hashes were recorded with version 1, which has different client timeouts.
        plain.version = 1;
        plain.plan.truncate(1);
        plain.clients.count = 3;
        plain.clients.busy_every = Some(Micros::from_millis(70));
        (plain.clients.read_percent, plain.clients.keys) = (30, 2);
        plain.network.loss_permille = 10;
        let spec = spec_of(&plain).expect("the scenario is valid");
        all.push((protocol.to_string(), plain.clone()));
        for param in &spec.params {
            let words: Vec<&str> = match &param.kind {
                ParamKind::Choice(words) => words.iter().skip(1).map(|(word, _)| *word).collect(),
                ParamKind::Switch => vec!["yes", "no"],
                ParamKind::Number { .. } | ParamKind::Program => Vec::new(),
            };
            for word in words {
                let mut other = plain.clone();
                let value = ParamValue::Word(word.to_owned());
                other.params.insert(param.id.to_owned(), value);
                all.push((format!("{protocol}-{}-{word}", param.id), other));
            }
        }
        for rule in &spec.rules {
            let mut other = plain.clone();
            other.broken_rules.push(rule.id.to_owned());
            all.push((format!("{protocol}-broken-{}", rule.id), other));
        }
    }
    all.retain(|(_, scenario)| open(scenario).is_ok());
    all
}

/// Combines the trace hashes of six seeds.
fn digest(scenario: &Scenario) -> u64 {
    (1..=6).fold(0, |sum: u64, seed| {
        let mut scenario = scenario.clone();
        scenario.seed = seed;
        let nodes = open(&scenario)
            .expect("the scenario is valid")
            .stage()
            .nodes
            .len();
        scenario.plan.extend(faults(seed, nodes as u8));
        let mut player = open(&scenario).expect("the scenario is valid");
        player.advance_to(Micros::from_millis(6_000));
        sum.rotate_left(9) ^ player.hash()
    })
}

#[test]
fn trace_hashes_match_snapshot() {
    let lines = par_map(variants(), |(name, scenario)| {
        format!("{name} {:016x}", digest(&scenario))
    });
    insta::with_settings!({
        snapshot_path => repo_path("tests/fixtures/golden"),
        prepend_module_to_snapshot => false,
        omit_expression => true,
    }, {
        insta::assert_snapshot!("traces", lines.join("\n"));
    });
}
