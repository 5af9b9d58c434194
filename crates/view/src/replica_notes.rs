//! What a read or a write in focus says about each replica, beside the value that it has now.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::tally::Reply;

use crate::{ClusterView, NodeDetail};

impl ClusterView {
    /// Says that a replica was not asked, or what it answered if its value does not tell the whole
    /// story. The longest wording comes first, and there is none if there is nothing to say.
    pub fn replica_note(&self, node: &NodeDetail) -> Vec<LocalizedMsg> {
        let tallies = self.spotlight.tallies.iter().map(|shown| &shown.tally);
        let mut notes = tallies
            .filter(|_| self.has_read_quorums)
            .filter_map(|tally| {
                if tally.not_asked.contains(node.id) {
                    return Some(vec![msg!("flow.not_asked")]);
                }
                let Reply::Value { value, .. } = tally.reply_of(node.id)? else {
                    return None;
                };
                let key = tally.subject.command()?.key()?;
                let reply = value
                    .map(|value| msg!("value.command", command = Command::Write { key, value }));
                let is_evident = reply == node.labels.value && tally.stale_nodes().is_empty();
                let reply = reply.unwrap_or(msg!("flow.empty"));
                (!is_evident).then(|| {
                    vec![
                        msg!("stage.answered", value = reply.clone()),
                        msg!("stage.answered.short", value = reply),
                    ]
                })
            });
        notes.next().unwrap_or_default()
    }
}
