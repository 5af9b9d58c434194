//! Zab's broadcast phase: proposals, acknowledgments, commits and reads.

use quorate_core::ids::NodeId;
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

use super::{Message, OPEN_MAX, PING, Role, Timer, Turn, What, Zab};
use crate::common::log::{COMMITTED_MAX, Entry};
use crate::common::quorum::majority;
use crate::{Note, Slot};

impl Turn<'_, Zab> {
    /// On an active leader, proposes a client request unless it is a duplicate.
    pub(super) fn propose(&mut self, id: RequestId, command: Command) {
        let (log, store) = (&self.durable.log, &self.volatile.store);
        let leads = matches!(self.volatile.role, Role::Leader { .. }) && self.is_active();
        let known = store.answered(id).is_some() || store.is_past(id) || log.slot_of(id).is_some();
        if !leads || known || log.end() - self.volatile.commit >= OPEN_MAX {
            return;
        }
        let (slot, request) = (log.end(), Some(id));
        let entry = self.write(Decree { request, command });
        self.tell_all(What::Propose(slot, entry));
    }

    /// Appends a proposal in the leader's epoch and counts the leader's own acknowledgment.
    pub(super) fn write(&mut self, decree: Decree) -> Entry {
        let entry = Entry {
            term: self.durable.epoch,
            decree,
            extra: (),
        };
        self.append(entry.clone());
        let (me, end) = (self.me.index(), self.durable.log.end());
        if let Role::Leader { acks, .. } = &mut self.volatile.role {
            acks[me] = end;
        }
        entry
    }

    fn append(&mut self, entry: Entry) {
        let (slot, decree) = (self.durable.log.end(), entry.decree);
        self.durable.log.push(entry);
        self.out.persist();
        self.out.note(Note::Holds { slot, decree });
    }

    /// Appends a proposal if it directly follows the local history. A gap is repaired after the
    /// next ping.
    pub(super) fn on_propose(&mut self, from: NodeId, slot: Slot, entry: Entry) {
        let log = &self.durable.log;
        let has_history = entry.term == log.last_term() || self.config.broken.skip_sync;
        if slot == log.end() && has_history {
            self.append(entry);
            self.acknowledge(from, What::Ack);
        }
    }

    pub(super) fn acknowledge(&mut self, leader: NodeId, ack: fn(Slot) -> What) {
        let (epoch, end) = self.has();
        if self.votes() {
            let what = ack(end);
            self.out.send(leader, Message { epoch, what });
        }
    }

    pub(super) fn on_ack(&mut self, from: NodeId, end: Slot) {
        let Role::Leader { acks, heard } = &mut self.volatile.role else {
            return;
        };
        heard.insert(from);
        acks[from.index()] = end.max(acks[from.index()]);
        let voters = self.config.voters().len();
        let mut ends = acks[..voters.into()].to_vec();
        ends.sort_by(|one, other| other.cmp(one));
        let to = ends[usize::from(majority(voters)) - 1];
        if to > self.volatile.commit {
            self.commit_up_to(to);
            self.tell_all(What::Commit(to));
        }
    }

    pub(super) fn on_commit(&mut self, to: Slot) {
        let log = &self.durable.log;
        if log.last_term() == self.durable.epoch {
            self.commit_up_to(to.min(log.end()));
        }
    }

    /// Applies the slots below `to` in order and answers the clients waiting at this server.
    pub(super) fn commit_up_to(&mut self, to: Slot) {
        while self.volatile.commit < to {
            let slot = self.volatile.commit;
            let decree = self
                .durable
                .log
                .get(slot)
                .expect("committed slots are in the log")
                .decree;
            self.out.note(Note::Decided { slot, decree });
            let response = self.volatile.store.apply(decree);
            self.volatile.commit += 1;
            let asked = &mut self.volatile.asked;
            let waits = asked.iter().position(|id| decree.request == Some(*id));
            if let (Some(at), Some(response)) = (waits, response) {
                self.out.answer(asked.remove(at), response);
            }
        }
        let commit = self.volatile.commit;
        self.durable.log.keep_short(commit, COMMITTED_MAX, self.out);
        self.answer_reads();
    }

    pub(super) fn on_ping_due(&mut self) {
        self.tell_all(What::Ping(self.durable.log.end(), self.volatile.commit));
        self.out.set_timer(Timer::Ping, PING);
    }

    /// Tells a follower to catch up to the last proposal before it serves a read.
    ///
    /// This covers every acknowledged write only if this server is still the leader, which it does
    /// not confirm with a quorum. Synced reads are therefore not linearizable.
    pub(super) fn on_sync(&mut self, from: NodeId, id: RequestId, key: Key) {
        if matches!(self.volatile.role, Role::Leader { .. }) {
            self.tell(from, What::Synced(id, key, self.durable.log.end()));
        }
    }

    /// Queues a read until every slot below `to` is committed locally.
    pub(super) fn on_synced(&mut self, id: RequestId, key: Key, to: Slot) {
        self.volatile
            .reads
            .retain(|(waits, ..)| waits.client != id.client);
        self.volatile.reads.push((id, key, to));
        self.answer_reads();
    }

    fn answer_reads(&mut self) {
        let (commit, store) = (self.volatile.commit, &self.volatile.store);
        self.volatile.reads.retain(|&(id, key, to)| {
            if to <= commit {
                let value = store.value(key);
                self.out.answer(id, Response::Done { value });
            }
            to > commit
        });
    }
}
