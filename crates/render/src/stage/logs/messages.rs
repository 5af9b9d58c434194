//! Moves messages through the lane of the log layout, as the flowchart's pills and chips. An entry ends
//! in its cell, and any other message at the end of its recipient's log.

use quorate_core::i18n::{format_command, render};
use quorate_core::ids::{Endpoint, NodeId};
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::inspect::LogTransfer;
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::{MessageId, Run};
use quorate_view::logs::{request_in, transfer_in};
use quorate_view::{InFlightMessage, Layer};

use super::indices;
use crate::geometry::cubic::CubicBezier;
use crate::geometry::outline::Outline;
use crate::geometry::{Point, QuadBezier, Rect, point};
use crate::layout::logs::LogGrid;
use crate::picture::{ColorToken, Paint, Picture};
use crate::stage::DrawContext;
use crate::stage::flow::text::message_name;
use crate::stage::markers::{draw_lost, message_color};
use crate::stage::messages::CachedLabel;
use crate::stage::tokens::{TRAIL_WIDTH, Token};

/// More messages than this would cover each other, so they stay on their links.
const MAX_MESSAGES: usize = 24;
/// The share of its path over which a token unfolds, so that those of one broadcast do not cover each other.
const UNFOLDING_SHARE: f64 = 0.35;
const VACANT_PAINT: Paint = Paint::line(ColorToken::Accent, 1.5).dashed(&[3.0, 4.0]);
const PATH_PAINT: Paint = Paint::line(ColorToken::Inactive, 1.2).with_opacity(0.6);

/// Removes the messages that travel in the lane from `messages`, and returns them.
pub(in crate::stage) fn take(messages: &mut Vec<InFlightMessage>) -> Vec<InFlightMessage> {
    let is_followed = |it: &InFlightMessage| !it.background && !it.queued && it.from != it.to;
    if messages.iter().filter(|it| is_followed(it)).count() > MAX_MESSAGES {
        return Vec::new();
    }
    messages.extract_if(.., |it| is_followed(it)).collect()
}

/// Draws the messages, and returns the positions of those that are not lost.
pub(in crate::stage) fn draw(
    picture: &mut Picture,
    run: &Run,
    messages: &[InFlightMessage],
    labels: &[CachedLabel],
    context: DrawContext,
) -> Vec<(MessageId, Point)> {
    let Some(grid) = &context.layout.log_grid else {
        return Vec::new();
    };
    let lane = Lane { run, grid, context };
    let mut tokens = Vec::new();
    for message in messages {
        let transfer = transfer_in(run, message.message);
        let target = lane.target(message, transfer);
        let Some((path, progress)) = lane.route(message, target) else {
            continue;
        };
        let covered = progress * path.length();
        let trail = path.prefix(covered);
        let label = labels.get(usize::from(message.label));
        let token = lane.token(message, transfer, label.map_or("", |label| &label.text));
        let visibility = message.lost.map_or(1.0, f64::from);
        if !context.reduced_motion {
            let paint = Paint::line(token.color(), TRAIL_WIDTH).with_opacity(visibility);
            picture.draw(Outline::Path(trail.svg_path()), paint);
        }
        if message.lost.is_some() {
            draw_lost(picture, trail.end(), visibility);
            continue;
        }
        let mut rest = path.reversed().prefix(path.length() - covered);
        if let Some((cell, is_vacant)) = target {
            // The line would cross the text of the entry that is there.
            if is_vacant {
                picture.draw(Outline::Rect(cell, 7.0), VACANT_PAINT);
            }
            let outside = (rest.length() - cell.w / 2.0).max(0.0);
            rest = rest.reversed().prefix(outside);
        }
        picture.draw(Outline::Path(rest.svg_path()), PATH_PAINT);
        tokens.push((message.message, token, trail.end(), progress));
    }
    for (_, token, position, progress) in &tokens {
        token.draw(picture, *position, (progress / UNFOLDING_SHARE).min(1.0));
    }
    tokens
        .iter()
        .map(|(id, _, position, _)| (*id, *position))
        .collect()
}

struct Lane<'a> {
    run: &'a Run,
    grid: &'a LogGrid,
    context: DrawContext<'a>,
}

