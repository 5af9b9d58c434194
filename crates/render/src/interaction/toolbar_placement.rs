//! Positions the selected node's toolbar so that it covers as little as possible.

use quorate_core::ids::NodeId;

use crate::geometry::{Point, Rect, point};
use crate::layout::StageLayout;

/// Toolbar width in pixels. The toolbar does not scale with the stage.
pub(crate) const WIDTH: f64 = 124.0;
pub(crate) const HEIGHT: f64 = 42.0;

/// Distance from the node's edge to the toolbar, in logical units. Leaves space for the selection
/// ring.
const GAP: f64 = 16.0;

/// Returns the toolbar's bounds in pixels.
///
/// The side with the least overlap wins. Ties go to the side facing the stage's center, since the
/// node's caption is on the opposite side.
pub fn place_toolbar(layout: &StageLayout, node: NodeId) -> Option<Rect> {
    let disc = layout.node(node)?;
    let scale = layout.viewport.scale;
    let (width, height) = (
        layout.viewport.width * scale,
        layout.viewport.height * scale,
    );
    let center = point(disc.center.x * scale, disc.center.y * scale);
    let clearance = (disc.r + GAP) * scale;
    let (below, above) = (clearance + HEIGHT / 2.0, -clearance - HEIGHT / 2.0);
    let (first, second) = if disc.center.y < layout.viewport.height / 3.0 {
        (below, above)
    } else {
        (above, below)
    };
    let sideways = clearance + WIDTH / 2.0;
    let mut best: Option<(f64, Rect)> = None;
    for (dx, dy) in [
        (0.0, first),
        (0.0, second),
        (-sideways, 0.0),
        (sideways, 0.0),
    ] {
        let preferred = Rect::from_center(point(center.x + dx, center.y + dy), WIDTH, HEIGHT);
        let toolbar = Rect {
            x: preferred.x.clamp(0.0, (width - WIDTH).max(0.0)),
            y: preferred.y.clamp(0.0, (height - HEIGHT).max(0.0)),
            ..preferred
        };
        let overlap = overlap_depth(layout, toolbar, scale);
        if best.is_none_or(|(min_overlap, _)| overlap < min_overlap) {
            best = Some((overlap, toolbar));
        }
    }
    best.map(|(_, toolbar)| toolbar)
}

/// Returns the total depth, in pixels, by which the toolbar overlaps nodes and clients.
fn overlap_depth(layout: &StageLayout, toolbar: Rect, scale: f64) -> f64 {
    let nodes = layout.nodes.iter().map(|disc| {
        let center = point(disc.center.x * scale, disc.center.y * scale);
        (disc.r * scale - closest_point(toolbar, center).distance(center)).max(0.0)
    });
    let clients = layout.clients.iter().map(|rect| {
        let x =
            (toolbar.right().min(rect.right() * scale) - toolbar.x.max(rect.x * scale)).max(0.0);
        let y =
            (toolbar.bottom().min(rect.bottom() * scale) - toolbar.y.max(rect.y * scale)).max(0.0);
        x.min(y)
    });
    nodes.chain(clients).sum()
}

fn closest_point(rect: Rect, p: Point) -> Point {
    point(
        p.x.clamp(rect.x, rect.right()),
        p.y.clamp(rect.y, rect.bottom()),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::layout::Arrangement;
    use crate::viewport::Viewport;

    #[test]
    fn toolbar_never_covers_a_node_center() {
        for (width, height) in [
            (720.0, 430.0),
            (784.0, 515.0),
            (1_200.0, 700.0),
            (600.0, 600.0),
        ] {
            for nodes in 1..=9u8 {
                for arrangement in [
                    Arrangement::Ring,
                    Arrangement::Chart {
                        coordinator: Some(NodeId(0)),
                    },
                ] {
                    let viewport = Viewport::from_pixels(width, height);
                    let layout = StageLayout::new(viewport, arrangement, nodes.into(), 1);
                    for node in (0..nodes).map(NodeId) {
                        let toolbar = place_toolbar(&layout, node).expect("the node exists");
                        let context =
                            format!("{width}×{height}, node {node:?} of {nodes}, {toolbar:?}");
                        for disc in &layout.nodes {
                            let scale = layout.viewport.scale;
                            let center = point(disc.center.x * scale, disc.center.y * scale);
                            assert!(!toolbar.contains(center), "{context} hides {disc:?}");
                        }
                        assert!(
                            toolbar.x >= 0.0 && toolbar.right() <= width + 1.0,
                            "{context}"
                        );
                        assert!(
                            toolbar.y >= 0.0 && toolbar.bottom() <= height + 1.0,
                            "{context}"
                        );
                    }
                }
            }
        }
    }
}
