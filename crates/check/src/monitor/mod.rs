//! Runtime monitor for safety properties: agreement, durability of decided values, election safety
//! and protocol-specific invariants.
//!
//! A decided value *survives* as long as every quorum contains a node that stores it durably.
//!
//! Protocols report what their nodes store and decide. The monitor checks these events against a
//! global view of all durable state and records the first violation of each property. Violations are
//! plain data, so monitoring a protocol needs none of its display code.
//!
//! Where a paper defines a property in other terms than decided commands, the protocol reports the
//! `facts` that the definition needs. A property can then have two violations: that of the paper's
//! definition, and that of a check which Quorate adds, such as the survival of decided values.

mod archive;
mod events;
mod facts;
mod monitored_run;
mod states;
mod violation;

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{Key, LogCommand};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::{PropertyId, Protocol, ProtocolEvent, Slot, SlotContent};
use quorate_sim::manual::NEVER;
use quorate_sim::world::World;

use self::archive::SlotArchive;
pub use self::events::{MonitorEvent, MonitorEvents};
use self::facts::FactHistory;
pub use self::monitored_run::MonitoredRun;
pub use self::violation::{Choice, Decision, Violation, ViolationKind};
use crate::bounded_map::BoundedMap;
use crate::predicates::{
    Membership, divergent_replicas, durability_violation, holds_value, is_same_value,
};

/// The value that was decided for a slot, and where it is stored.
#[derive(Clone, PartialEq, Debug)]
struct DecidedSlot {
    value: LogCommand,
    /// The first node to decide the value.
    decided_by: NodeId,
    /// The nodes that store the value durably.
    holders: NodeSet,
    /// The nodes that have stored the value at any time since it was decided.
    ever_held_by: NodeSet,
}

/// The state of all monitored properties. It is cloned with every snapshot.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Monitor {
    decided: BoundedMap<DecidedSlot>,
    /// The slots that are too old for `decided`. They are checked only for agreement.
    archive: SlotArchive<Decision>,
    facts: FactHistory,
    /// The first violation of each property and of its added check, in order of occurrence.
    violations: Vec<Violation>,
    /// The violations in the step being observed. Empty between steps.
    found: Vec<ViolationKind>,
    /// The leader of each recent term.
    leaders: BoundedMap<NodeId>,
    /// The number of terms that have had a leader.
    pub terms_with_leader: u64,
    membership: Option<Membership>,
    /// A node has installed a snapshot, and so has applied slots without reporting their values.
    pub has_seen_snapshot: bool,
    /// The protocol is known to have no invariants of its own.
    lacks_invariants: bool,
    /// The number of slots decided so far.
    pub commits: u64,
    /// How many of those slots hold a write.
    pub decided_writes: u64,
    /// The number of completed writes, for protocols without log slots.
    pub writes: u64,
    /// The time and node of each disk loss.
    lost_disks: Vec<(Micros, NodeId)>,
    /// The time of the last action applied to the cluster.
    pub last_action_applied_at: Micros,
    /// The time by which the messages that were in flight at the last action have arrived. Until then,
    /// a link that was slow can hold back later messages, even if it has been repaired.
    pub settled_at: Micros,
}

