//! Browser storage that keeps in memory what the browser refuses to store.

use std::cell::RefCell;
use std::rc::Rc;

use quorate_session::Storage;
use serde::{Deserialize, Serialize};

/// Holds the user's work. If storage is full or disabled, a write still shows in later reads, and
/// so in every download, and is tried again with the next write.
///
/// Writes reach storage in the order in which they were made.
pub(crate) struct BufferedStorage {
    storage: Rc<dyn Storage>,
    /// At most one write for each key.
    pending: RefCell<Vec<PendingWrite>>,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct PendingWrite {
    key: String,
    value: String,
    /// The stored value that this write replaces. The write is void once another tab has changed it.
    old_value: Option<String>,
}

impl BufferedStorage {
    pub(crate) fn new(storage: Rc<dyn Storage>) -> BufferedStorage {
        let pending = RefCell::default();
        BufferedStorage { storage, pending }
    }

    /// Returns `true` if some work will be lost when the tab is closed.
    pub(crate) fn is_unsaved(&self) -> bool {
        !self.pending.borrow().is_empty()
    }

    pub(super) fn pending_writes(&self) -> Vec<PendingWrite> {
        self.pending.borrow().clone()
    }

    /// Stores as many of these writes as possible, and makes the rest the pending ones.
    pub(super) fn flush(&self, mut pending: Vec<PendingWrite>) {
        pending.retain(|write| self.storage.get(&write.key) == write.old_value);
        let store = |write: &&PendingWrite| self.storage.set(&write.key, &write.value);
        let stored_count = pending.iter().take_while(store).count();
        pending.drain(..stored_count);
        self.pending.replace(pending);
    }
}

impl Storage for BufferedStorage {
    fn get(&self, key: &str) -> Option<String> {
        let stored = self.storage.get(key);
        let pending = self.pending.borrow();
        let mut writes = pending.iter();
        let write = writes.find(|write| write.key == key && write.old_value == stored);
        write.map(|write| write.value.clone()).or(stored)
    }

    fn set(&self, key: &str, value: &str) -> bool {
        let write = PendingWrite {
            key: key.to_owned(),
            value: value.to_owned(),
            old_value: self.storage.get(key),
        };
        let mut pending = self.pending.take();
        match pending.iter_mut().find(|earlier| earlier.key == key) {
            Some(earlier) => *earlier = write,
            None => pending.push(write),
        }
        self.flush(pending);
        !self.is_unsaved()
    }

    fn keys(&self) -> Vec<String> {
        let mut keys = self.storage.keys();
        keys.extend(self.pending.borrow().iter().map(|write| write.key.clone()));
        keys.sort();
        keys.dedup();
        keys
    }
}
