//! Tests what travels over the flowchart, frame by frame.

use quorate_core::i18n::Lang;
use quorate_core::ids::{Endpoint, NodeId};
use quorate_render::geometry::outline::Outline;
use quorate_render::picture::Shape;
use quorate_render::stage::{GroupKind, StageFrame};
use quorate_session_harness::bounds::texts;
use quorate_sim::action::Action;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::stage::{cluster_view, in_flight_messages};

use super::WIDE;
use super::states::Demo;

fn open_raft() -> (Demo, NodeId) {
    let demo = Demo::open("raft", 5).expect("Raft allows five nodes");
    let leader = demo.run.newest_leader().expect("there is a leader");
    (demo, leader)
}

fn next_frame(demo: &mut Demo) -> StageFrame {
    demo.wait(4);
    let cluster = cluster_view(&demo.run);
    let layout = WIDE.layout_in_motion(&cluster, LayoutName::Chart);
    StageFrame::draw(&demo.run, &cluster, &layout, Lang::En)
}

#[test]
fn reply_of_another_node_does_not_leave_the_box_of_a_crashed_collector() {
    let mut demo = Demo::open("pbft", 4).expect("PBFT allows four nodes");
    let primary = NodeId(0);
    demo.write(0);
    let mut replies = Vec::new();
    let frame = (0..200).find_map(|_| {
        let frame = next_frame(&mut demo);
        in_flight_messages(&demo.run, &mut replies);
        replies.retain(|it| matches!(it.to, Endpoint::Client(_)) && it.from != primary.into());
        (!replies.is_empty()).then_some(frame)
    });
    let is_drawn = |frame: StageFrame| {
        let mut drawn = frame.moving.positions.iter();
        drawn.any(|(id, _)| *id == replies[0].message)
    };
    assert!(is_drawn(frame.expect("a backup replies")));
    demo.act(Action::Kill(primary));
    let frame = next_frame(&mut demo);
    let chart = cluster_view(&demo.run)
        .chart(0)
        .expect("PBFT has a flowchart");
    assert!(chart.collector.node != Some(primary) || !is_drawn(frame));
}

#[test]
fn heartbeat_that_brings_a_commit_shows_its_value() {
    let (mut demo, _) = open_raft();
    demo.write(0);
    let mut pills = Vec::new();
    for _ in 0..100 {
        let shapes = next_frame(&mut demo).moving.picture.shapes;
        pills.extend(shapes.into_iter().filter_map(|shape| match shape {
            Shape::Text { text, .. } if text.starts_with("x = ") || text.starts_with("write") => {
                Some(text)
            }
            _ => None,
        }));
    }
    pills.dedup();
    // The request, the proposal and the commit.
    assert_eq!(pills, ["write x = 2", "x = 2?", "x = 2"]);
}

#[test]
fn request_is_legible_for_most_of_its_short_edge() {
    let mut demo = Demo::open("vote", 5).expect("the vote allows five nodes");
    demo.write(0);
    let mut messages = Vec::new();
    let mut frames = 0;
    for _ in 0..30 {
        let frame = next_frame(&mut demo);
        in_flight_messages(&demo.run, &mut messages);
        if messages
            .iter()
            .any(|it| it.from.node().is_none() && it.progress > 0.3)
        {
            let mut shapes = frame.moving.picture.shapes.iter();
            assert!(
                shapes
                    .any(|it| matches!(it, Shape::Text { text, .. } if text.starts_with("write")))
            );
            frames += 1;
        }
    }
    assert!(frames > 0);
}

#[test]
fn vote_crosses_no_word_of_its_count() {
    for (protocol, nodes) in [("vote", 5), ("vote", 9), ("paxos", 5)] {
        let mut demo = Demo::open(protocol, nodes).expect("the protocol allows this size");
        demo.write(0);
        let mut circles = 0;
        for _ in 0..50 {
            let frame = next_frame(&mut demo);
            let counts = frame.groups.iter();
            let counts =
                counts.filter(|it| matches!(it.kind, GroupKind::Tally | GroupKind::Quorum));
            let words: Vec<_> = counts.flat_map(texts).collect();
            for shape in &frame.moving.picture.shapes {
                let Shape::Path(Outline::Circle(center, r), _) = shape else {
                    continue;
                };
                circles += 1;
                let crossed = words.iter().find(|(_, it)| it.distance(*center) < r - 1.0);
                assert_eq!(crossed, None, "{protocol} with {nodes} nodes");
            }
        }
        assert!(circles > 0, "{protocol}");
    }
}