impl Monitor {
    /// Processes the events of the simulation step that produced `world`. Returns the violations in
    /// that step, including those of properties that were violated before.
    pub fn observe<P: Protocol>(
        &mut self,
        world: &World<P>,
        events: &[MonitorEvent],
    ) -> Vec<ViolationKind> {
        // The node whose values may have changed.
        let mut applier = None;
        for event in events {
            match *event {
                MonitorEvent::Protocol(node, ProtocolEvent::Decided { slot, log_command }) => {
                    self.on_decided(world, node, slot, log_command);
                    applier = Some(node);
                }
                MonitorEvent::Protocol(node, ProtocolEvent::Stored { slot, log_command }) => {
                    self.update_holder(world, node, slot, SlotContent::Value(log_command));
                    self.check_invariants(world, node);
                }
                MonitorEvent::Protocol(
                    node,
                    ProtocolEvent::Reverted {
                        slot,
                        log_command,
                        lost,
                    },
                ) => {
                    self.on_revoked(node, slot, log_command, lost);
                }
                MonitorEvent::Protocol(node, ProtocolEvent::Compacted { .. }) => {
                    self.rescan_durable_state(world, node);
                    self.check_invariants(world, node);
                }
                MonitorEvent::Protocol(node, ProtocolEvent::InvariantViolated) => {
                    self.check_invariants(world, node);
                }
                MonitorEvent::Protocol(node, ProtocolEvent::SnapshotInstalled { .. }) => {
                    self.rescan_durable_state(world, node);
                    self.check_invariants(world, node);
                    self.has_seen_snapshot = true;
                    applier = Some(node);
                }
                MonitorEvent::Protocol(node, ProtocolEvent::Truncated { from }) => {
                    for slot in self.decided.keys_from(from) {
                        self.update_holder(world, node, slot, SlotContent::Empty);
                    }
                }
                MonitorEvent::Protocol(
                    _,
                    ProtocolEvent::VotersCommitted {
                        below,
                        voters,
                        new_voters,
                        learners,
                    },
                ) => self.reconfigure(
                    world,
                    Membership {
                        below,
                        voters,
                        new_voters,
                        learners,
                    },
                ),
                MonitorEvent::Protocol(node, ProtocolEvent::BecameLeader { term }) => {
                    self.on_leader_elected(node, term);
                }
                MonitorEvent::Protocol(node, ProtocolEvent::Fact(fact)) => {
                    self.found
                        .extend(self.facts.observe(&*world.protocol, node, fact));
                }
                MonitorEvent::Protocol(_, ProtocolEvent::WriteCommitted { .. }) => self.writes += 1,
                MonitorEvent::Protocol(
                    _,
                    ProtocolEvent::VersionAssigned { .. }
                    | ProtocolEvent::VersionStored { .. }
                    | ProtocolEvent::Discarded { .. }
                    | ProtocolEvent::Abandoned { .. }
                    | ProtocolEvent::GaveUp { .. },
                ) => {}
                MonitorEvent::Restarted(node) => {
                    self.rescan_durable_state(world, node);
                    applier = Some(node);
                }
                MonitorEvent::DiskLost(node) => {
                    self.lost_disks.push((world.now(), node));
                    self.rescan_durable_state(world, node);
                }
                MonitorEvent::ActionApplied => {
                    self.last_action_applied_at = world.now();
                    let arrivals = world.in_flight().map(|message| message.due);
                    let arrivals = arrivals.filter(|due| *due != NEVER);
                    self.settled_at = arrivals.fold(world.now(), Micros::max);
                }
                MonitorEvent::Invoked(..) | MonitorEvent::Completed(..) => {}
            }
        }
        if let Some(node) = applier.filter(|_| self.has_seen_snapshot) {
            self.found.extend(states::find_different_state(world, node));
        }
        if !self.lacks_invariants {
            self.check_own_invariants(world);
        }
        let found = std::mem::take(&mut self.found);
        for kind in &found {
            self.record(kind, world.steps(), world.now());
        }
        found
    }

    /// Returns whether a step must be [observed](Monitor::observe) even if it has no events, because it
    /// may have changed a state that one of the protocol's own invariants reads.
    pub fn needs_every_step(&self) -> bool {
        !self.lacks_invariants
    }

    /// Returns the first violation of each property and of its
    /// [added check](ViolationKind::is_added_check), in order of occurrence.
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// Returns the first violation of `property` as its paper defines it, or else that of its added
    /// check. Consistency and liveness are checked elsewhere.
    pub fn violation(&self, property: PropertyId) -> Option<&Violation> {
        let violations = self.violations.iter();
        let of_property = violations.filter(|violation| violation.kind.property() == property);
        of_property.min_by_key(|violation| violation.kind.is_added_check())
    }

    /// Returns whether some decisions have been forgotten, so that later ones are not compared with them.
    pub fn has_forgotten_decisions(&self) -> bool {
        self.archive.has_overflowed
    }

    /// Keeps a violation if it is the first of its check.
    fn record(&mut self, kind: &ViolationKind, step: u64, at: Micros) {
        let check = |kind: &ViolationKind| (kind.property(), kind.is_added_check());
        let mut violations = self.violations.iter_mut();
        let Some(first) = violations.find(|first| check(&first.kind) == check(kind)) else {
            let kind = kind.clone();
            return self.violations.push(Violation { step, at, kind });
        };
        // If one event endangers several slots, the latest is the one that the user knows.
        if let ViolationKind::NotDurable { slot, .. } = *kind
            && first.step == step
            && matches!(first.kind, ViolationKind::NotDurable { slot: known, .. } if known < slot)
        {
            first.kind = kind.clone();
        }
    }

    /// Recomputes which decided values a node stores, after its durable state changed without
    /// per-slot events.
    fn rescan_durable_state<P: Protocol>(&mut self, world: &World<P>, node: NodeId) {
        for slot in self.decided.keys_from(0) {
            self.update_holder(world, node, slot, durable_content(world, node, slot));
        }
    }

