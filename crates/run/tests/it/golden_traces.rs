//! Trace hashes of every protocol and most of its options under faults. A refactoring must not
//! change them. To accept an intended change, run this test with `INSTA_UPDATE=always` and give the
//! reason in the commit message.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_protocol_api::params::{ParamKind, ParamValue};
use quorate_run::{catalog, open, protocol_info};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::scenario::Scenario;
use quorate_test_support::{all_protocols, is_built_in, par_map, repo_path};
use quorate_view::stage::cluster_view;

/// Generates a few random faults and repairs per second, for the first five seconds.
fn random_faults(seed: u64, nodes: u8) -> Vec<TimedAction> {
    let mut rng = KeyedRng::new(seed, RngPurpose::Command, 12, 0);
    let mut at = 300;
    let mut schedule = Vec::new();
    while at < 5_000 {
        let node = NodeId(rng.between(0, u64::from(nodes) - 1) as u8);
        let neighbor = NodeId((node.0 + 1) % nodes);
        let action = match rng.between(0, 9) {
            0 | 1 => Action::Kill(node),
            2..=4 => Action::Restart(node),
            5 => Action::Pause(node),
            6 => Action::Resume(node),
            7 if nodes > 2 => Action::Partition(NodeSet::EMPTY.with(node).with(neighbor)),
            8 => Action::Skew {
                node,
                permille: 300,
            },
            _ => Action::HealAll,
        };
        schedule.push(TimedAction {
            at: Micros::from_millis(at),
            action,
        });
        at += rng.between(50, 500);
    }
    schedule
}

/// Returns each protocol's default scenario, and variants that change one choice or switch or
/// disable one rule.
fn variants(protocols: &[&str]) -> Vec<(String, Scenario)> {
    let mut variants = Vec::new();
    for protocol in protocols {
        let mut base = catalog::default_for_protocol(protocol);
        base.schedule.truncate(1);
        base.clients.count = 3;
        base.clients.request_interval = Some(Micros::from_millis(70));
        (base.clients.read_percent, base.clients.keys) = (30, 2);
        base.network.loss_permille = 10;
        let info = protocol_info(&base).expect("the scenario is valid");
        variants.push((protocol.to_string(), base.clone()));
        for param in &info.params {
            let choices: Vec<&str> = match &param.kind {
                ParamKind::Choice(choices) => {
                    choices.iter().skip(1).map(|(choice, _)| *choice).collect()
                }
                ParamKind::Switch => vec!["yes", "no"],
                ParamKind::Number { .. } | ParamKind::Program | ParamKind::Quorums => Vec::new(),
            };
            for choice in choices {
                let mut variant = base.clone();
                let value = ParamValue::Text(choice.to_owned());
                variant.params.insert(param.id.to_owned(), value);
                variants.push((format!("{protocol}-{}-{choice}", param.id), variant));
            }
        }
        for rule in &info.rules {
            let mut variant = base.clone();
            variant.disabled_rules.push(rule.id.to_owned());
            variants.push((format!("{protocol}-broken-{}", rule.id), variant));
        }
    }
    variants.retain(|(_, scenario)| open(scenario).is_ok());
    variants
}

/// Combines the trace hashes of six seeds.
fn digest(scenario: &Scenario) -> u64 {
    (1..=6).fold(0, |digest: u64, seed| {
        let mut scenario = scenario.clone();
        scenario.seed = seed;
        let nodes = cluster_view(&open(&scenario).expect("the scenario is valid"))
            .nodes
            .len();
        scenario.schedule.extend(random_faults(seed, nodes as u8));
        let mut run = open(&scenario).expect("the scenario is valid");
        run.advance_to(Micros::from_millis(6_000));
        digest.rotate_left(9) ^ run.hash()
    })
}

#[test]
fn trace_hashes_match_snapshot() {
    let ids = all_protocols().iter().map(|protocol| protocol.id);
    let (built_in, installed): (Vec<_>, Vec<_>) = ids.partition(|id| is_built_in(id));
    check_snapshot("traces", &built_in);
    for id in installed {
        check_snapshot(&format!("{id}_traces"), &[id]);
    }
}

fn check_snapshot(snapshot: &str, protocols: &[&str]) {
    let lines = par_map(variants(protocols), |(name, scenario)| {
        format!("{name} {:016x}", digest(&scenario))
    });
    insta::with_settings!({
        snapshot_path => repo_path("crates/run/tests/fixtures"),
        prepend_module_to_snapshot => false,
        omit_expression => true,
    }, {
        insta::assert_snapshot!(snapshot, lines.join("\n"));
    });
}
