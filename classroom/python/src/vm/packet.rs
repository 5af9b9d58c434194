//! Deep copying of values into and out of messages, so that nodes never share mutable objects.

use std::cell::Cell;

use super::gc::{HeapCopier, map_refs};
use super::memory::MAX_COPIES;
use super::run::nested_replies_error;
use super::{RuntimeResult, Vm};
use crate::value::{Obj, Packet, Val};

impl Vm<'_> {
    /// Copies values and everything they reference into a packet, charging for one copy per
    /// recipient.
    pub(super) fn pack(&self, mut vals: Vec<Val>, recipients: usize) -> RuntimeResult<Packet> {
        let has_incomplete_replies = Cell::new(false);
        let mut copier = HeapCopier::new(self.heap.len(), MAX_COPIES, |address| {
            match &self.heap[address as usize] {
                Obj::Replies(replies) => {
                    has_incomplete_replies
                        .set(has_incomplete_replies.get() || replies.pending != 0);
                    replies.to_list()
                }
                obj => obj.clone(),
            }
        });
        vals.iter_mut().for_each(|val| copier.relocate(val));
        copier.scan_from(0);
        if has_incomplete_replies.get() {
            return Err(nested_replies_error());
        }
        self.charge_scan(self.heap.len());
        self.charge_copies(copier.size * recipients.max(1))?;
        let heap = copier.new;
        Ok(Packet { heap, vals })
    }

    /// Implements `copy.deepcopy`.
    pub(crate) fn deep_copy(&mut self, val: Val) -> RuntimeResult<Val> {
        let packet = self.pack(vec![val], 1)?;
        Ok(self.unpack(packet).pop().unwrap_or_default())
    }

    /// Moves a packet's objects into the heap and returns its values.
    pub(super) fn unpack(&mut self, packet: Packet) -> Vec<Val> {
        let Packet { mut heap, mut vals } = packet;
        let base = self.heap.len() as u32;
        let mut relocate = |val: &mut Val| map_refs(val, &mut |address| base + address);
        heap.iter_mut()
            .for_each(|obj| obj.for_each_mut(&mut relocate));
        vals.iter_mut().for_each(relocate);
        self.heap.append(&mut heap);
        vals
    }
}
