//! Runtime monitor for safety properties: agreement, survival of decided values, election safety
//! and protocol-specific invariants.
//!
//! Protocols report what their nodes store and decide. The monitor checks these events against a
//! global view of all durable state and records the first violation of each property.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Decree, Key};
use quorate_core::say;
use quorate_protocols::inspect::Teach;
use quorate_protocols::view_model::Condition;
use quorate_protocols::view_model::input::Last;
use quorate_protocols::{Held, Note, Protocol, Slot};
use quorate_sim::world::{NodeSlot, World};

use crate::bounded_map::Latest;
use crate::predicates::{Membership, divergent_replicas, preserves, survival_violation};

/// An occurrence within a simulation step that is relevant to a property.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Fact {
    Noted(NodeId, Note),
    Started(NodeId),
    DiskLost(NodeId),
    /// An action was applied to the cluster.
    Disturbed,
}

/// A property violation and the step and time at which it occurred.
#[derive(Clone, PartialEq, Debug)]
pub struct Break {
    pub step: u64,
    pub at: Micros,
    pub why: Say,
}

#[derive(Clone, PartialEq, Debug)]
struct Watched {
    decree: Decree,
    /// The first node to decide the value.
    first: NodeId,
    /// The nodes that store the value durably.
    holders: NodeSet,
}

/// The state of all monitored properties. It is cloned with every snapshot.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Monitor {
    decided: Latest<Watched>,
    /// Two different values were decided for one slot.
    pub agreement: Option<Break>,
    /// A quorum existed in which no node stored a decided value.
    pub survival: Option<Break>,
    /// The slot that the `survival` message refers to.
    unsafe_slot: Slot,
    /// A node's durable state violated a protocol-specific invariant.
    pub unsound: Option<Break>,
    /// A decision was revoked and its value lost.
    pub taken_back: Option<Break>,
    /// The leader of each recent term.
    leaders: Latest<NodeId>,
    /// Two nodes were leader in the same term.
    pub one_leader: Option<Break>,
    /// The number of terms that have had a leader.
    pub led: u64,
    membership: Option<Membership>,
    /// The number of slots decided so far.
    pub commits: u64,
    /// The number of completed writes, for protocols without log slots.
    pub writes: u64,
    /// The most recent such write.
    written: Option<Command>,
    lost_disks: Vec<(Micros, NodeId)>,
    /// The time of the last action applied to the cluster.
    pub calm_since: Micros,
}

impl Monitor {
    /// Processes the events of the simulation step that produced `world`.
    pub fn take_in<P: Teach>(&mut self, world: &World<P>, facts: &[Fact]) {
        for fact in facts {
            match *fact {
                Fact::Noted(node, Note::Decided { slot, decree }) => {
                    self.on_decided(world, node, slot, decree);
                }
                Fact::Noted(node, Note::Holds { slot, decree }) => {
                    self.hold(world, node, slot, Held::Value(decree));
                    self.judge_disk(world, node);
                }
                Fact::Noted(node, Note::TakenBack { slot, decree, lost }) => {
                    self.on_revoked(world, node, (slot, decree), lost);
                }
                Fact::Noted(node, Note::Settled { .. }) => {
                    self.look_at_disk(world, node);
                    self.judge_disk(world, node);
                }
                Fact::Noted(node, Note::Cleared { from }) => {
                    for slot in self.decided.numbers(from) {
                        self.hold(world, node, slot, Held::Nothing);
                    }
                }
                Fact::Noted(
                    _,
                    Note::Voters {
                        below,
                        voters,
                        joining,
                    },
                ) => self.reconfigure(
                    world,
                    Membership {
                        below,
                        voters,
                        joining,
                    },
                ),
                Fact::Noted(node, Note::Leads { term }) => self.leads(world, node, term),
                Fact::Noted(_, Note::Wrote { command }) => {
                    self.writes += 1;
                    self.written = Some(command);
                }
                Fact::Noted(_, Note::Dropped { .. } | Note::GaveUp { .. }) => {}
                Fact::Started(node) => self.look_at_disk(world, node),
                Fact::DiskLost(node) => {
                    self.lost_disks.push((world.now(), node));
                    self.look_at_disk(world, node);
                }
                Fact::Disturbed => self.calm_since = world.now(),
            }
        }
    }

