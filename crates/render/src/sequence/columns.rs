//! The horizontal positions of a sequence diagram's lifelines, and the header that names them.
//!
//! All participants fit the width, so the diagram never scrolls sideways. Names shrink to numbers
//! as the cluster grows, and finally only some nodes are numbered.

use quorate_core::i18n::{Lang, render_capitalized};
use quorate_core::ids::{ClientId, Endpoint, NodeId};
use quorate_run::view_model::spacetime::endpoint_label;

use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::picture::{Anchor, ColorToken, Paint, Picture, Shape, TextStyle};
use crate::text_metrics::text_width;

pub const HEADER_HEIGHT: f64 = 38.0;
/// Space at the left and right edges.
pub(super) const MARGIN: f64 = 6.0;
const BOX_HEIGHT: f64 = 28.0;
const BOX_GAP: f64 = 5.0;
const MAX_BOX_WIDTH: f64 = 88.0;
const FONT_SIZE: f64 = 13.0;
/// The font size in columns too narrow for boxes.
const SMALL_FONT_SIZE: f64 = 11.0;
const SMALL_LINE_HEIGHT: f64 = 14.0;
const MIN_SPACING_FOR_BOXES: f64 = 24.0;
/// Closer lifelines would merge into a gray area, so only the numbered ones are drawn.
const MIN_LIFELINE_SPACING: f64 = 7.0;

/// Returns the width that a name without a box needs, including the gap to the next.
fn label_width(label: &str) -> f64 {
    text_width(label, SMALL_FONT_SIZE) + 5.0
}

/// The participants, clients first, spread evenly over a width.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Columns {
    pub width: f64,
    /// The number of clients.
    pub clients: usize,
    pub nodes: usize,
}

impl Columns {
    /// Returns the distance between adjacent lifelines.
    pub(super) fn spacing(self) -> f64 {
        (self.width - 2.0 * MARGIN).max(1.0) / (self.clients + self.nodes).max(1) as f64
    }

    /// Returns the x coordinate of a participant's lifeline.
    pub(super) fn x(self, participant: Endpoint) -> f64 {
        let column = match participant {
            Endpoint::Client(client) => client.index(),
            Endpoint::Node(node) => self.clients + node.index(),
        };
        MARGIN + self.spacing() * (column as f64 + 0.5)
    }

    fn participants(self) -> impl Iterator<Item = Endpoint> {
        let clients = (0..self.clients as u8).map(|index| ClientId(index).into());
        clients.chain((0..self.nodes as u8).map(|index| NodeId(index).into()))
    }

    /// Returns whether node numbers fit only if they alternate between two lines.
    fn is_staggered(self) -> bool {
        let widest = label_width(&self.nodes.to_string());
        (widest / 2.0..widest).contains(&self.spacing())
    }

    /// Returns the participants whose names fit in the header.
    fn named_participants(self) -> Vec<Endpoint> {
        if self.is_staggered() {
            return self.participants().collect();
        }
        let widest = label_width(&self.nodes.to_string());
        let mut strides = [1, 5, 10, 20].into_iter();
        let stride = strides.find(|stride| self.spacing() * f64::from(*stride) >= widest);
        let stride = stride.unwrap_or(50);
        let mut next_free_x = f64::NEG_INFINITY;
        let is_named = |participant: &Endpoint| {
            let is_candidate = match participant {
                Endpoint::Client(_) => true,
                Endpoint::Node(node) => {
                    node.display_number() == 1 || node.display_number().is_multiple_of(stride)
                }
            };
            let half_width = label_width(&participant.short_label()) / 2.0;
            let fits = is_candidate && self.x(*participant) - half_width >= next_free_x;
            if fits {
                next_free_x = self.x(*participant) + half_width;
            }
            fits
        };
        self.participants().filter(is_named).collect()
    }

    /// Draws the participants' names.
    pub fn header(self, lang: Lang) -> Vec<Shape> {
        let mut picture = Picture::new(self.width, HEADER_HEIGHT, "");
        let box_width = (self.spacing() - BOX_GAP).min(MAX_BOX_WIDTH);
        let full_name = |participant| render_capitalized(&endpoint_label(participant), lang);
        let has_boxes = self.spacing() >= MIN_SPACING_FOR_BOXES;
        let has_full_names = self
            .participants()
            .all(|participant| text_width(&full_name(participant), FONT_SIZE) <= box_width - 2.0);
        for (index, participant) in self.named_participants().into_iter().enumerate() {
            let (border, text_color) = match participant {
                Endpoint::Client(_) => (ColorToken::Client, ColorToken::Client),
                Endpoint::Node(_) => (ColorToken::Inactive, ColorToken::Foreground),
            };
            let name = if has_full_names {
                full_name(participant)
            } else {
                participant.short_label()
            };
            let x = self.x(participant);
            let (font_size, baseline) = if has_boxes {
                let center = point(x, HEADER_HEIGHT - BOX_HEIGHT / 2.0 - 1.0);
                let bounds = Rect::from_center(center, box_width, BOX_HEIGHT);
                picture.rect(bounds, 6.0, ColorToken::Panel, border);
                (FONT_SIZE, center.y + 4.5)
            } else if self.is_staggered() && index % 2 == 1 {
                (SMALL_FONT_SIZE, HEADER_HEIGHT - 5.0 - SMALL_LINE_HEIGHT)
            } else {
                (SMALL_FONT_SIZE, HEADER_HEIGHT - 5.0)
            };
            let style = TextStyle::new(font_size, Anchor::Middle, text_color).halo(0.0);
            picture.text(point(x, baseline), &name, style);
        }
        picture.shapes
    }

    /// Draws the lifelines, from the top down to `height`.
    pub fn lifelines(self, height: f64) -> Shape {
        let participants = if self.spacing() >= MIN_LIFELINE_SPACING {
            self.participants().collect()
        } else {
            self.named_participants()
        };
        let lines = participants.into_iter().map(|participant| {
            let x = self.x(participant);
            (point(x, 0.0), point(x, height))
        });
        let paint = Paint::line(ColorToken::Inactive, 1.0).with_opacity(0.4);
        Shape::Path(Outline::Lines(lines.collect()), paint)
    }
}
