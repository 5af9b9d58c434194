//! Places clients. The first two or three of a group get a *card*, a box with two lines of text, and the rest
//! get a *chip*, a box with one line.
//!
//! The Write and Read buttons are HTML elements laid over the stage, and a card reserves room for them. The
//! **Let it time out** button is inside the card too, so that it covers nothing. It replaces the other
//! buttons, or else some text.

use quorate_core::ids::ClientId;

use super::{GAP, StageLayout};
use crate::geometry::Rect;
use crate::viewport::Viewport;

/// The height of a card's two lines of text.
pub(crate) const CARD_HEIGHT: f64 = 46.0;
pub(super) const CHIP_HEIGHT: f64 = 24.0;
const MAX_CARDS: usize = 2;
const MIN_CARD_WIDTH: f64 = 150.0;
/// The width of a card's text, and the largest width of a chip.
const TEXT_WIDTH: f64 = 190.0;
/// The narrowest text that has the buttons beside it, instead of below it.
const MIN_TEXT_WIDTH: f64 = 140.0;
/// The width of Write and Read, with their padding.
const BUTTONS_WIDTH: f64 = 128.0;
/// The narrowest card that has the Write and Read buttons beside its text.
pub(super) const MIN_WIDE_CARD_WIDTH: f64 = MIN_TEXT_WIDTH + BUTTONS_WIDTH;
/// The width of Write, Read and their two buttons for choosing replicas, when in one row and in two rows.
const REPLICA_BUTTONS_WIDTHS: (f64, f64) = (310.0, 170.0);
const BUTTON_HEIGHT: f64 = 30.0;
const BUTTON_PADDING: f64 = 6.0;
/// Chips become narrower than this only to fit into two rows.
const PREFERRED_CHIP_WIDTH: f64 = 84.0;
const CHIP_GAP: f64 = 4.0;
/// The width that a chip keeps for its letter beside **Let it time out**.
const LETTER_WIDTH: f64 = 18.0;
/// The space around **Let it time out** in a card that has no room reserved for buttons.
const TIME_OUT_PADDING: f64 = 2.5;

impl Viewport {
    /// Reserves space for buttons that are at least `min_height_px` tall.
    pub fn with_client_buttons(self, min_height_px: f64) -> Viewport {
        let height = BUTTON_HEIGHT.max(min_height_px / self.scale);
        Viewport {
            client_button_height: height + 2.0 * BUTTON_PADDING,
            has_replica_buttons: true,
            ..self
        }
    }

    fn has_buttons(self) -> bool {
        self.client_button_height > 0.0
    }

    /// Returns the height of one button, or 0 if there are none.
    pub(crate) fn button_height(self) -> f64 {
        (self.client_button_height - 2.0 * BUTTON_PADDING).max(0.0)
    }

    /// Returns the size of a card with the given width, or more if its buttons need it.
    pub(crate) fn card_size(self, width: f64) -> (f64, f64) {
        match self.buttons_height(width) {
            0.0 => (width, CARD_HEIGHT),
            buttons if self.is_wide_card(width) => (width, buttons.max(CARD_HEIGHT)),
            buttons => (
                width.max(self.min_buttons_width()),
                CARD_HEIGHT + buttons - BUTTON_PADDING,
            ),
        }
    }

    /// Returns the width of a card's buttons in one row.
    fn buttons_width(self) -> f64 {
        if self.has_replica_buttons {
            REPLICA_BUTTONS_WIDTHS.0
        } else {
            BUTTONS_WIDTH
        }
    }

    fn min_buttons_width(self) -> f64 {
        self.buttons_width().min(REPLICA_BUTTONS_WIDTHS.1)
    }

    fn is_wide_card(self, width: f64) -> bool {
        width >= MIN_TEXT_WIDTH + self.buttons_width()
    }

    fn has_two_button_rows(self, card_width: f64) -> bool {
        self.has_replica_buttons && card_width < self.buttons_width()
    }

    /// Returns the height of a card's buttons, with their padding.
    fn buttons_height(self, card_width: f64) -> f64 {
        if self.has_buttons() && self.has_two_button_rows(card_width) {
            2.0 * (self.client_button_height - BUTTON_PADDING)
        } else {
            self.client_button_height
        }
    }
}

