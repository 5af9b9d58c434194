//! The replicated key-value state machine, with client sessions.
//!
//! Nodes that apply the same commands in the same order reach the same state and produce the same
//! responses, so any leader can answer a client. A request can be decided twice, if its client
//! retries or a new leader proposes it again. Sessions ensure that it takes effect only once.

use quorate_core::ids::ClientId;
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

/// Exclusive upper bound on a value to which a digit is appended, so that it fits on screen.
const DIGITS_MAX: u32 = 1_000_000_000;

/// The values of all keys and the client sessions. Its size is bounded by the numbers of keys and
/// clients.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Store {
    values: [Option<u32>; Key::COUNT as usize],
    /// Each client's latest applied request number and its response, sorted by client.
    answers: Vec<(ClientId, u32, Response)>,
    /// Requests are not deduplicated, so a retried request can take effect twice.
    forgets: bool,
}

impl Store {
    pub fn with_sessions(sessions: bool) -> Store {
        Store {
            forgets: !sessions,
            ..Store::default()
        }
    }

    pub fn has_sessions(&self) -> bool {
        !self.forgets
    }

    /// Applies the next log entry and returns the response for its client.
    ///
    /// A duplicate changes nothing and yields the cached response. Returns `None` if no client is
    /// waiting: for a no-op, or for a request superseded by a later one from the same client.
    pub fn apply(&mut self, decree: Decree) -> Option<Response> {
        let id = decree.request?;
        if self.forgets {
            return Some(self.execute(decree.command));
        }
        if self.answered(id).is_some() || self.is_past(id) {
            return self.answered(id);
        }
        let response = self.execute(decree.command);
        self.settle(id, response);
        Some(response)
    }

    /// Records `response` in the client's session without executing anything.
    pub fn settle(&mut self, id: RequestId, response: Response) {
        let answer = (id.client, id.number, response);
        match self.place(id.client) {
            Ok(at) => {
                debug_assert!(
                    self.answers[at].1 < id.number,
                    "a client's requests complete in order"
                );
                self.answers[at] = answer;
            }
            Err(at) => self.answers.insert(at, answer),
        }
    }

    pub fn value(&self, key: Key) -> Option<u32> {
        self.values[place(key)]
    }

    /// Returns the cached response if `id` is its client's latest applied request.
    pub fn answered(&self, id: RequestId) -> Option<Response> {
        let (_, number, response) = self.answers[self.place(id.client).ok()?];
        (number == id.number).then_some(response)
    }

    /// Returns whether a later request from the same client has been applied.
    pub fn is_past(&self, id: RequestId) -> bool {
        self.place(id.client)
            .is_ok_and(|at| self.answers[at].1 > id.number)
    }

    /// Executes a command without deduplication.
    pub fn execute(&mut self, command: Command) -> Response {
        match command {
            Command::Nothing | Command::Members { .. } => Response::Done { value: None },
            Command::Read { key } => Response::Done {
                value: self.values[place(key)],
            },
            Command::Write { key, value } => {
                self.values[place(key)] = Some(value);
                Response::Done { value: None }
            }
            Command::Swap { key, from, to } => {
                let cell = &mut self.values[place(key)];
                let worked = *cell == from;
                if worked {
                    *cell = Some(to);
                }
                Response::Swapped { worked }
            }
            Command::Append { key, digit } => {
                let cell = &mut self.values[place(key)];
                match cell.unwrap_or_default().checked_mul(10) {
                    // Appending to 0 would need a leading zero, which a number cannot represent.
                    _ if *cell == Some(0) => Response::Failed,
                    Some(shifted) if shifted < DIGITS_MAX => {
                        *cell = Some(shifted + digit.clamp(1, 9));
                        Response::Done { value: None }
                    }
                    _ => Response::Failed,
                }
            }
        }
    }

    fn place(&self, client: ClientId) -> Result<usize, usize> {
        self.answers
            .binary_search_by_key(&client, |&(client, ..)| client)
    }
}

fn place(key: Key) -> usize {
    usize::from(key.0 % Key::COUNT)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_are_appended_until_there_is_no_room() {
        let mut store = Store::default();
        let append = |digit| Command::Append { key: X, digit };
        let done = Some(Response::Done { value: None });
        for number in 1..=9 {
            assert_eq!(store.apply(decree(0, number, append(number))), done);
        }
        assert_eq!(store.value(X), Some(123_456_789));
        assert_eq!(
            store.apply(decree(0, 10, append(1))),
            Some(Response::Failed)
        );
        let zero = Command::Write { key: X, value: 0 };
        store.apply(decree(0, 11, zero));
        assert_eq!(
            store.apply(decree(0, 12, append(1))),
            Some(Response::Failed)
        );
        assert_eq!(store.value(X), Some(0), "a failed append has no effect");
    }

    const X: Key = Key(0);

    fn decree(client: u8, number: u32, command: Command) -> Decree {
        let request = Some(RequestId {
            client: ClientId(client),
            number,
        });
        Decree { request, command }
    }

    #[test]
    fn commands_do_what_they_say() {
        let mut store = Store::default();
        let done = |value| Some(Response::Done { value });
        let swapped = |worked| Some(Response::Swapped { worked });
        let swap = |from, to| Command::Swap { key: X, from, to };
        let table = [
            (Command::Read { key: X }, done(None), None),
            (swap(Some(1), 2), swapped(false), None),
            (swap(None, 1), swapped(true), Some(1)),
            (Command::Write { key: X, value: 7 }, done(None), Some(7)),
            (swap(Some(1), 2), swapped(false), Some(7)),
            (swap(Some(7), 8), swapped(true), Some(8)),
            (Command::Read { key: X }, done(Some(8)), Some(8)),
        ];
        for (number, (command, response, value)) in (1..).zip(table) {
            let answer = store.apply(decree(0, number, command));
            assert_eq!((answer, store.value(X)), (response, value), "{command:?}");
        }
        assert_eq!(store.apply(Decree::GAP), None);
    }

    #[test]
    fn a_request_takes_effect_once_however_often_it_is_decided() {
        let mut store = Store::default();
        let first = decree(
            3,
            1,
            Command::Swap {
                key: X,
                from: None,
                to: 5,
            },
        );
        let worked = Some(Response::Swapped { worked: true });
        assert_eq!(store.apply(first), worked);
        let kept = store.clone();
        assert_eq!(
            store.apply(first),
            worked,
            "a duplicate gets the cached response"
        );
        assert_eq!(store, kept);
        let id = first.request.expect("the entry has a request id");
        assert_eq!(store.answered(id), worked);

        // Request numbers are per client, so this is not a duplicate.
        store.apply(decree(1, 1, Command::Write { key: X, value: 6 }));
        assert_eq!(store.value(X), Some(6));

        // The old request is decided again after a later one from the same client.
        store.apply(decree(3, 4, Command::Read { key: X }));
        assert_eq!(store.apply(first), None);
        assert!(store.is_past(id) && store.answered(id).is_none());
        assert_eq!(store.value(X), Some(6));
    }
}
