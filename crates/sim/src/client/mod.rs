//! The client state machine. A client has one outstanding request at a time, retries at other nodes
//! after a timeout, and follows redirects. Like a node, it performs no I/O and only returns what
//! should be done.

use std::collections::VecDeque;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId, Response};

/// After this many consecutive redirects, a client waits for its timeout.
const MAX_REDIRECTS: u8 = 3;

/// A request that is never retried is still sent again after a node refuses it, at most this many
/// times. The limit leaves enough time for an election with a split vote.
const MAX_REFUSALS: u8 = 12;

/// A client's behavior when a request gets no response in time.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum RetryPolicy {
    /// Resend the request to other nodes, if the protocol makes that safe.
    UntilAnswered,
    /// Give up and leave the outcome unknown.
    Never,
}

/// A request that has not been sent yet.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct QueuedRequest {
    pub command: Command,
    /// The node to send it to, or `None` for the client's preferred node.
    pub node: Option<NodeId>,
    /// The replicas that the client has chosen, if it has.
    pub replicas: Option<NodeSet>,
    pub retry_policy: RetryPolicy,
}

impl QueuedRequest {
    /// Creates a request for the client's preferred node, which is retried until it is answered.
    pub fn new(command: Command) -> QueuedRequest {
        QueuedRequest {
            command,
            node: None,
            replicas: None,
            retry_policy: RetryPolicy::UntilAnswered,
        }
    }
}

/// A client's state.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Client {
    pub id: ClientId,
    pub pending: Option<PendingRequest>,
    pub queued: VecDeque<QueuedRequest>,
    /// The number of matching responses that complete a request.
    replies_needed: u8,
    /// The responses to the pending request, if more than one is needed.
    replies: Vec<(NodeId, Response)>,
    /// The default target: the last node that served a request or was named in a redirect.
    preferred_node: NodeId,
    /// The sequence number of the next request.
    next_number: u32,
    /// The last value that this client read from or wrote to each key. A generated compare-and-swap
    /// uses it as the expected value.
    last_values: [Option<u32>; Key::COUNT as usize],
}

/// A client's outstanding request.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PendingRequest {
    pub id: RequestId,
    pub command: Command,
    pub node: NodeId,
    /// The replicas that the client has chosen, if it has.
    pub replicas: Option<NodeSet>,
    /// The number of attempts, including the current one.
    pub attempts: u32,
    /// The position in the round-robin of retries. Redirects do not change it, so two nodes that
    /// redirect to each other cannot trap the client.
    retry_cursor: NodeId,
    /// The number of redirects followed since the last timeout.
    redirects: u8,
    /// The request was resent or duplicated, so nodes may receive it more than once.
    maybe_duplicated: bool,
    pub retry_policy: RetryPolicy,
    /// The node refused the request, so sending it again cannot execute it twice. Tracked only for
    /// [`RetryPolicy::Never`].
    is_refused: bool,
    /// The number of times that the request was sent again after a refusal.
    refusals: u8,
}

impl PendingRequest {
    /// Returns whether the request was refused and may be sent again.
    pub(crate) fn should_ask_again(&self) -> bool {
        self.is_refused && self.refusals < MAX_REFUSALS
    }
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

    pub fn enqueue(&mut self, request: QueuedRequest) {
        self.queued.push_back(request);
    }

    /// Returns the node that gets the next request, unless that names another.
    pub fn preferred_node(&self) -> NodeId {
        self.preferred_node
    }

    /// Starts the next queued request if the client is idle.
    pub fn start_next(&mut self) -> ClientAction {
        if self.pending.is_some() {
            return ClientAction::Wait;
        }
        let Some(QueuedRequest {
            command,
            node,
            replicas,
            retry_policy,
        }) = self.queued.pop_front()
        else {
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
            replicas,
            attempts: 1,
            retry_cursor: node,
            redirects: 0,
            maybe_duplicated: false,
            retry_policy,
            is_refused: false,
            refusals: 0,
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

    /// Sends a refused request to `node`. This is not a new attempt, since no node has accepted it.
    pub(crate) fn ask_again(&mut self, node: NodeId) -> ClientAction {
        let Some(pending) = &mut self.pending else {
            return ClientAction::Wait;
        };
        pending.node = node;
        pending.redirects = 0;
        pending.is_refused = false;
        pending.refusals += 1;
        ClientAction::Send
    }

    /// Records that the network duplicated the request, so one copy may succeed while another is
    /// rejected.
    pub fn mark_duplicated(&mut self, id: RequestId) {
        if let Some(pending) = self.pending.as_mut().filter(|pending| pending.id == id) {
            pending.maybe_duplicated = true;
        }
    }

    /// Handles a timeout of a request that is unsafe to resend. The outcome of a read stays unknown,
    /// and that of a write is taken to be `timed_out_write`.
    pub fn give_up(&mut self, nodes: u8, timed_out_write: Response) -> ClientAction {
        match self.pending.take() {
            Some(pending) => {
                // The node may be down, so send the next request elsewhere.
                self.preferred_node = NodeId((pending.node.0 + 1) % nodes);
                let response = if pending.command.is_write() {
                    timed_out_write
                } else {
                    Response::Indeterminate
                };
                ClientAction::Complete(pending.id, response)
            }
            None => ClientAction::Wait,
        }
    }

    /// Returns the last value that this client read from or wrote to the key.
    pub fn last_seen(&self, key: Key) -> Option<u32> {
        self.last_values[usize::from(key.0) % self.last_values.len()]
    }

    /// Turns a rejection into an unknown outcome if another copy of the request may have succeeded.
    /// This is needed for protocols in which one node may reject a request that another node
    /// executes.
    pub fn rejection_to_indeterminate_if_duplicated(&self, response: Response) -> Response {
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
            Response::Busy if from == pending.node => {
                pending.is_refused = pending.retry_policy == RetryPolicy::Never;
                ClientAction::RetrySoon
            }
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
mod tests;
