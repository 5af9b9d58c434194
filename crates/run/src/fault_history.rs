//! When the cluster last broke or was repaired.
//!
//! This follows the state of the nodes and the network, not the schedule. An action that changes
//! nothing is ignored, and actions with the same effect are alike.

use std::ops::Range;
use std::rc::Rc;

use quorate_core::ids::NodeSet;
use quorate_protocol_api::host::NodeStatus;
use quorate_sim::world::World;

use crate::any::AnyProtocol;

/// The latest fault or repair, and the latest partition.
#[derive(Clone, Debug, Default)]
pub struct FaultHistory {
    pub last_change: Option<Change>,
    pub(crate) last_partition: Option<Partition>,
    stopped_nodes: usize,
    refusing_nodes: u8,
    cut_links: u32,
}

/// A fault or a repair.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Change {
    /// The zero-based step number of the action.
    pub step: u64,
    pub kind: ChangeKind,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ChangeKind {
    /// A node has stopped or begun to vote no, or links were cut.
    Fault,
    /// A node has restarted, resumed or stopped voting no.
    Revival,
    /// Links were restored.
    Heal,
}

/// A period in which the network had the same components, and more than one.
#[derive(Clone, Debug)]
pub(crate) struct Partition {
    /// Ends at `u64::MAX` while the partition lasts.
    pub steps: Range<u64>,
    pub components: Rc<[NodeSet]>,
}

impl Change {
    pub fn is_repair(self) -> bool {
        self.kind != ChangeKind::Fault
    }
}

impl FaultHistory {
    /// Takes note of the action that `world` has just executed.
    pub(crate) fn observe(&mut self, world: &World<AnyProtocol>) {
        let step = world.steps() - 1;
        let nodes = world.nodes.iter();
        let stopped_nodes = nodes.filter(|node| node.status != NodeStatus::Up).count();
        let refusing_nodes = world.refusing_nodes().len();
        let cut_links = world.network.cut_count();
        let kind = if stopped_nodes > self.stopped_nodes
            || refusing_nodes > self.refusing_nodes
            || cut_links > self.cut_links
        {
            ChangeKind::Fault
        } else if stopped_nodes < self.stopped_nodes || refusing_nodes < self.refusing_nodes {
            ChangeKind::Revival
        } else if cut_links < self.cut_links {
            ChangeKind::Heal
        } else {
            return;
        };
        if cut_links != self.cut_links {
            self.observe_components(step, world.network.components());
        }
        self.last_change = Some(Change { step, kind });
        (self.stopped_nodes, self.cut_links) = (stopped_nodes, cut_links);
        self.refusing_nodes = refusing_nodes;
    }

    fn observe_components(&mut self, step: u64, components: Vec<NodeSet>) {
        if let Some(partition) = &mut self.last_partition
            && partition.steps.contains(&step)
        {
            if *partition.components == *components {
                return;
            }
            partition.steps.end = step;
        }
        if components.len() > 1 {
            self.last_partition = Some(Partition {
                steps: step..u64::MAX,
                components: components.into(),
            });
        }
    }
}
