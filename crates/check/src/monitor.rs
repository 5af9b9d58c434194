//! The promises about decisions, watched event by event. A protocol notes what its nodes wrote
//! and decided; the monitor holds that against what was promised, and remembers the first break
//! with its reason. It stands outside the nodes and sees all disks, as no node can.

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

/// Something that happened in one event and matters to a promise.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Fact {
    Noted(NodeId, Note),
    Started(NodeId),
    DiskLost(NodeId),
    /// Somebody did something to the cluster.
    Disturbed,
}

/// How a promise was broken.
#[derive(Clone, PartialEq, Debug)]
pub struct Break {
    pub step: u64,
    pub at: Micros,
    pub why: Say,
}

/// What is watched about one decided slot.
#[derive(Clone, PartialEq, Debug)]
struct Watched {
    decree: Decree,
    first: NodeId,
    /// Whose disks hold it.
    holders: NodeSet,
}

/// The state of all promises. A plain value: it is part of every snapshot.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Monitor {
    decided: Latest<Watched>,
    pub agreement: Option<Break>,
    pub survival: Option<Break>,
    /// The latest slot that it is about.
    unsafe_slot: Slot,
    /// Something stands where it cannot.
    pub unsound: Option<Break>,
    /// The first decision that was taken back.
    pub taken_back: Option<Break>,
    /// Who led in each of the latest terms.
    leaders: Latest<NodeId>,
    pub one_leader: Option<Break>,
    /// How many terms had a leader so far.
    pub led: u64,
    membership: Option<Membership>,
    /// Slots decided so far.
    pub commits: u64,
    /// Writes without a slot that enough nodes hold, and the last of them.
    pub writes: u64,
    written: Option<Command>,
    /// Whose disks were lost, and when.
    lost_disks: Vec<(Micros, NodeId)>,
    /// Since when nobody has done anything to the cluster.
    pub calm_since: Micros,
}

impl Monitor {
    /// Takes in what happened in the event that led to `world`.
    pub fn take_in<P: Teach>(&mut self, world: &World<P>, facts: &[Fact]) {
        for fact in facts {
            match *fact {
                Fact::Noted(node, Note::Decided { slot, decree }) => {
                    self.decided(world, node, slot, decree);
                }
                Fact::Noted(node, Note::Holds { slot, decree }) => {
                    self.hold(world, node, slot, Held::Value(decree));
                    self.judge_disk(world, node);
                }
                Fact::Noted(node, Note::TakenBack { slot, decree, lost }) => {
                    self.taken_back(world, node, (slot, decree), lost);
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

    /// What a disk holds has changed without a step of its node.
    fn look_at_disk<P: Teach>(&mut self, world: &World<P>, node: NodeId) {
        for slot in self.decided.numbers(0) {
            self.hold(world, node, slot, disk(world, node, slot));
        }
    }

    /// Whose disks were lost until then.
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

    /// What stands in this slot now may be decided in its place.
    fn taken_back<P: Teach>(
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

    /// Everybody who has led.
    pub fn leaders(&self) -> NodeSet {
        self.leaders.iter().copied().collect()
    }

    /// Who was the last to lead.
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

    fn decided<P: Teach>(&mut self, world: &World<P>, node: NodeId, slot: Slot, decree: Decree) {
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
            // Too few had the first, and the cluster goes on with this: what came after it is gone, too.
            self.decided.forget(slot);
        }
        if self.decided.is_past(slot) {
            return; // older than anything watched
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

    /// A disk now holds this for a slot.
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

    /// What clients asked for and was decided last, and whose disks hold it.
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
        // Broken is broken; of what could have been lost the latest is told, as others may have the rest
        // by now.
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

/// Who has a value that was written without a slot. Of two writes at the same time the one that was done
/// last may have lost: then it is the value that most nodes have.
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
