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
//!   [`view_change`].
//! - *Clients* accept a result after f + 1 matching replies, at least one of which is honest.
//!
//! Simplifications: signatures are assumed to be unforgeable, so a certificate is just the set of
//! its signers. Replicas report their progress periodically and receive missing slots with their
//! certificates, but checkpoints are accepted without one.

pub mod inspect;
pub mod view_change;

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

use crate::common::slots::{Entry, Slots, Snapshot};
use crate::{Capabilities, Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

/// The configuration of a PBFT cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Pbft {
    /// The number of Byzantine replicas tolerated.
    pub f: u8,
    /// The number of applied slots retained before they are compacted into a checkpoint.
    pub kept: u8,
    pub broken: Broken,
    /// Selects the Byzantine behavior of reporting success to clients before their requests commit.
    pub hasty: bool,
}

/// Safety rules that can be disabled to demonstrate why they are needed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// Uses 3f replicas instead of 3f + 1, still with quorums of n − f.
    pub too_few: bool,
    /// Decides a slot as soon as it is prepared.
    pub skip_commit: bool,
    /// View changes report pre-prepared requests without certificates.
    pub no_proof: bool,
    /// Clients accept the first reply instead of waiting for f + 1.
    pub first_answer: bool,
}

/// A set of replicas that signed matching Prepare or Commit messages. Valid if they form a quorum.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Proof {
    pub view: u32,
    pub decree: Decree,
    pub by: NodeSet,
}

/// Each replica's latest vote as `(view, value)`.
type Votes = BTreeMap<NodeId, (u32, Decree)>;

/// The votes received for one slot.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Tally {
    pub prepares: Votes,
    pub commits: Votes,
    /// The prepared certificate, replaced by the commit certificate once the slot is decided.
    pub proof: Option<Proof>,
}

/// A replica's request to move to a new view.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Change {
    pub view: u32,
    /// The replica's checkpoint: all lower slots are decided and compacted.
    pub base: Slot,
    pub proofs: Vec<(Slot, Proof)>,
}

/// State that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    pub view: u32,
    /// A view change to `view` is in progress.
    pub changing: bool,
    pub log: Slots<u32>,
    pub tallies: BTreeMap<Slot, Tally>,
    /// The view-change messages that started the last view, kept for replicas that missed its
    /// NewView.
    pub founding: Vec<(NodeId, Change)>,
}

/// State that is lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// Each client's latest request that has not been executed, as `(sequence number, command)`.
    pub waiting: BTreeMap<ClientId, (u32, Command)>,
    /// The latest view-change message from each replica, for views that have not started.
    pub changes: BTreeMap<NodeId, Change>,
    /// The number of view changes since a request was last executed. Determines the timeout
    /// backoff.
    tries: u32,
    patient: bool,
    reporting: bool,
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
        decree: Decree,
    },
    Prepare {
        view: u32,
        slot: Slot,
        decree: Decree,
    },
    Commit {
        view: u32,
        slot: Slot,
        decree: Decree,
    },
    ViewChange(Change),
    NewView {
        view: u32,
        founding: Vec<(NodeId, Change)>,
    },
    /// Reports the sender's progress, so that its peers retransmit what it is missing.
    Status {
        view: u32,
        changing: bool,
        applied: Slot,
    },
    /// Decided slots with their certificates, and a checkpoint if the recipient needs one.
    Learn {
        snapshot: Option<Box<Snapshot>>,
        proofs: Vec<(Slot, Proof)>,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// A request was not executed in time, or a new view did not start in time.
    Request,
    /// Broadcasts a status message while work is pending.
    Status,
}

/// The base view change timeout. It doubles with each unsuccessful view change, up to three times.
const PATIENCE: Micros = Micros::from_millis(600);
const STATUS: Wait = Wait::Exactly(Micros::from_millis(400));
/// The distance from the last applied slot to the paper's high water mark.
const AHEAD_MAX: Slot = 32;
/// The maximum number of slots retransmitted in response to one status message.
const TOLD_MAX: usize = 16;

impl Pbft {
    /// Returns n − f, the most messages that a replica can wait for.
    pub fn quorum(&self) -> u8 {
        self.size() - self.f
    }

    /// Returns the primary of a view. Views are numbered from 1.
    pub fn primary(&self, view: u32) -> NodeId {
        NodeId(((view - 1) % u32::from(self.size())) as u8)
    }

    /// Returns whether a certificate has a quorum of signers.
    fn proves(&self, proof: &Proof) -> bool {
        proof.by.len() >= self.quorum()
    }
}

