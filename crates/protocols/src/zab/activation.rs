//! Leader activation in Zab: election, discovery and synchronization.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::Decree;

use super::{PING, Role, SILENCE, Timer, Turn, What, Zab, Zxid};
use crate::common::log::Log;
use crate::{Note, Slot};

impl Turn<'_, Zab> {
    pub(super) fn has(&self) -> Zxid {
        (self.durable.log.last_term(), self.durable.log.end())
    }

    /// Enters the looking state and announces this server's last zxid. Observers only wait for a
    /// leader's ping.
    pub(super) fn look(&mut self) {
        self.volatile.role = Role::Looking {
            best: (self.has(), self.me),
            joined: NodeSet::EMPTY.with(self.me),
            latest: self.durable.epoch,
        };
        self.volatile.asked.clear();
        self.volatile.reads.clear();
        self.out.cancel_timer(Timer::Ping);
        self.out.set_timer(Timer::Silence, SILENCE);
        if self.votes() {
            self.tell_voters(What::Looking(self.has()));
        }
    }

    pub(super) fn votes(&self) -> bool {
        self.config.voters().contains(self.me)
    }

    fn tell_voters(&mut self, what: What) {
        for node in self.config.voters().without(self.me).iter() {
            self.tell(node, what.clone());
        }
    }

    pub(super) fn on_silence(&mut self) {
        match &mut self.volatile.role {
            Role::Leader { heard, .. } if self.config.is_majority(heard.with(self.me)) => {
                *heard = NodeSet::EMPTY;
                self.out.set_timer(Timer::Silence, SILENCE);
            }
            _ => self.look(),
        }
    }

    pub(super) fn on_looking(&mut self, from: NodeId, has: Zxid) {
        let mine = self.has();
        let Role::Looking { best, .. } = &mut self.volatile.role else {
            return; // The sender will learn of the leader from its next ping.
        };
        let better = match self.config.broken.ignore_zxid {
            true => from > best.1,
            false => (has, from) > *best,
        };
        if better {
            *best = (has, from);
            self.tell(from, What::Join);
        } else if best.1 == self.me {
            self.tell(from, What::Looking(mine)); // The sender may have missed the first notification.
        }
    }

    pub(super) fn on_join(&mut self, from: NodeId, epoch: u32) {
        let Role::Looking {
            best,
            joined,
            latest,
        } = &mut self.volatile.role
        else {
            return;
        };
        joined.insert(from);
        *latest = epoch.max(*latest);
        if best.1 == self.me && self.config.is_majority(*joined) {
            let epoch = *latest + 1;
            self.accept(epoch);
            let accepted = NodeSet::EMPTY.with(self.me);
            self.volatile.role = Role::Chosen { accepted };
            self.out.set_timer(Timer::Silence, SILENCE);
            self.tell_voters(What::NewEpoch);
        }
    }

    fn accept(&mut self, epoch: u32) {
        assert!(epoch > self.durable.epoch, "epochs only grow");
        self.durable.epoch = epoch;
        self.out.persist();
    }

    fn follow(&mut self, leader: NodeId) {
        self.volatile.role = Role::Follower(leader);
        self.out.set_timer(Timer::Silence, SILENCE);
    }

    /// Accepts a proposed epoch. A server accepts each epoch only once, so no two leaders share
    /// one.
    pub(super) fn on_new_epoch(&mut self, from: NodeId, epoch: u32) {
        let looks = matches!(self.volatile.role, Role::Looking { .. });
        if looks && epoch > self.durable.epoch {
            self.accept(epoch);
            self.follow(from);
            self.tell(from, What::Accepted(self.has()));
        }
    }

    pub(super) fn on_accepted(&mut self, from: NodeId, has: Zxid) {
        let other_has_more = has > self.has() && !self.config.broken.ignore_zxid;
        match &mut self.volatile.role {
            Role::Chosen { .. } if other_has_more => self.look(), // Yield to the more recent history.
            Role::Chosen { accepted } => {
                accepted.insert(from);
                if self.config.is_majority(*accepted) {
                    let accepted = *accepted;
                    self.lead(accepted);
                }
            }
            // The follower joined late or has missed proposals.
            Role::Leader { .. } => self.synchronise(from),
            Role::Looking { .. } | Role::Follower(_) => {}
        }
    }

    fn synchronise(&mut self, follower: NodeId) {
        let history = Box::new(self.durable.log.clone());
        self.tell(follower, What::NewLeader(history));
    }

    fn lead(&mut self, followers: NodeSet) {
        self.volatile.role = Role::Leader {
            acks: vec![0; self.config.nodes.into()],
            heard: followers,
        };
        let term = self.durable.epoch;
        self.out.note(Note::Leads { term });
        let (slot, entry) = (self.durable.log.end(), self.write(Decree::GAP));
        for follower in followers.without(self.me).iter() {
            match self.config.broken.skip_sync {
                true => self.tell(follower, What::Propose(slot, entry.clone())),
                false => self.synchronise(follower),
            }
        }
        self.out.set_timer(Timer::Ping, PING);
    }

    /// Adopts the leader's history and acknowledges it. A delayed, shorter history does not replace
    /// a longer one.
    pub(super) fn on_new_leader(&mut self, from: NodeId, history: Log) {
        if (history.last_term(), history.end()) > self.has() {
            self.durable.log.replace(history, self.out);
            let (log, commit) = (&self.durable.log, self.volatile.commit);
            if commit < log.base().end || commit > log.end() {
                self.volatile.commit = log.base().end;
                self.volatile.store = log.base().store.clone();
            }
        }
        self.acknowledge(from, What::AckLeader);
    }

    /// Follows the sender of a ping, and requests its history if the local one is behind.
    pub(super) fn on_ping(&mut self, from: NodeId, epoch: u32, end: Slot, commit: Slot) {
        let leads = matches!(self.volatile.role, Role::Leader { .. });
        if epoch < self.durable.epoch || leads {
            return;
        }
        if epoch > self.durable.epoch {
            self.accept(epoch);
        }
        self.follow(from);
        if self.has() >= (epoch, end) {
            self.on_commit(commit);
            self.acknowledge(from, What::Ack);
        } else {
            self.tell(from, What::Accepted(self.has()));
        }
    }
}
