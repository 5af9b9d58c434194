//! Multi-Paxos (Lamport, "Paxos Made Simple", section 3): a log in which each slot is a Paxos
//! instance, and phase 1 runs once for all slots.
//!
//! - **Election.** A node that has not heard from a leader sends `Prepare` with a higher ballot.
//!   Each `Promise` covers the whole log and reports the accepted entries. With a quorum Q1, the
//!   node becomes leader, proposes the highest-ballot value in each undecided slot again, and fills
//!   gaps with no-ops.
//! - **Normal operation.** The leader assigns each request to the next slot and runs only phase 2,
//!   which takes one round trip to a quorum Q2.
//! - **Heartbeats** carry the leader's applied prefix, and a lagging follower requests the missing
//!   slots. A leader steps down when an acceptor reports a higher ballot.
//!
//! Every node applies the log to a `KvStateMachine`, whose client
//! sessions ensure that a request decided in two slots takes effect once.
//!
//! The assumptions, quorum rule and simplifications are those of the [parent module](super). In
//! addition, reads always go through the log.

mod fields;
mod inspect;
mod phase1;
mod phase2;
mod writes;

use std::collections::BTreeMap;

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{Key, LogCommand};
use quorate_protocol_api::extensions::{Extensions, Leadership};
use quorate_protocol_api::rules::DecisionPoint;
use quorate_protocol_api::{
    AttemptTiming, Capabilities, Input, Outbox, Property, PropertyId, Protocol, Slot, SlotContent,
    State,
};

use super::{AcceptedValue, Ballot, Config, rules};
use crate::common::StepContext;
use crate::common::slots::{Entry, SlotLog, Snapshot};

/// The Multi-Paxos protocol.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct MultiPaxos {
    pub settings: Config,
}

/// The state that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The highest round seen. The node's next ballot uses a higher one.
    pub max_round: u32,
    /// The node rejects lower ballots in every slot.
    pub promised: Ballot,
    /// Accepted and decided values. No value is accepted in a ballot above `promised`, unless an
    /// override has lowered the promise.
    pub log: SlotLog<Ballot>,
}

/// The node's role, which is lost on a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Volatile {
    Follower {
        leader: Option<NodeId>,
    },
    /// The node is running phase 1.
    Candidate {
        ballot: Ballot,
        promised_by: NodeSet,
        rejected_by: NodeSet,
        /// For each unapplied slot, the reported value with the highest ballot.
        highest_accepted: BTreeMap<Slot, AcceptedValue>,
    },
    Leader {
        ballot: Ballot,
        /// The slot for the next request.
        next_slot: Slot,
        /// The slots that are in phase 2.
        proposals: BTreeMap<Slot, Proposal>,
    },
}

/// A value that the leader has proposed for a slot.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Proposal {
    pub log_command: LogCommand,
    pub accepted_by: NodeSet,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// Phase 1a, for all slots. The sender has applied all slots below `from_slot`.
    Prepare { ballot: Ballot, from_slot: Slot },
    /// Phase 1b, with the sender's entries from the requested slot on, and a snapshot if some of
    /// them are compacted.
    Promise {
        ballot: Ballot,
        snapshot: Option<Box<Snapshot>>,
        entries: Vec<(Slot, Entry<Ballot>)>,
    },
    /// Phase 2a.
    Accept {
        ballot: Ballot,
        slot: Slot,
        log_command: LogCommand,
    },
    /// Phase 2b.
    Accepted { ballot: Ballot, slot: Slot },
    /// The sender rejects `ballot` because it has promised a higher one.
    Rejected { ballot: Ballot, promised: Ballot },
    /// The value accepted in this slot and ballot is chosen.
    Chosen { ballot: Ballot, slot: Slot },
    /// The leader is alive and has applied all slots below `applied_end`.
    Heartbeat { ballot: Ballot, applied_end: Slot },
    /// Requests the decided slots starting at `from_slot`.
    CatchUp { from_slot: Slot },
    /// The reply to `CatchUp`.
    Decided {
        snapshot: Option<Box<Snapshot>>,
        entries: Vec<(Slot, Entry<Ballot>)>,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// Starts phase 1 if no leader has been heard from.
    Election,
    Heartbeat,
    /// Resends unanswered `Accept` messages.
    Retransmit,
}

