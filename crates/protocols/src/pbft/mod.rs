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
//!   replica with such a certificate broadcasts **commit**, and a quorum of commits decides the
//!   slot.
//! - *View change*. A replica that waits too long moves to the next view, whose primary is the next
//!   replica, and broadcasts its certificates. The new primary broadcasts a quorum of these
//!   messages, from which every replica derives the same requests to propose again. See
//!   `view_change`.
//! - *Clients* accept a result after f + 1 matching replies, at least one of which is honest.
//!
//! Simplifications: signatures are assumed to be unforgeable, so a certificate is just the set of
//! its signers. Replicas report their progress periodically and receive missing slots with their
//! certificates, but checkpoints are accepted without one.

mod inspect;
mod view_change;

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, LogCommand, RequestId, Response};

use crate::common::slots::{Entry, SlotLog, Snapshot};
use crate::{
    Capabilities, Input, Outbox, Protocol, ProtocolEvent, Slot, SlotContent, State, StepContext,
    TimerDuration,
};
pub use inspect::build;

/// The configuration of a PBFT cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Pbft {
    /// The number of Byzantine replicas tolerated.
    pub f: u8,
    /// The number of applied slots retained before they are compacted into a checkpoint.
    pub retained_slots: u8,
    pub disabled: DisabledRules,
    /// Selects the Byzantine behavior of reporting success to clients before their requests commit.
    pub replies_early: bool,
}

/// Safety rules that can be disabled to demonstrate why they are needed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct DisabledRules {
    /// Uses 3f replicas instead of 3f + 1, still with quorums of n − f.
    pub too_few_nodes: bool,
    /// Decides a slot as soon as it is prepared.
    pub skip_commit: bool,
    /// View changes report pre-prepared requests without certificates.
    pub skip_certificates: bool,
    /// Clients accept the first reply instead of waiting for f + 1.
    pub trust_first_reply: bool,
}

/// A set of replicas that signed matching Prepare or Commit messages. Valid if they form a quorum.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Certificate {
    pub view: u32,
    pub log_command: LogCommand,
    pub signers: NodeSet,
}

/// Each replica's latest vote as `(view, value)`.
type Votes = BTreeMap<NodeId, (u32, LogCommand)>;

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
    pub view: u32,
    /// The replica's checkpoint: all lower slots are decided and compacted.
    pub checkpoint: Slot,
    pub certificates: Vec<(Slot, Certificate)>,
}

/// State that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    pub view: u32,
    /// A view change to `view` is in progress.
    pub in_view_change: bool,
    pub log: SlotLog<u32>,
    pub slot_votes: BTreeMap<Slot, SlotVotes>,
    /// The view-change messages that started the last view, kept for replicas that missed its
    /// NewView.
    pub view_change_quorum: Vec<(NodeId, ViewChange)>,
}

/// State that is lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// Each client's latest request that has not been executed, as `(sequence number, command)`.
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
        view: u32,
        slot: Slot,
        log_command: LogCommand,
    },
    Prepare {
        view: u32,
        slot: Slot,
        log_command: LogCommand,
    },
    Commit {
        view: u32,
        slot: Slot,
        log_command: LogCommand,
    },
    ViewChange(ViewChange),
    NewView {
        view: u32,
        view_change_quorum: Vec<(NodeId, ViewChange)>,
    },
    /// Reports the sender's progress, so that its peers retransmit what it is missing.
    Status {
        view: u32,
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

/// The base view change timeout. It doubles with each unsuccessful view change, up to three times.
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

    /// Returns the primary of a view. Views are numbered from 1.
    pub(crate) fn primary(&self, view: u32) -> NodeId {
        NodeId(((view - 1) % u32::from(self.size())) as u8)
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
        3 * self.f + u8::from(!self.disabled.too_few_nodes)
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            max_byzantine: self.f,
            replies_needed: if self.disabled.trust_first_reply {
                1
            } else {
                self.f + 1
            },
            ..Capabilities::default()
        }
    }

    fn initial_durable(&self) -> Durable {
        let view = 1;
        Durable {
            view,
            ..Durable::default()
        }
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        restarted: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        let mut volatile = Volatile::default();
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        let mut cx = StepContext::new(self, me, state, out);
        if restarted {
            cx.recover();
        } else if cx.is_active_primary() {
            cx.out.emit(ProtocolEvent::BecameLeader { term: 1 });
        }
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext::new(self, me, state, out);
        match input {
            Input::Request { id, command } => cx.on_request(id, command),
            Input::Message { from, message } => cx.on_message(from, message),
            Input::Timeout(Timer::ViewChange) => cx.on_view_timeout(),
            Input::Timeout(Timer::Status) => cx.broadcast_status(),
            Input::Admin(_) => {}
        }
    }

    fn default_node(&self, _: ClientId) -> NodeId {
        self.primary(1)
    }

    fn slot_content(&self, durable: &Durable, slot: Slot) -> SlotContent {
        durable.log.slot_content(slot)
    }

    fn local_value(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.log.state_machine().value(key)
    }

    fn byzantine_variant(&self) -> Self {
        Pbft {
            replies_early: true,
            ..*self
        }
    }

    fn quorum_disjoint_from(&self, holders: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.size()).difference(holders);
        (rest.len() >= self.quorum()).then_some(rest)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= self.quorum()
    }
}

