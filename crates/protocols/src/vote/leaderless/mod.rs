//! All-to-all and leaderless voting: each node votes once per slot, with no ballots or second
//! round. See the [parent module](super) for the sources, assumptions and quorum rule.
//!
//! The node that receives a request takes the next free slot, votes for its own proposal and
//! broadcasts it. A node durably votes for a proposal whose slot is above every slot that it has
//! voted in or knows to be decided, and never changes that vote. Any two quorums intersect, so at
//! most one value wins a slot, and a write that starts after another has committed wins a later
//! slot. A rejection names the voter's highest slot, and the proposer retries above it. A slot
//! without a winner stays undecided and blocks nothing.
//!
//! - In **all-to-all** mode, every vote is broadcast and each node counts for itself. A decision
//!   takes about N² messages.
//! - In **leaderless** mode, votes go to the proposer, which broadcasts the decision. A decision
//!   takes about 3N messages. The proposer can be configured to give up; see `give_up`. This mode
//!   also has reads and aborts; see `read` and `abort`.
//!
//! Missed decisions spread by anti-entropy: each node synchronizes with its successor in a ring.
//!
//! # Simplifications
//!
//! Competing proposers can starve a write, which a leader would prevent. A request sent
//! to two nodes may be decided in two slots, but takes effect once.

mod abort;
mod fields;
mod give_up;
mod inspect;
mod merged_state;
mod open_votes;
mod read;
mod refusal;
mod steps;
mod sync;
mod tally;
mod vote_log;
mod writes;

use crate::common::StepContext;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{AdminCommand, Command, Key, LogCommand, RequestId, Response};
use quorate_protocol_api::doubt::{DecidedValue, KeyReport, KeyReports, OpenVote};
use quorate_protocol_api::extensions::{Extensions, Refusals};
use quorate_protocol_api::rules::DecisionPoint;
use quorate_protocol_api::{
    AttemptTiming, Capabilities, Input, Outbox, Property, Protocol, Slot, SlotContent, State,
    TimerDuration,
};

use super::{Config, Mode, RETRANSMIT_PERCENT, rules};
use vote_log::{DecisionSet, VoteLog};

/// The delay of the first anti-entropy round after a restart, as a percentage of the base timeout.
const RESTART_SYNC_PERCENT: u64 = 10;

/// The maximum number of times that the retransmission timeout doubles.
const MAX_BACKOFF_EXPONENT: u8 = 3;

/// The all-to-all and leaderless voting protocols.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct LeaderlessVote {
    pub settings: Config,
}

/// The state that survives a restart: the node's votes and last proposals, the decisions it knows
/// and the requests that it has given up on.
pub type Durable = VoteLog;

/// The state that is lost on a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Volatile {
    /// This node's undecided proposals.
    pub proposals: Vec<Proposal>,
    /// The reads that this node is collecting replies for, at most one per client.
    pub reads: Vec<PendingRead>,
    /// The votes received for undecided slots. Used in all-to-all mode only.
    pub tallies: Vec<SlotTally>,
    /// Whether the retransmission timer was last set to more than the base timeout.
    pub is_backing_off: bool,
    /// Whether the next node in the ring is known to have all decisions that this node has.
    pub successor_in_sync: bool,
    /// The last node in the anti-entropy rotation. It is reset when a new synchronization starts.
    pub last_sync_target: NodeId,
}

/// A value for which this node is collecting votes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Proposal {
    pub slot: Slot,
    pub log_command: LogCommand,
    pub votes_for: NodeSet,
    /// The nodes that have voted no. They are asked again, and may also be in `votes_for`.
    pub refused_by: NodeSet,
    /// The nodes that can no longer vote for the value in this slot.
    pub rejected_by: NodeSet,
    /// The first slot that none of those nodes had used. The next attempt goes no lower.
    pub retry_slot: Slot,
    /// The number of retransmissions so far.
    pub retries: u8,
}

/// The nodes that voted for one value in one slot.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct SlotTally {
    pub slot: Slot,
    pub log_command: LogCommand,
    pub voters: NodeSet,
    /// For display only.
    pub refused_by: NodeSet,
}

