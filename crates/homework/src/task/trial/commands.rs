//! Generates the commands of a run.

use quorate_core::op::{Command, Key, Response};

use super::{GraderRng, Stream};
use crate::task::check::{CommandKind, Property, RandomRuns, Requests};

/// The share of runs on a key-value store in which the same few values are written repeatedly.
const REPEATED_VALUES_PERCENT: u64 = 15;
const MAX_REPEATED_VALUE: u64 = 3;
/// The largest value to draw. It leaves room below 1,000 to skip the values that are taken.
const MAX_DRAWN_VALUES: [u64; 3] = [9, 99, 890];
/// The share of commands that use the same key as the previous one, besides those that draw it.
const SAME_KEY_PERCENT: u64 = 50;
/// Until something is written, the share of commands that are of the first kind in the list. That
/// is usually a write, since reads of an empty store reveal little.
const FIRST_COMMAND_PERCENT: u64 = 70;
/// The share of swaps that expect the latest value known to have been stored.
const MATCHING_SWAP_PERCENT: u64 = 70;

pub(super) struct Commands<'a> {
    requests: &'a Requests,
    rng: GraderRng,
    keys: Vec<Key>,
    last_key: Key,
    max_value: u64,
    repeats_values: bool,
    /// Every value that a command has tried to store.
    written: Vec<(Key, u32)>,
    /// For each key, the value of the last acknowledged write or swap.
    latest: [Option<u32>; Key::COUNT as usize],
}

impl<'a> Commands<'a> {
    pub fn new(seed: u64, check: &'a RandomRuns) -> Commands<'a> {
        let requests = &check.requests;
        let mut rng = Stream::Commands.rng(seed);
        let keys: Vec<Key> = if requests.keys == 1 {
            vec![Key(0)]
        } else {
            // Most bugs need several requests for one key, so prefer few keys.
            let fewest = if requests.overwrite { 1 } else { 2 };
            let count = rng.pick(&[fewest, fewest, 2, requests.keys]);
            let first = rng.between(0, (Key::COUNT - 1).into()) as u8;
            (first..first + count)
                .map(|key| Key(key % Key::COUNT))
                .collect()
        };
        let repeats_values = check.has(Property::Linearizable)
            && !check.has(Property::Consensus)
            && rng.chance(REPEATED_VALUES_PERCENT);
        Commands {
            requests,
            last_key: keys[0],
            keys,
            max_value: rng.pick(&MAX_DRAWN_VALUES),
            rng,
            repeats_values,
            written: Vec::new(),
            latest: Default::default(),
        }
    }

    pub fn generate(&mut self) -> Command {
        if !self.rng.chance(SAME_KEY_PERCENT) {
            self.last_key = self.rng.pick(&self.keys);
        }
        let key = self.last_key;
        let may_write = self.requests.overwrite || self.values_of(key).next().is_none();
        let mut kind = self.rng.pick(&self.requests.commands);
        if self.written.is_empty() && self.rng.chance(FIRST_COMMAND_PERCENT) {
            kind = self.requests.commands[0];
        }
        match kind {
            CommandKind::Write if may_write => Command::Write {
                key,
                value: self.new_value(key),
            },
            CommandKind::Swap if may_write => {
                let from = if self.rng.chance(MATCHING_SWAP_PERCENT) {
                    self.latest[usize::from(key.0)]
                } else {
                    let earlier: Vec<_> = self.values_of(key).map(Some).chain([None]).collect();
                    self.rng.pick(&earlier)
                };
                Command::CompareAndSwap {
                    key,
                    from,
                    to: self.new_value(key),
                }
            }
            _ => Command::Read { key },
        }
    }

    /// Returns the command for another attempt. A write gets a new value, so that each value has
    /// one outcome.
    pub fn for_next_attempt(&mut self, command: Command) -> Command {
        match command {
            Command::Write { key, .. } => Command::Write {
                key,
                value: self.new_value(key),
            },
            _ => command,
        }
    }

    pub fn on_completed(&mut self, command: Command, response: Response) {
        if let (Command::Write { key, value }, Response::Done { .. })
        | (
            Command::CompareAndSwap { key, to: value, .. },
            Response::Swapped { succeeded: true },
        ) = (command, response)
        {
            self.latest[usize::from(key.0)] = Some(value);
        }
    }

    fn values_of(&self, key: Key) -> impl Iterator<Item = u32> {
        let written = self.written.iter().filter(move |(other, _)| *other == key);
        written.map(|(_, value)| *value)
    }

    fn new_value(&mut self, key: Key) -> u32 {
        let max = if self.repeats_values {
            MAX_REPEATED_VALUE
        } else {
            self.max_value
        };
        let mut value = self.rng.between(1, max) as u32;
        while !self.repeats_values && self.written.iter().any(|(_, taken)| *taken == value) {
            value += 1;
        }
        self.written.push((key, value));
        value
    }
}
