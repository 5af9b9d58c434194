//! The words for an election, a decision and a discarded write, wherever they appear.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::Command;

/// Returns a text such as "Node 2 leads term 3". `term_name` is the protocol's word for a term.
pub(crate) fn describe_leader(node: NodeId, term_name: TextKey, term: u32) -> LocalizedMsg {
    msg!(
        "flow.result.leads",
        node = node,
        name = term_name,
        term = term
    )
}

/// Returns a text such as "x = 1 is committed". `decided` is the protocol's word for a decided value.
pub(crate) fn describe_decision(value: LocalizedMsg, decided: TextKey) -> LocalizedMsg {
    msg!("flow.result.decided", command = value, decided = decided)
}

/// Returns a text such as "Nodes 1 and 2 discard x = 1".
pub(crate) fn describe_discarded_copies(nodes: NodeSet, command: Command) -> LocalizedMsg {
    msg!("marker.discarded", nodes = nodes, command = command)
}

/// Returns a text such as "x = 1 is lost".
pub(crate) fn describe_loss(value: LocalizedMsg) -> LocalizedMsg {
    msg!("flow.result.lost.short", command = value)
}
