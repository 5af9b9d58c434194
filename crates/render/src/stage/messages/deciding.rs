//! Points at the vote that has completed a quorum, while playback dwells on it.

use quorate_core::i18n::render;
use quorate_core::msg;
use quorate_run::Run;
use quorate_view::stage::Layer;

use super::DrawContext;
use super::part::Site;
use super::token::Token;
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::layout::StageLayout;
use crate::picture::{ColorToken, Paint, Picture};
use crate::stage::marks::Fill;

/// The ring around the seat. A gap in the color of the background sets it off from a dark seat.
const RING_WIDTH: f64 = 3.0;
const RING_GAP: f64 = 3.0;
/// Where the label may stand, as offsets from the seat, in the order of preference.
const LABEL_OFFSETS: [(f64, f64); 8] = [
    (0.0, -52.0),
    (0.0, -68.0),
    (70.0, -52.0),
    (-70.0, -52.0),
    (0.0, 56.0),
    (0.0, -90.0),
    (0.0, 78.0),
    (0.0, 100.0),
];

pub(super) struct DecidingVote {
    seat: Rect,
    is_ballot: bool,
}

impl DecidingVote {
    /// Returns the votes that completed a quorum exactly at the cursor's time. Returns none in manual mode,
    /// or if the status is hidden, since an extension may then be pausing here to explain another vote.
    pub(super) fn find_all(run: &Run, layout: &StageLayout) -> Vec<DecidingVote> {
        let vote = |site: Site| {
            let (voter, at) = site.routing.deciding_vote?;
            let rows = &site.routing.seats;
            let row = rows.iter().position(|row| row.contains(&voter))?;
            let index = rows[row].iter().rposition(|other| *other == voter)?;
            // In manual mode, time passes only with the user's actions.
            (at == run.position().at && !run.is_manual()).then(|| DecidingVote {
                seat: site.seat(row, index),
                is_ballot: site.routing.is_ballot,
            })
        };
        let sites = layout.sites().filter(|_| layout.shows(Layer::Status));
        sites.filter_map(vote).collect()
    }

    /// Draws a ring around the seat, and a label on a line if there is a free place for one.
    pub(super) fn draw(&self, picture: &mut Picture, context: DrawContext) {
        let (center, radius) = (self.seat.center(), self.seat.h / 2.0);
        let outer_radius = radius + RING_GAP + RING_WIDTH / 2.0;
        for (radius, color, width) in [
            (radius + RING_GAP / 2.0, ColorToken::Background, RING_GAP),
            (outer_radius, ColorToken::Foreground, RING_WIDTH),
        ] {
            picture.draw(Outline::Circle(center, radius), Paint::line(color, width));
        }
        let text = if self.is_ballot {
            msg!("stage.deciding.vote")
        } else {
            msg!("stage.deciding.reply")
        };
        let text = render(&text, context.lang);
        let label = Token::pill(&text, Fill::Solid(ColorToken::Foreground));
        let size = label.size();
        let mut places = LABEL_OFFSETS.iter().map(|(x, y)| center + point(*x, *y));
        let place = places.find(|place| {
            let bounds = Rect::from_center(*place, size.x, size.y);
            context.layout.viewport.bounds().contains_rect(bounds)
                && !context.foreground.overlaps(bounds)
        });
        if let Some(place) = place {
            let start = center + (place - center).normalize() * outer_radius;
            picture.line(start, place, ColorToken::Foreground, RING_WIDTH);
            label.draw(picture, place, 1.0);
        }
    }
}
