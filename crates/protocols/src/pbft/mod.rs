//! Agreement among nodes of which some lie: Practical Byzantine Fault Tolerance (Castro and Liskov, 1999).
//!
//! With f liars among n = 3f + 1 nodes one can wait for n − f answers and no more, since liars may say
//! nothing. Two groups of so many share f + 1 nodes, so at least one that is honest.
//!
//! - *Three phases*. The primary of a view proposes a request for a slot (**pre-prepare**). Everybody tells
//!   everybody what it was told (**prepare**); n − f who say the same are proof that nothing else was
//!   proposed to as many. Whoever has that proof says so (**commit**), and with n − f commits it is done.
//! - *View change*. Who waits for too long wants the next view, whose primary is the next node. It says for
//!   each slot what it has proof of. The new primary shows n − f such words, and from them everybody works
//!   out alike what is proposed again.
//! - *Clients* believe what f + 1 nodes answer: one of them is honest.
//!
//! Signatures are taken to hold: a proof names who signed it, and nobody can name others. Whoever lacks
//! something is told, with proof, when it says how far it is. Checkpoints are believed without one.

pub mod inspect;
pub mod view_change;

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

use crate::common::slots::{Entry, Slots, Snapshot};
use crate::{Capabilities, Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::build;

/// A cluster that bears liars.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Pbft {
    /// So many may lie.
    pub f: u8,
    /// So many slots that are done it keeps one by one.
    pub kept: u8,
    pub broken: Broken,
    /// This node lies, and tells clients that all is done before it is.
    pub hasty: bool,
}

/// Rules that can be switched off.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// There are 3f nodes only, and n − f of them are still enough.
    pub too_few: bool,
    /// What is prepared is taken as done.
    pub skip_commit: bool,
    /// In a view change everybody says what it was told, and nobody asks for proof.
    pub no_proof: bool,
    /// Clients believe the first answer.
    pub first_answer: bool,
}

/// So many nodes signed the same.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Proof {
    pub view: u32,
    pub decree: Decree,
    pub by: NodeSet,
}

/// What each node said last, and in which view.
type Votes = BTreeMap<NodeId, (u32, Decree)>;

/// What was said about a slot.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Tally {
    pub prepares: Votes,
    pub commits: Votes,
    /// That it was prepared or, once it is done, committed.
    pub proof: Option<Proof>,
}

/// What a node wants to begin a view with.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Change {
    pub view: u32,
    /// Everything below is done and folded.
    pub base: Slot,
    pub proofs: Vec<(Slot, Proof)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    pub view: u32,
    /// The view has not begun yet.
    pub changing: bool,
    pub log: Slots<u32>,
    pub tallies: BTreeMap<Slot, Tally>,
    /// What the view began with: proof for whoever missed it.
    pub founding: Vec<(NodeId, Change)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// Requests that are not done yet, the latest of each client.
    pub waiting: BTreeMap<ClientId, (u32, Command)>,
    /// What others want to begin a later view with.
    pub changes: BTreeMap<NodeId, Change>,
    /// Views tried since something was done.
    tries: u32,
    /// Which timers run.
    patient: bool,
    reporting: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// A client's request, passed on.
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
    /// How far I am: tell me what I miss.
    Status {
        view: u32,
        changing: bool,
        applied: Slot,
    },
    /// Slots that are done.
    Learn {
        snapshot: Option<Box<Snapshot>>,
        proofs: Vec<(Slot, Proof)>,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// A request has waited for too long, or a view has not begun: the next view is wanted.
    Request,
    /// Something is open: time to tell others how far one is.
    Status,
}

/// It doubles with each view that is tried.
const PATIENCE: Micros = Micros::from_millis(600);
const STATUS: Wait = Wait::Exactly(Micros::from_millis(400));
/// Nobody goes further than this ahead of what it has done: the paper's high water mark.
const AHEAD_MAX: Slot = 32;
/// So many slots are told at once.
const TOLD_MAX: usize = 16;

impl Pbft {
    /// As many as one can wait for.
    pub fn quorum(&self) -> u8 {
        self.size() - self.f
    }

    pub fn primary(&self, view: u32) -> NodeId {
        NodeId(((view - 1) % u32::from(self.size())) as u8)
    }

    /// Whether a proof is one.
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

    /// A client asks. Whoever does not lead tells all others, so that everybody waits for the primary.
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

    /// The primary gives each request that waits the next slot.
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

    /// What the primary of this view proposes, unless it has proposed something else before.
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

    /// What is said about a slot that is open.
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

    /// A slot is done, for good.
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

    /// Everybody answers the clients of what is done in order.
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

/// What somebody says in a later view replaces what it said before. In one view the first word counts.
fn vote(votes: &mut Votes, from: NodeId, what: (u32, Decree)) {
    let said = votes.entry(from).or_insert(what);
    if said.0 < what.0 {
        *said = what;
    }
}

pub(crate) fn who_said(votes: &Votes, what: (u32, Decree)) -> NodeSet {
    let same = votes.iter().filter(|(_, said)| **said == what);
    same.map(|(node, _)| *node).collect()
}
