//! Log replication, commitment and snapshots. Section and figure numbers refer to the Raft paper.

use super::*;

/// Figure 7: a new leader makes every follower's log match its own.
#[test]
fn figure_7_follower_logs_converge_to_leader() {
    let logs: [&[u32]; 7] = [
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6],
        &[1, 1, 1, 4],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        &[1, 1, 1, 4, 4, 4, 4],
        &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    ];
    let mut cluster = TestCluster::new(Config::with_nodes(7));
    for (node, log) in (0..).zip(logs) {
        cluster.seed_log(node, log);
    }
    cluster.nodes[0].durable.current_term = 7;
    cluster.fire_timer(0, Timer::Election);
    cluster.deliver(&[0, 1, 2, 3, 4, 5, 6]);
    assert!(cluster.is_leader(0) && cluster.term(0) == 8);
    // Followers (a), (b), (e) and (f) grant their votes. (c) has a longer log, and (d) a later last
    // term.
    let votes = cluster
        .delivered
        .iter()
        .filter_map(|(from, _, message)| match message {
            Message::RequestVoteResponse {
                vote_granted: true, ..
            } => Some(*from),
            _ => None,
        });
    assert_eq!(votes.collect::<NodeSet>(), node_set(&[1, 2, 5, 6]));
    cluster.fire_timer(0, Timer::Heartbeat);
    cluster.deliver(&[0, 1, 2, 3, 4, 5, 6]);
    let leader = &cluster.nodes[0];
    assert_eq!(cluster.log_terms(0), [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 8]);
    for (node, NodeState { durable, volatile }) in cluster.nodes.iter().enumerate() {
        assert_eq!(durable.log, leader.durable.log, "follower {node}");
        assert_eq!(volatile.commit_index, 11, "follower {node}");
    }
}

/// §5.3: the client gets a response once a majority stores the entry, and not before.
#[test]
fn request_is_answered_once_majority_stores_it() {
    let mut cluster = TestCluster::new(Config::with_nodes(5));
    cluster.elect(0, &ALL_FIVE_NODES);
    cluster.fire_timer(0, Timer::Heartbeat);
    cluster.deliver(&ALL_FIVE_NODES);
    let id = cluster.submit(0, 1, write(7));
    cluster.deliver(&[0]);
    assert_eq!(cluster.responses, []);
    for _ in 0..2 {
        cluster.fire_timer(0, Timer::Heartbeat);
    }
    cluster.deliver(&[0, 3]);
    assert_eq!(
        (cluster.responses.len(), cluster.commit_index(0)),
        (0, 1),
        "two replicas of five are not a quorum"
    );
    for _ in 0..2 {
        cluster.fire_timer(0, Timer::Heartbeat);
    }
    cluster.deliver(&[0, 4]);
    let done = Response::Done { value: None };
    assert_eq!(cluster.responses, [(id, done)]);
    // A retry gets the cached response and does not append another entry.
    cluster.submit(0, 1, write(7));
    assert_eq!(cluster.responses.len(), 2);
    assert_eq!(cluster.nodes[0].durable.log.end(), 2);
}

/// Figure 8 with three nodes: a majority stores an entry of term 1 during term 3.
#[test]
fn figure_8_committing_old_term_by_count_is_unsafe() {
    for commit_old_terms in [false, true] {
        let defects = Defects {
            commit_old_terms,
            ..Defects::default()
        };
        let mut cluster = TestCluster::new(Config {
            defects,
            ..Config::with_nodes(3)
        });
        cluster.seed_log(0, &[1]);
        cluster.seed_log(1, &[2]);
        cluster.nodes[0].durable.current_term = 2;
        cluster.elect(0, &[0, 2]);
        let is_old_entry_replicated = cluster.log_terms(2).first() == Some(&1);
        // The leader's no-op of term 3 prevents node 1 from winning. With the rule disabled there
        // is no no-op, so node 1 can win and overwrite the committed entry.
        assert!(is_old_entry_replicated);
        assert_eq!(
            cluster.log_terms(0),
            if commit_old_terms {
                vec![1]
            } else {
                vec![1, 3]
            }
        );
        assert!(cluster.commit_index(0) > 0);
        cluster.nodes[1].durable.current_term = 3;
        cluster.fire_timer(1, Timer::Election);
        cluster.deliver(&[1, 2]);
        assert_eq!(
            cluster.is_leader(1),
            commit_old_terms,
            "only the disabled rule lets a node without the committed entry win"
        );
    }
}

