//! Lessons: where one is in them, and the card beside the stage.

pub mod card;
pub mod embedded_quiz;
pub mod exercise;
pub mod lecture_editor;
pub mod presentation;
pub mod task;

use quorate_core::i18n::{Lang, t};
use quorate_core::key;
use quorate_course::lecture::Moment;
use quorate_course::lesson::{self, Beat};
use quorate_run::PROTOCOLS;

pub use card::Card;
pub use embedded_quiz::framed;
pub use lecture_editor::Desk;
pub use presentation::{MomentList, closing, head, letters};
pub use task::task_line;

/// What a beat is called: its question, or else what is to be seen, or at least which protocol runs.
pub fn name_of(beat: &Beat, lang: Lang) -> String {
    let mut words = [&beat.ask, &beat.card].into_iter();
    if let Some(words) = words.find(|words| !words.is_empty()) {
        return words.in_lang(lang).to_owned();
    }
    let mut protocols = PROTOCOLS.iter();
    let protocol = protocols.find(|(id, ..)| *id == beat.run.protocol);
    protocol.map_or(String::new(), |(_, name, _)| t(lang, *name).to_owned())
}

/// What a moment of a lecture is called.
pub fn called(moment: &Moment, lang: Lang) -> String {
    match moment.beat.beat() {
        _ if moment.overlap => t(lang, key!("overlap.title")).to_owned(),
        Some(beat) => name_of(beat, lang),
        None => String::new(),
    }
}

/// How many lessons the course has, with those that are still to come.
pub fn of_all() -> u32 {
    (lesson::all().len() + lesson::coming().len()) as u32
}
