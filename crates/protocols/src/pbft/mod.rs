//! Practical Byzantine Fault Tolerance (Castro and Liskov, 1999).
//!
//! The cluster has n = 3f + 1 replicas, of which at most f are Byzantine. Since those may stay
//! silent, a replica can wait for at most n − f messages, which is the quorum. Any two quorums
//! share f + 1 replicas, and so at least one honest one. Safety does not depend on timing; liveness
//! needs eventually bounded delays.
//!
//! - *Normal case*. The primary of a view assigns a slot to a request (**pre-prepare**). Each
//!   backup broadcasts what it received (**prepare**). A quorum of matching messages is a prepared
//!   certificate, which shows that no other request can be prepared for that slot in that view. A
//!   replica with such a certificate broadcasts **commit**, and decides the slot once it also has a
//!   quorum of commits.
//! - *View change*. A replica that waits too long moves to the next view, whose primary is the next
//!   replica, and broadcasts its certificates. The new primary broadcasts a quorum of these
//!   messages, from which every replica derives the same requests to propose again. All replicas
//!   vote on them, but none executes a request twice. See `view_change`.
//! - *Clients* accept a result after f + 1 matching replies, at least one of which is honest.
//!
//! Simplifications: signatures are assumed to be unforgeable, so a certificate is just the set of
//! its signers. Replicas report their progress periodically and receive missing slots with their
//! certificates, but checkpoints are accepted without one.

mod fields;
mod inspect;
mod normal_case;
pub mod rules;
mod tally;
mod view_change;
mod writes;

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, LogCommand, RequestId};
use quorate_protocol_api::extensions::{Extensions, Leadership};
use quorate_protocol_api::rules::DecisionPoint;
use quorate_protocol_api::{
    AttemptTimeout, AttemptTiming, Capabilities, Input, Outbox, Property, PropertyId, Protocol,
    ProtocolEvent, Slot, SlotContent, State, TimerDuration,
};

use crate::common::slots::{SlotLog, Snapshot};
use crate::common::{LogLimits, StepContext};
pub use inspect::DEFINITION;

/// The configuration of a PBFT cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Pbft {
    /// The number of Byzantine replicas tolerated.
    pub f: u8,
    /// The number of applied slots retained before they are compacted into a checkpoint.
    pub retained_slots: u8,
    pub defects: Defects,
    /// Selects the Byzantine behavior of reporting success to clients before their requests commit.
    pub replies_early: bool,
}

/// Deliberate bugs. Each one breaks a safety rule to demonstrate why the rule is needed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Defects {
    /// Uses 3f replicas instead of 3f + 1, still with quorums of n − f.
    pub too_few_nodes: bool,
    /// Decides a slot as soon as it is prepared.
    pub skip_commit: bool,
    /// View changes report pre-prepared requests without certificates.
    pub skip_certificates: bool,
    /// Clients accept the first reply instead of waiting for f + 1.
    pub trust_first_reply: bool,
}

/// The number of a view, a period in which one replica is the primary.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct View(pub u32);

impl View {
    /// The view in which every replica starts.
    pub const FIRST: View = View(1);

    fn next(self) -> View {
        View(self.0 + 1)
    }
}

impl Default for View {
    fn default() -> View {
        View::FIRST
    }
}

/// What a Prepare or Commit message supports in its slot.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Vote {
    pub view: View,
    pub log_command: LogCommand,
}

/// A set of replicas that signed matching Prepare or Commit messages. Valid if they form a quorum.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Certificate {
    pub view: View,
    pub log_command: LogCommand,
    pub signers: NodeSet,
}

impl Certificate {
    fn new(vote: Vote, signers: NodeSet) -> Certificate {
        Certificate {
            view: vote.view,
            log_command: vote.log_command,
            signers,
        }
    }

    /// Returns the vote that the signers have cast.
    fn vote(&self) -> Vote {
        Vote {
            view: self.view,
            log_command: self.log_command,
        }
    }
}

/// Each replica's latest vote.
type Votes = BTreeMap<NodeId, Vote>;

/// The votes received for one slot.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct SlotVotes {
    pub prepares: Votes,
    pub commits: Votes,
    /// The prepared certificate, replaced by the commit certificate once the slot is decided.
    pub certificate: Option<Certificate>,
}

/// A replica's request to move to a new view.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ViewChange {
    pub view: View,
    /// The replica's checkpoint: all lower slots are decided and compacted.
    pub checkpoint: Slot,
    pub certificates: Vec<(Slot, Certificate)>,
}

/// State that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    pub view: View,
    /// A view change to `view` is in progress.
    pub in_view_change: bool,
    pub log: SlotLog<View>,
    pub slot_votes: BTreeMap<Slot, SlotVotes>,
    /// The view-change messages that started the last view, kept for replicas that missed its
    /// NewView.
    pub view_change_quorum: Vec<(NodeId, ViewChange)>,
}

