//! Coordinator voting: one node orders the requests, collects votes and announces commits.
//!
//! This is a minimal form of the normal case and view change of Viewstamped Replication (Oki and
//! Liskov, 1988) and Multi-Paxos (Lamport, 1998), with elections as in Raft (§5.1 and §5.2). See
//! the [parent module](super) for the source article and assumptions.
//!
//! - **Normal case.** The coordinator assigns a request to the next slot and broadcasts it. A
//!   backup that knows of no later term persists its vote and replies. The slot is committed once
//!   it has the configured number of votes.
//! - **View change.** A backup that stops hearing from the coordinator starts a new term and
//!   requests votes. Each node votes for one candidate per term and reports its log. With a
//!   majority, the candidate becomes coordinator and proposes again the value with the latest term
//!   in each undecided slot. As long as commit quorums intersect majorities, this preserves every
//!   committed value.
//! - **Reads** take a slot, like writes, so they block while too many nodes refuse.
//! - **Catch-up.** A lagging backup requests the decided slots from the coordinator.
//!
//! # Simplifications
//!
//! There are no membership changes, leases or batches.

mod election;
pub(super) mod fields;
mod inspect;
mod normal;
mod refusal;
mod tally;
mod writes;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{AdminCommand, Command, Key, LogCommand};
use quorate_protocol_api::extensions::{Extensions, Leadership, Refusals};
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::rules::DecisionPoint;
use quorate_protocol_api::{
    AttemptTiming, Capabilities, Input, Outbox, Property, Protocol, Slot, SlotContent, State,
};

use super::{Config, HEARTBEAT_PERCENT, MAX_ELECTION_PERCENT, MIN_ELECTION_PERCENT, rules};
use crate::common::StepContext;
use crate::common::slots::{Entry, SlotLog, Snapshot};

/// The coordinator voting protocol.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct CoordinatorVote {
    pub settings: Config,
}

/// The state that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The latest term that this node has seen.
    pub current_term: u32,
    /// The candidate that this node voted for in the current term.
    pub voted_for: Option<NodeId>,
    pub log: SlotLog<u32>,
    /// The node has been told to vote no.
    pub is_refusing: bool,
}

/// The node's role, which is lost on a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Volatile {
    Backup {
        coordinator: Option<NodeId>,
    },
    Candidate {
        votes_granted: NodeSet,
        /// For display only: it shows why an election is failing.
        rejected_by: NodeSet,
        /// The log entries reported by the nodes that voted for this candidate.
        reported: Vec<(Slot, Entry<u32>)>,
    },
    /// The node is asking which nodes claim to be coordinator. This replaces elections if
    /// `Defects::trust_coordinator_claims` is set.
    FindingCoordinator {
        claims: NodeSet,
    },
    Coordinator {
        proposals: Vec<Proposal>,
    },
}

/// A slot for which the coordinator is collecting votes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Proposal {
    pub slot: Slot,
    pub voters: NodeSet,
    /// The nodes that have voted no. They are asked again, and may also be among `voters`.
    pub refused_by: NodeSet,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// The coordinator requests votes for a value.
    Propose {
        term: u32,
        slot: Slot,
        log_command: LogCommand,
    },
    /// A vote for the value proposed in this term and slot.
    Vote {
        term: u32,
        slot: Slot,
    },
    /// A vote against that value.
    Refuse {
        term: u32,
        slot: Slot,
    },
    /// The sender rejects a coordinator or candidate, and reports its own term.
    Reject {
        term: u32,
    },
    Commit {
        term: u32,
        slot: Slot,
    },
    /// The coordinator is alive and has applied all slots below `applied_end`.
    Heartbeat {
        term: u32,
        applied_end: Slot,
    },
    /// Requests the decided slots starting at `from_slot`.
    CatchUp {
        from_slot: Slot,
    },
    /// The reply to `CatchUp`.
    Decided {
        snapshot: Option<Box<Snapshot>>,
        entries: Vec<(Slot, Entry<u32>)>,
    },
    /// A candidate requests votes. It has applied all slots below `from_slot`.
    RequestVote {
        term: u32,
        from_slot: Slot,
    },
    /// The sender votes for the candidate, and reports its log from the requested slot on.
    VoteGranted {
        term: u32,
        snapshot: Option<Box<Snapshot>>,
        entries: Vec<(Slot, Entry<u32>)>,
    },
    /// Asks which nodes claim to be coordinator. See [`Volatile::FindingCoordinator`].
    CoordinatorQuery,
    /// The sender claims to be coordinator.
    CoordinatorClaim {
        term: u32,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    Election,
    Heartbeat,
    /// Resends proposals to nodes that have not voted.
    Retransmit,
    /// Ends the wait for `CoordinatorClaim` replies.
    CoordinatorQuery,
}

