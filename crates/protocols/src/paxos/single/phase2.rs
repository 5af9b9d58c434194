//! Phase 2 of single-decree Paxos: `Accept` and `Accepted`, learning the chosen value, and retrying
//! after a rejection.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

use super::{Message, SinglePaxos, Stage, Timer, Turn, Waiting};
use crate::paxos::Ballot;
use crate::{Note, Wait};

impl Turn<'_, SinglePaxos> {
    /// Phase 2a.
    pub(super) fn propose(&mut self, key: Key, decree: Decree) {
        let proposal = self.volatile.proposals.get_mut(&key);
        let proposal = proposal.expect("the key has an active proposal");
        let ballot = proposal.ballot;
        proposal.stage = Stage::Accept { decree };
        (proposal.yes, proposal.no) = (NodeSet::EMPTY, NodeSet::EMPTY);
        self.ask(key);
        // The proposer is also an acceptor, and may have promised a higher ballot since phase 1.
        if self.accept(key, ballot, decree) {
            self.on_accepted(self.me, key, ballot);
        } else {
            let promised = self.instance(key).promised;
            self.on_rejected(self.me, key, ballot, promised);
        }
    }

    /// Phase 2b: accepts the value, unless a higher ballot has been promised.
    pub(super) fn on_accept(&mut self, from: NodeId, key: Key, ballot: Ballot, decree: Decree) {
        if self.tell_if_chosen(from, key) {
            return;
        }
        if !self.accept(key, ballot, decree) {
            return self.reject(from, key, ballot);
        }
        self.out.send(from, Message::Accepted { key, ballot });
    }

    /// Accepts a value durably, which also promises its ballot. Returns `false` if a higher ballot
    /// has been promised.
    fn accept(&mut self, key: Key, ballot: Ballot, decree: Decree) -> bool {
        if !self.promise(key, ballot) {
            return false;
        }
        self.instance(key).accepted = Some((ballot, decree));
        let slot = key.0.into();
        self.out.note(Note::Holds { slot, decree });
        true
    }

    pub(super) fn on_accepted(&mut self, from: NodeId, key: Key, ballot: Ballot) {
        let Some(proposal) = self.proposal(key, ballot) else {
            return;
        };
        let Stage::Accept { decree } = proposal.stage else {
            return;
        };
        proposal.yes.insert(from);
        let yes = proposal.yes;
        if self.config.0.accepted(yes) {
            let message = Message::Chosen { key, decree };
            self.out.broadcast(self.me, self.config.0.nodes(), &message);
            self.choose(key, decree);
        }
    }

    /// Records the chosen value and answers all pending requests for the key.
    pub(super) fn choose(&mut self, key: Key, decree: Decree) {
        if self.instance(key).chosen.is_some() {
            return;
        }
        self.instance(key).chosen = Some(decree);
        self.out.persist();
        let slot = key.0.into();
        self.out.note(Note::Holds { slot, decree });
        self.out.note(Note::Decided { slot, decree });
        if let Some(proposal) = self.volatile.proposals.remove(&key) {
            self.out.cancel_timer(Timer(key));
            for Waiting { id, command, .. } in proposal.waiting {
                self.answer(id, command, decree);
            }
        }
    }

    /// Responds to a request for a decided key. A write succeeds only if it is the chosen one.
    pub(super) fn answer(&mut self, id: RequestId, command: Command, chosen: Decree) {
        let response = match (command, chosen.command) {
            (Command::Read { .. }, Command::Write { value, .. }) => {
                Response::Done { value: Some(value) }
            }
            _ if chosen.request == Some(id) => Response::Done { value: None },
            _ => Response::Failed,
        };
        self.out.answer(id, response);
    }

    /// Sends the chosen value to `from` if the key is decided. Returns whether it is.
    pub(super) fn tell_if_chosen(&mut self, from: NodeId, key: Key) -> bool {
        let Some(decree) = self.instance(key).chosen else {
            return false;
        };
        self.out.send(from, Message::Chosen { key, decree });
        true
    }

    pub(super) fn reject(&mut self, to: NodeId, key: Key, ballot: Ballot) {
        let promised = self.instance(key).promised;
        debug_assert!(promised > ballot, "a rejection requires a higher promise");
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
        instance.round = instance.round.max(promised.round);
        let Some(proposal) = self.proposal(key, ballot) else {
            return;
        };
        proposal.no.insert(from);
        let (stage, no) = (proposal.stage, proposal.no);
        let rest = NodeSet::all(self.config.0.nodes()).difference(no);
        let lost = match stage {
            Stage::Prepare { .. } => !self.config.0.promised(rest),
            Stage::Accept { .. } => !self.config.0.accepted(rest),
            Stage::BackOff => false,
        };
        if lost {
            self.start_over(key);
        }
    }

    /// Retries with a higher ballot, either immediately or after a randomized exponential backoff
    /// that lets a rival finish.
    pub(super) fn start_over(&mut self, key: Key) {
        if !self.config.0.back_off {
            return self.prepare(key);
        }
        let proposal = self.volatile.proposals.get_mut(&key);
        let proposal = proposal.expect("the key has an active proposal");
        proposal.stage = Stage::BackOff;
        let longest = self.config.0.percent(100 << proposal.tries.min(5));
        let wait = Wait::Between(self.config.0.percent(50), longest);
        self.out.set_timer(Timer(key), wait);
    }
}
