//! The routes of a flowchart's edges, the places of their labels, and the links that they stand for.

use quorate_core::ids::{Endpoint, NodeId};

use super::{ChartLayout, FlowLayout, Port};
use crate::geometry::route::Route;
use crate::geometry::{Point, Rect, point};
use crate::layout::StageLayout;
use crate::picture::Anchor;

/// The space between an edge and its label.
const LABEL_GAP: f64 = 9.0;
/// Half the width of the edge that carries a reply.
const LANE_CLEARANCE: f64 = 1.5;
const LABEL_HEIGHT: f64 = 15.0;
/// The distance that an edge keeps from the corners of a box.
const CORNER_CLEARANCE: f64 = 18.0;

/// The place of an edge's label, and the end of it at which the edge is.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct LabelSlot {
    pub bounds: Rect,
    pub anchor: Anchor,
}

impl LabelSlot {
    /// Returns the slot from an edge at `x` to `limit`, centered on `y`.
    pub(crate) fn beside(x: f64, limit: f64, y: f64) -> LabelSlot {
        let start = x + LABEL_GAP.copysign(limit - x);
        let center = point((start + limit) / 2.0, y);
        LabelSlot {
            bounds: Rect::from_center(center, (limit - start).abs(), LABEL_HEIGHT),
            anchor: if limit > x {
                Anchor::Start
            } else {
                Anchor::End
            },
        }
    }
}

fn top(rect: Rect) -> Point {
    point(rect.center().x, rect.y)
}

fn bottom(rect: Rect) -> Point {
    point(rect.center().x, rect.bottom())
}

/// Returns the route that goes down to `y`, across, and down again.
fn stepped(from: Point, y: f64, to: Point) -> Route {
    Route::new([from, point(from.x, y), point(to.x, y), to])
}

impl ChartLayout {
    fn center_x(&self) -> f64 {
        self.bounds.center().x
    }

    /// Returns the x coordinate of the chart's right edge for 1, and of its left edge for -1.
    fn limit(&self, direction: f64) -> f64 {
        self.center_x() + direction * self.bounds.w / 2.0
    }

    fn lane(&self, direction: f64) -> f64 {
        self.lanes[usize::from(direction > 0.0)]
    }

    /// Returns the side on which a port's reply travels: away from its neighbor, or else away from
    /// the crack.
    fn outward(&self, port: &Port, is_alone: bool) -> f64 {
        match &self.ports[..] {
            [left, _] if left == port => -1.0,
            [_, right] if right == port => 1.0,
            _ if is_alone => 1.0,
            _ => -self.inward,
        }
    }

    pub fn request_edge(&self, port: &Port) -> Route {
        let card = port.bounds;
        if self.ports.contains(port) && self.is_lone() {
            return stepped(bottom(card), self.above_collector(), top(self.collector));
        }
        if self.ports.contains(port) {
            let reach = self.collector.w / 4.0;
            let x = self.center_x() + (card.center().x - self.center_x()).clamp(-reach, reach);
            return Route::new([point(x, card.bottom()), point(x, self.collector.y)]);
        }
        let inner = card.inflate(-CORNER_CLEARANCE);
        let start = point(
            self.center_x().min(inner.right()).max(inner.x),
            card.bottom(),
        );
        if self.ports.is_empty() {
            return stepped(start, self.bounds.y - 1.0, top(self.collector));
        }
        // The edge of a shared client has to get past the side's own clients.
        let lane = self.lane(self.inward);
        if self.is_lone() {
            let to_lane = stepped(
                start,
                self.bounds.y - 7.0,
                point(lane, self.above_collector()),
            );
            let to_tip = [
                point(self.center_x(), self.above_collector()),
                top(self.collector),
            ];
            return to_lane.followed_by(&Route::new(to_tip));
        }
        let y = self.collector.center().y;
        let end = point(self.center_x() + self.inward * self.collector.w / 2.0, y);
        stepped(start, self.bounds.y - 7.0, point(lane, y)).followed_by(&Route::new([end]))
    }

