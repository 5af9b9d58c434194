//! Opening and saving scenario, lesson, lecture and exercise files.

use std::rc::Rc;

use quorate_core::localized::Say;
use quorate_course::Content;
use quorate_course::exercise::coding::{self, ProgramTask};
use quorate_course::lecture::{self, Lecture};
use quorate_course::lesson::verify::unproven_beats;
use quorate_course::lesson::{self, Kind, Lesson};
use quorate_render::export::options::{What, scenario_text};
use quorate_run::Run;
use quorate_run::expect::unmet;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::quiz::Story;
use quorate_sim::scenario::{parse, permalink};

use crate::course::position::Learning;
use crate::{ActiveRun, Effect};

/// Lessons and lectures with more steps are not checked against their runs: it would block the page.
const MAX_CHECKED_STEPS: usize = 10;

#[derive(Clone, PartialEq, Debug)]
pub enum FilesIntent {
    Close,
    /// Opens the dialog with this export format selected.
    Make(What),
    /// Shows the browser's file picker.
    Choose,
    /// The contents of a file that was picked, dropped or fetched.
    Read(Rc<[u8]>),
    /// A file could not be read or written.
    Refused(Say),
    /// A file is being dragged over the page, or no longer is.
    HeldOver(bool),
    /// Saves the scenario without opening the dialog.
    Save,
    /// Reports whether the file with this name was saved.
    Saved(String, bool),
    /// Reports whether an export was copied to the clipboard.
    Copied(bool),
}

/// The scenario file that a run was opened from.
#[derive(Clone)]
pub struct Opened {
    pub file: Rc<ScenarioFile>,
    /// The file's failed assertions, if it has assertions and they were checked.
    pub unmet: Option<Vec<Say>>,
    /// Warnings about entries that have no effect.
    pub idle: Vec<Say>,
    /// The file's narration, encoded for links.
    pub story: Option<String>,
}

impl Opened {
    /// Checks the file's assertions, unless its run takes too long, and lints it.
    fn check(file: ScenarioFile, source: &[u8]) -> Opened {
        let unmet = file.expect.as_ref().and_then(|expect| {
            let mut run = quorate_run::open(&file.scenario()).ok()?;
            run.run_on(expect.until).then(|| unmet(&mut run, expect))
        });
        let mut idle = quorate_run::idle(&file);
        idle.extend(parse::slips(source));
        Opened {
            unmet,
            idle,
            ..Opened::unchecked(file)
        }
    }

    pub(crate) fn unchecked(file: ScenarioFile) -> Opened {
        Opened {
            story: permalink::encode_story(&Story::of(&file)),
            file: Rc::new(file),
            unmet: None,
            idle: Vec::new(),
        }
    }

    pub(crate) fn has_warnings(&self) -> bool {
        !self.idle.is_empty() || self.unmet.as_ref().is_some_and(|unmet| !unmet.is_empty())
    }
}

/// A file that was parsed and validated. Warnings are meant for its author, so fetched files have none.
pub(crate) enum Document {
    Scenario {
        opened: Opened,
        /// The file's question, as a lesson of one step.
        question: Option<Learning>,
    },
    Lesson {
        start: Learning,
        warning: Option<Say>,
    },
    /// A lecture to add to the lecture editor.
    Lecture {
        lecture: Lecture,
        warning: Option<Say>,
    },
    /// A lecture that the URL asks to present.
    FetchedLecture {
        lecture: Lecture,
        slide: usize,
    },
    Exercise(Content<ProgramTask>),
}

/// A file that the URL asks for.
struct Fetch {
    /// The step or slide to start at, from 0.
    start: usize,
    /// The URL's directory, with a trailing slash. Links in the file are relative to it.
    folder: String,
}

#[derive(Default)]
pub struct Files {
    /// The export format last asked for, and the serial number of that request.
    export_request: (What, u32),
    error: Option<Say>,
    is_dragging: bool,
    fetch: Option<Fetch>,
}

