//! Blocks and payments. Each block links to its parent, so a tip represents its whole chain.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId};

use super::finality::{EPOCH, Finality};
use crate::Slot;
use crate::view_model::blocktree::{BlockFace, BlockName};

/// A write, modeled as a transaction. Each key is a coin, and a write spends the key's previous
/// payment, which may happen only once.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Payment {
    pub id: RequestId,
    pub key: Key,
    pub value: u32,
    /// The payment that this one spends, or `None` for a key's first payment.
    pub over: Option<RequestId>,
}

impl Payment {
    pub fn command(self) -> Command {
        let (key, value) = (self.key, self.value);
        Command::Write { key, value }
    }
}

/// The Casper FFG votes for a link from a justified checkpoint to a later one.
struct Link<'a> {
    source: Slot,
    target: &'a Block,
    by: NodeSet,
}

impl Link<'_> {
    /// The first slashing condition: different targets at the same height.
    fn is_twice(&self, other: &Link) -> bool {
        self.target.height == other.target.height && self.target != other.target
    }

    /// The second slashing condition: this link strictly surrounds the other.
    fn is_around(&self, other: &Link) -> bool {
        self.source < other.source && other.target.height < self.target.height
    }
}

/// An immutable block. Equality and hashing use only the block hash.
pub struct Block {
    /// Derived from the parent's hash, the miner, the payment's request id and the votes.
    name: u64,
    before: Option<Rc<Block>>,
    /// The distance from the genesis block. The difficulty is constant, so the highest chain has
    /// the most work.
    pub height: Slot,
    pub miner: NodeId,
    pub payment: Option<Payment>,
    pub finality: Finality,
    /// The unspent payment of each key as of this block (the UTXO set).
    coins: [Option<Payment>; Key::COUNT as usize],
}

impl Block {
    /// Returns the genesis block.
    pub fn first() -> Rc<Block> {
        Rc::new(Block {
            name: 0,
            before: None,
            height: 0,
            miner: NodeId(0),
            payment: None,
            finality: Finality::default(),
            coins: [None; Key::COUNT as usize],
        })
    }

    /// Creates a child of `before`.
    pub fn on(
        before: &Rc<Block>,
        miner: NodeId,
        payment: Option<Payment>,
        finality: Finality,
    ) -> Rc<Block> {
        let mut coins = before.coins;
        if let Some(payment) = payment {
            coins[usize::from(payment.key.0 % Key::COUNT)] = Some(payment);
        }
        let (client, number) =
            payment.map_or((0, 0), |it| (u64::from(it.id.client.0) + 1, it.id.number));
        let parts = [u64::from(miner.0) + 1, client, number.into()];
        let votes = finality.votes.iter().map(|node| node.0.into());
        Rc::new(Block {
            name: parts.into_iter().chain(votes).fold(before.name, stir),
            height: before.height + 1,
            before: Some(before.clone()),
            miner,
            payment,
            finality,
            coins,
        })
    }

    /// Returns the unspent payment of a key.
    pub fn coin(&self, key: Key) -> Option<Payment> {
        self.coins[usize::from(key.0 % Key::COUNT)]
    }

    /// Iterates from this block back to the genesis block, inclusive.
    pub fn all(&self) -> impl Iterator<Item = &Block> {
        std::iter::successors(Some(self), |block| block.before.as_deref())
    }

    /// Iterates from this block back to `height`, exclusive.
    pub fn back_to(&self, height: Slot) -> impl Iterator<Item = &Block> {
        self.all().take_while(move |block| block.height > height)
    }

    /// Returns the block at `height` in this chain. Never returns the genesis block.
    pub fn at(&self, height: Slot) -> Option<&Block> {
        let block = self.back_to(height.checked_sub(1)?).last();
        block.filter(|block| block.height == height)
    }

    /// Returns the height of the block that contains a request.
    pub fn place_of(&self, id: RequestId) -> Option<Slot> {
        let mut blocks = self.back_to(0);
        let found = blocks.find(|block| block.payment.is_some_and(|payment| payment.id == id))?;
        Some(found.height)
    }

