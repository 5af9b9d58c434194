//! Peer and leaderless mode: one vote a node and slot, and no second round.
//!
//! Whoever was asked by a client takes the next free slot, votes for its own proposal and asks the
//! others. A node votes for the first proposal it hears of for a slot, writes that down, and says
//! what it voted for, for ever the same. Two proposals for one slot split the votes: at most one
//! of them can have a majority, and a proposer that can no longer win moves on to a later slot.
//! A split slot stays undecided; nothing waits for it.
//!
//! - **Peers** (document 2: join, send, receive, confirm, build the quorum set, execute): every
//!   confirmation goes to everybody, and each node counts for itself. N² messages a decision.
//! - **Leaderless** (documents 3 and 5: request, collect, decide, answer): votes go to the
//!   proposer alone, which then tells everybody what was decided. 3N messages.
//!
//! Whoever missed a decision is told it by its neighbour: each node compares what it knows with the next.
//!
//! Left out: agreement on one order for competing proposals (that takes ballots, as in Paxos), and
//! reads. A request that was tried at two nodes may be decided in two slots; it takes effect once.

pub mod inspect;
pub mod ledger;
pub mod steps;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Decree, Key};

use super::{Config, Mode};
use crate::{Held, Input, Outbox, Protocol, Slot, State, Turn};
use ledger::{Known, Ledger};

/// A vote without a primary.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BallotlessVote(pub Config);

/// What survives a restart: the votes cast, and what is decided.
pub type Durable = Ledger;

/// What does not.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Volatile {
    /// What this node proposes and has no quorum for yet.
    pub proposals: Vec<Proposal>,
    /// Who confirmed what, for slots that are still open (peer mode).
    pub heard: Vec<Heard>,
    /// The next node knows all that this one knows to be decided.
    pub same_as_next: bool,
    /// Whom it asked last what is decided, since it last learnt something.
    pub compared_with: NodeId,
}

/// A slot that this node collects votes for.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Proposal {
    pub slot: Slot,
    pub decree: Decree,
    pub yes: NodeSet,
    /// Voted for something else in this slot.
    pub no: NodeSet,
    pub tries: u8,
}

/// The confirmations of one value for one slot.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Heard {
    pub slot: Slot,
    pub decree: Decree,
    pub by: NodeSet,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// Peer mode: a node is there (again).
    Join,
    Propose {
        slot: Slot,
        decree: Decree,
    },
    /// The sender's vote for the slot is this one. In peer mode everybody hears it.
    Confirm {
        slot: Slot,
        decree: Decree,
    },
    /// Too late: the sender has settled the slot long ago.
    Closed {
        slot: Slot,
    },
    /// Leaderless mode: the proposer has its quorum.
    Decided {
        slot: Slot,
        decree: Decree,
    },
    /// This is what I know to be decided. And you?
    Compare(Box<Known>),
    Known(Box<Known>),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// Votes are late.
    Votes,
    /// Time to propose again, in another slot, what lost its slot.
    Again,
    /// Time to compare with another node what is decided.
    Compare,
}

impl BallotlessVote {
    /// Whether confirmations go to everybody.
    pub(super) fn among_peers(&self) -> bool {
        self.0.mode == Mode::Peer
    }
}

impl Protocol for BallotlessVote {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.0.nodes
    }

    fn blank(&self) -> Durable {
        Ledger::default()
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
        if self.among_peers() {
            out.broadcast(me, self.0.nodes, &Message::Join);
        }
        if again && self.0.nodes > 1 {
            out.set_timer(Timer::Compare, self.0.after(10));
        }
        Volatile {
            proposals: Vec::new(),
            heard: Vec::new(),
            same_as_next: !again,
            compared_with: me,
        }
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => turn.on_message(from, message),
            Input::Timeout(Timer::Votes) => turn.on_votes_late(),
            Input::Timeout(Timer::Again) => turn.on_again(),
            Input::Timeout(Timer::Compare) => turn.on_compare_due(),
            Input::Order(_) => {} // membership is fixed, and nobody leads
        }
    }

    fn first_contact(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.0.nodes)
    }

    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        durable.held(slot)
    }

    fn stored(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.value(key)
    }

    fn could_go_on_without(&self, keepers: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.0.nodes).difference(keepers);
        self.can_serve(rest).then_some(rest)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= self.0.need()
    }
}

impl Turn<'_, BallotlessVote> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Join => {} // who takes part is known from the start
            Message::Propose { slot, decree } => self.on_propose(from, slot, decree),
            Message::Confirm { slot, decree } => self.on_confirm(from, slot, decree),
            Message::Closed { slot } => self.on_closed(from, slot),
            Message::Decided { slot, decree } => self.execute(slot, decree),
            Message::Compare(known) => self.on_compare(from, &known),
            Message::Known(known) => self.on_known(from, &known),
        }
    }
}
