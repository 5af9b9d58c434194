//! Giving up on a write that is outvoted or has not reached a quorum in time, in leaderless mode.
//!
//! The answer "failed" promises that the write never takes effect. Three facts keep that promise:
//!
//! 1. Only the proposer counts the votes for its proposal. The votes that other nodes hold, and
//!    those still in flight, decide nothing once it has dropped the proposal.
//! 2. Clients do not retry, so no other node ever proposes the request.
//! 3. The proposer records the failure durably before it answers, so it does not propose a
//!    duplicate of the request, even after a restart.
//!
//! The proposer then broadcasts an abort, so that its voters do not stay in doubt. If it crashes
//! first, it aborts when it restarts, but the client does not learn the outcome.

use crate::common::StepContext;
use quorate_core::op::{RequestId, Response};
use quorate_protocol_api::tally::TallyOutcome;
use quorate_protocol_api::{ProtocolEvent, TimerDuration};

use super::{LeaderlessVote, Proposal, Timer};

impl StepContext<'_, LeaderlessVote> {
    pub(super) fn start_give_up_timer(&mut self, id: RequestId) {
        if let Some(timeout) = self.config.settings.give_up_timeout {
            self.out
                .set_timer(Timer::GiveUp(id), TimerDuration::Exactly(timeout));
        }
    }

    pub(super) fn cancel_give_up_timer(&mut self, id: RequestId) {
        if self.config.gives_up() {
            self.out.cancel_timer(Timer::GiveUp(id));
        }
    }

    /// Returns whether this node has given up on the request or on a later one from the same
    /// client. In the first case, it repeats its answer. In the second, no client is waiting.
    pub(super) fn fail_if_given_up(&mut self, id: RequestId) -> bool {
        let last = self.durable.last_given_up(id.client);
        if last == Some(id.number) {
            self.out.respond(id, Response::Failed);
        }
        last.is_some_and(|last| last >= id.number)
    }

    pub(super) fn on_give_up_timeout(&mut self, id: RequestId) {
        self.fail_read(id);
        self.fail_write(id, TallyOutcome::Abandoned);
    }

    /// Answers "failed" to a write, if it is pending.
    pub(super) fn fail_write(&mut self, id: RequestId, outcome: TallyOutcome) {
        let mut proposals = self.volatile.proposals.iter();
        let Some(index) = proposals.position(|proposal| proposal.log_command.request == Some(id))
        else {
            return;
        };
        let Proposal {
            slot, log_command, ..
        } = self.volatile.proposals[index];
        self.report_votes(
            slot,
            log_command,
            self.config.settings.quorum_size(),
            outcome,
        );
        self.volatile.proposals.remove(index);
        self.durable.record_give_up(id);
        self.out.emit(ProtocolEvent::GaveUp { log_command });
        self.out.respond(id, Response::Failed);
        self.cancel_retransmit_if_idle();
        self.abort(log_command.command);
    }
}
