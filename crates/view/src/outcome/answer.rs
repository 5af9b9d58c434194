//! What a response tells its client. No other code classifies a response for the screen.

use quorate_core::op::{Command, Key, Response};
use quorate_run::{ClientOp, RequestState};

/// The conclusion with which a client stops waiting, whether a node has sent it or the client has timed out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Answer {
    Acknowledged,
    Swapped,
    /// The comparison of a compare-and-set has failed. The request was served, and has changed nothing.
    NotSwapped,
    Read {
        key: Key,
        value: Option<u32>,
    },
    Failed,
    /// The request may have taken effect, may do so later, or may never do so.
    Unknown,
}

impl Answer {
    /// Classifies a response to `command`. Returns `None` if it only tells the client to try again.
    pub fn new(command: Command, response: Response) -> Option<Answer> {
        Some(match (command, response) {
            (_, Response::Redirect(_) | Response::Busy) => return None,
            (Command::Read { key }, Response::Done { value }) => Answer::Read { key, value },
            (_, Response::Done { .. }) => Answer::Acknowledged,
            (_, Response::Swapped { succeeded: true }) => Answer::Swapped,
            (_, Response::Swapped { succeeded: false }) => Answer::NotSwapped,
            (_, Response::Failed) => Answer::Failed,
            (_, Response::Indeterminate) => Answer::Unknown,
        })
    }

    /// Returns the answer to a request, or `None` while its client is waiting.
    pub(crate) fn of_request(request: &RequestState) -> Option<Answer> {
        Answer::new(request.command, request.answered?.1)
    }

    /// Returns the answer to an operation of the client history, or `None` while its client is waiting.
    pub fn of_operation(operation: &ClientOp) -> Option<Answer> {
        Answer::new(operation.command, operation.answered?.1)
    }

    /// Returns whether the client knows that its request was carried out.
    pub(crate) fn is_served(self) -> bool {
        !matches!(self, Answer::Failed | Answer::Unknown)
    }
}
