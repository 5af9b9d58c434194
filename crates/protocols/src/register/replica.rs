//! What a node does for whoever coordinates: keep copies, for itself or for others, and mend them.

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

    /// The newest that this node has of a key, for itself or for others.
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
            "nothing is confirmed that is not held"
        );
        let version = item.version;
        self.out.send(from, Message::Stored { id, version });
    }

    /// Writes an item to disk, unless something newer is there.
    pub(super) fn keep(&mut self, key: Key, item: Item) {
        let copies = &mut self.durable.copies[place(key)];
        if self.config.broken.no_check {
            copies.overwrite(item);
        } else {
            copies.take(item);
        }
        self.out.persist();
    }

    /// Writes an item to disk as a replica, or as a substitute for one.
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

    /// Offers what is held for others to them, until they have taken it.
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

    /// Compares copies with the next node.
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

    /// Sends what is newer here, and asks for what is newer there.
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
