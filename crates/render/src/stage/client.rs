//! Draws a client as a rounded box that shows its pending request or the outcome of its last one.

use quorate_core::i18n::{Lang, format_command, render, t};
use quorate_core::op::{Command, Response};
use quorate_core::{key, msg};
use quorate_run::view_model::ClientDetail;

use super::{GroupKind, GroupOwner, ShapeGroup};
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, point};
use crate::layout::StageLayout;
use crate::picture::{Anchor, ColorToken, Paint, TextStyle};
use crate::text_metrics::{ellipsize, text_width};

const NAME_FONT_SIZE: f64 = 14.0;
const REQUEST_FONT_SIZE: f64 = 13.0;
const MIN_OUTCOME_FONT_SIZE: f64 = 10.0;
/// Shorter boxes have one line of text instead of two.
const MIN_TWO_LINE_HEIGHT: f64 = 40.0;
/// The largest count that fits in the queue badge.
const MAX_QUEUE_COUNT: usize = 99;

pub(crate) fn draw(client: &ClientDetail, layout: &StageLayout, lang: Lang) -> Vec<ShapeGroup> {
    let Some(&bounds) = layout.clients.get(client.id.index()) else {
        return Vec::new();
    };
    let owner = GroupOwner::Endpoint(client.id.into());
    let border_width = if client.pending.is_some() { 2.5 } else { 1.6 };
    let paint = Paint::fill(ColorToken::Panel).with_stroke(ColorToken::Client, border_width);
    let mut body =
        ShapeGroup::new(owner, GroupKind::Body).with_shape(Outline::Rect(bounds, 9.0), paint);
    if let Some((label_area, _)) = layout.client_areas(client.id) {
        draw_text(&mut body, client, label_area, lang);
    }
    let queue = (client.queued > 0).then(|| queue_badge(owner, client.queued, bounds));
    [body].into_iter().chain(queue).collect()
}

/// Draws the client's name and request.
fn draw_text(body: &mut ShapeGroup, client: &ClientDetail, bounds: Rect, lang: Lang) {
    let center = bounds.center();
    let style = |size, color| TextStyle::new(size, Anchor::Middle, color).halo(0.0);

    let is_single_line = bounds.h < MIN_TWO_LINE_HEIGHT;
    let max_width = bounds.w - 14.0;
    let letter = client.id.letter().to_string();
    let mut name = render(&msg!("stage.client", client = client.id), lang);
    let activity = activity(client, lang);
    if text_width(&name, NAME_FONT_SIZE) > max_width || is_single_line && activity.is_some() {
        name.clone_from(&letter);
    }
    let name_style = style(NAME_FONT_SIZE, ColorToken::Client).bold();
    let Some(Activity {
        request,
        suffix,
        color,
    }) = activity
    else {
        body.text(center + point(0.0, 5.0), name, name_style);
        return;
    };
    let (name_position, request_position, max_width) = if is_single_line {
        (
            point(bounds.x + 13.0, center.y + 5.0),
            center + point(8.0, 4.8),
            max_width - 16.0,
        )
    } else {
        (
            center + point(0.0, -4.0),
            center + point(0.0, 13.5),
            max_width,
        )
    };
    let fits = |text: &str, size| text_width(text, size) <= max_width;
    let (mut text, mut size) = (format!("{request}{suffix}"), REQUEST_FONT_SIZE);
    if !fits(&text, size) {
        text = ellipsize(&request, size, max_width);
        // A failure matters more than the client's name, so the request moves up to make room for it.
        if color == ColorToken::Danger && !is_single_line {
            name = ellipsize(&format!("{letter}: {request}"), NAME_FONT_SIZE, max_width);
            let outcome = suffix.trim_start_matches([':', ' ']);
            let is_unknown = matches!(client.last_result, Some((_, Response::Indeterminate)));
            let short_outcome = if is_unknown {
                t(lang, key!("client.outcome_unknown.short"))
            } else {
                outcome
            };
            let max_width = bounds.w - 6.0;
            size = size.min(size * max_width / text_width(outcome, size));
            text = outcome.to_owned();
            if size < MIN_OUTCOME_FONT_SIZE {
                size = REQUEST_FONT_SIZE;
                text = ellipsize(short_outcome, size, max_width);
            }
        }
    }
    body.text(name_position, name, name_style);
    body.text(request_position, text, style(size, color));
}

/// The text below a client's name.
struct Activity {
    /// The pending or last request. For a successful read, its result.
    request: String,
    /// The outcome or the number of attempts, with a leading separator. Omitted if space is short.
    suffix: String,
    color: ColorToken,
}

fn activity(client: &ClientDetail, lang: Lang) -> Option<Activity> {
    let outcome = |key| format!(": {}", t(lang, key));
    let (command, suffix, color) = match (client.pending, client.last_result) {
        (Some((command, _, 1)), _) => (command, String::new(), ColorToken::Foreground),
        (Some((command, _, attempts)), _) => {
            (command, format!(" ({attempts}×)"), ColorToken::Foreground)
        }
        (None, Some((command, Response::Indeterminate))) => (
            command,
            outcome(key!("client.outcome_unknown")),
            ColorToken::Danger,
        ),
        (None, Some((command, Response::Failed | Response::Swapped { succeeded: false }))) => {
            (command, outcome(key!("client.failed")), ColorToken::Danger)
        }
        (None, Some((Command::Read { key }, Response::Done { value: Some(value) }))) => (
            Command::Write { key, value },
            String::new(),
            ColorToken::Foreground,
        ),
        (None, Some((command @ Command::Read { .. }, _))) => (
            command,
            outcome(key!("client.no_value")),
            ColorToken::Foreground,
        ),
        (None, Some((command, _))) => (command, outcome(key!("client.ok")), ColorToken::Foreground),
        (None, None) => return None,
    };
    Some(Activity {
        request: format_command(command, lang),
        suffix,
        color,
    })
}

/// Draws the badge that counts queued requests.
fn queue_badge(owner: GroupOwner, queued: usize, bounds: Rect) -> ShapeGroup {
    let badge = Rect {
        x: bounds.right() - 18.0,
        y: bounds.y - 8.0,
        w: 25.0,
        h: 17.0,
    };
    let paint = Paint::fill(ColorToken::Client).with_stroke(ColorToken::Background, 2.0);
    let mut group =
        ShapeGroup::new(owner, GroupKind::Queue).with_shape(Outline::Rect(badge, 8.5), paint);
    let style = TextStyle::new(10.0, Anchor::Middle, ColorToken::Panel).bold();
    let count = format!("+{}", queued.min(MAX_QUEUE_COUNT));
    group.text(badge.center() + point(0.0, 3.7), count, style);
    group
}
