//! Checks that block tree layouts stay inside the viewport and have no overlaps, for all blockchain
//! scenarios and a range of stage sizes.

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_course::lesson;
use quorate_protocols::params::ParamValue;
use quorate_render::geometry::Rect;
use quorate_render::layout::{Arrangement, Plan};
use quorate_render::picture::Shape;
use quorate_render::stage::{Kind, cluster};
use quorate_render::viewport::Frame;
use quorate_run::{Run, open};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::catalog::{self, ENTRIES};

/// Stage sizes in pixels, from a phone to a projector.
const STAGES: [(f64, f64); 7] = [
    (1020., 541.),
    (812., 520.),
    (1560., 860.),
    (390., 330.),
    (390., 560.),
    (700., 330.),
    (768., 900.),
];
/// The interval of simulated time between checks.
const STEP: Micros = Micros::from_millis(190);
const END: Micros = Micros::from_millis(9_000);

/// Returns the named blockchain scenarios from the catalog and the lessons, plus default ones of
/// several sizes.
fn runs() -> Vec<(String, Scenario)> {
    let catalogue = ENTRIES
        .iter()
        .map(|entry| (entry.id.to_owned(), entry.scenario()));
    let lessons = lesson::all().iter().flat_map(|lesson| {
        let beats = lesson.beats.iter().enumerate();
        beats.map(|(number, beat)| (format!("{}/{}", lesson.id, number + 1), beat.run.clone()))
    });
    let mut runs: Vec<_> = catalogue.chain(lessons).collect();
    for nodes in [2, 3, 9, 21] {
        let mut plain = catalog::plain("chain");
        plain
            .params
            .insert("nodes".to_owned(), ParamValue::Number(nodes));
        runs.push((format!("{nodes} nodes"), plain));
    }
    runs.retain(|(_, scenario)| scenario.protocol == "chain");
    runs
}

#[test]
fn nothing_lies_on_anything_else() {
    let mut wrong = Vec::new();
    for (what, scenario) in runs() {
        let mut run = open(&scenario).expect("the scenario is valid");
        while run.moment().at < END {
            run.advance_to(run.moment().at.plus(STEP));
            for (width, height) in STAGES {
                let when = format!(
                    "{what} at {} on {width}×{height}",
                    run.moment().at.0 / 1_000
                );
                let frame = Frame::of_pixels(width, height);
                wrong.extend(
                    overlaps(&run, frame)
                        .into_iter()
                        .map(|it| format!("{when}: {it}")),
                );
            }
        }
    }
    assert!(
        wrong.is_empty(),
        "{} layout problems: {:#?}",
        wrong.len(),
        &wrong[..wrong.len().min(40)]
    );
}

/// Describes every element that overlaps another or leaves the viewport.
fn overlaps(run: &Run, frame: Frame) -> Vec<String> {
    let stage = run.stage();
    let plan = Plan::of(frame, Arrangement::Ring, &stage, true);
    let tree = plan.tree.as_ref().expect("the layout has a block tree");
    let mut things: Vec<(String, Rect)> = Vec::new();
    for (node, disc) in plan.nodes.iter().enumerate() {
        // Use roughly the inscribed square, since the bounding boxes of separate discs may overlap.
        let side = disc.r * 1.5;
        things.push((
            format!("node {}", node + 1),
            Rect::around(disc.at, side, side),
        ));
    }
    for block in tree
        .blocks
        .iter()
        .filter(|block| block.size > tree.size * 0.8)
    {
        let height = stage
            .blocktree
            .as_ref()
            .and_then(|tree| tree.block(block.name));
        let height = height.expect("the block exists").height;
        things.push((
            format!("block {height}"),
            Rect::around(block.at, block.size, block.size),
        ));
    }
    let clients = plan.clients.iter().enumerate();
    things.extend(clients.map(|(client, room)| (format!("client {client}"), *room)));
    let groups = cluster(&stage, &plan, Lang::En);
    let words = groups.iter().filter(|group| group.kind == Kind::Words);
    for shape in words.flat_map(|group| &group.shapes) {
        if let Shape::Text { text, .. } = shape {
            things.push((
                format!("“{text}”"),
                shape.words().expect("a text shape has bounds").grown(-1.5),
            ));
        }
    }
    let bounds = frame.bounds();
    let mut found = Vec::new();
    for (at, (what, room)) in things.iter().enumerate() {
        if !bounds.holds(*room) {
            found.push(format!("{what} is outside the viewport"));
        }
        for (other, its) in &things[at + 1..] {
            // A payment tag is meant to overlap the edge of its block.
            let is_own = what.starts_with("block") && other.contains('=');
            if !is_own && room.overlaps(*its) {
                found.push(format!("{what} overlaps {other}"));
            }
        }
    }
    found
}
