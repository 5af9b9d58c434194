//! A line that carries meaning has a contrast of at least 3 against the stage, as WCAG 1.4.11 requires.

use std::collections::BTreeSet;

use quorate_core::i18n::Lang;
use quorate_core::ids::{Micros, NodeId};
use quorate_render::geometry::outline::Outline;
use quorate_render::layout::{Arrangement, StageLayout};
use quorate_render::picture::{ColorToken, Paint, Shape, Theme};
use quorate_render::stage::{
    DrawContext, Focus, Foreground, GroupKind, MessageLayer, NetworkView, draw_cluster,
};
use quorate_render::viewport::Viewport;
use quorate_test_support::{all_scenarios, open_scenario};
use quorate_view::stage::cluster_view;

/// The groups whose lines say something that no label repeats.
const LINES: [GroupKind; 12] = [
    GroupKind::Links,
    GroupKind::TwinLinks,
    GroupKind::PendingRequest,
    GroupKind::LastContact,
    GroupKind::CutLink,
    GroupKind::DegradedLink,
    GroupKind::PartitionLine,
    GroupKind::Edges,
    GroupKind::Tether,
    GroupKind::Votes,
    GroupKind::Bands,
    GroupKind::BlockEdges,
];

fn channels(color: ColorToken, theme: Theme) -> [f64; 3] {
    let hex = color.hex(theme);
    [1, 3, 5].map(|at| {
        f64::from(u8::from_str_radix(&hex[at..at + 2], 16).expect("a color is hexadecimal")) / 255.0
    })
}

fn luminance(channels: [f64; 3]) -> f64 {
    let [r, g, b] = channels.map(|value| match value {
        ..=0.04045 => value / 12.92,
        _ => libm::pow((value + 0.055) / 1.055, 2.4),
    });
    0.2126 * r + 0.7152 * g + 0.0722 * b
}

/// Returns the contrast of a line against the tint of a data center, which is the least favorable ground.
fn contrast(paint: &Paint, theme: Theme) -> f64 {
    let [ink, ground] = [paint.stroke, ColorToken::InactiveSoft].map(|it| channels(it, theme));
    let line = [0, 1, 2].map(|i| paint.opacity * ink[i] + (1.0 - paint.opacity) * ground[i]);
    let [a, b] = [line, ground].map(|color| luminance(color) + 0.05);
    a.max(b) / a.min(b)
}

#[test]
fn meaningful_lines_have_a_contrast_of_three_in_both_themes() {
    let mut faint = BTreeSet::new();
    let mut unseen = LINES.to_vec();
    for entry in all_scenarios() {
        let scenario = entry.scenario();
        let mut run = open_scenario(&scenario);
        let last_action = scenario.schedule.last().map(|it| it.at);
        run.advance_to(
            last_action
                .unwrap_or_default()
                .min(Micros::from_millis(1_000)),
        );
        let cluster = cluster_view(&run);
        for arrangement in [Arrangement::Ring, Arrangement::Flow] {
            let viewport = Viewport::from_pixels(888.0, 460.0);
            let layout = StageLayout::for_cluster(viewport, arrangement, &cluster, true);
            let mut groups = NetworkView::new(&cluster, Some(NodeId(0))).draw(&layout, Lang::En);
            groups.extend(draw_cluster(&cluster, &layout, Focus::default(), Lang::En));
            for group in groups.iter().filter(|group| LINES.contains(&group.kind)) {
                for shape in &group.shapes {
                    let Shape::Path(_, paint) = shape else {
                        continue;
                    };
                    if matches!(paint.stroke, ColorToken::None | ColorToken::Background) {
                        continue;
                    }
                    unseen.retain(|kind| *kind != group.kind);
                    let ratio = contrast(paint, Theme::Light).min(contrast(paint, Theme::Dark));
                    if ratio < 3.0 {
                        faint.insert(format!(
                            "{:?} in {:?}: {ratio:.2}",
                            group.kind, paint.stroke
                        ));
                    }
                }
            }
        }
    }
    assert!(faint.is_empty(), "{faint:#?}");
    assert_eq!(unseen, []);
}

#[test]
fn lines_and_markers_of_messages_have_a_contrast_of_three_in_both_themes() {
    let mut checked = 0;
    for entry in all_scenarios() {
        let mut run = open_scenario(&entry.scenario());
        // A quorum is complete at the time of an event, and the other messages then recede.
        for _ in 0..12 {
            run.advance_to(run.next_event_at().unwrap_or(run.position().at));
            let cluster = cluster_view(&run);
            let viewport = Viewport::from_pixels(888.0, 460.0);
            let layout = StageLayout::for_cluster(viewport, Arrangement::Ring, &cluster, true);
            let mut layer = MessageLayer::default();
            let context = DrawContext {
                layout: &layout,
                foreground: &Foreground::default(),
                lang: Lang::En,
                reduced_motion: false,
                selected_node: None,
                selected: None,
            };
            layer.draw(&run, context);
            for shape in &layer.picture.shapes {
                let paint = match shape {
                    Shape::Path(Outline::Cubic(_), paint) => *paint,
                    Shape::Path(Outline::Markers(..), paint) => paint.with_stroke(paint.fill, 1.0),
                    _ => continue,
                };
                if paint.stroke != ColorToken::Background {
                    let ratio = contrast(&paint, Theme::Light).min(contrast(&paint, Theme::Dark));
                    assert!(ratio >= 3.0, "{paint:?}: {ratio:.2}");
                    checked += 1;
                }
            }
        }
    }
    assert!(checked > 100, "only {checked} shapes");
}