    pub(crate) fn request_label(&self, port: &Port) -> Option<LabelSlot> {
        let end = self.request_edge(port).end();
        let is_left_of_two = self.ports.len() == 2 && end.x < self.center_x();
        let limit = self.limit(if is_left_of_two { -1.0 } else { 1.0 });
        // The edges to a lone node join halfway.
        let y = self.above_collector() + if self.is_lone() { LABEL_HEIGHT } else { 0.0 };
        (end.y <= self.collector.y).then(|| LabelSlot::beside(end.x, limit, y))
    }

    /// Returns the place beside the edges to the voters, which is free unless there is a partition.
    pub(crate) fn cuts_label(&self) -> LabelSlot {
        LabelSlot::beside(self.center_x(), self.limit(-1.0), self.above_fork())
    }

    fn above_collector(&self) -> f64 {
        let top = self.ports.iter().map(|port| port.bounds.bottom());
        (top.fold(self.bounds.y, f64::max) + self.collector.y) / 2.0
    }

    /// Returns the edge that stands for those to the voters on other sides.
    pub fn cut_off_edge(&self) -> Route {
        let end_x = self.limit(self.inward) - self.inward * 3.0;
        if self.is_lone() {
            let start = self.collector.center() + point(self.inward * self.collector.w / 2.0, 0.0);
            return Route::new([start, point(end_x, start.y)]);
        }
        let start = bottom(self.collector);
        Route::new([start, point(start.x, self.fork), point(end_x, self.fork)])
    }

    pub(crate) fn cut_off_label(&self) -> LabelSlot {
        let end = self.cut_off_edge().end();
        let (clearance, y) = if self.is_lone() {
            // The diamond's badge is above the edge.
            (self.collector.w / 2.0, end.y + LABEL_HEIGHT)
        } else {
            (LABEL_GAP / 2.0, self.above_fork())
        };
        LabelSlot::beside(end.x, self.center_x() + self.inward * clearance, y)
    }

    /// The label is on the right, unless the edge to the other sides needs that place.
    pub(crate) fn broadcast_label(&self, is_partitioned: bool) -> LabelSlot {
        let direction = if is_partitioned { -self.inward } else { 1.0 };
        LabelSlot::beside(self.center_x(), self.limit(direction), self.above_fork())
    }

    fn above_fork(&self) -> f64 {
        (self.collector.bottom() + self.fork) / 2.0 - 0.5
    }

    /// Returns the place beside the edge that leaves a diamond at `x`. It ends before the right lane.
    pub(crate) fn vote_label(&self, x: f64, width: f64) -> LabelSlot {
        let limit = (x + width).min(self.lane(1.0) - LANE_CLEARANCE);
        LabelSlot::beside(x - 4.0, limit, self.join - 9.0)
    }

    /// Returns the edges into and out of the frame, if there is one.
    pub fn frame_edges(&self) -> Option<[Route; 2]> {
        let frame = self.frame?;
        Some([
            Route::new([bottom(self.collector), top(frame)]),
            Route::new([bottom(frame), top(self.count)]),
        ])
    }

    pub fn result_edge(&self) -> Route {
        Route::new([bottom(self.count), top(self.result)])
    }

    fn above_result(&self) -> f64 {
        (self.count.bottom() + self.result.y) / 2.0
    }
}

impl FlowLayout {
    /// Returns the place beside a reply's lane, between the count and the result.
    pub(crate) fn reply_label(&self, chart: &ChartLayout, port: &Port) -> LabelSlot {
        let direction = chart.outward(port, self.charts.len() == 1);
        let limit = chart.center_x() + direction * LABEL_GAP;
        LabelSlot::beside(chart.lane(direction), limit, chart.above_result())
    }

