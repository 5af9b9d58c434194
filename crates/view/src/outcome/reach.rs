//! What cut links leave to the node that would collect the votes for the next request.
//!
//! A node *reaches* those that are running and exchange messages with it in both directions, including itself.

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_protocol_api::placement::{Access, PartialAccess};
use quorate_protocol_api::quorum::Quorum;
use quorate_protocol_api::view_model::Counting;

use super::{Assessor, Severity};
use crate::facts::Side;
use crate::facts::clients::next_contact;

/// Whether the next request can get a quorum on a side with cut links.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Reach {
    /// The leader, or else the nodes that the clients would contact, or else all running nodes.
    pub collectors: NodeSet,
    /// The running nodes that reach a quorum.
    pub able: NodeSet,
    /// The running nodes that do not.
    pub unable: NodeSet,
    /// What the collector reaches, if there is only one and a number of votes decides.
    pub share: Option<Share>,
    /// A client whose request would not get as far as a collector.
    pub stranded: Option<StrandedClient>,
}

/// The votes that one node can collect.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Share {
    pub node: NodeId,
    pub votes: u8,
    pub total: u8,
    /// Whether some node has several votes, so that the numbers are not those of nodes.
    pub is_weighted: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StrandedClient {
    pub client: ClientId,
    /// The leader with which the client cannot exchange messages. If it is `None`, the client reaches no node.
    pub leader: Option<NodeId>,
}

impl Reach {
    /// Returns the collectors that do not reach a quorum.
    pub fn short(&self) -> NodeSet {
        self.collectors.intersection(self.unable)
    }

    pub(super) fn severity(&self) -> Severity {
        match self.short() {
            _ if self.stranded.is_some() => Severity::Pending,
            short if short.is_empty() => Severity::Neutral,
            short if short == self.collectors => Severity::Failure,
            _ => Severity::Pending,
        }
    }
}

impl Assessor<'_> {
    /// Returns the nodes that would collect the next votes among the `running` nodes of a side.
    pub(super) fn collectors(&self, running: NodeSet, leader: Option<NodeId>) -> NodeSet {
        let collectors: NodeSet = if self.info.has_leader {
            leader.into_iter().collect()
        } else {
            let world = &self.run.cursor().world;
            let clients = world.clients.iter().map(|it| it.client.id);
            let connected = clients.filter(|id| !world.nodes_reachable_from(*id).is_empty());
            connected
                .map(|id| next_contact(self.run, id, self.recipient))
                .collect()
        };
        Some(collectors.intersection(running))
            .filter(|it| !it.is_empty())
            .unwrap_or(running)
    }

    /// Returns the `running` nodes that `node` reaches.
    pub(super) fn reached_by(&self, node: NodeId, running: NodeSet) -> NodeSet {
        let network = &self.run.cursor().world.network;
        if network.is_healthy() {
            return running;
        }
        let is_linked = |other: &NodeId| network.is_connected(node.into(), (*other).into());
        let others: NodeSet = running.iter().filter(is_linked).collect();
        others.with(node)
    }

    pub(super) fn reach(&self, side: &Side, running: NodeSet, leader: Option<NodeId>) -> Reach {
        let cursor = self.run.cursor();
        let refusing = cursor.world.refusing_nodes();
        let has_quorum = |node: &NodeId| {
            let willing = self.reached_by(*node, running).difference(refusing);
            cursor.access(willing, self.key()).allows_writes()
                || self.may_need_fewer(willing, leader.filter(|leader| leader == node))
        };
        let able: NodeSet = running.iter().filter(has_quorum).collect();
        let collectors = self.collectors(running, leader);
        let only = collectors
            .iter()
            .next()
            .filter(|_| collectors.len() == 1 && refusing.is_empty());
        Reach {
            collectors,
            able,
            unable: running.difference(able),
            share: only.and_then(|node| self.share(node, running)),
            stranded: side
                .clients
                .iter()
                .find_map(|client| self.stranded(*client, leader)),
        }
    }

    /// Returns whether more than the collectors' own links decides what the next request gets.
    pub(super) fn is_misleading(&self, reach: &Reach) -> bool {
        let cursor = self.run.cursor();
        let running = reach.able.union(reach.unable);
        let access = |node, among| cursor.access(self.reached_by(node, among), self.key());
        let lacks_willing_voters = reach
            .unable
            .iter()
            .any(|it| access(it, running).allows_writes());
        let splits_reads_from_writes = reach.collectors.iter().any(|node| {
            matches!(
                access(node, running),
                Access::Partial(PartialAccess::ReadsOnly | PartialAccess::WritesOnly)
            )
        });
        let able_collectors = reach.collectors.intersection(reach.able);
        // If every node counts, the voters need quorums of their own.
        let lacks_able_voters = self.info.counting == Some(Counting::EveryNode)
            && able_collectors
                .iter()
                .any(|it| !access(it, reach.able).allows_writes());
        // Other nodes may pass on a collector's messages, or its quorum may have to be a local one.
        let serving = self.diagnosis.map_or(NodeSet::EMPTY, |it| it.serving);
        let is_refuted = !self.info.has_leader
            && !serving.is_empty()
            && reach.collectors.intersection(serving) != able_collectors;
        lacks_willing_voters || splits_reads_from_writes || lacks_able_voters || is_refuted
    }

    fn share(&self, node: NodeId, running: NodeSet) -> Option<Share> {
        let cursor = self.run.cursor();
        let quorum = &self.info.intersections.last()?.second.quorum;
        let Quorum::Votes { weight, .. } = *quorum else {
            return None;
        };
        let is_joint = cursor
            .monitor
            .membership()
            .is_some_and(|it| !it.new_voters.is_empty());
        let has_one_threshold = !is_joint
            && !self.info.quorum_depends_on_replies
            && self.info.datacenters.is_empty()
            && !cursor.has_quorums_per_key();
        let voters = self.voters();
        has_one_threshold.then(|| Share {
            node,
            votes: quorum.weight_of(self.reached_by(node, running).intersection(voters)),
            total: quorum.weight_of(voters),
            is_weighted: weight > 1,
        })
    }

    fn stranded(&self, client: ClientId, leader: Option<NodeId>) -> Option<StrandedClient> {
        let reachable = self.run.cursor().world.nodes_reachable_from(client);
        let is_stranded = leader.map_or(reachable.is_empty(), |node| !reachable.contains(node));
        is_stranded.then_some(StrandedClient { client, leader })
    }
}
