//! The least height at which a stage of a given width is legible.
//!
//! A layout fills whatever area it gets, and gives up labels and size as that shrinks. On a phone, the page
//! asks first how high the stage must be, and scrolls if the screen is lower.

use quorate_core::ids::NodeId;
use quorate_view::stage::ClusterView;

use super::{Arrangement, MIN_VALUE_RADIUS, StageLayout};
use crate::viewport::{MIN_SCALE, Viewport};

/// The heights that are tried, in pixels. The greatest still fits a phone's screen.
const MIN_HEIGHT_PX: u16 = 240;
const MAX_HEIGHT_PX: u16 = 560;
const HEIGHT_STEP_PX: usize = 10;
/// The greatest height that is requested just to make room for the nodes' values and notes.
const MAX_HEIGHT_FOR_WORDS_PX: f64 = 480.0;
/// The height used for a block tree, whose picture changes with every block, and when no height is legible.
const DEFAULT_HEIGHT_PX: f64 = 400.0;
/// The smallest node that a finger can hit, in a cluster of up to [`MAX_FULL_SIZE_NODES`]. The nodes of a larger
/// cluster share the same area.
pub const MIN_NODE_SIZE_PX: f64 = 32.0;
pub const MAX_FULL_SIZE_NODES: usize = 7;

/// How well a layout can be read, from worst to best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Legibility {
    /// The nodes or the text are too small, or something has found no place.
    Cramped,
    /// The nodes have only their numbers, and a summary gives their values.
    Numbers,
    /// They have room for a value, but not for the notes that a caption may point to.
    Values,
    Notes,
}

/// Returns the least stage height, in pixels, at which `cluster` is legible. `viewport_at` returns the
/// stage's viewport for a given height.
pub fn min_height_px(
    viewport_at: impl Fn(f64) -> Viewport,
    arrangement: Arrangement,
    cluster: &ClusterView,
) -> f64 {
    if cluster.blocktree.is_some() {
        return DEFAULT_HEIGHT_PX;
    }
    let arrangement = arrangement.available_for(cluster);
    let heights = (MIN_HEIGHT_PX..=MAX_HEIGHT_PX)
        .rev()
        .step_by(HEIGHT_STEP_PX);
    let downward: Vec<(f64, Legibility)> = heights
        .map(f64::from)
        .map(|height| {
            let layout = StageLayout::for_cluster(viewport_at(height), arrangement, cluster, true);
            (height, layout.legibility(arrangement))
        })
        .take_while(|(_, legibility)| *legibility > Legibility::Cramped)
        .collect();
    let lowest = |wanted: Legibility| {
        let legible = downward.iter().take_while(|(_, it)| *it >= wanted);
        legible.last().map(|(height, _)| *height)
    };
    let affordable = |wanted| lowest(wanted).filter(|height| *height <= MAX_HEIGHT_FOR_WORDS_PX);
    affordable(Legibility::Notes)
        .or_else(|| affordable(Legibility::Values))
        .or_else(|| lowest(Legibility::Numbers))
        .unwrap_or(DEFAULT_HEIGHT_PX)
}

impl StageLayout {
    /// Returns whether a node is large enough for a value beside its number.
    pub(crate) fn has_room_for_words(&self, node: NodeId) -> bool {
        match self.diamond(node) {
            Some(size) => size.has_labels,
            None => self.nodes[node.index()].r >= MIN_VALUE_RADIUS,
        }
    }

    fn legibility(&self, wanted: Arrangement) -> Legibility {
        let count = self.nodes.len();
        let share = (MAX_FULL_SIZE_NODES as f64 / count as f64).min(1.0);
        let node_size_px = 2.0 * self.node_radius() * self.viewport.scale;
        let has_room_for_counts =
            self.card_height == 0.0 || self.card_areas.iter().all(|it| !it.cards(1).is_empty());
        let is_cramped = self.arrangement != wanted
            || self.viewport.scale < MIN_SCALE
            || node_size_px < MIN_NODE_SIZE_PX * share.sqrt()
            || !has_room_for_counts;
        if is_cramped {
            Legibility::Cramped
        } else if !(0..count as u8).all(|node| self.has_room_for_words(NodeId(node))) {
            Legibility::Numbers
        } else if self.summaries.is_empty() {
            Legibility::Notes
        } else {
            Legibility::Values
        }
    }
}