    /// Returns the nodes that lost their disk at or before `until`.
    pub fn lost_disks(&self, until: Micros) -> NodeSet {
        let lost = self.lost_disks.iter().filter(|(at, _)| *at <= until);
        lost.map(|(_, node)| *node).collect()
    }

    fn check_invariants<P: Protocol>(&mut self, world: &World<P>, node: NodeId) {
        let durable = &world.nodes[node.index()].durable;
        let violation = world.protocol.invariant_violation(durable);
        self.found.extend(violation.map(ViolationKind::Invariant));
    }

    fn check_own_invariants<P: Protocol>(&mut self, world: &World<P>) {
        let invariants = world.protocol.invariants();
        self.lacks_invariants = invariants.is_empty();
        let nodes = states::node_states(world);
        for invariant in invariants {
            if let Err(reason) = invariant.check(&world.protocol, &nodes) {
                let property = invariant.id;
                self.found.push(ViolationKind::Own { property, reason });
            }
        }
    }

    /// Handles `ProtocolEvent::Reverted`, by which a node takes back a decision. Another value may now be
    /// decided for the slot without violating agreement. If the command is `lost`, that is a violation of its
    /// own.
    fn on_revoked(&mut self, node: NodeId, slot: Slot, log_command: LogCommand, lost: bool) {
        if self
            .decided
            .get(slot)
            .is_some_and(|decision| decision.value == log_command)
        {
            self.decided.remove(slot);
        }
        if self
            .archive
            .get(slot)
            .is_some_and(|decision| decision.value == log_command)
        {
            self.archive.set(slot, None);
        }
        if lost {
            self.found.push(ViolationKind::Reverted {
                node,
                slot,
                command: log_command.command,
            });
        }
    }

    /// Returns the leaders of all recent terms.
    pub fn leaders(&self) -> NodeSet {
        self.leaders.iter().copied().collect()
    }

    pub fn last_leader(&self) -> Option<NodeId> {
        self.leaders.last().copied()
    }

    /// Checks election safety: a term has at most one leader.
    fn on_leader_elected(&mut self, node: NodeId, term: u32) {
        let first = match self.leaders.get(term) {
            Some(first) => *first,
            None => {
                self.terms_with_leader += 1;
                self.leaders.insert(term, node);
                node
            }
        };
        if first != node {
            self.found.push(ViolationKind::TwoLeaders {
                term,
                first,
                second: node,
            });
        }
    }

    /// Checks agreement: the first decision for a slot is remembered, and each later one, by any node,
    /// must have the same value. A first decision is also checked for durability.
    ///
    /// The remembered value is replaced if a later decision contradicts it while some quorum has no copy of
    /// it. It is forgotten if a node reverts it, or if `archive` overflows.
    fn on_decided<P: Protocol>(
        &mut self,
        world: &World<P>,
        node: NodeId,
        slot: Slot,
        value: LogCommand,
    ) {
        let protocol = &*world.protocol;
        let second = Decision { node, value };
        if let Some(first) = self.archive.get(slot) {
            self.found
                .extend(disagreement(protocol, slot, first, second));
            return;
        }
        if let Some(decision) = self.decided.get(slot) {
            let first = Decision {
                node: decision.decided_by,
                value: decision.value,
            };
            let Some(violation) = disagreement(protocol, slot, first, second) else {
                return;
            };
            self.found.push(violation);
            if protocol.quorum_disjoint_from(decision.holders).is_none() {
                return;
            }
            // Some quorum has no copy of the first value, so the cluster continues with the new value. The
            // decisions in later slots are lost as well.
            self.decided.remove_from(slot);
        }
        if self.decided.is_too_old(slot) {
            return self.archive.set(slot, Some(second));
        }
        self.commits += 1;
        self.decided_writes += u64::from(value.command.is_write());
        let nodes = (0..world.protocol.size()).map(NodeId);
        let holders = nodes
            .filter(|&n| holds_value(protocol, durable_content(world, n, slot), value))
            .collect();
        let evicted = self.decided.insert(
            slot,
            DecidedSlot {
                value,
                decided_by: node,
                holders,
                ever_held_by: holders,
            },
        );
        if let Some((old_slot, old)) = evicted {
            let node = old.decided_by;
            let value = old.value;
            self.archive.set(old_slot, Some(Decision { node, value }));
        }
        self.check_durability(world, slot);
    }

    /// Records what a node durably stores for a slot.
    fn update_holder<P: Protocol>(
        &mut self,
        world: &World<P>,
        node: NodeId,
        slot: Slot,
        content: SlotContent,
    ) {
        let Some(decision) = self.decided.get_mut(slot) else {
            return;
        };
        let previous_holders = decision.holders;
        if holds_value(&*world.protocol, content, decision.value) {
            decision.holders.insert(node);
            decision.ever_held_by.insert(node);
        } else {
            decision.holders.remove(node);
        }
        if decision.holders != previous_holders {
            self.check_durability(world, slot);
        }
    }

