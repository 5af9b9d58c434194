//! What the replicas have answered to a read, if they disagree.

use quorate_core::ids::NodeSet;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::tally::{Reply, Subject};
use quorate_run::Run;
use quorate_run::properties::violations::describe_value;

use super::StatusLine;
use crate::outcome::{RequestOutcome, RequestProgress};
use crate::stage::ClusterView;
use crate::wording::sentences;

/// The replies to a read that has returned.
#[derive(Clone, PartialEq, Debug)]
pub struct DifferentReplies {
    pub key: Key,
    /// The nodes that answered with each value, in the order of their lowest nodes.
    pub groups: Vec<(NodeSet, Option<u32>)>,
    /// Whether the read has returned the newest of the values.
    pub is_newest_returned: bool,
    pub is_written_back: bool,
    /// The nodes to which a read repair was sent.
    pub repaired: NodeSet,
}

impl DifferentReplies {
    /// Returns the replies to the read that `line` reports, or `None` if there is no such read or its replicas
    /// agreed.
    pub(super) fn behind(
        run: &Run,
        line: &StatusLine,
        cluster: &ClusterView,
    ) -> Option<DifferentReplies> {
        let RequestOutcome {
            id,
            command: Command::Read { key },
            progress: RequestProgress::Read { value: result, .. },
            ..
        } = *line.request()?
        else {
            return None;
        };
        let mut tallies = cluster.spotlight.attempts.iter().map(|shown| &shown.tally);
        let tally = tallies.find(|tally| tally.request == Some(id))?;
        let mut groups: Vec<(NodeSet, Option<u32>)> = Vec::new();
        let mut is_newest_returned = false;
        for node in cluster.nodes.iter().map(|node| node.id) {
            let Some(Reply::Value { value, is_stale }) = tally.reply_of(node) else {
                continue;
            };
            is_newest_returned |= !is_stale && value == result;
            match groups.iter_mut().find(|(_, known)| *known == value) {
                Some((nodes, _)) => *nodes = nodes.with(node),
                None => groups.push((NodeSet::EMPTY.with(node), value)),
            }
        }
        (cluster.has_read_quorums && groups.len() > 1).then(|| DifferentReplies {
            key,
            groups,
            is_newest_returned,
            is_written_back: matches!(tally.subject, Subject::WriteBack { .. }),
            repaired: if run.protocol().info().has_read_repair {
                tally.stale_nodes()
            } else {
                NodeSet::EMPTY
            },
        })
    }

    pub(super) fn describe(&self) -> LocalizedMsg {
        let value = |value: Option<u32>| describe_value(self.key, value);
        let replies = match self.groups[..] {
            [(a, x), (b, y)] => msg!(
                "status.replies.two",
                a = a,
                x = value(x),
                b = b,
                y = value(y)
            ),
            [(a, x), (b, y), (c, z)] => msg!(
                "status.replies.three",
                a = a,
                x = value(x),
                b = b,
                y = value(y),
                c = c,
                z = value(z)
            ),
            _ => msg!("status.replies.many", count = self.groups.len() as u32),
        };
        if !self.is_newest_returned {
            return replies;
        }
        let outcome = if self.is_written_back {
            msg!("status.replies.written_back")
        } else if self.repaired.is_empty() {
            msg!("status.replies.newest")
        } else {
            msg!("status.replies.repaired", nodes = self.repaired)
        };
        sentences(replies, outcome)
    }
}
