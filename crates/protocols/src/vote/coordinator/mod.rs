//! Coordinator mode: a primary with a term numbers the requests, asks for votes and commits.
//!
//! This is the normal case and the view change of the primary-copy protocols (Viewstamped
//! Replication, Oki and Liskov 1988; Multi-Paxos, Lamport 1998), cut down to one page:
//!
//! - *Normal case.* The primary puts a request into the next slot and asks all nodes. A node that
//!   knows of no later term writes the vote to disk and says yes. Enough yes: committed.
//! - *Change.* A backup that hears nothing from a primary for a while starts the next term and
//!   asks for support. A node supports one candidate a term, and hands over its votes. With a
//!   majority behind it the candidate is primary, and proposes again, in its own term, for every
//!   open slot the value with the latest term that it was told of: if a value was committed, some
//!   supporter voted for it, since two majorities meet.
//! - *Catching up.* A node that misses something asks the primary for what is decided.
//!
//! Left out: membership changes, leases, batching, and a coordinator apart from the primary.

pub mod election;
pub mod inspect;
pub mod normal;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Decree, Key};

use super::{Config, SILENCE_MAX};
use crate::common::quorum::majority;
use crate::common::slots::{Entry, Slots, Snapshot};
use crate::{Held, Input, Outbox, Protocol, Slot, State, Turn};

/// A vote with a primary.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PrimaryVote(pub Config);

/// What survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The latest term this node knows of.
    pub term: u32,
    /// Whom it supports in that term.
    pub supports: Option<NodeId>,
    pub log: Slots<u32>,
}

/// What does not.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Volatile {
    Backup {
        primary: Option<NodeId>,
    },
    Candidate {
        supporters: NodeSet,
        /// Decides nothing: it tells whoever looks on why an election gets nowhere.
        refused: NodeSet,
        /// What the supporters have voted for.
        told: Vec<(Slot, Entry<u32>)>,
    },
    /// Asks around who leads, when that is all it takes (a broken rule).
    Polling {
        claims: NodeSet,
    },
    Primary {
        proposals: Vec<Proposal>,
    },
}

/// A slot that the primary collects votes for.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Proposal {
    pub slot: Slot,
    pub yes: NodeSet,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    Ask {
        term: u32,
        slot: Slot,
        decree: Decree,
    },
    Yes {
        term: u32,
        slot: Slot,
    },
    /// To a primary or a candidate: the sender knows of this term, and does not follow.
    Refuse {
        term: u32,
    },
    Commit {
        term: u32,
        slot: Slot,
    },
    /// The primary is there; all slots below `applied` are decided.
    Heartbeat {
        term: u32,
        applied: Slot,
    },
    CatchUp {
        from: Slot,
    },
    /// Decided slots, from wherever the asker needed them.
    Decided {
        snapshot: Option<Box<Snapshot>>,
        entries: Vec<(Slot, Entry<u32>)>,
    },
    /// Support me in this term; I know everything below `from`.
    Elect {
        term: u32,
        from: Slot,
    },
    Support {
        term: u32,
        snapshot: Option<Box<Snapshot>>,
        entries: Vec<(Slot, Entry<u32>)>,
    },
    WhoLeads,
    ILead {
        term: u32,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// No primary was heard of for too long.
    Election,
    /// Time to show that the primary is there.
    Heartbeat,
    /// Votes are late.
    Votes,
    /// Those who lead have had time to say so.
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

    /// Every cluster starts out agreed that node 1 is primary of term 1.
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
            Input::Order(_) => {} // membership is fixed, and the lead is not handed over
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
        // A primary is voted in by a majority, however many votes a value takes.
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
