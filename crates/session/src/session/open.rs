//! Starts the session, and opens links and queries.

use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_sim::scenario::file::LayoutName;
use quorate_sim::scenario::permalink;

use super::{Session, UncheckedUrl};
use crate::download::ContentDownload;
use crate::extension::{OpenedLink, Source};
use crate::navigation::parse_query;
use crate::share::links::PageUrls;
use crate::share::url::UrlFragment;
use crate::startup::{self, InitialState, Query};
use crate::{BrowserEffect, Player, StartupParams, View};

impl Session {
    /// Starts a session with whatever the URL asks for.
    pub fn start(mut params: StartupParams) -> (Session, Vec<BrowserEffect>) {
        let without_run = params.link.take_if(|fragment| !fragment.has_run());
        let InitialState {
            view,
            active,
            is_modified,
        } = params.start();
        let (browser_history, opening_url) = params.start_history();
        let late = params.late.take();
        let tools = late.as_ref().map(|late| late.tools);
        let extension = late.and_then(|late| late.extension);
        let extension_params = extension
            .as_ref()
            .map_or(&[][..], |extension| extension.query_params());
        let urls = PageUrls::new(&params.page, extension_params, &*params.storage);
        let mut session = Session {
            player: Player::new(active, view, urls, &params),
            tools,
            extension,
            download: ContentDownload::default(),
            browser_history,
            opening_url: Some(opening_url),
            unchecked_url: None,
        };
        session
            .player
            .active_run
            .recognize_example(&session.player.presets);
        session.player.resume_replay();
        let link = match (&params.link, is_modified) {
            (Some(fragment), Ok(is_modified)) => Some(OpenedLink {
                fragment,
                is_modified,
            }),
            (_, Err(error)) => {
                session.reject_link(error);
                None
            }
            (None, Ok(_)) => None,
        };
        session.open_start(&params, link);
        if let Some(fragment) = &without_run {
            session.open_link_or_report(fragment);
        }
        // After a reload, the URL is one that the session has written.
        session.unchecked_url = params.saved_state.is_none().then(|| UncheckedUrl {
            page: params.page.clone(),
            fetched: session.files.fetched_url().map(str::to_owned),
        });
        if let Some(saved) = &params.saved_state {
            session.refetch_named_file();
            session.player.files.hashes.clone_from(&saved.file_hashes);
        }
        session.refresh();
        let effects = session.take_effects();
        (session, effects)
    }

    /// Opens everything that the first URL and the saved state ask for, apart from the link's run.
    fn open_start(&mut self, params: &StartupParams, link: Option<OpenedLink<'_>>) {
        let (query, saved) = (&params.query, params.saved_state.as_ref());
        if let Some(lang) = params.link.as_ref().and_then(|fragment| fragment.lang) {
            self.player.preferences.lang = lang;
        }
        if let Some(link) = link {
            self.open_comparison(link.fragment);
        }
        if let Some((saved, tools)) = saved.zip(self.tools) {
            (tools.restore)(saved, &mut self.player);
        }
        let saved_fields = saved.map(|saved| &saved.extension);
        let is_opened = self.offer_or_report(Source::Start {
            query,
            link,
            saved: saved_fields,
            is_home: params.is_home(),
        });
        if !is_opened && params.is_home() {
            self.player.start_home_screen();
        } else if !is_opened && saved.is_none() && params.link.is_none() {
            self.fetch_named_file(query);
        }
        if let Some(link) = link {
            self.open_layout(link.fragment);
            self.check_fragment(link.fragment);
        }
        self.leave_empty_guided_view();
    }

    /// Opens a link. A link with an invalid run changes nothing.
    pub fn follow_link(
        &mut self,
        fragment: &UrlFragment,
    ) -> Result<Vec<BrowserEffect>, LocalizedMsg> {
        self.open_link(fragment)?;
        self.refresh();
        Ok(self.take_effects())
    }

    pub(super) fn open_link_or_report(&mut self, fragment: &UrlFragment) {
        if let Err(error) = self.open_link(fragment) {
            self.reject_link(error);
        }
    }

    fn open_link(&mut self, fragment: &UrlFragment) -> Result<(), LocalizedMsg> {
        if fragment.has_run() {
            self.open_linked_run(fragment)?;
        }
        if let Some(lang) = fragment.lang {
            self.player.override_lang(lang);
        }
        self.check_fragment(fragment);
        Ok(())
    }

    fn open_linked_run(&mut self, fragment: &UrlFragment) -> Result<(), LocalizedMsg> {
        let (active, is_modified) = startup::open_link(fragment)?;
        self.player.load(active);
        self.player.history.clear_undo();
        self.open_comparison(fragment);
        if self.view == View::Guided {
            self.player.enter_view(View::Explore);
        }
        self.offer_or_report(Source::Link(OpenedLink {
            fragment,
            is_modified,
        }));
        self.open_layout(fragment);
        Ok(())
    }

    /// Switches to the layout that a link names.
    fn open_layout(&mut self, fragment: &UrlFragment) {
        let active = &mut self.player.active_run;
        match fragment.layout {
            // The flowchart is the default layout, and a protocol without one shows the ring in its place.
            Some(LayoutName::Logs) if !active.panels.cluster.has_logs() => {
                self.report_ignored("layout=logs", key!("url.layout"));
            }
            Some(layout) => active.layout = layout,
            None => {}
        }
    }

    pub(super) fn reject_link(&mut self, error: LocalizedMsg) {
        let text = msg!("toast.bad_link", reason = error);
        self.player.toasts.error(text);
    }

    /// Opens the side-by-side comparison in a link, if it has one.
    fn open_comparison(&mut self, fragment: &UrlFragment) {
        match fragment.comparison.as_deref().map(permalink::decode) {
            Some(Ok(setup)) => self.player.compare_with(&setup),
            Some(Err(error)) => self.reject_link(error),
            None => {}
        }
    }

    /// Fetches the file that a reloaded URL names. It replaces the restored state only if it has
    /// changed. A URL with a link has a run of its own.
    fn refetch_named_file(&mut self) {
        let Some(url) = self.opening_url.as_ref().filter(|url| !url.contains('#')) else {
            return;
        };
        let query = parse_query(url);
        if !self.offer_or_report(Source::Reload(&query)) {
            self.fetch_named_file(&query);
        }
    }

    /// Fetches the file of `open=FILE`. Returns `false` if the query names none.
    pub(super) fn fetch_named_file(&mut self, query: &Query) -> bool {
        let Some(url) = query.get("open") else {
            return false;
        };
        let fetch = self.player.files.fetch(url);
        self.player.effects.push(fetch);
        true
    }
}
