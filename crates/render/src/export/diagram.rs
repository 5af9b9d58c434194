//! Exports the space-time diagram as a standalone picture.

use quorate_core::i18n::{span as time, t};
use quorate_core::ids::Micros;
use quorate_run::Run;
use quorate_run::view_model::spacetime::Spacetime;

use super::{Options, Span};
use crate::diagram::spacetime::Size;
use crate::diagram::timescale::Window;
use crate::diagram::{Diagram, Sheet, Wanted};
use crate::picture::Picture;

/// Chosen so that all text is at least 20 pixels high on a slide 1,200 pixels wide.
const WIDTH: f64 = 720.0;
const PITCH: f64 = 52.0;
/// Total space above and below the lifelines.
const AROUND: f64 = 60.0;
const HEIGHT_MAX: f64 = 960.0;
/// The time axis is padded on both sides by its length divided by this value.
const AROUND_TIME: u64 = 40;

pub fn picture(player: &Run, options: Options) -> Picture {
    let Options { span, lang, .. } = options;
    let stage = player.stage();
    let (nodes, clients) = (stage.nodes.len(), stage.clients.len());
    let height = ((nodes + clients) as f64 * PITCH + AROUND).min(HEIGHT_MAX);
    let mut content = player.spacetime(span.from, span.to);
    // A message sent at the very end would have a label but no visible arrow.
    content.ways.retain(|way| way.arrow.sent < span.to);
    let sheet = Sheet {
        size: Size::Large,
        room: (WIDTH, height),
        nodes,
        clients,
        window: fitting(&content, span),
    };
    let wanted = Wanted {
        lang,
        folded: options.folded,
        ..Wanted::default()
    };
    let mut picture = Diagram::new(content, &sheet, wanted, &player.labels()).picture;
    picture.title = format!(
        "{}: {} – {}",
        t(lang, player.spec().name),
        time(span.from, lang),
        time(span.to, lang)
    );
    picture
}

/// Returns a slightly padded window from the first to the last event in `span`.
fn fitting(content: &Spacetime, span: Span) -> Window {
    let ways = content
        .ways
        .iter()
        .flat_map(|way| [way.arrow.sent, way.arrow.end]);
    let spots = content.spots.iter().map(|spot| spot.at);
    let marks = content.timeline.marks.iter().map(|mark| mark.moment.at);
    let times = ways.chain(spots).chain(marks);
    let times = times.map(|at| at.clamp(span.from, span.to));
    let first = times.clone().min().unwrap_or(span.from);
    let last = times.max().unwrap_or(span.to);
    let around = Micros((last.minus(first).0 / AROUND_TIME).max(500));
    Window {
        from: first.minus(around),
        to: last.plus(around),
    }
}
