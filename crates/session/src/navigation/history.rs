//! A model of the browser's history, which decides when to add, replace and leave entries.
//!
//! A *visit* is a history entry for a place in the app, such as a view. Opening a dialog
//! adds a second entry after the visit, so that the Back button closes the dialog.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::location::Location;
use super::{HistoryEffect, HistoryEntry};
use crate::document::undo::Bookmark;
use crate::share::ShareTab;
use crate::{Intent, Modal, RunId, Tool};

/// Browsers keep no more entries than this.
const MAX_ENTRIES: u32 = 100;
/// How many entries away from the current one a bookmark is still saved for a reload, if its URL
/// can reopen its content. Bookmarks of other content are saved at any distance. A bookmark may
/// contain a whole lesson or lecture, and storage is limited.
const MAX_SAVED_DISTANCE: u32 = 8;

/// A history entry for a location, with everything needed to return to it.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Visit {
    pub location: Location,
    pub url: String,
    /// The state in which the user left this entry. If it is `None`, returning to the entry opens
    /// `url` afresh.
    pub bookmark: Option<Bookmark>,
}

impl Visit {
    pub(crate) fn run(&self) -> Option<RunId> {
        self.bookmark.as_ref().map(Bookmark::run)
    }
}

/// The name of a dialog or overlay that Back closes and Forward opens again.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(crate) struct Dialog(pub String);

impl Dialog {
    pub(crate) fn of(modal: &Modal) -> Option<Dialog> {
        let name = match modal {
            Modal::None => return None,
            Modal::Help => "Help",
            Modal::Legend => "Legend",
            Modal::Share(_) => "Share",
            Modal::Branches { .. } => "Branches",
            Modal::Search => "Search",
            Modal::Extension { name, .. } => name,
        };
        Some(Dialog(name.to_owned()))
    }

    /// Returns the intent that opens the dialog, or `None` if the dialog belongs to the extension.
    pub(crate) fn open_intent(&self) -> Option<Intent> {
        Some(Intent::OpenTool(match self.0.as_str() {
            "Help" => Tool::Help,
            "Legend" => Tool::Legend,
            "Share" => Tool::Share(ShareTab::Link),
            "Branches" => Tool::Branches,
            "Search" => Tool::Search,
            _ => return None,
        }))
    }
}

#[derive(Clone, Serialize, Deserialize)]
enum Entry {
    Visit(Box<Visit>),
    Dialog(Dialog),
}

/// The reason for which the browser has moved to another entry.
pub(crate) enum Arrival {
    /// The session went back in order to remove the entry of a dialog that was closed.
    Requested,
    /// The user moved between a visit and the entry of a dialog opened during that visit.
    SameVisit,
    /// The user moved to another entry that the app has created.
    OtherVisit,
    /// The user followed a link to a fragment of this page.
    NewEntry,
}

#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct History {
    /// The entries by index. Some are missing if the page was reloaded without its saved state.
    entries: BTreeMap<u32, Entry>,
    /// The index of the browser's current entry.
    index: u32,
    /// The URL in the address bar, or `None` if the app has not stored an index in the current
    /// entry yet.
    address: Option<String>,
    /// Whether the browser is still going back, which is asynchronous. Until it has finished, a
    /// change would affect the wrong entry.
    #[serde(skip)]
    is_going_back: bool,
}

impl History {
    /// Starts at the entry that the page was loaded from, with the history saved before a reload, if any.
    pub(crate) fn start(current: &HistoryEntry, saved: Option<History>) -> History {
        let saved = saved.filter(|saved| current.index == Some(saved.index));
        History {
            index: current.index.unwrap_or_default(),
            address: None,
            ..saved.unwrap_or_default()
        }
    }

    pub(crate) fn current_entry(&self) -> Option<HistoryEntry> {
        Some(HistoryEntry {
            index: Some(self.index),
            url: self.address.clone()?,
        })
    }

    /// Returns the dialog that the current entry stands for.
    pub(crate) fn dialog(&self) -> Option<&Dialog> {
        match self.entries.get(&self.index)? {
            Entry::Dialog(dialog) => Some(dialog),
            Entry::Visit(_) => None,
        }
    }

    fn visit_index(&self) -> u32 {
        self.index.saturating_sub(self.dialog().is_some().into())
    }

    /// Returns the current visit. If the current entry is a dialog, returns the visit that precedes
    /// it.
    pub(crate) fn visit(&self) -> Option<&Visit> {
        match self.entries.get(&self.visit_index())? {
            Entry::Visit(visit) => Some(visit),
            Entry::Dialog(_) => None,
        }
    }

