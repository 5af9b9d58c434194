//! Chooses the repairs and failures that a probe tries, guided by the protocol's quorum rule.

use quorate_core::ids::{ClientId, NodeId, NodeSet, Peer};
use quorate_protocols::Protocol;
use quorate_protocols::view_model::Condition;
use quorate_sim::action::{Action, LinkTrouble};

use super::connectivity::Touch;
use super::{Probe, Repair, Together};

/// Clusters up to this size are probed more thoroughly.
pub(super) const SMALL: u8 = 9;

/// The number of elimination orders tried by `smallest`.
const ORDERS: usize = 8;

impl Probe {
    /// Returns the candidate single repairs, each with the actions that perform it.
    pub(super) fn repairs(&self) -> Vec<(Repair, Vec<Action>)> {
        let nodes = || (0..self.here.protocol.size()).map(NodeId);
        let touch = Touch::of(&self.here);
        // In a large cluster, only try repairs that connect a quorum.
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

    /// Returns the nodes that cannot reach a quorum and without which the others could serve.
    pub(super) fn in_vain(&self, touch: &Touch) -> NodeSet {
        let in_vain = self.taking_requests(touch.up);
        let in_vain = in_vain.difference(self.able(touch, touch.up));
        let others_can = |node: &NodeId| self.serves(touch, touch.up.without(*node));
        in_vain.iter().filter(others_can).collect()
    }

    /// Returns candidate combinations: the fewest nodes to revive with the current links, the same
    /// with all links healed, and finally everything at once.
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
            // With partial connectivity the nodes are not interchangeable.
            let mut then = touch.clone();
            then.up = touch.up.union(useful);
            let any = then.is_clear() && neighbours(useful, first.len()).into_iter().all(serves);
            found.push(self.back(mend, first, if any { useful } else { first }));
        }
        found.push(self.back(true, away, away));
        found
    }

    /// Builds the repair that revives `nodes`, reported as any that many of the set `of`.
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

    /// Returns the client-facing nodes whose individual loss leaves no connected quorum. Empty for
    /// small clusters.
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

    /// Returns the running nodes, except external services that are modeled as never failing.
    pub(super) fn can_fail(&self) -> NodeSet {
        let up = Touch::of(&self.here).up.iter();
        up.filter(|node| !self.here.protocol.never_fails(*node))
            .collect()
    }

    /// Returns sets of nodes whose failure may make the cluster unavailable, smallest first.
    pub(super) fn losses(&self) -> Vec<NodeSet> {
        let touch = Touch::of(&self.here);
        let up = self.can_fail();
        let mut losses = Vec::new();
        // With faulty links it matters which nodes fail, so try every pair.
        if !self.here.network.is_healthy() && up.len() <= SMALL {
            for one in up.iter() {
                let later = up.iter().filter(|other| *other > one);
                losses.extend(later.map(|other| NodeSet::EMPTY.with(one).with(other)));
            }
        }
        let is_fatal = |lost| !self.serves(&touch, touch.up.difference(lost));
        let fatal = smallest(up, is_fatal);
        // An established leader may keep serving where no new one could be elected.
        let first = || self.here.protocol.first_contact(ClientId(0));
        let leader = self.monitor.last_leader().unwrap_or_else(first);
        let leader = NodeSet::EMPTY.with(leader).intersection(up);
        let with_leader = fatal.iter().map(|lost| lost.union(leader));
        losses.extend(fatal.iter().copied().chain(with_leader));
        if !self.here.network.is_healthy() {
            // A deposed leader may not know it and keep serving alone.
            let leaders = self.monitor.leaders().intersection(up);
            losses.extend(fatal.iter().map(|lost| lost.union(leaders)));
            // Clients may contact only some of the nodes.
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

    /// Returns `true` if some client-facing node would reach a quorum with exactly `up` running.
    fn serves(&self, touch: &Touch, up: NodeSet) -> bool {
        !self.able(touch, up).is_empty()
    }

    /// Returns the subset of `nodes` that accepts client requests.
    pub(super) fn taking_requests(&self, nodes: NodeSet) -> NodeSet {
        let nodes = nodes.iter();
        let taking = nodes.filter(|node| self.here.protocol.takes_requests(*node));
        taking.collect()
    }

    /// Returns the client-facing nodes that would reach a quorum with exactly `up` running.
    pub(super) fn able(&self, touch: &Touch, up: NodeSet) -> NodeSet {
        let protocol = &*self.here.protocol;
        let able = touch.able(up, |group| self.monitor.can_serve(protocol, group));
        // Reaching a quorum is of no use if clients never contact the node.
        self.taking_requests(able)
    }
}

/// Returns the actions that restore a link to its configured state.
fn mend(a: Peer, b: Peer) -> [Action; 2] {
    let (from, to, both) = (a, b, true);
    let trouble = LinkTrouble::default();
    [
        Action::Mend { from, to, both },
        Action::Trouble { a, b, trouble },
    ]
}

/// Finds minimal subsets that satisfy the monotone predicate `is_enough`, smallest first, by greedy
/// elimination from several starting points. Not exhaustive.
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

/// Returns every cyclic window of `count` consecutive nodes.
pub(super) fn neighbours(nodes: NodeSet, count: u8) -> Vec<NodeSet> {
    let twice: Vec<NodeId> = nodes.iter().chain(nodes.iter()).collect();
    let from = |start| twice.iter().copied().skip(start).take(count.into());
    let starts = 0..usize::from(nodes.len());
    starts.map(|start| from(start).collect()).collect()
}

pub(super) fn in_parts(nodes: NodeSet, size: u8) -> Vec<NodeSet> {
    let listed: Vec<NodeId> = nodes.iter().collect();
    let parts = listed.chunks(usize::from(size).max(1));
    parts.map(|part| part.iter().copied().collect()).collect()
}
