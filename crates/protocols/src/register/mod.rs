//! The leaderless register: every key has N replicas, a write is done when W of them have it, a read
//! asks R of them and answers with the newest version. Any node coordinates.
//!
//! Quorums with R + W > N are Gifford's and Thomas's (1979). Attiya, Bar-Noy and Dolev (1990) made an
//! *atomic* register of them, one that behaves like a single copy, with two more rules: whoever writes
//! first asks R nodes for the newest version and goes one beyond it, and whoever reads sees to it that
//! W nodes have what was read *before* answering. Dynamo (2007) left both out and added what keeps a
//! register writable and cheap: substitutes that hold what is meant for others (hinted handoff), read
//! repair, and a comparison of copies in the background (anti-entropy).
//!
//! - **A version** is a counter, or the coordinator's clock, and then the coordinator's number. The
//!   newer one stays. Equal counters by different coordinators were written without knowing of each
//!   other: such siblings are kept side by side, and the greater number is read.
//! - **A write** finds its version and is sent to the replicas. When fewer than W have confirmed it in
//!   time, nobody can tell what becomes of it: it stays where it got to.
//!
//! Assumed: nodes stop or follow the rules, and disks keep what was written. A register cannot compare
//! and set: two writers that both see the old value would both succeed. That takes agreement, as in
//! Paxos or Raft.
//!
//! Left out: a changing set of nodes, version vectors (a counter shows fewer conflicts than there are),
//! and deleting.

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

/// What survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Durable {
    /// What this node has of each key.
    pub copies: [Copies; Key::COUNT as usize],
    /// What it holds for others until they have it: one item for each node and key.
    pub hints: Vec<Hint>,
    /// The last version that it made for each key. No version is made twice.
    made: [u64; Key::COUNT as usize],
    /// The latest write of each client that it has begun. The network may deliver a request twice, and
    /// a write must not be done twice.
    begun: BTreeMap<ClientId, u32>,
}

/// Something held for a replica that did not answer.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Hint {
    pub instead_of: NodeId,
    pub key: Key,
    pub item: Item,
}

/// What does not survive.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// What this node coordinates: a client has one operation at a time.
    pub operations: BTreeMap<ClientId, Operation>,
    /// The newest version of each key that it has read (read-ahead).
    seen: [u64; Key::COUNT as usize],
    /// The other nodes, by who answered first lately; kept only for that choice.
    near: Vec<NodeId>,
    /// With whom it compared copies last.
    compared_with: u8,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// What do you have of this key?
    Ask {
        id: RequestId,
        key: Key,
    },
    /// This.
    Tell {
        id: RequestId,
        item: Option<Item>,
    },
    /// Keep this, for yourself or, as a substitute, for that replica.
    Store {
        id: RequestId,
        key: Key,
        item: Item,
        instead_of: Option<NodeId>,
    },
    /// It is on the sender's disk, or something newer is.
    Stored {
        id: RequestId,
        version: Version,
    },
    /// The receiver is behind: here is what is newer. Nobody waits for it.
    Newer(Vec<(Key, Item)>),
    /// A substitute hands over what it held.
    HandOver {
        key: Key,
        item: Item,
    },
    TookOver {
        key: Key,
        version: Version,
    },
    /// These are my versions: what have you that is newer?
    Compare {
        versions: Box<[Option<Version>; Key::COUNT as usize]>,
        /// It answers such a message.
        back: bool,
    },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// Replies for this client's operation are late.
    Late(ClientId),
    /// They are slow: ask one more node.
    Slow(ClientId),
    /// Time to hand over what is held for others.
    HandOver,
    /// Time to compare copies with somebody.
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
            Input::Order(_) => {} // the nodes are fixed, and nobody leads
        }
    }

    fn first_contact(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.nodes)
    }

    /// There are no slots.
    fn held(&self, _: &Durable, _: Slot) -> Held {
        Held::Nothing
    }

    /// A write that is sent to two nodes gets two versions: what was overwritten in between would come
    /// back.
    fn may_repeat(&self, command: Command) -> bool {
        matches!(command, Command::Read { .. })
    }

    fn stored(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        durable.copies[place(key)].newest().map(|item| item.value)
    }

    fn is_replica(&self, node: NodeId, key: Key) -> bool {
        self.replicas_of(key).contains(node)
    }

    /// Enough of those who may answer must be among them, for every key.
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

/// Where a key's things are in an array of all keys.
fn place(key: Key) -> usize {
    usize::from(key.0 % Key::COUNT)
}
