//! Votes on a chain of blocks (Casper the Friendly Finality Gadget, Buterin and Griffith, 2017).
//!
//! Blocks are found as ever. Every few of them there is a *checkpoint*. Each node is a validator, with as
//! much stake as any other, and votes for a link from the last justified checkpoint of its chain, the
//! *source*, to the newest one, the *target*. Votes are put into the next blocks. A target with two thirds
//! of the stake behind it is *justified*; once the next checkpoint is, too, it is *final*.
//!
//! The chain that was justified last counts, and only among equals the longest. A validator loses its stake
//! for two votes for targets of one height, and for a vote around another: from an earlier source to a later
//! target. So two histories are final only if a third of the stake has broken these rules.
//!
//! Where more than a third of the stake is away, nothing can be final. With the *inactivity leak* of Ethereum,
//! those who do not vote then lose stake, faster and faster, until the others have two thirds of what is left.
//! Each side of a split does that, so when it lasts for long, both go on, and their histories are final.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::rc::Rc;

use quorate_core::ids::{NodeId, NodeSet};

use super::{Block, Chain, Message, Payment, Volatile};
use crate::{Slot, Turn};

/// How many blocks it is from one checkpoint to the next.
pub const EPOCH: Slot = 2;

/// The leak begins when more epochs than these have passed without a final checkpoint.
const PATIENCE: Slot = 4;

/// A validator's stake at first, in thousandths of a coin.
const STAKE: u32 = 32_000;

/// What an epoch without a vote adds to a score, and what stake is taken: score/LEAK of it. In Ethereum that is
/// 4 and 2²⁶, and takes weeks.
const SCORE: u32 = 4;
const LEAK: u32 = 64;

/// A validator that has not voted while nothing became final.
#[derive(Clone, Copy, Debug)]
pub struct Absent {
    score: u32,
    stake: u32,
}

/// What a chain has come to with a block.
#[derive(Clone, Debug, Default)]
pub struct Finality {
    /// Who voted for the last checkpoint before this block.
    pub votes: NodeSet,
    /// The last checkpoint that is justified.
    pub justified: Slot,
    /// Payments are done up to here: it is final or, where nobody votes, has enough blocks on top.
    pub done: Slot,
    pub absent: BTreeMap<NodeId, Absent>,
}

impl Finality {
    fn stake(&self, node: NodeId) -> u32 {
        let absent = self.absent.get(&node);
        absent.map_or(STAKE, |absent| absent.stake)
    }

    /// How much of its stake a validator still has, in percent.
    pub fn left(&self, node: NodeId) -> u32 {
        self.stake(node) * 100 / STAKE
    }

    /// Those who have lost some of it.
    pub fn losers(&self) -> NodeSet {
        let losers = self.absent.iter().filter(|(_, one)| one.stake < STAKE);
        losers.map(|(node, _)| *node).collect()
    }
}

impl Chain {
    /// So many must be there for anything to be done while all have their stake.
    pub fn quorum(&self) -> u8 {
        match self.finality {
            true => self.need(&Finality::default()),
            false => 1,
        }
    }

    /// The same however long it takes: with the leak everybody can go on alone.
    pub fn quorum_in_the_end(&self) -> u8 {
        if self.leak { 1 } else { self.quorum() }
    }

    /// Whether these have two thirds of the stake that is left.
    fn is_enough(&self, chain: &Finality, votes: NodeSet) -> bool {
        let stake = |nodes: NodeSet| nodes.iter().map(|node| chain.stake(node)).sum::<u32>();
        let (have, all) = (stake(votes), stake(NodeSet::all(self.nodes)));
        match self.half {
            false => 3 * have >= 2 * all,
            true => 2 * have >= all,
        }
    }

    /// How many votes are enough in this chain, if those with the most stake vote.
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

    /// An epoch is over, and these have voted in it.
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

    /// What a block with these votes makes of the chain before it.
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
    /// Who has voted for this checkpoint. The guilty have no stake to vote with.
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

    /// With a new chain on disk: one vote for each height. None is ever around another, since what is
    /// justified in a node's chain only gets later.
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
