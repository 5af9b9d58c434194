//! Raft (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014).
//! Section numbers refer to the paper, unless they cite Ongaro's dissertation, "Consensus: Bridging
//! Theory and Practice" (2014).
//!
//! # Algorithm
//!
//! - **Leader election** (§5.2). A follower whose election timer fires starts a new term and sends
//!   `AskVote`. Each node casts one durable vote per term, and only for a candidate whose log is at
//!   least as up to date as its own (§5.4.1).
//! - **Log replication** (§5.3). The leader sends each follower the entries after their common
//!   prefix, backing up until the consistency check passes. Conflicting entries are overwritten.
//! - **Commitment** (§5.4.2). An entry of the leader's current term is committed once a quorum
//!   stores it. Entries of earlier terms are only committed indirectly (Figure 8), so a new leader
//!   starts by appending a no-op.
//!
//! [`Config`] selects these extensions from the dissertation: PreVote (§9.6), CheckQuorum (§6.2),
//! leader stickiness (§4.2.3), ReadIndex and lease reads (§6.4), and single-server (§4.1) or joint
//! consensus (§4.3) membership changes. Leadership transfer (§3.10), snapshots (chapter 5) and
//! learners are always available. [`Broken`] disables individual safety rules.
//!
//! # Quorum rule
//!
//! Elections and commitment need a majority of the voters. In a joint configuration, they need a
//! majority of both the old and the new voters.
//!
//! # Assumptions
//!
//! Messages may be lost, delayed, reordered or duplicated. Nodes may crash and restart with their
//! durable state intact, but are not Byzantine. Only lease reads depend on bounded clock drift.
//!
//! # Simplifications
//!
//! Snapshots are sent in one message, client requests are not batched, and removed nodes are not
//! notified.
//!
//! # Indexing
//!
//! A [`Slot`] is zero-based, whereas the paper's log indices start at 1. Fields named after the
//! paper's "last index" values (commit, match, previous and last log index) have the same numeric
//! value as in the paper, which makes them exclusive bounds on slots.

pub mod commit;
pub mod config;
pub mod election;
pub mod inspect;
pub mod log;
pub mod membership;
pub mod reads;
pub mod replication;
pub mod state;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, Order, RequestId};

use crate::{Capabilities, Held, Input, Outbox, Protocol, Slot, State, Turn};
pub use config::{Broken, Change, Config, Reads, Timers, build};
use config::{ELECTION_MIN, HEARTBEAT};
use log::{Entry, Log, Snapshot};
use membership::Members;
pub use state::{Ballot, Durable, Leader, Peer, Role, Volatile, WaitingRead};

/// The Raft protocol.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Raft(pub Config);

/// The reason for a vote request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Why {
    /// A PreVote, which checks whether the node could win without starting a term.
    Trial,
    /// A regular election after an election timeout.
    Silence,
    /// An election requested by the leader through `TimeoutNow`. It overrides leader stickiness.
    HandedOver,
}

/// The Raft RPCs and their responses.
///
/// The `round` fields carry the leader's heartbeat round. Followers echo it, which confirms
/// leadership for ReadIndex and lease reads.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    AskVote {
        term: u32,
        end: Slot,
        last_term: u32,
        why: Why,
    },
    Vote {
        term: u32,
        /// The term of the request. For a PreVote, this is the term that the candidate would start.
        of: u32,
        trial: bool,
        granted: bool,
    },
    /// Replicates `entries` starting at slot `prev`. Without entries, it is a heartbeat.
    Append {
        term: u32,
        prev: Slot,
        prev_term: u32,
        entries: Vec<Entry>,
        commit: Slot,
        round: u32,
    },
    /// The follower's log matches the leader's in all slots below `matched`.
    Appended {
        term: u32,
        matched: Slot,
        round: u32,
    },
    /// The consistency check at `prev` failed, or the leader's term is stale. `hint` is the slot
    /// from which the leader should retry.
    Rejected {
        term: u32,
        prev: Slot,
        hint: Slot,
        round: u32,
    },
    Install {
        term: u32,
        snapshot: Box<Snapshot>,
        round: u32,
    },
    /// Tells the target of a leadership transfer to start an election immediately.
    TimeoutNow { term: u32 },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    Election,
    Heartbeat,
    /// The leader checks that a quorum has been active recently.
    Quorum,
    /// The minimum election timeout has passed since the last message from the leader.
    Loyalty,
    /// The leader aborts a leadership transfer that has not completed.
    HandOver,
}

