//! Raft (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014).
//! Section numbers refer to the paper, unless they cite Ongaro's dissertation, "Consensus: Bridging
//! Theory and Practice" (2014).
//!
//! # Algorithm
//!
//! - **Leader election** (§5.2). A follower whose election timer fires starts a new term and sends
//!   `RequestVote`. Each node casts one durable vote per term, and only for a candidate whose log
//!   is at least as up to date as its own (§5.4.1).
//! - **Log replication** (§5.3). The leader sends each follower the entries after their common
//!   prefix, backing up until the consistency check passes. Conflicting entries are overwritten.
//! - **Commitment** (§5.4.2). An entry of the leader's current term is committed once a quorum
//!   stores it. Entries of earlier terms are only committed indirectly (Figure 8), so a new leader
//!   starts by appending a no-op (§8).
//!
//! The handlers follow Figure 2, and `rules` has the conditions that they check.
//!
//! [`Config`] selects these extensions from the dissertation: PreVote (§9.6), CheckQuorum (§6.2),
//! leader stickiness (§4.2.3), ReadIndex and lease reads (§6.4), and single-server (§4.1) or joint
//! consensus (§4.3) membership changes. Leadership transfer (§3.10), snapshots (chapter 5) and
//! learners are always available. [`Defects`] breaks individual safety rules.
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

mod commit;
mod config;
pub mod election;
mod fields;
mod inspect;
pub mod log;
pub mod membership;
pub mod reads;
mod replication;
pub mod rules;
pub mod state;
mod tally;
mod writes;

use crate::common::StepContext;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{AdminCommand, Command, Key, LogCommand, RequestId};
use quorate_protocol_api::extensions::{Extensions, Leadership};
use quorate_protocol_api::rules::DecisionPoint;
use quorate_protocol_api::{
    AttemptTiming, Capabilities, Input, Outbox, Property, PropertyId, Protocol, ProtocolEvent,
    Slot, SlotContent, State,
};

pub use config::{Config, DEFINITION, Defects, ElectionTimers, ReadMode, ReconfigMode};
use config::{HEARTBEAT_PERCENT, MIN_ELECTION_PERCENT};
use log::{Entry, Log, LogPosition, Snapshot};
use membership::Membership;
pub use state::{Durable, FollowerProgress, Leader, PendingRead, Role, Volatile, VoteTally};

/// The Raft protocol.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Raft {
    pub settings: Config,
    /// The terms in the log that each node starts with.
    initial_logs: Vec<Vec<u32>>,
}

impl Raft {
    /// Creates a cluster whose logs are empty.
    pub fn new(config: Config) -> Raft {
        Raft {
            settings: config,
            initial_logs: Vec::new(),
        }
    }

    /// Fills a node's log. All nodes start in the highest term of any log, without a vote.
    fn load_initial_log(&self, me: NodeId, durable: &mut Durable, out: &mut Outbox<Raft>) {
        let logs = &self.initial_logs;
        durable.current_term = logs.iter().flatten().copied().max().unwrap_or(0);
        for (slot, &term) in (0..).zip(logs.get(me.index()).into_iter().flatten()) {
            let log_command = LogCommand {
                request: None,
                command: Command::Opaque { term },
            };
            durable.log.push(Entry {
                term,
                log_command,
                extra: None,
            });
            out.emit(ProtocolEvent::Stored { slot, log_command });
        }
    }
}

/// The reason for a vote request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum VoteReason {
    /// A PreVote, which checks whether the node could win without starting a term.
    PreVote,
    /// A regular election after an election timeout.
    ElectionTimeout,
    /// An election requested by the leader through `TimeoutNow`. It overrides leader stickiness.
    LeadershipTransfer,
}

