//! Fetching, log truncation, ISR maintenance and the high watermark.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::Response;

use super::{FETCH, InSync, Message, POLL, Role, Timer, Turn};
use crate::common::log::{COMMITTED_MAX, Entry, Snapshot};
use crate::{Note, Slot, Wait};

/// The maximum number of records in a fetch response.
const BATCH: usize = 64;

impl Turn<'_, InSync> {
    /// Requests the next records from the leader, which also acknowledges the local log.
    pub(super) fn fetch(&mut self) {
        let Some(leader) = self.durable.plan.leader.filter(|leader| *leader != self.me) else {
            return;
        };
        let log = &self.durable.log;
        let fetch = Message::Fetch {
            epoch: self.durable.plan.epoch,
            from: log.end(),
            last: log.last_term(),
        };
        self.out.send(leader, fetch);
        self.out.set_timer(Timer::Fetch, FETCH);
    }

    pub(super) fn on_fetch(&mut self, node: NodeId, epoch: u32, from: Slot, last: u32) {
        let log = &self.durable.log;
        let Role::Leader { peers, .. } = &mut self.volatile.role else {
            return;
        };
        if epoch != self.durable.plan.epoch {
            // One side has missed a controller update. Its next heartbeat will fetch it.
            return;
        }
        if from < log.base().end {
            let snapshot = Box::new(log.base().clone());
            return self.out.send(node, Message::Install { epoch, snapshot });
        }
        if log.term_before(from) != Some(last) {
            // Skip back over the records from epochs later than the follower's last one.
            let mut at = from.saturating_sub(1).min(log.end());
            while log.term_before(at).is_some_and(|term| term > last) && at > log.base().end {
                at -= 1;
            }
            return self.out.send(
                node,
                Message::Differs {
                    epoch,
                    from,
                    last,
                    at,
                },
            );
        }
        let peer = &mut peers[node.index()];
        peer.end = Some(from);
        peer.waits = true;
        if from >= peer.aim {
            peer.late = false;
            self.out
                .set_timer(Timer::Late(node), Wait::Exactly(self.config.lag));
        }
        peer.aim = log.end();
        self.commit_what_all_have();
        self.hand_out();
    }

    /// Answers the pending fetches for which there are new records.
    pub(super) fn hand_out(&mut self) {
        let end = self.durable.log.end();
        self.serve(|has| has < end);
    }

    /// Answers each pending fetch whose offset satisfies the predicate.
    fn serve(&mut self, whom: impl Fn(Slot) -> bool) {
        let (epoch, commit) = (self.durable.plan.epoch, self.volatile.commit);
        let Role::Leader { peers, .. } = &mut self.volatile.role else {
            return;
        };
        let waiting = (0u8..).map(NodeId).zip(peers);
        for (node, peer) in waiting {
            let Some(from) = peer.end.filter(|end| peer.waits && whom(*end)) else {
                continue;
            };
            peer.waits = false;
            let entries = self.durable.log.from(from).take(BATCH).cloned().collect();
            self.out.send(
                node,
                Message::Records {
                    epoch,
                    from,
                    entries,
                    commit,
                },
            );
        }
    }

    /// Answers all pending fetches, even with no records. The followers then fetch again, which
    /// shows that they are alive.
    pub(super) fn on_poll_due(&mut self) {
        self.serve(|_| true);
        self.look_at_the_list();
        self.out.set_timer(Timer::Poll, POLL);
    }

    pub(super) fn on_late(&mut self, node: NodeId) {
        if let Role::Leader { peers, .. } = &mut self.volatile.role {
            peers[node.index()].late = true;
            self.look_at_the_list();
        }
    }

    /// Asks the controller to remove lagging replicas from the ISR and to add those that have
    /// caught up.
    fn look_at_the_list(&mut self) {
        let plan = self.durable.plan;
        let Role::Leader {
            peers,
            began,
            asked_for,
        } = &mut self.volatile.role
        else {
            return;
        };
        let done = match self.config.broken.rejoin_at_commit {
            true => self.volatile.commit,
            false => self.volatile.commit.max(*began),
        };
        let keeps_up = |node: &NodeId| {
            let peer = peers[node.index()];
            let has_all = peer.end.is_some_and(|end| end >= done);
            *node == self.me || !peer.late && (has_all || plan.list.contains(*node))
        };
        let copies = NodeSet::all(self.config.nodes);
        let list: NodeSet = copies.iter().filter(keeps_up).collect();
        if list != plan.list {
            *asked_for = asked_for.union(list);
            let version = plan.version;
            let controller = self.config.controller();
            self.out.send(controller, Message::Change { version, list });
        }
    }

    /// Advances the high watermark to the lowest log end offset in the union of the current and
    /// pending ISRs.
    pub(super) fn commit_what_all_have(&mut self) {
        let list = self.durable.plan.list;
        let Role::Leader {
            peers, asked_for, ..
        } = &self.volatile.role
        else {
            return;
        };
        let needed = list.union(*asked_for).without(self.me);
        let ends = needed
            .iter()
            .map(|node| peers[node.index()].end.unwrap_or(0));
        let to = ends.min().unwrap_or(Slot::MAX).min(self.durable.log.end());
        self.commit_up_to(to);
    }

    /// Applies the records below `to`. A leader also answers their clients.
    fn commit_up_to(&mut self, to: Slot) {
        let leads = matches!(self.volatile.role, Role::Leader { .. });
        let enough = self.durable.plan.list.len() >= self.config.min;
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
                // The ISR may have shrunk below the minimum since the write was accepted.
                let response = if enough { response } else { Response::Unsure };
                self.out.answer(id, response);
            }
        }
        let commit = self.volatile.commit;
        self.durable.log.keep_short(commit, COMMITTED_MAX, self.out);
    }

    pub(super) fn on_records(&mut self, epoch: u32, from: Slot, entries: Vec<Entry>, commit: Slot) {
        if epoch != self.durable.plan.epoch || from != self.durable.log.end() {
            return; // Stale or duplicate response.
        }
        if !entries.is_empty() {
            entries.into_iter().for_each(|entry| self.write(entry));
            self.out.persist();
        }
        self.commit_up_to(commit.min(self.durable.log.end()));
        self.fetch();
    }

    pub(super) fn on_differs(&mut self, epoch: u32, asked: (Slot, u32), at: Slot) {
        let log = &self.durable.log;
        if epoch != self.durable.plan.epoch || asked != (log.end(), log.last_term()) {
            return; // Stale or duplicate response: the log has changed since that fetch.
        }
        self.cut_off(at);
        self.fetch();
    }

    /// Removes the records from `from` on, except those already compacted.
    pub(super) fn cut_off(&mut self, from: Slot) {
        let log = &mut self.durable.log;
        let from = from.max(log.base().end);
        if from >= log.end() {
            return;
        }
        log.truncate(from, self.out);
        self.out.persist();
        if from < self.volatile.commit {
            // Committed records were truncated, which requires a disabled safety rule. Rebuild the
            // state machine.
            self.volatile.commit = log.base().end;
            self.volatile.store = log.base().store.clone();
        }
    }

    pub(super) fn on_install(&mut self, epoch: u32, snapshot: &Snapshot) {
        if epoch != self.durable.plan.epoch || snapshot.end <= self.durable.log.base().end {
            return;
        }
        self.durable.log.install(snapshot);
        self.out.persist();
        self.out.note(Note::Settled {
            below: snapshot.end,
        });
        self.out.note(Note::Cleared {
            from: self.durable.log.end(),
        });
        if snapshot.end > self.volatile.commit {
            self.volatile.commit = snapshot.end;
            self.volatile.store = snapshot.store.clone();
        }
        self.fetch();
    }
}
