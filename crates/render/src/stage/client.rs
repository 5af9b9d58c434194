//! Draws a client: its last request and what it knows about the outcome, which may be less than
//! what really happened.

use quorate_core::i18n::{Lang, format_command, render};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_view::stage::ClientDetail;
use quorate_view::wording::Tone;

use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::layout::StageLayout;
use crate::layout::clients::CARD_HEIGHT;
use crate::picture::{Anchor, ColorToken, Paint, Shape, TextStyle};
use crate::text_metrics::{MIN_FONT_SIZE, first_fitting};

const NAME_FONT_SIZE: f64 = 14.0;
const REPLY_FONT_SIZE: f64 = 16.0;
/// The largest count that fits in the queue badge.
const MAX_QUEUE_COUNT: usize = 99;

pub(crate) fn draw(client: &ClientDetail, layout: &StageLayout, lang: Lang) -> Vec<ShapeGroup> {
    let Some(text_area) = layout.client_text_area(client.id) else {
        return Vec::new();
    };
    let bounds = layout.clients[&client.id];
    let owner = GroupOwner::Endpoint(client.id.into());
    let mut body = ShapeGroup::new(owner, GroupKind::Body);
    body.shapes.push(card(bounds));
    let result = client.result();
    let replies: Vec<String> = result.text.iter().map(|it| render(it, lang)).collect();
    let color = reply_color(result.tone);
    let letter = client.id.letter().to_string();
    let center = text_area.center();
    let brief =
        request(client).map(|command| format!("{letter}: {}", format_command(command, lang)));
    let mut write = |texts: Vec<String>, size: f64, dy: f64, color| {
        let fitting = first_fitting(texts, size, text_area.w - (0.1 * text_area.w).min(12.0));
        // Beside buttons, which can fade out, centered text would look misplaced.
        let (anchor, x) = if text_area.w < bounds.w && bounds.h >= CARD_HEIGHT {
            (Anchor::Start, text_area.x + 12.0)
        } else {
            (Anchor::Middle, center.x)
        };
        if let Some((text, size)) = fitting {
            let style = TextStyle::new(size, anchor, color).bold().halo(0.0);
            body.text(point(x, center.y + dy + 0.36 * size), text, style);
        }
    };
    if text_area.h < CARD_HEIGHT {
        let prefixes = brief.iter().chain([&letter]);
        let texts = prefixes.flat_map(|prefix| {
            replies
                .iter()
                .map(move |reply| format!("{prefix} · {reply}"))
        });
        write(
            texts.chain([letter.clone()]).collect(),
            if bounds.h < CARD_HEIGHT {
                MIN_FONT_SIZE
            } else {
                NAME_FONT_SIZE
            },
            0.0,
            color,
        );
    } else {
        let names = [render(&name(client), lang)]
            .into_iter()
            .chain(brief)
            .chain([letter]);
        write(names.collect(), NAME_FONT_SIZE, -9.5, ColorToken::Client);
        write(replies, REPLY_FONT_SIZE, 8.5, color);
    }
    let queue = (client.queued > 0).then(|| queue_badge(owner, client.queued, bounds));
    [body].into_iter().chain(queue).collect()
}

/// Returns the client's name with its latest request.
pub(super) fn name(client: &ClientDetail) -> LocalizedMsg {
    match request(client).map(Command::to_spelled_out_arg) {
        Some(request) => msg!(
            "stage.client_request",
            client = client.id,
            request = request
        ),
        None => msg!("stage.client", client = client.id),
    }
}

fn request(client: &ClientDetail) -> Option<Command> {
    let pending = client.pending.map(|(command, ..)| command);
    pending.or(client.last_result.map(|(command, _)| command))
}

fn card(bounds: Rect) -> Shape {
    let paint = Paint::fill(ColorToken::Panel).with_stroke(ColorToken::Client, 1.8);
    Shape::Path(Outline::Rect(bounds, 11.0), paint)
}

fn reply_color(tone: Tone) -> ColorToken {
    match tone {
        Tone::Decided => ColorToken::Success,
        Tone::Failed | Tone::Conflict => ColorToken::Danger,
        Tone::Pending => ColorToken::Pending,
        Tone::Neutral | Tone::Open | Tone::Passed | Tone::Reached => ColorToken::Muted,
    }
}

/// Draws the badge that counts queued requests.
fn queue_badge(owner: GroupOwner, queued: usize, bounds: Rect) -> ShapeGroup {
    let badge = Rect {
        x: bounds.right() - 26.0,
        y: bounds.y - 7.0,
        w: 28.0,
        h: 16.0,
    };
    let paint = Paint::fill(ColorToken::Client).with_stroke(ColorToken::Background, 2.0);
    let mut group =
        ShapeGroup::new(owner, GroupKind::Queue).with_shape(Outline::Rect(badge, 8.5), paint);
    let style = TextStyle::new(MIN_FONT_SIZE, Anchor::Middle, ColorToken::Panel).bold();
    let count = format!("+{}", queued.min(MAX_QUEUE_COUNT));
    group.text(badge.center() + point(0.0, 4.3), count, style);
    group
}
