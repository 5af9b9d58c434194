//! A leaderless quorum register in the style of ABD and Dynamo.
//!
//! Each key has N replicas, and any node can coordinate a request. A write completes after W
//! acknowledgments; a read waits for R replies and returns the newest version. With R + W > N,
//! every read quorum intersects every write quorum (Gifford, 1979; Thomas, 1979).
//!
//! Attiya, Bar-Noy and Dolev (ABD, 1990) make the register *atomic*, that is, linearizable, with
//! two more rules: a write first queries R replicas and picks a higher version, and a read writes
//! its result back to W replicas *before* it returns. Dynamo (2007) omits both in favor of
//! availability and latency, and adds sloppy quorums with hinted handoff, read repair and
//! anti-entropy. Each of these is an option of [`Register`].
//!
//! - **Versions** are a counter or the coordinator's clock, with the coordinator's id as a
//!   tie-breaker. The higher version wins. Equal timestamps from different coordinators indicate
//!   concurrent writes, which are kept as siblings; reads return the one with the highest id.
//! - **Partial writes** are not rolled back. A write that times out with fewer than W
//!   acknowledgments has an unknown outcome, and may become visible later.
//!
//! Nodes may crash but are not Byzantine, and disks are reliable. Compare-and-swap is not
//! supported: two writers could both see the old value and both succeed, and preventing that
//! requires consensus, as in Paxos or Raft.
//!
//! Simplifications: there are no membership changes, deletes or version vectors, so some concurrent
//! writes go undetected.

pub mod config;
pub mod coordinator;
pub mod inspect;
pub mod operation;
pub mod replica;
pub mod replica_selection;
pub mod version;

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId};

use crate::{Held, Input, Outbox, Protocol, Slot, State, Turn, Wait};
pub use config::{Broken, Choice, Register, Versions, build};
pub use operation::{Operation, Stage};
use version::{Copies, Item, Version};

/// State that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    /// This node's replica of each key.
    pub copies: [Copies; Key::COUNT as usize],
    /// Values held for hinted handoff, at most one per intended replica and key.
    pub hints: Vec<Hint>,
    /// The last timestamp that this node issued for each key, so that no version is ever reused.
    made: [u64; Key::COUNT as usize],
    /// The number of each client's latest write started here, so that a duplicated request is not
    /// executed twice.
    begun: BTreeMap<ClientId, u32>,
}

/// A value held on behalf of a replica that did not respond.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Hint {
    pub instead_of: NodeId,
    pub key: Key,
    pub item: Item,
}

/// State that is lost on restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// The operations that this node coordinates, at most one per client.
    pub operations: BTreeMap<ClientId, Operation>,
    /// The highest timestamp that this node has read for each key. Maintained only with
    /// `read_ahead`.
    seen: [u64; Key::COUNT as usize],
    /// The other nodes, with the most recent first responder first. Maintained only for
    /// `Choice::Nearest`.
    near: Vec<NodeId>,
    /// The peer of the last anti-entropy exchange.
    compared_with: u8,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// Requests the recipient's newest version of a key.
    Ask {
        id: RequestId,
        key: Key,
    },
    Tell {
        id: RequestId,
        item: Option<Item>,
    },
    /// Stores a value on the recipient or, if `instead_of` is set, as a hint for that replica.
    Store {
        id: RequestId,
        key: Key,
        item: Item,
        instead_of: Option<NodeId>,
    },
    /// Acknowledges that the sender has persisted this version or a newer one.
    Stored {
        id: RequestId,
        version: Version,
    },
    /// Newer values for a stale replica, from read repair or anti-entropy. Not acknowledged.
    Newer(Vec<(Key, Item)>),
    /// Delivers a hinted value to its intended replica.
    HandOver {
        key: Key,
        item: Item,
    },
    TookOver {
        key: Key,
        version: Version,
    },
    /// The sender's version of every key. The recipient replies with any newer values.
    Compare {
        versions: Box<[Option<Version>; Key::COUNT as usize]>,
        /// Set on the reply to an exchange, which must not trigger another one.
        back: bool,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// The current phase of this client's operation has timed out.
    Late(ClientId),
    /// Sends a speculative request to one more replica.
    Slow(ClientId),
    /// Retries hinted handoff.
    HandOver,
    /// Starts an anti-entropy exchange.
    Compare,
}

impl Protocol for Register {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.nodes
    }

    fn blank(&self) -> Durable {
        Durable::default()
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        _again: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        if !durable.hints.is_empty() {
            let wait = Wait::Between(self.part(100), self.part(200));
            out.set_timer(Timer::HandOver, wait);
        }
        if self.anti_entropy && self.nodes > 1 {
            let wait = Wait::Between(self.part(300), self.part(600));
            out.set_timer(Timer::Compare, wait);
        }
        let others = (1..self.nodes).map(|i| NodeId((me.0 + i) % self.nodes));
        let near = others.filter(|_| self.choice == Choice::Nearest).collect();
        Volatile {
            near,
            compared_with: me.0,
            ..Volatile::default()
        }
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => turn.on_message(from, message),
            Input::Timeout(Timer::Late(client)) => turn.on_late(client),
            Input::Timeout(Timer::Slow(client)) => turn.on_slow(client),
            Input::Timeout(Timer::HandOver) => turn.on_hand_over_due(),
            Input::Timeout(Timer::Compare) => turn.on_compare_due(),
            Input::Order(_) => {} // Membership is fixed and there is no leader.
        }
    }

    fn first_contact(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.nodes)
    }

    /// A register has no log slots.
    fn held(&self, _: &Durable, _: Slot) -> Held {
        Held::Nothing
    }

    /// A write retried at another coordinator would get a second version, and could resurrect a
    /// value that was overwritten in between.
    fn may_repeat(&self, command: Command) -> bool {
        matches!(command, Command::Read { .. })
    }

    fn stored(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.copies[place(key)].newest().map(|item| item.value)
    }

    fn is_replica(&self, node: NodeId, key: Key) -> bool {
        self.replicas_of(key).contains(node)
    }

    /// Returns whether `group` contains a read quorum and a write quorum for every key.
    fn can_serve(&self, group: NodeSet) -> bool {
        let need = self.need_to_read().max(self.need_to_write());
        let able = |key| self.who_may_answer(key).intersection(group);
        (0..Key::COUNT).all(|key| able(Key(key)).len() >= need)
    }
}

impl Turn<'_, Register> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Ask { id, key } => self.on_ask(from, id, key),
            Message::Tell { id, item } => self.on_tell(from, id, item),
            Message::Store {
                id,
                key,
                item,
                instead_of,
            } => self.on_store(from, id, key, item, instead_of),
            Message::Stored { id, version } => self.on_stored(from, id, version),
            Message::Newer(items) => self.on_newer(&items),
            Message::HandOver { key, item } => self.on_hand_over(from, key, item),
            Message::TookOver { key, version } => self.on_took_over(from, key, version),
            Message::Compare { versions, back } => self.on_compare(from, &versions[..], back),
        }
    }
}

/// Returns a key's index in the per-key arrays.
fn place(key: Key) -> usize {
    usize::from(key.0 % Key::COUNT)
}
