//! Keeps the URL and the browser's history in sync with the session, and handles the Back and
//! Forward buttons.

use std::rc::Rc;

use quorate_core::i18n::t;
use quorate_core::key;

use super::Session;
use crate::extension::{Event, ExtensionLocation, LinkParts, LinkPurpose, Source};
use crate::navigation::history::{Arrival, Dialog, History, Visit};
use crate::navigation::location::Location;
use crate::navigation::{HistoryEntry, parse_query};
use crate::share::url::UrlFragment;
use crate::share::{ShareState, ShareTab};
use crate::startup::saved_state::SavedSession;
use crate::{BrowserEffect, Modal, SavedState, View};

const APP_NAME: &str = "Quorate";

impl Session {
    /// Handles a `popstate` event: the browser has moved to `entry`.
    pub fn on_history_change(&mut self, entry: &HistoryEntry) -> Vec<BrowserEffect> {
        self.update_bookmark();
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
                    Some(visit) => self.return_to(&visit),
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

    pub(super) fn link_for(&self, purpose: LinkPurpose) -> String {
        let parts = self.link_parts(purpose);
        self.fragment(&parts).link(&self.urls.page_for(&parts))
    }

    fn fragment(&self, parts: &LinkParts) -> UrlFragment {
        self.active_run
            .restore_point()
            .to_fragment(parts, &self.presets)
    }

    pub(super) fn link_parts(&self, purpose: LinkPurpose) -> LinkParts {
        let extension = self.extension.as_ref();
        extension.map_or_else(LinkParts::default, |extension| {
            extension.link(self, purpose)
        })
    }

    /// Returns the state to restore after a reload.
    pub fn save_state(&self, presentation_start_ms: f64) -> SavedState {
        let fragment = UrlFragment {
            lang: self.preferences.lang_override(),
            ..self.fragment(&self.link_parts(LinkPurpose::Recovery))
        };
        let page = self
            .overlay_url()
            .unwrap_or_else(|| self.urls.with_query(&self.location().query()));
        let history = self.browser_history.as_ref();
        let extension = self.extension.as_ref();
        let session = SavedSession {
            is_inspecting: self.side_panel.shows(self.active_run.selection()),
            bookmark: self.bookmark(),
            own_sandbox: self.own_sandbox_elsewhere(),
            view: self.view,
            speed_control: self.speed_control(),
            history: history.map(History::to_saved),
            file_hashes: self.files.hashes.clone(),
            extension: extension.map_or_default(|extension| extension.save()),
        };
        SavedState {
            link: fragment.link(&page),
            presentation_start_ms,
            entry: history.and_then(History::current_entry),
            session: serde_json::to_string(&session).unwrap_or_default(),
        }
    }

    /// Returns the title of the browser tab and of its history entry.
    pub fn document_title(&self) -> String {
        let view = match self.view {
            View::Present => key!("bar.present"),
            View::Guided | View::Explore => key!("bar.explore"),
        };
        match self.extension_location().title {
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
        effects.append(&mut self.player.effects);
        effects
    }

    fn extension_location(&self) -> ExtensionLocation {
        let extension = self.extension.as_ref();
        extension.map_or_else(ExtensionLocation::default, |extension| {
            extension.locate(self)
        })
    }

    fn location(&self) -> Location {
        let extension = self.extension_location();
        Location {
            view: self.view,
            content: extension.content,
            step: extension.step,
            unnamed_content: extension.unnamed_content,
        }
    }

    /// Returns the URL that opens the current location with its overlay, if that has parameters.
    fn overlay_url(&self) -> Option<String> {
        let query = self.extension_location().overlay?.query?;
        Some(
            self.urls
                .with_query(&format!("{}&{query}", self.location().query())),
        )
    }

    /// Saves a bookmark of the current state in the current history entry, and also as the user's
    /// own sandbox if that is on screen.
    ///
    /// Called before each input, because playback may have advanced since the previous input, and
    /// this one may open another run.
    pub(super) fn update_bookmark(&mut self) {
        let location = self.location();
        let bookmark = self.bookmark();
        if self.shows_own_sandbox() {
            self.player.own_sandbox = Some(Rc::new(bookmark.clone()));
        }
        if let Some(history) = &mut self.browser_history {
            history.update_bookmark(&location, bookmark);
        }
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
        let visit = self.current_visit();
        let dialog = self.open_dialog();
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
        let location = self.location();
        Visit {
            url: self.urls.with_query(&location.query()),
            bookmark: Some(self.bookmark()),
            location,
        }
    }

    fn open_dialog(&self) -> Option<Dialog> {
        Dialog::of(&self.modal)
            .or_else(|| Some(Dialog(self.extension_location().overlay?.name.to_owned())))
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

    /// Returns to a history entry as the user left it.
    ///
    /// If the entry's run is still on screen, what the user has done in it since is kept, so Back
    /// does not act as undo. The bookmark is restored in full if a step of the extension's content,
    /// such as a lesson step, or a what-if is involved.
    fn return_to(&mut self, visit: &Visit) {
        let Some(bookmark) = &visit.bookmark else {
            return self.open_url(&visit.url);
        };
        let has_continued = visit.run() == Some(self.active_run.id())
            && visit.location.step.or(self.location().step).is_none()
            && self.active_run.document().presented.is_none()
            && bookmark.point.document.presented.is_none();
        let query = parse_query(&format!("?{}", visit.location.query()));
        self.player.return_to_view(visit.location.view);
        if has_continued {
            self.player.resume_at(bookmark);
            self.offer_or_report(Source::Revisit(&query));
            self.sync(Event::Updated);
        }
        if !has_continued || self.location() != visit.location {
            if let Err(error) = self.player.return_to(bookmark) {
                self.player.toasts.error(error);
            }
            self.offer_or_report(Source::Revisit(&query));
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
            Some(View::Guided) => _ = self.offer_or_report(Source::Resume),
            Some(_) => {}
        }
    }
}
