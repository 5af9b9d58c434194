//! Content that comes from or goes to the outside: startup, links and files.

use std::rc::Rc;

use quorate_core::localized::Say;
use quorate_core::say;
use quorate_course::exercise::coding;
use quorate_course::lecture::Lecture;
use quorate_sim::scenario::permalink;

use super::Session;
use crate::active_run::history::RunHistory;
use crate::active_run::presets::Offers;
use crate::course::coding::Exercise;
use crate::course::lecture_store::Lectures;
use crate::course::position::Learning;
use crate::course::progress::{self, Progress};
use crate::files::{self, Document, Files, FilesIntent};
use crate::playback::Playback;
use crate::playback::presentation::Presentation;
use crate::preferences::Preferences;
use crate::search::Search;
use crate::share::links::PageUrls;
use crate::share::url::Address;
use crate::share::{ShareIntent, Sharing};
use crate::startup::{self, LinkInfo, Query, Request, Start};
use crate::toast::{ToastKind, Toasts};
use crate::{Arrival, Effect, Left, Modal, Panel, RunMode, View};

impl Session {
    /// Starts a session with whatever the URL asks for.
    pub fn begin(arrival: Arrival) -> (Session, Vec<Effect>) {
        let Start { view, stage, link } = arrival.start();
        let storage = arrival.storage;
        let mut session = Session {
            stage,
            history: RunHistory::default(),
            view,
            panel: None,
            modal: Modal::None,
            diagram: false,
            timeline_expanded: None,
            toasts: Toasts::default(),
            playback: Playback::default(),
            presentation: Presentation::default(),
            preferences: Preferences::new(arrival.lang, arrival.theme, arrival.reduced_motion),
            search: Search::new(arrival.cores),
            files: Files::default(),
            urls: PageUrls::new(arrival.page, &*storage),
            lectures: Lectures::kept(storage.clone()),
            completed_lessons: Progress::kept(progress::LESSONS, &*storage),
            solved_exercises: Progress::kept(progress::TASKS, &*storage),
            offers: Rc::new(Offers::all()),
            embedded: arrival.embedded,
            storage,
            clock: arrival.clock,
            effects: Vec::new(),
        };
        let info = link.unwrap_or_else(|why| {
            session.reject_link(why);
            LinkInfo::default()
        });
        let (address, query) = (arrival.link, &arrival.query);
        // After a reload the user continues, so neither an exercise nor a question starts over.
        let is_new = arrival.left.is_none();
        if let Some(address) = &address {
            if let Some(lang) = address.lang {
                session.preferences.override_lang(lang);
            }
            session.open_link_extras(address, is_new);
        }
        session.apply_link_info(&info, is_new);
        if let Some(left) = arrival.left {
            session.restore(&left, info.question, query);
        } else if address.is_none() || (!info.modified && startup::names_lesson_file(query)) {
            // A link to one question of a lesson file loads the whole lesson.
            session.open_query(query, None);
        }
        if let Some(layout) = address.and_then(|address| address.layout) {
            session.stage.layout = layout;
        }
        session.refresh();
        let effects = std::mem::take(&mut session.effects);
        (session, effects)
    }

    /// Opens a link. An invalid link changes nothing.
    pub fn follow_link(&mut self, address: &Address) -> Result<Vec<Effect>, Say> {
        let (stage, info) = startup::open_link(address, self.stage.learning.without_task())?;
        self.load(stage);
        self.history = RunHistory::default();
        self.open_link_extras(address, true);
        if self.view == View::Learn {
            self.enter(View::Explore);
        }
        self.apply_link_info(&info, true);
        if let Some(layout) = address.layout {
            self.stage.layout = layout;
        }
        if let Some(lang) = address.lang {
            self.override_lang(lang);
        }
        Ok(std::mem::take(&mut self.effects))
    }

    fn reject_link(&mut self, why: Say) {
        self.toasts.error(say!("toast.bad_link", why = why));
    }

    /// Opens the comparison and the exercise that a link names.
    fn open_link_extras(&mut self, address: &Address, is_new: bool) {
        match address.beside.as_deref().map(permalink::decode) {
            Some(Ok(setup)) => self.compare_with(&setup),
            Some(Err(why)) => self.reject_link(why),
            None => {}
        }
        match address.task.as_deref().map(coding::of_link) {
            // A link to the starter code opens the user's own solution, if there is one.
            Some(Ok(task)) if is_new && self.stage.program() == Some(&task.begin.program) => {
                self.start_exercise(Exercise::new(task));
            }
            Some(Ok(task)) => self.stage.mode = RunMode::Exercise(Exercise::new(task)),
            Some(Err(why)) => self.reject_link(why),
            None => {}
        }
    }

    fn apply_link_info(&mut self, info: &LinkInfo, is_new: bool) {
        if let Some(question) = info.question.as_ref().filter(|_| is_new && !info.modified) {
            let opened = self.stage.opened.take();
            self.go_to_step(question.clone());
            self.stage.opened = opened;
            self.history = RunHistory::default();
        }
        if info.truncated {
            self.toasts
                .add(ToastKind::Info, say!("sheet.cut_short"), None);
        }
    }