impl Protocol for Pbft {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        3 * self.f + u8::from(!self.broken.too_few)
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            max_byzantine: self.f,
            replies_needed: if self.broken.first_answer {
                1
            } else {
                self.f + 1
            },
            ..Capabilities::default()
        }
    }

    fn blank(&self) -> Durable {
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
        again: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        let mut volatile = Volatile::default();
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        let mut turn = Turn::new(self, me, state, out);
        if again {
            turn.come_back();
        } else if turn.leads() {
            turn.out.note(Note::Leads { term: 1 });
        }
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => turn.on_message(from, message),
            Input::Timeout(Timer::Request) => turn.on_impatient(),
            Input::Timeout(Timer::Status) => turn.on_status_due(),
            Input::Order(_) => {}
        }
    }

    fn first_contact(&self, _: ClientId) -> NodeId {
        self.primary(1)
    }

    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        durable.log.held(slot)
    }

    fn stored(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.log.store().value(key)
    }

    fn lying(&self) -> Self {
        Pbft {
            hasty: true,
            ..*self
        }
    }

    fn could_go_on_without(&self, keepers: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.size()).difference(keepers);
        (rest.len() >= self.quorum()).then_some(rest)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= self.quorum()
    }
}

impl Turn<'_, Pbft> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Request { id, command } => self.on_relayed(id, command),
            Message::PrePrepare { view, slot, decree } => {
                let near = slot < self.durable.log.applied() + AHEAD_MAX;
                if near && view == self.durable.view && from == self.config.primary(view) {
                    self.accept(slot, decree);
                }
            }
            Message::Prepare { view, slot, decree } => {
                if let Some(tally) = self.tally(slot) {
                    vote(&mut tally.prepares, from, (view, decree));
                    self.check_prepared(slot);
                }
            }
            Message::Commit { view, slot, decree } => {
                if let Some(tally) = self.tally(slot) {
                    vote(&mut tally.commits, from, (view, decree));
                    self.check_committed(slot, (view, decree));
                }
            }
            Message::ViewChange(change) => self.on_change(from, change),
            Message::NewView { view, founding } => self.on_new_view(view, founding),
            Message::Status {
                view,
                changing,
                applied,
            } => {
                self.on_status(from, (view, changing), applied);
            }
            Message::Learn { snapshot, proofs } => self.on_learn(snapshot.as_deref(), &proofs),
        }
    }

    /// Handles a request from a client. A backup forwards it to all replicas, so that all of them
    /// start their view change timers.
    fn on_request(&mut self, id: RequestId, command: Command) {
        if self.config.hasty {
            let value = match command {
                Command::Read { key } => self.durable.log.store().value(key),
                _ => None,
            };
            self.out.answer(id, Response::Done { value });
        }
        if !self.leads() {
            let request = Message::Request { id, command };
            self.out.broadcast(self.me, self.config.size(), &request);
        }
        self.on_relayed(id, command);
    }

    fn on_relayed(&mut self, id: RequestId, command: Command) {
        let store = self.durable.log.store();
        if let Some(response) = store.answered(id) {
            return self.out.answer(id, response);
        }
        if !store.is_past(id) {
            self.wait_for(id, command);
            self.propose();
        }
    }

    /// Records a request as pending and starts the timers.
    fn wait_for(&mut self, id: RequestId, command: Command) {
        let latest = self
            .volatile
            .waiting
            .entry(id.client)
            .or_insert((0, command));
        if latest.0 < id.number {
            *latest = (id.number, command);
        }
        self.be_patient();
        self.report();
    }

    fn leads(&self) -> bool {
        !self.durable.changing && self.config.primary(self.durable.view) == self.me
    }

    /// On the primary, assigns the next slot to each pending request that has none in this view.
    pub(crate) fn propose(&mut self) {
        if !self.leads() {
            return;
        }
        for (client, (number, command)) in self.volatile.waiting.clone() {
            let (view, log) = (self.durable.view, &self.durable.log);
            let id = RequestId { client, number };
            if log.store().answered(id).is_some() || log.store().is_past(id) {
                continue;
            }
            let request = Some(id);
            let mine = log.from(log.applied());
            let mine = mine.filter(|(_, entry)| entry.ballot == view || entry.decided);
            let (mut slot, mut known) = (log.applied(), false);
            for (last, entry) in mine {
                slot = last + 1;
                known |= entry.decree.request == request;
            }
            if known || slot >= log.applied() + AHEAD_MAX {
                continue;
            }
            let decree = Decree { request, command };
            let message = Message::PrePrepare { view, slot, decree };
            self.out.broadcast(self.me, self.config.size(), &message);
            self.accept(slot, decree);
        }
    }

    /// Accepts a pre-prepare from the current primary, unless one was already accepted for this
    /// slot and view.
    pub(crate) fn accept(&mut self, slot: Slot, decree: Decree) {
        let (view, log) = (self.durable.view, &mut self.durable.log);
        let told = log.get(slot).is_some_and(|entry| entry.ballot == view);
        if self.durable.changing || told || !log.is_open(slot) {
            return;
        }
        log.put(
            slot,
            Entry {
                ballot: view,
                decree,
                decided: false,
            },
        );
        self.out.persist();
        self.out.note(Note::Holds { slot, decree });
        let (me, primary) = (self.me, self.config.primary(view));
        let tally = self.durable.tallies.entry(slot).or_default();
        // The pre-prepare counts as the primary's prepare.
        vote(&mut tally.prepares, primary, (view, decree));
        vote(&mut tally.prepares, me, (view, decree));
        if me != primary {
            let message = Message::Prepare { view, slot, decree };
            self.out.broadcast(me, self.config.size(), &message);
        }
        match decree.request {
            Some(id) => self.wait_for(id, decree.command),
            None => self.report(),
        }
        self.check_prepared(slot);
    }

    /// Returns the votes for an undecided slot, or `None` if the slot is decided or too far ahead.
    fn tally(&mut self, slot: Slot) -> Option<&mut Tally> {
        let log = &self.durable.log;
        let near = slot < log.applied() + 2 * AHEAD_MAX;
        (near && log.is_open(slot)).then(|| self.durable.tallies.entry(slot).or_default())
    }

    fn check_prepared(&mut self, slot: Slot) {
        let Some(&entry) = self.durable.log.get(slot).filter(|entry| !entry.decided) else {
            return;
        };
        let (view, decree) = (entry.ballot, entry.decree);
        let tally = self.durable.tallies.entry(slot).or_default();
        let by = who_said(&tally.prepares, (view, decree));
        let known = tally.proof.is_some_and(|proof| proof.view == view);
        let now = view == self.durable.view && !self.durable.changing;
        if !now || known || by.len() < self.config.quorum() {
            return;
        }
        let proof = Proof { view, decree, by };
        tally.proof = Some(proof);
        vote(&mut tally.commits, self.me, (view, decree));
        let message = Message::Commit { view, slot, decree };
        self.out.broadcast(self.me, self.config.size(), &message);
        if self.config.broken.skip_commit {
            return self.decide(slot, proof);
        }
        self.check_committed(slot, (view, decree));
    }

    fn check_committed(&mut self, slot: Slot, (view, decree): (u32, Decree)) {
        let tally = self.durable.tallies.entry(slot).or_default();
        let by = who_said(&tally.commits, (view, decree));
        let proof = Proof { view, decree, by };
        if self.config.proves(&proof) {
            self.decide(slot, proof);
        }
    }

    /// Commits a slot with the given certificate.
    pub(crate) fn decide(&mut self, slot: Slot, proof: Proof) {
        if !self.durable.log.is_open(slot) {
            return;
        }
        let decree = proof.decree;
        self.durable.log.put(
            slot,
            Entry {
                ballot: proof.view,
                decree,
                decided: true,
            },
        );
        let tally = Tally {
            proof: Some(proof),
            ..Tally::default()
        };
        self.durable.tallies.insert(slot, tally);
        self.out.persist();
        self.out.note(Note::Holds { slot, decree });
        self.out.note(Note::Decided { slot, decree });
        self.apply();
    }

    /// Executes committed slots in order. Every replica replies to the clients.
    pub(crate) fn apply(&mut self) {
        let (waiting, out) = (&mut self.volatile.waiting, &mut self.out);
        let before = self.durable.log.applied();
        self.durable
            .log
            .apply_in_order(self.config.kept.into(), |decree, response| {
                let Some(id) = decree.request else { return };
                if waiting
                    .get(&id.client)
                    .is_some_and(|one| one.0 <= id.number)
                {
                    waiting.remove(&id.client);
                }
                if let Some(response) = response {
                    out.answer(id, response);
                }
            });
        if self.durable.log.applied() == before {
            return;
        }
        let base = self.durable.log.base();
        self.durable.tallies = self.durable.tallies.split_off(&base);
        if !self.durable.changing {
            self.volatile.tries = 0;
            self.volatile.patient = false;
            self.out.cancel_timer(Timer::Request);
            if !self.volatile.waiting.is_empty() {
                self.be_patient();
            }
        }
        self.propose();
    }
}

/// Records a vote. A vote in a later view replaces an earlier one; within a view, the first vote
/// counts.
fn vote(votes: &mut Votes, from: NodeId, what: (u32, Decree)) {
    let said = votes.entry(from).or_insert(what);
    if said.0 < what.0 {
        *said = what;
    }
}

/// Returns the replicas that cast exactly this vote.
pub(crate) fn who_said(votes: &Votes, what: (u32, Decree)) -> NodeSet {
    let same = votes.iter().filter(|(_, said)| **said == what);
    same.map(|(node, _)| *node).collect()
}
