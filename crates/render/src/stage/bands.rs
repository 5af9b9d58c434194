//! Draws a band around the nodes of each completed quorum on a ring.
//!
//! Of two bands, the later one is dashed, so that they differ without their colors. A band that has no count
//! beside it gets a caption.

use quorate_core::ids::NodeSet;
use quorate_protocol_api::tally::Tally;
use quorate_view::outcome::Attempt;
use quorate_view::spotlight::{QuorumPair, UnlearnedChoice};
use quorate_view::stage::count::{Caption, Count, Hue, quorum_caption};
use quorate_view::stage::{ClusterView, Layer};

use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::geometry::belt::{self, Circles};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point, polygon_contains, segments_intersect};
use crate::layout::{Arrangement, StageLayout};
use crate::picture::{ColorToken, Paint, Shape};

/// Among more nodes than this, a band is hard to follow, so only the nodes are marked.
const MAX_ENCLOSED_NODES: usize = 9;
/// The distance of the earlier and of the later band from its members, in node radii. They differ so that
/// both are visible.
const PADDINGS: [f64; 2] = [0.15, 0.28];
/// The distance that the earlier and the later band keep from the nodes outside them, in node radii.
const CLEARANCES: [f64; 2] = [0.3, 0.16];
const OUTLINE_WIDTH: f64 = 2.2;
/// The opacity of a band's fill. It is low, so that cut links beneath it stay visible.
const TINT_OPACITY: f64 = 0.12;

#[derive(Clone)]
pub(super) struct Band {
    pub corners: Vec<Point>,
    pub members: NodeSet,
    pub color: ColorToken,
    /// Whether the band is the later of two.
    pub is_later: bool,
    pub caption: Option<Caption>,
}

/// Returns the bands to draw: those of `counts`, of a proposer's promises, and of a value that is chosen
/// before any node has counted its quorum. A quorum gets none if no simple outline encloses just its nodes.
pub(super) fn bands(counts: &[&Count], cluster: &ClusterView, layout: &StageLayout) -> Vec<Band> {
    if layout.arrangement != Arrangement::Ring || layout.nodes.len() > MAX_ENCLOSED_NODES {
        return Vec::new();
    }
    let band = |count: &&Count| {
        let (attempt, members, hue) = quorum(count, cluster)?;
        Some(Band {
            caption: (!cluster.shows(Layer::Seats)).then(|| quorum_caption(&attempt.tally)),
            ..Band::around(
                members,
                hue.into(),
                count.pair_index == Some(QuorumPair::LATER),
                layout,
            )?
        })
    };
    let mut bands: Vec<Band> = counts.iter().filter_map(band).collect();
    if bands.is_empty() {
        bands.extend(promise_band(cluster, layout));
    }
    if bands.len() < 2
        && let Some(choice) = choice_band(cluster, layout)
    {
        // The choice takes the place of the promises that have led to it, which mostly come from the same nodes.
        bands.retain(|band| band.members != choice.members);
        let later = bands.pop().and_then(|band| band.into_later(layout));
        bands = [choice].into_iter().chain(later).collect();
    }
    match &bands[..] {
        // Where outlines cross, a node would seem to be in both.
        [a, b] if a.members.intersection(b.members).is_empty() && a.crosses(b) => Vec::new(),
        [only] => vec![Band {
            is_later: false,
            ..only.clone()
        }],
        _ => bands,
    }
}

/// Returns the attempt that a count's band stands for, with its members and its color.
pub(super) fn quorum<'a>(
    count: &'a Count,
    cluster: &'a ClusterView,
) -> Option<(&'a Attempt, NodeSet, Hue)> {
    match cluster.spotlight.pair.as_ref().zip(count.pair_index) {
        Some((pair, index)) if pair.counts[index].is_won() => Some((
            &pair.counts[index],
            pair.members()[index],
            count.pair_hue(&cluster.spotlight),
        )),
        Some(_) => None,
        None => {
            // A partition has come between the voters since, and the band would bridge it.
            let side = cluster.sides[count.attempt.side].nodes;
            let quorum = count.quorum().filter(|it| it.difference(side).is_empty())?;
            Some((&count.attempt, quorum, count.hue))
        }
    }
}

