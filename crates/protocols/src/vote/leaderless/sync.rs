//! Anti-entropy, which spreads the decisions and aborts that nodes have missed.

use crate::common::StepContext;
use quorate_core::ids::NodeId;
use quorate_protocol_api::ProtocolEvent;

use super::vote_log::DecisionSet;
use super::{LeaderlessVote, Message, Timer};

// The bounds of the random delay between rounds, as percentages of the base timeout.
const MIN_SYNC_PERCENT: u64 = 300;
const MAX_SYNC_PERCENT: u64 = 400;

impl StepContext<'_, LeaderlessVote> {
    /// Schedules anti-entropy after this node learns something new. Each node keeps its successor
    /// up to date, so decisions travel around the ring despite lost messages. A node that its
    /// predecessor cannot reach may stay stale until that is repaired.
    pub(super) fn schedule_sync(&mut self) {
        if self.volatile.successor_in_sync && self.config.settings.nodes > 1 {
            self.volatile.successor_in_sync = false;
            self.volatile.last_sync_target = self.me;
            self.reset_sync_timer();
        }
    }

    fn reset_sync_timer(&mut self) {
        let delay = self
            .config
            .settings
            .random_timeout(MIN_SYNC_PERCENT, MAX_SYNC_PERCENT);
        self.out.set_timer(Timer::Sync, delay);
    }

    pub(super) fn sync_with(&mut self, target: NodeId) {
        let decisions = Box::new(self.durable.decisions());
        self.out.send(target, Message::SyncRequest(decisions));
    }

    /// Synchronizes with the successor. Until that succeeds, each attempt also contacts one other
    /// node in rotation.
    pub(super) fn on_sync_timeout(&mut self) {
        let successor = self.successor_of(self.me);
        self.sync_with(successor);
        let last = self.volatile.last_sync_target;
        let mut target = self.successor_of(last);
        if target == self.me {
            target = successor;
        } else if target != successor {
            self.sync_with(target);
        }
        self.volatile.last_sync_target = target;
        self.reset_sync_timer();
    }

    fn successor_of(&self, node: NodeId) -> NodeId {
        NodeId((node.0 + 1) % self.config.settings.nodes)
    }

    pub(super) fn on_sync_request(&mut self, from: NodeId, decisions: &DecisionSet) {
        self.learn(from, decisions);
        let decisions = Box::new(self.durable.decisions());
        self.out.send(from, Message::SyncResponse(decisions));
    }

    pub(super) fn on_sync_response(&mut self, from: NodeId, decisions: &DecisionSet) {
        self.learn(from, decisions);
        if from == self.successor_of(self.me) && *decisions == self.durable.decisions() {
            self.volatile.successor_in_sync = true;
            self.out.cancel_timer(Timer::Sync);
        }
    }

    /// Adopts another node's decisions and aborts.
    pub(super) fn learn(&mut self, from: NodeId, decisions: &DecisionSet) {
        self.learn_compacted(from, decisions);
        let first_slot = self.durable.first_slot();
        for &(slot, log_command) in &decisions.decided {
            self.decide(slot, log_command);
        }
        // One decision can compact the slots of the next ones, which `decide` then skips.
        if self.durable.first_slot() > first_slot {
            self.learn_compacted(from, decisions);
        }
        if self.durable.merge_closed(&decisions.closed) {
            self.schedule_sync();
        }
    }

    fn learn_compacted(&mut self, from: NodeId, decisions: &DecisionSet) {
        if self.durable.merge_compacted(decisions) {
            let below = self.durable.first_slot();
            self.out
                .emit(ProtocolEvent::SnapshotInstalled { from, below });
            self.volatile.tallies.retain(|tally| tally.slot >= below);
            if self
                .volatile
                .proposals
                .iter()
                .any(|proposal| proposal.slot < below)
            {
                self.schedule_repropose();
            }
            self.schedule_sync();
        }
    }
}
