//! Side effects that the session asks the browser to perform.

use quorate_core::i18n::TextKey;
use quorate_run::worker_protocol::ToWorker;

/// A side effect, returned by the session and executed by the UI.
#[derive(Clone, PartialEq, Debug)]
pub enum Effect {
    /// Copies `text`, which is `link` or HTML that embeds it, to the clipboard. The result is
    /// reported with [`ShareIntent::Copied`].
    ///
    /// [`ShareIntent::Copied`]: crate::share::ShareIntent::Copied
    Copy {
        link: String,
        text: String,
    },
    /// Replaces the URL in the address bar.
    ShowLink(String),
    /// Saves `text` as a file. The result is reported with [`FilesIntent::Saved`].
    ///
    /// [`FilesIntent::Saved`]: crate::files::FilesIntent::Saved
    Save {
        name: String,
        text: String,
    },
    ChooseFile,
    /// Fetches a file hosted alongside the page.
    Fetch(String),
    /// Makes a screen reader announcement.
    Announce(News),
    /// Removes focus from the focused button, so that the following key presses reach the page's
    /// shortcuts.
    LeaveButton,
    /// Enters or leaves full-screen mode.
    FullScreen(bool),
    /// Applies a changed language or theme to the document.
    Restyle,
    /// The active run was replaced.
    NewRun,
    /// The view was switched.
    Entered,
    OpenSpeaker,
    /// Reloads the page to activate a new version of the app.
    TakeUpdate,
    /// Starts the search worker with this number. Several workers can run in parallel.
    StartWorker(usize),
    TellWorker(usize, ToWorker),
    /// Terminates a worker, which frees its memory.
    EndWorker(usize),
    EndWorkers,
    /// Forwards an unbound key to the embedding page.
    PassOn(String),
}

/// A screen reader announcement, made in addition to the status line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum News {
    /// Describes the current selection.
    Choice,
    /// Describes the most recent event.
    Event,
    /// A fixed message.
    Words(TextKey),
}
