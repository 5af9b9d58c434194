//! Log replication (§5.3): sending and handling `Append` messages and their responses.

use quorate_core::ids::NodeId;
use quorate_core::op::{Command, Decree, RequestId, Response};

use super::log::Entry;
use super::membership::Members;
use super::{HEARTBEAT, Message, Raft, Reads, Role, Timer, Turn};
use crate::{Note, Slot};

/// The maximum number of entries per message.
const BATCH: usize = 64;

/// The leader rejects requests while this many entries are uncommitted.
const OPEN_MAX: Slot = 192;

/// The reason for sending to a follower.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Send {
    /// There are entries to send, or a read round to confirm.
    News,
    Heartbeat,
}

impl Turn<'_, Raft> {
    /// Appends a client request to the leader's log and replicates it.
    pub(super) fn propose(&mut self, id: RequestId, command: Command) {
        let Role::Leader(leader) = &self.volatile.role else {
            unreachable!("only a leader proposes")
        };
        let open = self.durable.log.end() - self.volatile.commit;
        if leader.hands_to.is_some() || open >= OPEN_MAX {
            return self.out.answer(id, Response::Busy);
        }
        // A retry of a pending request is answered when the original is committed.
        if self.durable.log.slot_of(id).is_none() {
            let request = Some(id);
            self.append(Decree { request, command }, None);
            self.spread();
            self.commit_what_a_quorum_has();
        }
    }

    /// Appends an entry of the current term to the leader's log and persists it.
    pub(super) fn append(&mut self, decree: Decree, members: Option<Box<Members>>) {
        debug_assert!(self.leads(), "only a leader creates entries");
        let term = self.durable.term;
        let entry = Entry {
            term,
            decree,
            extra: members,
        };
        self.write(entry);
        self.out.persist();
    }

    /// Adds an entry to the log. The caller must persist it.
    fn write(&mut self, entry: Entry) {
        let (slot, decree) = (self.durable.log.end(), entry.decree);
        debug_assert!(
            entry.term <= self.durable.term,
            "an entry's term never exceeds the current term"
        );
        self.durable.log.push(entry);
        self.out.note(Note::Holds { slot, decree });
    }

    /// Sends new entries to all followers that are not being probed.
    pub(super) fn spread(&mut self) {
        for to in self
            .durable
            .log
            .members()
            .everyone()
            .without(self.me)
            .iter()
        {
            let Role::Leader(leader) = &self.volatile.role else {
                return;
            };
            if leader.peers[to.index()].sure {
                self.send_append(to, Send::News);
            }
        }
    }

    /// Sends heartbeats, which also retransmit unacknowledged entries.
    pub(super) fn on_heartbeat_due(&mut self) {
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        if self.config.0.reads == Reads::Lease {
            leader.begin_round(self.clock);
        }
        for to in self
            .durable
            .log
            .members()
            .everyone()
            .without(self.me)
            .iter()
        {
            self.send_append(to, Send::Heartbeat);
        }
        let wait = self.config.0.after(HEARTBEAT);
        self.out.set_timer(Timer::Heartbeat, wait);
    }

    /// Sends a follower the entries from its next index on, or a snapshot if they are compacted.
    pub(super) fn send_append(&mut self, to: NodeId, what: Send) {
        let (term, commit) = (self.durable.term, self.volatile.commit);
        let log = &self.durable.log;
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        let round = leader.round;
        let peer = &mut leader.peers[to.index()];
        let on_its_way = peer.next;
        let mut at_most = BATCH;
        if what == Send::Heartbeat && peer.sure && peer.matched < peer.next {
            // The entries may still be in flight, so retransmit only from the second heartbeat on.
            if !std::mem::replace(&mut peer.late, true) {
                at_most = 0;
            }
            peer.next = peer.matched;
        }
        debug_assert!(
            peer.next <= log.end(),
            "the next index is within the leader's log"
        );
        let message = if let Some(prev_term) = log.term_before(peer.next) {
            let entries: Vec<Entry> = log.from(peer.next).take(at_most).cloned().collect();
            let prev = peer.next;
            if peer.sure {
                peer.next += entries.len() as Slot;
            }
            if at_most == 0 {
                peer.next = on_its_way;
            }
            Message::Append {
                term,
                prev,
                prev_term,
                entries,
                commit,
                round,
            }
        } else {
            peer.next = log.base().end;
            Message::Install {
                term,
                snapshot: Box::new(log.base().clone()),
                round,
            }
        };
        self.out.send(to, message);
    }

    /// The receiver side of AppendEntries (Figure 2). The caller has already checked the term.
    pub(super) fn on_append(
        &mut self,
        leader: NodeId,
        (prev, prev_term): (Slot, u32),
        entries: Vec<Entry>,
        commit: Slot,
        round: u32,
    ) {
        let term = self.durable.term;
        let log = &self.durable.log;
        let base = log.base().end;
        let agrees = prev < base || log.term_before(prev) == Some(prev_term);
        if !agrees {
            // Let the leader skip the whole conflicting term, or back up to the end of this log.
            let hint = match log.term_before(prev) {
                Some(_) => log.term_begins(prev),
                None => log.end(),
            };
            let refusal = Message::Rejected {
                term,
                prev,
                hint,
                round,
            };
            return self.out.send(leader, refusal);
        }
        let members_before = log.members_end();
        let mut at = prev;
        let mut wrote = false;
        for entry in entries {
            let mine = self.durable.log.get(at).map(|mine| mine.term);
            if at >= base && mine != Some(entry.term) {
                if mine.is_some() {
                    self.cut_off(at);
                }
                self.write(entry);
                wrote = true;
            }
            at += 1;
        }
        if wrote {
            self.out.persist();
        }
        self.commit_up_to(commit.min(at));
        if self.durable.log.members_end() != members_before || !self.may_lead() {
            self.await_leader(); // this node may have gained or lost its vote
        }
        let matched = Message::Appended {
            term,
            matched: at,
            round,
        };
        self.out.send(leader, matched);
    }

    /// Removes entries that conflict with the leader's log.
    ///
    /// With a safety rule disabled, these can include committed entries. The state machine is then
    /// rebuilt from the remaining log.
    fn cut_off(&mut self, from: Slot) {
        let unbroken = from >= self.volatile.commit;
        self.durable.log.truncate(from, self.out);
        if !unbroken {
            self.volatile.commit = from;
            self.volatile.latest = self.durable.log.base().store.clone();
            let below = from - self.durable.log.base().end;
            for entry in self.durable.log.from(0).take(below as usize) {
                self.volatile.latest.apply(entry.decree);
            }
        }
    }

    pub(super) fn on_appended(&mut self, from: NodeId, term: u32, matched: Slot, round: u32) {
        if !self.hear_back(from, term, round) {
            return;
        }
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        let end = self.durable.log.end();
        let peer = &mut leader.peers[from.index()];
        peer.sure = true;
        peer.late &= matched <= peer.matched;
        peer.matched = peer.matched.max(matched.min(end));
        peer.next = peer.next.max(peer.matched);
        let more = peer.next < end;
        self.commit_what_a_quorum_has();
        if more {
            self.send_append(from, Send::News);
        }
        self.pursue_goal();
        self.hand_over_if_ready();
        self.answer_reads();
    }

    pub(super) fn on_rejected(
        &mut self,
        from: NodeId,
        term: u32,
        prev: Slot,
        hint: Slot,
        round: u32,
    ) {
        if !self.hear_back(from, term, round) {
            return;
        }
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        let peer = &mut leader.peers[from.index()];
        if hint == 0 {
            peer.matched = 0; // the follower may have lost its disk
        }
        let next = hint.min(prev.saturating_sub(1)).max(peer.matched);
        if next < peer.next {
            peer.next = next;
            self.send_append(from, Send::News);
        }
        self.answer_reads();
    }

    /// Handles the part common to all responses: steps down on a later term, and otherwise records
    /// the follower as active. Returns whether this node leads the response's term.
    fn hear_back(&mut self, from: NodeId, term: u32, round: u32) -> bool {
        if term > self.durable.term {
            self.enter_term(term);
        }
        let this_term = term == self.durable.term;
        let Role::Leader(leader) = &mut self.volatile.role else {
            return false;
        };
        if this_term {
            let peer = &mut leader.peers[from.index()];
            peer.heard = true;
            peer.round = peer.round.max(round);
        }
        this_term
    }
}
