//! The targets of manual mode cover nothing, and a laptop has room for all those of a small cluster.

use std::cell::Cell;

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Key};
use quorate_render::geometry::Rect;
use quorate_render::layout::StageLayout;
use quorate_render::stage::conversation::targets;
use quorate_render::stage::{Focus, ShapeGroup, draw_cluster};
use quorate_run::Run;
use quorate_session_harness::bounds::{DrawingArea, texts};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::LayoutName;
use quorate_test_support::{millis, open_scenario, par_map, scenario_with};
use quorate_view::stage::cluster_view;

use super::{LAPTOP, PHONE, PROJECTOR};

const SELECTED: NodeId = NodeId(0);

fn act(run: &mut Run, action: Action) {
    run.act(action).expect("the action applies");
    run.advance_to(run.position().at.saturating_add(millis(200)));
}

/// Lets the selected node start a round, and calls `visit` as more and more of its messages arrive.
fn visit_round(protocol: &str, params: &[(&str, &str)], visit: impl Fn(&Run)) {
    let mut scenario = scenario_with(protocol, params);
    scenario.schedule.clear();
    let mut run = open_scenario(&scenario);
    act(&mut run, Action::Manual(true));
    let node = SELECTED;
    let key = Key(0);
    let start = match protocol {
        "raft" => Action::FireTimer { node, timer: 0 },
        _ => Action::RequestOnce {
            client: ClientId(0),
            node: Some(node),
            command: Command::Write { key, value: 1 },
            replicas: None,
        },
    };
    act(&mut run, start);
    for _ in 0..3 {
        visit(&run);
        // Every other message stays, so that links have messages in either direction.
        let waiting = run.cursor().world.waiting_messages();
        let keys: Vec<_> = waiting.iter().step_by(2).map(|it| it.key).collect();
        for key in keys {
            act(&mut run, Action::Deliver(key));
        }
    }
}

/// Returns the name of something that `bounds` covers.
fn covered(bounds: Rect, layout: &StageLayout, groups: &[ShapeGroup]) -> Option<String> {
    let mut texts = groups.iter().flat_map(texts);
    if let Some((text, _)) = texts.find(|(_, text)| text.overlaps(bounds)) {
        return Some(text.to_owned());
    }
    let covers_node =
        (0..)
            .map(NodeId)
            .zip(&layout.nodes)
            .any(|(node, disc)| match layout.diamond(node) {
                Some(size) => {
                    Rect::from_center(disc.center, size.width, size.height).overlaps(bounds)
                }
                None => bounds.distance(disc.center) < disc.r,
            });
    let covers_client = layout.clients.values().any(|card| card.overlaps(bounds));
    (covers_node || covers_client).then(|| "a node or client".to_owned())
}

/// Checks one picture, and returns the number of messages that are left to the list.
fn check(run: &Run, area: DrawingArea, name: LayoutName, lang: Lang, context: &str) -> usize {
    let cluster = cluster_view(run);
    let manual = cluster.manual.as_ref().expect("the run is in manual mode");
    let selected = Some(SELECTED);
    let focus = Focus {
        selected,
        ..Focus::default()
    };
    let mut layout = area.layout(&cluster, name);
    layout.focus_on(&cluster);
    let groups = draw_cluster(&cluster, &layout, focus, lang);
    let targets = targets(manual, selected, &layout, groups.iter(), lang);
    for (index, target) in targets.iter().enumerate() {
        let bounds = target.bounds;
        let context = format!("{context}: {}", target.description);
        assert!(layout.viewport.bounds().contains_rect(bounds), "{context}");
        assert!(bounds.h * layout.viewport.scale >= 24.0, "{context}");
        assert_eq!(covered(bounds, &layout, &groups), None, "{context}");
        let mut earlier = targets[..index].iter();
        assert!(earlier.all(|it| !it.bounds.overlaps(bounds)), "{context}");
    }
    manual.conversation(SELECTED).len() - targets.len()
}

#[test]
fn targets_cover_no_label_and_no_node() {
    let modes = [
        ("raft", None),
        ("paxos", Some(("mode", "single"))),
        ("vote", Some(("mode", "leaderless"))),
    ];
    let cases = modes.map(|mode| ["3", "5", "9", "31"].map(|nodes| (mode, nodes)));
    par_map(cases.concat(), |((protocol, mode), nodes)| {
        let params: Vec<_> = mode.into_iter().chain([("nodes", nodes)]).collect();
        visit_round(protocol, &params, |run| {
            for (area, lang) in [(LAPTOP, Lang::En), (PROJECTOR, Lang::Zh), (PHONE, Lang::En)] {
                for name in LayoutName::ALL {
                    let context = format!("{protocol}, {nodes} nodes, {name:?}, {:?}", area.size);
                    let left_out = check(run, area, name, lang, &context);
                    let has_room = matches!(nodes, "3" | "5")
                        && name != LayoutName::Chart
                        && area.size == LAPTOP.size;
                    assert!(left_out == 0 || !has_room, "{context}");
                }
            }
        });
    });
}

#[test]
fn target_in_a_flowchart_lies_on_the_edge_that_its_message_takes() {
    let [asks, votes] = [Cell::new(0), Cell::new(0)];
    for protocol in ["raft", "paxos", "vote"] {
        visit_round(protocol, &[("nodes", "5")], |run| {
            let cluster = cluster_view(run);
            let manual = cluster.manual.as_ref().expect("the run is in manual mode");
            let layout = LAPTOP.layout(&cluster, LayoutName::Chart);
            let chart = &layout.flow.as_ref().expect("it has a flowchart").charts[0];
            let groups = draw_cluster(&cluster, &layout, Focus::default(), Lang::En);
            let hub = chart.routing.hub;
            // The collector sees all of its links, and a voter only its own.
            for selected in (0..5).map(NodeId) {
                for target in targets(manual, Some(selected), &layout, groups.iter(), Lang::En) {
                    let Action::Deliver(key) = target.action else {
                        panic!("{} is on the stage", target.description);
                    };
                    let (edge, count) = match (key.from.node(), key.to.node()) {
                        (from, Some(to)) if from == hub => (layout.ask_edge(chart, to), &asks),
                        (Some(from), to) if to == hub => (layout.vote_edge(chart, from), &votes),
                        _ => continue,
                    };
                    let [start, .., end] = edge.0;
                    let (center, bounds) = (target.bounds.center(), target.bounds);
                    let has_end = |x| (bounds.x..bounds.right()).contains(&x);
                    let is_on_edge = (start.y..end.y).contains(&center.y)
                        && (has_end(start.x) || has_end(end.x));
                    assert!(is_on_edge, "{protocol}: {}", target.description);
                    count.set(count.get() + 1);
                }
            }
        });
    }
    assert!(asks.get() > 0 && votes.get() > 0);
}
