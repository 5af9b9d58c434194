//! Draws the caption that explains a band when no count is shown beside it.

use quorate_core::i18n::{Lang, render, render_capitalized};

use super::bands::Band;
use super::free_space::{FreeSpace, PreferredPlace};
use super::marks::styled_text;
use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::geometry::{Point, Rect, belt, point, segments_intersect};
use crate::layout::StageLayout;
use crate::picture::{Anchor, TextStyle};
use crate::text_metrics::text_width;

/// The preferred size, and the one for a crowded stage.
const FONT_SIZES: [f64; 2] = [17.0, 13.0];
const LINE_SPACING: f64 = 1.2;
/// The space between a caption and the outline of any band.
const CLEARANCE: f64 = 4.0;
/// How far a caption may be from the middle of its band's side.
const REACH: Point = point(260.0, 200.0);

/// Draws each caption beside its band, in the band's color.
pub(super) fn draw(
    bands: &[Band],
    layout: &StageLayout,
    mut space: FreeSpace,
    lang: Lang,
) -> ShapeGroup {
    let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::BandCaptions);
    let is_outside = |bounds: Rect| bands.iter().all(|band| is_clear_of(band, bounds));
    for band in bands {
        let Some([title, detail]) = &band.caption else {
            continue;
        };
        let lines = [render_capitalized(title, lang), render(detail, lang)];
        let origin = outer_side_middle(band, bands, layout);
        let place = PreferredPlace::new(origin, REACH.x, REACH.y);
        let [large, small] = FONT_SIZES;
        let attempts = [(large, true), (small, true), (small, false)];
        let placed = attempts.into_iter().find_map(|(size, must_be_outside)| {
            let widths = lines.iter().map(|line| text_width(line, size));
            let extent = point(widths.fold(0.0, f64::max), 2.0 * LINE_SPACING * size);
            let bounds =
                space.take_where(place, extent, |it| !must_be_outside || is_outside(it))?;
            Some((size, bounds))
        });
        let Some((size, bounds)) = placed else {
            continue;
        };
        let (anchor, x) = if bounds.center().x < origin.x {
            (Anchor::End, bounds.right())
        } else {
            (Anchor::Start, bounds.x)
        };
        let style = TextStyle::new(size, anchor, band.color).halo(0.0);
        for (line, style, height) in [(&lines[0], style.bold(), 0.25), (&lines[1], style, 0.75)] {
            let middle = point(x, bounds.y + height * bounds.h);
            group.shapes.push(styled_text(middle, line, style));
        }
    }
    group
}

/// Returns the middle of a long side of the band that faces away from the nodes and from the other band.
fn outer_side_middle(band: &Band, bands: &[Band], layout: &StageLayout) -> Point {
    let is_outer = |(a, b): &(Point, Point)| {
        let side = |node: usize| (*b - *a).cross(layout.nodes[node].center - *a) > 0.0;
        (1..layout.nodes.len()).all(|node| side(node) == side(0))
    };
    let others = bands.iter().filter(|other| other.members != band.members);
    let rank = |side @ (a, b): &(Point, Point)| {
        let corners = others.clone().flat_map(|other| &other.corners);
        let distances = corners.map(|corner| corner.distance(a.lerp(*b, 0.5)));
        let clearance = distances.reduce(f64::min).unwrap_or_default();
        (is_outer(side), (a.distance(*b) + clearance / 2.0) as u32)
    };
    let best = belt::sides(&band.corners).max_by_key(rank);
    best.map_or_else(Point::default, |(a, b)| a.lerp(b, 0.5))
}

fn is_clear_of(band: &Band, bounds: Rect) -> bool {
    let bounds = bounds.inflate(CLEARANCE);
    let (left, right) = (bounds.x, bounds.right());
    let is_apart = |(a, b): (Point, Point)| {
        let crosses =
            |from, to| segments_intersect(a, b, point(from, bounds.y), point(to, bounds.bottom()));
        // A side that passes through a box crosses one of its diagonals.
        !bounds.contains(a) && !crosses(left, right) && !crosses(right, left)
    };
    !band.touches(bounds) && belt::sides(&band.corners).all(is_apart)
}
