//! Many runs of one scenario, each with other chance: what usually happens, and how seldom the rest.
//!
//! A seed gives the same [`Outcome`] wherever and in whatever order it is run, so the work can be cut into
//! slices and shared among cores. Every outcome can be opened as a run of its own, by [`Sweep::scenario`].

use quorate_check::monitor::FINAL;
use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Response};
use quorate_protocols::Protocol as _;
use quorate_protocols::view_model::PromiseKind;
use quorate_sim::action::{Action, Intervention};
use quorate_sim::rng::{Draw, For};
use quorate_sim::scenario::{Scenario, permalink};
use serde::{Deserialize, Serialize};

use crate::view_model::{PromiseState, Seen, Standing};
use crate::{open, protocol_of};

/// What to run, and for how long.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Sweep {
    pub scenario: Scenario,
    pub until: Micros,
    /// Each node is up with this chance in a thousand, else down from the start.
    pub up_permille: u16,
    /// Messages count from here on: not what nodes say when they start.
    pub from: Micros,
}

/// So many blocks at the end of a chain may still go, or be known to an attacker alone.
const OPEN: usize = 10;

/// What came of one seed.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Outcome {
    pub seed: u64,
    /// How long each request took that was done, in the order of asking. One that failed counts as unanswered.
    pub waits: Vec<Micros>,
    pub unanswered: u32,
    /// Of each answered read, how many newer writes were done before it began: 0 is up to date.
    pub behind: Vec<u32>,
    /// Whether something that always has to hold did not.
    pub broken: bool,
    /// Whether something that counted as done was taken back.
    pub lost: bool,
    /// Whether the first election had no winner.
    pub split: bool,
    /// Terms that had a leader.
    pub leaders: u64,
    pub messages: u32,
    /// Of a chain, blocks that will hardly go any more, and those that the last node found: an attacker, if
    /// there is one.
    pub blocks: u32,
    pub mined: u32,
}

impl Outcome {
    fn is_odd(&self) -> bool {
        let old = self.behind.iter().any(|behind| *behind > 0);
        self.broken || self.lost || self.split || old || self.unanswered > 0
    }
}

impl Sweep {
    /// The run of a seed, with whom chance has taken down.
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

    /// Runs one seed.
    pub fn run(&self, seed: u64) -> Result<Outcome, Say> {
        let mut player = open(&self.scenario(seed)?)?;
        player.advance_to(self.from);
        let before = player.messages_sent();
        player.advance_to(self.until);
        let history = player.history(usize::MAX);
        let waits = history.iter().filter_map(|seen| match seen.answered? {
            (at, Response::Done { .. }) => Some(at.minus(seen.asked)),
            _ => None,
        });
        let waits: Vec<Micros> = waits.collect();
        let promises = player.promises();
        let broken = promises.iter().any(|state| {
            state.standing == Standing::Broken && state.promise.kind == PromiseKind::Always
        });
        let lost = |state: &PromiseState| state.promise.id == FINAL && state.broken_at.is_some();
        let reigns = player.timeline(Micros::ZERO, self.until).reigns;
        let stage = player.stage();
        let chain = stage.nodes[0].face.log.as_ref();
        let blocks = chain.filter(|_| stage.blocktree.is_some());
        let blocks = blocks.map_or(&[][..], |log| {
            &log.entries[..log.entries.len().saturating_sub(OPEN)]
        });
        let last = stage.nodes.len() as u32;
        let mined = blocks.iter().filter(|block| block.attempt == last);
        Ok(Outcome {
            seed,
            unanswered: (history.len() - waits.len()) as u32,
            waits,
            behind: history
                .iter()
                .filter_map(|read| behind(read, &history))
                .collect(),
            broken,
            lost: promises.iter().any(lost),
            split: reigns.first().is_none_or(|first| first.term > 1),
            leaders: player.occasion().led,
            messages: player.messages_sent() - before,
            mined: mined.count() as u32,
            blocks: blocks.len() as u32,
        })
    }
}

/// How many writes a read missed that were done before it began and are newer than what it returned.
/// Every value is written once.
fn behind(read: &Seen, history: &[Seen]) -> Option<u32> {
    let (Command::Read { key }, (_, Response::Done { value })) = (read.command, read.answered?)
    else {
        return None;
    };
    // When the write of what was read was done; nothing is older than everything.
    let mut returned = None;
    let writes = || {
        history.iter().filter_map(|seen| match seen.command {
            Command::Write { key: other, value } if other == key => Some((seen, value)),
            _ => None,
        })
    };
    if let Some(value) = value {
        let (write, _) = writes().find(|(_, written)| *written == value)?;
        // Still under way: nothing that is done can be newer.
        returned = Some(write.answered.map_or(Micros(u64::MAX), |(done, _)| done));
    }
    let missed = writes().filter(|(write, _)| {
        let done = write.answered.is_some_and(|(done, response)| {
            done <= read.asked && matches!(response, Response::Done { .. })
        });
        done && returned.is_none_or(|returned| returned <= write.asked)
    });
    Some(missed.count() as u32)
}

