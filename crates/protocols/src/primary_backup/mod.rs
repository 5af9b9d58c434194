//! Primary-backup replication, configurable to resemble Redis, MySQL or MongoDB.
//!
//! Nodes may crash and lose their disks, but are not Byzantine.
//!
//! - *Commit rule*. A write is acknowledged once the primary and `waits_for` replicas have it. In
//!   semi-synchronous mode, the primary stops waiting after a timeout and continues alone. It
//!   rejects writes while fewer than `min` replicas are reachable.
//! - *Replication*. Replicas fetch from the primary, and each fetch acknowledges the replica's log.
//!   A replica whose log has diverged replaces it with the primary's, losing any entries that only
//!   it had.
//! - *Failover*. When a majority of the voters has lost contact with the primary, a replica is
//!   elected for a new term, in which each voter has one vote. The voters are either the data
//!   nodes, which vote only for a log at least as up to date as their own (MongoDB), or sentinels
//!   that store no data (Redis Sentinel, or the other masters of a Redis Cluster). Optionally, a
//!   primary steps down when it cannot reach a majority of the voters.
//! - *Disk loss*. A node that restarts with an empty disk must catch up before it votes or leads
//!   again. Without persistence (Redis), a restarted primary keeps its role with an empty log, and
//!   its replicas then erase their data too.
//!
//! Elections guarantee only that there is one primary per term. Whether the new primary has every
//! acknowledged write depends on `waits_for`; see [`Primary::keeps_all`].

pub mod failover;
pub mod inspect;
pub mod replication;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

use crate::common::log;
use crate::common::quorum::majority;
use crate::common::state_machine::Store;
use crate::{Capabilities, Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

/// The configuration of a primary-backup cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Primary {
    /// The number of data nodes, including the primary.
    pub nodes: u8,
    pub voters: Voters,
    /// The number of replicas, besides the primary, that must store a write before it is
    /// acknowledged.
    pub waits_for: u8,
    /// If set, the primary stops waiting for replicas after this long (semi-synchronous
    /// replication).
    pub gives_up: Option<Micros>,
    /// Writes are rejected while fewer replicas than this are reachable.
    pub min: u8,
    /// The primary steps down if it cannot reach a majority of the voters.
    pub check_quorum: bool,
    pub reads: Reads,
    /// Whether data survives a restart. The term and the primary's identity always do.
    pub persistence: bool,
    /// Deduplicates retried requests, like MongoDB's retryable writes.
    pub sessions: bool,
    pub broken: Broken,
}

/// The writes that are visible to a read on the primary.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reads {
    /// Only committed writes.
    Done,
    /// Every write in the primary's log (MongoDB's read concern "local").
    Local,
}

/// The nodes that elect a new primary.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Voters {
    /// The data nodes themselves.
    Nodes,
    /// Separate sentinel nodes.
    Watchers,
    /// There is no automatic failover.
    Nobody,
}

/// Safety rules that can be disabled to demonstrate why they are needed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// A voter may vote for several candidates in one term.
    pub vote_twice: bool,
    /// Voters do not check that the candidate's log is up to date.
    pub vote_for_anyone: bool,
}

/// State that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The highest term seen. Each term has at most one primary.
    pub term: u32,
    pub voted_for: Option<NodeId>,
    pub primary: Option<NodeId>,
    pub log: Log,
    /// The disk was lost, and the node has not caught up with a primary since.
    pub blank: bool,
}

/// State that is lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Volatile {
    pub role: Role,
    /// The primary has been silent for longer than the election timeout.
    pub silent: bool,
    /// All slots below this one are committed.
    pub commit: Slot,
    /// The state machine, with all committed entries applied.
    pub store: Store,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Role {
    /// Votes in elections but stores no data.
    Watcher,
    Replica,
    /// Collecting votes, or pre-votes if `trial` is set.
    Candidate {
        trial: bool,
        yes: NodeSet,
    },
    Primary {
        /// Indexed by data node. The primary's own entry is unused.
        replicas: Vec<Progress>,
        /// The nodes heard from recently, including the primary itself.
        in_touch: NodeSet,
        /// The semi-synchronous wait timed out. Writes commit without acknowledgments until the
        /// replicas catch up.
        alone: bool,
    },
}

/// The primary's view of one replica.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Progress {
    /// The replica has all slots below this one. Zero until it has fetched in this term.
    pub end: Slot,
    /// The replica has a fetch that has not been answered yet.
    pub waits: bool,
}

