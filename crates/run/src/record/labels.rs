//! The table of message labels, which saves describing every message in every frame.

use std::cell::Ref;

use quorate_core::localized::LocalizedMsg;

use super::RecordedMessage;
use crate::Run;

/// When the table of message labels reaches this size, it is cleared. Its generation number then
/// changes, which invalidates the indices cached in messages.
const MAX_LABELS: usize = 2_048;

impl Run {
    /// Returns the table of message labels. Each in-flight message refers to its label by an index
    /// into this table.
    pub fn labels(&self) -> Ref<'_, [LocalizedMsg]> {
        Ref::map(self.labels.borrow(), |(_, table)| table.as_slice())
    }

    /// Returns the index of a message's label in the label table, inserting it if necessary.
    pub fn intern_label(
        &self,
        message: &RecordedMessage,
        describe: impl FnOnce() -> LocalizedMsg,
    ) -> u16 {
        let (generation, index) = message.label.get();
        let (current, table) = &mut *self.labels.borrow_mut();
        if generation == *current {
            return index;
        }
        let label = describe();
        let index = match table.iter().rposition(|known| *known == label) {
            Some(index) => index,
            None => {
                if table.len() >= MAX_LABELS {
                    table.clear();
                    *current = current.wrapping_add(1).max(1);
                }
                table.push(label);
                table.len() - 1
            }
        };
        message.label.set((*current, index as u16));
        index as u16
    }
}
