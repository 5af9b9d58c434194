//! Decides what to show first, from the URL, a link or the state saved before a reload.

pub(crate) mod saved_state;

use std::collections::BTreeMap;
use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::localized::LocalizedMsg;
use quorate_run::catalog;
use quorate_sim::scenario::permalink;

use crate::active_run::replay::RunLink;
use crate::active_run::sandbox;
use crate::files::OpenedScenario;
use crate::navigation::HistoryEntry;
use crate::navigation::history::History;
use crate::share::embed::EmbedConfig;
use crate::share::url::UrlFragment;
use crate::{ActiveRun, Clock, DecodeGbk, LateParts, SavedState, Storage, Theme, View};

/// The environment in which a session starts.
pub struct StartupParams {
    /// The page's URL without its fragment.
    pub page: String,
    /// The parsed fragment.
    pub link: Option<UrlFragment>,
    pub query: Query,
    /// The history entry that the page was loaded from, or `None` if the page must not change the
    /// browser's history because it is in a frame.
    pub history_entry: Option<HistoryEntry>,
    /// Set if the page is embedded in another.
    pub embedded: Option<EmbedConfig>,
    /// The state saved before a reload.
    pub saved_state: Option<SavedState>,
    pub lang: Lang,
    pub theme: Theme,
    pub reduced_motion: bool,
    pub storage: Rc<dyn Storage>,
    pub decode_gbk: DecodeGbk,
    pub clock: Clock,
    /// `None` if this code has yet to be downloaded.
    pub late: Option<LateParts>,
}

pub type Query = BTreeMap<String, String>;

/// The first view and run.
pub(crate) struct InitialState {
    pub view: View,
    pub active: ActiveRun,
    /// Whether the link's run has user actions or branches. An error means that the link was invalid
    /// and `active` is the default run.
    pub is_modified: Result<bool, LocalizedMsg>,
}

impl StartupParams {
    pub(crate) fn start(&self) -> InitialState {
        let link = self.link.as_ref();
        let linked = link.map(open_link);
        let view = self.view(matches!(linked, Some(Ok(_))));
        let (mut active, is_modified) = match linked {
            Some(Ok((active, is_modified))) => (active, Ok(is_modified)),
            Some(Err(error)) => (self.default_run(view), Err(error)),
            None => (self.default_run(view), Ok(false)),
        };
        active.playing &= !self.reduced_motion;
        // A page embedded in a slide stays paused until the presenter clicks.
        let is_on_slide = self.embedded.is_some_and(|config| config.captures_keys);
        active.playing &= !is_on_slide || link.is_some_and(|link| link.play);
        InitialState {
            view,
            active,
            is_modified,
        }
    }

    /// Returns the model of the browser's history, and the URL that the user has opened.
    pub(crate) fn start_history(&self) -> (Option<History>, String) {
        let entry = self
            .history_entry
            .as_ref()
            .filter(|_| self.embedded.is_none());
        let saved = self.saved_state.as_ref();
        let history =
            entry.map(|entry| History::start(entry, saved.and_then(|saved| saved.history.clone())));
        let url = match (history.as_ref().and_then(History::visit), entry) {
            (Some(visit), _) => &visit.url,
            (None, Some(entry)) if saved.is_none() => &entry.url,
            (None, _) => &self.page,
        };
        let url = url.clone();
        (history, url)
    }

    fn view(&self, has_linked_run: bool) -> View {
        match View::from_query(&self.query) {
            _ if self.embedded.is_some() => View::Explore,
            Some(view) => view,
            None if has_linked_run => View::Explore,
            None => View::Guided,
        }
    }

    /// Returns `true` if the page was opened without a request for a view, a file or a run.
    pub(crate) fn is_home(&self) -> bool {
        let has_request = self.query.contains_key("view") || self.query.contains_key("open");
        let is_fresh_visit = self.saved_state.is_none() && self.link.is_none();
        is_fresh_visit && !has_request && self.embedded.is_none()
    }

    fn default_run(&self, view: View) -> ActiveRun {
        let mut active = if self.embedded.is_some() {
            // An embedded page has no controls for sending a request.
            ActiveRun::open(catalog::default_scenario())
        } else {
            sandbox::open_default(&*self.storage)
        };
        active.playing = view != View::Present;
        active
    }
}

/// Opens the run of a link, and starts its replay towards the position that the link names. Also
/// returns whether the run has user actions or branches.
pub(crate) fn open_link(fragment: &UrlFragment) -> Result<(ActiveRun, bool), LocalizedMsg> {
    let mut tree = permalink::decode_tree(&fragment.scenario)?;
    let (run, replay) = quorate_run::start_restore(&tree, fragment.position)?;
    let is_modified = !tree.is_plain();
    tree.branches[0].schedule.retain(|action| !action.manual);
    let mut active = ActiveRun::new(Rc::new(tree.scenario(0)), run);
    if let Some(narration) = &fragment.narration {
        let file = permalink::decode_narration(narration)?.into_file(tree.scenario(0))?;
        active.set_source_file(Some(OpenedScenario::unchecked(file)));
    }
    let link = RunLink {
        encoded_run: fragment.scenario.clone(),
        position: fragment.position,
    };
    active.start_replay_of(link, replay);
    active.playing = fragment.play;
    Ok((active, is_modified))
}
