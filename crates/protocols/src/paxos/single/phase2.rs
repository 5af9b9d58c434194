//! Phase 2 of single-decree Paxos: `Accept` and `Accepted`, learning the chosen value, and retrying
//! after a rejection.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Key, LogCommand, RequestId, Response};
use quorate_protocol_api::tally::TallyOutcome;
use quorate_protocol_api::{ProtocolEvent, TimerDuration};

use super::{Message, PendingRequest, ProposerPhase, SinglePaxos, StepContext, Timer};
use crate::paxos::{Ballot, acceptance, rules};

/// The shortest backoff, as a percentage of the base timeout.
const MIN_BACKOFF_PERCENT: u64 = 50;
/// The longest backoff before any doubling, as a percentage of the base timeout.
const BASE_BACKOFF_PERCENT: u64 = 100;
/// The maximum number of times that the longest backoff doubles.
const MAX_BACKOFF_EXPONENT: u8 = 5;

impl StepContext<'_, SinglePaxos> {
    /// Phase 2a.
    pub(super) fn propose(&mut self, key: Key, log_command: LogCommand) {
        let proposal = self.volatile.proposals.get_mut(&key);
        let proposal = proposal.expect("the key has an active proposal");
        let ballot = proposal.ballot;
        proposal.phase = ProposerPhase::Accept { log_command };
        (proposal.acks, proposal.rejections) = (NodeSet::EMPTY, NodeSet::EMPTY);
        self.send_phase_requests(key);
        // The proposer is also an acceptor, and may have promised a higher ballot since phase 1.
        let promised = self.instance(key).promised;
        if ballot >= promised {
            self.accept(key, ballot, log_command);
            self.count_acceptance(self.me, key, log_command);
        } else {
            self.on_rejected(self.me, key, ballot, promised);
        }
    }

    /// Phase 2b: accepts the value, unless a higher ballot has been promised.
    pub(super) fn on_accept(
        &mut self,
        from: NodeId,
        key: Key,
        ballot: Ballot,
        log_command: LogCommand,
    ) {
        if self.reply_if_chosen(from, key) {
            return;
        }
        let promised = self.instance(key).promised;
        if !rules::may_accept(self.out, ballot, promised) {
            return self.reject(from, key, ballot);
        }
        self.accept(key, ballot, log_command);
        self.out.send(from, Message::Accepted { key, ballot });
    }

    /// Accepts a value durably, which also promises its ballot.
    fn accept(&mut self, key: Key, ballot: Ballot, log_command: LogCommand) {
        self.promise(key, ballot);
        self.instance(key).accepted = Some((ballot, log_command));
        let slot = key.0.into();
        self.out.emit(ProtocolEvent::Stored { slot, log_command });
        self.out
            .report_fact(acceptance(slot, (ballot, log_command)));
    }

    pub(super) fn on_accepted(&mut self, from: NodeId, key: Key, ballot: Ballot) {
        if let Some(proposal) = self.volatile.proposals.get(&key)
            && let ProposerPhase::Accept { log_command } = proposal.phase
            && rules::is_acceptance_current(self.out, ballot, proposal.ballot)
        {
            self.count_acceptance(from, key, log_command);
        }
    }

    /// Counts an acceptance, and announces the value as chosen once there is a quorum.
    fn count_acceptance(&mut self, acceptor: NodeId, key: Key, log_command: LogCommand) {
        let proposal = self.volatile.proposals.get_mut(&key);
        let proposal = proposal.expect("the key has an active proposal");
        proposal.acks.insert(acceptor);
        let has_quorum = rules::has_accept_quorum(self.out, &self.config.settings, proposal.acks);
        self.report_replies(key, TallyOutcome::Committed.when(has_quorum));
        if has_quorum {
            let message = Message::Chosen { key, log_command };
            self.out
                .broadcast(self.me, self.config.settings.nodes(), &message);
            self.learn(key, log_command);
        }
    }

    /// Records the chosen value and answers all pending requests for the key.
    pub(super) fn learn(&mut self, key: Key, log_command: LogCommand) {
        if self.instance(key).chosen.is_some() {
            return;
        }
        self.instance(key).chosen = Some(log_command);
        let slot = key.0.into();
        self.out.emit(ProtocolEvent::Stored { slot, log_command });
        self.out.emit(ProtocolEvent::Decided { slot, log_command });
        if let Some(proposal) = self.volatile.proposals.remove(&key) {
            self.out.cancel_timer(Timer(key));
            for PendingRequest { id, command, .. } in proposal.pending {
                self.respond_with_chosen(id, command, log_command);
            }
        }
    }

    /// Responds to a request for a decided key. A write succeeds only if it is the chosen one.
    pub(super) fn respond_with_chosen(
        &mut self,
        id: RequestId,
        command: Command,
        chosen: LogCommand,
    ) {
        let response = match (command, chosen.command) {
            (Command::Read { .. }, Command::Write { value, .. }) => {
                Response::Done { value: Some(value) }
            }
            _ if chosen.request == Some(id) => Response::Done { value: None },
            _ => Response::Failed,
        };
        self.out.respond(id, response);
    }

    /// Sends the chosen value to `from` if the key is decided. Returns whether it is.
    pub(super) fn reply_if_chosen(&mut self, from: NodeId, key: Key) -> bool {
        let chosen = self.instance(key).chosen;
        if let Some(log_command) = chosen {
            self.out.send(from, Message::Chosen { key, log_command });
        }
        rules::is_already_chosen(self.out, chosen)
    }

    pub(super) fn reject(&mut self, to: NodeId, key: Key, ballot: Ballot) {
        let promised = self.instance(key).promised;
        let rejected = Message::Rejected {
            key,
            ballot,
            promised,
        };
        self.out.send(to, rejected);
    }

    /// Handles a rejection, and abandons the ballot if the remaining acceptors cannot form a
    /// quorum.
    pub(super) fn on_rejected(&mut self, from: NodeId, key: Key, ballot: Ballot, promised: Ballot) {
        let instance = self.instance(key);
        instance.max_round = instance.max_round.max(promised.round);
        let Some(proposal) = self.proposal(key, ballot) else {
            return;
        };
        proposal.rejections.insert(from);
        let phase = proposal.phase;
        let rejections = proposal.rejections;
        let remaining = NodeSet::all(self.config.settings.nodes()).difference(rejections);
        let is_preempted = match phase {
            ProposerPhase::Prepare { .. } => !self.config.settings.is_phase1_quorum(remaining),
            ProposerPhase::Accept { .. } => !self.config.settings.is_phase2_quorum(remaining),
            ProposerPhase::BackOff => false,
        };
        self.report_replies(key, TallyOutcome::Rejected.when(is_preempted));
        if is_preempted {
            self.retry(key);
        }
    }

    /// Retries with a higher ballot, either immediately or after a randomized exponential backoff
    /// that lets a rival finish.
    pub(super) fn retry(&mut self, key: Key) {
        self.report_replies(key, TallyOutcome::Abandoned);
        if !self.config.settings.back_off {
            return self.prepare(key);
        }
        let proposal = self.volatile.proposals.get_mut(&key);
        let proposal = proposal.expect("the key has an active proposal");
        proposal.phase = ProposerPhase::BackOff;
        let max_backoff = self
            .config
            .settings
            .scaled_timeout(BASE_BACKOFF_PERCENT << proposal.attempts.min(MAX_BACKOFF_EXPONENT));
        let backoff = TimerDuration::Uniform(
            self.config.settings.scaled_timeout(MIN_BACKOFF_PERCENT),
            max_backoff,
        );
        self.out.set_timer(Timer(key), backoff);
    }
}
