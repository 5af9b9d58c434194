//! Zab, ZooKeeper's atomic broadcast protocol.
//!
//! Sources: Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup
//! systems" (2011), whose message names are used here, and ZooKeeper's `zookeeperInternals.md`.
//! Servers may crash and recover but are not Byzantine. A quorum is a majority of the voting
//! servers.
//!
//! - *Election*. A server without a leader announces its last zxid (an epoch and a counter). Each
//!   server joins the one with the highest zxid, with ties going to the highest id.
//! - *Discovery*. Joining servers report their last accepted epoch. Once a quorum has joined, the
//!   prospective leader proposes a higher epoch. A quorum must accept it durably, and rejects older
//!   leaders from then on.
//! - *Synchronization*. The leader appends a no-op that marks the start of its epoch and sends its
//!   entire history. When a quorum has acknowledged the history, all of it is committed. Only then
//!   are new requests proposed.
//! - *Broadcast*. The leader proposes, followers acknowledge what they have persisted, and
//!   proposals commit in order once a quorum has them.
//!
//! Clients may contact any server. It forwards writes to the leader and replies once it has
//! committed them locally. By default it serves reads from its own state, which may be stale.
//! Observers do the same, but neither vote nor acknowledge.
//!
//! Simplifications: synchronization always transfers the full history, and there are no ZooKeeper
//! sessions, watches or membership changes.

mod activation;
mod broadcast;
mod fields;
mod inspect;
mod tally;
mod writes;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocol_api::extensions::{Extensions, Leadership};
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::{
    AttemptTiming, Capabilities, Input, Outbox, Property, PropertyId, Protocol, Slot, SlotContent,
    State, TimerDuration,
};

use crate::common::state_machine::KvStateMachine;
use crate::common::{StepContext, log};
pub use inspect::DEFINITION;

/// The configuration of a ZooKeeper ensemble.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Zab {
    /// The number of servers, including observers.
    pub nodes: u8,
    /// The number of non-voting observers, which have the highest node ids.
    pub observers: u8,
    pub read_mode: ReadMode,
    /// Deduplicates retried requests.
    pub sessions: bool,
    pub defects: Defects,
}

/// How a server handles reads.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ReadMode {
    /// From its local state.
    Local,
    /// After catching up to the leader's last proposal, like ZooKeeper's `sync`.
    Sync,
    /// By committing the read through the log, like a write.
    Log,
}

/// Deliberate bugs. Each one breaks a safety rule to demonstrate why the rule is needed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Defects {
    /// Skips synchronization: followers append a new leader's proposals to whatever history they
    /// have.
    pub skip_sync: bool,
    /// Elects the server with the highest id, regardless of its history.
    pub ignore_zxid: bool,
}

/// The end of a history as `(epoch of the last proposal, length)`. A greater value is more up to
/// date. ZooKeeper counts from the start of the epoch instead, which gives the same order, and is
/// how a zxid is displayed.
type Zxid = (u32, Slot);

/// A proposal, with the slot in which its epoch starts.
pub type Entry = log::Entry<Slot>;
type Log = log::Log<Slot>;

/// Returns the slot in which the last epoch of a history starts.
fn epoch_start(history: &Log) -> Slot {
    let last = history.end().checked_sub(1);
    let last = last.and_then(|slot| history.get(slot));
    last.map_or(history.snapshot().extra, |entry| entry.extra)
}

/// State that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The latest epoch accepted. The server follows only that epoch's leader.
    pub accepted_epoch: u32,
    /// The history. Every epoch starts with a no-op.
    pub log: Log,
}