/// State that is lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// Each client's latest request that has not been executed, as `(request number, command)`.
    pub pending: BTreeMap<ClientId, (u32, Command)>,
    /// The latest view-change message from each replica, for views that have not started.
    pub view_changes: BTreeMap<NodeId, ViewChange>,
    /// The number of view changes since a request was last executed. Determines the timeout
    /// backoff.
    view_change_attempts: u32,
    view_timer_running: bool,
    status_timer_running: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// A client request forwarded by a backup.
    Request {
        id: RequestId,
        command: Command,
    },
    PrePrepare {
        view: View,
        slot: Slot,
        log_command: LogCommand,
    },
    Prepare {
        view: View,
        slot: Slot,
        log_command: LogCommand,
    },
    Commit {
        view: View,
        slot: Slot,
        log_command: LogCommand,
    },
    ViewChange(ViewChange),
    NewView {
        view: View,
        view_change_quorum: Vec<(NodeId, ViewChange)>,
    },
    /// Reports the sender's progress, so that its peers retransmit what it is missing.
    Status {
        view: View,
        in_view_change: bool,
        applied: Slot,
    },
    /// Decided slots with their certificates, and a checkpoint if the recipient needs one.
    StateTransfer {
        snapshot: Option<Box<Snapshot>>,
        certificates: Vec<(Slot, Certificate)>,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// A request was not executed in time, or a new view did not start in time.
    ViewChange,
    /// Broadcasts a status message while work is pending.
    Status,
}

/// The base view change timeout. It doubles with each unsuccessful view change, up to a limit.
const VIEW_CHANGE_TIMEOUT: Micros = Micros::from_millis(600);
const STATUS_INTERVAL: TimerDuration = TimerDuration::Exactly(Micros::from_millis(400));
/// The distance from the last applied slot to the paper's high water mark.
const WATERMARK_WINDOW: Slot = 32;
/// The maximum number of slots retransmitted in response to one status message.
const MAX_RETRANSMITTED_SLOTS: usize = 16;

impl Pbft {
    /// Returns n − f, the most messages that a replica can wait for.
    pub(crate) fn quorum(&self) -> u8 {
        self.size() - self.f
    }

    /// Returns the primary of a view.
    pub(crate) fn primary(&self, view: View) -> NodeId {
        NodeId(((view.0 - View::FIRST.0) % u32::from(self.size())) as u8)
    }

    /// Returns whether a certificate has a quorum of signers.
    fn is_valid_certificate(&self, certificate: &Certificate) -> bool {
        certificate.signers.len() >= self.quorum()
    }
}

impl Protocol for Pbft {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        3 * self.f + u8::from(!self.defects.too_few_nodes)
    }

    fn properties(&self) -> Vec<Property> {
        vec![
            PropertyId::Agreement.guaranteed(),
            PropertyId::DecisionDurability.guaranteed(),
            PropertyId::Linearizable.guaranteed(),
            PropertyId::RequestsAnswered.guaranteed(),
            PropertyId::SomeValueCommitted.guaranteed(),
        ]
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            max_byzantine: self.f,
            replies_needed: if self.defects.trust_first_reply {
                1
            } else {
                self.f + 1
            },
            max_response_time: self.slow_recovery_time(),
            tolerates_partial_partitions: true,
            // View-change, new-view, prepare and commit are four message delays.
            attempt: Some(AttemptTiming {
                round_trips: 2,
                timeout: AttemptTimeout::Node(view_change::MAX_VIEW_CHANGE_TIMEOUT),
            }),
            ..Capabilities::default()
        }
    }

    fn decision_points(&self) -> &'static [DecisionPoint] {
        rules::DECISION_POINTS
    }

    fn extensions(&self) -> Extensions<'_, Self> {
        Extensions {
            leadership: Some(self),
            ..Extensions::NONE
        }
    }

    fn initial_durable(&self) -> Durable {
        let limits = LogLimits {
            retained: self.retained_slots.into(),
            ..LogLimits::default()
        };
        Durable {
            view: View::FIRST,
            log: SlotLog::new(limits),
            ..Durable::default()
        }
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        is_restart: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        let mut volatile = Volatile::default();
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        let mut cx = StepContext::new(self, me, state, out);
        if is_restart {
            cx.recover();
        } else if cx.is_active_primary() {
            cx.out.emit(ProtocolEvent::BecameLeader {
                term: View::FIRST.0,
            });
        }
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext::new(self, me, state, out);
        match input {
            Input::Request { id, command, .. } => cx.on_request(id, command),
            Input::Message { from, message } => cx.on_message(from, message),
            Input::Timeout(Timer::ViewChange) => cx.on_view_timeout(),
            Input::Timeout(Timer::Status) => cx.broadcast_status(),
            Input::Admin(_) => {}
        }
    }

    fn default_node(&self, _: ClientId) -> NodeId {
        self.primary(View::FIRST)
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

    fn byzantine_variant(&self) -> Self {
        Pbft {
            replies_early: true,
            ..*self
        }
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= self.quorum()
    }
}

impl Leadership for Pbft {
    fn is_leader(&self, me: NodeId, durable: &Durable, _: &Volatile) -> bool {
        !durable.in_view_change && self.primary(durable.view) == me
    }

    /// A backup runs its view change timer only while it waits for a request to execute.
    fn elects_on_demand(&self) -> bool {
        true
    }
}
