//! A leader-replicated log without gaps: a snapshot of the compacted prefix, followed by entries.
//! Used by Raft and similar protocols.

use std::collections::VecDeque;

use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{LogCommand, RequestId};
use quorate_protocol_api::fact::TermEntry;
use quorate_protocol_api::fields::entry_item;
use quorate_protocol_api::inspect::{LogTransfer, LogView};
use quorate_protocol_api::writes::WriteForm;
use quorate_protocol_api::{Outbox, Protocol, ProtocolEvent, Slot, SlotContent};

use super::state_machine::KvStateMachine;

/// The compaction threshold, in committed entries, for protocols that do not make it configurable.
pub const DEFAULT_COMPACTION_THRESHOLD: Slot = 128;

/// A log entry.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Entry<Extra = ()> {
    /// The term of the leader that created the entry.
    pub term: u32,
    pub log_command: LogCommand,
    /// Protocol-specific data, such as a Raft configuration.
    pub extra: Extra,
}

impl<Extra> Entry<Extra> {
    /// Returns the entry as a [`Fact`](quorate_protocol_api::fact::Fact) reports it.
    pub fn to_term_entry(&self) -> TermEntry {
        TermEntry {
            term: self.term,
            log_command: self.log_command,
        }
    }
}

/// Describes a message with consecutive `entries`.
pub fn transfer_of<Extra>(first_slot: Slot, entries: &[Entry<Extra>]) -> Option<LogTransfer> {
    let commands = entries.iter().map(|entry| entry.log_command.command);
    LogTransfer::entries((first_slot..).zip(commands))
}

/// The state that results from a compacted prefix of the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Snapshot<Extra = ()> {
    /// The snapshot covers all slots below this one.
    pub end: Slot,
    /// The term of the last covered slot, or 0 if the snapshot is empty.
    pub last_term: u32,
    pub state_machine: KvStateMachine,
    /// The most recent non-default `extra` among the covered entries.
    pub extra: Extra,
}

/// One node's log. Terms never decrease from one slot to the next, unless a rule was overridden or
/// disabled.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Log<Extra = ()> {
    snapshot: Snapshot<Extra>,
    entries: VecDeque<Entry<Extra>>,
}

impl<Extra: Clone + PartialEq + Default> Log<Extra> {
    /// Returns the compacted prefix.
    pub fn snapshot(&self) -> &Snapshot<Extra> {
        &self.snapshot
    }

    /// Creates an empty log. `sessions` enables request deduplication in its state machine.
    pub fn new(sessions: bool, extra: Extra) -> Log<Extra> {
        let mut log = Log::default();
        (log.snapshot.state_machine, log.snapshot.extra) =
            (KvStateMachine::with_sessions(sessions), extra);
        log
    }

    /// Returns the slot after the last entry.
    pub fn end(&self) -> Slot {
        self.snapshot.end + self.entries.len() as Slot
    }

    /// Returns the term of the last entry, or 0 if there has been none.
    pub fn last_term(&self) -> u32 {
        self.entries
            .back()
            .map_or(self.snapshot.last_term, |last| last.term)
    }

    /// Returns the entry in `slot`, unless it is compacted or absent.
    pub fn get(&self, slot: Slot) -> Option<&Entry<Extra>> {
        self.entries
            .get(slot.checked_sub(self.snapshot.end)? as usize)
    }

    /// Returns the term of the entry before `slot`, or `None` if it is compacted or absent. The
    /// term of the snapshot's last entry is still known.
    pub fn term_before(&self, slot: Slot) -> Option<u32> {
        if slot == self.snapshot.end {
            return Some(self.snapshot.last_term);
        }
        self.get(slot.checked_sub(1)?).map(|entry| entry.term)
    }

    /// Returns the first uncompacted slot with the same term as the entry before `slot`.
    pub fn term_start(&self, slot: Slot) -> Slot {
        let term = self.term_before(slot);
        let mut first = slot.max(self.snapshot.end);
        while first > self.snapshot.end && self.term_before(first) == term {
            first -= 1;
        }
        first
    }

    /// Returns the uncompacted entries at or after `slot`.
    pub fn entries_from(&self, slot: Slot) -> impl Iterator<Item = &Entry<Extra>> {
        let skip = slot.saturating_sub(self.snapshot.end) as usize;
        self.entries.iter().skip(skip)
    }

    /// Returns the log for display.
    pub fn to_view(&self, commit_index: Slot, term_label: fn(u32) -> LocalizedMsg) -> LogView {
        let entries = self.entries.iter();
        LogView {
            first_slot: self.snapshot.end,
            entries: entries
                .map(|entry| (entry.term, entry.log_command.command))
                .collect(),
            changes: Vec::new(),
            joint_entry: None,
            term_label,
            commit_index,
            committed_after_gap: Vec::new(),
        }
    }

    /// Returns the slot that contains request `id`. Without sessions, requests are not deduplicated
    /// and the result is always `None`.
    pub fn slot_of(&self, id: RequestId) -> Option<Slot> {
        if !self.snapshot.state_machine.has_sessions() {
            return None;
        }
        let mut entries = self.entries.iter();
        let offset = entries.position(|entry| entry.log_command.request == Some(id))?;
        Some(self.snapshot.end + offset as Slot)
    }

