//! Tests how the stage divides into sides, and what a line drawn across it does.

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_render::geometry::point;
use quorate_render::interaction::cut::{CutEffect, cut_effect};
use quorate_render::layout::StageLayout;
use quorate_render::stage::{Focus, GroupKind, StageFrame, draw_cluster};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::spotlight::UserChoice;
use quorate_view::stage::{cluster_view, cluster_view_showing};

use super::bounds::{DrawingArea, RenderedStage, texts};
use super::states::Demo;
use super::{LAPTOP, PHONE};

fn open(protocol: &str, nodes: u8) -> Demo {
    Demo::open(protocol, nodes).expect("the protocol allows this size")
}

fn layout(demo: &Demo) -> StageLayout {
    LAPTOP.layout(&cluster_view(&demo.run), LayoutName::Ring)
}

fn cut(demo: &mut Demo, from: u8, to: u8, both: bool) {
    let (from, to) = (NodeId(from).into(), NodeId(to).into());
    demo.act(Action::Cut { from, to, both });
}

#[test]
fn crack_needs_cuts_in_both_directions() {
    let mut demo = open("vote", 3);
    let before = layout(&demo);
    demo.act(Action::Kill(NodeId(2)));
    cut(&mut demo, 0, 1, true);
    cut(&mut demo, 0, 2, false);
    let after = layout(&demo);
    assert_eq!(
        (after.nodes, after.cracks),
        (before.nodes, before.cracks),
        "node 3 can still send to node 1"
    );
    cut(&mut demo, 2, 0, false);
    assert_eq!(layout(&demo).cracks.len(), 1);
}

#[test]
fn service_and_client_that_reach_both_sides_are_above_the_crack() {
    let mut demo = open("kafka_isr", 3);
    cut(&mut demo, 0, 1, true);
    cut(&mut demo, 0, 2, true);
    let cluster = cluster_view(&demo.run);
    for area in [LAPTOP, PHONE] {
        let layout = area.layout(&cluster, LayoutName::Ring);
        let [[top, _]] = layout.cracks[..] else {
            panic!("expected one crack: {:?}", layout.cracks);
        };
        let controller = layout.nodes[3];
        assert!(
            controller.center.y + controller.r < top.y
                && layout.clients[&ClientId(0)].bottom() < top.y
        );
        let stage = RenderedStage::new(&demo.run, &cluster, &layout, Lang::En);
        assert_eq!(stage.problems(), [""; 0]);
    }
}

#[test]
fn line_through_a_ring_partitions_it_at_any_size() {
    for nodes in [4, 7, 15, 31, 101] {
        let mut demo = open("vote", nodes);
        for sides in [2, 3] {
            let layout = layout(&demo);
            let largest = layout.sides.iter().zip(&layout.regions);
            let (_, region) = largest
                .max_by_key(|(side, _)| side.nodes.len())
                .expect("there is a side");
            let x = region.center().x + 9.0;
            let line = [point(x, region.y), point(x, region.bottom())];
            let CutEffect::Partition(group) = cut_effect(&layout, &[], line) else {
                panic!("{nodes} nodes are not split into {sides} sides");
            };
            let is_left = |node: NodeId| layout.nodes[node.index()].center.x < x;
            assert!(group.iter().all(is_left) || !group.iter().any(is_left));
            demo.act(Action::Partition(group));
            assert_eq!(cluster_view(&demo.run).sides.len(), sides);
        }
    }
}

#[test]
fn messages_do_not_cross_the_crack() {
    let mut demo = open("vote", 7);
    demo.partition(2, |node| node % 2);
    demo.write(0);
    let layout = LAPTOP.layout_in_motion(&cluster_view(&demo.run), LayoutName::Ring);
    let mut furthest = 0.0;
    for _ in 0..300 {
        demo.wait(1);
        let frame = StageFrame::draw(&demo.run, &cluster_view(&demo.run), &layout, Lang::En);
        let positions = frame.moving.positions.iter();
        furthest = positions
            .map(|(_, position)| position.x)
            .fold(furthest, f64::max);
    }
    let crack = layout.cracks[0][0].x;
    assert!(
        (crack - 25.0..=crack + 0.01).contains(&furthest),
        "{furthest} and {crack}"
    );
}

