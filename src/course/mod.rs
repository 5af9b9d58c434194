//! Components for lessons, exercises and lectures.

pub mod card;
pub mod embedded_quiz;
pub mod exercise;
pub mod lecture_editor;
pub mod presentation;
pub mod task;

use quorate_core::i18n::{Lang, t};
use quorate_core::key;
use quorate_course::lecture::Slide;
use quorate_course::lesson::{self, LessonStep};
use quorate_run::PROTOCOLS;

pub use card::LessonCard;
pub use embedded_quiz::embedded_quiz;
pub use lecture_editor::LectureEditor;
pub use presentation::{SlideList, closing_slide, lettered_options, presentation_header};
pub use task::challenge_banner;

/// Returns a step's question, falling back to its card text and then to its protocol's name.
pub fn step_title(step: &LessonStep, lang: Lang) -> String {
    let mut text = [&step.ask, &step.card].into_iter();
    if let Some(text) = text.find(|text| !text.is_empty()) {
        return text.in_lang(lang).to_owned();
    }
    let mut protocols = PROTOCOLS.iter();
    let protocol = protocols.find(|(id, ..)| *id == step.run.protocol);
    protocol.map_or(String::new(), |(_, name, _)| t(lang, *name).to_owned())
}

pub fn slide_title(slide: &Slide, lang: Lang) -> String {
    match slide.content.step() {
        _ if slide.overlap => t(lang, key!("intersection.title")).to_owned(),
        Some(step) => step_title(step, lang),
        None => String::new(),
    }
}

/// Returns the number of lessons in the course, including planned ones.
pub fn lesson_count() -> u32 {
    (lesson::all().len() + lesson::planned().len()) as u32
}