impl Files {
    pub fn export_request(&self) -> (What, u32) {
        self.export_request
    }

    /// Why the last file operation failed.
    pub fn error(&self) -> Option<&Say> {
        self.error.as_ref()
    }

    /// Returns `true` while a file is dragged over the page.
    pub fn is_dragging(&self) -> bool {
        self.is_dragging
    }

    pub(crate) fn request_export(&mut self, format: What) {
        self.export_request = (format, self.export_request.1 + 1);
    }

    pub(crate) fn set_error(&mut self, error: Option<Say>) {
        self.error = error;
    }

    pub(crate) fn set_dragging(&mut self, is_dragging: bool) {
        self.is_dragging = is_dragging;
    }

    pub(crate) fn fetch(&mut self, url: &str, start: usize) -> Effect {
        let folder = url[..url.rfind('/').map_or(0, |slash| slash + 1)].to_owned();
        self.fetch = Some(Fetch { start, folder });
        Effect::Fetch(url.to_owned())
    }

    /// Forgets the file that the URL asked for. Returns `true` if there was one.
    pub(crate) fn cancel_fetch(&mut self) -> bool {
        self.fetch.take().is_some()
    }

    pub(crate) fn read(&mut self, bytes: &[u8]) -> Result<Document, Say> {
        self.is_dragging = false;
        match lesson::kind_of(bytes) {
            Kind::Lesson => self.read_lesson(bytes),
            Kind::Lecture => self.read_lecture(bytes),
            Kind::Task => coding::open(bytes).map(Document::Exercise),
            Kind::Scenario => {
                let file = parse::scenario_file(bytes)?;
                quorate_run::open(&file.scenario())?;
                self.error = None;
                let question = lesson::of_question(&file).and_then(|it| lesson::open(it).ok());
                Ok(Document::Scenario {
                    question: question.map(check_lesson),
                    opened: Opened::check(file, bytes),
                })
            }
        }
    }

    fn read_lesson(&mut self, bytes: &[u8]) -> Result<Document, Say> {
        let lesson = lesson::parse(&String::from_utf8_lossy(bytes))?;
        let (lesson, warning) = match &self.fetch {
            Some(fetch) => (lesson.in_folder(&fetch.folder), None),
            None => {
                let warning = first_warning(lesson.idle(), bytes);
                (lesson, warning)
            }
        };
        let learning = check_lesson(lesson::open(lesson)?);
        let start = learning.at_moment(self.fetch.take().map_or(0, |fetch| fetch.start));
        Ok(Document::Lesson { start, warning })
    }

    fn read_lecture(&mut self, bytes: &[u8]) -> Result<Document, Say> {
        let lecture = lecture::parse(bytes)?;
        if let Some(Fetch { start: slide, .. }) = self.fetch.take() {
            return Ok(Document::FetchedLecture { lecture, slide });
        }
        let mut warnings = lecture.idle();
        if lecture.moments.len() <= MAX_CHECKED_STEPS {
            warnings.extend(lecture.unproven(Run::run_on));
        }
        let warning = first_warning(warnings, bytes);
        Ok(Document::Lecture { lecture, warning })
    }
}

/// Checks a lesson's claims against its runs and returns its start.
fn check_lesson(lesson: Content<Lesson>) -> Learning {
    let mut learning = Learning::start(lesson);
    if learning.lesson.beats.len() <= MAX_CHECKED_STEPS {
        learning.unproven = unproven_beats(&learning.lesson, Run::run_on).into();
    }
    learning
}

fn first_warning(warnings: Vec<Say>, source: &[u8]) -> Option<Say> {
    warnings.into_iter().chain(parse::slips(source)).next()
}

/// Returns the effect that saves the run as a scenario file.
pub(crate) fn save_scenario(stage: &ActiveRun) -> Effect {
    let run = stage.run();
    Effect::Save {
        name: format!("quorate-{}.json", run.spec().id),
        text: scenario_text(run, stage.file().map(Rc::as_ref), stage.layout, true),
    }
}
