//! Renders a screen and detects overlapping or clipped elements.

use quorate_core::i18n::Lang;
use quorate_core::ids::Endpoint;
use quorate_render::geometry::outline::Outline;
use quorate_render::geometry::{Point, Rect};
use quorate_render::layout::{Arrangement, Disc, StageLayout};
use quorate_render::picture::Shape;
use quorate_render::stage::{GroupKind, GroupOwner, ShapeGroup, StageFrame};
use quorate_render::viewport::Viewport;

use crate::layout::screens::Screen;

/// The font size, in pixels, that corresponds to a text scale of 1.
const BASE_FONT_SIZE: f64 = 15.0;
/// The height of a client's buttons, in pixels.
const BUTTON_HEIGHT: f64 = 30.0;
const TOUCH_BUTTON_HEIGHT: f64 = 44.0;
/// Minimum distance between a partition line and a node.
const MIN_PARTITION_CLEARANCE: f64 = 12.0;
/// In larger clusters, neighbors are too close for that distance, and the line must only miss them.
const MAX_UNCROWDED_NODES: usize = 9;
/// The same holds for more than five nodes on a stage of at most this height, in units.
const MAX_CROWDED_HEIGHT: f64 = 305.0;
/// Padding included in text bounds, which is allowed to overlap.
const TEXT_PADDING: f64 = 2.0;

/// The part of the page that shows the stage. Sizes are in pixels.
#[derive(Clone, Copy)]
pub struct DrawingArea {
    pub width: f64,
    pub height: f64,
    pub font_size: f64,
    pub has_client_buttons: bool,
}

impl DrawingArea {
    pub fn new((width, height): (f64, f64)) -> DrawingArea {
        DrawingArea {
            width,
            height,
            font_size: 16.0,
            has_client_buttons: false,
        }
    }

    pub fn is_phone(self) -> bool {
        self.width < 600.0
    }
}

struct TextBox {
    content: String,
    bounds: Rect,
    owner: GroupOwner,
}

/// The geometry of a rendered screen.
pub struct RenderedScreen {
    layout: StageLayout,
    texts: Vec<TextBox>,
    partition_lines: Vec<Vec<Point>>,
    /// The nodes that are collecting votes, and the areas in which these are drawn.
    vote_rings: Vec<(GroupOwner, Disc)>,
}

impl RenderedScreen {
    pub fn render(screen: &Screen, area: DrawingArea, lang: Lang) -> RenderedScreen {
        let (session, active) = (screen.session, &screen.session.active_run());
        let (panels, cluster) = (&active.panels, &active.panels.cluster);
        let mut viewport = Viewport::from_pixels(area.width, area.height)
            .with_font_scale(area.font_size / BASE_FONT_SIZE);
        if area.has_client_buttons {
            let button_height = if area.is_phone() {
                TOUCH_BUTTON_HEIGHT
            } else {
                BUTTON_HEIGHT
            };
            viewport = viewport.with_client_buttons(button_height, cluster.clients.len());
        }
        let layout_kind = Arrangement::from_layout(active.layout, cluster.coordinator);
        let layout = StageLayout::new(
            viewport,
            layout_kind,
            cluster.nodes.len(),
            cluster.clients.len(),
        );
        let diagnosis = panels
            .diagnosis
            .as_ref()
            .filter(|_| !session.active_run().hidden().includes_outcome());
        let available = diagnosis.map(|diagnosis| diagnosis.serving_nodes(cluster.running_nodes()));
        let StageFrame { groups, moving } = StageFrame::draw(
            active.run(),
            cluster,
            &layout,
            available,
            lang,
            !active.playing,
        );

        let owned_shapes = groups.iter();
        let owned_shapes =
            owned_shapes.flat_map(|group| group.shapes.iter().map(|shape| (group.owner, shape)));
        let unowned_shapes = moving.front.picture.shapes.iter();
        let unowned_shapes = unowned_shapes.map(|shape| (GroupOwner::Stage, shape));
        let texts = owned_shapes
            .chain(unowned_shapes)
            .filter_map(|(owner, shape)| {
                let Shape::Text { text, .. } = shape else {
                    return None;
                };
                let content = text.clone();
                let bounds = shape.text_bounds()?.inflate(-TEXT_PADDING);
                Some(TextBox {
                    content,
                    bounds,
                    owner,
                })
            });
        let texts = texts.collect();
        let partition_lines = groups
            .iter()
            .filter(|group| group.kind == GroupKind::PartitionLine);
        let partition_lines = partition_lines.flat_map(|group| &group.shapes);
        let partition_lines = partition_lines.filter_map(|shape| match shape {
            Shape::Path(Outline::Polygon(corners), _) => Some(corners.clone()),
            _ => None,
        });
        let partition_lines = partition_lines.collect();
        RenderedScreen {
            layout,
            texts,
            partition_lines,
            vote_rings: groups.iter().filter_map(vote_ring).collect(),
        }
    }

