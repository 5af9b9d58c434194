//! A Paxos-style log, whose slots are accepted and decided independently and in any order.
//!
//! Decided slots are applied to the state machine up to the first gap. Old applied slots are
//! compacted into a snapshot, which bounds the size of the log. For a log without gaps that is
//! copied from a leader, see [`super::log`].

use std::collections::VecDeque;

use quorate_core::localized::Say;
use quorate_core::op::{Command, Decree, Response};

use super::state_machine::Store;
use crate::inspect::ShownLog;
use crate::{Held, Slot};

/// The default number of applied slots that stay uncompacted, so that lagging nodes can catch up.
pub const KEPT: Slot = 64;

/// The size of the window of slots, starting at the first unapplied one, that may be accepted.
const AHEAD_MAX: Slot = 192;

/// The value accepted in a slot.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Entry<B> {
    /// The ballot or term in which the value was accepted.
    pub ballot: B,
    pub decree: Decree,
    pub decided: bool,
}

/// The state machine after applying all slots below `below`.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Snapshot {
    pub below: Slot,
    store: Store,
}

/// One node's log. `B` is the protocol's ballot or term type.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Slots<B> {
    /// The compacted prefix. It ends at the slot of the first element of `entries`.
    folded: Snapshot,
    entries: VecDeque<Option<Entry<B>>>,
    /// The state after all decided slots up to the first gap.
    latest: Snapshot,
}

impl<B> Default for Slots<B> {
    fn default() -> Self {
        Slots {
            folded: Snapshot::default(),
            entries: VecDeque::new(),
            latest: Snapshot::default(),
        }
    }
}

impl<B: Copy + Ord> Slots<B> {
    /// Returns the first uncompacted slot.
    pub fn base(&self) -> Slot {
        self.folded.below
    }

    /// Returns the slot after the last known one.
    pub fn end(&self) -> Slot {
        self.base() + self.entries.len() as Slot
    }

    /// Returns the first unapplied slot. All earlier slots are decided and applied.
    pub fn applied(&self) -> Slot {
        self.latest.below
    }

    /// Returns the state machine after all applied slots.
    pub fn store(&self) -> &Store {
        &self.latest.store
    }

    pub fn get(&self, slot: Slot) -> Option<&Entry<B>> {
        let index = slot.checked_sub(self.base())? as usize;
        self.entries.get(index)?.as_ref()
    }

    pub fn is_decided(&self, slot: Slot) -> bool {
        slot < self.applied() || self.get(slot).is_some_and(|entry| entry.decided)
    }

    pub fn held(&self, slot: Slot) -> Held {
        match self.get(slot) {
            _ if slot < self.base() => Held::Forgotten,
            Some(entry) => Held::Value(entry.decree),
            None => Held::Nothing,
        }
    }

    /// Returns whether a value may be accepted in `slot`.
    ///
    /// The window starts at the first unapplied slot rather than at the snapshot, so a node that
    /// has learned another node's decided slots can accept everything that node has accepted.
    pub fn is_open(&self, slot: Slot) -> bool {
        slot < self.applied() + AHEAD_MAX && !self.is_decided(slot)
    }

    /// Stores an accepted value. Panics if the slot is not open.
    pub fn put(&mut self, slot: Slot, entry: Entry<B>) {
        assert!(
            self.is_open(slot),
            "the slot must be undecided and within the window"
        );
        let index = (slot - self.base()) as usize;
        while self.entries.len() <= index {
            self.entries.push_back(None);
        }
        let before = self.entries[index].replace(entry);
        debug_assert!(
            before.is_none_or(|before| before.ballot <= entry.ballot || entry.decided),
            "the accepted ballot never decreases"
        );
        debug_assert!(
            self.entries.len() <= (KEPT + AHEAD_MAX) as usize,
            "the log size is bounded"
        );
    }

    /// Marks the value accepted in `slot` as decided.
    pub fn decide(&mut self, slot: Slot) {
        let index = (slot - self.base()) as usize;
        let entry = self.entries[index].as_mut();
        entry.expect("a decided slot has an accepted value").decided = true;
    }

    /// Drops accepted values that are not known to be decided. This is unsafe, and models a node
    /// that does not persist its votes.
    pub fn forget_undecided(&mut self) {
        for entry in &mut self.entries {
            *entry = entry.filter(|entry| entry.decided);
        }
    }

