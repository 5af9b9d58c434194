//! Chooses which replicas a coordinator contacts, and in which order.
//!
//! The random order is a hash of the request and the run's seed instead of an RNG stream, so a
//! request contacts the same replicas on every platform.

use quorate_core::ids::{NodeId, NodeSet};

use super::{OpPhase, Operation, Register, ReplicaSelection, StepContext};

impl StepContext<'_, Register> {
    /// Returns all replicas that the current phase may contact.
    pub(super) fn replicas_to_ask(&self, op: &Operation) -> NodeSet {
        if let Some(chosen) = op.chosen_replicas() {
            return chosen;
        }
        let replicas = self.config.replicas_of(self.durable.ring, op.key);
        match op.phase {
            OpPhase::Store(_) => replicas,
            OpPhase::Query | OpPhase::Answered => {
                replicas.intersection(self.config.query_scope(self.me))
            }
        }
    }

    /// Returns the replicas to contact at the start of a phase.
    pub(super) fn initial_targets(&self, op: &Operation) -> NodeSet {
        let candidates = self.replicas_to_ask(op).difference(op.replied);
        if self.config.selection == ReplicaSelection::All || op.chosen_replicas().is_some() {
            return candidates;
        }
        let missing = op
            .quorum(self.config)
            .min_size()
            .saturating_sub(op.replied.len());
        let count = missing.saturating_add(self.config.extra_replicas);
        let ranked = self.ranked(op, candidates).into_iter();
        ranked.take(count.into()).collect()
    }

    /// Returns the best replica that has not been contacted yet.
    pub(super) fn next_target(&self, op: &Operation) -> Option<NodeId> {
        let candidates = self.replicas_to_ask(op).difference(op.contacted);
        self.ranked(op, candidates).first().copied()
    }

    /// Sorts nodes by preference, breaking ties pseudo-randomly.
    fn ranked(&self, op: &Operation, candidates: NodeSet) -> Vec<NodeId> {
        let is_store_phase = u64::from(matches!(op.phase, OpPhase::Store(_)));
        // Pack the request, phase and node into disjoint bits, so that each combination hashes
        // differently.
        let request = u64::from(op.id.client.0) << 40 | u64::from(op.id.number) << 8;
        let tie_breaker = |node: NodeId| {
            mix(self.config.seed ^ (request << 1 | is_store_phase << 8 | u64::from(node.0)))
        };
        let rank = |node: NodeId| match self.config.selection {
            ReplicaSelection::All | ReplicaSelection::Random => 0,
            ReplicaSelection::LeastLoaded => {
                let operations = self.volatile.operations.values();
                operations
                    .filter(|op| op.unanswered().contains(node))
                    .count()
            }
            // The coordinator itself is not in the list and ranks first.
            ReplicaSelection::Nearest => self.proximity_rank(node).map_or(0, |index| index + 1),
        };
        let mut nodes: Vec<NodeId> = candidates.iter().collect();
        nodes.sort_by_cached_key(|&node| (rank(node), tie_breaker(node)));
        nodes
    }

    fn proximity_rank(&self, node: NodeId) -> Option<usize> {
        self.volatile
            .proximity_order
            .iter()
            .position(|other| *other == node)
    }

    /// Moves a node that replied first to the front of the proximity order.
    pub(super) fn promote_responder(&mut self, node: NodeId) {
        if let Some(index) = self.proximity_rank(node) {
            self.volatile.proximity_order[..=index].rotate_right(1);
        }
    }

    /// Moves nodes that timed out to the back of the proximity order.
    pub(super) fn demote_unresponsive(&mut self, nodes: NodeSet) {
        for node in nodes.iter() {
            if let Some(index) = self.proximity_rank(node) {
                self.volatile.proximity_order[index..].rotate_left(1);
            }
        }
    }
}

/// Mixes the bits of `bits`, so that consecutive requests choose different replicas.
pub(super) fn mix(mut bits: u64) -> u64 {
    bits = bits.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    bits ^= bits >> 29;
    bits = bits.wrapping_mul(0xd6e8_feb8_6659_fd93);
    bits ^ bits >> 32
}