impl Protocol for Raft {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.0.nodes
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            // Only lease reads depend on clocks.
            time_unit: (self.0.reads == Reads::Lease).then(|| self.0.lease_unit()),
            ..Capabilities::default()
        }
    }

    fn blank(&self) -> Durable {
        Durable {
            term: 0,
            voted_for: None,
            log: Log::new(self.0.sessions, Members::initial(&self.0)),
        }
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        again: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        if again && self.0.broken.forget_vote {
            durable.voted_for = None;
        }
        // The node may have acknowledged the leader just before crashing, and the leader's lease
        // depends on that.
        let loyal = again && self.0.loyal_voters();
        if loyal {
            out.set_timer(Timer::Loyalty, self.0.after(ELECTION_MIN));
        }
        if durable.log.may_lead(me, durable.log.base().end) {
            out.set_timer(Timer::Election, self.0.election_wait(me));
        }
        Volatile {
            role: Role::Follower,
            leader: None,
            commit: durable.log.base().end,
            latest: durable.log.base().store.clone(),
            loyal,
        }
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Timeout(Timer::Election) => turn.on_election_due(),
            Input::Timeout(Timer::Heartbeat) => turn.on_heartbeat_due(),
            Input::Timeout(Timer::Quorum) => turn.on_quorum_check(),
            Input::Timeout(Timer::Loyalty) => turn.volatile.loyal = false,
            Input::Timeout(Timer::HandOver) => turn.on_hand_over_late(),
            Input::Order(order) => turn.on_order(order),
            Input::Message { from, message } => turn.on_message(from, message),
        }
        debug_assert!(
            turn.volatile.commit <= turn.durable.log.end(),
            "the commit index is within the log"
        );
    }

    fn first_contact(&self, _: ClientId) -> NodeId {
        NodeId(0)
    }

    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        durable.log.held(slot)
    }

    fn could_go_on_without(&self, keepers: NodeSet) -> Option<NodeSet> {
        let members = Members::initial(&self.0);
        let rest = members.voters.difference(keepers);
        members.quorum(rest).then_some(rest)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        Members::initial(&self.0).quorum(group)
    }

    fn stored(&self, _: &Durable, volatile: &Volatile, key: Key) -> Option<u32> {
        volatile.latest.value(key)
    }
}

impl Turn<'_, Raft> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::AskVote {
                term,
                end,
                last_term,
                why,
            } => self.on_ask_vote(from, term, (last_term, end), why),
            Message::Vote {
                term,
                of,
                trial,
                granted,
            } => self.on_vote(from, term, of, trial, granted),
            Message::Append {
                term,
                prev,
                prev_term,
                entries,
                commit,
                round,
            } => {
                if self.follow(from, term, prev, round) {
                    self.on_append(from, (prev, prev_term), entries, commit, round);
                }
            }
            Message::Install {
                term,
                snapshot,
                round,
            } => {
                if self.follow(from, term, snapshot.end, round) {
                    self.on_install(from, &snapshot, round);
                }
            }
            Message::Appended {
                term,
                matched,
                round,
                ..
            } => self.on_appended(from, term, matched, round),
            Message::Rejected {
                term,
                prev,
                hint,
                round,
            } => self.on_rejected(from, term, prev, hint, round),
            Message::TimeoutNow { term } => self.on_timeout_now(term),
        }
    }

    fn on_order(&mut self, order: Order) {
        match order {
            Order::HandOver(to) => self.on_hand_over(to),
            Order::AddLearner(_) | Order::AddVoter(_) | Order::Remove(_) | Order::Voters(_) => {
                self.on_change_of_members(order);
            }
        }
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        if let (Command::Read { key }, Reads::Stale) = (command, self.config.0.reads) {
            return self.answer_read(id, key);
        }
        if let Some(response) = self.volatile.latest.answered(id) {
            return self.out.answer(id, response);
        }
        if self.volatile.latest.is_past(id) {
            return; // the client has moved on to a later request
        }
        match (command, self.config.0.reads) {
            _ if !self.leads() => self.send_elsewhere(id),
            (Command::Read { key }, Reads::Index | Reads::Lease) => self.read(id, key),
            _ => self.propose(id, command),
        }
    }
}
