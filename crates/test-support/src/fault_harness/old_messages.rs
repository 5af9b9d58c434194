//! An adversary that delivers messages many terms, ballots, views or restarts after they were sent.
//!
//! Random faults rarely do that, because a cut destroys the messages in flight on its link. This
//! adversary cuts no link. It separates nodes by dropping their new messages one by one, and keeps
//! a sample of each kind of message on each link in flight.
//!
//! It works in *episodes*. Each may restart or separate the leader, and speeds up a former leader's
//! clock so that it tends to win the next election. Clients read and write on both sides, while
//! copies of the old messages arrive. Those copies and the replies to them cross the separation.

use std::collections::BTreeMap;

use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId, NodeSet};
use quorate_protocol_api::MessageBody;
use quorate_protocol_api::inspect::Inspect;
use quorate_sim::action::{Action, MessageKey};
use quorate_sim::rng::KeyedRng;

use super::{CLIENT_COUNT, FaultHarness};

/// Longer than any run, so a held message arrives only when the adversary delivers it.
const HOLD_TIME: Micros = Micros::from_millis(36_000_000);
/// The time between two moves of the adversary.
const MOVE_INTERVAL: Micros = Micros::from_millis(100);
/// The probability that a new message replaces the held one of the same kind and link.
const REPLACE_PERMILLE: u16 = 15;

/// The label of a protocol message, or `None` for a client's request and its response.
type MessageKind = Option<TextKey>;

#[derive(Clone, Copy)]
struct HeldMessage {
    key: MessageKey,
    /// The number of terms that had had a leader, if the latest of those leaders sent the message.
    leadership: Option<u64>,
}

struct Adversary<'a, P: Inspect> {
    harness: &'a mut FaultHarness<P>,
    held: BTreeMap<(MessageKind, Endpoint, Endpoint), HeldMessage>,
    /// New messages between these nodes and the others are dropped.
    separated: NodeSet,
    /// The id of the first message that has not been intercepted.
    next_message_id: u32,
}

impl<P: Inspect> FaultHarness<P> {
    /// Runs episodes of the adversary, and then delivers the messages that it still holds.
    pub fn inject_old_messages(&mut self, episodes: u32) {
        let mut adversary = Adversary {
            harness: self,
            held: BTreeMap::new(),
            separated: NodeSet::EMPTY,
            next_message_id: 0,
        };
        for _ in 0..episodes {
            adversary.run_episode();
        }
        for message in adversary.held.into_values() {
            self.act(Action::DeliverNow(message.key));
        }
    }
}

