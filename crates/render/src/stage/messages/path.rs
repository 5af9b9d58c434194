//! The path of a message, which is all that a layout contributes to its animation.

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Endpoint, NodeId};
use quorate_protocol_api::inspect::LogTransfer;
use quorate_protocol_api::{Protocol as _, Slot, SlotContent};
use quorate_run::Run;
use quorate_view::facts::{DeliveryStatus, LossReason};
use quorate_view::stage::InFlightMessage;
use quorate_view::stage::logs::transfer_in;

use super::part::{Context, Part};
use crate::geometry::cubic::CubicBezier;
use crate::geometry::{Point, QuadBezier, Rect, point};
use crate::layout::StageLayout;
use crate::layout::flow::{ChartLayout, FlowLayout};
use crate::layout::logs::LogGrid;

/// How far the control points of an arch lie above its diamonds: a base, and a share of its width.
const ARCH_BASE: f64 = 32.0;
const ARCH_SLOPE: f64 = 0.06;

/// Finds the paths of the messages in one frame.
pub(super) struct PathFinder<'a> {
    run: &'a Run,
    layout: &'a StageLayout,
    /// Whether there are few enough messages to route them through the lane, the strip right of
    /// the log entries.
    has_lane: bool,
    /// The path from each sender to each receiver. Finding a way past the other nodes is expensive, and
    /// thousands of messages can share a few links.
    on_links: BTreeMap<(Endpoint, Endpoint), Option<CubicBezier>>,
}

