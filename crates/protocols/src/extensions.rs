//! Optional display traits that only some protocols implement.

use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, LogCommand};

use crate::any::{AnyDurable, AnyProtocol, AnyVolatile};
use crate::view_model::blocktree::{BlockId, BlockView, ChainTip};
use crate::{Protocol, Slot};

/// The wording that the UI uses for a protocol's slots, decided values and client messages. See
/// [`Inspect::labels`](crate::inspect::Inspect::labels).
pub trait DecisionLabels {
    /// Names a slot, for use within a sentence.
    fn slot_label(&self, slot: Slot) -> LocalizedMsg {
        msg!("position.slot", slot = slot + 1)
    }

    /// Returns the status line's headline for a decision.
    fn decision_headline(&self) -> LocalizedMsg {
        msg!("status.committed")
    }

    /// Returns the caption of a node whose log ends with `command`, which is not yet committed.
    fn uncommitted_caption(&self, command: Command) -> LocalizedMsg {
        msg!("caption.uncommitted", command = command)
    }

    /// Returns the label of a client's request, given the label of its operation.
    fn request_label(&self, operation: LocalizedMsg) -> LocalizedMsg {
        operation
    }

    /// Returns the label of a response to a client, given the label of its result.
    fn response_label(&self, result: LocalizedMsg) -> LocalizedMsg {
        result
    }

    /// Names a decided value, for use within a sentence.
    fn decision_label(&self, log_command: LogCommand) -> LocalizedMsg {
        msg!("anomaly.value", value = log_command.command)
    }
}

/// The labels of a replicated log: numbered slots that contain commands.
pub(crate) struct LogLabels;

impl DecisionLabels for LogLabels {}

/// The labels of a log whose positions are called indices, as in Raft.
pub(crate) struct LogIndexLabels;

impl DecisionLabels for LogIndexLabels {
    fn slot_label(&self, slot: Slot) -> LocalizedMsg {
        msg!("position.index", index = slot + 1)
    }
}

/// One node's view of a blockchain.
/// See [`AnyProtocol::chain_view`].
pub trait ChainView {
    /// Returns the block that the node is extending.
    fn tip(&self) -> ChainTip;

    /// Returns the tip and its ancestors, newest first, up to but excluding the first block for
    /// which `is_known` returns `true`.
    fn new_blocks(&self, is_known: impl Fn(BlockId) -> bool) -> Vec<BlockView>;

    /// Returns the node's share of the total mining power, in percent.
    fn mining_share(&self) -> u32;
}

/// Where one node is in the source code of a user-written Python protocol. See
/// [`AnyProtocol::source_view`].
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

    /// Returns a node's position in the source code, if this is a user-written Python protocol.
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