    /// Restores the state saved before a reload.
    fn restore(&mut self, left: &Left, question: Option<Learning>, query: &Query) {
        self.enter(left.view());
        self.stage.learning = left.learning(question, &*self.storage);
        // Replace the saved link, which may say `play`, in case the user shares the URL.
        self.effects.push(Effect::ShowLink(self.link()));
        self.stage.base = self.lesson().base_of(&self.stage.base);
        left.restore(&mut self.stage, &mut self.playback);
        if let Some(draft) = left.draft() {
            self.edit_program(draft.into());
        }
        // The link holds only one question of a lesson file. The query may name the whole file.
        if left.step_in_file().is_some() && startup::names_lesson_file(query) {
            self.open_query(query, left.step_in_file());
        }
    }

    fn open_query(&mut self, query: &Query, step: Option<usize>) {
        match Request::parse(query, step) {
            Some(Request::Lecture(lecture, slide)) => self.present_from_url(lecture, slide),
            Some(Request::Lesson(learning)) => self.go_to_step(learning),
            Some(Request::Exercise(task)) => self.start_exercise(Exercise::new(task)),
            Some(Request::File(url, step)) => self.effects.push(self.files.fetch(url, step)),
            None => {}
        }
    }

    /// Starts a lecture without requesting full screen, which browsers allow only after user input.
    fn present_from_url(&mut self, lecture: Lecture, slide: usize) {
        self.enter(View::Present);
        self.start_lecture(lecture, slide);
    }

    pub(super) fn open_files(&mut self) {
        self.modal = Modal::Files;
        self.files.set_error(None);
        self.stage.playing = false;
    }

    pub(super) fn on_files(&mut self, intent: FilesIntent) {
        match intent {
            FilesIntent::Close => self.modal.close(Modal::Files),
            FilesIntent::Make(format) => {
                self.files.request_export(format);
                // An animation needs the whole story simulated, but not past an unanswered question.
                if let Some(last) = self.narration().film_captions().last()
                    && self.lesson().asks_at().is_none()
                {
                    self.stage.simulate_ahead(last.at);
                }
                self.open_files();
            }
            FilesIntent::Choose => self.effects.push(Effect::ChooseFile),
            FilesIntent::Read(bytes) => match self.files.read(&bytes) {
                Ok(document) => self.open_document(document),
                Err(why) => self.report_file_error(why),
            },
            FilesIntent::Refused(why) => self.report_file_error(why),
            FilesIntent::HeldOver(is_dragging) => self.files.set_dragging(is_dragging),
            FilesIntent::Save => self.effects.push(files::save_scenario(&self.stage)),
            FilesIntent::Saved(name, true) => {
                let text = say!("export.saved", name = name);
                self.toasts.add(ToastKind::Info, text, None);
            }
            FilesIntent::Saved(_, false) => self.report_file_error(say!("file.unsaved")),
            FilesIntent::Copied(true) => {
                self.modal.close(Modal::Files);
                self.toasts
                    .add(ToastKind::Info, say!("export.copied"), None);
            }
            FilesIntent::Copied(false) => self.files.set_error(Some(say!("export.not_copied"))),
        }
    }

    fn report_file_error(&mut self, why: Say) {
        // If the URL asked for the file, a dialog keeps the user from mistaking the default run for it.
        if self.files.cancel_fetch() && self.embedded.is_none() {
            self.modal = Modal::Files;
        }
        self.files.set_error(Some(why.clone()));
        if self.modal != Modal::Files {
            self.toasts.add_to_read(say!("file.refused", why = why));
        }
    }

    fn open_document(&mut self, document: Document) {
        self.modal.close(Modal::Files);
        match document {
            Document::Scenario { opened, question } => {
                if let Some(question) = question {
                    self.go_to_step(question);
                } else {
                    self.reopen(Rc::new(opened.file.scenario()));
                    self.show_description();
                }
                if let Some(layout) = opened.file.layout {
                    self.stage.layout = layout;
                }
                self.compare_as_in(&opened.file);
                if opened.has_warnings() {
                    self.panel = Some(Panel::About);
                }
                self.stage.opened = Some(opened);
                self.toasts.clear();
                self.toasts.offer_previous_run(say!("file.opened"));
            }
            Document::Lesson { start, warning } => {
                self.go_to_step(start);
                self.warn_author(warning);
            }
            Document::Lecture { lecture, warning } => {
                self.lectures.add(lecture);
                self.open_lecture_editor();
                self.warn_author(warning);
            }
            Document::FetchedLecture { lecture, slide } => self.present_from_url(lecture, slide),
            Document::Exercise(task) => self.start_exercise(Exercise::new(task)),
        }
    }

    fn warn_author(&mut self, warning: Option<Say>) {
        if let Some(warning) = warning {
            self.toasts.add_to_read(warning);
        }
    }

    /// Opens the share dialog. Unless it is `for_slides`, the link is copied at once.
    pub(super) fn open_share(&mut self, for_slides: bool) {
        self.stage.playing = false;
        let sharing = Sharing::new(
            self.lesson(),
            &self.offers,
            &self.urls,
            self.lang(),
            for_slides,
        );
        if !for_slides {
            self.effects.extend(sharing.copy());
        }
        self.modal = Modal::Share(Box::new(sharing));
    }

    pub(super) fn on_share(&mut self, intent: ShareIntent) {
        let title = self.run_name();
        let Modal::Share(sharing) = &mut self.modal else {
            return;
        };
        match intent {
            ShareIntent::Close => self.modal = Modal::None,
            ShareIntent::Public(url) => {
                let for_slides = sharing.slides;
                self.urls.set_public(&url, &*self.storage);
                self.open_share(for_slides);
            }
            _ => sharing.update(intent, &title, &mut self.effects),
        }
    }
}
