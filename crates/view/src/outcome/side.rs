//! Whether one side of the network can serve requests now, regardless of earlier requests.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::placement::{Access, PartialAccess};
use quorate_protocol_api::view_model::{Counting, ProtocolInfo};
use quorate_run::fault_history::Change;
use quorate_run::probe::Diagnosis;
use quorate_run::{RequestState, Run, WriteFate};

use super::order::older_writes;
use super::{Answer, Reach, Severity};
use crate::facts::leaders::last_election_before;
use crate::facts::{LinkFault, Side, Standing};

/// Whether one side of the network can serve requests after the last fault or repair, and the facts behind
/// that.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Condition {
    pub cause: Change,
    pub availability: SideAvailability,
    /// The key to which the availability refers, or `None` if it is the same for all keys.
    pub key: Option<Key>,
    /// The voters that are running on this side.
    pub running: NodeSet,
    /// The nodes without a vote that are running on this side. They may be gaining one.
    pub running_non_voters: NodeSet,
    /// The running voters that the collector of the next request reaches. It is `None` if that depends on which
    /// client makes the request.
    pub reached: Option<NodeSet>,
    /// What the cut links within the side mean for the next request. It is `None` if something else decides.
    pub reach: Option<Reach>,
    /// The number of running nodes on this side that vote no.
    pub refusing: u8,
    /// The number of voters in the whole cluster.
    pub voters: u8,
    /// Whether some nodes of the cluster have no vote.
    pub has_non_voters: bool,
    /// Whether the running voters store no data, so that even all their votes would not help.
    pub lacks_data: bool,
    /// Whether a quorum is a plain majority of the voters.
    pub needs_majority: bool,
    /// Whether there are other sides.
    pub is_partitioned: bool,
    /// The number of links within the side that are cut in at least one direction.
    pub cut_links: u32,
    /// The node that acts as leader on this side, if any.
    pub leader: Option<NodeId>,
    /// Whether `leader` has taken over since the last fault or repair.
    pub is_leader_new: bool,
}

/// Whether a side can serve requests, and if not, why.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum SideAvailability {
    /// A guarantee has been violated, which no repair undoes. The payload is its name.
    Violated(TextKey),
    NoQuorum,
    /// The side has a read quorum or a write quorum, but not both.
    Partial(PartialAccess),
    /// No write commits, for a reason other than the number of nodes.
    Blocked,
    /// The side has no leader, and elects none until something is repaired.
    NoElection,
    /// The side has a quorum, but has yet to elect a leader.
    NoLeader,
    /// The running nodes are a quorum. If links between them are cut, see [`Condition::reach`].
    Quorum,
    /// No fault is left. The payload says how many replicas have caught up, and is `None` before the first write.
    Recovered(Option<Spread>),
    /// The number of nodes does not determine the availability, for example because it depends on the key.
    Unknown,
}

/// How many replicas have the latest value of a key.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Spread {
    pub value: Command,
    pub holders: u8,
    pub replicas: u8,
    /// The replicas whose value was written before the last committed write began.
    pub stale: NodeSet,
}

/// Determines the conditions of the sides at a run's cursor.
pub(crate) struct Assessor<'a> {
    pub run: &'a Run,
    pub info: &'a ProtocolInfo,
    pub sides: &'a [Side],
    pub faults: &'a [LinkFault],
    /// The recent requests, newest first.
    pub recent: &'a [RequestState],
    pub diagnosis: Option<&'a Diagnosis>,
    /// The node that the user has chosen for the next request.
    pub recipient: Option<NodeId>,
}

