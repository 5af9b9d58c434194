//! ZooKeeper's atomic broadcast, Zab (Junqueira, Reed and Serafini, "Zab: High-performance broadcast for
//! primary-backup systems", 2011; `zookeeperInternals.md`; the messages have the paper's names).
//!
//! - *Election*. A server that knows of no leader tells the others where its history ends: its last zxid, an
//!   epoch and a counter. Each joins whoever has the highest, and of equals the last server.
//! - *Discovery*. Who joins says which epoch it has accepted last. With a majority, the new leader takes a
//!   higher one, and a majority must accept it, on disk: from then on they take nothing of an older leader.
//! - *Synchronisation*. The new leader writes down that its epoch begins, and sends its whole history. When a
//!   majority has it, all of it is committed, and only then is anything new proposed.
//! - *Broadcast*. The leader proposes, a server acknowledges what is on its disk, and what a majority has is
//!   committed, in order.
//!
//! Clients ask any server. It forwards writes, answers when they are committed on its own disk, and answers
//! reads alone. Observers do the same, but neither vote nor acknowledge.
//!
//! Left out: bringing a server up to date by only what it misses, sessions, watches, changes of members.

pub mod activation;
pub mod broadcast;
pub mod inspect;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId, Response};

use crate::common::log::{Entry, Log};
use crate::common::quorum::majority;
use crate::common::state_machine::Store;
use crate::{Held, Input, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

/// An ensemble of ZooKeeper's servers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Zab {
    /// How many servers there are, observers among them.
    pub nodes: u8,
    /// So many of the last only learn, and answer reads.
    pub observers: u8,
    pub reads: Reads,
    /// What a client asks for again takes effect once.
    pub sessions: bool,
    pub broken: Broken,
}

/// What a server does when it is asked for a value.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reads {
    /// It says what it knows.
    Local,
    /// It first asks the leader how far it must be.
    Sync,
    /// It has the read agreed on like a write.
    Log,
}

/// Rules that can be switched off.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// A new leader proposes at once, and its followers put that after whatever they have.
    pub skip_sync: bool,
    /// The last server leads, whatever its history.
    pub ignore_zxid: bool,
}

/// Where a history ends: the epoch of its last proposal, and how many there are. The greater has more.
type Zxid = (u32, Slot);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The latest epoch that this server has accepted, and the only one whose leader it listens to.
    pub epoch: u32,
    /// Every epoch begins with an entry that does nothing.
    pub log: Log,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Volatile {
    pub role: Role,
    /// All slots below are committed.
    pub commit: Slot,
    /// What they add up to.
    pub store: Store,
    /// Clients that wait here until what they asked for is committed.
    asked: Vec<RequestId>,
    /// Reads that wait until everything below a slot is committed.
    reads: Vec<(RequestId, Key, Slot)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Role {
    /// Knows of no leader.
    Looking {
        /// Who has the highest zxid, as far as it has heard.
        best: (Zxid, NodeId),
        /// Who wants to follow it, and the latest epoch that one of them has accepted.
        joined: NodeSet,
        latest: u32,
    },
    /// Is chosen, and asks for a new epoch.
    Chosen {
        accepted: NodeSet,
    },
    Leader {
        /// How much of its history is on the disk of each server.
        acks: Vec<Slot>,
        /// Who was heard since it last looked whether a majority is there.
        heard: NodeSet,
    },
    Follower(NodeId),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Message {
    /// The latest that the sender has accepted.
    pub epoch: u32,
    pub what: What,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum What {
    /// I know of no leader, and my history ends there.
    Looking(Zxid),
    /// CEPOCH: I will follow you.
    Join,
    NewEpoch,
    /// ACK-E: I have accepted your epoch, and my history ends there.
    Accepted(Zxid),
    /// NEWLEADER: this is the history.
    NewLeader(Box<Log>),
    /// ACK-LD: I have it, up to this slot.
    AckLeader(Slot),
    Propose(Slot, Entry),
    /// I have everything below this slot.
    Ack(Slot),
    /// Everything below this slot is committed.
    Commit(Slot),
    /// I lead. My history ends there, and so much is committed.
    Ping(Slot, Slot),
    /// A client has asked me for this.
    Forward(RequestId, Command),
    /// How far must I be to answer this read?
    Sync(RequestId, Key),
    Synced(RequestId, Key, Slot),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// No leader was heard or, for a leader, no majority.
    Silence,
    /// The leader lets itself be heard.
    Ping,
}

const PING: Wait = Wait::Exactly(Micros::from_millis(150));
const SILENCE: Wait = Wait::Exactly(Micros::from_millis(800));

/// A leader takes on no more when so much is open.
const OPEN_MAX: Slot = 192;

impl Zab {
    pub fn voters(&self) -> NodeSet {
        NodeSet::all(self.nodes - self.observers)
    }

    fn is_majority(&self, group: NodeSet) -> bool {
        group.intersection(self.voters()).len() >= majority(self.voters().len())
    }
}

impl Protocol for Zab {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.nodes
    }

    fn blank(&self) -> Durable {
        let (epoch, log) = (0, Log::with(self.sessions, ()));
        Durable { epoch, log }
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        _: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        let mut volatile = Volatile {
            role: Role::Follower(me),
            commit: durable.log.base().end,
            store: durable.log.base().store.clone(),
            asked: Vec::new(),
            reads: Vec::new(),
        };
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        Turn::new(self, me, state, out).look();
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => turn.on_message(from, message),
            Input::Timeout(Timer::Silence) => turn.on_silence(),
            Input::Timeout(Timer::Ping) => turn.on_ping_due(),
            Input::Order(_) => {}
        }
    }

    /// Clients are spread over the servers.
    fn first_contact(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.nodes)
    }

    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        durable.log.held(slot)
    }

    fn stored(&self, _: &Durable, volatile: &Volatile, key: Key) -> Option<u32> {
        volatile.store.value(key)
    }

    fn could_go_on_without(&self, keepers: NodeSet) -> Option<NodeSet> {
        let rest = self.voters().difference(keepers);
        self.is_majority(rest).then_some(rest)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        self.is_majority(group)
    }
}

