//! The settings of the export dialog, and saving a run as a scenario file.

use quorate_core::i18n::{Lang, TextKey};
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_run::Run;
use quorate_sim::scenario::assertions::Assertions;
use quorate_sim::scenario::file::{Expectations, LayoutName, ScenarioFile};
use quorate_view::diagram::retained_event;
use quorate_view::expect::check_assertions_at;
use quorate_view::spotlight::UserChoice;
use quorate_view::stage::Layers;

use super::{ExportFormat, RenderOptions, TimeSpan, export, export_picture};
use crate::diagram::timescale::TimeWindow;
use crate::picture::{Picture, Theme};

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ExportKind {
    /// A scenario file that can be loaded again.
    #[default]
    Scenario,
    /// The stage at the cursor, as SVG.
    Stage,
    /// The space-time diagram, as SVG.
    Diagram,
    /// The messages, as a Mermaid sequence diagram.
    Sequence,
    /// The current attempt, as a Mermaid flowchart.
    Flowchart,
    /// The client history, as CSV.
    History,
    /// The run's events and messages, as JSON.
    Run,
    /// An animated GIF of the stage.
    Gif,
}

impl ExportKind {
    pub const ALL: [ExportKind; 8] = [
        ExportKind::Scenario,
        ExportKind::Stage,
        ExportKind::Gif,
        ExportKind::Diagram,
        ExportKind::Sequence,
        ExportKind::Flowchart,
        ExportKind::History,
        ExportKind::Run,
    ];

    /// Returns an untranslated identifier for HTML attributes and file names.
    pub fn id(self) -> &'static str {
        match self {
            ExportKind::Scenario => "scenario",
            ExportKind::Stage => "stage",
            ExportKind::Diagram => "diagram",
            ExportKind::Sequence => "sequence",
            ExportKind::Flowchart => "flowchart",
            ExportKind::History => "history",
            ExportKind::Run => "run",
            ExportKind::Gif => "film",
        }
    }

    /// Returns the message keys of the name and the description.
    pub fn text_keys(self) -> (TextKey, TextKey) {
        match self {
            ExportKind::Scenario => (key!("export.scenario"), key!("export.scenario.hint")),
            ExportKind::Stage => (key!("export.stage"), key!("export.stage.hint")),
            ExportKind::Diagram => (key!("export.diagram"), key!("export.diagram.hint")),
            ExportKind::Sequence => (key!("export.sequence"), key!("export.sequence.hint")),
            ExportKind::Flowchart => (key!("export.flowchart"), key!("export.flowchart.hint")),
            ExportKind::History => (key!("export.history"), key!("export.history.hint")),
            ExportKind::Run => (key!("export.run"), key!("export.run.hint")),
            ExportKind::Gif => (key!("export.animation"), key!("export.animation.hint")),
        }
    }

    pub fn is_picture(self) -> bool {
        matches!(
            self,
            ExportKind::Stage | ExportKind::Diagram | ExportKind::Gif
        )
    }

    /// Returns whether the export covers a selectable time range.
    pub fn has_span(self) -> bool {
        matches!(
            self,
            ExportKind::Diagram | ExportKind::Sequence | ExportKind::Run | ExportKind::Gif
        )
    }

    /// Returns the file extension and the MIME type.
    pub fn extension_and_mime(self) -> (&'static str, &'static str) {
        match self {
            ExportKind::Scenario | ExportKind::Run => ("json", "application/json"),
            ExportKind::Stage | ExportKind::Diagram => ("svg", "image/svg+xml"),
            ExportKind::Sequence | ExportKind::Flowchart => ("mmd", "text/vnd.mermaid"),
            ExportKind::History => ("csv", "text/csv"),
            ExportKind::Gif => ("gif", "image/gif"),
        }
    }

    fn format(self) -> Option<ExportFormat> {
        Some(match self {
            ExportKind::Scenario => return None,
            ExportKind::Stage | ExportKind::Gif => ExportFormat::Stage,
            ExportKind::Diagram => ExportFormat::Diagram,
            ExportKind::Sequence => ExportFormat::Sequence,
            ExportKind::Flowchart => ExportFormat::Flowchart,
            ExportKind::History => ExportFormat::Csv,
            ExportKind::Run => ExportFormat::Json,
        })
    }
}

