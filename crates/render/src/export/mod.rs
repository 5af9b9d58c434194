//! Exports a run as Mermaid text, SVG, GIF, JSON or CSV.
//!
//! Exports are built from the same view models as the page, so the two always agree.

pub mod animation;
mod csv;
mod diagram;
pub mod flowchart;
pub mod gif;
mod json;
pub mod mermaid;
pub mod options;
pub mod stage;
pub mod svg;
pub mod thumbnail;

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_run::Run;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::diagram::sequence::{Detail, sequence};
use quorate_view::spotlight::UserChoice;
use quorate_view::stage::{Layers, probed_cluster_view};

use crate::picture::{Picture, Theme};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExportFormat {
    /// The messages, as a Mermaid `sequenceDiagram`.
    Sequence,
    /// The flowchart at the cursor, as a Mermaid `graph`. For a protocol without a flowchart, this is a chain
    /// of its phases.
    Flowchart,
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
pub const FORMATS: [(ExportFormat, &str, &str); 6] = [
    (ExportFormat::Sequence, "mermaid", "mmd"),
    (ExportFormat::Flowchart, "flowchart", "mmd"),
    (ExportFormat::Diagram, "svg", "svg"),
    (ExportFormat::Stage, "stage", "svg"),
    (ExportFormat::Json, "json", "json"),
    (ExportFormat::Csv, "csv", "csv"),
];

/// An inclusive range of simulated time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TimeSpan {
    pub from: Micros,
    pub to: Micros,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RenderOptions {
    /// The time range to export. The stage and the flowchart use the cursor instead.
    pub span: TimeSpan,
    pub lang: Lang,
    pub theme: Theme,
    /// The stage layout.
    pub layout: LayoutName,
    /// Whether diagrams summarize heartbeats, retries and elections instead of drawing every message.
    pub collapse_background: bool,
    /// The time at which an unanswered quiz question is asked. The export then hides the answer.
    pub pending_quiz_at: Option<Micros>,
    /// The layers to leave out, such as those that would give away the answer to a question.
    pub withheld: Layers,
    /// The user's choice of what to put in the spotlight, which decides the count that is shown.
    pub choice: UserChoice,
}

impl RenderOptions {
    /// Returns the default options, which cover the run from its start to the cursor.
    pub fn up_to_cursor(run: &Run, lang: Lang) -> RenderOptions {
        let span = TimeSpan {
            from: Micros::ZERO,
            to: run.position().at,
        };
        RenderOptions {
            span,
            lang,
            theme: Theme::Light,
            layout: LayoutName::default(),
            collapse_background: true,
            pending_quiz_at: None,
            withheld: Layers::default(),
            choice: UserChoice::default(),
        }
    }
}

pub fn export(run: &Run, format: ExportFormat, options: RenderOptions) -> String {
    let RenderOptions { span, lang, .. } = options;
    debug_assert!(span.from <= span.to, "the time span is reversed");
    match format {
        ExportFormat::Sequence => {
            let detail = if options.collapse_background {
                Detail::Summary
            } else {
                Detail::EveryMessage
            };
            mermaid::sequence_diagram(&sequence(run, span.from, span.to, detail), lang)
        }
        ExportFormat::Flowchart => {
            let mut cluster = probed_cluster_view(run, options.choice);
            cluster.hidden_layers = options.withheld;
            if options.pending_quiz_at.is_some() {
                cluster.spotlight.conceal_conditions();
            }
            let chart = flowchart::flowchart(&cluster, lang);
            chart.unwrap_or_else(|| mermaid::phase_flowchart(run, lang))
        }
        ExportFormat::Json => json::run_json(run, span, lang),
        ExportFormat::Csv => csv::history_csv(run, lang),
        ExportFormat::Diagram | ExportFormat::Stage => export_picture(run, format, options)
            .map_or_default(|picture| svg::to_svg(&picture, options.theme)),
    }
}

/// Returns the picture for an image format, or `None` for a text format.
pub fn export_picture(run: &Run, format: ExportFormat, options: RenderOptions) -> Option<Picture> {
    match format {
        ExportFormat::Diagram => Some(diagram::picture(run, options)),
        ExportFormat::Stage => Some(stage::picture(
            run,
            probed_cluster_view(run, options.choice),
            options.layout,
            options.lang,
            stage::FrameKind::Still,
            options.pending_quiz_at,
            options.withheld,
        )),
        ExportFormat::Sequence
        | ExportFormat::Flowchart
        | ExportFormat::Json
        | ExportFormat::Csv => None,
    }
}
