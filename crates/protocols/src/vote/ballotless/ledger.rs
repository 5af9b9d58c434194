//! The durable state of ballotless voting: a node's votes, the decided slots, and a summary of the
//! compacted ones.
//!
//! Unlike in [`crate::common::slots`], a slot can stay undecided forever, so decisions are applied
//! as soon as they are learned. Nodes learn them in different orders, so the resulting state must
//! not depend on the order. See `Effect`.

use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};

use quorate_core::ids::ClientId;
use quorate_core::op::{Command, Decree, Key, RequestId};

use crate::{Held, Slot};

/// The number of slots that stay uncompacted, so that lagging nodes can catch up.
const KEPT: Slot = 64;

/// The size of the window of slots, starting at the first uncompacted one, that a node votes on.
const AHEAD_MAX: Slot = 192;

/// A node's vote for a slot.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Entry {
    pub decree: Decree,
    pub decided: bool,
}

/// The result of a set of decisions, independent of the order in which they are applied.
///
/// For each client and key, the write with the highest request number counts, at the earliest slot
/// in which it was decided. Among clients, the write in the latest slot wins.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Effect {
    writes: BTreeMap<(Key, ClientId), Write>,
    /// The highest decided request number of each client.
    served: BTreeMap<ClientId, u32>,
}

/// A client's write to a key. The field order makes the winning write compare as the greatest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct Write {
    number: u32,
    slot: Reverse<Slot>,
    value: u32,
}

/// All decisions that a node knows, as exchanged by anti-entropy.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Known {
    /// The sender's first uncompacted slot.
    below: Slot,
    folded: Effect,
    pub decided: Vec<(Slot, Decree)>,
}

/// One node's votes and decisions.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Ledger {
    /// The slot of the first element of `entries`. Earlier slots are compacted into `folded`.
    base: Slot,
    folded: Effect,
    entries: VecDeque<Option<Entry>>,
    /// The result of all known decisions, compacted or not.
    latest: Effect,
}

impl Ledger {
    /// Returns the first uncompacted slot.
    pub fn base(&self) -> Slot {
        self.base
    }

    /// Returns the slot after the last known one.
    pub fn end(&self) -> Slot {
        self.base + self.entries.len() as Slot
    }

    pub fn get(&self, slot: Slot) -> Option<&Entry> {
        let index = slot.checked_sub(self.base)? as usize;
        self.entries.get(index)?.as_ref()
    }

    pub fn is_decided(&self, slot: Slot) -> bool {
        slot < self.base || self.get(slot).is_some_and(|entry| entry.decided)
    }

    pub fn held(&self, slot: Slot) -> Held {
        match self.get(slot) {
            _ if slot < self.base => Held::Forgotten,
            Some(entry) => Held::Value(entry.decree),
            None => Held::Nothing,
        }
    }

    /// Returns whether `slot` is undecided and within the voting window.
    pub fn is_open(&self, slot: Slot) -> bool {
        slot < self.base + AHEAD_MAX && !self.is_decided(slot)
    }

    /// Stores a vote.
    pub fn put(&mut self, slot: Slot, decree: Decree) {
        assert!(slot >= self.base, "cannot write to a compacted slot");
        let index = (slot - self.base) as usize;
        while self.entries.len() <= index {
            self.entries.push_back(None);
        }
        let decided = false;
        self.entries[index] = Some(Entry { decree, decided });
    }

    /// Marks the value in `slot` as decided and applies it regardless of earlier gaps, then
    /// compacts old slots.
    pub fn decide(&mut self, slot: Slot) {
        let index = (slot - self.base) as usize;
        let entry = self.entries[index].as_mut();
        let entry = entry.expect("a decided slot has a value");
        entry.decided = true;
        self.latest.take_in(slot, entry.decree);
        self.fold_below(self.end().saturating_sub(KEPT));
    }

    fn fold_below(&mut self, slot: Slot) {
        while self.base < slot {
            if let Some(oldest) = self.entries.pop_front().flatten().filter(|e| e.decided) {
                self.folded.take_in(self.base, oldest.decree);
            }
            self.base += 1;
        }
    }

    /// Returns the entries at or after `slot`, in order.
    pub fn from(&self, slot: Slot) -> impl Iterator<Item = (Slot, Entry)> {
        let base = self.base;
        let skip = slot.saturating_sub(base) as usize;
        let numbered = self.entries.iter().enumerate().skip(skip);
        numbered.filter_map(move |(i, entry)| entry.map(|entry| (base + i as Slot, entry)))
    }

    pub fn known(&self) -> Known {
        let decided = self.from(self.base).filter(|(_, entry)| entry.decided);
        Known {
            below: self.base,
            folded: self.folded.clone(),
            decided: decided.map(|(slot, entry)| (slot, entry.decree)).collect(),
        }
    }

