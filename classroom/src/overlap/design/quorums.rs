//! Reads the quorums in the fields of a design.
//!
//! A field holds an expression, or `K of N` for any K of the nodes 1 to N. Only the latter can have
//! more nodes than [`MAX_EXPRESSION_NODES`], since it needs no enumeration.

use quorate_core::ids::{MAX_NODES, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::quorum::expression::MAX_EXPRESSION_NODES;
use quorate_protocol_api::quorum::{Quorum, QuorumSets};

/// The quorums in one field.
#[derive(Clone)]
pub(super) struct FieldQuorums {
    quorum: Quorum,
    /// The system in which node 1 has several votes, if the text may describe one.
    weighted: Option<Quorum>,
    /// The highest node that the field names.
    pub nodes: u8,
}

impl FieldQuorums {
    pub(super) fn parse(text: &str) -> Result<FieldQuorums, LocalizedMsg> {
        match parse_threshold(text) {
            Some((size, nodes)) if size == 0 || size > nodes || nodes > MAX_NODES => {
                Err(msg!("design.error.threshold", max = MAX_NODES))
            }
            Some((size, nodes)) if nodes > MAX_EXPRESSION_NODES => Ok(FieldQuorums {
                quorum: Quorum::of_size(size),
                weighted: None,
                nodes,
            }),
            _ => {
                let sets = expression(text).parse::<QuorumSets>();
                let sets = sets.map_err(|error| error.message())?;
                Ok(FieldQuorums {
                    nodes: sets.nodes(),
                    quorum: sets.into(),
                    weighted: guess_weighted(text),
                })
            }
        }
    }

    /// Returns the quorums in a cluster of this size. If only the number of nodes matters, the result
    /// is a threshold, however it was written. If only their votes matter, it counts those.
    pub(super) fn among(self, nodes: u8) -> Result<Quorum, LocalizedMsg> {
        if nodes > MAX_EXPRESSION_NODES {
            let error = || msg!("design.error.large", max = MAX_EXPRESSION_NODES, n = nodes);
            return (self.nodes == nodes)
                .then_some(self.quorum)
                .ok_or_else(error);
        }
        let by_size = Quorum::of_size(self.quorum.min_size());
        let is_same = |votes: &Quorum| {
            let mut groups = NodeSet::all(nodes).subsets();
            groups.all(|group| self.quorum.is_met(group) == votes.is_met(group))
        };
        let by_votes = [by_size].into_iter().chain(self.weighted).find(is_same);
        Ok(by_votes.unwrap_or(self.quorum))
    }
}

/// Returns the text for any `size` of `nodes` nodes. It lists them if an expression can, so that the
/// user can go on to edit the list.
pub(super) fn threshold_text(size: u8, nodes: u8) -> String {
    if nodes > MAX_EXPRESSION_NODES {
        return format!("{size} of {nodes}");
    }
    let numbers: Vec<String> = (1..=nodes).map(|number| number.to_string()).collect();
    format!("{size} of ({})", numbers.join(", "))
}

/// Returns the text of a field, with `K of N` spelled out as a list where that is possible.
pub(super) fn expression(text: &str) -> String {
    match parse_threshold(text) {
        Some((size, nodes)) => threshold_text(size, nodes),
        None => text.to_owned(),
    }
}

/// Reads `text` as `K of (…)`, in which node 1 is repeated. It may mean something else.
fn guess_weighted(text: &str) -> Option<Quorum> {
    let (required, list) = text.split_once("of")?;
    let ones = list
        .split(|c: char| !c.is_ascii_digit())
        .filter(|node| *node == "1");
    let weight = u8::try_from(ones.count())
        .ok()
        .filter(|weight| (2..=MAX_EXPRESSION_NODES).contains(weight))?;
    let required = required.trim().parse().ok()?;
    Some(Quorum::Votes { required, weight })
}

/// Parses `K of N`. The numbers saturate, since every large one is out of range.
fn parse_threshold(text: &str) -> Option<(u8, u8)> {
    let number = |text: &str| {
        let digits = text.trim();
        let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
        is_number.then(|| digits.parse().unwrap_or(u8::MAX))
    };
    let text = text.to_ascii_lowercase();
    let (size, nodes) = text.split_once("of")?;
    number(size).zip(number(nodes))
}
