//! Aborts, which tell voters that a leaderless proposer has stopped counting their votes.
//!
//! A vote stays open, and can put its key [in doubt](quorate_protocol_api::doubt), until the voter
//! learns of an abort or of a decision for that key in the same slot or a later one. A proposer
//! therefore records its last proposal for each key durably, and aborts it if it ends without such
//! a decision.
//!
//! An abort ends attempts, not requests. It answers no client, and a retry can commit in a new slot.

use crate::common::StepContext;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::Slot;

use super::open_votes::ClosedSlots;
use super::{LeaderlessVote, Message};

impl StepContext<'_, LeaderlessVote> {
    /// Aborts the unresolved proposals for the keys that have no open one. This follows every step
    /// and restart, so it does not matter how a proposal has ended.
    pub(super) fn abort_ended_proposals(&mut self) {
        if self.config.broadcasts_votes() {
            return; // the other nodes count the votes too
        }
        let unresolved = self.durable.unresolved_proposals(self.me);
        let ended: Vec<_> = unresolved
            .filter(|&(key, _)| self.first_open_slot(key).is_none())
            .collect();
        for (_, command) in ended {
            self.abort(command);
        }
    }

    /// Closes this node's slots for the key of a write, up to its first open proposal for that key.
    /// It never proposes in them again.
    pub(super) fn abort(&mut self, command: Command) {
        let key = command.key().expect("only writes are proposed");
        let below = self
            .first_open_slot(key)
            .unwrap_or(self.durable.next_proposal_slot());
        self.durable
            .merge_closed(&ClosedSlots::from([((key, self.me), below)]));
        let decisions = Box::new(self.durable.decisions());
        let abort = Message::Abort { command, decisions };
        self.out
            .broadcast(self.me, self.config.settings.nodes, &abort);
        self.schedule_sync();
    }

    fn first_open_slot(&self, key: Key) -> Option<Slot> {
        let proposals = self.volatile.proposals.iter();
        let open = proposals.filter(|proposal| proposal.log_command.command.key() == Some(key));
        open.map(|proposal| proposal.slot).min()
    }
}