/// Returns the tally of the promises that a proposer collected before its current request for acceptances.
/// Returns `None` if seats are shown, if the attempt is over, or if a node that promised is on another side.
pub(super) fn promises(cluster: &ClusterView) -> Option<&Tally> {
    let (_, count) = *cluster.counts_beside_nodes().first()?;
    let attempt = &count.attempt;
    let promises = &attempt.promises.as_deref()?.tally;
    let side = cluster.sides[attempt.side].nodes;
    let is_on_side = promises.counted_voters().difference(side).is_empty();
    (!cluster.shows(Layer::Seats) && attempt.is_open() && is_on_side).then_some(promises)
}

fn promise_band(cluster: &ClusterView, layout: &StageLayout) -> Option<Band> {
    let promises = promises(cluster)?;
    Some(Band {
        caption: Some(quorum_caption(promises)),
        ..Band::around(
            promises.counted_voters(),
            Hue::Inquiry.into(),
            false,
            layout,
        )?
    })
}

/// Returns the value that a quorum has accepted without any node having counted it, if it should get a band.
pub(super) fn choice(cluster: &ClusterView) -> Option<UnlearnedChoice> {
    let choice = cluster.spotlight.unlearned_choice?;
    let mut sides = cluster.sides.iter();
    let is_shown = cluster.shows(Layer::Counts)
        && cluster.load.is_none()
        && sides.any(|side| choice.acceptors.difference(side.nodes).is_empty());
    is_shown.then_some(choice)
}

fn choice_band(cluster: &ClusterView, layout: &StageLayout) -> Option<Band> {
    let choice = choice(cluster)?;
    Some(Band {
        caption: Some(choice.caption()),
        ..Band::around(choice.acceptors, ColorToken::Success, false, layout)?
    })
}

/// Draws all tints beneath all outlines.
pub(super) fn draw(bands: &[Band]) -> ShapeGroup {
    let shapes = [0, 1].map(|layer| bands.iter().map(move |band| band.shapes()[layer].clone()));
    let shapes = shapes.into_iter().flatten().collect();
    ShapeGroup::of(GroupOwner::Stage, GroupKind::Bands, shapes)
}

impl Band {
    fn around(
        members: NodeSet,
        color: ColorToken,
        is_later: bool,
        layout: &StageLayout,
    ) -> Option<Band> {
        let others = NodeSet::all(layout.nodes.len() as u8).difference(members);
        let [inside, outside] = [members, others].map(|nodes| centers(nodes, layout));
        // Only the nodes in a tray or a strip are smaller than this.
        let r = layout.nodes.iter().map(|disc| disc.r).fold(0.0, f64::max);
        let circles = |centers, margins: [f64; 2]| Circles {
            centers,
            r: r * (1.0 + margins[usize::from(is_later)]),
        };
        let corners = belt::around(circles(&inside, PADDINGS), circles(&outside, CLEARANCES))?;
        Some(Band {
            corners,
            members,
            color,
            is_later,
            caption: None,
        })
    }

    fn into_later(self, layout: &StageLayout) -> Option<Band> {
        Some(Band {
            caption: self.caption,
            ..Band::around(self.members, self.color, true, layout)?
        })
    }

    /// Returns the inside and the outline.
    pub(super) fn shapes(&self) -> [Shape; 2] {
        let line = Paint::line(self.color, OUTLINE_WIDTH);
        let line = if self.is_later {
            line.dashed(&[8.0, 5.0])
        } else {
            line
        };
        let tint = Paint::fill(self.color).with_opacity(TINT_OPACITY);
        [tint, line].map(|paint| Shape::Path(Outline::Polygon(self.corners.clone()), paint))
    }

    fn crosses(&self, other: &Band) -> bool {
        belt::sides(&self.corners)
            .any(|(a, b)| belt::sides(&other.corners).any(|(c, d)| segments_intersect(a, b, c, d)))
    }

    /// Returns whether the middle of any side of a box is in the band.
    pub(super) fn touches(&self, bounds: Rect) -> bool {
        let (x, y) = (point(bounds.w / 2.0, 0.0), point(0.0, bounds.h / 2.0));
        let center = bounds.center();
        let middles = [center - x, center + x, center - y, center + y];
        middles.iter().any(|p| polygon_contains(&self.corners, *p))
    }
}

pub(super) fn centers(nodes: NodeSet, layout: &StageLayout) -> Vec<Point> {
    let discs = nodes.iter().filter_map(|node| layout.node(node));
    discs.map(|disc| disc.center).collect()
}
