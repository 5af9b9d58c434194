//! Course progress in browser storage: completed lessons, solved tasks and the step to resume
//! at.

use std::collections::BTreeSet;

use quorate_course::lesson::StepIndex;

use super::position::CoursePosition;
use crate::{Storage, storage};

/// Storage key of the completed lessons.
pub(crate) const LESSONS_KEY: &str = "quorate-lessons";
/// Storage key of the solved programming tasks.
pub(crate) const TASKS_KEY: &str = "quorate-tasks";

/// A persistent set of lesson or task ids, stored separated by spaces.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct CompletedSet {
    storage_key: &'static str,
    ids: BTreeSet<String>,
}

impl CompletedSet {
    pub(crate) fn load(storage_key: &'static str, storage: &dyn Storage) -> CompletedSet {
        let stored = storage.get(storage_key).unwrap_or_default();
        let ids = stored.split(' ').filter(|id| !id.is_empty());
        CompletedSet {
            storage_key,
            ids: ids.map(str::to_owned).collect(),
        }
    }

    pub fn contains(&self, id: &str) -> bool {
        self.ids.contains(id)
    }

    pub fn count(&self) -> usize {
        self.ids.len()
    }

    pub(crate) fn insert(&mut self, id: &str, storage: &dyn Storage) {
        if self.ids.insert(id.to_owned()) {
            let ids: Vec<&str> = self.ids.iter().map(String::as_str).collect();
            storage.set(self.storage_key, &ids.join(" "));
        }
    }
}

/// Returns the lesson step saved by an earlier visit.
pub(crate) fn saved_step(storage: &dyn Storage) -> Option<StepIndex> {
    StepIndex::from_name(&storage.get(storage::COURSE_POSITION_KEY)?)
}

/// Returns the saved lesson step, or the start of the course.
pub(crate) fn resume(storage: &dyn Storage) -> CoursePosition {
    CoursePosition::at(saved_step(storage).unwrap_or_default())
}

/// Saves a step of a built-in lesson for the next visit. Lectures and end screens are not saved.
pub(crate) fn save_step(position: &CoursePosition, storage: &dyn Storage) {
    if position.lecture_position.is_none()
        && position.step().is_some()
        && let Some(name) = position.built_in_step().and_then(StepIndex::name)
    {
        storage.set(storage::COURSE_POSITION_KEY, &name);
    }
}
