//! The global state of a cluster model and its encoding as a sequence of varints: the state id of
//! each actor (node or client), the ids of the history variables and of the fault state, and the
//! in-flight messages.

use smallvec::SmallVec;

use crate::model_checker::fingerprint::Fingerprint;
use crate::model_checker::frontier::{read_varint, write_varint};

/// A decoded global state. All components are interned ids.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct GlobalState {
    pub fingerprint: Fingerprint,
    /// The state of each actor: nodes first, then clients.
    pub actors: Vec<u32>,
    /// The id of the history variables.
    pub history: u32,
    /// The id of the fault state.
    pub faults: u32,
    /// In-flight messages as `(message id, count)`, sorted by id.
    pub in_flight: Vec<(u32, u32)>,
}

impl GlobalState {
    pub(super) fn write(&self, bytes: &mut Vec<u8>) {
        write_header(&self.actors, self.history, self.faults, bytes);
        write_messages(&self.in_flight, bytes);
    }

    /// Decodes everything but the fingerprint, reusing this state's allocations.
    pub(super) fn read(&mut self, bytes: &[u8], actor_count: u8) {
        let mut rest = bytes;
        self.actors.clear();
        self.in_flight.clear();
        for _ in 0..actor_count {
            self.actors.push(read_varint(&mut rest));
        }
        self.history = read_varint(&mut rest);
        self.faults = read_varint(&mut rest);
        let mut id = 0;
        while !rest.is_empty() {
            let word = read_varint(&mut rest);
            id += word >> 1;
            let count = if word & 1 == 1 {
                read_varint(&mut rest)
            } else {
                1
            };
            self.in_flight.push((id, count));
        }
    }

    /// Decodes only the id of the history variables.
    pub(super) fn read_history_id(mut bytes: &[u8], actor_count: u8) -> u32 {
        for _ in 0..actor_count {
            read_varint(&mut bytes);
        }
        read_varint(&mut bytes)
    }
}

/// A successor, represented as a delta from its parent so that it is only encoded if it is new.
pub(super) struct Successor<'a> {
    pub parent: &'a GlobalState,
    /// The changed actors, as `(actor index, state id)`.
    pub actors: &'a [(u8, u32)],
    /// The id of the new history variables.
    pub history: u32,
    /// The id of the new fault state.
    pub faults: u32,
    /// The message that was delivered or dropped.
    pub consumed: Option<u32>,
    /// The ids of the messages that the transition sends.
    pub sent: &'a [u32],
}

impl Successor<'_> {
    pub(super) fn write(&self, bytes: &mut Vec<u8>) {
        let mut actors: SmallVec<u32, 16> = SmallVec::from(&self.parent.actors[..]);
        for &(actor, state_id) in self.actors {
            actors[usize::from(actor)] = state_id;
        }
        write_header(&actors, self.history, self.faults, bytes);
        let mut in_flight: SmallVec<(u32, u32), 48> = SmallVec::from(&self.parent.in_flight[..]);
        let find = |in_flight: &[(u32, u32)], id| {
            in_flight.binary_search_by_key(&id, |entry: &(u32, u32)| entry.0)
        };
        if let Some(consumed) = self.consumed {
            let index = find(&in_flight, consumed).expect("the consumed message is in flight");
            in_flight[index].1 -= 1;
            if in_flight[index].1 == 0 {
                in_flight.remove(index);
            }
        }
        for &sent in self.sent {
            match find(&in_flight, sent) {
                Ok(index) => in_flight[index].1 += 1,
                Err(index) => in_flight.insert(index, (sent, 1)),
            }
        }
        write_messages(&in_flight, bytes);
    }
}

fn write_header(actors: &[u32], history: u32, faults: u32, bytes: &mut Vec<u8>) {
    for &state_id in actors {
        write_varint(state_id, bytes);
    }
    write_varint(history, bytes);
    write_varint(faults, bytes);
}

/// Encodes each message id as the delta from the previous one. The lowest bit is set if a count
/// follows.
fn write_messages(in_flight: &[(u32, u32)], bytes: &mut Vec<u8>) {
    let mut previous = 0;
    for &(id, count) in in_flight {
        write_varint((id - previous) << 1 | u32::from(count > 1), bytes);
        if count > 1 {
            write_varint(count, bytes);
        }
        previous = id;
    }
}

/// Adds one copy of a message to a sorted multiset.
pub(super) fn insert_message(in_flight: &mut Vec<(u32, u32)>, id: u32) {
    match in_flight.binary_search_by_key(&id, |(message_id, _)| *message_id) {
        Ok(index) => in_flight[index].1 += 1,
        Err(index) => in_flight.insert(index, (id, 1)),
    }
}
