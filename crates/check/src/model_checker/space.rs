//! The explored part of the state space: the visited set and the frontier.

use std::collections::BTreeMap;

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt as _, SeedableRng as _};

use super::SuccessorSink;
use super::fingerprint::Fingerprint;
use super::frontier::Queue;
use super::search::{Limits, SearchCoverage, SearchStrategy};
use super::visited::{NO_PARENT, StateIndex, VisitedSet};

/// The states discovered so far. It is the sink to which the model passes successors.
#[derive(Debug)]
pub(super) struct StateSpace {
    pub visited: VisitedSet,
    frontier: Frontier,
    /// The number of states generated, including duplicates.
    pub generated: u64,
    /// The greatest depth reached.
    pub depth: u32,
    /// The maximum number of distinct states.
    max_states: u32,
    /// The limit, if any, that prevents the successors of the current state from being added.
    pub active_limit: Option<SearchCoverage>,
    /// The first reason for which a state was left unexplored.
    pub truncated_by: Option<SearchCoverage>,
    /// The state being expanded.
    pub parent: StateIndex,
    pub parent_depth: u32,
    /// Scratch space for encoding a successor.
    buffer: Vec<u8>,
}

/// The states that await expansion, organized for the search strategy.
#[derive(Debug)]
enum Frontier {
    BreadthFirst {
        queue: Queue,
        /// The index of the next state to expand.
        next: StateIndex,
        /// The index of the first state of the next level.
        level_end: StateIndex,
    },
    Beam(Box<Beam>),
}

#[derive(Debug)]
struct Beam {
    rng: Xoshiro256PlusPlus,
    /// The maximum number of states per level.
    width: usize,
    /// The remaining states of the current level, expanded from the back.
    level: Vec<(StateIndex, Vec<u8>)>,
    /// The candidates for the next level.
    candidates: Vec<(StateIndex, Vec<u8>)>,
    /// The memory used by `candidates`.
    candidate_bytes: usize,
    /// The greatest value of `candidate_bytes` so far.
    peak_bytes: usize,
}

impl Beam {
    fn add_candidate(&mut self, index: StateIndex, state: &[u8]) {
        self.candidates.push((index, state.to_vec()));
        self.candidate_bytes += state.len() + size_of::<(StateIndex, Vec<u8>)>();
        self.peak_bytes = self.peak_bytes.max(self.candidate_bytes);
    }

    /// Samples the states of the next level. `stratum` groups the candidates by their progress, and
    /// one state is taken from each group in turn.
    fn sample_level(&mut self, stratum: impl Fn(&[u8]) -> u32) {
        let mut strata: BTreeMap<u32, Vec<(StateIndex, Vec<u8>)>> = BTreeMap::new();
        for (index, state) in self.candidates.drain(..) {
            let key = stratum(&state);
            strata.entry(key).or_default().push((index, state));
        }
        self.candidate_bytes = 0;
        while self.level.len() < self.width && !strata.is_empty() {
            for states in strata.values_mut() {
                let position = self.rng.random_range(0..states.len() as u32) as usize;
                self.level.push(states.swap_remove(position));
            }
            strata.retain(|_, states| !states.is_empty());
        }
        self.level.truncate(self.width);
    }
}

impl Frontier {
    fn new(strategy: SearchStrategy) -> Frontier {
        match strategy {
            SearchStrategy::BreadthFirst => Frontier::BreadthFirst {
                queue: Queue::default(),
                next: 0,
                level_end: 0,
            },
            SearchStrategy::Beam { seed, width } => Frontier::Beam(Box::new(Beam {
                rng: Xoshiro256PlusPlus::seed_from_u64(seed),
                width: width.max(1) as usize,
                level: Vec::new(),
                candidates: Vec::new(),
                candidate_bytes: 0,
                peak_bytes: 0,
            })),
        }
    }
}

impl StateSpace {
    /// Creates a space that contains only the initial states.
    pub(crate) fn new(
        strategy: SearchStrategy,
        limits: Limits,
        initial_states: Vec<(Fingerprint, Vec<u8>)>,
    ) -> StateSpace {
        assert!(!initial_states.is_empty(), "a model needs an initial state");
        let mut space = StateSpace {
            visited: VisitedSet::default(),
            frontier: Frontier::new(strategy),
            generated: 0,
            depth: 0,
            max_states: limits.states,
            active_limit: None,
            truncated_by: None,
            parent: NO_PARENT,
            parent_depth: 0,
            buffer: Vec::new(),
        };
        for (fingerprint, state) in initial_states {
            space.add((), fingerprint, |bytes| bytes.extend_from_slice(&state));
        }
        space
    }

    pub(crate) fn is_randomized(&self) -> bool {
        matches!(self.frontier, Frontier::Beam(_))
    }

    pub(crate) fn frontier_len(&self) -> usize {
        match &self.frontier {
            Frontier::BreadthFirst { queue, .. } => queue.pending(),
            Frontier::Beam(beam) => beam.level.len() + beam.candidates.len(),
        }
    }

    /// Returns the peak memory use of the visited set and the frontier.
    pub(crate) fn peak_bytes(&self) -> usize {
        let frontier_bytes = match &self.frontier {
            Frontier::BreadthFirst { queue, .. } => queue.peak_bytes(),
            Frontier::Beam(beam) => beam.peak_bytes,
        };
        self.visited.allocated_bytes() + frontier_bytes
    }

    /// Moves the next state to expand into the buffer and returns its index and depth.
    pub(crate) fn next(
        &mut self,
        buffer: &mut Vec<u8>,
        stratum: impl Fn(&[u8]) -> u32,
    ) -> Option<(StateIndex, u32)> {
        match &mut self.frontier {
            Frontier::BreadthFirst {
                queue,
                next,
                level_end,
            } => {
                if !queue.pop(buffer) {
                    return None;
                }
                if next == level_end {
                    // The previous level is finished, and its successors form the next one.
                    *level_end = self.visited.len() as StateIndex;
                    self.parent_depth = self.depth + 1;
                }
                *next += 1;
                Some((*next - 1, self.parent_depth))
            }
            Frontier::Beam(beam) => {
                if beam.level.is_empty() {
                    beam.sample_level(stratum);
                    self.parent_depth += 1;
                }
                let (index, state) = beam.level.pop()?;
                *buffer = state;
                Some((index, self.parent_depth))
            }
        }
    }
}

impl<T> SuccessorSink<T> for StateSpace {
    fn add(&mut self, _: T, fingerprint: Fingerprint, state: impl FnOnce(&mut Vec<u8>)) {
        let is_full = self.visited.len() >= self.max_states as usize;
        if let Some(reason) = self
            .active_limit
            .or(is_full.then_some(SearchCoverage::StateLimit))
        {
            if self.visited.find(fingerprint).is_none() {
                self.truncated_by.get_or_insert(reason);
            }
            return;
        }
        self.generated += 1;
        let Some(index) = self.visited.insert(fingerprint, self.parent) else {
            return;
        };
        self.buffer.clear();
        state(&mut self.buffer);
        match &mut self.frontier {
            Frontier::BreadthFirst { queue, .. } => queue.push(&self.buffer),
            Frontier::Beam(beam) => beam.add_candidate(index, &self.buffer),
        }
    }
}
