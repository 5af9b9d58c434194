//! Exports the space-time diagram as a standalone picture.

use quorate_core::i18n::{format_duration, t};
use quorate_core::ids::Micros;
use quorate_run::Run;
use quorate_view::diagram::spacetime::{Spacetime, spacetime};
use quorate_view::stage::cluster_view;

use super::{RenderOptions, TimeSpan};
use crate::diagram::timescale::TimeWindow;
use crate::diagram::{Diagram, DiagramConfig, DiagramOptions};
use crate::picture::Picture;

/// The picture's width, chosen so that all text is at least 20 pixels high on a slide 1,200 pixels wide.
const WIDTH: f64 = 720.0;
/// The distance between lifelines.
const LIFELINE_SPACING: f64 = 52.0;
/// Total space above and below the lifelines.
const VERTICAL_PADDING: f64 = 60.0;
const MAX_HEIGHT: f64 = 960.0;
/// The time axis is padded on both sides by its length divided by this value.
const TIME_PADDING_DIVISOR: u64 = 40;
const MIN_TIME_PADDING: Micros = Micros(500);

pub(crate) fn picture(run: &Run, options: RenderOptions) -> Picture {
    let RenderOptions { span, lang, .. } = options;
    let cluster = cluster_view(run);
    let nodes = cluster.nodes.len();
    let clients = cluster.clients.len();
    let height = ((nodes + clients) as f64 * LIFELINE_SPACING + VERTICAL_PADDING).min(MAX_HEIGHT);
    let mut content = spacetime(run, span.from, span.to);
    // A message sent at the very end would have a label but no visible arrow.
    content
        .edges
        .retain(|message| message.arrow.sent_at < span.to);
    let config = DiagramConfig {
        dimensions: (WIDTH, height),
        nodes,
        clients,
        window: fit_window(&content, span),
    };
    let diagram_options = DiagramOptions {
        lang,
        collapse_background: options.collapse_background,
    };
    let mut picture = Diagram::new(content, &config, diagram_options, &run.labels()).picture;
    picture.title = format!(
        "{}: {} – {}",
        t(lang, run.protocol_info().name),
        format_duration(span.from, lang),
        format_duration(span.to, lang)
    );
    picture
}

/// Returns a slightly padded window from the first to the last event in `span`.
fn fit_window(content: &Spacetime, span: TimeSpan) -> TimeWindow {
    let message_times = content
        .edges
        .iter()
        .flat_map(|message| [message.arrow.sent_at, message.arrow.end]);
    let event_times = content.events.iter().map(|event| event.at);
    let marker_times = content
        .timeline
        .markers
        .iter()
        .map(|marker| marker.position.at);
    let times = message_times.chain(event_times).chain(marker_times);
    let times = times.map(|time| time.clamp(span.from, span.to));
    let first = times.clone().min().unwrap_or(span.from);
    let last = times.max().unwrap_or(span.to);
    let padding =
        Micros((last.saturating_sub(first).0 / TIME_PADDING_DIVISOR).max(MIN_TIME_PADDING.0));
    TimeWindow {
        from: first.saturating_sub(padding),
        to: last.saturating_add(padding),
    }
}
