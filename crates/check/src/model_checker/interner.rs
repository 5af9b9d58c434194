//! An interner and a map keyed by pairs of ids. Neither supports iteration, so hash order cannot
//! affect results.

use std::hash::Hash;

use super::fingerprint::{Fingerprint, Fingerprinter};

/// Marks an empty slot.
const NOBODY: u32 = u32::MAX;

/// Assigns consecutive ids to distinct values, starting at 0, and stores each value with its
/// fingerprint.
#[derive(Clone, Debug)]
pub struct Interner<T> {
    things: Vec<T>,
    prints: Vec<Fingerprint>,
    /// An open-addressing table of ids. Its size is a power of two, and it is at most half full.
    slots: Vec<u32>,
}

impl<T> Default for Interner<T> {
    fn default() -> Self {
        Interner {
            things: Vec::new(),
            prints: Vec::new(),
            slots: vec![NOBODY; 64],
        }
    }
}

impl<T: Eq + Hash> Interner<T> {
    /// Returns the id of the value, assigning a new one on first use.
    pub fn number(&mut self, thing: T, printer: &Fingerprinter) -> u32 {
        let print = printer.of(&thing);
        let mut at = self.home(print);
        while self.slots[at] != NOBODY {
            let known = self.slots[at];
            // The values are available, so compare them instead of trusting the fingerprint.
            if self.prints[known as usize] == print && self.things[known as usize] == thing {
                return known;
            }
            at = (at + 1) & (self.slots.len() - 1);
        }
        let number = u32::try_from(self.things.len()).expect("the id fits in 32 bits");
        assert!(
            number < NOBODY >> 1,
            "ids from 2^31 are reserved for events"
        );
        self.things.push(thing);
        self.prints.push(print);
        self.slots[at] = number;
        if self.things.len() * 2 > self.slots.len() {
            self.grow();
        }
        number
    }

    pub fn thing(&self, number: u32) -> &T {
        &self.things[number as usize]
    }

    pub fn print(&self, number: u32) -> Fingerprint {
        self.prints[number as usize]
    }

    fn home(&self, print: Fingerprint) -> usize {
        print.0 as usize & (self.slots.len() - 1)
    }

    fn grow(&mut self) {
        self.slots = vec![NOBODY; self.slots.len() * 2];
        for number in 0..self.prints.len() {
            let mut at = self.home(self.prints[number]);
            while self.slots[at] != NOBODY {
                at = (at + 1) & (self.slots.len() - 1);
            }
            self.slots[at] = number as u32;
        }
    }
}

/// A map from a pair of ids to an id.
#[derive(Clone, Debug)]
pub struct Memo {
    /// An open-addressing table of `(a, b, value)`. Its size is a power of two, and it is at most
    /// half full.
    slots: Vec<(u32, u32, u32)>,
    count: usize,
}

impl Default for Memo {
    fn default() -> Self {
        Memo {
            slots: vec![(0, 0, NOBODY); 256],
            count: 0,
        }
    }
}

impl Memo {
    pub fn get(&self, a: u32, b: u32) -> Option<u32> {
        let mut at = self.home(a, b);
        loop {
            let (x, y, number) = self.slots[at];
            if number == NOBODY {
                return None;
            }
            if (x, y) == (a, b) {
                return Some(number);
            }
            at = (at + 1) & (self.slots.len() - 1);
        }
    }

    /// Inserts a value for a pair that is not in the map.
    pub fn put(&mut self, a: u32, b: u32, number: u32) {
        debug_assert!(self.get(a, b).is_none(), "the pair is already in the map");
        assert!(number != NOBODY, "the value is reserved for empty slots");
        if (self.count + 1) * 2 > self.slots.len() {
            let old = std::mem::take(&mut self.slots);
            self.slots = vec![(0, 0, NOBODY); old.len() * 2];
            for (a, b, number) in old.into_iter().filter(|slot| slot.2 != NOBODY) {
                self.place(a, b, number);
            }
        }
        self.place(a, b, number);
        self.count += 1;
    }

    fn place(&mut self, a: u32, b: u32, number: u32) {
        let mut at = self.home(a, b);
        while self.slots[at].2 != NOBODY {
            at = (at + 1) & (self.slots.len() - 1);
        }
        self.slots[at] = (a, b, number);
    }

    fn home(&self, a: u32, b: u32) -> usize {
        let word = (u64::from(a) << 32 | u64::from(b)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        (word >> 32) as usize & (self.slots.len() - 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_things_have_one_number() {
        let (mut interner, printer) = (Interner::default(), Fingerprinter::new(1));
        for round in 0..2 {
            for n in 0..1_000u32 {
                assert_eq!(
                    interner.number(format!("{n}"), &printer),
                    n,
                    "round {round}"
                );
            }
        }
        assert_eq!(interner.things.len(), 1_000);
        assert_eq!(interner.thing(17), "17");
    }

    #[test]
    fn pairs_are_told_apart() {
        let mut memo = Memo::default();
        for a in 0..100 {
            for b in 0..100 {
                assert_eq!(memo.get(a, b), None);
                memo.put(a, b, a * 1_000 + b);
            }
        }
        assert_eq!(memo.get(3, 99), Some(3_099));
        assert_eq!(memo.get(99, 3), Some(99_003));
    }
}
