//! Draws the *remarks* of a flowchart: short labels beside its boxes, such as the number of nodes cut off.

use quorate_core::ids::Endpoint;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_view::stage::count::Transit;
use quorate_view::stage::flow::Chart;

use super::{ChartPainter, text};
use crate::geometry::{Point, Rect, point};
use crate::picture::{Anchor, ColorToken, Shape};
use crate::stage::{GroupKind, GroupOwner, ShapeGroup};

const FONT_SIZE: f64 = 15.0;
const LINE_HEIGHT: f64 = 17.0;
/// The space between a remark and the box or the crack beside it.
const GAP: f64 = 8.0;
/// The space that a remark leaves for the pills on a client's edges.
const PILL_CLEARANCE: f64 = 46.0;
/// How far a remark stands above an edge, so that the pills pass beneath it.
const PILL_REACH: f64 = 22.0;

impl ChartPainter<'_> {
    pub(super) fn draw_remarks(&self) -> ShapeGroup {
        let (chart, places) = (&self.chart, self.places);
        let (collector, count) = (places.collector, places.count);
        // The edge to the other sides leaves the collector on its inward side.
        let (inward, outward) = (places.inward, -places.inward);
        let beside = |bounds: Rect, direction: f64, y| {
            (
                point(bounds.center().x + direction * bounds.w / 2.0, y),
                direction,
            )
        };
        let everyone = [
            msg!("flow.everyone_counts"),
            msg!("flow.everyone_counts.short"),
        ];
        let everyone = &everyone[..if chart.count.is_one_of_many { 2 } else { 0 }];
        let low = count.bottom() - LINE_HEIGHT;
        // A row of diamonds shows the hub's cut links on their edges, but a frame has only one edge.
        let hub = places.routing.hub.map(Endpoint::from);
        let is_on_edge = |(from, to): &(Endpoint, Endpoint)| hub == Some(*from) || hub == Some(*to);
        let mut cuts = self.cluster.describe_cuts(places.side);
        if places.frame.is_none() && places.routing.cuts.iter().all(is_on_edge) {
            cuts.clear();
        }
        let cuts_start = match places.frame {
            Some(frame) => (
                point(
                    places.center_x() + outward * GAP,
                    frame.bottom().midpoint(count.y),
                ),
                outward,
            ),
            None => beside(count, outward, low),
        };
        let remarks = [
            (
                &request_remark(chart)[..],
                beside(collector, outward, collector.y + 2.0),
                ColorToken::Client,
            ),
            (&cuts[..], cuts_start, ColorToken::Danger),
            (everyone, beside(count, inward, low), ColorToken::Muted),
        ];
        let shapes = remarks
            .into_iter()
            .filter_map(|(wordings, (start, direction), color)| {
                self.remark(wordings, start, places.limit(direction), color)
            });
        ShapeGroup::of(
            GroupOwner::Stage,
            GroupKind::Remarks,
            shapes.chain(self.cut_off_remark()).collect(),
        )
    }

    /// Returns the label that says how many voters are on other sides, above the edge that leads to them. If
    /// that edge is too short for it, the label goes above the collector's box, next to the crack.
    fn cut_off_remark(&self) -> Option<Shape> {
        let places = self.places;
        let (collector, inward) = (places.collector, places.inward);
        let count = Some(self.chart.cut_off).filter(|count| *count > 0)?;
        let wordings = [msg!("flow.cut_off", count = count)];
        let start = point(
            collector.center().x + inward * collector.w / 2.0,
            collector.center().y - PILL_REACH,
        );
        self.remark(&wordings, start, places.limit(inward), ColorToken::Danger)
            .or_else(|| {
                let edges = places.ports.iter().map(|port| places.request_edge(port));
                let offsets = edges.map(|edge| inward * (edge.end().x - places.center_x()));
                let offset = offsets.fold(0.0, f64::max) + PILL_CLEARANCE;
                let end = places.center_x() + inward * offset;
                let start = point(places.limit(inward), collector.y - LINE_HEIGHT / 2.0 - 3.0);
                // The edges of a client that reaches several sides pass there.
                let is_free = self.flow.shared_clients.is_none();
                self.remark(&wordings, start, end, ColorToken::Danger)
                    .filter(|_| is_free)
            })
    }

    /// Returns a label beside `start`, in the first wording that fits before the x coordinate `end`, which
    /// may be to the left or the right of `start`. Returns `None` if no wording fits.
    fn remark(
        &self,
        wordings: &[LocalizedMsg],
        start: Point,
        end: f64,
        color: ColorToken,
    ) -> Option<Shape> {
        let direction = (end - start.x).signum();
        let width = (end - start.x).abs() - GAP;
        let center = start + point(direction * (GAP + width / 2.0), 0.0);
        let anchor = if direction > 0.0 {
            Anchor::Start
        } else {
            Anchor::End
        };
        let bounds = Rect::from_center(center, width, LINE_HEIGHT);
        text::label(wordings, self.lang, bounds, anchor, FONT_SIZE, color)
    }
}

/// Returns the wordings of the remark about the chart's request: where it went, if not to the collector, or
/// else what its client is waiting for. The list is empty if there is nothing to say.
pub(in crate::stage) fn request_remark(chart: &Chart) -> Vec<LocalizedMsg> {
    match &chart.request {
        Some(request) if request.other_recipient.is_some() => request.label.clone(),
        // The client's card shows a final answer.
        Some(request) if request.is_awaited && request.reply != Transit::Lost => {
            request.reply_label.clone()
        }
        _ => Vec::new(),
    }
}
