//! Kafka's log replication, based on a set of in-sync replicas (ISR).
//!
//! Sources: Kafka's design documentation on replication, KIP-101 (leader epochs) and KIP-497 (ISR
//! changes). Nodes may crash and lose their disks, but are not Byzantine.
//!
//! - *Replication*. Followers fetch from the leader. A fetch acknowledges that everything below its
//!   offset is on the follower's disk. If the logs diverge, the leader replies with the offset to
//!   truncate to.
//! - *Commit rule*. A record is committed once **every** member of the ISR has it, whatever the
//!   size of the ISR. Majorities play no role. The high watermark is the end of the committed
//!   prefix. Writes are rejected while the ISR is smaller than `min`.
//! - *ISR changes*. The leader asks the controller to remove replicas that lag and to add those
//!   that have caught up. Until a change is confirmed, it waits for the members of both the old and
//!   the proposed ISR. A new leader's high watermark may be stale, so a rejoining replica must also
//!   have everything from before the current epoch (KAFKA-7128).
//! - *Leader election*. Every broker sends heartbeats to the controller. When the leader's stop,
//!   the controller appoints a live ISR member in a new epoch. If there is none, the partition is
//!   unavailable.
//!
//! Simplifications: there is a single partition, and the controller is not replicated. It is the
//! last node and never fails.

pub mod controller;
pub mod inspect;
pub mod replication;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

use crate::common::log::{Entry, Log, Snapshot};
use crate::common::state_machine::Store;
use crate::{Capabilities, Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

/// The configuration of a Kafka partition.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct InSync {
    /// The number of replicas, not counting the controller.
    pub nodes: u8,
    /// Writes are rejected while the ISR is smaller than this (`min.insync.replicas`).
    pub min: u8,
    /// A follower that has not caught up for this long leaves the ISR (`replica.lag.time.max.ms`).
    pub lag: Micros,
    /// Deduplicates retried requests, like Kafka's idempotent producer.
    pub sessions: bool,
    pub broken: Broken,
}

/// Safety rules that can be disabled to demonstrate why they are needed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// Elects a replica outside the ISR if no member is alive (unclean leader election).
    pub unclean: bool,
    /// Followers of a new leader truncate to their own high watermark, as before KIP-101.
    pub cut_at_commit: bool,
    /// A replica rejoins the ISR as soon as it reaches the leader's high watermark, as before
    /// KAFKA-7128.
    pub rejoin_at_commit: bool,
}

/// The partition's leader and ISR, as decided by the controller.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Plan {
    /// Incremented on every change.
    pub version: u32,
    /// Incremented whenever the leader changes.
    pub epoch: u32,
    pub leader: Option<NodeId>,
    pub list: NodeSet,
}

/// State that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The latest leader and ISR known to this node.
    pub plan: Plan,
    pub log: Log,
    /// The disk was lost, and the controller may still consider this replica to be in sync.
    pub blank: bool,
}

/// State that is lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Volatile {
    pub role: Role,
    /// All slots below this one are committed.
    pub commit: Slot,
    /// The state machine, with all committed records applied.
    pub store: Store,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Role {
    /// The controller, with the set of brokers whose sessions have not expired.
    Controller {
        alive: NodeSet,
    },
    Follower,
    /// A former leader that has restarted and is waiting for the controller to start a new epoch.
    Back,
    Leader {
        /// Indexed by node. The leader's own entry is unused.
        peers: Vec<Peer>,
        /// The leader's log end offset when its epoch began.
        began: Slot,
        /// The union of all ISRs proposed since the last update from the controller. Any of them
        /// may have been accepted.
        asked_for: NodeSet,
    },
}

/// The leader's view of one follower.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Peer {
    /// The follower's log end offset, or `None` until it has fetched in this epoch.
    pub end: Option<Slot>,
    /// The leader's log end offset at the follower's previous fetch. Reaching it counts as caught
    /// up, since a follower never reaches the current end under a continuous write load.
    pub aim: Slot,
    /// The follower has not caught up within the maximum lag time.
    pub late: bool,
    /// The follower has a long-polling fetch that has not been answered yet.
    pub waits: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// Requests records starting at `from`, and acknowledges all earlier ones. `last` is the epoch
    /// of the follower's last record.
    Fetch { epoch: u32, from: Slot, last: u32 },
    /// The records starting at `from`, and the leader's high watermark.
    Records {
        epoch: u32,
        from: Slot,
        entries: Vec<Entry>,
        commit: Slot,
    },
    /// Rejects the fetch identified by `from` and `last`: the follower must truncate its log to
    /// `at`.
    Differs {
        epoch: u32,
        from: Slot,
        last: u32,
        at: Slot,
    },
    /// Replaces records that the leader has already compacted.
    Install { epoch: u32, snapshot: Box<Snapshot> },
    /// A broker's heartbeat to the controller.
    Alive {
        /// The version of the leader and ISR known to the broker.
        version: u32,
        /// The broker is a restarted leader. It has forgotten which ISRs it proposed, so its epoch
        /// must end.
        anew: bool,
        /// The broker lost its disk and must leave the ISR (KIP-966).
        blank: bool,
    },
    /// The leader proposes a new ISR.
    Change { version: u32, list: NodeSet },
    /// The controller announces the current leader and ISR.
    Follow(Plan),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// A broker sends its next heartbeat.
    Alive,
    /// A follower retries an unanswered fetch.
    Fetch,
    /// The leader answers pending fetches, even with no new records.
    Poll,
    /// The given follower has exceeded the maximum lag time.
    Late(NodeId),
    /// The controller has received no heartbeat from the given broker.
    Gone(NodeId),
}

const ALIVE: Wait = Wait::Exactly(Micros::from_millis(150));
const GONE: Wait = Wait::Exactly(Micros::from_millis(600));
const POLL: Wait = Wait::Exactly(Micros::from_millis(100));
const FETCH: Wait = Wait::Exactly(Micros::from_millis(400));

/// The leader rejects writes while this many records are uncommitted.
const OPEN_MAX: Slot = 192;

impl InSync {
    /// Returns the last node, which stands in for ZooKeeper or the KRaft quorum.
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
            // On first boot, every node knows the initial leader and ISR.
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

    /// Every eligible leader has all committed records, so a record is lost only if every copy is.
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
            // The request is obsolete or already being replicated.
            return;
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

    /// Appends an entry to the log. The caller must persist it.
    fn write(&mut self, entry: Entry) {
        let (slot, decree) = (self.durable.log.end(), entry.decree);
        self.durable.log.push(entry);
        self.out.note(Note::Holds { slot, decree });
    }
}
