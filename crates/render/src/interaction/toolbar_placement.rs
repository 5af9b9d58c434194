//! Positions the selected node's toolbar so that it covers as little as possible.

use quorate_core::ids::NodeId;

use crate::geometry::{Point, Rect, at};
use crate::layout::Plan;

/// Toolbar width in pixels. The toolbar does not scale with the stage.
pub const WIDTH: f64 = 124.0;
pub const HEIGHT: f64 = 42.0;

/// Distance from the node's edge to the toolbar, in units. Leaves space for the selection ring.
const GAP: f64 = 16.0;

/// Returns the toolbar's bounds in pixels.
///
/// The side with the least overlap wins. Ties go to the side facing the stage's center, since the
/// node's caption is on the opposite side.
pub fn place(plan: &Plan, node: NodeId) -> Option<Rect> {
    let disc = plan.node(node)?;
    let scale = plan.frame.scale;
    let (width, height) = (plan.frame.width * scale, plan.frame.height * scale);
    let centre = at(disc.at.x * scale, disc.at.y * scale);
    let rim = (disc.r + GAP) * scale;
    let (up, down) = (rim + HEIGHT / 2.0, -rim - HEIGHT / 2.0);
    let (first, second) = if disc.at.y < plan.frame.height / 3.0 {
        (up, down)
    } else {
        (down, up)
    };
    let beside = rim + WIDTH / 2.0;
    let mut best: Option<(f64, Rect)> = None;
    for (dx, dy) in [(0.0, first), (0.0, second), (-beside, 0.0), (beside, 0.0)] {
        let wanted = Rect::around(at(centre.x + dx, centre.y + dy), WIDTH, HEIGHT);
        let bar = Rect {
            x: wanted.x.clamp(0.0, (width - WIDTH).max(0.0)),
            y: wanted.y.clamp(0.0, (height - HEIGHT).max(0.0)),
            ..wanted
        };
        let covered = covers(plan, bar, scale);
        if best.is_none_or(|(least, _)| covered < least) {
            best = Some((covered, bar));
        }
    }
    best.map(|(_, bar)| bar)
}

/// Returns the total depth, in pixels, by which the toolbar overlaps nodes and clients.
fn covers(plan: &Plan, bar: Rect, scale: f64) -> f64 {
    let nodes = plan.nodes.iter().map(|disc| {
        let centre = at(disc.at.x * scale, disc.at.y * scale);
        (disc.r * scale - nearest(bar, centre).distance(centre)).max(0.0)
    });
    let clients = plan.clients.iter().map(|block| {
        let x = (bar.right().min(block.right() * scale) - bar.x.max(block.x * scale)).max(0.0);
        let y = (bar.bottom().min(block.bottom() * scale) - bar.y.max(block.y * scale)).max(0.0);
        x.min(y)
    });
    nodes.chain(clients).sum()
}

fn nearest(block: Rect, p: Point) -> Point {
    at(
        p.x.clamp(block.x, block.right()),
        p.y.clamp(block.y, block.bottom()),
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::layout::Arrangement;
    use crate::viewport::Frame;

    #[test]
    fn the_bar_leaves_every_node_free_to_be_clicked() {
        for (width, height) in [
            (720.0, 430.0),
            (784.0, 515.0),
            (1_200.0, 700.0),
            (600.0, 600.0),
        ] {
            for n in 1..=9u8 {
                for arrangement in [
                    Arrangement::Ring,
                    Arrangement::Chart {
                        coordinator: Some(NodeId(0)),
                    },
                ] {
                    let frame = Frame::of_pixels(width, height);
                    let plan = Plan::new(frame, arrangement, n.into(), 1);
                    for node in (0..n).map(NodeId) {
                        let bar = place(&plan, node).expect("the node exists");
                        let name = format!("{width}×{height}, node {node:?} of {n}, {bar:?}");
                        for disc in &plan.nodes {
                            let scale = plan.frame.scale;
                            let centre = at(disc.at.x * scale, disc.at.y * scale);
                            assert!(!bar.contains(centre), "{name} hides {disc:?}");
                        }
                        assert!(bar.x >= 0.0 && bar.right() <= width + 1.0, "{name}");
                        assert!(bar.y >= 0.0 && bar.bottom() <= height + 1.0, "{name}");
                    }
                }
            }
        }
    }
}
