//! The flaws that one log, or a pair of logs, shows without any search.

use quorate_core::ids::NodeId;
use quorate_core::msg;

use super::{Log, common_prefix_len, nodes};
use crate::figure::{Cell, Flaw};

/// Checks that terms never decrease, that Log Matching holds, and that each term has one leader.
pub(in crate::figure) fn check_consistency(logs: &[Log]) -> Result<(), Flaw> {
    let pairs = || nodes(logs).flat_map(|b| (0..b.0).map(move |a| (NodeId(a), b)));
    let flaw = nodes(logs)
        .find_map(|node| decreasing_terms(&logs[node.index()], node))
        .or_else(|| pairs().find_map(|(a, b)| log_mismatch(logs, a, b)))
        .or_else(|| pairs().find_map(|(a, b)| two_leaders(logs, a, b)));
    flaw.map_or(Ok(()), Err)
}

fn decreasing_terms(log: &Log, node: NodeId) -> Option<Flaw> {
    let column = log.windows(2).position(|pair| pair[0] > pair[1])?;
    let (earlier, later) = (log[column], log[column + 1]);
    Some(Flaw {
        reason: msg!(
            "figure.flaw.decreasing",
            node = node,
            earlier = earlier,
            later = later
        ),
        cells: [column, column + 1]
            .map(|column| Cell { node, column })
            .into(),
    })
}

/// Finds an entry that two logs share although they differ before it.
fn log_mismatch(logs: &[Log], a: NodeId, b: NodeId) -> Option<Flaw> {
    let (first, second) = (&logs[a.index()], &logs[b.index()]);
    let fork = common_prefix_len(first, second);
    let shared = (fork..first.len()).find(|&column| second.get(column) == Some(&first[column]))?;
    let cells = [(a, fork), (a, shared), (b, fork), (b, shared)];
    let index = shared as u32 + 1;
    let fork = fork as u32 + 1;
    Some(Flaw {
        reason: msg!(
            "figure.flaw.log_matching",
            a = a,
            b = b,
            index = index,
            fork = fork
        ),
        cells: cells.map(|(node, column)| Cell { node, column }).into(),
    })
}

/// Finds a term that appears on both sides of a fork. All entries of a term come from the log of its
/// leader, so of two logs that end in that term, one is a prefix of the other.
fn two_leaders(logs: &[Log], a: NodeId, b: NodeId) -> Option<Flaw> {
    let (first, second) = (&logs[a.index()], &logs[b.index()]);
    let fork = common_prefix_len(first, second);
    (fork..first.len()).find_map(|column| {
        let term = first[column];
        let other = (fork..second.len()).find(|&other| second[other] == term)?;
        let cells = [(a, column), (b, other)];
        Some(Flaw {
            reason: msg!("figure.flaw.two_leaders", a = a, b = b, term = term),
            cells: cells.map(|(node, column)| Cell { node, column }).into(),
        })
    })
}
