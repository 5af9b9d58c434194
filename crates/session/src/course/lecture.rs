//! Lectures: a moment of what is on the stage is kept, and any lecture begins on the wall.

use std::rc::Rc;

use quorate_core::{key, say};
use quorate_course::lecture::{self, Lecture, MOMENTS_MAX, Moment, Shows};
use quorate_run::Run;

use super::lecture_store::{Change, LectureIntent};
use crate::files::{BEATS_MAX, FilesIntent};
use crate::{Effect, Intent, Session, ToastKind, View};

impl Session {
    pub(crate) fn lecture(&mut self, intent: LectureIntent) {
        match intent {
            LectureIntent::Keep => self.keep_moment(),
            LectureIntent::Open(open) => self.show_lectures(open),
            LectureIntent::Present(moment) => {
                let lecture = self.lectures.first().cloned();
                if let Some(lecture) = lecture.filter(|lecture| !lecture.moments.is_empty()) {
                    self.begin_lecture(Rc::unwrap_or_clone(lecture), moment);
                }
            }
            LectureIntent::Save => self.save_lecture(),
            LectureIntent::Change(change) => {
                let chosen = matches!(change, Change::Choose(_));
                self.lectures.change(change);
                if chosen {
                    self.show_lectures(true);
                }
            }
        }
    }

    fn show_lectures(&mut self, open: bool) {
        let lectures = &mut self.lectures;
        if open {
            lectures.look_again();
            // What is to be kept should stand still.
            self.stage.playing = false;
            self.sheets.library = false;
            self.sheets.files.refused = None;
        }
        lectures.open = open;
    }

    /// Keeps what is on the stage as the next moment of one's own lecture.
    fn keep_moment(&mut self) {
        let moment = self.moment_on_stage();
        let lectures = &mut self.lectures;
        if !lectures.keep(moment) {
            let why = say!("error.too_many", most = MOMENTS_MAX as u32);
            return self.toasts.add(ToastKind::Refused, why, None);
        }
        if lectures.only_here {
            let save = Intent::Lecture(LectureIntent::Save);
            let told = say!("lecture.only_here");
            self.toasts
                .add(ToastKind::Refused, told, Some((key!("lecture.save"), save)));
        } else if !lectures.open {
            let number = (lectures.moment + 1) as u32;
            let open = Intent::Lecture(LectureIntent::Open(true));
            let told = say!("lecture.kept", n = number);
            self.toasts
                .add(ToastKind::Info, told, Some((key!("lecture.see"), open)));
        }
    }

    /// A question of a lesson or lecture as that has it; else the run as it is now.
    fn moment_on_stage(&self) -> Moment {
        let on_lesson = self.view != View::Explore && self.is_on_lesson();
        if let Some(beat) = self.stage.learning.beat().filter(|_| on_lesson) {
            let of_lecture = self.stage.learning.of_lecture().cloned();
            let shows = match self.stage.learning.place() {
                Some(place) => Shows::Lesson(place),
                None => Shows::Own(Box::new(beat.clone())),
            };
            return of_lecture.unwrap_or_else(|| Moment::of(shows));
        }
        let opened = self.stage.opened.as_ref();
        let title = opened.and_then(|opened| opened.file.title.clone());
        let title = title.or_else(|| Some(self.offers.of(&self.stage.base)?.name.clone()));
        let of_lesson = || {
            let learning = &self.stage.learning;
            learning
                .lesson_beat()
                .filter(|beat| beat.run == *self.stage.base)?;
            Some(learning.lesson.title.clone())
        };
        let title = title.or_else(of_lesson);
        let captions = self.captions();
        Moment {
            layout: Some(self.stage.layout),
            ..Moment::kept(&self.looked_at().run, title.unwrap_or_default(), &captions)
        }
    }

    /// Puts a lecture on the wall.
    pub(crate) fn begin_lecture(&mut self, lecture: Lecture, moment: usize) {
        self.go_to_view(View::Present);
        self.go_to_lecture(lecture, moment);
    }

    /// The same where the address asks for it: browsers fill the screen only for a key or a click.
    pub(crate) fn begin_asked(&mut self, lecture: Lecture, moment: usize) {
        self.enter(View::Present);
        self.go_to_lecture(lecture, moment);
    }

    fn go_to_lecture(&mut self, lecture: Lecture, moment: usize) {
        self.lectures.open = false;
        self.sheets.moments = false;
        self.go_to_beat(self.stage.learning.in_lecture(Rc::new(lecture), moment));
    }

    /// Returns the lecture whose closing slide is shown.
    pub fn closing_lecture(&self) -> Option<&Lecture> {
        self.stage.learning.lecture().filter(|_| self.closing)
    }

    /// Takes in the lecture of a file. One that the address asks for begins at once.
    pub(crate) fn read_lecture(&mut self, bytes: &[u8]) {
        let lecture = match lecture::parse(bytes) {
            Ok(lecture) => lecture,
            Err(why) => return self.do_files(FilesIntent::Refused(why)),
        };
        self.sheets.files.open = false;
        match self.sheets.files.beat.take() {
            Some(moment) => self.begin_asked(lecture, moment),
            None => {
                let mut slips = lecture.idle();
                if lecture.moments.len() <= BEATS_MAX {
                    slips.extend(lecture.unproven(Run::run_on));
                }
                self.lectures.add(lecture);
                self.show_lectures(true);
                self.tell_first(slips, bytes);
            }
        }
    }

    fn save_lecture(&mut self) {
        let Some(lecture) = self.lectures.first() else {
            return;
        };
        let title = lecture.title.in_lang(self.lang);
        let text = serde_json::to_string_pretty(&**lecture).expect("a lecture is plain data");
        self.effects.push(Effect::Save {
            name: format!("{title}.json"),
            text: text + "\n",
        });
    }
}