impl<P: Inspect> Adversary<'_, P> {
    fn run_episode(&mut self) {
        let any_node = self.harness.random_node();
        let leader = self.harness.monitor.last_leader().unwrap_or(any_node);
        self.unsettle(leader);
        self.favor_former_leader();
        // One reply that reveals a later term can end an interesting state. An episode therefore
        // replays only some kinds of messages, and during a separation it starts late.
        let mut kinds: Vec<MessageKind> = self.held.keys().map(|(kind, ..)| *kind).collect();
        kinds.dedup();
        kinds.retain(|_| self.harness.rng.bernoulli_permille(300));
        let moves = self.harness.rng.between(10, 60);
        let first_replay = if self.separated.is_empty() {
            0
        } else {
            self.harness.rng.between(moves / 2, moves)
        };
        // Clients that wait for a separated leader cannot write on the other side.
        let first_visit = self.harness.rng.between(0, first_replay);
        for index in 0..moves {
            self.request((index >= first_visit).then_some(leader));
            if index >= first_replay {
                for _ in 0..self.harness.world.protocol.size() {
                    self.replay(&kinds);
                }
            }
            self.run_until(self.harness.world.now().saturating_add(MOVE_INTERVAL));
        }
    }

    /// Ends the last separation. Then restarts a node, separates a minority, or leaves the cluster
    /// alone.
    fn unsettle(&mut self, leader: NodeId) {
        let harness = &mut *self.harness;
        let node = if harness.rng.bernoulli_permille(750) {
            leader
        } else {
            harness.random_node()
        };
        self.separated = NodeSet::EMPTY;
        match harness.rng.between(0, 3) {
            0 => {}
            1 => {
                harness.act(Action::Kill(node));
                harness.act(Action::Restart(node));
            }
            _ => {
                let minority = (harness.world.protocol.size() - 1) / 2;
                let others: NodeSet = (1..minority).map(|_| harness.random_node()).collect();
                self.separated = others.with(node);
            }
        }
    }

    fn favor_former_leader(&mut self) {
        let harness = &mut *self.harness;
        let candidates = harness.monitor.leaders().difference(self.separated);
        let favorite = pick(&mut harness.rng, candidates.iter());
        for node in NodeSet::all(harness.world.protocol.size()).iter() {
            let permille = if Some(node) == favorite { -500 } else { 0 };
            harness.act(Action::Skew { node, permille });
        }
    }

    /// Lets a random client send a request if it is idle. The first client asks `old_leader`, and
    /// the others ask the majority.
    fn request(&mut self, old_leader: Option<NodeId>) {
        let harness = &mut *self.harness;
        let client = ClientId(harness.rng.between(0, u64::from(CLIENT_COUNT) - 1) as u8);
        if harness.world.clients[client.index()]
            .client
            .pending
            .is_none()
        {
            let majority = NodeSet::all(harness.world.protocol.size()).difference(self.separated);
            let node = old_leader
                .filter(|_| client.0 == 0)
                .or_else(|| pick(&mut harness.rng, majority.iter()));
            let command = harness.random_command();
            harness.act(Action::Request {
                client,
                node,
                command,
                replicas: None,
            });
        }
        self.intercept(self.separated);
    }

    /// Delivers a copy of a held message of one of `kinds`.
    fn replay(&mut self, kinds: &[MessageKind]) {
        let candidates = self
            .held
            .iter_mut()
            .filter(|((kind, ..), _)| kinds.contains(kind));
        let Some((_, message)) = pick(&mut self.harness.rng, candidates) else {
            return;
        };
        let harness = &mut *self.harness;
        let now = leadership_of(harness, message.key.from);
        if message
            .leadership
            .zip(now)
            .is_some_and(|(then, now)| then < now)
        {
            harness.replays_after_reelection += 1;
        }
        let copy = duplicate(harness, message.key);
        harness.act(Action::DeliverNow(copy));
        self.next_message_id = harness.world.messages_sent();
        while harness.world.next_event_time() == Some(harness.world.now()) {
            harness.step();
        }
        self.intercept(NodeSet::EMPTY);
    }

    fn run_until(&mut self, until: Micros) {
        while self
            .harness
            .world
            .next_event_time()
            .is_some_and(|next| next <= until)
        {
            self.harness.step();
            self.intercept(self.separated);
        }
        self.harness.world.advance_to(until);
    }

    /// Holds some of the messages sent since the last call, and drops those that leave or enter
    /// `separated`.
    fn intercept(&mut self, separated: NodeSet) {
        let world = &self.harness.world;
        if self.next_message_id == world.messages_sent() {
            return;
        }
        let kind_of = |body: &MessageBody<P>| match body {
            MessageBody::Protocol(message) => {
                Some(world.protocol.describe_message(message).label.key)
            }
            MessageBody::Request { .. } | MessageBody::Response { .. } => None,
        };
        let sent: Vec<(MessageKey, MessageKind)> = world
            .in_flight()
            .filter(|message| message.id >= self.next_message_id && !message.deferred)
            .map(|message| (message.key, kind_of(&message.body)))
            .collect();
        for (key, kind) in sent {
            let ends = key.from.node().zip(key.to.node());
            let mut is_dropped =
                ends.is_some_and(|(a, b)| separated.contains(a) != separated.contains(b));
            if !self.held.contains_key(&(kind, key.from, key.to))
                || self.harness.rng.bernoulli_permille(REPLACE_PERMILLE)
            {
                self.hold_copy(key, kind);
                // Without the original, the copy is a late message and not a duplicate.
                is_dropped |= self.harness.rng.bernoulli_permille(100);
            }
            if is_dropped {
                self.harness.act(Action::Drop(key));
            }
        }
        self.next_message_id = self.harness.world.messages_sent();
    }

    fn hold_copy(&mut self, original: MessageKey, kind: MessageKind) {
        let key = duplicate(self.harness, original);
        self.harness.act(Action::Delay {
            message: key,
            by: HOLD_TIME,
        });
        let leadership = leadership_of(self.harness, key.from);
        let message = HeldMessage { key, leadership };
        if let Some(replaced) = self.held.insert((kind, key.from, key.to), message) {
            self.harness.act(Action::Drop(replaced.key));
        }
    }
}

/// Returns the number of terms that have had a leader, if `peer` is the latest of those leaders.
fn leadership_of<P: Inspect>(harness: &FaultHarness<P>, peer: Endpoint) -> Option<u64> {
    let monitor = &harness.monitor;
    (monitor.last_leader()? == peer.node()?).then_some(monitor.terms_with_leader)
}

/// Duplicates a message and returns the key of the copy.
fn duplicate<P: Inspect>(harness: &mut FaultHarness<P>, original: MessageKey) -> MessageKey {
    let id = harness.world.messages_sent();
    harness.act(Action::Duplicate(original));
    let copy = harness.world.in_flight().find(|message| message.id == id);
    copy.expect("the original is in flight").key
}

fn pick<T>(rng: &mut KeyedRng, items: impl Iterator<Item = T>) -> Option<T> {
    let mut items: Vec<T> = items.collect();
    let last = items.len().checked_sub(1)?;
    Some(items.swap_remove(rng.between(0, last as u64) as usize))
}
