//! Checks that the number of shapes in a space-time diagram does not grow with the number of events
//! that it covers.

use quorate_core::ids::Micros;
use quorate_render::diagram::timescale::TimeWindow;
use quorate_render::diagram::{Diagram, DiagramConfig, DiagramOptions};
use quorate_run::Run;
use quorate_sim::scenario::parse;
use quorate_view::diagram::spacetime::{MAX_EDGES, spacetime};
use quorate_view::diagram::{MarkerKind, arrows, condensed_timeline, timeline};

const BUSY_CLUSTER: &str = r#"{
    "version": 2, "protocol": "vote", "params": { "nodes": 5 },
    "network": { "delay": { "fixed": 0 } }, "clients": { "count": 1, "request_interval": "1ms" }
}"#;

fn busy_run(until: Micros) -> Run {
    let file = parse::scenario_file(BUSY_CLUSTER.as_bytes()).expect("the file is valid");
    let mut run = quorate_run::open(&file.scenario()).expect("the scenario is valid");
    run.advance_to(until);
    run
}

#[test]
fn condensed_timeline_has_few_markers_but_one_near_every_event() {
    let (from, to) = (Micros::ZERO, Micros::from_millis(3_000));
    let run = busy_run(to);
    let all = timeline(&run, from, to).markers;
    let kept = condensed_timeline(&run, from, to).markers;
    for kind in [MarkerKind::Requested, MarkerKind::Decided] {
        let [all, kept] = [&all, &kept].map(|markers| {
            let of_kind = markers.iter().filter(|marker| marker.kind == kind);
            of_kind
                .map(|marker| marker.position.at.0)
                .collect::<Vec<_>>()
        });
        assert!(all.len() > 1_000 && kept.len() <= 1_000, "{kind:?}");
        for at in all {
            let is_near = |other: &u64| other.abs_diff(at) <= to.0 / 1_000;
            assert!(kept.iter().any(is_near), "{kind:?} at {at}");
        }
    }
}

#[test]
fn busy_run_is_drawn_with_a_sample_of_its_messages_and_markers() {
    let (from, to) = (Micros::ZERO, Micros::from_millis(2_000));
    let run = busy_run(to);
    assert!(arrows(&run, from, to).len() > MAX_EDGES);

    let content = spacetime(&run, from, to);
    assert!(content.is_sampled);
    let marker_count = content.timeline.markers.len();
    let config = DiagramConfig {
        dimensions: (300.0, 120.0),
        nodes: 5,
        clients: 1,
        window: TimeWindow { from, to },
    };
    let diagram = Diagram::new(content, &config, DiagramOptions::default(), &run.labels());
    assert!((MAX_EDGES / 2..=MAX_EDGES).contains(&diagram.arrows.len()));
    assert!((1..marker_count / 4).contains(&diagram.markers.len()));
}
