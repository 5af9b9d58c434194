//! Copies the programs that pre-release versions saved to their current keys. The old entries are
//! never changed.

use std::rc::Rc;

use super::{ProgramSlot, ProgramStore};
use crate::Storage;

/// Set once everything has been copied, so that a version that the user deletes stays deleted.
const MIGRATED_KEY: &str = "quorate-programs-migrated";

/// The former key of a slot's current version, which is followed by `-` and the task id, if any.
const OLD_CURRENT_KEY: &str = "quorate-program";
/// The former key of a slot's other versions, with the same suffix.
const OLD_OTHERS_KEY: &str = "quorate-versions";

/// The former and the current id of each built-in task.
const RENAMED_TASKS: [(&str, &str); 10] = [
    ("nap", "durability"),
    ("three-towers", "replication"),
    ("one-asleep", "majority-quorums"),
    ("new-pier", "versioned-values"),
    ("seen-is-seen", "read-write-back"),
    ("last-seat", "one-vote-per-node"),
    ("old-key", "fencing-tokens"),
    ("captain", "leader-election"),
    ("second-vote", "paxos"),
    ("after-you", "randomized-backoff"),
];

/// Adds the old versions of each slot after those that it already has. If storage is full, the next
/// call tries again.
pub(crate) fn migrate_programs(storage: &Rc<dyn Storage>) {
    if storage.get(MIGRATED_KEY).is_some() {
        return;
    }
    let mut store = ProgramStore::new(storage.clone());
    let mut has_copied = false;
    for key in storage.keys() {
        let Some((slot, old_versions)) = read_old_slot(&key, &**storage) else {
            continue;
        };
        let mut versions = store.versions(&slot);
        for version in old_versions {
            if !versions.contains(&version) {
                versions.push(version);
            }
        }
        let current = versions.remove(0);
        store.write(&slot, &current, versions);
        if store.is_unsaved() {
            return;
        }
        has_copied = true;
    }
    if has_copied {
        storage.set(MIGRATED_KEY, "true");
    }
}

/// If `key` is the former key of a current version, returns its slot and versions, that one first.
fn read_old_slot(key: &str, storage: &dyn Storage) -> Option<(ProgramSlot, Vec<String>)> {
    let suffix = key.strip_prefix(OLD_CURRENT_KEY)?;
    let slot = if suffix.is_empty() {
        ProgramSlot::Own
    } else {
        let id = suffix.strip_prefix('-')?;
        let renamed = RENAMED_TASKS.iter().find(|(former, _)| *former == id);
        ProgramSlot::Task(renamed.map_or(id, |(_, current)| current).to_owned())
    };
    let others = storage.get(&format!("{OLD_OTHERS_KEY}{suffix}"));
    let others = others.and_then(|json| serde_json::from_str::<Vec<String>>(&json).ok());
    let mut versions = vec![storage.get(key)?];
    versions.extend(others.unwrap_or_default());
    Some((slot, versions))
}
