//! The settings of the export dialog, and saving a run as a scenario file.

use quorate_core::i18n::{Lang, TextKey};
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_run::Run;
use quorate_run::expect::untrue;
use quorate_sim::scenario::assertions::Facts;
use quorate_sim::scenario::file::{Expect, Layout, ScenarioFile};

use super::{Format, Options, Span, export, picture};
use crate::diagram::timescale::Window;
use crate::picture::{Picture, Theme};

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum What {
    /// A scenario file that can be loaded again.
    #[default]
    Scenario,
    Stage,
    Diagram,
    Sequence,
    Phases,
    /// The client history, as CSV.
    History,
    /// The run's events and messages, as JSON.
    Run,
    /// An animated GIF of the stage.
    Film,
}

impl What {
    pub const ALL: [What; 8] = [
        What::Scenario,
        What::Stage,
        What::Film,
        What::Diagram,
        What::Sequence,
        What::Phases,
        What::History,
        What::Run,
    ];

    /// Returns an untranslated identifier for HTML attributes and file names.
    pub fn word(self) -> &'static str {
        match self {
            What::Scenario => "scenario",
            What::Stage => "stage",
            What::Diagram => "diagram",
            What::Sequence => "sequence",
            What::Phases => "phases",
            What::History => "history",
            What::Run => "run",
            What::Film => "film",
        }
    }

    /// Returns the message keys of the name and the description.
    pub fn texts(self) -> (TextKey, TextKey) {
        match self {
            What::Scenario => (key!("export.scenario"), key!("export.scenario.for")),
            What::Stage => (key!("export.stage"), key!("export.stage.for")),
            What::Diagram => (key!("export.diagram"), key!("export.diagram.for")),
            What::Sequence => (key!("export.sequence"), key!("export.sequence.for")),
            What::Phases => (key!("export.phases"), key!("export.phases.for")),
            What::History => (key!("export.history"), key!("export.history.for")),
            What::Run => (key!("export.run"), key!("export.run.for")),
            What::Film => (key!("export.film"), key!("export.film.for")),
        }
    }

    pub fn is_picture(self) -> bool {
        matches!(self, What::Stage | What::Diagram | What::Film)
    }

    /// Returns whether the export covers a selectable time range.
    pub fn has_span(self) -> bool {
        matches!(
            self,
            What::Diagram | What::Sequence | What::Run | What::Film
        )
    }

    /// Returns the file extension and the MIME type.
    pub fn ending(self) -> (&'static str, &'static str) {
        match self {
            What::Scenario | What::Run => ("json", "application/json"),
            What::Stage | What::Diagram => ("svg", "image/svg+xml"),
            What::Sequence | What::Phases => ("mmd", "text/vnd.mermaid"),
            What::History => ("csv", "text/csv"),
            What::Film => ("gif", "image/gif"),
        }
    }

    fn format(self) -> Option<Format> {
        Some(match self {
            What::Scenario => return None,
            What::Stage | What::Film => Format::Stage,
            What::Diagram => Format::Diagram,
            What::Sequence => Format::Sequence,
            What::Phases => Format::Phases,
            What::History => Format::Csv,
            What::Run => Format::Json,
        })
    }
}

/// How the exported time range is chosen.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Part {
    /// From the start of the run to the cursor.
    #[default]
    SoFar,
    /// The range visible in the timeline.
    Shown,
    /// The last events before the cursor.
    Last,
    /// An explicit start and end time.
    Between,
}

impl Part {
    pub const ALL: [(Part, &'static str, TextKey); 4] = [
        (Part::SoFar, "all", key!("export.part.so_far")),
        (Part::Shown, "shown", key!("export.part.shown")),
        (Part::Last, "last", key!("export.part.last")),
        (Part::Between, "between", key!("export.part.between")),
    ];
}

/// The user's selections in the export dialog.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Choice {
    pub what: What,
    pub part: Part,
    /// The number of events for [`Part::Last`].
    pub last: u32,
    /// The start of the range for [`Part::Between`].
    pub from_ms: u32,
    pub to_ms: u32,
    pub folded: bool,
    /// The length of a GIF, excluding pauses.
    pub seconds: u32,
    /// Whether a GIF pauses at notable events and shows a caption.
    pub tells: bool,
    /// Whether a scenario file records the outcome, so that it can be replayed as a test.
    pub expect: bool,
}

