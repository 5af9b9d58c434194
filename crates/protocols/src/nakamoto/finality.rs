//! Checkpoint finality (Buterin and Griffith, "Casper the Friendly Finality Gadget", 2017).
//!
//! Blocks are mined as usual, and every [`EPOCH`]-th block is a *checkpoint*. Every node is a
//! validator with the same initial stake. It votes for a link from its chain's last justified
//! checkpoint (the *source*) to the newest checkpoint (the *target*), and miners include the votes
//! in later blocks. A target with votes from two thirds of the stake is *justified*, and becomes
//! *finalized* when the next checkpoint is justified too.
//!
//! The fork choice prefers the latest justified checkpoint and uses length only to break ties. A
//! validator is slashed if it votes for two targets at the same height, or if one of its votes
//! surrounds another. Conflicting checkpoints can thus be finalized only if a third of the stake is
//! slashable.
//!
//! Finality stalls while more than a third of the stake is offline. With Ethereum's *inactivity
//! leak*, validators that do not vote then lose stake at an increasing rate, until the rest hold
//! two thirds of what remains. In a long partition this happens on both sides, which then finalize
//! conflicting histories.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::rc::Rc;

use quorate_core::ids::{NodeId, NodeSet};

use super::{Block, Chain, Message, Payment, Volatile};
use crate::{Slot, Turn};

/// The number of blocks from one checkpoint to the next.
pub const EPOCH: Slot = 2;

/// The inactivity leak starts after more than this many epochs without finality.
const PATIENCE: Slot = 4;

/// A validator's initial stake, in thousandths of a coin.
const STAKE: u32 = 32_000;

/// The increase of the inactivity score per missed epoch. Ethereum uses the same value.
const SCORE: u32 = 4;
/// Each missed epoch costs `score / LEAK` of the remaining stake. Ethereum uses 2²⁶, so its leak
/// takes weeks.
const LEAK: u32 = 64;

/// The inactivity score and remaining stake of a validator affected by the leak.
#[derive(Clone, Copy, Debug)]
pub struct Absent {
    score: u32,
    stake: u32,
}

/// The finality state of a chain as of one block.
#[derive(Clone, Debug, Default)]
pub struct Finality {
    /// The validators whose votes for the parent's checkpoint are included in this block.
    pub votes: NodeSet,
    /// The height of the last justified checkpoint.
    pub justified: Slot,
    /// The height up to which payments are confirmed: finalized or, without Casper FFG, buried deep
    /// enough.
    pub done: Slot,
    pub absent: BTreeMap<NodeId, Absent>,
}

impl Finality {
    fn stake(&self, node: NodeId) -> u32 {
        let absent = self.absent.get(&node);
        absent.map_or(STAKE, |absent| absent.stake)
    }

    /// Returns the percentage of its initial stake that a validator still has.
    pub fn left(&self, node: NodeId) -> u32 {
        self.stake(node) * 100 / STAKE
    }

    /// Returns the validators that have lost stake to the leak.
    pub fn losers(&self) -> NodeSet {
        let losers = self.absent.iter().filter(|(_, one)| one.stake < STAKE);
        losers.map(|(node, _)| *node).collect()
    }
}

impl Chain {
    /// Returns the number of nodes needed to confirm a payment while all validators have their full
    /// stake.
    pub fn quorum(&self) -> u8 {
        match self.finality {
            true => self.need(&Finality::default()),
            false => 1,
        }
    }

    /// Returns the number of nodes needed to confirm a payment eventually. With the leak, one is
    /// enough.
    pub fn quorum_in_the_end(&self) -> u8 {
        if self.leak { 1 } else { self.quorum() }
    }

    /// Returns whether `votes` hold two thirds of the remaining stake.
    fn is_enough(&self, chain: &Finality, votes: NodeSet) -> bool {
        let stake = |nodes: NodeSet| nodes.iter().map(|node| chain.stake(node)).sum::<u32>();
        let (have, all) = (stake(votes), stake(NodeSet::all(self.nodes)));
        match self.half {
            false => 3 * have >= 2 * all,
            true => 2 * have >= all,
        }
    }

    /// Returns the smallest number of validators that can justify a checkpoint in this chain.
    pub fn need(&self, chain: &Finality) -> u8 {
        let mut nodes: Vec<NodeId> = NodeSet::all(self.nodes).iter().collect();
        nodes.sort_by_key(|node| Reverse(chain.stake(*node)));
        let mut votes = NodeSet::EMPTY;
        let missing = nodes.into_iter().take_while(|node| {
            let is_missing = !self.is_enough(chain, votes);
            votes.insert(*node);
            is_missing
        });
        missing.count() as u8
    }

    /// Applies the inactivity leak at the end of an epoch in which `votes` voted.
    fn leak(&self, was: &Finality, waits: Slot, votes: NodeSet) -> BTreeMap<NodeId, Absent> {
        let mut absent = was.absent.clone();
        if waits <= PATIENCE {
            absent.values_mut().for_each(|one| one.score = 0);
            return absent;
        }
        for node in NodeSet::all(self.nodes).iter() {
            if !votes.contains(node) {
                let (score, stake) = (0, STAKE);
                let one = absent.entry(node).or_insert(Absent { score, stake });
                one.score = (one.score + SCORE).min(LEAK);
                one.stake -= one.stake * one.score / LEAK;
            } else if let Some(one) = absent.get_mut(&node) {
                one.score = one.score.saturating_sub(1);
            }
        }
        absent
    }

    /// Returns the finality state of a child of `tip` that includes `votes`.
    fn count(&self, tip: &Rc<Block>, votes: NodeSet) -> Finality {
        let (target, was) = (tip.checkpoint().height, &tip.finality);
        let justified = match self.is_enough(was, votes) {
            true => target,
            false => was.justified,
        };
        let done = match self.finality {
            false => (tip.height + 2).saturating_sub(self.depth.into()),
            true if justified == was.justified + EPOCH => was.justified,
            true => was.done,
        };
        let is_over = (tip.height + 1).is_multiple_of(EPOCH);
        let absent = match self.leak && is_over {
            true => self.leak(was, (target - done) / EPOCH, votes),
            false => was.absent.clone(),
        };
        Finality {
            votes,
            justified,
            done,
            absent,
        }
    }
}

impl Volatile {
    /// Returns the validators that voted for a checkpoint, excluding slashed ones.
    pub fn votes_for(&self, target: &Rc<Block>) -> NodeSet {
        let votes = self.votes.iter().filter(|(_, vote)| *vote == target);
        let votes: NodeSet = votes.map(|(node, _)| *node).collect();
        votes.difference(self.guilty)
    }
}

impl Turn<'_, Chain> {
    pub(super) fn next_block(&self, tip: &Rc<Block>, payment: Option<Payment>) -> Rc<Block> {
        let votes = self.volatile.votes_for(tip.checkpoint());
        Block::on(tip, self.me, payment, self.config.count(tip, votes))
    }

    /// Votes for the current checkpoint after a new chain has been adopted, at most once per
    /// height.
    ///
    /// These votes never surround each other, because the fork choice never lowers the justified
    /// height.
    pub(super) fn vote(&mut self) {
        let (tip, voted) = (&self.durable.tip, self.durable.voted);
        let target = tip.checkpoint().clone();
        let is_open = target.height > tip.finality.justified && target.height > voted;
        if self.config.finality && is_open {
            self.durable.voted = target.height;
            self.volatile.votes.insert(self.me, target.clone());
            let message = Message::Vote(target);
            self.out.broadcast(self.me, self.config.nodes, &message);
        }
    }
}
