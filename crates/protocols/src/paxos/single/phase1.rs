//! Phase 1 of single-decree Paxos: `Prepare` and `Promise`.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Key, LogCommand, Response};
use quorate_protocol_api::tally::TallyOutcome;

use super::{Message, ProposerPhase, SinglePaxos, StepContext, Timer};
use crate::paxos::{AcceptedValue, Ballot, rules};

impl StepContext<'_, SinglePaxos> {
    /// Phase 1a: starts a ballot above all ballots seen so far.
    pub(super) fn prepare(&mut self, key: Key) {
        self.report_replies(key, TallyOutcome::Abandoned);
        let ballot = Ballot {
            round: self.instance(key).max_round + 1,
            node: self.me,
        };
        assert!(
            ballot > self.instance(key).promised,
            "a new ballot exceeds every promised ballot"
        );
        self.promise(key, ballot);
        let highest_accepted = self.instance(key).accepted;
        let proposal = self.volatile.proposals.get_mut(&key);
        let proposal = proposal.expect("the key has an active proposal");
        proposal.ballot = ballot;
        proposal.phase = ProposerPhase::Prepare { highest_accepted };
        proposal.acks = NodeSet::EMPTY.with(self.me);
        proposal.rejections = NodeSet::EMPTY;
        proposal.attempts = proposal.attempts.saturating_add(1);
        for pending in &mut proposal.pending {
            pending.predates_ballot = true;
        }
        self.send_phase_requests(key);
        self.maybe_start_phase2(key);
    }

    /// Phase 1b: replies with a promise, unless a higher ballot has been promised.
    pub(super) fn on_prepare(&mut self, from: NodeId, key: Key, ballot: Ballot) {
        if self.reply_if_chosen(from, key) {
            return;
        }
        let promised = self.instance(key).promised;
        if !rules::may_promise(self.out, ballot, promised) {
            return self.reject(from, key, ballot);
        }
        // An override can answer a lower ballot. That is safe as long as the higher promise stays.
        self.promise(key, ballot.max(promised));
        let accepted = self.instance(key).accepted;
        let promise = Message::Promise {
            key,
            ballot,
            accepted,
        };
        self.out.send(from, promise);
        // With backoff, a proposer continues as long as its own ballot can succeed. Without
        // backoff, it immediately preempts its rival.
        let proposal = self.volatile.proposals.get(&key);
        if !self.config.settings.back_off
            && proposal.is_some_and(|proposal| proposal.ballot < ballot)
        {
            self.prepare(key);
        }
    }

    /// Promises `ballot` durably.
    pub(super) fn promise(&mut self, key: Key, ballot: Ballot) {
        debug_assert!(ballot > Ballot::NONE, "ballot rounds start at 1");
        let instance = self.instance(key);
        instance.max_round = instance.max_round.max(ballot.round);
        instance.promised = ballot;
    }

    pub(super) fn on_promise(
        &mut self,
        from: NodeId,
        key: Key,
        ballot: Ballot,
        accepted: Option<AcceptedValue>,
    ) {
        let Some(proposal) = self.volatile.proposals.get_mut(&key) else {
            return;
        };
        let ProposerPhase::Prepare { highest_accepted } = &mut proposal.phase else {
            return;
        };
        if !rules::is_promise_current(self.out, ballot, proposal.ballot) {
            return;
        }
        if let Some(reported) = accepted
            && rules::replaces_highest(self.out, reported, *highest_accepted)
        {
            *highest_accepted = Some(reported);
        }
        proposal.acks.insert(from);
        self.maybe_start_phase2(key);
    }

    /// Once a quorum has promised, proposes the reported value with the highest ballot, or else the
    /// value of a pending write.
    fn maybe_start_phase2(&mut self, key: Key) {
        let proposal = &self.volatile.proposals[&key];
        let ProposerPhase::Prepare { highest_accepted } = proposal.phase else {
            return;
        };
        let config = &self.config.settings;
        if !rules::has_promise_quorum(self.out, config, proposal.acks) {
            return self.report_replies(key, TallyOutcome::Open);
        }
        let mut requests = proposal.pending.iter();
        let own_value = requests.find(|pending| matches!(pending.command, Command::Write { .. }));
        let own_value = own_value.map(|pending| LogCommand {
            request: Some(pending.id),
            command: pending.command,
        });
        self.report_replies(key, TallyOutcome::Reached);
        match (own_value, highest_accepted) {
            (Some(own_value), _)
                if rules::may_propose_own_value(self.out, config, highest_accepted, own_value) =>
            {
                self.propose(key, own_value);
            }
            (_, Some((_, reported))) => self.propose(key, reported),
            // An override has withheld the only value that there is to propose.
            (Some(_), None) => self.retry(key),
            (None, None) => self.respond_unset(key),
        }
    }

    /// Answers pending reads with "no value". No acceptor in the quorum has accepted a value, and
    /// none will accept a lower ballot, so nothing was chosen when this ballot began.
    fn respond_unset(&mut self, key: Key) {
        let proposal = self.volatile.proposals.get_mut(&key);
        let pending = &mut proposal.expect("the key has an active proposal").pending;
        pending.retain(|pending| {
            if pending.predates_ballot {
                self.out.respond(pending.id, Response::Done { value: None });
            }
            !pending.predates_ballot
        });
        if pending.is_empty() {
            self.volatile.proposals.remove(&key);
            self.out.cancel_timer(Timer(key));
        } else {
            self.prepare(key); // reads that arrived during this ballot need a new one
        }
    }
}
