//! The log that a leader writes and others copy: a snapshot of what is folded, and the entries after
//! it. Raft and its relatives share it.

use std::collections::VecDeque;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Decree, RequestId};
use quorate_core::say;

use super::state_machine::Store;
use crate::inspect::ShownLog;
use crate::{Held, Note, Outbox, Protocol, Slot};

/// So many entries are kept one by one after they are committed, where a protocol has no setting for it.
pub const COMMITTED_MAX: Slot = 128;

/// One slot of the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Entry<X = ()> {
    /// In which term a leader put it there.
    pub term: u32,
    pub decree: Decree,
    /// What else the protocol keeps there; by default nothing.
    pub extra: X,
}

/// What committed slots add up to, without the slots.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Snapshot<X = ()> {
    /// Covers all slots below.
    pub end: Slot,
    /// The term of the last slot that it covers; 0 for none.
    pub term: u32,
    pub store: Store,
    /// The last that an entry held which was not the default.
    pub extra: X,
}

/// One node's log. The terms of its entries never fall from one slot to the next.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Log<X = ()> {
    base: Snapshot<X>,
    entries: VecDeque<Entry<X>>,
}

impl<X: Clone + PartialEq + Default> Log<X> {
    pub fn base(&self) -> &Snapshot<X> {
        &self.base
    }

    /// An empty log, whose store remembers what clients asked for, or does not.
    pub fn with(sessions: bool, extra: X) -> Log<X> {
        let mut log = Log::default();
        (log.base.store, log.base.extra) = (Store::with_sessions(sessions), extra);
        log
    }

    /// The slot after the last one.
    pub fn end(&self) -> Slot {
        self.base.end + self.entries.len() as Slot
    }

    pub fn last_term(&self) -> u32 {
        self.entries.back().map_or(self.base.term, |last| last.term)
    }

    pub fn get(&self, slot: Slot) -> Option<&Entry<X>> {
        self.entries.get(slot.checked_sub(self.base.end)? as usize)
    }

    /// The term of the slot before this one; `None` for what is folded or not there.
    pub fn term_before(&self, slot: Slot) -> Option<u32> {
        if slot == self.base.end {
            return Some(self.base.term);
        }
        self.get(slot.checked_sub(1)?).map(|entry| entry.term)
    }

    /// Where the entries of the term begin that the slot before this one belongs to.
    pub fn term_begins(&self, slot: Slot) -> Slot {
        let term = self.term_before(slot);
        let mut first = slot.max(self.base.end);
        while first > self.base.end && self.term_before(first) == term {
            first -= 1;
        }
        first
    }

    /// The entries from a slot on.
    pub fn from(&self, slot: Slot) -> impl Iterator<Item = &Entry<X>> {
        let folded = slot.saturating_sub(self.base.end) as usize;
        self.entries.iter().skip(folded)
    }

    /// The log as people see it, when so many slots are committed and terms are called so.
    pub fn shown(&self, commit: Slot, attempt: fn(u32) -> Say) -> ShownLog {
        let entries = self.entries.iter();
        ShownLog {
            first: self.base.end,
            entries: entries
                .map(|entry| (entry.term, entry.decree.command))
                .collect(),
            attempt,
            commit,
        }
    }

    /// The slot that holds this request, if any. Without sessions nobody looks.
    pub fn slot_of(&self, id: RequestId) -> Option<Slot> {
        if !self.base.store.has_sessions() {
            return None;
        }
        let mut entries = self.entries.iter();
        let found = entries.position(|entry| entry.decree.request == Some(id))?;
        Some(self.base.end + found as Slot)
    }

    pub fn held(&self, slot: Slot) -> Held {
        match self.get(slot) {
            _ if slot < self.base.end => Held::Forgotten,
            Some(entry) => Held::Value(entry.decree),
            None => Held::Nothing,
        }
    }

