//! Draws the box of the node that collects the votes.

use quorate_core::i18n::{render, render_capitalized};
use quorate_protocol_api::host::NodeStatus;
use quorate_view::stage::NodeDetail;

use super::{BORDER_WIDTH, CORNER_RADIUS, ChartPainter, text};
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::picture::{ColorToken, Paint};
use crate::stage::marks::{Fill, centered_text, down_cross};
use crate::stage::{GroupKind, GroupOwner, ShapeGroup};
use crate::text_metrics::text_width;

/// The fill of the collector's box. It is gray, since each color stands for a kind of count.
pub(crate) const COLLECTOR_FILL: Fill = Fill::Pale(ColorToken::Muted);
const TITLE_SIZE: f64 = 18.0;
/// The space that the title and the detail leave free if they share a line.
const LINE_PADDING: f64 = 20.0;
/// The sizes of the title and the second line, if there is one.
const TWO_LINE_SIZES: [f64; 2] = [16.0, 13.5];
/// The room for the cross of a crashed collector.
const CROSS_WIDTH: f64 = 30.0;
/// The dashed outline of the box while there is no collector.
const VACANT_PAINT: Paint = Paint::fill(ColorToken::Panel)
    .with_stroke(ColorToken::Inactive, 1.6)
    .dashed(&[5.0, 4.0]);

impl ChartPainter<'_> {
    pub(super) fn draw_collector(&self) -> ShapeGroup {
        let collector = &self.chart.collector;
        let bounds = self.places.collector;
        let node = collector.node.map(|node| &self.cluster.nodes[node.index()]);
        let is_down = node.is_some_and(|node| node.status == NodeStatus::Down);
        let fill = if is_down { Fill::Down } else { COLLECTOR_FILL };
        let paint = fill.paint(ColorToken::Inactive, BORDER_WIDTH);
        let (paint, ink) = if collector.is_vacant {
            (VACANT_PAINT, ColorToken::Muted)
        } else if node.is_some_and(NodeDetail::is_byzantine) {
            let paint = paint.with_stroke(ColorToken::Danger, 1.5 * BORDER_WIDTH);
            (paint, fill.ink())
        } else {
            (paint, fill.ink())
        };
        let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::Collector)
            .with_shape(Outline::Rect(bounds, CORNER_RADIUS), paint);
        // The words keep clear of the cross.
        let bounds = if is_down {
            let center = point(bounds.x + CROSS_WIDTH / 2.0 + 2.0, bounds.center().y);
            group.shapes.push(down_cross(center, CROSS_WIDTH / 4.0));
            Rect {
                x: bounds.x + CROSS_WIDTH,
                w: bounds.w - CROSS_WIDTH,
                ..bounds
            }
        } else {
            bounds
        };
        if let Some(line) = self.title_with_detail(bounds.w) {
            let line = centered_text(bounds.center(), &line, TITLE_SIZE, ink);
            group.shapes.push(line);
            return group;
        }
        let (upper, lower) = bounds.inflate(-2.0).split_top(0.55 * (bounds.h - 4.0));
        let [title_size, detail_size] = TWO_LINE_SIZES;
        let detail = text::line(&collector.detail, self.lang, lower, detail_size, ink);
        let (area, size) = match detail {
            Some(_) => (upper, title_size.min(upper.h - 2.0)),
            None => (bounds, TITLE_SIZE),
        };
        let title = text::line(&collector.title, self.lang, area, size, ink);
        group.shapes.extend(title);
        group.shapes.extend(detail.map(text::regular));
        group
    }

    /// Returns the title followed by the detail, if one line has room for both in full.
    fn title_with_detail(&self, width: f64) -> Option<String> {
        let collector = &self.chart.collector;
        let detail = render(collector.detail.first()?, self.lang);
        let title = render_capitalized(collector.title.first()?, self.lang);
        let line = format!("{title} · {detail}");
        (text_width(&line, TITLE_SIZE) + LINE_PADDING <= width).then_some(line)
    }
}
