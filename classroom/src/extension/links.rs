//! The classroom's part of a link.
//!
//! - `question=LESSON/STEP`: a question from a built-in lesson
//! - `slide=NUMBER`: the title, captions and question of a slide of the built-in lecture
//! - `task=TASK`: a programming task: the name of a built-in one, or a complete encoded one
//! - `exercise=QUESTION`: a question about the run's initial state, whose answers are then hidden

use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_grader::task;
use quorate_session::View;
use quorate_session::extension::{LinkParts, LinkPurpose, OpenedLink};
use quorate_session::files::OpenedScenario;
use quorate_session::navigation::location::Location;
use quorate_sim::scenario::quiz::Narration;
use quorate_sim::scenario::{Scenario, permalink};

use super::Controller;
use super::location::ContentNames;
use crate::activity::{Activity, Scene};
use crate::figure::state::{Figure, Mode};
use crate::homework::state::task::TaskAttempt;
use crate::lecture::{self, Slide, SlideContent};
use crate::lesson::state::position::CoursePosition;
use crate::lesson::{self, StepIndex};
use crate::overlap::design::Design;

const QUESTION: &str = "question";
const SLIDE: &str = "slide";
const TASK: &str = "task";
const EXERCISE: &str = "exercise";
pub(super) const EXTRAS: [&str; 4] = [QUESTION, SLIDE, TASK, EXERCISE];

pub(super) fn parts(scene: Scene<'_>, purpose: LinkPurpose<'_>, names: &ContentNames) -> LinkParts {
    let (position, slide) = (scene.position, scene.position.lecture_slide());
    let is_at_step = match purpose {
        // The run may have been in another activity at the time of the visit.
        LinkPurpose::Visit(location) => {
            location.step.is_some() && position.step().is_some() && scene.is_step_unchanged()
        }
        LinkPurpose::Recovery | LinkPurpose::Sharing => scene.shown_step().is_some(),
    };
    let is_custom_slide =
        slide.is_some_and(|slide| matches!(slide.content, SlideContent::Custom(_)));
    let has_question = is_at_step && scene.active.source_file.is_none() && !is_custom_slide;

    // Link a built-in question by name. Any other question is included in full.
    let question = position
        .built_in_step()
        .and_then(StepIndex::name)
        .filter(|_| has_question);
    // The texts of a built-in slide would not fit in a QR code, so it is linked by number.
    let shared_slide = slide.filter(|_| is_at_step && matches!(purpose, LinkPurpose::Sharing));
    let slide_number = shared_slide.and_then(built_in_slide_number);
    let narration = if has_question && question.is_none() {
        lesson::narration_for(&position.lesson, position.step_index)
    } else {
        let own_slide = shared_slide.filter(|_| slide_number.is_none());
        own_slide.and_then(Slide::narration)
    };
    let encoded_narration = narration.as_ref().and_then(permalink::encode_narration);
    let omission = narration.and_then(|narration| {
        if encoded_narration.is_none() && narration != Narration::default() {
            return Some(msg!("share.without_narration"));
        }
        let is_left_out = position.step()?.has_question() && narration.question.is_none();
        is_left_out.then(|| msg!("share.without_question"))
    });
    let attempt = scene.activity.task();
    let task = attempt.and_then(|attempt| task::to_link(&attempt.task));
    // The run on screen executes the user's program, which may be a solution.
    let substitute = attempt
        .filter(|_| matches!(purpose, LinkPurpose::Sharing))
        .map(|attempt| attempt.task.scenario(&attempt.task.starter.program));
    let omission = match (&substitute, &task) {
        (Some(_), Some(_)) => Some(msg!("share.without_program")),
        (Some(_), None) => Some(msg!("share.without_task")),
        (None, _) => omission,
    };
    let figure = scene
        .activity
        .figure()
        .filter(|figure| figure.mode != Mode::Editing);
    let exercise = figure.map(|figure| figure.exercise.question.id().to_owned());
    let extras = [
        (QUESTION, question),
        (SLIDE, slide_number),
        (TASK, task),
        (EXERCISE, exercise),
    ];
    // A design covers the run, and the address bar has it in any case.
    let design = scene
        .design()
        .filter(|_| matches!(purpose, LinkPurpose::Sharing));
    LinkParts {
        substitute,
        extras: extras
            .into_iter()
            .filter_map(|(name, value)| Some((name.to_owned(), value?)))
            .collect(),
        narration: encoded_narration,
        query: design
            .map(Design::query)
            .or_else(|| hosted_lesson_query(scene, names)),
        omission,
    }
}

/// Returns the number of the built-in slide that shows the audience the same as `slide`.
fn built_in_slide_number(slide: &Slide) -> Option<String> {
    let is_same =
        |other: &Slide| other.content == slide.content && other.captions == slide.captions;
    let index = lecture::built_in().slides.iter().position(is_same)?;
    Some((index + 1).to_string())
}

