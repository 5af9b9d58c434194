//! Seed sweeps: statistics over many runs of one scenario.
//!
//! A seed produces the same [`Outcome`] on any machine and in any order, and [`Totals`] merge
//! exactly, so a sweep can be split across threads or machines. [`Sweep::scenario`] returns the
//! scenario of a single seed, for replay.

mod totals;

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Response};
use quorate_protocols::{PropertyId, Protocol as _};
use quorate_sim::action::{Action, Intervention};
use quorate_sim::rng::{Draw, For};
use quorate_sim::scenario::{Scenario, permalink};
use serde::{Deserialize, Serialize};

use crate::view_model::{PromiseState, Seen, Standing};
use crate::{open, protocol_of};

pub use self::totals::{Summary, Totals};

/// A scenario to run with many seeds, each up to `until`.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Sweep {
    pub scenario: Scenario,
    pub until: Micros,
    /// The probability, in thousandths, that a node is up. Other nodes are down from the start.
    pub up_permille: u16,
    /// Messages sent before this time, such as those at start-up, are not counted.
    pub from: Micros,
}

/// Blocks this close to the tip may still be reverted, or be known only to an attacker.
const UNSETTLED_BLOCKS: usize = 10;

/// The result of one seed.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Outcome {
    seed: u64,
    /// The latencies of the successful requests.
    latencies: Vec<Micros>,
    /// Requests that failed or got no response.
    unsuccessful_requests: u32,
    reads: u32,
    stale_reads: u32,
    safety_violated: bool,
    commit_reverted: bool,
    /// The first election had no winner.
    split_vote: bool,
    /// The number of terms that had a leader.
    leaders: u64,
    messages: u32,
    /// Settled blocks, for a blockchain.
    blocks: u32,
    /// Settled blocks mined by the last node, which is the attacker if there is one.
    attacker_blocks: u32,
}

impl Outcome {
    fn is_anomalous(&self) -> bool {
        self.safety_violated
            || self.commit_reverted
            || self.split_vote
            || self.stale_reads > 0
            || self.unsuccessful_requests > 0
    }
}

impl Sweep {
    /// Returns the scenario for a seed, including the crashes of the nodes that are down.
    pub fn scenario(&self, seed: u64) -> Result<Scenario, Say> {
        let mut scenario = Scenario {
            seed,
            ..self.scenario.clone()
        };
        if self.up_permille < 1_000 {
            let nodes = protocol_of(&scenario)?.size();
            let down = (0..nodes).map(NodeId).filter(|node| {
                let mut draw = Draw::new(seed, For::Up, node.0.into(), 0);
                !draw.permille(self.up_permille)
            });
            let kills = down.map(|node| Intervention {
                at: Micros::ZERO,
                action: Action::Kill(node),
            });
            scenario.plan.splice(0..0, kills.collect::<Vec<_>>());
        }
        Ok(scenario)
    }

    pub fn run(&self, seed: u64) -> Result<Outcome, Say> {
        let mut run = open(&self.scenario(seed)?)?;
        run.advance_to(self.from);
        let before = run.messages_sent();
        run.advance_to(self.until);
        let history = run.history(usize::MAX);
        let latencies = history.iter().filter_map(|seen| match seen.answered? {
            (at, Response::Done { .. }) => Some(at.minus(seen.asked)),
            _ => None,
        });
        let latencies: Vec<Micros> = latencies.collect();
        let promises = run.promises();
        let broken = promises
            .iter()
            .any(|state| state.standing == Standing::Broken && state.promise.is_invariant());
        let lost = |state: &PromiseState| {
            state.promise.id == PropertyId::Final && state.broken_at.is_some()
        };
        let reigns = run.timeline(Micros::ZERO, self.until).reigns;
        let stage = run.stage();
        let chain = stage.nodes[0].face.log.as_ref();
        let blocks = chain.filter(|_| stage.blocktree.is_some());
        let blocks = blocks.map_or(&[][..], |log| {
            &log.entries[..log.entries.len().saturating_sub(UNSETTLED_BLOCKS)]
        });
        let last = stage.nodes.len() as u32;
        let mined = blocks.iter().filter(|block| block.attempt == last);
        let reads = history.iter().filter_map(|it| is_stale_read(it, &history));
        let reads: Vec<bool> = reads.collect();
        Ok(Outcome {
            seed,
            unsuccessful_requests: (history.len() - latencies.len()) as u32,
            latencies,
            reads: reads.len() as u32,
            stale_reads: reads.iter().filter(|stale| **stale).count() as u32,
            safety_violated: broken,
            commit_reverted: promises.iter().any(lost),
            split_vote: reigns.first().is_none_or(|first| first.term > 1),
            leaders: run.occasion().led,
            messages: run.messages_sent() - before,
            attacker_blocks: mined.count() as u32,
            blocks: blocks.len() as u32,
        })
    }
}

