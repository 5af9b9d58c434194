//! The view change of coordinator voting: electing a primary and recovering undecided slots.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::Decree;

use super::{Message, PrimaryVote, Timer, Volatile};
use crate::common::quorum::majority;
use crate::common::slots::{Entry, Snapshot};
use crate::vote::SILENCE_MAX;
use crate::{Note, Slot, Turn};

impl Turn<'_, PrimaryVote> {
    /// Follows the sender of a primary's message. If its term is stale, sends a rejection instead
    /// and returns `false`.
    pub(super) fn follow(&mut self, primary: NodeId, term: u32) -> bool {
        if term < self.durable.term {
            self.refuse(primary);
            return false;
        }
        if term > self.durable.term {
            self.enter_term(term);
        }
        let primary = Some(primary);
        if *self.volatile == (Volatile::Backup { primary }) {
            self.wait_for_primary();
        } else {
            self.become_backup(primary);
        }
        true
    }

    fn refuse(&mut self, whom: NodeId) {
        let term = self.durable.term;
        self.out.send(whom, Message::Refuse { term });
    }

    fn wait_for_primary(&mut self) {
        let wait = self.config.0.between(250, SILENCE_MAX);
        self.out.set_timer(Timer::Election, wait);
    }

    fn become_backup(&mut self, primary: Option<NodeId>) {
        *self.volatile = Volatile::Backup { primary };
        for timer in [Timer::Heartbeat, Timer::Votes, Timer::Poll] {
            self.out.cancel_timer(timer);
        }
        self.wait_for_primary();
    }

    /// Moves to a later term as a backup that supports no candidate.
    fn enter_term(&mut self, term: u32) {
        debug_assert!(term > self.durable.term, "the term must increase");
        self.durable.term = term;
        self.durable.supports = None;
        self.out.persist();
        self.become_backup(None);
    }

    /// Starts the next term with this node supporting itself.
    fn begin_term(&mut self) {
        self.durable.term += 1;
        self.durable.supports = Some(self.me);
        self.out.persist();
    }

    pub(super) fn on_election_due(&mut self) {
        if self.config.0.broken.believe_leaders {
            return self.ask_around();
        }
        self.begin_term();
        let (term, from) = (self.durable.term, self.durable.log.applied());
        *self.volatile = Volatile::Candidate {
            supporters: NodeSet::EMPTY.with(self.me),
            refused: NodeSet::EMPTY,
            told: self.durable.log.from(from).collect(),
        };
        let elect = Message::Elect { term, from };
        self.out.broadcast(self.me, self.config.0.nodes, &elect);
        self.wait_for_primary();
        self.win_if_enough();
    }

    pub(super) fn on_elect(&mut self, from: NodeId, term: u32, slot: Slot) {
        if term > self.durable.term {
            self.enter_term(term);
        }
        let free = self.durable.supports.is_none_or(|whom| whom == from);
        if term < self.durable.term || !free {
            return self.refuse(from);
        }
        self.durable.supports = Some(from);
        self.out.persist();
        self.wait_for_primary();
        let log = &self.durable.log;
        let support = Message::Support {
            term,
            snapshot: log.snapshot_for(slot),
            entries: log.from(slot).collect(),
        };
        self.out.send(from, support);
    }

    pub(super) fn on_support(
        &mut self,
        from: NodeId,
        term: u32,
        snapshot: Option<&Snapshot>,
        entries: &[(Slot, Entry<u32>)],
    ) {
        let Volatile::Candidate {
            supporters, told, ..
        } = self.volatile
        else {
            return;
        };
        if term != self.durable.term || !supporters.insert(from) {
            return;
        }
        told.extend(entries.iter().filter(|(_, entry)| !entry.decided));
        self.learn(snapshot, entries);
        self.win_if_enough();
    }

    /// Handles a rejection, which carries the sender's term.
    pub(super) fn on_refuse(&mut self, from: NodeId, term: u32) {
        if term > self.durable.term {
            self.enter_term(term);
        } else if let Volatile::Candidate { refused, .. } = self.volatile {
            refused.insert(from);
        }
    }

    fn win_if_enough(&mut self) {
        if let Volatile::Candidate {
            supporters, told, ..
        } = self.volatile
            && supporters.len() >= majority(self.config.0.nodes)
        {
            let told = std::mem::take(told);
            self.lead(&told);
        }
    }

    /// Becomes primary and proposes again every value that may have been committed.
    fn lead(&mut self, told: &[(Slot, Entry<u32>)]) {
        let proposals = Vec::new();
        *self.volatile = Volatile::Primary { proposals };
        self.out.cancel_timer(Timer::Election);
        let term = self.durable.term;
        self.out.note(Note::Leads { term });
        self.on_heartbeat_due();
        let ends = told.iter().map(|(slot, _)| slot + 1);
        let end = ends.max().unwrap_or(0).max(self.durable.log.end());
        for slot in self.durable.log.applied()..end {
            if self.durable.log.is_decided(slot) {
                continue;
            }
            let votes = told.iter().filter(|(of, _)| *of == slot);
            let latest = votes.max_by_key(|(_, entry)| entry.ballot);
            self.propose(slot, latest.map_or(Decree::GAP, |(_, entry)| entry.decree));
        }
    }

    /// Asks which nodes claim to be primary. This is the unsafe replacement for an election.
    fn ask_around(&mut self) {
        let claims = NodeSet::EMPTY;
        *self.volatile = Volatile::Polling { claims };
        let who_leads = Message::WhoLeads;
        self.out.broadcast(self.me, self.config.0.nodes, &who_leads);
        self.out.set_timer(Timer::Poll, self.config.0.after(100));
    }

    pub(super) fn on_who_leads(&mut self, from: NodeId) {
        if let Volatile::Primary { .. } = self.volatile {
            let term = self.durable.term;
            self.out.send(from, Message::ILead { term });
        }
    }

    pub(super) fn on_i_lead(&mut self, from: NodeId, term: u32) {
        self.durable.term = self.durable.term.max(term);
        if let Volatile::Polling { claims } = self.volatile {
            claims.insert(from);
        }
    }

    /// Follows a node that claimed to be primary, or else takes over without a vote.
    pub(super) fn on_poll_over(&mut self) {
        let Volatile::Polling { claims } = *self.volatile else {
            return;
        };
        // Like `max` in the source article's code, break the tie in favor of the first node.
        if let Some(first) = claims.iter().next() {
            return self.become_backup(Some(first));
        }
        self.begin_term();
        self.lead(&[]);
    }
}
