//! What a node's disk holds where slots have no order among themselves: its votes, which of them are
//! decided, and, folded together, the effect of everything long settled. A split slot is never decided,
//! and nothing waits for it; that is what tells this from the log of [`crate::common::slots`].
//!
//! Nodes hear of decisions in different orders, so what these add up to must not depend on the order:
//! see [`Effect`].

use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};

use quorate_core::ids::ClientId;
use quorate_core::op::{Command, Decree, Key, RequestId};

use crate::{Held, Slot};

/// So many slots are kept one by one, for nodes that need to catch up.
const KEPT: Slot = 64;

/// A slot further ahead than this is not voted on: whoever is so far behind catches up first.
const AHEAD_MAX: Slot = 192;

/// A vote for a slot.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Entry {
    pub decree: Decree,
    pub decided: bool,
}

/// What decided slots add up to, in whatever order one hears of them. Of a client's writes to a key its last
/// one counts, in the first slot that it was decided in; of several clients' the one in the latest slot.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Effect {
    writes: BTreeMap<(Key, ClientId), Write>,
    /// The latest request of each client that was decided.
    served: BTreeMap<ClientId, u32>,
}

/// Of two writes of a client to a key the greater one counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct Write {
    number: u32,
    slot: Reverse<Slot>,
    value: u32,
}

/// What a node knows to be decided: the effect of what is folded, and the slots since.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Known {
    below: Slot,
    folded: Effect,
    pub decided: Vec<(Slot, Decree)>,
}

/// One node's slots.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Ledger {
    /// The slot of the first of `entries`. What lies before is settled and folded.
    base: Slot,
    folded: Effect,
    entries: VecDeque<Option<Entry>>,
    /// The effect of everything decided so far.
    latest: Effect,
}

impl Ledger {
    /// The first slot that is kept on its own.
    pub fn base(&self) -> Slot {
        self.base
    }

    /// The slot after the last one of which anything is known.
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

    /// Whether this slot may be voted on: neither settled nor out of sight.
    pub fn is_open(&self, slot: Slot) -> bool {
        slot < self.base + AHEAD_MAX && !self.is_decided(slot)
    }

    /// Writes a vote down.
    pub fn put(&mut self, slot: Slot, decree: Decree) {
        assert!(slot >= self.base, "settled slots are never written again");
        let index = (slot - self.base) as usize;
        while self.entries.len() <= index {
            self.entries.push_back(None);
        }
        let decided = false;
        self.entries[index] = Some(Entry { decree, decided });
    }

    /// The vote that a slot holds is decided and takes effect, whatever lies before it. What is far back
    /// is folded.
    pub fn decide(&mut self, slot: Slot) {
        let index = (slot - self.base) as usize;
        let entry = self.entries[index].as_mut();
        let entry = entry.expect("only a vote that is held can be decided");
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

    /// The entries from a slot on, in order.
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

    /// Takes over what is folded here or there; false when it says nothing new.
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

    /// Whether this request, or a later one of the same client, was decided.
    pub fn has_served(&self, id: RequestId) -> bool {
        let latest = self.latest.served.get(&id.client);
        latest.is_some_and(|number| *number >= id.number)
    }

    /// The value of a key after everything decided so far.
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

    /// A's first request is decided twice, before and after B's; A's third is decided before its second.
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
        assert_eq!(after(late).value(Key(0)), Some(30), "A asked for it last");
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
        assert!(!behind.adopt(&known), "nothing new the second time");
        for &(slot, decree) in &known.decided {
            behind.put(slot, decree);
            behind.decide(slot);
        }
        assert_eq!(behind, ledger);
    }

    /// A decision of which a node hears when it has folded the slot still counts.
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
