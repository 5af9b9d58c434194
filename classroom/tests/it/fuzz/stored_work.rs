//! Edits lectures and programs, and checks that whatever the session stores, saves or shares opens
//! in another browser with the same content.

use std::cell::RefCell;
use std::rc::Rc;

use quorate_classroom::editor::state::ProgramIntent;
use quorate_classroom::extension::{ClassroomIntent, ClassroomSession as _, dialogs};
use quorate_classroom::homework::state::progress::ProgressIntent;
use quorate_classroom::lecture::state::addition::Addition;
use quorate_classroom::lecture::state::store::{LectureEdit, LectureIntent};
use quorate_classroom::lecture::{Lecture, Slide, SlideContent};
use quorate_content::{FileKind, detect_kind};
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_grader::progress::{self, StudentProgress};
use quorate_session::download::DownloadIntent;
use quorate_session::files::FilesIntent;
use quorate_session::share::ShareTab;
use quorate_session::{ActiveRun, BrowserEffect, Intent, Session, Tool};

use super::driver::Step;
use super::generator::Generator;
use crate::flows::student::Student as _;
use crate::flows::user::{Launch, MemoryStorage, TestUser, launch, open_url};

impl Generator<'_> {
    /// Sometimes returns an intent that edits or exports the lecture or the program on screen.
    pub fn work_intent(&mut self, session: &Session) -> Option<Intent> {
        if *session.modal() == dialogs::LECTURE_EDITOR && self.one_in(3) {
            return Some(self.lecture_work(session).into());
        }
        let text = session.scene().editor_text()?;
        Some(match self.below(40) {
            0..3 => ProgramIntent::Edit(format!("{text}\n# {}", self.text()).into()).into(),
            3 => ProgramIntent::Download.into(),
            4 => ProgressIntent::Download.into(),
            5 => Intent::Files(FilesIntent::Save),
            6 => Intent::OpenTool(Tool::Share(ShareTab::Link)),
            _ => return None,
        })
    }

    fn lecture_work(&mut self, session: &Session) -> LectureIntent {
        let lecture = session.classroom().lectures.selected();
        let Some(lecture) = lecture.filter(|lecture| !lecture.slides.is_empty()) else {
            return LectureIntent::Edit(LectureEdit::Append(Addition::Lecture("quorums")));
        };
        if self.one_in(5) {
            return LectureIntent::Save;
        }
        let index = self.below(lecture.slides.len());
        let mut slide = lecture.slides[index].clone();
        self.edit_slide(&mut slide);
        LectureIntent::Edit(LectureEdit::ReplaceSlide(index, slide.into()))
    }

    /// Changes one field, without regard for the others.
    fn edit_slide(&mut self, slide: &mut Slide) {
        let time = Micros::from_millis(self.below(50) as u64 * 100);
        let text = self.text().repeat(*self.pick(&[1, 1, 1, 100]));
        let captions = &mut slide.captions;
        let content = &mut slide.content;
        match (self.below(8), content, captions.last_mut()) {
            (0, SlideContent::Custom(step), _) => step.question.ask_at = time,
            (1 | 2, SlideContent::Custom(step), _) => step.question.until = time,
            (3, SlideContent::Custom(step), _) => step.question.prompt.en = text,
            (4, _, Some(caption)) => caption.at = time,
            (5, _, Some(caption)) => caption.zh = text,
            (6, _, Some(_)) => drop(captions.pop()),
            _ => slide.notes.get_or_insert_default().en = text,
        }
    }
}

/// What was true before the current step.
#[derive(Default)]
pub struct StoredWork {
    lectures: Vec<Rc<Lecture>>,
    /// The text that the step types into the editor.
    typed: Option<Rc<str>>,
    was_sharing: bool,
    /// The step ends a download. It then applies all intents that have waited, so a file or a link
    /// may be made before another intent replaces what it was made from.
    ends_download: bool,
}

impl StoredWork {
    pub fn before_step(&mut self, step: &Step, session: &Session) {
        self.ends_download = matches!(
            step,
            Step::Intent(Intent::Download(DownloadIntent::Finished(_)))
        );
        if !session.has_extension() {
            return;
        }
        self.lectures = session.classroom().lectures.lectures().to_vec();
        self.was_sharing = session.modal().share_state().is_some();
        let intent = match step {
            // There is no editor to type into until the classroom has been downloaded.
            Step::Intent(intent) if session.has_all_content() => ClassroomIntent::of(intent),
            _ => None,
        };
        self.typed = match (intent, session.scene().editor_text()) {
            (Some(ClassroomIntent::Program(ProgramIntent::Edit(new))), Some(old)) => {
                (**new != *old).then(|| new.clone())
            }
            _ => None,
        };
    }