/// State that is lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Volatile {
    pub role: Role,
    /// All slots below this one are committed.
    pub commit_index: Slot,
    /// The state machine, with all committed proposals applied.
    pub state_machine: KvStateMachine,
    /// Client requests that this server answers once they commit.
    pending_requests: Vec<RequestId>,
    /// Reads that wait until every slot below the given one is committed.
    pending_reads: Vec<(RequestId, Key, Slot)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Role {
    /// Electing a leader.
    Looking {
        /// The best candidate seen so far, and its last zxid.
        best: (Zxid, NodeId),
        /// The servers that have offered to follow this one.
        joined: NodeSet,
        /// The highest accepted epoch among those servers.
        max_epoch: u32,
    },
    /// Elected, and waiting for a quorum to accept the new epoch.
    Prospective { accepted: NodeSet },
    Leader {
        /// The length of the history that each server has acknowledged.
        acks: Vec<Slot>,
        /// The servers heard from since the last quorum check.
        recently_active: NodeSet,
    },
    /// Following the given leader, as a voter or an observer.
    Follower(NodeId),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Message {
    /// The sender's accepted epoch. When the message acknowledges a history or a proposal, this is
    /// instead the epoch of the sender's last zxid.
    pub epoch: u32,
    /// The slot from which the zxid in `body` is counted. It is only displayed.
    pub epoch_start: Slot,
    pub body: MessageBody,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum MessageBody {
    /// An election notification with the sender's last zxid.
    Notification(Zxid),
    /// CEPOCH: offers to follow the recipient and reports the sender's accepted epoch.
    CurrentEpoch,
    /// NEWEPOCH: proposes a new epoch.
    NewEpoch,
    /// ACK-E: accepts the new epoch and reports the sender's last zxid.
    AckEpoch(Zxid),
    /// NEWLEADER: the leader's entire history.
    NewLeader(Box<Log>),
    /// ACK-LD: acknowledges the leader's history below this slot.
    AckLeader(Slot),
    Propose(Slot, Entry),
    /// Acknowledges all proposals below this slot.
    Ack(Slot),
    /// Commits all proposals below this slot.
    Commit(Slot),
    /// The leader's heartbeat, with the length of its history and its commit index.
    Ping {
        end: Slot,
        commit_index: Slot,
    },
    /// A client request forwarded to the leader.
    Forward(RequestId, Command),
    /// Asks the leader how far the sender must catch up before serving a read.
    Sync(RequestId, Key),
    /// The read may be served once every slot below this one is committed.
    SyncReply(RequestId, Key, Slot),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// A follower has not heard from its leader, an election has stalled, or the leader checks its
    /// quorum.
    Liveness,
    /// The leader sends its next heartbeat.
    Ping,
}

const PING_INTERVAL: TimerDuration = TimerDuration::Exactly(Micros::from_millis(150));
const LIVENESS_TIMEOUT: Micros = Micros::from_millis(800);

/// The leader drops requests while this many proposals are uncommitted.
const MAX_UNCOMMITTED: Slot = 192;

impl Zab {
    pub(crate) fn voters(&self) -> NodeSet {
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

    fn properties(&self) -> Vec<Property> {
        vec![
            PropertyId::ElectionSafety.guaranteed(),
            PropertyId::Agreement.guaranteed(),
            PropertyId::DecisionDurability.guaranteed(),
            PropertyId::Linearizable
                .guaranteed_if(self.read_mode == ReadMode::Log && self.sessions),
            PropertyId::ReplicasConverge.guaranteed(),
            PropertyId::RequestsAnswered.guaranteed(),
            PropertyId::SomeValueCommitted.guaranteed(),
        ]
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            attempt: Some(AttemptTiming::one_round_trip(LIVENESS_TIMEOUT)),
            ..Capabilities::default()
        }
    }

    fn extensions(&self) -> Extensions<'_, Self> {
        Extensions {
            leadership: Some(self),
            ..Extensions::NONE
        }
    }

    fn initial_durable(&self) -> Durable {
        let accepted_epoch = 0;
        let log = Log::new(self.sessions, 0);
        Durable {
            accepted_epoch,
            log,
        }
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        _is_restart: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        let mut volatile = Volatile {
            role: Role::Follower(me),
            commit_index: durable.log.snapshot().end,
            state_machine: durable.log.snapshot().state_machine.clone(),
            pending_requests: Vec::new(),
            pending_reads: Vec::new(),
        };
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        StepContext::new(self, me, state, out).start_election();
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext::new(self, me, state, out);
        match input {
            Input::Request { id, command, .. } => cx.on_request(id, command),
            Input::Message { from, message } => cx.on_message(from, message),
            Input::Timeout(Timer::Liveness) => cx.on_liveness_timeout(),
            Input::Timeout(Timer::Ping) => cx.send_ping(),
            Input::Admin(_) => {}
        }
    }

    /// Spreads the clients over the servers.
    fn default_node(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.nodes)
    }

    fn slot_content(&self, durable: &Durable, slot: Slot) -> SlotContent {
        durable.log.slot_content(slot)
    }

    fn local_value(&self, _: &Durable, volatile: &Volatile, key: Key) -> Option<u32> {
        volatile.state_machine.value(key)
    }

    fn applied_slots(&self, _: &Durable, volatile: &Volatile) -> Option<Slot> {
        Some(volatile.commit_index)
    }

    fn initial_voters(&self) -> NodeSet {
        self.voters()
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        self.is_majority(group)
    }
}

