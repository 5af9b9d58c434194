//! The sides of a partition: groups of nodes and clients between which no message can pass.

use quorate_core::ids::{ClientId, Endpoint, NodeId, NodeSet};
use quorate_protocol_api::Protocol as _;
use quorate_run::Run;

use crate::facts::LinkFault;
use crate::facts::clients::default_node;

/// One side of a partition: nodes that cannot exchange messages with the other sides, and the clients that
/// reach only these nodes.
///
/// Unlike a connected component, a side is not split by one-way cuts. A client or an external
/// service that reaches several sides belongs to none of them.
#[derive(Clone, PartialEq, Debug)]
pub struct Side {
    pub nodes: NodeSet,
    pub clients: Vec<ClientId>,
}

impl Side {
    /// Returns the only side of a network without a partition.
    pub fn whole(nodes: usize, clients: usize) -> Side {
        Side {
            nodes: NodeSet::all(nodes as u8),
            clients: (0..clients as u8).map(ClientId).collect(),
        }
    }

    pub fn contains(&self, endpoint: Endpoint) -> bool {
        match endpoint {
            Endpoint::Node(node) => self.nodes.contains(node),
            Endpoint::Client(client) => self.clients.contains(&client),
        }
    }
}

/// Returns the sides in the order of their lowest nodes, given the network's `faults`.
pub(crate) fn sides(run: &Run, faults: &[LinkFault]) -> Vec<Side> {
    let world = &run.cursor().world;
    let whole = Side::whole(world.nodes.len(), world.clients.len());
    let links = Links::new(&whole, faults);
    let is_member = |node: &NodeId| !run.protocol().is_external_service(*node);
    let members: NodeSet = whole.nodes.iter().filter(is_member).collect();
    let member_groups = links.groups(members);
    let is_shared = |service: &NodeId| {
        reached_groups(&member_groups, links.neighbors((*service).into())).len() > 1
    };
    let services = whole.nodes.difference(members).iter();
    let shared = services.filter(is_shared).collect();
    let groups = links.groups(whole.nodes.difference(shared));

    let home = |client: ClientId| {
        let position = world.network.client_position(client);
        // A placed client reaches its node's component, in which a service can join several sides.
        let component = position.map_or(whole.nodes, |node| world.network.component_of(node));
        let neighbors = links.neighbors(client.into()).intersection(component);
        let node = match (position, &reached_groups(&groups, neighbors)[..]) {
            (_, [_, _, ..]) => return None,
            (Some(node), _) => node,
            (None, []) => default_node(run, client),
            (None, [only]) => return Some(*only),
        };
        groups.iter().copied().find(|group| group.contains(node))
    };
    let homes: Vec<_> = whole.clients.iter().copied().map(home).collect();
    let side = |nodes: &NodeSet| {
        let clients = whole.clients.iter().copied();
        Side {
            nodes: *nodes,
            clients: clients
                .filter(|id| homes[id.index()] == Some(*nodes))
                .collect(),
        }
    };
    groups.iter().map(side).collect()
}

fn reached_groups(groups: &[NodeSet], neighbors: NodeSet) -> Vec<NodeSet> {
    let groups = groups.iter().copied();
    groups
        .filter(|group| !group.intersection(neighbors).is_empty())
        .collect()
}

/// The links that work in at least one direction.
struct Links {
    nodes: NodeSet,
    /// For each node and then each client: the nodes that it cannot send to, and those that it cannot receive
    /// from.
    cuts: Vec<(NodeSet, NodeSet)>,
}

impl Links {
    fn new(whole: &Side, faults: &[LinkFault]) -> Links {
        let endpoints = usize::from(whole.nodes.len()) + whole.clients.len();
        let mut links = Links {
            nodes: whole.nodes,
            cuts: vec![(NodeSet::EMPTY, NodeSet::EMPTY); endpoints],
        };
        for fault in faults.iter().filter(|fault| fault.cut) {
            let (from, to) = (links.index(fault.from), links.index(fault.to));
            if let Some(node) = fault.to.node() {
                links.cuts[from].0.insert(node);
            }
            if let Some(node) = fault.from.node() {
                links.cuts[to].1.insert(node);
            }
        }
        links
    }

    fn index(&self, endpoint: Endpoint) -> usize {
        match endpoint {
            Endpoint::Node(node) => node.index(),
            Endpoint::Client(client) => usize::from(self.nodes.len()) + client.index(),
        }
    }

    fn neighbors(&self, endpoint: Endpoint) -> NodeSet {
        let (outgoing, incoming) = self.cuts[self.index(endpoint)];
        self.nodes.difference(outgoing.intersection(incoming))
    }

    /// Splits `nodes` into the groups that have no link between them.
    fn groups(&self, mut nodes: NodeSet) -> Vec<NodeSet> {
        let mut groups = Vec::new();
        while let Some(first) = nodes.iter().next() {
            let mut group = NodeSet::EMPTY.with(first);
            let mut frontier = vec![first];
            while let Some(node) = frontier.pop() {
                let found = self.neighbors(node.into()).intersection(nodes);
                frontier.extend(found.difference(group).iter());
                group = group.union(found);
            }
            nodes = nodes.difference(group);
            groups.push(group);
        }
        groups
    }
}
