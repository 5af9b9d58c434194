//! Draws the boxes of a flowchart: the collector and the result.

use quorate_core::key;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::view_model::Counting;
use quorate_view::flow::Tone;
use quorate_view::{ClusterView, NodeDetail};

use super::count::hexagon;
use super::{ChartPainter, fill, text};
use crate::geometry::outline::Outline;
use crate::legend::{self, LegendEntry};
use crate::picture::{ColorToken, Paint, Shape};
use crate::stage::marks::{Fill, HATCH_PAINT, hatch_rect};
use crate::stage::{GroupKind, GroupOwner, ShapeGroup};

pub(super) const CORNER_RADIUS: f64 = 9.0;
pub(super) const BORDER_WIDTH: f64 = 2.0;
const TITLE_SIZE: f64 = 19.0;
/// The sizes of the collector's title and its second line, if it has one.
const TWO_LINE_SIZES: [f64; 2] = [17.0, 13.0];
const RESULT_SIZE: f64 = 23.0;
/// The border of a box that nothing fills yet.
const VACANT_PAINT: Paint = Paint::fill(ColorToken::Panel)
    .with_stroke(ColorToken::Inactive, 1.6)
    .dashed(&[5.0, 4.0]);

impl ChartPainter<'_> {
    pub(super) fn draw_collector(&self) -> ShapeGroup {
        let collector = &self.chart.collector;
        let bounds = self.places.collector;
        let node = collector
            .node
            .map(|node| &self.nodes.cluster.nodes[node.index()]);
        let is_down = node.is_some_and(|node| node.status == NodeStatus::Down);
        let is_byzantine = node.is_some_and(NodeDetail::is_byzantine);
        let fill = match (is_down, is_byzantine) {
            (true, _) => Fill::Hatched,
            (_, true) => Fill::Pale(ColorToken::Danger),
            _ => fill(Tone::Neutral),
        };
        let (paint, ink) = if collector.is_vacant {
            (VACANT_PAINT, ColorToken::Muted)
        } else {
            (fill.paint(ColorToken::Inactive, BORDER_WIDTH), fill.ink())
        };
        let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::Collector)
            .with_shape(Outline::Rect(bounds, CORNER_RADIUS), paint);
        if is_down {
            let lines = hatch_rect(bounds.inflate(-3.0)).collect();
            group.draw(Outline::Lines(lines), HATCH_PAINT);
        }
        let (upper, lower) = bounds.inflate(-2.0).split_top(0.55 * (bounds.h - 4.0));
        let [title_size, detail_size] = TWO_LINE_SIZES;
        let detail = text::line(
            &collector.detail,
            self.lang,
            lower,
            detail_size,
            ColorToken::Muted,
        );
        let (area, size) = match detail {
            Some(_) => (upper, title_size.min(upper.h - 2.0)),
            None => (bounds, TITLE_SIZE),
        };
        let title = text::line(&collector.title, self.lang, area, size, ink);
        group.shapes.extend(title.into_iter().chain(detail));
        group
    }

    pub(super) fn result_shapes(&self) -> Vec<Shape> {
        let result = &self.chart.result;
        let bounds = self.places.result;
        let fill = fill(result.tone);
        let paint = fill.paint(ColorToken::Inactive, BORDER_WIDTH);
        let (paint, ink) = match result.tone {
            Tone::Open => (VACANT_PAINT, ColorToken::Muted),
            Tone::Failed => (paint, ColorToken::Danger),
            _ => (paint, fill.ink()),
        };
        let size = RESULT_SIZE.min(0.62 * bounds.h);
        let mut shapes = vec![Shape::Path(Outline::Rect(bounds, CORNER_RADIUS), paint)];
        shapes.extend(text::line(&result.text, self.lang, bounds, size, ink));
        shapes
    }
}

pub(in crate::stage) fn box_legend(
    cluster: &ClusterView,
    counting: Option<Counting>,
) -> Vec<LegendEntry> {
    let collector = match counting {
        Some(Counting::EveryNode) => key!("legend.collector.observer"),
        _ if cluster.has_leader => key!("legend.collector"),
        _ => key!("legend.collector.per_request"),
    };
    let bounds = legend::BOUNDS.inflate(-6.0);
    let rounded = || Outline::Rect(bounds, CORNER_RADIUS);
    let filled = |tone| fill(tone).paint(ColorToken::Inactive, BORDER_WIDTH);
    let count = Paint::fill(ColorToken::Panel).with_stroke(ColorToken::Accent, BORDER_WIDTH);
    let boxes = [
        (collector, rounded(), filled(Tone::Neutral)),
        (
            key!("legend.hexagon"),
            Outline::Polygon(hexagon(bounds)),
            count,
        ),
        (key!("legend.result.open"), rounded(), VACANT_PAINT),
        (
            key!("legend.result.pending"),
            rounded(),
            filled(Tone::Pending),
        ),
        (
            key!("legend.result.decided"),
            rounded(),
            filled(Tone::Decided),
        ),
        (
            key!("legend.result.failed"),
            rounded(),
            filled(Tone::Failed),
        ),
    ];
    let entry = |(meaning, outline, paint)| {
        LegendEntry::new(meaning, |picture| picture.draw(outline, paint))
    };
    boxes.map(entry).into()
}
