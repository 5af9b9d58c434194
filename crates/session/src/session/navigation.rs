//! Keeps the URL and the browser's history in sync with the session, and handles the Back and
//! Forward buttons.

use quorate_core::i18n::t;
use quorate_core::key;

use super::Session;
use crate::navigation::history::{Arrival, Dialog, History, Visit};
use crate::navigation::location::Location;
use crate::navigation::{HistoryEntry, parse_query};
use crate::share::links::{self, PageUrls};
use crate::share::url::UrlFragment;
use crate::share::{ShareState, ShareTab};
use crate::startup::QueryRequest;
use crate::{ActiveRun, Activity, BrowserEffect, Modal, SavedState, View};

const APP_NAME: &str = "Quorate";

impl Session {
    /// Handles a `popstate` event: the browser has moved to `entry`.
    pub fn on_history_change(&mut self, entry: &HistoryEntry) -> Vec<BrowserEffect> {
        let arrival = self
            .browser_history
            .as_mut()
            .map(|history| history.arrive(entry));
        match arrival.unwrap_or(Arrival::NewEntry) {
            Arrival::Requested => {}
            Arrival::SameVisit => {
                self.close_dialog();
                self.reopen_dialog();
            }
            Arrival::OtherVisit => {
                self.leave_visit();
                let visit = self
                    .browser_history
                    .as_ref()
                    .and_then(History::visit)
                    .cloned();
                self.opening_url = Some(
                    visit
                        .as_ref()
                        .map_or(&entry.url, |visit| &visit.url)
                        .clone(),
                );
                match visit {
                    Some(visit) => self.return_to(visit),
                    None => self.open_url(&entry.url),
                }
                self.reopen_dialog();
            }
            Arrival::NewEntry => {
                self.opening_url = Some(entry.url.clone());
                // Any other fragment, such as the target of the skip link, changes nothing.
                if let Some(fragment) = UrlFragment::from_url(&entry.url) {
                    self.leave_visit();
                    self.open_link_or_report(&fragment);
                }
            }
        }
        self.refresh();
        self.take_effects()
    }

    /// Returns a link to the current position in the run.
    pub fn link(&self) -> String {
        links::current_fragment(&self.active_run).link(&self.page_for_links())
    }

    /// Returns the state to restore after a reload, or `None` during the intro, which starts over.
    pub fn save_state(&self, presentation_start_ms: f64) -> Option<SavedState> {
        if self.active_run.activity.is_intro() {
            return None;
        }
        let fragment = UrlFragment {
            lang: self.preferences.lang_override(),
            play: self.active_run.playing,
            ..links::current_fragment(&self.active_run)
        };
        let link = fragment.link(&self.urls.with_query(&self.location().query()));
        Some(SavedState::capture(
            link,
            &self.active_run,
            self.view,
            self.speed_control(),
            presentation_start_ms,
            self.history_to_save(),
        ))
    }

    /// Returns the title of the browser tab and of its history entry.
    pub fn document_title(&self) -> String {
        let (active, lang) = (&self.active_run, self.lang());
        let in_view = |view| format!("{} · {}", self.run_name(), t(lang, view));
        let title = match (&active.activity, self.view, active.position.lecture()) {
            (Activity::Intro(_), ..) => return APP_NAME.to_owned(),
            (_, View::Learn, _) => active.position.lesson.title.in_lang(lang).to_owned(),
            (_, View::Present, Some(lecture)) => lecture.title.in_lang(lang).to_owned(),
            (_, View::Present, None) => in_view(key!("bar.present")),
            (Activity::Task(attempt), View::Explore, _) => {
                attempt.task.title.in_lang(lang).to_owned()
            }
            (_, View::Explore, _) => in_view(key!("bar.explore")),
        };
        format!("{title} · {APP_NAME}")
    }

    /// Ends an update. Returns its effects, preceded by those that update the browser's history.
    pub(super) fn take_effects(&mut self) -> Vec<BrowserEffect> {
        let mut effects = self.sync_history();
        self.evict_runs();
        let practice = self.active_run.activity.practice();
        self.practice_jobs
            .sync(practice, &mut self.job_ids, &mut self.effects);
        effects.append(&mut self.effects);
        effects
    }

    pub(super) fn location(&self) -> Location {
        Location::of(&self.active_run, self.view, &self.content_names)
    }

    /// Returns the page URL to use in links to the run.
    ///
    /// While a step of a lesson fetched from a URL is shown, the result also names that lesson,
    /// because the link's fragment holds only the current question.
    pub(super) fn page_for_links(&self) -> String {
        let position = &self.active_run.position;
        let location = Location::of_lesson_step(position, &self.content_names);
        let is_hosted = position.built_in_step().is_none() && location.content.is_some();
        if is_hosted && position.lecture().is_none() && self.active_run.shown_step().is_some() {
            self.urls.with_query(&location.query())
        } else {
            self.urls.own().to_owned()
        }
    }

    /// Puts a link to the current position in the address bar.
    pub(super) fn show_link_in_address_bar(&mut self) {
        self.opening_url = Some(self.link());
    }

    /// Returns the history to restore after a reload, with links in place of its runs.
    pub(super) fn history_to_save(&self) -> Option<History> {
        let mut history = self.browser_history.clone()?;
        for run in self.history.parked.iter().chain([&self.active_run]) {
            store_links(&mut history, run, &self.urls);
        }
        Some(history)
    }

