//! Tracks the download of the course, the scenarios and the Chinese translations, which a release
//! build fetches after showing its first screen. An intent that needs this content is postponed
//! until the download has finished.

use quorate_core::i18n::Lang;
use quorate_python::protocol as scripted;
use quorate_sim::scenario::permalink;

use crate::course::grading::GradingIntent;
use crate::files::FilesIntent;
use crate::share::ShareTab;
use crate::share::url::UrlFragment;
use crate::{Intent, Tool, View};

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
    /// Returns `true` if `intent` may show or create a lesson, a task, a library entry, an example
    /// program or text in another language, and these are still missing.
    pub(crate) fn must_wait(&self, intent: &Intent) -> bool {
        self.status != DownloadStatus::Complete
            && matches!(
                intent,
                Intent::Language(_)
                    | Intent::OverrideLanguage(_)
                    | Intent::View(View::Learn | View::Present)
                    | Intent::OpenTool(
                        Tool::Library
                            | Tool::Share(ShareTab::Slides | ShareTab::Files)
                            | Tool::Progress
                            | Tool::Grading
                    )
                    | Intent::OpenProgramEditor
                    | Intent::OpenSandbox(scripted::PROTOCOL_ID)
                    | Intent::Files(
                        FilesIntent::Read(_) | FilesIntent::ReadProgram(_) | FilesIntent::Export(_)
                    )
                    | Intent::Learn(_)
                    | Intent::Lecture(_)
                    | Intent::Task(_)
                    | Intent::Grading(GradingIntent::Read(_))
            )
    }
}

/// A file that a release build downloads instead of embedding it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Part {
    Chinese,
    Scenarios,
    Course,
}

impl Part {
    /// The course comes after the scenarios, because it refers to them.
    pub const ALL: [Part; 3] = [Part::Chinese, Part::Scenarios, Part::Course];
}

/// Returns the parts that must be installed before a URL with this query and fragment is opened.
pub fn parts_for_url(query: &str, fragment: &str, lang: Lang) -> Vec<Part> {
    let link = UrlFragment::parse(fragment);
    let needs_course =
        !matches!(query, "" | "?view=explore") || link.as_ref().is_some_and(refers_to_course);
    let link_lang = link.as_ref().and_then(|link| link.lang);
    let is_needed = |part: &Part| match part {
        _ if needs_course => true,
        Part::Chinese => lang == Lang::Zh || link_lang == Some(Lang::Zh),
        // The run of a link may be a built-in scenario, which has a title and captions.
        Part::Scenarios => link.is_some(),
        Part::Course => false,
    };
    Part::ALL.into_iter().filter(is_needed).collect()
}

/// Returns `true` if a link opens a question, a task, or the editor, which lists the tasks.
fn refers_to_course(link: &UrlFragment) -> bool {
    link.question.is_some()
        || link.narration.is_some()
        || link.task.is_some()
        || permalink::decode_tree(&link.scenario)
            .is_ok_and(|tree| tree.scenario(0).protocol == scripted::PROTOCOL_ID)
}
