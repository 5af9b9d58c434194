//! Checks that the number of shapes in a space-time diagram does not grow with the number of events
//! that it covers.

use quorate_core::ids::Micros;
use quorate_render::diagram::spacetime::DiagramSize;
use quorate_render::diagram::timescale::TimeWindow;
use quorate_render::diagram::{Diagram, DiagramConfig, DiagramOptions};
use quorate_sim::scenario::parse;
use quorate_view::arrows;
use quorate_view::spacetime::{MAX_EDGES, spacetime};

const BUSY_CLUSTER: &str = r#"{
    "version": 2, "protocol": "vote", "params": { "nodes": 5 },
    "network": { "delay": { "fixed": 0 } }, "clients": { "count": 1, "request_interval": "1ms" }
}"#;

#[test]
fn busy_run_is_drawn_with_a_sample_of_its_messages_and_markers() {
    let file = parse::scenario_file(BUSY_CLUSTER.as_bytes()).expect("the file is valid");
    let mut run = quorate_run::open(&file.scenario()).expect("the scenario is valid");
    let (from, to) = (Micros::ZERO, Micros::from_millis(2_000));
    run.advance_to(to);
    assert!(arrows(&run, from, to).len() > MAX_EDGES);

    let content = spacetime(&run, from, to);
    assert!(content.is_sampled);
    let marker_count = content.timeline.markers.len();
    let config = DiagramConfig {
        size: DiagramSize::Large,
        dimensions: (300.0, 120.0),
        nodes: 5,
        clients: 1,
        window: TimeWindow { from, to },
    };
    let diagram = Diagram::new(content, &config, DiagramOptions::default(), &run.labels());
    assert!((MAX_EDGES / 2..=MAX_EDGES).contains(&diagram.arrows.len()));
    assert!((1..marker_count / 4).contains(&diagram.markers.len()));
}
