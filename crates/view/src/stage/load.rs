//! What a load test shows: the throughput, and how busy each node is.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::Command;
use quorate_run::Run;
use quorate_sim::load::NodeLoad;
pub use quorate_sim::service::MAX_QUEUE_LENGTH;

use crate::facts::Side;
use crate::stage::ClientDetail;
use crate::stage::shards::ShardView;

/// A node that is at least this busy limits the throughput.
const SATURATED_PERCENT: u8 = 90;
/// How long a queue counts as overflowing after it has dropped a message.
const OVERFLOW_DURATION: Micros = Micros::from_millis(200);

#[derive(Clone, PartialEq, Debug)]
pub struct LoadView {
    /// Requests per second during the last simulated second, or zero while every client is stalled. `None` at
    /// the start of the run.
    pub rate: Option<u32>,
    /// The rate that would saturate the busiest node, judging by the whole run, but at least `rate`.
    pub capacity: Option<u32>,
    pub stalled: StalledClients,
    pub nodes: Vec<NodeLoadView>,
}

/// The clients that add no load, because a fault holds up their current request.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct StalledClients {
    /// The number of clients that are waiting for a node that is down or unreachable.
    pub on_node: usize,
    /// The number of clients whose key has no quorum on the side of the node that they contacted.
    pub on_key: usize,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NodeLoadView {
    /// The percentage of the last simulated second during which the node was busy.
    pub busy_percent: Option<u8>,
    /// The mean time per message so far.
    pub service_time: Option<Micros>,
    pub queued: usize,
    pub is_overflowing: bool,
}

impl LoadView {
    /// Returns the load at the cursor, if the run is a load test.
    pub(crate) fn new(
        run: &Run,
        clients: &[ClientDetail],
        sides: &[Side],
        shards: Option<&ShardView>,
    ) -> Option<LoadView> {
        let load = run.load().filter(|_| run.is_load_test())?;
        let round = |rate: f64| rate.round() as u32;
        let node = |node: &NodeLoad| NodeLoadView {
            busy_percent: node.recent_utilization.map(|it| (100.0 * it).round() as u8),
            service_time: node.busy_time.0.checked_div(node.served).map(Micros),
            queued: node.queued,
            is_overflowing: node
                .last_overflow
                .is_some_and(|at| load.elapsed.saturating_sub(at) < OVERFLOW_DURATION),
        };
        let stalled = StalledClients::count(clients, sides, shards);
        let rate = if stalled.total() == clients.len() {
            Some(0)
        } else {
            load.recent_throughput.map(round)
        };
        let capacity = load.capacity().map(round);
        Some(LoadView {
            rate,
            capacity: capacity.map(|capacity| capacity.max(rate.unwrap_or_default())),
            stalled,
            nodes: load.nodes.iter().map(node).collect(),
        })
    }

    /// Returns whether all queues are empty while the figures for the last second are still above
    /// zero. Those figures then fall as time passes, so the view must be refreshed even without an
    /// event.
    pub(crate) fn is_winding_down(&self) -> bool {
        let was_busy = |node: &NodeLoadView| node.busy_percent > Some(0);
        self.nodes.iter().all(|node| node.queued == 0)
            && (self.rate > Some(0) || self.nodes.iter().any(was_busy))
    }

    pub fn nodes_where(&self, predicate: impl Fn(&NodeLoadView) -> bool) -> NodeSet {
        let nodes = (0..).map(NodeId).zip(&self.nodes);
        let matching = nodes.filter(|(_, node)| predicate(node));
        matching.map(|(id, _)| id).collect()
    }
}

impl StalledClients {
    fn count(
        clients: &[ClientDetail],
        sides: &[Side],
        shards: Option<&ShardView>,
    ) -> StalledClients {
        let lacks_quorum = |command: Command, node: NodeId| {
            let mut side = sides
                .iter()
                .zip(shards.iter().flat_map(|shards| &shards.sides));
            let reaches = side.find(|(side, _)| side.nodes.contains(node));
            let mut reaches = reaches.into_iter().flat_map(|(_, reaches)| reaches);
            reaches.any(|reach| command.key() == Some(reach.key) && !reach.can_serve(command))
        };
        let mut stalled = StalledClients::default();
        for client in clients {
            match client.pending {
                Some((_, node, _)) if !client.reachable.contains(node) => stalled.on_node += 1,
                Some((command, node, _)) if lacks_quorum(command, node) => stalled.on_key += 1,
                _ => {}
            }
        }
        stalled
    }

    pub fn total(self) -> usize {
        self.on_node + self.on_key
    }
}

impl NodeLoadView {
    pub fn is_saturated(&self) -> bool {
        self.busy_percent >= Some(SATURATED_PERCENT)
    }
}
