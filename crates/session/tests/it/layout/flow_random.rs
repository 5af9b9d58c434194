//! Draws the flowchart of random runs, with 1 to 101 nodes on up to three sides.

use std::collections::BTreeSet;
use std::ops::Range;

use quorate_core::ids::NodeId;
use quorate_protocol_api::definition::parse_params;
use quorate_protocol_api::view_model::Counting;
use quorate_render::geometry::Rect;
use quorate_render::layout::{Disc, StageLayout};
use quorate_run::{catalog, protocol_info};
use quorate_sim::action::Action;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::LayoutName;
use quorate_test_support::{all_protocols, all_scenarios, par_map, tier};
use quorate_view::stage::{ClusterView, cluster_view};

use super::bounds::DrawingArea;
use super::states::Demo;
use super::{LAPTOP, PHONE, PROJECTOR, Problems, area};

const ACTIONS_PER_RUN: usize = 12;
const MAX_NODES: u64 = 101;
/// Where every node may send to all others, larger clusters are left to the soak tests.
const MAX_QUICK_BROADCAST_NODES: u64 = 22;

/// The places that only the sides and the membership may change.
type Places = (Vec<Disc>, Vec<Rect>, Vec<[Rect; 2]>);

#[test]
fn flowcharts_of_protocols_keep_their_places() {
    let mut setups = Vec::new();
    for protocol in all_protocols() {
        let sandbox = Demo::sandbox(protocol.id);
        let info = protocol_info(&sandbox).expect("the defaults are valid");
        if info.counting.is_none() {
            continue;
        }
        let defaults = catalog::default_for_protocol(protocol.id);
        for preset in protocol.presets {
            let mut scenario = defaults.clone();
            scenario.params.extend(parse_params(preset.params));
            setups.push((format!("{} ({})", protocol.id, preset.id), scenario));
        }
        if protocol.presets.is_empty() && defaults.params != sandbox.params {
            setups.push((format!("{} (defaults)", protocol.id), defaults));
        }
        setups.push((protocol.id.to_owned(), sandbox));
    }
    check_setups(&setups, tier::seed_range(5, 60));
}

/// A chart also depends on the rules that are disabled, and on a Python program.
#[test]
fn flowcharts_of_examples_keep_their_places() {
    let examples = all_scenarios()
        .iter()
        .map(|entry| (entry.id.to_owned(), entry.scenario()));
    let setups: Vec<_> = examples
        .filter(|(_, scenario)| match scenario.protocol.as_str() {
            "vote" => !scenario.disabled_rules.is_empty(),
            protocol => protocol == "python",
        })
        .collect();
    check_setups(&setups, tier::seed_range(5, 15));
}

#[test]
fn rare_cases_keep_their_places() {
    // A client reaches two sides through the controller.
    let kafka = catalog::default_for_protocol("kafka_isr");
    check_run("kafka_isr (kafka_isr)", &kafka, 3_270_992_336);
    // The last voter has a long label, next to the edge of the reply.
    check_run("vote", &Demo::sandbox("vote"), 3_270_992_296);
    // A request ends without a count, in the narrowest chart.
    let id = "python-two-phase-commit";
    if let Some(entry) = all_scenarios().iter().find(|entry| entry.id == id) {
        check_run(id, &entry.scenario(), 3_270_992_291);
    }
}

/// Checks a run of each named scenario for each seed.
fn check_setups(setups: &[(String, Scenario)], seeds: Range<u64>) {
    let cases = setups
        .iter()
        .flat_map(|setup| seeds.clone().map(move |seed| (setup, seed)));
    let side_counts = par_map(cases, |((name, scenario), seed)| {
        check_run(name, scenario, seed)
    });
    let side_counts: BTreeSet<usize> = side_counts.into_iter().flatten().collect();
    assert!(
        side_counts.is_superset(&[1, 2, 3].into()),
        "{side_counts:?}"
    );
}