    /// Adds an entry at the end.
    pub fn push(&mut self, entry: Entry<X>) {
        debug_assert!(entry.term >= self.last_term(), "terms never fall");
        self.entries.push_back(entry);
    }

    /// Takes away everything from a slot on: who leads does not have it there.
    pub fn truncate<P: Protocol>(&mut self, from: Slot, out: &mut Outbox<P>) {
        assert!(from >= self.base.end, "what is folded stays");
        out.note(Note::Cleared { from });
        drop_all(self.from(from), out);
        self.entries.truncate((from - self.base.end) as usize);
        debug_assert!(self.end() <= from, "nothing is left behind");
    }

    /// Folds everything below a slot together.
    pub fn fold(&mut self, below: Slot) {
        assert!(below <= self.end(), "only what is there is folded");
        while self.base.end < below {
            let entry = self.entries.pop_front().expect("it is there");
            self.base.store.apply(entry.decree);
            self.base.end += 1;
            self.base.term = entry.term;
            if entry.extra != X::default() {
                self.base.extra = entry.extra;
            }
        }
    }

    /// Keeps the log short: once so many of its entries are committed, the older half is folded.
    pub fn keep_short<P: Protocol>(&mut self, commit: Slot, most: Slot, out: &mut Outbox<P>) {
        if commit.saturating_sub(self.base.end) >= most {
            self.fold(commit - most / 2);
            out.persist();
            out.note(Note::Settled {
                below: self.base.end,
            });
        }
    }

    /// Gives way to another log as a whole.
    pub fn replace<P: Protocol>(&mut self, theirs: Log<X>, out: &mut Outbox<P>) {
        let base = theirs.base.end;
        out.note(Note::Settled { below: base });
        for (slot, entry) in (base..).zip(&theirs.entries) {
            let decree = entry.decree;
            out.note(Note::Holds { slot, decree });
        }
        out.note(Note::Cleared { from: theirs.end() });
        let theirs_has =
            |mine: &&Entry<X>| theirs.entries.iter().any(|one| one.decree == mine.decree);
        drop_all(self.from(base).filter(|mine| !theirs_has(mine)), out);
        *self = theirs;
        out.persist();
    }

    /// Begins with a snapshot from elsewhere; keeps what follows it, if that fits.
    pub fn install(&mut self, snapshot: &Snapshot<X>) {
        assert!(snapshot.end > self.base.end, "a snapshot brings news");
        let fits = self.term_before(snapshot.end) == Some(snapshot.term);
        let covered = (snapshot.end - self.base.end) as usize;
        if fits {
            self.entries.drain(..covered);
        } else {
            self.entries.clear();
        }
        self.base = snapshot.clone();
        debug_assert!(self.end() >= snapshot.end, "it is all there");
    }
}

/// Says of each of these, which were asked for, that it is thrown away.
fn drop_all<'a, P: Protocol, X: 'a>(
    entries: impl Iterator<Item = &'a Entry<X>>,
    out: &mut Outbox<P>,
) {
    let asked_for = entries
        .map(|entry| entry.decree)
        .filter(|decree| decree.request.is_some());
    asked_for.for_each(|decree| out.note(Note::Dropped { decree }));
}

/// Entries on their way to those who copy a log; `None` when there are none.
pub fn sent<X>(entries: &[Entry<X>], says: impl Fn(&Entry<X>) -> Say) -> Option<Say> {
    match entries {
        [] => None,
        [one] => Some(say!("log.message.append", what = says(one))),
        many => Some(say!("log.message.append_many", count = many.len() as u32)),
    }
}

/// Who has a slot: the leader, and every node whose copy is known to end behind it.
pub fn copied_by(leader: NodeId, slot: Slot, ends: impl Iterator<Item = Slot>) -> NodeSet {
    let copies = (0u8..).map(NodeId).zip(ends);
    let have = copies.filter(|(_, end)| *end > slot).map(|(node, _)| node);
    have.collect::<NodeSet>().with(leader)
}