    /// Stores `bookmark` in the current visit, unless that visit and `location` need separate history
    /// entries.
    pub(crate) fn update_bookmark(&mut self, location: &Location, bookmark: Bookmark) {
        if let Some(Entry::Visit(visit)) = self.entries.get_mut(&self.visit_index())
            && visit.location.shares_entry_with(location)
        {
            visit.bookmark = Some(bookmark);
        }
    }

    /// Returns the history to save before a reload.
    pub(crate) fn to_saved(&self) -> History {
        let mut saved = self.clone();
        for (index, entry) in &mut saved.entries {
            if let Entry::Visit(visit) = entry
                && visit.location.content.is_some()
                && index.abs_diff(self.index) > MAX_SAVED_DISTANCE
            {
                visit.bookmark = None;
            }
        }
        saved
    }

    pub(crate) fn replace_visit(&mut self, visit: Visit) {
        self.entries
            .insert(self.visit_index(), Entry::Visit(Box::new(visit)));
    }

    /// Records that the browser has moved to `entry`, and returns the reason for the move.
    pub(crate) fn arrive(&mut self, entry: &HistoryEntry) -> Arrival {
        let was_going_back = std::mem::take(&mut self.is_going_back);
        let left_visit = self.visit_index();
        let Some(index) = entry.index else {
            self.advance();
            self.address = None;
            return Arrival::NewEntry;
        };
        self.index = index;
        self.address = Some(entry.url.clone());
        if self.visit_index() != left_visit {
            Arrival::OtherVisit
        } else if was_going_back {
            Arrival::Requested
        } else {
            Arrival::SameVisit
        }
    }

    /// Returns the effects that make `visit` the browser's current entry, followed by an entry for
    /// `dialog` if one is open. `dialog_url`, if given, is the URL of the dialog's entry.
    pub(crate) fn sync(
        &mut self,
        visit: Visit,
        dialog: Option<Dialog>,
        dialog_url: Option<String>,
    ) -> Vec<HistoryEffect> {
        if self.is_going_back {
            return Vec::new();
        }
        let mut effects = Vec::new();
        let url = self.sync_visit(visit, &mut effects);
        match (dialog, self.dialog().cloned()) {
            (None, None) => {}
            (None, Some(_)) => {
                self.is_going_back = true;
                let index = Some(self.visit_index());
                effects.push(HistoryEffect::Back(HistoryEntry { index, url }));
            }
            (Some(dialog), recorded) => {
                let url = dialog_url.unwrap_or(url);
                if recorded.is_none() {
                    effects.push(self.push(url));
                } else {
                    effects.extend(self.set_address(url));
                }
                self.entries.insert(self.index, Entry::Dialog(dialog));
            }
        }
        effects
    }

    /// Updates the current visit or starts a new one. Returns its URL.
    fn sync_visit(&mut self, mut visit: Visit, effects: &mut Vec<HistoryEffect>) -> String {
        if let Some(current) = self.visit() {
            let is_same = current.run() == visit.run() || visit.location.unnamed_content.is_some();
            if current.location == visit.location && is_same {
                // Keep the current URL. It may be a link that the user followed, which identifies
                // the run more precisely.
                visit.url.clone_from(&current.url);
            } else if !current.location.shares_entry_with(&visit.location) {
                if self.dialog().is_some() {
                    // The user navigated from a dialog, so the new visit replaces the dialog's
                    // entry.
                    self.entries.remove(&self.index);
                } else {
                    effects.push(self.push(visit.url.clone()));
                }
            }
        }
        let url = visit.url.clone();
        self.replace_visit(visit);
        if self.dialog().is_none() {
            effects.extend(self.set_address(url.clone()));
        }
        url
    }

    /// Moves to a new entry. Like the browser, this drops all entries after the current one.
    fn advance(&mut self) {
        let kept = self.index.saturating_sub(MAX_ENTRIES)..=self.index;
        self.entries.retain(|index, _| kept.contains(index));
        self.index += 1;
    }

    fn push(&mut self, url: String) -> HistoryEffect {
        self.advance();
        self.address = Some(url.clone());
        HistoryEffect::Push(HistoryEntry {
            index: Some(self.index),
            url,
        })
    }

    fn set_address(&mut self, url: String) -> Option<HistoryEffect> {
        let is_changed = self.address.replace(url.clone()).as_ref() != Some(&url);
        is_changed.then_some(HistoryEffect::Replace(HistoryEntry {
            index: Some(self.index),
            url,
        }))
    }
}
