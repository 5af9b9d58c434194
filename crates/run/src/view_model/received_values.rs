//! The matrix of values that each node received from each other node, which exposes Byzantine
//! equivocation.

use std::collections::BTreeMap;

use quorate_core::ids::{NodeId, Peer};
use quorate_core::localized::Arg;
use quorate_core::op::Command;
use quorate_protocols::Body;
use quorate_sim::observer::Fate;

use super::{Heard, NodeDetail};
use crate::tree::Run;

/// The number of recent messages examined; more than any one round sends.
const LATEST: usize = 400;

impl Run {
    /// Returns, for each honest node, the last value received from every node. Empty if no node is
    /// Byzantine or no message carries a value.
    pub(crate) fn heard(&self, nodes: &[NodeDetail]) -> Vec<Heard> {
        let is_honest = |node: &&NodeDetail| node.stories.is_empty();
        let honest: Vec<NodeId> = nodes.iter().filter(is_honest).map(|node| node.id).collect();
        if honest.len() == nodes.len() {
            return Vec::new();
        }
        let now = self.here.at;
        let mut told: BTreeMap<(NodeId, NodeId), u32> = BTreeMap::new();
        for message in self.branch().record.latest_messages(now, LATEST) {
            let (Peer::Node(from), Peer::Node(to)) = (message.key.from, message.key.to) else {
                continue;
            };
            let (Body::Between(_), Some(value)) = (&message.body, self.value_in(message)) else {
                continue;
            };
            // A node knows its own value without sending it to itself.
            told.entry((from, from)).or_insert(value);
            if matches!(message.fate, Fate::Delivered(at) if at <= now) {
                told.entry((to, from)).or_insert(value);
            }
        }
        if told.is_empty() {
            return Vec::new();
        }
        let row = |node: NodeId| {
            let said = nodes.iter().map(|from| told.get(&(node, from.id)).copied());
            let said: Vec<Option<u32>> = said.collect();
            let same = said.iter().flatten().map(|value| {
                let same = said.iter().flatten().filter(|other| *other == value);
                same.count() as u8
            });
            let most = same.max().unwrap_or_default();
            let need = self
                .votes()
                .find(|vote| vote.by == node)
                .map(|vote| vote.need);
            let enough = need.is_some_and(|need| most >= need);
            Heard {
                node,
                said,
                most,
                enough,
            }
        };
        honest.into_iter().map(row).collect()
    }

    /// Returns the written value mentioned in a message's label, if any.
    fn value_in(&self, message: &crate::record::Message) -> Option<u32> {
        let label = self.face_of(message).label;
        label.args.iter().find_map(|(_, arg)| match arg {
            Arg::Command(Command::Write { value, .. }) => Some(*value),
            _ => None,
        })
    }
}
