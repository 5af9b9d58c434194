//! A leader-replicated log without gaps: a snapshot of the compacted prefix, followed by entries.
//! Used by Raft and similar protocols.

use std::collections::VecDeque;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Decree, RequestId};
use quorate_core::say;

use super::state_machine::Store;
use crate::inspect::ShownLog;
use crate::{Held, Note, Outbox, Protocol, Slot};

/// The compaction threshold, in committed entries, for protocols that do not make it configurable.
pub const COMMITTED_MAX: Slot = 128;

/// A log entry.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Entry<X = ()> {
    /// The term of the leader that created the entry.
    pub term: u32,
    pub decree: Decree,
    /// Protocol-specific data, such as a Raft configuration.
    pub extra: X,
}

/// The state that results from a compacted prefix of the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Snapshot<X = ()> {
    /// The snapshot covers all slots below this one.
    pub end: Slot,
    /// The term of the last covered slot, or 0 if the snapshot is empty.
    pub term: u32,
    pub store: Store,
    /// The most recent non-default `extra` among the covered entries.
    pub extra: X,
}

/// One node's log. Terms never decrease from one slot to the next.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Log<X = ()> {
    base: Snapshot<X>,
    entries: VecDeque<Entry<X>>,
}

impl<X: Clone + PartialEq + Default> Log<X> {
    pub fn base(&self) -> &Snapshot<X> {
        &self.base
    }

    /// Creates an empty log. `sessions` enables request deduplication in its state machine.
    pub fn with(sessions: bool, extra: X) -> Log<X> {
        let mut log = Log::default();
        (log.base.store, log.base.extra) = (Store::with_sessions(sessions), extra);
        log
    }

    /// Returns the slot after the last entry.
    pub fn end(&self) -> Slot {
        self.base.end + self.entries.len() as Slot
    }

    pub fn last_term(&self) -> u32 {
        self.entries.back().map_or(self.base.term, |last| last.term)
    }

    pub fn get(&self, slot: Slot) -> Option<&Entry<X>> {
        self.entries.get(slot.checked_sub(self.base.end)? as usize)
    }

    /// Returns the term of the entry before `slot`, or `None` if it is compacted or absent. The
    /// term of the snapshot's last entry is still known.
    pub fn term_before(&self, slot: Slot) -> Option<u32> {
        if slot == self.base.end {
            return Some(self.base.term);
        }
        self.get(slot.checked_sub(1)?).map(|entry| entry.term)
    }

    /// Returns the first uncompacted slot with the same term as the entry before `slot`.
    pub fn term_begins(&self, slot: Slot) -> Slot {
        let term = self.term_before(slot);
        let mut first = slot.max(self.base.end);
        while first > self.base.end && self.term_before(first) == term {
            first -= 1;
        }
        first
    }

    /// Returns the uncompacted entries at or after `slot`.
    pub fn from(&self, slot: Slot) -> impl Iterator<Item = &Entry<X>> {
        let folded = slot.saturating_sub(self.base.end) as usize;
        self.entries.iter().skip(folded)
    }

    /// Returns the log for display.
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

    /// Returns the slot that contains request `id`. Without sessions, requests are not deduplicated
    /// and the result is always `None`.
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

    pub fn push(&mut self, entry: Entry<X>) {
        debug_assert!(entry.term >= self.last_term(), "log terms never decrease");
        self.entries.push_back(entry);
    }

    /// Removes the entries at or after `from`, and reports their client requests as discarded.
    pub fn truncate<P: Protocol>(&mut self, from: Slot, out: &mut Outbox<P>) {
        assert!(from >= self.base.end, "cannot truncate compacted entries");
        out.note(Note::Cleared { from });
        drop_all(self.from(from), out);
        self.entries.truncate((from - self.base.end) as usize);
        debug_assert!(self.end() <= from, "truncation removes the whole suffix");
    }

    /// Moves all entries below `below` into the snapshot.
    pub fn fold(&mut self, below: Slot) {
        assert!(
            below <= self.end(),
            "cannot compact past the end of the log"
        );
        while self.base.end < below {
            let entry = self
                .entries
                .pop_front()
                .expect("the range was checked above");
            self.base.store.apply(entry.decree);
            self.base.end += 1;
            self.base.term = entry.term;
            if entry.extra != X::default() {
                self.base.extra = entry.extra;
            }
        }
    }

    /// Once the log holds at least `most` committed entries, compacts all but `most / 2` of them.
    pub fn keep_short<P: Protocol>(&mut self, commit: Slot, most: Slot, out: &mut Outbox<P>) {
        if commit.saturating_sub(self.base.end) >= most {
            self.fold(commit - most / 2);
            out.persist();
            out.note(Note::Settled {
                below: self.base.end,
            });
        }
    }

    /// Replaces the whole log, and reports client requests missing from the new log as discarded.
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

    /// Installs a newer snapshot. Later entries are kept only if the log matches its last entry.
    pub fn install(&mut self, snapshot: &Snapshot<X>) {
        assert!(
            snapshot.end > self.base.end,
            "the snapshot must be newer than the current one"
        );
        let fits = self.term_before(snapshot.end) == Some(snapshot.term);
        let covered = (snapshot.end - self.base.end) as usize;
        if fits {
            self.entries.drain(..covered);
        } else {
            self.entries.clear();
        }
        self.base = snapshot.clone();
        debug_assert!(
            self.end() >= snapshot.end,
            "the log covers the installed snapshot"
        );
    }
}

/// Emits [`Note::Dropped`] for each entry that carries a client request.
fn drop_all<'a, P: Protocol, X: 'a>(
    entries: impl Iterator<Item = &'a Entry<X>>,
    out: &mut Outbox<P>,
) {
    let asked_for = entries
        .map(|entry| entry.decree)
        .filter(|decree| decree.request.is_some());
    asked_for.for_each(|decree| out.note(Note::Dropped { decree }));
}

/// Returns the label of a message that replicates `entries`, or `None` if there are none.
pub fn sent<X>(entries: &[Entry<X>], says: impl Fn(&Entry<X>) -> Say) -> Option<Say> {
    match entries {
        [] => None,
        [one] => Some(say!("log.message.append", what = says(one))),
        many => Some(say!("log.message.append_many", count = many.len() as u32)),
    }
}

/// Returns the nodes known to store `slot`. `ends` yields the end of each node's matching prefix.
pub fn copied_by(leader: NodeId, slot: Slot, ends: impl Iterator<Item = Slot>) -> NodeSet {
    let copies = (0u8..).map(NodeId).zip(ends);
    let have = copies.filter(|(_, end)| *end > slot).map(|(node, _)| node);
    have.collect::<NodeSet>().with(leader)
}
