//! Draws the chain of steps beside a flowchart.

use quorate_core::key;
use quorate_view::flow::StepState;

use super::edges::{Edges, Stroke};
use super::{ChartPainter, text};
use crate::geometry::outline::Outline;
use crate::geometry::route::Route;
use crate::geometry::{Rect, point};
use crate::legend::{self, LegendEntry};
use crate::picture::{ColorToken, Paint};
use crate::stage::marks::Fill;
use crate::stage::{GroupKind, GroupOwner, ShapeGroup};

const MAX_STEP_HEIGHT: f64 = 32.0;
/// The space between the chain and the chart's left lane.
const GAP: f64 = 10.0;
const TEXT_SIZE: f64 = 14.0;
const CORNER_RADIUS: f64 = 7.0;

impl ChartPainter<'_> {
    pub(super) fn draw_steps(&self) -> Option<ShapeGroup> {
        let area = self.flow.steps?;
        let names = &self.nodes.cluster.flow.as_ref()?.steps;
        let h = (0.6 * area.h / names.len() as f64).min(MAX_STEP_HEIGHT);
        let pitch = (area.h - h) / (names.len() - 1) as f64;
        let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::Steps);
        let mut edges = Edges::default();
        for (index, (name, state)) in names.iter().zip(&self.chart.steps).enumerate() {
            let bounds = Rect {
                y: area.y + index as f64 * pitch,
                w: area.w - GAP,
                h,
                ..area
            };
            let (paint, ink) = colors(*state);
            group.draw(Outline::Rect(bounds, CORNER_RADIUS), paint);
            let text = text::line(
                &[(*name).into()],
                self.lang,
                bounds.inflate(2.0),
                TEXT_SIZE,
                ink,
            );
            group.shapes.extend(text);
            if index > 0 {
                let end = point(bounds.center().x, bounds.y);
                // The last step is recovery, which most requests never need.
                let is_last = index + 1 == names.len();
                let stroke = if is_last { Stroke::Faint } else { Stroke::Rest };
                edges.arrow(&Route::new([end - point(0.0, pitch - h), end]), stroke);
            }
        }
        group.shapes.extend(edges.into_shapes());
        Some(group)
    }
}

/// Returns the paint of a step's box, and the color of its name.
fn colors(state: StepState) -> (Paint, ColorToken) {
    let (fill, ink) = match state {
        StepState::NotReached => (Fill::Empty, ColorToken::Muted),
        StepState::Active => (Fill::Solid(ColorToken::Accent), ColorToken::Background),
        StepState::Done => (Fill::Pale(ColorToken::Accent), ColorToken::Foreground),
        StepState::Halted => (Fill::Pale(ColorToken::Danger), ColorToken::Danger),
    };
    (fill.paint(ColorToken::Inactive, 1.2), ink)
}

pub(in crate::stage) fn step_legend() -> Vec<LegendEntry> {
    let bounds = Rect::from_center(legend::CENTER, legend::BOUNDS.w - 12.0, 24.0);
    let steps = [
        (StepState::Done, key!("legend.step.done")),
        (StepState::Active, key!("legend.step.active")),
        (StepState::Halted, key!("legend.step.halted")),
        (StepState::NotReached, key!("legend.step.not_reached")),
    ];
    let entry = |(state, meaning)| {
        let (paint, _) = colors(state);
        LegendEntry::new(meaning, |picture| {
            picture.draw(Outline::Rect(bounds, CORNER_RADIUS), paint);
        })
    };
    let to_recovery = LegendEntry::new(key!("legend.step.recover"), |picture| {
        let ends = [2.0, legend::BOUNDS.h - 2.0].map(|y| point(legend::CENTER.x, y));
        let mut edges = Edges::default();
        edges.arrow(&Route::new(ends), Stroke::Faint);
        picture.shapes = edges.into_shapes();
    });
    steps.map(entry).into_iter().chain([to_recovery]).collect()
}
