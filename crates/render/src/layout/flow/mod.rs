//! The layout of the flowchart. Each side of a partition has a chart with four rows: its clients, the
//! collector's box, a diamond for each node, and the count in a hexagon.
//!
//! The boxes are fixed and only their contents change, so nothing moves when another node becomes the
//! collector. Clients and services that reach several sides, and sides for which there is no room, are placed
//! as in the ring layout.

mod edges;
mod rows;
mod voters;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_view::stage::Layer;
use quorate_view::stage::flow::Routing;

use super::StageLayout;
use super::clients::place_clients;
use super::count::CountAreas;
use crate::geometry::{Point, Rect, point};
use rows::Rows;

const VERTICAL_MARGIN: f64 = 7.0;
/// The space between a chart and the edge of the stage or the center line of a crack.
const SIDE_MARGIN: f64 = 9.0;
/// The widths of the collector and of the count, unless many edges or seats need more or the chart has less.
const COLLECTOR_WIDTH: f64 = 270.0;
const COUNT_WIDTH: f64 = 450.0;
/// The minimum width of the collector's box and of the count, per diamond in the row.
const PORT_WIDTH: f64 = 46.0;
/// The least space on either side of the collector, for the edges that leave it there.
const COLLECTOR_MARGIN: f64 = 22.0;
/// The width of a hexagon's pointed ends, as a fraction of its width. It is at most `MAX_TIP_WIDTH`.
const TIP_RATIO: f64 = 0.055;
const MAX_TIP_WIDTH: f64 = 24.0;
/// The least space between a hexagon's border and its count.
const COUNT_PADDING: f64 = 3.0;
/// If each diamond still gets this much width, the chart is centered on the stage rather than in the space
/// beside the chain of steps.
const ROOMY_CELL_WIDTH: f64 = 140.0;
const MIN_WIDTH_FOR_MARGINS: f64 = 290.0;
const STEPS_WIDTH: f64 = 122.0;
/// The narrowest stage that has the chain of steps beside its chart.
const MIN_WIDTH_FOR_STEPS: f64 = 560.0;
/// The zoom factors to try before falling back on rings, if the stage is too short for the flowchart.
const ZOOM_FACTORS: [f64; 2] = [0.9, 0.8];
/// The space between a group of clients and its frame.
const GROUP_PADDING: f64 = 3.0;

/// The parts of a layout that are specific to the flowchart.
#[derive(Clone, PartialEq, Debug)]
pub struct FlowLayout {
    pub charts: Vec<ChartLayout>,
    pub diamond: DiamondSize,
    /// The column for the *chain of steps*, the list of the protocol's steps that is drawn beside the chart.
    pub steps: Option<Rect>,
    /// The clients that reach several sides.
    pub shared_clients: Option<Port>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct DiamondSize {
    pub width: f64,
    pub height: f64,
    /// Whether there is room for a value inside, and for a note below.
    pub has_labels: bool,
}

/// Where the edges of clients attach: one card, or the frame around several.
#[derive(Clone, PartialEq, Debug)]
pub struct Port {
    pub clients: Vec<ClientId>,
    pub bounds: Rect,
}

/// The places of one side's boxes.
#[derive(Clone, PartialEq, Debug)]
pub struct ChartLayout {
    /// Index into [`StageLayout::sides`].
    pub side: usize,
    pub nodes: NodeSet,
    /// What the boxes and edges stand for at the moment. No place depends on it.
    pub routing: Routing,
    /// The side's own clients: one port, or two side by side.
    pub ports: Vec<Port>,
    pub collector: Rect,
    /// The box around the diamonds, if they do not fit into one row or are arranged in a grid.
    pub frame: Option<Rect>,
    pub count: Rect,
    /// The number of nodes on all sides, each of which may have a seat.
    cluster_size: usize,
    /// The area of the whole chart.
    pub(crate) bounds: Rect,
    /// The row of the diamonds, or their frame.
    pub(crate) voters: Rect,
    /// The horizontal distance from the chart's center to that of an outermost diamond.
    reach: f64,
    /// The outermost edges may attach to the sides of the boxes.
    has_side_ports: bool,
    /// The direction of the other sides: 1 for right, and -1 for left.
    pub(crate) inward: f64,
}

impl DiamondSize {
    /// Returns the corners of a diamond, clockwise from the top, with each edge moved outward by `margin`.
    pub fn corners(self, center: Point, margin: f64) -> [Point; 4] {
        let (x, y) = (self.width / 2.0, self.height / 2.0);
        let scale = 1.0 + margin * point(x, y).length() / (x * y);
        [(0.0, -y), (x, 0.0), (0.0, y), (-x, 0.0)].map(|(x, y)| center + point(x, y) * scale)
    }

