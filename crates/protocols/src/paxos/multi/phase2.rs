//! Phase 2 of Multi-Paxos: proposing and accepting values, learning decisions and catching up.

use std::ops::Range;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, LogCommand, RequestId, Response};
use quorate_protocol_api::tally::TallyOutcome;
use quorate_protocol_api::{Slot, TimerDuration};

use super::{Message, MultiPaxos, Proposal, StepContext, Timer, Volatile};
use crate::common::slots::{Entry, Snapshot};
use crate::paxos::{Ballot, HEARTBEAT_PERCENT, acceptance, rules};

impl StepContext<'_, MultiPaxos> {
    pub(super) fn on_request(&mut self, id: RequestId, command: Command) {
        let state_machine = self.durable.log.state_machine();
        if let Some(response) = state_machine.cached_response(id) {
            return self.out.respond(id, response);
        }
        if state_machine.is_superseded(id) {
            return; // the client has moved on to a later request
        }
        match self.volatile {
            Volatile::Leader {
                next_slot,
                proposals,
                ..
            } => {
                let request = Some(id);
                // A retry of a pending request is answered when the original is applied.
                if proposals
                    .values()
                    .all(|proposal| proposal.log_command.request != request)
                {
                    let slot = *next_slot;
                    self.propose(slot, LogCommand { request, command });
                }
            }
            Volatile::Follower {
                leader: Some(leader),
            } => self.out.respond(id, Response::Redirect(*leader)),
            _ => self.out.respond(id, Response::Busy),
        }
    }

    /// Phase 2a. The caller must ensure that phase 1 permits `log_command` in this slot.
    pub(super) fn propose(&mut self, slot: Slot, log_command: LogCommand) {
        let Volatile::Leader {
            ballot,
            next_slot,
            proposals,
        } = &mut *self.volatile
        else {
            unreachable!("only a leader proposes")
        };
        let ballot = *ballot;
        let log = &self.durable.log;
        if log.is_decided(slot) {
            *next_slot = (*next_slot).max(slot + 1);
            return;
        }
        if !log.is_open(slot) {
            return; // the window is full; the client will retry
        }
        let is_oldest = proposals.is_empty();
        let accepted_by = NodeSet::EMPTY;
        let previous = proposals.insert(
            slot,
            Proposal {
                log_command,
                accepted_by,
            },
        );
        debug_assert_eq!(previous, None, "at most one proposal per slot and ballot");
        *next_slot = slot + 1;
        while log.is_decided(*next_slot) {
            *next_slot += 1;
        }
        self.accept(ballot, slot, log_command);
        self.out
            .report_fact(acceptance(slot, (ballot, log_command)));
        let message = Message::Accept {
            ballot,
            slot,
            log_command,
        };
        self.out
            .broadcast(self.me, self.config.settings.nodes(), &message);
        if is_oldest {
            self.restart_retransmit_timer();
        }
        self.count_acceptance(self.me, slot);
    }

    /// Stores an accepted value.
    fn accept(&mut self, ballot: Ballot, slot: Slot, log_command: LogCommand) {
        assert_eq!(
            ballot, self.durable.promised,
            "the accepted ballot must be promised first"
        );
        self.durable.log.accept(slot, ballot, log_command, self.out);
    }

    /// Phase 2b: accepts the value, unless a higher ballot has been promised.
    pub(super) fn on_accept(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        slot: Slot,
        log_command: LogCommand,
    ) {
        if !rules::may_accept(self.out, ballot, self.durable.promised) {
            return self.reject(from, ballot);
        }
        self.follow(from, ballot);
        let log = &self.durable.log;
        if log.is_open(slot) {
            self.accept(ballot, slot, log_command);
        } else if !log.is_decided(slot) {
            // The slot is beyond this node's window, so it must catch up first.
            let from_slot = log.applied_end();
            return self.out.send(from, Message::CatchUp { from_slot });
        }
        // The reply counts as an acceptance even if the slot keeps its decided value.
        self.out
            .report_fact(acceptance(slot, (ballot, log_command)));
        self.out.send(from, Message::Accepted { ballot, slot });
    }

    pub(super) fn on_accepted(&mut self, from: NodeId, reply_ballot: Ballot, slot: Slot) {
        if let Volatile::Leader {
            ballot, proposals, ..
        } = &*self.volatile
            && proposals.contains_key(&slot)
            && rules::is_acceptance_current(self.out, reply_ballot, *ballot)
        {
            self.count_acceptance(from, slot);
        }
    }

    /// Counts an acceptance, and announces the value as chosen once there is a quorum.
    fn count_acceptance(&mut self, acceptor: NodeId, slot: Slot) {
        let Volatile::Leader {
            ballot, proposals, ..
        } = &mut *self.volatile
        else {
            unreachable!("only a leader counts acceptances")
        };
        let ballot = *ballot;
        let proposal = proposals.get_mut(&slot).expect("the slot is in phase 2");
        proposal.accepted_by.insert(acceptor);
        let config = &self.config.settings;
        let has_quorum = rules::has_accept_quorum(self.out, config, proposal.accepted_by);
        self.out.report_tally(|| {
            let value = (ballot, proposal.log_command);
            let votes = (proposal.accepted_by, NodeSet::EMPTY);
            let outcome = TallyOutcome::Committed.when(has_quorum);
            config.accept_tally(value, slot, votes, outcome)
        });
        if !has_quorum {
            return;
        }
        proposals.remove(&slot);
        if proposals.is_empty() {
            self.out.cancel_timer(Timer::Retransmit);
        } else if proposals.range(..slot).next().is_none() {
            self.restart_retransmit_timer();
        }
        self.durable.log.commit(slot, self.out);
        let message = Message::Chosen { ballot, slot };
        self.out
            .broadcast(self.me, self.config.settings.nodes(), &message);
        self.apply();
    }

    /// Applies decided slots in order. Only the leader responds to clients.
    fn apply(&mut self) {
        let is_leader = matches!(self.volatile, Volatile::Leader { .. });
        let out = &mut *self.out;
        self.durable.log.apply_decided(|log_command, response| {
            if let (true, Some(id), Some(response)) = (is_leader, log_command.request, response) {
                out.respond(id, response);
            }
        });
    }

    pub(super) fn on_retransmit_timeout(&mut self) {
        let Volatile::Leader {
            ballot, proposals, ..
        } = &mut *self.volatile
        else {
            return;
        };
        if proposals.is_empty() {
            return;
        }
        for (&slot, proposal) in proposals.iter() {
            let message = Message::Accept {
                ballot: *ballot,
                slot,
                log_command: proposal.log_command,
            };
            let pending =
                NodeSet::all(self.config.settings.nodes()).difference(proposal.accepted_by);
            for to in pending.without(self.me).iter() {
                self.out.send(to, message.clone());
            }
        }
        self.restart_retransmit_timer();
    }

    /// The timer runs for the oldest open proposal. If every proposal restarted it, a steady load
    /// would keep it from firing.
    fn restart_retransmit_timer(&mut self) {
        let timeout = TimerDuration::Exactly(self.config.settings.timeout);
        self.out.set_timer(Timer::Retransmit, timeout);
    }

    pub(super) fn on_chosen(&mut self, from: NodeId, ballot: Ballot, slot: Slot) {
        if !rules::may_follow(self.out, ballot, self.durable.promised) {
            return self.reject(from, ballot);
        }
        self.follow(from, ballot);
        self.mark_decided(from, ballot, slot..slot + 1);
    }

    pub(super) fn on_heartbeat(&mut self, from: NodeId, ballot: Ballot, applied: Slot) {
        if !rules::may_follow(self.out, ballot, self.durable.promised) {
            return self.reject(from, ballot);
        }
        self.follow(from, ballot);
        self.mark_decided(from, ballot, self.durable.log.applied_end()..applied);
    }

    /// Handles the leader's announcement that `slots` are decided.
    fn mark_decided(&mut self, leader: NodeId, ballot: Ballot, slots: Range<Slot>) {
        let is_missing = self.durable.log.commit_announced(slots, ballot, self.out);
        self.apply();
        if is_missing {
            let from_slot = self.durable.log.applied_end();
            self.out.send(leader, Message::CatchUp { from_slot });
        }
    }

    pub(super) fn send_heartbeat(&mut self) {
        if let Volatile::Leader { ballot, .. } = *self.volatile {
            let applied_end = self.durable.log.applied_end();
            let heartbeat = Message::Heartbeat {
                ballot,
                applied_end,
            };
            self.out
                .broadcast(self.me, self.config.settings.nodes(), &heartbeat);
            let interval =
                TimerDuration::Exactly(self.config.settings.scaled_timeout(HEARTBEAT_PERCENT));
            self.out.set_timer(Timer::Heartbeat, interval);
        }
    }

    pub(super) fn on_catch_up(&mut self, from: NodeId, from_slot: Slot) {
        let log = &self.durable.log;
        let decided = log
            .entries_from(from_slot)
            .filter(|(_, entry)| entry.decided);
        let entries: Vec<_> = decided.collect();
        let snapshot = log.snapshot_for(from_slot);
        if snapshot.is_some() || !entries.is_empty() {
            self.out.send(from, Message::Decided { snapshot, entries });
        }
    }

    /// Stores decisions reported by another node.
    pub(super) fn learn(
        &mut self,
        from: NodeId,
        snapshot: Option<&Snapshot>,
        entries: &[(Slot, Entry<Ballot>)],
    ) {
        self.durable.log.learn(from, snapshot, entries, self.out);
        self.apply();
    }
}
