//! Navigation through views, lessons, lectures and exercises.

use std::rc::Rc;

use quorate_core::localized::Say;
use quorate_core::{key, say};
use quorate_course::lecture::Lecture;
use quorate_course::lesson;
use quorate_run::Run;

use super::Session;
use crate::course::coding::{Exercise, ExerciseIntent};
use crate::course::lecture_store::{Change, LectureIntent};
use crate::course::lesson::open_step;
use crate::course::position::{Answer, Learning};
use crate::course::{challenge, lecture, progress, review_quiz};
use crate::playback::Leg;
use crate::playback::narration::Stop;
use crate::search::HuntIntent;
use crate::{Effect, Intent, LearnIntent, Modal, RunMode, Selection, ToastKind, View};

impl Session {
    pub(super) fn switch_view(&mut self, mut view: View) {
        if self.view == View::Present && view == View::Learn && self.lesson().is_own_run() {
            view = View::Explore;
        }
        if view != View::Present {
            // A custom slide belongs to no lesson, so there is none to continue with.
            let was_custom_slide = self.stage.learning.end_lecture();
            if was_custom_slide {
                view = View::Explore;
            }
            if self.stage.mode.detour().is_some() {
                self.stage.mode = RunMode::Normal;
            }
            self.stage.overlap = None;
        }
        self.enter(view);
        self.timeline_expanded = None;
        self.panel = None;
        self.stage.pointer.stop_partitioning();
        if view == View::Present {
            // A run that was only just opened is presented from its start.
            if self.lesson().is_own_run() && self.stage.playing && !self.stage.is_touched() {
                self.seek(|run| run.go_to_step(0));
            }
            self.toasts.clear();
        }
        self.effects.push(Effect::FullScreen(view == View::Present));
    }

    pub(super) fn on_learn(&mut self, intent: LearnIntent) {
        let is_presenting = self.view == View::Present;
        if is_presenting && matches!(intent, LearnIntent::Forward | LearnIntent::Back) {
            self.toasts.read();
        }
        let learning = &self.stage.learning;
        match intent {
            LearnIntent::Guess(option) => self.answer(Answer::Guessed(option)),
            LearnIntent::Tell => self.answer(Answer::Told),
            LearnIntent::Skip => {
                if let Some(stop) = self.lesson().stop_at() {
                    self.stage.run.run_on(stop);
                    self.stage.run.go_to_time(stop);
                    self.pause_for_lesson();
                }
            }
            LearnIntent::Next if self.lesson().is_last_slide() => {
                self.presentation.set_closing(learning.lecturing.is_some());
                self.offer_to_end(say!("wall.last"));
            }
            LearnIntent::Next => self.go_to_step(learning.next()),
            LearnIntent::Forward => self.click_forward(),
            LearnIntent::Back => self.click_back(),
            LearnIntent::Caption => self.go_to_stop(true),
            LearnIntent::GoTo(place) => self.go_to_step(Learning::at(place)),
            LearnIntent::Moment(index) => {
                self.modal.close(Modal::SlideList);
                self.go_to_step(learning.at_moment(index));
            }
            LearnIntent::Return if self.stage.mode.detour().is_some() => {
                self.restore_previous_run();
            }
            LearnIntent::Return if is_presenting && self.lesson().is_own_run() => {
                self.apply(Intent::GoToStart);
            }
            LearnIntent::Return => self.go_to_step(learning.afresh()),
            LearnIntent::Again => {
                let quiz = review_quiz::again(learning.lesson.number, (self.clock)() as u32);
                let quiz = lesson::open(quiz).expect("generated questions are valid");
                self.go_to_step(Learning::start(quiz));
            }
            LearnIntent::Task(index) => self.start_challenge(index),
            LearnIntent::GiveUp => self.search_challenge(),
            LearnIntent::Lecture(minutes) => {
                self.switch_view(View::Present);
                self.start_lecture(lecture::built_in(minutes), 0);
            }
            LearnIntent::Stay => {
                self.presentation.set_black(false);
                self.stage.pointer.disarm();
                self.offer_to_end(say!("wall.stays"));
            }
            LearnIntent::Speaker => self.effects.push(Effect::OpenSpeaker),
            LearnIntent::List(open) => self.modal.set_open(Modal::SlideList, open),
            LearnIntent::Digit(digit) => self.presentation.type_digit(digit),
        }
    }

