//! A node of the linearization search, and its packed encoding as `u64` words.

use smallvec::SmallVec;

use crate::kind::Op;
use crate::states::State;

type Bits = SmallVec<[u64; 2]>;

/// The status of an open operation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OpState {
    /// Not linearized yet; it must be before it returns.
    Owing,
    /// May either count as already linearized with no visible effect, or be linearized later.
    /// Unused optional operations always have this status.
    Free,
    Done,
}

/// The next return to process, the key's state, and the status of every open operation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Place {
    pub layer: usize,
    pub state: State,
    /// The returning operation is flexible, and this branch linearizes it explicitly instead of
    /// hiding it.
    pub show: bool,
    /// The last linearized operation has not been observed. Overwriting it now would be equivalent
    /// to hiding it, so this branch does not try writes.
    pub idle: bool,
    done: Bits,
    free: Bits,
    /// The optional operations that have taken effect.
    used: Bits,
}

// Flags in the first encoded word, which also holds the layer (from bit 32) and the state.
const SHOW: u64 = 1 << 63;
const IDLE: u64 = 1 << 62;

impl Place {
    /// Creates the initial search state, with room for `width` required and `optional` optional
    /// operations.
    pub fn new(state: State, width: usize, optional: usize) -> Place {
        Place {
            layer: 0,
            state,
            show: false,
            idle: false,
            done: SmallVec::from_elem(0, width.div_ceil(64)),
            free: SmallVec::from_elem(0, width.div_ceil(64)),
            used: SmallVec::from_elem(0, optional.div_ceil(64)),
        }
    }

    /// Returns the number of words in the encoding.
    pub fn stride(width: usize, optional: usize) -> usize {
        1 + 2 * width.div_ceil(64) + optional.div_ceil(64)
    }

    pub fn write(&self, words: &mut Vec<u64>) {
        let head = (self.layer as u64) << 32 | u64::from(self.state.0);
        assert!(head < IDLE, "the layer overlaps the flag bits");
        let show = if self.show { SHOW } else { 0 };
        let idle = if self.idle { IDLE } else { 0 };
        words.clear();
        words.push(head | show | idle);
        for bits in [&self.done, &self.free, &self.used] {
            words.extend_from_slice(bits);
        }
    }

    /// The inverse of [`Place::write`].
    pub fn read(words: &[u64], width: usize) -> Place {
        let (head, rest) = words.split_first().expect("the encoding has a header word");
        let (done, rest) = rest.split_at(width.div_ceil(64));
        let (free, used) = rest.split_at(width.div_ceil(64));
        Place {
            layer: layer_of(words),
            state: State(*head as u32),
            show: head & SHOW != 0,
            idle: head & IDLE != 0,
            done: done.into(),
            free: free.into(),
            used: used.into(),
        }
    }

    pub fn state_of(&self, op: &Op) -> OpState {
        if op.optional() {
            return match get(&self.used, op.slot) {
                true => OpState::Done,
                false => OpState::Free,
            };
        }
        match (get(&self.done, op.slot), get(&self.free, op.slot)) {
            (true, _) => OpState::Done,
            (false, true) => OpState::Free,
            (false, false) => OpState::Owing,
        }
    }

    pub fn is_done(&self, op: &Op) -> bool {
        self.state_of(op) == OpState::Done
    }

    pub fn set(&mut self, op: &Op, state: OpState) {
        if op.optional() {
            put(&mut self.used, op.slot, state == OpState::Done);
        } else {
            put(&mut self.done, op.slot, state == OpState::Done);
            put(&mut self.free, op.slot, state == OpState::Free);
        }
        assert_eq!(self.state_of(op) == OpState::Done, state == OpState::Done);
    }
}

/// Extracts the layer from an encoded search state.
pub fn layer_of(words: &[u64]) -> usize {
    ((words[0] & !(SHOW | IDLE)) >> 32) as usize
}

fn get(bits: &Bits, at: u32) -> bool {
    bits[at as usize / 64] >> (at % 64) & 1 == 1
}

fn put(bits: &mut Bits, at: u32, on: bool) {
    let word = &mut bits[at as usize / 64];
    *word = *word & !(1 << (at % 64)) | u64::from(on) << (at % 64);
}
