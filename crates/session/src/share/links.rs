//! Builds links to the current state of a run.

use quorate_course::exercise::coding;
use quorate_course::lecture::Shows;
use quorate_course::lesson::{self, Place};
use quorate_sim::scenario::permalink;

use super::is_for_phones;
use super::url::Address;
use crate::course::lesson::LessonState;
use crate::{Storage, storage};

/// The URLs at which this page can be reached.
pub(crate) struct PageUrls {
    own: String,
    /// Entered by the user if other devices cannot reach the page's own URL.
    public: Option<String>,
}

impl PageUrls {
    pub fn new(own: String, storage: &dyn Storage) -> PageUrls {
        let public = storage.get(storage::PUBLIC);
        let public = public.as_deref().and_then(parse_public);
        PageUrls { own, public }
    }

    pub fn own(&self) -> &str {
        &self.own
    }

    pub fn public(&self) -> &str {
        self.public.as_ref().unwrap_or(&self.own)
    }

    pub fn set_public(&mut self, input: &str, storage: &dyn Storage) {
        storage.set(storage::PUBLIC, input.trim());
        self.public = parse_public(input);
    }
}

fn parse_public(input: &str) -> Option<String> {
    let page = input.trim().split(['?', '#']).next().unwrap_or_default();
    is_for_phones(page).then(|| page.to_owned())
}

/// Updates the query of `page`: it names a lesson file and its step only while that step is shown.
pub(crate) fn with_current_query(page: &str, lesson: LessonState) -> String {
    let Some((page, query)) = page.split_once('?') else {
        return page.to_owned();
    };
    let learning = &lesson.stage().learning;
    let is_in_file = lesson.is_on_lesson() && learning.place().is_none();
    let mut parts: Vec<&str> = query.split('&').collect();
    parts.retain(|part| !part.starts_with("beat=") && (is_in_file || !part.starts_with("lesson=")));
    let beat = format!("beat={}", learning.beat_index + 1);
    if parts.iter().any(|part| part.starts_with("lesson=")) {
        parts.push(&beat);
    }
    if parts.is_empty() {
        page.to_owned()
    } else {
        format!("{page}?{}", parts.join("&"))
    }
}

/// Returns the URL fragment for the current position in the run.
pub(crate) fn current_address(lesson: LessonState) -> Address {
    let stage = lesson.stage();
    let mut address = Address {
        scenario: permalink::encode_run(&stage.run().tree()),
        moment: Some(stage.run().moment()),
        beside: stage.comparison.encode(),
        task: stage
            .mode
            .exercise()
            .and_then(|it| coding::in_link(&it.task)),
        ..Address::default()
    };
    let learning = &stage.learning;
    let slide = learning.of_lecture();
    let is_custom_slide = slide.is_some_and(|slide| matches!(slide.beat, Shows::Own(_)));
    if let Some(opened) = &stage.opened {
        address.story = opened.story.clone();
    } else if lesson.active_beat().is_some() && !is_custom_slide {
        // A built-in question is linked by name, any other with its full text.
        address.ask = learning.place().and_then(Place::name);
        if address.ask.is_none() {
            let story = lesson::story_of(&learning.lesson, learning.beat_index);
            address.story = story.as_ref().and_then(permalink::encode_story);
        }
    }
    address
}
