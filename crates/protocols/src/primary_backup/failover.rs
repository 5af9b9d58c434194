//! Failure detection, pre-votes, elections and the demotion of old primaries.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::Decree;

use super::{HEARTBEAT, LOST, Primary, Progress, Role, SILENCE, Tail, Timer, Turn, What};
use crate::{Note, Protocol, Wait};

impl Turn<'_, Primary> {
    /// Restarts the election timer. Sentinels use the shortest timeout, so that they already
    /// suspect the primary when a replica asks for their votes.
    pub(super) fn hears_of_it(&mut self) {
        self.volatile.silent = false;
        let (soon, late) = SILENCE;
        let wait = match self.volatile.role {
            Role::Watcher => Wait::Exactly(soon),
            _ => Wait::Between(soon, late),
        };
        self.out.set_timer(Timer::Silence, wait);
    }

    pub(super) fn on_silence(&mut self) {
        // Restart the timer, so that a failed election is retried.
        self.hears_of_it();
        self.volatile.silent = true;
        let may_lead = self.config.stores(self.me) && !self.durable.blank;
        if may_lead && !self.config.voters().is_empty() {
            self.stand(true);
        }
    }

    /// Requests votes, or pre-votes if `trial` is set. The pre-vote keeps an isolated node from
    /// deposing a primary that the others can still reach.
    fn stand(&mut self, trial: bool) {
        if !trial {
            self.enter(self.durable.term + 1);
            self.durable.voted_for = Some(self.me);
        }
        let yes = NodeSet::EMPTY.with(self.me);
        self.volatile.role = Role::Candidate { trial, yes };
        let has = self.tail();
        for voter in self.config.voters().without(self.me).iter() {
            self.tell(voter, What::AskVote { has, trial });
        }
    }

    /// Moves to a higher term, in which this node has not voted and knows no primary.
    pub(super) fn enter(&mut self, term: u32) {
        assert!(term > self.durable.term, "terms only grow");
        self.durable.term = term;
        (self.durable.voted_for, self.durable.primary) = (None, None);
        self.out.persist();
        self.step_back();
    }

    /// Reverts to the replica role. A sentinel keeps its role.
    fn step_back(&mut self) {
        if matches!(self.volatile.role, Role::Primary { .. }) {
            self.out.cancel_timer(Timer::Heartbeat);
            self.out.cancel_timer(Timer::GiveUp);
            for node in self.config.must_hear().iter() {
                self.out.cancel_timer(Timer::Lost(node));
            }
            self.hears_of_it();
        }
        if self.volatile.role != Role::Watcher {
            self.volatile.role = Role::Replica;
        }
    }

    /// Handles a vote or pre-vote request. A sentinel's log is empty, so any candidate passes its
    /// log check.
    pub(super) fn on_ask_vote(&mut self, from: NodeId, term: u32, has: Tail, trial: bool) {
        let broken = self.config.broken;
        let nobody_else = self.durable.voted_for.is_none_or(|one| one == from);
        let free = match trial {
            true => term >= self.durable.term && self.volatile.silent,
            false => term == self.durable.term && (nobody_else || broken.vote_twice),
        };
        let yes = free && !self.durable.blank && (has >= self.tail() || broken.vote_for_anyone);
        if yes && !trial {
            self.durable.voted_for = Some(from);
            self.out.persist();
        }
        self.tell(from, What::Vote { yes, trial });
    }

    pub(super) fn on_vote(&mut self, from: NodeId, trial: bool) {
        match &mut self.volatile.role {
            Role::Candidate { trial: mine, yes } if *mine == trial => {
                yes.insert(from);
                match self.config.elects(*yes) {
                    true if trial => self.stand(false),
                    true => self.lead(),
                    false => {}
                }
            }
            _ => {}
        }
    }

    /// Becomes primary after an election, or resumes as primary after a restart.
    pub(super) fn lead(&mut self) {
        let replicas = vec![Progress::default(); self.config.nodes.into()];
        self.volatile.role = Role::Primary {
            replicas,
            in_touch: NodeSet::EMPTY.with(self.me),
            alone: false,
        };
        self.volatile.silent = false;
        self.durable.primary = Some(self.me);
        self.out.persist();
        self.out.cancel_timer(Timer::Silence);
        let term = self.durable.term;
        self.out.note(Note::Leads { term });
        for node in self.config.must_hear().without(self.me).iter() {
            self.hears(node);
        }
        // Entries from earlier terms commit only together with an entry of the current term.
        match self.durable.log.last_term() {
            0 => {}
            last if last == term => self.commit_what_is_enough(),
            _ => self.append(Decree::GAP),
        }
        self.be_patient();
        self.on_heartbeat_due();
    }

    /// Marks a node as reachable until its timeout expires.
    pub(super) fn hears(&mut self, node: NodeId) {
        if let Role::Primary { in_touch, .. } = &mut self.volatile.role
            && self.config.must_hear().contains(node)
        {
            in_touch.insert(node);
            self.out.set_timer(Timer::Lost(node), LOST);
        }
    }

    pub(super) fn on_lost(&mut self, node: NodeId) {
        let Role::Primary { in_touch, .. } = &mut self.volatile.role else {
            return;
        };
        in_touch.remove(node);
        if self.config.check_quorum && !self.config.elects(*in_touch) {
            self.durable.primary = None;
            self.out.persist();
            self.step_back();
        }
    }

    /// Answers all pending fetches, which carries the commit index, and sends a heartbeat to every
    /// other node. Replicas reply with a new fetch.
    pub(super) fn on_heartbeat_due(&mut self) {
        let Role::Primary { replicas, .. } = &self.volatile.role else {
            return;
        };
        let replicas = (0u8..).map(NodeId).zip(replicas);
        let waiting = replicas.filter(|(_, replica)| replica.waits);
        let waiting: NodeSet = waiting.map(|(node, _)| node).collect();
        self.hand_out(true);
        let others = NodeSet::all(self.config.size()).without(self.me);
        for node in others.difference(waiting).iter() {
            self.tell(node, What::Lead);
        }
        self.out.set_timer(Timer::Heartbeat, HEARTBEAT);
    }

    /// Informs a deposed primary of the current term by sending it a rejected pre-vote.
    pub(super) fn refuse(&mut self, old_primary: NodeId) {
        let (yes, trial) = (false, true);
        self.tell(old_primary, What::Vote { yes, trial });
    }

    /// Handles contact from the current term's primary. Returns `false` if this node is also
    /// primary, which requires a disabled safety rule.
    pub(super) fn follows(&mut self, primary: NodeId) -> bool {
        if matches!(self.volatile.role, Role::Primary { .. }) {
            return false;
        }
        if self.durable.primary != Some(primary) {
            self.durable.primary = Some(primary);
            self.out.persist();
        }
        self.step_back();
        self.hears_of_it();
        true
    }
}
