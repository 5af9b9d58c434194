//! The explored part of the state space: the visited set and the frontier.

use std::collections::BTreeMap;

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt as _, SeedableRng as _};

use super::Take;
use super::fingerprint::Fingerprint;
use super::frontier::{Queue, Stack};
use super::search::{Covered, Limits, Order};
use super::visited::{Index, NO_PARENT, Seen};

/// The states discovered so far. It is the sink to which the model passes successors.
#[derive(Debug)]
pub(super) struct StateSpace {
    pub seen: Seen,
    frontier: Frontier,
    pub generated: u64,
    pub depth: u32,
    /// The maximum number of distinct states.
    states: u32,
    /// If set, the limit that keeps successors of the current state from being added.
    pub closed: Option<Covered>,
    /// The first reason for which a state was left unexplored.
    pub cut: Option<Covered>,
    /// The state being expanded.
    pub from: Index,
    pub from_depth: u32,
    /// The number of successors of that state so far.
    pub successors: u32,
    buffer: Vec<u8>,
}

/// The states that await expansion, organized for the search strategy.
#[derive(Debug)]
enum Frontier {
    Breadth {
        queue: Queue,
        /// The index of the next state to expand.
        next: Index,
        /// The index of the first state of the next level.
        level_end: Index,
    },
    Depth(Stack),
    Walks(Box<Walks>),
    Beam(Box<Beam>),
}

#[derive(Debug)]
struct Beam {
    chance: Xoshiro256PlusPlus,
    width: usize,
    /// The remaining states of the current level, expanded from the back.
    level: Vec<(Index, Vec<u8>)>,
    /// The candidates for the next level.
    found: Vec<(Index, Vec<u8>)>,
}

impl Beam {
    /// Samples the next level, taking one state from each stratum in turn.
    fn choose(&mut self, stratum: impl Fn(&[u8]) -> u32) {
        let mut strata: BTreeMap<u32, Vec<(Index, Vec<u8>)>> = BTreeMap::new();
        for (index, state) in self.found.drain(..) {
            let key = stratum(&state);
            strata.entry(key).or_default().push((index, state));
        }
        while self.level.len() < self.width && !strata.is_empty() {
            for states in strata.values_mut() {
                let at = self.chance.random_range(0..states.len() as u32) as usize;
                self.level.push(states.swap_remove(at));
            }
            strata.retain(|_, states| !states.is_empty());
        }
        self.level.truncate(self.width);
    }
}

#[derive(Debug)]
struct Walks {
    chance: Xoshiro256PlusPlus,
    left: u32,
    length: u32,
    starts: Vec<(Fingerprint, Vec<u8>)>,
    /// The successors of the current state.
    ahead: Vec<(Fingerprint, Vec<u8>)>,
}

impl Frontier {
    fn new(order: Order, limits: Limits) -> Frontier {
        match order {
            Order::Breadth => Frontier::Breadth {
                queue: Queue::default(),
                next: 0,
                level_end: 0,
            },
            Order::Depth => Frontier::Depth(Stack::default()),
            Order::Walks {
                seed,
                walks,
                length,
            } => Frontier::Walks(Box::new(Walks {
                chance: Xoshiro256PlusPlus::seed_from_u64(seed),
                left: walks,
                length: length.min(limits.depth),
                starts: Vec::new(),
                ahead: Vec::new(),
            })),
            Order::Beam { seed, width } => Frontier::Beam(Box::new(Beam {
                chance: Xoshiro256PlusPlus::seed_from_u64(seed),
                width: width.max(1) as usize,
                level: Vec::new(),
                found: Vec::new(),
            })),
        }
    }
}

impl StateSpace {
    /// Creates a space that contains only the initial states.
    pub fn new(order: Order, limits: Limits, starts: Vec<(Fingerprint, Vec<u8>)>) -> StateSpace {
        assert!(!starts.is_empty(), "a model needs an initial state");
        let mut space = StateSpace {
            seen: Seen::default(),
            frontier: Frontier::new(order, limits),
            generated: 0,
            depth: 0,
            states: limits.states,
            closed: None,
            cut: None,
            from: NO_PARENT,
            from_depth: 0,
            successors: 0,
            buffer: Vec::new(),
        };
        if let Frontier::Walks(walks) = &mut space.frontier {
            walks.starts = starts;
        } else {
            for (print, state) in starts {
                space.take((), print, |bytes| bytes.extend_from_slice(&state));
            }
        }
        space
    }