    /// Returns a description of each layout problem.
    pub fn problems(&self) -> Vec<String> {
        let mut problems = Vec::new();
        let viewport = self.layout.viewport.bounds().inflate(TEXT_PADDING);
        for (index, text) in self.texts.iter().enumerate() {
            let content = &text.content;
            if !viewport.contains_rect(text.bounds) {
                problems.push(format!("“{content}” extends beyond the viewport"));
            }
            if content.ends_with('…') {
                problems.push(format!("“{content}” is cut off"));
            }
            for other in &self.texts[index + 1..] {
                if text.bounds.overlaps(other.bounds) {
                    problems.push(format!("“{content}” and “{}” overlap", other.content));
                }
            }
            for (node, disc) in (0u8..).zip(&self.layout.nodes) {
                let is_owner = text.owner
                    == GroupOwner::Endpoint(Endpoint::Node(quorate_core::ids::NodeId(node)));
                if !is_owner && text.bounds.distance(disc.center) < disc.r - 1.0 {
                    problems.push(format!("“{content}” overlaps node {}", node + 1));
                }
            }
            for (owner, ring) in &self.vote_rings {
                // Message labels move, and may pass over a ring.
                let is_other_caption = ![*owner, GroupOwner::Stage].contains(&text.owner);
                if is_other_caption && text.bounds.distance(ring.center) < ring.r {
                    problems.push(format!("“{content}” overlaps the votes of {owner:?}"));
                }
            }
            for (client, client_box) in self.layout.clients.iter().enumerate() {
                let is_owner = matches!(text.owner, GroupOwner::Endpoint(Endpoint::Client(owner)) if owner.index() == client);
                if !is_owner && text.bounds.overlaps(client_box.inflate(-1.0)) {
                    problems.push(format!("“{content}” overlaps client {}", client + 1));
                }
            }
        }
        for (node, disc) in self.layout.nodes.iter().enumerate() {
            let clearance = self
                .partition_lines
                .iter()
                .map(|line| distance_to_polygon(line, disc.center) - disc.r);
            let clearance = clearance.fold(f64::INFINITY, f64::min);
            let is_crowded = self.layout.nodes.len() > MAX_UNCROWDED_NODES
                || self.layout.viewport.height <= MAX_CROWDED_HEIGHT && self.layout.nodes.len() > 5;
            if clearance
                < if is_crowded {
                    0.0
                } else {
                    MIN_PARTITION_CLEARANCE
                }
            {
                problems.push(format!(
                    "the partition line is only {clearance:.0} px from node {}",
                    node + 1
                ));
            }
        }
        problems
    }
}

/// Returns the circle around a ring of votes, including the notch that is drawn last.
fn vote_ring(group: &ShapeGroup) -> Option<(GroupOwner, Disc)> {
    let (
        GroupKind::Votes,
        [
            Shape::Path(Outline::CircularArc(arc), _),
            ..,
            Shape::Path(Outline::Lines(notch), _),
        ],
    ) = (group.kind, &group.shapes[..])
    else {
        return None;
    };
    let (center, (_, notch_tip)) = (arc.center, notch[0]);
    let r = center.distance(notch_tip);
    Some((group.owner, Disc { center, r }))
}

/// Returns the distance from a point to the boundary of a polygon.
fn distance_to_polygon(corners: &[Point], point: Point) -> f64 {
    let next = corners.iter().cycle().skip(1);
    let to_edge = |(a, b): (&Point, &Point)| {
        let edge = *b - *a;
        let fraction = (point - *a).dot(edge) / edge.dot(edge).max(1e-9);
        a.lerp(*b, fraction.clamp(0.0, 1.0)).distance(point)
    };
    corners
        .iter()
        .zip(next)
        .map(to_edge)
        .fold(f64::INFINITY, f64::min)
}