    pub fn after_step(
        &self,
        session: &Session,
        storage: &MemoryStorage,
        effects: &[BrowserEffect],
    ) {
        if !session.has_extension() {
            return;
        }
        let classroom = session.classroom();
        if classroom.lectures.lectures() != self.lectures && !classroom.lectures.is_unsaved() {
            let stored = lectures(&next_visit(storage).session);
            assert!(stored == lectures(session), "the stored lectures differ");
        }
        if let Some(typed) = self.typed.as_deref().filter(|_| !storage.full.get()) {
            let stored = download_progress(&mut next_visit(storage));
            let stored = match session.scene().activity.task() {
                Some(attempt) => stored.programs.get(&attempt.task.id),
                None => stored.own_program.as_ref(),
            };
            assert!(stored.is_some_and(|text| text == typed), "the edit is lost");
        }
        for effect in effects {
            // Tables of grades are for other programs.
            if let BrowserEffect::SaveFile { name, text } = effect
                && !name.ends_with(".csv")
            {
                let mut recipient = next_visit(&MemoryStorage::default());
                recipient.open_file(name, text);
                assert_eq!(recipient.session.files().error(), None, "{name}");
                if !self.ends_download {
                    check_opened_file(session, recipient, name, text);
                }
            }
        }
        if let Some(share) = session.modal().share_state()
            && !self.was_sharing
            && share.is_within_limit()
        {
            let recipient = open_url(&share.link());
            assert_ne!(recipient.toast_key(), Some(key!("toast.bad_link")));
            if !self.ends_download {
                check_opened_link(session, &recipient);
            }
        }
    }
}

/// Opens the page with a copy of `storage`.
fn next_visit(storage: &MemoryStorage) -> TestUser {
    let storage = Rc::new(MemoryStorage {
        entries: RefCell::clone(&storage.entries),
        ..MemoryStorage::default()
    });
    let query = &[("view", "explore")];
    Launch {
        query,
        storage,
        ..launch()
    }
    .open()
}

fn lectures(session: &Session) -> Vec<Rc<Lecture>> {
    session.classroom().lectures.lectures().to_vec()
}

fn download_progress(user: &mut TestUser) -> StudentProgress {
    let (_, file) = user.download(ProgressIntent::Download.into());
    StudentProgress::parse(file.as_bytes()).expect("the progress file is valid")
}

/// Checks that the recipient of a file sees what `session` has saved.
fn check_opened_file(session: &Session, mut recipient: TestUser, name: &str, text: &str) {
    if name.ends_with(".py") {
        assert_eq!(Some(recipient.editor_text()), session.scene().editor_text());
    } else if name == progress::FILE_NAME {
        let saved = StudentProgress::parse(text.as_bytes());
        assert_eq!(Ok(download_progress(&mut recipient)), saved);
    } else if detect_kind(text.as_bytes()) == FileKind::Lecture {
        let [opened, saved] = [&recipient.session, session].map(lectures);
        assert!(opened[0] == saved[0], "the saved lecture differs");
    } else {
        let opened = recipient.session.active_run();
        let saved = session.active_run();
        // The file of a comparison has its selected pane.
        let scenario = saved.focused().run().scenario();
        assert_eq!(**opened.initial_scenario(), scenario);
        let holds = |active: &ActiveRun| {
            let file = active.opened_file();
            let failures = file.and_then(|file| file.failed_assertions.as_ref());
            failures.is_none_or(Vec::is_empty)
        };
        assert!(!holds(saved) || holds(opened), "an assertion fails");
        assert!(
            !saved.is_modified() || opened.file_captions().is_empty(),
            "the captions describe another run"
        );
    }
}

fn check_opened_link(session: &Session, recipient: &TestUser) {
    let opened = recipient.session.scene();
    let shared = session.scene();
    if let Some(attempt) = shared.activity.task() {
        let opened_id = opened.activity.task().map(|attempt| &attempt.task.id);
        assert_eq!(opened_id, Some(&attempt.task.id));
        assert_eq!(recipient.editor_text(), attempt.task.starter.program);
    } else if shared
        .opening_lecture()
        .or(shared.closing_lecture())
        .is_some()
    {
        // The link opens the lecture, or an idle cluster if that has no address.
        let is_idle = opened.active.run().schedule().is_empty();
        assert!(opened.opening_lecture().is_some() || is_idle);
    } else if let Some(slide) = shared.shown_position().and_then(|it| it.lecture_slide()) {
        match slide.content {
            // The link opens the lesson's step, which has captions of its own.
            SlideContent::BuiltIn(index) if opened.position.is_some() => {
                assert!(opened.step() == index.step());
            }
            _ => assert_eq!(opened.active.file_captions(), slide.captions),
        }
    }
}
