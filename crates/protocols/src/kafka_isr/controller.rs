//! The controller, which elects leaders and stores the ISR, and the brokers' handling of its
//! updates.

use quorate_core::ids::{NodeId, NodeSet};

use super::{ALIVE, FETCH, GONE, InSync, Message, POLL, Peer, Plan, Role, Timer, Turn};
use crate::{Note, Wait};

impl Turn<'_, InSync> {
    /// Starts the controller. Every broker counts as alive until its session expires.
    pub(super) fn watch_all(&mut self) {
        let alive = NodeSet::all(self.config.nodes);
        self.volatile.role = Role::Controller { alive };
        for node in alive.iter() {
            self.out.set_timer(Timer::Gone(node), GONE);
        }
    }

    pub(super) fn on_alive_due(&mut self) {
        let version = self.durable.plan.version;
        let (anew, blank) = (self.volatile.role == Role::Back, self.durable.blank);
        let alive = Message::Alive {
            version,
            anew,
            blank,
        };
        self.out.send(self.config.controller(), alive);
        self.out.set_timer(Timer::Alive, ALIVE);
    }

    pub(super) fn on_alive(&mut self, from: NodeId, version: u32, anew: bool, blank: bool) {
        let plan = self.durable.plan;
        if blank && plan.list.contains(from) {
            // The replica has lost the records that qualified it for the ISR.
            self.durable.plan.list.remove(from);
            match plan.leader == Some(from) {
                true => self.on_gone(from),
                false => self.decree(self.durable.plan),
            }
        } else if anew && plan.leader == Some(from) && plan.version == version {
            self.on_gone(from);
        }
        let Role::Controller { alive } = &mut self.volatile.role else {
            return;
        };
        alive.insert(from);
        self.out.set_timer(Timer::Gone(from), GONE);
        if self.durable.plan.leader.is_none() {
            self.name_leader();
        }
        let plan = self.durable.plan;
        if version < plan.version {
            self.out.send(from, Message::Follow(plan));
        }
    }

    pub(super) fn on_gone(&mut self, node: NodeId) {
        let Role::Controller { alive } = &mut self.volatile.role else {
            return;
        };
        alive.remove(node);
        if self.durable.plan.leader == Some(node) {
            self.name_leader();
        }
    }

    /// Elects a live ISR member. If there is none, the ISR is left unchanged, because only its
    /// members are known to have every committed record.
    fn name_leader(&mut self) {
        let Role::Controller { alive } = self.volatile.role else {
            return;
        };
        let plan = self.durable.plan;
        let on_the_list = plan.list.intersection(alive);
        let (leader, list) = match on_the_list.iter().next() {
            None if self.config.broken.unclean => {
                let anybody = alive.iter().next();
                (
                    anybody,
                    anybody.map_or(plan.list, |node| NodeSet::EMPTY.with(node)),
                )
            }
            leader => (
                leader,
                if leader.is_some() {
                    on_the_list
                } else {
                    plan.list
                },
            ),
        };
        if leader != plan.leader {
            let epoch = plan.epoch + 1;
            self.decree(Plan {
                epoch,
                leader,
                list,
                ..plan
            });
        }
    }

    /// Accepts an ISR change from the current leader. A sender with a stale version receives the
    /// current state instead.
    pub(super) fn on_change(&mut self, from: NodeId, version: u32, list: NodeSet) {
        let plan = self.durable.plan;
        if plan.leader == Some(from) && plan.version == version {
            self.decree(Plan { list, ..plan });
        } else {
            self.out.send(from, Message::Follow(plan));
        }
    }

    /// Persists a new leader and ISR under the next version and announces it to all brokers.
    fn decree(&mut self, plan: Plan) {
        let version = plan.version + 1;
        self.durable.plan = Plan { version, ..plan };
        self.out.persist();
        let everybody = self.config.nodes + 1;
        self.out
            .broadcast(self.me, everybody, &Message::Follow(self.durable.plan));
    }

    /// Applies an update from the controller, unless it is stale.
    pub(super) fn on_follow(&mut self, plan: Plan) {
        let known = self.durable.plan;
        if plan.version <= known.version {
            return;
        }
        self.durable.plan = plan;
        self.durable.blank &= plan.list.contains(self.me);
        self.out.persist();
        if plan.epoch > known.epoch {
            return self.take_place(false);
        }
        if let Role::Leader {
            peers, asked_for, ..
        } = &mut self.volatile.role
        {
            *asked_for = NodeSet::EMPTY;
            // A replica that was removed without lagging has lost its disk, so its recorded offset
            // is invalid.
            for node in known.list.difference(plan.list).iter() {
                let peer = &mut peers[node.index()];
                peer.end = peer.end.filter(|_| peer.late);
            }
            self.commit_what_all_have();
        }
    }

    /// Becomes leader or follower according to the stored leader and ISR. A leader that has
    /// restarted or lost its disk waits for a new epoch instead.
    pub(super) fn take_place(&mut self, again: bool) {
        let plan = self.durable.plan;
        if plan.leader == Some(self.me) && (again || self.durable.blank) {
            self.volatile.role = Role::Back;
            return;
        }
        if plan.leader == Some(self.me) {
            let peer = Peer {
                end: None,
                aim: 0,
                late: false,
                waits: false,
            };
            let peers = vec![peer; self.config.nodes.into()];
            for node in NodeSet::all(self.config.nodes).without(self.me).iter() {
                self.out
                    .set_timer(Timer::Late(node), Wait::Exactly(self.config.lag));
            }
            self.volatile.role = Role::Leader {
                peers,
                began: self.durable.log.end(),
                asked_for: NodeSet::EMPTY,
            };
            self.out.note(Note::Leads { term: plan.epoch });
            self.out.cancel_timer(Timer::Fetch);
            self.out.set_timer(Timer::Poll, POLL);
            return self.commit_what_all_have();
        }
        self.volatile.role = Role::Follower;
        self.out.cancel_timer(Timer::Poll);
        for node in NodeSet::all(self.config.nodes).iter() {
            self.out.cancel_timer(Timer::Late(node));
        }
        if self.config.broken.cut_at_commit && !again {
            self.cut_off(self.volatile.commit);
        }
        match plan.leader {
            Some(_) => self.fetch(),
            None => self.out.set_timer(Timer::Fetch, FETCH),
        }
    }
}
