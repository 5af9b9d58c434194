//! Navigation through views and lessons.

use quorate_core::msg;
use quorate_session::search::SearchIntent;
use quorate_session::{Document, View};

use super::LearnIntent;
use super::challenge::ChallengeAttempt;
use super::position::{Answer, CoursePosition};
use crate::activity::{Activity, RunState};
use crate::extension::Controller;
use crate::homework::state::progress;
use crate::lecture::state::SlideControls;

impl Controller<'_> {
    /// Switches to the view that the user asks for.
    pub(crate) fn request_view(&mut self, view: View) {
        match view {
            View::Explore => self.explore(),
            View::Guided | View::Present => self.switch_view(view),
        }
    }

    pub(crate) fn switch_view(&mut self, mut view: View) {
        self.close_navigation();
        let (old_view, state) = (self.player.view(), self.state_mut());
        if old_view == View::Present && view == View::Guided && !state.activity.is_lesson() {
            view = View::Explore;
        }
        if view != View::Present {
            // A slide defined in a lecture file is not part of any lesson, so there is no lesson to
            // return to.
            let was_custom_slide = state.end_lecture();
            if was_custom_slide {
                view = View::Explore;
            }
            state.intersection = None;
        }
        let was_playing = self.player.active_run.is_playing();
        self.player.switch_view(view);
        self.classroom.slides = SlideControls::default();
        self.follow_view();
        // A lesson pauses by itself at its question.
        if self.state().activity.is_lesson() {
            self.player.active_run.set_playing(was_playing);
        }
        if view == View::Guided {
            self.show_lesson();
        }
    }

    /// Continues the current lesson step. Restarts it if the user has changed its run or played
    /// past its unanswered question.
    pub(crate) fn show_lesson(&mut self) {
        self.leave_practice_for_lesson();
        let scene = self.scene();
        let is_replaced = scene.position.step().is_some() && scene.shown_step().is_none();
        let question_time = scene.hidden().question_time();
        if is_replaced || question_time.is_some_and(|time| scene.active.now() > time) {
            self.go_to_step(scene.position.restarted());
        } else if scene.stop().is_some() && !scene.is_asking() && !self.player.reduced_motion() {
            self.player.active_run.play();
        }
    }

    pub(crate) fn on_learn(&mut self, intent: LearnIntent) {
        let is_presenting = self.player.view() == View::Present;
        let position = self.position();
        match intent {
            LearnIntent::Guess(option) => self.answer(Answer::Guessed(option)),
            LearnIntent::Reveal => self.answer(Answer::Revealed),
            LearnIntent::Skip => {
                if let Some(stop) = self.scene().stop() {
                    self.player.replay_to(stop.at);
                }
            }
            // A presentation does not continue into the next lesson.
            LearnIntent::Next
                if is_presenting && position.slide_index() + 1 >= position.slides().len() =>
            {
                if let Some(presented) = &mut self.state_mut().position.lecture_position
                    && !presented.is_closing
                {
                    presented.is_closing = true;
                } else {
                    self.player.offer_to_end(msg!("presentation.last_slide"));
                }
            }
            LearnIntent::Next => self.go_to_step(position.next()),
            LearnIntent::GoTo(step) => self.go_to_step(CoursePosition::at(step)),
            LearnIntent::Return => {
                // A presentation has no card.
                if is_presenting {
                    self.switch_view(View::Explore);
                }
                self.go_to_step(self.position().restarted());
            }
            LearnIntent::StartChallenge(index) => self.start_challenge(index),
            LearnIntent::GiveUp => self.search_challenge(),
        }
    }

    pub(crate) fn answer(&mut self, answer: Answer) {
        let position = &mut self.state_mut().position;
        if position.answer.is_none() && !position.answer_shown {
            position.answer = Some(answer);
            self.player.active_run.play();
            if self.player.embedded().is_none() {
                progress::save_step(self.position(), &*self.classroom.storage);
            }
        }
    }

    /// Starts a lesson step or slide. At the end of a lesson the last run stays on screen.
    pub(crate) fn go_to_step(&mut self, position: CoursePosition) {
        self.classroom.slides = SlideControls::default();
        if self.player.view() == View::Explore {
            self.enter_view(View::Guided);
        }
        self.close_navigation();
        self.player.side_panel.reset();
        if self.player.embedded().is_none() {
            progress::save_step(&position, &*self.classroom.storage);
        }
        let paused = self.player.view() == View::Present
            || self.player.embedded().is_some()
            || self.player.reduced_motion();
        if self.open_step(&position, paused) {
            return;
        }
        // Only built-in lessons count towards progress.
        if position.built_in_step().is_some() {
            self.classroom
                .completed_lessons
                .insert(&position.lesson.id, &*self.classroom.storage);
        }
        self.show_lesson_end(position);
    }

    /// Opens the step that a URL names. The one after the last is the end of the lesson, which a
    /// URL shows without completing the lesson.
    pub(crate) fn go_to_linked_step(&mut self, start: &CoursePosition, step: usize) {
        self.go_to_step(start.at_slide(step));
        if step == start.lesson.steps.len() {
            self.player.active_run.pause();
            self.show_lesson_end(start.at_step(step));
        }
    }

    fn show_lesson_end(&mut self, position: CoursePosition) {
        let state = self.state_mut();
        (state.position, state.is_step_run) = (position, false);
        if let Activity::Sandbox | Activity::Challenge(_) = state.activity {
            state.activity = Activity::Lesson;
        }
        self.follow_view();
        self.player.close_comparison();
        self.player.active_run.clear_request_choice();
        self.player.active_run.clear_selection();
    }

    /// Starts a challenge of the current lesson.
    pub(crate) fn start_challenge(&mut self, index: usize) {
        self.start_challenge_of(&self.position().clone(), index);
    }

    pub(crate) fn start_challenge_of(&mut self, position: &CoursePosition, index: usize) {
        if let Some(attempt) = ChallengeAttempt::new(&position.lesson, index) {
            let challenge = attempt.challenge();
            let (document, start) = (
                Document::new(challenge.scenario.clone()),
                challenge.start_time,
            );
            let state = RunState::new(position.clone(), Activity::Challenge(attempt));
            self.load(document, state);
            self.player.replay_to(start);
            self.enter_view(View::Explore);
            self.player
                .active_run
                .set_playing(!self.player.reduced_motion());
        }
    }

    /// Restarts the current challenge and lets the model checker attempt it.
    fn search_challenge(&mut self) {
        let Some(index) = self
            .state()
            .activity
            .challenge()
            .map(ChallengeAttempt::index)
        else {
            return;
        };
        self.start_challenge(index);
        for intent in [
            SearchIntent::Open,
            SearchIntent::Configure,
            SearchIntent::Start,
        ] {
            if let Err(error) = self.player.on_search(intent) {
                self.player.toasts.error(error);
            }
        }
    }

    /// An embedded page replaces the question with its answer, so rewinding to before the question
    /// must clear the answer.
    pub(crate) fn follow_rewind(&mut self) {
        let (now, is_embedded) = (
            self.player.active_run.now(),
            self.player.embedded().is_some(),
        );
        let state = self.state_mut();
        let has_rewound = now < std::mem::replace(&mut state.cursor_time, now);
        let is_before_question = state
            .position
            .step()
            .is_some_and(|step| now < step.question.ask_at);
        if has_rewound && is_before_question && is_embedded {
            state.position = state.position.restarted();
        }
    }
}
