//! What was decided in old slots, which a node that was cut off for long can still contradict.

use std::rc::Rc;

use quorate_protocol_api::Slot;

use crate::bounded_map::BoundedMap;

const SLOTS_PER_CHUNK: Slot = 512;

/// A value for each of about 65,000 slots, in chunks that snapshots share.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct SlotArchive<T> {
    chunks: BoundedMap<Rc<[Option<T>]>>,
    /// A chunk has been evicted. Slots that are far apart, such as hashes, take one chunk each.
    pub has_overflowed: bool,
}

impl<T> Default for SlotArchive<T> {
    fn default() -> SlotArchive<T> {
        SlotArchive {
            chunks: BoundedMap::default(),
            has_overflowed: false,
        }
    }
}

impl<T: Copy> SlotArchive<T> {
    pub(super) fn get(&self, slot: Slot) -> Option<T> {
        self.chunks.get(slot / SLOTS_PER_CHUNK)?[(slot % SLOTS_PER_CHUNK) as usize]
    }

    pub(super) fn set(&mut self, slot: Slot, value: Option<T>) {
        let index = slot / SLOTS_PER_CHUNK;
        if self.chunks.get(index).is_none() {
            let chunk = vec![None; SLOTS_PER_CHUNK as usize].into();
            self.has_overflowed |= self.chunks.insert(index, chunk).is_some();
        }
        if let Some(chunk) = self.chunks.get_mut(index) {
            Rc::make_mut(chunk)[(slot % SLOTS_PER_CHUNK) as usize] = value;
        }
    }
}
