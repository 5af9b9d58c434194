//! Tests of replica selection, retries and timeouts at the coordinator.

use quorate_protocols::register::{Placement, Ring};

use super::*;

/// A write takes two round trips, as in multi-writer ABD. An uncontended read takes one, because its value is
/// already on a quorum and needs no write-back.
#[test]
fn latency_matches_round_trip_count() {
    let table = [
        (Register::atomic(3), 60, 40),
        (
            Register {
                query_before_write: false,
                ..Register::atomic(3)
            },
            40,
            40,
        ),
        (
            Register {
                read_quorum: Quorum::of_size(1),
                write_quorum: Quorum::of_size(3),
                ..Register::atomic(3)
            },
            40,
            40,
        ),
        (
            Register {
                read_quorum: Quorum::of_size(1),
                write_quorum: Quorum::of_size(1),
                ..Register::atomic(3)
            },
            20,
            20,
        ),
    ];
    for (config, write, read) in table {
        let mut cluster = TestCluster::new(config.clone());
        cluster.request(ClientId(0), NodeId(0), Command::Write { key: X, value: 7 });
        cluster.run_ms(write);
        assert!(
            !cluster.is_pending(ClientId(0)),
            "written in {write} ms: {config:?}"
        );
        cluster.run_ms(200);
        assert_eq!(cluster.read(NodeId(1)), (7, read), "{config:?}");
    }
}

/// Unless it is configured to contact all replicas, the coordinator contacts only a quorum plus
/// `extra_replicas`.
#[test]
fn coordinator_contacts_only_needed_replicas() {
    let is_query = |message: &Message| matches!(message, Message::Query { .. });
    let base = Register::atomic(5);
    let table = [
        (ReplicaSelection::All, 0, 4),
        (ReplicaSelection::Nearest, 0, 2),
        (ReplicaSelection::Nearest, 1, 3),
    ];
    for (selection, extra_replicas, contacted) in table {
        let mut cluster = TestCluster::new(Register {
            selection,
            extra_replicas,
            ..base.clone()
        });
        cluster.request(ClientId(1), NodeId(0), Command::Read { key: X });
        cluster.run_ms(15);
        assert_eq!(
            cluster.recipients(is_query).len(),
            contacted,
            "{selection:?} + {extra_replicas}"
        );
    }
    // Random and least-loaded selection spread requests over different replicas.
    for selection in [ReplicaSelection::Random, ReplicaSelection::LeastLoaded] {
        let mut cluster = TestCluster::new(Register {
            selection,
            ..base.clone()
        });
        let mut sets = Vec::new();
        for _ in 0..8 {
            cluster.request(ClientId(1), NodeId(0), Command::Read { key: X });
            cluster.run_ms(15);
            sets.push(cluster.recipients(is_query));
            cluster.run_ms(500);
        }
        sets.sort();
        sets.dedup();
        assert!(sets.len() > 2, "{selection:?}: {sets:?}");
    }
}

/// With one replica down, the retry waits for the 250 ms timeout. With speculation it waits for two
/// fifths of that.
#[test]
fn speculative_retry_precedes_timeout() {
    let latency = |speculate| {
        let mut cluster = TestCluster::new(Register {
            selection: ReplicaSelection::Nearest,
            speculate,
            ..Register::atomic(5)
        });
        cluster.act(Action::Kill(NodeId(1)));
        let latency = cluster.read(NodeId(0)).1;
        // A replica that timed out is ranked last from then on.
        assert_eq!(
            cluster.read(NodeId(0)).1,
            if speculate { latency } else { 40 }
        );
        latency
    };
    assert_eq!(latency(false), 10 + 250 + 20 + 10);
    assert_eq!(latency(true), 10 + 100 + 20 + 10);
}

/// A late duplicate of a write request must not be executed again.
#[test]
fn duplicate_write_is_executed_once() {
    let mut cluster = TestCluster::new(Register::atomic(3));
    cluster.request(ClientId(0), NodeId(0), Command::Write { key: X, value: 4 });
    let key = cluster
        .harness
        .world
        .in_flight()
        .next()
        .expect("the request is in flight")
        .key;
    cluster.act(Action::Duplicate(key));
    cluster.act(Action::Delay {
        message: quorate_sim::action::MessageKey { copy: 1, ..key },
        by: Micros::from_millis(3_000),
    });
    cluster.run_ms(500);
    cluster.request(ClientId(1), NodeId(1), Command::Write { key: X, value: 7 });
    cluster.run_ms(500);
    // Deduplication survives a restart.
    cluster.act(Action::Kill(NodeId(0)));
    cluster.act(Action::Restart(NodeId(0)));
    cluster.run_ms(5_000);
    assert_eq!(cluster.stored_values(), [7, 7, 7]);
}

