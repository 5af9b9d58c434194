//! The components for presenting and editing lectures.

mod editor;
mod lesson_list;
mod presentation;
mod slide_form;
pub(crate) mod speaker;
mod text_slide;

use quorate_app::app::App;
use quorate_core::i18n::{Lang, t};
use quorate_core::{key, msg};
use quorate_run::registry;
use quorate_session::View;
use yew::prelude::*;

use crate::extension::{ClassroomSession as _, dialogs};
use crate::lecture::Slide;
use crate::lesson::state::position::CoursePosition;
use crate::lesson::{LessonStep, plain_text};
use editor::LectureEditor;
pub(crate) use editor::unreadable_notices;
use presentation::{SlideList, closing_slide};
pub(crate) use presentation::{
    has_question_column, question_card, shown_question, slide_counter, slide_heading, slide_text,
};
use text_slide::{opening_slide, text_slide};

/// Renders the slides without a run and the dialogs, and keeps the speaker window up to date.
pub(crate) fn overlays(app: &App) -> Html {
    let session = app.session();
    let classroom = app.session().classroom();
    let lectures = &classroom.lectures;
    let is_editing = *session.modal() == dialogs::LECTURE_EDITOR;
    let file_error = session.files().error().cloned();
    let file_error = file_error.map(|reason| msg!("file.rejected", reason = reason));
    let error = lectures
        .error()
        .cloned()
        .or(file_error)
        .filter(|_| is_editing);
    let (scene, lang) = (session.scene(), session.lang());
    html! {
        <>
            { scene.opening_lecture().map(|lecture| opening_slide(lecture, lang)) }
            if let Some(lecture) = scene.closing_lecture() {
                { closing_slide(lecture, session, &app.context()) }
            }
            { scene.text_slide().map(|slide| text_slide(slide, scene.shown_lines().len(), lang)) }
            <SlideList open={*session.modal() == dialogs::SLIDE_LIST} position={scene.position.cloned()} />
            <LectureEditor open={is_editing} lecture={lectures.selected().filter(|_| is_editing).cloned()}
                slide={lectures.selected_slide()} lists_lessons={lectures.is_listing_lessons()}
                can_undo={lectures.can_undo()} unsaved={lectures.is_unsaved()}
                conflict={lectures.conflict_notice()} {error} unreadable={lectures.unreadable()} />
            if session.view() == View::Present { { speaker::sender(app) } }
        </>
    }
}

/// Returns a step's question, falling back to its card text and then to its protocol's name.
pub(crate) fn step_title(step: &LessonStep, lang: Lang) -> String {
    let mut text = [&step.question.prompt, &step.card].into_iter();
    if let Some(text) = text.find(|text| !text.is_empty()) {
        return text.in_lang(lang).to_owned();
    }
    let protocol = registry::definition(&step.scenario.protocol);
    protocol.map_or_default(|protocol| t(lang, protocol.name).to_owned())
}

pub(crate) fn slide_title(slide: &Slide, lang: Lang) -> String {
    match slide.content.step() {
        _ if !slide.heading.is_empty() => plain_text(slide.heading.in_lang(lang)),
        _ if slide.shows_intersection => t(lang, key!("intersection.title")).to_owned(),
        Some(step) => step_title(step, lang),
        None => String::new(),
    }
}

/// Returns the title of the slide or step with this index, if there is one.
fn title_at(position: &CoursePosition, index: usize, lang: Lang) -> Option<String> {
    Some(match position.lecture() {
        Some(lecture) => slide_title(lecture.slides.get(index)?, lang),
        None => step_title(position.lesson.steps.get(index)?, lang),
    })
}
