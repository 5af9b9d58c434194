//! The user's programs in browser storage.
//!
//! Each task has a *slot* for its program, and there is one more for the program written outside any
//! task. A slot holds a list of *versions*, the current one first. An edit replaces only the version
//! that it started from, so text from another tab, an opened file or a progress file is never
//! overwritten. It stays as another version until the user deletes it.

use std::rc::Rc;

use quorate_session::Storage as _;

use crate::extension::BufferedStorage;

/// The storage key of a slot's current version, without the task id.
const CURRENT_KEY: &str = "quorate-current-program";
/// The storage key of a slot's other versions, a JSON array, without the task id.
const OTHERS_KEY: &str = "quorate-other-programs";

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ProgramSlot {
    /// The program written outside any task.
    Own,
    /// The program for the task with this id.
    Task(String),
}

impl ProgramSlot {
    pub(crate) fn task_id(&self) -> Option<&str> {
        match self {
            ProgramSlot::Own => None,
            ProgramSlot::Task(id) => Some(id),
        }
    }

    fn key(&self, prefix: &str) -> String {
        match self {
            ProgramSlot::Own => prefix.to_owned(),
            ProgramSlot::Task(id) => format!("{prefix}-{id}"),
        }
    }
}

/// Reads storage on every access, because other tabs may change it at any time.
pub struct ProgramStore {
    storage: Rc<BufferedStorage>,
}

impl ProgramStore {
    pub(crate) fn new(storage: Rc<BufferedStorage>) -> ProgramStore {
        ProgramStore { storage }
    }

    /// Returns `true` if the last change could not be written to storage.
    pub fn is_unsaved(&self) -> bool {
        self.storage.is_unsaved()
    }

    pub(crate) fn current(&self, slot: &ProgramSlot) -> Option<String> {
        self.storage.get(&slot.key(CURRENT_KEY))
    }

    pub(crate) fn versions(&self, slot: &ProgramSlot) -> Vec<String> {
        let others = self.storage.get(&slot.key(OTHERS_KEY));
        // A damaged list becomes a version, so that the user can see it and download it.
        let parse = |json: String| {
            let versions = serde_json::from_str::<Vec<String>>(&json);
            versions.unwrap_or_else(|_| vec![json])
        };
        let others = others.map(parse);
        let others = others.into_iter().flatten();
        self.current(slot).into_iter().chain(others).collect()
    }

    /// Returns the ids of the tasks that have a program.
    pub(crate) fn task_ids(&self) -> Vec<String> {
        let prefix = format!("{CURRENT_KEY}-");
        let keys = self.storage.keys().into_iter();
        keys.filter_map(|key| Some(key.strip_prefix(&prefix)?.to_owned()))
            .collect()
    }

    /// Makes `text` the current version, and keeps all others.
    pub(crate) fn add(&mut self, slot: &ProgramSlot, text: &str) {
        self.write(slot, text, self.versions(slot));
    }

    /// Keeps `text` as a version, without changing the current one.
    pub(crate) fn add_other(&mut self, slot: &ProgramSlot, text: &str) {
        let current = self.current(slot);
        self.add(slot, text);
        if let Some(current) = current {
            self.add(slot, &current);
        }
    }

    /// Makes `text` the current version in place of the version `old`, if there is one.
    pub(crate) fn replace(&mut self, slot: &ProgramSlot, old: &str, text: &str) {
        let mut others = self.versions(slot);
        others.retain(|version| version != old);
        self.write(slot, text, others);
    }

    /// Makes a version other than `shown` the current one, and returns it. Repeated calls cycle through
    /// all versions.
    pub(crate) fn rotate(&mut self, slot: &ProgramSlot, shown: &str) -> Option<String> {
        let mut versions = self.versions(slot);
        versions.sort_by_key(|version| version == shown);
        let next = versions.first().filter(|next| *next != shown)?.clone();
        self.write(slot, &next, versions);
        Some(next)
    }

    /// Replaces all versions with `current` and `others`.
    pub(crate) fn write(&mut self, slot: &ProgramSlot, current: &str, mut others: Vec<String>) {
        others.retain(|version| version != current);
        let others = serde_json::to_string(&others).expect("strings are serializable");
        // The previous current version may be among the others, so they must be stored first.
        self.storage.set(&slot.key(OTHERS_KEY), &others);
        self.storage.set(&slot.key(CURRENT_KEY), current);
    }
}
