//! A Paxos-style log, whose slots are accepted and decided independently and in any order.
//!
//! Decided slots are applied to the state machine up to the first gap. Old applied slots are
//! compacted into a snapshot, which bounds the size of the log. For a log without gaps that is
//! copied from a leader, see `log`.

use std::collections::VecDeque;
use std::ops::Range;

use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{Command, LogCommand, Response};
use quorate_protocol_api::inspect::{LogTransfer, LogView};
use quorate_protocol_api::writes::WriteForm;
use quorate_protocol_api::{Outbox, Protocol, ProtocolEvent, Slot, SlotContent};

use super::LogLimits;
use super::state_machine::KvStateMachine;

/// The value accepted in a slot.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Entry<Ballot> {
    /// The ballot or term in which the value was accepted.
    pub ballot: Ballot,
    pub log_command: LogCommand,
    /// Whether this node knows that the value is decided.
    pub decided: bool,
}

/// The state machine after applying all slots below `end`.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Snapshot {
    pub end: Slot,
    state_machine: KvStateMachine,
}

/// Describes a message that brings a node up to date.
pub fn transfer_of(
    snapshot: Option<&Snapshot>,
    entries: impl Iterator<Item = (Slot, LogCommand)>,
) -> Option<LogTransfer> {
    match snapshot {
        Some(snapshot) => Some(LogTransfer::Snapshot { end: snapshot.end }),
        None => LogTransfer::entries(entries.map(|(slot, value)| (slot, value.command))),
    }
}

/// Like [`transfer_of`], for entries of a [`SlotLog`].
pub fn decided_transfer<Ballot>(
    snapshot: Option<&Snapshot>,
    entries: &[(Slot, Entry<Ballot>)],
) -> Option<LogTransfer> {
    let values = entries
        .iter()
        .map(|(slot, entry)| (*slot, entry.log_command));
    transfer_of(snapshot, values)
}

/// One node's log. `Ballot` is the protocol's ballot or term type.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct SlotLog<Ballot> {
    /// The compacted prefix. It ends at the slot of the first element of `entries`.
    snapshot: Snapshot,
    /// One element per uncompacted slot. `None` marks a slot with no accepted value.
    entries: VecDeque<Option<Entry<Ballot>>>,
    /// The state after all decided slots up to the first gap.
    applied_state: Snapshot,
    limits: LogLimits,
}

impl<Ballot: Copy + Ord> Default for SlotLog<Ballot> {
    fn default() -> Self {
        SlotLog::new(LogLimits::default())
    }
}

impl<Ballot: Copy + Ord> SlotLog<Ballot> {
    /// Creates an empty log.
    pub fn new(limits: LogLimits) -> Self {
        SlotLog {
            snapshot: Snapshot::default(),
            entries: VecDeque::new(),
            applied_state: Snapshot::default(),
            limits,
        }
    }

    /// Returns the first uncompacted slot.
    pub fn first_slot(&self) -> Slot {
        self.snapshot.end
    }

    /// Returns the slot after the last known one.
    pub fn end(&self) -> Slot {
        self.first_slot() + self.entries.len() as Slot
    }

    /// Returns the first unapplied slot. All earlier slots are decided and applied.
    pub fn applied_end(&self) -> Slot {
        self.applied_state.end
    }

    /// Returns the state machine after all applied slots.
    pub fn state_machine(&self) -> &KvStateMachine {
        &self.applied_state.state_machine
    }

    /// Returns the entry in `slot`, unless it is compacted or absent.
    pub fn get(&self, slot: Slot) -> Option<&Entry<Ballot>> {
        let index = slot.checked_sub(self.first_slot())? as usize;
        self.entries.get(index)?.as_ref()
    }

    pub fn is_decided(&self, slot: Slot) -> bool {
        slot < self.applied_end() || self.get(slot).is_some_and(|entry| entry.decided)
    }

    /// Implements [`Protocol::slot_content`].
    pub fn slot_content(&self, slot: Slot) -> SlotContent {
        match self.get(slot) {
            _ if slot < self.first_slot() => SlotContent::Compacted,
            Some(entry) => SlotContent::Value(entry.log_command),
            None => SlotContent::Empty,
        }
    }

    /// Returns whether a value may be accepted in `slot`.
    ///
    /// The window starts at the first undecided slot, so it moves with each decision that a node
    /// learns. A node can therefore take in the whole log of another, however far behind it is.
    pub fn is_open(&self, slot: Slot) -> bool {
        let undecided = (self.applied_end()..self.end()).find(|slot| !self.is_decided(*slot));
        slot < undecided.unwrap_or(self.end()) + self.limits.window && !self.is_decided(slot)
    }

    /// Stores an accepted value. Panics if the slot is not open.
    pub fn insert(&mut self, slot: Slot, entry: Entry<Ballot>) {
        assert!(
            self.is_open(slot),
            "the slot must be undecided and within the window"
        );
        let index = (slot - self.first_slot()) as usize;
        while self.entries.len() <= index {
            self.entries.push_back(None);
        }
        self.entries[index] = Some(entry);
    }