/// §5.4.2: replicas of an entry from an earlier term do not commit it.
#[test]
fn only_current_term_entries_commit_by_count() {
    let mut cluster = TestCluster::new(Config::with_nodes(3));
    cluster.seed_log(0, &[1]);
    cluster.seed_log(2, &[1]);
    cluster.nodes[0].durable.current_term = 2;
    cluster.fire_timer(0, Timer::Election);
    // Deliver the vote, but drop the no-op of term 3.
    cluster.deliver_filtered(&[0, 2], is_not_append);
    assert!(cluster.is_leader(0));
    let term = 3;
    let round = 0;
    let message = |match_index| Message::AppendAccepted {
        term,
        match_index,
        round,
    };
    let from = NodeId(2);
    cluster.step(
        0,
        Input::Message {
            from,
            message: message(1),
        },
    );
    assert_eq!(
        cluster.commit_index(0),
        0,
        "a majority stores only the old entry"
    );
    cluster.step(
        0,
        Input::Message {
            from,
            message: message(2),
        },
    );
    assert_eq!(
        cluster.commit_index(0),
        2,
        "a majority stores the entry of the current term"
    );
}

/// §7: a follower that needs compacted entries receives a snapshot.
#[test]
fn lagging_follower_installs_snapshot() {
    let mut cluster = TestCluster::new(Config {
        compaction_threshold: 4,
        ..Config::with_nodes(3)
    });
    cluster.elect(0, &[0, 1]);
    for number in 1..=9 {
        cluster.submit(0, number, write(number));
        cluster.deliver(&[0, 1]);
    }
    let snapshot_end = cluster.nodes[0].durable.log.snapshot().end;
    assert!(snapshot_end >= 4 && cluster.nodes[2].durable.log.end() == 0);
    cluster.fire_timer(0, Timer::Heartbeat);
    cluster.deliver(&[0, 1, 2]);
    let installed = cluster.delivered.iter();
    let installed =
        installed.filter(|(_, _, message)| matches!(message, Message::InstallSnapshot { .. }));
    assert_eq!(installed.count(), 1);
    cluster.fire_timer(0, Timer::Heartbeat);
    cluster.deliver(&[0, 1, 2]);
    assert_eq!(
        cluster.nodes[2].volatile.state_machine,
        cluster.nodes[0].volatile.state_machine
    );
    assert_eq!(
        cluster.nodes[2].durable.log.end(),
        cluster.nodes[0].durable.log.end()
    );
    cluster.restart(2);
    assert_eq!(
        cluster.commit_index(2),
        cluster.nodes[2].durable.log.snapshot().end
    );
}

/// Figure 2, AppendEntries: a follower's commit index is limited to the prefix that the message
/// proves to match.
#[test]
fn follower_commit_is_limited_to_matched_prefix() {
    let mut cluster = TestCluster::new(Config::with_nodes(3));
    cluster.seed_log(1, &[1, 1, 1]);
    let message = Message::AppendEntries {
        term: 2,
        prev_log_index: 1,
        prev_log_term: 1,
        entries: Vec::new(),
        leader_commit: 3,
        round: 1,
    };
    let from = NodeId(0);
    cluster.step(1, Input::Message { from, message });
    assert_eq!(
        cluster.commit_index(1),
        1,
        "later entries may conflict with the leader's log"
    );
}