/// Places `count` clients at the top of `area`. Cards are side by side if it is wide enough, and
/// otherwise above one another as far as its height allows.
pub(super) fn place_clients(viewport: Viewport, area: Rect, count: usize) -> Vec<Rect> {
    let has_room_for_buttons = viewport.has_buttons();
    let min_width = if has_room_for_buttons {
        MIN_CARD_WIDTH.max(viewport.min_buttons_width())
    } else {
        MIN_CARD_WIDTH
    };
    let columns = ((area.w + GAP) / (min_width + GAP)) as usize;
    // A single chip would save little room, and make its client look less important.
    let max_cards = MAX_CARDS + usize::from(count == MAX_CARDS + 1);
    let columns = columns.min(count).clamp(1, max_cards);
    let buttons_width = has_room_for_buttons.then(|| viewport.buttons_width());
    let max_width = TEXT_WIDTH + buttons_width.unwrap_or_default();
    let (w, h) = viewport.card_size(((area.w + GAP) / columns as f64 - GAP).min(max_width));
    let rows = (((area.h + GAP) / (h + GAP)) as usize).clamp(1, max_cards / columns);
    let cards = count.min(columns * rows);
    let row = |y: f64, h: f64| Rect { y, h, ..area };
    let card = |index: usize| {
        let y = area.y + (index / columns) as f64 * (h + GAP);
        row(y, h).cell_in_row(index % columns, columns, w, GAP)
    };
    let mut places: Vec<Rect> = (0..cards).map(card).collect();

    let chips = count - cards;
    let top = bottom_of(&places, area);
    let per_row = ((area.w / PREFERRED_CHIP_WIDTH) as usize).max(chips.div_ceil(2));
    let per_row = per_row.min(chips).max(1);
    let width = ((area.w + CHIP_GAP) / per_row as f64 - CHIP_GAP).min(TEXT_WIDTH);
    places.extend((0..chips).map(|index| {
        let y = top + (index / per_row) as f64 * (CHIP_HEIGHT + CHIP_GAP);
        row(y, CHIP_HEIGHT).cell_in_row(index % per_row, per_row, width, CHIP_GAP)
    }));
    places
}

/// Returns the y coordinate at which `area` continues below `clients`.
pub(super) fn bottom_of(clients: &[Rect], area: Rect) -> f64 {
    let bottoms = clients.iter().map(|client| client.bottom() + GAP);
    bottoms.fold(area.y, f64::max)
}

impl StageLayout {
    /// Splits a client's box into the area of its text and the area of its buttons, if it has any.
    pub(crate) fn client_areas(&self, client: ClientId) -> Option<(Rect, Option<Rect>)> {
        let bounds = *self.clients.get(&client)?;
        let height = self.viewport.buttons_height(bounds.w);
        if height == 0.0 || bounds.h < CARD_HEIGHT {
            return Some((bounds, None));
        }
        let (text, buttons) = if self.viewport.is_wide_card(bounds.w) {
            bounds.split_left(bounds.w - self.viewport.buttons_width())
        } else {
            (
                bounds.split_top(CARD_HEIGHT).0,
                bounds.split_top(bounds.h - height).1,
            )
        };
        Some((text, Some(buttons.inflate(-BUTTON_PADDING))))
    }

    /// Returns the area that is left to a client's text.
    pub(crate) fn client_text_area(&self, client: ClientId) -> Option<Rect> {
        let held = self
            .held_areas()
            .filter(|_| self.held_client == Some(client));
        let text = held.map(|(text, _)| text);
        text.or_else(|| Some(self.client_areas(client)?.0))
    }

    /// Returns the bounds of the **Let it time out** button during a hold. Returns `None` if no client is
    /// held, or if its card has other buttons, whose place the button then takes.
    pub fn time_out_button(&self) -> Option<Rect> {
        self.held_areas().map(|(_, button)| button)
    }

    /// Splits the held client's card into one line of text and the button below it, or its chip into the
    /// letter and the button beside it.
    fn held_areas(&self) -> Option<(Rect, Rect)> {
        let (bounds, None) = self.client_areas(self.held_client?)? else {
            return None;
        };
        let (text, button) = if bounds.h < CARD_HEIGHT {
            bounds.split_left(LETTER_WIDTH)
        } else {
            bounds.split_top(bounds.h - CHIP_HEIGHT - TIME_OUT_PADDING)
        };
        Some((text, button.inflate(-TIME_OUT_PADDING)))
    }

    /// Returns whether a client's card is too narrow to have its buttons in one row.
    pub fn has_two_button_rows(&self, client: ClientId) -> bool {
        let card = self.clients.get(&client);
        card.is_some_and(|card| self.viewport.has_two_button_rows(card.w))
    }

    /// Returns the bounds of a client's buttons in pixels, or `None` if it has none.
    pub fn client_buttons_px(&self, client: ClientId) -> Option<Rect> {
        let area = self.client_areas(client)?.1?;
        let scale = self.viewport.scale;
        Some(Rect::from_center(
            area.center() * scale,
            area.w * scale,
            area.h * scale,
        ))
    }
}