    /// Marks the value accepted in `slot` as decided.
    fn decide(&mut self, slot: Slot) {
        let index = (slot - self.first_slot()) as usize;
        let entry = self.entries[index].as_mut();
        entry.expect("a decided slot has an accepted value").decided = true;
    }

    /// Accepts a value.
    pub fn accept<P: Protocol>(
        &mut self,
        slot: Slot,
        ballot: Ballot,
        log_command: LogCommand,
        out: &mut Outbox<P>,
    ) {
        self.store(
            slot,
            Entry {
                ballot,
                log_command,
                decided: false,
            },
            out,
        );
    }

    fn store<P: Protocol>(&mut self, slot: Slot, entry: Entry<Ballot>, out: &mut Outbox<P>) {
        let log_command = entry.log_command;
        self.insert(slot, entry);
        out.emit(ProtocolEvent::Stored { slot, log_command });
    }

    /// Decides the value accepted in `slot`, unless it is decided already.
    pub fn commit<P: Protocol>(&mut self, slot: Slot, out: &mut Outbox<P>) {
        if self.is_decided(slot) {
            return;
        }
        self.decide(slot);
        let log_command = self
            .get(slot)
            .expect("a decided slot has an entry")
            .log_command;
        out.emit(ProtocolEvent::Decided { slot, log_command });
    }

    /// Handles the announcement by the leader of `ballot` that `slots` are decided. A value accepted
    /// in that ballot is the decided one. Returns whether any other slot has to be fetched.
    pub fn commit_announced<P: Protocol>(
        &mut self,
        slots: Range<Slot>,
        ballot: Ballot,
        out: &mut Outbox<P>,
    ) -> bool {
        let mut is_missing = slots.end > self.end();
        for slot in slots.start..slots.end.min(self.end()) {
            match self.get(slot) {
                _ if self.is_decided(slot) => {}
                Some(entry) if entry.ballot == ballot => self.commit(slot, out),
                _ => is_missing = true,
            }
        }
        is_missing
    }

    /// Stores the decisions that node `from` reports. They are valid regardless of the ballot.
    pub fn learn<P: Protocol>(
        &mut self,
        from: NodeId,
        snapshot: Option<&Snapshot>,
        entries: &[(Slot, Entry<Ballot>)],
        out: &mut Outbox<P>,
    ) {
        if snapshot.is_some_and(|snapshot| self.install_snapshot(snapshot)) {
            let below = self.first_slot();
            out.emit(ProtocolEvent::SnapshotInstalled { from, below });
        }
        for &(slot, entry) in entries.iter().filter(|(_, entry)| entry.decided) {
            if self.is_open(slot) {
                self.store(slot, entry, out);
                let log_command = entry.log_command;
                out.emit(ProtocolEvent::Decided { slot, log_command });
            }
        }
    }

    /// Drops accepted values that are not known to be decided. This is unsafe, and models a node
    /// that does not persist its votes.
    pub fn forget_undecided(&mut self) {
        for entry in &mut self.entries {
            *entry = entry.filter(|entry| entry.decided);
        }
    }

    /// Returns the entries at or after `slot`, in order.
    pub fn entries_from(&self, slot: Slot) -> impl Iterator<Item = (Slot, Entry<Ballot>)> {
        let first_slot = self.first_slot();
        let skip = slot.saturating_sub(first_slot) as usize;
        let numbered = self.entries.iter().enumerate().skip(skip);
        numbered.filter_map(move |(i, entry)| entry.map(|entry| (first_slot + i as Slot, entry)))
    }

    /// Returns the log for display. Gaps appear as no-ops with term 0.
    pub fn to_view(
        &self,
        term_of: impl Fn(Ballot) -> u32,
        term_label: fn(u32) -> LocalizedMsg,
    ) -> LogView {
        let entries = self.entries.iter().map(|entry| match entry {
            Some(entry) => (term_of(entry.ballot), entry.log_command.command),
            None => (0, Command::Noop),
        });
        let unapplied = self.applied_end()..self.first_slot() + self.entries.len() as Slot;
        let is_decided = |slot: &Slot| self.get(*slot).is_some_and(|entry| entry.decided);
        LogView {
            first_slot: self.first_slot(),
            entries: entries.collect(),
            changes: Vec::new(),
            joint_entry: None,
            term_label,
            commit_index: self.applied_end(),
            committed_after_gap: unapplied.filter(is_decided).collect(),
        }
    }

