//! The visited set. It stores a fingerprint and a parent index per state, about 40 bytes regardless
//! of the state's size.

use super::fingerprint::Fingerprint;

/// Entries per allocation. Chunks never move, so growing needs no temporary copy.
const CHUNK: usize = 1 << 14;

/// The index of a visited state, in order of discovery.
pub type Index = u32;

/// The parent of an initial state.
pub const NO_PARENT: Index = Index::MAX;

/// A hash set of state fingerprints with parent links for trace reconstruction.
#[derive(Debug)]
pub struct Seen {
    states: Vec<Vec<Entry>>,
    /// An open-addressing table whose size is a power of two, at most three quarters full. A slot's
    /// upper half is a tag from the fingerprint, which avoids most entry lookups. Its lower half is
    /// the index plus one.
    slots: Vec<u64>,
    count: usize,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    /// Split into words so that alignment does not pad the entry from 20 to 32 bytes.
    print: [u32; 4],
    parent: Index,
}

impl Default for Seen {
    fn default() -> Self {
        Seen {
            states: Vec::new(),
            slots: vec![0; 1 << 10],
            count: 0,
        }
    }
}

impl Seen {
    pub fn len(&self) -> usize {
        self.count
    }

    pub fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// Inserts a state and returns its index, or `None` if it was already visited.
    pub fn insert(&mut self, print: Fingerprint, parent: Index) -> Option<Index> {
        let mask = self.slots.len() - 1;
        let (mut at, tag) = home(print, mask);
        while self.slots[at] != 0 {
            let slot = self.slots[at];
            if slot & TAG == tag && self.print((slot as Index) - 1) == print {
                return None;
            }
            at = (at + 1) & mask;
        }
        let index = Index::try_from(self.count).expect("the index fits in 32 bits");
        assert!(
            index < NO_PARENT - 1,
            "the two highest indices are reserved"
        );
        self.slots[at] = tag | u64::from(index + 1);
        if self.count.is_multiple_of(CHUNK) {
            self.states.push(Vec::with_capacity(CHUNK));
        }
        let chunk = self.states.last_mut().expect("a chunk was just ensured");
        chunk.push(Entry {
            print: words(print),
            parent,
        });
        self.count += 1;
        if self.count * 4 > self.slots.len() * 3 {
            self.grow();
        }
        Some(index)
    }

    pub fn print(&self, index: Index) -> Fingerprint {
        unwords(self.entry(index).print)
    }

    pub fn find(&self, print: Fingerprint) -> Option<Index> {
        let mask = self.slots.len() - 1;
        let (mut at, tag) = home(print, mask);
        while self.slots[at] != 0 {
            let slot = self.slots[at];
            if slot & TAG == tag && self.print((slot as Index) - 1) == print {
                return Some((slot as Index) - 1);
            }
            at = (at + 1) & mask;
        }
        None
    }

    /// Returns the states on the path from an initial state to this one, inclusive.
    pub fn way_to(&self, index: Index) -> Vec<Index> {
        let mut way = vec![index];
        let mut parent = self.entry(index).parent;
        while parent != NO_PARENT {
            assert!(way.len() < self.count, "parent links contain a cycle");
            way.push(parent);
            parent = self.entry(parent).parent;
        }
        way.reverse();
        way
    }

    /// Returns a fingerprint of the whole set, independent of insertion order.
    pub fn digest(&self) -> Fingerprint {
        let prints = (0..self.count as Index).map(|index| self.print(index));
        prints.fold(Fingerprint::default(), Fingerprint::plus)
    }

    /// Returns the allocated memory.
    pub fn bytes(&self) -> usize {
        self.slots.len() * size_of::<u64>() + self.states.len() * CHUNK * size_of::<Entry>()
    }

    fn entry(&self, index: Index) -> Entry {
        self.states[index as usize / CHUNK][index as usize % CHUNK]
    }

    fn grow(&mut self) {
        // Free the old table first to lower peak memory. The new one is rebuilt from the entries.
        let size = self.slots.len() * 2;
        self.slots = Vec::new();
        self.slots = vec![0; size];
        for index in 0..self.count as Index {
            let (mut at, tag) = home(self.print(index), size - 1);
            while self.slots[at] != 0 {
                at = (at + 1) & (size - 1);
            }
            self.slots[at] = tag | u64::from(index + 1);
        }
    }
}

const TAG: u64 = 0xffff_ffff_0000_0000;

/// Returns the first slot to probe and the tag, taken from different halves of the fingerprint.
fn home(print: Fingerprint, mask: usize) -> (usize, u64) {
    (
        (print.0 as u64) as usize & mask,
        (print.0 >> 64) as u64 & TAG,
    )
}

fn words(print: Fingerprint) -> [u32; 4] {
    let n = print.0;
    [
        n as u32,
        (n >> 32) as u32,
        (n >> 64) as u32,
        (n >> 96) as u32,
    ]
}

fn unwords(words: [u32; 4]) -> Fingerprint {
    let [a, b, c, d] = words.map(u128::from);
    Fingerprint(a | b << 32 | c << 64 | d << 96)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model_checker::fingerprint::Fingerprinter;

    #[test]
    fn each_state_is_new_once() {
        let (mut seen, printer) = (Seen::default(), Fingerprinter::new(3));
        for n in 0..50_000u32 {
            assert_eq!(seen.insert(printer.of(&n), n.wrapping_sub(1)), Some(n));
        }
        for n in 0..50_000u32 {
            assert_eq!(seen.insert(printer.of(&n), 0), None);
            assert_eq!(seen.print(n), printer.of(&n));
        }
        assert_eq!(seen.way_to(3), [0, 1, 2, 3]);
        assert_eq!(seen.find(printer.of(&17u32)), Some(17));
        assert_eq!(seen.find(printer.of(&50_000u32)), None);
        assert!(seen.bytes() < 50_000 * 64);
    }
}