    fn sync_history(&mut self) -> Vec<BrowserEffect> {
        // While the file named in the URL is being fetched, the session still shows other content.
        if self.files.is_fetching() {
            return Vec::new();
        }
        let opened_url = self.opening_url.take();
        if let Some(url) = &opened_url {
            self.content_names.record_url(url, &self.active_run);
        }
        let (visit, dialog) = (self.current_visit(), self.open_dialog());
        let Some(history) = &mut self.browser_history else {
            return Vec::new();
        };
        if let Some(url) = opened_url {
            // Keep the URL as it is if it holds a shared run, names a scenario file or failed to
            // load. A `Location` cannot represent those cases.
            let is_kept = url.contains('#')
                || parse_query(&url).contains_key("open")
                || self.files.error().is_some();
            let url = if is_kept { url } else { visit.url.clone() };
            history.replace_visit(Visit {
                url,
                ..visit.clone()
            });
        }
        let shared = self
            .modal
            .share_state()
            .filter(|state| state.tab != ShareTab::Files);
        let dialog_url = shared.map(ShareState::own_link);
        let effects = history.sync(visit, dialog, dialog_url);
        effects.into_iter().map(BrowserEffect::History).collect()
    }

    fn current_visit(&self) -> Visit {
        let (active, location) = (&self.active_run, self.location());
        // If a scratch copy of the presented run is shown, record the original run instead.
        let presented_run = active.what_if.as_ref().and(self.history.previous);
        Visit {
            url: self.urls.with_query(&location.query()),
            run: Some(presented_run.unwrap_or(active.id)),
            step_start: location.step.map(|_| active.position.restarted()),
            link: None,
            location,
        }
    }

    /// Frees the earlier runs that nothing refers to, and the oldest ones if there are too many.
    /// History entries that refer to a freed run get a link that recreates it.
    fn evict_runs(&mut self) {
        let visits = self
            .browser_history
            .iter_mut()
            .flat_map(History::visits_mut);
        let visited: Vec<_> = visits.filter_map(|visit| visit.run).collect();
        for run in self.history.evict(&visited) {
            if let Some(history) = &mut self.browser_history {
                store_links(history, &run, &self.urls);
            }
        }
    }

    fn open_dialog(&self) -> Option<Dialog> {
        Dialog::of(&self.modal).or(self
            .has_intersection_dialog()
            .then_some(Dialog::Intersection))
    }

    /// Returns `true` if the intersection overlay is open, other than as a slide of a lecture.
    fn has_intersection_dialog(&self) -> bool {
        let slide = self.active_run.position.lecture_slide();
        self.active_run.intersection.is_some()
            && !slide.is_some_and(|slide| slide.shows_intersection)
    }

    /// Closes the topmost dialog. Unlike an intent, this is never postponed or refused.
    fn close_dialog(&mut self) {
        if std::mem::take(&mut self.modal) == Modal::None && self.has_intersection_dialog() {
            self.active_run.intersection = None;
        }
    }

    fn reopen_dialog(&mut self) {
        if let Some(dialog) = self.browser_history.as_ref().and_then(History::dialog) {
            self.apply(dialog.open_intent());
        }
    }

    fn leave_visit(&mut self) {
        while self.open_dialog().is_some() {
            self.close_dialog();
        }
        self.files.cancel_fetch();
        self.files.set_error(None);
    }

    /// Returns to an earlier history entry. If its run is still in memory, the run is shown as the
    /// user left it. Otherwise the run is recreated from the entry's lesson step or link.
    fn return_to(&mut self, visit: Visit) {
        let is_current_run = visit.run == Some(self.active_run.id);
        if is_current_run && self.location() == visit.location {
            return;
        }
        let Some(view) = visit.location.view else {
            return self.open_url(&visit.url);
        };
        let parked = visit.run.and_then(|id| self.history.take(id));
        let has_run = is_current_run || parked.is_some();
        if let Some(parked) = parked {
            self.load(parked);
        }
        self.return_to_view(view);
        if has_run && self.location() == visit.location {
            if view == View::Learn {
                self.show_lesson();
            }
        } else if let Some(start) = visit.step_start {
            self.go_to_step(start);
        } else if !has_run || visit.location.content.is_some() {
            self.open_url(visit.link.as_ref().unwrap_or(&visit.url));
        }
    }

    /// Opens a URL of this page without loading the page again.
    fn open_url(&mut self, url: &str) {
        let query = parse_query(url);
        let view = View::from_query(&query);
        self.return_to_view(view.unwrap_or(View::Learn));
        if let Some(fragment) = UrlFragment::from_url(url) {
            self.open_link_or_report(&fragment);
        } else if QueryRequest::parse(&query, None).is_some() {
            self.open_query(&query, None);
        } else if view.is_none() {
            self.show_intro();
        } else if view == Some(View::Learn) {
            self.show_lesson();
        }
    }

    /// Switches the view without requesting full screen, which browsers allow only after user input.
    pub(super) fn return_to_view(&mut self, view: View) {
        if self.view == View::Present && view != View::Present {
            self.effects.push(BrowserEffect::FullScreen(false));
        }
        self.enter_view(view);
        self.side_panel.reset();
        self.is_menu_open = false;
    }
}

/// Stores a link to `run` in each history entry that refers to the run and could not recreate it
/// from its URL.
fn store_links(history: &mut History, run: &ActiveRun, urls: &PageUrls) {
    for visit in history
        .visits_mut()
        .filter(|visit| visit.run == Some(run.id))
    {
        if visit.location.view.is_some() && visit.location.content.is_none() {
            // The run may have been in another activity at the time of the visit.
            let was_at_step = visit.location.step.is_some() && run.position.step().is_some();
            let fragment = links::fragment(run, was_at_step && run.is_step_unchanged());
            visit.link = Some(fragment.link(&urls.with_query(&visit.location.query())));
        }
    }
}
