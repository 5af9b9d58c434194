//! Tests of write-back, read repair, anti-entropy and hinted handoff.

use super::*;

/// A read that finds the newest value on too few replicas writes it to a quorum before returning.
#[test]
fn read_writes_back_before_returning() {
    let mut cluster = TestCluster::new(Register::atomic(5));
    cluster.write(NodeId(0), 4);
    cluster.act(Action::Partition(
        [NodeId(3), NodeId(4)].into_iter().collect(),
    ));
    cluster.write(NodeId(0), 7);
    cluster.act(Action::HealAll);
    cluster.act(Action::Kill(NodeId(1)));
    cluster.act(Action::Kill(NodeId(2)));
    assert_eq!(cluster.stored_values(), [7, 7, 7, 4, 4]);
    assert_eq!(cluster.read(NodeId(3)), (7, 60), "one more round trip");
    assert_eq!(cluster.stored_values(), [7; 5]);
}

#[test]
fn stale_replica_needs_read_repair_or_anti_entropy() {
    let with_stale_replica = |config: Register| {
        let mut cluster = TestCluster::new(config);
        cluster.write(NodeId(0), 4);
        cluster.act(Action::Isolate(NodeId(2)));
        cluster.write(NodeId(0), 7);
        cluster.act(Action::HealAll);
        cluster
    };
    let no_repair = Register {
        write_back: false,
        ..Register::atomic(3)
    };
    let mut cluster = with_stale_replica(no_repair.clone());
    assert_eq!(cluster.read(NodeId(0)).0, 7);
    cluster.run_ms(20_000);
    assert_eq!(cluster.stored_values(), [7, 7, 4], "node 3 stays stale");

    let mut cluster = with_stale_replica(Register {
        read_repair: true,
        ..no_repair.clone()
    });
    assert_eq!(
        cluster.read(NodeId(0)),
        (7, 40),
        "read repair adds no latency"
    );
    cluster.run_ms(100);
    assert_eq!(
        cluster.stored_values(),
        [7, 7, 7],
        "read repair updates node 3"
    );

    let mut cluster = with_stale_replica(Register {
        anti_entropy: true,
        ..no_repair
    });
    cluster.run_ms(10_000);
    assert_eq!(
        cluster.stored_values(),
        [7, 7, 7],
        "anti-entropy needs no read"
    );
}

/// In a sloppy quorum, fallback nodes store hints for unreachable replicas and hand them off later.
#[test]
fn hinted_handoff_delivers_sloppy_writes() {
    let config = Register {
        replicas: 3,
        read_quorum: Quorum::of_size(2),
        write_quorum: Quorum::of_size(2),
        sloppy: true,
        ..Register::atomic(5)
    };
    let mut cluster = TestCluster::new(config);
    cluster.act(Action::Partition(
        [NodeId(3), NodeId(4)].into_iter().collect(),
    ));
    cluster.request(ClientId(0), NodeId(3), Command::Write { key: X, value: 7 });
    cluster.run_ms(1_000);
    assert!(!cluster.is_pending(ClientId(0)), "the write has completed");
    assert_eq!(
        cluster.stored_values(),
        [0; 5],
        "no home replica has the value"
    );
    let hints = |cluster: &TestCluster| {
        let nodes = cluster.harness.world.nodes.iter();
        nodes
            .map(|sim_node| sim_node.durable.hints.len())
            .sum::<usize>()
    };
    assert_eq!(hints(&cluster), 2);
    cluster.act(Action::HealAll);
    cluster.run_ms(2_000);
    assert_eq!(
        cluster.stored_values(),
        [7, 7, 0, 0, 0],
        "the hints were handed off to two replicas"
    );
    assert_eq!(hints(&cluster), 0);
}
