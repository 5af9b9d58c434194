//! The list of tracked writes.
//!
//! It is stored in chunks that clones share until one of them changes a chunk. A snapshot therefore
//! costs little, however many writes precede it.

use std::ops::{Index, IndexMut, Range};
use std::rc::Rc;

use quorate_core::op::RequestId;
use quorate_protocol_api::Slot;

use super::TrackedWrite;

const CHUNK_LEN: usize = 32;
/// The oldest chunk is dropped when there are more.
const MAX_CHUNKS: usize = 256;

#[derive(Clone, Debug)]
struct Item {
    write: TrackedWrite,
    /// Neither this write nor an older one was stored in this slot or a later one.
    slot_end: Slot,
}

/// The most recent writes, in order of invocation. A write keeps its index when older ones are
/// dropped.
#[derive(Clone, Debug, Default)]
pub(super) struct WriteList {
    chunks: Vec<Rc<Vec<Item>>>,
    indices: Range<usize>,
    /// The request number and the index of each client's last write.
    last_writes: Vec<Option<(u32, usize)>>,
}

impl WriteList {
    pub(super) fn indices(&self) -> Range<usize> {
        self.indices.clone()
    }

    pub(super) fn push(&mut self, write: TrackedWrite) {
        let client = write.id.client.index();
        let index = self.indices.end;
        if self.last_writes.len() <= client {
            self.last_writes.resize(client + 1, None);
        }
        self.last_writes[client] = Some((write.id.number, index));
        let previous = self.indices().last();
        let slot_end = previous.map_or(0, |previous| self.item(previous).slot_end);
        let item = Item { write, slot_end };
        match self.chunks.last_mut() {
            Some(chunk) if chunk.len() < CHUNK_LEN => Rc::make_mut(chunk).push(item),
            _ => {
                let mut chunk = Vec::with_capacity(CHUNK_LEN);
                chunk.push(item);
                self.chunks.push(Rc::new(chunk));
            }
        }
        self.indices.end += 1;
        if self.chunks.len() > MAX_CHUNKS {
            self.chunks.remove(0);
            self.indices.start += CHUNK_LEN;
        }
    }

    /// Returns the index of a write, or `None` if the request is not a tracked write.
    pub(super) fn find(&self, id: RequestId) -> Option<usize> {
        let (last_number, last) = (*self.last_writes.get(id.client.index())?)?;
        if id.number > last_number {
            return None;
        }
        let is_not_later = |&index: &usize| {
            let other = self[index].id;
            other.client == id.client && other.number <= id.number
        };
        let index = (self.indices.start..=last).rfind(is_not_later)?;
        (self[index].id == id).then_some(index)
    }

    /// Returns indices that include every write that was stored in `slot` or a later one.
    pub(super) fn indices_from(&self, slot: Slot) -> Range<usize> {
        let before = self
            .indices()
            .rfind(|&index| self.item(index).slot_end <= slot);
        before.map_or(self.indices.start, |before| before + 1)..self.indices.end
    }

    /// Records that the write at `index` is stored in `slot`, for [`WriteList::indices_from`].
    pub(super) fn record_slot(&mut self, index: usize, slot: Slot) {
        for index in index..self.indices.end {
            if self.item(index).slot_end > slot {
                break;
            }
            self.item_mut(index).slot_end = slot + 1;
        }
    }

    fn item(&self, index: usize) -> &Item {
        let offset = index - self.indices.start;
        &self.chunks[offset / CHUNK_LEN][offset % CHUNK_LEN]
    }

    fn item_mut(&mut self, index: usize) -> &mut Item {
        let offset = index - self.indices.start;
        &mut Rc::make_mut(&mut self.chunks[offset / CHUNK_LEN])[offset % CHUNK_LEN]
    }
}

impl Index<usize> for WriteList {
    type Output = TrackedWrite;

    fn index(&self, index: usize) -> &TrackedWrite {
        &self.item(index).write
    }
}

/// Copies the write's chunk if it is shared.
impl IndexMut<usize> for WriteList {
    fn index_mut(&mut self, index: usize) -> &mut TrackedWrite {
        &mut self.item_mut(index).write
    }
}
