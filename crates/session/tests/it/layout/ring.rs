//! Tests the form of the ring, the places and lines of its clients, its messages and its bands.

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, NodeId};
use quorate_render::geometry::outline::Outline;
use quorate_render::geometry::{Point, Rect};
use quorate_render::layout::{Disc, StageLayout};
use quorate_render::picture::Shape;
use quorate_render::stage::{GroupKind, NetworkView, StageFrame};
use quorate_run::Run;
use quorate_sim::scenario::file::LayoutName;
use quorate_sim::scenario::parse::scenario_file;
use quorate_test_support::{millis, open_scenario};
use quorate_view::stage::{Layer, cluster_view};
use serde_json::{Value, json};

use super::bounds::{DrawingArea, texts};
use super::states::Demo;
use super::{LAPTOP, PHONE, PROJECTOR, WIDE, area};

/// The stage beside the card of a lesson, on a laptop.
const LESSON: DrawingArea = area(1010.0, 555.0, None);

fn write(at_ms: u64, client: &str, node: u8, value: u32) -> Value {
    let command = json!({"write": {"key": "x", "value": value}});
    json!({"at": format!("{at_ms}ms"), "action": {"request": {"client": client, "node": node, "command": command}}})
}

/// Opens single-decree Paxos with a delay of 40 ms.
fn paxos(params: Value, plan: &[Value]) -> Run {
    let mut scenario = json!({
        "version": 2, "protocol": "paxos", "params": params, "plan": plan,
        "network": {"delay": {"fixed": "40ms"}}, "clients": {"count": 2, "timeout": "9s"}
    });
    scenario["params"]["mode"] = json!("single");
    let file = scenario_file(scenario.to_string().as_bytes());
    open_scenario(&file.expect("the scenario is valid").scenario())
}

fn draw(run: &Run, hidden: &[Layer]) -> (StageLayout, StageFrame) {
    let mut cluster = cluster_view(run);
    cluster.hidden_layers = hidden.iter().copied().collect();
    let layout = LESSON.layout(&cluster, LayoutName::Ring);
    let frame = StageFrame::draw(run, &cluster, &layout, Lang::En);
    (layout, frame)
}

fn words(frame: &StageFrame, kind: GroupKind) -> String {
    let groups = frame.groups.iter().filter(|group| group.kind == kind);
    let lines = Vec::from_iter(groups.flat_map(texts).map(|(text, _)| text));
    lines.join(" ").replace('\u{a0}', " ")
}

#[test]
fn small_ring_has_equal_sides_and_is_nearly_round() {
    for nodes in 3..=9 {
        let demo = Demo::open("vote", nodes).expect("the vote allows any size");
        let cluster = cluster_view(&demo.run);
        for area in [WIDE, LAPTOP, LESSON, PROJECTOR, PHONE] {
            let layout = area
                .grown_for(&cluster, LayoutName::Ring)
                .layout(&cluster, LayoutName::Ring);
            if !layout.summaries.is_empty() {
                continue;
            }
            let centers: Vec<Point> = layout.nodes.iter().map(|disc| disc.center).collect();
            let boxes = centers.iter().map(|it| Rect::from_center(*it, 0.0, 0.0));
            let bounds = boxes.reduce(Rect::union).expect("there are nodes");
            let context = format!("{nodes} nodes in {:?}", area.size);
            assert!(bounds.w <= 1.301 * bounds.h, "{context}: {bounds:?}");
            let sides = centers.iter().zip(centers.iter().cycle().skip(1));
            let lengths: Vec<f64> = sides.map(|(a, b)| a.distance(*b)).collect();
            let is_similar = |length: &f64| (0.8..1.25).contains(&(length / lengths[0]));
            assert!(lengths.iter().all(is_similar), "{context}: {lengths:?}");
        }
    }
}

#[test]
fn narrower_stage_does_not_turn_the_ring() {
    let demo = Demo::open("vote", 5).expect("the vote allows any size");
    let cluster = cluster_view(&demo.run);
    for width in (600..1400).step_by(50) {
        let layout = area(width.into(), 490.0, Some(30.0)).layout(&cluster, LayoutName::Ring);
        let [first, others @ ..] = &layout.nodes[..] else {
            panic!("there are nodes");
        };
        let is_further_right = |disc: &Disc| first.center.x < disc.center.x;
        assert!(others.iter().all(is_further_right), "{width}");
    }
}