/// How the exported time range is chosen.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum RangeMode {
    /// From the start of the run to the cursor.
    #[default]
    UpToCursor,
    /// The range visible in the timeline.
    Visible,
    /// The last events before the cursor.
    LastEvents,
    /// An explicit start and end time.
    Between,
}

impl RangeMode {
    pub const ALL: [(RangeMode, &'static str, TextKey); 4] = [
        (RangeMode::UpToCursor, "all", key!("export.range.so_far")),
        (RangeMode::Visible, "shown", key!("export.range.visible")),
        (RangeMode::LastEvents, "last", key!("export.range.last")),
        (RangeMode::Between, "between", key!("export.range.between")),
    ];
}

/// The user's selections in the export dialog.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ExportOptions {
    pub kind: ExportKind,
    pub range_mode: RangeMode,
    /// The number of events for [`RangeMode::LastEvents`].
    pub event_count: u32,
    /// The start of the range for [`RangeMode::Between`].
    pub from_ms: u32,
    /// The end of the range for `RangeMode::Between`.
    pub to_ms: u32,
    /// Whether heartbeats, retries and elections are summarized instead of drawn as arrows.
    pub collapse_background: bool,
    /// Whether a GIF pauses at notable events and shows a caption.
    pub narrate: bool,
    /// Whether a scenario file records the outcome, so that it can be replayed as a test.
    pub include_expectations: bool,
}

impl Default for ExportOptions {
    fn default() -> ExportOptions {
        ExportOptions {
            kind: ExportKind::default(),
            range_mode: RangeMode::default(),
            event_count: 50,
            from_ms: 0,
            to_ms: 1_000,
            collapse_background: true,
            narrate: true,
            include_expectations: true,
        }
    }
}

impl ExportOptions {
    /// Returns the defaults for `kind`. A GIF covers the scenario from its start to `end`, if
    /// given.
    pub fn for_kind(kind: ExportKind, end: Option<Micros>) -> ExportOptions {
        let options = ExportOptions {
            kind,
            ..ExportOptions::default()
        };
        match end.filter(|_| kind == ExportKind::Gif) {
            Some(end) => ExportOptions {
                range_mode: RangeMode::Between,
                to_ms: end.0.div_ceil(1_000) as u32,
                ..options
            },
            None => options,
        }
    }
}

/// The page state that affects an export.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ExportContext {
    pub lang: Lang,
    pub theme: Theme,
    pub layout: LayoutName,
    pub choice: UserChoice,
    /// The range visible in the timeline.
    pub window: TimeWindow,
    /// The time at which an unanswered quiz question is asked.
    pub pending_quiz_at: Option<Micros>,
    /// The layers that would give away the answer to a question, or the solution of an exercise.
    pub withheld: Layers,
    /// The time up to which a GIF may play, even if the run on screen has not been simulated that far.
    pub animation_end: Option<Micros>,
}

impl ExportOptions {
    /// Changes the range mode. An explicit range is initialized from `span`, the previous
    /// selection.
    pub fn with_range_mode(self, range_mode: RangeMode, span: TimeSpan) -> ExportOptions {
        let (from_ms, to_ms) = match range_mode {
            RangeMode::Between => (span.from.0 / 1_000, span.to.0.div_ceil(1_000)),
            _ => (self.from_ms.into(), self.to_ms.into()),
        };
        let saturate = |ms: u64| u32::try_from(ms).unwrap_or(u32::MAX);
        ExportOptions {
            range_mode,
            from_ms: saturate(from_ms),
            to_ms: saturate(to_ms),
            ..self
        }
    }

