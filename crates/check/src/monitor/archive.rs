//! The decisions of old slots, which a node that was cut off for long can still contradict.

use std::rc::Rc;

use quorate_protocol_api::Slot;

use super::Decision;
use crate::bounded_map::BoundedMap;

const SLOTS_PER_CHUNK: Slot = 512;

/// The decisions of about 65,000 slots, in chunks that snapshots share.
#[derive(Clone, PartialEq, Debug, Default)]
pub(super) struct DecisionArchive {
    chunks: BoundedMap<Rc<[Option<Decision>]>>,
}

impl DecisionArchive {
    pub(super) fn get(&self, slot: Slot) -> Option<Decision> {
        self.chunks.get(slot / SLOTS_PER_CHUNK)?[(slot % SLOTS_PER_CHUNK) as usize]
    }

    pub(super) fn set(&mut self, slot: Slot, decision: Option<Decision>) {
        let index = slot / SLOTS_PER_CHUNK;
        if self.chunks.get(index).is_none() {
            self.chunks
                .insert(index, vec![None; SLOTS_PER_CHUNK as usize].into());
        }
        if let Some(chunk) = self.chunks.get_mut(index) {
            Rc::make_mut(chunk)[(slot % SLOTS_PER_CHUNK) as usize] = decision;
        }
    }
}
