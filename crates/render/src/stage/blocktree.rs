//! Draws a block tree: the blocks, the edges between them and the groups of nodes at each tip.
//!
//! A *tip* is the last block of the chain that a node follows. A *private* block has been mined by
//! an attacker but not yet published.

use std::collections::BTreeSet;

use quorate_core::i18n::{Lang, t};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_core::op::RequestId;
use quorate_protocol_api::view_model::blocktree::{BlockId, BlockView};
use quorate_view::stage::ClusterView;
use quorate_view::stage::blocktree::Blocktree;

use super::marks::centered_text;
use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::blocktree::lanes::{ChainBranch, MinerGroup};
use crate::blocktree::{BlockPlacement, BlockTreeLayout};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::layout::StageLayout;
use crate::legend::{self, LegendEntry};
use crate::picture::{Anchor, ColorToken, Paint, TextStyle};
use crate::text_metrics::MIN_FONT_SIZE;

const MIN_NUMBERED_BLOCK_SIZE: f64 = 18.0;
const FONT_SIZE: f64 = 13.0;
/// Padding around a group of nodes.
const GROUP_PADDING: f64 = 8.0;

/// Returns a branch's color. Competing branches get neutral colors, so that none looks decided.
pub(crate) fn branch_color(branch: ChainBranch) -> ColorToken {
    match branch {
        ChainBranch::Trunk => ColorToken::Term1,
        ChainBranch::Competing(index) => {
            [ColorToken::Term3, ColorToken::Term2, ColorToken::Term4][index % 3]
        }
        ChainBranch::Abandoned => ColorToken::Inactive,
    }
}

/// Returns a node's border color: that of its branch, or gray while it lags behind the branch's
/// tip. Returns `None` if the stage shows no block tree.
pub(crate) fn node_border_color(
    layout: &StageLayout,
    cluster: &ClusterView,
    node: NodeId,
) -> Option<ColorToken> {
    let tree_layout = layout.block_tree.as_ref()?;
    let tree = cluster.blocktree.as_ref()?;
    let miners = tree_layout
        .groups
        .iter()
        .find(|miners| miners.nodes.contains(node))?;
    let is_at_tip = tree.tips.get(node.index())?.block == miners.tip;
    Some(if is_at_tip {
        branch_color(miners.lane.branch)
    } else {
        ColorToken::Border
    })
}

/// Draws the layer behind the nodes.
pub(crate) fn draw(layout: &StageLayout, tree: Option<&Blocktree>, lang: Lang) -> Vec<ShapeGroup> {
    let (Some(tree_layout), Some(tree)) = (&layout.block_tree, tree) else {
        return Vec::new();
    };
    let painter = BlockTreePainter::new(layout, tree_layout, tree, lang);
    let mut groups: Vec<ShapeGroup> = painter.draw_private_area().into_iter().collect();
    groups.push(painter.draw_edges());
    groups.extend(
        tree_layout
            .groups
            .iter()
            .map(|miners| painter.draw_miner_group(miners)),
    );
    groups.extend(
        painter
            .blocks()
            .map(|(placement, block)| painter.draw_block(placement, block)),
    );
    groups.push(painter.draw_labels());
    groups
}

fn public_tips(tree: &Blocktree) -> BTreeSet<BlockId> {
    let tips = tree.tips.iter().filter(|tip| !tip.is_secret);
    tips.map(|tip| tip.block).collect()
}

/// Returns the tip that is higher than all others, if some node follows a rival chain.
pub(super) fn leading_tip(tree: &Blocktree) -> Option<BlockId> {
    let public_tips = public_tips(tree);
    let tips = public_tips.iter().filter_map(|tip| tree.block(*tip));
    let highest = tips.clone().max_by_key(|tip| tip.height)?;
    let is_behind = |tip: &&BlockView| tree.ancestors(highest.id).any(|block| block.id == tip.id);
    let best_rival = tips
        .filter(|tip| !is_behind(tip))
        .map(|tip| tip.height)
        .max()?;
    (best_rival < highest.height).then_some(highest.id)
}

pub(super) struct BlockTreePainter<'a> {
    pub layout: &'a StageLayout,
    pub tree_layout: &'a BlockTreeLayout,
    pub tree: &'a Blocktree,
    pub lang: Lang,
    /// The ancestors of all public tips, including the tips themselves.
    public_blocks: BTreeSet<BlockId>,
    public_tips: BTreeSet<BlockId>,
    /// The payments included in at least one public chain.
    pub public_payments: BTreeSet<RequestId>,
    pub leading_tip: Option<BlockId>,
}

