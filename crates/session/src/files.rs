//! Opening and saving files.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hasher as _};
use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_render::export::options::{ExportKind, ExportOptions, scenario_text};
use quorate_run::Deadline;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::parse;
use quorate_view::expect::check_expectations;
use serde::{Deserialize, Serialize};

use crate::{ActiveRun, BrowserEffect, Clock};

/// The time allowed for checking a file's assertions and actions. Checks that do not finish in time
/// are skipped.
pub const CHECK_TIME_MS: f64 = 100.0;

#[derive(Clone, PartialEq, Debug)]
pub enum FilesIntent {
    /// Opens the share dialog with this export format selected.
    Export(ExportKind),
    SetExportOptions(ExportOptions),
    /// Shows the browser's file picker.
    Browse,
    /// The name and the contents of a file that was picked, dropped or fetched.
    Read(Rc<str>, Rc<[u8]>),
    /// A file could not be read or written.
    Failed(LocalizedMsg),
    /// Reports that a file drag has entered (`true`) or left the page.
    Dragging(bool),
    /// Saves the scenario. If the file would leave out a pane or a branch, this first opens the dialog,
    /// which says so.
    Save,
    /// Reports the name of a file, and whether it was saved.
    Saved(String, bool),
    /// Reports whether an export was copied to the clipboard.
    Copied(bool),
}

/// The scenario file that a run was opened from.
#[derive(Clone, Serialize, Deserialize)]
pub struct OpenedScenario {
    pub file: Rc<ScenarioFile>,
    /// The file's failed assertions, if it has assertions and they were checked.
    pub failed_assertions: Option<Vec<LocalizedMsg>>,
    /// Warnings about entries that have no effect.
    pub warnings: Vec<LocalizedMsg>,
}

impl OpenedScenario {
    /// Parses a file, checks its assertions and looks for entries that have no effect. Checks that
    /// take too long are skipped.
    pub fn read(source: &[u8], clock: Clock) -> Result<OpenedScenario, LocalizedMsg> {
        let deadline = Deadline::after(CHECK_TIME_MS, clock);
        let file = parse::scenario_file(source)?;
        let mut run = quorate_run::open(&file.scenario())?;
        let failed_assertions = file.expect.as_ref().and_then(|expect| {
            run.advance_until(expect.until, deadline)
                .then(|| check_expectations(&mut run, expect))
        });
        let mut warnings = quorate_run::find_no_ops(&file, deadline);
        warnings.extend(parse::lint(source));
        Ok(OpenedScenario {
            failed_assertions,
            warnings,
            ..OpenedScenario::unchecked(file)
        })
    }

    pub fn unchecked(file: ScenarioFile) -> OpenedScenario {
        OpenedScenario {
            file: Rc::new(file),
            failed_assertions: None,
            warnings: Vec::new(),
        }
    }

    pub(crate) fn has_warnings(&self) -> bool {
        !self.warnings.is_empty()
            || self
                .failed_assertions
                .as_ref()
                .is_some_and(|failures| !failures.is_empty())
    }
}

/// A hash of the contents of each file that was fetched and opened, by URL.
pub(crate) type FileHashes = BTreeMap<String, u64>;

#[derive(Default)]
pub struct FileState {
    /// The choices in the Files tab, which outlive the dialog.
    pub export_options: ExportOptions,
    error: Option<LocalizedMsg>,
    /// Whether a file is being dragged over the page.
    pub is_dragging: bool,
    fetched_url: Option<String>,
    /// The hashes of the fetched files that were opened. Starting a fetch removes the hash for its
    /// URL. A reload puts it back, so that the restored state is kept if the file turns out to be
    /// unchanged.
    pub(crate) hashes: FileHashes,
}

impl FileState {
    /// Why the last file operation failed.
    pub fn error(&self) -> Option<&LocalizedMsg> {
        self.error.as_ref()
    }

    pub fn set_error(&mut self, error: Option<LocalizedMsg>) {
        self.error = error;
    }

    /// Returns the effect that fetches a file which the page's URL names.
    pub fn fetch(&mut self, url: &str) -> BrowserEffect {
        self.hashes.remove(url);
        self.fetched_url = Some(url.to_owned());
        BrowserEffect::Fetch(url.to_owned())
    }

    /// Returns the URL of the file that is being fetched.
    pub fn fetched_url(&self) -> Option<&str> {
        self.fetched_url.as_deref()
    }

    /// Returns `true` if an earlier version of the file that is being fetched is on screen.
    pub(crate) fn is_refetching(&self) -> bool {
        self.shown_hash().is_some()
    }

    /// Returns `true` if `bytes`, the contents of the file that is being fetched, equal the version on
    /// screen.
    pub(crate) fn is_shown(&self, bytes: &[u8]) -> bool {
        self.shown_hash().is_some_and(|shown| shown == hash(bytes))
    }

    fn shown_hash(&self) -> Option<u64> {
        self.hashes.get(self.fetched_url.as_ref()?).copied()
    }

    /// Records that a file has been opened, which ends any fetch.
    pub(crate) fn on_opened(&mut self, bytes: &[u8]) {
        self.error = None;
        if let Some(url) = self.fetched_url.take() {
            self.hashes.insert(url, hash(bytes));
        }
    }

    /// Stops waiting for the file named in the page's URL. Returns `true` if a fetch was pending.
    pub(crate) fn cancel_fetch(&mut self) -> bool {
        self.fetched_url.take().is_some()
    }
}

fn hash(bytes: &[u8]) -> u64 {
    let mut hasher = DefaultHasher::new();
    hasher.write(bytes);
    hasher.finish()
}

/// Returns the effect that saves the focused run as a scenario file.
pub(crate) fn save_scenario(active: &ActiveRun, include_expectations: bool) -> BrowserEffect {
    let run = active.focused().run();
    let file = active.focused_file().map(Rc::as_ref);
    BrowserEffect::SaveFile {
        name: format!("quorate-{}.json", run.protocol_info().id),
        text: scenario_text(run, file, active.layout(), include_expectations),
    }
}
