//! Coordinator voting: a primary orders the requests, collects votes and announces commits.
//!
//! This is a minimal form of the normal case and view change of Viewstamped Replication (Oki and
//! Liskov, 1988) and Multi-Paxos (Lamport, 1998). See the [parent module](super) for the source
//! article and assumptions.
//!
//! - **Normal case.** The primary assigns a request to the next slot and broadcasts it. A backup
//!   that knows of no later term persists its vote and replies. The slot is committed once it has
//!   the configured number of votes.
//! - **View change.** A backup that stops hearing from the primary starts a new term and requests
//!   support. Each node supports one candidate per term and reports its votes. With a majority, the
//!   candidate becomes primary and proposes again the value with the latest term in each undecided
//!   slot. As long as commit quorums intersect majorities, this preserves every committed value.
//! - **Catch-up.** A lagging backup requests the decided slots from the primary.
//!
//! # Simplifications
//!
//! The primary is always the coordinator. There are no membership changes, leases or batches.

pub mod election;
pub mod inspect;
pub mod normal;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Decree, Key};

use super::{Config, SILENCE_MAX};
use crate::common::quorum::majority;
use crate::common::slots::{Entry, Slots, Snapshot};
use crate::{Held, Input, Outbox, Protocol, Slot, State, Turn};

/// The coordinator voting protocol.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PrimaryVote(pub Config);

/// The state that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The latest term that this node has seen.
    pub term: u32,
    /// The candidate that this node supports in the current term.
    pub supports: Option<NodeId>,
    pub log: Slots<u32>,
}

/// The node's role, which is lost on a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Volatile {
    Backup {
        primary: Option<NodeId>,
    },
    Candidate {
        supporters: NodeSet,
        /// For display only: it shows why an election is failing.
        refused: NodeSet,
        /// The log entries reported by the supporters.
        told: Vec<(Slot, Entry<u32>)>,
    },
    /// The node is asking which nodes claim to be primary. This replaces elections if
    /// [`Broken::believe_leaders`](super::Broken::believe_leaders) is set.
    Polling {
        claims: NodeSet,
    },
    Primary {
        proposals: Vec<Proposal>,
    },
}

/// A slot for which the primary is collecting votes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Proposal {
    pub slot: Slot,
    pub yes: NodeSet,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// The primary requests votes for a value.
    Ask {
        term: u32,
        slot: Slot,
        decree: Decree,
    },
    /// A vote for the value proposed in this term and slot.
    Yes {
        term: u32,
        slot: Slot,
    },
    /// The sender rejects a primary or candidate, and reports its own term.
    Refuse {
        term: u32,
    },
    Commit {
        term: u32,
        slot: Slot,
    },
    /// The primary is alive and has applied all slots below `applied`.
    Heartbeat {
        term: u32,
        applied: Slot,
    },
    /// Requests the decided slots starting at `from`.
    CatchUp {
        from: Slot,
    },
    /// The reply to `CatchUp`.
    Decided {
        snapshot: Option<Box<Snapshot>>,
        entries: Vec<(Slot, Entry<u32>)>,
    },
    /// A candidate requests support. It has applied all slots below `from`.
    Elect {
        term: u32,
        from: Slot,
    },
    /// The sender supports the candidate, and reports its log from the requested slot on.
    Support {
        term: u32,
        snapshot: Option<Box<Snapshot>>,
        entries: Vec<(Slot, Entry<u32>)>,
    },
    /// Asks which nodes claim to be primary. See [`Volatile::Polling`].
    WhoLeads,
    /// The sender claims to be primary.
    ILead {
        term: u32,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    Election,
    Heartbeat,
    /// Resends proposals to nodes that have not voted.
    Votes,
    /// Ends the wait for leader claims.
    Poll,
}

impl Protocol for PrimaryVote {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.0.nodes
    }

    /// A cluster starts with `NodeId(0)` as the primary of term 1, without an election.
    fn blank(&self) -> Durable {
        Durable {
            term: 1,
            supports: Some(NodeId(0)),
            log: Slots::default(),
        }
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        again: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        if again && self.0.broken.forget_on_restart {
            *durable = self.blank();
        }
        if me == NodeId(0) && !again {
            out.set_timer(Timer::Heartbeat, self.0.after(60));
            let proposals = Vec::new();
            return Volatile::Primary { proposals };
        }
        out.set_timer(Timer::Election, self.0.between(250, SILENCE_MAX));
        let primary = (!again).then_some(NodeId(0));
        Volatile::Backup { primary }
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => turn.on_message(from, message),
            Input::Timeout(Timer::Votes) => turn.on_votes_late(),
            Input::Timeout(Timer::Heartbeat) => turn.on_heartbeat_due(),
            Input::Timeout(Timer::Election) => turn.on_election_due(),
            Input::Timeout(Timer::Poll) => turn.on_poll_over(),
            Input::Order(_) => {} // no membership changes or leadership transfer
        }
    }

    fn first_contact(&self, _: ClientId) -> NodeId {
        NodeId(0)
    }

    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        durable.log.held(slot)
    }

    fn stored(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.log.store().value(key)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        // Electing a primary takes a majority, even if the commit threshold is lower.
        group.len() >= self.0.need().max(majority(self.0.nodes))
    }
}

impl Turn<'_, PrimaryVote> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Ask { term, slot, decree } => self.on_ask(from, term, slot, decree),
            Message::Yes { term, slot } => self.on_yes(from, term, slot),
            Message::Refuse { term } => self.on_refuse(from, term),
            Message::Commit { term, slot } => self.on_commit(from, term, slot),
            Message::Heartbeat { term, applied } => self.on_heartbeat(from, term, applied),
            Message::CatchUp { from: slot } => self.on_catch_up(from, slot),
            Message::Decided { snapshot, entries } => self.learn(snapshot.as_deref(), &entries),
            Message::Elect { term, from: slot } => self.on_elect(from, term, slot),
            Message::Support {
                term,
                snapshot,
                entries,
            } => self.on_support(from, term, snapshot.as_deref(), &entries),
            Message::WhoLeads => self.on_who_leads(from),
            Message::ILead { term } => self.on_i_lead(from, term),
        }
    }
}
