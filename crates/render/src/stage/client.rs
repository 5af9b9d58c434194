//! Draws a client as a rounded box that shows its pending request or latest read result.

use quorate_core::i18n::{Lang, command, render};
use quorate_core::say;
use quorate_run::view_model::ClientDetail;

use super::{Group, Kind, Owner};
use crate::geometry::outline::Outline;
use crate::geometry::{Rect, at};
use crate::layout::Plan;
use crate::picture::{Anchor, Ink, Paint, TextStyle};
use crate::text_metrics::{shorten, width};

pub fn draw(client: &ClientDetail, plan: &Plan, lang: Lang) -> Vec<Group> {
    let Some(&room) = plan.clients.get(client.id.index()) else {
        return Vec::new();
    };
    let owner = Owner::Peer(client.id.into());
    let rim = if client.waiting.is_some() { 2.5 } else { 1.6 };
    let paint = Paint::fill(Ink::Panel).rim(Ink::Client, rim);
    let mut body = Group::new(owner, Kind::Body).with(Outline::Rect(room, 9.0), paint);
    write(&mut body, client, room, lang);
    let queue = (client.queued > 0).then(|| queue(owner, client.queued, room));
    [body].into_iter().chain(queue).collect()
}

/// Draws the client's name and request.
fn write(body: &mut Group, client: &ClientDetail, block: Rect, lang: Lang) {
    let middle = block.centre();
    let style = |size, ink| TextStyle::new(size, Anchor::Middle, ink).halo(0.0);
    // A flat box has a single line. A taller one has the name above the request.
    let is_flat = block.h < 40.0;
    let room = block.w - 14.0;
    let letter = || client.id.letter().to_string();
    let name = render(&say!("stage.client", client = client.id), lang);
    let name = match width(&name, 14.0) > room
        || is_flat && (client.waiting.is_some() || client.read.is_some())
    {
        true => letter(),
        false => name,
    };
    let title = style(14.0, Ink::Client).bold();
    let waits = client.waiting.map(|(asked, _, tries)| (asked, tries));
    let Some((asked, tries)) = waits.or(client.read.map(|found| (found, 0))) else {
        body.write(middle.plus(at(0.0, 5.0)), name, title);
        return;
    };
    let (title_at, asks_at, room) = match is_flat {
        true => (
            at(block.x + 13.0, middle.y + 5.0),
            middle.plus(at(8.0, 4.8)),
            room - 16.0,
        ),
        false => (middle.plus(at(0.0, -4.0)), middle.plus(at(0.0, 13.5)), room),
    };
    let asks = command(asked, lang);
    // Show the number of attempts once the request has been retried.
    let with_tries = format!("{asks} ({tries}×)");
    let asks = match tries > 1 && width(&with_tries, 13.0) <= room {
        true => with_tries,
        false => shorten(&asks, 13.0, room),
    };
    body.write(title_at, name, title);
    body.write(asks_at, asks, style(13.0, Ink::Ink));
}

/// Draws the badge that counts queued requests.
fn queue(owner: Owner, queued: usize, block: Rect) -> Group {
    let room = Rect {
        x: block.right() - 18.0,
        y: block.y - 8.0,
        w: 25.0,
        h: 17.0,
    };
    let paint = Paint::fill(Ink::Client).rim(Ink::Paper, 2.0);
    let mut group = Group::new(owner, Kind::Queue).with(Outline::Rect(room, 8.5), paint);
    let style = TextStyle::new(10.0, Anchor::Middle, Ink::Panel).bold();
    let count = format!("+{}", queued.min(99));
    group.write(room.centre().plus(at(0.0, 3.7)), count, style);
    group
}