    /// Merges another node's compacted state, along with its decisions in slots that are compacted
    /// here. Returns whether anything changed.
    pub fn adopt(&mut self, known: &Known) -> bool {
        let before = (self.base, self.folded.clone());
        self.fold_below(known.below);
        self.folded.merge(&known.folded);
        for &(slot, decree) in known.decided.iter().filter(|(slot, _)| *slot < self.base) {
            self.folded.take_in(slot, decree);
        }
        self.latest.merge(&self.folded);
        before != (self.base, self.folded.clone())
    }

    /// Returns whether this request, or a later one from the same client, has been decided.
    pub fn has_served(&self, id: RequestId) -> bool {
        let latest = self.latest.served.get(&id.client);
        latest.is_some_and(|number| *number >= id.number)
    }

    /// Returns the value of `key` after all known decisions.
    pub fn value(&self, key: Key) -> Option<u32> {
        let clients = (key, ClientId(0))..=(key, ClientId(u8::MAX));
        let writes = self.latest.writes.range(clients).map(|(_, write)| write);
        let last = writes.min_by_key(|write| (write.slot, Reverse(write.value)))?;
        Some(last.value)
    }
}

impl Effect {
    fn take_in(&mut self, slot: Slot, decree: Decree) {
        let Some(RequestId { client, number }) = decree.request else {
            return;
        };
        let latest = self.served.entry(client).or_insert(number);
        *latest = number.max(*latest);
        if let Command::Write { key, value } = decree.command {
            let slot = Reverse(slot);
            self.write(
                (key, client),
                Write {
                    number,
                    slot,
                    value,
                },
            );
        }
    }

    fn write(&mut self, whose: (Key, ClientId), write: Write) {
        let last = self.writes.entry(whose).or_insert(write);
        *last = write.max(*last);
    }

    fn merge(&mut self, other: &Effect) {
        for (&whose, &write) in &other.writes {
            self.write(whose, write);
        }
        for (&client, &number) in &other.served {
            let latest = self.served.entry(client).or_insert(number);
            *latest = number.max(*latest);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(client: u8, number: u32, value: u32) -> Decree {
        let client = ClientId(client);
        Decree {
            request: Some(RequestId { client, number }),
            command: Command::Write { key: Key(0), value },
        }
    }

    fn after(decided: impl IntoIterator<Item = (Slot, Decree)>) -> Ledger {
        let mut ledger = Ledger::default();
        for (slot, decree) in decided {
            ledger.put(slot, decree);
            ledger.decide(slot);
        }
        ledger
    }

    /// Covers a request that is decided both before and after another client's, and a client whose
    /// requests are decided out of order.
    #[test]
    fn slots_add_up_to_the_same_in_any_order() {
        let all = [
            (0, write(0, 1, 10)),
            (1, write(1, 1, 90)),
            (2, write(0, 1, 10)),
        ];
        for order in [
            [0, 1, 2],
            [0, 2, 1],
            [1, 0, 2],
            [1, 2, 0],
            [2, 0, 1],
            [2, 1, 0],
        ] {
            let ledger = after(order.map(|i| all[i]));
            assert_eq!(ledger.value(Key(0)), Some(90), "{order:?}");
        }
        let late = [(5, write(0, 2, 20)), (4, write(0, 3, 30))];
        assert_eq!(
            after(late).value(Key(0)),
            Some(30),
            "the client's later request wins"
        );
    }

    #[test]
    fn what_is_long_settled_is_folded_and_can_be_adopted() {
        let decided = |count| after((0..count).map(|slot| (slot, write(0, slot + 1, slot * 10))));
        let ledger = decided(200);
        assert_eq!(ledger.base(), 200 - KEPT);
        assert_eq!(ledger.held(0), Held::Forgotten);
        assert!(ledger.is_decided(0) && !ledger.is_open(0) && !ledger.is_open(199));
        let sight = ledger.base() + AHEAD_MAX;
        assert!(ledger.is_open(sight - 1) && !ledger.is_open(sight));
        let mut behind = decided(10);
        let known = ledger.known();
        assert!(behind.adopt(&known));
        assert!(!behind.adopt(&known), "a second merge has no effect");
        for &(slot, decree) in &known.decided {
            behind.put(slot, decree);
            behind.decide(slot);
        }
        assert_eq!(behind, ledger);
    }

    #[test]
    fn a_slot_that_was_folded_undecided_can_be_made_up_for() {
        let first = (0, write(1, 1, 90));
        let rest = || (1..=KEPT).map(|slot| (slot, Decree::GAP));
        let (mut behind, ahead) = (after(rest()), after([first]));
        assert_eq!(behind.value(Key(0)), None);
        assert!(behind.adopt(&ahead.known()));
        assert_eq!(behind.value(Key(0)), Some(90));
    }
}
