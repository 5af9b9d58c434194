//! A node of the linearization search, and its packed encoding as `u64` words.
//!
//! The crate documentation defines the terms used here, such as *rank*, *layer* and *optional*.

use smallvec::SmallVec;

use crate::kind::SearchOp;
use crate::states::StateId;

type Bits = SmallVec<u64, 2>;

/// Returns at least `len` bits, all of them clear.
fn zeroed(len: usize) -> Bits {
    std::iter::repeat_n(0, len.div_ceil(64)).collect()
}

/// The status of an open operation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum OpStatus {
    /// Not linearized yet. The operation must be linearized before it returns.
    Pending,
    /// May either count as already linearized with no visible effect, or be linearized later.
    /// Unused optional operations always have this status.
    Flexible,
    Linearized,
}

/// The next return to process, the key's state, and the status of every open operation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct SearchState {
    pub layer: usize,
    pub state: StateId,
    /// The returning operation is flexible, and this branch linearizes it explicitly instead of
    /// hiding it.
    pub force_visible: bool,
    /// Nothing has observed the effect of the last linearized operation. Overwriting that effect
    /// now would be equivalent to hiding the operation, which another branch covers, so this branch
    /// does not try writes.
    pub last_unobserved: bool,
    /// The open required operations whose status is `Linearized`.
    linearized: Bits,
    /// The open required operations whose status is `Flexible`.
    flexible: Bits,
    /// The optional operations that have taken effect.
    applied_optional: Bits,
}

// Flags in the first encoded word, which also holds the layer (from bit 32) and the state.
const FORCE_VISIBLE_BIT: u64 = 1 << 63;
const LAST_UNOBSERVED_BIT: u64 = 1 << 62;

impl SearchState {
    /// Creates the initial search state, with room for `width` required and `optional` optional
    /// operations.
    pub(crate) fn new(state: StateId, width: usize, optional: usize) -> SearchState {
        SearchState {
            layer: 0,
            state,
            force_visible: false,
            last_unobserved: false,
            linearized: zeroed(width),
            flexible: zeroed(width),
            applied_optional: zeroed(optional),
        }
    }

    /// Returns the number of words in the encoding.
    pub(crate) fn encoded_len(width: usize, optional: usize) -> usize {
        1 + 2 * width.div_ceil(64) + optional.div_ceil(64)
    }

    pub(crate) fn encode(&self, words: &mut Vec<u64>) {
        let header = (self.layer as u64) << 32 | u64::from(self.state.0);
        assert!(
            header < LAST_UNOBSERVED_BIT,
            "the layer overlaps the flag bits"
        );
        let force_visible = if self.force_visible {
            FORCE_VISIBLE_BIT
        } else {
            0
        };
        let last_unobserved = if self.last_unobserved {
            LAST_UNOBSERVED_BIT
        } else {
            0
        };
        words.clear();
        words.push(header | force_visible | last_unobserved);
        for bits in [&self.linearized, &self.flexible, &self.applied_optional] {
            words.extend_from_slice(bits);
        }
    }

    /// The inverse of [`SearchState::encode`].
    pub(crate) fn decode(words: &[u64], width: usize) -> SearchState {
        let (header, rest) = words.split_first().expect("the encoding has a header word");
        let (linearized, rest) = rest.split_at(width.div_ceil(64));
        let (flexible, applied_optional) = rest.split_at(width.div_ceil(64));
        SearchState {
            layer: layer_of(words),
            state: StateId(*header as u32),
            force_visible: header & FORCE_VISIBLE_BIT != 0,
            last_unobserved: header & LAST_UNOBSERVED_BIT != 0,
            linearized: linearized.into(),
            flexible: flexible.into(),
            applied_optional: applied_optional.into(),
        }
    }

    pub(crate) fn status_of(&self, op: &SearchOp) -> OpStatus {
        if op.is_optional() {
            return if get_bit(&self.applied_optional, op.slot) {
                OpStatus::Linearized
            } else {
                OpStatus::Flexible
            };
        }
        match (
            get_bit(&self.linearized, op.slot),
            get_bit(&self.flexible, op.slot),
        ) {
            (true, _) => OpStatus::Linearized,
            (false, true) => OpStatus::Flexible,
            (false, false) => OpStatus::Pending,
        }
    }

    pub(crate) fn is_linearized(&self, op: &SearchOp) -> bool {
        self.status_of(op) == OpStatus::Linearized
    }

    pub(crate) fn set_status(&mut self, op: &SearchOp, status: OpStatus) {
        if op.is_optional() {
            set_bit(
                &mut self.applied_optional,
                op.slot,
                status == OpStatus::Linearized,
            );
        } else {
            set_bit(
                &mut self.linearized,
                op.slot,
                status == OpStatus::Linearized,
            );
            set_bit(&mut self.flexible, op.slot, status == OpStatus::Flexible);
        }
        assert_eq!(
            self.status_of(op) == OpStatus::Linearized,
            status == OpStatus::Linearized
        );
    }
}

/// Extracts the layer from an encoded search state.
pub(crate) fn layer_of(words: &[u64]) -> usize {
    ((words[0] & !(FORCE_VISIBLE_BIT | LAST_UNOBSERVED_BIT)) >> 32) as usize
}

fn get_bit(bits: &Bits, index: u32) -> bool {
    bits[index as usize / 64] >> (index % 64) & 1 == 1
}

fn set_bit(bits: &mut Bits, index: u32, value: bool) {
    let word = &mut bits[index as usize / 64];
    *word = *word & !(1 << (index % 64)) | u64::from(value) << (index % 64);
}
