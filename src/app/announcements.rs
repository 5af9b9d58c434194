//! What screen readers announce: the status, and what it may not report, such as a selection, an action
//! or a step by one event.

use std::cell::Cell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use quorate_core::i18n::{render, render_capitalized, t};
use quorate_core::msg;
use quorate_render::stage::TextForm;
use quorate_session::suggestion::Suggestion;
use quorate_session::{Announcement, Selection};
use quorate_view::diagram::{message_detail, retained_event};
use yew::prelude::*;

use super::App;
use crate::inspector;
use crate::widgets::endpoint_name;

/// Text is removed after this time. A screen reader would otherwise repeat it whenever a dialog closes.
const LIFETIME_MS: u32 = 3_000;
const MIN_STATUS_INTERVAL_MS: f64 = 2_000.0;

/// An invisible element whose text screen readers announce.
#[derive(Clone, Default)]
pub(super) struct LiveRegion {
    node: NodeRef,
    expiry: Rc<Cell<Option<Timeout>>>,
}

impl LiveRegion {
    pub(super) fn view(&self, test_id: &'static str) -> Html {
        html! { <p class="sr-only" aria-live="polite" data-testid={test_id} ref={self.node.clone()} /> }
    }

    pub(super) fn say(&self, text: &str) {
        if let Some(node) = self.node.get()
            && !text.is_empty()
            && node.text_content().as_deref() != Some(text)
        {
            node.set_text_content(Some(text));
            let clear = move || node.set_text_content(None);
            self.expiry.set(Some(Timeout::new(LIFETIME_MS, clear)));
        }
    }
}

/// Joins the lines of `current` that are not in `previous`.
pub(super) fn news(previous: &[String], current: &[String]) -> String {
    let mut news = String::new();
    for line in current.iter().filter(|line| !previous.contains(line)) {
        // Speech pauses only at punctuation.
        let has_pause = line
            .trim_end()
            .ends_with(['.', '?', '!', ':', '。', '？', '！', '：']);
        news.push_str(line);
        news.push_str(if has_pause { " " } else { ". " });
    }
    news
}

/// Announces what has changed in the status, at a limited rate.
#[derive(Default)]
pub(super) struct LiveStatus {
    pub region: LiveRegion,
    pub current: Vec<String>,
    /// The status at the last announcement.
    announced: Vec<String>,
    announced_ms: f64,
}

impl LiveStatus {
    pub(super) fn is_pending(&self) -> bool {
        self.announced != self.current
    }

    pub(super) fn update(&mut self, now_ms: f64) {
        if self.is_pending() && now_ms - self.announced_ms >= MIN_STATUS_INTERVAL_MS {
            self.region.say(&news(&self.announced, &self.current));
            self.announced.clone_from(&self.current);
            self.announced_ms = now_ms;
        }
    }
}

impl App {
    /// Returns the spoken status. The last suggestion is only a question, so the name of its button follows.
    pub(super) fn spoken_status(&self) -> Vec<String> {
        let mut lines = self.session.spoken_status();
        if let Some(link) = &self.links.further_reading
            && !lines.is_empty()
            && self.session.shown_suggestion() == Some(Suggestion::Lesson)
        {
            let button = msg!("suggestion.lesson.button", label = link.label);
            lines.push(render(&button, self.session.lang()));
        }
        lines
    }

    pub(super) fn announce(&self, announcement: Announcement) {
        let lines = match announcement {
            Announcement::Selection => vec![self.describe_selection()],
            Announcement::LastEvents(count) => self.describe_last_events(count as u64),
            Announcement::Text(key) => vec![t(self.session.lang(), key).to_owned()],
        };
        self.announcer.say(&news(&[], &lines));
    }

    fn describe_last_events(&self, count: u64) -> Vec<String> {
        let run = self.session.active_run().focused().run();
        let end = run.position().step;
        let events = (end.saturating_sub(count)..end).filter_map(|step| retained_event(run, step));
        let lang = self.session.lang();
        events
            .map(|event| render_capitalized(&event.description, lang))
            .collect()
    }

    fn describe_selection(&self) -> String {
        let lang = self.session.lang();
        let selection = self.session.active_run().selection();
        let focused = self.session.active_run().focused();
        let cluster = &focused.panels().cluster;
        let layout = self.session.active_run().layout();
        let describe = |endpoint| {
            let text = TextForm::new(cluster, layout, false, lang);
            text.endpoint(endpoint).cloned()
        };
        let description = match selection {
            Selection::Node(id) => describe(id.into()),
            Selection::Client(id) => describe(id.into()),
            Selection::Message(id) => message_detail(focused.run(), id).map(|detail| {
                let (from, to) = (detail.key.from, detail.key.to);
                let label = render(&detail.view.label, lang);
                let (from, to) = (endpoint_name(from, lang), endpoint_name(to, lang));
                format!("{label}: {from} → {to}")
            }),
            Selection::Link(..) | Selection::Nodes(_) | Selection::Nothing => None,
        };
        description.unwrap_or_else(|| inspector::title(selection, lang))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn news_omit_old_lines_and_separate_the_others() {
        let previous = ["Who leads?", "Wait."].map(String::from);
        let current = ["Who leads?", "Incorrect", "Node 2 does."].map(String::from);
        assert_eq!(news(&previous, &current), "Incorrect. Node 2 does. ");
        assert_eq!(news(&current, &current), "");
    }
}
