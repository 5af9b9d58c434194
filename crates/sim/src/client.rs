//! The client state machine. A client has one outstanding request at a time, retries at other nodes
//! after a timeout, and follows redirects. Like a node, it performs no I/O and only returns what
//! should be done.

use std::collections::VecDeque;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId, Response};

/// After this many consecutive redirects, a client waits for its timeout.
const MAX_REDIRECTS: u8 = 3;

/// A client's state.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Client {
    pub id: ClientId,
    pub pending: Option<PendingRequest>,
    /// Commands that have not been sent yet, each with an optional target node.
    pub queued: VecDeque<(Command, Option<NodeId>)>,
    /// The number of matching responses that complete a request.
    replies_needed: u8,
    /// The responses to the pending request, if more than one is needed.
    replies: Vec<(NodeId, Response)>,
    /// The default target: the last node that served a request or was named in a redirect.
    preferred_node: NodeId,
    next_number: u32,
    /// The last value read from or written to each key, used as the expected value of generated
    /// swaps.
    last_values: [Option<u32>; Key::COUNT as usize],
}

/// A client's outstanding request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PendingRequest {
    pub id: RequestId,
    pub command: Command,
    pub node: NodeId,
    /// The number of attempts, including the current one.
    pub attempts: u32,
    /// The position in the round-robin of retries. Redirects do not change it, so two nodes that
    /// redirect to each other cannot trap the client.
    retry_cursor: NodeId,
    /// The number of redirects followed since the last timeout.
    redirects: u8,
    /// The request was resent or duplicated, so nodes may receive it more than once.
    maybe_duplicated: bool,
}

/// The action that the caller must take after a client step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ClientAction {
    /// Send the pending request and restart the timeout.
    Send,
    /// The node is busy: retry after a shortened timeout.
    RetrySoon,
    /// The request has finished: cancel the timeout and record the response.
    Complete(RequestId, Response),
    /// Do nothing.
    Wait,
}

impl Client {
    pub fn new(id: ClientId, preferred_node: NodeId) -> Client {
        Client {
            id,
            pending: None,
            queued: VecDeque::new(),
            replies_needed: 1,
            replies: Vec::new(),
            preferred_node,
            next_number: 1,
            last_values: [None; Key::COUNT as usize],
        }
    }

    /// Sets the number of matching responses that complete a request.
    pub fn with_replies_needed(mut self, replies: u8) -> Client {
        self.replies_needed = replies;
        self
    }

    pub fn enqueue(&mut self, command: Command, node: Option<NodeId>) {
        self.queued.push_back((command, node));
    }

    /// Starts the next queued request if the client is idle.
    pub fn start_next(&mut self) -> ClientAction {
        if self.pending.is_some() {
            return ClientAction::Wait;
        }
        let Some((command, node)) = self.queued.pop_front() else {
            return ClientAction::Wait;
        };
        let id = RequestId {
            client: self.id,
            number: self.next_number,
        };
        self.next_number += 1;
        self.replies.clear();
        let node = node.unwrap_or(self.preferred_node);
        self.pending = Some(PendingRequest {
            id,
            command,
            node,
            attempts: 1,
            retry_cursor: node,
            redirects: 0,
            maybe_duplicated: false,
        });
        ClientAction::Send
    }

    /// Handles a timeout by retrying at the next of `nodes`, in round-robin order.
    pub fn retry(&mut self, nodes: NodeSet) -> ClientAction {
        let Some(pending) = &mut self.pending else {
            return ClientAction::Wait;
        };
        let next = nodes.iter().find(|node| *node > pending.retry_cursor);
        pending.retry_cursor = next.or(nodes.iter().next()).unwrap_or(pending.retry_cursor);
        pending.node = pending.retry_cursor;
        pending.attempts += 1;
        pending.redirects = 0;
        pending.maybe_duplicated = true;
        ClientAction::Send
    }

    /// Records that the network duplicated the request, so one copy may succeed while another is
    /// rejected.
    pub fn mark_duplicated(&mut self, id: RequestId) {
        if let Some(pending) = self.pending.as_mut().filter(|pending| pending.id == id) {
            pending.maybe_duplicated = true;
        }
    }

    /// Handles a timeout of a request that is unsafe to resend. Its outcome stays unknown.
    pub fn give_up(&mut self, nodes: u8) -> ClientAction {
        match self.pending.take() {
            Some(pending) => {
                // The node may be down, so send the next request elsewhere.
                self.preferred_node = NodeId((pending.node.0 + 1) % nodes);
                ClientAction::Complete(pending.id, Response::Indeterminate)
            }
            None => ClientAction::Wait,
        }
    }

    /// Returns the last value that this client read from or wrote to the key.
    pub fn last_seen(&self, key: Key) -> Option<u32> {
        self.last_values[usize::from(key.0) % self.last_values.len()]
    }

    /// Turns a rejection into an unknown outcome if another copy of the request may have succeeded.
    /// For protocols in which a rejection only speaks for one node.
    pub fn qualify_rejection(&self, response: Response) -> Response {
        match self.pending {
            Some(pending) if pending.maybe_duplicated && response == Response::Failed => {
                Response::Indeterminate
            }
            _ => response,
        }
    }

