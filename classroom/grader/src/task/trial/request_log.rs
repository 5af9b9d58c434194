//! The requests of a run, kept to explain a history that is not linearizable.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_python::protocol::call_text;

/// The number of requests that an explanation lists.
const MAX_LISTED: usize = 6;

/// The requests in the order of their responses. One that has none stays where it was sent.
#[derive(Default)]
pub(super) struct RequestLog(Vec<Request>);

struct Request {
    id: RequestId,
    command: Command,
    response: Option<Response>,
}

impl RequestLog {
    pub fn on_invoke(&mut self, id: RequestId, command: Command) {
        self.0.push(Request {
            id,
            command,
            response: None,
        });
    }

    pub fn on_response(&mut self, id: RequestId, response: Response) {
        if let Some(index) = self.0.iter().rposition(|request| request.id == id) {
            self.0[index].response = Some(response);
            self.0[index..].rotate_left(1);
        }
    }

    /// Adds the latest requests for `key` to `reason`.
    pub fn explain(&self, reason: LocalizedMsg, key: Key) -> LocalizedMsg {
        let requests = self.0.iter().rev();
        let list = requests
            .filter(|request| request.command.key() == Some(key))
            .take(MAX_LISTED)
            .map(Request::describe)
            .reduce(|later, earlier| msg!("grader.history.list", first = earlier, second = later));
        match list {
            Some(list) => msg!(
                "grader.history",
                reason = reason,
                key = key.letter().to_string(),
                requests = list
            ),
            None => reason,
        }
    }
}

impl Request {
    /// Describes the request as the program sees it: "A's `swap('x', None, 4)` returned `True`".
    fn describe(&self) -> LocalizedMsg {
        let client = self.id.client;
        let call = call_text(self.command);
        let result = match (self.command, self.response) {
            (Command::Read { .. }, Some(Response::Done { value })) => {
                value.map_or("None".to_owned(), |value| value.to_string())
            }
            (_, Some(Response::Done { .. } | Response::Swapped { succeeded: true })) => {
                "True".to_owned()
            }
            (_, Some(Response::Failed | Response::Swapped { succeeded: false })) => {
                "False".to_owned()
            }
            _ => return msg!("grader.history.open", client = client, call = call),
        };
        msg!(
            "grader.history.returned",
            client = client,
            call = call,
            result = result
        )
    }
}