impl Assessor<'_> {
    /// Returns the condition of `side`, or `None` before the first fault or if the protocol's quorums are not
    /// known.
    pub(crate) fn condition(&self, side: &Side) -> Option<Condition> {
        let run = self.run;
        let cursor = self.run.cursor();
        let cause = cursor.faults.last_change?;
        self.info
            .counting
            .filter(|counting| *counting != Counting::Replies)?;
        let members = self.members();
        let voters = self.voters();
        let running = side.nodes.intersection(run.running_nodes());
        let leader = run
            .newest_leader_among(running)
            .filter(|_| self.info.has_leader);
        let cut_links = self.cut_links(side);
        let key = (!running.is_empty() && self.depends_on_key(running)).then(|| self.key());
        let availability = self.availability(running, leader, cut_links);
        let reach =
            (cut_links > 0 && !running.is_empty()).then(|| self.reach(side, running, leader));
        let (availability, reach) = self.reconcile(availability, reach);
        let collectors = self.collectors(running, leader).iter();
        let mut reached =
            collectors.map(|node| self.reached_by(node, running).intersection(voters));
        let first = reached.next().unwrap_or(NodeSet::EMPTY);
        let election = last_election_before(run, run.position().step);
        Some(Condition {
            cause,
            availability,
            key,
            running: running.intersection(voters),
            running_non_voters: running.intersection(members).difference(voters),
            reached: reached.all(|other| other == first).then_some(first),
            reach,
            refusing: running.intersection(cursor.world.refusing_nodes()).len(),
            voters: voters.len(),
            has_non_voters: voters != members,
            lacks_data: key.is_none() && self.lacks_data(running.intersection(members)),
            needs_majority: key.is_none() && cursor.is_decided_by_majority(running),
            is_partitioned: self.sides.len() > 1,
            cut_links,
            leader,
            is_leader_new: election
                .is_some_and(|(node, step)| Some(node) == leader && step >= cause.step),
        })
    }

    /// Keeps `reach` only if it explains the availability. If something else decides, neither is claimed.
    fn reconcile(
        &self,
        availability: SideAvailability,
        reach: Option<Reach>,
    ) -> (SideAvailability, Option<Reach>) {
        match availability {
            SideAvailability::Quorum if reach.is_some_and(|it| self.is_misleading(&it)) => {
                (SideAvailability::Unknown, None)
            }
            SideAvailability::Quorum => (availability, reach),
            SideAvailability::Blocked | SideAvailability::NoElection => {
                let is_cause = |it: &Reach| it.stranded.is_some() || it.short() == it.collectors;
                let has_refusers = !self.run.cursor().world.refusing_nodes().is_empty();
                (
                    availability,
                    reach.filter(|it| !has_refusers && is_cause(it)),
                )
            }
            _ => (availability, None),
        }
    }

    /// Returns whether the probe has found that the cluster would answer no new write.
    pub(crate) fn is_cluster_blocked(&self) -> bool {
        let cursor = self.run.cursor();
        let is_writable = |key: Key| {
            let mut sides = self.sides.iter();
            sides.any(|side| cursor.access(side.nodes, key).allows_writes())
        };
        // A probe calls a cluster blocked if any of its keys is.
        let has_writable_key =
            || cursor.has_quorums_per_key() && (0..Key::COUNT).map(Key).any(is_writable);
        self.diagnosis.is_some_and(|diagnosis| diagnosis.blocked) && !has_writable_key()
    }

    /// Returns all nodes except external services.
    fn members(&self) -> NodeSet {
        let protocol = self.run.protocol();
        NodeSet::all(protocol.size())
            .iter()
            .filter(|node| !protocol.is_external_service(*node))
            .collect()
    }

    pub(super) fn voters(&self) -> NodeSet {
        let voters = self.run.cursor().monitor.voters(self.run.protocol());
        voters.intersection(self.members())
    }

    fn lacks_data(&self, nodes: NodeSet) -> bool {
        let is_replica = |node: NodeId| {
            let durable = &self.run.cursor().world.nodes[node.index()].durable;
            let mut keys = (0..Key::COUNT).map(Key);
            keys.any(|key| self.run.protocol().is_replica(node, durable, key))
        };
        let is_sharded = self.run.protocol().capabilities().is_sharded;
        !is_sharded && !nodes.is_empty() && !nodes.iter().any(is_replica)
    }

    /// Returns the key that the condition is about: that of the latest request, or else the first key.
    pub(super) fn key(&self) -> Key {
        let latest = self.recent.first();
        latest.and_then(|it| it.command.key()).unwrap_or(Key(0))
    }

    /// Returns whether quorums differ by key, and the `running` nodes cannot serve every request.
    fn depends_on_key(&self, running: NodeSet) -> bool {
        let cursor = self.run.cursor();
        cursor.has_quorums_per_key() && !cursor.monitor.can_serve(self.run.protocol(), running)
    }

    fn availability(
        &self,
        running: NodeSet,
        leader: Option<NodeId>,
        cut_links: u32,
    ) -> SideAvailability {
        if let Some(property) = self.run.violated_invariant() {
            return SideAvailability::Violated(property.name);
        }
        if running.is_empty() {
            return SideAvailability::NoQuorum;
        }
        // The stage of a sharded cluster says for each key whether it has a quorum.
        if self.run.protocol().capabilities().is_sharded && self.depends_on_key(running) {
            return SideAvailability::Unknown;
        }
        let cursor = self.run.cursor();
        let key = self.key();
        let access = cursor.access(running, key);
        let is_reached = |node| cursor.access(self.reached_by(node, running), key) == access;
        match access {
            Access::Full => self.with_quorum(running, leader, cut_links),
            Access::Partial(partial) if self.collectors(running, leader).iter().all(is_reached) => {
                SideAvailability::Partial(partial)
            }
            _ if cursor.shortage_in(running, key).is_some()
                && !self.may_need_fewer(running, leader) =>
            {
                SideAvailability::NoQuorum
            }
            _ => self
                .blockage(running, leader)
                .unwrap_or(SideAvailability::Unknown),
        }
    }

    /// Returns whether a side with a leader may commit although it could not elect one.
    ///
    /// For example, Flexible Paxos may need four of five nodes for an election, but only two for a write.
    pub(super) fn may_need_fewer(&self, running: NodeSet, leader: Option<NodeId>) -> bool {
        let has_commit_quorum = self.info.intersections.iter().any(|rule| {
            rule.first.quorum != rule.second.quorum && rule.second.quorum.is_met(running)
        });
        leader.is_some() && (self.info.leader_can_commit_alone() || has_commit_quorum)
    }

    /// Returns the availability of a side if the probe has found that no write commits, and otherwise `None`.
    fn blockage(&self, running: NodeSet, leader: Option<NodeId>) -> Option<SideAvailability> {
        // A probe calls a cluster blocked if any of its keys is.
        let is_blocked = self.diagnosis?.blocked && !self.depends_on_key(running);
        is_blocked.then_some(if self.info.has_leader && leader.is_none() {
            SideAvailability::NoElection
        } else {
            SideAvailability::Blocked
        })
    }

    /// Returns the availability of a side whose running nodes are a quorum.
    fn with_quorum(
        &self,
        running: NodeSet,
        leader: Option<NodeId>,
        cut_links: u32,
    ) -> SideAvailability {
        let cursor = self.run.cursor();
        let protocol = self.run.protocol();
        let accepting = running.difference(cursor.world.refusing_nodes());
        if cursor.access(accepting, self.key()) != Access::Full {
            return SideAvailability::Blocked;
        }
        if let Some(blockage) = self.blockage(running, leader) {
            return blockage;
        }
        if self.info.has_leader && leader.is_none() {
            return SideAvailability::NoLeader;
        }
        let is_honest = cursor.world.byzantine_nodes().is_empty();
        let is_whole = accepting.len() == protocol.size() && cut_links == 0 && is_honest;
        // In manual mode, nothing recovers unless the user delivers its messages.
        if is_whole && !self.run.is_manual() {
            return SideAvailability::Recovered(self.spread(running));
        }
        // Availability may also depend on a service, the leader or a Byzantine node.
        let has_service = self.members().len() < protocol.size();
        if !is_whole && (has_service || self.info.leader_can_commit_alone() || !is_honest) {
            return SideAvailability::Unknown;
        }
        SideAvailability::Quorum
    }

    fn cut_links(&self, side: &Side) -> u32 {
        let cuts = self.faults.iter().filter(|fault| fault.cut);
        let inside = cuts.filter(|fault| side.contains(fault.from) && side.contains(fault.to));
        let mut links: Vec<(Endpoint, Endpoint)> = inside
            .map(|fault| (fault.from.min(fault.to), fault.from.max(fault.to)))
            .collect();
        links.sort_unstable();
        links.dedup();
        links.len() as u32
    }

    /// Returns how many replicas have the latest value of the most recently requested key.
    fn spread(&self, running: NodeSet) -> Option<Spread> {
        let run = self.run;
        let key = self.recent.first()?.command.key()?;
        let replicas = running.iter().filter(|node| {
            let durable = &run.cursor().world.nodes[node.index()].durable;
            run.protocol().is_replica(*node, durable, key)
                && Standing::of(run, self.info, *node).is_member()
        });
        let replicas: NodeSet = replicas.collect();
        let value_of = |node| run.local_value(node, key);
        let values: Vec<Option<u32>> = replicas.iter().map(value_of).collect();
        let holders = |value: u32| values.iter().filter(|it| **it == Some(value)).count();
        let last = self.last_committed_write(key);
        let committed = last.and_then(|last| match last.command {
            Command::Write { value, .. } => Some(value),
            _ => None,
        });
        let older = last.map_or_default(|it| older_writes(self.recent, it.invoked_at));
        let is_older = |value| older.contains(&Command::Write { key, value });
        let stale = replicas
            .iter()
            .filter(|node| value_of(*node).is_some_and(is_older));
        let candidates = values.iter().flatten().copied();
        let value = candidates.max_by_key(|value| (Some(*value) == committed, holders(*value)))?;
        Some(Spread {
            value: Command::Write { key, value },
            holders: holders(value) as u8,
            replicas: values.len() as u8,
            stale: stale.collect(),
        })
    }

    fn last_committed_write(&self, key: Key) -> Option<&RequestState> {
        let committed = self.recent.iter().filter(|request| {
            request.command.key() == Some(key)
                && request.write_fate() == Some(WriteFate::Committed)
                && Answer::of_request(request) != Some(Answer::NotSwapped)
        });
        committed.max_by_key(|request| request.fate.and_then(|write| write.position))
    }
}

