//! What only a browser can do.

use quorate_core::i18n::TextKey;
use quorate_run::worker_protocol::ToWorker;

#[derive(Clone, PartialEq, Debug)]
pub enum Effect {
    /// Puts a text about a link into the clipboard; [`ShareIntent::Copied`] says whether it could.
    ///
    /// [`ShareIntent::Copied`]: crate::share::ShareIntent::Copied
    Copy {
        link: String,
        text: String,
    },
    /// Puts a link into the address bar.
    ShowLink(String),
    /// Has a text saved as a file; [`FilesIntent::Saved`] says whether it could.
    ///
    /// [`FilesIntent::Saved`]: crate::files::FilesIntent::Saved
    Save {
        name: String,
        text: String,
    },
    /// Shows the browser's list of files.
    ChooseFile,
    /// Reads a file that lies with the page.
    Fetch(String),
    /// Tells a screen reader.
    Announce(News),
    /// Lets go of a button outside the stage, so that the next keys are for the page.
    LeaveButton,
    /// Fills the screen, or gives it back.
    FullScreen(bool),
    /// The language or the theme is another.
    Restyle,
    /// Another run is on the stage.
    NewRun,
    /// Another view was entered.
    Entered,
    OpenSpeaker,
    /// Loads the page anew, in its new version.
    TakeUpdate,
    /// Starts a worker that searches. Several can do so side by side, each with its number.
    StartWorker(usize),
    TellWorker(usize, ToWorker),
    /// Lets it go, with all its memory.
    EndWorker(usize),
    EndWorkers,
    /// A key that means nothing here is for the page around.
    PassOn(String),
}

/// What a screen reader is told besides the verdict.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum News {
    /// What is chosen now.
    Choice,
    /// What happened last.
    Event,
    /// A text by its key.
    Words(TextKey),
}
