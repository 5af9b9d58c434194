//! Side effects that the session asks the browser to perform.

use quorate_core::i18n::TextKey;

use crate::download::Part;
use crate::jobs::{Job, JobId};
use crate::navigation::HistoryEffect;

/// A side effect, returned by the session and executed by the UI.
#[derive(Clone, PartialEq, Debug)]
pub enum BrowserEffect {
    /// Copies `text` to the clipboard. `text` is either `link` itself or HTML that embeds `link`.
    /// The result is reported with [`ShareIntent::Copied`].
    ///
    /// [`ShareIntent::Copied`]: crate::share::ShareIntent::Copied
    CopyToClipboard {
        link: String,
        text: String,
    },
    /// Changes the browser's history, and with it the URL in the address bar.
    History(HistoryEffect),
    /// Saves `text` as a file. The result is reported with [`FilesIntent::Saved`].
    ///
    /// [`FilesIntent::Saved`]: crate::files::FilesIntent::Saved
    SaveFile {
        name: String,
        text: String,
    },
    OpenFilePicker,
    /// Fetches a file hosted alongside the page.
    Fetch(String),
    /// Downloads a part that is not embedded. The result is reported with [`DownloadIntent`].
    ///
    /// [`DownloadIntent`]: crate::download::DownloadIntent
    Download(Part),
    /// Makes a screen reader announcement.
    Announce(Announcement),
    /// Removes focus from the focused button, so that the following key presses reach the page's
    /// shortcuts.
    BlurButton,
    /// Enters (`true`) or leaves full-screen mode.
    FullScreen(bool),
    /// Applies a changed language or theme to the HTML document.
    ApplyPreferences,
    /// The active run was replaced.
    RunReplaced,
    /// The top-level view was switched, for example from Explore to a presentation.
    ViewChanged,
    /// Opens this page in a second window, with the payload as its query.
    OpenWindow(&'static str),
    /// Reloads the page to activate a new version of the app.
    InstallUpdate,
    /// Runs a job in the background. The result is reported with [`Intent::JobEnded`].
    ///
    /// [`Intent::JobEnded`]: crate::Intent::JobEnded
    StartJob(JobId, Box<Job>),
    /// Runs the next slice of a resumable job, unless a slice is running already.
    ResumeJob(JobId),
    /// Abandons a job that is queued, running or waiting to be resumed.
    CancelJob(JobId),
    /// Forwards an unbound key to the embedding page.
    ForwardKey(String),
}

/// A screen reader announcement, made in addition to the status line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Announcement {
    /// Describes the current selection.
    Selection,
    /// Describes this many of the most recent events.
    LastEvents(usize),
    /// A fixed message.
    Text(TextKey),
}