impl StepContext<'_, Pbft> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Request { id, command } => self.on_forwarded_request(id, command),
            Message::PrePrepare {
                view,
                slot,
                log_command,
            } => {
                let in_window = slot < self.durable.log.applied_end() + WATERMARK_WINDOW;
                if in_window && view == self.durable.view && from == self.config.primary(view) {
                    self.accept_pre_prepare(slot, log_command);
                }
            }
            Message::Prepare {
                view,
                slot,
                log_command,
            } => {
                if let Some(tally) = self.slot_votes(slot) {
                    record_vote(&mut tally.prepares, from, (view, log_command));
                    self.check_prepared(slot);
                }
            }
            Message::Commit {
                view,
                slot,
                log_command,
            } => {
                if let Some(tally) = self.slot_votes(slot) {
                    record_vote(&mut tally.commits, from, (view, log_command));
                    self.check_committed(slot, (view, log_command));
                }
            }
            Message::ViewChange(view_change) => self.on_view_change(from, view_change),
            Message::NewView {
                view,
                view_change_quorum,
            } => self.on_new_view(view, view_change_quorum),
            Message::Status {
                view,
                in_view_change,
                applied,
            } => {
                self.on_status(from, (view, in_view_change), applied);
            }
            Message::StateTransfer {
                snapshot,
                certificates,
            } => self.on_state_transfer(snapshot.as_deref(), &certificates),
        }
    }

    /// Handles a request from a client. A backup forwards it to all replicas, so that all of them
    /// start their view change timers.
    fn on_request(&mut self, id: RequestId, command: Command) {
        if self.config.replies_early {
            let value = match command {
                Command::Read { key } => self.durable.log.state_machine().value(key),
                _ => None,
            };
            self.out.respond(id, Response::Done { value });
        }
        if !self.is_active_primary() {
            let request = Message::Request { id, command };
            self.out.broadcast(self.me, self.config.size(), &request);
        }
        self.on_forwarded_request(id, command);
    }

    fn on_forwarded_request(&mut self, id: RequestId, command: Command) {
        let store = self.durable.log.state_machine();
        if let Some(response) = store.cached_response(id) {
            return self.out.respond(id, response);
        }
        if !store.is_superseded(id) {
            self.add_pending(id, command);
            self.propose();
        }
    }

    /// Records a request as pending and starts the timers.
    fn add_pending(&mut self, id: RequestId, command: Command) {
        let latest = self
            .volatile
            .pending
            .entry(id.client)
            .or_insert((0, command));
        if latest.0 < id.number {
            *latest = (id.number, command);
        }
        self.start_view_timer();
        self.schedule_status();
    }

    fn is_active_primary(&self) -> bool {
        !self.durable.in_view_change && self.config.primary(self.durable.view) == self.me
    }

    /// On the primary, assigns the next slot to each pending request that has none in this view.
    pub(crate) fn propose(&mut self) {
        if !self.is_active_primary() {
            return;
        }
        for (client, (number, command)) in self.volatile.pending.clone() {
            let (view, log) = (self.durable.view, &self.durable.log);
            let id = RequestId { client, number };
            if log.state_machine().cached_response(id).is_some()
                || log.state_machine().is_superseded(id)
            {
                continue;
            }
            let request = Some(id);
            let entries = log.entries_from(log.applied_end());
            let entries = entries.filter(|(_, entry)| entry.ballot == view || entry.decided);
            let (mut slot, mut already_proposed) = (log.applied_end(), false);
            for (last, entry) in entries {
                slot = last + 1;
                already_proposed |= entry.log_command.request == request;
            }
            if already_proposed || slot >= log.applied_end() + WATERMARK_WINDOW {
                continue;
            }
            let log_command = LogCommand { request, command };
            let message = Message::PrePrepare {
                view,
                slot,
                log_command,
            };
            self.out.broadcast(self.me, self.config.size(), &message);
            self.accept_pre_prepare(slot, log_command);
        }
    }

    /// Accepts a pre-prepare from the current primary, unless one was already accepted for this
    /// slot and view.
    pub(crate) fn accept_pre_prepare(&mut self, slot: Slot, log_command: LogCommand) {
        let (view, log) = (self.durable.view, &mut self.durable.log);
        let already_accepted = log.get(slot).is_some_and(|entry| entry.ballot == view);
        if self.durable.in_view_change || already_accepted || !log.is_open(slot) {
            return;
        }
        log.insert(
            slot,
            Entry {
                ballot: view,
                log_command,
                decided: false,
            },
        );
        self.out.persist();
        self.out.emit(ProtocolEvent::Stored { slot, log_command });
        let (me, primary) = (self.me, self.config.primary(view));
        let tally = self.durable.slot_votes.entry(slot).or_default();
        // The pre-prepare counts as the primary's prepare.
        record_vote(&mut tally.prepares, primary, (view, log_command));
        record_vote(&mut tally.prepares, me, (view, log_command));
        if me != primary {
            let message = Message::Prepare {
                view,
                slot,
                log_command,
            };
            self.out.broadcast(me, self.config.size(), &message);
        }
        match log_command.request {
            Some(id) => self.add_pending(id, log_command.command),
            None => self.schedule_status(),
        }
        self.check_prepared(slot);
    }

    /// Returns the votes for an undecided slot, or `None` if the slot is decided or too far ahead.
    fn slot_votes(&mut self, slot: Slot) -> Option<&mut SlotVotes> {
        let log = &self.durable.log;
        let in_window = slot < log.applied_end() + 2 * WATERMARK_WINDOW;
        (in_window && log.is_open(slot)).then(|| self.durable.slot_votes.entry(slot).or_default())
    }

    fn check_prepared(&mut self, slot: Slot) {
        let Some(&entry) = self.durable.log.get(slot).filter(|entry| !entry.decided) else {
            return;
        };
        let (view, log_command) = (entry.ballot, entry.log_command);
        let tally = self.durable.slot_votes.entry(slot).or_default();
        let signers = voters_for(&tally.prepares, (view, log_command));
        let already_prepared = tally
            .certificate
            .is_some_and(|certificate| certificate.view == view);
        let is_current_view = view == self.durable.view && !self.durable.in_view_change;
        if !is_current_view || already_prepared || signers.len() < self.config.quorum() {
            return;
        }
        let certificate = Certificate {
            view,
            log_command,
            signers,
        };
        tally.certificate = Some(certificate);
        record_vote(&mut tally.commits, self.me, (view, log_command));
        let message = Message::Commit {
            view,
            slot,
            log_command,
        };
        self.out.broadcast(self.me, self.config.size(), &message);
        if self.config.disabled.skip_commit {
            return self.decide(slot, certificate);
        }
        self.check_committed(slot, (view, log_command));
    }

    fn check_committed(&mut self, slot: Slot, (view, log_command): (u32, LogCommand)) {
        let tally = self.durable.slot_votes.entry(slot).or_default();
        let signers = voters_for(&tally.commits, (view, log_command));
        let certificate = Certificate {
            view,
            log_command,
            signers,
        };
        if self.config.is_valid_certificate(&certificate) {
            self.decide(slot, certificate);
        }
    }

    /// Commits a slot with the given certificate.
    pub(crate) fn decide(&mut self, slot: Slot, certificate: Certificate) {
        if !self.durable.log.is_open(slot) {
            return;
        }
        let log_command = certificate.log_command;
        self.durable.log.insert(
            slot,
            Entry {
                ballot: certificate.view,
                log_command,
                decided: true,
            },
        );
        let tally = SlotVotes {
            certificate: Some(certificate),
            ..SlotVotes::default()
        };
        self.durable.slot_votes.insert(slot, tally);
        self.out.persist();
        self.out.emit(ProtocolEvent::Stored { slot, log_command });
        self.out.emit(ProtocolEvent::Decided { slot, log_command });
        self.execute_committed();
    }

    /// Executes committed slots in order. Every replica replies to the clients.
    pub(crate) fn execute_committed(&mut self) {
        let (pending, out) = (&mut self.volatile.pending, &mut self.out);
        let before = self.durable.log.applied_end();
        self.durable.log.apply_decided(
            self.config.retained_slots.into(),
            |log_command, response| {
                let Some(id) = log_command.request else {
                    return;
                };
                if pending
                    .get(&id.client)
                    .is_some_and(|request| request.0 <= id.number)
                {
                    pending.remove(&id.client);
                }
                if let Some(response) = response {
                    out.respond(id, response);
                }
            },
        );
        if self.durable.log.applied_end() == before {
            return;
        }
        let base = self.durable.log.first_slot();
        self.durable.slot_votes = self.durable.slot_votes.split_off(&base);
        if !self.durable.in_view_change {
            self.volatile.view_change_attempts = 0;
            self.volatile.view_timer_running = false;
            self.out.cancel_timer(Timer::ViewChange);
            if !self.volatile.pending.is_empty() {
                self.start_view_timer();
            }
        }
        self.propose();
    }
}

/// Records a vote. A vote in a later view replaces an earlier one; within a view, the first vote
/// counts.
fn record_vote(votes: &mut Votes, from: NodeId, vote: (u32, LogCommand)) {
    let recorded = votes.entry(from).or_insert(vote);
    if recorded.0 < vote.0 {
        *recorded = vote;
    }
}

/// Returns the replicas that cast exactly this vote.
pub(crate) fn voters_for(votes: &Votes, vote: (u32, LogCommand)) -> NodeSet {
    let matching = votes.iter().filter(|(_, recorded)| **recorded == vote);
    matching.map(|(node, _)| *node).collect()
}
