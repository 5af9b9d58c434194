//! The pace and the frames of exported animations.

use quorate_core::i18n::Lang;
use quorate_core::ids::{Micros, NodeId};
use quorate_render::diagram::timescale::TimeWindow;
use quorate_render::export::TimeSpan;
use quorate_render::export::animation::{Animation, AnimationFrame};
use quorate_render::export::options::ExportContext;
use quorate_render::picture::{ColorToken, Shape, Theme};
use quorate_run::{catalog, open};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::{Caption, LayoutName};
use quorate_test_support::millis;
use quorate_view::spotlight::UserChoice;
use quorate_view::stage::Layers;

const HOP: Micros = Micros::from_millis(10);

/// Returns a majority vote with one write at time zero.
fn one_write() -> Scenario {
    let mut scenario = catalog::default_scenario();
    scenario.network.delay = Delay::Fixed(HOP);
    scenario.schedule.truncate(1);
    scenario.schedule[0].at = Micros::ZERO;
    scenario
}

fn frames(scenario: &Scenario, to: Micros, captions: &[Caption]) -> Vec<AnimationFrame> {
    frames_showing(scenario, to, captions, UserChoice::default())
}

fn frames_showing(
    scenario: &Scenario,
    to: Micros,
    captions: &[Caption],
    choice: UserChoice,
) -> Vec<AnimationFrame> {
    let context = ExportContext {
        choice,
        lang: Lang::En,
        theme: Theme::Light,
        layout: LayoutName::Ring,
        window: TimeWindow::default(),
        pending_quiz_at: None,
        withheld: Layers::default(),
        animation_end: None,
    };
    let from = Micros::ZERO;
    let run = open(scenario).expect("the scenario is valid");
    Animation::new(run, TimeSpan { from, to }, captions.into(), context).collect()
}

fn duration_ms<'a>(frames: impl IntoIterator<Item = &'a AnimationFrame>) -> f64 {
    frames.into_iter().map(|frame| frame.duration_ms).sum()
}

#[test]
fn hops_take_a_second_the_commit_dwells_and_the_wait_is_short() {
    let frames = frames(&one_write(), millis(5_000), &[]);
    let (last, frames) = frames.split_last().unwrap();
    assert_eq!(last.at, millis(5_000));
    let rests: Vec<_> = frames
        .iter()
        .filter(|it| it.duration_ms > 1_000.0)
        .collect();
    assert_eq!(Vec::from_iter(rests.iter().map(|it| it.at)), [millis(30)]);
    let until_commit = duration_ms(frames.iter().filter(|frame| frame.at < millis(30)));
    assert!((2_900.0..3_200.0).contains(&until_commit), "{until_commit}");
    let wait = duration_ms(frames.iter().filter(|frame| frame.at > millis(40)));
    assert!(wait < 3_000.0, "{wait}");
}

#[test]
fn caption_can_be_read_and_dims_at_the_next_action() {
    let mut scenario = one_write();
    scenario.schedule.push(TimedAction {
        at: millis(100),
        action: Action::Kill(NodeId(4)),
    });
    let text = "The client has its answer, and all five nodes have the new value.";
    let caption = Caption {
        at: millis(50),
        en: text.to_owned(),
        zh: String::new(),
    };
    let frames = frames(&scenario, millis(200), &[caption]);
    let rest = frames.iter().find(|frame| frame.at == millis(50)).unwrap();
    assert!(rest.duration_ms >= 3_000.0);
    for frame in frames.iter().filter(|frame| frame.at >= millis(50)) {
        let color = frame.picture.shapes.iter().find_map(|shape| match shape {
            Shape::Text {
                text: shown, style, ..
            } if text.starts_with(&**shown) && shown.len() > 20 => Some(style.color),
            _ => None,
        });
        let is_dimmed = color.unwrap() == ColorToken::Muted;
        assert_eq!(is_dimmed, frame.at >= millis(100), "{:?}", frame.at);
    }
}

#[test]
fn frames_show_the_count_of_the_selected_node() {
    let scenario = catalog::default_for_protocol("pbft");
    for node in (0..4).map(NodeId) {
        let choice = UserChoice {
            node: Some(node),
            ..UserChoice::default()
        };
        let frames = frames_showing(&scenario, millis(300), &[], choice);
        let count = format!("Node {} got 3 of 4", node.display_number());
        let is_count =
            |shape: &Shape| matches!(shape, Shape::Text { text, .. } if text.starts_with(&count));
        let last = frames.last().unwrap();
        assert!(last.picture.shapes.iter().any(is_count), "{count}");
    }
}