    /// Returns the place beside the edge to the result, away from the reply to `port`.
    pub(crate) fn result_label(&self, chart: &ChartLayout, port: Option<&Port>) -> LabelSlot {
        let outward = port.map_or(1.0, |port| chart.outward(port, self.charts.len() == 1));
        LabelSlot::beside(
            chart.center_x(),
            chart.limit(-outward),
            chart.above_result(),
        )
    }

    /// Returns the edge from the result up one of the lanes to a client.
    pub fn reply_edge(&self, chart: &ChartLayout, port: &Port) -> Route {
        let direction = chart.outward(port, self.charts.len() == 1);
        let lane = chart.lane(direction);
        let card = port.bounds;
        let start = chart.result.center() + point(direction * chart.result.w / 2.0, 0.0);
        // A shared client can be right above the lane.
        let end = card.clamp(point(lane, card.center().y));
        let end = if end.x == lane {
            point(lane, card.bottom())
        } else {
            end
        };
        Route::new([start, point(lane, start.y), point(lane, end.y), end])
    }
}

impl StageLayout {
    /// Returns the way from the collector to a diamond. Inside a frame, it is not drawn.
    pub fn ask_edge(&self, chart: &ChartLayout, node: NodeId) -> Route {
        let [tip, ..] = self.corners(node);
        match chart.frame_edges() {
            Some([into, _]) => into.followed_by(&Route::new([tip])),
            None => stepped(bottom(chart.collector), chart.fork, tip),
        }
    }

    /// Returns the way from a diamond to the count. Inside a frame, it is not drawn.
    pub fn vote_edge(&self, chart: &ChartLayout, node: NodeId) -> Route {
        let [_, _, tip, _] = self.corners(node);
        match chart.frame_edges() {
            Some([_, out]) => Route::new([tip]).followed_by(&out),
            None => stepped(tip, chart.join, top(chart.count)),
        }
    }

    fn corners(&self, node: NodeId) -> [Point; 4] {
        let center = self.nodes[node.index()].center;
        let size = self.diamond(node);
        size.map_or([center; 4], |size| size.corners(center, 0.0))
    }

    /// Returns the links that have an edge of their own, each with the smaller endpoint first.
    pub(crate) fn flow_links(&self, flow: &FlowLayout) -> Vec<(Endpoint, Endpoint)> {
        let mut links = Vec::new();
        for chart in &flow.charts {
            let Some(collector) = chart.hub else {
                continue;
            };
            let voters = chart.nodes.without(collector).iter().map(Endpoint::from);
            let ports = flow.ports_of(chart).flat_map(|port| &port.clients);
            let others = voters.chain(ports.map(|client| Endpoint::from(*client)));
            let hub = Endpoint::from(collector);
            links.extend(others.map(|other| (hub.min(other), hub.max(other))));
        }
        links.retain(|(a, b)| !self.link_edges(flow, *a, *b).is_empty());
        links
    }

    /// Returns the edges that stand for the link between two endpoints, and for no other.
    pub(crate) fn link_edges(&self, flow: &FlowLayout, a: Endpoint, b: Endpoint) -> Vec<Route> {
        let from_collector = |(hub, other): (Endpoint, Endpoint)| {
            let chart = flow.chart_of(hub.node()?)?;
            (chart.hub == hub.node()).then_some(())?;
            match other {
                Endpoint::Node(node) if chart.nodes.contains(node) && chart.frame.is_none() => {
                    Some(vec![
                        self.ask_edge(chart, node),
                        self.vote_edge(chart, node),
                    ])
                }
                Endpoint::Node(_) => None,
                Endpoint::Client(client) => {
                    let port = flow.ports_of(chart).find(|port| port.clients == [client])?;
                    Some(vec![chart.request_edge(port)])
                }
            }
        };
        let edges = [(a, b), (b, a)].into_iter().find_map(from_collector);
        edges.unwrap_or_default()
    }
}
