//! Tests of version ordering.

use super::*;

/// Concurrent writes are kept as siblings until the next write supersedes them.
#[test]
fn concurrent_writes_become_siblings() {
    let mut cluster = TestCluster::new(Register::atomic(3));
    cluster.request(ClientId(0), NodeId(0), Command::Write { key: X, value: 4 });
    cluster.request(ClientId(1), NodeId(1), Command::Write { key: X, value: 7 });
    cluster.run_ms(300);
    for sim_node in &cluster.harness.world.nodes {
        let stored = &sim_node.durable.values[0];
        let version = stored.version().expect("the key was written");
        assert_eq!((version.timestamp, version.node.display_number()), (1, 2));
        assert_eq!(stored.newest().map(|item| item.value), Some(7));
        let lost: Vec<u32> = stored.siblings().iter().map(|item| item.value).collect();
        assert_eq!(lost, [4]);
    }
    cluster.write(NodeId(2), 9);
    let has_no_siblings = |sim_node: &quorate_sim::world::SimNode<Register>| {
        sim_node.durable.values[0].siblings().is_empty()
    };
    assert!(cluster.harness.world.nodes.iter().all(has_no_siblings));
}

/// A timestamp from a fast clock supersedes later writes, unless they have a query phase.
#[test]
fn fast_clock_loses_update_without_query_phase() {
    let final_value = |query_phase| {
        let mut cluster = TestCluster::new(Register {
            versioning: Versioning::Clock,
            query_before_write: query_phase,
            ..Register::atomic(3)
        });
        let node = NodeId(0);
        cluster.act(Action::Skew {
            node,
            permille: -500,
        });
        cluster.run_ms(1_000);
        cluster.request(ClientId(0), NodeId(0), Command::Write { key: X, value: 4 });
        cluster.run_ms(100);
        cluster.request(ClientId(0), NodeId(1), Command::Write { key: X, value: 7 });
        cluster.run_ms(100);
        assert!(
            !cluster.is_pending(ClientId(0)),
            "both writes have completed"
        );
        cluster.read(NodeId(2)).0
    };
    assert_eq!(final_value(false), 4, "the update is lost");
    assert_eq!(
        final_value(true),
        7,
        "the query phase picks a version above the newest, regardless of the clock"
    );
}
