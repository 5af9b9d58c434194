//! Garbage collection, using Cheney's copying algorithm.
//!
//! Reachable objects are copied in breadth-first order, durable ones first. This also makes the
//! heap canonical: nodes with the same logical state have identical representations, regardless of
//! allocation history. The model checker relies on that to recognize visited states.

use std::rc::Rc;

use quorate_core::localized::MsgArg;

use super::memory::{MAX_NESTED_SIZE, MAX_VALUES};
use super::{Timer, Vm};
use crate::value::{BYTES_PER_VALUE, Obj, Val, nested_size};

impl Vm<'_> {
    /// Compacts the heap and cancels timeouts that are no longer needed. Everything reachable from
    /// `self.disk` (address 0) becomes durable.
    ///
    /// Returns the number of values in the node's state, up to [`MAX_VALUES`]. At that limit, the
    /// state is incomplete and must be dropped.
    pub(super) fn collect_garbage(&mut self) -> usize {
        let call_ids = self.calls_with_timeout();
        let mut old_heap = std::mem::take(&mut self.heap);
        let mut copier = HeapCopier::new(old_heap.len(), MAX_VALUES, |address| {
            std::mem::take(&mut old_heap[address as usize])
        });
        copier.forward(0);
        copier.scan_from(0);
        self.durable_len = copier.new.len();
        self.volatile.for_each_root(&mut |val| copier.relocate(val));
        copier.scan_from(self.durable_len);
        self.heap = copier.new;
        let size = copier.size + self.heap.len();
        self.cancel_timeouts(&call_ids);
        let timers = self.volatile.timers.iter();
        let timer_size: usize = timers.map(|timer| timer.fires_after.len()).sum();
        (size + timer_size).min(MAX_VALUES)
    }

    /// Returns the ids of the RPCs that have a pending timeout.
    pub(super) fn calls_with_timeout(&self) -> Vec<u32> {
        let call_ids = self.heap.iter().filter_map(|obj| match obj {
            Obj::Replies(replies) if replies.has_timeout => Some(replies.call_id),
            _ => None,
        });
        call_ids.collect()
    }

    /// Cancels the timeouts of those calls in `call_ids` that have completed or been collected.
    fn cancel_timeouts(&mut self, call_ids: &[u32]) {
        for obj in &mut self.heap {
            if let Obj::Replies(replies) = obj {
                replies.has_timeout &= replies.pending != 0;
            }
        }
        let mut remaining = self.calls_with_timeout();
        remaining.sort_unstable();
        let ended = call_ids
            .iter()
            .filter(|call_id| remaining.binary_search(call_id).is_err());
        self.cancel_timers(ended.copied().map(Timer::Call).collect());
    }
}

/// Copies objects to a new heap, in the order in which they are reached.
///
/// A tuple that contains a reference is copied once for each place that holds it, so the new heap
/// can be far larger than the old one. Values beyond `max_size` are therefore replaced by `None`.
pub(super) struct HeapCopier<F> {
    /// Fetches the object at an old address.
    fetch: F,
    /// The new address for each old one.
    forwarding: Vec<Option<u32>>,
    pub new: Vec<Obj>,
    /// The total [`nested_size`] of the values reached so far.
    pub size: usize,
    max_size: usize,
}

impl<F: FnMut(u32) -> Obj> HeapCopier<F> {
    pub(crate) fn new(count: usize, max_size: usize, fetch: F) -> HeapCopier<F> {
        HeapCopier {
            fetch,
            forwarding: vec![None; count],
            new: Vec::new(),
            size: 0,
            max_size,
        }
    }

    /// Returns the object's new address, copying it on the first visit.
    fn forward(&mut self, old_address: u32) -> u32 {
        if let Some(new_address) = self.forwarding[old_address as usize] {
            return new_address;
        }
        let new_address = self.new.len() as u32;
        self.forwarding[old_address as usize] = Some(new_address);
        let obj = (self.fetch)(old_address);
        self.size += message_size(&obj);
        self.new.push(obj);
        new_address
    }

    /// Copies the objects that `val` refers to and updates its references.
    pub(crate) fn relocate(&mut self, val: &mut Val) {
        if self.size > self.max_size {
            *val = Val::None;
            return;
        }
        self.size += nested_size(val, MAX_NESTED_SIZE);
        map_refs(val, &mut |old| self.forward(old));
    }

    /// Copies everything reachable from the new objects at index `first` and above.
    pub(crate) fn scan_from(&mut self, first: usize) {
        let mut next = first;
        while next < self.new.len() {
            let mut obj = std::mem::take(&mut self.new[next]);
            obj.for_each_mut(|val| self.relocate(val));
            self.new[next] = obj;
            next += 1;
        }
    }
}

/// Returns the size of the text in the message of a caught error, counted like that of a string.
fn message_size(obj: &Obj) -> usize {
    let Obj::Instance(instance) = obj else {
        return 0;
    };
    let args = instance.origin.iter().flat_map(|error| &error.message.args);
    let sizes = args.map(|(_, arg)| match arg {
        MsgArg::Verbatim(text) => text.len() / BYTES_PER_VALUE,
        _ => 0,
    });
    sizes.sum()
}

/// Returns whether `val` contains a heap reference.
pub(super) fn contains_ref(val: &Val) -> bool {
    match val {
        Val::Ref(_) => true,
        Val::Tuple(items) => items.iter().any(contains_ref),
        Val::Closure(inner) => inner.1.iter().any(contains_ref),
        Val::BoundMethod(inner) => contains_ref(&inner.0),
        _ => false,
    }
}

/// Rewrites every heap address in `val`. Shared values are copied first.
pub(super) fn map_refs(val: &mut Val, map: &mut dyn FnMut(u32) -> u32) {
    if !contains_ref(val) {
        return;
    }
    match val {
        Val::Ref(address) => *address = map(*address),
        Val::Tuple(items) => {
            let mut copy = items.to_vec();
            copy.iter_mut().for_each(|inner| map_refs(inner, map));
            *items = copy.into();
        }
        Val::Closure(inner) => {
            let captured = &mut Rc::make_mut(inner).1;
            captured.iter_mut().for_each(|inner| map_refs(inner, map));
        }
        Val::BoundMethod(inner) => map_refs(&mut Rc::make_mut(inner).0, map),
        _ => {}
    }
}
