//! Leader election, PreVote, CheckQuorum and leadership transfer.

use super::*;

#[test]
fn election_takes_one_round() {
    let mut cluster = TestCluster::new(Config::with_nodes(5));
    cluster.fire_timer(2, Timer::Election);
    cluster.deliver(&ALL_FIVE_NODES);
    assert!(cluster.is_leader(2) && cluster.term(2) == 1);
    let is_request = |message: &Message| matches!(message, Message::RequestVote { .. });
    let is_vote = |message: &Message| {
        matches!(
            message,
            Message::RequestVoteResponse {
                vote_granted: true,
                ..
            }
        )
    };
    let count = |predicate: &dyn Fn(&Message) -> bool| {
        cluster
            .delivered
            .iter()
            .filter(|(_, _, message)| predicate(message))
            .count()
    };
    assert_eq!((count(&is_request), count(&is_vote)), (4, 4));
}

/// Paper §5.4.1: the election restriction.
#[test]
fn vote_requires_up_to_date_log() {
    let voter_log: &[u32] = &[1, 1, 2];
    // Each row is the candidate's log and whether the vote is granted.
    let table: [(&[u32], bool); 8] = [
        (&[], false),
        (&[1, 1], false),
        (&[1, 1, 1, 1, 1], false),
        (&[1, 1, 2], true),
        (&[2, 2], false),
        (&[1, 2, 2, 2], true),
        (&[3], true),
        (&[1, 1, 2, 2], true),
    ];
    for (candidate_log, granted) in table {
        let mut cluster = TestCluster::new(Config::with_nodes(2));
        cluster.seed_log(0, candidate_log);
        cluster.seed_log(1, voter_log);
        cluster.nodes[0].durable.current_term = 5;
        cluster.fire_timer(0, Timer::Election);
        cluster.deliver(&[0, 1]);
        assert_eq!(cluster.is_leader(0), granted, "{candidate_log:?}");
    }
}

/// Paper §5.2: votes are first come, first served, and durable.
#[test]
fn node_votes_once_per_term_across_restart() {
    for forget_vote in [false, true] {
        let defects = Defects {
            forget_vote,
            ..Defects::default()
        };
        let mut cluster = TestCluster::new(Config {
            defects,
            ..Config::with_nodes(3)
        });
        cluster.fire_timer(0, Timer::Election);
        cluster.deliver_filtered(&[0, 2], is_not_append);
        assert!(cluster.is_leader(0));
        cluster.restart(2);
        cluster.fire_timer(1, Timer::Election);
        cluster.deliver(&[1, 2]);
        assert_eq!(
            cluster.is_leader(1),
            forget_vote,
            "only a forgotten vote allows two leaders in term 1"
        );
    }
}

/// Dissertation §9.6.
#[test]
fn failed_pre_vote_does_not_increase_term() {
    let mut cluster = TestCluster::new(Config {
        pre_vote: true,
        ..Config::with_nodes(5)
    });
    cluster.elect(0, &ALL_FIVE_NODES);
    cluster.fire_timer(0, Timer::Heartbeat);
    cluster.deliver(&ALL_FIVE_NODES);
    for _ in 0..10 {
        cluster.fire_timer(4, Timer::Election);
        cluster.deliver(&[4]);
    }
    assert_eq!(
        cluster.term(4),
        1,
        "an isolated node does not increase its term"
    );
    cluster.fire_timer(4, Timer::Election);
    cluster.deliver(&ALL_FIVE_NODES);
    assert!(
        cluster.is_leader(0) && cluster.term(0) == 1,
        "a rejoining node does not depose the leader"
    );
    // Once no follower has heard from the leader recently, the PreVote succeeds.
    for node in 1..5 {
        cluster.fire_timer(node, Timer::LeaderContact);
    }
    cluster.fire_timer(4, Timer::Election);
    cluster.deliver(&[1, 2, 3, 4]);
    assert!(cluster.is_leader(4) && cluster.term(4) == 2);
}

