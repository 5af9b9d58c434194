//! Places the *targets* of manual mode: buttons on the stage that deliver a waiting message of the selected
//! node, or fire a timer.
//!
//! Unlike the other marks, a target has no reserved place. It takes the free place nearest to its link or its
//! owner. If there is none nearby, it is omitted, and the list of waiting messages must be used.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Endpoint, NodeId};
use quorate_core::msg;
use quorate_protocol_api::view_model::{MessageViewModel, SemanticColor};
use quorate_sim::action::{Action, MessageKey};
use quorate_view::stage::manual::{ManualView, PausedTimer, describe_delivery};

use super::ShapeGroup;
use super::free_space::{FreeSpace, PreferredPlace};
use crate::geometry::{Point, Rect, point};
use crate::layout::StageLayout;
use crate::layout::logs::LogGrid;
use crate::text_metrics::{shortenings, text_width};

pub const FONT_SIZE: f64 = 14.0;
const PADDING: f64 = 7.0;
/// The heights of a target with one line and with two. A touch screen needs more.
const ONE_LINE: f64 = 28.0;
const TWO_LINES: f64 = 40.0;
/// The most messages that get a target. If more are waiting, only those sent to the selected node get one.
const MAX_MESSAGES: usize = 12;

/// A button on the stage.
#[derive(Clone, PartialEq, Debug)]
pub struct Target {
    pub action: Action,
    /// On the ring, the line above the label of a message, such as "1 → 2".
    pub route: Option<String>,
    pub label: String,
    /// What a click does.
    pub description: String,
    pub color: SemanticColor,
    pub bounds: Rect,
}

/// Returns the targets that fit between the marks that are `drawn`.
pub fn targets<'a>(
    manual: &ManualView,
    selected: Option<NodeId>,
    layout: &StageLayout,
    drawn: impl Iterator<Item = &'a ShapeGroup>,
    lang: Lang,
) -> Vec<Target> {
    let mut placer = Placer {
        space: FreeSpace::new(layout, drawn),
        layout,
        lang,
    };
    let timers = manual.offered_timers(selected);
    let mut targets: Vec<Target> = timers.filter_map(|timer| placer.timer(timer)).collect();
    if let Some(node) = selected {
        let mut messages = manual.conversation(node);
        if messages.len() > MAX_MESSAGES {
            // A few messages of a large broadcast would suggest that the others do not wait.
            messages.retain(|(key, _)| key.to == node.into());
            messages.truncate(MAX_MESSAGES);
        }
        // Short links have the least room, so they choose first.
        messages.sort_by_key(|(key, _)| {
            let ends = layout.position(key.from).zip(layout.position(key.to));
            ends.map(|(from, to)| from.distance(to).round() as u32)
        });
        let messages = messages.into_iter();
        targets.extend(messages.filter_map(|(key, view)| placer.message(key, view, node)));
    }
    targets
}

struct Placer<'a> {
    layout: &'a StageLayout,
    space: FreeSpace,
    lang: Lang,
}

impl Placer<'_> {
    fn timer(&mut self, timer: &PausedTimer) -> Option<Target> {
        let label = render(&timer.button_label(), self.lang);
        let place = self.timer_place(timer.owner)?;
        // The label of a client's timer names the client, so it may also lie farther away.
        let elsewhere = match timer.owner {
            Endpoint::Node(_) => None,
            client => Some(PreferredPlace::new(
                self.layout.position(client)?,
                260.0,
                160.0,
            )),
        };
        let mut places = [place].into_iter().chain(elsewhere);
        let size = size(&label, ONE_LINE);
        Some(Target {
            bounds: places.find_map(|place| self.space.take(place, size))?,
            action: timer.action,
            route: None,
            label,
            description: render(&timer.description(), self.lang),
            color: SemanticColor::Neutral,
        })
    }

    /// Returns the preferred place for a timer's target: beside its owner, and away from the links.
    fn timer_place(&self, owner: Endpoint) -> Option<PreferredPlace> {
        let layout = self.layout;
        let center = self.layout.position(owner)?;
        let in_row = |center| PreferredPlace::new(center, 420.0, 8.0);
        let Some(node) = owner.node() else {
            return Some(in_row(center));
        };
        let mut charts = layout.flow.iter().flat_map(|flow| &flow.charts);
        if let Some(chart) = charts.find(|chart| chart.routing.collector == Some(node)) {
            return Some(in_row(chart.collector.center()));
        }
        if let Some(grid) = &layout.log_grid {
            return Some(PreferredPlace::new(in_lane(grid, center), 200.0, 4.0));
        }
        let centers = layout.nodes.iter().map(|disc| disc.center);
        let middle = centers.fold(Point::default(), |sum, center| sum + center)
            * (1.0 / layout.nodes.len() as f64);
        let outside = center + (center - middle).normalize() * layout.node(node)?.r;
        Some(PreferredPlace::new(outside, 200.0, 140.0))
    }

    /// Places the target that delivers a message, near the node at the other end from `selected`. In the
    /// flowchart it is below that node's diamond, and in the log layout in that node's row.
    fn message(
        &mut self,
        key: MessageKey,
        view: &MessageViewModel,
        selected: NodeId,
    ) -> Option<Target> {
        let layout = self.layout;
        let from = key.from.node()?;
        let to = key.to.node()?;
        let peer = if from == selected { to } else { from };
        let center = layout.node(peer)?.center;
        let route = render(&msg!("manual.route", from = from, to = to), self.lang);
        let label = render(&view.label, self.lang);
        let (route, label, bounds) = if let Some(diamond) = layout.diamond(peer) {
            let below = center + point(0.0, (diamond.height + ONE_LINE) / 2.0);
            let place = PreferredPlace::new(below, 6.0, 20.0);
            // A wider target would seem to belong to the neighboring diamonds as well.
            let fits = |label: &String| size(label, ONE_LINE).x <= diamond.width + PADDING;
            let label = shortenings(&label).into_iter().chain([route]).find(fits)?;
            let bounds = self.space.take(place, size(&label, ONE_LINE))?;
            (None, label, bounds)
        } else if let Some(grid) = &layout.log_grid {
            let label = format!("{route}  {label}");
            let place = PreferredPlace::new(in_lane(grid, center), 260.0, 4.0);
            let bounds = self.space.take(place, size(&label, ONE_LINE))?;
            (None, label, bounds)
        } else {
            let path = layout.message_path(key.from, key.to)?;
            let near_peer = path.point_at(if peer == to { 0.65 } else { 0.35 });
            let place = PreferredPlace::new(near_peer, 190.0, 130.0);
            let (label, bounds) = shortenings(&label).into_iter().find_map(|label| {
                let width = size(&label, TWO_LINES).x.max(size(&route, TWO_LINES).x);
                let bounds = self.space.take(place, point(width, TWO_LINES))?;
                Some((label, bounds))
            })?;
            (Some(route), label, bounds)
        };
        Some(Target {
            action: Action::Deliver(key),
            route,
            label,
            description: render(&describe_delivery(key, view), self.lang),
            color: view.kind.color(),
            bounds,
        })
    }
}

/// Returns the middle of the log layout's lane, in a node's row.
fn in_lane(grid: &LogGrid, node_center: Point) -> Point {
    let (left, right) = grid.lane();
    point(left.midpoint(right), node_center.y)
}

fn size(label: &str, height: f64) -> Point {
    point(text_width(label, FONT_SIZE) + 2.0 * PADDING, height)
}