/// The Raft RPCs and their responses.
///
/// The `round` fields carry the leader's heartbeat round. Followers echo it, which confirms
/// leadership for ReadIndex and lease reads. Each term counts its rounds from 1, and round 0
/// confirms nothing.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    RequestVote {
        term: u32,
        last_log_index: Slot,
        last_log_term: u32,
        reason: VoteReason,
    },
    RequestVoteResponse {
        term: u32,
        /// The term of the request. For a PreVote, this is the term that the candidate would start.
        request_term: u32,
        pre_vote: bool,
        vote_granted: bool,
    },
    /// Replicates `entries` starting at slot `prev_log_index`. Without entries, it is a heartbeat.
    AppendEntries {
        term: u32,
        prev_log_index: Slot,
        prev_log_term: u32,
        entries: Vec<Entry>,
        leader_commit: Slot,
        round: u32,
    },
    /// The follower's log matches the leader's in all slots below `match_index`.
    AppendAccepted {
        term: u32,
        match_index: Slot,
        round: u32,
    },
    /// The consistency check at `prev_log_index` failed, or the leader's term is stale.
    /// `conflict_index` is the slot from which the leader should retry.
    AppendRejected {
        term: u32,
        prev_log_index: Slot,
        conflict_index: Slot,
        round: u32,
    },
    InstallSnapshot {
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
    CheckQuorum,
    /// The minimum election timeout has passed since the last message from the leader.
    LeaderContact,
    /// The leader aborts a leadership transfer that has not completed.
    LeadershipTransfer,
}

impl Protocol for Raft {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.settings.nodes
    }

    fn properties(&self) -> Vec<Property> {
        let config = &self.settings;
        // Stale reads and duplicated requests violate linearizability. Identical election timeouts
        // can prevent progress, and so can a leader that has no entry of its own term to commit.
        let is_linearizable = config.read_mode != ReadMode::Stale && config.sessions;
        let is_live = config.timers != ElectionTimers::Identical && config.no_op;
        vec![
            PropertyId::ElectionSafety.guaranteed(),
            PropertyId::Agreement.guaranteed(),
            PropertyId::DecisionDurability.guaranteed(),
            PropertyId::Linearizable.guaranteed_if(is_linearizable),
            PropertyId::ReplicasConverge.guaranteed_if(is_live),
            PropertyId::RequestsAnswered.guaranteed_if(is_live),
            PropertyId::SomeValueCommitted.guaranteed(),
        ]
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            // Only lease reads depend on clocks.
            time_unit: (self.settings.read_mode == ReadMode::Lease)
                .then(|| self.settings.lease_unit()),
            tolerates_partial_partitions: self.settings.pre_vote && self.settings.check_quorum,
            attempt: Some(AttemptTiming::one_round_trip(
                self.settings.min_election_timeout(),
            )),
            ..Capabilities::default()
        }
    }

    fn extensions(&self) -> Extensions<'_, Self> {
        Extensions {
            leadership: Some(self),
            leases: Some(self),
            ..Extensions::NONE
        }
    }

    fn decision_points(&self) -> &'static [DecisionPoint] {
        rules::DECISION_POINTS
    }

    fn initial_durable(&self) -> Durable {
        Durable {
            current_term: 0,
            voted_for: None,
            log: Log::new(self.settings.sessions, Membership::initial(&self.settings)),
        }
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        is_restart: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        if !is_restart {
            self.load_initial_log(me, durable, out);
        }
        if is_restart && self.settings.defects.forget_vote {
            durable.voted_for = None;
        }
        // The node may have acknowledged a heartbeat just before crashing. The leader's lease then
        // relies on this node refusing to vote for a while, even after the restart.
        let has_recent_leader = is_restart && self.settings.has_leader_stickiness();
        if has_recent_leader {
            out.set_timer(
                Timer::LeaderContact,
                self.settings.fixed_timeout(MIN_ELECTION_PERCENT),
            );
        }
        if durable.log.can_campaign(me, durable.log.snapshot().end) {
            out.set_timer(Timer::Election, self.settings.election_timeout(me));
        }
        Volatile {
            role: Role::Follower,
            leader: None,
            commit_index: durable.log.snapshot().end,
            state_machine: durable.log.snapshot().state_machine.clone(),
            has_recent_leader,
        }
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext::new(self, me, state, out);
        match input {
            Input::Request { id, command, .. } => cx.on_request(id, command),
            Input::Timeout(Timer::Election) => cx.on_election_timeout(),
            Input::Timeout(Timer::Heartbeat) => cx.send_heartbeats(),
            Input::Timeout(Timer::CheckQuorum) => cx.on_check_quorum(),
            Input::Timeout(Timer::LeaderContact) => cx.volatile.has_recent_leader = false,
            Input::Timeout(Timer::LeadershipTransfer) => cx.abort_transfer(),
            Input::Admin(command) => cx.on_admin_command(command),
            Input::Message { from, message } => cx.on_message(from, message),
        }
        debug_assert!(
            cx.volatile.commit_index <= cx.durable.log.end(),
            "the commit index is within the log"
        );
    }

    fn slot_content(&self, durable: &Durable, slot: Slot) -> SlotContent {
        durable.log.slot_content(slot)
    }

    fn initial_voters(&self) -> NodeSet {
        Membership::initial(&self.settings).voters
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        Membership::initial(&self.settings).is_quorum(group)
    }

    fn is_quorum_at(&self, _: NodeId, durable: &Durable, group: NodeSet, _: Command) -> bool {
        durable.log.members().is_quorum(group)
    }

    fn local_value(&self, _: &Durable, volatile: &Volatile, key: Key) -> Option<u32> {
        volatile.state_machine.value(key)
    }

    fn applied_slots(&self, _: &Durable, volatile: &Volatile) -> Option<Slot> {
        Some(volatile.commit_index)
    }
}

