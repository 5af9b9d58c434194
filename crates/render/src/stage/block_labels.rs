//! Labels for blocks: payments, confirmation counts and finality. A label that does not fit is
//! shortened or omitted.

use quorate_core::i18n::{command, render, t};
use quorate_core::{key, say};
use quorate_protocols::view_model::blocktree::BlockFace;

use super::blocktree::Drawing;
use super::{Group, Kind, Owner};
use crate::blocktree::lanes::Branch;
use crate::blocktree::{BlockPlace, STEP};
use crate::geometry::outline::Outline;
use crate::geometry::{Point, Rect, at};
use crate::picture::{Anchor, Ink, Paint, Shape, TextStyle};
use crate::text_metrics::{shorten, width};

const SMALL: f64 = 13.0;
const WORDS: f64 = 14.0;
const LABEL: f64 = 18.0;

/// A label that has yet to be placed.
struct Wanted {
    /// Alternative texts, longest first.
    texts: Vec<String>,
    /// Candidate positions, best first.
    places: Vec<(Point, Anchor)>,
    ink: Ink,
}

impl Drawing<'_> {
    pub fn said(&self) -> Vec<Group> {
        let mut labels = Group::new(Owner::Nobody, Kind::Words);
        let mut wanted = Vec::new();
        let mut lines = Group::new(Owner::Nobody, Kind::Ribbons);
        // Skip blocks that are still growing or are shrinking at the edge.
        let is_there = |place: &BlockPlace| place.size > self.places.size * 0.8;
        for (place, block) in self.blocks().filter(|(place, _)| is_there(place)) {
            if self.tree.needed.is_none() && block.height > 0 {
                wanted.extend(self.finality(place, block, &mut lines));
            }
        }
        for (place, block) in self.blocks().filter(|(place, _)| is_there(place)) {
            wanted.extend(self.payment(place, block, &mut labels));
        }
        let blocks = self.places.blocks.iter();
        let blocks = blocks.map(|block| Rect::around(block.at, block.size, block.size));
        let nodes = self.plan.nodes.iter();
        let nodes = nodes.map(|disc| Rect::around(disc.at, 2.0 * disc.r, 2.0 * disc.r));
        let mut taken: Vec<Rect> = blocks.chain(nodes).collect();
        taken.extend(&self.plan.clients);
        taken.extend(labels.shapes.iter().filter_map(Shape::words));
        let mut words = Group::new(Owner::Nobody, Kind::Words);
        let frame = self.plan.frame.bounds().grown(-2.0);
        for Wanted { texts, places, ink } in wanted {
            let shapes = texts.iter().flat_map(|text| {
                places.iter().map(|(foot, anchor)| Shape::Text {
                    at: *foot,
                    text: text.clone(),
                    style: TextStyle::new(WORDS, *anchor, ink).bold().halo(5.0),
                })
            });
            let free = shapes.filter_map(|shape| Some((shape.words()?, shape)));
            let is_free = |room: &Rect| {
                frame.holds(*room) && !taken.iter().any(|other| other.overlaps(*room))
            };
            let free = free.into_iter().find(|(room, _)| is_free(room));
            if let Some((room, shape)) = free {
                taken.push(room);
                words.shapes.push(shape);
            }
        }
        vec![lines, labels, words]
    }

    /// Underlines a finalized block, and returns a label if it is the latest finalized or justified
    /// one.
    fn finality(&self, place: &BlockPlace, block: &BlockFace, lines: &mut Group) -> Option<Wanted> {
        let (ends, is_tall) = (self.ends_of(block), self.places.is_tall);
        let done = ends.iter().map(|end| end.done).max()?;
        let justified = ends.iter().map(|end| end.justified).max()?;
        let off = place.size / 2.0 + 7.0;
        if done >= block.height {
            let half = place.size * STEP / 2.0;
            let (from, to) = match is_tall {
                true => (at(-off, -half), at(-off, half)),
                false => (at(-half, off), at(half, off)),
            };
            let line = Outline::line(place.at.plus(from), place.at.plus(to));
            lines.draw(line, Paint::line(Ink::Ink, 4.0));
        }
        let word = match block.height {
            height if height == done => key!("blocks.final"),
            height if height == justified => key!("blocks.justified"),
            _ => return None,
        };
        // The "final" label may move back along the underline by up to three blocks.
        let back = if block.height == done { 0..=3 } else { 0..=0 };
        let along = back.map(|step| -place.size * STEP * f64::from(step));
        let places = along.map(|along| match is_tall {
            true => (place.at.plus(at(-off - 6.0, 4.5 + along)), Anchor::End),
            false => (place.at.plus(at(along, off + 17.0)), Anchor::Middle),
        });
        Some(Wanted {
            texts: vec![t(self.lang, word).to_owned()],
            places: places.collect(),
            ink: Ink::Ink,
        })
    }

    /// Draws a block's payment tag and returns a label for the payment's status.
    fn payment(&self, place: &BlockPlace, block: &BlockFace, labels: &mut Group) -> Option<Wanted> {
        let (request, paid) = block.payment?;
        let is_dead = place.branch == Branch::Dead;
        let is_undone = is_dead && !self.paid.contains(&request);
        let ink = match is_dead {
            true if is_undone => Ink::No,
            true => Ink::Dead,
            false => Ink::Client,
        };
        let most = self.places.size * 1.3;
        let paid = shorten(&command(paid, self.lang), SMALL, most - 8.0);
        let label = Rect::around(
            place.at.minus(at(0.0, place.size / 2.0)),
            (width(&paid, SMALL) + 14.0).min(most),
            LABEL,
        );
        let ground = Paint::fill(ink).rim(Ink::Paper, 2.0);
        labels.draw(Outline::Rect(label, LABEL / 2.0), ground);
        let style = TextStyle::new(SMALL, Anchor::Middle, Ink::Paper);
        let foot = label.centre().plus(at(0.0, SMALL * 0.36));
        labels.write(foot, paid, style.bold().halo(0.0));
        let beside = place.size / 2.0 + 6.0;
        let above = (at(place.at.x, label.y - 4.0), Anchor::Middle);
        let below = (
            place.at.plus(at(0.0, place.size / 2.0 + 16.0)),
            Anchor::Middle,
        );
        let right = (place.at.plus(at(beside, 5.0)), Anchor::Start);
        let left = (place.at.plus(at(-beside, 5.0)), Anchor::End);
        Some(Wanted {
            texts: match is_undone {
                true => vec![t(self.lang, key!("blocks.undone")).to_owned()],
                false => self.safety(place, block)?,
            },
            places: match self.places.is_tall {
                true => vec![right, left],
                false => vec![above, below],
            },
            ink,
        })
    }

    /// Returns the confirmation count, which includes the block itself ("confirmed 3×"). With
    /// finality votes, returns a label only while the block is not final.
    fn safety(&self, place: &BlockPlace, block: &BlockFace) -> Option<Vec<String>> {
        if place.branch == Branch::Dead || self.is_secret(place) {
            return None;
        }
        let ends = self.ends_of(block);
        if self.tree.needed.is_none() {
            let is_final = ends.into_iter().any(|end| end.done >= block.height);
            return (!is_final).then(|| vec![t(self.lang, key!("blocks.open")).to_owned()]);
        }
        let top = ends.into_iter().map(|end| end.height).max()?;
        let count = top + 1 - block.height;
        let full = render(&say!("blocks.confirmed", count = count), self.lang);
        Some(vec![full, format!("{count}×")])
    }
}
