//! The client state machine. A client has one outstanding request at a time, retries at other nodes
//! after a timeout, and follows redirects. Like a node, it performs no I/O and only returns what
//! should be done.

use std::collections::VecDeque;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId, Response};

/// After this many consecutive redirects, a client waits for its timeout.
const HINTS_MAX: u8 = 3;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Client {
    pub id: ClientId,
    pub asking: Option<Asking>,
    /// Commands that have not been sent yet, each with an optional target node.
    pub queued: VecDeque<(Command, Option<NodeId>)>,
    /// The number of matching responses that complete a request.
    answers_needed: u8,
    /// The responses to the pending request, if more than one is needed.
    answers: Vec<(NodeId, Response)>,
    /// The default target: the last node that served a request or was named in a redirect.
    favourite: NodeId,
    next_number: u32,
    /// The last value read from or written to each key, used as the expected value of generated
    /// swaps.
    seen: [Option<u32>; Key::COUNT as usize],
}

/// A client's outstanding request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Asking {
    pub id: RequestId,
    pub command: Command,
    pub node: NodeId,
    /// The number of attempts, including the current one.
    pub tries: u32,
    /// The position in the round-robin of retries. Redirects do not change it, so two nodes that
    /// redirect to each other cannot trap the client.
    turn: NodeId,
    /// The number of redirects followed since the last timeout.
    hints: u8,
    /// The request was resent or duplicated, so nodes may receive it more than once.
    repeated: bool,
}

/// What the caller must do after a client step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Wish {
    /// Send the pending request and restart the timeout.
    Ask,
    /// The node is busy: retry after a shortened timeout.
    Soon,
    /// The request has finished: cancel the timeout and record the response.
    Settled(RequestId, Response),
    /// Do nothing.
    Wait,
}

impl Client {
    pub fn new(id: ClientId, favourite: NodeId) -> Client {
        Client {
            id,
            asking: None,
            queued: VecDeque::new(),
            answers_needed: 1,
            answers: Vec::new(),
            favourite,
            next_number: 1,
            seen: [None; Key::COUNT as usize],
        }
    }

    /// Sets the number of matching responses that complete a request.
    pub fn needing(mut self, answers: u8) -> Client {
        self.answers_needed = answers;
        self
    }

    pub fn want(&mut self, command: Command, node: Option<NodeId>) {
        self.queued.push_back((command, node));
    }

    /// Starts the next queued request if the client is idle.
    pub fn begin(&mut self) -> Wish {
        if self.asking.is_some() {
            return Wish::Wait;
        }
        let Some((command, node)) = self.queued.pop_front() else {
            return Wish::Wait;
        };
        let id = RequestId {
            client: self.id,
            number: self.next_number,
        };
        self.next_number += 1;
        self.answers.clear();
        let node = node.unwrap_or(self.favourite);
        self.asking = Some(Asking {
            id,
            command,
            node,
            tries: 1,
            turn: node,
            hints: 0,
            repeated: false,
        });
        Wish::Ask
    }

    /// Handles a timeout by retrying at the next of `nodes`, in round-robin order.
    pub fn retry(&mut self, nodes: NodeSet) -> Wish {
        let Some(asking) = &mut self.asking else {
            return Wish::Wait;
        };
        let next = nodes.iter().find(|node| *node > asking.turn);
        asking.turn = next.or(nodes.iter().next()).unwrap_or(asking.turn);
        asking.node = asking.turn;
        asking.tries += 1;
        asking.hints = 0;
        asking.repeated = true;
        Wish::Ask
    }

    /// Records that the network duplicated the request, so one copy may succeed while another is
    /// rejected.
    pub fn doubled(&mut self, id: RequestId) {
        if let Some(asking) = self.asking.as_mut().filter(|asking| asking.id == id) {
            asking.repeated = true;
        }
    }

    /// Handles a timeout of a request that is unsafe to resend. Its outcome stays unknown.
    pub fn give_up(&mut self, nodes: u8) -> Wish {
        match self.asking.take() {
            Some(asking) => {
                // The node may be down, so send the next request elsewhere.
                self.favourite = NodeId((asking.node.0 + 1) % nodes);
                Wish::Settled(asking.id, Response::Unsure)
            }
            None => Wish::Wait,
        }
    }

    /// Returns the last value that this client read from or wrote to the key.
    pub fn last_seen(&self, key: Key) -> Option<u32> {
        self.seen[usize::from(key.0) % self.seen.len()]
    }

    /// Turns a rejection into an unknown outcome if another copy of the request may have succeeded.
    /// For protocols in which a rejection only speaks for one node.
    pub fn doubt(&self, response: Response) -> Response {
        match self.asking {
            Some(asking) if asking.repeated && response == Response::Failed => Response::Unsure,
            _ => response,
        }
    }