    /// Returns the value decided for a recent slot.
    pub fn decided_value(&self, slot: Slot) -> Option<LogCommand> {
        self.decided.get(slot).map(|decision| decision.value)
    }

    /// Returns the recently decided slots with their values.
    pub(crate) fn decided_values(&self) -> impl Iterator<Item = (Slot, LogCommand)> {
        let slots = self.decided.keys_from(0).into_iter();
        slots.zip(self.decided.iter().map(|decision| decision.value))
    }

    /// Returns whether `group`, running and fully connected, can answer every request.
    pub fn can_serve<P: Protocol>(&self, protocol: &P, group: NodeSet) -> bool {
        match self.membership {
            Some(membership) => membership.is_quorum(group),
            None => protocol.can_serve(group),
        }
    }

    /// Returns the latest committed configuration, once a membership change has been committed.
    pub fn membership(&self) -> Option<Membership> {
        self.membership
    }

    /// Returns the nodes that may vote according to the latest committed configuration.
    pub fn voters<P: Protocol>(&self, protocol: &P) -> NodeSet {
        match self.membership {
            Some(membership) => membership.voters.union(membership.new_voters),
            None => protocol.initial_voters(),
        }
    }

    /// Returns a key on which two running, honest members disagree, and those two nodes.
    pub fn find_divergence<P: Protocol>(&self, world: &World<P>) -> Option<(Key, NodeId, NodeId)> {
        let is_member = |node| self.membership.is_none_or(|known| known.is_member(node));
        let nodes = (0u8..)
            .map(NodeId)
            .zip(&world.nodes)
            .filter(|(node, sim_node)| {
                sim_node.status == NodeStatus::Up && !sim_node.is_byzantine() && is_member(*node)
            })
            .map(|(node, sim_node)| (node, &sim_node.durable, &sim_node.volatile));
        divergent_replicas(&*world.protocol, nodes)
    }

    /// Adopts a newer configuration and checks that all decided values survive under it.
    fn reconfigure<P: Protocol>(&mut self, world: &World<P>, membership: Membership) {
        if !membership.supersedes(self.membership) {
            return;
        }
        self.membership = Some(membership);
        for slot in self.decided.keys_from(0) {
            self.check_durability(world, slot);
        }
    }

    /// Checks that the value decided for `slot` survives, that is, that no quorum could go on without it.
    ///
    /// For example, two of three nodes store a committed value, and one of the two loses its disk. That
    /// node and the third are then a quorum that has never heard of the value.
    fn check_durability<P: Protocol>(&mut self, world: &World<P>, slot: Slot) {
        let Some(decision) = self.decided.get(slot) else {
            return;
        };
        let holders = decision.holders;
        let protocol = &*world.protocol;
        let is_recovering =
            |node: &NodeId| protocol.is_recovering(&world.nodes[node.index()].durable);
        // Only a node that has lost its disk has anything to recover.
        let wiped = self.lost_disks.iter().map(|(_, node)| *node);
        let recovering: NodeSet = wiped.filter(is_recovering).collect();
        let byzantine = world.byzantine_nodes();
        let Some(quorum) =
            durability_violation(protocol, self.membership, holders, byzantine, recovering)
        else {
            return;
        };
        self.found.push(ViolationKind::NotDurable {
            slot,
            command: decision.value.command,
            holders,
            dropped_by: decision.ever_held_by.difference(holders),
            quorum,
        });
    }
}

/// Returns the violation of agreement if two decisions for one slot have different values. Equal commands
/// from different requests are different values, unless the protocol sets `compares_only_commands`.
fn disagreement(
    protocol: &impl Protocol,
    slot: Slot,
    first: Decision,
    second: Decision,
) -> Option<ViolationKind> {
    if is_same_value(protocol, first.value, second.value) {
        None
    } else if protocol.extensions().acceptors.is_some() {
        Some(ViolationKind::LearnersDisagree {
            slot,
            first,
            second,
        })
    } else {
        Some(ViolationKind::Disagreement {
            slot,
            first,
            second,
        })
    }
}

/// Returns what a node has on its disk for `slot`, whether or not it is running.
pub(crate) fn durable_content<P: Protocol>(
    world: &World<P>,
    node: NodeId,
    slot: Slot,
) -> SlotContent {
    world
        .protocol
        .slot_content(&world.nodes[node.index()].durable, slot)
}