/// Dissertation §6.2.
#[test]
fn leader_without_active_quorum_steps_down() {
    let mut cluster = TestCluster::new(Config {
        check_quorum: true,
        ..Config::with_nodes(5)
    });
    cluster.elect(0, &ALL_FIVE_NODES);
    cluster.fire_timer(0, Timer::CheckQuorum);
    assert!(cluster.is_leader(0), "all followers were active");
    cluster.fire_timer(0, Timer::Heartbeat);
    cluster.deliver(&[0, 1]);
    cluster.fire_timer(0, Timer::CheckQuorum);
    assert!(
        !cluster.is_leader(0),
        "two active nodes of five are not a quorum"
    );
}

/// Dissertation §3.10: a transfer takes one election, and the new leader has all entries.
#[test]
fn leadership_transfer_takes_one_election() {
    let mut cluster = TestCluster::new(Config {
        check_quorum: true,
        ..Config::with_nodes(5)
    });
    cluster.elect(0, &ALL_FIVE_NODES);
    cluster.submit(0, 1, write(7));
    cluster.deliver(&[0, 1, 2]);
    cluster.step(0, Input::Admin(AdminCommand::TransferLeadership(NodeId(4))));
    cluster.deliver(&ALL_FIVE_NODES);
    // Heartbeats retransmit the lost entry. The target then campaigns despite leader stickiness.
    for _ in 0..2 {
        cluster.fire_timer(0, Timer::Heartbeat);
        cluster.deliver(&ALL_FIVE_NODES);
    }
    assert!(cluster.is_leader(4) && !cluster.is_leader(0));
    assert_eq!(cluster.term(4), 2);
    assert_eq!(cluster.log_terms(4), [1, 1, 2]);
    let requests = cluster.delivered.iter().filter(|(_, _, message)| {
        matches!(
            message,
            Message::RequestVote {
                reason: VoteReason::LeadershipTransfer,
                ..
            }
        )
    });
    assert_eq!(requests.count(), 4);
}

/// Dissertation §4.2.3 and §6.4.1: a restarted voter may have acknowledged the leader just before
/// crashing, and the leader relies on that.
#[test]
fn leader_stickiness_survives_restart() {
    for (read_mode, check_quorum) in [(ReadMode::Lease, false), (ReadMode::Log, true)] {
        let mut cluster = TestCluster::new(Config {
            read_mode,
            check_quorum,
            ..Config::with_nodes(3)
        });
        cluster.elect(0, &[0, 1, 2]);
        cluster.restart(1);
        for (is_sticky, elected) in [(true, false), (false, true)] {
            if !is_sticky {
                cluster.fire_timer(1, Timer::LeaderContact);
            }
            cluster.fire_timer(2, Timer::LeaderContact);
            cluster.fire_timer(2, Timer::Election);
            cluster.deliver(&[1, 2]);
            assert_eq!(
                cluster.is_leader(2),
                elected,
                "{read_mode:?}, sticky: {is_sticky}"
            );
        }
    }
}

/// Paper §5.2: each node has one vote, which is valid for one term.
#[test]
fn stale_and_duplicate_votes_are_ignored() {
    let mut cluster = TestCluster::new(Config::with_nodes(5));
    cluster.fire_timer(0, Timer::Election);
    cluster.fire_timer(0, Timer::Election);
    cluster.in_flight.clear();
    let mut wins_after_vote = |from: u8, request_term: u32| {
        let message = Message::RequestVoteResponse {
            term: request_term,
            request_term,
            pre_vote: false,
            vote_granted: true,
        };
        let from = NodeId(from);
        cluster.step(0, Input::Message { from, message });
        cluster.is_leader(0)
    };
    assert!(
        !wins_after_vote(1, 1) && !wins_after_vote(2, 1),
        "votes for term 1 are stale"
    );
    assert!(
        !wins_after_vote(1, 2) && !wins_after_vote(1, 2),
        "a duplicate vote counts once"
    );
    assert!(wins_after_vote(2, 2), "three votes of five are a quorum");
}