#[test]
fn write_that_is_cut_off_before_its_reply_keeps_its_tally() {
    let mut demo = open("vote", 5);
    demo.write(0);
    let voters = loop {
        demo.run.step_forward();
        let tallies = cluster_view(&demo.run).spotlight.attempts.into_iter();
        let mut decisions = tallies
            .map(|shown| shown.view.tally)
            .filter(|tally| tally.is_decision());
        let second = Command::Write {
            key: Key(0),
            value: 2,
        };
        if let Some(tally) = decisions.find(|tally| tally.subject.command() == Some(second)) {
            break tally.yes;
        }
    };
    demo.act(Action::Partition(voters));
    let write = demo.run.requests().next_back().map(|request| request.id);
    let shown = cluster_view_showing(
        &demo.run,
        None,
        UserChoice {
            request: write,
            node: None,
            recipient: None,
        },
    )
    .spotlight
    .attempts;
    assert!(
        shown
            .iter()
            .any(|view| view.tally.is_decision() && view.tally.yes == voters)
    );
}

#[test]
fn selected_node_shows_its_own_count_when_every_node_counts() {
    let demo = open("pbft", 4);
    let mut layout = layout(&demo);
    for node in NodeSet::all(4).iter() {
        let choice = UserChoice {
            request: None,
            node: Some(node),
            recipient: Some(node),
        };
        let cluster = cluster_view_showing(&demo.run, None, choice);
        layout.focus_on(&cluster);
        let focus = Focus {
            selected: Some(node),
            ..Focus::default()
        };
        let groups = draw_cluster(&cluster, &layout, focus, Lang::En);
        let card = groups.iter().find(|group| group.kind == GroupKind::Quorum);
        let title = card
            .and_then(|card| texts(card).next())
            .map(|(title, _)| title);
        let expected = format!("Node {} got 3 of 4 ", node.display_number());
        assert!(
            title.is_some_and(|it| it.starts_with(&expected)),
            "{title:?}"
        );
    }
}

#[test]
fn crash_of_a_leader_brings_back_no_earlier_election() {
    for protocol in ["raft", "paxos", "zab"] {
        let mut demo = open(protocol, 7);
        demo.write_on_both_sides();
        demo.wait(10_000);
        demo.act(Action::HealAll);
        demo.wait(10_000);
        let before = cluster_view(&demo.run).spotlight.attempts;
        let leader = cluster_view(&demo.run).coordinator;
        demo.act(Action::Kill(leader.expect("there is a leader")));
        for view in cluster_view(&demo.run).spotlight.attempts {
            let was_shown = before.iter().any(|other| other.tally == view.tally);
            assert!(was_shown, "{protocol}: {:?}", view.tally);
        }
    }
}

#[test]
fn nodes_have_one_size_on_all_sides() {
    for nodes in [7, 15, 31, 101] {
        let mut demo = open("vote", nodes);
        demo.partition(2, |node| u8::from(node < 5));
        let discs = layout(&demo).nodes;
        assert!(
            discs.iter().all(|disc| disc.r == discs[0].r),
            "{nodes} nodes"
        );
    }
}

#[test]
fn button_that_lets_a_request_time_out_covers_nothing() {
    let without_buttons = |area| DrawingArea {
        button_height: None,
        ..area
    };
    for nodes in [3, 5, 9] {
        let mut demo = open("vote", nodes);
        demo.write_on_both_sides();
        demo.wait(300);
        let cluster = cluster_view(&demo.run);
        for area in [PHONE, LAPTOP].map(without_buttons) {
            for name in [LayoutName::Chart, LayoutName::Ring, LayoutName::Logs] {
                let layout = area.layout(&cluster, name);
                for (client, card) in layout.clients.clone() {
                    let chip = card.split_top(24.0).0;
                    for bounds in [card, chip] {
                        let mut layout = layout.clone();
                        layout.held_client = Some(client);
                        layout.clients.insert(client, bounds);
                        let button = layout.time_out_button().expect("the card has no buttons");
                        let groups =
                            StageFrame::draw(&demo.run, &cluster, &layout, Lang::En).groups;
                        let covered = groups
                            .iter()
                            .flat_map(texts)
                            .find(|(_, it)| it.overlaps(button));
                        assert!(bounds.contains_rect(button), "{nodes} nodes, {name:?}");
                        assert_eq!(covered, None, "{nodes} nodes, {name:?}");
                    }
                }
            }
        }
    }
}
