//! Requests whose client chooses the replicas.

use std::assert_matches;

use super::*;

const CLIENT: ClientId = ClientId(0);
const READ: Command = Command::Read { key: X };
const WRITE: Command = Command::Write { key: X, value: 7 };

/// Returns the nodes with these one-based numbers.
fn nodes(labels: &[u8]) -> NodeSet {
    labels.iter().map(|label| NodeId(label - 1)).collect()
}

impl TestCluster {
    /// Sends a request and runs until all retries are over. Returns every node that was sent a query,
    /// every node that was sent a store, and the client's result.
    fn send_to(
        &mut self,
        node: Option<NodeId>,
        command: Command,
        chosen: &[u8],
    ) -> (Vec<u32>, Vec<u32>, Response) {
        self.act(Action::RequestOnce {
            client: CLIENT,
            node,
            command,
            replicas: Some(nodes(chosen)),
        });
        let mut queried = Vec::new();
        let mut stored = Vec::new();
        for round in 0..20_000 {
            let last = self.harness.history.last();
            if round >= 400 && last.is_some_and(|request| request.answered.is_some()) {
                break;
            }
            self.run_ms(5);
            queried.extend(self.recipients(|message| matches!(message, Message::Query { .. })));
            stored.extend(self.recipients(|message| matches!(message, Message::Store { .. })));
        }
        for recipients in [&mut queried, &mut stored] {
            recipients.sort_unstable();
            recipients.dedup();
        }
        let last = self.harness.history.last().expect("a request was sent");
        (queried, stored, last.answered.expect("it has ended").1)
    }
}

const DONE: Response = Response::Done { value: None };

#[test]
fn write_is_stored_only_on_the_chosen_replicas_after_an_ordinary_query() {
    let mut cluster = TestCluster::new(Register::atomic(5));
    let sent = cluster.send_to(Some(NodeId(0)), WRITE, &[2, 4, 5]);
    assert_eq!(sent, (vec![2, 3, 4, 5], vec![2, 4, 5], DONE));
    assert_eq!(cluster.stored_values(), [0, 7, 0, 7, 7]);
}

#[test]
fn all_chosen_replicas_are_contacted_whatever_the_selection() {
    let mut cluster = TestCluster::new(Register {
        selection: ReplicaSelection::Random,
        ..Register::atomic(5)
    });
    cluster.send_to(None, WRITE, &[1, 2, 3, 4]);
    assert_eq!(cluster.stored_values(), [7, 7, 7, 7, 0]);
}

#[test]
fn retries_use_no_substitute_or_speculative_request() {
    let mut cluster = TestCluster::new(Register {
        nodes: 5,
        sloppy: true,
        speculate: true,
        selection: ReplicaSelection::Random,
        query_before_write: false,
        ..Register::atomic(3)
    });
    cluster.act(Action::Kill(NodeId(1)));
    let unknown = Response::Indeterminate;
    assert_eq!(
        cluster.send_to(None, WRITE, &[1, 2]),
        (vec![], vec![2], unknown)
    );
    // The client sends a refused read again, possibly to another coordinator.
    let (queried, stored, response) = cluster.send_to(None, READ, &[1, 2]);
    assert_matches!(queried[..], [2] | [1, 2], "{queried:?}");
    assert_eq!((stored, response), (vec![], unknown));
}

#[test]
fn coordinator_that_is_not_chosen_ignores_its_own_copy() {
    let mut cluster = TestCluster::new(Register::atomic(3));
    let (.., response) = cluster.send_to(None, WRITE, &[1]);
    assert_eq!(response, Response::Indeterminate);
    assert_eq!(cluster.stored_values(), [7, 0, 0]);
    assert_eq!(
        cluster.send_to(Some(NodeId(0)), READ, &[2, 3]),
        (vec![2, 3], vec![], DONE)
    );
}

#[test]
fn write_back_reaches_replicas_that_were_not_chosen() {
    let mut cluster = TestCluster::new(Register::atomic(3));
    cluster.send_to(None, WRITE, &[1]);
    let read = Response::Done { value: Some(7) };
    assert_eq!(
        cluster.send_to(None, READ, &[1, 2]),
        (vec![2], vec![2, 3], read)
    );
}

#[test]
fn coordinator_is_the_lowest_chosen_node_in_reach_or_else_the_usual_one() {
    for (chosen, expected) in [(&[2, 3, 4, 5][..], NodeId(3)), (&[2, 3], NodeId(0))] {
        let client = CLIENT;
        let node = None;
        let command = READ;
        let replicas = Some(nodes(chosen));
        for request in [
            Action::Request {
                client,
                node,
                command,
                replicas,
            },
            Action::RequestOnce {
                client,
                node,
                command,
                replicas,
            },
        ] {
            let mut cluster = TestCluster::new(Register::atomic(5));
            cluster.act(Action::Kill(NodeId(1)));
            cluster.act(Action::Cut {
                from: CLIENT.into(),
                to: NodeId(2).into(),
                both: true,
            });
            cluster.act(request);
            let pending = cluster.harness.world.clients[0].client.pending;
            assert_eq!(
                pending.map(|pending| pending.node),
                Some(expected),
                "{request:?}"
            );
        }
    }
}

#[test]
fn partial_write_is_reported_as_failed_even_if_the_client_times_out_first() {
    let mut register = Register::atomic(3);
    register.timeout = Micros::from_millis(10_000);
    register.defects.report_partial_as_failed = true;
    let mut cluster = TestCluster::new(register);
    assert_eq!(cluster.send_to(None, WRITE, &[1]).2, Response::Failed);
    assert_eq!(cluster.send_to(None, READ, &[1]).2, Response::Indeterminate);
}
