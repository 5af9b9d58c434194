//! Links that open a failing run in the web app.

use quorate_core::i18n::{Lang, render};
use quorate_sim::scenario::file::{Caption, MAX_TEXT_CHARS};
use quorate_sim::scenario::permalink;
use quorate_sim::scenario::quiz::Narration;

use super::{Format, printable};
use crate::task::Failure;

/// A step limit that every run is within, so that only the time selects the position.
const ANY_STEP: u64 = u64::MAX;

impl Format<'_> {
    /// Returns a link to the moment of a failure, with the reason as a caption. Returns `None` if
    /// the program did not run.
    ///
    /// The link does not name the task, so that it leaves the reader's own attempt untouched.
    pub fn replay_link(&self, failure: &Failure) -> Option<String> {
        let replay = failure.replay.as_ref()?;
        let reason = printable(&render(&failure.reason, self.lang));
        let mut caption = Caption {
            at: replay.at,
            ..Caption::default()
        };
        let text = match self.lang {
            Lang::En => &mut caption.en,
            Lang::Zh => &mut caption.zh,
        };
        text.extend(reason.chars().take(MAX_TEXT_CHARS));
        let narration = permalink::encode_narration(&Narration {
            captions: vec![caption],
            ..Narration::default()
        })?;
        let page = self.page_url;
        let at_micros = replay.at.0;
        let run = permalink::encode(&replay.scenario);
        Some(format!(
            "{page}#s={run}&at={ANY_STEP}.{at_micros}&narration={narration}"
        ))
    }
}
