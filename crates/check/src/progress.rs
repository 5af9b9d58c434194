//! The definition of when a protocol owes progress, which the run and the model checker share.
//!
//! A protocol owes a response if there is a *group* of running, honest nodes that all reach each
//! other, and to which no [`Exemption`] applies. Only then can a missing response violate liveness.
//! `docs/protocols.md` has the same definition for users.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::Protocol;
use quorate_protocol_api::doubt::KeyReports;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::replica_choice::are_enough;
use quorate_sim::world::World;

use crate::totality::has_enough_correct_nodes;

/// Why a protocol owes no progress. A group with a later exemption is closer to owing it.
///
/// [`Conditions`] finds those up to `Unrepaired`. The rest concern the clients and the network of a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Exemption {
    /// No nodes of the group form a quorum in the configurations that they use.
    NoQuorum,
    /// The request needs yes votes, and the group is no quorum without its nodes that vote no.
    Refusals,
    /// The group has too few of the replicas that the client has chosen.
    TooFewChosen,
    /// The client reaches too few nodes of the quorum to get a response.
    ClientCutOff,
    /// The client cannot reach this node, to which the others may redirect it.
    Unreachable(NodeId),
    /// A node is Byzantine, and more nodes are outside the group than the protocol tolerates.
    TooManyFaulty,
    /// This node is outside the group but can send to it, which the protocol does not tolerate.
    PartialPartition(NodeId),
    /// A read depends on a write that is [in doubt](quorate_protocol_api::doubt).
    InDoubt,
    /// Replicas need not converge until every fault is repaired.
    Unrepaired,
    /// The client has given up instead of retrying.
    Unretried,
    /// A link loses messages at random, so no delay proves anything.
    RandomLoss,
    /// The user decides when messages arrive.
    ManualMode,
    /// The round trips of an [attempt](quorate_protocol_api::AttemptTiming) can outlast the timeout that
    /// restarts it.
    SlowNetwork { duration: Micros, timeout: Micros },
}

impl Exemption {
    /// Returns the stable name used in JSON output.
    pub fn as_str(self) -> &'static str {
        match self {
            Exemption::NoQuorum => "no_quorum",
            Exemption::Refusals => "refusals",
            Exemption::TooFewChosen => "too_few_chosen",
            Exemption::ClientCutOff => "client_cut_off",
            Exemption::Unreachable(_) => "unreachable_node",
            Exemption::TooManyFaulty => "too_many_faulty",
            Exemption::PartialPartition(_) => "partial_partitions",
            Exemption::InDoubt => "reads_in_doubt",
            Exemption::Unrepaired => "unrepaired_faults",
            Exemption::Unretried => "unretried_requests",
            Exemption::RandomLoss => "random_losses",
            Exemption::ManualMode => "manual_mode",
            Exemption::SlowNetwork { .. } => "slow_network",
        }
    }

    /// Returns whether a quorum of honest nodes is in reach, so that another protocol could respond.
    pub fn is_limit_of_protocol(self) -> bool {
        matches!(
            self,
            Exemption::PartialPartition(_) | Exemption::InDoubt | Exemption::SlowNetwork { .. }
        )
    }
}

/// What a client asks of the cluster.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Demand {
    pub command: Command,
    /// The replicas that the client has chosen, if it has.
    pub replicas: Option<NodeSet>,
    /// The nodes that the client cannot reach.
    pub unreachable: NodeSet,
}

impl Demand {
    /// Creates the demand of a client that reaches every node and chooses no replicas.
    pub fn new(command: Command) -> Demand {
        Demand {
            command,
            replicas: None,
            unreachable: NodeSet::EMPTY,
        }
    }

    pub fn write(key: Key) -> Demand {
        Demand::new(Command::Write { key, value: 0 })
    }
}

/// The part of a cluster's state that decides whether it owes progress.
pub struct Conditions<'a, P: Protocol> {
    pub(crate) protocol: &'a P,
    /// The durable state of each node.
    pub(crate) durables: Vec<&'a P::Durable>,
    /// The nodes that are neither crashed nor paused.
    pub(crate) running: NodeSet,
    pub(crate) paused: NodeSet,
    pub(crate) byzantine: NodeSet,
    /// For each node, the nodes that it can send to, including itself.
    pub(crate) receivers: Vec<NodeSet>,
}

