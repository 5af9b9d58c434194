//! Tests of version ordering.

use super::*;

/// Concurrent writes are kept as siblings until the next write supersedes them.
#[test]
fn siblings() {
    let mut small = Small::new(Register::atomic(3));
    small.ask(0, 1, Command::Write { key: X, value: 4 });
    small.ask(1, 2, Command::Write { key: X, value: 7 });
    small.run(300);
    for slot in &small.chaos.world.nodes {
        let copies = &slot.durable.copies[0];
        let version = copies.version().expect("the key was written");
        assert_eq!((version.stamp, version.node.label()), (1, 2));
        assert_eq!(copies.newest().map(|item| item.value), Some(7));
        let lost: Vec<u32> = copies.siblings().iter().map(|item| item.value).collect();
        assert_eq!(lost, [4]);
    }
    small.write(3, 9);
    let none = |slot: &quorate_sim::world::NodeSlot<Register>| {
        slot.durable.copies[0].siblings().is_empty()
    };
    assert!(small.chaos.world.nodes.iter().all(none));
}

/// A timestamp from a fast clock beats later writes, unless they have a query phase.
#[test]
fn a_fast_clock_wins() {
    let after = |ask_first| {
        let mut small = Small::new(Register {
            versions: Versions::Clock,
            ask_first,
            ..Register::atomic(3)
        });
        let node = NodeId(0);
        small.act(Action::Skew {
            node,
            permille: -500,
        });
        small.run(1_000);
        small.ask(0, 1, Command::Write { key: X, value: 4 });
        small.run(100);
        small.ask(0, 2, Command::Write { key: X, value: 7 });
        small.run(100);
        assert!(!small.waits(0), "both writes have completed");
        small.read(3).0
    };
    assert_eq!(after(false), 4, "the update is lost");
    assert_eq!(
        after(true),
        7,
        "the query phase picks a version above the newest, regardless of the clock"
    );
}
