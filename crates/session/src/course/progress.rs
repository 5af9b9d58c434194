//! Course progress in browser storage: completed lessons, solved exercises and the step to resume
//! at.

use std::collections::BTreeSet;

use quorate_course::lesson::Place;

use super::position::Learning;
use crate::{Storage, storage};

/// Storage key of the completed lessons.
pub const LESSONS: &str = "quorate-lessons";
/// Storage key of the solved coding exercises.
pub const TASKS: &str = "quorate-tasks";

/// A persistent set of lesson or exercise ids, stored separated by spaces.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Progress {
    kept_as: &'static str,
    done: BTreeSet<String>,
}

impl Progress {
    pub fn kept(kept_as: &'static str, storage: &dyn Storage) -> Progress {
        let kept = storage.get(kept_as).unwrap_or_default();
        let done = kept.split(' ').filter(|id| !id.is_empty());
        Progress {
            kept_as,
            done: done.map(str::to_owned).collect(),
        }
    }

    pub fn has(&self, id: &str) -> bool {
        self.done.contains(id)
    }

    pub fn count(&self) -> usize {
        self.done.len()
    }

    pub fn add(&mut self, id: &str, storage: &dyn Storage) {
        if self.done.insert(id.to_owned()) {
            let all: Vec<&str> = self.done.iter().map(String::as_str).collect();
            storage.set(self.kept_as, &all.join(" "));
        }
    }
}

/// Returns the lesson step saved by an earlier visit.
pub(crate) fn saved_place(storage: &dyn Storage) -> Option<Place> {
    Place::named(&storage.get(storage::PLACE)?)
}

/// Returns the saved lesson step, or the start of the course.
pub(crate) fn resume(storage: &dyn Storage) -> Learning {
    Learning::at(saved_place(storage).unwrap_or_default())
}

/// Saves a step of a built-in lesson for the next visit. Lectures and end screens are not saved.
pub(crate) fn save_place(learning: &Learning, storage: &dyn Storage) {
    if learning.lecturing.is_none()
        && learning.beat().is_some()
        && let Some(name) = learning.place().and_then(Place::name)
    {
        storage.set(storage::PLACE, &name);
    }
}
