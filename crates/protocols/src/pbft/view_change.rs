//! PBFT view changes, retransmission and state transfer.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Decree, RequestId};

use super::{AHEAD_MAX, Change, Message, PATIENCE, Pbft, Proof, STATUS, TOLD_MAX, Timer, Turn};
use crate::common::slots::Snapshot;
use crate::{Note, Protocol as _, Slot, Wait};

impl Turn<'_, Pbft> {
    /// Starts the view change timer, unless it is running or a view change is in progress.
    pub(super) fn be_patient(&mut self) {
        if !self.volatile.patient && !self.durable.changing {
            self.volatile.patient = true;
            self.wait_for_view();
        }
    }

    fn wait_for_view(&mut self) {
        let wait = Micros(PATIENCE.0 << self.volatile.tries.min(3));
        self.out.set_timer(Timer::Request, Wait::Exactly(wait));
    }

    pub(super) fn on_impatient(&mut self) {
        self.volatile.patient = false;
        self.change_to(self.durable.view + 1);
    }

    /// Resumes an interrupted view change after a restart, and asks for anything missed.
    pub(super) fn come_back(&mut self) {
        if self.durable.changing {
            let change = self.my_change();
            self.on_change(self.me, change);
        }
        self.report();
    }

    /// Leaves the current view and broadcasts a view-change message for `view`.
    fn change_to(&mut self, view: u32) {
        (self.durable.view, self.durable.changing) = (view, true);
        self.out.persist();
        self.volatile.tries += 1;
        self.volatile.patient = false;
        self.out.cancel_timer(Timer::Request);
        let change = self.my_change();
        let message = Message::ViewChange(change.clone());
        self.out.broadcast(self.me, self.config.size(), &message);
        self.report();
        self.on_change(self.me, change);
    }

    fn my_change(&self) -> Change {
        let log = &self.durable.log;
        let proofs = if self.config.broken.no_proof {
            let told = log.from(log.base()).map(|(slot, entry)| {
                let by = NodeSet::EMPTY.with(self.me);
                let (view, decree) = (entry.ballot, entry.decree);
                (slot, Proof { view, decree, by })
            });
            told.collect()
        } else {
            let tallies = self.durable.tallies.iter();
            tallies
                .filter_map(|(slot, tally)| Some((*slot, tally.proof?)))
                .collect()
        };
        Change {
            view: self.durable.view,
            base: log.base(),
            proofs,
        }
    }

    /// Returns whether every certificate in a view-change message is valid.
    fn is_sound(&self, change: &Change) -> bool {
        let mut proofs = change.proofs.iter();
        self.config.broken.no_proof || proofs.all(|(_, proof)| self.config.proves(proof))
    }

    pub(super) fn on_change(&mut self, from: NodeId, change: Change) {
        let view = self.durable.view;
        let late = change.view < view || change.view == view && !self.durable.changing;
        let known = self.volatile.changes.get(&from);
        if late || !self.is_sound(&change) || known.is_some_and(|one| one.view >= change.view) {
            return;
        }
        self.volatile.changes.insert(from, change);
        // If more than f replicas are in later views, at least one is honest, so join the earliest
        // of those views.
        let ahead = self.volatile.changes.values().map(|one| one.view);
        let ahead: Vec<u32> = ahead.filter(|wanted| *wanted > view).collect();
        if let Some(&next) = ahead.iter().min()
            && ahead.len() > usize::from(self.config.f)
        {
            return self.change_to(next);
        }
        self.begin_view();
    }

    /// Starts the new view on its primary, once that has a quorum of view-change messages and has
    /// caught up to their checkpoints.
    ///
    /// The primary enters the view with the same messages that it broadcasts, so it never sends two
    /// different NewView messages. Other replicas start a timer for the NewView.
    fn begin_view(&mut self) {
        if !self.durable.changing {
            return;
        }
        let view = self.durable.view;
        let quorum = usize::from(self.config.quorum());
        let there = self.volatile.changes.iter();
        let there = there.filter(|(_, one)| one.view >= view);
        let with_me = there.clone().filter(|(_, one)| one.view == view);
        let founding: Vec<_> = with_me.map(|(node, one)| (*node, one.clone())).collect();
        let ready = founding.len() >= quorum && !self.is_behind(&founding);
        if self.config.primary(view) == self.me && ready {
            let new_view = Message::NewView {
                view,
                founding: founding.clone(),
            };
            self.out.broadcast(self.me, self.config.size(), &new_view);
            self.on_new_view(view, founding);
        } else if !self.volatile.patient && there.count() >= quorum {
            // A quorum has reached this view or a later one, so its primary must act before the
            // timeout.
            self.volatile.patient = true;
            self.wait_for_view();
        }
    }

    /// Returns whether this replica must catch up to another's checkpoint before entering the view.
    fn is_behind(&self, founding: &[(NodeId, Change)]) -> bool {
        let base = founding.iter().map(|(_, change)| change.base).max();
        base > Some(self.durable.log.applied())
    }

    /// Enters a view. The view-change messages authenticate the NewView, so any replica may relay
    /// it.
    pub(super) fn on_new_view(&mut self, view: u32, founding: Vec<(NodeId, Change)>) {
        let late = view < self.durable.view || view == self.durable.view && !self.durable.changing;
        let by: NodeSet = founding.iter().map(|(node, _)| *node).collect();
        let sound = |change: &Change| change.view == view && self.is_sound(change);
        let enough = by.len() >= self.config.quorum() && founding.iter().all(|one| sound(&one.1));
        if late || !enough || self.is_behind(&founding) {
            return;
        }
        let again = proposed_again(&founding);
        (self.durable.view, self.durable.changing) = (view, false);
        self.durable.founding = founding;
        self.out.persist();
        self.volatile.changes.retain(|_, change| change.view > view);
        self.volatile.patient = false;
        self.out.cancel_timer(Timer::Request);
        if self.leads() {
            self.out.note(Note::Leads { term: view });
        }
        for (slot, decree) in again {
            self.accept(slot, decree);
        }
        if !self.volatile.waiting.is_empty() {
            self.be_patient();
        }
        self.propose();
    }

    /// Schedules a status broadcast, which repeats while work is pending.
    pub(super) fn report(&mut self) {
        if !self.volatile.reporting {
            self.volatile.reporting = true;
            self.out.set_timer(Timer::Status, STATUS);
        }
    }

    pub(super) fn on_status_due(&mut self) {
        self.volatile.reporting = false;
        let (view, changing) = (self.durable.view, self.durable.changing);
        let applied = self.durable.log.applied();
        let status = Message::Status {
            view,
            changing,
            applied,
        };
        self.out.broadcast(self.me, self.config.size(), &status);
        if changing {
            let change = Message::ViewChange(self.my_change());
            self.out.broadcast(self.me, self.config.size(), &change);
        }
        let open = changing || !self.volatile.waiting.is_empty();
        if open || self.durable.log.end() > applied {
            self.report();
        }
    }

    /// Sends a peer whatever its status shows it to be missing.
    pub(super) fn on_status(&mut self, to: NodeId, (view, changing): (u32, bool), applied: Slot) {
        let log = &self.durable.log;
        if applied < log.applied() {
            let snapshot = log.snapshot_for(applied);
            let done = self.durable.tallies.range(applied..);
            let done = done.filter(|(slot, _)| log.is_decided(**slot));
            let proofs = done.filter_map(|(slot, tally)| Some((*slot, tally.proof?)));
            let proofs = proofs.take(TOLD_MAX).collect();
            self.out.send(to, Message::Learn { snapshot, proofs });
        }
        if self.durable.changing {
            return;
        }
        let mine = self.durable.view;
        if view < mine || view == mine && changing {
            let founding = self.durable.founding.clone();
            let view = mine;
            self.out.send(to, Message::NewView { view, founding });
        } else if view == mine {
            self.say_again(to, applied);
        }
    }

    /// Retransmits this replica's messages for the undecided slots of the current view.
    fn say_again(&mut self, to: NodeId, applied: Slot) {
        let (view, leads) = (self.durable.view, self.leads());
        let log = &self.durable.log;
        let open = log.from(applied.max(log.applied()));
        let open = open.filter(|(_, entry)| entry.ballot == view && !entry.decided);
        for (slot, entry) in open.take(TOLD_MAX) {
            let decree = entry.decree;
            self.out.send(
                to,
                match leads {
                    true => Message::PrePrepare { view, slot, decree },
                    false => Message::Prepare { view, slot, decree },
                },
            );
            let proof = self
                .durable
                .tallies
                .get(&slot)
                .and_then(|tally| tally.proof);
            if proof.is_some_and(|proof| proof.view == view) {
                self.out.send(to, Message::Commit { view, slot, decree });
            }
        }
    }

    pub(super) fn on_learn(&mut self, snapshot: Option<&Snapshot>, proofs: &[(Slot, Proof)]) {
        if snapshot.is_some_and(|snapshot| self.durable.log.adopt(snapshot)) {
            let below = self.durable.log.base();
            self.durable.tallies = self.durable.tallies.split_off(&below);
            self.out.persist();
            self.out.note(Note::Settled { below });
            let store = self.durable.log.store();
            self.volatile.waiting.retain(|client, (number, _)| {
                let (client, number) = (*client, *number);
                let id = RequestId { client, number };
                store.answered(id).is_none() && !store.is_past(id)
            });
        }
        for (slot, proof) in proofs {
            if self.config.proves(proof) {
                self.decide(*slot, *proof);
            }
        }
        self.apply();
        self.begin_view();
    }
}

/// Returns the proposals that a new view starts with: for each slot, the value certified in the
/// highest view, or a no-op if there is none.
///
/// A value that committed anywhere was prepared by more than f honest replicas, and every quorum of
/// view-change messages includes one of them.
fn proposed_again(founding: &[(NodeId, Change)]) -> Vec<(Slot, Decree)> {
    let proofs = || founding.iter().flat_map(|(_, change)| &change.proofs);
    let start = founding.iter().map(|(_, change)| change.base).max();
    let start = start.unwrap_or_default();
    let end = proofs().map(|(slot, _)| slot + 1).max().unwrap_or_default();
    let slots = start..end.min(start + 4 * AHEAD_MAX);
    let decree = |slot: Slot| {
        let known = proofs().filter(|(of, _)| *of == slot);
        let latest = known.max_by_key(|(_, proof)| proof.view);
        let nothing = Decree {
            request: None,
            command: Command::Nothing,
        };
        (slot, latest.map_or(nothing, |(_, proof)| proof.decree))
    };
    slots.map(decree).collect()
}