impl<'a> BlockTreePainter<'a> {
    fn new(
        layout: &'a StageLayout,
        tree_layout: &'a BlockTreeLayout,
        tree: &'a Blocktree,
        lang: Lang,
    ) -> Self {
        let tips = public_tips(tree);
        let blocks = || tips.iter().flat_map(|tip| tree.ancestors(*tip));
        BlockTreePainter {
            leading_tip: leading_tip(tree),
            layout,
            tree_layout,
            tree,
            lang,
            public_blocks: blocks().map(|block| block.id).collect(),
            public_payments: blocks()
                .filter_map(|block| Some(block.payment?.0))
                .collect(),
            public_tips: tips.clone(),
        }
    }

    pub(crate) fn blocks(&self) -> impl Iterator<Item = (&'a BlockPlacement, &'a BlockView)> {
        let tree_layout = self.tree_layout;
        let tree = self.tree;
        let blocks = tree_layout.blocks.iter();
        blocks.filter_map(move |placement| Some((placement, tree.block(placement.id)?)))
    }

    pub(crate) fn is_private(&self, placement: &BlockPlacement) -> bool {
        placement.branch != ChainBranch::Abandoned && !self.public_blocks.contains(&placement.id)
    }

    /// Returns the tips of all public chains that contain `block`.
    pub(crate) fn tips_containing(&self, block: &BlockView) -> Vec<&'a BlockView> {
        let tips = self.public_tips.iter();
        let tips = tips.filter(|tip| {
            let mut chain = self.tree.ancestors(**tip);
            chain.any(|ancestor| ancestor.id == block.id)
        });
        tips.filter_map(|tip| self.tree.block(*tip)).collect()
    }

    fn draw_private_area(&self) -> Option<ShapeGroup> {
        let area = self.tree_layout.private_area?;
        let background = Paint::fill(ColorToken::Foreground).with_opacity(0.08);
        let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::PrivateArea)
            .with_shape(Outline::Rect(area, 0.0), background);
        let style = TextStyle::new(FONT_SIZE, Anchor::Start, ColorToken::Muted)
            .bold()
            .halo(0.0);
        let baseline = point(area.x + 12.0, area.bottom() - 12.0);
        group.text(baseline, t(self.lang, key!("blocks.hidden")), style);
        Some(group)
    }

    /// Draws the edges from blocks to their parents, and from tips to their node groups.
    fn draw_edges(&self) -> ShapeGroup {
        let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::BlockEdges);
        let width = (self.tree_layout.block_size * 0.1).max(2.5);
        for miners in &self.tree_layout.groups {
            let Some(tip) = self.tree_layout.block(miners.tip) else {
                continue;
            };
            let discs = miners
                .nodes
                .iter()
                .filter_map(|node| self.layout.node(node));
            let count = f64::from(miners.nodes.len());
            let position_sum = discs.fold(point(0.0, 0.0), |sum, disc| sum + disc.center);
            let paint = Paint::line(branch_color(miners.lane.branch), width * 0.6);
            let curve = self.s_curve(tip.center, position_sum * (1.0 / count));
            group.draw(curve, paint.dashed(&[2.0, 6.0]).round_caps());
        }
        // Draw abandoned branches first, so that they are at the back.
        let is_abandoned = |placement: &BlockPlacement| placement.branch == ChainBranch::Abandoned;
        let (abandoned, active): (Vec<_>, Vec<_>) = self
            .blocks()
            .partition(|(placement, _)| is_abandoned(placement));
        for (placement, block) in abandoned.into_iter().chain(active) {
            let Some(parent) = block.parent else { continue };
            let paint = match placement.branch {
                ChainBranch::Abandoned => Paint::line(ColorToken::Inactive, width),
                branch if self.is_private(placement) => {
                    Paint::line(branch_color(branch), width).dashed(&[6.0, 6.0])
                }
                branch => Paint::line(branch_color(branch), width),
            };
            let from = match self.tree_layout.block(parent) {
                Some(parent) => parent.center,
                // The parent has scrolled out of view, so continue to the edge.
                None if self.tree_layout.is_vertical => point(placement.center.x, 0.0),
                None => point(0.0, placement.center.y),
            };
            group.draw(self.s_curve(from, placement.center), paint);
        }
        group
    }

    /// Returns an S-shaped cubic curve whose ends are parallel to the chain's axis.
    fn s_curve(&self, from: Point, to: Point) -> Outline {
        let midpoint = from.lerp(to, 0.5);
        let (control_1, control_2) = if self.tree_layout.is_vertical {
            (point(from.x, midpoint.y), point(to.x, midpoint.y))
        } else {
            (point(midpoint.x, from.y), point(midpoint.x, to.y))
        };
        let path = [from, control_1, control_2, to].map(|p| format!("{:.1} {:.1}", p.x, p.y));
        Outline::Path(format!("M{}C{} {} {}", path[0], path[1], path[2], path[3]))
    }

    fn draw_miner_group(&self, miners: &MinerGroup) -> ShapeGroup {
        let bounds = self.layout.group_bounds(miners).inflate(GROUP_PADDING);
        let outline = Outline::Rect(bounds, self.layout.node_radius() + GROUP_PADDING);
        let tint = Paint::fill(branch_color(miners.lane.branch)).with_opacity(0.13);
        ShapeGroup::new(GroupOwner::Stage, GroupKind::MinerGroup)
            .with_shape(outline.clone(), Paint::fill(ColorToken::Background))
            .with_shape(outline, tint)
    }

    fn draw_block(&self, placement: &BlockPlacement, block: &BlockView) -> ShapeGroup {
        let mut tips = self.tips_containing(block).into_iter();
        let state = if self.is_private(placement) {
            BlockState::Private
        } else if tips.any(|tip| tip.confirmed >= block.height) {
            BlockState::Final
        } else {
            BlockState::Public
        };
        let (paint, text_color) = block_style(placement.branch, state);
        let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::Block);
        group.draw(block_outline(placement), paint);
        // A block that is growing or leaving the stage may be too small for a legible height.
        if placement.size < MIN_NUMBERED_BLOCK_SIZE {
            return group;
        }
        let size = (placement.size * 0.4).max(MIN_FONT_SIZE);
        let style = TextStyle::new(size, Anchor::Middle, text_color)
            .bold()
            .halo(0.0);
        let baseline = placement.center + point(0.0, size * 0.36);
        group.text(baseline, block.height.to_string(), style);
        group
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum BlockState {
    Private,
    Public,
    /// The block is finalized, or deep enough in the chain for its payments to be confirmed.
    Final,
}