    pub fn is_by_chance(&self) -> bool {
        matches!(self.frontier, Frontier::Walks(_) | Frontier::Beam(_))
    }

    /// Returns the size of the frontier, or the number of remaining random walks.
    pub fn waiting(&self) -> usize {
        match &self.frontier {
            Frontier::Breadth { queue, .. } => queue.waiting(),
            Frontier::Depth(stack) => stack.waiting(),
            Frontier::Walks(walks) => walks.left as usize,
            Frontier::Beam(beam) => beam.level.len() + beam.found.len(),
        }
    }

    /// Returns the peak memory use of the visited set and the frontier.
    pub fn bytes(&self) -> usize {
        let waiting = match &self.frontier {
            Frontier::Breadth { queue, .. } => queue.most_bytes(),
            Frontier::Depth(stack) => stack.most_bytes(),
            Frontier::Walks(_) => 0,
            Frontier::Beam(beam) => {
                let states = beam.level.iter().chain(&beam.found);
                states.map(|(_, state)| state.len() + 32).sum()
            }
        };
        self.seen.bytes() + waiting
    }

    /// Moves the next state to expand into the buffer and returns its index and depth.
    pub fn next(
        &mut self,
        here: &mut Vec<u8>,
        stratum: impl Fn(&[u8]) -> u32,
    ) -> Option<(Index, u32)> {
        match &mut self.frontier {
            Frontier::Breadth {
                queue,
                next,
                level_end,
            } => {
                if !queue.pop(here) {
                    return None;
                }
                if next == level_end {
                    // The previous level is finished, and its successors form the next one.
                    *level_end = self.seen.len() as Index;
                    self.from_depth = self.depth + 1;
                }
                *next += 1;
                Some((*next - 1, self.from_depth))
            }
            Frontier::Depth(stack) => stack.pop(here),
            Frontier::Beam(beam) => {
                if beam.level.is_empty() {
                    beam.choose(stratum);
                    self.from_depth += 1;
                }
                let (index, state) = beam.level.pop()?;
                *here = state;
                Some((index, self.from_depth))
            }
            Frontier::Walks(walks) => {
                let (print, parent, depth) = match self.successors {
                    0 => {
                        walks.left = walks.left.checked_sub(1)?;
                        (walks.pick_start(here), NO_PARENT, 1)
                    }
                    _ if self.closed.is_some() || self.from_depth >= walks.length => {
                        walks.left = walks.left.checked_sub(1)?;
                        (walks.pick_start(here), NO_PARENT, 1)
                    }
                    _ => (walks.pick(here), self.from, self.from_depth + 1),
                };
                if self.seen.len() >= self.states as usize {
                    return None;
                }
                walks.ahead.clear();
                let index = self.seen.insert(print, parent);
                Some((index.or_else(|| self.seen.find(print))?, depth))
            }
        }
    }
}

impl Walks {
    fn pick_start(&mut self, here: &mut Vec<u8>) -> Fingerprint {
        let at = self.chance.random_range(0..self.starts.len() as u32) as usize;
        here.clone_from(&self.starts[at].1);
        self.starts[at].0
    }

    fn pick(&mut self, here: &mut Vec<u8>) -> Fingerprint {
        let at = self.chance.random_range(0..self.ahead.len() as u32) as usize;
        let (print, state) = self.ahead.swap_remove(at);
        *here = state;
        print
    }
}

impl<C> Take<C> for StateSpace {
    fn take(&mut self, _: C, print: Fingerprint, state: impl FnOnce(&mut Vec<u8>)) {
        if let Frontier::Walks(walks) = &mut self.frontier {
            self.generated += 1;
            self.successors += 1;
            let mut bytes = Vec::new();
            state(&mut bytes);
            return walks.ahead.push((print, bytes));
        }
        self.successors += 1;
        let full = self.seen.len() >= self.states as usize;
        if let Some(why) = self.closed.or(full.then_some(Covered::States)) {
            if self.seen.find(print).is_none() {
                self.cut.get_or_insert(why);
            }
            return;
        }
        self.generated += 1;
        let Some(index) = self.seen.insert(print, self.from) else {
            return;
        };
        self.buffer.clear();
        state(&mut self.buffer);
        match &mut self.frontier {
            Frontier::Breadth { queue, .. } => queue.push(&self.buffer),
            Frontier::Depth(stack) => stack.push(index, self.from_depth + 1, &self.buffer),
            Frontier::Beam(beam) => beam.found.push((index, self.buffer.clone())),
            Frontier::Walks(_) => unreachable!("random walks return early"),
        }
    }
}
