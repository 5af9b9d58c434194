//! Blocks. Each names the one before it, so who has the last one has the whole chain.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId};

use super::finality::{EPOCH, Finality};
use crate::Slot;
use crate::view_model::blocktree::{BlockFace, BlockName};

/// A key is a coin, and who writes it spends it: what was written before can be replaced once.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Payment {
    pub id: RequestId,
    pub key: Key,
    pub value: u32,
    /// The payment that it replaces; `None` for the first of a key.
    pub over: Option<RequestId>,
}

impl Payment {
    pub fn command(self) -> Command {
        let (key, value) = (self.key, self.value);
        Command::Write { key, value }
    }
}

/// Votes for a link from a justified checkpoint to a later one.
struct Link<'a> {
    source: Slot,
    target: &'a Block,
    by: NodeSet,
}

impl Link<'_> {
    fn is_twice(&self, other: &Link) -> bool {
        self.target.height == other.target.height && self.target != other.target
    }

    fn is_around(&self, other: &Link) -> bool {
        self.source < other.source && other.target.height < self.target.height
    }
}

pub struct Block {
    /// Made from everything in it, the name of the block before it included.
    name: u64,
    before: Option<Rc<Block>>,
    /// Its place in the chain, counted from 1. Each took the same work, so the highest has the most.
    pub height: Slot,
    pub miner: NodeId,
    pub payment: Option<Payment>,
    pub finality: Finality,
    /// The last payment of each key, up to here.
    coins: [Option<Payment>; Key::COUNT as usize],
}

impl Block {
    /// What every chain begins with.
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

    /// The payment that a key's coin comes from.
    pub fn coin(&self, key: Key) -> Option<Payment> {
        self.coins[usize::from(key.0 % Key::COUNT)]
    }

    /// This block and all before it, the first one included.
    pub fn all(&self) -> impl Iterator<Item = &Block> {
        std::iter::successors(Some(self), |block| block.before.as_deref())
    }

    /// This block and all before it, down to a height.
    pub fn back_to(&self, height: Slot) -> impl Iterator<Item = &Block> {
        self.all().take_while(move |block| block.height > height)
    }

    /// The block of this height up to here.
    pub fn at(&self, height: Slot) -> Option<&Block> {
        let block = self.back_to(height.checked_sub(1)?).last();
        block.filter(|block| block.height == height)
    }

    /// In which block of this chain a request is.
    pub fn place_of(&self, id: RequestId) -> Option<Slot> {
        let mut blocks = self.back_to(0);
        let found = blocks.find(|block| block.payment.is_some_and(|payment| payment.id == id))?;
        Some(found.height)
    }

    /// Whether a payment can follow: it is not there yet, and nobody has spent its coin.
    pub fn takes(&self, payment: &Payment) -> bool {
        let coin = self.coin(payment.key).map(|coin| coin.id);
        coin == payment.over && self.place_of(payment.id).is_none()
    }

    /// Its payment, if that could not follow what was there before.
    pub fn spent_twice(&self) -> Option<Payment> {
        let before = self.before.as_ref()?;
        self.payment.filter(|payment| !before.takes(payment))
    }

    /// The last checkpoint of a chain.
    pub fn checkpoint(self: &Rc<Block>) -> &Rc<Block> {
        match &self.before {
            Some(before) if !self.height.is_multiple_of(EPOCH) => before.checkpoint(),
            _ => self,
        }
    }

    /// How many blocks two chains have in common.
    pub fn shared_with(&self, other: &Block) -> Slot {
        let lower = self.height.min(other.height);
        let ours = self.back_to(0).skip_while(|block| block.height > lower);
        let theirs = other.back_to(0).skip_while(|block| block.height > lower);
        let same = ours.zip(theirs).find(|(one, other)| one == other);
        same.map_or(0, |(one, _)| one.height)
    }

    /// Who has broken a rule of voting, as two chains show: with two votes for targets of one height, or with
    /// one around another.
    pub fn caught_with(&self, other: &Block) -> NodeSet {
        let shared = self.shared_with(other);
        let (ours, theirs) = (self.links_above(shared), other.links_above(shared));
        let pairs = ours
            .iter()
            .flat_map(|one| theirs.iter().map(move |it| (one, it)));
        let caught =
            pairs.filter(|(one, it)| one.is_twice(it) || one.is_around(it) || it.is_around(one));
        caught.fold(NodeSet::EMPTY, |all, (one, it)| {
            all.union(one.by.intersection(it.by))
        })
    }

    /// The votes in all blocks above a height.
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

    /// As people and promises see it.
    pub fn decree(&self) -> Decree {
        self.payment.map_or(Decree::GAP, |payment| Decree {
            request: Some(payment.id),
            command: payment.command(),
        })
    }
}

/// Stands for the hash that names a block in a real chain. Nobody here tries to forge one.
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
    /// One after the other: each from within the next would be too deep for a long chain.
    fn drop(&mut self) {
        let mut before = self.before.take();
        while let Some(mut block) = before.and_then(Rc::into_inner) {
            before = block.before.take();
        }
    }
}
