//! The layouts share their marks, so one instant looks the same in all of them.

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_render::export::stage::STAGE_VIEWPORT;
use quorate_render::geometry::Point;
use quorate_render::layout::{Arrangement, StageLayout};
use quorate_render::picture::{ColorToken, Shape};
use quorate_render::stage::{GroupKind, StageFrame};
use quorate_render::viewport::Viewport;
use quorate_run::{MessageId, Run};
use quorate_sim::action::Action;
use quorate_sim::observer::SimEvent;
use quorate_sim::scenario::file::LayoutName;
use quorate_test_support::{millis, open_scenario, scenario_with};
use quorate_view::stage::cluster_view;

fn frame(run: &Run, name: LayoutName) -> StageFrame {
    let cluster = cluster_view(run);
    let arrangement = Arrangement::from_layout(name, cluster.coordinator);
    let layout = StageLayout::for_cluster(STAGE_VIEWPORT, arrangement, &cluster, false);
    StageFrame::draw(run, &cluster, &layout, Lang::En)
}

/// Returns five nodes that have had time to elect a leader, with a write on its way to that leader.
fn run_with_write(protocol: &str) -> (Run, NodeId) {
    let mut scenario = scenario_with(protocol, &[("nodes", "5")]);
    scenario.schedule.clear();
    let mut run = open_scenario(&scenario);
    run.advance_to(millis(3_000));
    let leader = run.newest_leader().unwrap_or(NodeId(0));
    let request = Action::Request {
        client: ClientId(0),
        node: Some(leader),
        command: Command::Write {
            key: Key(0),
            value: 7,
        },
        replicas: None,
    };
    run.act(request).expect("the client is idle");
    (run, leader)
}

fn fills(frame: &StageFrame) -> Vec<ColorToken> {
    let fill = |node: NodeId| {
        let mut groups = frame.groups.iter();
        let body = groups.find(|it| it.owner == node.into() && it.kind == GroupKind::Body);
        match body.map(|body| &body.shapes[0]) {
            Some(Shape::Path(_, paint)) => paint.fill,
            _ => panic!("{node:?} has no outline"),
        }
    };
    (0..5).map(NodeId).map(fill).collect()
}

/// Compares the layouts at each of the next steps that has a single count, and returns the fills it has seen.
fn compare_fills(run: &mut Run, steps: usize) -> Vec<ColorToken> {
    let mut seen = Vec::new();
    for _ in 0..steps {
        run.step_forward();
        let spotlight = cluster_view(run).spotlight;
        if spotlight.attempts.len() == 1 && spotlight.pair.is_none() {
            let [flow, ring, logs] = [LayoutName::Chart, LayoutName::Ring, LayoutName::Logs]
                .map(|layout| fills(&frame(run, layout)));
            assert_eq!(flow, ring, "{:?}", run.position());
            assert_eq!(logs, [ColorToken::Panel; 5], "{:?}", run.position());
            seen.extend(ring);
        }
    }
    seen
}

#[test]
fn node_has_the_same_fill_in_flow_and_on_the_ring_and_none_beside_its_log() {
    let (mut run, _) = run_with_write("raft");
    assert!(compare_fills(&mut run, 60).contains(&ColorToken::Success));

    run.seek_to_step(0);
    assert!(compare_fills(&mut run, 60).contains(&ColorToken::Accent));
}

/// Returns the center of the seat that has a voter's number.
fn seat_of(frame: &StageFrame, voter: NodeId) -> Option<Point> {
    let number = voter.display_number().to_string();
    let seats = frame.groups.iter().filter(|it| it.kind == GroupKind::Seats);
    let mut shapes = seats.flat_map(|group| &group.shapes);
    let label = shapes.find(|shape| matches!(shape, Shape::Text { text, .. } if *text == number));
    Some(label?.text_bounds()?.center())
}

/// Takes one step, and returns the message that has arrived with its sender.
fn step(run: &mut Run) -> Option<(MessageId, NodeId)> {
    let step = run.position().step;
    run.step_forward();
    let SimEvent::Arrived(number) = run.trace().event(step)?.kind else {
        return None;
    };
    Some((
        MessageId(number),
        run.trace().message(number)?.key.from.node()?,
    ))
}

fn is_counted(run: &Run, voter: NodeId) -> bool {
    let attempts = cluster_view(run).spotlight.attempts;
    attempts
        .iter()
        .any(|it| it.tally.request.is_some() && it.tally.yes.contains(voter))
}

#[test]
fn vote_flies_to_the_seat_that_it_then_fills() {
    for protocol in ["vote", "raft"] {
        let (mut run, leader) = run_with_write(protocol);
        let mut votes = 0;
        for _ in 0..60 {
            let mut before = run.copy_to_cursor();
            let Some((message, voter)) = step(&mut run) else {
                continue;
            };
            if voter == leader || is_counted(&before, voter) || !is_counted(&run, voter) {
                continue;
            }
            let last_moment = run.position().at.saturating_sub(Micros(1));
            before.advance_to(last_moment.max(before.position().at));
            // A copy has the request in its scenario, so its client stands beside the leader.
            let after = run.copy_to_cursor();
            for layout in [LayoutName::Chart, LayoutName::Ring] {
                let mut chips = frame(&before, layout).moving.positions.into_iter();
                let (_, chip) = chips
                    .find(|(id, _)| *id == message)
                    .expect("the vote is drawn");
                let seat = seat_of(&frame(&after, layout), voter).expect("the vote has a seat");
                assert!(
                    chip.distance(seat) <= 20.0,
                    "{protocol} in {layout:?}: {chip:?}, {seat:?}"
                );
            }
            votes += 1;
        }
        assert_eq!(votes, 2, "{protocol}");
    }
}

#[test]
fn side_without_clients_takes_no_room_from_three_logs() {
    // The stage of a slide beside its question.
    let viewport = Viewport {
        width: 782.0,
        height: 460.0,
        ..STAGE_VIEWPORT
    };
    let radius = |run: &Run| {
        let arrangement = Arrangement::from_layout(LayoutName::Logs, run.newest_leader());
        StageLayout::for_cluster(viewport, arrangement, &cluster_view(run), true).nodes[0].r
    };
    let mut scenario = scenario_with("raft", &[("nodes", "3")]);
    scenario.schedule.clear();
    let mut run = open_scenario(&scenario);
    run.advance_to(millis(3_000));
    let before = radius(&run);
    run.act(Action::Isolate(NodeId(2))).expect("node 3 exists");
    assert_eq!(radius(&run), before);
}
