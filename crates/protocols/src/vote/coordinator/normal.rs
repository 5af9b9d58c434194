//! The normal case of coordinator voting: proposing, voting, committing and catching up.

use std::ops::Range;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, LogCommand, RequestId, Response};
use quorate_protocol_api::Slot;
use quorate_protocol_api::tally::TallyOutcome;

use super::{CoordinatorVote, Message, Proposal, Timer, Volatile};
use crate::common::StepContext;
use crate::common::slots::{Entry, Snapshot};
use crate::vote::{HEARTBEAT_PERCENT, RETRANSMIT_PERCENT, own_vote, rules};

/// The response to a request whose client has moved on to a later one, and so ignores it.
const SUPERSEDED: Response = Response::Done { value: None };

impl StepContext<'_, CoordinatorVote> {
    pub(super) fn on_request(&mut self, id: RequestId, command: Command) {
        let state_machine = self.durable.log.state_machine();
        if let Some(response) = state_machine.cached_response(id) {
            return self.out.respond(id, response);
        }
        if state_machine.is_superseded(id) {
            return self.out.respond(id, SUPERSEDED);
        }
        match self.volatile {
            Volatile::Coordinator { .. } => {
                // A retry of a pending request is answered when the original is committed.
                let request = Some(id);
                let is_duplicate =
                    |(_, entry): (Slot, Entry<u32>)| entry.log_command.request == request;
                if !self.durable.log.entries_from(0).any(is_duplicate) {
                    self.propose(self.durable.log.end(), LogCommand { request, command });
                }
            }
            Volatile::Backup {
                coordinator: Some(coordinator),
            } => self.out.respond(id, Response::Redirect(*coordinator)),
            _ => self.out.respond(id, Response::Busy),
        }
    }

    /// Casts the coordinator's own vote and broadcasts the proposal. A refusing coordinator stores
    /// the entry too, which reserves the slot, but counts itself as a no.
    pub(super) fn propose(&mut self, slot: Slot, log_command: LogCommand) {
        let Volatile::Coordinator { proposals } = self.volatile else {
            unreachable!("only a coordinator proposes")
        };
        if !self.durable.log.is_open(slot) {
            return; // the window is full; the client will retry
        }
        let (voters, refused_by) = own_vote(self.me, self.durable.is_refusing);
        let is_oldest = proposals.is_empty();
        proposals.push(Proposal {
            slot,
            voters,
            refused_by,
        });
        let term = self.durable.current_term;
        self.durable.log.accept(slot, term, log_command, self.out);
        let message = Message::Propose {
            term,
            slot,
            log_command,
        };
        self.out
            .broadcast(self.me, self.config.settings.nodes, &message);
        if is_oldest {
            self.restart_retransmit_timer();
        }
        self.maybe_commit(slot, self.config.settings.quorum_size());
    }

    pub(super) fn on_propose(
        &mut self,
        from: NodeId,
        term: u32,
        slot: Slot,
        log_command: LogCommand,
    ) {
        if !rules::is_proposal_term_current(self.out, term, self.durable.current_term) {
            return self.reject(from);
        }
        self.follow(from, term);
        if self.refuses(term, slot) {
            return self.out.send(from, Message::Refuse { term, slot });
        }
        if self.durable.log.is_open(slot) {
            self.durable.log.accept(slot, term, log_command, self.out);
        } else if !self.durable.log.is_decided(slot) {
            return self.request_catch_up(from); // the slot is beyond this node's window
        }
        self.out.send(from, Message::Vote { term, slot });
    }

    pub(super) fn on_vote(&mut self, from: NodeId, term: u32, slot: Slot) {
        if let Volatile::Coordinator { proposals } = self.volatile
            && let Some(proposal) = proposals.iter_mut().find(|proposal| proposal.slot == slot)
            && rules::is_vote_term_current(self.out, term, self.durable.current_term)
        {
            proposal.voters.insert(from);
            self.maybe_commit(slot, self.config.settings.quorum_size());
        }
    }

    fn maybe_commit(&mut self, slot: Slot, quorum_size: u8) {
        let Volatile::Coordinator { proposals } = self.volatile else {
            return;
        };
        let Some(index) = proposals.iter().position(|proposal| proposal.slot == slot) else {
            return;
        };
        let proposal = proposals[index];
        if !rules::has_commit_quorum(
            self.out,
            &self.config.settings,
            proposal.voters,
            quorum_size,
        ) {
            return self.report_proposal(proposal, quorum_size, TallyOutcome::Open);
        }
        proposals.remove(index);
        if proposals.is_empty() {
            self.out.cancel_timer(Timer::Retransmit);
        } else if index == 0 {
            self.restart_retransmit_timer();
        }
        self.report_proposal(proposal, quorum_size, TallyOutcome::Committed);
        self.durable.log.commit(slot, self.out);
        let term = self.durable.current_term;
        let commit = Message::Commit { term, slot };
        self.out
            .broadcast(self.me, self.config.settings.nodes, &commit);
        self.apply();
    }

    /// Applies decided slots in order. Only the coordinator responds to clients.
    fn apply(&mut self) {
        let is_coordinator = matches!(self.volatile, Volatile::Coordinator { .. });
        let out = &mut *self.out;
        self.durable.log.apply_decided(|log_command, response| {
            if let (true, Some(id)) = (is_coordinator, log_command.request) {
                out.respond(id, response.unwrap_or(SUPERSEDED));
            }
        });
    }

    /// The timer runs for the oldest open proposal. If every proposal restarted it, a steady load
    /// would keep it from firing.
    fn restart_retransmit_timer(&mut self) {
        self.out.set_timer(
            Timer::Retransmit,
            self.config.settings.fixed_timeout(RETRANSMIT_PERCENT),
        );
    }

    /// Resends proposals to the nodes that have not voted.
    pub(super) fn on_retransmit_timeout(&mut self) {
        let Volatile::Coordinator { proposals } = self.volatile else {
            return;
        };
        if proposals.is_empty() {
            return;
        }
        let pending = proposals.clone();
        let term = self.durable.current_term;
        for &Proposal { slot, voters, .. } in &pending {
            let entry = self.durable.log.get(slot);
            let log_command = entry
                .expect("the coordinator votes before it proposes")
                .log_command;
            let missing = NodeSet::all(self.config.settings.nodes).difference(voters.with(self.me));
            for to in missing.iter() {
                self.out.send(
                    to,
                    Message::Propose {
                        term,
                        slot,
                        log_command,
                    },
                );
            }
        }
        self.restart_retransmit_timer();
        for proposal in pending {
            let replies = proposal.voters.union(proposal.refused_by).len();
            self.maybe_commit(
                proposal.slot,
                self.config.settings.quorum_size_after_timeout(replies),
            );
        }
    }

    pub(super) fn on_commit(&mut self, from: NodeId, term: u32, slot: Slot) {
        if !rules::is_coordinator_term_current(self.out, term, self.durable.current_term) {
            return self.reject(from);
        }
        self.follow(from, term);
        self.mark_decided(from, slot..slot + 1);
    }

    pub(super) fn send_heartbeat(&mut self) {
        let heartbeat = Message::Heartbeat {
            term: self.durable.current_term,
            applied_end: self.durable.log.applied_end(),
        };
        self.out
            .broadcast(self.me, self.config.settings.nodes, &heartbeat);
        self.out.set_timer(
            Timer::Heartbeat,
            self.config.settings.fixed_timeout(HEARTBEAT_PERCENT),
        );
    }

    pub(super) fn on_heartbeat(&mut self, from: NodeId, term: u32, applied: Slot) {
        if !rules::is_coordinator_term_current(self.out, term, self.durable.current_term) {
            return self.reject(from);
        }
        self.follow(from, term);
        self.mark_decided(from, self.durable.log.applied_end()..applied);
    }

    /// Handles the coordinator's announcement that `slots` are decided.
    fn mark_decided(&mut self, coordinator: NodeId, slots: Range<Slot>) {
        let term = self.durable.current_term;
        let is_missing = self.durable.log.commit_announced(slots, term, self.out);
        self.apply();
        if is_missing {
            self.request_catch_up(coordinator);
        }
    }

    fn request_catch_up(&mut self, coordinator: NodeId) {
        let from_slot = self.durable.log.applied_end();
        self.out.send(coordinator, Message::CatchUp { from_slot });
    }

    pub(super) fn on_catch_up(&mut self, from: NodeId, from_slot: Slot) {
        let log = &self.durable.log;
        let entries = log
            .entries_from(from_slot)
            .filter(|(_, entry)| entry.decided);
        let snapshot = log.snapshot_for(from_slot);
        let entries = entries.collect::<Vec<_>>();
        if snapshot.is_some() || !entries.is_empty() {
            self.out.send(from, Message::Decided { snapshot, entries });
        }
    }

    /// Stores decisions reported by another node.
    pub(super) fn learn(
        &mut self,
        from: NodeId,
        snapshot: Option<&Snapshot>,
        entries: &[(Slot, Entry<u32>)],
    ) {
        self.durable.log.learn(from, snapshot, entries, self.out);
        self.apply();
    }
}
