//! The visited set. It stores a fingerprint and a parent index per state, about 40 bytes regardless
//! of the state's size.

use super::fingerprint::Fingerprint;

/// Entries per allocation. Chunks never move, so growing needs no temporary copy.
const CHUNK_LEN: usize = 1 << 14;

/// The index of a visited state, in order of discovery.
pub type StateIndex = u32;

/// The parent of an initial state.
pub(crate) const NO_PARENT: StateIndex = StateIndex::MAX;

/// A hash set of state fingerprints with parent links for trace reconstruction.
#[derive(Debug)]
pub(crate) struct VisitedSet {
    states: Vec<Vec<VisitedState>>,
    /// An open-addressing table whose size is a power of two, at most three quarters full. A slot's
    /// upper half is a tag from the fingerprint, which avoids most entry lookups. Its lower half is
    /// the index plus one.
    slots: Vec<u64>,
    count: usize,
}

#[derive(Clone, Copy, Debug)]
struct VisitedState {
    /// Split into words so that alignment does not pad the entry from 20 to 32 bytes.
    fingerprint: [u32; 4],
    parent: StateIndex,
}

impl Default for VisitedSet {
    fn default() -> Self {
        VisitedSet {
            states: Vec::new(),
            slots: vec![0; 1 << 10],
            count: 0,
        }
    }
}

impl VisitedSet {
    pub(crate) fn len(&self) -> usize {
        self.count
    }

    /// Inserts a state and returns its index, or `None` if it was already visited.
    pub(crate) fn insert(
        &mut self,
        fingerprint: Fingerprint,
        parent: StateIndex,
    ) -> Option<StateIndex> {
        let mask = self.slots.len() - 1;
        let (mut position, tag) = slot_and_tag(fingerprint, mask);
        while self.slots[position] != 0 {
            let slot = self.slots[position];
            if slot & TAG_MASK == tag && self.fingerprint((slot as StateIndex) - 1) == fingerprint {
                return None;
            }
            position = (position + 1) & mask;
        }
        let index = StateIndex::try_from(self.count).expect("the index fits in 32 bits");
        assert!(
            index < NO_PARENT - 1,
            "the two highest indices are reserved"
        );
        self.slots[position] = tag | u64::from(index + 1);
        if self.count.is_multiple_of(CHUNK_LEN) {
            self.states.push(Vec::with_capacity(CHUNK_LEN));
        }
        let chunk = self.states.last_mut().expect("a chunk was just ensured");
        chunk.push(VisitedState {
            fingerprint: words(fingerprint),
            parent,
        });
        self.count += 1;
        if self.count * 4 > self.slots.len() * 3 {
            self.grow();
        }
        Some(index)
    }

    pub(crate) fn fingerprint(&self, index: StateIndex) -> Fingerprint {
        from_words(self.entry(index).fingerprint)
    }

    pub(crate) fn find(&self, fingerprint: Fingerprint) -> Option<StateIndex> {
        let mask = self.slots.len() - 1;
        let (mut position, tag) = slot_and_tag(fingerprint, mask);
        while self.slots[position] != 0 {
            let slot = self.slots[position];
            if slot & TAG_MASK == tag && self.fingerprint((slot as StateIndex) - 1) == fingerprint {
                return Some((slot as StateIndex) - 1);
            }
            position = (position + 1) & mask;
        }
        None
    }

    /// Returns the states on the path from an initial state to this one, inclusive.
    pub(crate) fn path_to(&self, index: StateIndex) -> Vec<StateIndex> {
        let mut path = vec![index];
        let mut parent = self.entry(index).parent;
        while parent != NO_PARENT {
            assert!(path.len() < self.count, "parent links contain a cycle");
            path.push(parent);
            parent = self.entry(parent).parent;
        }
        path.reverse();
        path
    }

    /// Returns a fingerprint of the whole set, independent of insertion order.
    pub(crate) fn digest(&self) -> Fingerprint {
        let fingerprints = (0..self.count as StateIndex).map(|index| self.fingerprint(index));
        fingerprints.fold(Fingerprint::default(), Fingerprint::wrapping_add)
    }

    /// Returns the allocated memory.
    pub(crate) fn allocated_bytes(&self) -> usize {
        self.slots.len() * size_of::<u64>()
            + self.states.len() * CHUNK_LEN * size_of::<VisitedState>()
    }

    fn entry(&self, index: StateIndex) -> VisitedState {
        self.states[index as usize / CHUNK_LEN][index as usize % CHUNK_LEN]
    }

    fn grow(&mut self) {
        // Free the old table first to lower peak memory. The new one is rebuilt from the entries.
        let size = self.slots.len() * 2;
        self.slots = Vec::new();
        self.slots = vec![0; size];
        for index in 0..self.count as StateIndex {
            let (mut position, tag) = slot_and_tag(self.fingerprint(index), size - 1);
            while self.slots[position] != 0 {
                position = (position + 1) & (size - 1);
            }
            self.slots[position] = tag | u64::from(index + 1);
        }
    }
}

const TAG_MASK: u64 = 0xffff_ffff_0000_0000;

/// Returns the first slot to probe and the tag, taken from different halves of the fingerprint.
fn slot_and_tag(fingerprint: Fingerprint, mask: usize) -> (usize, u64) {
    (
        (fingerprint.0 as u64) as usize & mask,
        (fingerprint.0 >> 64) as u64 & TAG_MASK,
    )
}

fn words(fingerprint: Fingerprint) -> [u32; 4] {
    let n = fingerprint.0;
    [
        n as u32,
        (n >> 32) as u32,
        (n >> 64) as u32,
        (n >> 96) as u32,
    ]
}

fn from_words(words: [u32; 4]) -> Fingerprint {
    let [a, b, c, d] = words.map(u128::from);
    Fingerprint(a | b << 32 | c << 64 | d << 96)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model_checker::fingerprint::Fingerprinter;

    #[test]
    fn duplicate_states_are_not_inserted() {
        let mut visited = VisitedSet::default();
        let fingerprinter = Fingerprinter::new(3);
        for n in 0..50_000u32 {
            assert_eq!(
                visited.insert(fingerprinter.fingerprint(&n), n.wrapping_sub(1)),
                Some(n)
            );
        }
        for n in 0..50_000u32 {
            assert_eq!(visited.insert(fingerprinter.fingerprint(&n), 0), None);
            assert_eq!(visited.fingerprint(n), fingerprinter.fingerprint(&n));
        }
        assert_eq!(visited.path_to(3), [0, 1, 2, 3]);
        assert_eq!(visited.find(fingerprinter.fingerprint(&17u32)), Some(17));
        assert_eq!(visited.find(fingerprinter.fingerprint(&50_000u32)), None);
        assert!(visited.allocated_bytes() < 50_000 * 64);
    }
}
