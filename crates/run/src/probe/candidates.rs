//! What is worth trying: single repairs, several together, and losses. Which nodes have to be there
//! together is taken from what a protocol says of groups that can serve.

use quorate_core::ids::{ClientId, NodeId, NodeSet, Peer};
use quorate_protocols::Protocol;
use quorate_protocols::view_model::Condition;
use quorate_sim::action::{Action, LinkTrouble};

use super::connectivity::Touch;
use super::{Probe, Repair, Together};

/// In clusters up to this size more is tried.
pub(super) const SMALL: u8 = 9;

/// So many orders of leaving nodes out are tried.
const ORDERS: usize = 8;

impl Probe {
    /// Every single thing that can be put right, and what is done for it.
    pub(super) fn repairs(&self) -> Vec<(Repair, Vec<Action>)> {
        let nodes = || (0..self.here.protocol.size()).map(NodeId);
        let touch = Touch::of(&self.here);
        // In a large cluster only that is tried which brings enough nodes in touch with each other.
        let is_small = self.here.protocol.size() <= SMALL;
        let back = |node: &NodeId| is_small || self.serves(&touch, touch.up.with(*node));
        let back = nodes().filter(back).filter_map(|node| {
            let repair = match self.here.nodes[node.index()].condition {
                Condition::Up => return None,
                Condition::Down => Repair::Restart(node),
                Condition::Paused => Repair::Resume(node),
            };
            Some((repair, vec![self.revive(node)]))
        });
        let mut repairs: Vec<_> = back.collect();
        let faults = self.here.network.faults();
        if !faults.is_empty() {
            repairs.push((Repair::MendAll, vec![Action::HealAll]));
        }
        let able = self.able(&touch, touch.up);
        let helps = |node: &NodeId| is_small || self.able(&touch.mended(*node), touch.up) != able;
        let clients = self.here.clients.iter();
        let clients = clients.map(|slot| Peer::Client(slot.client.id));
        for peer in nodes().filter(helps).map(Peer::Node).chain(clients) {
            let its = faults.iter().filter(|(a, b, ..)| *a == peer || *b == peer);
            let deeds: Vec<Action> = its.flat_map(|(a, b, ..)| mend(*a, *b)).collect();
            if !deeds.is_empty() {
                repairs.push((Repair::Mend(peer), deeds));
            }
        }
        let killed = self.in_vain(&touch).iter();
        repairs.extend(killed.map(|node| (Repair::Kill(node), vec![Action::Kill(node)])));
        repairs
    }

    /// The nodes that are not in touch with enough others, where others could go on without them.
    pub(super) fn in_vain(&self, touch: &Touch) -> NodeSet {
        let in_vain = self.taking_requests(touch.up);
        let in_vain = in_vain.difference(self.able(touch, touch.up));
        let others_can = |node: &NodeId| self.serves(touch, touch.up.without(*node));
        in_vain.iter().filter(others_can).collect()
    }

    /// How many nodes have to come back, with the links as they are or else all mended; and last,
    /// everything at once.
    pub(super) fn repairs_together(&self) -> Vec<(Together, Vec<Action>)> {
        let mut healed = self.here.clone();
        healed.network.heal();
        let touch = Touch::of(&self.here);
        let away = NodeSet::all(self.here.protocol.size()).difference(touch.up);
        let mut found = Vec::new();
        for (mend, touch) in [(false, touch), (true, Touch::of(&healed))] {
            let serves = |back: NodeSet| self.serves(&touch, touch.up.union(back));
            let ways = smallest(away, serves);
            let Some(first) = ways.first().copied() else {
                continue;
            };
            let as_few = ways.into_iter().filter(|way| way.len() == first.len());
            let useful = as_few.fold(first, NodeSet::union);
            // Where not all would hear each other, it matters who comes back.
            let mut then = touch.clone();
            then.up = touch.up.union(useful);
            let any = then.is_clear() && neighbours(useful, first.len()).into_iter().all(serves);
            found.push(self.back(mend, first, if any { useful } else { first }));
        }
        found.push(self.back(true, away, away));
        found
    }

    /// These nodes come back, instead of whom it could as well be others `of` some.
    fn back(&self, mend: bool, nodes: NodeSet, of: NodeSet) -> (Together, Vec<Action>) {
        let is_paused = |node: NodeId| self.here.nodes[node.index()].condition == Condition::Paused;
        let together = Together {
            mend: mend && !self.here.network.is_healthy(),
            count: nodes.len(),
            of,
            paused: of.iter().any(is_paused),
        };
        let mended = mend.then_some(Action::HealAll).into_iter();
        let revived = nodes.iter().map(|node| self.revive(node));
        (together, mended.chain(revived).collect())
    }

    /// In a large cluster: the nodes without any of whom too few are left in touch with each other.
    pub(super) fn needed(&self) -> NodeSet {
        let touch = Touch::of(&self.here);
        let is_large = self.here.protocol.size() > SMALL;
        if !is_large || !self.serves(&touch, touch.up) {
            return NodeSet::EMPTY;
        }
        let is_needed = |node: &NodeId| !self.serves(&touch, touch.up.without(*node));
        let needed = touch.up.iter().filter(is_needed).collect();
        self.taking_requests(needed)
    }

