//! Tests of the conditions under which each read mode responds. Section numbers refer to Ongaro's
//! dissertation.

use super::*;

/// §6.4.
#[test]
fn each_read_mode_waits_for_its_confirmation() {
    // Each row is a read mode and whether it answers on a follower, on a leader that a majority has
    // recently acknowledged, and after a new round trip to a majority.
    let table = [
        (ReadMode::Log, false, false, true),
        (ReadMode::ReadIndex, false, false, true),
        (ReadMode::Lease, false, true, true),
        (ReadMode::Stale, true, true, true),
    ];
    for (read_mode, on_follower, during_lease, after_round_trip) in table {
        let mut cluster = TestCluster::new(Config {
            read_mode,
            ..Config::with_nodes(3)
        });
        cluster.submit(0, 1, READ);
        let is_answered = |cluster: &TestCluster| {
            let last = cluster.responses.last();
            last.is_some_and(|(_, response)| matches!(response, Response::Done { .. }))
        };
        assert_eq!(
            is_answered(&cluster),
            on_follower,
            "{read_mode:?}, on a follower"
        );
        cluster.responses.clear();
        cluster.elect(0, &[0, 1, 2]);
        cluster.fire_timer(0, Timer::Heartbeat);
        cluster.deliver(&[0, 1, 2]);
        cluster.clock = Micros::from_millis(200);
        cluster.submit(0, 2, READ);
        assert_eq!(
            is_answered(&cluster),
            during_lease,
            "{read_mode:?}, during the lease"
        );
        cluster.deliver(&[0, 1]);
        assert_eq!(
            is_answered(&cluster),
            after_round_trip,
            "{read_mode:?}, with a majority"
        );
        cluster.responses.clear();
        cluster.clock = Micros::from_millis(600);
        cluster.submit(0, 3, READ);
        assert_eq!(
            is_answered(&cluster),
            read_mode == ReadMode::Stale,
            "{read_mode:?}, after the lease"
        );
    }
}

/// Drains the recorded responses and returns whether any of them was successful.
fn take_answered(cluster: &mut TestCluster) -> bool {
    let responses = std::mem::take(&mut cluster.responses);
    let mut responses = responses.iter();
    responses.any(|(_, response)| matches!(response, Response::Done { .. }))
}

/// §6.4: even with its leadership confirmed, a leader does not know the commit index until it
/// commits an entry in its own term.
#[test]
fn read_waits_for_commit_in_current_term() {
    for read_mode in [ReadMode::ReadIndex, ReadMode::Lease] {
        let mut cluster = TestCluster::new(Config {
            read_mode,
            ..Config::with_nodes(3)
        });
        cluster.seed_log(0, &[1, 1]);
        cluster.fire_timer(0, Timer::Election);
        cluster.deliver_filtered(&[0, 1, 2], is_not_append);
        assert!(cluster.is_leader(0));
        cluster.submit(0, 1, READ);
        let Role::Leader(leader) = &cluster.nodes[0].volatile.role else {
            unreachable!("node 0 is the leader")
        };
        let round = leader.round;
        let term = cluster.term(0);
        cluster.in_flight.clear();
        for from in [NodeId(1), NodeId(2)] {
            let message = Message::AppendRejected {
                term,
                prev_log_index: 2,
                conflict_index: 0,
                round,
            };
            cluster.step(0, Input::Message { from, message });
        }
        assert!(
            !take_answered(&mut cluster),
            "{read_mode:?}: nothing is committed"
        );
        cluster.submit(0, 2, READ);
        assert!(
            !take_answered(&mut cluster),
            "{read_mode:?}: still nothing is committed"
        );
        cluster.deliver(&[0, 1, 2]);
        assert!(
            take_answered(&mut cluster),
            "{read_mode:?}: the no-op is committed"
        );
    }
}

/// §6.4: only replies to messages that were sent after the read began confirm the leadership.
#[test]
fn reply_to_message_from_earlier_term_confirms_no_read() {
    for is_snapshot in [false, true] {
        let mut cluster = TestCluster::new(Config {
            read_mode: ReadMode::ReadIndex,
            ..Config::with_nodes(3)
        });
        cluster.elect(0, &[0, 1, 2]);
        cluster.submit(0, 1, READ);
        let (from, to, mut message) = cluster.in_flight[0].clone();
        if is_snapshot {
            message = Message::InstallSnapshot {
                term: cluster.term(0),
                snapshot: Box::new(cluster.nodes[0].durable.log.snapshot().clone()),
                round: 1,
            };
        }
        cluster.restart(0);
        cluster.elect(0, &[0, 1, 2]);
        cluster.in_flight.push_back((from, to, message));
        cluster.deliver(&[0, 1, 2]);
        cluster.submit(0, 2, READ);
        assert!(!take_answered(&mut cluster), "snapshot: {is_snapshot}");
        cluster.deliver(&[0, 1, 2]);
        assert!(take_answered(&mut cluster), "snapshot: {is_snapshot}");
    }
}

/// §6.4.1 and §3.10: the target of a transfer may take over at any time, so the leader stops using
/// leases even if the transfer is aborted.
#[test]
fn leadership_transfer_revokes_lease() {
    let mut cluster = TestCluster::new(Config {
        read_mode: ReadMode::Lease,
        ..Config::with_nodes(3)
    });
    cluster.elect(0, &[0, 1, 2]);
    cluster.fire_timer(0, Timer::Heartbeat);
    cluster.deliver(&[0, 1, 2]);
    cluster.submit(0, 1, READ);
    assert!(take_answered(&mut cluster), "the leader holds a lease");
    cluster.step(0, Input::Admin(AdminCommand::TransferLeadership(NodeId(1))));
    cluster.submit(0, 2, READ);
    assert!(
        !take_answered(&mut cluster),
        "node 1 may already be the leader"
    );
    // `TimeoutNow` is dropped and the transfer is aborted, but the leader cannot tell that the
    // message will never arrive.
    let is_not_timeout_now = |message: &Message| !matches!(message, Message::TimeoutNow { .. });
    cluster.deliver_filtered(&[0, 1, 2], is_not_timeout_now);
    cluster.fire_timer(0, Timer::LeadershipTransfer);
    cluster.fire_timer(0, Timer::Heartbeat);
    cluster.deliver_filtered(&[0, 1, 2], is_not_timeout_now);
    take_answered(&mut cluster);
    cluster.submit(0, 3, READ);
    assert!(!take_answered(&mut cluster), "the lease stays revoked");
    cluster.deliver_filtered(&[0, 1, 2], is_not_timeout_now);
    assert!(
        take_answered(&mut cluster),
        "a quorum has confirmed the read"
    );
}