impl Turn<'_, Zab> {
    fn tell(&mut self, to: NodeId, what: What) {
        let epoch = self.durable.epoch;
        self.out.send(to, Message { epoch, what });
    }

    fn tell_all(&mut self, what: What) {
        let epoch = self.durable.epoch;
        let message = Message { epoch, what };
        self.out.broadcast(self.me, self.config.nodes, &message);
    }

    fn on_message(&mut self, from: NodeId, Message { epoch, what }: Message) {
        let leads = matches!(
            self.volatile.role,
            Role::Chosen { .. } | Role::Leader { .. }
        );
        if leads && epoch > self.durable.epoch {
            self.look(); // somebody has accepted another leader's epoch
        }
        match what {
            What::Looking(has) => self.on_looking(from, has),
            What::Join => self.on_join(from, epoch),
            What::NewEpoch => self.on_new_epoch(from, epoch),
            What::Ping(end, commit) => self.on_ping(from, epoch, end, commit),
            _ if epoch != self.durable.epoch => {}
            What::Accepted(has) => self.on_accepted(from, has),
            What::NewLeader(log) => self.on_new_leader(from, *log),
            What::Propose(slot, entry) => self.on_propose(from, slot, entry),
            What::AckLeader(end) | What::Ack(end) => self.on_ack(from, end),
            What::Commit(to) => self.on_commit(to),
            What::Forward(id, command) => self.propose(id, command),
            What::Sync(id, key) => self.on_sync(from, id, key),
            What::Synced(id, key, to) => self.on_synced(id, key, to),
        }
    }

    /// Whether anything of this epoch is committed here: before that, a server answers nobody.
    fn is_active(&self) -> bool {
        let epoch = self.durable.log.term_before(self.volatile.commit);
        epoch == Some(self.durable.epoch) && !matches!(self.volatile.role, Role::Looking { .. })
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        if !self.is_active() {
            return self.out.answer(id, Response::Busy);
        }
        if let Some(response) = self.volatile.store.answered(id) {
            return self.out.answer(id, response);
        }
        let leader = match self.volatile.role {
            Role::Follower(leader) => Some(leader),
            _ => None,
        };
        match (command, self.config.reads) {
            (Command::Read { key }, Reads::Local) => self.on_synced(id, key, 0),
            (Command::Read { key }, Reads::Sync) => match leader {
                Some(leader) => self.tell(leader, What::Sync(id, key)),
                None => self.on_synced(id, key, self.durable.log.end()),
            },
            _ => {
                // A client waits for one thing at a time.
                self.volatile
                    .asked
                    .retain(|asked| asked.client != id.client);
                self.volatile.asked.push(id);
                match leader {
                    Some(leader) => self.tell(leader, What::Forward(id, command)),
                    None => self.propose(id, command),
                }
            }
        }
    }
}