    /// The nodes that are up, but for services that stand for something that never fails.
    pub(super) fn can_fail(&self) -> NodeSet {
        let up = Touch::of(&self.here).up.iter();
        up.filter(|node| !self.here.protocol.never_fails(*node))
            .collect()
    }

    /// Sets of nodes whose loss the cluster may not survive, the smallest first.
    pub(super) fn losses(&self) -> Vec<NodeSet> {
        let touch = Touch::of(&self.here);
        let up = self.can_fail();
        let mut losses = Vec::new();
        // Where some links are cut it matters who fails.
        if !self.here.network.is_healthy() && up.len() <= SMALL {
            for one in up.iter() {
                let later = up.iter().filter(|other| *other > one);
                losses.extend(later.map(|other| NodeSet::EMPTY.with(one).with(other)));
            }
        }
        let is_fatal = |lost| !self.serves(&touch, touch.up.difference(lost));
        let fatal = smallest(up, is_fatal);
        // Who leads may go on where nobody could take over.
        let first = || self.here.protocol.first_contact(ClientId(0));
        let leader = self.monitor.last_leader().unwrap_or_else(first);
        let leader = NodeSet::EMPTY.with(leader).intersection(up);
        let with_leader = fatal.iter().map(|lost| lost.union(leader));
        losses.extend(fatal.iter().copied().chain(with_leader));
        if !self.here.network.is_healthy() {
            // One that was replaced may not know, and go on alone.
            let leaders = self.monitor.leaders().intersection(up);
            losses.extend(fatal.iter().map(|lost| lost.union(leaders)));
            // Clients turn to some nodes only.
            let asked = self.taking_requests(up);
            losses.extend((asked != up).then_some(asked));
        }
        losses.retain(|lost| !lost.is_empty());
        losses.sort_by_key(|lost| lost.len());
        losses.dedup();
        losses
    }

    fn revive(&self, node: NodeId) -> Action {
        match self.here.nodes[node.index()].condition {
            Condition::Paused => Action::Resume(node),
            Condition::Up | Condition::Down => Action::Restart(node),
        }
    }

    /// Whether any of these nodes would be in touch with enough others of them.
    fn serves(&self, touch: &Touch, up: NodeSet) -> bool {
        !self.able(touch, up).is_empty()
    }

    /// Those of these nodes that clients turn to.
    pub(super) fn taking_requests(&self, nodes: NodeSet) -> NodeSet {
        let nodes = nodes.iter();
        let taking = nodes.filter(|node| self.here.protocol.takes_requests(*node));
        taking.collect()
    }

    /// Those of these nodes that would be in touch with enough others of them.
    pub(super) fn able(&self, touch: &Touch, up: NodeSet) -> NodeSet {
        let protocol = &*self.here.protocol;
        let able = touch.able(up, |group| self.monitor.can_serve(protocol, group));
        // Others may talk to all who are needed, and yet nobody gets to them.
        self.taking_requests(able)
    }
}

/// A link is as the settings say again.
fn mend(a: Peer, b: Peer) -> [Action; 2] {
    let (from, to, both) = (a, b, true);
    let trouble = LinkTrouble::default();
    [
        Action::Mend { from, to, both },
        Action::Trouble { a, b, trouble },
    ]
}

/// The smallest sets of these nodes that are enough for something, as far as they are found by leaving
/// out one node after the other, beginning here and there. More nodes are never worse.
fn smallest(nodes: NodeSet, is_enough: impl Fn(NodeSet) -> bool) -> Vec<NodeSet> {
    if !is_enough(nodes) {
        return Vec::new();
    }
    let listed: Vec<NodeId> = nodes.iter().collect();
    let without_some = |first: usize| {
        let (before, after) = listed.split_at(first);
        after.iter().chain(before).fold(nodes, |left, node| {
            let fewer = left.without(*node);
            if is_enough(fewer) { fewer } else { left }
        })
    };
    let starts = (0..listed.len()).step_by(listed.len().div_ceil(ORDERS).max(1));
    let mut sets: Vec<NodeSet> = starts.map(without_some).collect();
    sets.sort_by_key(|set| (set.len(), *set));
    sets.dedup();
    sets
}

/// So many of these nodes that follow each other, beginning with each.
pub(super) fn neighbours(nodes: NodeSet, count: u8) -> Vec<NodeSet> {
    let twice: Vec<NodeId> = nodes.iter().chain(nodes.iter()).collect();
    let from = |start| twice.iter().copied().skip(start).take(count.into());
    let starts = 0..usize::from(nodes.len());
    starts.map(|start| from(start).collect()).collect()
}

/// All of these nodes, so many at a time.
pub(super) fn in_parts(nodes: NodeSet, size: u8) -> Vec<NodeSet> {
    let listed: Vec<NodeId> = nodes.iter().collect();
    let parts = listed.chunks(usize::from(size).max(1));
    parts.map(|part| part.iter().copied().collect()).collect()
}
