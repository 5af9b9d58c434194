//! Log replication and the commit rule.

use quorate_core::ids::NodeId;

use super::{Entry, Log, Message, Primary, Role, Tail, Timer, Turn, What};
use crate::common::log::COMMITTED_MAX;
use crate::{Note, Slot, Wait};

/// The maximum number of entries in one message.
const BATCH: usize = 64;

impl Turn<'_, Primary> {
    pub(super) fn tail(&self) -> Tail {
        (self.durable.log.last_term(), self.durable.log.end())
    }

    /// Requests the next entries from the primary, which also acknowledges the local log. A
    /// sentinel only acknowledges the heartbeat.
    pub(super) fn fetch(&mut self) {
        match self.durable.primary {
            Some(primary) if self.config.stores(self.me) => {
                let begun = self.durable.log.base().extra;
                self.tell(primary, What::Fetch(self.tail(), begun));
            }
            Some(primary) if self.config.check_quorum => self.tell(primary, What::Here),
            _ => {}
        }
    }

    pub(super) fn on_fetch(&mut self, from: NodeId, has: Tail, begun: u32) {
        let log = &self.durable.log;
        let Role::Primary {
            replicas, alone, ..
        } = &mut self.volatile.role
        else {
            return;
        };
        let (replica, (last, end)) = (&mut replicas[from.index()], has);
        if log.term_before(end) == Some(last) && log.base().extra == begun {
            replica.end = replica.end.max(end);
            replica.waits = true;
            *alone &= end < log.end();
            self.commit_what_is_enough();
            self.hand_out(false);
        } else {
            let log = Box::new(log.clone());
            self.tell(from, What::Instead(has, log));
        }
        self.hears(from);
    }

    /// Answers the pending fetches for which there are new entries or, if `all` is set, all pending
    /// fetches.
    pub(super) fn hand_out(&mut self, all: bool) {
        let (term, commit) = (self.durable.term, self.volatile.commit);
        let log = &self.durable.log;
        let Role::Primary { replicas, .. } = &mut self.volatile.role else {
            return;
        };
        for (node, replica) in (0u8..).map(NodeId).zip(replicas) {
            let from = replica.end;
            if replica.waits && (all || from < log.end()) {
                replica.waits = false;
                let entries = log.from(from).take(BATCH).cloned().collect();
                let what = What::Entries(from, entries, commit);
                self.out.send(node, Message { term, what });
            }
        }
    }

    /// In semi-synchronous mode, restarts the acknowledgment timer if entries are uncommitted, and
    /// cancels it otherwise.
    pub(super) fn be_patient(&mut self) {
        match self.config.gives_up {
            Some(wait) if self.volatile.commit < self.durable.log.end() => {
                self.out.set_timer(Timer::GiveUp, Wait::Exactly(wait));
            }
            Some(_) => self.out.cancel_timer(Timer::GiveUp),
            None => {}
        }
    }

    /// Falls back to asynchronous replication until a replica has caught up.
    pub(super) fn on_give_up(&mut self) {
        if let Role::Primary { alone, .. } = &mut self.volatile.role {
            *alone = true;
            self.commit_what_is_enough();
        }
    }

    /// Commits the entries that enough replicas have acknowledged.
    pub(super) fn commit_what_is_enough(&mut self) {
        let Role::Primary {
            replicas, alone, ..
        } = &self.volatile.role
        else {
            return;
        };
        let log = &self.durable.log;
        let mut ends: Vec<Slot> = replicas.iter().map(|replica| replica.end).collect();
        ends.sort_by(|one, other| other.cmp(one));
        let to = match self.config.waits_for {
            0 => log.end(),
            _ if *alone => log.end(),
            needed => ends[usize::from(needed) - 1],
        };
        // Do not count acknowledgments of an earlier term's entries: a later primary could still
        // overwrite them (Raft, section 5.4.2).
        if to > self.volatile.commit && log.term_before(to) == Some(self.durable.term) {
            self.commit_up_to(to);
            self.be_patient();
        }
    }

    fn commit_up_to(&mut self, to: Slot) {
        let leads = matches!(self.volatile.role, Role::Primary { .. });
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
            if let (true, Some(id), Some(response)) = (leads, decree.request, response) {
                self.out.answer(id, response);
            }
        }
        let commit = self.volatile.commit;
        self.durable.log.keep_short(commit, COMMITTED_MAX, self.out);
    }

    pub(super) fn on_entries(&mut self, from: Slot, entries: Vec<Entry>, commit: Slot) {
        if from != self.durable.log.end() {
            return; // Stale or duplicate message.
        }
        if self.durable.blank && entries.len() < BATCH {
            self.durable.blank = false; // A partial batch means that the replica has caught up.
            self.out.persist();
        }
        entries.into_iter().for_each(|entry| self.write(entry));
        self.commit_up_to(commit.min(self.durable.log.end()));
        self.fetch();
    }

    /// Replaces a diverged log with the primary's, discarding any entries that only this node had.
    pub(super) fn on_instead(&mut self, asked: Tail, theirs: Log) {
        if asked != self.tail() {
            return; // Stale or duplicate message: the log has changed since that fetch.
        }
        self.durable.blank = false;
        self.durable.log.replace(theirs, self.out);
        let base = self.durable.log.base();
        (self.volatile.commit, self.volatile.store) = (base.end, base.store.clone());
        self.fetch();
    }
}