    /// Recomputes which decided values a node stores, after its durable state changed without
    /// per-slot events.
    fn look_at_disk<P: Teach>(&mut self, world: &World<P>, node: NodeId) {
        for slot in self.decided.numbers(0) {
            self.hold(world, node, slot, disk(world, node, slot));
        }
    }

    /// Returns the nodes that lost their disk at or before `until`.
    pub fn lost_disks(&self, until: Micros) -> NodeSet {
        let lost = self.lost_disks.iter().filter(|(at, _)| *at <= until);
        lost.map(|(_, node)| *node).collect()
    }

    fn judge_disk<P: Protocol>(&mut self, world: &World<P>, node: NodeId) {
        let durable = &world.nodes[node.index()].durable;
        if let (None, Some(why)) = (&self.unsound, world.protocol.unsound(durable)) {
            self.unsound = Some(Break {
                step: world.steps(),
                at: world.now(),
                why,
            });
        }
    }

    /// Handles a revoked decision. Another value may now be decided for the slot without violating
    /// agreement.
    fn on_revoked<P: Teach>(
        &mut self,
        world: &World<P>,
        node: NodeId,
        (slot, decree): (Slot, Decree),
        lost: bool,
    ) {
        if self
            .decided
            .get(slot)
            .is_some_and(|watched| watched.decree == decree)
        {
            self.decided.remove(slot);
        }
        if lost && self.taken_back.is_none() {
            let place = world.protocol.labels().slot_label(slot);
            self.taken_back = Some(Break {
                step: world.steps(),
                at: world.now(),
                why: say!(
                    "broken.final",
                    who = node,
                    what = decree.command,
                    place = place
                ),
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

    fn leads<P: Protocol>(&mut self, world: &World<P>, node: NodeId, term: u32) {
        let first = match self.leaders.get(term) {
            Some(first) => *first,
            None => {
                self.led += 1;
                self.leaders.insert(term, node);
                node
            }
        };
        if first != node && self.one_leader.is_none() {
            self.one_leader = Some(Break {
                step: world.steps(),
                at: world.now(),
                why: say!("broken.one_leader", one = first, other = node, term = term),
            });
        }
    }

    fn on_decided<P: Teach>(&mut self, world: &World<P>, node: NodeId, slot: Slot, decree: Decree) {
        if let Some(watched) = self.decided.get(slot) {
            if watched.decree == decree {
                return;
            }
            if self.agreement.is_none() {
                let why = say!(
                    "broken.agreement",
                    one = watched.first,
                    this = world.protocol.labels().decision_label(watched.decree),
                    other = node,
                    that = world.protocol.labels().decision_label(decree),
                    place = world.protocol.labels().slot_label(slot),
                );
                self.agreement = Some(Break {
                    step: world.steps(),
                    at: world.now(),
                    why,
                });
            }
            if world
                .protocol
                .could_go_on_without(watched.holders)
                .is_none()
            {
                return;
            }
            // The first value was not on a quorum, so the cluster continues with the new one and
            // the later slots are lost as well.
            self.decided.forget(slot);
        }
        if self.decided.is_past(slot) {
            return; // older than every tracked slot
        }
        self.commits += 1;
        let all = (0..world.protocol.size()).map(NodeId);
        let holders = all
            .filter(|&n| preserves(disk(world, n, slot), decree))
            .collect();
        self.decided.insert(
            slot,
            Watched {
                decree,
                first: node,
                holders,
            },
        );
        self.check_copies(world, slot);
    }

    /// Records what a node durably stores for a slot.
    fn hold<P: Teach>(&mut self, world: &World<P>, node: NodeId, slot: Slot, held: Held) {
        let Some(watched) = self.decided.get_mut(slot) else {
            return;
        };
        let before = watched.holders;
        if preserves(held, watched.decree) {
            watched.holders.insert(node);
        } else {
            watched.holders.remove(node);
        }
        if watched.holders != before {
            self.check_copies(world, slot);
        }
    }

    /// Returns the most recently decided client command and the nodes that store it.
    pub fn last<P: Protocol>(&self, world: &World<P>) -> Option<Last> {
        if let Some(Command::Write { key, value }) = self.written {
            return Some(written(world, key, value));
        }
        let mut latest = self.decided.numbers(0).into_iter().rev();
        latest.find_map(|slot| {
            let watched = self.decided.get(slot)?;
            watched.decree.request?;
            Some(Last {
                slot: Some(slot),
                decree: watched.decree,
                holders: watched.holders,
            })
        })
    }

    /// Returns whether `group`, running and fully connected, can answer every request.
    pub fn can_serve<P: Protocol>(&self, protocol: &P, group: NodeSet) -> bool {
        match self.membership {
            Some(membership) => membership.is_quorum(group),
            None => protocol.can_serve(group),
        }
    }

    /// Returns a key on which two running, honest voters disagree, and those two nodes.
    pub fn apart<P: Protocol>(&self, world: &World<P>) -> Option<(Key, NodeId, NodeId)> {
        let is_voter = |node| self.membership.is_none_or(|it| it.voters.contains(node));
        let nodes = (0u8..)
            .map(NodeId)
            .zip(&world.nodes)
            .filter(|(node, slot)| {
                slot.condition == Condition::Up && !slot.lies() && is_voter(*node)
            })
            .map(|(node, slot)| (node, &slot.durable, &slot.volatile));
        divergent_replicas(&*world.protocol, nodes)
    }

    /// Adopts a newer configuration and checks that all decided values survive under it.
    fn reconfigure<P: Teach>(&mut self, world: &World<P>, membership: Membership) {
        if !membership.supersedes(self.membership) {
            return;
        }
        self.membership = Some(membership);
        for slot in self.decided.numbers(0) {
            self.check_copies(world, slot);
        }
    }

    fn check_copies<P: Teach>(&mut self, world: &World<P>, slot: Slot) {
        // Keep the time of the first violation but describe the highest affected slot, since
        // earlier slots may have been replicated by now.
        if self.survival.is_some() && slot <= self.unsafe_slot {
            return;
        }
        let Some(watched) = self.decided.get(slot) else {
            return;
        };
        let holders = watched.holders;
        let Some(group) =
            survival_violation(&*world.protocol, self.membership, holders, world.liars())
        else {
            return;
        };
        let what = watched.decree.command;
        let why = if holders.is_empty() {
            say!(
                "broken.survival.none",
                what = what,
                place = world.protocol.labels().slot_label(slot)
            )
        } else {
            say!(
                "broken.survival",
                what = what,
                place = world.protocol.labels().slot_label(slot),
                holders = holders,
                group = group,
            )
        };
        let (step, at) = match &self.survival {
            Some(first) => (first.step, first.at),
            None => (world.steps(), world.now()),
        };
        self.unsafe_slot = slot;
        self.survival = Some(Break { step, at, why });
    }
}

/// Returns the nodes that store a write, for protocols without log slots. If a concurrent write has
/// overwritten it everywhere, reports the most widely stored value instead.
fn written<P: Protocol>(world: &World<P>, key: Key, value: u32) -> Last {
    let stored = |slot: &NodeSlot<P>| world.protocol.stored(&slot.durable, &slot.volatile, key);
    let stored: Vec<Option<u32>> = world.nodes.iter().map(stored).collect();
    let holders = |value: u32| -> NodeSet {
        let nodes = (0u8..).map(NodeId).zip(&stored);
        let have = nodes.filter(|(_, held)| **held == Some(value));
        have.map(|(node, _)| node).collect()
    };
    let there = stored.iter().flatten().copied();
    let there = there.max_by_key(|held| (*held == value, holders(*held).len()));
    let value = there.unwrap_or(value);
    let command = Command::Write { key, value };
    Last {
        slot: None,
        decree: Decree {
            request: None,
            command,
        },
        holders: holders(value),
    }
}

fn disk<P: Protocol>(world: &World<P>, node: NodeId, slot: Slot) -> Held {
    world
        .protocol
        .held(&world.nodes[node.index()].durable, slot)
}