impl Condition {
    /// Returns whether no fault is left, and every replica has caught up.
    pub fn has_recovered(&self) -> bool {
        matches!(self.availability, SideAvailability::Recovered(spread)
            if spread.is_none_or(|it| it.holders == it.replicas))
    }

    /// Returns whether the side is known to commit nothing until it is repaired.
    pub fn is_blocked(&self) -> bool {
        matches!(
            self.availability,
            SideAvailability::NoQuorum
                | SideAvailability::Blocked
                | SideAvailability::NoElection
                | SideAvailability::Partial(
                    PartialAccess::ReadsOnly | PartialAccess::BlockedByWriteBack
                )
        )
    }

    pub fn severity(&self) -> Severity {
        match self.availability {
            _ if let Some(reach) = self.reach => reach.severity(),
            SideAvailability::Violated(_) => Severity::Violation,
            SideAvailability::NoQuorum
            | SideAvailability::Partial(_)
            | SideAvailability::Blocked
            | SideAvailability::NoElection => Severity::Failure,
            SideAvailability::NoLeader => Severity::Pending,
            SideAvailability::Recovered(_) if self.has_recovered() => Severity::Success,
            SideAvailability::Recovered(_)
            | SideAvailability::Quorum
            | SideAvailability::Unknown => Severity::Neutral,
        }
    }

    /// Returns whether links are cut, and every voter is running on this side.
    pub(crate) fn has_only_cuts(&self) -> bool {
        self.cut_links > 0 && self.running.len() == self.voters
    }
}

/// A node that still acts as the leader, although another has taken over in a later term.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StaleLeader {
    pub node: NodeId,
    pub successor: NodeId,
}

impl StaleLeader {
    pub(crate) fn find(run: &Run, node: NodeId) -> Option<StaleLeader> {
        let term = |node: NodeId| {
            run.protocol()
                .term(&run.cursor().world.nodes[node.index()].durable)
        };
        let successor = run.cursor().monitor.last_leader()?;
        let is_stale = term(node) < term(successor)
            && run.acts_as_leader(node)
            && run.acts_as_leader(successor);
        is_stale.then_some(StaleLeader { node, successor })
    }
}
