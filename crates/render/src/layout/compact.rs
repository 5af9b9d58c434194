//! The ring layout for a small stage, with the only client in a corner.
//!
//! A separate column for the client would push the ring off center, and a separate row would
//! flatten it.

use super::ring::{CaptionMode, MARGIN, MIN_NODES_FOR_SIDE_CAPTIONS, caption_slots, place_nodes};
use super::{Arrangement, StageLayout};
use crate::geometry::{Rect, point};
use crate::partition::label::is_free;
use crate::viewport::Viewport;

/// Wider stages have space for a client column.
const MAX_WIDTH: f64 = 600.0;
const CLIENT_SIZE: (f64, f64) = (98.0, 46.0);

/// Returns `None` if the stage is wide or the ring does not leave the top right corner free.
pub(crate) fn compact_layout(viewport: Viewport, nodes: usize) -> Option<StageLayout> {
    if viewport.width > MAX_WIDTH || !(2..MIN_NODES_FOR_SIDE_CAPTIONS).contains(&nodes) {
        return None;
    }
    let area = viewport.bounds().inflate(-MARGIN);
    let (w, h) = viewport.client_size(CLIENT_SIZE);
    let client = Rect::from_center(point(area.right() - w / 2.0, area.y + h / 2.0), w, h);
    let (nodes, center) = place_nodes(area, nodes, CaptionMode::Below);
    let captions = caption_slots(&nodes, center, CaptionMode::Below);
    let mut layout = StageLayout {
        viewport,
        arrangement: Arrangement::Ring,
        nodes,
        captions,
        clients: Vec::new(),
        center,
        chart: None,
        log_grid: None,
        block_tree: None,
    };
    // Leave space for the arcs that show a node's collected votes.
    if !is_free(&layout, client.inflate(MARGIN - 1.0)) {
        return None;
    }
    layout.clients.push(client);
    Some(layout)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn phone_layout_centers_ring_with_client_in_corner() {
        for (width, height) in [(390., 290.), (360., 250.), (390., 420.), (450., 300.)] {
            for nodes in 2..=5 {
                let viewport = Viewport::from_pixels(width, height);
                let layout = StageLayout::new(viewport, Arrangement::Ring, nodes, 1);
                let context = format!("{width}×{height}, {nodes} nodes");
                let offset = (layout.center.x - viewport.width / 2.0).abs();
                assert!(offset < 1.0, "{context}: {offset:.1} off center");
                assert!(layout.clients[0].bottom() < layout.center.y, "{context}");
            }
        }
    }
}