/// A read for which this node is collecting replies.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct PendingRead {
    pub id: RequestId,
    pub key: Key,
    pub replies: KeyReports,
    /// The number of retransmissions so far.
    pub retries: u8,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// Announces that the sender has started. Used in all-to-all mode only.
    Join,
    Propose {
        slot: Slot,
        log_command: LogCommand,
        /// Whether the sender has voted for its own proposal.
        has_voted: bool,
    },
    /// The sender's vote for the slot. It is broadcast in all-to-all mode.
    Vote { slot: Slot, log_command: LogCommand },
    /// The sender votes no. It is broadcast in all-to-all mode.
    Refuse { slot: Slot, log_command: LogCommand },
    /// The sender cannot vote for the proposal in `slot`, or in any other slot below `free_slot`.
    Reject {
        slot: Slot,
        free_slot: Slot,
        /// What the sender has in `slot`.
        content: SlotContent,
    },
    /// The proposer has reached a quorum. Used in leaderless mode only.
    Decided { slot: Slot, log_command: LogCommand },
    /// The sender has ended its proposal of `command`, as its decisions now record.
    Abort {
        command: Command,
        decisions: Box<DecisionSet>,
    },
    /// Asks what the receiver knows about a key, on behalf of a read.
    Query { id: RequestId, key: Key },
    QueryReply {
        id: RequestId,
        report: Box<KeyReport>,
    },
    /// An anti-entropy request with the sender's decisions.
    SyncRequest(Box<DecisionSet>),
    /// The anti-entropy response with the receiver's decisions.
    SyncResponse(Box<DecisionSet>),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// Resends proposals to nodes that have not voted.
    Retransmit,
    /// Moves proposals that lost their slot to a new one.
    Repropose,
    /// Starts a round of anti-entropy.
    Sync,
    /// Fails a request that has not reached a quorum.
    GiveUp(RequestId),
    /// Repeats the query of a read.
    Query(RequestId),
}

impl Volatile {
    /// Returns the tally of a value in a slot. Starting one drops those that are `max_slots` older.
    fn tally_mut(
        &mut self,
        slot: Slot,
        log_command: LogCommand,
        max_slots: Slot,
    ) -> &mut SlotTally {
        let tallies = &mut self.tallies;
        let is_match = |tally: &SlotTally| (tally.slot, tally.log_command) == (slot, log_command);
        let index = tallies.iter().position(is_match).unwrap_or_else(|| {
            tallies.retain(|tally| tally.slot + max_slots > slot);
            tallies.push(SlotTally {
                slot,
                log_command,
                voters: NodeSet::EMPTY,
                refused_by: NodeSet::EMPTY,
            });
            tallies.len() - 1
        });
        &mut tallies[index]
    }

    fn proposal_mut(&mut self, slot: Slot) -> Option<&mut Proposal> {
        self.proposals
            .iter_mut()
            .find(|proposal| proposal.slot == slot)
    }
}

impl LeaderlessVote {
    /// Returns whether votes are broadcast rather than sent to the proposer.
    pub(super) fn broadcasts_votes(&self) -> bool {
        self.settings.mode == Mode::AllToAll
    }

    /// Returns whether a proposer without a quorum eventually answers "failed".
    fn gives_up(&self) -> bool {
        self.settings.give_up_timeout.is_some()
    }

    /// Returns a node's reply to a query.
    fn report(&self, vote_log: &VoteLog, key: Key) -> KeyReport {
        let slot = vote_log.state().newest(key).map(|newest| newest.slot);
        let newest = slot.zip(self.value(vote_log, key));
        let is_for_key = |vote: &OpenVote| vote.log_command.command.key() == Some(key);
        KeyReport {
            newest: newest.map(|(slot, value)| DecidedValue { slot, value }),
            open_votes: vote_log.open_votes().filter(is_for_key).collect(),
            closed_below: vote_log.closed_below(key),
        }
    }

    /// Returns the time until the next retransmission, with exponential backoff.
    fn retransmit_delay(&self, retries: u8) -> TimerDuration {
        self.settings
            .fixed_timeout(RETRANSMIT_PERCENT << retries.min(MAX_BACKOFF_EXPONENT))
    }

    /// Returns the value of `key` after all decisions in `vote_log`.
    fn value(&self, vote_log: &VoteLog, key: Key) -> Option<u32> {
        if self.gives_up() {
            // Clients do not retry, so each request is decided in at most one slot.
            vote_log.state().newest(key).map(|newest| newest.value)
        } else {
            vote_log.state().deduplicated_value(key)
        }
    }
}