    pub fn on_response(&mut self, from: NodeId, id: RequestId, response: Response) -> ClientAction {
        let Some(pending) = self.pending.as_mut().filter(|pending| pending.id == id) else {
            return ClientAction::Wait; // stale response to a finished request
        };
        let is_final = !matches!(response, Response::Redirect(_) | Response::Busy);
        if is_final && self.replies_needed > 1 {
            self.replies.retain(|(node, _)| *node != from);
            self.replies.push((from, response));
            let matching = self.replies.iter().filter(|(_, reply)| *reply == response);
            if matching.count() < self.replies_needed.into() {
                return ClientAction::Wait;
            }
        }
        match response {
            Response::Done { .. } | Response::Swapped { .. } => {
                self.preferred_node = from;
                self.record_value(response);
                self.pending = None;
                ClientAction::Complete(id, response)
            }
            Response::Failed | Response::Indeterminate => {
                self.pending = None;
                ClientAction::Complete(id, response)
            }
            // Ignore stale redirects from nodes other than the current target.
            Response::Redirect(to) if from == pending.node && pending.redirects < MAX_REDIRECTS => {
                pending.redirects += 1;
                pending.node = to;
                self.preferred_node = to;
                ClientAction::Send
            }
            Response::Busy if from == pending.node => ClientAction::RetrySoon,
            Response::Redirect(_) | Response::Busy => ClientAction::Wait,
        }
    }

    /// Remembers the value that the pending request read or wrote.
    fn record_value(&mut self, response: Response) {
        let Some(pending) = self.pending else { return };
        let (key, value) = match (pending.command, response) {
            (Command::Write { key, value }, _) => (key, Some(value)),
            (Command::Read { key }, Response::Done { value }) => (key, value),
            (Command::CompareAndSwap { key, to, .. }, Response::Swapped { succeeded: true }) => {
                (key, Some(to))
            }
            _ => return,
        };
        let index = usize::from(key.0) % self.last_values.len();
        self.last_values[index] = value;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WRITE: Command = Command::Write {
        key: Key(0),
        value: 7,
    };

    fn pending(client: &Client) -> (u8, u32) {
        let pending = client.pending.expect("a request is pending");
        (pending.node.0, pending.attempts)
    }

    #[test]
    fn retries_elsewhere_and_prefers_responding_node() {
        let mut client = Client::new(ClientId(0), NodeId(0));
        client.enqueue(WRITE, None);
        client.enqueue(WRITE, None);
        assert_eq!(client.start_next(), ClientAction::Send);
        assert_eq!(
            client.start_next(),
            ClientAction::Wait,
            "only one request may be pending"
        );
        assert_eq!(client.retry(NodeSet::all(5)), ClientAction::Send);
        assert_eq!(pending(&client), (1, 2));
        let id = client.pending.expect("a request is pending").id;
        assert_eq!(
            client.on_response(NodeId(1), id, Response::Redirect(NodeId(4))),
            ClientAction::Send
        );
        assert_eq!(pending(&client), (4, 2));
        assert_eq!(
            client.on_response(NodeId(0), id, Response::Redirect(NodeId(3))),
            ClientAction::Wait
        );
        let done = Response::Done { value: None };
        assert_eq!(
            client.on_response(NodeId(4), id, done),
            ClientAction::Complete(id, done)
        );
        assert_eq!(
            client.on_response(NodeId(4), id, done),
            ClientAction::Wait,
            "a duplicate response is ignored"
        );
        assert_eq!(client.start_next(), ClientAction::Send);
        assert_eq!(
            pending(&client),
            (4, 1),
            "the next request goes to the node that answered"
        );
    }

    #[test]
    fn rejection_of_repeated_request_is_unknown_outcome() {
        let mut client = Client::new(ClientId(0), NodeId(0));
        client.enqueue(WRITE, None);
        client.start_next();
        assert_eq!(client.qualify_rejection(Response::Failed), Response::Failed);
        client.retry(NodeSet::all(5));
        assert_eq!(
            client.qualify_rejection(Response::Failed),
            Response::Indeterminate
        );
        assert_eq!(client.qualify_rejection(Response::Busy), Response::Busy);

        let mut client = Client::new(ClientId(0), NodeId(0));
        client.enqueue(WRITE, None);
        client.start_next();
        client.mark_duplicated(client.pending.expect("a request is pending").id);
        assert_eq!(
            client.qualify_rejection(Response::Failed),
            Response::Indeterminate
        );
    }

    #[test]
    fn redirect_loop_is_bounded() {
        let mut client = Client::new(ClientId(0), NodeId(0));
        client.enqueue(WRITE, None);
        client.start_next();
        let id = client.pending.expect("a request is pending").id;
        let mut sent = 0;
        for i in 0..20 {
            let from = client.pending.expect("a request is pending").node;
            let to = NodeId(1 - i % 2);
            sent += u32::from(
                client.on_response(from, id, Response::Redirect(to)) == ClientAction::Send,
            );
        }
        assert_eq!(sent, u32::from(MAX_REDIRECTS));
    }

    #[test]
    fn retries_reach_all_nodes_despite_redirects() {
        let mut client = Client::new(ClientId(0), NodeId(0));
        client.enqueue(WRITE, None);
        client.start_next();
        let id = client.pending.expect("a request is pending").id;
        let mut contacted = vec![0];
        for _ in 0..4 {
            client.retry(NodeSet::all(5));
            let node = client.pending.expect("a request is pending").node;
            contacted.push(node.0);
            // Every node redirects to node 0, which never responds.
            client.on_response(node, id, Response::Redirect(NodeId(0)));
        }
        assert_eq!(contacted, [0, 1, 2, 3, 4]);
    }
}