impl Default for Choice {
    fn default() -> Choice {
        Choice {
            what: What::default(),
            part: Part::default(),
            last: 50,
            from_ms: 0,
            to_ms: 1_000,
            folded: true,
            seconds: 8,
            tells: true,
            expect: true,
        }
    }
}

impl Choice {
    /// Returns the defaults for `what`. A GIF covers the scenario from its start to `end`, if
    /// given.
    pub fn of(what: What, end: Option<Micros>) -> Choice {
        let choice = Choice {
            what,
            ..Choice::default()
        };
        match end.filter(|_| what == What::Film) {
            Some(end) => Choice {
                part: Part::Between,
                to_ms: end.0.div_ceil(1_000) as u32,
                ..choice
            },
            None => choice,
        }
    }
}

/// The page state that affects an export.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Setting {
    pub lang: Lang,
    pub theme: Theme,
    pub layout: Layout,
    /// The range visible in the timeline.
    pub window: Window,
    /// The time at which an unanswered quiz question is asked.
    pub asks: Option<Micros>,
}

impl Choice {
    /// Changes the range mode. An explicit range is initialized from `span`, the previous
    /// selection.
    pub fn of_part(self, part: Part, span: Span) -> Choice {
        let (from_ms, to_ms) = match part {
            Part::Between => (span.from.0 / 1_000, span.to.0.div_ceil(1_000)),
            _ => (self.from_ms.into(), self.to_ms.into()),
        };
        let fits = |ms: u64| u32::try_from(ms).unwrap_or(u32::MAX);
        Choice {
            part,
            from_ms: fits(from_ms),
            to_ms: fits(to_ms),
            ..self
        }
    }

    /// Returns the selected time range, limited to what has been simulated.
    pub fn span(&self, player: &Run, window: Window) -> Span {
        let now = player.moment();
        let (from, to) = match self.part {
            Part::SoFar => (Micros::ZERO, now.at),
            Part::Shown => (window.from, window.to.min(player.end().at)),
            Part::Last => {
                let first = now.step.saturating_sub(self.last.into());
                let first = first.max(player.first_step());
                let from = player.event(first).map_or(Micros::ZERO, |event| event.at);
                (from, now.at)
            }
            Part::Between => {
                let time = |ms: u32| Micros::from_millis(ms.into()).min(player.end().at);
                (time(self.from_ms), time(self.to_ms))
            }
        };
        // The user may have entered the times in reverse order.
        Span {
            from: from.min(to),
            to: from.max(to),
        }
    }

    fn options(&self, player: &Run, setting: Setting) -> Options {
        Options {
            span: self.span(player, setting.window),
            lang: setting.lang,
            theme: setting.theme,
            layout: setting.layout,
            folded: self.folded,
            asks: setting.asks,
        }
    }

    /// Returns the export as a picture, or `None` for text formats.
    pub fn picture(&self, player: &Run, setting: Setting) -> Option<Picture> {
        let format = self.what.format()?;
        picture(player, format, self.options(player, setting))
    }

    /// Returns the export as text. `opened` is the file that the run was loaded from.
    pub fn text(&self, player: &Run, opened: Option<&ScenarioFile>, setting: Setting) -> String {
        match self.what.format() {
            Some(format) => export(player, format, self.options(player, setting)),
            None => scenario_text(player, opened, setting.layout, self.expect),
        }
    }

    /// Returns a name such as `quorate-raft-diagram.svg`.
    pub fn file_name(&self, player: &Run, ending: &str) -> String {
        let protocol = player.spec().id;
        match self.what {
            What::Scenario => format!("quorate-{protocol}.{ending}"),
            what => format!("quorate-{protocol}-{}.{ending}", what.word()),
        }
    }
}

/// Serializes the run as a scenario file whose schedule includes the user's manual actions.
pub fn scenario_text(
    player: &Run,
    opened: Option<&ScenarioFile>,
    layout: Layout,
    expect: bool,
) -> String {
    let mut file = ScenarioFile::of(player.scenario());
    if let Some(opened) = opened {
        file.title.clone_from(&opened.title);
        file.about.clone_from(&opened.about);
        file.captions.clone_from(&opened.captions);
        file.question.clone_from(&opened.question);
        file.known_failure = opened.known_failure;
    }
    file.layout = Some(layout);
    file.expect = expect.then(|| expected(player, opened)).flatten();
    let text = serde_json::to_string_pretty(&file);
    text.expect("a scenario is serializable") + "\n"
}

