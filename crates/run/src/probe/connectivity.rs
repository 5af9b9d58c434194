//! Which nodes are up and which can communicate.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocols::Protocol;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::view_model::Condition;
use quorate_sim::world::World;

/// A snapshot of node status and direct links.
#[derive(Clone, Debug)]
pub struct Touch {
    pub up: NodeSet,
    /// For each node, the nodes it can send to, including itself and nodes that are down.
    reach: Vec<NodeSet>,
    /// Like `reach`, but only links that work in both directions.
    linked: Vec<NodeSet>,
}

impl Touch {
    pub fn of(world: &World<AnyProtocol>) -> Touch {
        let all = NodeSet::all(world.protocol.size());
        let is_up = |node: &NodeId| world.nodes[node.index()].condition == Condition::Up;
        let reach = world.network.reach();
        let linked = |node: NodeId| {
            let answers = |other: &NodeId| reach[other.index()].contains(node);
            reach[node.index()].iter().filter(answers).collect()
        };
        Touch {
            up: all.iter().filter(is_up).collect(),
            linked: all.iter().map(linked).collect(),
            reach,
        }
    }

    /// Returns the running nodes with a two-way link to `node`, including itself.
    pub fn group(&self, node: NodeId) -> NodeSet {
        self.linked[node.index()].intersection(self.up)
    }

    /// Returns the running nodes that `node` can send to, including itself.
    pub fn hearing(&self, node: NodeId) -> NodeSet {
        self.reach[node.index()].intersection(self.up)
    }

    /// Groups the running nodes into classes with identical neighborhoods.
    pub fn alike(&self) -> Vec<NodeSet> {
        let mut known: Vec<(NodeSet, NodeSet)> = Vec::new();
        for node in self.up.iter() {
            let group = self.group(node);
            match known.iter_mut().find(|(same, _)| *same == group) {
                Some((_, nodes)) => *nodes = nodes.with(node),
                None => known.push((group, NodeSet::EMPTY.with(node))),
            }
        }
        known.into_iter().map(|(_, nodes)| nodes).collect()
    }

    /// Returns `true` if the running nodes form fully connected components with no links between
    /// them.
    pub fn is_clear(&self) -> bool {
        let mut groups = self.alike().into_iter();
        groups.all(|nodes| nodes.iter().all(|node| self.hearing(node) == nodes))
    }

    /// Returns a copy with all links of `node` healed.
    pub fn mended(&self, node: NodeId) -> Touch {
        let all = NodeSet::all(self.linked.len() as u8);
        let mut mended = self.clone();
        for links in [&mut mended.reach, &mut mended.linked] {
            links.iter_mut().for_each(|peers| *peers = peers.with(node));
            links[node.index()] = all;
        }
        mended
    }

    /// Returns the nodes whose neighborhood would satisfy `enough` with exactly `up` running.
    pub fn able(&self, up: NodeSet, enough: impl Fn(NodeSet) -> bool) -> NodeSet {
        // Consecutive nodes usually share a neighborhood, so cache the last result.
        let mut last = (NodeSet::EMPTY, false);
        let able = |node: &NodeId| {
            let group = self.linked[node.index()].intersection(up);
            if group != last.0 {
                last = (group, enough(group));
            }
            last.1
        };
        up.iter().filter(able).collect()
    }
}
