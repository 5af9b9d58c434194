//! Moves messages along the edges of the flowchart.
//!
//! Only the messages of a chart's collector and of its clients have an edge. The edges have the
//! labels, so the messages need none.

use quorate_core::ids::{ClientId, Endpoint, NodeId};
use quorate_protocol_api::view_model::{MessageKind, SemanticColor};
use quorate_run::{MessageId, Run};
use quorate_view::InFlightMessage;
use quorate_view::flow::message_phase;

use crate::geometry::Point;
use crate::geometry::outline::Outline;
use crate::geometry::route::Route;
use crate::layout::StageLayout;
use crate::layout::flow::{ChartLayout, FlowLayout};
use crate::picture::{ColorToken, Paint, Picture};
use crate::stage::markers::{draw_lost, draw_marker, marker_for, message_color};
use crate::stage::{DrawContext, MESSAGE_RADIUS};

/// With more messages than this, markers are plain and have no trails.
const MAX_DETAILED_MESSAGES: usize = 40;
const PLAIN_MARKER_RADIUS: f64 = 3.6;
/// The distance from the end of its edge at which a message waits for a paused node.
const QUEUE_DISTANCE: f64 = 12.0;

/// A message with the part of its edge that it has covered.
struct RoutedMessage {
    message: InFlightMessage,
    trail: Route,
}

/// Draws the messages that have an edge, and returns the positions of those that are not lost.
pub(in crate::stage) fn draw(
    picture: &mut Picture,
    run: &Run,
    messages: &[InFlightMessage],
    flow: &FlowLayout,
    context: DrawContext,
) -> Vec<(MessageId, Point)> {
    let router = Router {
        run,
        layout: context.layout,
        flow,
    };
    let messages = messages.iter().filter(|_| !flow.is_sliding);
    let routed: Vec<RoutedMessage> = messages
        .filter_map(|message| router.place(message))
        .collect();
    if routed.len() > MAX_DETAILED_MESSAGES {
        draw_plain(picture, &routed);
    } else {
        draw_detailed(picture, &routed, context.reduced_motion);
    }
    let not_lost = routed.iter().filter(|routed| routed.message.lost.is_none());
    not_lost
        .map(|routed| (routed.message.message, routed.trail.end()))
        .collect()
}

fn draw_detailed(picture: &mut Picture, routed: &[RoutedMessage], reduced_motion: bool) {
    for RoutedMessage { message, trail } in routed {
        if !reduced_motion && !message.background && message.lost.is_none() {
            let paint = Paint::line(message_color(message), 3.0);
            picture.draw(Outline::Path(trail.svg_path()), paint);
        }
    }
    for RoutedMessage { message, trail } in routed {
        match message.lost {
            // Lost heartbeats would keep the chart flickering with crosses.
            Some(_) if message.background => {}
            Some(visibility) => draw_lost(picture, trail.end(), visibility.into()),
            None => draw_marker(picture, message, trail.end(), MESSAGE_RADIUS),
        }
    }
}

/// Draws all markers that look alike as one shape.
fn draw_plain(picture: &mut Picture, routed: &[RoutedMessage]) {
    let mut batches: Vec<((SemanticColor, ColorToken, bool), Vec<Point>)> = Vec::new();
    for RoutedMessage { message, trail } in routed {
        let look = (
            message.kind.color(),
            message_color(message),
            message.background,
        );
        match batches.iter_mut().find(|(known, _)| *known == look) {
            Some((_, positions)) => positions.push(trail.end()),
            None => batches.push((look, vec![trail.end()])),
        }
    }
    for ((meaning, color, is_background), positions) in batches {
        let (scale, opacity) = if is_background {
            (0.6, 0.6)
        } else {
            (1.0, 1.0)
        };
        let (shape, size) = marker_for(meaning, scale * PLAIN_MARKER_RADIUS);
        let paint = Paint::fill(color).with_opacity(opacity);
        picture.draw(Outline::Markers(shape, size, positions), paint);
    }
}

struct Router<'a> {
    run: &'a Run,
    layout: &'a StageLayout,
    flow: &'a FlowLayout,
}

impl Router<'_> {
    fn place(&self, message: &InFlightMessage) -> Option<RoutedMessage> {
        let route = match (message.from, message.to) {
            (Endpoint::Node(from), Endpoint::Node(to)) => self.between_nodes(from, to, message)?,
            (Endpoint::Client(client), Endpoint::Node(node)) => self.request(client, node)?,
            (Endpoint::Node(node), Endpoint::Client(client)) => self.response(node, client)?,
            (Endpoint::Client(_), Endpoint::Client(_)) => return None,
        };
        let length = route.length();
        let progress = f64::from(message.progress);
        let covered = if message.queued {
            length - QUEUE_DISTANCE
        } else if self.layout.are_separated(message.from, message.to) {
            // The edge toward the other side has its own cross.
            if message.lost.is_some() {
                return None;
            }
            // A message on a cut link is lost halfway, which is where its edge ends.
            2.0 * progress * length
        } else {
            progress * length
        };
        let trail = route.prefix(covered);
        let message = InFlightMessage {
            background: message.background || self.is_incidental(message),
            ..*message
        };
        Some(RoutedMessage { message, trail })
    }

    /// Returns whether a message belongs to a round that is over, or answers another request than the
    /// chart's. It is drawn like a heartbeat, so that it is not taken for part of the attempt.
    fn is_incidental(&self, message: &InFlightMessage) -> bool {
        let Some(chart) = message
            .from
            .node()
            .and_then(|node| self.flow.chart_of(node))
        else {
            return false;
        };
        if let Endpoint::Client(client) = message.to {
            return chart.client != Some(client);
        }
        // A rejection can end the current round, whichever phase it names.
        chart.past_phase.is_some_and(|past| {
            message.kind != MessageKind::Rejection
                && message_phase(self.run, message.message).is_some_and(|phase| phase <= past)
        })
    }

    fn between_nodes(&self, from: NodeId, to: NodeId, message: &InFlightMessage) -> Option<Route> {
        let chart = self.flow.chart_of(from)?;
        let collector = chart.collector_node?;
        if message.background && (chart.bystanders.contains(from) || chart.bystanders.contains(to))
        {
            return None;
        }
        let is_vote = match message.kind {
            MessageKind::Ack | MessageKind::Rejection => true,
            // Where every node counts, the messages of the first round are votes as well.
            MessageKind::Poll => chart.is_count_shared,
            _ => false,
        };
        if to == collector && is_vote {
            Some(self.layout.vote_edge(chart, from))
        } else if from == collector && chart.nodes.contains(to) {
            Some(self.layout.ask_edge(chart, to))
        } else if from == collector && self.layout.are_separated(from.into(), to.into()) {
            Some(chart.cut_off_edge())
        } else {
            (to == collector).then(|| self.layout.ask_edge(chart, from).reversed())
        }
    }

    fn request(&self, client: ClientId, node: NodeId) -> Option<Route> {
        let is_collector =
            |chart: &&ChartLayout| chart.is_count_shared || chart.collector_node == Some(node);
        let chart = self.flow.chart_of(node).filter(is_collector)?;
        let mut ports = self.flow.ports_of(chart);
        Some(chart.request_edge(ports.find(|port| port.clients.contains(&client))?))
    }

    fn response(&self, node: NodeId, client: ClientId) -> Option<Route> {
        let chart = self.flow.chart_of(node)?;
        let mut ports = self.flow.ports_of(chart);
        Some(
            self.flow
                .reply_edge(chart, ports.find(|port| port.clients.contains(&client))?),
        )
    }
}
