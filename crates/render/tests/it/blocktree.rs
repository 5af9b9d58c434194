//! Checks that block tree layouts stay inside the viewport and have no overlaps, for all blockchain
//! scenarios and a range of stage sizes.

use quorate_core::i18n::Lang;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_protocol_api::params::ParamValue;
use quorate_render::blocktree::lanes::{ChainBranch, MinerGroup};
use quorate_render::geometry::Rect;
use quorate_render::layout::{Arrangement, StageLayout};
use quorate_render::picture::Shape;
use quorate_render::stage::{Focus, GroupKind, draw_cluster};
use quorate_render::viewport::Viewport;
use quorate_run::catalog;
use quorate_run::{Run, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::{Scenario, VERSION, parse};
use quorate_test_support::{
    all_scenarios, list_repo_dir, open_scenario, read_repo_file, scenario_with,
};
use quorate_view::stage::cluster_view;

/// Stage sizes in pixels, from a phone to a projector.
const STAGE_SIZES: [(f64, f64); 7] = [
    (1020., 541.),
    (812., 520.),
    (1560., 860.),
    (390., 330.),
    (390., 560.),
    (700., 330.),
    (768., 900.),
];
/// The interval of simulated time between checks.
const CHECK_INTERVAL: Micros = Micros::from_millis(190);
const END: Micros = Micros::from_millis(9_000);

/// Returns the named scenario of each step of the built-in lessons.
fn lesson_scenarios() -> Vec<(String, Scenario)> {
    let mut scenarios = Vec::new();
    for path in list_repo_dir("static/lessons") {
        let lesson: serde_json::Value =
            serde_json::from_str(&read_repo_file(&path)).expect("the lesson is JSON");
        let steps = lesson["steps"].as_array().expect("the lesson has steps");
        for (number, step) in (1..).zip(steps) {
            let name = format!("{}, step {number}", path.display());
            let mut scenario: Scenario = parse::parse_bundled(&name, &step["run"].to_string());
            scenario.version = VERSION;
            scenarios.push((name, scenario));
        }
    }
    scenarios
}

/// Returns the named blockchain scenarios from the catalog and the lessons, plus default ones of
/// several sizes.
fn chain_scenarios() -> Vec<(String, Scenario)> {
    let from_catalog = all_scenarios()
        .iter()
        .map(|entry| (entry.id.to_owned(), entry.scenario()));
    let mut scenarios: Vec<_> = from_catalog.chain(lesson_scenarios()).collect();
    for nodes in [2, 3, 9, 21] {
        let mut scenario = catalog::default_for_protocol("blockchain");
        scenario
            .params
            .insert("nodes".to_owned(), ParamValue::Number(nodes));
        scenarios.push((format!("{nodes} nodes"), scenario));
    }
    scenarios.retain(|(_, scenario)| scenario.protocol == "blockchain");
    scenarios
}

#[test]
fn block_tree_layouts_have_no_overlaps() {
    let mut problems = Vec::new();
    for (name, scenario) in chain_scenarios() {
        let mut run = open(&scenario).expect("the scenario is valid");
        while run.position().at < END {
            run.advance_to(run.position().at.saturating_add(CHECK_INTERVAL));
            for (width, height) in STAGE_SIZES {
                let context = format!(
                    "{name} at {} on {width}×{height}",
                    run.position().at.0 / 1_000
                );
                let viewport = Viewport::from_pixels(width, height);
                problems.extend(
                    layout_problems(&run, viewport)
                        .into_iter()
                        .map(|problem| format!("{context}: {problem}")),
                );
            }
        }
    }
    assert!(
        problems.is_empty(),
        "{} layout problems: {:#?}",
        problems.len(),
        &problems[..problems.len().min(40)]
    );
}

/// An animation blends the present with earlier layouts, each of which must have a place for every node.
#[test]
fn nodes_stay_on_the_stage_while_the_tree_is_animated() {
    let viewport = Viewport::from_pixels(1020.0, 541.0);
    for (name, scenario) in chain_scenarios() {
        let mut run = open_scenario(&scenario);
        for ms in (0..3_000).step_by(10) {
            run.advance_to(Micros::from_millis(ms));
            let cluster = cluster_view(&run);
            let layout = StageLayout::for_cluster(viewport, Arrangement::Ring, &cluster, false);
            for disc in layout.nodes {
                let is_whole = viewport.bounds().inflate(-disc.r).contains(disc.center);
                assert!(is_whole && disc.r > 0.0, "{name} at {ms} ms: {disc:?}");
            }
        }
    }
}

#[test]
fn sides_of_a_partition_keep_their_lanes_and_their_tips_in_view() {
    // A single miner among nine falls far behind, and at first it has no block of its own.
    for minority in [NodeSet::all(1), NodeSet::all(4)] {
        let mut run = open_scenario(&scenario_with("blockchain", &[("nodes", "9")]));
        run.advance_to(Micros::from_millis(3_000));
        run.act(Action::Partition(minority))
            .expect("the network is whole");
        for _ in 0..200 {
            run.advance_to(run.position().at.saturating_add(Micros::from_millis(500)));
            let cluster = cluster_view(&run);
            let viewport = Viewport::from_pixels(888.0, 460.0);
            let layout = StageLayout::for_cluster(viewport, Arrangement::Ring, &cluster, true);
            let tree = layout.block_tree.expect("the layout has a block tree");
            assert!(
                tree.groups
                    .is_sorted_by_key(|group| !minority.contains(first_node(group)))
            );
            for group in &tree.groups {
                let side = usize::from(!minority.contains(first_node(group)));
                assert_eq!(group.lane.branch, ChainBranch::Competing(side));
                let tip = tree.blocks.iter().find(|block| block.id == group.tip);
                assert!(
                    tip.is_some_and(|tip| tip.size > 0.9 * tree.block_size),
                    "{:?}",
                    run.position()
                );
            }
            assert_eq!(layout_problems(&run, viewport), [] as [String; 0]);
        }
    }
}

fn first_node(group: &MinerGroup) -> NodeId {
    group.nodes.iter().next().expect("a group has a node")
}

/// Describes every element that overlaps another or leaves the viewport.
fn layout_problems(run: &Run, viewport: Viewport) -> Vec<String> {
    let cluster = cluster_view(run);
    let skip_transitions = true;
    let layout = StageLayout::for_cluster(viewport, Arrangement::Ring, &cluster, skip_transitions);
    let tree = layout
        .block_tree
        .as_ref()
        .expect("the layout has a block tree");
    let mut elements: Vec<(String, Rect)> = Vec::new();
    for (node, disc) in layout.nodes.iter().enumerate() {
        // Use roughly the inscribed square, since the bounding boxes of separate discs may overlap.
        let side = disc.r * 1.5;
        elements.push((
            format!("node {}", node + 1),
            Rect::from_center(disc.center, side, side),
        ));
    }
    for block in tree
        .blocks
        .iter()
        .filter(|block| block.size > tree.block_size * 0.8)
    {
        let view = cluster
            .blocktree
            .as_ref()
            .and_then(|tree| tree.block(block.id));
        let height = view.expect("the block exists").height;
        elements.push((
            format!("block {height}"),
            Rect::from_center(block.center, block.size, block.size),
        ));
    }
    let clients = layout.clients.iter();
    elements.extend(clients.map(|(client, rect)| (format!("{client:?}"), *rect)));
    let groups = draw_cluster(&cluster, &layout, Focus::default(), Lang::En);
    let captions = groups
        .iter()
        .filter(|group| group.kind == GroupKind::Caption);
    for shape in captions.flat_map(|group| &group.shapes) {
        if let Shape::Text { text, .. } = shape {
            elements.push((
                format!("“{text}”"),
                shape
                    .text_bounds()
                    .expect("a text shape has bounds")
                    .inflate(-1.5),
            ));
        }
    }
    let bounds = viewport.bounds();
    let mut problems = Vec::new();
    for (index, (name, rect)) in elements.iter().enumerate() {
        if !bounds.contains_rect(*rect) {
            problems.push(format!("{name} is outside the viewport"));
        }
        for (other_name, other_rect) in &elements[index + 1..] {
            // A payment tag is meant to overlap the edge of its block.
            let is_payment_tag = name.starts_with("block") && other_name.contains('=');
            if !is_payment_tag && rect.overlaps(*other_rect) {
                problems.push(format!("{name} overlaps {other_name}"));
            }
        }
    }
    problems
}
