//! Draws the chain of steps beside a flowchart: a box for each step of the protocol, with the
//! active ones highlighted.

use quorate_view::stage::flow::StepState;

use super::{ChartPainter, text};
use crate::geometry::cubic::CubicBezier;
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::picture::{ColorToken, Paint};
use crate::stage::edges::{Edges, Stroke};
use crate::stage::marks::Fill;
use crate::stage::{GroupKind, GroupOwner, ShapeGroup};

const MAX_STEP_HEIGHT: f64 = 27.0;
const MAX_PITCH: f64 = 43.0;
/// The space between the chain and the chart.
const GAP: f64 = 10.0;
const TEXT_SIZE: f64 = 14.0;
const CORNER_RADIUS: f64 = 7.0;

impl ChartPainter<'_> {
    pub(super) fn draw_steps(&self) -> Option<ShapeGroup> {
        let area = self.flow.steps?;
        let flow = self.cluster.flow.as_ref()?;
        let names = &flow.steps;
        let h = (0.6 * area.h / names.len() as f64).min(MAX_STEP_HEIGHT);
        let gaps = (names.len() - 1) as f64;
        let pitch = ((area.h - h) / gaps).min(MAX_PITCH);
        // In the middle, the steps would look like labels of the rows.
        let top = area.y;
        let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::Steps);
        let mut edges = Edges::default();
        for (index, (name, state)) in names.iter().zip(&self.chart.steps).enumerate() {
            let bounds = Rect {
                y: top + index as f64 * pitch,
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
            group.shapes.extend(match state {
                StepState::Active | StepState::Halted => text,
                StepState::NotReached | StepState::Done => text.map(text::regular),
            });
            if index > 0 {
                let end = point(bounds.center().x, bounds.y);
                // Most requests never need recovery.
                let is_recovery = flow.has_recovery_step && index + 1 == names.len();
                let stroke = if is_recovery {
                    Stroke::Moot
                } else {
                    Stroke::Unused
                };
                edges.arrow(CubicBezier::line(end - point(0.0, pitch - h), end), stroke);
            }
        }
        group.shapes.extend(edges.into_shapes());
        Some(group)
    }
}

/// Returns the paint of a step's box, and the color of its name.
fn colors(state: StepState) -> (Paint, ColorToken) {
    let quiet = |fill| Paint::fill(fill).with_stroke(ColorToken::Border, 1.2);
    let lit = |color| Fill::Pale(color).paint(color, 2.0);
    match state {
        StepState::NotReached => (quiet(ColorToken::Panel), ColorToken::Muted),
        StepState::Done => (quiet(ColorToken::InactiveSoft), ColorToken::Muted),
        StepState::Active => (lit(ColorToken::Foreground), ColorToken::Foreground),
        StepState::Halted => (lit(ColorToken::Danger), ColorToken::Danger),
    }
}
