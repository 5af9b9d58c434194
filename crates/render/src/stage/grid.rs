//! Draws the numbered rows and columns behind the nodes of a grid.

use quorate_core::i18n::{Lang, render};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::links::draw_site;
use super::marks::centered_text;
use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::geometry::Rect;
use crate::geometry::outline::Outline;
use crate::layout::grid::{Grid, HEADER_SIZE};
use crate::picture::{ColorToken, Paint, Shape};
use crate::text_metrics::{MIN_FONT_SIZE, first_fitting};

const FONT_SIZE: f64 = 14.0;
const CORNER_RADIUS: f64 = 8.0;
/// The share of a row's height, or of a column's width, that its band covers.
const BAND_RATIO: f64 = 0.88;

/// Draws the rows as filled stripes and the columns as outlined ones, so that both show where they cross.
pub fn draw(grid: Grid, lang: Lang) -> ShapeGroup {
    let mut group = ShapeGroup::new(GroupOwner::Stage, GroupKind::Grid);
    for (number, index) in (1u32..).zip(0..grid.rows) {
        let band = row_band(grid, index);
        group.draw(
            Outline::Rect(band, CORNER_RADIUS),
            Paint::fill(ColorToken::InactiveSoft),
        );
        let (header, _) = band.split_left(HEADER_SIZE.x);
        group.shapes.extend(name(
            msg!("stage.row", number = number),
            number,
            header,
            lang,
        ));
    }
    for (number, index) in (1u32..).zip(0..grid.columns) {
        let column = grid.column(index);
        let band = Rect {
            y: column.y - HEADER_SIZE.y,
            h: column.h + HEADER_SIZE.y,
            ..Rect::from_center(column.center(), BAND_RATIO * column.w, column.h)
        };
        group.draw(
            Outline::Rect(band, CORNER_RADIUS),
            Paint::line(ColorToken::Inactive, 1.0),
        );
        let (header, _) = band.split_top(HEADER_SIZE.y + 2.0);
        group.shapes.extend(name(
            msg!("stage.column", number = number),
            number,
            header,
            lang,
        ));
    }
    group
}

/// Draws each row as a zone.
pub fn draw_zones(grid: Grid, lang: Lang) -> impl Iterator<Item = ShapeGroup> {
    (1u32..).zip(0..grid.rows).map(move |(number, index)| {
        draw_site(
            &msg!("stage.zone", number = number),
            row_band(grid, index),
            lang,
        )
    })
}

/// Returns the stripe behind a row and its name.
fn row_band(grid: Grid, index: usize) -> Rect {
    let row = grid.row(index);
    Rect {
        x: row.x - HEADER_SIZE.x,
        w: row.w + HEADER_SIZE.x,
        ..Rect::from_center(row.center(), row.w, BAND_RATIO * row.h)
    }
}

/// Returns the name of a row or a column, or only its number if there is no room for more.
fn name(full: LocalizedMsg, number: u32, area: Rect, lang: Lang) -> Option<Shape> {
    let texts = [render(&full, lang), number.to_string()];
    let (text, size) = first_fitting(texts, FONT_SIZE, area.w - 2.0)?;
    (area.h >= MIN_FONT_SIZE).then(|| centered_text(area.center(), &text, size, ColorToken::Muted))
}