    /// Returns about how far `p` lies outside of a diamond.
    pub(crate) fn distance(self, center: Point, p: Point) -> f64 {
        let x = self.width / 2.0;
        let y = self.height / 2.0;
        let offset = p - center;
        let excess = offset.x.abs() / x + offset.y.abs() / y - 1.0;
        (excess * x * y / point(x, y).length()).max(0.0)
    }
}

/// Returns the corners of a hexagon, clockwise from the left tip.
pub(crate) fn hexagon(bounds: Rect) -> [Point; 6] {
    let tip = (bounds.w * TIP_RATIO).min(MAX_TIP_WIDTH);
    let middle = bounds.center().y;
    [
        point(bounds.x, middle),
        point(bounds.x + tip, bounds.y),
        point(bounds.right() - tip, bounds.y),
        point(bounds.right(), middle),
        point(bounds.right() - tip, bounds.bottom()),
        point(bounds.x + tip, bounds.bottom()),
    ]
}

impl ChartLayout {
    pub(crate) fn count_corners(&self) -> [Point; 6] {
        hexagon(self.count)
    }

    /// Returns the parts of the count within its hexagon. The seats are at the top, so that a vote crosses
    /// no words.
    pub(crate) fn count_areas(&self) -> CountAreas {
        let [_, left, right, ..] = self.count_corners();
        let h = self.count.h - 2.0 * COUNT_PADDING;
        let inner = Rect::from_center(self.count.center(), right.x - left.x, h);
        CountAreas::new(inner, self.cluster_size)
    }
}

impl FlowLayout {
    /// Returns the chart in which a node has a diamond.
    pub fn chart_of(&self, node: NodeId) -> Option<&ChartLayout> {
        self.charts.iter().find(|chart| chart.nodes.contains(node))
    }

    /// Returns the ports from which an edge leads to a chart's collector.
    pub fn ports_of<'a>(&'a self, chart: &'a ChartLayout) -> impl Iterator<Item = &'a Port> {
        chart.ports.iter().chain(&self.shared_clients)
    }
}

impl StageLayout {
    /// Returns the size of a node's diamond, unless the node is drawn as a circle.
    pub fn diamond(&self, node: NodeId) -> Option<DiamondSize> {
        let flow = self.flow.as_ref()?;
        flow.chart_of(node).map(|_| flow.diamond)
    }

    /// Lays out the flowchart, zooming out if necessary. Returns `None` if the stage is still
    /// too short for it.
    pub(super) fn with_flow(self) -> Option<StageLayout> {
        let smaller = ZOOM_FACTORS.map(|factor| self.viewport.zoomed_out(factor));
        let mut viewports = [self.viewport]
            .into_iter()
            .chain(smaller.into_iter().flatten());
        viewports.find_map(|viewport| {
            StageLayout {
                viewport,
                ..self.clone()
            }
            .with_charts()
        })
    }