/// Returns the texts of the built-in slide with this number, if its run is that of `scenario`.
fn built_in_slide_file(number: &str, scenario: &Scenario) -> Option<OpenedScenario> {
    let index = number.parse::<usize>().ok()?.checked_sub(1)?;
    let slide = lecture::built_in().slides.get(index)?;
    let step = slide
        .content
        .step()
        .filter(|step| step.scenario == *scenario)?;
    let file = slide.narration()?.into_file(step.scenario.clone()).ok()?;
    Some(OpenedScenario::unchecked(file))
}

/// Returns the query of the step on screen if its lesson was fetched from a URL. A link needs it,
/// because its fragment holds only the current question.
fn hosted_lesson_query(scene: Scene<'_>, names: &ContentNames) -> Option<String> {
    let position = scene.position;
    if position.built_in_step().is_some() || position.lecture().is_some() {
        return None;
    }
    scene.shown_step()?;
    let location = Location {
        view: View::Guided,
        content: Some(names.lesson(&position.lesson)?),
        step: Some(position.step_index),
    };
    Some(location.query())
}

impl Controller<'_> {
    /// Opens the task, exercise and question of the link whose run is active. After a reload, which
    /// is not a fresh visit, the user's progress in them is kept.
    pub(super) fn open_link(&mut self, link: OpenedLink<'_>, is_fresh_visit: bool) {
        // A link says which task its program belongs to, even if that program was running before.
        if self.scene().activity.task().is_some() {
            self.end_activity();
        }
        self.classroom.run.editor.discard();
        if let Some(question_id) = link.fragment.extra(EXERCISE)
            && self.classroom.figure().is_some()
        {
            let active = &self.player.active_run;
            let looks = (active.layout, active.selection);
            self.recognize_figure(Some(question_id));
            let active = &mut self.player.active_run;
            (active.layout, active.selection) = looks;
        }
        let active = &mut self.player.active_run;
        let slide = link.fragment.extra(SLIDE);
        let slide = slide.and_then(|number| built_in_slide_file(number, &active.initial_scenario));
        let has_slide = slide.is_some();
        if has_slide {
            active.set_source_file(slide);
        }
        let question = self.linked_question(link).unwrap_or_else(|error| {
            self.reject_link(error);
            None
        });
        match link.fragment.extra(TASK).map(task::from_link) {
            // If the link holds the task's starter code, open the user's saved solution instead, if
            // there is one.
            Some(Ok(task))
                if is_fresh_visit
                    && self.player.active_run.program() == Some(&task.starter.program) =>
            {
                self.start_task(TaskAttempt::new(task));
            }
            Some(Ok(task)) => self.classroom.run.activity = Activity::Task(TaskAttempt::new(task)),
            Some(Err(error)) => self.reject_link(error),
            None => {}
        }
        // A narration has the question in full.
        let has_question = question.is_some() || link.fragment.narration.is_some();
        // Actions and branches may have changed the answer.
        if let Some(question) = question.filter(|_| is_fresh_visit && !link.is_modified) {
            let opened = self.player.active_run.source_file.take();
            self.go_to_step(question);
            self.player.active_run.set_source_file(opened);
            self.player.history.clear_undo();
        }
        if is_fresh_visit {
            let is_asking = self.classroom.figure().is_some_and(Figure::is_asking);
            for (name, is_found) in [
                (EXERCISE, is_asking),
                (QUESTION, has_question),
                (SLIDE, has_slide),
            ] {
                if let Some(value) = link.fragment.extra(name).filter(|_| !is_found) {
                    let part = format!("{name}={value}");
                    self.player.report_ignored(&part, key!("url.question"));
                }
            }
        }
    }

    /// Returns the question that a link includes or names, as a position in a lesson.
    fn linked_question(
        &self,
        link: OpenedLink<'_>,
    ) -> Result<Option<CoursePosition>, LocalizedMsg> {
        let active = &self.player.active_run;
        let has_texts = link.fragment.narration.is_some() || link.fragment.extra(SLIDE).is_some();
        if let Some(file) = active.file().filter(|_| has_texts) {
            let lesson = lesson::from_quiz(file).map(lesson::open).transpose()?;
            return Ok(lesson.map(CoursePosition::start));
        }
        let index = link.fragment.extra(QUESTION).and_then(StepIndex::from_name);
        let is_same_run = |index: &StepIndex| {
            index
                .step()
                .is_some_and(|step| step.scenario == *active.initial_scenario)
        };
        Ok(index.filter(is_same_run).map(CoursePosition::at))
    }

    fn reject_link(&mut self, error: LocalizedMsg) {
        self.player
            .toasts
            .error(msg!("toast.bad_link", reason = error));
    }
}
