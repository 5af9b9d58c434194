//! Display data for a blockchain. Two blocks with the same parent form a fork.

use quorate_core::ids::NodeId;
use quorate_core::op::{Command, RequestId};

use crate::Slot;

/// Uniquely identifies a block.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct BlockId(pub u64);

/// The display data of a block.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct BlockView {
    pub id: BlockId,
    /// `None` for the first block of the chain.
    pub parent: Option<BlockId>,
    pub height: Slot,
    pub miner: NodeId,
    pub payment: Option<(RequestId, Command)>,
    /// The height of the last justified checkpoint, if the chain uses finality voting.
    pub justified: Slot,
    /// The height up to which this block confirms payments.
    pub confirmed: Slot,
}

/// The block that a node is extending.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ChainTip {
    pub block: BlockId,
    /// The miner is withholding the block from all other nodes.
    pub is_secret: bool,
}

/// A payment whose client is waiting for its confirmation.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct PendingPayment {
    pub request: RequestId,
    /// Index into [`ProtocolInfo::phases`](super::ProtocolInfo::phases).
    pub phase: usize,
    pub confirmation: Confirmation,
}

/// How close a payment is to being confirmed.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Confirmation {
    /// `depth` counts the payment's block and those on top of it. It is 0 until the payment is
    /// mined.
    Blocks { depth: u32, required: u8 },
    /// The chain uses finality voting, but has no block with the payment, as after its block was orphaned.
    NotOnChain,
    /// The votes for the next checkpoint, if the chain uses finality voting.
    Checkpoint {
        height: u32,
        votes: u8,
        required: u8,
    },
}
