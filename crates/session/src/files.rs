//! Files: opening scenarios, lessons and lectures, saving, and what a file says of the run on the stage.

use std::rc::Rc;

use quorate_core::i18n::{either, render, t};
use quorate_core::ids::Micros;
use quorate_core::localized::{Say, Words};
use quorate_core::{key, say};
use quorate_course::exercise::coding;
use quorate_course::lecture::Shows;
use quorate_course::lesson::verify::unproven_beats;
use quorate_course::lesson::{self, Kind};
use quorate_render::export::options::{What, scenario_text};
use quorate_run::Run;
use quorate_run::expect::unmet;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::quiz::Story;
use quorate_sim::scenario::{parse, permalink};

use crate::course::position::Learning;
use crate::{Effect, Intent, Panel, Session, ToastKind};

/// Lessons and lectures of so many runs are held against them when they are opened.
pub(crate) const BEATS_MAX: usize = 10;

/// What the sheet of files remembers.
#[derive(Default)]
pub struct Files {
    pub open: bool,
    /// What it was opened for last, and how often that has been: then nothing else is chosen there.
    pub wanted: (What, u32),
    /// Why the last file was refused, until another is tried.
    pub refused: Option<Say>,
    /// A file is held over the page.
    pub held_over: bool,
    /// Where a lesson or lecture that is fetched is to begin, from 0.
    pub(crate) beat: Option<usize>,
    /// The folder that it comes from, as it stands in the address, with a slash at its end.
    pub(crate) folder: String,
}

/// A file that is on the stage.
#[derive(Clone)]
pub struct Opened {
    pub file: Rc<ScenarioFile>,
    /// What is not as the file expects, if it expects anything.
    pub unmet: Option<Vec<Say>>,
    /// What of it has no effect.
    pub idle: Vec<Say>,
    /// What it says about its run, as it goes into links.
    pub story: Option<String>,
}

impl Opened {
    pub fn new(file: ScenarioFile) -> Opened {
        // The run once more, unless that takes so long that one would notice.
        let unmet = file.expect.as_ref().and_then(|expect| {
            let mut run = quorate_run::open(&file.scenario()).ok()?;
            run.run_on(expect.until).then(|| unmet(&mut run, expect))
        });
        Opened {
            unmet,
            idle: quorate_run::idle(&file),
            ..Opened::by_link(file)
        }
    }

    /// From what a link says about its run: nothing that could be held against it.
    pub fn by_link(file: ScenarioFile) -> Opened {
        Opened {
            story: permalink::encode_story(&Story::of(&file)),
            file: Rc::new(file),
            unmet: None,
            idle: Vec::new(),
        }
    }
}

/// What a person does with files.
#[derive(Clone, PartialEq, Debug)]
pub enum FilesIntent {
    Close,
    /// Opens the sheet for this.
    Make(What),
    /// Shows the browser's list of files.
    Choose,
    /// A file was chosen or dropped, and read.
    Read(Rc<[u8]>),
    /// It could not be.
    Refused(Say),
    /// A file is held over the page, or no longer.
    HeldOver(bool),
    /// Saves the scenario at once.
    Save,
    /// A file of this name was saved, or could not be.
    Saved(String, bool),
    /// Something was copied to the clipboard, or could not be.
    Copied(bool),
}

impl Session {
    /// A film needs all that is in it to have happened.
    fn play_story(&mut self) {
        let captions = self.film_captions();
        // Do not simulate past an unanswered question.
        if let Some(last) = captions.last().filter(|_| self.asks_at().is_none()) {
            let run = &mut self.stage.run;
            let now = run.moment();
            run.run_on(last.at);
            run.go_to_time(now.at);
            // Several things can happen at one time.
            if run.moment() != now {
                run.go_to_step(now.step);
            }
        }
    }

    pub(crate) fn show_files(&mut self) {
        self.sheets.share = None;
        self.sheets.files.open = true;
        self.sheets.files.refused = None;
        // What is to be saved should stand still.
        self.stage.playing = false;
    }

    pub(crate) fn do_files(&mut self, intent: FilesIntent) {
        let files = &mut self.sheets.files;
        match intent {
            FilesIntent::Close => files.open = false,
            FilesIntent::Make(what) => {
                files.wanted = (what, files.wanted.1 + 1);
                self.play_story();
                self.show_files();
            }
            FilesIntent::Choose => self.effects.push(Effect::ChooseFile),
            FilesIntent::Read(bytes) => self.read_file(&bytes),
            FilesIntent::Refused(why) => {
                // Whoever came for this file must not take what is there for it.
                let came_for_it = files.beat.take().is_some();
                files.open |= came_for_it && self.embedded.is_none();
                files.refused = Some(why.clone());
                if !files.open {
                    let why = say!("file.refused", why = why);
                    self.toasts.add_to_read(why);
                }
            }
            FilesIntent::HeldOver(held) => files.held_over = held,
            FilesIntent::Save => {
                let run = &self.stage.run;
                let opened = self.opened_file().map(|file| &**file);
                let save = Effect::Save {
                    name: format!("quorate-{}.json", run.spec().id),
                    text: scenario_text(run, opened, self.stage.layout, true),
                };
                self.effects.push(save);
            }
            FilesIntent::Saved(name, true) => {
                let told = say!("export.saved", name = name.as_str());
                self.toasts.add(ToastKind::Info, told, None);
            }
            FilesIntent::Saved(_, false) => {
                self.do_files(FilesIntent::Refused(say!("file.unsaved")));
            }
            FilesIntent::Copied(true) => {
                files.open = false;
                let told = say!("export.copied");
                self.toasts.add(ToastKind::Info, told, None);
            }
            FilesIntent::Copied(false) => files.refused = Some(say!("export.not_copied")),
        }
    }

