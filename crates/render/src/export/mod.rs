//! Exports a run as Mermaid text, SVG, GIF, JSON or CSV.
//!
//! Exports are built from the same view models as the page, so the two always agree.

pub mod animation;
pub mod csv;
pub mod diagram;
pub mod json;
pub mod mermaid;
pub mod options;
pub mod stage;
pub mod svg;

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_run::Run;
use quorate_run::probe::advice_on;
use quorate_sim::scenario::file::Layout;

use crate::picture::{Picture, Theme};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Format {
    /// The messages, as a Mermaid `sequenceDiagram`.
    Sequence,
    /// The protocol's phases, as a Mermaid `flowchart`.
    Phases,
    /// The space-time diagram, as SVG.
    Diagram,
    /// The stage at the cursor, as SVG.
    Stage,
    /// Events, messages, the client history and property statuses.
    Json,
    /// The client history.
    Csv,
}

/// Each format with its CLI name and file extension.
pub const FORMATS: [(Format, &str, &str); 6] = [
    (Format::Sequence, "mermaid", "mmd"),
    (Format::Phases, "flowchart", "mmd"),
    (Format::Diagram, "svg", "svg"),
    (Format::Stage, "stage", "svg"),
    (Format::Json, "json", "json"),
    (Format::Csv, "csv", "csv"),
];

/// An inclusive range of simulated time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Span {
    pub from: Micros,
    pub to: Micros,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Options {
    /// The time range to export. The stage and phase formats use the cursor instead.
    pub span: Span,
    pub lang: Lang,
    pub theme: Theme,
    /// The stage layout.
    pub layout: Layout,
    /// Whether diagrams show background messages, such as heartbeats, as counts.
    pub folded: bool,
    /// The time at which an unanswered quiz question is asked. The export then hides the answer.
    pub asks: Option<Micros>,
}

impl Options {
    /// Returns the default options, which cover the run from its start to the cursor.
    pub fn all(player: &Run, lang: Lang) -> Options {
        let span = Span {
            from: Micros::ZERO,
            to: player.moment().at,
        };
        Options {
            span,
            lang,
            theme: Theme::Light,
            layout: Layout::default(),
            folded: true,
            asks: None,
        }
    }
}

pub fn export(player: &Run, format: Format, options: Options) -> String {
    let Options { span, lang, .. } = options;
    debug_assert!(span.from <= span.to, "the time span is reversed");
    match format {
        Format::Sequence => mermaid::sequence(player, span, options.folded, lang),
        Format::Phases => mermaid::phases(player, lang),
        Format::Json => json::run(player, span, lang),
        Format::Csv => csv::history(player, lang),
        Format::Diagram | Format::Stage => picture(player, format, options)
            .map_or_else(String::new, |picture| svg::write(&picture, options.theme)),
    }
}

/// Returns the picture for an image format, or `None` for a text format.
pub fn picture(player: &Run, format: Format, options: Options) -> Option<Picture> {
    match format {
        Format::Diagram => Some(diagram::picture(player, options)),
        Format::Stage => {
            let advice = advice_on(player);
            Some(stage::picture(
                player,
                &advice,
                options.layout,
                options.lang,
                stage::Kind::Still,
                options.asks,
            ))
        }
        Format::Sequence | Format::Phases | Format::Json | Format::Csv => None,
    }
}