    fn click_forward(&mut self) {
        if self.presentation.is_closing() {
            self.on_learn(LearnIntent::Next);
        } else if self.stage.overlap.is_some() {
            if !self.click_in_overlap(true) {
                self.on_learn(LearnIntent::Next);
            }
        } else if self.lesson().is_own_run()
            || (self.embedded.is_some() && self.stage.learning.seen)
        {
            // An embedded page asks one question and never moves on to another.
            self.go_to_stop(true);
        } else {
            let intent = self.narration().forward_intent();
            self.on_learn(intent);
            if intent == LearnIntent::Tell && self.narration().has_captions_left() {
                self.go_to_stop(true);
            }
        }
    }

    fn click_back(&mut self) {
        let slide = self.stage.learning.moment();
        if self.presentation.is_closing() {
            self.presentation.set_closing(false);
        } else if self.stage.overlap.is_some() {
            if !self.click_in_overlap(false) {
                self.on_learn(LearnIntent::Moment(slide.saturating_sub(1)));
            }
        } else if self.lesson().is_own_run() {
            self.go_to_stop(false);
        } else if self.embedded.is_some() {
            self.on_learn(LearnIntent::Return);
        } else {
            let target = slide.saturating_sub(usize::from(self.lesson().is_at_start()));
            self.on_learn(LearnIntent::Moment(target));
        }
    }

    /// Steps through the intersection overlay, closing it after its last step. Returns `false` if the
    /// overlay is a slide of its own and the click should go to the adjacent slide.
    fn click_in_overlap(&mut self, forward: bool) -> bool {
        let stage = &mut self.stage;
        if stage.overlap.as_mut().is_some_and(|it| it.click(forward)) {
            return true;
        }
        let is_slide = stage
            .learning
            .of_lecture()
            .is_some_and(|slide| slide.overlap);
        if !is_slide {
            stage.overlap = None;
        }
        !is_slide
    }

    /// Plays to the next caption, jumps there if it is already playing, or goes back to the previous one.
    fn go_to_stop(&mut self, forward: bool) {
        let stop = if forward {
            self.narration().next_stop()
        } else {
            self.narration().previous_stop()
        };
        match stop {
            Stop::Caption(to) if forward && self.stage.leg.is_none() && !self.reduced_motion() => {
                let from = self.stage.now();
                self.stage.leg = Some(Leg { from, to });
                self.stage.playing = true;
            }
            Stop::Caption(at) => {
                self.stage.run.run_on(at);
                self.stage.leg = None;
                self.seek(|run| run.go_to_time(at));
            }
            Stop::LeaveDetour => self.restore_previous_run(),
            Stop::End => self.offer_to_end(say!("wall.last")),
            Stop::Event if forward => self.seek(Run::step_on),
            Stop::Event => self.seek(Run::step_back),
        }
    }

    /// Explains why a press did nothing in a presentation, with a button that ends it.
    fn offer_to_end(&mut self, text: Say) {
        if self.view == View::Present {
            let end = Some((key!("wall.end"), Intent::View(View::Learn)));
            self.toasts.add(ToastKind::Info, text, end);
        }
    }

    /// Pauses if the run has reached the question or its answer. Returns `true` if the card changes.
    pub(super) fn pause_for_lesson(&mut self) -> bool {
        let stop = self.lesson().stop_at();
        let stage = &mut self.stage;
        if stop.is_none_or(|stop| stage.now() < stop) {
            return false;
        }
        stage.learning.seen = stage.learning.answer.is_some();
        std::mem::take(&mut stage.playing) || stage.learning.seen
    }

    fn answer(&mut self, answer: Answer) {
        let stage = &mut self.stage;
        if stage.learning.answer.is_none() && !stage.learning.seen {
            stage.learning.answer = Some(answer);
            stage.playing = true;
            if self.embedded.is_none() {
                progress::save_place(&stage.learning, &*self.storage);
            }
        }
    }

