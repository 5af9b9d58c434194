//! The set of visited search states, each stored once as a fixed number of words.

/// An index into [`VisitedStates`].
pub(crate) type SearchNodeId = u32;

/// Sentinel for an absent node or operation.
pub(crate) const NONE: u32 = u32::MAX;

const INITIAL_TABLE_LEN: usize = 64;

/// An arena of encoded search states with a hash table over it. The table is never iterated and
/// lookups compare whole states, so results do not depend on the hash function.
#[derive(Clone, Debug)]
pub(crate) struct VisitedStates {
    /// Words per state.
    stride: usize,
    /// The encodings of all states, concatenated.
    words: Vec<u64>,
    /// For each node, its parent and the operation linearized on the way from it.
    predecessor: Vec<(SearchNodeId, u32)>,
    /// Open addressing with linear probing; [`NONE`] marks an empty slot. The length is a power of
    /// two, and the load factor is at most one half.
    table: Vec<u32>,
}

impl VisitedStates {
    pub(crate) fn new(stride: usize) -> VisitedStates {
        assert!(stride > 0, "a state has at least one word");
        VisitedStates {
            stride,
            words: Vec::new(),
            predecessor: Vec::new(),
            table: vec![NONE; INITIAL_TABLE_LEN],
        }
    }

    pub(crate) fn count(&self) -> usize {
        self.predecessor.len()
    }

    /// Estimates the memory used, in bytes.
    pub(crate) fn memory_usage(&self) -> usize {
        size_of_val(&*self.words) + size_of_val(&*self.predecessor) + size_of_val(&*self.table)
    }

    pub(crate) fn words(&self, node: SearchNodeId) -> &[u64] {
        let offset = node as usize * self.stride;
        &self.words[offset..offset + self.stride]
    }

    /// Returns the parent and the operation through which `node` was first reached. Either may be
    /// [`NONE`].
    pub(crate) fn predecessor(&self, node: SearchNodeId) -> (SearchNodeId, u32) {
        self.predecessor[node as usize]
    }

    /// Inserts a state. Returns `None` if it was already present.
    pub(crate) fn insert(
        &mut self,
        words: &[u64],
        parent: SearchNodeId,
        via_op: u32,
    ) -> Option<SearchNodeId> {
        assert_eq!(words.len(), self.stride, "all states have the same size");
        let slot = self.find_slot(words);
        if self.table[slot] != NONE {
            return None;
        }
        let node = u32::try_from(self.predecessor.len()).expect("the node count fits in a u32");
        assert_ne!(node, NONE, "the largest id is reserved");
        self.words.extend_from_slice(words);
        self.predecessor.push((parent, via_op));
        self.table[slot] = node;
        if self.predecessor.len() * 2 > self.table.len() {
            self.grow();
        }
        Some(node)
    }

    /// Returns the table slot that holds `words`, or the empty slot where they belong.
    fn find_slot(&self, words: &[u64]) -> usize {
        let mask = self.table.len() - 1;
        let mut slot = hash(words) as usize & mask;
        while self.table[slot] != NONE && self.words(self.table[slot]) != words {
            slot = (slot + 1) & mask;
        }
        slot
    }

    fn grow(&mut self) {
        let size = self.table.len() * 2;
        self.table.clear();
        self.table.resize(size, NONE);
        for node in 0..self.predecessor.len() as u32 {
            let slot = self.find_slot(self.words(node));
            self.table[slot] = node;
        }
    }
}

/// A fast multiplicative hash. The constants are arbitrary odd numbers with well-mixed bits.
fn hash(words: &[u64]) -> u64 {
    let mixed = words.iter().fold(0x9e37_79b9_7f4a_7c15, |hash: u64, word| {
        (hash.rotate_left(29) ^ word).wrapping_mul(0xd6e8_feb8_6659_fd93)
    });
    mixed ^ (mixed >> 32)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn duplicates_are_rejected_after_table_grows() {
        let mut visited = VisitedStates::new(2);
        for round in 0..2 {
            for n in 0..1_000u64 {
                let inserted = visited.insert(&[n % 7, n], NONE, NONE);
                assert_eq!(inserted.is_some(), round == 0, "{n}");
            }
        }
        assert_eq!(visited.count(), 1_000);
        assert_eq!(visited.words(999), &[999 % 7, 999]);
    }
}