impl Protocol for MultiPaxos {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.settings.nodes()
    }

    fn properties(&self) -> Vec<Property> {
        let mut properties = self.settings.properties();
        properties.push(PropertyId::ReplicasConverge.guaranteed_if(self.settings.back_off));
        properties
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            attempt: Some(AttemptTiming::one_round_trip(
                self.settings.scaled_timeout(super::MIN_ELECTION_PERCENT),
            )),
            ..Capabilities::default()
        }
    }

    fn extensions(&self) -> Extensions<'_, Self> {
        Extensions {
            leadership: Some(self),
            acceptors: Some(self),
            ..Extensions::NONE
        }
    }

    fn decision_points(&self) -> &'static [DecisionPoint] {
        rules::MULTI_DECISION_POINTS
    }

    fn initial_durable(&self) -> Durable {
        Durable {
            max_round: 0,
            promised: Ballot::NONE,
            log: SlotLog::new(self.settings.limits),
        }
    }

    /// On its first start, `NodeId(0)` begins phase 1 immediately. All other starts wait for the
    /// election timeout.
    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        is_restart: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        if is_restart && self.settings.defects.forget_promise {
            durable.promised = Ballot::NONE;
            durable.log.forget_undecided();
        }
        let mut volatile = Volatile::Follower { leader: None };
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        let mut cx = StepContext::new(self, me, state, out);
        if me == NodeId(0) && !is_restart {
            cx.prepare();
        } else {
            cx.reset_election_timer();
        }
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext::new(self, me, state, out);
        match input {
            Input::Request { id, command, .. } => cx.on_request(id, command),
            Input::Timeout(Timer::Election) => cx.on_election_timeout(),
            Input::Timeout(Timer::Heartbeat) => cx.send_heartbeat(),
            Input::Timeout(Timer::Retransmit) => cx.on_retransmit_timeout(),
            Input::Message { from, message } => cx.on_message(from, message),
            Input::Admin(_) => {} // no membership changes or leadership transfer
        }
    }

    fn slot_content(&self, durable: &Durable, slot: Slot) -> SlotContent {
        durable.log.slot_content(slot)
    }

    fn quorum_disjoint_from(&self, holders: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.size()).difference(holders);
        self.settings.is_phase1_quorum(rest).then_some(rest)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        self.settings.is_phase1_quorum(group) && self.settings.is_phase2_quorum(group)
    }

    fn local_value(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.log.state_machine().value(key)
    }

    fn applied_slots(&self, durable: &Durable, _: &Volatile) -> Option<Slot> {
        Some(durable.log.applied_end())
    }
}

impl Leadership for MultiPaxos {
    fn is_leader(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> bool {
        matches!(volatile, Volatile::Leader { .. })
    }
}

impl StepContext<'_, MultiPaxos> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Prepare { ballot, from_slot } => self.on_prepare(from, ballot, from_slot),
            Message::Promise {
                ballot,
                snapshot,
                entries,
            } => self.on_promise(from, ballot, snapshot.as_deref(), &entries),
            Message::Accept {
                ballot,
                slot,
                log_command,
            } => self.on_accept(from, ballot, slot, log_command),
            Message::Accepted { ballot, slot } => self.on_accepted(from, ballot, slot),
            Message::Rejected { ballot, promised } => self.on_rejected(from, ballot, promised),
            Message::Chosen { ballot, slot } => self.on_chosen(from, ballot, slot),
            Message::Heartbeat {
                ballot,
                applied_end,
            } => self.on_heartbeat(from, ballot, applied_end),
            Message::CatchUp { from_slot } => self.on_catch_up(from, from_slot),
            // A late reply may report what a higher ballot chose. If a leader applied that, its
            // heartbeats would make followers decide its own proposal for the same slot.
            Message::Decided { .. } if matches!(self.volatile, Volatile::Leader { .. }) => {}
            Message::Decided { snapshot, entries } => {
                self.learn(from, snapshot.as_deref(), &entries);
            }
        }
    }
}
