//! Blocks and payments. Each block links to its parent, so a tip represents its whole chain.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Key, LogCommand, RequestId};
use quorate_protocol_api::Slot;
use quorate_protocol_api::view_model::blocktree::{BlockId, BlockView};

use super::finality::{EPOCH_LENGTH, FinalityState};

/// A write, modeled as a transaction. Each key is a coin, and a write spends the key's previous
/// payment, which may happen only once.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Payment {
    pub id: RequestId,
    pub key: Key,
    pub value: u32,
    /// The payment that this one spends, or `None` for a key's first payment.
    pub spends: Option<RequestId>,
}

impl Payment {
    pub(crate) fn command(self) -> Command {
        let key = self.key;
        let value = self.value;
        Command::Write { key, value }
    }
}

/// The Casper FFG votes for a link from a justified checkpoint to a later one.
struct VoteLink<'a> {
    /// The height of the justified checkpoint at which the link starts.
    source: Slot,
    /// The checkpoint that the validators voted for.
    target: &'a Block,
    voters: NodeSet,
}

impl VoteLink<'_> {
    /// The first slashing condition: different targets at the same height.
    fn is_double_vote(&self, other: &VoteLink) -> bool {
        self.target.height == other.target.height && self.target != other.target
    }

    /// The second slashing condition: this link strictly surrounds the other.
    fn surrounds(&self, other: &VoteLink) -> bool {
        self.source < other.source && other.target.height < self.target.height
    }
}

/// An immutable block. Equality and hashing use only the block hash.
pub struct Block {
    /// Derived from the parent's hash, the miner, the payment's request id and the votes.
    id: u64,
    parent: Option<Rc<Block>>,
    /// The distance from the genesis block. The difficulty is constant, so the highest chain has
    /// the most work.
    pub height: Slot,
    pub miner: NodeId,
    pub payment: Option<Payment>,
    pub finality: FinalityState,
    /// The first payment up to this block whose coin an earlier payment had spent.
    pub(crate) double_spend: Option<Payment>,
    /// The unspent payment of each key as of this block (the UTXO set).
    coins: [Option<Payment>; Key::COUNT as usize],
}

impl Block {
    /// Returns the genesis block.
    pub(crate) fn genesis() -> Rc<Block> {
        Rc::new(Block {
            id: 0,
            parent: None,
            height: 0,
            miner: NodeId(0),
            payment: None,
            finality: FinalityState::default(),
            double_spend: None,
            coins: [None; Key::COUNT as usize],
        })
    }

    /// Creates a child of `parent`.
    pub(crate) fn child_of(
        parent: &Rc<Block>,
        miner: NodeId,
        payment: Option<Payment>,
        finality: FinalityState,
    ) -> Rc<Block> {
        let mut coins = parent.coins;
        if let Some(payment) = payment {
            coins[usize::from(payment.key.0 % Key::COUNT)] = Some(payment);
        }
        let (client, number) = payment.map_or((0, 0), |payment| {
            (u64::from(payment.id.client.0) + 1, payment.id.number)
        });
        let parts = [u64::from(miner.0) + 1, client, number.into()];
        let votes = finality.votes.iter().map(|node| node.0.into());
        Rc::new(Block {
            id: parts.into_iter().chain(votes).fold(parent.id, mix),
            height: parent.height + 1,
            parent: Some(parent.clone()),
            miner,
            payment,
            finality,
            double_spend: parent
                .double_spend
                .or_else(|| payment.filter(|it| parent.has_spent(it))),
            coins,
        })
    }

    /// Returns the unspent payment of a key.
    pub(crate) fn coin(&self, key: Key) -> Option<Payment> {
        self.coins[usize::from(key.0 % Key::COUNT)]
    }

    /// Iterates from this block back to the genesis block, inclusive.
    pub(crate) fn ancestors(&self) -> impl Iterator<Item = &Block> {
        std::iter::successors(Some(self), |block| block.parent.as_deref())
    }

    /// Iterates from this block back to `height`, exclusive.
    pub fn ancestors_above(&self, height: Slot) -> impl Iterator<Item = &Block> {
        self.ancestors()
            .take_while(move |block| block.height > height)
    }

    /// Returns the block at `height` in this chain. Never returns the genesis block.
    pub(crate) fn block_at(&self, height: Slot) -> Option<&Block> {
        let block = self.ancestors_above(height.checked_sub(1)?).last();
        block.filter(|block| block.height == height)
    }

