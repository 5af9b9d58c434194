//! The marks for nodes and counts, which every layout uses. They do not depend on a run, so that other
//! pictures can use them too.
//!
//! Green is a committed write, yellow a write whose outcome is unknown, and blue a read, an election or a
//! promise. Plum is the rival of any of these, and red is a refusal, a failure, a warning or a Byzantine node.

mod count;
mod down;
mod node;

use quorate_view::stage::NodeFill;
use quorate_view::stage::count::Hue;

use crate::geometry::{Point, point};
use crate::picture::{Anchor, ColorToken, Paint, Shape, TextStyle};
pub(super) use count::seat_shapes;
pub use count::{CountMark, SeatMark, SeatRowMark, SeatSign};
pub(super) use down::{cross_paint, down_cross};
pub(super) use node::strike_through;
pub use node::{NodeForm, NodeMark, NodeShapes, NodeText, Note};

/// The fill of a node, a seat or a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fill {
    Empty,
    /// A light inside, with a border in this color.
    Pale(ColorToken),
    Solid(ColorToken),
    /// An empty inside, with a heavy border in this color.
    Outlined(ColorToken),
    /// Gray with a dashed outline, for a crashed node, its seat and its box. Each also gets a cross.
    Down,
    /// A dashed outline, for what is not a member or does not count.
    Absent,
}

impl Fill {
    /// Returns the fill of a counted vote or voter: pale while the outcome is undecided, and otherwise solid.
    pub(crate) fn counted(hue: Hue) -> Fill {
        match hue {
            Hue::Undecided | Hue::UndecidedRival => Fill::Pale(hue.into()),
            hue => Fill::Solid(hue.into()),
        }
    }

    /// Returns the paint for this fill. `border` is the color of the border, unless the fill has its own.
    pub(crate) fn paint(self, border: ColorToken, border_width: f64) -> Paint {
        match self {
            Fill::Absent => Paint::fill(ColorToken::Background)
                .with_stroke(ColorToken::Inactive, 1.6)
                .dashed(&[3.0, 3.0]),
            Fill::Down => Paint::fill(ColorToken::Border)
                .with_stroke(ColorToken::Inactive, border_width)
                .dashed(&[5.0, 4.0]),
            Fill::Empty => Paint::fill(ColorToken::Panel).with_stroke(border, border_width),
            Fill::Pale(color) => Paint::fill(pale(color)).with_stroke(color, border_width),
            Fill::Solid(color) => Paint::fill(color).with_stroke(color, border_width),
            Fill::Outlined(color) => {
                Paint::fill(ColorToken::Panel).with_stroke(color, 2.4 * border_width)
            }
        }
    }

    /// Returns the color of text on this fill.
    pub(crate) fn ink(self) -> ColorToken {
        match self {
            Fill::Empty | Fill::Pale(_) | Fill::Outlined(_) | Fill::Down => ColorToken::Foreground,
            Fill::Solid(_) => ColorToken::Background,
            Fill::Absent => ColorToken::Muted,
        }
    }

    /// Returns the color of a line that belongs to a mark with this fill.
    pub(crate) fn color(self) -> ColorToken {
        match self {
            Fill::Pale(color) | Fill::Solid(color) | Fill::Outlined(color) => color,
            Fill::Empty | Fill::Down | Fill::Absent => ColorToken::Inactive,
        }
    }
}

impl From<Hue> for ColorToken {
    fn from(hue: Hue) -> ColorToken {
        match hue {
            Hue::Undecided => ColorToken::Pending,
            Hue::Committed => ColorToken::Success,
            Hue::Inquiry => ColorToken::Accent,
            Hue::Rival | Hue::UndecidedRival => ColorToken::Rival,
        }
    }
}

impl From<NodeFill> for Fill {
    fn from(fill: NodeFill) -> Fill {
        match fill {
            NodeFill::Absent => Fill::Absent,
            NodeFill::Down => Fill::Down,
            NodeFill::Saturated => Fill::Pale(ColorToken::Danger),
            NodeFill::Equivocator => Fill::Solid(ColorToken::Danger),
            NodeFill::Counted(hue) => Fill::counted(hue),
            NodeFill::Outdated(hue) => Fill::Outlined(hue.into()),
            NodeFill::Undecided => Fill::Pale(ColorToken::Pending),
            NodeFill::UndecidedRival => Fill::Pale(ColorToken::Rival),
            NodeFill::Uncounted(hue) => Fill::Pale(hue.into()),
            NodeFill::Neutral => Fill::Empty,
        }
    }
}

fn pale(color: ColorToken) -> ColorToken {
    match color {
        ColorToken::Pending => ColorToken::Vote,
        ColorToken::Accent => ColorToken::AccentSoft,
        ColorToken::Success => ColorToken::SuccessSoft,
        ColorToken::Danger => ColorToken::DangerSoft,
        ColorToken::Rival => ColorToken::RivalSoft,
        _ => ColorToken::InactiveSoft,
    }
}

/// Returns bold text without a halo, centered on `center`.
pub(super) fn centered_text(center: Point, text: &str, size: f64, color: ColorToken) -> Shape {
    let style = TextStyle::new(size, Anchor::Middle, color).bold().halo(0.0);
    styled_text(center, text, style)
}

/// Returns text whose middle, rather than its baseline, is level with `center`.
pub(super) fn styled_text(center: Point, text: &str, style: TextStyle) -> Shape {
    Shape::Text {
        position: center + point(0.0, style.size * 0.36),
        text: text.to_owned(),
        style,
    }
}