    /// Implements [`Protocol::slot_content`].
    pub fn slot_content(&self, slot: Slot) -> SlotContent {
        match self.get(slot) {
            _ if slot < self.snapshot.end => SlotContent::Compacted,
            Some(entry) => SlotContent::Value(entry.log_command),
            None => SlotContent::Empty,
        }
    }

    /// Appends an entry. The caller emits [`ProtocolEvent::Stored`].
    pub fn push(&mut self, entry: Entry<Extra>) {
        self.entries.push_back(entry);
    }

    /// Removes the entries at or after `from`, and reports their client requests as discarded.
    pub fn truncate<P: Protocol>(&mut self, from: Slot, out: &mut Outbox<P>) {
        assert!(
            from >= self.snapshot.end,
            "cannot truncate compacted entries"
        );
        out.emit(ProtocolEvent::Truncated { from });
        report_discarded(self.entries_from(from), out);
        self.entries.truncate((from - self.snapshot.end) as usize);
        debug_assert!(self.end() <= from, "truncation removes the whole suffix");
    }

    /// Moves all entries below `below` into the snapshot.
    pub fn compact(&mut self, below: Slot) {
        assert!(
            below <= self.end(),
            "cannot compact past the end of the log"
        );
        while self.snapshot.end < below {
            let entry = self
                .entries
                .pop_front()
                .expect("the range was checked above");
            self.snapshot.state_machine.apply(entry.log_command);
            self.snapshot.end += 1;
            self.snapshot.last_term = entry.term;
            if entry.extra != Extra::default() {
                self.snapshot.extra = entry.extra;
            }
        }
    }

    /// Once the log holds at least `threshold` committed entries, compacts all but `threshold / 2`
    /// of them.
    pub fn maybe_compact<P: Protocol>(
        &mut self,
        commit_index: Slot,
        threshold: Slot,
        out: &mut Outbox<P>,
    ) {
        if commit_index.saturating_sub(self.snapshot.end) >= threshold {
            self.compact(commit_index - threshold / 2);
            out.emit(ProtocolEvent::Compacted {
                below: self.snapshot.end,
            });
        }
    }

    /// Replaces the whole log with that of node `from`, and reports client requests missing from
    /// the new log as discarded.
    pub fn replace<P: Protocol>(&mut self, from: NodeId, new_log: Log<Extra>, out: &mut Outbox<P>) {
        let snapshot_end = new_log.snapshot.end;
        out.emit(ProtocolEvent::SnapshotInstalled {
            from,
            below: snapshot_end,
        });
        for (slot, entry) in (snapshot_end..).zip(&new_log.entries) {
            let log_command = entry.log_command;
            out.emit(ProtocolEvent::Stored { slot, log_command });
        }
        out.emit(ProtocolEvent::Truncated {
            from: new_log.end(),
        });
        let is_kept = |old_entry: &&Entry<Extra>| {
            new_log
                .entries
                .iter()
                .any(|new_entry| new_entry.log_command == old_entry.log_command)
        };
        report_discarded(
            self.entries_from(snapshot_end)
                .filter(|old_entry| !is_kept(old_entry)),
            out,
        );
        *self = new_log;
    }

    /// Installs a newer snapshot. Entries after the snapshot are kept only if this log contains the
    /// snapshot's last entry.
    pub fn install_snapshot(&mut self, snapshot: &Snapshot<Extra>) {
        assert!(
            snapshot.end > self.snapshot.end,
            "the snapshot must be newer than the current one"
        );
        let is_matching = self.term_before(snapshot.end) == Some(snapshot.last_term);
        let covered = (snapshot.end - self.snapshot.end) as usize;
        if is_matching {
            self.entries.drain(..covered);
        } else {
            self.entries.clear();
        }
        self.snapshot = snapshot.clone();
        debug_assert!(
            self.end() >= snapshot.end,
            "the log covers the installed snapshot"
        );
    }
}

/// Emits [`ProtocolEvent::Discarded`] for each entry that carries a client request.
fn report_discarded<'a, P: Protocol, Extra: 'a>(
    entries: impl Iterator<Item = &'a Entry<Extra>>,
    out: &mut Outbox<P>,
) {
    let requests = entries
        .map(|entry| entry.log_command)
        .filter(|log_command| log_command.request.is_some());
    requests.for_each(|log_command| out.emit(ProtocolEvent::Discarded { log_command }));
}

/// Returns [`WriteForm::Entry`] if one of `entries` holds `write`.
pub fn find_write<'a, Extra: 'a>(
    entries: impl IntoIterator<Item = &'a Entry<Extra>>,
    write: LogCommand,
) -> Option<WriteForm> {
    let is_found = entries.into_iter().any(|entry| entry.log_command == write);
    is_found.then_some(WriteForm::Entry)
}

/// Returns the label of an entry's command.
pub fn command_label<Extra>(entry: &Entry<Extra>) -> LocalizedMsg {
    msg!("value.command", command = entry.log_command.command)
}

/// Formats consecutive log entries, numbered from `first_index`.
pub fn entry_items<'a, Extra: 'a>(
    first_index: Slot,
    entries: impl IntoIterator<Item = &'a Entry<Extra>>,
    term_label: fn(u32) -> LocalizedMsg,
) -> Vec<LocalizedMsg> {
    let numbered = (first_index..).zip(entries);
    let items = numbered
        .map(|(index, entry)| entry_item(index, entry.log_command.command, term_label(entry.term)));
    items.collect()
}