    /// Returns the height of the block that contains a request.
    pub(crate) fn height_of(&self, id: RequestId) -> Option<Slot> {
        let mut blocks = self.ancestors_above(0);
        let found = blocks.find(|block| block.payment.is_some_and(|payment| payment.id == id))?;
        Some(found.height)
    }

    /// Returns whether a payment is valid in the next block: it is not in the chain yet, and its
    /// coin is unspent.
    pub(crate) fn accepts(&self, payment: &Payment) -> bool {
        let coin = self.coin(payment.key).map(|coin| coin.id);
        coin == payment.spends && self.height_of(payment.id).is_none()
    }

    /// Returns whether this chain has already spent the coin that `payment` spends.
    fn has_spent(&self, payment: &Payment) -> bool {
        let mut earlier = self.ancestors().filter_map(|block| block.payment);
        earlier.any(|earlier| (earlier.key, earlier.spends) == (payment.key, payment.spends))
    }

    /// Returns the latest checkpoint at or below this block.
    pub(crate) fn checkpoint(self: &Rc<Block>) -> &Rc<Block> {
        match &self.parent {
            Some(parent) if !self.height.is_multiple_of(EPOCH_LENGTH) => parent.checkpoint(),
            _ => self,
        }
    }

    /// Returns the height of the last common ancestor of two chains.
    pub(crate) fn common_height(&self, other: &Block) -> Slot {
        let lower = self.height.min(other.height);
        let ours = self
            .ancestors_above(0)
            .skip_while(|block| block.height > lower);
        let theirs = other
            .ancestors_above(0)
            .skip_while(|block| block.height > lower);
        let common = ours.zip(theirs).find(|(left, right)| left == right);
        common.map_or(0, |(ancestor, _)| ancestor.height)
    }

    /// Returns the validators whose votes in the two chains violate a slashing condition.
    pub(crate) fn slashable_validators(&self, other: &Block) -> NodeSet {
        let fork_height = self.common_height(other);
        let (ours, theirs) = (
            self.links_above(fork_height),
            other.links_above(fork_height),
        );
        let pairs = ours
            .iter()
            .flat_map(|left| theirs.iter().map(move |right| (left, right)));
        let conflicts = pairs.filter(|(left, right)| {
            left.is_double_vote(right) || left.surrounds(right) || right.surrounds(left)
        });
        conflicts.fold(NodeSet::EMPTY, |slashable, (left, right)| {
            slashable.union(left.voters.intersection(right.voters))
        })
    }

    /// Returns the links voted for in the blocks above `height`.
    fn links_above(&self, height: Slot) -> Vec<VoteLink<'_>> {
        let blocks = self.ancestors_above(height);
        let with_votes = blocks.filter(|block| !block.finality.votes.is_empty());
        let links = with_votes.filter_map(|block| {
            let target = block.parent.as_ref()?.checkpoint();
            Some(VoteLink {
                source: target.finality.justified,
                target,
                voters: block.finality.votes,
            })
        });
        links.collect()
    }

    pub(crate) fn id(&self) -> BlockId {
        BlockId(self.id)
    }

    pub(crate) fn view(&self) -> BlockView {
        let payment = self.payment;
        BlockView {
            id: self.id(),
            parent: self.parent.as_ref().map(|parent| parent.id()),
            height: self.height,
            miner: self.miner,
            payment: payment.map(|payment| (payment.id, payment.command())),
            justified: self.finality.justified,
            confirmed: self.finality.confirmed_height,
        }
    }

    /// Returns the block's payment as a log command for the UI and the property checkers. An empty
    /// block is a no-op.
    pub(crate) fn log_command(&self) -> LogCommand {
        self.payment.map_or(LogCommand::NOOP, |payment| LogCommand {
            request: Some(payment.id),
            command: payment.command(),
        })
    }
}

/// Mixes a value into a block hash. Not cryptographic, since simulated nodes never forge blocks.
fn mix(hash: u64, part: u64) -> u64 {
    let mixed = (hash ^ part).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    mixed ^ mixed >> 29
}

impl PartialEq for Block {
    fn eq(&self, other: &Block) -> bool {
        self.id == other.id
    }
}

impl Eq for Block {}

impl Hash for Block {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.id.hash(state);
    }
}

impl std::fmt::Debug for Block {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "block {} {:016x}", self.height, self.id)
    }
}

impl Drop for Block {
    /// Drops the ancestors iteratively, because recursion would overflow the stack on a long chain.
    fn drop(&mut self) {
        let mut parent = self.parent.take();
        while let Some(mut block) = parent.and_then(Rc::into_inner) {
            parent = block.parent.take();
        }
    }
}
