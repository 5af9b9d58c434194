//! Tests of write-back, read repair, anti-entropy and hinted handoff.

use super::*;

/// A read that finds the newest value on too few replicas writes it to a quorum before returning.
#[test]
fn a_read_writes_back_before_it_answers() {
    let mut small = Small::new(Register::atomic(5));
    small.write(1, 4);
    small.act(Action::Split([NodeId(3), NodeId(4)].into_iter().collect()));
    small.write(1, 7);
    small.act(Action::HealAll);
    small.act(Action::Kill(NodeId(1)));
    small.act(Action::Kill(NodeId(2)));
    assert_eq!(small.held(), [7, 7, 7, 4, 4]);
    assert_eq!(small.read(4), (7, 60), "one more round trip");
    assert_eq!(small.held(), [7; 5]);
}

#[test]
fn read_repair_and_comparing_mend_what_was_missed_and_nothing_else_does() {
    let missed = |config: Register| {
        let mut small = Small::new(config);
        small.write(1, 4);
        small.act(Action::Isolate(NodeId(2)));
        small.write(1, 7);
        small.act(Action::HealAll);
        small
    };
    let plain = Register {
        write_back: false,
        ..Register::atomic(3)
    };
    let mut small = missed(plain);
    assert_eq!(small.read(1).0, 7);
    small.run(20_000);
    assert_eq!(small.held(), [7, 7, 4], "node 3 stays stale");

    let mut small = missed(Register {
        read_repair: true,
        ..plain
    });
    assert_eq!(small.read(1), (7, 40), "read repair adds no latency");
    small.run(100);
    assert_eq!(small.held(), [7, 7, 7], "read repair updates node 3");

    let mut small = missed(Register {
        anti_entropy: true,
        ..plain
    });
    small.run(10_000);
    assert_eq!(small.held(), [7, 7, 7], "anti-entropy needs no read");
}

/// In a sloppy quorum, fallback nodes store hints for unreachable replicas and hand them off later.
#[test]
fn substitutes_hold_and_hand_over() {
    let config = Register {
        replicas: 3,
        read: 2,
        write: 2,
        sloppy: true,
        ..Register::atomic(5)
    };
    let mut small = Small::new(config);
    small.act(Action::Split([NodeId(3), NodeId(4)].into_iter().collect()));
    small.ask(0, 4, Command::Write { key: X, value: 7 });
    small.run(1_000);
    assert!(!small.waits(0), "the write has completed");
    assert_eq!(small.held(), [0; 5], "no home replica has the value");
    let hints = |small: &Small| {
        let slots = small.chaos.world.nodes.iter();
        slots.map(|slot| slot.durable.hints.len()).sum::<usize>()
    };
    assert_eq!(hints(&small), 2);
    small.act(Action::HealAll);
    small.run(2_000);
    assert_eq!(
        small.held(),
        [7, 7, 0, 0, 0],
        "the hints were handed off to two replicas"
    );
    assert_eq!(hints(&small), 0);
}
