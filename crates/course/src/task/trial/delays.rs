//! The adversary of an asynchronous network, which decides how long to hold back each message.
//!
//! Independent random delays rarely produce the schedules that break quorum protocols, so each run
//! follows one of several strategies. The choice for a message depends only on the seed and the
//! message, which lets a counterexample be simplified one delay at a time.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_sim::delay::MAX_DELAY;

use super::cluster::{MessageKind, Sent};
use super::{Dice, Stream};

/// The possible time scales of a run. The longest outlasts any wait that a client would tolerate.
const SCALES_MS: [u64; 10] = [
    200, 300, 500, 500, 1_000, 1_000, 3_000, 3_000, 12_000, 60_000,
];

/// The longest delay in a run that must later calm down.
const MAX_BOUNDED_DELAY_MS: u64 = 2_000;

#[derive(Clone, Copy)]
enum Strategy {
    /// Delays each message with the same probability.
    Independent { percent: u64 },
    /// Lets each broadcast reach a bare majority first, so that consecutive quorums overlap in as
    /// few nodes as possible. Sometimes that quorum is slow too.
    BareQuorums { stall_percent: u64 },
    /// Divides time into periods, and blocks some links until the end of each.
    SlowLinks { percent: u64 },
    /// Like `SlowLinks`, for all links of some nodes.
    SlowNodes,
}

pub(super) struct Delays {
    seed: u64,
    strategy: Strategy,
    /// The typical length of a delay.
    pub scale_ms: u64,
    longest: Micros,
    /// How often a message that is not needed gets the longest delay, which resembles a loss.
    longest_percent: u64,
}

/// Whether a run's delays must be short enough to wait for.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum DelayRange {
    Bounded,
    Unbounded,
}

impl Delays {
    pub fn new(seed: u64, range: DelayRange) -> Delays {
        let mut dice = Stream::Delays.dice(seed);
        let longest_ms = match range {
            DelayRange::Bounded => MAX_BOUNDED_DELAY_MS,
            DelayRange::Unbounded => MAX_DELAY.0 / 1_000,
        };
        let strategy = match dice.between(1, 10) {
            1..=2 => Strategy::Independent {
                percent: dice.pick(&[15, 30, 50, 70]),
            },
            3 => Strategy::SlowLinks {
                percent: dice.pick(&[30, 50]),
            },
            4 => Strategy::SlowNodes,
            _ => Strategy::BareQuorums {
                stall_percent: dice.pick(&[10, 20, 30]),
            },
        };
        Delays {
            seed,
            strategy,
            scale_ms: dice.pick(&SCALES_MS).min(longest_ms),
            longest: Micros::from_millis(longest_ms),
            longest_percent: dice.pick(&[0, 50, 100, 100]),
        }
    }

    /// Returns the extra delay of `message`, which is one of the messages `sent` at time `now`.
    pub fn choose(&self, message: &Sent, sent: &[Sent], now: Micros, nodes: u8) -> Option<Micros> {
        let mut dice = self.dice_for(message);
        let period = Micros::from_millis(self.scale_ms);
        let (period_number, rest_of_period) =
            (now.0 / period.0, Micros(period.0 - now.0 % period.0));
        let is_slow = |from, to, percent| {
            Dice::new(self.seed, Stream::SlowLink.subject(from, to), period_number).chance(percent)
        };
        match self.strategy {
            Strategy::Independent { percent } => dice.chance(percent).then(|| {
                let longest_percent = self.longest_percent / 2;
                self.delay(&mut dice, longest_percent)
            }),
            Strategy::BareQuorums { stall_percent } => {
                if self.is_outside_quorum(message, sent, nodes) {
                    return Some(self.delay(&mut dice, self.longest_percent));
                }
                // Any of a quorum's messages can stall it, so share the probability among them.
                let percent = stall_percent / u64::from(nodes / 2).max(1);
                dice.chance(percent).then(|| self.delay(&mut dice, 0))
            }
            Strategy::SlowLinks { percent } => {
                is_slow(message.from, message.to, percent).then_some(rest_of_period)
            }
            Strategy::SlowNodes => {
                const SLOW_NODE_PERCENT: u64 = 35;
                let mut ends = [message.from, message.to].into_iter();
                ends.any(|node| is_slow(node, node, SLOW_NODE_PERCENT))
                    .then_some(rest_of_period)
            }
        }
    }

    fn delay(&self, dice: &mut Dice, longest_percent: u64) -> Micros {
        if dice.chance(longest_percent) {
            self.longest
        } else {
            dice.duration(self.scale_ms / 8, self.scale_ms)
        }
    }

    /// Returns whether a message belongs to a broadcast, and its recipient is not among those that
    /// form a majority with the sender.
    fn is_outside_quorum(&self, message: &Sent, sent: &[Sent], nodes: u8) -> bool {
        let is_broadcast =
            |other: &&Sent| other.from == message.from && other.kind == MessageKind::Call;
        let mut broadcast = sent.iter().filter(is_broadcast).peekable();
        let Some(first) = broadcast
            .peek()
            .filter(|_| message.kind == MessageKind::Call)
        else {
            return false;
        };
        let subject = Stream::Quorum.subject(first.from, first.to);
        let mut dice = Dice::new(self.seed, subject, first.key.number.into());
        let recipients: NodeSet = broadcast.map(|other| other.to).collect();
        !dice.subset(recipients, nodes / 2).contains(message.to)
    }

    fn dice_for(&self, message: &Sent) -> Dice {
        let subject = Stream::Message.subject(message.from, message.to);
        Dice::new(self.seed, subject, message.key.number.into())
    }
}

impl Stream {
    /// Identifies this stream's choices for one link.
    fn subject(self, from: NodeId, to: NodeId) -> u64 {
        u64::from_le_bytes([self as u8, from.0, to.0, 0, 0, 0, 0, 0])
    }
}
