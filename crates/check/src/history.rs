//! Client operations, and the definition of a stale read.
//!
//! This judges each read on its own, which suits captions. `consistency` judges the history as a
//! whole, and stops at its first violation.

use quorate_core::ids::Micros;
use quorate_core::op::{Command, RequestId, Response};

/// A client's request and its outcome.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ClientOperation {
    pub id: RequestId,
    pub command: Command,
    pub invoked_at: Micros,
    /// The time and content of the response, once it has arrived.
    pub answered: Option<(Micros, Response)>,
}

impl ClientOperation {
    /// Returns the time at which the client was told that the operation succeeded.
    pub fn acknowledged_at(&self) -> Option<Micros> {
        match self.answered? {
            (at, Response::Done { .. }) => Some(at),
            _ => None,
        }
    }

    /// Returns the value that a plain write sets or that a read returned.
    pub fn value(&self) -> Option<u32> {
        match (self.command, self.answered) {
            (Command::Write { value, .. }, _) => Some(value),
            (Command::Read { .. }, Some((_, Response::Done { value }))) => value,
            _ => None,
        }
    }

    pub fn is_successful_read(&self) -> bool {
        matches!(self.command, Command::Read { .. }) && self.acknowledged_at().is_some()
    }

    /// Returns the operations of `history` that make this a *stale read*: they wrote or read
    /// another value, after the returned value had been written and before this read began.
    pub fn missed_operations<'a>(
        &'a self,
        history: &'a [ClientOperation],
    ) -> impl DoubleEndedIterator<Item = &'a ClientOperation> {
        let written_by = self.result_written_by(history);
        history.iter().filter(move |other| {
            written_by.is_some_and(|written_by| written_by <= other.invoked_at)
                && other
                    .acknowledged_at()
                    .is_some_and(|at| at <= self.invoked_at)
                && other.command.key() == self.command.key()
                && other
                    .value()
                    .is_some_and(|value| Some(value) != self.value())
        })
    }

    /// Returns the last acknowledged write that this read missed.
    pub fn missed_write(&self, history: &[ClientOperation]) -> Option<Command> {
        let mut missed = self.missed_operations(history).map(|other| other.command);
        missed.rfind(|command| command.is_write())
    }

    /// Returns a time after which no operation can have written the result of this read.
    fn result_written_by(&self, history: &[ClientOperation]) -> Option<Micros> {
        if !self.is_successful_read() {
            return None;
        }
        let Some(result) = self.value() else {
            return Some(Micros::ZERO);
        };
        let may_write_result = |other: &&ClientOperation| match other.command {
            _ if other.command.key() != self.command.key() => false,
            Command::Write { value, .. } | Command::CompareAndSwap { to: value, .. } => {
                value == result
            }
            Command::Append { digit, .. } => digit == result % 10,
            _ => false,
        };
        let mut latest = None;
        for write in history.iter().filter(may_write_result) {
            // A write whose outcome is unknown may take effect at any time. So may one that has
            // supposedly failed, since its value was read.
            let (at, Response::Done { .. } | Response::Swapped { .. }) = write.answered? else {
                return None;
            };
            latest = latest.max(Some(at));
        }
        latest
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::ClientId;
    use quorate_core::op::Key;

    use super::*;

    const X: Key = Key(0);
    const DONE: Response = Response::Done { value: None };

    fn operation(command: Command, (from, to): (u64, u64), response: Response) -> ClientOperation {
        ClientOperation {
            id: RequestId {
                client: ClientId(0),
                number: 1,
            },
            command,
            invoked_at: Micros(from),
            answered: Some((Micros(to), response)),
        }
    }

    fn write(value: u32, span: (u64, u64)) -> ClientOperation {
        operation(Command::Write { key: X, value }, span, DONE)
    }

    fn read(value: Option<u32>, span: (u64, u64)) -> ClientOperation {
        operation(Command::Read { key: X }, span, Response::Done { value })
    }

    /// Returns the values missed by a read of `result` from time 10 to 11.
    fn missed(history: &[ClientOperation], result: Option<u32>) -> Vec<u32> {
        let read = read(result, (10, 11));
        let missed = read.missed_operations(history);
        missed.filter_map(ClientOperation::value).collect()
    }

    #[test]
    fn read_of_an_overwritten_value_is_stale() {
        let history = [write(1, (0, 5)), write(2, (5, 10))];
        assert_eq!(missed(&history, None), [1, 2]);
        assert_eq!(missed(&history, Some(1)), [2]);
        assert!(missed(&history, Some(2)).is_empty());
    }

    #[test]
    fn read_may_miss_a_concurrent_write_until_another_read_has_seen_it() {
        let history = [write(1, (0, 1)), write(2, (2, 20)), read(Some(2), (3, 4))];
        assert!(missed(&history[..2], Some(1)).is_empty());
        assert_eq!(missed(&history, Some(1)), [2]);
        assert_eq!(read(Some(1), (10, 11)).missed_write(&history), None);
    }

    #[test]
    fn read_is_not_stale_if_its_value_may_have_been_written_last() {
        let old = Command::Write { key: X, value: 21 };
        for rival in [
            write(21, (0, 3)),
            operation(old, (0, 1), Response::Indeterminate),
            operation(old, (0, 1), Response::Failed),
            operation(Command::Append { key: X, digit: 1 }, (5, 6), DONE),
            operation(
                Command::CompareAndSwap {
                    key: X,
                    from: Some(2),
                    to: 21,
                },
                (5, 6),
                Response::Swapped { succeeded: true },
            ),
        ] {
            let history = [write(21, (0, 1)), write(2, (2, 4)), rival];
            assert_eq!(missed(&history[..2], Some(21)), [2]);
            assert!(missed(&history, Some(21)).is_empty(), "{rival:?}");
        }
    }

    #[test]
    fn other_keys_are_ignored() {
        let other = Command::Write {
            key: Key(1),
            value: 1,
        };
        assert!(missed(&[operation(other, (0, 1), DONE)], None).is_empty());
    }
}
