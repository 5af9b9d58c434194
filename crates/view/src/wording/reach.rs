//! Describes what the next request can reach past cut links.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::sentences;
use super::votes::quorum_name;
use crate::outcome::{Condition, Reach, Share, StrandedClient};

impl Share {
    /// Returns a text such as "node 1 reaches 3 of 5".
    pub(super) fn describe(self) -> LocalizedMsg {
        let Share {
            node, votes, total, ..
        } = self;
        if self.is_weighted {
            msg!(
                "condition.reaches.votes",
                node = node,
                count = votes,
                total = total
            )
        } else {
            msg!(
                "condition.reaches",
                node = node,
                count = votes,
                total = total
            )
        }
    }
}

impl StrandedClient {
    pub(super) fn describe(self) -> LocalizedMsg {
        match self.leader {
            Some(node) => msg!("condition.stranded", client = self.client, node = node),
            None => msg!("condition.stranded.from_all", client = self.client),
        }
    }
}

/// Explains the verdict on the collectors, and then says what differs for the other nodes.
pub(super) fn explain_reach(reach: &Reach, condition: &Condition) -> LocalizedMsg {
    let quorum = || quorum_name(condition.needs_majority);
    let short = reach.short();
    let unreached = condition
        .reached
        .map(|reached| condition.running.difference(reached));
    let stopped = condition.voters - condition.running.len();
    let own = match (unreached.filter(|it| !it.is_empty()), reach.share) {
        // Without the stopped nodes, the sentence would not add up to the count.
        (Some(nodes), _) if short.len() == 1 && stopped > 0 && !condition.is_partitioned => {
            Some(msg!(
                "sentence.reach.misses.stopped",
                collector = short,
                nodes = nodes,
                count = stopped
            ))
        }
        (Some(nodes), _) if short.len() == 1 => Some(msg!(
            "sentence.reach.misses",
            collector = short,
            nodes = nodes
        )),
        _ if !short.is_empty() => None,
        (_, Some(share)) => Some(msg!("sentence.reach.share", share = share.describe())),
        (_, None) => Some(msg!(
            "sentence.reach.enough",
            nodes = reach.collectors,
            quorum = quorum()
        )),
    };
    let others = if reach.able.is_empty() {
        Some(msg!("sentence.reach.nobody", quorum = quorum()))
    } else if short.is_empty() {
        let nodes = reach.unable;
        (!nodes.is_empty()).then(|| {
            msg!(
                "sentence.side.partly_connected",
                nodes = nodes,
                quorum = quorum()
            )
        })
    } else if short == reach.unable {
        Some(msg!("sentence.reach.all_others", quorum = quorum()))
    } else {
        Some(msg!(
            "sentence.reach.only",
            nodes = reach.able,
            quorum = quorum()
        ))
    };
    let parts = own.into_iter().chain(others);
    parts
        .reduce(sentences)
        .expect("a collector reaches a quorum or does not")
}