/// Returns whether a read missed a newer write that completed before it began, or `None` for
/// anything but a successful read. Assumes that each value is written once.
fn is_stale_read(read: &Seen, history: &[Seen]) -> Option<bool> {
    let (Command::Read { key }, (_, Response::Done { value })) = (read.command, read.answered?)
    else {
        return None;
    };
    // When the write of the returned value completed. `None` if the read returned no value.
    let mut returned = None;
    let writes = || {
        history.iter().filter_map(|seen| match seen.command {
            Command::Write { key: other, value } if other == key => Some((seen, value)),
            _ => None,
        })
    };
    if let Some(value) = value {
        let (write, _) = writes().find(|(_, written)| *written == value)?;
        // If that write is still pending, no completed write is newer.
        returned = Some(write.answered.map_or(Micros(u64::MAX), |(done, _)| done));
    }
    let missed = writes().any(|(write, _)| {
        let done = write.answered.is_some_and(|(done, response)| {
            done <= read.asked && matches!(response, Response::Done { .. })
        });
        done && returned.is_none_or(|returned| returned <= write.asked)
    });
    Some(missed)
}

/// Several sweeps that advance in lockstep, one seed at a time.
pub struct Sweeping {
    sweeps: Vec<Sweep>,
    totals: Vec<Totals>,
    seeds: u32,
}

impl Sweeping {
    pub fn new(sweeps: Vec<Sweep>, seeds: u32) -> Sweeping {
        Sweeping {
            totals: vec![Totals::default(); sweeps.len()],
            sweeps,
            seeds,
        }
    }

    /// Returns the number of seeds that each sweep has run.
    pub fn runs(&self) -> u32 {
        self.totals
            .last()
            .map_or(self.seeds, |last| last.runs() as u32)
    }

    pub fn is_done(&self) -> bool {
        self.runs() >= self.seeds
    }

    /// Runs the next seed of each sweep.
    pub fn step(&mut self) -> Result<(), Say> {
        let seed = u64::from(self.runs()) + 1;
        for (sweep, totals) in self.sweeps.iter().zip(&mut self.totals) {
            totals.record(&sweep.run(seed)?);
        }
        Ok(())
    }

    pub fn summaries(&self) -> Vec<Summary> {
        self.totals.iter().map(Totals::summary).collect()
    }
}

/// The serialized form of a [`Sweep`], for worker messages and shard files.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Sent {
    link: String,
    until: Micros,
    up_permille: u16,
    from: Micros,
}

impl Sweep {
    /// Creates a sweep in which all nodes are up and all messages are counted.
    pub fn new(scenario: Scenario, until: Micros) -> Sweep {
        Sweep {
            scenario,
            until,
            up_permille: 1_000,
            from: Micros::ZERO,
        }
    }

    pub fn sent(&self) -> Sent {
        Sent {
            link: permalink::encode(&self.scenario),
            until: self.until,
            up_permille: self.up_permille,
            from: self.from,
        }
    }
}

impl Sent {
    pub fn received(&self) -> Result<Sweep, Say> {
        Ok(Sweep {
            scenario: permalink::decode(&self.link)?,
            until: self.until,
            up_permille: self.up_permille,
            from: self.from,
        })
    }
}
