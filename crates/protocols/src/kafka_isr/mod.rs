//! The log that Kafka keeps: a leader, and a list of the copies that keep up with it ("in-sync
//! replicas"; Kafka's documentation on replication, KIP-101 for the epochs, KIP-497 for the list).
//!
//! - *Copying*. Followers fetch. A fetch from some place on says that everything before it is on the
//!   follower's disk. If a log went on differently before that place, the leader says up to where they
//!   agree, and the follower cuts off the rest.
//! - *Done* is what **all on the list** have, however many that are. Nothing is a majority here.
//! - *The list*. Who has not had all of the log for a while is struck off, and who has caught up is
//!   added. The leader asks the controller for that, and until it is confirmed, needs both lists. A new
//!   leader may not know yet how much is done, so a copy must have all that was there when it took the lead
//!   (KAFKA-7128). With fewer than `min` on the list, writes are refused.
//! - *Leaders*. The controller hears every node. When the leader falls silent, it names the next from
//!   the list, in a new epoch. When nobody on the list is there, everything waits.
//!
//! Left out: the controller's own replication. It is one node here, the last, which never fails.

pub mod controller;
pub mod inspect;
pub mod replication;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

use crate::common::log::{Entry, Log, Snapshot};
use crate::common::state_machine::Store;
use crate::{Capabilities, Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

/// A cluster that keeps its log like Kafka.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct InSync {
    /// How many copies there are. The controller comes on top.
    pub nodes: u8,
    /// With fewer than so many on the list, writes are refused.
    pub min: u8,
    /// Who has not had all for so long is struck off the list.
    pub lag: Micros,
    /// What a client asks for again takes effect once ("idempotent producer").
    pub sessions: bool,
    pub broken: Broken,
}

/// Rules that can be switched off.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// When nobody on the list is there, anybody may lead ("unclean" election).
    pub unclean: bool,
    /// A follower of a new leader cuts its log off where it last knew of a commit, as before KIP-101.
    pub cut_at_commit: bool,
    /// A copy is back on the list as soon as it has what its leader knows to be done, as before KAFKA-7128.
    pub rejoin_at_commit: bool,
}

/// Who leads, and who keeps up: what the controller says.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Plan {
    /// Grows with every change.
    pub version: u32,
    /// Grows with every new leader.
    pub epoch: u32,
    pub leader: Option<NodeId>,
    pub list: NodeSet,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The latest that this node has heard of.
    pub plan: Plan,
    pub log: Log,
    /// Its disk was lost, and the controller may still think that it has everything.
    pub blank: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Volatile {
    pub role: Role,
    /// All slots below are done: the "high watermark".
    pub commit: Slot,
    /// What they add up to.
    pub store: Store,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Role {
    /// Hears from these.
    Controller {
        alive: NodeSet,
    },
    Follower,
    /// Has started again, and waits for the controller's word.
    Back,
    Leader {
        /// One for each copy, its own unused.
        peers: Vec<Peer>,
        /// How long its log was when it took the lead.
        began: Slot,
        /// Everybody on the lists that it has asked for since it heard the plan: one of them may hold.
        asked_for: NodeSet,
    },
}

/// What a leader knows of a copy.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Peer {
    /// Everything below is on its disk; `None` until it has fetched in this epoch.
    pub end: Option<Slot>,
    /// How long the leader's log was when it last fetched. To have that much by the next time is to
    /// keep up: a log that is always written to is never caught up with altogether.
    pub aim: Slot,
    /// It has not kept up for too long.
    pub late: bool,
    /// It has asked for more, and there was none.
    pub waits: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// I have everything below this slot, the last of this epoch: send me more.
    Fetch { epoch: u32, from: Slot, last: u32 },
    /// What follows, and how far all is done.
    Records {
        epoch: u32,
        from: Slot,
        entries: Vec<Entry>,
        commit: Slot,
    },
    /// To the fetch from there: our logs agree only up to this slot.
    Differs {
        epoch: u32,
        from: Slot,
        last: u32,
        at: Slot,
    },
    /// What you miss is folded.
    Install { epoch: u32, snapshot: Box<Snapshot> },
    /// A node tells the controller that it is there, which plan it knows, and whether it has started
    /// since: a leader then no longer knows which lists it has asked for, and is replaced. One whose disk
    /// is blank is struck off the list (KIP-966).
    Alive {
        version: u32,
        anew: bool,
        blank: bool,
    },
    /// The leader wants these on the list.
    Change { version: u32, list: NodeSet },
    /// The controller's word.
    Follow(Plan),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// Time to tell the controller that one is there.
    Alive,
    /// Nothing came for a fetch.
    Fetch,
    /// Followers that wait are told that there is nothing.
    Poll,
    /// This follower has not kept up for too long.
    Late(NodeId),
    /// The controller has not heard of this node.
    Gone(NodeId),
}

