//! What a response tells its client. No other code classifies a response for the screen.

use quorate_core::op::{Command, Key, Response};
use quorate_protocol_api::Protocol as _;
use quorate_run::{ClientOp, RequestState, Run};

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

/// What a client that has stopped waiting has made of the cluster's reply.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Reception {
    /// The client has timed out, and ignores any reply.
    Ignored,
    /// The client believes this response, even if it was forged.
    Believed(Response),
}

impl Reception {
    /// Returns `None` while the client is waiting, or if the reply only says that the outcome is unknown. `reply`
    /// is the last response that an honest node has sent.
    pub(crate) fn of(
        run: &Run,
        request: &RequestState,
        reply: Option<Response>,
    ) -> Option<Reception> {
        let (_, response) = request.answered?;
        let timeouts = [
            Response::Indeterminate,
            run.protocol().capabilities().timed_out_write,
        ];
        match response {
            _ if timeouts.contains(&response) && reply != Some(response) => {
                Some(Reception::Ignored)
            }
            Response::Indeterminate => None,
            _ => Some(Reception::Believed(response)),
        }
    }
}
