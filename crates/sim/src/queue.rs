//! The event queue, ordered by time and then by insertion order.

use std::cmp::{Ordering, Reverse};
use std::collections::BinaryHeap;

use quorate_core::ids::{ClientId, Micros, NodeId};

/// A scheduled event. Cancellation is lazy: an entry that no longer matches the state it refers to
/// is skipped.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Due {
    /// The message at this index of the in-flight table arrives.
    Arrival {
        place: u32,
    },
    Timer {
        node: NodeId,
        /// 0 unless the node is Byzantine.
        persona: u8,
    },
    ClientTimeout {
        client: ClientId,
    },
    /// A client generates its next workload request.
    NextRequest {
        client: ClientId,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Entry {
    pub at: Micros,
    /// The insertion sequence number. It breaks ties and lets a timer identify its entry.
    pub ticket: u64,
    pub due: Due,
}

impl Ord for Entry {
    fn cmp(&self, other: &Self) -> Ordering {
        (self.at, self.ticket).cmp(&(other.at, other.ticket))
    }
}

impl PartialOrd for Entry {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[derive(Clone, Debug, Default)]
pub struct Queue {
    heap: BinaryHeap<Reverse<Entry>>,
    tickets: u64,
}

impl Queue {
    /// Schedules an event and returns its unique sequence number.
    pub fn put(&mut self, at: Micros, due: Due) -> u64 {
        self.tickets += 1;
        self.heap.push(Reverse(Entry {
            at,
            ticket: self.tickets,
            due,
        }));
        self.tickets
    }

    pub fn peek(&self) -> Option<&Entry> {
        self.heap.peek().map(|Reverse(entry)| entry)
    }

    pub fn pop(&mut self) -> Option<Entry> {
        self.heap.pop().map(|Reverse(entry)| entry)
    }

    pub fn len(&self) -> usize {
        self.heap.len()
    }

    pub fn is_empty(&self) -> bool {
        self.heap.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_due_at_the_same_time_comes_in_the_order_of_putting() {
        let mut queue = Queue::default();
        for (at, place) in [(5, 0), (3, 1), (5, 2), (3, 3)] {
            queue.put(Micros(at), Due::Arrival { place });
        }
        let order: Vec<Due> = std::iter::from_fn(|| queue.pop()).map(|e| e.due).collect();
        assert_eq!(order, [1, 3, 0, 2].map(|place| Due::Arrival { place }));
    }
}