impl<'a> PathFinder<'a> {
    pub(super) fn new(run: &'a Run, layout: &'a StageLayout, has_lane: bool) -> PathFinder<'a> {
        PathFinder {
            run,
            layout,
            has_lane,
            on_links: BTreeMap::new(),
        }
    }

    /// Returns a message's path, or `None` if the layout has none for it. A path to another
    /// side ends at the crack.
    pub(super) fn path(&mut self, message: &InFlightMessage, part: Part) -> Option<CubicBezier> {
        let layout = self.layout;
        let InFlightMessage { from, to, .. } = *message;
        if let Some(flow) = &layout.flow {
            let is_from_collector = |chart: &ChartLayout| chart.routing.collector == from.node();
            // On the edge of a vote, news would be taken for one.
            let may_use_edge = part != Part::News || flow.charts.iter().any(is_from_collector);
            return self.on_edge(flow, message).filter(|_| may_use_edge);
        }
        if let Some(grid) = &layout.log_grid
            && self.has_lane
            && part != Part::Incidental
            && (matches!(part, Part::Other | Part::News) || !layout.has_counts_left_of_logs())
            && !message.queued
            && from != to
        {
            return self.in_lane(grid, message, part);
        }
        let to_crack = layout.path_to_crack(from, to).filter(|_| !message.queued);
        to_crack.map(CubicBezier::from).or_else(|| {
            let path = || layout.message_path(from, to).map(CubicBezier::from);
            *self.on_links.entry((from, to)).or_insert_with(path)
        })
    }

    /// Returns a path of its own for a message that has no edge in the flowchart. Between two diamonds, it
    /// arches over those in between.
    pub(super) fn temporary_path(&self, message: &InFlightMessage) -> Option<CubicBezier> {
        let flow = self.layout.flow.as_ref()?;
        let top = |node| self.layout.corners(node)[0];
        let end = top(message.to.node()?);
        let (start, lift) = match message.from {
            Endpoint::Node(node) => {
                let width = (top(node).x - end.x).abs();
                (top(node), ARCH_BASE + ARCH_SLOPE * width)
            }
            Endpoint::Client(client) => {
                let mut ports = flow.charts.iter().flat_map(|chart| flow.ports_of(chart));
                let card = ports.find(|port| port.clients.contains(&client))?.bounds;
                (point(card.center().x, card.bottom()), 0.0)
            }
        };
        let y = start.y.min(end.y) - lift;
        let control = |share: f64| point(start.x + share * (end.x - start.x), y);
        Some(CubicBezier([start, control(0.15), control(0.85), end]))
    }

    /// Returns the flowchart edge on which a message travels. Only the messages of a chart's collector and of
    /// its clients have one.
    fn on_edge(&self, flow: &FlowLayout, message: &InFlightMessage) -> Option<CubicBezier> {
        let chart = flow.chart_of(message.from.node().or(message.to.node())?)?;
        let routing = &chart.routing;
        let port = |client: ClientId| {
            let mut ports = flow.ports_of(chart);
            ports.find(|port| port.clients.contains(&client))
        };
        // The edge toward the other side has its own cross.
        if message.lost.is_some() && self.layout.are_separated(message.from, message.to) {
            return None;
        }
        match (message.from, message.to) {
            (Endpoint::Node(from), Endpoint::Node(to)) => {
                self.between_diamonds(chart, from, to, message)
            }
            (Endpoint::Client(client), to) => {
                let has_edge = routing.collector == to.node() || routing.is_count_shared;
                has_edge.then_some(chart.request_edge(port(client)?))
            }
            (Endpoint::Node(node), Endpoint::Client(client)) => {
                // Another node's reply would seem to come from the collector, even if that is down.
                let collector = routing.collector?;
                let has_edge = collector == node
                    || routing.is_count_shared && !routing.down.contains(collector);
                has_edge.then_some(chart.reply_edge(port(client)?))
            }
        }
    }

    fn between_diamonds(
        &self,
        chart: &ChartLayout,
        from: NodeId,
        to: NodeId,
        message: &InFlightMessage,
    ) -> Option<CubicBezier> {
        let (layout, routing) = (self.layout, &chart.routing);
        let collector = routing.collector?;
        let is_bystander = |node| routing.bystanders.contains(node);
        if message.background && (is_bystander(from) || is_bystander(to)) {
            None
        } else if Context::new(self.run, routing, message).is_vote() {
            Some(layout.vote_edge(chart, from))
        } else if to == collector {
            Some(layout.ask_edge(chart, from).reversed())
        } else if from != collector {
            None
        } else if chart.nodes.contains(to) {
            Some(layout.ask_edge(chart, to))
        } else {
            chart
                .cut_off_edge()
                .filter(|_| routing.cut_off.contains(to))
        }
    }

    /// Returns a message's path through the lane of the log layout. A message with entries ends in the cell
    /// of the first new one. A vote, or any other message, ends after the last column of its recipient's row.
    fn in_lane(
        &self,
        grid: &LogGrid,
        message: &InFlightMessage,
        part: Part,
    ) -> Option<CubicBezier> {
        let layout = self.layout;
        let (Endpoint::Node(from), Endpoint::Node(to)) = (message.from, message.to) else {
            return Some(layout.message_path(message.from, message.to)?.into());
        };
        if self.has_met_down_node(message) {
            return None;
        }
        let port = |node| Some(grid.port(layout.node(node)?));
        let start = port(from)?;
        let end = self
            .target_cell(grid, message)
            .filter(|_| matches!(part, Part::Other | Part::News))
            .map_or(port(to)?, Rect::center);
        let path = grid.path(start, end);
        Some(match self.nearest_crack(start, end) {
            Some(y) if layout.are_separated(message.from, message.to) => {
                let x = path.prefix(path.length() / 2.0).end().x;
                CubicBezier::from(QuadBezier {
                    start,
                    control: point(x, start.y),
                    end: point(x, y),
                })
            }
            _ => path,
        })
    }

    /// Returns whether the message was lost because its receiver was down. The log layout draws no cross for
    /// it: the row already shows that the node is down, and a cross would seem to be about the last entry.
    fn has_met_down_node(&self, message: &InFlightMessage) -> bool {
        let status = self
            .run
            .trace()
            .message(message.message.0)
            .map(|it| it.status);
        message.lost.is_some()
            && matches!(
                status,
                Some(DeliveryStatus::Lost(_, LossReason::ReceiverDown))
            )
    }

    /// Returns the y coordinate of the first crack on the way from one row to another.
    fn nearest_crack(&self, start: Point, end: Point) -> Option<f64> {
        let cracks = self.layout.cracks.iter().map(|[from, _]| from.y);
        let between = cracks.filter(|y| (start.y < *y) != (end.y < *y));
        between.min_by(|a, b| (a - start.y).abs().total_cmp(&(b - start.y).abs()))
    }

    /// Returns the cell for a message's first entry that its receiver lacks. An entry that is beyond the end of a log has
    /// none unless it will be stored, since an arrow into that cell would suggest that the log can have a gap.
    fn target_cell(&self, grid: &LogGrid, message: &InFlightMessage) -> Option<Rect> {
        let receiver = message.to.node()?;
        let follows_gap =
            |slot: Slot| slot > 0 && self.content(receiver, slot - 1) == SlotContent::Empty;
        let slot = match transfer_in(self.run, message.message)? {
            LogTransfer::Entries { first_slot, .. }
                if message.effect.is_none() && follows_gap(first_slot) =>
            {
                return None;
            }
            LogTransfer::Entries {
                first_slot, count, ..
            } => {
                let sender = message.from.node()?;
                let is_new =
                    |slot: &Slot| self.content(receiver, *slot) != self.content(sender, *slot);
                (first_slot..first_slot + count)
                    .find(is_new)
                    .unwrap_or(first_slot)
            }
            LogTransfer::Snapshot { end } => end.checked_sub(1)?,
            LogTransfer::CommitIndex { .. } => return None,
        };
        let row = self.layout.node(receiver)?;
        let column = grid.column_of(slot);
        (column < grid.columns.len()).then(|| grid.cell(column, row))
    }

    fn content(&self, node: NodeId, slot: Slot) -> SlotContent {
        let durable = &self.run.cursor().world.nodes[node.index()].durable;
        self.run.protocol().slot_content(durable, slot)
    }
}
