//! Draws the header of the logs: the row of indices, and the boxes that say which of them are actually
//! committed, whatever each node knows.

use quorate_core::i18n::{render, t};
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_view::stage::logs::{SlotState, SlotView};
use quorate_view::wording::Wordings;

use super::cells::rival_paint;
use super::{LogPainter, indices};
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::picture::{Anchor, ColorToken, TextStyle};
use crate::stage::ShapeGroup;
use crate::stage::marks::{Fill, centered_text};
use crate::text_metrics::{MIN_FONT_SIZE, first_fitting};

const FONT_SIZE: f64 = 14.0;
const BAND_HEIGHT: f64 = 37.0;
/// The distances of the middles of the two lines from the top of a band.
const STATE_OFFSET: f64 = 10.5;
const INDEX_OFFSET: f64 = 27.0;

impl LogPainter<'_> {
    pub(super) fn draw_header(&self, group: &mut ShapeGroup) {
        let grid = self.grid;
        // A high row has room to spare above its cells.
        let spare = (grid.row_height - grid.cell_height) / 2.0;
        let top = grid.bounds.y + (spare - 14.0).max(0.0) - BAND_HEIGHT - 3.0;
        let mut first = 0;
        for run in self.slots.chunk_by(|a, b| a.state == b.state) {
            let x = grid.left_of(first);
            first += run.len();
            let w = grid.left_of(first - 1) + grid.cell_width() - x;
            let band = Rect {
                x,
                y: top,
                w,
                h: BAND_HEIGHT,
            };
            self.draw_band(group, run, band);
        }
        let y = top + INDEX_OFFSET;
        if !grid.columns.is_empty() {
            let style = TextStyle::new(MIN_FONT_SIZE + 1.0, Anchor::End, ColorToken::Muted);
            let name = t(self.lang, self.cluster.log_facts.position_name());
            group.text(point(grid.bounds.x - 8.0, y + 4.5), name, style);
        }
        for (column, slots) in grid.columns.iter().enumerate() {
            let center = point(grid.left_of(column) + grid.cell_width() / 2.0, y);
            let texts = [
                render(&indices(slots.clone()), self.lang),
                format!("–{}", slots.end),
            ];
            let ink = fill(self.slots[column].state).ink();
            let text = first_fitting(texts, FONT_SIZE, grid.cell_width() + 2.0);
            group
                .shapes
                .extend(text.map(|(text, size)| centered_text(center, &text, size, ink)));
        }
    }

    fn draw_band(&self, group: &mut ShapeGroup, slots: &[SlotView], band: Rect) {
        let state = slots[0].state;
        let decided = self.cluster.log_facts.decision_verb;
        let mut paint = fill(state).paint(ColorToken::Inactive, 1.2);
        let (wordings, symbol) = match state {
            SlotState::Open => return,
            SlotState::Rivals => {
                paint = rival_paint(paint, 1.5);
                (name_rivals(slots), "≠")
            }
            SlotState::Committed => (vec![decided.into()], "✓"),
            SlotState::Conflict => (
                vec![
                    msg!("logs.slot.conflict.long", decided = decided),
                    msg!("logs.slot.conflict"),
                ],
                "!",
            ),
        };
        group.draw(Outline::Rect(band, 6.0), paint);
        let texts = wordings.iter().map(|it| render(it, self.lang));
        let texts = texts.chain([symbol.to_owned()]);
        if let Some((text, size)) = first_fitting(texts, MIN_FONT_SIZE + 1.0, band.w - 2.0) {
            let center = point(band.center().x, band.y + STATE_OFFSET);
            group
                .shapes
                .push(centered_text(center, &text, size, fill(state).ink()));
        }
    }
}

/// Says which entries compete for a slot, since most of its cells may be copies of one.
fn name_rivals(slots: &[SlotView]) -> Wordings {
    let mut wordings = Vec::new();
    if let [slot] = slots {
        if let [a, b] = slot.contenders[..] {
            let [first, second] = [a, b].map(|entry| match entry.command {
                Command::Opaque { .. } => entry.term_label.clone(),
                _ if a.command == b.command => entry.term_label.clone(),
                command => msg!("value.command", command = command),
            });
            wordings.push(msg!("logs.slot.either", first = first, second = second));
        }
        let count = slot.contenders.len() as u32;
        wordings.push(msg!("logs.slot.rivals.count", count = count));
    }
    wordings.push(msg!("logs.slot.rivals"));
    wordings
}

pub(super) fn fill(state: SlotState) -> Fill {
    match state {
        SlotState::Open | SlotState::Rivals => Fill::Empty,
        SlotState::Committed => Fill::Pale(ColorToken::Success),
        SlotState::Conflict => Fill::Solid(ColorToken::Danger),
    }
}