#[test]
fn clients_stand_level_with_their_nodes_and_stay_there() {
    for hidden in [&[][..], &[Layer::Counts]] {
        for second in 2..=5 {
            let plan = [
                write(0, "A", 1, 4),
                write(400, "B", second, 7),
                write(900, "A", 3, 9),
            ];
            let mut run = paxos(json!({"nodes": 5}), &plan);
            let (first, _) = draw(&run, hidden);
            for (client, node) in [(0, 0), (1, second - 1)] {
                let card = first.clients[&ClientId(client)];
                let offset = card.center().y - first.nodes[usize::from(node)].center.y;
                assert!(offset.abs() < 0.01, "client {client} of node {second}");
            }
            run.advance_to(millis(1_500));
            let (last, frame) = draw(&run, hidden);
            assert_eq!((&last.clients, &last.nodes), (&first.clients, &first.nodes));
            let lines = frame
                .groups
                .iter()
                .filter(|it| it.kind == GroupKind::LastContact);
            assert_eq!(lines.count(), 2, "node {second}");
            assert_eq!(cluster_view(&run).clients[0].last_contact, Some(NodeId(2)));
        }
    }
}

#[test]
fn idle_links_go_with_the_first_request_unless_they_are_needed() {
    let mut run = paxos(json!({"nodes": 4}), &[write(10, "A", 1, 4)]);
    let links = |run: &Run, selected, is_cutting| {
        let cluster = cluster_view(run);
        let network = NetworkView::new(&cluster, selected).cutting(is_cutting);
        let links = network.visible_links(&LESSON.layout(&cluster, LayoutName::Ring));
        let between_nodes = links
            .iter()
            .filter(|(a, b)| a.node().and(b.node()).is_some());
        between_nodes.count()
    };
    assert_eq!(links(&run, None, false), 6);
    for ms in [20, 5_000] {
        run.advance_to(millis(ms));
        assert_eq!(links(&run, None, false), 0);
        assert_eq!(links(&run, Some(NodeId(1)), false), 3);
        assert_eq!(links(&run, None, true), 6);
    }
}

#[test]
fn message_has_one_line_and_one_token_that_names_it() {
    let check = |ms, hidden: &[Layer], expected: &[&str]| {
        let mut run = paxos(json!({"nodes": 3}), &[write(0, "A", 1, 4)]);
        run.advance_to(millis(ms));
        let shapes = draw(&run, hidden).1.moving.picture.shapes;
        let texts = shapes.iter().filter_map(|shape| match shape {
            Shape::Text { text, .. } => Some(text.replace('\u{a0}', " ")),
            Shape::Path(..) => None,
        });
        assert_eq!(texts.collect::<Vec<_>>(), expected);
        let lines = shapes
            .iter()
            .filter(|it| matches!(it, Shape::Path(Outline::Cubic(_), _)));
        assert_eq!(lines.count(), 2);
    };
    check(60, &[], &["Prepare (1,1)", "Prepare (1,1)"]);
    check(100, &[], &["2", "3", "Promise (1,1)"]);
    check(100, &[Layer::Seats], &["Promise (1,1)", "Promise (1,1)"]);
}

#[test]
fn band_without_seats_says_what_its_quorum_has_done() {
    let caption = |params, ms, hidden: &[Layer]| {
        let mut run = paxos(params, &[write(0, "A", 1, 4)]);
        run.advance_to(millis(ms));
        let (layout, frame) = draw(&run, hidden);
        assert_eq!(layout.counts.is_empty(), !hidden.is_empty());
        words(&frame, GroupKind::BandCaptions)
    };
    let majority = || json!({"nodes": 3});
    let flexible = json!({"nodes": 5, "quorums": "flexible", "q1": 4, "q2": 2});
    assert_eq!(caption(majority(), 500, &[]), "");
    assert_eq!(
        caption(majority(), 500, &[Layer::Seats]),
        "A majority accepted x = 4"
    );
    assert_eq!(
        caption(flexible, 500, &[Layer::Seats]),
        "A quorum accepted x = 4"
    );
    assert_eq!(caption(majority(), 500, &[Layer::Counts]), "");
    // The Accepts are on their way. Seats have a row for the promises.
    assert_eq!(
        caption(majority(), 140, &[Layer::Seats]),
        "A majority promised (1,1)"
    );
    assert_eq!(caption(majority(), 140, &[]), "");
    // The acceptances are still on their way to the proposer.
    for hidden in [&[][..], &[Layer::Seats]] {
        assert_eq!(
            caption(majority(), 180, hidden),
            "x = 4 is chosen no node knows it yet"
        );
    }
    assert_eq!(caption(majority(), 180, &[Layer::Counts]), "");
}