impl Protocol for LeaderlessVote {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.settings.nodes
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            tolerates_partial_partitions: true,
            // A contested proposal moves to a new slot after the timeout. With `give_up_ms`, it ends anyway.
            attempt: (!self.gives_up())
                .then(|| AttemptTiming::one_round_trip(self.settings.timeout)),
            ..Capabilities::default()
        }
    }

    fn properties(&self) -> Vec<Property> {
        super::properties(&self.settings)
    }

    fn extensions(&self) -> Extensions<'_, Self> {
        Extensions {
            open_votes: Some(self),
            refusals: Some(self),
            ..Extensions::NONE
        }
    }

    fn decision_points(&self) -> &'static [DecisionPoint] {
        rules::LEADERLESS_DECISION_POINTS
    }

    fn initial_durable(&self) -> Durable {
        VoteLog::new(self.settings.limits)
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
        if self.broadcasts_votes() {
            out.broadcast(me, self.settings.nodes, &Message::Join);
        }
        if is_restart && self.settings.nodes > 1 {
            out.set_timer(
                Timer::Sync,
                self.settings.fixed_timeout(RESTART_SYNC_PERCENT),
            );
        }
        let mut volatile = Volatile {
            proposals: Vec::new(),
            reads: Vec::new(),
            tallies: Vec::new(),
            is_backing_off: false,
            successor_in_sync: !is_restart,
            last_sync_target: me,
        };
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        StepContext::new(self, me, state, out).abort_ended_proposals();
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext::new(self, me, state, out);
        match input {
            Input::Request { id, command, .. } => cx.on_request(id, command),
            Input::Message { from, message } => cx.on_message(from, message),
            Input::Timeout(Timer::Retransmit) => cx.on_retransmit_timeout(),
            Input::Timeout(Timer::Repropose) => cx.on_repropose_timeout(),
            Input::Timeout(Timer::Sync) => cx.on_sync_timeout(),
            Input::Timeout(Timer::GiveUp(id)) => cx.on_give_up_timeout(id),
            Input::Timeout(Timer::Query(id)) => cx.on_query_timeout(id),
            Input::Admin(AdminCommand::VoteNo) => cx.start_refusing(),
            Input::Admin(AdminCommand::VoteYes) => cx.stop_refusing(),
            Input::Admin(_) => {} // no membership changes and no leader
        }
        cx.abort_ended_proposals();
    }

    fn default_node(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.settings.nodes)
    }

    fn is_retryable(&self, command: Command) -> bool {
        !(self.gives_up() && command.is_write())
    }

    fn slot_content(&self, durable: &Durable, slot: Slot) -> SlotContent {
        durable.slot_content(slot)
    }

    fn local_value(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        self.value(durable, key)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= self.settings.quorum_size()
    }
}

impl Refusals for LeaderlessVote {
    fn is_refusing(&self, durable: &Durable) -> bool {
        durable.is_refusing
    }

    /// A refusing node still answers the queries of a read.
    fn needs_yes_votes(&self, command: Command) -> bool {
        command.is_write()
    }
}

impl StepContext<'_, LeaderlessVote> {
    fn on_request(&mut self, id: RequestId, command: Command) {
        match command {
            Command::Write { .. } => self.on_write(id, command),
            Command::Read { key } if self.config.settings.has_reads() => self.on_read(id, key),
            _ => self.out.respond(id, Response::Failed),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Join => {} // membership is static
            Message::Propose {
                slot,
                log_command,
                has_voted,
            } => self.on_propose(from, slot, log_command, has_voted),
            Message::Vote { slot, log_command } => self.on_vote(from, slot, log_command),
            Message::Reject {
                slot,
                free_slot,
                content,
            } => self.on_reject(from, slot, free_slot, content),
            Message::Refuse { slot, log_command } => self.count_refusal(from, slot, log_command),
            Message::Decided { slot, log_command } => self.decide(slot, log_command),
            Message::Abort { decisions, .. } => self.learn(from, &decisions),
            Message::Query { id, key } => self.on_query(from, id, key),
            Message::QueryReply { id, report } => self.on_query_reply(from, id, *report),
            Message::SyncRequest(decisions) => self.on_sync_request(from, &decisions),
            Message::SyncResponse(decisions) => self.on_sync_response(from, &decisions),
        }
    }
}
