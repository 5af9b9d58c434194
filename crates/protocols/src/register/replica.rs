//! The replica's side of the register: queries, stores, hinted handoff and anti-entropy.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Key, RequestId};

use super::version::{Item, Version};
use super::{Hint, Message, Register, Timer, Turn, place};
use crate::Wait;

impl Turn<'_, Register> {
    pub(super) fn on_ask(&mut self, from: NodeId, id: RequestId, key: Key) {
        let item = self.newest(key);
        self.out.send(from, Message::Tell { id, item });
    }

    /// Returns this node's newest value for a key, including hints held for other replicas.
    pub(super) fn newest(&self, key: Key) -> Option<Item> {
        let hints = self.durable.hints.iter().filter(|hint| hint.key == key);
        let held = hints.map(|hint| hint.item).max();
        held.max(self.durable.copies[place(key)].newest())
    }

    pub(super) fn on_store(
        &mut self,
        from: NodeId,
        id: RequestId,
        key: Key,
        item: Item,
        instead_of: Option<NodeId>,
    ) {
        self.keep_for(key, item, instead_of);
        debug_assert!(
            self.newest(key).map(|held| held.version) >= Some(item.version)
                || self.config.broken.no_check,
            "an acknowledged version must be stored"
        );
        let version = item.version;
        self.out.send(from, Message::Stored { id, version });
    }

    /// Persists a value, unless a newer version is already stored.
    pub(super) fn keep(&mut self, key: Key, item: Item) {
        let copies = &mut self.durable.copies[place(key)];
        if self.config.broken.no_check {
            copies.overwrite(item);
        } else {
            copies.take(item);
        }
        self.out.persist();
    }

    /// Persists a value locally or, if `instead_of` is set, as a hint for that replica.
    pub(super) fn keep_for(&mut self, key: Key, item: Item, instead_of: Option<NodeId>) {
        let Some(instead_of) = instead_of else {
            return self.keep(key, item);
        };
        let mut hints = self.durable.hints.iter_mut();
        match hints.find(|hint| (hint.instead_of, hint.key) == (instead_of, key)) {
            Some(hint) => hint.item = hint.item.max(item),
            None => self.durable.hints.push(Hint {
                instead_of,
                key,
                item,
            }),
        }
        self.out.persist();
        self.hand_over_soon();
    }

    fn hand_over_soon(&mut self) {
        let wait = Wait::Between(self.config.part(200), self.config.part(300));
        self.out.set_timer(Timer::HandOver, wait);
    }

    /// Sends every hint to its intended replica, and repeats until all are acknowledged.
    pub(super) fn on_hand_over_due(&mut self) {
        for hint in &self.durable.hints {
            let (key, item) = (hint.key, hint.item);
            self.out
                .send(hint.instead_of, Message::HandOver { key, item });
        }
        if !self.durable.hints.is_empty() {
            self.hand_over_soon();
        }
    }

    pub(super) fn on_hand_over(&mut self, from: NodeId, key: Key, item: Item) {
        self.keep(key, item);
        let version = item.version;
        self.out.send(from, Message::TookOver { key, version });
    }

    pub(super) fn on_took_over(&mut self, from: NodeId, key: Key, version: Version) {
        let is_open =
            |hint: &Hint| (hint.instead_of, hint.key) != (from, key) || hint.item.version > version;
        self.durable.hints.retain(is_open);
        self.out.persist();
    }

    /// Starts an anti-entropy exchange with the next peer in round-robin order.
    pub(super) fn on_compare_due(&mut self) {
        let next = |node: u8| (node + 1) % self.config.nodes;
        let mut with = next(self.volatile.compared_with);
        if with == self.me.0 {
            with = next(with);
        }
        self.volatile.compared_with = with;
        self.compare(NodeId(with), false);
        let wait = Wait::Between(self.config.part(400), self.config.part(600));
        self.out.set_timer(Timer::Compare, wait);
    }

    fn compare(&mut self, with: NodeId, back: bool) {
        let versions = self
            .durable
            .copies
            .each_ref()
            .map(|copies| copies.version());
        let versions = Box::new(versions);
        self.out.send(with, Message::Compare { versions, back });
    }

    /// For the keys that both nodes replicate, sends the values that are newer here, and requests
    /// those that are newer on the peer.
    pub(super) fn on_compare(&mut self, from: NodeId, theirs: &[Option<Version>], back: bool) {
        let both = NodeSet::EMPTY.with(self.me).with(from);
        let keys = (0..Key::COUNT).map(Key);
        let shared = keys.filter(|key| {
            let replicas = self.config.replicas_of(*key);
            both.difference(replicas).is_empty()
        });
        let (mut newer, mut is_behind) = (Vec::new(), false);
        for key in shared {
            let (mine, theirs) = (self.durable.copies[place(key)].newest(), theirs[place(key)]);
            let version = mine.map(|item| item.version);
            is_behind |= version < theirs;
            newer.extend(mine.filter(|_| version > theirs).map(|item| (key, item)));
        }
        if !newer.is_empty() {
            self.out.send(from, Message::Newer(newer));
        }
        if is_behind && !back {
            self.compare(from, true);
        }
    }

    pub(super) fn on_newer(&mut self, items: &[(Key, Item)]) {
        for &(key, item) in items {
            self.keep(key, item);
        }
    }
}
