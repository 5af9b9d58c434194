//! The event queue, ordered by time and then by insertion order.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use quorate_core::ids::{ClientId, Micros, NodeId};

/// A scheduled event. Cancellation is lazy: an entry that no longer matches the state it refers to
/// is skipped.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum PendingEvent {
    /// The message at this index of the in-flight table arrives.
    Arrival {
        index: u32,
    },
    Timer {
        node: NodeId,
        /// 0 unless the node is Byzantine.
        twin_index: u8,
    },
    ClientTimeout {
        client: ClientId,
    },
    /// A client generates its next workload request.
    NextRequest {
        client: ClientId,
    },
    /// A node finishes its work on the first message in its queue.
    ServiceEnd {
        node: NodeId,
    },
}

/// Ordered by `at` and then by `seq`, which is unique.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct QueuedEvent {
    pub at: Micros,
    /// The insertion sequence number. It breaks ties and lets a timer identify its entry.
    pub seq: u64,
    pub event: PendingEvent,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct EventQueue {
    heap: BinaryHeap<Reverse<QueuedEvent>>,
    /// The sequence number of the most recently pushed event.
    last_seq: u64,
}

impl EventQueue {
    /// Schedules an event and returns its unique sequence number.
    pub(crate) fn push(&mut self, at: Micros, event: PendingEvent) -> u64 {
        self.last_seq += 1;
        self.heap.push(Reverse(QueuedEvent {
            at,
            seq: self.last_seq,
            event,
        }));
        self.last_seq
    }

    pub(crate) fn peek(&self) -> Option<&QueuedEvent> {
        self.heap.peek().map(|Reverse(entry)| entry)
    }

    pub(crate) fn pop(&mut self) -> Option<QueuedEvent> {
        self.heap.pop().map(|Reverse(entry)| entry)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn simultaneous_events_pop_in_insertion_order() {
        let mut queue = EventQueue::default();
        for (at, index) in [(5, 0), (3, 1), (5, 2), (3, 3)] {
            queue.push(Micros(at), PendingEvent::Arrival { index });
        }
        let order: Vec<PendingEvent> = std::iter::from_fn(|| queue.pop())
            .map(|e| e.event)
            .collect();
        assert_eq!(
            order,
            [1, 3, 0, 2].map(|index| PendingEvent::Arrival { index })
        );
    }
}
