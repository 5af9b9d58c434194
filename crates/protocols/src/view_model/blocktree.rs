//! Blocks that nodes build on each other, for people. Two on the same one make a fork.

use quorate_core::ids::NodeId;
use quorate_core::op::{Command, RequestId};

use crate::Slot;

/// Tells a block from all others.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct BlockName(pub u64);

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct BlockFace {
    pub name: BlockName,
    /// What it is built on; `None` for the first.
    pub before: Option<BlockName>,
    pub height: Slot,
    pub miner: NodeId,
    pub payment: Option<(RequestId, Command)>,
    /// The last block before it that has enough votes, where nodes vote.
    pub justified: Slot,
    /// With it, payments are done up to here.
    pub done: Slot,
}

/// Where a node builds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Site {
    /// The next block will be on this one.
    pub end: BlockName,
    /// Nobody else knows of it.
    pub is_secret: bool,
}