/// Checks the stage after each random action, and returns the numbers of charts that it had.
fn check_run(setup: &str, scenario: &Scenario, seed: u64) -> Vec<usize> {
    let mut rng = KeyedRng::new(seed, RngPurpose::Command, setup.len() as u64, 0);
    let mut demo = open_random_size(scenario, seed, &mut rng);
    let size = (
        rng.between(360, 1_900) as f64,
        rng.between(540, 1_000) as f64,
    );
    let areas = [LAPTOP, PROJECTOR, PHONE, area(size.0, size.1, None)];
    let mut problems = Problems::default();
    let mut chart_counts = Vec::new();
    let mut before = cluster_view(&demo.run);
    for step in 0..ACTIONS_PER_RUN {
        random_action(&mut demo, &before, &mut rng);
        let longest = [60, 200, 1_200][rng.between(0, 2) as usize];
        demo.wait(rng.between(0, longest));
        let cluster = cluster_view(&demo.run);
        let name = format!(
            "{setup}, seed {seed}, {} nodes, action {step}",
            cluster.nodes.len()
        );
        problems.check(&name, &demo.run, &cluster, LayoutName::Chart, &areas);
        // A cut can make a fourth side. Its tray and the strip of a shared service together may
        // leave room only for rings.
        let nodes_on_sides: u8 = cluster.sides.iter().map(|side| side.nodes.len()).sum();
        let has_strip_and_tray =
            usize::from(nodes_on_sides) < cluster.nodes.len() && cluster.sides.len() > 3;
        for area in areas {
            let now = places(area, &cluster);
            assert!(
                now.is_some() || area.size == LAPTOP.size || has_strip_and_tray,
                "{name}: no flowchart in {:?} for {:?}",
                area.size,
                cluster.sides
            );
            if cluster.sides == before.sides && cluster.clients.len() == before.clients.len() {
                assert_eq!(now, places(area, &before), "{name}: something has moved");
            }
            chart_counts.extend(now.map(|(.., charts)| charts.len()));
        }
        before = cluster;
    }
    problems.assert_none(ACTIONS_PER_RUN);
    chart_counts
}

/// Consecutive seeds cover the smallest cluster, small ones, any size, and the largest. A
/// protocol that does not allow a size gets the nearest one that it does.
fn open_random_size(scenario: &Scenario, seed: u64, rng: &mut KeyedRng) -> Demo {
    let info = protocol_info(scenario).expect("the scenario is valid");
    let largest = match info.counting {
        Some(Counting::Collector) => MAX_NODES,
        _ => tier::quick_or_soak(MAX_QUICK_BROADCAST_NODES, MAX_NODES),
    };
    let wanted = match seed % 5 {
        0 => 1,
        1 => rng.between(2, 7),
        2 => rng.between(5, 16),
        3 => rng.between(8, largest),
        _ => largest,
    } as u8;
    let mut sizes: Vec<u8> = (1..=MAX_NODES as u8).collect();
    sizes.sort_by_key(|size| size.abs_diff(wanted));
    let demo = sizes
        .into_iter()
        .find_map(|size| Demo::open_like(scenario, size));
    demo.expect("the protocol allows some size")
}

fn random_action(demo: &mut Demo, cluster: &ClusterView, rng: &mut KeyedRng) {
    let mut random_node = || NodeId(rng.between(0, cluster.nodes.len() as u64 - 1) as u8);
    let (node, other) = (random_node(), random_node());
    let leader = cluster.coordinator.unwrap_or(node);
    let action = match rng.between(0, 11) {
        0 => Action::Kill(node),
        1 => Action::Kill(leader),
        2 => Action::Restart(node),
        3 => Action::Cut {
            from: leader.into(),
            to: other.into(),
            both: rng.bernoulli_permille(500),
        },
        4 => Action::HealAll,
        5..=7 if cluster.sides.len() == 1 => {
            let sides = rng.between(2, 3);
            let assignment: Vec<u8> = cluster
                .nodes
                .iter()
                .map(|_| rng.between(0, sides - 1) as u8)
                .collect();
            // The first nodes make sure that no side is empty.
            let side_of = |node: u8| {
                if u64::from(node) < sides {
                    node
                } else {
                    assignment[usize::from(node)]
                }
            };
            return demo.partition(sides as u8, side_of);
        }
        _ => return demo.write(rng.between(0, cluster.clients.len() as u64 - 1) as u8),
    };
    // An action that does not apply, such as restarting a running node, only lets time pass.
    demo.run.act(action).ok();
}

fn places(area: DrawingArea, cluster: &ClusterView) -> Option<Places> {
    let StageLayout {
        nodes,
        clients,
        flow,
        ..
    } = area.layout(cluster, LayoutName::Chart);
    let charts = flow?.charts.into_iter();
    let boxes = charts.map(|chart| [chart.collector, chart.count]);
    Some((nodes, clients.into_values().collect(), boxes.collect()))
}
