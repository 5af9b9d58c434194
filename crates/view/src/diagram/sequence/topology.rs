//! Tracks which nodes are running and connected, and arranges the lifelines of a sequence diagram
//! by the sides of a partition.

use std::rc::Rc;

use quorate_core::ids::{ClientId, Endpoint, EndpointSet, MAX_CLIENTS, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::Protocol;
use quorate_protocol_api::tally::Tally;
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::record::FaultEffect;
use quorate_run::{Run, endpoint_label};
use quorate_sim::fault_state::FaultState;

use super::story::StoryTopic;
use super::{MAX_SEPARATE_NODES, MessageGroup};
use crate::facts::clients::is_unused;
use crate::facts::node::service_name;

/// The number of nodes that keep their own lifelines in a large cluster.
const MAX_FEATURED_NODES: usize = 3;
/// With more clients than this, those on one side share a lifeline.
const MAX_SEPARATE_CLIENTS: usize = 4;
/// In a large cluster, any further sides share the lifelines of the last one.
const MAX_SEPARATE_SIDES: usize = 3;

/// A vertical line in the sequence diagram, which stands for one node or client, or for a group of them.
#[derive(Clone, PartialEq, Debug)]
pub struct Lifeline {
    pub members: EndpointSet,
    /// The name in a sentence, such as "node 3".
    pub name: LocalizedMsg,
    /// The name above the line, such as "3".
    pub label: LocalizedMsg,
    /// A node whose side of a partition this lifeline belongs to. `None` for a client that has not
    /// been placed on a side.
    pub home: Option<NodeId>,
}

/// The faults, the sides of the network and the recently active nodes, as of the last event read.
#[derive(Clone, Default)]
pub(super) struct Topology {
    /// The groups of nodes between which no message can pass, ordered by their first nodes.
    pub sides: Rc<[NodeSet]>,
    /// The last value of `sides` with more than one side. It keeps lifelines in place after a heal.
    last_partition: Option<Rc<[NodeSet]>>,
    /// All nodes of the cluster.
    nodes: NodeSet,
    faults: Rc<FaultState>,
    /// The nodes that have most recently been sent a request or made a proposal, oldest first. They
    /// keep their own lifelines when a large cluster is grouped.
    featured: Vec<NodeId>,
}

impl Topology {
    /// Returns the state after the first `steps` events.
    pub fn before(run: &Run, steps: u64) -> Topology {
        let nodes = NodeSet::all(run.protocol().size());
        let mut topology = Topology {
            sides: Rc::new([nodes]),
            nodes,
            ..Topology::default()
        };
        for effect in run.trace().faults.during(0..steps) {
            topology.on_fault(effect);
        }
        topology
    }

    pub fn on_fault(&mut self, effect: &FaultEffect) {
        self.faults = Rc::clone(&effect.after);
        let sides = self.find_sides();
        if *sides != *self.sides {
            self.sides = sides.into();
        }
        if self.sides.len() > 1 {
            self.last_partition = Some(Rc::clone(&self.sides));
        }
    }

    pub fn on_send(&mut self, group: &MessageGroup) {
        let featured_node = match (group.kind, &group.arrows[..]) {
            (MessageKind::Proposal, [first, ..]) => first.from.node(),
            (MessageKind::Request, [only]) => only.to.node(),
            _ => None,
        };
        if let Some(featured_node) = featured_node {
            self.featured.retain(|node| *node != featured_node);
            self.featured.push(featured_node);
            self.featured
                .drain(..self.featured.len().saturating_sub(MAX_FEATURED_NODES));
        }
    }

    /// Returns whether `voter` is running, and can exchange messages with `collector`.
    fn is_connected(&self, voter: NodeId, collector: NodeId) -> bool {
        !self.faults.stopped().contains(voter)
            && self.reachable_from(voter).contains(collector)
            && self.reachable_from(collector).contains(voter)
    }

    /// Returns the voters that are running and connected to a tally's collector.
    pub fn connected_voters(&self, tally: &Tally) -> NodeSet {
        let voters = tally.voters.iter();
        voters
            .filter(|node| self.is_connected(*node, tally.collector))
            .collect()
    }

    /// Returns whether `candidate` is connected to enough running voters for a vote like `tally`.
    pub fn could_win(&self, candidate: NodeId, tally: &Tally) -> bool {
        let voters = tally.voters.iter();
        let connected = voters.filter(|node| self.is_connected(*node, candidate));
        tally.is_quorum(connected.collect())
    }

    pub fn reaches_any(&self, sender: NodeId, recipients: NodeSet) -> bool {
        recipients
            .iter()
            .any(|node| self.is_connected(node, sender))
    }

    pub fn elections_near(&self, node: NodeId) -> StoryTopic {
        let side = self.sides.iter().find(|side| side.contains(node));
        StoryTopic::Elections(side.and_then(|side| side.iter().next()).unwrap_or(node))
    }

    /// Returns the lifelines from left to right. Each side of the last partition stays together, with
    /// its clients on the outside. Participants share a lifeline only if `may_group` is set.
    pub fn lifelines(&self, run: &Run, may_group: bool) -> Vec<Lifeline> {
        let is_grouped = may_group && self.nodes.len() > MAX_SEPARATE_NODES;
        let mut sides = self.last_partition.as_ref().unwrap_or(&self.sides).to_vec();
        if is_grouped && sides.len() > MAX_SEPARATE_SIDES {
            let rest = sides.drain(MAX_SEPARATE_SIDES - 1..).reduce(NodeSet::union);
            sides.extend(rest);
        }
        let mut lifelines = Vec::new();
        for (index, side) in sides.into_iter().enumerate() {
            let is_first = index == 0;
            let mut clients: Vec<Lifeline> = self
                .clients(run)
                .filter(|client| client.home.map_or(is_first, |home| side.contains(home)))
                .collect();
            if may_group && self.clients(run).count() > MAX_SEPARATE_CLIENTS && clients.len() > 1 {
                clients = vec![shared_lifeline(&clients)];
            }
            let nodes = if is_grouped {
                self.grouped_nodes(run, side, is_first)
            } else {
                side.iter().map(|node| node_lifeline(run, node)).collect()
            };
            if is_first {
                lifelines.extend(clients.into_iter().chain(nodes));
            } else {
                lifelines.extend(nodes.into_iter().chain(clients));
            }
        }
        lifelines
    }

    fn clients(&self, run: &Run) -> impl Iterator<Item = Lifeline> {
        let count = run.cursor().world.clients.len();
        let clients = (0..MAX_CLIENTS).map(ClientId);
        let clients = clients.map(|id| (id, self.faults.client_position(id)));
        let existing = clients.filter(move |(id, home)| id.index() < count || home.is_some());
        let in_use = existing.filter(|(id, _)| !is_unused(run, *id));
        in_use.map(|(id, home)| single_lifeline(id.into(), home))
    }

    /// Returns the lifelines of one side: its featured nodes, the other running nodes, the crashed ones and
    /// the services. The featured nodes are next to the clients.
    fn grouped_nodes(&self, run: &Run, side: NodeSet, clients_are_left: bool) -> Vec<Lifeline> {
        let is_service = |node: &NodeId| run.protocol().is_external_service(*node);
        let services: NodeSet = side.iter().filter(is_service).collect();
        let members = side.difference(services);
        let featured = members.intersection(self.featured.iter().copied().collect());
        let crashed = members
            .difference(featured)
            .intersection(self.faults.crashed);
        let others = members.difference(featured).difference(crashed);
        let others_label = if others == members {
            msg!("sequence.node_count", count = others.len())
        } else {
            msg!("sequence.more_nodes", count = others.len())
        };
        let crashed_label = msg!("sequence.crashed_nodes", count = crashed.len());
        let groups = [(others, others_label), (crashed, crashed_label)];
        let groups = groups.into_iter().filter_map(|(nodes, label)| {
            let first = nodes.iter().next()?;
            let group = Lifeline {
                members: nodes.into(),
                name: label.clone(),
                label,
                home: Some(first),
            };
            Some(if nodes.len() > 1 {
                group
            } else {
                node_lifeline(run, first)
            })
        });
        let singles = |nodes: NodeSet| nodes.iter().map(|node| node_lifeline(run, node));
        let mut lifelines: Vec<_> = singles(featured)
            .chain(groups)
            .chain(singles(services))
            .collect();
        if !clients_are_left {
            lifelines.reverse();
        }
        lifelines
    }

    /// Returns the nodes that `node` can send to, including itself.
    fn reachable_from(&self, node: NodeId) -> NodeSet {
        self.nodes
            .difference(self.faults.cut_links.nodes_from(node))
    }

    fn find_sides(&self) -> Vec<NodeSet> {
        let mut sides: Vec<NodeSet> = Vec::new();
        for node in self.nodes.iter() {
            let reachable = self.reachable_from(node);
            let joined = sides.extract_if(.., |side| !side.intersection(reachable).is_empty());
            let side = joined.fold(reachable, NodeSet::union);
            sides.push(side);
        }
        sides.sort_by_key(|side| side.iter().next());
        sides
    }
}

fn single_lifeline(endpoint: Endpoint, home: Option<NodeId>) -> Lifeline {
    Lifeline {
        members: endpoint.into(),
        name: endpoint_label(endpoint),
        label: msg!("value.text", text = endpoint.short_label()),
        home,
    }
}

fn shared_lifeline(clients: &[Lifeline]) -> Lifeline {
    let members = clients.iter().map(|client| client.members);
    Lifeline {
        members: members.fold(EndpointSet::default(), EndpointSet::union),
        name: msg!("sequence.clients", count = clients.len() as u32),
        label: msg!("sequence.clients", count = clients.len() as u32),
        home: clients.iter().find_map(|client| client.home),
    }
}

fn node_lifeline(run: &Run, node: NodeId) -> Lifeline {
    let lifeline = single_lifeline(node.into(), Some(node));
    match service_name(run, node) {
        Some(name) => Lifeline {
            label: name.clone(),
            name,
            ..lifeline
        },
        None => lifeline,
    }
}