/// Returns the original file's expectations if the scenario is unchanged, and otherwise the
/// observed outcome.
fn expected(player: &Run, opened: Option<&ScenarioFile>) -> Option<Expect> {
    let said = opened.and_then(|opened| Some((opened, opened.expect.as_ref()?)));
    if let Some((opened, said)) = said
        && opened.scenario() == player.scenario()
    {
        return Some(said.clone());
    }
    let mut expect = came_of(player)?;
    if let Some((_, said)) = said {
        expect.moments = still_true(player, expect.until, &said.moments);
    }
    Some(expect)
}

/// Returns the original file's assertions that still hold for this run.
fn still_true(player: &Run, until: Micros, moments: &[Facts]) -> Vec<Facts> {
    let Ok(mut again) = quorate_run::open(&player.scenario()) else {
        return Vec::new();
    };
    let moments = moments.iter().filter(|facts| {
        let at = facts.at.unwrap_or(until);
        at <= until && untrue(&mut again, facts, until).is_empty()
    });
    moments.cloned().collect()
}

/// Returns the outcome at the cursor's time.
///
/// The scenario is replayed because the cursor may lie between simultaneous events, and the
/// schedule also includes later manual actions.
fn came_of(player: &Run) -> Option<Expect> {
    let until = player.moment().at;
    let mut again = quorate_run::open(&player.scenario()).ok()?;
    if !again.run_on(until) {
        return None;
    }
    let promises = again.promises().into_iter();
    let stands = |state: quorate_run::view_model::PromiseState| {
        (
            state.promise.id.to_string(),
            state.standing.word().to_owned(),
        )
    };
    let history = again.history(usize::MAX);
    let answered = history
        .iter()
        .filter(|seen| seen.answered.is_some())
        .count();
    Some(Expect {
        until,
        promises: promises.map(stands).collect(),
        answered: Some(answered as u32),
        hash: Some(format!("{:016x}", again.hash())),
        ..Expect::default()
    })
}

#[cfg(test)]
mod tests {
    use quorate_core::localized::Words;
    use quorate_sim::scenario::catalog;
    use quorate_sim::scenario::quiz::Question;

    use super::*;

    #[test]
    fn what_a_file_says_is_saved_with_it() {
        let words = || Words {
            en: "Words".to_owned(),
            zh: String::new(),
        };
        let opened = ScenarioFile {
            title: Some(words()),
            known_failure: true,
            question: Some(Question {
                ask_at: Micros::from_millis(1),
                until: Micros::from_millis(2),
                ask: words(),
                options: Vec::new(),
                happened: words(),
                why: words(),
            }),
            ..ScenarioFile::of(catalog::opening())
        };
        let player = quorate_run::open(&opened.scenario()).expect("the default scenario is valid");
        let text = scenario_text(&player, Some(&opened), Layout::Logs, false);
        let saved: ScenarioFile = serde_json::from_str(&text).expect("the saved file parses");
        let layout = Some(Layout::Logs);
        assert_eq!(saved, ScenarioFile { layout, ..opened });
    }

    #[test]
    fn a_part_between_two_times_lies_in_what_has_run() {
        let mut player =
            quorate_run::open(&catalog::opening()).expect("the default scenario is valid");
        let end = Micros::from_millis(400);
        player.advance_to(end);
        let window = Window::new(Micros::ZERO, 1_000_000);
        for (from_ms, to_ms, from, to) in [
            (100, 300, 100, 300),
            (300, 100, 100, 300),
            (100, 3_600_000, 100, 400),
            (500, 600, 400, 400),
        ] {
            let choice = Choice {
                part: Part::Between,
                from_ms,
                to_ms,
                ..Choice::default()
            };
            let span = choice.span(&player, window);
            let wanted = (Micros::from_millis(from), Micros::from_millis(to));
            assert_eq!((span.from, span.to), wanted, "{from_ms} to {to_ms}");
        }
    }
}