impl Lane<'_> {
    /// Returns the cell for which a message is bound, and whether it is vacant.
    fn target(
        &self,
        message: &InFlightMessage,
        transfer: Option<LogTransfer>,
    ) -> Option<(Rect, bool)> {
        let slot = match transfer? {
            LogTransfer::Entries { first_slot, .. } => first_slot,
            LogTransfer::Snapshot { end } => end.checked_sub(1)?,
        };
        let node = message.to.node()?;
        let column = self.grid.column_of(slot);
        let is_vacant = self.grid.columns.get(column)?.start >= self.grid.end_of(node);
        Some((
            self.grid.cell(column, self.context.layout.node(node)?),
            is_vacant,
        ))
    }

    fn port(&self, node: NodeId) -> Option<Point> {
        Some(self.grid.port(node, self.context.layout.node(node)?))
    }

    /// Returns the path of a message, and the share of it that the message has covered.
    fn route(
        &self,
        message: &InFlightMessage,
        target: Option<(Rect, bool)>,
    ) -> Option<(CubicBezier, f64)> {
        let layout = self.context.layout;
        let progress = f64::from(message.progress.clamp(0.0, 1.0));
        let (Endpoint::Node(from), Endpoint::Node(to)) = (message.from, message.to) else {
            let path = layout.message_path(message.from, message.to)?;
            return Some((elevated(path), progress));
        };
        let start = self.port(from)?;
        let end = target.map_or(self.port(to)?, |(cell, _)| cell.center());
        let path = self.grid.path(start, end);
        let cracks = layout.cracks.iter().map(|[from, _]| from.y);
        let between = cracks.filter(|y| (start.y < *y) != (end.y < *y));
        let Some(y) = between.min_by(|a, b| (a - start.y).abs().total_cmp(&(b - start.y).abs()))
        else {
            return Some((path, progress));
        };
        if !layout.are_separated(message.from, message.to) {
            return Some((path, progress));
        }
        // A message on a cut link is lost halfway, which is where this path meets the crack.
        let x = path.prefix(path.length() / 2.0).end().x;
        let (control, end) = (point(x, start.y), point(x, y));
        let progress = message.lost.map_or((2.0 * progress).min(1.0), |_| 1.0);
        Some((
            elevated(QuadBezier {
                start,
                control,
                end,
            }),
            progress,
        ))
    }

    fn token(
        &self,
        message: &InFlightMessage,
        transfer: Option<LogTransfer>,
        label: &str,
    ) -> Token {
        let color = message_color(message);
        let (Some(from), Some(_)) = (message.from.node(), message.to.node()) else {
            let retry =
                request_in(self.run, message.message).filter(|id| self.grid.retries.contains(id));
            let number = retry.map(|id| msg!("logs.request", number = id.number));
            let text = number.map(|number| render(&number, self.context.lang));
            return Token::pill(text.as_deref().unwrap_or(label), color);
        };
        match (transfer, message.kind) {
            (Some(transfer), _) => Token::pill(&self.cargo(from, transfer), ColorToken::Accent),
            (None, MessageKind::Ack | MessageKind::Rejection) => Token::Chip {
                voter: from,
                is_yes: message.kind == MessageKind::Ack,
            },
            (None, kind) => {
                let color = if kind == MessageKind::Poll {
                    ColorToken::Accent
                } else {
                    color
                };
                if self.context.layout.shows(Layer::MessageNames) {
                    Token::pill(message_name(label), color)
                } else {
                    Token::Dot(color)
                }
            }
        }
    }

    /// Names what `sender` has put into a message, like the cell that it will become.
    fn cargo(&self, sender: NodeId, transfer: LogTransfer) -> String {
        let lang = self.context.lang;
        match transfer {
            LogTransfer::Snapshot { end } => {
                render(&msg!("logs.snapshot_of", indices = indices(0..end)), lang)
            }
            LogTransfer::Entries {
                count: 1,
                first_slot,
                first,
            } if !matches!(first, Command::Opaque { .. }) => {
                let mark = if first_slot < self.grid.commit_index(sender) {
                    ""
                } else {
                    "?"
                };
                format_command(first, lang) + mark
            }
            LogTransfer::Entries { count, .. } => {
                render(&msg!("logs.entries", count = count), lang)
            }
        }
    }
}

/// Returns the same curve as a cubic one.
fn elevated(
    QuadBezier {
        start,
        control,
        end,
    }: QuadBezier,
) -> CubicBezier {
    let [first, second] = [start, end].map(|it| it.lerp(control, 2.0 / 3.0));
    CubicBezier([start, first, second, end])
}
