//! Queries on the nodes and the network at the cursor.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::Key;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::tally::{Subject, Tally, VoteKind};
use quorate_protocol_api::view_model::RoleKind;
use quorate_protocol_api::view_model::blocktree::{BlockView, PendingPayment};
use quorate_protocol_api::{PropertyId, Protocol};
use quorate_sim::load::Load;

use crate::Run;

impl Run {
    pub fn running_nodes(&self) -> NodeSet {
        self.cursor.running(NodeSet::all(self.protocol.size()))
    }

    /// Returns whether a node is running and believes that it leads.
    pub fn acts_as_leader(&self, id: NodeId) -> bool {
        let node = &self.cursor.world.nodes[id.index()];
        let role = || {
            self.protocol
                .describe_node(id, &node.durable, &node.volatile)
        };
        node.status == NodeStatus::Up && role().kind == RoleKind::Leader
    }

    /// Returns the most recently elected of the nodes that act as leader.
    pub fn newest_leader(&self) -> Option<NodeId> {
        self.newest_leader_among(NodeSet::all(self.protocol.size()))
    }

    pub fn newest_leader_among(&self, nodes: NodeSet) -> Option<NodeId> {
        let last_elected = self.cursor.monitor.last_leader();
        let leaders = nodes.iter().filter(|node| self.acts_as_leader(*node));
        leaders.max_by_key(|node| Some(*node) == last_elected)
    }

    /// Returns the node that has deposed the collector of a tally: the collector counted as the
    /// leader, and that node has been elected since.
    pub fn successor_of(&self, tally: &Tally) -> Option<NodeId> {
        let counted_as_leader = matches!(
            tally.subject,
            Subject::Value {
                kind: VoteKind::Vote | VoteKind::Copy | VoteKind::Accept,
                ..
            } | Subject::Query { .. }
        );
        let monitor = &self.cursor.monitor;
        let term = |node: NodeId| {
            self.protocol
                .term(&self.cursor.world.nodes[node.index()].durable)
        };
        // Of two leaders in one term, neither has deposed the other.
        let is_rival = |leader: NodeId| {
            monitor.violation(PropertyId::ElectionSafety).is_some()
                && self.acts_as_leader(tally.collector)
                && term(leader).is_some_and(|own| Some(own) == term(tally.collector))
        };
        let successor = monitor.last_leader()?;
        (counted_as_leader && successor != tally.collector && !is_rival(successor))
            .then_some(successor)
    }

    /// Returns a node's local value for `key`.
    pub fn local_value(&self, node: NodeId, key: Key) -> Option<u32> {
        let sim_node = self.cursor.world.nodes.get(node.index())?;
        self.protocol
            .local_value(&sim_node.durable, &sim_node.volatile, key)
    }

    /// Returns whether the clients keep sending requests.
    pub fn is_under_load(&self) -> bool {
        self.initial_scenario().clients.request_interval.is_some()
    }

    /// Returns whether work takes time and the clients keep sending requests. Such a run is about
    /// throughput, and not about any one request.
    pub fn is_load_test(&self) -> bool {
        self.protocol.capabilities().has_service_times && self.is_under_load()
    }

    /// Returns the work done up to the cursor, if work takes time.
    pub fn load(&self) -> Option<Load> {
        let is_measured = self.protocol.capabilities().has_service_times;
        is_measured.then(|| self.cursor.world.load_at(self.cursor.at))
    }

    /// Returns the groups of nodes that can reach each other, largest first.
    pub fn components(&self) -> Vec<NodeSet> {
        let network = &self.cursor.world.network;
        if network.is_healthy() {
            vec![NodeSet::all(self.protocol.size())]
        } else {
            network.components()
        }
    }

    /// Returns the payments that running nodes have yet to confirm to their clients. Empty unless
    /// the protocol is a blockchain.
    pub fn pending_payments(&self) -> Vec<(NodeId, PendingPayment)> {
        let nodes = (0u8..).map(NodeId).zip(&self.cursor.world.nodes);
        let running = nodes.filter(|(_, node)| node.status == NodeStatus::Up);
        let payments = running.flat_map(|(id, node)| {
            let blockchain = self.protocol.extensions().blockchain;
            let chain = blockchain.map(|it| it.chain_view(id, &node.durable, &node.volatile));
            let payments = chain.map_or_default(|chain| chain.pending_payments());
            payments.into_iter().map(move |payment| (id, payment))
        });
        payments.collect()
    }

    /// Returns the chain that a node follows, newest block first. Empty unless the protocol is a
    /// blockchain.
    pub(crate) fn chain_of(&self, id: NodeId) -> Vec<BlockView> {
        let node = &self.cursor.world.nodes[id.index()];
        let blockchain = self.protocol.extensions().blockchain;
        let chain = blockchain.map(|it| it.chain_view(id, &node.durable, &node.volatile));
        let mut blocks = chain.map_or_default(|chain| chain.new_blocks(&|_| false));
        blocks.retain(|block| block.parent.is_some());
        blocks
    }

    /// Returns whether the protocol has decision points.
    pub fn has_rules(&self) -> bool {
        !self.protocol.decision_points().is_empty()
    }
}