/// The end of a log as `(last term, length)`. A greater value is more up to date.
type Tail = (u32, Slot);
/// A log whose snapshot carries a generation number, incremented whenever a restart loses the data.
///
/// Logs of different generations are unrelated even if their terms match. Redis calls this the
/// replication ID.
type Log = log::Log<u32>;
type Entry = log::Entry<u32>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Message {
    /// The sender's term.
    pub term: u32,
    pub what: What,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum What {
    /// Sent by the primary to assert its leadership.
    Lead,
    /// A sentinel's reply to a heartbeat.
    Here,
    /// Requests more entries. Carries the end of the replica's log and its generation.
    Fetch(Tail, u32),
    /// The first slot, the entries starting there, and the primary's commit index.
    Entries(Slot, Vec<Entry>, Slot),
    /// The primary's entire log, for a replica whose log ends at the given position and has
    /// diverged.
    Instead(Tail, Box<Log>),
    /// Requests a vote, or a pre-vote if `trial` is set, for a candidate whose log ends at `has`.
    AskVote {
        has: Tail,
        trial: bool,
    },
    Vote {
        yes: bool,
        trial: bool,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The primary has been silent for too long.
    Silence,
    /// The primary sends its next heartbeat.
    Heartbeat,
    /// The primary stops waiting for acknowledgments.
    GiveUp,
    /// The primary has not heard from the given node for too long.
    Lost(NodeId),
}

const HEARTBEAT: Wait = Wait::Exactly(Micros::from_millis(150));
const LOST: Wait = Wait::Exactly(Micros::from_millis(800));
/// The range of the randomized election timeout. Sentinels use the minimum, so that they suspect
/// the primary before a replica asks for their votes.
const SILENCE: (Micros, Micros) = (Micros::from_millis(800), Micros::from_millis(1_600));

/// The number of sentinels: the fewest whose majority survives a failure.
const WATCHERS: u8 = 3;
/// The primary rejects writes while this many entries are uncommitted.
const OPEN_MAX: Slot = 192;

impl Primary {
    /// Returns whether a node stores data, as opposed to being a sentinel.
    pub fn stores(&self, node: NodeId) -> bool {
        node.0 < self.nodes
    }

    pub fn voters(&self) -> NodeSet {
        let stores = NodeSet::all(self.nodes);
        match self.voters {
            Voters::Nodes => stores,
            Voters::Watchers => NodeSet::all(self.size()).difference(stores),
            Voters::Nobody => NodeSet::EMPTY,
        }
    }

    /// Returns the nodes whose reachability the primary must track.
    fn must_hear(&self) -> NodeSet {
        match self.min {
            _ if self.check_quorum => NodeSet::all(self.size()),
            0 => NodeSet::EMPTY,
            _ => NodeSet::all(self.nodes),
        }
    }

    /// Returns whether `yes` includes a majority of the voters.
    fn elects(&self, yes: NodeSet) -> bool {
        let voters = self.voters();
        yes.intersection(voters).len() >= majority(voters.len())
    }

    /// Returns whether every node that can be elected has all acknowledged writes.
    pub fn keeps_all(&self) -> bool {
        let copies = self.waits_for + 1;
        let enough = match self.voters {
            Voters::Nodes => self.gives_up.is_none() && copies >= majority(self.nodes),
            Voters::Watchers => self.gives_up.is_none() && copies == self.nodes,
            Voters::Nobody => true,
        };
        enough && self.persistence
    }
}

impl Protocol for Primary {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        match self.voters {
            Voters::Watchers => self.nodes + WATCHERS,
            Voters::Nodes | Voters::Nobody => self.nodes,
        }
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            rejection_is_final: false,
            ..Capabilities::default()
        }
    }

    fn blank(&self) -> Durable {
        Durable {
            term: 0,
            voted_for: None,
            primary: None,
            log: Log::with(self.sessions, 0),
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
            // On first boot, every node knows the initial primary.
            (durable.term, durable.primary, durable.blank) = (1, Some(NodeId(0)), false);
        } else if !self.persistence {
            durable.log = Log::with(self.sessions, durable.log.base().extra + 1);
        }
        durable.blank &= self.stores(me);
        let mut volatile = Volatile {
            role: match self.stores(me) {
                true => Role::Replica,
                false => Role::Watcher,
            },
            silent: false,
            commit: durable.log.base().end,
            store: durable.log.base().store.clone(),
        };
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        let mut turn = Turn::new(self, me, state, out);
        match turn.durable.primary == Some(me) {
            true => turn.lead(),
            false => turn.hears_of_it(),
        }
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => turn.on_message(from, message),
            Input::Timeout(Timer::Silence) => turn.on_silence(),
            Input::Timeout(Timer::Heartbeat) => turn.on_heartbeat_due(),
            Input::Timeout(Timer::GiveUp) => turn.on_give_up(),
            Input::Timeout(Timer::Lost(node)) => turn.on_lost(node),
            Input::Order(_) => {}
        }
    }

    fn first_contact(&self, _: ClientId) -> NodeId {
        NodeId(0)
    }

    fn takes_requests(&self, node: NodeId) -> bool {
        self.stores(node)
    }

    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        durable.log.held(slot)
    }

    fn stored(&self, _: &Durable, volatile: &Volatile, key: Key) -> Option<u32> {
        volatile.store.value(key)
    }

    fn is_replica(&self, node: NodeId, _: Key) -> bool {
        self.stores(node)
    }

    fn could_go_on_without(&self, keepers: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.nodes).difference(keepers);
        let goes_on = match self.voters {
            Voters::Nodes => rest.len() >= majority(self.nodes),
            Voters::Watchers => !rest.is_empty(),
            Voters::Nobody => rest.contains(NodeId(0)),
        };
        goes_on.then_some(rest)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        let stores = group.intersection(NodeSet::all(self.nodes));
        let waits_for = self.gives_up.map_or(self.waits_for, |_| 0);
        let leads = match self.voters {
            Voters::Nobody => stores.contains(NodeId(0)),
            Voters::Nodes | Voters::Watchers => self.elects(group),
        };
        leads && stores.len() > waits_for.max(self.min)
    }
}