const ALIVE: Wait = Wait::Exactly(Micros::from_millis(150));
const GONE: Wait = Wait::Exactly(Micros::from_millis(600));
const POLL: Wait = Wait::Exactly(Micros::from_millis(100));
const FETCH: Wait = Wait::Exactly(Micros::from_millis(400));

/// A leader takes on no more when so much is open.
const OPEN_MAX: Slot = 192;

impl InSync {
    /// The last node, which stands for a service of its own.
    pub fn controller(&self) -> NodeId {
        NodeId(self.nodes)
    }
}

impl Protocol for InSync {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.nodes + 1
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            rejection_is_final: false,
            ..Capabilities::default()
        }
    }

    fn blank(&self) -> Durable {
        let plan = Plan {
            version: 0,
            epoch: 0,
            leader: None,
            list: NodeSet::EMPTY,
        };
        Durable {
            plan,
            log: Log::with(self.sessions, ()),
            blank: true,
        }
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        again: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        if !again {
            // Those who are there from the beginning know the first plan.
            durable.blank = false;
            durable.plan = Plan {
                version: 1,
                epoch: 1,
                leader: Some(NodeId(0)),
                list: NodeSet::all(self.nodes),
            };
        }
        let mut volatile = Volatile {
            role: Role::Follower,
            commit: durable.log.base().end,
            store: durable.log.base().store.clone(),
        };
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        let mut turn = Turn::new(self, me, state, out);
        if me == self.controller() {
            turn.watch_all();
        } else {
            turn.out.set_timer(Timer::Alive, ALIVE);
            turn.take_place(again);
        }
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => turn.on_message(from, message),
            Input::Timeout(Timer::Alive) => turn.on_alive_due(),
            Input::Timeout(Timer::Fetch) => turn.fetch(),
            Input::Timeout(Timer::Poll) => turn.on_poll_due(),
            Input::Timeout(Timer::Late(node)) => turn.on_late(node),
            Input::Timeout(Timer::Gone(node)) => turn.on_gone(node),
            Input::Order(_) => {}
        }
    }

    fn first_contact(&self, _: ClientId) -> NodeId {
        NodeId(0)
    }

    fn never_fails(&self, node: NodeId) -> bool {
        node == self.controller()
    }

    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        durable.log.held(slot)
    }

    fn stored(&self, _: &Durable, volatile: &Volatile, key: Key) -> Option<u32> {
        volatile.store.value(key)
    }

    fn is_replica(&self, node: NodeId, _: Key) -> bool {
        node != self.controller()
    }

    /// Those who may lead have everything, so it takes the loss of all copies.
    fn could_go_on_without(&self, keepers: NodeSet) -> Option<NodeSet> {
        keepers.is_empty().then(|| NodeSet::all(self.nodes))
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        let copies = group.without(self.controller());
        copies != group && copies.len() >= self.min.max(1)
    }
}

impl Turn<'_, InSync> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Fetch {
                epoch,
                from: slot,
                last,
            } => self.on_fetch(from, epoch, slot, last),
            Message::Records {
                epoch,
                from,
                entries,
                commit,
            } => {
                self.on_records(epoch, from, entries, commit);
            }
            Message::Differs {
                epoch,
                from,
                last,
                at,
            } => self.on_differs(epoch, (from, last), at),
            Message::Install { epoch, snapshot } => self.on_install(epoch, &snapshot),
            Message::Alive {
                version,
                anew,
                blank,
            } => self.on_alive(from, version, anew, blank),
            Message::Change { version, list } => self.on_change(from, version, list),
            Message::Follow(plan) => self.on_follow(plan),
        }
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        let plan = self.durable.plan;
        if !matches!(self.volatile.role, Role::Leader { .. }) {
            let leader = plan.leader.filter(|leader| *leader != self.me);
            return self
                .out
                .answer(id, leader.map_or(Response::Busy, Response::Redirect));
        }
        if let Command::Read { key } = command {
            let value = self.volatile.store.value(key);
            return self.out.answer(id, Response::Done { value });
        }
        if let Some(response) = self.volatile.store.answered(id) {
            return self.out.answer(id, response);
        }
        if self.volatile.store.is_past(id) || self.durable.log.slot_of(id).is_some() {
            return; // its client has gone on, or it is being copied
        }
        if plan.list.len() < self.config.min {
            return self.out.answer(id, Response::Failed);
        }
        if self.durable.log.end() - self.volatile.commit >= OPEN_MAX {
            return self.out.answer(id, Response::Busy);
        }
        let request = Some(id);
        self.write(Entry {
            term: plan.epoch,
            decree: Decree { request, command },
            extra: (),
        });
        self.out.persist();
        self.hand_out();
        self.commit_what_all_have();
    }

    /// Writes an entry to the end of the log on disk.
    fn write(&mut self, entry: Entry) {
        let (slot, decree) = (self.durable.log.end(), entry.decree);
        self.durable.log.push(entry);
        self.out.note(Note::Holds { slot, decree });
    }
}
