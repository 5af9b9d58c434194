//! Generates the *plain pages* of the built-in lectures: a page for each question and a handout for each
//! lecture, in both languages.
//!
//! They are static HTML with inline pictures and one small style sheet. They need no script, so a slide's QR
//! code opens in a moment on a slow phone. The texts come from the lecture files, and the pictures from the
//! code that draws the app's stage.
//!
//! The same code also draws the stills with which a lesson opens while the app loads.

mod accessibility;
mod document;
mod handout;
mod links;
mod opening;
pub mod pictures;
mod question;
mod reading;
mod text;

use std::collections::BTreeMap;

use quorate_classroom::lecture::built_in;
use quorate_classroom::lecture::plain_pages::QuestionPage;
use quorate_classroom::lesson;
use quorate_core::i18n::Lang;
use quorate_session::share::plain_page_path;

/// Returns the contents of each file, by its path relative to the app's directory.
///
/// The protocols of the lectures and lessons must have been [installed](quorate_run::registry::install).
pub fn files() -> BTreeMap<String, String> {
    let mut files = BTreeMap::from(document::shared_files());
    for lecture in built_in::all() {
        for lang in Lang::ALL {
            let questions =
                QuestionPage::all_of(lecture).map(|page| question::document(page, lang));
            for document in questions.chain([handout::document(lecture, lang)]) {
                files.insert(plain_page_path(&document.name, lang), document.render());
            }
        }
    }
    for (index, lesson) in lesson::all().iter().enumerate() {
        for lang in Lang::ALL {
            let path = plain_page_path(&format!("lesson-{}", lesson.id), lang);
            files.insert(path, opening::stills(index, lang));
        }
    }
    for document in Lang::ALL.map(accessibility::document) {
        files.insert(
            plain_page_path(&document.name, document.lang),
            document.render(),
        );
    }
    files
}