impl Turn<'_, Primary> {
    fn tell(&mut self, to: NodeId, what: What) {
        let term = self.durable.term;
        self.out.send(to, Message { term, what });
    }

    fn on_message(&mut self, from: NodeId, Message { term, what }: Message) {
        let trial = matches!(what, What::AskVote { trial: true, .. });
        if term > self.durable.term && !trial {
            self.enter(term);
        }
        let of_now = term == self.durable.term;
        match what {
            What::AskVote { has, trial } => self.on_ask_vote(from, term, has, trial),
            What::Vote { yes, trial } if yes && (of_now || trial) => self.on_vote(from, trial),
            What::Fetch(has, begun) if of_now => self.on_fetch(from, has, begun),
            What::Vote { .. } | What::Fetch(..) => {}
            What::Here => {
                if of_now {
                    self.hears(from);
                }
            }
            // The sender is a deposed primary.
            _ if !of_now => self.refuse(from),
            _ if !self.follows(from) => {}
            What::Lead => self.fetch(),
            What::Entries(slot, entries, commit) => self.on_entries(slot, entries, commit),
            What::Instead(asked, log) => self.on_instead(asked, *log),
        }
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        let Role::Primary { in_touch, .. } = &self.volatile.role else {
            let primary = self.durable.primary;
            return self
                .out
                .answer(id, primary.map_or(Response::Busy, Response::Redirect));
        };
        if let Command::Read { key } = command {
            let response = self.read(key);
            return self.out.answer(id, response);
        }
        if let Some(response) = self.volatile.store.answered(id) {
            return self.out.answer(id, response);
        }
        if self.volatile.store.is_past(id) || self.durable.log.slot_of(id).is_some() {
            // The request is obsolete or already being replicated.
            return;
        }
        let stores = NodeSet::all(self.config.nodes).without(self.me);
        if in_touch.intersection(stores).len() < self.config.min {
            return self.out.answer(id, Response::Failed);
        }
        if self.durable.log.end() - self.volatile.commit >= OPEN_MAX {
            return self.out.answer(id, Response::Busy);
        }
        let request = Some(id);
        self.append(Decree { request, command });
    }

    fn read(&self, key: Key) -> Response {
        let (log, commit) = (&self.durable.log, self.volatile.commit);
        let mut store = self.volatile.store.clone();
        match self.config.reads {
            // A new primary does not know the commit index until it has committed an entry of its
            // own term.
            Reads::Done
                if commit < log.end() && log.term_before(commit) != Some(self.durable.term) =>
            {
                return Response::Busy;
            }
            Reads::Done => {}
            Reads::Local => log.from(commit).for_each(|entry| {
                store.apply(entry.decree);
            }),
        }
        let value = store.value(key);
        Response::Done { value }
    }

    /// Appends an entry in the current term and sends it to the replicas with pending fetches.
    fn append(&mut self, decree: Decree) {
        let term = self.durable.term;
        self.write(Entry {
            term,
            decree,
            extra: 0,
        });
        if self.volatile.commit + 1 == self.durable.log.end() {
            self.be_patient();
        }
        self.commit_what_is_enough();
        self.hand_out(false);
    }

    /// Appends an entry to the log and persists it.
    fn write(&mut self, entry: Entry) {
        let (slot, decree) = (self.durable.log.end(), entry.decree);
        self.durable.log.push(entry);
        self.out.persist();
        self.out.note(Note::Holds { slot, decree });
    }
}
