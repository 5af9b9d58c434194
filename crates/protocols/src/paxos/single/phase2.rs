//! Phase 2: a value is proposed, accepted and chosen. And what follows when it is not.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

use super::{Message, SinglePaxos, Stage, Timer, Turn, Waiting};
use crate::paxos::Ballot;
use crate::{Note, Wait};

impl Turn<'_, SinglePaxos> {
    /// 2a.
    pub(super) fn propose(&mut self, key: Key, decree: Decree) {
        let proposal = self.volatile.proposals.get_mut(&key);
        let proposal = proposal.expect("it has its promises");
        let ballot = proposal.ballot;
        proposal.stage = Stage::Accept { decree };
        (proposal.yes, proposal.no) = (NodeSet::EMPTY, NodeSet::EMPTY);
        self.ask(key);
        // It is an acceptor like the others, and may have promised somebody else meanwhile.
        if self.accept(key, ballot, decree) {
            self.on_accepted(self.me, key, ballot);
        } else {
            let promised = self.instance(key).promised;
            self.on_rejected(self.me, key, ballot, promised);
        }
    }

    /// 2b. Accepts unless it has promised a higher ballot.
    pub(super) fn on_accept(&mut self, from: NodeId, key: Key, ballot: Ballot, decree: Decree) {
        if self.tell_if_chosen(from, key) {
            return;
        }
        if !self.accept(key, ballot, decree) {
            return self.reject(from, key, ballot);
        }
        self.out.send(from, Message::Accepted { key, ballot });
    }

    /// Writes an acceptance to disk, if it may be given. To accept is to promise, too.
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

    /// A value is chosen: nothing can undo that.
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

    /// What a client is told once its key is decided.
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

    /// Whoever still asks about a key that is decided is told so.
    pub(super) fn tell_if_chosen(&mut self, from: NodeId, key: Key) -> bool {
        let Some(decree) = self.instance(key).chosen else {
            return false;
        };
        self.out.send(from, Message::Chosen { key, decree });
        true
    }

    pub(super) fn reject(&mut self, to: NodeId, key: Key, ballot: Ballot) {
        let promised = self.instance(key).promised;
        debug_assert!(promised > ballot, "only a higher promise forbids it");
        let rejected = Message::Rejected {
            key,
            ballot,
            promised,
        };
        self.out.send(to, rejected);
    }

    /// Somebody has promised a higher ballot. Unless a quorum can still be had without them, this
    /// one is lost.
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

    /// Takes a higher ballot: at once, or after a while, so that its rival can finish.
    pub(super) fn start_over(&mut self, key: Key) {
        if !self.config.0.back_off {
            return self.prepare(key);
        }
        let proposal = self.volatile.proposals.get_mut(&key);
        let proposal = proposal.expect("it was rejected just now");
        proposal.stage = Stage::BackOff;
        let longest = self.config.0.percent(100 << proposal.tries.min(5));
        let wait = Wait::Between(self.config.0.percent(50), longest);
        self.out.set_timer(Timer(key), wait);
    }
}