    /// Returns whether a payment is valid in the next block: it is not in the chain yet, and its
    /// coin is unspent.
    pub fn takes(&self, payment: &Payment) -> bool {
        let coin = self.coin(payment.key).map(|coin| coin.id);
        coin == payment.over && self.place_of(payment.id).is_none()
    }

    /// Returns this block's payment if it was not valid on the parent chain.
    pub fn spent_twice(&self) -> Option<Payment> {
        let before = self.before.as_ref()?;
        self.payment.filter(|payment| !before.takes(payment))
    }

    /// Returns the latest checkpoint at or below this block.
    pub fn checkpoint(self: &Rc<Block>) -> &Rc<Block> {
        match &self.before {
            Some(before) if !self.height.is_multiple_of(EPOCH) => before.checkpoint(),
            _ => self,
        }
    }

    /// Returns the height of the last common ancestor of two chains.
    pub fn shared_with(&self, other: &Block) -> Slot {
        let lower = self.height.min(other.height);
        let ours = self.back_to(0).skip_while(|block| block.height > lower);
        let theirs = other.back_to(0).skip_while(|block| block.height > lower);
        let common = ours.zip(theirs).find(|(left, right)| left == right);
        common.map_or(0, |(ancestor, _)| ancestor.height)
    }

    /// Returns the validators whose votes in the two chains violate a slashing condition.
    pub fn caught_with(&self, other: &Block) -> NodeSet {
        let shared = self.shared_with(other);
        let (ours, theirs) = (self.links_above(shared), other.links_above(shared));
        let pairs = ours
            .iter()
            .flat_map(|left| theirs.iter().map(move |right| (left, right)));
        let conflicts = pairs.filter(|(left, right)| {
            left.is_twice(right) || left.is_around(right) || right.is_around(left)
        });
        conflicts.fold(NodeSet::EMPTY, |slashable, (left, right)| {
            slashable.union(left.by.intersection(right.by))
        })
    }

    /// Returns the links voted for in the blocks above `height`.
    fn links_above(&self, height: Slot) -> Vec<Link<'_>> {
        let blocks = self.back_to(height);
        let with_votes = blocks.filter(|block| !block.finality.votes.is_empty());
        let links = with_votes.filter_map(|block| {
            let target = block.before.as_ref()?.checkpoint();
            Some(Link {
                source: target.finality.justified,
                target,
                by: block.finality.votes,
            })
        });
        links.collect()
    }

    pub fn name(&self) -> BlockName {
        BlockName(self.name)
    }

    pub fn face(&self) -> BlockFace {
        let payment = self.payment;
        BlockFace {
            name: self.name(),
            before: self.before.as_ref().map(|before| before.name()),
            height: self.height,
            miner: self.miner,
            payment: payment.map(|payment| (payment.id, payment.command())),
            justified: self.finality.justified,
            done: self.finality.done,
        }
    }

    /// Returns the block's payment as a log command for the UI and the property checkers. An empty
    /// block is a no-op.
    pub fn decree(&self) -> Decree {
        self.payment.map_or(Decree::GAP, |payment| Decree {
            request: Some(payment.id),
            command: payment.command(),
        })
    }
}

/// Mixes a value into a block hash. Not cryptographic, since simulated nodes never forge blocks.
fn stir(name: u64, part: u64) -> u64 {
    let stirred = (name ^ part).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    stirred ^ stirred >> 29
}

impl PartialEq for Block {
    fn eq(&self, other: &Block) -> bool {
        self.name == other.name
    }
}

impl Eq for Block {}

impl Hash for Block {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.name.hash(state);
    }
}

impl std::fmt::Debug for Block {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "block {} {:016x}", self.height, self.name)
    }
}

impl Drop for Block {
    /// Drops the ancestors iteratively, because recursion would overflow the stack on a long chain.
    fn drop(&mut self) {
        let mut before = self.before.take();
        while let Some(mut block) = before.and_then(Rc::into_inner) {
            before = block.before.take();
        }
    }
}
