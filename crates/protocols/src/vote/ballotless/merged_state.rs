//! The values that result from the decided slots.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use quorate_core::ids::ClientId;
use quorate_core::op::{Command, Key, LogCommand, RequestId};
use quorate_protocol_api::Slot;

/// The result of a set of decisions, independent of the order in which they are applied.
///
/// For each client and key, the write with the highest request number counts, at the earliest slot
/// in which it was decided. Among clients, the write in the latest slot wins.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct MergedState {
    writes: BTreeMap<(Key, ClientId), VersionedWrite>,
    /// The highest decided request number of each client.
    last_request: BTreeMap<ClientId, u32>,
}

/// A client's write to a key. The field order makes the winning write compare as the greatest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct VersionedWrite {
    number: u32,
    slot: Reverse<Slot>,
    value: u32,
}

impl MergedState {
    pub(super) fn has_served(&self, id: RequestId) -> bool {
        let latest = self.last_request.get(&id.client);
        latest.is_some_and(|number| *number >= id.number)
    }

    pub(super) fn value(&self, key: Key) -> Option<u32> {
        let clients = (key, ClientId(0))..=(key, ClientId(u8::MAX));
        let writes = self.writes.range(clients).map(|(_, write)| write);
        let last = writes.min_by_key(|write| (write.slot, Reverse(write.value)))?;
        Some(last.value)
    }

    pub(super) fn apply(&mut self, slot: Slot, log_command: LogCommand) {
        let Some(RequestId { client, number }) = log_command.request else {
            return;
        };
        let latest = self.last_request.entry(client).or_insert(number);
        *latest = number.max(*latest);
        if let Command::Write { key, value } = log_command.command {
            let slot = Reverse(slot);
            self.merge_write(
                (key, client),
                VersionedWrite {
                    number,
                    slot,
                    value,
                },
            );
        }
    }

    fn merge_write(&mut self, entry_key: (Key, ClientId), write: VersionedWrite) {
        let last = self.writes.entry(entry_key).or_insert(write);
        *last = write.max(*last);
    }

    pub(super) fn merge(&mut self, other: &MergedState) {
        for (&entry_key, &write) in &other.writes {
            self.merge_write(entry_key, write);
        }
        for (&client, &number) in &other.last_request {
            let latest = self.last_request.entry(client).or_insert(number);
            *latest = number.max(*latest);
        }
    }
}
