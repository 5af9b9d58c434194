//! A primary that answers, and replicas that follow ("primary-backup", "master and replicas"): what Redis,
//! MySQL and MongoDB do, each with settings of its own.
//!
//! - *Done* is what the primary has written, or what `waits_for` replicas have, too. It may give up waiting
//!   after a while and go on alone ("semi-synchronous"). With fewer than `min` replicas in touch it refuses
//!   writes.
//! - *Copying*. Replicas fetch. A fetch says what a replica has. One that has something else than the primary
//!   takes over the primary's log as a whole, and what it alone had is gone.
//! - *Failover*. When a majority of those who vote hears nothing of the primary, a replica stands for a new
//!   term, in which each has one vote. The voters are the nodes themselves, which want no less in a log than
//!   they have (MongoDB), or watchers that store nothing (Redis Sentinel, the other masters of Redis Cluster).
//!   A primary that hears no majority of them may step down by itself.
//! - *Lost disks*. A node that comes back with nothing copies everything before it votes or leads again.
//!   Without persistence (Redis) a primary is still one, though empty, and its replicas become empty, too.
//!
//! An election says who leads. Whether it finds what was answered is a matter of `waits_for`.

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

/// A primary and its replicas.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Primary {
    /// How many nodes store the data, the primary among them.
    pub nodes: u8,
    pub voters: Voters,
    /// So many replicas must have a write before it is answered.
    pub waits_for: u8,
    /// After so long the primary goes on without them.
    pub gives_up: Option<Micros>,
    /// With fewer replicas in touch, writes are refused.
    pub min: u8,
    /// A primary steps down when it does not hear a majority of the voters.
    pub check_quorum: bool,
    pub reads: Reads,
    /// Data survives a restart. Without that a node only remembers who is primary.
    pub persistence: bool,
    /// What a client asks for again takes effect once ("retryable writes").
    pub sessions: bool,
    pub broken: Broken,
}

/// What a primary shows to readers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reads {
    /// What is done.
    Done,
    /// Whatever it has written (MongoDB's read concern "local").
    Local,
}

/// Who decides that a replica takes over.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Voters {
    Nodes,
    Watchers,
    Nobody,
}

/// Rules that can be switched off.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// Everybody who asks gets a vote, in the same term, too.
    pub vote_twice: bool,
    /// Nobody looks at what a candidate has.
    pub vote_for_anyone: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The latest that this node has heard of. Each has one primary.
    pub term: u32,
    pub voted_for: Option<NodeId>,
    pub primary: Option<NodeId>,
    pub log: Log,
    /// Its disk was lost, and it has not caught up with a primary since.
    pub blank: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Volatile {
    pub role: Role,
    /// Nothing was heard of the primary for too long.
    pub silent: bool,
    /// All slots below are done.
    pub commit: Slot,
    /// What they add up to.
    pub store: Store,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Role {
    /// Votes, and stores nothing.
    Watcher,
    Replica,
    /// Asks for votes, or first whether it would get them.
    Candidate {
        trial: bool,
        yes: NodeSet,
    },
    Primary {
        /// One for each node that stores, its own unused.
        replicas: Vec<Progress>,
        /// Who was heard lately, itself included.
        in_touch: NodeSet,
        /// It has given up waiting until one has caught up.
        alone: bool,
    },
}

/// What a primary knows of a replica.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Progress {
    /// It has everything below; nothing until it has fetched in this term.
    pub end: Slot,
    /// It has asked for more, and there was none.
    pub waits: bool,
}

/// Where a log ends: the term of its last entry, and the slot after it. The greater has more.
type Tail = (u32, Slot);
/// A log knows how often the data before it was lost: one that began anew is another log, though its terms
/// may be the same. Redis calls this the replication ID.
type Log = log::Log<u32>;
type Entry = log::Entry<u32>;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Message {
    /// The sender's.
    pub term: u32,
    pub what: What,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum What {
    /// The primary of this term is there.
    Lead,
    /// So is this watcher.
    Here,
    /// My log, which began anew so many times, ends here: send me more.
    Fetch(Tail, u32),
    /// What follows, and how far all is done.
    Entries(Slot, Vec<Entry>, Slot),
    /// A log that ends there has something else than mine. Take this instead.
    Instead(Tail, Box<Log>),
    /// Vote for me, whose log ends there. Or, on trial: would you?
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
    /// Nothing was heard of the primary.
    Silence,
    /// The primary lets itself be heard.
    Heartbeat,
    /// The primary gives up waiting.
    GiveUp,
    /// This node was not heard for too long.
    Lost(NodeId),
}

const HEARTBEAT: Wait = Wait::Exactly(Micros::from_millis(150));
const LOST: Wait = Wait::Exactly(Micros::from_millis(800));
/// Watchers first: they are asked by whoever else notices.
const SILENCE: (Micros, Micros) = (Micros::from_millis(800), Micros::from_millis(1_600));

/// A majority of three is enough to see what watchers do.
const WATCHERS: u8 = 3;
/// A primary takes on no more when so much is open.
const OPEN_MAX: Slot = 192;

impl Primary {
    /// Whether a node stores the data; the others watch.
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

    /// Whom a primary has to hear now and then.
    fn must_hear(&self) -> NodeSet {
        match self.min {
            _ if self.check_quorum => NodeSet::all(self.size()),
            0 => NodeSet::EMPTY,
            _ => NodeSet::all(self.nodes),
        }
    }

    fn elects(&self, yes: NodeSet) -> bool {
        let voters = self.voters();
        yes.intersection(voters).len() >= majority(voters.len())
    }

    /// Whether whoever can be elected has all that was answered.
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
            // Those who are there from the beginning know the first primary.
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
            // There has been another primary since.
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
            return; // its client has gone on, or it is being copied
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
            // It has taken over, and what was done before is not known to be so yet.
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

    /// Writes something of its own term, and sends it to those who wait for it.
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

    /// Writes an entry to the end of the log on disk.
    fn write(&mut self, entry: Entry) {
        let (slot, decree) = (self.durable.log.end(), entry.decree);
        self.durable.log.push(entry);
        self.out.persist();
        self.out.note(Note::Holds { slot, decree });
    }
}