    /// Returns the entries at or after `slot`, in order.
    pub fn from(&self, slot: Slot) -> impl Iterator<Item = (Slot, Entry<B>)> {
        let base = self.base();
        let skip = slot.saturating_sub(base) as usize;
        let numbered = self.entries.iter().enumerate().skip(skip);
        numbered.filter_map(move |(i, entry)| entry.map(|entry| (base + i as Slot, entry)))
    }

    /// Returns the log for display. Gaps appear as no-ops with term 0.
    pub fn shown(&self, number: impl Fn(B) -> u32, attempt: fn(u32) -> Say) -> ShownLog {
        let entries = self.entries.iter().map(|entry| match entry {
            Some(entry) => (number(entry.ballot), entry.decree.command),
            None => (0, Command::Nothing),
        });
        ShownLog {
            first: self.base(),
            entries: entries.collect(),
            attempt,
            commit: self.applied(),
        }
    }

    /// Applies decided slots up to the first gap, then compacts all but the last `kept` applied
    /// slots. Calls `done` with each command and the response for its client, if any.
    pub fn apply_in_order(&mut self, kept: Slot, mut done: impl FnMut(Decree, Option<Response>)) {
        let before = self.applied();
        while let Some(&entry) = self.get(self.applied()).filter(|entry| entry.decided) {
            let response = self.latest.store.apply(entry.decree);
            done(entry.decree, response);
            self.latest.below += 1;
        }
        while self.applied() - self.base() > kept {
            let oldest = self.entries.pop_front().flatten();
            let oldest = oldest.expect("an applied slot has an entry");
            self.folded.store.apply(oldest.decree);
            self.folded.below += 1;
        }
        debug_assert!(self.applied() >= before && self.base() <= self.applied());
    }

    /// Installs another node's snapshot. Returns `false` if its slots are already applied.
    pub fn adopt(&mut self, snapshot: &Snapshot) -> bool {
        if snapshot.below <= self.applied() {
            return false;
        }
        let known = (snapshot.below - self.base()) as usize;
        self.entries.drain(..known.min(self.entries.len()));
        self.folded = snapshot.clone();
        self.latest = snapshot.clone();
        debug_assert_eq!(self.base(), self.applied());
        true
    }

    /// Returns the snapshot if a node that needs slots starting at `from` cannot catch up from the
    /// entries alone.
    pub fn snapshot_for(&self, from: Slot) -> Option<Box<Snapshot>> {
        (from < self.base()).then(|| Box::new(self.folded.clone()))
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::ClientId;
    use quorate_core::op::{Command, Key, RequestId};

    use super::*;

    fn write(number: u32, value: u32) -> Entry<u32> {
        let request = Some(RequestId {
            client: ClientId(0),
            number,
        });
        let command = Command::Write { key: Key(0), value };
        Entry {
            ballot: 1,
            decree: Decree { request, command },
            decided: false,
        }
    }

    fn decided(count: u32) -> Slots<u32> {
        let mut log = Slots::default();
        for slot in 0..count {
            log.put(slot, write(slot + 1, slot * 10));
            log.decide(slot);
            log.apply_in_order(KEPT, |_, _| {});
        }
        log
    }

    #[test]
    fn slots_take_effect_in_order() {
        let mut log = Slots::default();
        let mut answers = 0;
        log.put(1, write(2, 20));
        log.decide(1);
        log.apply_in_order(KEPT, |_, _| answers += 1);
        assert_eq!((answers, log.applied()), (0, 0), "slot 0 is missing");
        log.put(0, write(1, 10));
        log.decide(0);
        log.apply_in_order(KEPT, |_, _| answers += 1);
        assert_eq!((answers, log.applied()), (2, 2));
        assert_eq!(log.store().value(Key(0)), Some(20));
        assert!(log.is_open(2) && !log.is_open(1) && !log.is_open(2 + AHEAD_MAX));
    }

    #[test]
    fn what_is_long_decided_is_folded_and_can_be_handed_over() {
        let log = decided(200);
        assert_eq!((log.base(), log.end()), (200 - KEPT, 200));
        assert_eq!(log.held(0), Held::Forgotten);
        for known in [0, 10, 150, 200] {
            let mut behind = decided(known);
            if let Some(snapshot) = log.snapshot_for(behind.applied()) {
                assert!(behind.adopt(&snapshot));
                assert!(!behind.adopt(&snapshot), "a second install has no effect");
            }
            for (slot, entry) in log.from(behind.applied()) {
                behind.put(slot, entry);
            }
            behind.apply_in_order(KEPT, |_, _| {});
            assert_eq!(behind.applied(), 200);
            assert_eq!(behind.store(), log.store(), "starting from slot {known}");
        }
    }
}