#[test]
fn timeout_distinguishes_failed_from_indeterminate() {
    let outcome = |isolate_at: u64, partial_failed: bool| {
        let mut config = Register::atomic(3);
        config.defects.report_partial_as_failed = partial_failed;
        let mut cluster = TestCluster::new(config);
        cluster.request(ClientId(0), NodeId(0), Command::Write { key: X, value: 7 });
        cluster.run_ms(isolate_at);
        cluster.act(Action::Isolate(NodeId(0)));
        let response_in_flight = |cluster: &TestCluster| {
            let mut in_flight = cluster.harness.world.in_flight();
            in_flight.find_map(|envelope| match envelope.body {
                quorate_protocol_api::MessageBody::Response { response, .. } => Some(response),
                _ => None,
            })
        };
        loop {
            match response_in_flight(&cluster) {
                Some(response) => return (response, cluster.stored_values()),
                None => assert!(cluster.harness.step()),
            }
        }
    };
    // No replica can have stored the value, so the write has definitely failed.
    assert_eq!(outcome(15, false), (Response::Failed, vec![0, 0, 0]));
    // The coordinator has stored the value, so the outcome is indeterminate.
    assert_eq!(outcome(35, false), (Response::Indeterminate, vec![7, 0, 0]));
    assert_eq!(outcome(35, true), (Response::Failed, vec![7, 0, 0]));
}

/// A read is retried at the same node. Acknowledgements of the first attempt's older version must
/// not count toward the second attempt's write-back.
#[test]
fn stale_write_back_acks_are_ignored() {
    let register = Register::atomic(5);
    let mut durable = register.initial_durable();
    let mut volatile = register.start(NodeId(0), &mut durable, false, &mut Outbox::default());
    let mut responses_to = |input: Input<Register>| {
        let mut out = Outbox::default();
        let state = State {
            durable: &mut durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        register.step(NodeId(0), state, input, &mut out);
        let outputs = out.outputs.into_iter();
        let responses = outputs.filter_map(|output| match output {
            Output::Respond { response, .. } => Some(response),
            _ => None,
        });
        responses.collect::<Vec<_>>()
    };
    let client = ClientId(0);
    let id = RequestId { client, number: 1 };
    let read = || Input::Request {
        id,
        command: Command::Read { key: X },
        replicas: None,
    };
    let version = |timestamp| Version {
        timestamp,
        node: NodeId(4),
    };
    let query_reply = |from, timestamp: Option<u64>| Input::Message {
        from: NodeId(from),
        message: Message::QueryReply {
            id,
            versioned: timestamp.map(|timestamp| VersionedValue {
                version: version(timestamp),
                value: timestamp as u32,
            }),
        },
    };
    let store_ack = |from, timestamp| Input::Message {
        from: NodeId(from),
        message: Message::StoreAck {
            id,
            version: version(timestamp),
        },
    };
    for input in [read(), query_reply(1, Some(1)), query_reply(2, None)] {
        assert_eq!(responses_to(input), [], "two of three nodes hold version 1");
    }
    let timeout = || Input::Timeout(Timer::Timeout(client));
    let responses: Vec<_> = (0..4).flat_map(|_| responses_to(timeout())).collect();
    assert_eq!(responses, [Response::Busy]);
    for input in [
        read(),
        query_reply(3, Some(2)),
        query_reply(4, None),
        store_ack(2, 1),
    ] {
        assert_eq!(responses_to(input), [], "two of three nodes hold version 2");
    }
    assert_eq!(
        responses_to(store_ack(2, 2)),
        [Response::Done { value: Some(2) }]
    );
}

#[test]
fn replicas_are_consecutive_on_the_ring() {
    let register = Register {
        replicas: 3,
        ..Register::atomic(5)
    };
    let replicas = |key| {
        register
            .replicas_of(Ring::Initial, Key(key))
            .iter()
            .map(NodeId::display_number)
            .collect::<Vec<_>>()
    };
    assert_eq!(replicas(0), [1, 2, 3]);
    assert_eq!(replicas(4), [1, 2, 5]);
    let group = |nodes: &[u8]| nodes.iter().map(|&n| NodeId(n - 1)).collect::<NodeSet>();
    // Any four of five nodes include two of each key's three replicas, but not always all three.
    assert!(!register.can_serve(group(&[1, 2, 3, 4])));
    let majorities = Register {
        read_quorum: Quorum::of_size(2),
        write_quorum: Quorum::of_size(2),
        ..register
    };
    assert!(majorities.can_serve(group(&[1, 2, 3, 4])));
    assert!(
        !majorities.can_serve(group(&[1, 2, 3])),
        "the replicas of w are 4, 5 and 1"
    );
}

#[test]
fn ring_spreads_the_keys_and_a_join_moves_only_the_share_of_the_spare() {
    let register = Register {
        replicas: 3,
        placement: Placement::Ring,
        has_spare: true,
        ..Register::atomic(9)
    };
    let placement = |ring| {
        let numbers = |key| {
            let replicas = register.replicas_of(ring, Key(key)).iter();
            replicas
                .map(|node| node.display_number().to_string())
                .collect::<String>()
        };
        (0..Key::COUNT).map(numbers).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(placement(Ring::Initial), "123 345 456 678 178 123");
    assert_eq!(placement(Ring::Joined), "123 345 456 678 789 129");
}
