//! Tests of retries and redirects.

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
    client.enqueue(QueuedRequest::new(WRITE));
    client.enqueue(QueuedRequest::new(WRITE));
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
    client.enqueue(QueuedRequest::new(WRITE));
    client.start_next();
    assert_eq!(
        client.rejection_to_indeterminate_if_duplicated(Response::Failed),
        Response::Failed
    );
    client.retry(NodeSet::all(5));
    assert_eq!(
        client.rejection_to_indeterminate_if_duplicated(Response::Failed),
        Response::Indeterminate
    );
    assert_eq!(
        client.rejection_to_indeterminate_if_duplicated(Response::Busy),
        Response::Busy
    );

    let mut client = Client::new(ClientId(0), NodeId(0));
    client.enqueue(QueuedRequest::new(WRITE));
    client.start_next();
    client.mark_duplicated(client.pending.expect("a request is pending").id);
    assert_eq!(
        client.rejection_to_indeterminate_if_duplicated(Response::Failed),
        Response::Indeterminate
    );
}

#[test]
fn redirect_loop_is_bounded() {
    let mut client = Client::new(ClientId(0), NodeId(0));
    client.enqueue(QueuedRequest::new(WRITE));
    client.start_next();
    let id = client.pending.expect("a request is pending").id;
    let mut sent = 0;
    for i in 0..20 {
        let from = client.pending.expect("a request is pending").node;
        let to = NodeId(1 - i % 2);
        sent +=
            u32::from(client.on_response(from, id, Response::Redirect(to)) == ClientAction::Send);
    }
    assert_eq!(sent, u32::from(MAX_REDIRECTS));
}

#[test]
fn retries_reach_all_nodes_despite_redirects() {
    let mut client = Client::new(ClientId(0), NodeId(0));
    client.enqueue(QueuedRequest::new(WRITE));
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
