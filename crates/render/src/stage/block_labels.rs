//! Labels for blocks: payments, confirmation counts, finality and the longest chain. Each has one place
//! beside its block, and is shortened or omitted if it does not fit there.
//!
//! With finality votes, as in Casper FFG, a block is *justified* once a quorum has voted for it,
//! and *finalized* once it can no longer be reverted.

use quorate_core::i18n::{format_command, render, t};
use quorate_core::{key, msg};
use quorate_protocol_api::view_model::blocktree::BlockView;

use super::blocktree::BlockTreePainter;
use super::marks::centered_text;
use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::blocktree::lanes::ChainBranch;
use crate::blocktree::{BLOCK_PITCH, BlockPlacement};
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::picture::{Anchor, ColorToken, Paint, TextStyle};
use crate::text_metrics::{first_fitting, text_width};

const TAG_FONT_SIZE: f64 = 13.0;
const FONT_SIZE: f64 = 14.0;
const TAG_HEIGHT: f64 = 18.0;

/// Returns how far a payment's tag is above the center of its block. It sits on the upper edge, unless it
/// would cover the number of a small block there.
fn tag_offset(placement: &BlockPlacement) -> f64 {
    (placement.size / 2.0).max(TAG_HEIGHT - 1.0)
}

impl BlockTreePainter<'_> {
    pub(crate) fn draw_labels(&self) -> ShapeGroup {
        let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::Caption);
        for (placement, block) in self.full_size_blocks() {
            if self.tree.confirmation_depth.is_none() && block.height > 0 {
                self.draw_finality(placement, block, &mut group);
            }
            self.draw_payment(placement, block, &mut group);
            if self.is_labeled_longest(block) {
                let names = [key!("blocks.longest"), key!("blocks.longest.short")];
                let texts = names.map(|name| t(self.lang, name).to_owned()).to_vec();
                let place = self.status_place(placement);
                self.draw_label(placement, place, texts, ColorToken::Foreground, &mut group);
            }
        }
        group
    }

    /// Returns the blocks that are neither still growing nor shrinking at the edge.
    fn full_size_blocks(&self) -> impl Iterator<Item = (&BlockPlacement, &BlockView)> {
        let min_size = self.tree_layout.block_size * 0.8;
        self.blocks()
            .filter(move |(placement, _)| placement.size > min_size)
    }

    /// Returns whether `block` is labeled as the end of the longest of several rival chains. It is not if a
    /// payment's status needs that place, or if there are finality votes, which make length irrelevant.
    fn is_labeled_longest(&self, block: &BlockView) -> bool {
        block.payment.is_none()
            && self.tree.confirmation_depth.is_some()
            && self.leading_tip == Some(block.id)
    }

    /// Underlines a finalized block, and labels the latest finalized and justified ones.
    fn draw_finality(
        &self,
        placement: &BlockPlacement,
        block: &BlockView,
        group: &mut ShapeGroup,
    ) -> Option<()> {
        let tips = self.tips_containing(block);
        let is_vertical = self.tree_layout.is_vertical;
        let finalized = tips.iter().map(|tip| tip.confirmed).max()?;
        let justified = tips.iter().map(|tip| tip.justified).max()?;
        let offset = placement.size / 2.0 + 7.0;
        let half = placement.size * BLOCK_PITCH / 2.0;
        if finalized >= block.height {
            let (from, to) = if is_vertical {
                (point(-offset, -half), point(-offset, half))
            } else {
                (point(-half, offset), point(half, offset))
            };
            let line = Outline::line(placement.center + from, placement.center + to);
            group.draw(line, Paint::line(ColorToken::Foreground, 4.0));
        }
        // The two blocks are often neighbors, so their labels extend in opposite directions.
        let (key, direction) = match block.height {
            height if height == finalized => (key!("blocks.final"), -1.0),
            height if height == justified => (key!("blocks.justified"), 1.0),
            _ => return None,
        };
        let place = if is_vertical {
            self.place_beside(placement, -1.0)
        } else {
            Rect::from_center(
                placement.center + point(direction * half, offset + 12.0),
                4.0 * half,
                TAG_HEIGHT,
            )
        };
        let texts = vec![t(self.lang, key).to_owned()];
        self.draw_label(placement, place, texts, ColorToken::Foreground, group)
    }

    /// Draws a block's payment as a tag, and the payment's status.
    fn draw_payment(
        &self,
        placement: &BlockPlacement,
        block: &BlockView,
        group: &mut ShapeGroup,
    ) -> Option<()> {
        let (request, payment) = block.payment?;
        let is_abandoned = placement.branch == ChainBranch::Abandoned;
        let is_reverted = is_abandoned && !self.public_payments.contains(&request);
        let color = match is_abandoned {
            true if is_reverted => ColorToken::Danger,
            true => ColorToken::Inactive,
            false => ColorToken::Client,
        };
        let pitch = self.tree_layout.block_size * BLOCK_PITCH;
        let payment = format_command(payment, self.lang);
        let compact = payment.replace(' ', "");
        let (payment, size) = first_fitting([payment, compact], TAG_FONT_SIZE, pitch - 6.0)?;
        let tag = Rect::from_center(
            placement.center - point(0.0, tag_offset(placement)),
            (text_width(&payment, size) + 14.0).min(pitch),
            TAG_HEIGHT,
        );
        let background = Paint::fill(color).with_stroke(ColorToken::Background, 2.0);
        group.draw(Outline::Rect(tag, TAG_HEIGHT / 2.0), background);
        group.shapes.push(centered_text(
            tag.center(),
            &payment,
            size,
            ColorToken::Background,
        ));

        let place = self.status_place(placement);
        let texts = if is_reverted {
            vec![t(self.lang, key!("blocks.orphaned")).to_owned()]
        } else {
            self.confirmation_texts(placement, block)?
        };
        self.draw_label(placement, place, texts, color, group)
    }

    /// Returns the place of a block's status, on the side that faces away from the other lanes.
    fn status_place(&self, placement: &BlockPlacement) -> Rect {
        let from_middle = placement.center - self.tree_layout.middle;
        // The first line below a block, or to the left of it, is for its finality.
        let skip = if self.tree.confirmation_depth.is_none() {
            TAG_HEIGHT
        } else {
            0.0
        };
        if self.tree_layout.is_vertical {
            let place = self.place_beside(placement, if from_middle.x < -1.0 { -1.0 } else { 1.0 });
            return Rect {
                y: place.y + skip,
                ..place
            };
        }
        let dy = if from_middle.y > 1.0 {
            placement.size / 2.0 + TAG_HEIGHT + skip
        } else {
            -tag_offset(placement) - TAG_HEIGHT
        };
        let pitch = self.tree_layout.block_size * BLOCK_PITCH;
        let place = |width: f64| {
            Rect::from_center(placement.center + point(0.0, dy), width - 4.0, TAG_HEIGHT)
        };
        // The label may reach into the next columns, unless they have a label or a block there.
        let has_neighbor = self.blocks().any(|(other, block)| {
            let offset = other.center - placement.center;
            let has_label =
                (block.payment.is_some() || self.is_labeled_longest(block)) && offset.y.abs() < 1.0;
            let is_level = (offset.y - dy).abs() < (other.size + FONT_SIZE) / 2.0;
            (1.0..1.5 * pitch).contains(&offset.x.abs()) && (has_label || is_level)
        });
        place(if has_neighbor { pitch } else { 2.0 * pitch })
    }

    /// Returns the space from a block in a vertical chain to the next lane that has a block at its
    /// height, or to the edge. `side` is -1 for the left and 1 for the right.
    fn place_beside(&self, placement: &BlockPlacement, side: f64) -> Rect {
        let center = placement.center;
        let size = self.tree_layout.block_size;
        let offsets = self
            .tree_layout
            .blocks
            .iter()
            .map(|other| other.center - center);
        let distances = offsets
            .filter(|offset| offset.y.abs() < 1.0)
            .map(|offset| offset.x * side);
        let start = size / 2.0 + 11.0;
        let ends = distances
            .filter(|distance| *distance > 1.0)
            .map(|distance| distance - start);
        let end = ends.fold(self.layout.viewport.width, f64::min).max(start);
        let corner = |x: f64, y: f64| center + point(x * side, y * TAG_HEIGHT);
        Rect::from_corners(corner(start, -0.5), corner(end, 0.5))
    }

    /// Draws the first of `texts` that fits into `place`, as near to its block as possible.
    fn draw_label(
        &self,
        placement: &BlockPlacement,
        place: Rect,
        texts: Vec<String>,
        color: ColorToken,
        group: &mut ShapeGroup,
    ) -> Option<()> {
        let left = place.x.max(2.0);
        let right = place.right().min(self.layout.viewport.width - 2.0);
        let (text, size) = first_fitting(texts, FONT_SIZE, right - left)?;
        let half = text_width(&text, size) / 2.0;
        let x = placement.center.x.min(right - half).max(left + half);
        let style = TextStyle::new(size, Anchor::Middle, color).bold().halo(5.0);
        group.text(point(x, place.center().y + 0.36 * size), text, style);
        Some(())
    }

    /// Returns the confirmation count, which includes the block itself ("3 confirmations"). With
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
        // The number must match the blocks that can be counted on the stage.
        let is_grown =
            |it: &&BlockView| self.full_size_blocks().any(|(_, other)| other.id == it.id);
        let grown = tips
            .into_iter()
            .filter_map(|tip| self.tree.ancestors(tip.id).find(is_grown));
        let tip_height = grown.map(|tip| tip.height).max()?;
        let count = tip_height + 1 - block.height;
        let full = render(&msg!("blocks.confirmed", count = count), self.lang);
        Some(vec![full, format!("{count}×")])
    }
}