impl<'a, P: Protocol> Conditions<'a, P> {
    pub fn of(world: &'a World<P>) -> Conditions<'a, P> {
        let with_status = |status| {
            let nodes = NodeSet::all(world.protocol.size()).iter();
            nodes
                .filter(|node| world.nodes[node.index()].status == status)
                .collect()
        };
        Conditions {
            protocol: &world.protocol,
            durables: world.nodes.iter().map(|node| &node.durable).collect(),
            running: with_status(NodeStatus::Up),
            paused: with_status(NodeStatus::Paused),
            byzantine: world.byzantine_nodes(),
            receivers: world.network.reachable_sets(),
        }
    }

    /// Returns why the protocol owes no response to `demand`, or `None` if it owes one.
    pub fn exemption(&self, demand: Demand) -> Option<Exemption> {
        let mut closest = Exemption::NoQuorum;
        for group in self.groups() {
            closest = closest.max(self.exemption_of(group, demand)?);
        }
        Some(closest)
    }

    /// Returns whether the protocol owes a response to `demand`, or would but for one of its limits.
    pub fn has_quorum_for(&self, demand: Demand) -> bool {
        self.exemption(demand)
            .is_none_or(Exemption::is_limit_of_protocol)
    }

    /// Returns why the replicas need not converge, or `None` if they must. Totality, which is the
    /// convergence of a broadcast, needs no repair of the nodes that the protocol tolerates as faulty.
    pub fn convergence_exemption(&self) -> Option<Exemption> {
        if self.protocol.extensions().broadcasts.is_some() {
            let correct = self.running.union(self.paused).difference(self.byzantine);
            if !has_enough_correct_nodes(self.protocol, correct) {
                return Some(Exemption::TooManyFaulty);
            }
            return (!self.are_up_and_connected(correct)).then_some(Exemption::Unrepaired);
        }
        if !self.are_up_and_connected(NodeSet::all(self.protocol.size())) {
            return Some(Exemption::Unrepaired);
        }
        self.exemption(Demand::write(Key(0)))
    }

    /// Returns why no nodes have a quorum for a write, or `None` if some have one.
    pub(crate) fn quorum_exemption(&self) -> Option<Exemption> {
        let exemption = self.exemption(Demand::write(Key(0)));
        exemption.filter(|exemption| !exemption.is_limit_of_protocol())
    }

    /// Returns the nodes that form the quorums for a write.
    pub(crate) fn nodes_with_quorum(&self) -> NodeSet {
        let demand = Demand::write(Key(0));
        let has_quorum = |group: &NodeSet| {
            self.exemption_of(*group, demand)
                .is_none_or(Exemption::is_limit_of_protocol)
        };
        let groups = self.groups().into_iter().filter(has_quorum);
        let members = groups.map(|group| self.quorum_members(group, demand.command));
        members.fold(NodeSet::EMPTY, NodeSet::union)
    }

    /// Returns one maximal group around each running, honest node. Finding all of them is NP-hard, and
    /// missing one can only excuse a protocol.
    fn groups(&self) -> Vec<NodeSet> {
        let honest = self.running.difference(self.byzantine);
        if self.are_up_and_connected(honest) {
            return Vec::from_iter((!honest.is_empty()).then_some(honest));
        }
        let mut groups = Vec::new();
        for first in honest.iter() {
            let mut group = self.neighbors(first, honest);
            for node in group.iter() {
                if group.contains(node) {
                    group = self.neighbors(node, group);
                }
            }
            if !groups.contains(&group) {
                groups.push(group);
            }
        }
        groups
    }

    /// Returns the largest part of `group` that is a quorum in the configuration of each of its nodes,
    /// which may be empty. The rest are bystanders, such as a removed node with an old configuration.
    fn quorum_members(&self, group: NodeSet, command: Command) -> NodeSet {
        let byzantine = self.byzantine_voters(group);
        let mut members = group;
        loop {
            let voters = members.union(byzantine);
            let agrees = |node: &NodeId| self.is_quorum_at(*node, voters, command);
            let agreeing: NodeSet = members.iter().filter(agrees).collect();
            if agreeing == members {
                return members;
            }
            members = agreeing;
        }
    }

    /// Returns the running Byzantine nodes that are linked to all of `group`. They may vote, so a group
    /// that depends on them does not lack a quorum.
    fn byzantine_voters(&self, group: NodeSet) -> NodeSet {
        let is_linked = |node: &NodeId| self.neighbors(*node, group) == group;
        let byzantine = self.byzantine.intersection(self.running);
        byzantine.iter().filter(is_linked).collect()
    }

    fn is_quorum_at(&self, node: NodeId, voters: NodeSet, command: Command) -> bool {
        self.protocol
            .is_quorum_at(node, self.durable(node), voters, command)
    }

    fn exemption_of(&self, group: NodeSet, demand: Demand) -> Option<Exemption> {
        let protocol = self.protocol;
        let capabilities = protocol.capabilities();
        let members = self.quorum_members(group, demand.command);
        if members.is_empty() {
            return Some(Exemption::NoQuorum);
        }
        let voters = members.union(self.byzantine_voters(group));
        let refusals = protocol.extensions().refusals;
        let refusals = refusals.filter(|it| it.needs_yes_votes(demand.command));
        let is_willing =
            |node: &NodeId| refusals.is_none_or(|it| !it.is_refusing(self.durable(*node)));
        let willing: NodeSet = voters.iter().filter(is_willing).collect();
        let has_enough_willing = |node| self.is_quorum_at(node, willing, demand.command);
        if willing != voters && !members.iter().all(has_enough_willing) {
            return Some(Exemption::Refusals);
        }
        if let Some(chosen) = demand.replicas
            && !are_enough(protocol, demand.command, chosen.intersection(voters))
        {
            return Some(Exemption::TooFewChosen);
        }

        let heard = self.heard_by(group);
        let mut unreachable = heard.intersection(demand.unreachable).iter();
        if let Some(node) = unreachable.find(|node| protocol.accepts_requests(*node)) {
            let reached = members.difference(demand.unreachable).iter();
            let contacts = reached.filter(|node| protocol.accepts_requests(*node));
            if contacts.count() < capabilities.replies_needed.into() {
                return Some(Exemption::ClientCutOff);
            }
            return Some(Exemption::Unreachable(node));
        }
        if !self.byzantine.is_empty() && !has_enough_correct_nodes(protocol, group) {
            return Some(Exemption::TooManyFaulty);
        }
        if let Some(outsider) = heard.difference(group.union(voters)).iter().next()
            && !capabilities.tolerates_partial_partitions
        {
            return Some(Exemption::PartialPartition(outsider));
        }
        self.is_in_doubt(group, demand.command)
            .then_some(Exemption::InDoubt)
    }

    /// Returns the running nodes that can send to one of `nodes`, which includes those nodes themselves.
    pub(crate) fn heard_by(&self, nodes: NodeSet) -> NodeSet {
        let is_heard = |node: &NodeId| !self.receivers[node.index()].intersection(nodes).is_empty();
        self.running.iter().filter(is_heard).collect()
    }

    fn is_in_doubt(&self, group: NodeSet, command: Command) -> bool {
        let Command::Read { key } = command else {
            return false;
        };
        let votes = self.protocol.extensions().open_votes;
        let report = |node| Some((node, votes?.key_report(self.durable(node), key)?));
        let reports: Option<_> = group.iter().map(report).collect();
        reports.is_some_and(|reports| KeyReports(reports).write_in_doubt(self.protocol).is_some())
    }

    fn are_up_and_connected(&self, nodes: NodeSet) -> bool {
        nodes.iter().all(|node| {
            self.running.contains(node) && nodes.difference(self.receivers[node.index()]).is_empty()
        })
    }

    /// Returns the `candidates` that have a link to `node` in both directions.
    fn neighbors(&self, node: NodeId, candidates: NodeSet) -> NodeSet {
        let receivers = self.receivers[node.index()].intersection(candidates);
        let can_reply = |other: &NodeId| self.receivers[other.index()].contains(node);
        receivers.iter().filter(can_reply).collect()
    }

    fn durable(&self, node: NodeId) -> &'a P::Durable {
        self.durables[node.index()]
    }
}
