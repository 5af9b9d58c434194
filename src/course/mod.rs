//! Components for lessons, exercises and lectures.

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

/// Returns a step's question, falling back to its card text and then to its protocol's name.
pub fn name_of(beat: &Beat, lang: Lang) -> String {
    let mut words = [&beat.ask, &beat.card].into_iter();
    if let Some(words) = words.find(|words| !words.is_empty()) {
        return words.in_lang(lang).to_owned();
    }
    let mut protocols = PROTOCOLS.iter();
    let protocol = protocols.find(|(id, ..)| *id == beat.run.protocol);
    protocol.map_or(String::new(), |(_, name, _)| t(lang, *name).to_owned())
}

pub fn called(moment: &Moment, lang: Lang) -> String {
    match moment.beat.beat() {
        _ if moment.overlap => t(lang, key!("overlap.title")).to_owned(),
        Some(beat) => name_of(beat, lang),
        None => String::new(),
    }
}

/// Returns the number of lessons in the course, including planned ones.
pub fn of_all() -> u32 {
    (lesson::all().len() + lesson::coming().len()) as u32
}
