//! Phase 1 of single-decree Paxos: `Prepare` and `Promise`.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, Response};

use super::{Message, SinglePaxos, Stage, Timer, Turn};
use crate::paxos::{Accepted, Ballot, later};

impl Turn<'_, SinglePaxos> {
    /// Phase 1a: starts a ballot above all ballots seen so far.
    pub(super) fn prepare(&mut self, key: Key) {
        let ballot = Ballot {
            round: self.instance(key).round + 1,
            node: self.me,
        };
        let promised = self.promise(key, ballot);
        assert!(promised, "a new ballot exceeds every promised ballot");
        let best = self.instance(key).accepted;
        let proposal = self.volatile.proposals.get_mut(&key);
        let proposal = proposal.expect("the key has an active proposal");
        proposal.ballot = ballot;
        proposal.stage = Stage::Prepare { best };
        proposal.yes = NodeSet::EMPTY.with(self.me);
        proposal.no = NodeSet::EMPTY;
        proposal.tries = proposal.tries.saturating_add(1);
        for waiting in &mut proposal.waiting {
            waiting.before_ballot = true;
        }
        self.ask(key);
        self.propose_if_promised(key);
    }

    /// Phase 1b: replies with a promise, unless a higher ballot has been promised.
    pub(super) fn on_prepare(&mut self, from: NodeId, key: Key, ballot: Ballot) {
        if self.tell_if_chosen(from, key) {
            return;
        }
        if !self.promise(key, ballot) {
            return self.reject(from, key, ballot);
        }
        let accepted = self.instance(key).accepted;
        let promise = Message::Promise {
            key,
            ballot,
            accepted,
        };
        self.out.send(from, promise);
        // With backoff, a proposer continues as long as its own ballot can succeed. Without
        // backoff, it immediately preempts its rival.
        let own = self.volatile.proposals.get(&key);
        if !self.config.0.back_off && own.is_some_and(|own| own.ballot < ballot) {
            self.prepare(key);
        }
    }

    /// Promises `ballot` durably. Returns `false` if a higher ballot has been promised.
    pub(super) fn promise(&mut self, key: Key, ballot: Ballot) -> bool {
        debug_assert!(ballot > Ballot::NONE, "ballot rounds start at 1");
        let instance = self.instance(key);
        instance.round = instance.round.max(ballot.round);
        if ballot < instance.promised {
            return false;
        }
        instance.promised = ballot;
        debug_assert!(
            instance
                .accepted
                .is_none_or(|(earlier, _)| earlier <= ballot),
            "the accepted ballot never exceeds the promised ballot"
        );
        self.out.persist();
        true
    }

    pub(super) fn on_promise(
        &mut self,
        from: NodeId,
        key: Key,
        ballot: Ballot,
        accepted: Option<Accepted>,
    ) {
        let Some(proposal) = self.proposal(key, ballot) else {
            return;
        };
        let Stage::Prepare { best } = &mut proposal.stage else {
            return;
        };
        *best = later(*best, accepted);
        proposal.yes.insert(from);
        self.propose_if_promised(key);
    }

    /// Once a quorum has promised, proposes the reported value with the highest ballot, or else the
    /// value of a pending write.
    fn propose_if_promised(&mut self, key: Key) {
        let proposal = &self.volatile.proposals[&key];
        let Stage::Prepare { best } = proposal.stage else {
            return;
        };
        if !self.config.0.promised(proposal.yes) {
            return;
        }
        let learnt = best.map(|(_, decree)| decree);
        let mut writes = proposal.waiting.iter();
        let own = writes.find(|waiting| matches!(waiting.command, Command::Write { .. }));
        let own = own.map(|waiting| Decree {
            request: Some(waiting.id),
            command: waiting.command,
        });
        let decree = if self.config.0.broken.ignore_learnt {
            own.or(learnt)
        } else {
            learnt.or(own)
        };
        match decree {
            Some(decree) => self.propose(key, decree),
            None => self.say_that_nothing_is_chosen(key),
        }
    }

    /// Answers pending reads with "no value". No acceptor in the quorum has accepted a value, and
    /// none will accept a lower ballot, so nothing was chosen when this ballot began.
    fn say_that_nothing_is_chosen(&mut self, key: Key) {
        let proposal = self.volatile.proposals.get_mut(&key);
        let waiting = &mut proposal.expect("the key has an active proposal").waiting;
        waiting.retain(|waiting| {
            if waiting.before_ballot {
                self.out.answer(waiting.id, Response::Done { value: None });
            }
            !waiting.before_ballot
        });
        if waiting.is_empty() {
            self.volatile.proposals.remove(&key);
            self.out.cancel_timer(Timer(key));
        } else {
            self.prepare(key); // reads that arrived during this ballot need a new one
        }
    }
}