/// What many outcomes come to.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Summary {
    pub runs: u64,
    pub requests: u64,
    pub answered: u64,
    /// Runs in which every request was answered.
    pub served: u64,
    /// How long answered requests took: on average, half of them at most, and 99 of 100.
    pub mean: Micros,
    pub median: Micros,
    pub slowest_hundredth: Micros,
    /// The standard deviation of how long they took.
    pub deviation: Micros,
    pub reads: u64,
    /// Reads that missed a write which was done before they began.
    pub stale: u64,
    /// Runs in which something did not hold that always has to, in which something that was done was taken
    /// back, and in which the first election had no winner.
    pub broken: u64,
    pub lost: u64,
    pub split: u64,
    /// Blocks at the end of each chain, and the last node's among them.
    pub blocks: u64,
    pub mined: u64,
    /// Messages in a run, on average.
    pub messages: f64,
    /// Runs worth a look: the slowest answer, the first broken promise, the most leaders.
    pub slowest_seed: Option<u64>,
    pub broken_seed: Option<u64>,
    /// The first in which anything went wrong: that, an old read, a decision taken back, no winner.
    pub odd_seed: Option<u64>,
    pub restless_seed: Option<u64>,
}

impl Summary {
    pub fn of(outcomes: &[Outcome]) -> Summary {
        let mut waits: Vec<Micros> = outcomes
            .iter()
            .flat_map(|one| &one.waits)
            .copied()
            .collect();
        waits.sort();
        let of_hundred = |part: usize| {
            waits
                .get(waits.len() * part / 100)
                .copied()
                .unwrap_or_default()
        };
        let count = |counts: &dyn Fn(&Outcome) -> u64| outcomes.iter().map(counts).sum::<u64>();
        let (runs, answered) = (outcomes.len() as u64, waits.len() as u64);
        let slowest = |one: &&Outcome| one.waits.iter().max().copied();
        let restless = outcomes.iter().rev().max_by_key(|one| one.leaders);
        let mean = waits.iter().map(|wait| wait.0).sum::<u64>() / answered.max(1);
        let squares = waits.iter().map(|wait| {
            let off = wait.0 as f64 - mean as f64;
            off * off
        });
        let variance = squares.sum::<f64>() / answered.max(1) as f64;
        Summary {
            runs,
            requests: answered + count(&|one| one.unanswered.into()),
            answered,
            served: count(&|one| u64::from(one.unanswered == 0)),
            mean: Micros(mean),
            deviation: Micros(libm::sqrt(variance) as u64),
            median: of_hundred(50),
            slowest_hundredth: of_hundred(99),
            reads: count(&|one| one.behind.len() as u64),
            stale: count(&|one| one.behind.iter().filter(|behind| **behind > 0).count() as u64),
            broken: count(&|one| one.broken.into()),
            lost: count(&|one| one.lost.into()),
            split: count(&|one| one.split.into()),
            blocks: count(&|one| one.blocks.into()),
            mined: count(&|one| one.mined.into()),
            messages: count(&|one| one.messages.into()) as f64 / runs.max(1) as f64,
            slowest_seed: outcomes
                .iter()
                .rev()
                .filter(|one| !one.waits.is_empty())
                .max_by_key(slowest)
                .map(|one| one.seed),
            odd_seed: outcomes.iter().find(|one| one.is_odd()).map(|one| one.seed),
            broken_seed: outcomes.iter().find(|one| one.broken).map(|one| one.seed),
            restless_seed: restless.filter(|one| one.leaders > 1).map(|one| one.seed),
        }
    }
}

/// Several sweeps side by side, run by run: each has as many runs as the others.
pub struct Sweeping {
    sweeps: Vec<Sweep>,
    outcomes: Vec<Vec<Outcome>>,
    seeds: u32,
}

impl Sweeping {
    pub fn new(sweeps: Vec<Sweep>, seeds: u32) -> Sweeping {
        Sweeping {
            outcomes: vec![Vec::new(); sweeps.len()],
            sweeps,
            seeds,
        }
    }

    /// Each of them has had so many runs.
    pub fn runs(&self) -> u32 {
        self.outcomes
            .last()
            .map_or(self.seeds, |last| last.len() as u32)
    }

    pub fn is_done(&self) -> bool {
        self.runs() >= self.seeds
    }

    /// One more run of each.
    pub fn step(&mut self) -> Result<(), Say> {
        let seed = u64::from(self.runs()) + 1;
        for (sweep, outcomes) in self.sweeps.iter().zip(&mut self.outcomes) {
            outcomes.push(sweep.run(seed)?);
        }
        Ok(())
    }

    pub fn summaries(&self) -> Vec<Summary> {
        self.outcomes.iter().map(|all| Summary::of(all)).collect()
    }
}

/// A sweep as it is sent to a worker.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Sent {
    link: String,
    until: Micros,
    up_permille: u16,
    from: Micros,
}

impl Sweep {
    /// All nodes are up, and all messages count.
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
