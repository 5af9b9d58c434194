//! The queue of encoded states that await expansion in a breadth-first search.

use std::collections::VecDeque;

/// The queue allocates chunks of this many bytes and frees each once it is consumed.
const CHUNK_SIZE: usize = 1 << 16;

const LENGTH_PREFIX_SIZE: usize = size_of::<u16>();

/// A FIFO queue of length-prefixed states. States are indexed in insertion order, so indices need
/// not be stored.
#[derive(Debug, Default)]
pub(crate) struct Queue {
    chunks: VecDeque<Vec<u8>>,
    /// The read offset in the first chunk.
    read_offset: usize,
    /// The number of states in the queue.
    pending: usize,
    peak_chunks: usize,
}

impl Queue {
    pub(crate) fn push(&mut self, state: &[u8]) {
        let length = u16::try_from(state.len()).expect("an encoded state is shorter than 64 KiB");
        let needed = state.len() + LENGTH_PREFIX_SIZE;
        let has_room = self
            .chunks
            .back()
            .is_some_and(|chunk| chunk.len() + needed <= CHUNK_SIZE);
        if !has_room {
            self.chunks
                .push_back(Vec::with_capacity(CHUNK_SIZE.max(needed)));
            self.peak_chunks = self.peak_chunks.max(self.chunks.len());
        }
        let chunk = self.chunks.back_mut().expect("a chunk was just ensured");
        chunk.extend_from_slice(&length.to_le_bytes());
        chunk.extend_from_slice(state);
        self.pending += 1;
    }

    /// Moves the oldest state into `state`. Returns `false` if the queue is empty.
    pub(crate) fn pop(&mut self, state: &mut Vec<u8>) -> bool {
        if self.pending == 0 {
            return false;
        }
        if self
            .chunks
            .front()
            .is_some_and(|chunk| chunk.len() == self.read_offset)
        {
            self.chunks.pop_front();
            self.read_offset = 0;
        }
        let chunk = self.chunks.front().expect("the queue is not empty");
        let length = u16::from_le_bytes([chunk[self.read_offset], chunk[self.read_offset + 1]]);
        let start = self.read_offset + LENGTH_PREFIX_SIZE;
        state.clear();
        state.extend_from_slice(&chunk[start..start + usize::from(length)]);
        self.read_offset = start + usize::from(length);
        self.pending -= 1;
        true
    }

    pub(crate) fn pending(&self) -> usize {
        self.pending
    }

    /// Returns the peak memory use.
    pub(crate) fn peak_bytes(&self) -> usize {
        self.peak_chunks * CHUNK_SIZE
    }
}

/// Appends an unsigned LEB128 varint.
pub(crate) fn write_varint(mut number: u32, out: &mut Vec<u8>) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

/// Consumes an unsigned LEB128 varint from the front of the slice.
pub(crate) fn read_varint(input: &mut &[u8]) -> u32 {
    let mut number = 0;
    let mut shift = 0;
    loop {
        let (&byte, rest) = input.split_first().expect("the varint is complete");
        *input = rest;
        number |= u32::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return number;
        }
        shift += 7;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn queue_is_fifo() {
        let mut queue = Queue::default();
        let mut state = Vec::new();
        for n in 0..20_000u32 {
            queue.push(&n.to_le_bytes());
        }
        for n in 0..20_000u32 {
            assert!(queue.pop(&mut state));
            assert_eq!(state, n.to_le_bytes());
        }
        assert!(!queue.pop(&mut state));
    }

    #[test]
    fn varints_round_trip() {
        let numbers = [0, 1, 127, 128, 300, 16_383, 16_384, u32::MAX];
        let mut bytes = Vec::new();
        for number in numbers {
            write_varint(number, &mut bytes);
        }
        let mut rest = bytes.as_slice();
        assert_eq!(numbers.map(|_| read_varint(&mut rest)), numbers);
        assert!(rest.is_empty());
    }
}
