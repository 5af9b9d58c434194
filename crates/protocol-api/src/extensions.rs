//! Display types that only some protocols use.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{Command, LogCommand};
use quorate_core::{key, msg};

use crate::Slot;
use crate::tally::Tally;
use crate::view_model::blocktree::{BlockId, BlockView, ChainTip, PendingPayment};

/// The wording that the UI uses for a protocol's slots, decided values and client messages. See
/// [`Inspect::labels`](crate::inspect::Inspect::labels).
pub trait DecisionLabels {
    /// Names a slot, for use within a sentence.
    fn slot_label(&self, slot: Slot) -> LocalizedMsg {
        msg!("position.slot", slot = slot + 1)
    }

    /// Returns the text key of what a tally lacks if too few voters can be reached.
    fn shortfall_name(&self, tally: &Tally) -> TextKey {
        if tally.has_too_few_asked() {
            key!("stage.verdict.too_few_chosen")
        } else if tally.needs_majority() {
            key!("stage.verdict.no_majority")
        } else {
            key!("stage.verdict.no_quorum")
        }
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
pub struct LogIndexLabels;

impl DecisionLabels for LogIndexLabels {
    fn slot_label(&self, slot: Slot) -> LocalizedMsg {
        msg!("position.index", index = slot + 1)
    }
}

/// One node's view of a blockchain.
pub trait ChainView {
    /// Returns the block that the node is extending.
    fn tip(&self) -> ChainTip;

    /// Returns the tip and its ancestors, newest first, up to but excluding the first block for
    /// which `is_known` returns `true`.
    fn new_blocks(&self, is_known: &dyn Fn(BlockId) -> bool) -> Vec<BlockView>;

    /// Returns the node's share of the total mining power, in percent.
    fn mining_share(&self) -> u32;

    /// Returns the payments that clients sent to this node and that it has not yet confirmed.
    fn pending_payments(&self) -> Vec<PendingPayment>;
}

/// Where one node is in the source code of a user-written protocol.
pub struct SourceView {
    /// The current line of each running coroutine, and whether it is awaiting replies.
    pub current_lines: Vec<(u32, bool)>,
    /// The line at which the node failed, or else the line at which it last answered a client or
    /// reported a decision or leadership.
    pub last_line: Option<u32>,
}