    /// Puts the run of a file on the stage. One that is refused changes nothing.
    fn read_file(&mut self, bytes: &[u8]) {
        self.sheets.files.held_over = false;
        match lesson::kind_of(bytes) {
            Kind::Lesson => return self.read_lesson(bytes),
            Kind::Lecture => return self.read_lecture(bytes),
            Kind::Task => {
                return match coding::open(bytes) {
                    Ok(task) => {
                        self.sheets.files.open = false;
                        self.begin_exercise(task);
                    }
                    Err(why) => self.do_files(FilesIntent::Refused(why)),
                };
            }
            Kind::Scenario => {}
        }
        let file = match parse::scenario_file(bytes) {
            Ok(file) => file,
            Err(why) => return self.do_files(FilesIntent::Refused(why)),
        };
        let scenario = Rc::new(file.scenario());
        if let Err(why) = quorate_run::open(&scenario) {
            return self.do_files(FilesIntent::Refused(why));
        }
        match lesson::of_question(&file).map(lesson::open) {
            Some(Ok(lesson)) => self.go_to_own(Learning::start(lesson)),
            _ => {
                self.reopen(scenario);
                self.tell_what_it_is_about();
            }
        }
        if let Some(layout) = file.layout {
            self.stage.layout = layout;
        }
        self.sheets.files.open = false;
        self.sheets.files.refused = None;
        self.show_beside(&file);
        let mut opened = Opened::new(file);
        opened.idle.extend(parse::slips(bytes));
        let is_met = opened.unmet.as_ref().is_none_or(Vec::is_empty);
        if !opened.idle.is_empty() || !is_met {
            self.panel = Some(Panel::About);
        }
        self.stage.opened = Some(opened);
        self.toasts.clear();
        let back = Some((key!("toast.take_back"), Intent::TakeBackReopen));
        self.toasts.add(ToastKind::Info, say!("file.opened"), back);
    }

    /// Begins the lesson of a file.
    fn read_lesson(&mut self, bytes: &[u8]) {
        let asked = self.sheets.files.beat;
        let lesson = lesson::parse(&String::from_utf8_lossy(bytes));
        let lesson = lesson.map(|lesson| match asked {
            Some(_) => lesson.in_folder(&self.sheets.files.folder),
            None => lesson,
        });
        let idle = match (&lesson, asked) {
            (Ok(lesson), None) => lesson.idle(),
            _ => Vec::new(),
        };
        match lesson.and_then(lesson::open) {
            Ok(lesson) => {
                self.sheets.files.open = false;
                self.sheets.files.beat = None;
                let beat = asked.unwrap_or_default();
                self.go_to_own(Learning::start(lesson).at_moment(beat));
                if asked.is_none() {
                    self.tell_first(idle, bytes);
                }
            }
            Err(why) => self.do_files(FilesIntent::Refused(why)),
        }
    }

    /// Begins a lesson that has just been opened, and holds it against its runs.
    fn go_to_own(&mut self, mut learning: Learning) {
        // Anybody may have written it, and longer ones would hold the page up.
        if learning.lesson.beats.len() <= BEATS_MAX {
            learning.unproven = unproven_beats(&learning.lesson, Run::run_on).into();
        }
        self.go_to_beat(learning);
    }

    /// What is not true in the lesson on show, if it is from a file.
    pub fn untrue_in_lesson(&self) -> &[Say] {
        &self.stage.learning.unproven
    }

    /// Whoever opens a file, and did not come for it by a link, may have written it: they hear of the first slip.
    pub(crate) fn tell_first(&mut self, slips: Vec<Say>, file: &[u8]) {
        if let Some(first) = slips.into_iter().chain(parse::slips(file)).next() {
            self.toasts.add_to_read(first);
        }
    }

    /// When the question is asked that is still open: no picture that is saved answers it.
    pub fn asks_at(&self) -> Option<Micros> {
        self.stop_at()
            .filter(|_| self.stage.learning.answer.is_none())
    }

    pub fn opened_file(&self) -> Option<&Rc<ScenarioFile>> {
        self.stage.opened.as_ref().map(|opened| &opened.file)
    }

    /// What the lesson or the lecture calls what it shows.
    fn name_in_course(&self) -> Option<&Words> {
        if !self.is_on_moment() {
            return None;
        }
        let learning = &self.stage.learning;
        match learning.of_lecture().map(|moment| &moment.beat) {
            Some(Shows::Own(beat)) => Some(&beat.card).filter(|card| !card.is_empty()),
            _ => Some(&learning.lesson.title),
        }
    }

    /// What the run on the stage is called, or its protocol.
    pub fn run_name(&self) -> String {
        let title = self.opened_file().and_then(|file| file.title.as_ref());
        let title = title.or_else(|| self.name_in_course());
        let title = title.or_else(|| Some(&self.offers.of(&self.stage.base)?.name));
        let title = match title {
            Some(title) => either(self.lang, &title.en, &title.zh).0,
            None => t(self.lang, self.stage.shown.spec.name),
        };
        let system = self.stage.system.map(|name| name.in_lang(self.lang));
        match system.filter(|name| !title.contains(name)) {
            Some(name) => render(&say!("run.of", system = name, title = title), self.lang),
            None => title.to_owned(),
        }
    }
}
