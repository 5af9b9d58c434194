//! Chooses which replicas a coordinator contacts, and in which order.
//!
//! The random order is a hash of the request and the run's seed instead of an RNG stream, so a
//! request contacts the same replicas on every platform.

use quorate_core::ids::{NodeId, NodeSet};

use super::{Choice, Operation, Register, Stage, Turn};

impl Turn<'_, Register> {
    /// Returns the replicas to contact at the start of a phase.
    pub(super) fn first_asked(&self, op: &Operation) -> NodeSet {
        let open = self.config.replicas_of(op.key).difference(op.replied);
        if self.config.choice == Choice::All {
            return open;
        }
        let missing = op.need(self.config).saturating_sub(op.replied.len());
        let count = missing.saturating_add(self.config.spare);
        let ranked = self.ranked(op, open).into_iter();
        ranked.take(count.into()).collect()
    }

    /// Returns the best replica that has not been contacted yet.
    pub(super) fn one_more(&self, op: &Operation) -> Option<NodeId> {
        let rest = self.config.replicas_of(op.key).difference(op.asked);
        self.ranked(op, rest).first().copied()
    }

    /// Sorts nodes by preference, breaking ties pseudo-randomly.
    fn ranked(&self, op: &Operation, among: NodeSet) -> Vec<NodeId> {
        let stores = u64::from(matches!(op.stage, Stage::Store(_)));
        let request = u64::from(op.id.client.0) << 40 | u64::from(op.id.number) << 8;
        let lot =
            |node: NodeId| stir(self.config.lot ^ (request << 1 | stores << 8 | u64::from(node.0)));
        let rank = |node: NodeId| match self.config.choice {
            Choice::All | Choice::Random => 0,
            Choice::LeastLoaded => {
                let operations = self.volatile.operations.values();
                operations.filter(|op| op.silent().contains(node)).count()
            }
            // The coordinator itself is not in the list and ranks first.
            Choice::Nearest => self.place_of(node).map_or(0, |place| place + 1),
        };
        let mut nodes: Vec<NodeId> = among.iter().collect();
        nodes.sort_by_cached_key(|&node| (rank(node), lot(node)));
        nodes
    }

    fn place_of(&self, node: NodeId) -> Option<usize> {
        self.volatile.near.iter().position(|near| *near == node)
    }

    /// Moves a node that replied first to the front of the proximity order.
    pub(super) fn is_near(&mut self, node: NodeId) {
        if let Some(place) = self.place_of(node) {
            self.volatile.near[..=place].rotate_right(1);
        }
    }

    /// Moves nodes that timed out to the back of the proximity order.
    pub(super) fn are_far(&mut self, nodes: NodeSet) {
        for node in nodes.iter() {
            if let Some(place) = self.place_of(node) {
                self.volatile.near[place..].rotate_left(1);
            }
        }
    }
}

/// Mixes the bits of `z`, so that consecutive requests choose different replicas.
pub(super) fn stir(mut z: u64) -> u64 {
    z = z.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    z ^= z >> 29;
    z = z.wrapping_mul(0xd6e8_feb8_6659_fd93);
    z ^ z >> 32
}