    /// Returns the selected time range, limited to what has been simulated or, for a GIF, to
    /// [`animation_end`](ExportContext::animation_end) if that is later.
    pub fn span(&self, run: &Run, window: TimeWindow, animation_end: Option<Micros>) -> TimeSpan {
        let animation_end = animation_end.filter(|_| self.kind == ExportKind::Gif);
        let end = run.end().at.max(animation_end.unwrap_or_default());
        let now = run.position();
        let (from, to) = match self.range_mode {
            RangeMode::UpToCursor => (Micros::ZERO, now.at),
            RangeMode::Visible => (window.from, window.to.min(end)),
            RangeMode::LastEvents => {
                let first = now.step.saturating_sub(self.event_count.into());
                let first = first.max(run.first_step());
                let from = retained_event(run, first).map_or(Micros::ZERO, |event| event.at);
                (from, now.at)
            }
            RangeMode::Between => {
                let time = |ms: u32| Micros::from_millis(ms.into()).min(end);
                (time(self.from_ms), time(self.to_ms))
            }
        };
        // The user may have entered the times in reverse order.
        TimeSpan {
            from: from.min(to),
            to: from.max(to),
        }
    }

    fn render_options(&self, run: &Run, context: ExportContext) -> RenderOptions {
        RenderOptions {
            span: self.span(run, context.window, context.animation_end),
            lang: context.lang,
            theme: context.theme,
            layout: context.layout,
            choice: context.choice,
            collapse_background: self.collapse_background,
            pending_quiz_at: context.pending_quiz_at,
            withheld: context.withheld,
        }
    }

    /// Returns the export as a picture, or `None` for text formats.
    pub fn picture(&self, run: &Run, context: ExportContext) -> Option<Picture> {
        let format = self.kind.format()?;
        export_picture(run, format, self.render_options(run, context))
    }

    /// Returns the export as text. `source_file` is the file that the run was loaded from.
    pub fn text(
        &self,
        run: &Run,
        source_file: Option<&ScenarioFile>,
        context: ExportContext,
    ) -> String {
        match self.kind.format() {
            Some(format) => export(run, format, self.render_options(run, context)),
            None => scenario_text(run, source_file, context.layout, self.include_expectations),
        }
    }

    /// Returns a name such as `quorate-raft-diagram.svg`.
    pub fn file_name(&self, run: &Run, extension: &str) -> String {
        let protocol = run.protocol_info().id;
        match self.kind {
            ExportKind::Scenario => format!("quorate-{protocol}.{extension}"),
            kind => format!("quorate-{protocol}-{}.{extension}", kind.id()),
        }
    }
}

/// Serializes the run as a scenario file whose schedule includes the user's manual actions.
///
/// The title comes from `source_file`. Its description, captions, question and known failure are kept only if
/// the scenario is unchanged.
pub fn scenario_text(
    run: &Run,
    source_file: Option<&ScenarioFile>,
    layout: LayoutName,
    include_expectations: bool,
) -> String {
    let mut file = ScenarioFile::from_scenario(run.scenario());
    if let Some(source_file) = source_file {
        file.title.clone_from(&source_file.title);
    }
    if let Some(source_file) = source_file.filter(|source| source.scenario() == run.scenario()) {
        file.description.clone_from(&source_file.description);
        file.captions.clone_from(&source_file.captions);
        file.question.clone_from(&source_file.question);
        file.known_failure = source_file.known_failure;
    }
    file.layout = Some(layout);
    file.expect = include_expectations
        .then(|| expectations(run, source_file))
        .flatten();
    let text = serde_json::to_string_pretty(&file);
    text.expect("a scenario is serializable") + "\n"
}

/// Returns the original file's expectations if the scenario is unchanged, and otherwise the
/// observed outcome.
fn expectations(run: &Run, source_file: Option<&ScenarioFile>) -> Option<Expectations> {
    let original =
        source_file.and_then(|source_file| Some((source_file, source_file.expect.as_ref()?)));
    if let Some((source_file, original)) = original
        && source_file.scenario() == run.scenario()
    {
        return Some(original.clone());
    }
    let mut expectations = observed_outcome(run)?;
    if let Some((_, original)) = original {
        expectations.assertions =
            retain_valid_assertions(run, expectations.until, &original.assertions);
    }
    Some(expectations)
}