impl Leadership for Raft {
    fn is_leader(&self, _: NodeId, _: &Durable, volatile: &Volatile) -> bool {
        matches!(volatile.role, Role::Leader(_))
    }
}

impl StepContext<'_, Raft> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::RequestVote {
                term,
                last_log_index,
                last_log_term,
                reason,
            } => {
                let last_entry = LogPosition {
                    term: last_log_term,
                    index: last_log_index,
                };
                self.on_request_vote(from, term, last_entry, reason);
            }
            Message::RequestVoteResponse {
                term,
                request_term,
                pre_vote,
                vote_granted,
            } => self.on_request_vote_response(from, term, request_term, pre_vote, vote_granted),
            Message::AppendEntries {
                term,
                prev_log_index,
                prev_log_term,
                entries,
                leader_commit,
                round,
            } => {
                let prev = LogPosition {
                    term: prev_log_term,
                    index: prev_log_index,
                };
                self.on_append_entries(from, term, prev, entries, leader_commit, round);
            }
            Message::InstallSnapshot {
                term,
                snapshot,
                round,
            } => self.on_install_snapshot(from, term, &snapshot, round),
            Message::AppendAccepted {
                term,
                match_index,
                round,
                ..
            } => self.on_append_accepted(from, term, match_index, round),
            Message::AppendRejected {
                term,
                prev_log_index,
                conflict_index,
                round,
            } => self.on_append_rejected(from, term, prev_log_index, conflict_index, round),
            Message::TimeoutNow { term } => self.on_timeout_now(term),
        }
    }

    fn on_admin_command(&mut self, command: AdminCommand) {
        match command {
            AdminCommand::TransferLeadership(to) => self.transfer_leadership(to),
            AdminCommand::AddLearner(_)
            | AdminCommand::AddVoter(_)
            | AdminCommand::Remove(_)
            | AdminCommand::SetVoters(_) => {
                self.on_membership_change(command);
            }
            AdminCommand::VoteNo | AdminCommand::VoteYes => {}
        }
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        if let (Command::Read { key }, ReadMode::Stale) = (command, self.config.settings.read_mode)
        {
            return self.respond_to_read(id, key);
        }
        if let Some(response) = self.volatile.state_machine.cached_response(id) {
            return self.out.respond(id, response);
        }
        if self.volatile.state_machine.is_superseded(id) {
            return; // the client has moved on to a later request
        }
        if !self.may_serve_requests() {
            return self.redirect_to_leader(id);
        }
        match (command, self.config.settings.read_mode) {
            (Command::Read { key }, ReadMode::ReadIndex | ReadMode::Lease) => self.read(id, key),
            _ => self.propose(id, command),
        }
    }
}