/// Returns the paint of a block and the color of its text.
fn block_style(branch: ChainBranch, state: BlockState) -> (Paint, ColorToken) {
    let color = branch_color(branch);
    let outlined = Paint::fill(ColorToken::Background).with_stroke(color, 2.4);
    match branch {
        ChainBranch::Abandoned => {
            let outlined = Paint::fill(ColorToken::InactiveSoft).with_stroke(color, 2.0);
            (outlined.dashed(&[5.0, 4.0]), ColorToken::Inactive)
        }
        _ if state == BlockState::Final => (Paint::fill(color), ColorToken::Background),
        _ if state == BlockState::Private => (outlined.dashed(&[6.0, 5.0]), color),
        _ => (outlined, color),
    }
}

pub(super) fn legend_entries() -> Vec<LegendEntry> {
    let blocks = [
        (
            key!("legend.block.final"),
            ChainBranch::Trunk,
            BlockState::Final,
        ),
        (
            key!("legend.block.trunk"),
            ChainBranch::Trunk,
            BlockState::Public,
        ),
        (
            key!("legend.block.competing"),
            ChainBranch::Competing(0),
            BlockState::Public,
        ),
        (
            key!("legend.block.private"),
            ChainBranch::Competing(1),
            BlockState::Private,
        ),
        (
            key!("legend.block.abandoned"),
            ChainBranch::Abandoned,
            BlockState::Public,
        ),
    ];
    let entry = |(meaning, branch, state)| {
        let (paint, ink) = block_style(branch, state);
        LegendEntry::new(meaning, |picture| {
            picture.draw(
                Outline::Rect(Rect::from_center(legend::CENTER, 34.0, 34.0), 7.0),
                paint,
            );
            picture
                .shapes
                .push(centered_text(legend::CENTER, "3", FONT_SIZE, ink));
        })
    };
    blocks.map(entry).into()
}

/// Returns the block's rounded square, with its rotation applied.
fn block_outline(placement: &BlockPlacement) -> Outline {
    let half_size = placement.size / 2.0;
    let corner_radius = placement.size * 0.2;
    if placement.rotation == 0.0 {
        return Outline::Rect(
            Rect::from_center(placement.center, placement.size, placement.size),
            corner_radius,
        );
    }
    let (sin, cos) = (libm::sin(placement.rotation), libm::cos(placement.rotation));
    let corner = |x: f64, y: f64| {
        let rotated = point(x * cos - y * sin, x * sin + y * cos) + placement.center;
        format!("{:.1} {:.1}", rotated.x, rotated.y)
    };
    let arc = format!("A{corner_radius:.1} {corner_radius:.1} 0 0 1 ");
    let (inner, outer) = (half_size - corner_radius, half_size);
    let sides = [
        (corner(-inner, -outer), corner(inner, -outer)),
        (corner(outer, -inner), corner(outer, inner)),
        (corner(inner, outer), corner(-inner, outer)),
        (corner(-outer, inner), corner(-outer, -inner)),
    ];
    let sides = sides.map(|(from, to)| format!("{from}L{to}"));
    let start = corner(-inner, -outer);
    Outline::Path(format!("M{}{arc}{start}Z", sides.join(&arc)))
}
