//! Counts the nodes that a request or a tally can still reach.

use std::cell::OnceCell;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::Command;
use quorate_protocol_api::Protocol;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::intersection::QuorumIntersection;
use quorate_protocol_api::placement::PartialAccess;
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::tally::Tally;
use quorate_protocol_api::view_model::TallyView;
use quorate_sim::world::World;

use crate::any::AnyProtocol;
use crate::{Cursor, RequestState, Run};

/// Which nodes can still be heard by which others.
pub(crate) struct Reach<'a> {
    world: &'a World<AnyProtocol>,
    /// For each node, the senders of the messages in flight to it. Only a fault makes this necessary.
    senders: OnceCell<Vec<NodeSet>>,
}

impl<'a> Reach<'a> {
    pub(crate) fn new(world: &'a World<AnyProtocol>) -> Reach<'a> {
        Reach {
            world,
            senders: OnceCell::new(),
        }
    }

    /// Returns the voters whose votes can still arrive: those that are connected to the collector,
    /// and those with a message in flight to it.
    pub(crate) fn possible_voters(&self, tally: &Tally) -> impl Iterator<Item = NodeId> {
        let world = self.world;
        let collector = tally.collector;
        // A node that has stopped refusing is asked again.
        let accepts_now = |voter: &NodeId| {
            tally.outcome.is_open()
                && !world
                    .protocol
                    .is_refusing(&world.nodes[voter.index()].durable)
        };
        let relenting: NodeSet = tally.refusers().iter().filter(accepts_now).collect();
        let undecided = tally
            .voters
            .difference(tally.yes.union(tally.no).union(tally.not_asked))
            .union(relenting);
        let is_connected = move |voter: &NodeId| {
            let network = &world.network;
            world.nodes[voter.index()].status == NodeStatus::Up
                && (*voter == collector || network.is_connected((*voter).into(), collector.into()))
        };
        let in_flight = undecided.iter().filter(move |voter| {
            !is_connected(voter) && self.senders()[collector.index()].contains(*voter)
        });
        undecided.iter().filter(is_connected).chain(in_flight)
    }

    fn senders(&self) -> &[NodeSet] {
        self.senders.get_or_init(|| {
            let mut senders = vec![NodeSet::EMPTY; self.world.nodes.len()];
            for message in self.world.in_flight() {
                if let (Some(from), Some(to)) = (message.key.from.node(), message.key.to.node()) {
                    senders[to.index()].insert(from);
                }
            }
            senders
        })
    }
}

/// Returns whether a quorum has answered or still can. A node that has voted against this attempt
/// may vote for the next one, unless it refuses.
pub(super) fn hears_quorum(view: &TallyView) -> bool {
    let tally = &view.tally;
    let heard = tally.yes.union(tally.no).difference(tally.refusers());
    tally.is_quorum(heard.union(view.possible))
}

/// The voters that are running on one side of the network are no quorum.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct QuorumShortage {
    pub reachable: NodeSet,
    pub voters: NodeSet,
    pub electorate: Electorate,
    /// It matters which nodes are reachable, so their number explains nothing.
    pub needs_sets: bool,
}

/// Which of the nodes have a vote.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Electorate {
    AllNodes,
    /// Some nodes, such as observers, have no vote.
    Voters,
    /// Only the replicas of the request's key.
    Replicas,
}

impl Run {
    /// Returns the shortage on the side where a request is handled, or on all that its client reaches.
    pub fn shortage_around(&self, request: &RequestState) -> Option<QuorumShortage> {
        let components = self.components();
        let side = components[self.side_of(request, &components)];
        let shortage = self.cursor.shortage_of(request.command, side);
        shortage.or_else(|| self.cursor.shortage_for(request.id.client, request.command))
    }
}