    /// Applies decided slots up to the first gap, then compacts all but the retained
    /// slots. Calls `on_applied` with each command and the response for its client, if any.
    pub fn apply_decided(&mut self, mut on_applied: impl FnMut(LogCommand, Option<Response>)) {
        let previous_end = self.applied_end();
        while let Some(&entry) = self.get(self.applied_end()).filter(|entry| entry.decided) {
            let response = self.applied_state.state_machine.apply(entry.log_command);
            on_applied(entry.log_command, response);
            self.applied_state.end += 1;
        }
        while self.applied_end() - self.first_slot() > self.limits.retained {
            let oldest = self.entries.pop_front().flatten();
            let oldest = oldest.expect("an applied slot has an entry");
            self.snapshot.state_machine.apply(oldest.log_command);
            self.snapshot.end += 1;
        }
        debug_assert!(
            self.applied_end() >= previous_end && self.first_slot() <= self.applied_end()
        );
        debug_assert!(
            self.entries.len() <= (self.limits.retained + self.limits.window) as usize,
            "the log size is bounded"
        );
    }

    /// Installs another node's snapshot. Returns `false` if this node has already applied every
    /// slot that the snapshot covers.
    pub fn install_snapshot(&mut self, snapshot: &Snapshot) -> bool {
        if snapshot.end <= self.applied_end() {
            return false;
        }
        let covered = (snapshot.end - self.first_slot()) as usize;
        self.entries.drain(..covered.min(self.entries.len()));
        self.snapshot = snapshot.clone();
        self.applied_state = snapshot.clone();
        debug_assert_eq!(self.first_slot(), self.applied_end());
        true
    }

    /// Returns the snapshot if a node that needs slots starting at `from` cannot catch up from the
    /// entries alone.
    pub fn snapshot_for(&self, from: Slot) -> Option<Box<Snapshot>> {
        (from < self.first_slot()).then(|| Box::new(self.snapshot.clone()))
    }
}

/// Returns [`WriteForm::Entry`] if one of `entries` holds `write`.
pub fn find_write<Ballot>(
    entries: &[(Slot, Entry<Ballot>)],
    write: LogCommand,
) -> Option<WriteForm> {
    let is_found = entries.iter().any(|(_, entry)| entry.log_command == write);
    is_found.then_some(WriteForm::Entry)
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::ClientId;
    use quorate_core::op::{Command, Key, RequestId};

    use super::*;

    fn write(number: u32, value: u32) -> Entry<u32> {
        let request = Some(RequestId {
            client: ClientId(0),
            number,
        });
        let command = Command::Write { key: Key(0), value };
        Entry {
            ballot: 1,
            log_command: LogCommand { request, command },
            decided: false,
        }
    }

    fn decided(count: u32) -> SlotLog<u32> {
        let mut log = SlotLog::default();
        for slot in 0..count {
            log.insert(slot, write(slot + 1, slot * 10));
            log.decide(slot);
            log.apply_decided(|_, _| {});
        }
        log
    }

    #[test]
    fn slots_are_applied_in_order() {
        let mut log = SlotLog::default();
        let mut applied_count = 0;
        log.insert(1, write(2, 20));
        log.decide(1);
        log.apply_decided(|_, _| applied_count += 1);
        assert_eq!(
            (applied_count, log.applied_end()),
            (0, 0),
            "slot 0 is missing"
        );
        log.insert(0, write(1, 10));
        log.decide(0);
        log.apply_decided(|_, _| applied_count += 1);
        assert_eq!((applied_count, log.applied_end()), (2, 2));
        assert_eq!(log.state_machine().value(Key(0)), Some(20));
        assert!(log.is_open(2) && !log.is_open(1) && !log.is_open(2 + log.limits.window));
    }

    #[test]
    fn empty_log_learns_decisions_beyond_its_first_window() {
        let mut ahead = decided(60);
        let last = 60 + ahead.limits.window - 1;
        ahead.insert(last, write(61, 7));
        ahead.decide(last);
        let entries: Vec<_> = ahead.entries_from(0).collect();

        let mut log = SlotLog::default();
        log.learn(
            NodeId(0),
            None,
            &entries,
            &mut Outbox::<crate::vote::coordinator::CoordinatorVote>::default(),
        );
        assert!(log.is_decided(last));
    }

    #[test]
    fn lagging_log_catches_up_from_snapshot_and_entries() {
        let log = decided(200);
        assert_eq!(
            (log.first_slot(), log.end()),
            (200 - log.limits.retained, 200)
        );
        assert_eq!(log.slot_content(0), SlotContent::Compacted);
        for prefix_len in [0, 10, 150, 200] {
            let mut lagging = decided(prefix_len);
            if let Some(snapshot) = log.snapshot_for(lagging.applied_end()) {
                assert!(lagging.install_snapshot(&snapshot));
                assert!(
                    !lagging.install_snapshot(&snapshot),
                    "a second install has no effect"
                );
            }
            for (slot, entry) in log.entries_from(lagging.applied_end()) {
                lagging.insert(slot, entry);
            }
            lagging.apply_decided(|_, _| {});
            assert_eq!(lagging.applied_end(), 200);
            assert_eq!(
                lagging.state_machine(),
                log.state_machine(),
                "starting from slot {prefix_len}"
            );
        }
    }
}
