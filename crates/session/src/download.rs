//! Tracks the download of the scenarios, the Chinese translations and the [late](crate::LateParts) code,
//! which a release build fetches after showing its first screen. An intent that needs any of them is
//! postponed until the download has finished.

use quorate_core::i18n::Lang;
use quorate_run::registry;
use quorate_sim::scenario::{Scenario, permalink};

use crate::files::FilesIntent;
use crate::share::url::UrlFragment;
use crate::{Intent, View};

/// A change in the state of the download.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DownloadIntent {
    /// Content is missing. Starts the download, or starts it again after a failure.
    Start,
    Finished,
    Failed,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum DownloadStatus {
    /// All content is embedded or has been downloaded.
    #[default]
    Complete,
    InProgress,
    Failed,
}

#[derive(Default)]
pub(crate) struct ContentDownload {
    pub status: DownloadStatus,
    /// The user's latest request that needs the content.
    pub waiting: Option<Intent>,
}

impl ContentDownload {
    /// Returns `true` if the download is incomplete and `intent` needs more than the
    /// sandbox of a built-in protocol in the current language.
    pub(crate) fn must_wait(&self, intent: &Intent) -> bool {
        self.status != DownloadStatus::Complete
            && match intent {
                // A drag ends after the drop, whose intent it must not replace.
                Intent::Files(intent) => !matches!(intent, FilesIntent::Dragging(_)),
                Intent::OpenSandbox(protocol) => !registry::is_built_in(protocol),
                Intent::Language(_)
                | Intent::OverrideLanguage(_)
                | Intent::View(View::Guided | View::Present)
                | Intent::Panel(Some(_))
                | Intent::OpenTool(_)
                | Intent::OpenPreset(_)
                | Intent::Branches(_)
                | Intent::Share(_)
                | Intent::Present(_)
                | Intent::Extension(_)
                | Intent::Search(_) => true,
                _ => false,
            }
    }
}

/// A file that a release build downloads instead of embedding it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Part {
    Chinese,
    Scenarios,
    /// The late code, and the content of the extension.
    Late,
}

impl Part {
    /// The extension's content comes after the scenarios, because it may refer to them.
    pub const ALL: [Part; 3] = [Part::Chinese, Part::Scenarios, Part::Late];
}

/// Returns the parts that must be installed before a URL with this query and fragment is opened.
pub fn parts_for_url(query: &str, fragment: &str, lang: Lang) -> Vec<Part> {
    let link = UrlFragment::parse(fragment);
    let needs_all =
        !matches!(query, "" | "?view=explore") || link.as_ref().is_some_and(needs_everything);
    let link_lang = link.as_ref().and_then(|link| link.lang);
    let is_needed = |part: &Part| match part {
        _ if needs_all => true,
        Part::Chinese => lang == Lang::Zh || link_lang == Some(Lang::Zh),
        // The run of a link may be a built-in scenario, which has a title and captions.
        Part::Scenarios => link.is_some(),
        Part::Late => false,
    };
    Part::ALL.into_iter().filter(is_needed).collect()
}

/// Returns `true` unless a link has only one run of a built-in protocol, from its usual start.
fn needs_everything(link: &UrlFragment) -> bool {
    let is_ordinary = |scenario: Scenario| {
        registry::is_built_in(&scenario.protocol) && scenario.initial_state.is_none()
    };
    link.narration.is_some()
        || link.comparison.is_some()
        || !link.extras.is_empty()
        || !permalink::decode_tree(&link.scenario).is_ok_and(|tree| is_ordinary(tree.scenario(0)))
}