impl Cursor {
    /// Returns the shortage on the largest side that `client` reaches, if every such side has one.
    pub(crate) fn shortage_for(
        &self,
        client: ClientId,
        command: Command,
    ) -> Option<QuorumShortage> {
        let network = &self.world.network;
        let is_linked = |node: NodeId| network.is_connected(client.into(), node.into());
        let sides = network.components().into_iter();
        let sides = sides.filter(|side| self.running(*side).iter().any(is_linked));
        let shortages: Option<Vec<_>> = sides.map(|side| self.shortage_of(command, side)).collect();
        shortages?
            .into_iter()
            .max_by_key(|shortage| shortage.reachable.len())
    }

    /// Returns the shortage that `command` meets in a network component. If keys are sharded, only
    /// the replicas of its key count.
    fn shortage_of(&self, command: Command, side: NodeSet) -> Option<QuorumShortage> {
        let Some(reach) = command.key().and_then(|key| self.key_reach(key, side)) else {
            let access = self.partial_access(command, side);
            let is_allowed = access.is_some_and(|access| access.allows(command));
            return self.shortage_in(side).filter(|_| !is_allowed);
        };
        let voters = reach.placement.replicas;
        (!reach.can_serve(command)).then_some(QuorumShortage {
            reachable: reach.reachable,
            voters,
            electorate: Electorate::Replicas,
            needs_sets: false,
        })
    }

    /// Returns what a network component can do with the key of `command`, if it has a quorum for
    /// only reads or only writes.
    pub(super) fn partial_access(&self, command: Command, side: NodeSet) -> Option<PartialAccess> {
        let protocol = &self.world.protocol;
        protocol.partial_access(self.running(side), command.key()?)
    }

    /// Returns the shortage in a network component, if its nodes explain why it cannot
    /// serve. It does not if the protocol relies on an external service.
    pub fn shortage_in(&self, side: NodeSet) -> Option<QuorumShortage> {
        let protocol = &*self.world.protocol;
        let monitor = &self.monitor;
        let nodes = self.running(side);
        let voters = monitor.voters(protocol);
        let has_service = voters.iter().any(|node| protocol.is_external_service(node));
        if has_service || nodes.is_empty() || monitor.can_serve(protocol, nodes) {
            return None;
        }
        let reachable = nodes.intersection(voters);
        // Equally many other nodes may be enough, for example if they have more weight.
        let needs_sets = self.needs_sets();
        if !needs_sets && self.can_serve_with(reachable.len()) {
            return None;
        }
        Some(QuorumShortage {
            reachable,
            voters,
            electorate: if voters.len() < protocol.size() {
                Electorate::Voters
            } else {
                Electorate::AllNodes
            },
            needs_sets,
        })
    }

    /// Returns whether `nodes` can serve, or cannot, because of whether they are a majority.
    pub fn is_decided_by_majority(&self, nodes: NodeSet) -> bool {
        let protocol = &*self.world.protocol;
        let voters = self.monitor.voters(protocol);
        let majority = majority(voters.len());
        let is_majority = nodes.intersection(voters).len() >= majority;
        // Three of four nodes are a majority, but that is not why a Byzantine protocol needs three.
        let intersections = protocol.info().intersections;
        intersections
            .iter()
            .all(|rule| rule.max_byzantine == 0 && rule.has_one_size())
            && is_majority == self.monitor.can_serve(protocol, nodes)
            && self.can_serve_with(majority)
            && !self.can_serve_with(majority - 1)
    }

    fn needs_sets(&self) -> bool {
        let intersections = self.world.protocol.info().intersections;
        intersections.iter().any(QuorumIntersection::has_sets)
    }

    /// Returns whether the first `count` voters can serve.
    fn can_serve_with(&self, count: u8) -> bool {
        let protocol = &*self.world.protocol;
        let voters = self.monitor.voters(protocol).iter().take(count.into());
        self.monitor.can_serve(protocol, voters.collect())
    }

    pub(crate) fn running(&self, nodes: NodeSet) -> NodeSet {
        let is_up = |node: &NodeId| self.world.nodes[node.index()].status == NodeStatus::Up;
        nodes.iter().filter(is_up).collect()
    }
}
