//! Derives from the recorded effects of actions the intervals during which each fault was active.

use quorate_core::ids::{Endpoint, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_run::describe_action;
use quorate_run::record::FaultEffect;
use quorate_sim::fault_state::{DegradedLink, FaultState};
use quorate_sim::network::LinkSet;

/// An interval on the timeline during which a fault was active.
#[derive(Clone, PartialEq, Debug)]
pub struct FaultInterval {
    pub from: Micros,
    /// The time at which the fault ended, or `None` while it is active.
    pub to: Option<Micros>,
    /// The affected node or client, if the fault affects only one.
    pub endpoint: Option<Endpoint>,
    pub description: LocalizedMsg,
}

/// Returns an interval for each fault that one of `effects` begins, in that order.
pub(crate) fn fault_intervals(effects: &[FaultEffect]) -> Vec<FaultInterval> {
    let mut intervals: Vec<FaultInterval> = Vec::new();
    // The faults that have not ended, each with the index of its interval.
    let mut active: Vec<(usize, Fault)> = Vec::new();
    for effect in effects {
        let ended = active.extract_if(.., |(_, fault)| !fault.persists_in(&effect.after));
        for (index, _) in ended {
            intervals[index].to = Some(effect.at);
        }
        for fault in new_faults(effect) {
            intervals.push(FaultInterval {
                from: effect.at,
                to: None,
                endpoint: fault.endpoint(),
                description: describe_action(&effect.action),
            });
            active.push((intervals.len() - 1, fault));
        }
    }
    intervals
}

/// A fault that has its own interval.
enum Fault {
    Node(NodeId, NodeFault),
    /// The links that one action has cut, and that have been cut ever since.
    Cut(LinkSet),
    /// The links that one action has degraded, and that have had the same settings ever since.
    Degraded(Vec<DegradedLink>),
}

impl Fault {
    /// Removes the links that `state` has repaired, and returns whether any of the fault is left.
    fn persists_in(&mut self, state: &FaultState) -> bool {
        match self {
            Fault::Node(node, fault) => fault.nodes(state).contains(*node),
            Fault::Cut(links) => {
                *links = links.intersection(&state.cut_links);
                !links.is_empty()
            }
            Fault::Degraded(links) => {
                links.retain(|link| state.degraded_links.contains(link));
                !links.is_empty()
            }
        }
    }

    fn endpoint(&self) -> Option<Endpoint> {
        match *self {
            Fault::Node(node, _) => Some(node.into()),
            Fault::Cut(_) | Fault::Degraded(_) => None,
        }
    }
}

#[derive(Clone, Copy)]
enum NodeFault {
    /// The node has crashed, and still has its disk.
    Crashed,
    DiskLost,
    Paused,
    Refusing,
    Byzantine,
}

impl NodeFault {
    const ALL: [NodeFault; 5] = [
        NodeFault::Crashed,
        NodeFault::DiskLost,
        NodeFault::Paused,
        NodeFault::Refusing,
        NodeFault::Byzantine,
    ];

    /// Returns the nodes that have this fault.
    fn nodes(self, state: &FaultState) -> NodeSet {
        // Every field is named, so that a new one does not compile until the timeline handles it.
        let FaultState {
            crashed,
            disk_lost,
            paused,
            refusing,
            byzantine,
            cut_links: _,
            degraded_links: _,
            placed_clients: _,
        } = *state;
        match self {
            NodeFault::Crashed => crashed.difference(disk_lost),
            NodeFault::DiskLost => disk_lost,
            NodeFault::Paused => paused,
            NodeFault::Refusing => refusing,
            NodeFault::Byzantine => byzantine,
        }
    }
}

/// Returns the faults that are in force after an action, but were not before it.
fn new_faults(effect: &FaultEffect) -> Vec<Fault> {
    let FaultEffect { before, after, .. } = effect;
    let mut faults = Vec::new();
    for fault in NodeFault::ALL {
        let nodes = fault.nodes(after).difference(fault.nodes(before));
        faults.extend(nodes.iter().map(|node| Fault::Node(node, fault)));
    }
    let cut = after.cut_links.difference(&before.cut_links);
    if !cut.is_empty() {
        faults.push(Fault::Cut(cut));
    }
    let mut degraded = after.degraded_links.clone();
    degraded.retain(|link| !before.degraded_links.contains(link));
    if !degraded.is_empty() {
        faults.push(Fault::Degraded(degraded));
    }
    faults
}
