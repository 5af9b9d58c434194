//! An interner and a map keyed by pairs of ids. Neither supports iteration, so hash order cannot
//! affect results.

use std::hash::Hash;

use super::fingerprint::{Fingerprint, Fingerprinter};

/// Marks an empty slot.
const EMPTY: u32 = u32::MAX;

/// Assigns consecutive ids to distinct values, starting at 0, and stores each value with its
/// fingerprint.
#[derive(Clone, Debug)]
pub(crate) struct Interner<T> {
    values: Vec<T>,
    fingerprints: Vec<Fingerprint>,
    /// An open-addressing table of ids. Its size is a power of two, and it is at most half full.
    slots: Vec<u32>,
}

impl<T> Default for Interner<T> {
    fn default() -> Self {
        Interner {
            values: Vec::new(),
            fingerprints: Vec::new(),
            slots: vec![EMPTY; 64],
        }
    }
}

impl<T: Eq + Hash> Interner<T> {
    /// Returns the id of the value, assigning a new one on first use.
    pub(crate) fn intern(&mut self, value: T, fingerprinter: &Fingerprinter) -> u32 {
        let fingerprint = fingerprinter.fingerprint(&value);
        let mut slot_index = self.home_slot(fingerprint);
        while self.slots[slot_index] != EMPTY {
            let candidate = self.slots[slot_index];
            // The values are available, so compare them instead of trusting the fingerprint.
            if self.fingerprints[candidate as usize] == fingerprint
                && self.values[candidate as usize] == value
            {
                return candidate;
            }
            slot_index = (slot_index + 1) & (self.slots.len() - 1);
        }
        let id = u32::try_from(self.values.len()).expect("the id fits in 32 bits");
        assert!(id < EMPTY >> 1, "ids from 2^31 are reserved for events");
        self.values.push(value);
        self.fingerprints.push(fingerprint);
        self.slots[slot_index] = id;
        if self.values.len() * 2 > self.slots.len() {
            self.grow();
        }
        id
    }

    pub(crate) fn resolve(&self, id: u32) -> &T {
        &self.values[id as usize]
    }

    pub(crate) fn values(&self) -> &[T] {
        &self.values
    }

    pub(crate) fn fingerprint(&self, id: u32) -> Fingerprint {
        self.fingerprints[id as usize]
    }

    fn home_slot(&self, fingerprint: Fingerprint) -> usize {
        fingerprint.0 as usize & (self.slots.len() - 1)
    }

    fn grow(&mut self) {
        self.slots = vec![EMPTY; self.slots.len() * 2];
        for id in 0..self.fingerprints.len() {
            let mut slot_index = self.home_slot(self.fingerprints[id]);
            while self.slots[slot_index] != EMPTY {
                slot_index = (slot_index + 1) & (self.slots.len() - 1);
            }
            self.slots[slot_index] = id as u32;
        }
    }
}

/// A map from a pair of ids to an id.
#[derive(Clone, Debug)]
pub(crate) struct PairMap {
    /// An open-addressing table of `(a, b, value)`. Its size is a power of two, and it is at most
    /// half full.
    slots: Vec<(u32, u32, u32)>,
    count: usize,
}

impl Default for PairMap {
    fn default() -> Self {
        PairMap {
            slots: vec![(0, 0, EMPTY); 256],
            count: 0,
        }
    }
}

impl PairMap {
    pub(crate) fn get(&self, a: u32, b: u32) -> Option<u32> {
        let mut slot_index = self.home_slot(a, b);
        loop {
            let (stored_a, stored_b, id) = self.slots[slot_index];
            if id == EMPTY {
                return None;
            }
            if (stored_a, stored_b) == (a, b) {
                return Some(id);
            }
            slot_index = (slot_index + 1) & (self.slots.len() - 1);
        }
    }

    /// Inserts a value for a pair that is not in the map.
    pub(crate) fn insert(&mut self, a: u32, b: u32, id: u32) {
        debug_assert!(self.get(a, b).is_none(), "the pair is already in the map");
        assert!(id != EMPTY, "the value is reserved for empty slots");
        if (self.count + 1) * 2 > self.slots.len() {
            let old = std::mem::take(&mut self.slots);
            self.slots = vec![(0, 0, EMPTY); old.len() * 2];
            for (a, b, id) in old.into_iter().filter(|slot| slot.2 != EMPTY) {
                self.insert_unchecked(a, b, id);
            }
        }
        self.insert_unchecked(a, b, id);
        self.count += 1;
    }

    fn insert_unchecked(&mut self, a: u32, b: u32, id: u32) {
        let mut slot_index = self.home_slot(a, b);
        while self.slots[slot_index].2 != EMPTY {
            slot_index = (slot_index + 1) & (self.slots.len() - 1);
        }
        self.slots[slot_index] = (a, b, id);
    }

    fn home_slot(&self, a: u32, b: u32) -> usize {
        // Fibonacci hashing: the multiplier is 2^64 divided by the golden ratio.
        let word = (u64::from(a) << 32 | u64::from(b)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        (word >> 32) as usize & (self.slots.len() - 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_values_share_an_id() {
        let mut interner = Interner::default();
        let fingerprinter = Fingerprinter::new(1);
        for round in 0..2 {
            for n in 0..1_000u32 {
                assert_eq!(
                    interner.intern(format!("{n}"), &fingerprinter),
                    n,
                    "round {round}"
                );
            }
        }
        assert_eq!(interner.values.len(), 1_000);
        assert_eq!(interner.resolve(17), "17");
    }

    #[test]
    fn pair_keys_are_ordered() {
        let mut map = PairMap::default();
        for a in 0..100 {
            for b in 0..100 {
                assert_eq!(map.get(a, b), None);
                map.insert(a, b, a * 1_000 + b);
            }
        }
        assert_eq!(map.get(3, 99), Some(3_099));
        assert_eq!(map.get(99, 3), Some(99_003));
    }
}
