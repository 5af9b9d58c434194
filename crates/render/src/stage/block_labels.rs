//! Labels for blocks: payments, confirmation counts and finality. A label that does not fit is
//! shortened or omitted.
//!
//! With finality votes, as in Casper FFG, a block is *justified* once a quorum has voted for it,
//! and *finalized* once it can no longer be reverted.

use quorate_core::i18n::{format_command, render, t};
use quorate_core::{key, msg};
use quorate_protocol_api::view_model::blocktree::BlockView;

use super::blocktree::BlockTreePainter;
use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::blocktree::lanes::ChainBranch;
use crate::blocktree::{BLOCK_PITCH, BlockPlacement};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, point};
use crate::picture::{Anchor, ColorToken, Paint, Shape, TextStyle};
use crate::text_metrics::{ellipsize, text_width};

const TAG_FONT_SIZE: f64 = 13.0;
const FONT_SIZE: f64 = 14.0;
const TAG_HEIGHT: f64 = 18.0;

/// A label that has yet to be placed.
struct LabelRequest {
    /// Alternative texts, longest first.
    texts: Vec<String>,
    /// Candidate positions, best first.
    candidates: Vec<(Point, Anchor)>,
    color: ColorToken,
}

impl BlockTreePainter<'_> {
    pub(crate) fn draw_labels(&self) -> Vec<ShapeGroup> {
        let mut tags = ShapeGroup::new(GroupOwner::Stage, GroupKind::Caption);
        let mut requests = Vec::new();
        let mut underlines = ShapeGroup::new(GroupOwner::Stage, GroupKind::BlockEdges);
        // Skip blocks that are still growing or are shrinking at the edge.
        let is_full_size =
            |placement: &BlockPlacement| placement.size > self.tree_layout.block_size * 0.8;
        for (placement, block) in self
            .blocks()
            .filter(|(placement, _)| is_full_size(placement))
        {
            if self.tree.confirmation_depth.is_none() && block.height > 0 {
                requests.extend(self.finality_label(placement, block, &mut underlines));
            }
        }
        for (placement, block) in self
            .blocks()
            .filter(|(placement, _)| is_full_size(placement))
        {
            requests.extend(self.payment_label(placement, block, &mut tags));
        }
        let blocks = self.tree_layout.blocks.iter();
        let blocks = blocks.map(|block| Rect::from_center(block.center, block.size, block.size));
        let nodes = self.layout.nodes.iter();
        let nodes = nodes.map(|disc| Rect::from_center(disc.center, 2.0 * disc.r, 2.0 * disc.r));
        let mut occupied: Vec<Rect> = blocks.chain(nodes).collect();
        occupied.extend(&self.layout.clients);
        occupied.extend(tags.shapes.iter().filter_map(Shape::text_bounds));
        let mut label_group = ShapeGroup::new(GroupOwner::Stage, GroupKind::Caption);
        let bounds = self.layout.viewport.bounds().inflate(-2.0);
        for LabelRequest {
            texts,
            candidates,
            color,
        } in requests
        {
            let shapes = texts.iter().flat_map(|text| {
                candidates.iter().map(|(baseline, anchor)| Shape::Text {
                    position: *baseline,
                    text: text.clone(),
                    style: TextStyle::new(FONT_SIZE, *anchor, color).bold().halo(5.0),
                })
            });
            let measured = shapes.filter_map(|shape| Some((shape.text_bounds()?, shape)));
            let is_free = |rect: &Rect| {
                bounds.contains_rect(*rect) && !occupied.iter().any(|other| other.overlaps(*rect))
            };
            let first_free = measured.into_iter().find(|(rect, _)| is_free(rect));
            if let Some((rect, shape)) = first_free {
                occupied.push(rect);
                label_group.shapes.push(shape);
            }
        }
        vec![underlines, tags, label_group]
    }

    /// Underlines a finalized block, and returns a label if it is the latest finalized or justified
    /// one.
    fn finality_label(
        &self,
        placement: &BlockPlacement,
        block: &BlockView,
        underlines: &mut ShapeGroup,
    ) -> Option<LabelRequest> {
        let (tips, is_vertical) = (self.tips_containing(block), self.tree_layout.is_vertical);
        let finalized = tips.iter().map(|tip| tip.confirmed).max()?;
        let justified = tips.iter().map(|tip| tip.justified).max()?;
        let offset = placement.size / 2.0 + 7.0;
        if finalized >= block.height {
            let half = placement.size * BLOCK_PITCH / 2.0;
            let (from, to) = if is_vertical {
                (point(-offset, -half), point(-offset, half))
            } else {
                (point(-half, offset), point(half, offset))
            };
            let line = Outline::line(placement.center + from, placement.center + to);
            underlines.draw(line, Paint::line(ColorToken::Foreground, 4.0));
        }
        let key = match block.height {
            height if height == finalized => key!("blocks.final"),
            height if height == justified => key!("blocks.justified"),
            _ => return None,
        };
        // The "final" label may move back along the underline by up to three blocks.
        let steps_back = if block.height == finalized {
            0..=3
        } else {
            0..=0
        };
        let shifts = steps_back.map(|step| -placement.size * BLOCK_PITCH * f64::from(step));
        let candidates = shifts.map(|shift| {
            if is_vertical {
                (
                    placement.center + point(-offset - 6.0, 4.5 + shift),
                    Anchor::End,
                )
            } else {
                (
                    placement.center + point(shift, offset + 17.0),
                    Anchor::Middle,
                )
            }
        });
        Some(LabelRequest {
            texts: vec![t(self.lang, key).to_owned()],
            candidates: candidates.collect(),
            color: ColorToken::Foreground,
        })
    }

    /// Draws a block's payment tag and returns a label for the payment's status.
    fn payment_label(
        &self,
        placement: &BlockPlacement,
        block: &BlockView,
        tags: &mut ShapeGroup,
    ) -> Option<LabelRequest> {
        let (request, payment) = block.payment?;
        let is_abandoned = placement.branch == ChainBranch::Abandoned;
        let is_reverted = is_abandoned && !self.public_payments.contains(&request);
        let color = match is_abandoned {
            true if is_reverted => ColorToken::Danger,
            true => ColorToken::Inactive,
            false => ColorToken::Client,
        };
        let max_width = self.tree_layout.block_size * 1.3;
        let payment = ellipsize(
            &format_command(payment, self.lang),
            TAG_FONT_SIZE,
            max_width - 8.0,
        );
        let tag = Rect::from_center(
            placement.center - point(0.0, placement.size / 2.0),
            (text_width(&payment, TAG_FONT_SIZE) + 14.0).min(max_width),
            TAG_HEIGHT,
        );
        let background = Paint::fill(color).with_stroke(ColorToken::Background, 2.0);
        tags.draw(Outline::Rect(tag, TAG_HEIGHT / 2.0), background);
        let style = TextStyle::new(TAG_FONT_SIZE, Anchor::Middle, ColorToken::Background);
        let baseline = tag.center() + point(0.0, TAG_FONT_SIZE * 0.36);
        tags.text(baseline, payment, style.bold().halo(0.0));
        let side_offset = placement.size / 2.0 + 6.0;
        let above = (point(placement.center.x, tag.y - 4.0), Anchor::Middle);
        let below = (
            placement.center + point(0.0, placement.size / 2.0 + 16.0),
            Anchor::Middle,
        );
        let right = (placement.center + point(side_offset, 5.0), Anchor::Start);
        let left = (placement.center + point(-side_offset, 5.0), Anchor::End);
        Some(LabelRequest {
            texts: if is_reverted {
                vec![t(self.lang, key!("blocks.orphaned")).to_owned()]
            } else {
                self.confirmation_texts(placement, block)?
            },
            candidates: if self.tree_layout.is_vertical {
                vec![right, left]
            } else {
                vec![above, below]
            },
            color,
        })
    }

    /// Returns the confirmation count, which includes the block itself ("confirmed 3×"). With
    /// finality votes, returns a label only while the block is not final.
    fn confirmation_texts(
        &self,
        placement: &BlockPlacement,
        block: &BlockView,
    ) -> Option<Vec<String>> {
        if placement.branch == ChainBranch::Abandoned || self.is_private(placement) {
            return None;
        }
        let tips = self.tips_containing(block);
        if self.tree.confirmation_depth.is_none() {
            let is_final = tips.into_iter().any(|tip| tip.confirmed >= block.height);
            return (!is_final).then(|| vec![t(self.lang, key!("blocks.not_final")).to_owned()]);
        }
        let tip_height = tips.into_iter().map(|tip| tip.height).max()?;
        let count = tip_height + 1 - block.height;
        let full = render(&msg!("blocks.confirmed", count = count), self.lang);
        Some(vec![full, format!("{count}×")])
    }
}
