//! Optional display traits that only some protocols implement.

use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::LogCommand;

use crate::any::{AnyDurable, AnyProtocol, AnyVolatile};
use crate::view_model::blocktree::{BlockId, BlockView, ChainTip};
use crate::{Protocol, Slot};

/// Labels for slots and decided values, for use within a sentence.
/// See [`Inspect::labels`](crate::inspect::Inspect::labels).
pub trait DecisionLabels {
    fn slot_label(&self, slot: Slot) -> LocalizedMsg {
        msg!("position.slot", slot = slot + 1)
    }

    fn decision_label(&self, log_command: LogCommand) -> LocalizedMsg {
        msg!("anomaly.value", value = log_command.command)
    }
}

/// The labels of a replicated log: numbered slots that contain commands.
pub(crate) struct LogLabels;

impl DecisionLabels for LogLabels {}

/// One node's view of a blockchain.
/// See [`AnyProtocol::chain_view`].
pub trait ChainView {
    /// Returns the block that the node is extending.
    fn tip(&self) -> ChainTip;

    /// Returns the tip and its ancestors, newest first, stopping before the first known block.
    fn new_blocks(&self, is_known: impl Fn(BlockId) -> bool) -> Vec<BlockView>;

    /// Returns the node's share of the total mining power, in percent.
    fn mining_share(&self) -> u32;
}

/// One node's position in a user's program.
/// See [`AnyProtocol::source_view`].
pub trait SourceView {
    /// Returns the current line of each running coroutine, and whether it is awaiting replies.
    fn current_lines(&self) -> Vec<(u32, bool)>;

    /// Returns the line at which the node failed, or else the line at which it last answered a
    /// client or reported a decision or leadership.
    fn last_source_line(&self) -> Option<u32>;
}

/// A node's borrowed state, on which a protocol implements the per-node views.
pub(crate) struct NodeRef<'a, P: Protocol> {
    pub protocol: &'a P,
    pub id: NodeId,
    pub durable: &'a P::Durable,
    pub volatile: &'a P::Volatile,
}

impl AnyProtocol {
    /// Returns a node's view of the chain, if this protocol is a blockchain.
    pub fn chain_view<'a>(
        &'a self,
        id: NodeId,
        durable: &'a AnyDurable,
        volatile: &'a AnyVolatile,
    ) -> Option<impl ChainView + 'a> {
        match (self, durable, volatile) {
            (
                Self::Nakamoto(protocol),
                AnyDurable::Nakamoto(durable),
                AnyVolatile::Nakamoto(volatile),
            ) => Some(NodeRef {
                protocol,
                id,
                durable,
                volatile,
            }),
            _ => None,
        }
    }

    /// Returns a node's position in the source code, if this protocol runs a user's program.
    pub fn source_view<'a>(
        &'a self,
        id: NodeId,
        durable: &'a AnyDurable,
        volatile: &'a AnyVolatile,
    ) -> Option<impl SourceView + 'a> {
        match (self, durable, volatile) {
            (
                Self::Scripted(protocol),
                AnyDurable::Scripted(durable),
                AnyVolatile::Scripted(volatile),
            ) => Some(NodeRef {
                protocol,
                id,
                durable,
                volatile,
            }),
            _ => None,
        }
    }
}