impl Leadership for Zab {
    fn is_leader(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> bool {
        matches!(volatile.role, Role::Leader { .. })
    }
}

impl StepContext<'_, Zab> {
    fn message(&self, body: MessageBody) -> Message {
        Message {
            epoch: self.durable.accepted_epoch,
            epoch_start: epoch_start(&self.durable.log),
            body,
        }
    }

    fn send(&mut self, to: NodeId, body: MessageBody) {
        let message = self.message(body);
        self.out.send(to, message);
    }

    fn broadcast(&mut self, body: MessageBody) {
        let message = self.message(body);
        self.out.broadcast(self.me, self.config.nodes, &message);
    }

    fn on_message(&mut self, from: NodeId, Message { epoch, body, .. }: Message) {
        let is_leading = matches!(
            self.volatile.role,
            Role::Prospective { .. } | Role::Leader { .. }
        );
        if is_leading && epoch > self.durable.accepted_epoch {
            // The sender has accepted a later leader's epoch.
            self.start_election();
        }
        let is_from_leader = self.volatile.role == Role::Follower(from);
        match body {
            MessageBody::Notification(last_zxid) => self.on_notification(from, last_zxid),
            MessageBody::CurrentEpoch => self.on_current_epoch(from, epoch),
            MessageBody::NewEpoch => self.on_new_epoch(from, epoch),
            MessageBody::Ping { end, commit_index } => self.on_ping(from, epoch, end, commit_index),
            _ if epoch != self.durable.accepted_epoch => {}
            // A server in an election keeps its epoch, but has no leader until the next ping.
            MessageBody::NewLeader(_) | MessageBody::Propose(..) | MessageBody::Commit(_)
                if !is_from_leader => {}
            MessageBody::AckEpoch(last_zxid) => self.on_ack_epoch(from, last_zxid),
            MessageBody::NewLeader(log) => self.on_new_leader(from, *log),
            MessageBody::Propose(slot, entry) => self.on_propose(from, slot, entry),
            MessageBody::AckLeader(end) | MessageBody::Ack(end) => self.on_ack(from, end),
            MessageBody::Commit(up_to) => self.on_commit(up_to),
            MessageBody::Forward(id, command) => self.propose(id, command),
            MessageBody::Sync(id, key) => self.on_sync(from, id, key),
            MessageBody::SyncReply(id, key, up_to) => self.queue_read(id, key, up_to),
        }
    }

    /// Returns whether this server may serve clients: it has a leader and has committed a proposal
    /// of the current epoch.
    fn is_active(&self) -> bool {
        let epoch = self.durable.log.term_before(self.volatile.commit_index);
        epoch == Some(self.durable.accepted_epoch)
            && !matches!(self.volatile.role, Role::Looking { .. })
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        if !self.is_active() {
            return self.out.respond(id, Response::Busy);
        }
        if let Some(response) = self.volatile.state_machine.cached_response(id) {
            return self.out.respond(id, response);
        }
        let leader = match self.volatile.role {
            Role::Follower(leader) => Some(leader),
            _ => None,
        };
        match (command, self.config.read_mode) {
            (Command::Read { key }, ReadMode::Local) => self.queue_read(id, key, 0),
            (Command::Read { key }, ReadMode::Sync) => match leader {
                Some(leader) => self.send(leader, MessageBody::Sync(id, key)),
                None => self.queue_read(id, key, self.durable.log.end()),
            },
            _ => {
                // A client has at most one request outstanding.
                self.volatile
                    .pending_requests
                    .retain(|pending| pending.client != id.client);
                self.volatile.pending_requests.push(id);
                match leader {
                    Some(leader) => self.send(leader, MessageBody::Forward(id, command)),
                    None => self.propose(id, command),
                }
            }
        }
    }
}
