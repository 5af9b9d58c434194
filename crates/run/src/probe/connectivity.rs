//! Who is up and in touch with whom.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocols::Protocol;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::view_model::Condition;
use quorate_sim::world::World;

/// The nodes of a world as far as they can talk to each other.
#[derive(Clone, Debug)]
pub struct Touch {
    pub up: NodeSet,
    /// Whom a node's messages get through to, itself included, whether or not they are up.
    reach: Vec<NodeSet>,
    /// The same, but both ways.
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

    /// Those that are up and in touch with a node, itself included.
    pub fn group(&self, node: NodeId) -> NodeSet {
        self.linked[node.index()].intersection(self.up)
    }

    /// Those that are up and hear a node, itself included.
    pub fn hearing(&self, node: NodeId) -> NodeSet {
        self.reach[node.index()].intersection(self.up)
    }

    /// Those that are up, each together with all that are in touch with the same nodes.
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

    /// Whether the nodes that are up fall into groups in which all talk to each other, and to nobody else.
    pub fn is_clear(&self) -> bool {
        let mut groups = self.alike().into_iter();
        groups.all(|nodes| nodes.iter().all(|node| self.hearing(node) == nodes))
    }

    /// The same with every link of a node whole.
    pub fn mended(&self, node: NodeId) -> Touch {
        let all = NodeSet::all(self.linked.len() as u8);
        let mut mended = self.clone();
        for links in [&mut mended.reach, &mut mended.linked] {
            links.iter_mut().for_each(|peers| *peers = peers.with(node));
            links[node.index()] = all;
        }
        mended
    }

    /// The nodes that would be in touch with enough others if these were up.
    pub fn able(&self, up: NodeSet, enough: impl Fn(NodeSet) -> bool) -> NodeSet {
        // Most are in touch with the same ones as the node before.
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