    /// Starts a lesson step or slide. At the end of a lesson the last run stays on screen.
    pub(super) fn go_to_step(&mut self, learning: Learning) {
        self.presentation.start_slide();
        if self.view == View::Explore {
            self.enter(View::Learn);
        }
        self.modal.close(Modal::Library);
        self.panel = None;
        if self.embedded.is_none() {
            progress::save_place(&learning, &*self.storage);
        }
        let paused = self.view == View::Present || self.embedded.is_some() || self.reduced_motion();
        if let Some(next) = open_step(&learning, paused) {
            return self.load(next);
        }
        // Only built-in lessons count towards progress.
        if learning.place().is_some() {
            self.completed_lessons
                .add(&learning.lesson.id, &*self.storage);
        }
        self.stage.learning = learning;
        self.stage.comparison.close();
        self.stage.selection = Selection::Nothing;
    }

    pub(super) fn start_challenge(&mut self, index: usize) {
        if let Some(next) = challenge::open(&self.stage.learning, index) {
            self.load(next);
            self.enter(View::Explore);
            self.stage.playing = !self.reduced_motion();
        }
    }

    /// Restarts the current challenge and lets the model checker attempt it.
    fn search_challenge(&mut self) {
        let Some(index) = self.stage.learning.task else {
            return;
        };
        self.start_challenge(index);
        for intent in [HuntIntent::Open, HuntIntent::SetUp, HuntIntent::Begin] {
            if let Err(why) = self.on_search(intent) {
                self.toasts.error(why);
            }
        }
    }

    pub(super) fn on_exercise(&mut self, intent: ExerciseIntent) {
        match (intent, &mut self.stage.mode) {
            (ExerciseIntent::Begin(index), _) => {
                if let Some(exercise) = Exercise::built_in(index) {
                    self.start_exercise(exercise);
                }
            }
            (ExerciseIntent::Hint, RunMode::Exercise(exercise)) => exercise.hints += 1,
            (ExerciseIntent::Leave, mode @ RunMode::Exercise(_)) => *mode = RunMode::Normal,
            (ExerciseIntent::Hint | ExerciseIntent::Leave, _) => {}
        }
    }

    pub(super) fn start_exercise(&mut self, exercise: Exercise) {
        self.load(exercise.open(self.stage.learning.clone(), &*self.storage));
        self.modal.close(Modal::Library);
        self.panel = None;
        if self.view != View::Explore {
            self.enter(View::Explore);
        }
    }

    pub(super) fn on_lecture(&mut self, intent: LectureIntent) -> Result<(), Say> {
        match intent {
            LectureIntent::Keep => self.add_slide()?,
            LectureIntent::Open(true) => self.open_lecture_editor(),
            LectureIntent::Open(false) => self.modal.close(Modal::LectureEditor),
            LectureIntent::Present(slide) => {
                let lecture = self.lectures.first().filter(|it| !it.moments.is_empty());
                if let Some(lecture) = lecture.cloned() {
                    self.switch_view(View::Present);
                    self.start_lecture(Rc::unwrap_or_clone(lecture), slide);
                }
            }
            LectureIntent::Save => self.effects.extend(self.lectures.export(self.lang())),
            LectureIntent::Change(change) => {
                let opens_editor = matches!(change, Change::Choose(_));
                self.lectures.change(change);
                if opens_editor {
                    self.open_lecture_editor();
                }
            }
        }
        Ok(())
    }

    pub(super) fn open_lecture_editor(&mut self) {
        self.lectures.look_again();
        self.stage.playing = false;
        self.files.set_error(None);
        self.modal = Modal::LectureEditor;
    }

    fn add_slide(&mut self) -> Result<(), Say> {
        let slide = lecture::capture_slide(self.lesson(), &self.offers);
        self.lectures.keep(slide)?;
        if self.lectures.is_unsaved() {
            let save = Some((key!("lecture.save"), Intent::Lecture(LectureIntent::Save)));
            self.toasts
                .add(ToastKind::Refused, say!("lecture.only_here"), save);
        } else if self.modal != Modal::LectureEditor {
            let text = say!("lecture.kept", n = (self.lectures.slide() + 1) as u32);
            let open = Some((
                key!("lecture.see"),
                Intent::Lecture(LectureIntent::Open(true)),
            ));
            self.toasts.add(ToastKind::Info, text, open);
        }
        Ok(())
    }

    /// Starts a lecture at a slide. The caller has entered the projector view.
    pub(super) fn start_lecture(&mut self, lecture: Lecture, slide: usize) {
        self.modal.close(Modal::LectureEditor);
        self.modal.close(Modal::SlideList);
        self.go_to_step(self.stage.learning.in_lecture(Rc::new(lecture), slide));
    }
}