/// Returns the original file's assertions that still hold for this run.
fn retain_valid_assertions(run: &Run, until: Micros, assertions: &[Assertions]) -> Vec<Assertions> {
    let Ok(mut replay) = quorate_run::open(&run.scenario()) else {
        return Vec::new();
    };
    let assertions = assertions.iter().filter(|assertions| {
        let time = assertions.at.unwrap_or(until);
        time <= until && check_assertions_at(&mut replay, assertions, until).is_empty()
    });
    assertions.cloned().collect()
}

/// Returns the outcome at the cursor's time.
///
/// This works on a copy of the run, because the cursor may lie between simultaneous events and the
/// schedule may include later actions of the user.
fn observed_outcome(run: &Run) -> Option<Expectations> {
    let until = run.position().at;
    if run.position().step > quorate_run::MAX_BLOCKING_EVENTS {
        return None;
    }
    let mut replay = run.copy_to_cursor();
    replay.advance_to(until);
    let properties = replay.properties().into_iter();
    let status_entry =
        |state: quorate_run::PropertyState| (state.property.id.to_string(), state.status);
    let history = replay.history(usize::MAX);
    let answered = history
        .iter()
        .filter(|operation| operation.answered.is_some())
        .count();
    Some(Expectations {
        until,
        properties: properties.map(status_entry).collect(),
        answered: Some(answered as u32),
        hash: Some(format!("{:016x}", replay.hash())),
        ..Expectations::default()
    })
}

#[cfg(test)]
mod tests {
    use quorate_core::localized::LocalizedString;
    use quorate_run::catalog;
    use quorate_sim::scenario::quiz::Quiz;

    use super::*;

    #[test]
    fn saving_preserves_file_metadata() {
        let text = || LocalizedString {
            en: "Sample text".to_owned(),
            zh: String::new(),
        };
        let source_file = ScenarioFile {
            title: Some(text()),
            known_failure: true,
            question: Some(Quiz {
                ask_at: Micros::from_millis(1),
                until: Micros::from_millis(2),
                prompt: text(),
                options: Vec::new(),
                outcome: text(),
                explanation: text(),
            }),
            ..ScenarioFile::from_scenario(catalog::default_scenario())
        };
        let run =
            quorate_run::open(&source_file.scenario()).expect("the default scenario is valid");
        let text = scenario_text(&run, Some(&source_file), LayoutName::Logs, false);
        let saved: ScenarioFile = serde_json::from_str(&text).expect("the saved file parses");
        let layout = Some(LayoutName::Logs);
        assert_eq!(
            saved,
            ScenarioFile {
                layout,
                ..source_file
            }
        );
    }

    #[test]
    fn explicit_range_is_clamped_to_simulated_time() {
        let mut run =
            quorate_run::open(&catalog::default_scenario()).expect("the default scenario is valid");
        let end = Micros::from_millis(400);
        run.advance_to(end);
        let window = TimeWindow::new(Micros::ZERO, 1_000_000);
        for (from_ms, to_ms, from, to) in [
            (100, 300, 100, 300),
            (300, 100, 100, 300),
            (100, 3_600_000, 100, 400),
            (500, 600, 400, 400),
        ] {
            let options = ExportOptions {
                range_mode: RangeMode::Between,
                from_ms,
                to_ms,
                ..ExportOptions::default()
            };
            let span = options.span(&run, window, None);
            let expected = (Micros::from_millis(from), Micros::from_millis(to));
            assert_eq!((span.from, span.to), expected, "{from_ms} to {to_ms}");
        }
    }

    #[test]
    fn only_a_gif_reaches_beyond_what_has_been_simulated() {
        let run = quorate_run::open(&catalog::default_scenario()).unwrap();
        let window = TimeWindow::new(Micros::ZERO, 1_000_000);
        let end = Micros::from_millis(400);
        let gif = ExportOptions::for_kind(ExportKind::Gif, Some(end));
        let diagram = ExportOptions {
            kind: ExportKind::Diagram,
            ..gif
        };
        assert_eq!(gif.span(&run, window, Some(end)).to, end);
        assert_eq!(gif.span(&run, window, None).to, Micros::ZERO);
        assert_eq!(diagram.span(&run, window, Some(end)).to, Micros::ZERO);
    }
}
