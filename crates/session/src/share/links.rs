//! Builds links to the current state of a run.

use quorate_course::lecture::SlideContent;
use quorate_course::lesson::{self, StepIndex};
use quorate_course::task;
use quorate_sim::scenario::permalink;

use super::is_reachable_url;
use super::url::UrlFragment;
use crate::course::lesson::LessonState;
use crate::{Storage, storage};

/// The URLs at which this page can be reached.
pub(crate) struct PageUrls {
    /// The URL that the page was loaded from.
    own: String,
    /// Entered by the user if other devices cannot reach the page's own URL.
    public: Option<String>,
}

impl PageUrls {
    pub(crate) fn new(own: String, storage: &dyn Storage) -> PageUrls {
        let public = storage.get(storage::PUBLIC_URL_KEY);
        let public = public.as_deref().and_then(parse_public);
        PageUrls { own, public }
    }

    pub(crate) fn own(&self) -> &str {
        &self.own
    }

    pub(crate) fn public(&self) -> &str {
        self.public.as_ref().unwrap_or(&self.own)
    }

    pub(crate) fn set_public(&mut self, input: &str, storage: &dyn Storage) {
        storage.set(storage::PUBLIC_URL_KEY, input.trim());
        self.public = parse_public(input);
    }
}

fn parse_public(input: &str) -> Option<String> {
    let page = input.trim().split(['?', '#']).next().unwrap_or_default();
    is_reachable_url(page).then(|| page.to_owned())
}

/// Updates the query of `page`: it names a lesson file and its step only while that step is shown.
pub(crate) fn with_current_query(page: &str, lesson: LessonState) -> String {
    let Some((page, query)) = page.split_once('?') else {
        return page.to_owned();
    };
    let position = &lesson.active().position;
    let is_in_file = lesson.is_run_unchanged() && position.built_in_step().is_none();
    let mut parts: Vec<&str> = query.split('&').collect();
    let is_step = |part: &str| part.starts_with("step=") || part.starts_with("beat=");
    parts.retain(|part| !is_step(part) && (is_in_file || !part.starts_with("lesson=")));
    let step_param = format!("step={}", position.step_index + 1);
    if parts.iter().any(|part| part.starts_with("lesson=")) {
        parts.push(&step_param);
    }
    if parts.is_empty() {
        page.to_owned()
    } else {
        format!("{page}?{}", parts.join("&"))
    }
}

/// Returns the URL fragment for the current position in the run.
pub(crate) fn current_fragment(lesson: LessonState) -> UrlFragment {
    let active = lesson.active();
    let run_link = active.run_link();
    let mut fragment = UrlFragment {
        scenario: run_link.encoded_run,
        position: run_link.position,
        comparison: active.comparison.encode(),
        task: active
            .mode
            .task_attempt()
            .and_then(|attempt| task::to_link(&attempt.task)),
        ..UrlFragment::default()
    };
    let position = &active.position;
    let slide = position.lecture_slide();
    let is_custom_slide =
        slide.is_some_and(|slide| matches!(slide.content, SlideContent::Custom(_)));
    if let Some(source_file) = &active.source_file {
        fragment.narration = source_file.narration.clone();
    } else if lesson.active_step().is_some() && !is_custom_slide {
        // A built-in question is linked by name, any other with its full text.
        fragment.question = position.built_in_step().and_then(StepIndex::name);
        if fragment.question.is_none() {
            let narration = lesson::narration_for(&position.lesson, position.step_index);
            fragment.narration = narration.as_ref().and_then(permalink::encode_narration);
        }
    }
    fragment
}
