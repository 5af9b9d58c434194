//! Which nodes are asked, and in which order. Nothing here is drawn: "random" is a hash of the
//! request and the run's seed, so that the same request asks the same nodes on every machine.

use quorate_core::ids::{NodeId, NodeSet};

use super::{Choice, Operation, Register, Stage, Turn};

impl Turn<'_, Register> {
    /// The replicas that an operation asks at once.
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

    /// The best replica that was not asked yet.
    pub(super) fn one_more(&self, op: &Operation) -> Option<NodeId> {
        let rest = self.config.replicas_of(op.key).difference(op.asked);
        self.ranked(op, rest).first().copied()
    }

    /// Nodes by preference.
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
            // Nobody is nearer than oneself, who is not on the list.
            Choice::Nearest => self.place_of(node).map_or(0, |place| place + 1),
        };
        let mut nodes: Vec<NodeId> = among.iter().collect();
        nodes.sort_by_cached_key(|&node| (rank(node), lot(node)));
        nodes
    }

    fn place_of(&self, node: NodeId) -> Option<usize> {
        self.volatile.near.iter().position(|near| *near == node)
    }

    /// Whoever was the first to answer is the first to be asked from now on.
    pub(super) fn is_near(&mut self, node: NodeId) {
        if let Some(place) = self.place_of(node) {
            self.volatile.near[..=place].rotate_right(1);
        }
    }

    /// Whoever did not answer in time is the last.
    pub(super) fn are_far(&mut self, nodes: NodeSet) {
        for node in nodes.iter() {
            if let Some(place) = self.place_of(node) {
                self.volatile.near[place..].rotate_left(1);
            }
        }
    }
}

/// Mixes all bits, so that neighbouring requests ask different nodes.
pub(super) fn stir(mut z: u64) -> u64 {
    z = z.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    z ^= z >> 29;
    z = z.wrapping_mul(0xd6e8_feb8_6659_fd93);
    z ^ z >> 32
}
