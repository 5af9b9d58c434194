//! The horizontal positions of a sequence diagram's lifelines, the header that names them, and the
//! shading of a partition. All lifelines fit the width, so the diagram never scrolls sideways.

use quorate_core::i18n::{Lang, render_capitalized};
use quorate_core::ids::{EndpointSet, NodeSet};
use quorate_view::diagram::sequence::Lifeline;

use super::{FONT_SIZE, ROW_HEIGHT, SequenceFrame, row_top};
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::picture::{Anchor, ColorToken, Paint, Picture, Shape, TINT_OPACITY, TextStyle};
use crate::text_metrics::{ellipsize, text_width};

/// The height of the header. The style sheet uses the same multiple of the font size.
pub const HEADER_HEIGHT: f64 = 3.0 * FONT_SIZE;
/// Space at the left and right edges.
pub(super) const MARGIN: f64 = 5.0;
const BOX_HEIGHT: f64 = 28.0;
const BOX_GAP: f64 = 4.0;
/// The least space between a name and the edges of its column.
const NAME_PADDING: f64 = 7.0;

/// The lifelines, spread over a width.
#[derive(Clone, PartialEq, Debug)]
pub struct Columns {
    pub width: f64,
    pub(super) lang: Lang,
    pub(super) columns: Vec<Column>,
}

#[derive(Clone, PartialEq, Debug)]
pub(super) struct Column {
    pub lifeline: Lifeline,
    label: String,
    pub left: f64,
    pub right: f64,
}

impl Column {
    pub fn center(&self) -> f64 {
        f64::midpoint(self.left, self.right)
    }
}

impl Columns {
    /// Gives each lifeline room for its name, and an equal share of the remaining width.
    pub fn new(lifelines: &[Lifeline], width: f64, lang: Lang) -> Columns {
        let labels = lifelines
            .iter()
            .map(|line| render_capitalized(&line.label, lang));
        let labels: Vec<String> = labels.collect();
        let needed = |label: &str| text_width(label, FONT_SIZE).max(FONT_SIZE) + 2.0 * NAME_PADDING;
        let total: f64 = labels.iter().map(|label| needed(label)).sum();
        let available = (width - 2.0 * MARGIN).max(0.0);
        let shrink = (available / total).min(1.0);
        let share = (available - total).max(0.0) / labels.len() as f64;
        let mut right = MARGIN;
        let columns = lifelines.iter().zip(labels).map(|(lifeline, label)| {
            let left = right;
            right += needed(&label) * shrink + share;
            Column {
                lifeline: lifeline.clone(),
                label,
                left,
                right,
            }
        });
        Columns {
            width,
            lang,
            columns: columns.collect(),
        }
    }

    /// Returns the columns of `participants`, from left to right.
    pub(super) fn of(&self, participants: EndpointSet) -> impl DoubleEndedIterator<Item = &Column> {
        let columns = self.columns.iter();
        columns.filter(move |column| column.lifeline.members.intersects(participants))
    }

    /// Draws the names of the lifelines.
    pub fn header(&self) -> Vec<Shape> {
        let mut picture = Picture::new(self.width, HEADER_HEIGHT, "");
        for column in &self.columns {
            let (border, color) = if column.lifeline.members.nodes.is_empty() {
                (ColorToken::Client, ColorToken::Client)
            } else {
                (ColorToken::Inactive, ColorToken::Foreground)
            };
            let center = point(column.center(), HEADER_HEIGHT - BOX_HEIGHT / 2.0 - 1.0);
            let width = (column.right - column.left - BOX_GAP).max(0.0);
            let bounds = Rect::from_center(center, width, BOX_HEIGHT);
            picture.rect(bounds, 6.0, ColorToken::Panel, border);
            let label = ellipsize(&column.label, FONT_SIZE, width.max(FONT_SIZE));
            let style = TextStyle::new(FONT_SIZE, Anchor::Middle, color);
            picture.text(center + point(0.0, 4.5), &label, style.bold().halo(0.0));
        }
        picture.shapes
    }

    /// Draws what lies behind the rows of `frame`, down to `height`: the lifelines, and a shade on
    /// every other side while a partition lasts.
    pub fn backdrop(&self, frame: &SequenceFrame, height: f64) -> Vec<Shape> {
        let mut picture = Picture::new(self.width, height, "");
        let end = frame.first_row + frame.rows.len();
        // A partition begins and ends in the middle of its note.
        let edge = |index: usize| row_top(index) + ROW_HEIGHT / 2.0;
        let mut index = frame.first_row;
        for rows in frame
            .rows
            .chunk_by(|first, second| first.sides == second.sides)
        {
            let top = edge(index);
            index += rows.len();
            let bottom = if index == end { height } else { edge(index) };
            let shaded = rows[0].sides.iter().skip(1).step_by(2).copied();
            self.shade(
                &mut picture,
                shaded.fold(NodeSet::EMPTY, NodeSet::union),
                top,
                bottom,
            );
        }
        let paint = Paint::line(ColorToken::Inactive, 1.0);
        for x in self.columns.iter().map(Column::center) {
            picture.push_line(point(x, 0.0), point(x, height), paint);
        }
        picture.shapes
    }

    fn shade(&self, picture: &mut Picture, nodes: NodeSet, top: f64, bottom: f64) {
        let is_shaded = |column: &Column| {
            column
                .lifeline
                .home
                .is_some_and(|home| nodes.contains(home))
        };
        let runs = self
            .columns
            .chunk_by(|first, second| is_shaded(first) == is_shaded(second));
        for run in runs.filter(|run| is_shaded(&run[0])) {
            let x = run[0].left;
            let right = run[run.len() - 1].right;
            let y = top;
            let w = right - x;
            let h = bottom - top;
            let paint = Paint::fill(ColorToken::Danger).with_opacity(TINT_OPACITY);
            picture.draw(Outline::Rect(Rect { x, y, w, h }, 0.0), paint);
        }
    }
}
