//! Keeps the URL and the browser's history in sync with the session, and handles the Back and
//! Forward buttons.

use quorate_core::i18n::t;
use quorate_core::key;

use super::Session;
use crate::extension::{Event, LinkParts, LinkPurpose, Place, Source};
use crate::navigation::history::{Arrival, Dialog, History, Visit};
use crate::navigation::location::Location;
use crate::navigation::{HistoryEntry, parse_query};
use crate::share::url::UrlFragment;
use crate::share::{ShareState, ShareTab, links};
use crate::{ActiveRun, BrowserEffect, Modal, SavedState, View};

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
        self.link_for(LinkPurpose::Recovery)
    }

    pub(super) fn link_for(&self, purpose: LinkPurpose<'_>) -> String {
        let parts = self.link_parts(&self.active_run, purpose);
        links::fragment(&self.active_run, &parts).link(&self.urls.page_for(&parts))
    }

    pub(super) fn link_parts(&self, run: &ActiveRun, purpose: LinkPurpose<'_>) -> LinkParts {
        let extension = self.extension.as_ref();
        extension.map_or_else(LinkParts::default, |extension| {
            extension.link(self, run, purpose)
        })
    }

    /// Returns the state to restore after a reload.
    pub fn save_state(&self, presentation_start_ms: f64) -> SavedState {
        let parts = self.link_parts(&self.active_run, LinkPurpose::Recovery);
        let fragment = UrlFragment {
            lang: self.preferences.lang_override(),
            // Without its stop, the playback that a clicker has started would never end.
            play: self.active_run.playing && self.active_run.requested_stop.is_none(),
            ..links::fragment(&self.active_run, &parts)
        };
        let page = self
            .overlay_url()
            .unwrap_or_else(|| self.urls.with_query(&self.location().query()));
        let link = fragment.link(&page);
        let fields = self
            .extension
            .as_ref()
            .map(|extension| extension.save(self));
        let file = self.tools.zip(self.active_run.file());
        SavedState::capture(
            link,
            file.map(|(tools, file)| (tools.encode_file)(file)),
            self,
            presentation_start_ms,
            self.history_to_save(),
            fields.unwrap_or_default(),
        )
    }

    /// Returns the title of the browser tab and of its history entry.
    pub fn document_title(&self) -> String {
        let view = match self.view {
            View::Present => key!("bar.present"),
            View::Guided | View::Explore => key!("bar.explore"),
        };
        match self.place().title {
            Some(title) => format!("{title} · {APP_NAME}"),
            None => format!(
                "{} · {} · {APP_NAME}",
                self.run_name(),
                t(self.lang(), view)
            ),
        }
    }

    /// Ends an update. Returns its effects, preceded by those that update the browser's history.
    pub(super) fn take_effects(&mut self) -> Vec<BrowserEffect> {
        let mut effects = self.sync_history();
        self.evict_runs();
        effects.append(&mut self.player.effects);
        effects
    }

    fn place(&self) -> Place {
        let extension = self.extension.as_ref();
        extension.map_or_else(Place::default, |extension| extension.locate(self))
    }

    fn location(&self) -> Location {
        let Place { content, step, .. } = self.place();
        Location {
            view: self.view,
            content,
            step,
        }
    }

    /// Returns the URL that opens the current location with its overlay, if that has parameters.
    fn overlay_url(&self) -> Option<String> {
        let query = self.place().overlay?.query?;
        Some(
            self.urls
                .with_query(&format!("{}&{query}", self.location().query())),
        )
    }

    /// Returns the history to restore after a reload, with links in place of its runs.
    fn history_to_save(&self) -> Option<History> {
        let mut history = self.browser_history.clone()?;
        for run in self.history.parked.iter().chain([&self.active_run]) {
            self.store_links(&mut history, run);
        }
        Some(history)
    }

    fn sync_history(&mut self) -> Vec<BrowserEffect> {
        // While the file named in the URL is being fetched, the session still shows other content.
        if self.files.fetched_url().is_some() {
            return Vec::new();
        }
        let opened_url = self.opening_url.take();
        if let Some(url) = &opened_url {
            self.sync(Event::UrlOpened(url));
        }
        // A file that has failed to open has its own error message.
        if let Some(url) = self.unchecked_url.take()
            && self.files.error().is_none()
        {
            self.check_query(&url, &self.location());
        }
        let (visit, dialog) = (self.current_visit(), self.open_dialog());
        let overlay_url = self.overlay_url();
        let Some(history) = &mut self.browser_history else {
            return Vec::new();
        };
        if let Some(url) = opened_url {
            // Keep the URL as it is if it holds a shared run, names a scenario file or failed to
            // load. A `Location` cannot represent those cases.
            let is_kept = url.contains('#')
                || parse_query(&url).contains_key("open")
                || self.player.files.error().is_some();
            let url = if is_kept { url } else { visit.url.clone() };
            history.replace_visit(Visit {
                url,
                ..visit.clone()
            });
        }
        let shared = self
            .player
            .modal
            .share_state()
            .filter(|state| state.tab != ShareTab::Files);
        let dialog_url = shared.map(ShareState::own_link).or(overlay_url);
        let effects = history.sync(visit, dialog, dialog_url);
        effects.into_iter().map(BrowserEffect::History).collect()
    }

    fn current_visit(&self) -> Visit {
        let (active, location) = (&self.active_run, self.location());
        // If a scratch copy of the presented run is shown, record the original run instead.
        let run = self.presented_run().unwrap_or(active);
        Visit {
            url: self.urls.with_query(&location.query()),
            run: Some(run.id),
            bookmark: self.place().bookmark,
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
        let evicted = self.player.history.evict(&visited);
        if let Some(mut history) = self.browser_history.take() {
            for run in &evicted {
                self.store_links(&mut history, run);
            }
            self.browser_history = Some(history);
        }
    }

    /// Stores a link to `run` in each history entry that refers to the run and could not recreate it
    /// from its URL.
    fn store_links(&self, history: &mut History, run: &ActiveRun) {
        for visit in history
            .visits_mut()
            .filter(|visit| visit.run == Some(run.id))
        {
            if visit.location.content.is_none() {
                let parts = self.link_parts(run, LinkPurpose::Visit(&visit.location));
                let page = self.urls.with_query(&visit.location.query());
                visit.link = Some(links::fragment(run, &parts).link(&page));
            }
        }
    }

    fn open_dialog(&self) -> Option<Dialog> {
        Dialog::of(&self.modal).or_else(|| Some(Dialog(self.place().overlay?.name.to_owned())))
    }

    /// Closes the topmost dialog. Unlike an intent, this is never postponed or refused.
    fn close_dialog(&mut self) {
        if std::mem::take(&mut self.player.modal) == Modal::None {
            self.sync(Event::OverlayDismissed);
        }
    }

    fn reopen_dialog(&mut self) {
        let Some(dialog) = self
            .browser_history
            .as_ref()
            .and_then(History::dialog)
            .cloned()
        else {
            return;
        };
        self.refresh();
        match dialog.open_intent() {
            Some(intent) => self.apply(intent),
            None => _ = self.offer_or_report(Source::Dialog(&dialog.0)),
        }
    }

    fn leave_visit(&mut self) {
        self.player.modal = Modal::None;
        self.sync(Event::VisitLeft);
        self.player.files.cancel_fetch();
        self.unchecked_url = None;
        self.player.files.set_error(None);
    }

    /// Returns to an earlier history entry. If its run is still in memory, the run is shown as the
    /// user left it. Otherwise the run is recreated from the entry's bookmark or link.
    fn return_to(&mut self, visit: Visit) {
        let is_current_run = visit.run == Some(self.active_run.id);
        if is_current_run && self.location() == visit.location {
            return;
        }
        let view = visit.location.view;
        let parked = visit.run.and_then(|id| self.player.history.take(id));
        let has_run = is_current_run || parked.is_some();
        if let Some(parked) = parked {
            self.player.revisit(parked);
            self.sync(Event::Updated);
        }
        self.player.return_to_view(view);
        self.sync(Event::Updated);
        if has_run && self.location() == visit.location {
            if view == View::Guided {
                self.offer_or_report(Source::Resume);
            }
        } else if let Some(bookmark) = &visit.bookmark {
            self.offer_or_report(Source::Bookmark(bookmark));
        } else if !has_run || visit.location.content.is_some() {
            self.open_url(visit.link.as_ref().unwrap_or(&visit.url));
        }
    }

    /// Opens a URL of this page without loading the page again.
    fn open_url(&mut self, url: &str) {
        let query = parse_query(url);
        let view = View::from_query(&query);
        self.player.return_to_view(view.unwrap_or(View::Guided));
        if let Some(fragment) = UrlFragment::from_url(url).filter(UrlFragment::has_run) {
            return self.open_link_or_report(&fragment);
        }
        if self.offer_or_report(Source::Query(&query)) || self.fetch_named_file(&query) {
            return;
        }
        match view {
            None => self.player.go_home(),
            Some(View::Guided) if !self.offer_or_report(Source::Resume) => {
                self.player.enter_view(View::Explore);
            }
            Some(_) => {}
        }
    }
}