impl Protocol for CoordinatorVote {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.settings.nodes
    }

    fn properties(&self) -> Vec<Property> {
        super::properties(&self.settings)
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            attempt: Some(AttemptTiming::one_round_trip(
                self.settings.scaled_timeout(MIN_ELECTION_PERCENT),
            )),
            ..Capabilities::default()
        }
    }

    fn extensions(&self) -> Extensions<'_, Self> {
        Extensions {
            leadership: Some(self),
            refusals: Some(self),
            ..Extensions::NONE
        }
    }

    fn decision_points(&self) -> &'static [DecisionPoint] {
        rules::COORDINATOR_DECISION_POINTS
    }

    /// A cluster starts with `NodeId(0)` as the coordinator of term 1, without an election.
    fn initial_durable(&self) -> Durable {
        Durable {
            current_term: 1,
            voted_for: Some(NodeId(0)),
            log: SlotLog::new(self.settings.limits),
            is_refusing: false,
        }
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        is_restart: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        if is_restart && self.settings.defects.forget_on_restart {
            let is_refusing = durable.is_refusing;
            *durable = self.initial_durable();
            durable.is_refusing = is_refusing;
        }
        if me == NodeId(0) && !is_restart {
            out.set_timer(
                Timer::Heartbeat,
                self.settings.fixed_timeout(HEARTBEAT_PERCENT),
            );
            let proposals = Vec::new();
            return Volatile::Coordinator { proposals };
        }
        out.set_timer(
            Timer::Election,
            self.settings
                .random_timeout(MIN_ELECTION_PERCENT, MAX_ELECTION_PERCENT),
        );
        let coordinator = (!is_restart).then_some(NodeId(0));
        Volatile::Backup { coordinator }
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext::new(self, me, state, out);
        match input {
            Input::Request { id, command, .. } => cx.on_request(id, command),
            Input::Message { from, message } => cx.on_message(from, message),
            Input::Timeout(Timer::Retransmit) => cx.on_retransmit_timeout(),
            Input::Timeout(Timer::Heartbeat) => cx.send_heartbeat(),
            Input::Timeout(Timer::Election) => cx.on_election_timeout(),
            Input::Timeout(Timer::CoordinatorQuery) => cx.on_coordinator_query_timeout(),
            Input::Admin(AdminCommand::VoteNo) => cx.start_refusing(),
            Input::Admin(AdminCommand::VoteYes) => cx.stop_refusing(),
            Input::Admin(_) => {} // no membership changes or leadership transfer
        }
    }

    fn slot_content(&self, durable: &Durable, slot: Slot) -> SlotContent {
        durable.log.slot_content(slot)
    }

    fn local_value(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.log.state_machine().value(key)
    }

    fn applied_slots(&self, durable: &Durable, _: &Volatile) -> Option<Slot> {
        Some(durable.log.applied_end())
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        // Electing a coordinator takes a majority, even if the commit threshold is lower.
        group.len()
            >= self
                .settings
                .quorum_size()
                .max(majority(self.settings.nodes))
    }

    /// Any majority can elect a coordinator, whatever the commit threshold is.
    fn quorum_disjoint_from(&self, holders: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.settings.nodes).difference(holders);
        (rest.len() >= majority(self.settings.nodes)).then_some(rest)
    }
}

impl Leadership for CoordinatorVote {
    fn is_leader(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> bool {
        matches!(volatile, Volatile::Coordinator { .. })
    }
}

impl Refusals for CoordinatorVote {
    fn is_refusing(&self, durable: &Durable) -> bool {
        durable.is_refusing
    }

    /// Reads go through the log too.
    fn needs_yes_votes(&self, _: Command) -> bool {
        true
    }
}

impl StepContext<'_, CoordinatorVote> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Propose {
                term,
                slot,
                log_command,
            } => self.on_propose(from, term, slot, log_command),
            Message::Vote { term, slot } => self.on_vote(from, term, slot),
            Message::Refuse { term, slot } => self.on_refuse(from, term, slot),
            Message::Reject { term } => self.on_reject(from, term),
            Message::Commit { term, slot } => self.on_commit(from, term, slot),
            Message::Heartbeat { term, applied_end } => self.on_heartbeat(from, term, applied_end),
            Message::CatchUp { from_slot } => self.on_catch_up(from, from_slot),
            // A late reply may report what a later term decided. If a coordinator applied that, its
            // heartbeats would make backups decide its own proposal for the same slot.
            Message::Decided { .. } if matches!(self.volatile, Volatile::Coordinator { .. }) => {}
            Message::Decided { snapshot, entries } => {
                self.learn(from, snapshot.as_deref(), &entries);
            }
            Message::RequestVote { term, from_slot } => {
                self.on_request_vote(from, term, from_slot);
            }
            Message::VoteGranted {
                term,
                snapshot,
                entries,
            } => self.on_vote_granted(from, term, snapshot.as_deref(), &entries),
            Message::CoordinatorQuery => self.on_coordinator_query(from),
            Message::CoordinatorClaim { term } => self.on_coordinator_claim(from, term),
        }
    }
}