    pub fn hear(&mut self, from: NodeId, id: RequestId, response: Response) -> Wish {
        let Some(asking) = self.asking.as_mut().filter(|asking| asking.id == id) else {
            return Wish::Wait; // stale response to a finished request
        };
        let settles = !matches!(response, Response::Redirect(_) | Response::Busy);
        if settles && self.answers_needed > 1 {
            self.answers.retain(|(node, _)| *node != from);
            self.answers.push((from, response));
            let same = self
                .answers
                .iter()
                .filter(|(_, answer)| *answer == response);
            if same.count() < self.answers_needed.into() {
                return Wish::Wait;
            }
        }
        match response {
            Response::Done { .. } | Response::Swapped { .. } => {
                self.favourite = from;
                self.note_seen(response);
                self.asking = None;
                Wish::Settled(id, response)
            }
            Response::Failed | Response::Unsure => {
                self.asking = None;
                Wish::Settled(id, response)
            }
            // Ignore stale redirects from nodes other than the current target.
            Response::Redirect(to) if from == asking.node && asking.hints < HINTS_MAX => {
                asking.hints += 1;
                asking.node = to;
                self.favourite = to;
                Wish::Ask
            }
            Response::Busy if from == asking.node => Wish::Soon,
            Response::Redirect(_) | Response::Busy => Wish::Wait,
        }
    }
}

impl Client {
    fn note_seen(&mut self, response: Response) {
        let Some(asking) = self.asking else { return };
        let (key, value) = match (asking.command, response) {
            (Command::Write { key, value }, _) => (key, Some(value)),
            (Command::Read { key }, Response::Done { value }) => (key, value),
            (Command::Swap { key, to, .. }, Response::Swapped { worked: true }) => (key, Some(to)),
            _ => return,
        };
        let place = usize::from(key.0) % self.seen.len();
        self.seen[place] = value;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WRITE: Command = Command::Write {
        key: Key(0),
        value: 7,
    };

    fn asking(client: &Client) -> (u8, u32) {
        let asking = client.asking.expect("a request is pending");
        (asking.node.0, asking.tries)
    }

    #[test]
    fn it_asks_again_elsewhere_and_remembers_who_answered() {
        let mut client = Client::new(ClientId(0), NodeId(0));
        client.want(WRITE, None);
        client.want(WRITE, None);
        assert_eq!(client.begin(), Wish::Ask);
        assert_eq!(
            client.begin(),
            Wish::Wait,
            "only one request may be pending"
        );
        assert_eq!(client.retry(NodeSet::all(5)), Wish::Ask);
        assert_eq!(asking(&client), (1, 2));
        let id = client.asking.expect("a request is pending").id;
        assert_eq!(
            client.hear(NodeId(1), id, Response::Redirect(NodeId(4))),
            Wish::Ask
        );
        assert_eq!(asking(&client), (4, 2));
        assert_eq!(
            client.hear(NodeId(0), id, Response::Redirect(NodeId(3))),
            Wish::Wait
        );
        let done = Response::Done { value: None };
        assert_eq!(client.hear(NodeId(4), id, done), Wish::Settled(id, done));
        assert_eq!(
            client.hear(NodeId(4), id, done),
            Wish::Wait,
            "a duplicate response is ignored"
        );
        assert_eq!(client.begin(), Wish::Ask);
        assert_eq!(
            asking(&client),
            (4, 1),
            "the next request goes to the node that answered"
        );
    }

    #[test]
    fn a_refusal_says_nothing_of_what_was_asked_before() {
        let mut client = Client::new(ClientId(0), NodeId(0));
        client.want(WRITE, None);
        client.begin();
        assert_eq!(client.doubt(Response::Failed), Response::Failed);
        client.retry(NodeSet::all(5));
        assert_eq!(client.doubt(Response::Failed), Response::Unsure);
        assert_eq!(client.doubt(Response::Busy), Response::Busy);

        let mut client = Client::new(ClientId(0), NodeId(0));
        client.want(WRITE, None);
        client.begin();
        client.doubled(client.asking.expect("a request is pending").id);
        assert_eq!(client.doubt(Response::Failed), Response::Unsure);
    }

    #[test]
    fn hints_do_not_lead_it_in_circles() {
        let mut client = Client::new(ClientId(0), NodeId(0));
        client.want(WRITE, None);
        client.begin();
        let id = client.asking.expect("a request is pending").id;
        let mut sent = 0;
        for i in 0..20 {
            let from = client.asking.expect("a request is pending").node;
            let to = NodeId(1 - i % 2);
            sent += u32::from(client.hear(from, id, Response::Redirect(to)) == Wish::Ask);
        }
        assert_eq!(sent, u32::from(HINTS_MAX));
    }

    #[test]
    fn hints_do_not_keep_it_from_asking_everybody() {
        let mut client = Client::new(ClientId(0), NodeId(0));
        client.want(WRITE, None);
        client.begin();
        let id = client.asking.expect("a request is pending").id;
        let mut asked = vec![0];
        for _ in 0..4 {
            client.retry(NodeSet::all(5));
            let node = client.asking.expect("a request is pending").node;
            asked.push(node.0);
            // Every node redirects to node 0, which never responds.
            client.hear(node, id, Response::Redirect(NodeId(0)));
        }
        assert_eq!(asked, [0, 1, 2, 3, 4]);
    }
}
