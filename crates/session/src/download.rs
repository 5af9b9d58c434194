//! What a release build downloads after its first screen, and what has to wait for it.

use quorate_core::i18n::Lang;
use quorate_run::registry;
use quorate_sim::scenario::{Scenario, permalink};

use crate::navigation::{param_name, query_parts};
use crate::share::url::UrlFragment;
use crate::{Intent, View};

/// Something that a release build downloads instead of embedding it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Part {
    Chinese,
    /// The code of [`LateParts`](crate::LateParts), the scenarios and the content of the extension.
    Late,
}

/// A change in the state of a download.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DownloadIntent {
    /// The part is missing. Starts its download, or starts it again after a failure.
    Start(Part),
    Finished(Part),
    Failed(Part),
}

impl Part {
    pub const ALL: [Part; 2] = [Part::Chinese, Part::Late];

    /// Returns the part that must be downloaded before `intent` can be handled, or `None` if the code of the
    /// first screen is enough. That code includes the sandboxes of the *early* protocols, those that
    /// `registry::is_early` accepts.
    pub(crate) fn needed_by(intent: &Intent) -> Option<Part> {
        match intent {
            Intent::Language(Lang::Zh) | Intent::OverrideLanguage(Lang::Zh) => Some(Part::Chinese),
            Intent::OpenSandbox(protocol) | Intent::OpenMode(protocol, _)
                if !registry::is_early(protocol) =>
            {
                Some(Part::Late)
            }
            Intent::Files(_)
            | Intent::View(View::Guided | View::Present)
            | Intent::Panel(Some(_))
            | Intent::InspectSelection
            | Intent::OpenTool(_)
            | Intent::OpenPreset(_)
            | Intent::Branches(_)
            | Intent::Share(_)
            | Intent::Extension(_)
            | Intent::Search(_) => Some(Part::Late),
            _ => None,
        }
    }

    /// Returns `true` if this part must be downloaded before a URL with this query and link can be shown.
    pub fn is_needed_by_url(self, query: &str, link: Option<&UrlFragment>, lang: Lang) -> bool {
        match self {
            Part::Chinese => link.and_then(|link| link.lang).unwrap_or(lang) == Lang::Zh,
            Part::Late if matches!(query, "" | "?view=explore") => !link.is_none_or(is_ordinary),
            // An embedding page may send commands as soon as the frame is ready, and a link that waits for its
            // question would refuse them.
            Part::Late if only_embeds(query) => {
                !link.is_none_or(|link| is_ordinary(link) && !link.may_have_question())
            }
            Part::Late => true,
        }
    }
}

/// Returns `true` if a query asks for the embedded view, and for no content.
fn only_embeds(query: &str) -> bool {
    let names: Vec<&str> = query_parts(query).map(param_name).collect();
    names.contains(&"embed") && names.iter().all(|name| matches!(*name, "embed" | "keys"))
}

/// Returns `true` if a link uses only protocols whose code comes with the first screen, and gives none of
/// them an initial state.
fn is_ordinary(link: &UrlFragment) -> bool {
    let is_ordinary = |scenario: Scenario| {
        registry::is_early(&scenario.protocol) && scenario.initial_state.is_none()
    };
    let mut second = link.comparison.iter();
    permalink::decode_tree(&link.scenario).is_ok_and(|tree| is_ordinary(tree.setup))
        && second.all(|setup| permalink::decode(setup).is_ok_and(is_ordinary))
}
