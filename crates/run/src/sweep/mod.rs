//! Seed sweeps: statistics over many runs of one scenario.
//!
//! A seed produces the same [`SeedResult`] on any machine and in any order, and [`Totals`] merge
//! exactly, so a sweep can be split across threads or machines. [`Sweep::scenario`] returns the
//! scenario of a single seed, for replay.

pub mod experiment;
mod totals;
mod work;

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::{PropertyId, Protocol as _};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::scenario::{Scenario, permalink};
use serde::{Deserialize, Serialize};

use self::work::Work;
use crate::record::leader_terms;
use crate::{PropertyState, PropertyStatus, build_protocol, open};

pub use self::totals::{SweepSummary, Totals};

/// A scenario to run with many seeds, each up to `until`.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Sweep {
    pub scenario: Scenario,
    pub until: Micros,
    /// The probability, in thousandths, that each node is up. A node that is not up crashes at the
    /// start of the run.
    pub up_permille: u16,
    /// Messages sent before this time, such as those at start-up, are not counted.
    pub from: Micros,
}

/// Blocks this close to the tip may still be reverted, or be known only to an attacker.
const UNSETTLED_BLOCKS: usize = 10;
/// The number of settled blocks from which the attacker's share is computed.
const SAMPLED_BLOCKS: usize = 22;

/// The result of one seed.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct SeedResult {
    seed: u64,
    /// The latencies of the successful requests.
    latencies: Vec<Micros>,
    /// Requests that failed or got no response.
    unsuccessful_requests: u32,
    reads: u32,
    /// The number of reads that missed a write which completed before they began.
    stale_reads: u32,
    safety_violated: bool,
    commit_reverted: bool,
    /// The first election had no winner.
    split_vote: bool,
    /// The number of terms that had a leader.
    leaders: u64,
    messages: u32,
    /// The number of blocks in the chain, excluding the last `UNSETTLED_BLOCKS`. Zero unless the
    /// protocol is a blockchain.
    blocks: u32,
    /// How many of `blocks` were mined by the last node, which is the attacker if there is one.
    attacker_blocks: u32,
    work: Work,
}

impl SeedResult {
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
    pub fn scenario(&self, seed: u64) -> Result<Scenario, LocalizedMsg> {
        let mut scenario = Scenario {
            seed,
            ..self.scenario.clone()
        };
        if self.up_permille < 1_000 {
            let nodes = build_protocol(&scenario)?.size();
            let down = (0..nodes).map(NodeId).filter(|node| {
                let mut rng = KeyedRng::new(seed, RngPurpose::NodeAvailability, node.0.into(), 0);
                !rng.bernoulli_permille(self.up_permille)
            });
            let kills = down.map(|node| TimedAction {
                at: Micros::ZERO,
                action: Action::Kill(node),
            });
            scenario.schedule.splice(0..0, kills.collect::<Vec<_>>());
        }
        Ok(scenario)
    }

    pub fn run(&self, seed: u64) -> Result<SeedResult, LocalizedMsg> {
        let mut run = open(&self.scenario(seed)?)?.without_display_facts();
        run.advance_to(self.from);
        let before = run.messages_sent();
        run.advance_to(self.until);
        run.check_message_storm()?;
        let history = run.client_operations();
        let latencies = history
            .iter()
            .filter_map(|op| Some(op.acknowledged_at()?.saturating_sub(op.invoked_at)));
        let latencies: Vec<Micros> = latencies.collect();
        let properties = run.properties();
        let violated = properties
            .iter()
            .any(|state| state.status == PropertyStatus::Violated && state.property.is_invariant());
        let is_reverted = |state: &PropertyState| {
            state.property.id == PropertyId::PaymentFinality && state.violated_at.is_some()
        };
        let leader_terms = leader_terms(run.trace().markers.iter());
        let chain = run.chain_of(NodeId(0)).into_iter().skip(UNSETTLED_BLOCKS);
        let blocks: Vec<_> = chain.take(SAMPLED_BLOCKS).collect();
        let attacker = NodeId(run.protocol.size() - 1);
        let mined = blocks.iter().filter(|block| block.miner == attacker);
        let reads = history.iter().filter(|op| op.is_successful_read());
        let stale_reads = reads.clone().filter_map(|read| read.missed_write(&history));
        Ok(SeedResult {
            seed,
            unsuccessful_requests: (history.len() - latencies.len()) as u32,
            latencies,
            reads: reads.count() as u32,
            stale_reads: stale_reads.count() as u32,
            safety_violated: violated,
            commit_reverted: properties.iter().any(is_reverted),
            split_vote: leader_terms.first().is_none_or(|first| first.term > 1),
            leaders: run.probe_cache_key().leader_count,
            messages: run.messages_sent() - before,
            attacker_blocks: mined.count() as u32,
            blocks: blocks.len() as u32,
            work: Work::from(&run.cursor().world.load()),
        })
    }
}

/// Several sweeps that advance in lockstep, one seed at a time.
pub struct SweepBatch {
    sweeps: Vec<Sweep>,
    totals: Vec<Totals>,
    /// The number of seeds to run for each sweep.
    seeds: u32,
}

impl SweepBatch {
    pub fn new(sweeps: Vec<Sweep>, seeds: u32) -> SweepBatch {
        SweepBatch {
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
    pub fn step(&mut self) -> Result<(), LocalizedMsg> {
        let seed = u64::from(self.runs()) + 1;
        for (sweep, totals) in self.sweeps.iter().zip(&mut self.totals) {
            totals.record(&sweep.run(seed)?);
        }
        Ok(())
    }

    pub fn summaries(&self) -> Vec<SweepSummary> {
        self.totals.iter().map(Totals::summary).collect()
    }
}

/// The serialized form of a [`Sweep`], for worker messages and shard files.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct EncodedSweep {
    /// The scenario, encoded as a permalink.
    link: String,
    until: Micros,
    /// The probability, in thousandths, that each node is up.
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

    pub fn encode(&self) -> EncodedSweep {
        EncodedSweep {
            link: permalink::encode(&self.scenario),
            until: self.until,
            up_permille: self.up_permille,
            from: self.from,
        }
    }
}

impl EncodedSweep {
    pub fn decode(&self) -> Result<Sweep, LocalizedMsg> {
        Ok(Sweep {
            scenario: permalink::decode(&self.link)?,
            until: self.until,
            up_permille: self.up_permille,
            from: self.from,
        })
    }
}