    fn with_charts(mut self) -> Option<StageLayout> {
        let regions = self.divide_into_regions();
        let mut areas: Vec<Rect> = regions.iter().map(|(_, bounds)| inset(*bounds)).collect();
        let has_steps = self.shows(Layer::Steps) && self.has_room_for_steps(&areas);
        let steps = has_steps.then(|| {
            let steps;
            (steps, areas[0]) = areas[0].split_left(STEPS_WIDTH);
            if areas[0].w - STEPS_WIDTH >= ROOMY_CELL_WIDTH * self.nodes.len() as f64 {
                areas[0].w -= STEPS_WIDTH;
            }
            steps
        });
        let sides = regions.iter().map(|(side, _)| *side);
        let ports: Vec<Vec<Port>> = (sides.clone().zip(&areas))
            .map(|(side, area)| self.place_ports(side, *area))
            .collect();
        // The rows of all charts are level.
        let bottoms = ports.iter().flatten().map(|port| port.bounds.bottom());
        let clients_height = bottoms.fold(areas[0].y, f64::max) - areas[0].y;

        let mut charts = Vec::new();
        for (column, (side, ports)) in sides.zip(ports).enumerate() {
            let area = areas[column];
            let rows = Rows::fit(area.split_top(clients_height).1, self.grid_width.is_some())?;
            let is_last_of_several = column > 0 && column + 1 == areas.len();
            let nodes = self.sides[side].nodes;
            let is_in_row = self.grid_width.is_none() && voters::fits_in_row(nodes.len(), area.w);
            let ports_width = if is_in_row {
                PORT_WIDTH * f64::from(nodes.len())
            } else {
                0.0
            };
            let collector_width = COLLECTOR_WIDTH.max(ports_width);
            let seats_width = CountAreas::preferred_width(self.nodes.len()) + 2.0 * MAX_TIP_WIDTH;
            let count_width = COUNT_WIDTH.max(ports_width).max(seats_width);
            let chart = ChartLayout {
                side,
                nodes,
                routing: Routing::default(),
                ports,
                collector: narrowed(
                    rows.collector,
                    collector_width.min(area.w - 2.0 * COLLECTOR_MARGIN),
                ),
                frame: None,
                count: narrowed(rows.count, count_width.min(roomy_width(area.w))),
                cluster_size: self.nodes.len(),
                bounds: area,
                voters: rows.voters,
                reach: 0.0,
                has_side_ports: self.sides.len() == 1,
                inward: if is_last_of_several { -1.0 } else { 1.0 },
            };
            charts.push((chart, rows));
        }
        let diamond = self.place_voters(&mut charts);
        for (chart, _) in &mut charts {
            let offset =
                |node: NodeId| (self.nodes[node.index()].center.x - chart.center_x()).abs();
            chart.reach = chart.nodes.iter().map(offset).fold(0.0, f64::max);
            chart.voters = chart.frame.unwrap_or(chart.voters);
            chart.has_side_ports &= chart.frame.is_none();
        }
        let bottom = charts[0].0.count.bottom();
        self.flow = Some(FlowLayout {
            charts: charts.into_iter().map(|(chart, _)| chart).collect(),
            diamond,
            steps: steps.map(|steps| steps.split_top(bottom - steps.y).0),
            shared_clients: self.port_around(self.shared_clients()),
        });
        Some(self)
    }

    /// Returns whether the chain of steps fits beside the chart. It does not in a partition, on a narrow
    /// stage, or if the diamonds need its space to stay in one row.
    fn has_room_for_steps(&self, areas: &[Rect]) -> bool {
        let ([area], [side]) = (areas, &self.sides[..]) else {
            return false;
        };
        let fits = |width: f64| voters::fits_in_row(side.nodes.len(), width);
        area.w >= MIN_WIDTH_FOR_STEPS && fits(area.w - STEPS_WIDTH) == fits(area.w)
    }

    /// Places a side's clients at the top of `area`. More than two share a frame, and so do those
    /// in several rows, since their edges would cross other cards.
    fn place_ports(&mut self, side: usize, area: Rect) -> Vec<Port> {
        let clients = self.sides[side].clients.clone();
        let places = place_clients(self.viewport, Rect { h: 0.0, ..area }, clients.len());
        self.set_clients(&clients, places.clone());
        if places.len() > 2 || places.iter().any(|place| place.y > places[0].y) {
            return Vec::from_iter(self.port_around(clients));
        }
        let ports = clients.into_iter().map(|id| self.port_around(vec![id]));
        ports.flatten().collect()
    }

    fn port_around(&self, clients: Vec<ClientId>) -> Option<Port> {
        let cards = clients.iter().map(|id| self.clients[id]);
        let padding = if clients.len() > 1 {
            GROUP_PADDING
        } else {
            0.0
        };
        let bounds = cards.reduce(Rect::union)?.inflate(padding);
        Some(Port { clients, bounds })
    }
}

fn inset(region: Rect) -> Rect {
    let (w, h) = (
        region.w - 2.0 * SIDE_MARGIN,
        region.h - 2.0 * VERTICAL_MARGIN,
    );
    Rect::from_center(region.center(), w, h)
}

/// Returns the width that a row takes of its chart's. A wide chart leaves a margin, so that it does not seem to
/// touch a crack.
fn roomy_width(chart_width: f64) -> f64 {
    chart_width - (0.4 * (chart_width - MIN_WIDTH_FOR_MARGINS)).clamp(0.0, 2.0 * COLLECTOR_MARGIN)
}

fn narrowed(rect: Rect, max_width: f64) -> Rect {
    Rect::from_center(rect.center(), rect.w.min(max_width), rect.h)
}
